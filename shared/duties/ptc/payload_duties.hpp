// Tracks our validators' payload timeliness committee (PTC) duties for this and the next epoch, starting one epoch before
// Gloas. Specification: consensus-specs, gloas/validator.md.
//
// All beacon nodes are queried. If they report no duties ahead of an epoch, they are queried again when it begins, and in every
// slot of the fork epoch: a node whose state precedes the fork knows no committee.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/unknown_duties.hpp"

namespace holdfast::duties {

class PayloadDutiesService {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

    // `validators` returns our active validators. All arguments must outlive the object.
    PayloadDutiesService(const DutyParts& parts, std::function<const Validators&()> validators, Duration call_timeout);

    // Keeps the duties up to date until cancelled.
    Task<void> run();
    // Drops the duties of removed validators and fetches those of new ones.
    void on_validators_changed();
    // Schedules a refetch of duties whose dependent root differs from the head's.
    void on_head(const beacon::HeadEvent& event);
    // Our known members of the committee of `slot`.
    [[nodiscard]] const std::vector<beacon::PtcDuty>& members_at(Slot slot) const;
    // Describes the problem if this epoch's duties are unknown; otherwise empty.
    [[nodiscard]] std::string not_known() const;

private:
    struct Known {
        Root dependent_root;
        Validators asked;
        std::map<Slot, std::vector<beacon::PtcDuty>> members;
    };

    DutyParts parts_;
    std::function<const Validators&()> validators_;
    Duration call_timeout_;
    WorkSignal wake_;
    std::map<Epoch, Known> epochs_;
    Refetching refetching_;
    UnknownDuties unknown_;
    Duration pause_;  // before a failed request is retried

    [[nodiscard]] Epoch current_epoch() const { return parts_.epoch_of(parts_.slots.slot_at(parts_.clock.now())); }
    [[nodiscard]] std::optional<Epoch> fork() const;
    [[nodiscard]] SteadyTime middle_of(Slot slot) const;
    [[nodiscard]] bool needs(Epoch epoch) const;
    Task<void> fetch(Epoch epoch);
    Task<Result<void>> ask_nodes(Epoch epoch);
    [[nodiscard]] Result<Known> check(const beacon::PtcDuties& duties, Epoch epoch, const Validators& asked) const;
    void take(Epoch epoch, const std::vector<Known>& responses);
    [[nodiscard]] std::optional<SteadyTime> refetch_time(Epoch epoch, bool fetched) const;
};

}  // namespace holdfast::duties
