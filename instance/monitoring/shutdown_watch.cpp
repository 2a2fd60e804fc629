#include "instance/monitoring/shutdown_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/tick.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kShutdownWatchInterval = std::chrono::seconds{1};
// A program that has worked for this long is back. It is also the longest time for which a stopping program appears to work.
constexpr Duration kBackAfter = std::chrono::seconds{5};
// Reboots with less uptime between them count as one, or a reboot loop would never be reported.
constexpr Duration kStableAfter = std::chrono::minutes{10};
// A notice may follow the absence, because a beacon node can stop long before its instance does.
constexpr Duration kFrequentQueriesFor = std::chrono::minutes{2};
constexpr Duration kFrequentQueryInterval = std::chrono::seconds{2};
constexpr Duration kRareQueryInterval = std::chrono::seconds{30};
constexpr std::size_t kShutdownFileBytesMax = 64;

}  // namespace

void ShutdownWatch::Watched::observe(bool works_now, SteadyTime now) {
    if (std::exchange(works, works_now) != works_now || !changed_at) changed_at = now;
    if (!works || now - *changed_at < kBackAfter) return;
    settled_at = now - kBackAfter;
    shutdown.reset();
}

void ShutdownWatch::Watched::count_downtime(SteadyTime now) {
    const Duration elapsed = now - std::exchange(counted_at, now).value_or(now);
    if (!works && shutdown) downtime += elapsed;
    if (works && now - changed_at.value_or(now) >= kStableAfter) downtime = {};
}

std::optional<WallTime> ShutdownWatch::Watched::absent_since(WallTime now) const {
    if (!shutdown) return std::nullopt;
    return std::min<WallTime>(*shutdown, now - downtime);
}

ShutdownWatch::ShutdownWatch(const Executor& executor, Clock& clock, net::HttpClient& http, StateFiles& files,
                             const Settings& settings)
    : clock_{clock},
      http_{http},
      settings_{settings},
      file_{StateDirectory{&files, settings.data_dir}.file("clean-shutdown")},
      announcing_{executor} {
    if (!file_.enabled()) return;
    const Result<std::string> text = read_file(file_.path(), kShutdownFileBytesMax);
    if (!text) return;
    if (const Result<WallTime> time = parse_time(text.value())) own_.shutdown = std::min(time.value(), clock.now());
}

Task<void> ShutdownWatch::run(std::function<Parts()> parts) {
    // The file outlasts a start that times out while the beacon node is still starting.
    bool has_file = own_.shutdown.has_value();
    for (;;) {
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kShutdownWatchInterval));
        const bool ready = observe(parts());
        if (ready && std::exchange(has_file, false)) file_.remove();
        if (!query_is_due()) continue;
        queried_at_ = clock_.steady();
        protection::Cluster cluster = *settings_.cluster;
        const protection::ShutdownAges ages = co_await protection::fetch_shutdowns(clock_, http_, std::move(cluster));
        apply(ages);
    }
}

bool ShutdownWatch::observe(const Parts& parts) {
    const SteadyTime now = clock_.steady();
    if (parts.driver == nullptr) {
        other_.observe(settings_.cluster->members.size() == 1, now);
        return false;
    }
    for (const protection::MemberStatus& member : parts.quorum->members())
        protectors_[member.name].observe(member.votes(), now);
    const healthcheck::Coordinator& coordinator = parts.driver->coordinator();
    const healthcheck::Role& role = parts.role;
    const bool is_alone = !role.polls() && !coordinator.operator_overrides().secondary_seen;
    const bool other_performs = role.polls() ? role.last_poll().holds_duty() : coordinator.sight().other_performs;
    other_.observe(is_alone || role.other_ready() || (other_performs && !role.last_poll().draining), now);
    other_.count_downtime(now);
    for (auto& [name, protector] : protectors_) protector.count_downtime(now);
    const auto is_up = [](const beacon::NodeState& node) { return node.removed || node.fitness == beacon::Fitness::kFit; };
    const bool ready = coordinator.well() && !signalled_at_;
    if (own_.shutdown) own_.observe(ready && std::ranges::all_of(parts.nodes->states(), is_up), now);
    return ready;
}

bool ShutdownWatch::query_is_due() const {
    const SteadyTime now = clock_.steady();
    // Not in the first second of an absence, when a takeover needs the connections.
    const auto is_due = [&](const Watched& program) {
        if (program.works || now - program.changed_at.value_or(now) < kShutdownWatchInterval / 2) return false;
        const bool is_urgent = !program.shutdown && now - *program.changed_at < kFrequentQueriesFor;
        return now >= queried_at_ + (is_urgent ? kFrequentQueryInterval : kRareQueryInterval);
    };
    return is_due(other_) || std::ranges::any_of(protectors_, [&](const auto& entry) { return is_due(entry.second); });
}

void ShutdownWatch::apply(const protection::ShutdownAges& ages) {
    for (const auto& [name, age] : ages) {
        const protection::Caller caller = protection::parse_common_name(name);
        const bool is_protector = caller.role == protection::Role::kMember && settings_.cluster->member(caller.name) != nullptr;
        const bool is_other = caller.role == protection::Role::kInstance && caller.name != settings_.instance &&
                              caller.name != healthcheck::kTemporaryStandby;
        if (!is_protector && !is_other) continue;
        Watched& program = is_protector ? protectors_[caller.name] : other_;
        if (program.works || clock_.steady() - age < program.settled_at) continue;
        program.shutdown = std::max(program.shutdown.value_or(WallTime::min()), clock_.now() - age);
    }
}

void ShutdownWatch::on_stop_signal() {
    if (signalled_at_ || settings_.check) return;
    own_.shutdown = signalled_at_ = clock_.now();
    announcing_.spawn("shutdown notice",
                      protection::announce_shutdown(clock_, http_, *settings_.cluster,
                                                    protection::common_name(protection::Role::kInstance, settings_.instance)));
}

Task<void> ShutdownWatch::finish() {
    co_await announcing_.join();
    if (signalled_at_) file_.store(time_text(*signalled_at_));
}

healthcheck::CleanShutdowns ShutdownWatch::known() const {
    healthcheck::CleanShutdowns known{own_.shutdown, other_.absent_since(clock_.now())};
    for (const auto& [name, protector] : protectors_) {
        if (const auto since = protector.absent_since(clock_.now())) known.protectors.emplace(name, *since);
    }
    return known;
}

}  // namespace holdfast::instance
