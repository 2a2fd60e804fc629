#include "cli/setup/check/check_running.hpp"
#include "cli/unfinished_setup.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <string_view>
#include <utility>
#include <variant>

#include "cli/pair/local_instance.hpp"
#include "cli/pair/status_text.hpp"
#include "cli/protector_probe.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/shell_word.hpp"
#include "healthcheck/page/wording.hpp"
#include "healthcheck/problems/own_problems.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::cli {

namespace {

// `holdfast run` starts the protector and the primary of its data directory, and writes no log files.
std::string stopped_part_advice(const Layout& layout, const std::string& part, const Services& services) {
    if (part != "secondary") {
        if (MachineLock::is_held_by_run(layout)) return "`holdfast run` is running and starts it automatically; see its output";
        std::error_code error;
        if (std::filesystem::exists(layout.file_of("run"), error))
            return "start `holdfast run` again with the same options; if it exits again, see its output";
    }
    return services.start_instruction(part) + "; if it exits again: " + services.log_location(part);
}

// Reports what only this machine's files and services explain. Returns false if they do not show why the protector is
// unavailable.
bool report_local_cause(const Layout& layout, const ProtectorProbe& probe, const protection::Cluster& cluster,
                        const std::string& own, const Services& services, Findings& findings) {
    const std::string name =
        healthcheck::MachineNames{cluster}.label(probe.member) + " at " + cluster.member(probe.member)->url;
    const std::string failed = name + ": " + probe.problem;
    std::error_code error;
    if (probe.elsewhere) {
        findings.fail(failed,
                      "copy the newest cluster.toml to every machine; `holdfast cluster steps` shows which ones lack it");
    } else if (probe.tls_failed) {
        findings.fail(
            failed,
            "a certificate on either side has expired or is from another CA: run holdfast cluster renew, and copy the "
            "new files");
    } else if (probe.member != own || probe.answer) {
        return false;
    } else if (!probe.waits_to_rejoin && cluster.members.size() > 1 && !std::filesystem::exists(layout.database(), error)) {
        findings.fail(name + " has no database", "sudo holdfast setup rejoin");
    } else {
        findings.fail(failed, stopped_part_advice(layout, "protector", services));
    }
    return true;
}

// No instance learns of these.
void report_protector_files(const Layout& layout, const std::string& name, const protection::StatusAnswer& answer,
                            Findings& findings) {
    if (!answer.certificate_problem.empty())
        findings.fail(name + " cannot use its new certificate: " + answer.certificate_problem, kCertificateAdvice);
    // The protector's advice is for a change by hand.
    std::error_code error;
    const bool grows = std::filesystem::exists(layout.settings() / kLastClusterFile, error) ||
                       std::filesystem::exists(installation_marker(layout), error);
    if (!answer.change.empty() && !grows) findings.note(name + ": " + answer.change);
}

// By the rules of an instance, because a witness has none.
std::vector<page::Problem> find_probed_problems(const std::vector<ProtectorProbe>& probes, const protection::Cluster& cluster) {
    std::vector<protection::MemberStatus> members;
    for (const ProtectorProbe& probe : probes) {
        protection::MemberStatus& member = members.emplace_back(probe.status);
        member.detail = probe.answer ? probe.answer->detail : probe.problem;
        if (probe.answer) member.twin = probe.answer->twin;
    }
    const WallTime now = wall_now();
    std::vector<page::Problem> problems;
    for (healthcheck::Problem& problem :
         healthcheck::find_protector_problems(members, cluster.quorum, now, healthcheck::MachineNames{cluster})) {
        problem.failing = !problem.planned;
        problems.push_back(in_words(problem, now));
    }
    return problems;
}

// The state of a machine that was installed early in a growth. Its files do not show that a growth is in progress.
bool waits_alone(const std::vector<ProtectorProbe>& members, const std::string& own) {
    const auto waits = [&own](const ProtectorProbe& probe) { return probe.member == own && probe.waits_to_rejoin; };
    const auto responded_or_failed_tls = [](const ProtectorProbe& probe) {
        return probe.answer.has_value() || probe.tls_failed;
    };
    return members.size() > 1 && std::ranges::any_of(members, waits) && std::ranges::none_of(members, responded_or_failed_tls);
}

// Returns the line with the digests of the configured keys and fee recipients, if there is one.
Json::Value report_check_output(const Layout& layout, const std::string& part, const ProgramResult& finished,
                                Findings& findings, bool nodes_explained = false, bool start_explained = false) {
    const std::string advice = "for details, run holdfast-" + part + " --check with its " + part + ".toml as --config";
    bool failed = false;
    Json::Value digests;
    std::string messages;
    std::istringstream lines{finished.output};
    for (std::string line; std::getline(lines, line);) {
        const Result<Json::Value> parsed = parse_object(line);
        const Json::Value object = parsed ? parsed.value() : Json::Value{};
        const std::string result = text_in(object, "result");
        const std::string what = part + ": " + text_in(object, "text");
        if (result == "ok") {
            findings.pass(what);
        } else if (result == "warning") {
            findings.warn(what);
        } else if (result == "failed" && nodes_explained &&
                   text_in(object, "check") == health::row_of(health::Check::kBeaconNodes).name) {
            failed = true;
            findings.effect(what);
        } else if (result == "failed") {
            failed = true;
            const bool of_quorum = text_in(object, "check") == health::row_of(health::Check::kProtectors).name;
            of_quorum ? findings.fail_without_quorum(what, advice) : findings.fail(what, advice);
        } else if (object.isMember("fee_recipients")) {
            digests = object;
        } else {
            messages += (messages.empty() ? "" : "; ") + line;
        }
    }
    if (finished.code != kExitDone && !failed && !start_explained)
        findings.fail(messages.empty() ? part + ": its check ended without a result" : messages,
                      "change it in " + layout.file_of(part).string() + ", or in the file that the message names");
    return digests;
}

bool is_one_of(const page::Problem& problem, std::initializer_list<health::ProblemCode> codes) {
    return std::ranges::any_of(codes, [&problem](health::ProblemCode code) { return row_of(code).name == problem.code; });
}

// The checks of this machine's files show these with more detail, and also work without an instance.
bool is_checked_directly(const page::Problem& problem, const InstanceStatus& status) {
    using enum health::ProblemCode;
    const bool is_here = healthcheck::machines_overlap(problem.machine, healthcheck::machine_of_role(status.health.role));
    return is_here && (problem.id == "certificate" ||
                       is_one_of(problem, {kGrowthUnfinished, kReplacementUnfinished, kSecretReadable, kEditNotLoaded}));
}

void report_list(const std::vector<page::Problem>& problems, Findings& findings) {
    if (!problems.empty()) findings.mention_listed_problems();
    const bool effect_fails =
        std::ranges::any_of(problems, [](const page::Problem& one) { return one.consequence && one.failing && !one.planned; });
    for (const page::Problem& problem : problems) {
        const std::string check = problem.id.substr(problem.id.find('/') + 1);
        const std::string what = healthcheck::within_sentence(healthcheck::title_of(problem)) +
                                 (problem.detail.empty() ? "" : ": " + problem.detail);
        const bool fails = problem.failing || (effect_fails && &problem == &problems.front());
        if (problem.consequence) {
            findings.effect(what);
        } else if (!fails || problem.planned) {
            findings.note(what, problem.planned ? "" : problem.advice);
        } else if (check == health::row_of(health::Check::kProtectors).name ||
                   check == health::row_of(health::Check::kMissedAttestations).name) {
            findings.fail_without_quorum(what, problem.advice);
        } else {
            findings.fail(what, problem.advice);
        }
    }
}

// The instance knows the causes, and what the operator has announced. The probes are more recent.
std::vector<page::Problem> join(std::vector<page::Problem> listed, const std::vector<page::Problem>& probed) {
    for (const page::Problem& problem : probed) {
        const auto same = std::ranges::find_if(listed, [&problem](const page::Problem& one) {
            return one.id == problem.id && one.subject == problem.subject &&
                   is_one_of(one, {health::ProblemCode::kDuplicateProtector}) ==
                       is_one_of(problem, {health::ProblemCode::kDuplicateProtector});
        });
        if (same == listed.end()) {
            listed.push_back(problem);
            continue;
        }
        same->failing = problem.failing;
        same->consequence = same->consequence || problem.consequence;
    }
    return listed;
}

void report_if_healthy(const std::string& part, const InstanceStatus& status, Findings& findings) {
    const bool healthy = std::ranges::all_of(
        status.health.checks, [](const healthcheck::CheckState& check) { return check.ok || check.planned_until; });
    if (healthy && !status.health.keys_removed && status.health.state != "starting")
        findings.pass("the " + part + " is healthy, and " + (status.health.on_duty ? "active" : "on standby"));
}

void report_problems(const std::string& part, const InstanceStatus& status, const std::vector<page::Problem>& probed,
                     Findings& findings) {
    std::vector<page::Problem> problems = problems_of(status);
    if (!problems.empty()) findings.mention_listed_problems();
    std::erase_if(problems, [&status](const page::Problem& one) { return is_checked_directly(one, status); });
    report_list(join(std::move(problems), probed), findings);
    report_if_healthy(part, status, findings);
}

// False also if either side does not know its keys.
bool has_other_keys_or_recipients(const healthcheck::Configuration& running, const Json::Value& digests) {
    return !running.keys.empty() && digests.isObject() &&
           (text_in(digests, "keys") != running.keys || text_in(digests, "fee_recipients") != running.fee_recipients);
}

void report_outdated_instance(const Layout& layout, const std::string& part, const InstanceStatus& status,
                              const Json::Value& digests, const Services& services, Findings& findings) {
    auto loaded = protection::load_cluster(value_in(layout.file_of(part), "cluster"));
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    const std::string running = status.health.configuration.cluster;
    const std::string restart = services.restart_instruction(part) + "; it first hands duty over if another instance is ready";
    if (cluster != nullptr && !running.empty() && running != to_hex(cluster->id()))
        findings.fail("the " + part + " is running with an older cluster file than the configured one", restart);
    if (has_other_keys_or_recipients(status.health.configuration, digests))
        findings.fail("the " + part + " is running with other keys or fee recipients than the configured ones", restart);
}

void report_quorum(const std::vector<ProtectorProbe>& members, std::size_t quorum, Findings& findings) {
    const auto available = std::ranges::count_if(members, &ProtectorProbe::available);
    const std::string text = std::to_string(available) + " of " + count_text(members.size(), "protector is", "protectors are") +
                             " available, " + std::to_string(quorum) + " needed";
    if (std::cmp_greater_equal(available, quorum)) return findings.pass(text);
    if (std::ranges::any_of(members, &ProtectorProbe::tls_failed)) {
        return findings.fail(text + "; the state of those with certificate errors is unknown",
                             "renew the certificates listed above");
    }
    const auto needs_no_action = [](const ProtectorProbe& probe) {
        return probe.available() || (probe.answer && probe.answer->state == "rejoining" && !probe.answer->locked_out);
    };
    if (std::ranges::all_of(members, needs_no_action)) {
        findings.note(text + "; signing starts by itself");
    } else {
        findings.fail_without_quorum(text + ": nothing can be signed",
                                     std::string{row_of(health::ProblemCode::kNoQuorum).action});
    }
    findings.explain_missing_quorum();
}

}  // namespace

std::vector<page::Problem> check_members(const Layout& layout, const std::string& part, const std::string& who,
                                         const std::string& own, const Services& services, Findings& findings) {
    const std::string in_use = value_in(layout.file_of(part), "cluster");
    const auto view = ProtectorClusterView::open(layout, in_use.empty() ? layout.cluster_file().string() : in_use, who);
    if (!view) {
        findings.fail(view.error().message, "copy cluster.toml from the cluster folder to this machine");
        return {};
    }
    const protection::Cluster& cluster = view.value().cluster();
    const std::vector<ProtectorProbe> members = view.value().query();
    if (waits_alone(members, own)) {
        findings.fail(own + " is waiting to join, and no other protector serves its cluster yet",
                      "this is expected until `holdfast setup grow` reaches step 2: keep it running, and install the other "
                      "archives. Otherwise, run `sudo holdfast check` on the other machines");
        findings.explain_missing_quorum();
        return {};
    }
    const bool has_quorum = std::cmp_greater_equal(std::ranges::count_if(members, &ProtectorProbe::available), cluster.quorum);
    std::vector<page::Problem> problems = find_probed_problems(members, cluster);
    for (const ProtectorProbe& probe : members) {
        if (probe.answer)
            report_protector_files(layout, healthcheck::MachineNames{cluster}.label(probe.member), *probe.answer, findings);
        if (!report_local_cause(layout, probe, cluster, own, services, findings)) continue;
        if (!has_quorum) findings.explain_missing_quorum();
        for (page::Problem& problem : problems) {
            if (problem.subject != probe.member) continue;
            problem.consequence = true;
            problem.failing = false;
        }
    }
    report_quorum(members, cluster.quorum, findings);
    if (part == "protector") report_list(problems, findings);
    return problems;
}

void report_all_problems(const std::string& part, const InstanceStatus& status, Findings& findings) {
    report_list(problems_of(status), findings);
    report_if_healthy(part, status, findings);
}

void check_duty_during_switch(const Layout& layout, const std::string& next_step, Findings& findings) {
    for (const std::string_view name : {"primary", "secondary"}) {
        const std::string part{name};
        const Result<InstanceStatus> status = local_status(layout, part);
        if (!status || !status.value().health.on_duty) continue;
        return report_problems(part == "primary" ? part : "second instance", status.value(), {}, findings);
    }
    findings.fail("neither the primary nor the second instance on this machine is on duty", next_step);
}

void check_protector_configuration(const Layout& layout, const Services& services, Findings& findings) {
    Argv argv = services.command("protector");
    argv.emplace_back("--check");
    const auto finished = run_program(argv);
    if (!finished) return findings.fail(finished.error().message, "install the holdfast-protector package");
    report_check_output(layout, "protector", finished.value(), findings);
}

void check_instance(const Layout& layout, const std::string& part, const Services& services, bool test_notifications,
                    const std::vector<page::Problem>& probed, Findings& findings) {
    if (const Result<InstanceStatus> running = local_status(layout, part); running && running.value().health.keys_removed)
        return report_problems(part, running.value(), probed, findings);
    Argv argv = services.command(part);
    argv.insert(argv.end(), {"--check", "--json"});
    if (test_notifications) argv.emplace_back("--test-notifications");
    const auto finished = run_program(argv);
    const Result<InstanceStatus> status = local_status(layout, part);
    const bool nodes_explained =
        status && healthcheck::find_failing(status.value().health.checks, health::Check::kBeaconNodes) != nullptr;
    // The running instance waits for the same thing, and names it.
    const bool start_explained = status && status.value().health.state == "starting" &&
                                 std::ranges::any_of(problems_of(status.value()), &page::Problem::failing);
    Json::Value digests;
    if (!finished) {
        findings.fail(finished.error().message, "install the holdfast package");
    } else {
        digests = report_check_output(layout, part, finished.value(), findings, nodes_explained, start_explained);
    }
    if (!status) {
        findings.fail("the " + part + " is not running", stopped_part_advice(layout, part, services));
        return report_list(probed, findings);
    }
    report_outdated_instance(layout, part, status.value(), digests, services, findings);
    report_problems(part, status.value(), probed, findings);
}

}  // namespace holdfast::cli
