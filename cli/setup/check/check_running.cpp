#include "cli/setup/check/check_running.hpp"
#include "cli/unfinished_setup.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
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

std::string unreachable_advice(const Layout& layout, const ProtectorProbe& probe, const std::string& own,
                               const Services& services) {
    if (probe.tls_failed) {
        return "a certificate on either side has expired or is from another CA: run holdfast cluster renew, and copy the new "
               "files";
    }
    if (probe.member == own) return stopped_part_advice(layout, "protector", services);
    return "run `sudo holdfast check` on its machine";
}

void report_protector(const Layout& layout, const ProtectorProbe& probe, const protection::Cluster& cluster,
                      const std::string& own, const Services& services, Findings& findings) {
    const std::string name =
        healthcheck::MachineNames{cluster}.label(probe.member) + " at " + cluster.member(probe.member)->url;
    if (probe.elsewhere) {
        return findings.fail(
            name + ": " + probe.problem,
            "copy the newest cluster.toml to every machine; `holdfast cluster steps` shows which ones lack it");
    }
    std::error_code error;
    if (probe.member == own && !probe.answer && !probe.waits_to_rejoin && cluster.members.size() > 1 &&
        !std::filesystem::exists(layout.database(), error))
        return findings.fail(name + " has no database", "sudo holdfast setup rejoin");
    if (!probe.answer) return findings.fail(name + ": " + probe.problem, unreachable_advice(layout, probe, own, services));
    if (!probe.available()) {
        const std::string why = probe.answer->detail.empty() ? "" : ": " + probe.answer->detail;
        if (probe.answer->state == "rejoining" && !probe.answer->locked_out)
            return findings.note(name + " is syncing slashing protection, and will become available automatically" + why);
        return findings.fail(
            name + " is not available" + (probe.answer->state == "voting" ? "" : "; its state is " + probe.answer->state) + why,
            "`holdfast protection status` shows when it will be available, or what it needs");
    }
    if (!probe.answer->twin.empty()) {
        findings.fail("another machine, " + probe.answer->twin + ", is running under the name " + probe.member,
                      "permanently stop the one that was replaced");
    }
    if (!probe.answer->certificate_problem.empty()) {
        findings.fail(name + " cannot use its new certificate: " + probe.answer->certificate_problem, kCertificateAdvice);
    }
    // The protector's advice is for a change by hand.
    const bool grows = std::filesystem::exists(layout.settings() / kLastClusterFile, error) ||
                       std::filesystem::exists(installation_marker(layout), error);
    if (!probe.answer->change.empty() && !grows) findings.note(name + ": " + probe.answer->change);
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

// The checks of this machine's protectors and files show these with more detail, and also work without an instance.
bool is_checked_directly(const page::Problem& problem, const InstanceStatus& status) {
    using enum health::ProblemCode;
    if (problem.id == "protector")
        return !is_one_of(problem, {kProtectorLinkDown, kProtectorClockWrong, kProtectorWouldRefuse});
    const bool is_here = healthcheck::machines_overlap(problem.machine, healthcheck::machine_of_role(status.health.role));
    return problem.id == "certificate" ||
           (is_here && is_one_of(problem, {kGrowthUnfinished, kReplacementUnfinished, kSecretReadable, kEditNotLoaded}));
}

void report_problems(const std::string& part, const InstanceStatus& status, Findings& findings) {
    const std::vector<page::Problem> problems = problems_of(status);
    const bool effect_fails =
        std::ranges::any_of(problems, [](const page::Problem& one) { return one.consequence && one.failing; });
    bool healthy = true;
    std::set<std::string> waits;  // several checks can report the same one
    for (const page::Problem& problem : problems) {
        if (is_checked_directly(problem, status)) continue;
        const bool is_wait = is_one_of(problem, {health::ProblemCode::kPlannedWait});
        if (is_wait && !waits.insert(healthcheck::title_of(problem)).second) continue;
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
        healthy = healthy && (problem.consequence || !fails || problem.planned || check != problem.id);
    }
    if (healthy && !status.health.keys_removed && status.health.state != "starting")
        findings.pass("the " + part + " is healthy, and " + (status.health.on_duty ? "active" : "on standby"));
}

// The instance's list has a failure that explains why this protector is unavailable, such as its machine's.
bool has_listed_cause(const Result<InstanceStatus>& status, const std::string& protector) {
    if (!status) return false;
    const std::vector<page::Problem> problems = problems_of(status.value());
    const auto of_protector = std::ranges::find(problems, protector, &page::Problem::subject);
    return of_protector != problems.end() && std::ranges::any_of(problems, [&](const page::Problem& one) {
               return one.failing && !one.planned && !one.consequence && one.machine == of_protector->machine &&
                      is_one_of(one, {health::ProblemCode::kMachineDown});
           });
}

// False also if either side does not know its keys.
bool has_other_keys_or_recipients(const healthcheck::Configuration& running, const Json::Value& digests) {
    return !running.keys.empty() && digests.isObject() &&
           (text_in(digests, "keys") != running.keys || text_in(digests, "fee_recipients") != running.fee_recipients);
}

void report_running_instance(const Layout& layout, const std::string& part, const InstanceStatus& status,
                             const Json::Value& digests, const Services& services, Findings& findings) {
    auto loaded = protection::load_cluster(value_in(layout.file_of(part), "cluster"));
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    const std::string running = status.health.configuration.cluster;
    const std::string restart = services.restart_instruction(part) + "; it first hands duty over if another instance is ready";
    if (cluster != nullptr && !running.empty() && running != to_hex(cluster->id()))
        findings.fail("the " + part + " is running with an older cluster file than the configured one", restart);
    if (has_other_keys_or_recipients(status.health.configuration, digests))
        findings.fail("the " + part + " is running with other keys or fee recipients than the configured ones", restart);
    report_problems(part, status, findings);
}

}  // namespace

void check_members(const Layout& layout, const std::string& part, const std::string& who, const std::string& own,
                   const Services& services, Findings& findings) {
    const std::string in_use = value_in(layout.file_of(part), "cluster");
    const auto view = ProtectorClusterView::open(layout, in_use.empty() ? layout.cluster_file().string() : in_use, who);
    if (!view) return findings.fail(view.error().message, "copy cluster.toml from the cluster folder to this machine");
    const std::vector<ProtectorProbe> members = view.value().query();
    if (waits_alone(members, own)) {
        findings.fail(own + " is waiting to join, and no other protector serves its cluster yet",
                      "this is expected until `holdfast setup grow` reaches step 2: keep it running, and install the other "
                      "archives. Otherwise, run `sudo holdfast check` on the other machines");
        return findings.explain_missing_quorum();
    }
    const std::size_t failures_before = findings.failure_count();
    const auto voting = std::ranges::count_if(members, &ProtectorProbe::available);
    const bool enough = std::cmp_greater_equal(voting, view.value().cluster().quorum);
    const Result<InstanceStatus> status =
        part == "protector" ? failure(ErrorCode::kNotFound, "no instance") : local_status(layout, part);
    // A pause with a time limit announces it.
    const bool in_maintenance = status && status.value().health.paused && status.value().health.paused_until;
    for (const ProtectorProbe& probe : members) {
        const bool is_down = !probe.answer && !probe.elsewhere && !probe.tls_failed && probe.member != own;
        if (is_down && enough && in_maintenance) {
            findings.note(healthcheck::MachineNames{view.value().cluster()}.label(probe.member) +
                          " is down during the announced maintenance");
        } else if (is_down && enough && has_listed_cause(status, probe.member)) {
            findings.effect(healthcheck::MachineNames{view.value().cluster()}.label(probe.member) + ": " + probe.problem);
        } else {
            report_protector(layout, probe, view.value().cluster(), own, services, findings);
        }
    }
    const std::string text = std::to_string(voting) + " of " + count_text(members.size(), "protector is", "protectors are") +
                             " available, " + std::to_string(view.value().cluster().quorum) + " needed";
    if (enough) return findings.pass(text);
    if (std::ranges::any_of(members, &ProtectorProbe::tls_failed)) {
        return findings.fail(text + "; the state of those with certificate errors is unknown",
                             "renew the certificates listed above");
    }
    const auto needs_no_action = [](const ProtectorProbe& probe) {
        return probe.available() || (probe.answer && probe.answer->state == "rejoining" && !probe.answer->locked_out);
    };
    if (std::ranges::all_of(members, needs_no_action)) {
        findings.note(text + "; signing starts by itself");
        return findings.explain_missing_quorum();
    }
    // A protector that is syncing is only a note, so this may be the first failure.
    if (findings.failure_count() > failures_before) findings.explain_missing_quorum();
    findings.fail_without_quorum(text + ": nothing can be signed",
                                 "wait for the syncing protectors; `holdfast protection status` shows until when");
    findings.explain_missing_quorum();
}

void check_duty_during_switch(const Layout& layout, const std::string& next_step, Findings& findings) {
    for (const std::string_view name : {"primary", "secondary"}) {
        const std::string part{name};
        const Result<InstanceStatus> status = local_status(layout, part);
        if (!status || !status.value().health.on_duty) continue;
        return report_problems(part == "primary" ? part : "second instance", status.value(), findings);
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
                    Findings& findings) {
    if (const Result<InstanceStatus> running = local_status(layout, part); running && running.value().health.keys_removed)
        return report_problems(part, running.value(), findings);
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
    if (!status) return findings.fail("the " + part + " is not running", stopped_part_advice(layout, part, services));
    report_running_instance(layout, part, status.value(), digests, services, findings);
}

}  // namespace holdfast::cli
