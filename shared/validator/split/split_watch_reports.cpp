// The part of SplitWatch that faces the operator and the other instance: the command, the check and the heartbeat.
#include <format>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::validator {

namespace {

constexpr Duration kAcceptanceFlushMax = std::chrono::seconds{2};
constexpr std::uint64_t kPrivateBranchLossPercent = 90;

}  // namespace

Result<void> SplitWatch::may_accept() const {
    const std::string& other = other_.side().instance;
    if (options_.may_hold && !store_.is_recovered())
        return failure(ErrorCode::kUnavailable, "too few protectors have responded, so a hold may be unknown: start them");
    if (!rule_.state().acceptance && other_accepted() && other_.head()) {
        return failure(ErrorCode::kRefused, "the branch of " + other +
                                                " was already accepted. If that was a mistake, stop its beacon nodes until "
                                                "they are repaired, and run this again");
    }
    if (!options_.may_hold || (!rule_.state().hold && !has_acceptance())) {
        const std::string advice = "; " + other +
                                   " has one. If this machine's beacon node is the correct one, accept nothing, and stop the "
                                   "other machine's node. Only if that node is correct, run this there";
        return failure(ErrorCode::kRefused, quorum_.instance() + " has no hold" + (other_.state().hold ? advice : ""));
    }
    if (head()) return success();
    // The operator has probably just stopped this instance's node as the wrong one.
    return failure(ErrorCode::kRefused,
                   quorum_.instance() +
                       " follows no branch, because too few of its beacon nodes report a verified head. Run this on the "
                       "machine whose beacon node is running and on the valid branch");
}

Result<SplitWatch::Offer> SplitWatch::offer_branch() {
    read_heartbeats();
    HOLDFAST_TRY(may_accept());
    const protection::ChainHead ours = head().value_or(protection::ChainHead{});
    const HoldState& state = rule_.state();
    // Repeating the command keeps what the first one has rejected.
    const bool is_repeated = state.acceptance && state.acceptance->head && !state.hold;
    const bool other_has_head = other_.head() && other_.relay() == Relay::kConfirmed;
    offered_ = is_repeated ? state.acceptance : rule_.offer(ours, other_has_head, chain_slot());
    std::string reason = state.hold ? describe_own_hold() : "this branch is already accepted";
    if (!state.hold && !state.acceptance) reason = "this replaces your choice of the branch of " + other_.side().instance;
    const protection::ChainHead shown = offered_.value_or(Acceptance{}).head.value_or(ours);
    return Offer{std::format("Instance:     {}\nBeacon nodes: {}\nBranch:       block {} in slot {}\nSituation:    {}",
                             quorum_.instance(), own_side().nodes, to_hex(shown.root),
                             is_repeated ? shown.slot.value : ours.slot.value, reason),
                 to_string(shown)};
}

Task<Result<std::string>> SplitWatch::accept_branch(std::string by, std::string head) {
    if (head.empty()) {
        HOLDFAST_CO_TRY(const Offer offer, offer_branch());
        head = offer.head;
    }
    read_heartbeats();
    HOLDFAST_CO_TRY(may_accept());
    const std::optional<Acceptance> offered = std::exchange(offered_, std::nullopt);
    if (!offered || !offered->head || to_string(*offered->head) != head)
        co_return failure(ErrorCode::kRefused, "the instance has restarted or has shown another branch since; run this again");
    rule_.accept(*offered, other_.state(), chain_slot());
    covered_head_.reset();
    ++decisions_;
    tested_ = {};
    test_wanted_.raise();
    is_hold_logged_ = false;
    log_warn("Chain split: {} has accepted this instance's branch, with block {}", by, to_hex(offered->head->root));
    other_.forget_hold();
    quorum_.heartbeats().beat_now();
    store();
    const std::string problem = co_await store_.flush(clock_.steady() + kAcceptanceFlushMax);
    co_return std::format(
        "{} may attest on the branch of {} that has block {}. The hold returns if it leaves that branch. If this branch may be "
        "invalid, stop its beacon node at once{}",
        quorum_.instance(), own_side().nodes, to_hex(offered->head->root),
        problem.empty() ? "" : ". The acceptance was not saved, so a restart may undo it: " + problem);
}

// A young hold may only wait for a slow node, and moves no duty.
bool SplitWatch::follows_acceptance(const HoldState& state) const {
    return state.acceptance && (!state.hold || !state.hold->is_critical(chain_slot()));
}

// A standby on a private branch or without a beacon node has an ordinary fault, which other checks report. Its hold costs no
// attestation.
bool SplitWatch::concerns_operator() const {
    const std::optional<Hold>& hold = rule_.state().hold;
    if (!hold || !other_.on_duty()) return hold.has_value();
    return hold->lost_percent < kPrivateBranchLossPercent && (hold->lost_percent != 0 || head());
}

SplitSide SplitWatch::own_side() const { return {quorum_.instance(), describe_split_nodes(nodes_.states())}; }

std::string SplitWatch::describe_own_hold() const {
    const HoldState& state = rule_.state();
    std::string text = describe_hold(state, own_side(), other_.side(), nodes_.spec().slots_per_epoch());
    if (state.acceptance || !state.common_slot || !state.hold || state.hold->lost_percent != 0) return text;
    return text + ": " + describe_wait();
}

std::string SplitWatch::describe_wait() const {
    if (!head()) return "too few beacon nodes report a verified head for the test for a chain split";
    if (rule_.state().acceptance) return "the beacon nodes are not known to follow the accepted branch";
    if (result_.kind == StakeResult::Kind::kUnreadable) return "the test for a chain split cannot be run: " + reader_.problem();
    if (result_.kind == StakeResult::Kind::kLost)
        return "the chain has lost stake, and the other instance is on another branch";
    if (other_.state().acceptance) return "the operator has accepted the other instance's branch";
    if (rule_.refuses(kFarFutureEpoch, chain_slot()))
        return "the test for a chain split passed too late to rule out a loss, because stake may have joined this branch";
    return "the test for a chain split has not finished";
}

// A slow node causes brief holds that refuse nothing, and are not worth a line.
void SplitWatch::log_hold() {
    const bool holds = rule_.refuses(kFarFutureEpoch, chain_slot());
    if (std::exchange(is_hold_logged_, holds) == holds) return;
    if (holds) log_warn("Chain split: holding, because {}", describe_own_hold());
    if (!holds) log_info("Chain split: the hold has ended");
}

std::optional<protection::ChainHead> SplitWatch::reported_head() const {
    const std::optional<protection::ChainHead> ours = head_.is_lacking() && slow_head_.head() ? slow_head_.head() : head();
    const std::optional<Acceptance>& acceptance = rule_.state().acceptance;
    // A head on the rejected branch would end the other instance's hold.
    if (ours && acceptance && acceptance->head) return covered_head_ ? covered_head_ : acceptance->head;
    return ours;
}

protection::SplitNote SplitWatch::note() const {
    HoldState state = rule_.state();
    if (accepted() || !concerns_operator()) state.hold.reset();
    // The other instance need not hear of each wait for a slow node.
    if (!rule_.refuses(kFarFutureEpoch, chain_slot()) && !postpones()) state.hold.reset();
    if (state.hold || state.acceptance) return {render_hold_note(state), own_side().nodes};
    if (options_.may_hold && !store_.is_recovered()) return {std::string{kUnknownHoldNote}};
    return {"", other_.state().hold ? own_side().nodes : ""};
}

std::optional<HealthCheck> SplitWatch::check() const {
    const HoldState& state = rule_.state();
    if (state.hold)
        return HealthCheck{Check::kChainSplit, !state.hold->is_critical(chain_slot()) || !concerns_operator(),
                           describe_own_hold()};
    if (!state.acceptance) return std::nullopt;
    return HealthCheck{Check::kChainSplit, true, "the operator has accepted this instance's branch"};
}

bool SplitWatch::has_young_hold() const {
    const auto is_young = [this](const HoldState& state) { return state.hold && !state.hold->is_critical(chain_slot()); };
    return is_young(rule_.state()) || is_young(other_.state());
}

std::string SplitWatch::other_hold() const {
    const bool is_current = other_.state().hold.has_value();
    const HoldState state = is_current ? other_.state() : other_.last_hold();
    if (!state.hold || !state.hold->is_critical(chain_slot())) return {};
    return describe_hold(state, other_.side(), own_side(), nodes_.spec().slots_per_epoch()) +
           (is_current ? "" : "; this is the last report of " + other_.side().instance);
}

}  // namespace holdfast::validator
