// The protector's durable memory. One writer thread takes all requests that wait, decides them from memory, writes what changed
// as one journal row, commits, and only then answers: one fsync for a group. A failed commit ends the process, because what a
// failed fsync lost is unknown; a restart reads what is really there. Journal rows are folded into the table of latest records,
// in key order and in small steps, when nothing waits.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "protector/database.hpp"
#include "protector/ledger.hpp"
#include "protector/reports/decision_times.hpp"
#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/protection/stops/halts.hpp"

namespace holdfast::protector {

struct StoreOptions {
    std::string directory;
    Identity identity;
    enum class Start { kExisting, kInit, kRejoin } start{Start::kExisting};
    std::optional<protection::RejoinPlan> rejoin;  // with kRejoin
    bool change_cluster{false};  // with kExisting: the database's cluster becomes the identity's (protection/cluster.hpp)
    LedgerSettings settings;
    const char* vfs{nullptr};  // SQLite's name for the file system to use; null: the standard one
    // The journal is folded when nothing waits and it is larger than the first, or between groups when larger than the second.
    std::int64_t fold_bytes{1 << 20};
    std::int64_t fold_rows{1000};
    std::int64_t fold_bytes_max{32 << 20};
    std::int64_t fold_rows_max{100'000};
    // Validators: a request that comes while nothing waits, waits for so many at most; eight times as many when the journal is
    // too large to wait for that.
    std::size_t fold_step{250};
    std::size_t fold_at_once{25'000};  // validators: after each maintain() so many at most, unless it is too large
    Duration alive_every{std::chrono::seconds{30}};  // how often that is written down
    int checkpoint_pages{1024};  // the WAL is written into the database file when it has more of them: 4 MiB
    // What verdicts that had to be recorded took, by the clock; on the executor. Both or none.
    const Clock* clock{nullptr};
    std::function<void(const DecisionTimes&)> on_decided{};
    // For simulations: no writer thread is started. This is called whenever there is work, and the owner calls write_pending().
    std::function<void()> wake_writer{};
    // After a failed write, the process ends only once the directory can be written again. Not with `wake_writer`.
    bool waits_for_disk{false};
};

// Verdicts since the start, by key, and what they cost.
struct StoreCounts {
    std::uint64_t validators{0};
    std::uint64_t approved{0};
    std::uint64_t repeated{0};
    std::uint64_t refused{0};
    std::uint64_t requests{0};
    std::uint64_t commits{0};
    std::uint64_t folds{0};
    std::uint64_t highest_target{0};
    std::uint64_t highest_slot{0};
    // Of votes that this cluster's instances have asked for, not of imports. After a restart only of those that came with their
    // data.
    std::uint64_t highest_asked_target{0};
    std::uint64_t halted{0};
    protection::Bound highest_bound{};  // of any key
    std::uint64_t fenced{0};            // verdicts refused because of the generation
};

class Store {
public:
    // Opens (or makes) the directory, reads everything, starts the writer. `executor` must outlive the store and its decisions.
    static Result<std::unique_ptr<Store>> open(StoreOptions options, Executor executor);
    Store(const Store&) = delete;
    Store& operator=(const Store&) = delete;
    ~Store();

    // What came of `command`, when it is on disk. Not after stop().
    Task<Applied> apply(Command command);

    // Read in order with the commands: they see all that was answered before.
    Task<Applied> preview(AttestationBatch batch);
    Task<std::vector<protection::RecordGroup>> records_for(Epoch target, bool with_earlier = false);
    Task<std::vector<protection::MemberRecords::Entry>> all_records();
    Task<std::optional<protection::ValidatorRecord>> record(PublicKey key);
    Task<std::vector<protection::Halt>> halts();
    // Is the file whole, and does it say what the memory says? A sentence; kMalformed if not.
    Task<Result<std::string>> check_integrity();

    // As they were when it was opened.
    [[nodiscard]] const protection::MembershipChange::Memory& clusters() const { return clusters_; }
    // On disk, and so is all that was asked for before, when it returns.
    Task<void> keep(protection::MembershipChange::Memory clusters);

    // Now and then, from a timer: fold if the journal has grown and nothing waits. `alive`: the time, if this memory is the
    // latest that there was.
    void maintain(std::optional<WallTime> alive = {});
    // Blocks: finishes what waits, folds, closes the database.
    void stop();
    // With StoreOptions::wake_writer: one turn of the writer, on the caller's thread.
    void write_pending();

    // As of the last commit that was answered.
    [[nodiscard]] StoreCounts counts() const;
    [[nodiscard]] protection::Position position() const;
    [[nodiscard]] Ledger::Facts facts() const;
    // How long the writer has been at its current work, such as a commit; zero while it is idle, and without a clock.
    [[nodiscard]] Duration busy_for() const;
    // The last time that was written down before this start; nothing in a new database, and in one of an older version.
    [[nodiscard]] std::optional<WallTime> alive() const { return alive_before_; }

private:
    struct Waiting;
    using Group = std::vector<std::shared_ptr<Waiting>>;
    struct Fold {
        std::vector<ValidatorId> ids;
        std::size_t done{0};
        std::int64_t seq{0};
    };

    StoreOptions options_;
    Executor executor_;
    Database database_;
    Ledger ledger_;
    std::optional<Fold> fold_;  // one that is half done
    std::optional<WallTime> alive_before_;
    std::optional<WallTime> alive_written_;

    mutable std::mutex mutex_;
    std::condition_variable wake_;
    Group waiting_;
    bool maintenance_due_{false};
    std::size_t fold_left_{0};  // validators that may be folded before the next maintain(); the writer's
    // The writer's, too: what it did last for itself, and until when.
    std::string_view chore_;
    SteadyTime chore_end_{};
    bool stopping_{false};
    std::optional<SteadyTime> busy_since_;
    std::optional<WallTime> alive_;  // as maintain() was told last
    StoreCounts counts_;
    protection::Position position_;
    Ledger::Facts facts_;
    protection::MembershipChange::Memory clusters_;

    bool waits_before_exit_{false};  // not while the store is opened
    std::thread writer_;

    Store(StoreOptions options, Executor executor, Database database, Ledger ledger);
    void enqueue(const std::shared_ptr<Waiting>& waiting);
    Task<void> run(std::shared_ptr<Waiting> waiting);
    // Runs `look` on the writer thread, after all that was asked for before is on disk.
    template <class Answer>
    Task<Answer> read(std::function<Answer()> look);

    void must(const Result<void>& done) const;
    void wake_writer();
    void write();
    void write_once(Group& group, bool maintenance);
    bool take_work(Group& group, bool& maintenance);
    void apply_group(Group& group);
    // Nothing without a clock.
    [[nodiscard]] SteadyTime now() const { return options_.clock == nullptr ? SteadyTime{} : options_.clock->steady(); }
    void did(std::string_view chore);
    void write_alive(Duration every);
    void answer(Group& group, const std::optional<DecisionTimes>& times);
    static void count(const Command& command, const Applied& applied, StoreCounts& counts);
    void publish(const StoreCounts& counts, bool committed);
    [[nodiscard]] Result<std::string> compare_with_disk();
    void write_clusters(const protection::MembershipChange::Memory& clusters);
    [[nodiscard]] bool fold_wanted(std::int64_t bytes, std::int64_t rows) const;
    [[nodiscard]] bool fold_must_go_on() const { return fold_wanted(options_.fold_bytes_max, options_.fold_rows_max); }
    void fold_a_step(std::size_t rows);
    void fold_everything();
};

}  // namespace holdfast::protector
