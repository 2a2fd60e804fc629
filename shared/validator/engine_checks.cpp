#include "shared/validator/engine_checks.hpp"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include "shared/base/text.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/health/problems.hpp"
#include "shared/validator/clock/clock_comparison.hpp"
#include "shared/validator/reports/outcome_window.hpp"

namespace holdfast::validator {

namespace {

// The loop turns twice a second.
constexpr Duration kLoopTurns = std::chrono::milliseconds{1000};
constexpr Duration kLoopSilenceMax = std::chrono::milliseconds{2500};
constexpr std::size_t kAnnouncedMax = 8;
constexpr std::size_t kAnnouncedLately = 4;
// Events of later slots are nonsense.
constexpr std::uint64_t kSlotsAheadMax = 4;
// A block may be on its way to an event while a poll already shows it.
constexpr std::uint64_t kEventLagMax = 2;

std::string of(std::size_t count, std::size_t all) { return std::to_string(count) + " of " + std::to_string(all); }

HealthCheck because_of(health::ProblemCode problem, HealthCheck check) {
    check.problem = problem;
    return check;
}

std::string ms(Duration duration) { return std::to_string(std::llround(to_ms(duration))) + " ms"; }

// Once the cause that another check shows is gone, so is the failure.
bool shown_elsewhere(duties::MissedReason reason) { return check_of(reason) != Check::kInclusion; }

bool failed(const duties::SlotReport& report) {
    if (report.only_decided) return report.gave_up && !shown_elsewhere(report.gave_up->reason);
    if (report.attested > 0) return false;
    if (report.waiting > 0) return true;
    return std::ranges::any_of(report.missed, [](const auto& entry) { return !shown_elsewhere(entry.first); });
}

}  // namespace

EngineChecks::EngineChecks(Parts parts) : parts_{parts} {
    last_event_.assign(parts_.nodes.size(), parts_.slots.slot_at(parts_.clock.now()));
}

void EngineChecks::on_turn() {
    last_turn_ = parts_.clock.steady();
    const Slot now = parts_.slots.slot_at(parts_.clock.now());
    const Epoch epoch = parts_.nodes.spec().epoch_of(now);
    if (epoch > last_wait_ + 1 || epoch < last_wait_) first_wait_.reset();
    if (end_of_protectors_wait()) {
        last_wait_ = epoch;
        if (!first_wait_) first_wait_ = epoch;
    }
    // Left from a clock that was ahead.
    std::ranges::replace_if(
        last_event_, [now](Slot slot) { return slot > now + kSlotsAheadMax; }, now);
}

void EngineChecks::on_head(std::size_t node, const beacon::HeadEvent& event, SteadyTime received) {
    const WallTime now = parts_.clock.now();
    last_event_.resize(parts_.nodes.size(), parts_.slots.slot_at(now));
    if (event.slot <= last_event_[node] || event.slot > parts_.slots.slot_at(now) + kSlotsAheadMax) return;
    last_event_[node] = event.slot;
    if (!parts_.nodes.fit(node)) return;
    const auto older = std::ranges::find_if(announced_, [&event](const Announced& entry) { return entry.slot <= event.slot; });
    const bool known = older != announced_.end() && older->slot == event.slot;
    const auto entry = known ? older : announced_.insert(older, Announced{event.slot, {}});
    entry->received.push_back(received);
    if (announced_.size() > kAnnouncedMax) announced_.pop_back();
}

void EngineChecks::on_report(const duties::SlotReport& report) {
    if (report.adopted || report.caught_up) return;
    last_reports_.push_front(report);
    if (last_reports_.size() > 2) last_reports_.pop_back();
}

std::vector<HealthCheck> EngineChecks::all() const {
    return {check_nodes(),       check_protectors(), check_signer(),           check_duties(),
            check_all_duties(),  check_loop(),       check_last_duties(),      check_clock(),
            check_head_events(), check_forks(),      check_execution_clients()};
}

HealthCheck EngineChecks::check_nodes() const {
    const std::size_t fit = parts_.nodes.fit_count();
    return {Check::kBeaconNodes, fit >= parts_.nodes.threshold(),
            of(fit, parts_.nodes.count()) + " synced, " + std::to_string(parts_.nodes.threshold()) + " needed"};
}

bool EngineChecks::needs_node_with(beacon::ExecutionFault fault) const {
    std::size_t faulty = 0;
    std::size_t sound = 0;
    for (const beacon::NodeState& node : parts_.nodes.states()) {
        if (node.execution >= fault) {
            ++faulty;
        } else if (node.fitness == beacon::Fitness::kFit) {
            ++sound;
        }
    }
    return faulty > 0 && sound < parts_.nodes.threshold();
}

HealthCheck EngineChecks::check_execution_clients() const {
    if (!needs_node_with(beacon::ExecutionFault::kConfirmed))
        return {Check::kExecutionClients, true, "no beacon node that is needed reports a fault of its execution client"};
    return {Check::kExecutionClients, false, "too few beacon nodes have a working execution client"};
}

std::optional<WallTime> EngineChecks::end_of_protectors_wait() const {
    const std::vector<protection::MemberStatus> members = parts_.quorum.members();
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::votes));
    if (voting >= parts_.quorum.quorum() || !std::ranges::all_of(members, &protection::MemberStatus::decides))
        return std::nullopt;
    return protection::find_spare(members, parts_.quorum.quorum() - 1).from;
}

HealthCheck EngineChecks::check_protectors() const {
    const std::vector<protection::MemberStatus> members = parts_.quorum.members();
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::votes));
    const auto attesting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::attests));
    HealthCheck check{Check::kProtectors, voting >= parts_.quorum.quorum(),
                      of(voting, members.size()) + " available, " + std::to_string(parts_.quorum.quorum()) + " needed"};
    // Where only blocks lack a quorum, for some slots after a rejoin, an instance is as fit as it can be.
    const bool total = attesting < parts_.quorum.quorum();
    check.extent = total_if(total);
    const auto deciding = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::decides));
    check.safety_stop = total && deciding >= parts_.quorum.quorum();
    const bool locked_out = std::ranges::any_of(members, &protection::MemberStatus::locked_out);
    if (!total) check.problem = health::ProblemCode::kNoQuorumForBlocks;
    if (!check.ok && !total) check.detail += locked_out ? ": attestations are locked out" : ": no block can be signed";
    // A new database or an unconfirmed start costs at most the rest of its epoch and the next. Repeated starts are a fault.
    if (const std::optional<WallTime> end = end_of_protectors_wait()) {
        const ethereum::ChainSpec spec = parts_.nodes.spec();
        const Epoch first = first_wait_.value_or(spec.epoch_of(parts_.slots.slot_at(parts_.clock.now())));
        if (*end <= parts_.slots.start_of(spec.first_slot(first + 2))) check.planned_until = end;
    }
    return check;
}

HealthCheck EngineChecks::check_signer() const {
    const std::size_t keys = parts_.door.key_count();
    return {Check::kSigner, keys > 0, count_text(keys, "key is", "keys are") + " loaded"};
}

HealthCheck EngineChecks::check_duties() const {
    if (parts_.validators.active().empty()) return {Check::kDuties, true, "no key belongs to an active validator"};
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const Slot slot = parts_.slots.slot_at(parts_.clock.now());
    const Epoch epoch = spec.epoch_of(slot);
    const duties::AttesterDutiesService& attesters = parts_.duties.attester_duties();
    if (!attesters.complete(epoch)) {
        if (too_early())
            return {Check::kDuties, true, "the first attester duties are not known yet, which is normal long before genesis"};
        return {Check::kDuties, false, "the attester duties of epoch " + to_string(epoch) + " are not known"};
    }
    const std::size_t count = attesters.book().count(epoch);
    // Single ones may belong to validators that are leaving; not all of them at once.
    const std::string unknown = attesters.not_known();
    if (count == 0 && !unknown.empty()) return {Check::kDuties, false, unknown};
    const bool second_half = slot.value - spec.first_slot(epoch).value >= spec.slots_per_epoch() / 2;
    if (second_half && !attesters.complete(epoch + 1)) {
        return because_of(health::ProblemCode::kSomeDutiesUnknown,
                          {Check::kDuties, false, "the attester duties of epoch " + to_string(epoch + 1) + " are not known yet",
                           Extent::kPartial});
    }
    return {Check::kDuties, true, count_text(count, "attester duty", "attester duties") + " in epoch " + to_string(epoch)};
}

HealthCheck EngineChecks::check_all_duties() const {
    HealthCheck check{Check::kAllDuties, true, "all duties are known"};
    const std::vector<std::string> unknown = parts_.duties.not_known();
    if (unknown.empty()) return check;
    check.ok = too_early();
    check.detail.clear();
    for (const std::string& sentence : unknown) check.detail += (check.detail.empty() ? "" : "; ") + sentence;
    if (check.ok) check.detail += "; no duty is missed, as some beacon nodes return none this long before genesis";
    return check;
}

bool EngineChecks::too_early() const { return parts_.clock.now() < duties::duties_due(parts_.slots, parts_.nodes.spec()); }

HealthCheck EngineChecks::check_loop() const {
    if (!last_turn_) return {Check::kDutyLoop, false, "scheduler not started"};
    const Duration silence = parts_.clock.steady() - *last_turn_;
    // The same words while all is well: the other instance reads again only what has changed.
    if (silence < kLoopTurns) return {Check::kDutyLoop, true, "scheduler running"};
    return {Check::kDutyLoop, silence <= kLoopSilenceMax, "scheduler last ran " + ms(silence) + " ago"};
}

HealthCheck EngineChecks::check_last_duties() const {
    if (last_reports_.empty()) return {Check::kLastDuties, true, "no duties yet"};
    // Every key has a duty in each epoch, so any other report is from before a step of the clock or a stop of all keys.
    const Epoch now = parts_.nodes.spec().epoch_of(parts_.slots.slot_at(parts_.clock.now()));
    const bool current = last_reports_.front().epoch <= now && now <= last_reports_.front().epoch + 1;
    const bool bad = current && last_reports_.size() == 2 && std::ranges::all_of(last_reports_, failed);
    return {.id = Check::kLastDuties,
            .ok = !bad,
            .detail = describe(last_reports_.front()),
            .last_loss = last_reports_.front().slot};
}

// When that many of the fit nodes had announced a slot's block, from the slot's start by the clock as it is set now.
// Newest slot first.
std::vector<Duration> EngineChecks::offsets(std::size_t nodes) const {
    const WallTime now = parts_.clock.now();
    const SteadyTime steady = parts_.clock.steady();
    std::vector<Duration> result;
    for (const Announced& entry : announced_) {
        if (entry.received.size() >= nodes)
            result.push_back(now - (steady - entry.received[nodes - 1]) - parts_.slots.start_of(entry.slot));
    }
    return result;
}

// A clock that is behind shows at once: blocks came before their slot, which no node with a right clock accepts. Heads ahead of
// it show that in a part of each slot only, so a block that was early counts until several more have come: a check that
// changes twice a slot would never be bad for long enough to be acted on. A clock that is ahead looks like late blocks, so only
// half a slot or more, over several slots, is called a wrong clock. Without blocks nothing is seen at all.
HealthCheck EngineChecks::check_clock() const {
    const std::string trouble = parts_.clock_trouble ? parts_.clock_trouble() : std::string{};
    if (!trouble.empty()) {
        return because_of(health::ProblemCode::kClockJumped,
                          {Check::kClock, false, trouble + "; duties continue on the previous time", Extent::kPartial});
    }
    const Duration slot = parts_.nodes.spec().slot_duration();
    const bool blocks_arrive = !announced_.empty() && parts_.clock.steady() - announced_.front().received.back() < 2 * slot;
    const std::optional<Slot> new_block = blocks_arrive ? std::optional{announced_.front().slot} : std::nullopt;
    const ClockError off =
        compare_clocks(parts_.nodes.states(), parts_.nodes.threshold(), parts_.slots, parts_.clock.now(), new_block);
    if (off.may_be_old_blocks) return because_of(health::ProblemCode::kBlocksLate, {Check::kClock, false, off.text});
    if (!off.text.empty()) return {Check::kClock, false, off.text};
    const std::vector<Duration> came = offsets(nodes_needed());
    if (came.empty()) return {Check::kClock, true, "no block has been seen yet"};
    std::vector<Duration> lately = offsets(nodes_to_refute_clock(nodes_with_events(), parts_.nodes.threshold()));
    lately.resize(kAnnouncedLately);
    const Duration first = std::ranges::min(lately);
    if (first < -kClockDisparityMax) {
        return {Check::kClock, false, "the system clock is behind: a block arrived " + ms(-first) + " before its slot"};
    }
    const Duration earliest = std::ranges::min(came);
    // A node that catches up announces old blocks in quick succession.
    const Duration span = announced_.front().received.front() - announced_.back().received.front();
    const bool caught_up = span < static_cast<int>(kAnnouncedMax / 2) * slot;
    if (came.size() == kAnnouncedMax && earliest > slot / 2 && !caught_up) {
        return because_of(health::ProblemCode::kBlocksLate,
                          {Check::kClock, false,
                           "no block arrived earlier than " + ms(earliest) +
                               " into its slot: the beacon nodes are slow, or the system clock is ahead"});
    }
    return {Check::kClock, true, "the last block arrived " + ms(came.front()) + " into its slot"};
}

// A fork ahead is shown and moves no duty. Once it has stopped all duties here, another instance may know it.
HealthCheck EngineChecks::check_forks() const {
    HealthCheck check{Check::kForks, true, "", Extent::kPartial};
    for (const beacon::ForkWarning& warning : parts_.nodes.fork_warnings()) {
        check.ok = false;
        if (warning.stops_duties) check.extent = Extent::kTotal;
        check.detail += (check.detail.empty() ? "" : "; ") + warning.text;
    }
    if (check.extent == Extent::kPartial) check.problem = health::ProblemCode::kUpgradeDue;
    if (check.ok) check.detail = "all beacon nodes have the same fork schedule, and this version supports it";
    return check;
}

// `beacon_nodes` reports it if fewer than the threshold are fit.
std::size_t EngineChecks::nodes_needed() const {
    return std::max<std::size_t>(1, std::min(parts_.nodes.threshold(), parts_.nodes.fit_count()));
}

std::size_t EngineChecks::nodes_with_events() const {
    std::size_t heard = 0;
    for (const beacon::NodeState& state : parts_.nodes.states()) {
        if (state.fitness != beacon::Fitness::kFit) continue;
        const bool is_new = state.index >= last_event_.size();
        if (is_new || state.head_slot.value <= last_event_[state.index].value + kEventLagMax) ++heard;
    }
    return heard;
}

HealthCheck EngineChecks::check_head_events() const {
    const std::size_t fit = parts_.nodes.fit_count();
    const std::size_t heard = nodes_with_events();
    if (fit == 0) return {Check::kHeadEvents, false, "no head events arrive because no beacon node is synced"};
    const bool ok = heard == fit;
    const char* remedy = ok ? "" : "; a proxy may be buffering them (nginx: proxy_buffering off)";
    return {Check::kHeadEvents, ok, "head events come from " + of(heard, fit) + " synced beacon nodes" + remedy,
            total_if(ok || heard < nodes_needed())};
}

}  // namespace holdfast::validator
