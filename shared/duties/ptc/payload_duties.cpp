#include "shared/duties/ptc/payload_duties.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/duties/cross_check/duty_cross_check.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::PtcDuties;
using beacon::PtcDuty;

namespace {

constexpr Duration kPtcRetryMin = std::chrono::milliseconds{500};
constexpr Duration kPtcRetryMax = std::chrono::seconds{5};
constexpr Duration kPtcWakeMin = std::chrono::milliseconds{50};

// A validator may appear in a committee more than once, but signs one message.
void add_member(std::vector<PtcDuty>& members, const PtcDuty& duty) {
    const bool there = std::ranges::any_of(members, [&duty](const PtcDuty& other) { return other.key == duty.key; });
    if (!there) members.push_back(duty);
}

}  // namespace

PayloadDutiesService::PayloadDutiesService(const DutyParts& parts, std::function<const Validators&()> validators,
                                           Duration call_timeout)
    : DutyFetcher{parts,
                  std::move(validators),
                  {kPtcRetryMin, kPtcRetryMax, call_timeout, parts.nodes.spec().slot_duration() / 4},
                  "payload timeliness duties"} {}

// Not cached: the fork may be scheduled while we run.
std::optional<Epoch> PayloadDutiesService::fork() const {
    for (const ethereum::Fork& fork : parts_.nodes.spec().forks()) {
        if (fork.name >= ethereum::ForkName::kGloas) return fork.epoch;
    }
    return std::nullopt;
}

Task<SteadyTime> PayloadDutiesService::update() {
    const Epoch now = current_epoch();
    epochs_.erase(epochs_.begin(), epochs_.lower_bound(now));
    refetching_.forget_before(now);
    unknown_.forget_before(now);
    const std::optional<Epoch> fork = this->fork();
    const std::vector<Epoch> epochs = parts_.epochs_ahead();
    for (const Epoch epoch : epochs) {
        if (fork && epoch >= *fork && needs(epoch)) co_await fetch(epoch);
    }
    // fetch() schedules its retries as refetches.
    co_return next_mid_slot_update(/*succeeded=*/true, kPtcWakeMin);
}

void PayloadDutiesService::on_validators_changed() {
    const Validators& ours = validators_();
    const auto gone = [&ours](const auto& one) { return !ours.contains(one.first); };
    for (auto& [epoch, known] : epochs_) {
        std::erase_if(known.asked, gone);
        for (auto& [slot, members] : known.members) {
            std::erase_if(members, [&ours](const PtcDuty& duty) { return !ours.contains(duty.key); });
        }
    }
    wake();
}

bool PayloadDutiesService::needs(Epoch epoch) const {
    if (validators_().empty()) return false;
    if (refetching_.due(epoch, parts_.clock.steady()) || !refetching_.ever_asked(epoch)) return true;
    const auto known = epochs_.find(epoch);
    return known != epochs_.end() && known->second.asked != validators_();
}

Task<void> PayloadDutiesService::fetch(Epoch epoch) {
    refetching_.asked(epoch, parts_.clock.steady());
    const Result<void> fetched = co_await ask_nodes(epoch);
    // Not every node knows the duties before their epoch begins.
    const bool current = epoch <= current_epoch();
    if (fetched && current) unknown_.known(epoch);
    if (!fetched && current) unknown_.missing(epoch, fetched.error().message);
    if (!fetched) log_debug("Cannot fetch the payload timeliness duties of epoch {}: {}", epoch.value, fetched.error().message);
    const std::optional<SteadyTime> again = refetch_time(epoch, fetched.has_value());
    if (again) refetching_.schedule(epoch, *again);
    adjust_pause(fetched || !current);
}

// Empty if no refetch is needed.
std::optional<SteadyTime> PayloadDutiesService::refetch_time(Epoch epoch, bool fetched) const {
    const Slot first = parts_.nodes.spec().first_slot(epoch);
    const Slot next = now() + 1;
    if (!fetched) return next > first ? parts_.clock.steady() + pause_ : middle_of(next);
    const auto known = epochs_.find(epoch);
    if (known == epochs_.end() || !known->second.members.empty()) return std::nullopt;
    if (next <= first) return middle_of(first);
    return epoch == fork() ? std::optional{middle_of(next)} : std::nullopt;
}

// Duties take effect as soon as one node has returned them.
Task<Result<void>> PayloadDutiesService::ask_nodes(Epoch epoch) {
    const Validators asked = validators_();
    SteadyTime until = parts_.clock.steady() + options_.call_timeout;
    const auto asking = parts_.nodes.each(&BeaconNode::ptc_duties, until, epoch, sorted_indices(asked));
    std::vector<Known> responses;
    std::string why;
    for (;;) {
        const std::optional<beacon::NodeAnswer<PtcDuties>> response = co_await asking->next(until);
        if (!response) break;
        Result<Known> known =
            response->result ? check(response->result.value(), epoch, asked) : Result<Known>{response->result.error()};
        if (!known) {
            if (why.empty()) why = known.error().message;
            continue;
        }
        // An empty list is trusted only after all nodes have responded.
        if (!known.value().members.empty())
            until = std::min(until, parts_.clock.steady() + parts_.nodes.spec().slot_duration() / 4);
        responses.push_back(std::move(known).value());
        take(epoch, responses);
    }
    if (responses.empty()) co_return failure(ErrorCode::kUnavailable, why.empty() ? "no beacon node responded" : why);
    // Some validators may have been suspended in the meantime.
    on_validators_changed();
    std::size_t count = 0;
    for (const auto& [slot, members] : epochs_[epoch].members) count += members.size();
    log_info("Payload timeliness duties of epoch {}: {}", epoch.value, count);
    co_return success();
}

// Uses the dependent root that most nodes report. Duties for the same root are identical, so those that one node omits are
// taken from the others.
void PayloadDutiesService::take(Epoch epoch, const std::vector<Known>& responses) {
    std::vector<GivenDuties> given;
    given.reserve(responses.size());
    for (const Known& response : responses) given.push_back({given.size(), response.dependent_root, response.dependent_root});
    const std::size_t use = judge_duties(given, refetching_.announced_root(epoch)).use.value_or(0);
    const auto before = epochs_.find(epoch);
    Known known{responses[use].dependent_root, responses[use].asked, {}};
    const auto add = [&known](const Known& other) {
        if (other.dependent_root != known.dependent_root) return;
        for (const auto& [slot, duties] : other.members) {
            for (const PtcDuty& duty : duties) add_member(known.members[slot], duty);
        }
    };
    std::ranges::for_each(responses, add);
    if (before != epochs_.end()) add(before->second);
    epochs_.insert_or_assign(epoch, std::move(known));
    refetching_.known(epoch, responses[use].dependent_root);
}

Result<PayloadDutiesService::Known> PayloadDutiesService::check(const PtcDuties& duties, Epoch epoch,
                                                                const Validators& asked) const {
    Known known{duties.dependent_root, asked, {}};
    for (const PtcDuty& duty : duties.duties) {
        const auto ours = asked.find(duty.key);
        if (ours == asked.end() || ours->second != duty.validator_index || parts_.epoch_of(duty.slot) != epoch) {
            return failure(ErrorCode::kMalformed, "the duty of validator " + to_string(duty.validator_index) + " at slot " +
                                                      to_string(duty.slot) + " was not requested");
        }
        add_member(known.members[duty.slot], duty);
    }
    return known;
}

const std::vector<PtcDuty>& PayloadDutiesService::members_at(Slot slot) const {
    static const std::vector<PtcDuty> kNone;
    const auto known = epochs_.find(parts_.epoch_of(slot));
    if (known == epochs_.end()) return kNone;
    const auto members = known->second.members.find(slot);
    return members == known->second.members.end() ? kNone : members->second;
}

std::string PayloadDutiesService::not_known() const {
    const Epoch now = current_epoch();
    const std::optional<Epoch> fork = this->fork();
    const bool none = !fork || now < *fork || validators_().empty();
    return none || epochs_.contains(now) ? "" : unknown_.message(now);
}

void PayloadDutiesService::on_head(const beacon::HeadEvent& event) {
    if (fork()) follow_head(event, /*missing=*/false);
}

}  // namespace holdfast::duties
