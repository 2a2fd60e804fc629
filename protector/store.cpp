#include "protector/store.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <cstdlib>
#include <span>
#include <utility>

#include "protector/store_waiting.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/base/text.hpp"

namespace holdfast::protector {

namespace {

constexpr std::size_t kLargeStep = 8;
constexpr Duration kQuiet = std::chrono::milliseconds{2};

[[noreturn]] void die(const Error& error) {
    log_error("Exiting without a response, because the state of the disk is unknown: {}", error.message);
    std::_Exit(1);
}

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

void must(const Result<void>& done) {
    if (!done) die(done.error());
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

}  // namespace holdfast::protector
