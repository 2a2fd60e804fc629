#include "healthcheck/page/protectors_section.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "healthcheck/page/wording.hpp"
#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Html;
using page::Problem;
using protection::MemberStatus;

// The time until a quorum has responded; empty if too few protectors are available.
std::optional<Duration> quorum_latency(const Protectors& protectors, std::size_t quorum) {
    std::vector<Duration> latencies;
    for (const MemberStatus& member : protectors) {
        if (member.votes() && member.last_answer) latencies.push_back(member.last_latency);
    }
    if (quorum == 0 || latencies.size() < quorum) return std::nullopt;
    std::ranges::sort(latencies);
    return latencies[quorum - 1];
}

std::string availability_label(const MemberStatus& member, WallTime now) {
    if (member.votes()) return "available";
    if (!member.reachable) return "unreachable";
    if (member.attests_from) return "available from " + clock_text(*member.attests_from, now);
    if (member.proposes_from) return "no blocks before " + clock_text(*member.proposes_from, now);
    return member.state.empty() || member.state == "voting" ? "unavailable" : member.state;
}

void write_protector(Html& html, const MemberStatus& member, WallTime now, const MachineNames& machines) {
    const bool good = member.votes();
    html.element("tr", {{"class", good ? "" : "bad"}}, [&] {
        html.element("th", {{"scope", "row"}}, machines.label(member.name));
        html.element("td", {}, [&] { page::write_mark(html, good, availability_label(member, now)); });
        html.element("td", {{"class", "number"}},
                     member.reachable && member.last_answer ? page::ms_text(to_ms(member.last_latency)) : "");
        html.element("td", {{"class", "number less"}}, std::to_string(member.refused));
        html.element("td", {{"class", good ? "wide less" : "wide"}}, plain_text(member.detail));
    });
}

Problem unavailable_problem(const MemberStatus& member, WallTime now, const MachineNames& machines) {
    std::string what = "Protector " + machines.label(member.name) + " is unavailable";
    if (!member.reachable) what = "Protector " + machines.label(member.name) + " is unreachable";
    std::string advice = "Start it, or check the network connection to it. `holdfast check` on its machine shows the cause.";
    if (member.attests_from) {
        advice = "No action needed: it approves attestations again from " + clock_text(*member.attests_from, now) + ".";
    } else if (member.proposes_from) {
        advice = "No action needed: it approves blocks again from " + clock_text(*member.proposes_from, now) + ".";
    } else if (member.reachable) {
        advice = "holdfast protection status shows the cause and the fix.";
    }
    return {
        false, std::move(what), member.detail, std::move(advice), {}, {}, false, member.attests_from || member.proposes_from};
}

}  // namespace

std::vector<Problem> find_protector_problems(const Protectors& protectors, WallTime now, const MachineNames& machines) {
    std::vector<Problem> problems;
    for (const MemberStatus& member : protectors) {
        const std::size_t first = problems.size();
        if (!member.twin.empty()) {
            problems.push_back({true,
                                "Two machines run as protector " + member.name,
                                "The other one is " + member.twin + ".",
                                "Permanently stop the one that was replaced.",
                                {}});
        }
        if (!member.votes()) problems.push_back(unavailable_problem(member, now, machines));
        if (member.votes() && member.slow_clock) {
            problems.push_back({false,
                                "The clock of protector " + machines.label(member.name) + " is behind",
                                "It may refuse current duties, so do not stop another protector.",
                                "Correct the clock; see `chronyc tracking` or `timedatectl`.",
                                {}});
        } else if (member.votes() && member.dissents) {
            problems.push_back({false,
                                "Protector " + machines.label(member.name) + " would refuse some attestations",
                                "The others approve them, so do not stop one of those.",
                                "holdfast protection status shows the cause, unless it ends with this epoch.",
                                {}});
        }
        for (std::size_t i = first; i < problems.size(); ++i) problems[i].machine = machines.machine_of(member.name);
    }
    return problems;
}

void write_quorum_tile(Html& html, const Protectors& protectors, std::size_t quorum) {
    if (protectors.empty()) return;
    const auto latency = quorum_latency(protectors, quorum);
    const auto voting = std::ranges::count_if(protectors, &MemberStatus::votes);
    const std::string count = std::to_string(voting) + " of " + std::to_string(protectors.size()) + " available, " +
                              std::to_string(quorum) + " needed";
    page::write_tile(html, "Quorum latency", latency ? page::ms_text(to_ms(*latency)) : "no quorum", count,
                     latency.has_value());
}

void write_protectors(Html& html, const Protectors& protectors, WallTime now, const MachineNames& machines) {
    if (protectors.empty()) return;
    html.element("section", {{"aria-labelledby", "protectors"}}, [&] {
        html.element("h2", {{"id", "protectors"}}, "Protectors");
        html.element("table", {{"class", "rows nodes"}}, [&] {
            page::write_head(html, {"Name", "State", "Latency", "Refused", "Detail"});
            html.element("tbody", {}, [&] {
                for (const MemberStatus& member : protectors) write_protector(html, member, now, machines);
            });
        });
    });
}

}  // namespace holdfast::healthcheck
