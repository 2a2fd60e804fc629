#include "instance/earnings/earnings.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <tuple>
#include <utility>

#include "instance/earnings/report_figures.hpp"
#include "instance/earnings/report_query.hpp"
#include "shared/base/bounded_sleep.hpp"
#include "shared/base/log.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kObservedEpochs = 5;
constexpr std::size_t kUnwrittenCountsMax = 16;
// Requests start in this last part of a slot: aggregates are out, and the next attestation is furthest away.
constexpr int kIdleFromPercent = 70;
constexpr std::size_t kBatch = 50'000;
constexpr std::size_t kSmallBatch = 1000;
constexpr Duration kLastWriteLimit = std::chrono::seconds{1};
constexpr Duration kValidatorHistoryLimit = std::chrono::seconds{5};
constexpr Duration kReportRenderLimit = std::chrono::seconds{110};

// These two search the list of requested validators once for every validator of the network.
bool is_slow_with_long_lists(const beacon::NodeState& node) {
    const beacon::ConsensusClient make = beacon::identify_client(node.version);
    return make == beacon::ConsensusClient::kTeku || make == beacon::ConsensusClient::kLodestar;
}

// Nimbus rebuilds old states on its main thread, and serves no duty meanwhile. A node without a version may be Nimbus.
bool may_stall_on_old_states(const beacon::NodeState& node) {
    return node.version.empty() || beacon::identify_client(node.version) == beacon::ConsensusClient::kNimbus;
}

// The validators that can earn this kind of reward: a validator can sit in a sync committee after its exit.
std::vector<ValidatorIndex> indices_for(const std::vector<TrackedValidator>& validators, RewardKind kind, Epoch epoch) {
    std::vector<ValidatorIndex> indices;
    for (const TrackedValidator& one : validators) {
        if (kind == RewardKind::kBlocks ? one.first <= epoch : one.eligible(epoch)) indices.push_back(one.index);
    }
    return indices;
}

void set_times(std::optional<IncomeSummary>& summary, const Calendar& calendar) {
    if (!summary) return;
    summary->from = calendar.start_of(summary->first);
    summary->until = calendar.start_of(summary->last + 1);
}

// Names the file that a browser saves, such as "earnings-by-epoch-7-9.csv".
net::HttpResponse csv_response(const Report& report, bool by_validator) {
    net::HttpResponse response =
        net::make_response(200, "text/csv; charset=utf-8", by_validator ? validators_csv(report) : report_csv(report));
    std::string name = by_validator ? "earnings-by-validator" : "earnings-by-epoch";
    if (report.period) name += "-" + to_string(report.period->first) + "-" + to_string(report.period->last);
    response.headers.push_back({"content-disposition", "attachment; filename=\"" + name + ".csv\""});
    return response;
}

Result<net::HttpResponse> render_report(const EarningsFile& file, const ReportQuery& query, Report report) {
    HOLDFAST_TRY(report.period, file.period(query.period));
    if (report.period) report.period->currency = report.currency;
    if (query.form == "svg") return net::make_response(200, "image/svg+xml", report_chart(report, query.width));
    if (query.form == "page") return page::static_page(report_page(report));
    if (query.form == "json") return net::make_response(200, "application/json", report_json(report));
    if (query.form == "csv") return csv_response(report, query.by_validator);
    return net::make_response(200, "text/plain; charset=utf-8",
                              query.period.selection ? selection_text(report) : report_text(report, query.by_validator));
}

}  // namespace

// One job at one node.
struct Earnings::Attempt {
    FetchJob job;
    beacon::NodeState node;
    RewardsFetcher fetcher;
    std::optional<Result<void>> outcome;
    Notifier done;

    Attempt(FetchJob wanted, beacon::NodeState at, RewardsFetcher with)
        : job{wanted}, node{std::move(at)}, fetcher{std::move(with)} {}
};

Earnings::Earnings(Dependencies deps, std::string path, Duration keep)
    : deps_{std::move(deps)},
      slots_per_epoch_{deps_.nodes.spec().slots_per_epoch()},
      slot_duration_{deps_.nodes.spec().slot_duration()},
      slots_{deps_.nodes.spec(), deps_.nodes.genesis().time},
      calendar_{slots_.genesis(), slot_duration_, slots_per_epoch_},
      file_{std::move(path), deps_.nodes.genesis().validators_root, calendar_.epochs_in(keep), calendar_},
      schedule_{slots_per_epoch_, calendar_.epochs_in(keep)},
      disk_{deps_.executor, deps_.clock, deps_.threads, deps_.disk} {}

const Earnings::Observed& Earnings::observed_for(Epoch epoch) const {
    const auto found = observed_.find(epoch);
    return found == observed_.end() ? observed_.rbegin()->second : found->second;
}

bool Earnings::proposes_in(Slot slot) const {
    const auto found = observed_.find(Epoch{slot.value / slots_per_epoch_});
    if (found == observed_.end() || !found->second.duties) return false;
    const std::vector<beacon::ProposerDuty>& proposals = found->second.duties->proposals;
    return std::ranges::find(proposals, slot, &beacon::ProposerDuty::slot) != proposals.end();
}

// The nodes that have reached `head`: any other would report the later slots as empty.
std::vector<beacon::NodeState> Earnings::usable_nodes(Slot head) const {
    std::vector<beacon::NodeState> nodes = deps_.nodes.states();
    std::erase_if(nodes, [&](const beacon::NodeState& node) {
        return node.fitness != beacon::Fitness::kFit || node.head_slot < head || deps_.nodes.outvoted(node.index);
    });
    std::ranges::sort(nodes, {}, [&](const beacon::NodeState& node) {
        const auto timed_out = timed_out_at_.find(node.index);
        return std::tuple{timed_out == timed_out_at_.end() ? Slot{} : timed_out->second, is_slow_with_long_lists(node),
                          node.index};
    });
    return nodes;
}

RewardsFetcher Earnings::fetcher_for(std::size_t node) {
    return {deps_.nodes.node(node), deps_.clock, [this] { return wait_for_idle_time(); }};
}

template <class Work>
Task<Result<void>> Earnings::write(Work work) {
    const Result<void> written = co_await disk_.run(std::move(work));
    if (written) {
        if (no_file_.on_success()) log_info("Income is being recorded again");
    } else if (no_file_.on_failure(written.error().message, deps_.clock.steady())) {
        log_warn("Cannot record income: {}", written.error().message);
    }
    co_return written;
}

// Not before an epoch transition, which keeps nodes busy, nor before a proposal of ours, unless the slot after it is ours too.
Task<void> Earnings::wait_for_idle_time() {
    for (;;) {
        const Slot slot = now();
        co_await sleep_until(deps_.clock, slots_.start_of(slot) + slot_duration_ * kIdleFromPercent / 100);
        const Slot next = slot + 1;
        const bool avoided = next.value % slots_per_epoch_ == 0 || (proposes_in(next) && !proposes_in(next + 1));
        if (!avoided && now() == slot) co_return;
        co_await sleep_until_at_most(deps_.clock, slots_.start_of(next), slot_duration_);
    }
}

void Earnings::on_participation(const validator::EpochParticipation& participation) {
    if (participation.slots == 0 || participation.ours.due == 0) return;
    EpochRecord record{participation.epoch, participation.ours, participation.all};
    if (const auto found = observed_.find(participation.epoch); found != observed_.end())
        found->second.network = participation.all;
    if (!observed_.empty()) {
        const std::uint64_t active =
            indices_for(observed_for(participation.epoch).validators, RewardKind::kAttestations, participation.epoch).size();
        record.uncounted = active - std::min(active, participation.ours.due);
    }
    if (counts_.size() == kUnwrittenCountsMax) counts_.pop_front();
    counts_.push_back(record);
}

void Earnings::on_outcome(const duties::DutyOutcome& outcome) { outcomes_.add(outcome, calendar_.epoch_of(outcome.slot)); }

void Earnings::on_reorg(Slot fork) {
    fork_ = std::min(fork_.value_or(fork), fork);
    outcomes_.remove_after(fork, calendar_);
    const Epoch first = calendar_.first_attestation_epoch_after(fork);
    std::erase_if(counts_, [first](const EpochRecord& record) { return record.epoch >= first; });
}

// Returns whether it has deleted anything.
Task<bool> Earnings::remove_abandoned_branch() {
    if (!fork_) co_return false;
    const Slot fork = *fork_;
    auto remove = [file = file_, fork] { return file.remove_after(fork); };
    const Result<void> removed = co_await write(std::move(remove));
    if (removed && fork_ == fork) fork_.reset();
    co_return removed.has_value();
}

Task<void> Earnings::store_outcomes() {
    for (;;) {
        co_await sleep_for(deps_.clock, slot_duration_);
        // The deletion would also hit the new results.
        if (fork_) continue;
        const auto batch = std::make_shared<std::vector<duties::DutyOutcome>>(outcomes_.take());
        if (batch->empty()) continue;
        auto add = [file = file_, batch] { return file.add_outcomes(*batch); };
        const Result<void> written = co_await write(std::move(add));
        if (!written) outcomes_.put_back(std::move(*batch));
    }
}

// Even without results, this waits for a write that is under way.
Task<void> Earnings::stop() {
    auto add = [file = file_, fork = fork_, batch = outcomes_.take()]() -> Result<void> {
        if (fork) {
            HOLDFAST_TRY(file.remove_after(*fork));
        }
        return file.add_outcomes(batch);
    };
    const Result<void> written = co_await disk_.run_within(kLastWriteLimit, std::move(add));
    if (!written) log_info("Stopping without saving the latest history: {}", written.error().message);
}

Task<void> Earnings::run() {
    const FetchSchedule initial_schedule = schedule_;
    for (;;) {
        co_await wait_for_idle_time();
        const Slot slot = now();
        const Epoch epoch{slot.value / slots_per_epoch_};
        const bool clock_set_back = !observed_.empty() && observed_.rbegin()->first > epoch;
        const bool reorged = co_await remove_abandoned_branch();
        if (clock_set_back || reorged) {
            observed_.clear();
            schedule_ = initial_schedule;
            last_day_.reset();
        }
        if (deps_.validators().known() && !observed_.contains(epoch)) co_await observe(epoch);
        co_await write_counts();
        const std::optional<FetchJob> job = observed_.empty() ? std::nullopt : schedule_.next(now());
        if (job) co_await perform(*job);
        const std::optional<Epoch> last = schedule_.last_epoch(now());
        if (job || (last && (!last_day_ || last_day_->last < *last))) co_await update_last_day();
        co_await sleep_until_at_most(deps_.clock, slots_.start_of(slot + 1), slot_duration_);
    }
}

Task<Result<void>> Earnings::register_keys(Epoch epoch) {
    const auto recording = std::make_shared<Recording>();
    auto add = [file = file_, epoch, keys = deps_.validators().keys(), recording]() -> Result<void> {
        HOLDFAST_TRY(*recording, file.add_keys(epoch, keys));
        return success();
    };
    const Result<void> added = co_await write(std::move(add));
    if (!added) co_return added;
    loaded_since_ = std::move(recording->keys);
    if (observed_.empty()) {
        schedule_.begin(RewardKind::kAttestations, recording->first, std::move(recording->attestations));
        schedule_.begin(RewardKind::kBlocks, recording->first, std::move(recording->blocks));
    }
    co_return success();
}

// Notes whose keys are loaded, and their duties: nodes know those of the current epoch without loading a state.
Task<void> Earnings::observe(Epoch epoch) {
    const auto is_known = [this](const PublicKey& key) { return loaded_since_.contains(key); };
    if (observed_.empty() || !std::ranges::all_of(deps_.validators().keys(), is_known)) {
        const Result<void> registered = co_await register_keys(epoch);
        if (!registered) co_return;
    }
    std::vector<TrackedValidator> validators;
    std::vector<std::pair<PublicKey, ValidatorIndex>> new_indices;
    const validator::ValidatorSet& set = deps_.validators();
    for (const PublicKey& key : set.keys()) {
        const std::optional<beacon::Validator> on_chain = set.find(key);
        const auto since = loaded_since_.find(key);
        if (!on_chain || since == loaded_since_.end()) continue;
        if (!std::ranges::binary_search(indexed_, on_chain->index)) new_indices.emplace_back(key, on_chain->index);
        if (const std::optional<TrackedValidator> one = track(*on_chain, since->second)) validators.push_back(*one);
    }
    std::ranges::sort(validators, {}, &TrackedValidator::index);
    std::vector<ValidatorIndex> indices = indices_for(validators, RewardKind::kBlocks, epoch);
    if (observed_.size() == kObservedEpochs) observed_.erase(observed_.begin());
    observed_[epoch].validators = std::move(validators);
    if (!new_indices.empty()) co_await store_indices(std::move(new_indices));

    // A node that is behind would name other proposers than the chain has.
    const Slot first{epoch.value * slots_per_epoch_};
    const std::vector<beacon::NodeState> nodes = usable_nodes(first - std::min<std::uint64_t>(first.value, 1));
    if (indices.empty() || nodes.empty()) co_return;
    RewardsFetcher fetcher = fetcher_for(nodes.front().index);
    Result<EpochDuties> duties = co_await fetcher.duties(epoch, std::move(indices));
    // Otherwise they are requested again with the epoch's rewards.
    if (duties) observed_[epoch].duties = std::move(duties).value();
}

// A report can then name a validator by its key, also after the key was removed.
Task<void> Earnings::store_indices(std::vector<std::pair<PublicKey, ValidatorIndex>> indices) {
    auto add = [file = file_, indices] { return file.add_indices(indices); };
    const Result<void> written = co_await write(std::move(add));
    if (!written) co_return;
    for (const auto& entry : indices) indexed_.push_back(entry.second);
    std::ranges::sort(indexed_);
}

Task<void> Earnings::write_counts() {
    while (!counts_.empty()) {
        auto add = [file = file_, record = counts_.front()] { return file.add_counts(record); };
        counts_.pop_front();
        const Result<void> written = co_await write(std::move(add));
        if (!written) co_return;
    }
}

Task<void> Earnings::perform(FetchJob job) {
    const bool blocks = job.kind == RewardKind::kBlocks;
    const std::vector<beacon::NodeState> nodes =
        usable_nodes(Slot{(job.epoch.value + (blocks ? 1 : 2)) * slots_per_epoch_ - 1});
    if (nodes.empty()) co_return;
    // An instance that has started without its keys does not know yet whose income is missing.
    if (!observed_.contains(job.epoch) && deps_.validators().keys().empty() && !loaded_since_.empty() && job.backfill) {
        schedule_.finish(job, FetchOutcome::kFailed, now(), 0);
        co_return;
    }
    Result<void> outcome = failure(ErrorCode::kUnavailable, "no beacon node can serve old epochs beside its duties");
    FetchOutcome result = FetchOutcome::kFailed;
    Duration busy{};
    // The next node is tried after a rejection, but not after a timeout: the request may be just as expensive there.
    for (const beacon::NodeState& node : nodes) {
        if (job.backfill && (may_stall_on_old_states(node) || stalled_.contains(node.index))) continue;
        const auto attempt = std::make_shared<Attempt>(job, node, fetcher_for(node.index));
        if (job.backfill) {
            co_await fetch_unless_stalled(attempt);
        } else {
            co_await fetch(attempt);
        }
        outcome = attempt->outcome.value_or(failure(ErrorCode::kTimeout, node.url + " stopped responding"));
        busy += attempt->fetcher.busy() + attempt->fetcher.pending();
        if (outcome) {
            result = FetchOutcome::kRecorded;
        } else if (outcome.error().code == ErrorCode::kTimeout) {
            result = FetchOutcome::kTimedOut;
            timed_out_at_[node.index] = now();
        }
        if (result != FetchOutcome::kFailed) break;
    }
    schedule_.finish(job, result, now(), static_cast<double>(busy.count()) / static_cast<double>(slot_duration_.count()));
    log_outcome(job, outcome);
}

Task<void> Earnings::fetch(std::shared_ptr<Attempt> attempt) {
    const Epoch epoch = attempt->job.epoch;
    const std::size_t batch = is_slow_with_long_lists(attempt->node) ? kSmallBatch : kBatch;
    if (attempt->job.kind == RewardKind::kBlocks) {
        attempt->outcome = co_await fetch_blocks(attempt->fetcher, epoch);
    } else {
        attempt->outcome = co_await fetch_attestations(attempt->fetcher, epoch, batch);
    }
    attempt->done.notify_all();
}

// A slow response is harmless as long as the node serves other requests meanwhile.
Task<void> Earnings::fetch_unless_stalled(std::shared_ptr<Attempt> attempt) {
    const Duration interval = slot_duration_ / 24;
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    group.spawn("earnings backfill", fetch(attempt));
    while (!attempt->outcome) {
        co_await attempt->done.wait_until(deps_.clock, deps_.clock.steady() + interval);
        if (attempt->fetcher.pending() < interval) continue;
        const SteadyTime deadline = deps_.clock.steady() + slot_duration_ / 6;
        const auto response = co_await deps_.nodes.node(attempt->node.index).syncing(deadline);
        if (response || response.error().code != ErrorCode::kTimeout) continue;
        stalled_.insert(attempt->node.index);
        log_warn(
            "Beacon node {} stopped responding while it computed the rewards of epoch {}; to protect duties, it gets no more "
            "requests for missing epochs",
            attempt->node.url, attempt->job.epoch.value);
        group.cancel();
        break;
    }
    co_await group.join();
}

Task<Result<void>> Earnings::fetch_attestations(RewardsFetcher& fetcher, Epoch epoch, std::size_t batch) {
    std::vector<ValidatorIndex> indices = indices_for(observed_for(epoch).validators, RewardKind::kAttestations, epoch);
    beacon::AttestationRewards rewards;
    if (!indices.empty()) {
        Result<beacon::AttestationRewards> fetched = co_await fetcher.attestations(epoch, std::move(indices), batch);
        if (!fetched) co_return fetched.error();
        rewards = std::move(fetched).value();
    }
    const Observed& observed = observed_for(epoch);
    const validator::AttestationCounts network = observed_.contains(epoch) ? observed.network : validator::AttestationCounts{};
    auto add = [file = file_, epoch, validators = observed.validators, rewards = std::move(rewards), network,
                included = outcomes_.included(epoch)] {
        return file.add_attestations(epoch, attestation_income(epoch, validators, rewards, network), included);
    };
    co_return co_await write(std::move(add));
}

Task<Result<void>> Earnings::fetch_blocks(RewardsFetcher& fetcher, Epoch epoch) {
    std::vector<ValidatorIndex> indices = indices_for(observed_for(epoch).validators, RewardKind::kBlocks, epoch);
    EpochDuties duties;
    if (observed_.contains(epoch) && observed_for(epoch).duties) {
        duties = *observed_for(epoch).duties;
    } else if (!indices.empty()) {
        Result<EpochDuties> fetched = co_await fetcher.duties(epoch, std::move(indices));
        if (!fetched) co_return fetched.error();
        duties = std::move(fetched).value();
    }
    const Slot first{epoch.value * slots_per_epoch_};
    FetchedBlocks blocks = co_await fetcher.blocks(first, slots_per_epoch_, std::move(duties));
    auto add = [file = file_, epoch, income = std::move(blocks.income)] { return file.add_blocks(epoch, income); };
    const Result<void> written = co_await write(std::move(add));
    if (blocks.error) co_return *blocks.error;
    co_return written;
}

// A failed backfill is not worth a warning: most nodes prune their states.
void Earnings::log_outcome(const FetchJob& job, const Result<void>& outcome) {
    const char* const what = job.kind == RewardKind::kBlocks ? "proposal and sync committee rewards" : "attestation rewards";
    LogThrottle& complaint = no_rewards_[static_cast<std::size_t>(job.kind)];
    if (job.backfill) {
        if (!outcome) log_debug("Cannot backfill the {} of epoch {}: {}", what, job.epoch.value, outcome.error().message);
    } else if (outcome) {
        if (complaint.on_success()) log_info("The {} are available again", what);
    } else if (complaint.on_failure(outcome.error().message, deps_.clock.steady())) {
        log_warn("Cannot fetch the {} of epoch {}; duties are not affected: {}", what, job.epoch.value,
                 outcome.error().message);
    }
}

Task<void> Earnings::update_last_day() {
    auto read = [file = file_, last = schedule_.last_epoch(now())] { return file.period({.newest = last}); };
    const Result<std::optional<Period>> period = co_await disk_.run(std::move(read));
    last_day_ = period && period.value() ? std::optional{summary_of(*period.value())} : std::nullopt;
    set_times(last_day_, calendar_);
}

std::optional<IncomeSummary> Earnings::last_day() const { return last_day_; }

Task<Result<ValidatorIncome>> Earnings::of_validator(ValidatorIndex validator) {
    auto read = [file = file_, validator, last = schedule_.last_epoch(now())] { return file.of_validator(validator, last); };
    Result<ValidatorIncome> income = co_await disk_.run_within(kValidatorHistoryLimit, std::move(read));
    if (income) {
        set_times(income.value().last_day, calendar_);
        set_times(income.value().all, calendar_);
    }
    co_return income;
}

Task<net::HttpResponse> Earnings::answer(net::ServerRequest request) {
    Result<ReportQuery> query = parse_report_query(request, calendar_);
    if (!query) co_return net::make_error(400, query.error().message);
    PeriodQuery& period = query.value().period;
    period.newest = schedule_.last_epoch(now());
    Report report;
    report.calendar = calendar_;
    report.first = period.first;
    report.last = period.last;
    const ethereum::ChainSpec spec = deps_.nodes.spec();
    report.currency = page::Currency::of_chain(spec.values());
    for (const LogThrottle& complaint : no_rewards_) {
        if (!complaint.why().empty()) report.error = complaint.why();
    }
    auto render = [file = file_, wanted = std::move(query).value(), report] { return render_report(file, wanted, report); };
    Result<net::HttpResponse> response = co_await disk_.run_within(kReportRenderLimit, std::move(render));
    if (response) co_return std::move(response).value();
    const ErrorCode code = response.error().code;
    if (code == ErrorCode::kInvalidArgument) co_return net::make_error(400, response.error().message);
    co_return net::make_error(code == ErrorCode::kTimeout ? 503 : 500, response.error().message);
}

}  // namespace holdfast::instance
