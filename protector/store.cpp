#include "protector/store.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstdlib>
#include <functional>
#include <span>
#include <utility>
#include <variant>

#include "protector/self_restart.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_queue.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/text.hpp"

namespace holdfast::protector {

// A request queued for the writer, shared between the writer and the waiting task.
struct Store::Waiting {
    // A command, or a read that runs once the changes of its batch are on disk.
    std::variant<Command, std::function<void()>> work;
    Applied applied;
    SteadyTime asked{};
    // On the I/O thread only:
    bool done{false};
    Notifier changed;
};

namespace {

constexpr std::size_t kLargeStep = 8;
constexpr Duration kQuiet = std::chrono::milliseconds{2};

protection::Bound highest_bound_in(const Ledger& ledger) {
    protection::Bound highest;
    for (const Validator& validator : ledger.validators()) highest = std::max(highest, validator.record.bound);
    return highest;
}

// Requests for approval and positions arrive all the time, and must not cost a pass over all keys.
bool may_change_bounds(const Command& command) {
    return !std::holds_alternative<AttestationBatch>(command) && !std::holds_alternative<BlockBatch>(command) &&
           !std::holds_alternative<SeenCommand>(command) && !std::holds_alternative<AcquireCommand>(command);
}

}  // namespace

Result<std::unique_ptr<Store>> Store::open(StoreOptions options, Executor executor) {
    const bool existing = options.start == StoreOptions::Start::kExisting;
    HOLDFAST_TRY(auto directory, DataDirectory::lock(options.directory, !existing));
    std::string first_row;
    if (options.start == StoreOptions::Start::kRejoin) {
        HOLDFAST_ASSERT(options.rejoin.has_value());
        Ledger{options.settings}.rejoin(*options.rejoin, first_row);
        options.rejoin.reset();
    }
    HOLDFAST_TRY(auto database, existing ? Database::open(std::move(directory), options.identity, options.change_cluster,
                                                          options.vfs, options.checkpoint_pages)
                                         : Database::create(std::move(directory), options.identity, first_row, options.vfs,
                                                            options.checkpoint_pages));
    Ledger ledger{options.settings};
    HOLDFAST_TRY(database.load(ledger));
    HOLDFAST_TRY(const auto alive, database.read_alive());
    std::unique_ptr<Store> store{new Store{std::move(options), std::move(executor), std::move(database), std::move(ledger)}};
    store->alive_before_ = alive;
    return store;
}

Store::Store(StoreOptions options, Executor executor, Database database, Ledger ledger)
    : options_{std::move(options)}, executor_{std::move(executor)}, database_{std::move(database)}, ledger_{std::move(ledger)} {
    StoreCounts counts;
    for (const Validator& validator : ledger_.validators()) {
        const auto& record = validator.record;
        if (record.attestation) counts.highest_target = std::max(counts.highest_target, record.attestation->target.value);
        if (record.attestation && record.data) {
            counts.highest_asked_target = std::max(counts.highest_asked_target, record.attestation->target.value);
        }
        if (record.block) counts.highest_slot = std::max(counts.highest_slot, record.block->slot.value);
        counts.halted += record.halted ? 1U : 0U;
    }
    counts_.highest_bound = highest_bound_in(ledger_);
    clusters_ = database_.clusters();
    fold_everything();
    publish(counts, false);
    waits_before_exit_ = options_.waits_for_disk;
    if (!options_.wake_writer) writer_ = std::thread{[this] { write(); }};
}

Store::~Store() { stop(); }

void Store::enqueue(const std::shared_ptr<Waiting>& waiting) {
    {
        const std::lock_guard lock{mutex_};
        HOLDFAST_ASSERT(!stopping_);
        waiting_.push_back(waiting);
        if (!busy_since_) busy_since_ = now();
    }
    wake_writer();
}

void Store::wake_writer() {
    if (!options_.wake_writer) return wake_.notify_one();
    if (!busy_since_) busy_since_ = now();
    options_.wake_writer();
}

Task<void> Store::run(std::shared_ptr<Waiting> waiting) {
    enqueue(waiting);
    while (!waiting->done) co_await waiting->changed.wait();
}

Task<Applied> Store::apply(Command command) {
    const auto waiting = std::make_shared<Waiting>();
    waiting->work = std::move(command);
    waiting->asked = now();
    co_await run(waiting);
    co_return std::move(waiting->applied);
}

void Store::must(const Result<void>& done) const {
    if (done) return;
    log_error("Exiting without a response{}, because the state of the disk is unknown: {}",
              waits_before_exit_ ? " once the disk can be written again" : "", done.error().message);
    // A restart would fail until then. Meanwhile the protector is stalled, and can tell the instances why.
    if (waits_before_exit_) {
        wait_until_writable(options_.directory);
        restart_if_unsupervised();
    }
    flush_log();
    std::_Exit(1);
}

void Store::write_clusters(const protection::MembershipChange::Memory& clusters) { must(database_.keep(clusters)); }

void Store::maintain(std::optional<WallTime> alive) {
    {
        const std::lock_guard lock{mutex_};
        maintenance_due_ = true;
        alive_ = alive;
    }
    wake_writer();
}

void Store::stop() {
    {
        const std::lock_guard lock{mutex_};
        if (std::exchange(stopping_, true)) return;
    }
    wake_.notify_one();
    options_.wake_writer ? write() : writer_.join();
}

StoreCounts Store::counts() const {
    const std::lock_guard lock{mutex_};
    return counts_;
}

protection::Position Store::position() const {
    const std::lock_guard lock{mutex_};
    return position_;
}

Ledger::Facts Store::facts() const {
    const std::lock_guard lock{mutex_};
    return facts_;
}

Duration Store::busy_for() const {
    const std::lock_guard lock{mutex_};
    return busy_since_ ? now() - *busy_since_ : Duration{};
}

// The writer thread.
void Store::write() {
    Group group;
    bool maintenance = false;
    while (take_work(group, maintenance)) write_once(group, maintenance);
    write_alive({});
    fold_everything();
}

void Store::write_pending() {
    Group group = std::exchange(waiting_, {});
    write_once(group, group.empty() && std::exchange(maintenance_due_, false));
    busy_since_.reset();
}

void Store::write_once(Group& group, bool maintenance) {
    // Where something always waits it is written between groups, seldom.
    const Duration alive_every = (group.empty() ? 1 : 4) * options_.alive_every;
    if (maintenance) fold_left_ = options_.fold_at_once;
    if (!group.empty()) {
        apply_group(group);
        if (fold_must_go_on()) {
            fold_a_step(kLargeStep * options_.fold_step);
            did("compacting a large journal");
        }
    } else if (fold_left_ > 0 && (fold_ || (maintenance && fold_wanted(options_.fold_bytes, options_.fold_rows)))) {
        fold_left_ -= std::min(fold_left_, options_.fold_step);
        fold_a_step(options_.fold_step);
        did("compacting the journal");
    } else if (maintenance && database_.wal_pages() > options_.checkpoint_pages) {
        must(database_.checkpoint());
        did("checkpointing the WAL");
    }
    write_alive(alive_every);
}

// Also when the clock was set back.
void Store::write_alive(Duration every) {
    std::optional<WallTime> alive;
    {
        const std::lock_guard lock{mutex_};
        alive = alive_;
    }
    if (!alive || (alive_written_ && *alive >= *alive_written_ && *alive - *alive_written_ < every)) return;
    must(database_.write_alive(*alive));
    alive_written_ = alive;
    did("storing the timestamp");
}

void Store::did(std::string_view chore) {
    chore_ = chore;
    chore_end_ = now();
}

// Waits for something to do; false: there is nothing left and the store is to stop.
bool Store::take_work(Group& group, bool& maintenance) {
    group.clear();
    std::unique_lock lock{mutex_};
    busy_since_.reset();
    if ((fold_ && fold_left_ > 0) || maintenance_due_) {
        // Whoever has just been answered may have another question: it should not have to wait for a step of the fold.
        wake_.wait_for(lock, kQuiet, [this] { return !waiting_.empty() || stopping_; });
    } else {
        wake_.wait(lock, [this] { return !waiting_.empty() || maintenance_due_ || stopping_; });
    }
    busy_since_ = now();
    group.swap(waiting_);
    maintenance = group.empty() && std::exchange(maintenance_due_, false);
    return !group.empty() || !stopping_;
}

void Store::apply_group(Group& group) {
    StoreCounts counts;
    std::string journal;
    SteadyTime asked = now();
    for (const auto& waiting : group) {
        const auto* command = std::get_if<Command>(&waiting->work);
        if (command == nullptr) continue;
        asked = std::min(asked, waiting->asked);
        waiting->applied = ledger_.apply(*command, journal);
        count(*command, waiting->applied, counts);
        if (!may_change_bounds(*command)) continue;
        const protection::Bound highest = highest_bound_in(ledger_);
        const std::lock_guard lock{mutex_};
        counts_.highest_bound = highest;
    }
    std::optional<DecisionTimes> times;
    if (!journal.empty()) {
        const SteadyTime begun = now();
        must(database_.append(journal));
        times = DecisionTimes{begun - asked, chore_end_ > asked ? chore_ : std::string_view{}, now() - begun, {}};
    }
    publish(counts, !journal.empty());
    const protection::Position position{ledger_.facts().incarnation, static_cast<std::uint64_t>(database_.last_seq())};
    for (const auto& waiting : group) {
        waiting->applied.position = position;
        if (const auto* look = std::get_if<std::function<void()>>(&waiting->work)) (*look)();
    }
    answer(group, times);
}

void Store::answer(Group& group, const std::optional<DecisionTimes>& times) {
    // Without the store, which may be gone by then.
    const auto tell = times && options_.clock != nullptr ? options_.on_decided : nullptr;
    boost::asio::post(executor_, [answered = std::exchange(group, {}), times, posted = now(), clock = options_.clock, tell] {
        for (const auto& waiting : answered) {
            waiting->done = true;
            waiting->changed.notify_all();
        }
        if (!tell) return;
        DecisionTimes all = *times;
        all.returned = clock->steady() - posted;
        tell(all);
    });
}

void Store::publish(const StoreCounts& counts, bool committed) {
    const std::lock_guard lock{mutex_};
    counts_.validators = ledger_.validators().size();
    counts_.approved += counts.approved;
    counts_.repeated += counts.repeated;
    counts_.refused += counts.refused;
    counts_.fenced += counts.fenced;
    counts_.halted += counts.halted;
    counts_.requests += counts.requests;
    counts_.commits += committed ? 1U : 0U;
    counts_.highest_target = std::max(counts_.highest_target, counts.highest_target);
    counts_.highest_slot = std::max(counts_.highest_slot, counts.highest_slot);
    counts_.highest_asked_target = std::max(counts_.highest_asked_target, counts.highest_asked_target);
    position_ = {ledger_.facts().incarnation, static_cast<std::uint64_t>(database_.last_seq())};
    facts_ = ledger_.facts();
}

Result<std::string> Store::compare_with_disk() {
    HOLDFAST_TRY(database_.compare(ledger_));
    return "the database is intact: " + count_text(ledger_.validators().size(), "validator") + ", position " +
           std::to_string(ledger_.facts().incarnation) + "." + std::to_string(database_.last_seq());
}

bool Store::fold_wanted(std::int64_t bytes, std::int64_t rows) const {
    const JournalSize size = database_.journal_size();
    return size.bytes > bytes || size.rows > rows;
}

void Store::fold_a_step(std::size_t rows) {
    if (!fold_) fold_ = Fold{ledger_.take_changed(), 0, database_.last_seq()};
    const std::size_t count = std::min(rows, fold_->ids.size() - fold_->done);
    must(database_.write(ledger_.validators(), std::span{fold_->ids}.subspan(fold_->done, count)));
    fold_->done += count;
    if (fold_->done == fold_->ids.size()) {
        // All that the journal said up to this row is in the table, in this or a newer state.
        must(database_.forget_journal(fold_->seq, ledger_.facts()));
        fold_.reset();
        const std::lock_guard lock{mutex_};
        ++counts_.folds;
    }
    if (database_.wal_pages() > options_.checkpoint_pages) must(database_.checkpoint());
}

void Store::fold_everything() {
    while (fold_ || fold_wanted(0, 0)) fold_a_step(kLargeStep * options_.fold_step);
    must(database_.checkpoint());
}

// Reads from the store. They run on the writer thread, in order with the commands.

template <class Answer>
Task<Answer> Store::read(std::function<Answer()> look) {
    // Shared with the writer, which may still run the query after this task has been cancelled.
    const auto answer = std::make_shared<std::optional<Answer>>();
    const auto waiting = std::make_shared<Waiting>();
    waiting->work = std::function<void()>{[answer, look = std::move(look)] { *answer = look(); }};
    co_await run(waiting);
    co_return std::move(**answer);
}

Task<Applied> Store::preview(AttestationBatch batch) {
    std::function<Applied()> look = [this, batch = std::move(batch)] { return ledger_.preview(batch); };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::RecordGroup>> Store::records_for(Epoch target, bool with_earlier) {
    std::function<std::vector<protection::RecordGroup>()> look = [this, target, with_earlier] {
        return ledger_.records_for(target, with_earlier);
    };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::MemberRecords::Entry>> Store::all_records() {
    using Entries = std::vector<protection::MemberRecords::Entry>;
    std::function<Entries()> look = [this] {
        Entries entries;
        entries.reserve(ledger_.validators().size());
        for (const Validator& validator : ledger_.validators()) entries.push_back({validator.key, validator.record});
        return entries;
    };
    co_return co_await read(std::move(look));
}

Task<std::optional<protection::ValidatorRecord>> Store::record(PublicKey key) {
    using Found = std::optional<protection::ValidatorRecord>;
    std::function<Found()> look = [this, key]() -> Found {
        const Validator* validator = ledger_.find(key);
        if (validator == nullptr) return std::nullopt;
        return validator->record;
    };
    co_return co_await read(std::move(look));
}

Task<std::vector<protection::Halt>> Store::halts() {
    using Halts = std::vector<protection::Halt>;
    std::function<Halts()> look = [this] {
        Halts halts;
        for (const Validator& validator : ledger_.validators()) {
            const auto& record = validator.record;
            if (record.halted) halts.push_back({validator.key, record.enrolled || record.attestation || record.block});
        }
        return halts;
    };
    co_return co_await read(std::move(look));
}

Task<void> Store::keep(protection::MembershipChange::Memory clusters) {
    std::function<bool()> write = [this, clusters = std::move(clusters)] {
        write_clusters(clusters);
        return true;
    };
    co_await read(std::move(write));
}

Task<Result<std::string>> Store::check_integrity() {
    std::function<Result<std::string>()> look = [this] { return compare_with_disk(); };
    co_return co_await read(std::move(look));
}

}  // namespace holdfast::protector
