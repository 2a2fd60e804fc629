// Runs doppelganger detection: queries the beacon nodes for liveness, or reads blocks if too few report it, fetches this
// installation's own signatures from the protectors, and applies the rule in doppelganger.hpp.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/duties/attestation/duty_book.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/doppelganger.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/safety/chain_liveness.hpp"
#include "shared/validator/safety/evidence_watch.hpp"
#include "shared/validator/safety/foreign_signers.hpp"
#include "shared/validator/safety/halt_watch.hpp"
#include "shared/validator/safety/node_liveness.hpp"
#include "shared/validator/safety/search_progress.hpp"

namespace holdfast::validator {

class BaselineStore;
struct AbsentValidator;

struct DoppelgangerOptions {
    bool enabled{true};  // if false, every key is allowed
    // Must outlive the watch. Null only if detection is off.
    protection::RecordSource* records{nullptr};
    // After more than two epochs without a signature, the recent blocks decide instead of the full wait.
    bool check_gaps{true};
    // The protectors may be copies of ones that are still running, so their records clear no key at startup.
    bool maybe_cloned{false};
    Duration retry{std::chrono::seconds{2}};  // between attempts to read the records after startup
    Duration call_timeout{std::chrono::seconds{5}};
};

class DoppelgangerWatch {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

    // `active`: our validators that may attest now; no others can be live. `on_change` is called when allows() changes for any
    // key. All arguments must outlive the object.
    DoppelgangerWatch(Clock& clock, beacon::BeaconNodes& nodes, protection::QuorumClient& quorum,
                      const ethereum::SlotClock& slots, InclusionCheck& blocks, HaltWatch& halts, EvidenceWatch& evidence,
                      std::function<const Validators&()> active, std::function<void()> on_change, DoppelgangerOptions options);

    // Starts watching keys, at startup and whenever some are added. They are cleared immediately if detection is off.
    void add(const std::vector<PublicKey>& keys);
    // Stops watching keys that this instance no longer uses.
    void forget(const std::vector<PublicKey>& keys);
    // Until forget(), these keys wait for nothing, and proof of another signer halts only them.
    void on_left(const std::vector<PublicKey>& keys);
    // A halted key is not watched, and gets the full wait after its lift.
    void on_halts(const HaltWatch::Change& change);
    // A lookup has just found that these keys are not active validators. Any other key is cleared only by a search for it.
    void on_inactive(const std::vector<PublicKey>& keys);

    // Call before any duty of the slot. Revokes clearances that have expired, or all if the chain was not followed for a while.
    void begin_slot(Slot slot);
    // This instance has published these attestations.
    void on_published(Epoch target, const std::vector<beacon::AttesterDuty>& duties);
    // Reads the quorum's records once, so that no key waits for run() after a restart. Returns by `deadline`.
    Task<void> begin(SteadyTime deadline);
    // Runs until cancelled.
    Task<void> run();
    // Searches each new block for messages of our validators that this installation did not sign. Runs until cancelled.
    // `duties` must outlive the task.
    Task<void> monitor(const duties::DutyBook& duties);
    // Halts the keys that another client has used during a long absence (look_back.hpp). The full wait does not clear such a
    // key before this has checked it. Runs until cancelled. `baselines` must outlive the task.
    Task<void> look_back(const BaselineStore& baselines);
    // After a time without a quorum or a node, reads the records and compares the blocks of that time with them. Otherwise it
    // returns at once. Nothing may be approved while it fails.
    Task<Result<void>> resume_after_gap(SteadyTime deadline);
    // In the slot of a start or an outage: any protector's record that conflicts with the block. It may have been imported
    // there alone.
    Task<Result<std::optional<protection::BlockMark>>> conflicting_record(PublicKey key, protection::BlockMark block,
                                                                          SteadyTime deadline);

    // The slots of such a clock are long past: they may have been signed already, and their silence means nothing.
    [[nodiscard]] bool clock_is_behind() const;
    // See SearchProgress.
    [[nodiscard]] bool conflicts_with_chain(const PublicKey& key, Slot slot, const std::vector<std::uint8_t>& data) const;
    [[nodiscard]] bool may_catch_up(const beacon::AttesterDuty& duty) const;
    // Whether this key may sign. Also valid before run().
    [[nodiscard]] bool allows(const PublicKey& key) const {
        return !options_.enabled || (rule_.allows(key) && !stops_all_ && !accused_.contains(key));
    }
    // Whether the key may sign, and its clearance is no older than two epochs, even if the process was frozen until now.
    [[nodiscard]] bool is_ours_alone(const PublicKey& key) const;
    // Whether evidence of a second signer stops this key.
    [[nodiscard]] bool is_accused(const PublicKey& key) const {
        return options_.enabled && (stops_all_ || accused_.contains(key));
    }
    // Whether keys have been blocked for more than two slots because the recent blocks or the records cannot be read.
    [[nodiscard]] bool cannot_check() const {
        return failing_since_ && *failing_since_ + 2 < current_slot() && rule_.watched().size() > rule_.doubted();
    }
    // Whether the key has passed its first wait, or has signed here since its import, and has not left.
    [[nodiscard]] bool established(const PublicKey& key) const { return !rule_.imported_in(key) && !left_.contains(key); }
    [[nodiscard]] const Doppelganger& rule() const { return rule_; }
    // The health check `doppelganger` fails once one is found, or while keys are blocked for longer than announced. It causes
    // no failover: the other instance would find the same.
    [[nodiscard]] HealthCheck check() const;
    // The number of active validators without a known attestation from this installation. After a restart, they may wait
    // again, and a protector that has no record of them refuses the rest of the epoch.
    [[nodiscard]] std::size_t never_attested() const;

private:
    Clock& clock_;
    beacon::BeaconNodes& nodes_;
    protection::QuorumClient& quorum_;
    const ethereum::SlotClock& slots_;
    InclusionCheck& blocks_;
    HaltWatch& halts_;
    EvidenceWatch& evidence_;
    std::function<const Validators&()> active_;
    std::function<void()> on_change_;
    DoppelgangerOptions options_;
    Doppelganger rule_;
    NodeLiveness node_liveness_;
    ChainLiveness chain_liveness_;
    std::optional<ForeignSigners> foreign_;  // nothing if detection is off
    Notifier added_;
    bool settled_{false};                // since the last add(), the records were read and the remaining keys evaluated
    std::optional<Slot> failing_since_;  // review() has not succeeded since, while keys were watched
    SteadyTime settle_again_{};
    Duration settle_pause_{};
    std::optional<Epoch> expired_in_;
    std::optional<Slot> watched_in_;  // the last slot that began with a quorum and a node that follows the chain
    bool after_absence_{false};       // keys wait because their quick check has expired
    SearchProgress progress_;
    std::vector<Sighting> open_;  // not yet explained, proven or given up
    std::set<PublicKey> unsure_;  // review() could not determine their bit in an aggregate
    std::optional<Epoch> renewed_in_;
    std::optional<Epoch> checked_;  // its liveness needs no further query
    bool records_read_{false};
    std::uint64_t doubts_{0};                    // how often all keys were put in doubt
    std::optional<Slot> added_without_wait_in_;  // in the chain's first two epochs
    std::set<PublicKey> never_attested_;         // neither published here nor seen in the protectors' records
    std::string doubt_;                          // why keys got the full wait
    Sought sought_;
    ForeignSigners::Keys sought_keys_;
    std::tuple<Epoch, std::uint64_t, std::size_t> sought_version_;  // of the DutyBook, and the number of validators
    std::optional<bool> by_blocks_;                                 // too few nodes report liveness; empty: not queried yet
    std::optional<Epoch> judged_;                                   // the last epoch evaluated from blocks

    std::map<PublicKey, std::optional<Epoch>> left_;  // with the epoch of its import, if it never passed its wait
    std::set<PublicKey> inactive_;
    Epoch inactive_in_;                         // of the nodes' heads at that lookup
    bool awaits_lookup_{false};                 // review() has left out keys for want of one
    std::map<PublicKey, Epoch> included_late_;  // a block of that epoch has the key's attestation of the epoch before
    Duration clock_offset_;                     // wall time minus steady time
    // Derived from evidence that is neither proof nor dismissed:
    std::set<PublicKey> accused_;
    bool stops_all_{false};
    std::string accusation_;

    // A watched key that this installation has not used for longer than the quick check covers. See AbsentValidator.
    struct AbsentKey {
        Epoch since{};
        Epoch signed_until{};
        Epoch due{};          // of its next look-back
        Epoch valid_until{};  // its last one permits the full wait to end in this epoch
    };
    std::map<PublicKey, AbsentKey> absent_;
    std::optional<Slot> absences_noted_in_;
    bool has_new_absences_{false};
    Notifier absences_noted_;

    [[nodiscard]] std::uint64_t quick_check_epochs() const;
    [[nodiscard]] Epoch current_epoch() const;
    [[nodiscard]] WallTime late_in(Epoch epoch) const;
    [[nodiscard]] Validators watched_before(Epoch epoch) const;
    [[nodiscard]] bool is_inactive(const PublicKey& key, Epoch epoch) const;
    [[nodiscard]] Slot oldest_head() const;
    void follow_clock();
    void review_soon();
    void note_outage(Slot now);
    void store_clearances();
    [[nodiscard]] bool follows_chain(Slot now) const;
    Task<void> settle();
    void note_review(bool done, Slot begun);

    // doppelganger_evidence.cpp
    struct Candidates;
    // Clears or renews the keys that need no full wait. False if it must be retried.
    Task<bool> review(SteadyTime deadline);
    Task<Result<SignatureRecords>> read_records();
    void note_imports(const SignatureRecords& records);
    void on_imported(const std::map<PublicKey, Epoch>& targets);
    Task<Result<ForeignMessages>> judge_open();
    void note_absence(const SignatureRecords& records, const std::vector<PublicKey>& expired);
    void note_earlier_use(const SignatureRecords& records);
    [[nodiscard]] std::optional<Epoch> last_signed(const SignatureRecords& records, const PublicKey& key) const;
    [[nodiscard]] std::optional<Epoch> stored_clearance(const PublicKey& key) const;
    void seek_since_last_signature(const SignatureRecords& records, Candidates& candidates) const;
    Task<bool> clear_by_blocks(Candidates candidates, SteadyTime deadline);
    Task<void> update_sought(const duties::DutyBook& duties);
    // False if a foreign message of that slot could change nothing.
    [[nodiscard]] bool is_searched(const PublicKey& key, Slot slot) const;
    [[nodiscard]] bool predates_import(const PublicKey& key, const ForeignMessage& message) const;
    // Searches each node's chain for another signer's messages with these keys, starting at `from`.
    Task<void> investigate(std::vector<PublicKey> keys, Slot from);
    Task<void> investigate(ForeignMessages suspects);
    void on_foreign(const ForeignMessages& messages);
    void on_evidence(const std::vector<Evidence>& proven);
    void halt(const std::vector<Evidence>& proven);
    Task<void> explain_late_inclusions(Doppelganger::Round& round);
    void doubt_all(std::string why);

    // doppelganger_look_back.cpp
    [[nodiscard]] std::optional<Epoch> absent_since(const PublicKey& key, std::optional<Epoch> recorded, Epoch now) const;
    void note_absent_key(const SignatureRecords& records, const PublicKey& key, std::optional<Epoch> recorded, Epoch now);
    [[nodiscard]] bool awaits_look_back(const PublicKey& key, Epoch epoch) const;
    [[nodiscard]] std::vector<AbsentValidator> absences_to_check(const BaselineStore& baselines, Epoch now);
    Task<bool> look_back_once(const BaselineStore& baselines);
    void halt_for_signs(const std::vector<AbsentValidator>& absences, const std::map<PublicKey, std::string>& signs,
                        const SignatureRecords& records);

    Task<void> apply_round(Doppelganger::Round round, std::set<PublicKey> searched, std::string why);
    Task<bool> check_liveness(Epoch epoch);
    Task<Doppelganger::Round> ask_round(Epoch epoch, Validators validators, SteadyTime deadline);
    Task<void> follow_blocks(Epoch epoch);
    Task<void> judge_blocks(Epoch epoch);
    void on_cleared(const std::vector<PublicKey>& keys, std::string_view why);
    [[nodiscard]] Slot current_slot() const { return slots_.slot_at(clock_.now()); }
    void renew_inactive(Epoch epoch);
    [[nodiscard]] std::string waiting() const;
    [[nodiscard]] bool overdue() const;
    [[nodiscard]] Slot expected_first_slot() const;
    [[nodiscard]] Epoch expected_end() const;
};

}  // namespace holdfast::validator
