#include "shared/duties/attestation/slot_report.hpp"

namespace holdfast::duties {

namespace {

std::string nodes(std::size_t count) { return std::to_string(count) + (count == 1 ? " node" : " nodes"); }

std::string how(const Decided& vote) {
    if (!vote.by_event) return "deadline, " + nodes(vote.confirmed_by) + (vote.confirmed_by == 1 ? " agrees" : " agree");
    if (vote.from_cache) return "event, checkpoints known";
    return "event, confirmed by " + nodes(vote.confirmed_by);
}

std::string what_became(const SlotReport& report) {
    if (report.only_decided) return std::to_string(report.due) + " due, only decided";
    const char* how = report.adopted ? " adopted" : report.caught_up ? " caught up" : " attested";
    return std::to_string(report.attested) + " of " + std::to_string(report.due) + how;
}

}  // namespace

std::string describe(const SlotReport& report) {
    std::string line = "slot " + to_string(report.slot) + " (epoch " + to_string(report.epoch) + "): " + what_became(report);
    if (report.vote) {
        const ethereum::AttestationData& data = report.vote->data;
        line += ", block " + to_short_hex(data.beacon_block_root) + " source " + to_string(data.source.epoch) + " target " +
                to_string(data.target.epoch);
    }
    if (report.adopted) {
        // Neither a head event nor a decision of ours.
    } else if (report.head_event && report.head_node) {
        line += describe_step("head event", report.head_event) + " from node " + std::to_string(*report.head_node + 1);
    } else {
        line += describe_step("no head event until", report.decided.value_or(report.deadline));
    }
    if (report.vote && report.decided) line += describe_step("decided", report.decided) + " (" + how(*report.vote) + ")";
    if (report.only_decided && report.gave_up) {
        line += ", no vote: " + std::string{code_of(report.gave_up->reason)} + " (" + report.gave_up->detail + ")";
    }
    line += describe_step("approved", report.approved);
    line += describe_step("posted", report.posted);
    if (report.waiting > 0) {
        line += "; " + std::to_string(report.waiting) + " signed, not yet accepted by a beacon node: " + report.waiting_for;
    }
    return line + describe_missed(report);
}

std::string explain_lockout(Epoch needed, Epoch justified) {
    return "epoch " + to_string(needed) + " or a later one must be justified first, and this chain has justified epoch " +
           to_string(justified) + "; deleting the slashing-protection data would get the validators slashed";
}

}  // namespace holdfast::duties
