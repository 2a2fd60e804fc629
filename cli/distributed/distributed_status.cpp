// `holdfast distributed status`.
#include <algorithm>
#include <cstdio>
#include <optional>
#include <utility>

#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/node_requests.hpp"
#include "cli/screen.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

using distributed::NodesView;
using distributed::Participation;
using distributed::TransportSettings;

constexpr const char* kStatusProgram = "holdfast distributed status";

std::string in_ms(const std::optional<Duration>& duration) {
    if (!duration) return "";
    char text[32];
    std::snprintf(text, sizeof text, "%.1f ms", to_ms(*duration));
    return text;
}

// Lists the other responding nodes that receive messages from `node`.
std::string seen_by(const std::vector<NodesView>& views, std::size_t node) {
    std::string names;
    std::size_t peers = 0;
    std::size_t heard = 0;
    for (const NodesView& view : views) {
        if (view.me == node) continue;
        ++peers;
        if (!view.nodes[node].heard) continue;
        ++heard;
        names += (names.empty() ? "" : " ") + std::to_string(view.me);
    }
    if (heard == 0) return "none";
    return heard == peers ? "all" : names;
}

bool is_outbound_only(const std::vector<NodesView>& views, std::size_t node) {
    return std::ranges::any_of(views, [node](const NodesView& view) { return view.nodes[node].outbound_only; });
}

std::string can_sign_cell(const distributed::NodeView& node, const std::string& obstacle) {
    if (!obstacle.empty()) return "no";
    if (!node.readiness) return "not reported";
    return node.readiness->joining ? "from the next slot" : "yes";
}

void show_nodes(const TransportSettings& settings, const NodeResponses& all, const std::vector<NodesView>& views,
                const distributed::ClusterSummary& summary, Screen& screen) {
    const std::optional<NodesView>& own = all[settings.me].view;
    TextTable table{{"node", "url", "can sign", "seen by", "clock ahead", "round trip", "version"}};
    std::vector<Tone> tones;
    for (const distributed::ClusterNode& node : settings.nodes) {
        const distributed::NodeView seen = own ? own->nodes[node.index] : distributed::NodeView{};
        const distributed::NodeView* report = report_of(all, node.index);
        const distributed::NodeView reported = report != nullptr ? *report : distributed::NodeView{};
        const std::string& obstacle = summary.obstacles[node.index];
        table.add({std::to_string(node.index) + (node.index == settings.me ? " (this one)" : ""),
                   node.urls.front() + (is_outbound_only(views, node.index) ? " (outbound only)" : ""),
                   can_sign_cell(reported, obstacle), seen_by(views, node.index), in_ms(seen.clock_ahead),
                   in_ms(seen.round_trip), reported.version.empty() ? seen.version : reported.version});
        tones.push_back(obstacle.empty() ? Tone::kPlain : Tone::kBad);
    }
    screen.table(table, tones);
    screen.gap();
}

// Uses the local node's counts. Where it has none, as for itself, uses the peer with the most.
Participation participation_of(const std::vector<NodesView>& views, std::size_t me, std::size_t node) {
    Participation best{};
    std::uint64_t most = 0;
    for (const NodesView& view : views) {
        const Participation& counted = view.nodes[node].participation;
        std::uint64_t expected = 0;
        for (const distributed::SignatureCount& count : counted) expected += count.expected;
        if (view.me == me && expected > 0) return counted;
        if (expected <= most) continue;
        most = expected;
        best = counted;
    }
    return best;
}

void show_participation(const TransportSettings& settings, const std::vector<NodesView>& views, Screen& screen) {
    std::vector<std::string> heading{"partial signatures, last " + std::to_string(distributed::ParticipationLog::kSlotsKept) +
                                     " slots"};
    std::vector<Participation> nodes;
    for (std::size_t node = 0; node < settings.nodes.size(); ++node) {
        heading.push_back(distributed::name_of_node(node));
        nodes.push_back(participation_of(views, settings.me, node));
    }
    TextTable table{std::move(heading)};
    bool has_rows = false;
    for (std::size_t duty = 0; duty < distributed::kCountedDuties.size(); ++duty) {
        if (std::ranges::all_of(nodes, [duty](const Participation& node) { return node[duty].expected == 0; })) continue;
        std::vector<std::string> row{std::string{distributed::kCountedDuties[duty]}};
        for (const Participation& node : nodes)
            row.push_back(std::to_string(node[duty].received) + " of " + std::to_string(node[duty].expected));
        table.add(std::move(row));
        has_rows = true;
    }
    if (!has_rows) return;
    screen.table(table);
    screen.gap();
}

// A problem that several nodes report is printed once.
void show_node_problems(const NodeResponses& all, const std::vector<NodesView>& views, Screen& screen) {
    for (std::size_t node = 0; node < all.size(); ++node) {
        if (all[node].view) continue;
        const std::string name = distributed::name_of_node(node);
        if (is_outbound_only(views, node)) {
            screen.line(name + " accepts no connections; its state is shown as its peers see it");
        } else {
            screen.line(name + " does not respond: " + all[node].error, Tone::kBad);
        }
    }
    std::vector<std::pair<std::string, std::string>> troubles;  // message, and the nodes that see it
    for (const NodesView& view : views) {
        for (distributed::NodeProblem& trouble : distributed::node_problems(view)) {
            const auto known =
                std::ranges::find_if(troubles, [&trouble](const auto& each) { return each.first == trouble.message; });
            if (known == troubles.end()) {
                troubles.emplace_back(std::move(trouble.message), std::to_string(view.me));
            } else {
                known->second += ", " + std::to_string(view.me);
            }
        }
    }
    for (const auto& [message, nodes] : troubles)
        screen.line(std::string{"seen from node "}.append(nodes).append(": ").append(message), Tone::kBad);
}

int show_status(const TransportSettings& settings, const NodeResponses& all, bool json) {
    std::vector<NodesView> views;
    for (const NodeResponse& response : all) {
        if (response.view) views.push_back(*response.view);
    }
    const distributed::ClusterSummary summary = distributed::summarize(views, all.size());
    const std::size_t needed = std::max(settings.threshold, distributed::quorum_of(settings.nodes));
    const NodeResponse& own = all[settings.me];
    const bool own_stops =
        own.view && std::ranges::any_of(distributed::node_problems(*own.view), &distributed::NodeProblem::stops);
    const int code = summary.signers < needed || summary.duties_failing || own_stops ? kExitFailed : kExitDone;
    if (json) {
        if (!own.view) return fail(kStatusProgram, "this node does not respond: " + own.error);
        print_json(distributed::render_nodes_view(*own.view));
        return code;
    }
    Screen screen;
    show_nodes(settings, all, views, summary, screen);
    show_participation(settings, views, screen);
    show_node_problems(all, views, screen);
    if (summary.duties_failing)
        screen.line("the last attestations or proposals failed on most nodes: `holdfast status` shows the reason", Tone::kBad);
    screen.line(std::to_string(views.size()) + " of " + std::to_string(all.size()) + " nodes respond, " +
                    std::to_string(summary.signers) + " can sign; " + std::to_string(needed) + " are needed to sign",
                code == kExitDone ? Tone::kPlain : Tone::kBad);
    print_styled(screen.text(find_terminal().colours));
    return code;
}

}  // namespace

int run_distributed_status(const Words& words) {
    bool json = false;
    OptionSet set{kStatusProgram,
                  "show which nodes of a DV cluster can sign, and their participation. Exit code 1: too few can sign, or "
                  "attestations are failing",
                  "Examples:\n  holdfast distributed status /etc/holdfast/node0\n"};
    set.toggle({.name = "json", .help = "print this node's view as JSON", .in_file = false}, json);
    Words operands;
    const Form form{.program = kStatusProgram, .operands = "FOLDER", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const auto folder = distributed::open_node_folder(operands.front());
    if (!folder) return fail(kStatusProgram, folder.error().message);
    const auto settings = distributed::read_transport_settings(folder.value());
    if (!settings) return fail(kStatusProgram, settings.error().message);
    if (const auto newest = distributed::check_not_superseded(operands.front()); !newest)
        print_error_format("warning: %s\n", newest.error().message.c_str());
    return show_status(settings.value(), request_views(settings.value()), json);
}

}  // namespace holdfast::cli
