#include "cli/protection/protection_disputes.hpp"

#include <algorithm>
#include <utility>

#include "cli/outcome.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/stops/dispute_messages.hpp"

namespace holdfast::cli {

namespace {

using protection::Dispute;

struct KnownDisputes {
    protection::Disputes disputes;
    std::vector<MemberOutcome> outcomes;
};

// A quorum suffices: the instances pass disputes and dismissals on to the other protectors.
KnownDisputes exchange_with_protectors(const Connection& connection, std::vector<Dispute> disputes,
                                       Duration timeout = protection::CallOptions{}.timeout) {
    const protection::DisputesRequest request{connection.head(), std::move(disputes)};
    const protection::CallOptions options{.timeout = timeout, .retry_for = connection.wait, .quorum_suffices = true};
    KnownDisputes known;
    for (const auto& reply : ask_all(connection.cluster, connection.tls, protection::disputes_call(request), options)) {
        known.disputes.merge(reply.value);
        const std::string open = std::to_string(std::ranges::count_if(reply.value, &Dispute::open)) + " open disputes";
        known.outcomes.push_back({reply.member, reply.ok, reply.ok ? open : reply.problem});
    }
    return known;
}

std::string disputes_text(const KnownDisputes& known, bool quorum_answered) {
    std::string text;
    for (const Dispute& dispute : known.disputes.all()) {
        if (dispute.state == Dispute::State::kResolved) continue;
        text += std::string{to_string(dispute.state)} + ": " + describe(dispute) + "\n";
        if (dispute.open()) text += "  No attestations are signed. To override: " + dismiss_command(dispute) + "\n";
    }
    if (text.empty() && quorum_answered) text = "No checkpoints are disputed.\n";
    for (const MemberOutcome& outcome : known.outcomes) {
        if (!outcome.done) text += "! " + outcome.member + ": " + outcome.sentence + "\n";
    }
    return text;
}

}  // namespace

Problems find_open_disputes(const Connection& connection) {
    const KnownDisputes known = exchange_with_protectors(connection, {}, std::chrono::seconds{2});
    Problems problems;
    for (const Dispute& dispute : known.disputes.all()) {
        if (dispute.open())
            problems.push_back("no attestations are signed: " + describe(dispute) +
                               "; to override: " + dismiss_command(dispute));
    }
    return problems;
}

int run_protection_disputes(const Words& words) {
    constexpr const char* kProgram = "holdfast protection disputes";
    Connection connection;
    OptionSet set{kProgram, "list checkpoint disputes, which stop all attestations",
                  "Example:\n  holdfast protection disputes\n"
                  "\nExit codes: 0 all protectors responded, 3 only a quorum did, 1 no quorum, 2 usage error.\n"};
    connection.declare(set);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    const KnownDisputes known = exchange_with_protectors(connection, {});
    const int code = exit_code(known.outcomes, connection.cluster.quorum);
    const MoreJson more = [&known](JsonWriter& json) { write_disputes(json, known.disputes.all()); };
    const std::string text = connection.json ? render_json(known.outcomes, more) : disputes_text(known, code != kExitFailed);
    (connection.json ? print_json : print_text)(text);
    return code;
}

int run_protection_dismiss(const Words& words) {
    constexpr const char* kProgram = "holdfast protection dismiss";
    Connection connection;
    OptionSet set{
        kProgram,
        "override the checkpoint dispute that an instance has reported. Check first that the other instances' "
        "beacon nodes are on the valid chain: validators that attest on an invalid one may be unable to return",
        "Example:\n  holdfast protection dismiss primary\n"
        "\nExit codes: 0 all protectors recorded it, 3 only a quorum did, 1 no quorum or no such dispute, 2 usage error.\n"};
    connection.declare(set);
    Words operands;
    const Form form{.program = kProgram, .operands = "INSTANCE", .operands_min = 1, .operands_max = 1};
    if (const auto usage = read_words(set, form, words, operands)) return *usage;
    const KnownDisputes known = exchange_with_protectors(connection, {});
    const Dispute* found = known.disputes.of(operands.front());
    if (found == nullptr || found->state == Dispute::State::kResolved) {
        const bool quorum_answered = exit_code(known.outcomes, connection.cluster.quorum) != kExitFailed;
        print_error_format("%s: found no open dispute of instance %s\n%s", kProgram, operands.front().c_str(),
                           disputes_text(known, quorum_answered).c_str());
        return kExitFailed;
    }
    Dispute dismissed = *found;
    dismissed.state = Dispute::State::kDismissed;
    const int code =
        tell(exchange_with_protectors(connection, {dismissed}).outcomes, connection.cluster.quorum, connection.json,
             "A quorum has recorded the dismissal; the instances pass it on to the other protectors.");
    if (code != kExitFailed && !connection.json) {
        print_format(
            "Instance %s still cannot attest while its own beacon nodes disagree. If it is on duty, move duty to the other "
            "instance with `holdfast failover` or `holdfast failback`.\n",
            dismissed.witness.c_str());
    }
    return code;
}

}  // namespace holdfast::cli
