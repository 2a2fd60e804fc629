// What keeps keys from being used where they must not be, and what becomes of what they have signed: halts, doppelganger
// detection, slashing detection, the inclusion check.
#pragma once

#include <functional>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/validator/inclusion.hpp"
#include "shared/validator/safety/baseline_store.hpp"
#include "shared/validator/safety/doppelganger_watch.hpp"
#include "shared/validator/safety/halt_watch.hpp"
#include "shared/validator/slashing_detection.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

struct EngineSafetyOptions {
    DoppelgangerOptions doppelganger{};
    SlashingOptions slashing{};
    HaltOptions halts{};
    bool has_peer{false};  // see EvidenceOptions
};

class EngineSafety {
public:
    // `on_change`: allows() says something else than before. Everything passed must outlive the object.
    EngineSafety(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                 std::function<void()> on_change, const EngineSafetyOptions& options, InclusionHooks inclusion);
    EngineSafety(const EngineSafety&) = delete;
    EngineSafety& operator=(const EngineSafety&) = delete;

    // Reads what the protectors know of our keys, so that those that this cluster has signed with are allowed at once.
    Task<void> begin(SteadyTime deadline);
    // Tasks of `background`, which end by cancellation.
    void follow(TaskGroup& background, const duties::DutyBook& duties, const duties::DutyOutlook& proposers,
                const duties::SyncMembers& sync_members);
    // Before any duty of the slot.
    void begin_slot(Slot slot) { doppelganger_.begin_slot(slot); }
    // Attestations of ours that a node has accepted.
    void on_published(const ethereum::AttestationData& data, const std::vector<beacon::AttesterDuty>& duties) {
        inclusion_.expect(data, duties);
        doppelganger_.on_published(data.target.epoch, duties);
    }
    // Every event of every node, as it comes.
    void on_event(const beacon::NodeEventAt& at);
    // Keys that have become ours, or are it no more, since the start.
    void on_keys(const ValidatorSet::KeyChange& change);
    // What a lookup of our validators has brought.
    void on_validators(const std::vector<beacon::Validator>& validators) {
        slashing_.on_validators(validators);
        baselines_.on_lookup();
    }
    void on_inactive(const std::vector<PublicKey>& keys) { doppelganger_.on_inactive(keys); }

    [[nodiscard]] bool is_cleared(const PublicKey& key) const {
        return doppelganger_.allows(key) && slashing_.allows(key) && !validators_.absent().contains(key);
    }
    // Not suspended: see signing_guard.cpp.
    [[nodiscard]] bool allows(const PublicKey& key) const { return is_cleared(key) && !halts_.halted(key); }
    [[nodiscard]] std::vector<HealthCheck> checks() const { return {doppelganger_.check(), slashing_.check()}; }
    [[nodiscard]] const HaltWatch& halts() const { return halts_; }
    [[nodiscard]] DoppelgangerWatch& doppelganger() { return doppelganger_; }
    [[nodiscard]] const DoppelgangerWatch& doppelganger() const { return doppelganger_; }
    [[nodiscard]] const SlashingDetection& slashing() const { return slashing_; }
    [[nodiscard]] EvidenceWatch& evidence() { return evidence_; }
    [[nodiscard]] InclusionCheck& inclusion() { return inclusion_; }

private:
    beacon::BeaconNodes& nodes_;
    const ValidatorSet& validators_;
    std::function<void()> on_change_;
    InclusionCheck inclusion_;
    HaltWatch halts_;
    EvidenceWatch evidence_;
    DoppelgangerWatch doppelganger_;
    SlashingDetection slashing_;
    BaselineStore baselines_;
    bool looks_back_;

    [[nodiscard]] std::vector<PublicKey> keys_that_left() const;
    void on_halts(const HaltWatch::Change& change);
};

}  // namespace holdfast::validator
