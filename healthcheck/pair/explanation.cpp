#include "healthcheck/pair/explanation.hpp"

namespace holdfast::healthcheck {

namespace {

std::string describe_suspicion(const Poll& poll, const std::string& peer) {
    // It has failed since its last poll.
    if (poll.holds_duty()) return "no healthy instance is on duty";
    const std::string detail = poll.sentence.empty() ? "" : ": " + poll.sentence;
    if (poll.outcome != Poll::Outcome::kAnswered)
        return detail.empty() ? "no healthy instance is on duty" : peer + " is unreachable" + detail;
    return peer + (poll.on_duty ? " is unhealthy" : " is not on duty") + detail;
}

}  // namespace

std::string explain(Reason reason, const PairView& view, const PeerWatch& watch, bool preferred) {
    const PairNames names = pair_names(preferred);
    const std::string peer{names.peer};
    const std::string active{view.own.on_duty ? names.ours : names.peer};
    const std::string move = preferred == view.own.on_duty ? "failover" : "failback";
    const Poll& poll = watch.poll();
    const std::string& heard = watch.sight().sentence;
    switch (reason) {
        case Reason::kForced: return preferred ? "the operator forced a failback" : "the operator forced a failover";
        case Reason::kHandoverFailed:
            return peer + (view.own.drained ? " did not take over" : " cannot take over: " + watch.summary());
        case Reason::kShutdown: return "stopping";
        case Reason::kSharedMode: return "the protector cluster is in shared mode";
        case Reason::kStart:
            return watch.sight().vacant ? "no other instance is on duty" : "no other instance has reported being on duty";
        case Reason::kRequested: return "the operator requested a " + move + (view.own.told_to_hand_over ? "" : " at " + peer);
        case Reason::kHandedOver:
            if (poll.drained) return peer + " is handing over: " + poll.sentence;
            return peer + " has handed over duty: " + (poll.draining ? poll.sentence : heard);
        case Reason::kOwnGeneration: return "this instance was on duty last, and no other has taken over";
        case Reason::kSharedOutage: return describe_suspicion(poll, peer) + "; but this instance also has an outage";
        case Reason::kStartGrace: return "waiting for " + peer + " to start: " + poll.sentence;
        case Reason::kUnhealthy:
        case Reason::kFailed:
            return describe_suspicion(poll, peer) + (heard.empty() ? "; its connections to the protectors have closed"
                                                                   : "; according to the protectors, " + heard);
        case Reason::kAcceptedBranch: return "the operator has accepted a branch that " + active + " does not follow";
        case Reason::kBehind:
        case Reason::kFewerBlocks:
        case Reason::kFewerKeys:
        case Reason::kImpaired: return view.active().deficit.why;
        case Reason::kBlockRefused: return "the beacon nodes of " + active + " refuse to produce the block of this slot";
        case Reason::kExecutionFault: return "the beacon nodes of " + active + " report a fault of their execution clients";
        case Reason::kLosesDuties: return active + " is missing duties: " + view.active().loses;
        case Reason::kLate: return "the beacon nodes of " + active + " import blocks after the attestation deadline";
        case Reason::kFailback: return peer + " is ready again: " + poll.sentence;
        default: return describe_suspicion(poll, peer) + (heard.empty() ? "" : "; but " + heard);
    }
}

}  // namespace holdfast::healthcheck
