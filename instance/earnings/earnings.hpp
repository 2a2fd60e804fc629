// Records the validators' income epoch by epoch, and their missed duties and blocks (--earnings-days), and serves the report.
// For the I/O thread.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "instance/earnings/attestation_income.hpp"
#include "instance/earnings/database_thread.hpp"
#include "instance/earnings/earnings_file.hpp"
#include "instance/earnings/fetch_schedule.hpp"
#include "instance/earnings/income.hpp"
#include "instance/earnings/outcome_queue.hpp"
#include "instance/earnings/report.hpp"
#include "instance/earnings/rewards_fetcher.hpp"
#include "shared/base/log_throttle.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/net/http_server.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::instance {

class Earnings final : public IncomeSource {
public:
    struct Dependencies {
        Executor executor;
        Clock& clock;
        beacon::BeaconNodes& nodes;  // connected
        std::function<const validator::ValidatorSet&()> validators;
        // For the database and for rendering, so that a long report never occupies a thread that signs. 0 or 1.
        std::size_t threads{1};
        std::function<DiskState()> disk{};  // may be empty
    };
    // Everything passed must outlive the object and run(). `path`: the database file; `keep`: how long epochs are kept.
    Earnings(Dependencies deps, std::string path, Duration keep);

    // Called when an epoch's attestations have been counted in blocks.
    void on_participation(const validator::EpochParticipation& participation);
    // Called with each final result of the record of duties. It never waits for the disk.
    void on_outcome(const duties::DutyOutcome& outcome);
    // The nodes have left a branch after the block of that slot. What was recorded from it is deleted and requested again.
    void on_reorg(Slot fork);
    // Requests and stores rewards; ends by cancellation.
    Task<void> run();
    // Stores the results of duties once a slot, however slow the requests of run() are; ends by cancellation.
    Task<void> store_outcomes();
    // After both have ended: stores the last results, unless the disk takes more than a second.
    Task<void> stop();
    // The parameters are those of parse_report_query().
    Task<net::HttpResponse> answer(net::ServerRequest request);

    [[nodiscard]] std::optional<IncomeSummary> last_day() const override;
    Task<Result<ValidatorIncome>> of_validator(ValidatorIndex validator) override;

private:
    // Data from an epoch in which the instance was running.
    struct Observed {
        std::vector<TrackedValidator> validators;  // by index
        std::optional<EpochDuties> duties{};
        validator::AttestationCounts network{};
    };

    struct Attempt;

    Dependencies deps_;
    std::uint64_t slots_per_epoch_;
    Duration slot_duration_;
    ethereum::SlotClock slots_;
    Calendar calendar_;
    EarningsFile file_;
    FetchSchedule schedule_;
    std::unordered_map<PublicKey, Epoch> loaded_since_;
    std::map<Epoch, Observed> observed_;        // the last few
    std::deque<EpochRecord> counts_;            // not written yet
    std::map<std::size_t, Slot> timed_out_at_;  // by node; the longest ago is tried first
    std::set<std::size_t> stalled_;             // nodes that stopped responding during a backfill
    OutcomeQueue outcomes_;
    std::optional<Slot> fork_;             // of a reorg that the database does not reflect yet
    std::vector<ValidatorIndex> indexed_;  // ascending: those whose index is stored with their key
    std::optional<IncomeSummary> last_day_;
    std::array<LogThrottle, 2> no_rewards_;  // by RewardKind
    LogThrottle no_file_;
    DatabaseThread disk_;

    [[nodiscard]] Slot now() const { return slots_.slot_at(deps_.clock.now()); }
    // The epoch's own data if it was observed, else the newest.
    [[nodiscard]] const Observed& observed_for(Epoch epoch) const;
    [[nodiscard]] bool proposes_in(Slot slot) const;
    [[nodiscard]] std::vector<beacon::NodeState> usable_nodes(Slot head) const;
    [[nodiscard]] RewardsFetcher fetcher_for(std::size_t node);

    template <class Work>
    Task<Result<void>> write(Work work);
    Task<void> wait_for_idle_time();
    Task<bool> remove_abandoned_branch();
    Task<void> observe(Epoch epoch);
    Task<Result<void>> register_keys(Epoch epoch);
    Task<void> store_indices(std::vector<std::pair<PublicKey, ValidatorIndex>> indices);
    Task<void> write_counts();
    Task<void> perform(FetchJob job);
    Task<void> fetch(std::shared_ptr<Attempt> attempt);
    Task<void> fetch_unless_stalled(std::shared_ptr<Attempt> attempt);
    Task<Result<void>> fetch_attestations(RewardsFetcher& fetcher, Epoch epoch, std::size_t batch);
    Task<Result<void>> fetch_blocks(RewardsFetcher& fetcher, Epoch epoch);
    void log_outcome(const FetchJob& job, const Result<void>& outcome);
    Task<void> update_last_day();
};

}  // namespace holdfast::instance
