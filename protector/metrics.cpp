#include "protector/metrics.hpp"

#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/log.hpp"
#include "shared/base/log_queue.hpp"

namespace holdfast::protector {

namespace {

std::string named(const char* name) { return std::string{"holdfast_protector_"} + name; }

// Handles, and how they get their values.
class StoreMetrics {
public:
    StoreMetrics(Metrics& metrics, const Store& store, const Membership& membership)
        : metrics_{metrics}, store_{store}, membership_{membership} {
        constexpr const char* kVerdicts = "verdicts_total";
        constexpr const char* kVerdictsHelp = "Verdicts by outcome, one per key";
        counter(kVerdicts, kVerdictsHelp, &StoreCounts::approved, {{"outcome", "approved"}});
        counter(kVerdicts, kVerdictsHelp, &StoreCounts::repeated, {{"outcome", "repeated"}});
        counter(kVerdicts, kVerdictsHelp, &StoreCounts::refused, {{"outcome", "refused"}});
        counter("verdicts_fenced_total", "Verdicts refused because the instance's generation was outdated",
                &StoreCounts::fenced);
        counter("requests_total", "Requests for verdicts", &StoreCounts::requests);
        counter("commits_total", "Database transactions that recorded a change", &StoreCounts::commits);
        counter("folds_total", "Compactions of the journal into the validators table", &StoreCounts::folds);
        gauge("validators", "Validators with a record", &StoreCounts::validators);
        gauge("validators_halted", "Halted validators, for which nothing is approved", &StoreCounts::halted);
        gauge("highest_target_epoch", "Highest target epoch recorded", &StoreCounts::highest_target);
        gauge("highest_block_slot", "Highest block slot recorded", &StoreCounts::highest_slot);
    }

    void refresh() {
        const StoreCounts counts = store_.counts();
        for (const auto& [counter, field] : counters_) counter.add(static_cast<double>(counts.*field) - counter.value());
        for (const auto& [gauge, field] : gauges_) gauge.set(static_cast<double>(counts.*field));
        dropped_lines_.add(static_cast<double>(dropped_log_lines()) - dropped_lines_.value());
        generation_.set(static_cast<double>(store_.facts().tenure.generation));
        incarnation_.set(static_cast<double>(store_.position().incarnation));
        sequence_.set(static_cast<double>(store_.position().sequence));
        slot_.set(static_cast<double>(membership_.now().slot.value));
        const std::string state = membership_.state();
        for (const auto& [name, gauge] : states_) gauge.set(name == state ? 1 : 0);
    }

private:
    using Field = std::uint64_t StoreCounts::*;
    Metrics& metrics_;
    const Store& store_;
    const Membership& membership_;
    std::vector<std::pair<Counter, Field>> counters_;
    std::vector<std::pair<Gauge, Field>> gauges_;
    Counter dropped_lines_{
        metrics_.counter(named("log_lines_dropped_total"), "Log lines that were dropped because the log could not be written")};
    Gauge generation_{metrics_.gauge(named("generation"), "Generation in force")};
    Gauge incarnation_{
        metrics_.gauge(named("position_incarnation"), "Times this protector's database was created, by --init or --rejoin")};
    Gauge sequence_{metrics_.gauge(named("position_sequence"), "Commits since the database was created")};
    Gauge slot_{metrics_.gauge(named("slot"), "Current slot according to the protector's clock")};
    std::vector<std::pair<std::string, Gauge>> states_{state("starting"), state("voting"), state("rejoining"), state("stale"),
                                                       state("stalled")};

    std::pair<std::string, Gauge> state(const char* word) {
        return {word,
                metrics_.gauge(named("state"), "1 for the protector's current state, 0 for the others", {{"state", word}})};
    }
    void counter(const char* name, const char* help, Field field, const MetricLabels& labels = {}) {
        counters_.emplace_back(metrics_.counter(named(name), help, labels), field);
    }
    void gauge(const char* name, const char* help, Field field) {
        gauges_.emplace_back(metrics_.gauge(named(name), help), field);
    }
};

}  // namespace

std::function<void(const DecisionTimes&)> watch_decisions(Metrics& metrics, const Clock& clock) {
    const std::vector<double> seconds{0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1};
    const Histogram disk = metrics.histogram(named("commit_seconds"), "Disk time per commit of verdicts", seconds);
    const Histogram ours = metrics.histogram(
        named("queue_seconds"), "Time that recorded verdicts spent queued, before and after the disk write", seconds);
    auto slow = std::make_shared<SlowDecisions>();
    return [disk, ours, slow = std::move(slow), &clock](const DecisionTimes& times) {
        disk.observe(to_ms(times.disk) / 1000);
        ours.observe(to_ms(times.waited + times.returned) / 1000);
        const std::optional<std::string> sentence = slow->note(times, clock.steady());
        if (sentence) log_info("{}", *sentence);
    };
}

void add_store_metrics(Metrics& metrics, const Store& store, const Membership& membership) {
    auto figures = std::make_shared<StoreMetrics>(metrics, store, membership);
    metrics.before_render([figures] { figures->refresh(); });
}

}  // namespace holdfast::protector
