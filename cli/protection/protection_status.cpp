// `holdfast protection status`.
#include <algorithm>
#include <cstdio>
#include <set>

#include "cli/protection/halts.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/protection/protection_disputes.hpp"
#include "cli/protector_probe.hpp"
#include "cli/text_table.hpp"
#include "healthcheck/page/machines.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"

namespace holdfast::cli {

using protection::Cluster;
using protection::StatusAnswer;

namespace {

constexpr std::int64_t kDaySeconds = 86'400;
constexpr std::int64_t kWarnDays = 30;

std::int64_t days_left(std::int64_t ends, WallTime now) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(now).time_since_epoch().count();
    const std::int64_t left = ends - seconds;
    return left >= 0 ? left / kDaySeconds : -1;
}

std::string days_text(std::optional<std::int64_t> ends, WallTime now) {
    if (!ends) return "-";
    const std::int64_t days = days_left(*ends, now);
    return days < 0 ? "EXPIRED" : std::to_string(days) + (days == 1 ? " day" : " days");
}

std::string milliseconds_text(double value) {
    char text[32];
    std::snprintf(text, sizeof text, "%.1f ms", value);
    return text;
}

std::vector<std::string> row_of(const ProtectorProbe& seen, WallTime now) {
    if (!seen.answer) return {seen.member, "NO RESPONSE"};
    const StatusAnswer& answer = *seen.answer;
    const std::string tenure = answer.tenure.holder.empty()
                                   ? std::to_string(answer.tenure.generation)
                                   : std::to_string(answer.tenure.generation) + " " + answer.tenure.holder;
    return {seen.member,
            answer.state,
            answer.version.substr(answer.version.rfind(' ') + 1),
            std::to_string(answer.validators),
            to_string(answer.highest_target),
            tenure,
            to_string(answer.position),
            days_text(answer.certificate_expires, now),
            milliseconds_text(seen.latency_ms)};
}

std::string table_of(const Cluster& cluster, const std::vector<ProtectorProbe>& all, WallTime now) {
    TextTable table{{"PROTECTOR", "STATE", "VERSION", "VALIDATORS", "TARGET", "GENERATION", "POSITION", "CERTIFICATE",
                     "LATENCY", "MACHINE"}};
    constexpr std::size_t kMachineColumn = 9;
    const healthcheck::MachineNames machines{cluster};
    for (const ProtectorProbe& seen : all) {
        std::vector<std::string> row = row_of(seen, now);
        row.resize(kMachineColumn);
        row.push_back(machines.machine_of(seen.member));
        table.add(std::move(row));
    }
    return table.text();
}

void look_at_certificates(const ProtectorProbe& seen, WallTime now, Problems& problems) {
    const auto warn = [&](const char* what, std::optional<std::int64_t> ends, const char* remedy) {
        if (!ends || days_left(*ends, now) >= kWarnDays) return;
        const std::int64_t days = days_left(*ends, now);
        problems.push_back(
            seen.member + ": " + what +
            (days < 0 ? " has expired" : " expires in " + std::to_string(days) + (days == 1 ? " day" : " days")) + "; " +
            remedy);
    };
    if (const std::string& why = seen.answer->certificate_problem; !why.empty()) {
        problems.push_back(seen.member + ": it is still using its old certificate, and would fail to restart: " + why + "; " +
                           kCertificateAdvice);
    }
    warn("its certificate", seen.answer->certificate_expires, "run `holdfast setup renew`");
    warn("its CA", seen.answer->ca_expires, "run `holdfast setup renew`");
}

// What the members say of each other's differences.
void compare(const std::vector<ProtectorProbe>& all, bool halts_are_final, Problems& problems) {
    std::set<std::string> versions;
    std::uint64_t first_slot = ~std::uint64_t{0};
    std::uint64_t last_slot = 0;
    std::uint64_t halted_most = 0;
    std::uint64_t halted_least = ~std::uint64_t{0};
    for (const ProtectorProbe& seen : all) {
        if (!seen.answer) continue;
        versions.insert(seen.answer->version);
        first_slot = std::min(first_slot, seen.answer->slot.value);
        last_slot = std::max(last_slot, seen.answer->slot.value);
        halted_most = std::max(halted_most, seen.answer->halted);
        halted_least = std::min(halted_least, seen.answer->halted);
    }
    if (versions.size() > 1) problems.emplace_back("the protectors run different versions");
    if (!versions.empty() && last_slot - first_slot > 1) {
        problems.push_back("the protectors' clocks differ: they report slots " + std::to_string(first_slot) + " to " +
                           std::to_string(last_slot));
    }
    if (versions.empty() || halted_most == 0 || (halts_are_final && halted_most == halted_least)) return;
    problems.push_back(halted_most == halted_least
                           ? count_text(halted_most, "validator is", "validators are") + " halted"
                           : "from " + std::to_string(halted_least) + " to " + std::to_string(halted_most) +
                                 " validators are halted, depending on the protector: run halt or lift again; `holdfast "
                                 "protection halts` lists them");
}

// Whoever votes meets every validator within an epoch. An import reaches those that were there.
void compare_validators(const std::vector<ProtectorProbe>& all, Problems& problems) {
    std::uint64_t most = 0;
    for (const ProtectorProbe& seen : all) most = std::max(most, seen.answer ? seen.answer->validators : 0);
    for (const ProtectorProbe& seen : all) {
        // One that has rejoined refuses the votes by which it would meet them.
        if (!seen.answer || seen.answer->validators == most || !seen.status.votes()) continue;
        problems.push_back(seen.member + " knows " + std::to_string(seen.answer->validators) +
                           " validators, but another protector knows " + std::to_string(most) +
                           "; if it missed an import, repeat the import");
    }
}

// Whether there is a quorum, and whether one of those that vote may be stopped.
void compare_votes(const Cluster& cluster, const std::vector<protection::MemberStatus>& members, WallTime now,
                   Problems& problems) {
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::votes));
    const auto attesting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::attests));
    const auto before = [now](std::optional<WallTime> when) {
        return when ? " before " + clock_text(*when, now) : std::string{};
    };
    const protection::Spare spare = protection::find_spare(members, cluster.quorum);
    if (voting < cluster.quorum) {
        const char* lost = std::ranges::any_of(members, &protection::MemberStatus::locked_out) ? "no attestation" : "no block";
        // When there will be one more than a quorum less one.
        problems.push_back("only " + count_text(voting, "protector is", "protectors are") + " available, and " +
                           count_text(cluster.quorum, "is", "are") +
                           " needed: " + (attesting < cluster.quorum ? "nothing" : lost) + " can be signed" +
                           before(protection::find_spare(members, cluster.quorum - 1).from));
    } else if (!spare.one_may_stop && voting < members.size()) {
        problems.push_back("no other protector may be stopped" +
                           (spare.from ? before(spare.from) : " until " + unavailable_names(members) + " is available again"));
    }
}

// Keys that were moved or replaced are meant to stay halted.
bool has_only_final_halts(const Connection& connection, const std::vector<ProtectorProbe>& all) {
    if (std::ranges::none_of(all, [](const ProtectorProbe& seen) { return seen.answer && seen.answer->halted > 0; }))
        return true;
    const Halts halts = query_halts(connection, {});
    std::vector<PublicKey> keys;
    for (const auto& [key, where] : halts.validators) keys.push_back(key);
    return !keys.empty() && std::ranges::all_of(halts_of(halts, keys), [](const protection::HaltRecord& halt) {
        return halt.reason == protection::HaltReason::kMoved || halt.reason == protection::HaltReason::kReplaced;
    });
}

Problems find_problems(const Cluster& cluster, const std::vector<ProtectorProbe>& all, bool halts_are_final, WallTime now) {
    Problems problems;
    for (const ProtectorProbe& seen : all) {
        if (!seen.answer) problems.push_back(seen.member + ": " + seen.problem);
        if (!seen.answer) continue;
        if (seen.answer->state != "voting") {
            problems.push_back(seen.member + ": " + seen.answer->state + ": " + seen.answer->detail);
        }
        if (seen.status.votes() && !seen.answer->refusal.empty()) problems.push_back(seen.member + ": " + seen.answer->refusal);
        look_at_certificates(seen, now, problems);
        if (!seen.answer->twin.empty()) {
            problems.push_back(seen.member + ": another machine, " + seen.answer->twin +
                               ", is running under the same name; permanently stop the one that was replaced");
        }
    }
    compare(all, halts_are_final, problems);
    compare_validators(all, problems);
    if (std::ranges::any_of(all, &ProtectorProbe::tls_failed)) {
        problems.emplace_back(
            "the TLS handshake failed, so the state of those protectors is unknown. If a certificate has expired, run "
            "`holdfast cluster renew`. Copy ca.pem and your certificate again, and allow the protectors a minute to load "
            "theirs");
    } else {
        std::vector<protection::MemberStatus> statuses = statuses_of(all);
        protection::mark_slow_clocks(statuses, cluster.chain);
        compare_votes(cluster, statuses, now, problems);
    }
    return problems;
}

int code_of(const Cluster& cluster, const std::vector<ProtectorProbe>& all, const Problems& problems) {
    if (problems.empty()) return kExitDone;
    const auto members = statuses_of(all);
    const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &protection::MemberStatus::votes));
    return voting >= cluster.quorum ? kExitPartly : kExitFailed;
}

void print_probes_json(const std::vector<ProtectorProbe>& all, const Problems& problems) {
    JsonWriter json;
    json.object([&] {
        json.list("members", all, [&](const ProtectorProbe& seen) {
            json.object([&] {
                json.member("member", seen.member);
                json.splice("latency_ms", std::to_string(seen.latency_ms));
                json.member("problem", seen.problem);
                json.splice("status", seen.answer ? render(*seen.answer) : "null");
            });
        });
        json.list("problems", problems, [&](const std::string& problem) { json.value(problem); });
    });
    print_json(json.take_line());
}

void print_probes(const Cluster& cluster, const std::vector<ProtectorProbe>& all, const Problems& problems, WallTime now) {
    std::string text = "cluster " + cluster.name + ", quorum " + std::to_string(cluster.quorum) + " of " +
                       std::to_string(cluster.members.size()) + "\n\n" + table_of(cluster, all, now) + "\n";
    if (problems.empty()) text += "No problems found.\n";
    for (const std::string& problem : problems) text += "! " + problem + "\n";
    print_text(text);
}

}  // namespace

int run_protection_status(const Words& words) {
    constexpr const char* kProgram = "holdfast protection status";
    Connection connection;
    connection.wait = {};  // it is asked how they are now
    OptionSet set{kProgram, "show the state of each protector, and any problems",
                  "Example:\n  holdfast protection status --cluster /etc/holdfast/cluster.toml --operator admin\n"
                  "\nExit codes: 0 no problems, 3 a quorum is available but there are problems, 1 no quorum, 2 usage error.\n"};
    connection.declare(set);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    const std::vector<ProtectorProbe> all = probe_protectors(connection);
    const WallTime now = wall_now();
    Problems problems = find_problems(connection.cluster, all, has_only_final_halts(connection, all), now);
    for (const std::string& dispute : find_open_disputes(connection)) problems.push_back(dispute);
    if (connection.json) {
        print_probes_json(all, problems);
    } else {
        print_probes(connection.cluster, all, problems, now);
    }
    return code_of(connection.cluster, all, problems);
}

}  // namespace holdfast::cli
