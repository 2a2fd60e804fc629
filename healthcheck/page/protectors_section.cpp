#include "healthcheck/page/protectors_section.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "shared/base/time_text.hpp"
#include "shared/page/number_text.hpp"
#include "shared/protection/reports/disk_header.hpp"

namespace holdfast::healthcheck {

namespace {

using page::Html;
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

// A request that times out at its disk leaves it unreachable until the next heartbeat.
bool is_stopped_by_disk(const MemberStatus& member) {
    return member.disk != DiskFault::kNone && (member.unresponsive || !member.decides());
}

std::string availability_label(const MemberStatus& member, WallTime now) {
    if (is_stopped_by_disk(member)) return "disk " + std::string{protection::disk_header_value(member.disk)};
    if (member.votes()) return "available";
    if (!member.reachable) return "unreachable";
    if (member.attests_from) return "available from " + clock_text(*member.attests_from, now);
    if (member.proposes_from) return "no blocks before " + clock_text(*member.proposes_from, now);
    return member.state.empty() || member.state == "voting" ? "unavailable" : member.state;
}

void write_protector(Html& html, const MemberStatus& member, WallTime now, const MachineNames& machines) {
    const bool good = member.votes() && !is_stopped_by_disk(member);
    html.element("tr", {{"class", good ? "" : "bad"}}, [&] {
        html.element("th", {{"scope", "row"}}, machines.label(member.name));
        html.element("td", {}, [&] { page::write_mark(html, good, availability_label(member, now)); });
        html.element("td", {{"class", "number"}},
                     member.reachable && member.last_answer ? page::ms_text(to_ms(member.last_latency)) : "");
        html.element("td", {{"class", "number less"}}, std::to_string(member.refused));
        html.element("td", {{"class", good ? "wide less" : "wide"}}, member.detail);
    });
}

}  // namespace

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
