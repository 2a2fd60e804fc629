// `holdfast check`: checks this machine's files against the running protectors and beacon nodes.

#include "cli/ask.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/pair/status_text.hpp"
#include "cli/protection/signing_instances.hpp"
#include "cli/setup/check/check_deployment.hpp"
#include "cli/setup/check/check_deposits.hpp"
#include "cli/setup/check/check_files.hpp"
#include "cli/setup/check/check_running.hpp"
#include "cli/setup/check/other_clients.hpp"
#include "cli/setup/growth/growth.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/maintenance/pending_replacement.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/shell_word.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kCheckProgram = "holdfast check";
constexpr const char* kUnfinishedGrowth = "The growth is not finished: there is no failover yet.";

std::vector<std::string> parts_here(const Layout& layout) {
    std::vector<std::string> parts;
    std::error_code error;
    for (const char* part : {"protector", "primary", "secondary"}) {
        if (fs::exists(layout.file_of(part), error)) parts.emplace_back(part);
    }
    return parts;
}

// As after an installation that the operator has finished by hand.
bool runs_instance(const std::vector<std::string>& parts, const Services& services) {
    return parts.back() != "protector" && services.runs(parts.back());
}

std::string next_growth_step(const Layout& layout) {
    std::error_code error;
    std::string install = ", and install each archive in " + (layout.cluster_folder() / "archives").string() +
                          " on its machine, unless that is done";
    if (fs::exists(ssh_growth_marker(layout), error)) install.clear();
    if (MachineLock::is_held(layout)) return "leave it running" + install;
    return "it was interrupted: resume it with " + resume_growth_command(layout) + install;
}

void check_machine(const Layout& layout, const std::vector<std::string>& parts, StartMethod starting, bool test_notifications,
                   Findings& findings) {
    const bool has_protector = parts.front() == "protector";
    const std::string own = has_protector ? value_in(layout.file_of("protector"), "node-id") : "";
    Services services{layout, starting};
    check_secrets(layout, findings);
    check_leftover_secrets(layout, findings);
    check_certificates(layout, wall_now(), findings);
    for (const OtherClient& client : find_other_clients(layout, parts.back())) findings.note(client.warning, client.remedy);
    if (parts.back() != "protector") check_deposits(layout, parts.back(), findings);
    std::error_code error;
    const Growth growth{layout, services};
    // Whatever else is wrong here follows from it, and its usual remedy would not fit.
    const std::string advice = how_to_finish_installation(layout);
    if (!advice.empty() && !MachineLock::is_held(layout) && !runs_instance(parts, services))
        return findings.fail("the installation of this machine is unfinished", advice);
    if (growth.lacks_secondary() && !MachineLock::is_held(layout))
        findings.fail("the growth is unfinished", growth.describe_unfinished());
    if (growth.has_begun()) {
        const std::string next_step = next_growth_step(layout);
        findings.note("`holdfast setup grow` is in progress", next_step);
        findings.set_summary(kUnfinishedGrowth);
        if (!MachineLock::is_held(layout)) findings.fail("the growth is unfinished", growth.describe_unfinished());
        check_links(layout, own, growth.has_changed_cluster() ? GrowthStage::kAfterChange : GrowthStage::kBeforeChange,
                    findings);
        // During a growth, a secondary on this machine is the temporary standby.
        if (parts.back() == "secondary") return check_duty_during_switch(layout, next_step, findings);
    } else if (fs::exists(layout.settings() / kFirstClusterFile, error)) {
        findings.note(
            "`holdfast setup grow` is in progress",
            "keep it running on the primary's machine and `holdfast setup install` here; rerun either if it has ended. The "
            "lines below concern this machine's new cluster; run `holdfast status` on the primary's machine to see its duties");
        findings.set_summary(kUnfinishedGrowth);
        check_links(layout, own, GrowthStage::kNone, findings);
    } else if (has_protector) {
        check_links(layout, own, GrowthStage::kNone, findings);
    }
    for (const std::string& part : parts) {
        if (services.runs_only_until_reboot(part))
            findings.fail("the " + part + " will not start after a reboot", services.start_instruction(part));
    }
    if (has_protector) check_protector_configuration(layout, services, findings);
    // Check the instance's cluster, because the instance needs the approvals. During a growth its protector uses another file.
    const std::vector<page::Problem> probed =
        check_members(layout, parts.back(), own.empty() ? parts.front() : own, own, services, findings);
    for (const std::string& part : parts) {
        if (part == "protector") continue;
        check_instance(layout, part, services, test_notifications, probed, findings);
        check_deployment(layout, part, findings);
    }
}

// The first lines of `holdfast status`. Empty on a witness.
std::string verdict_text(const Layout& layout, const std::vector<std::string>& parts) {
    std::vector<SeenInstance> instances;
    for (const std::string& part : parts) {
        if (part == "protector") continue;
        if (Result<InstanceStatus> status = local_status(layout, part))
            instances.emplace_back().status = std::move(status).value();
    }
    if (parts.back() == "protector") return {};
    if (instances.empty()) return describe(find_signing_instances(layout.cluster_file().string())) + "\n";
    Screen screen;
    show_verdict(screen, instances, wall_now());
    return screen.text(false) + "\n";
}

// An instance without a configuration file, as in a container, is checked by its own list of problems.
int check_running_instance(const LocalInstance& instance) {
    Result<InstanceStatus> status = fetch_status(instance.address);
    if (!status) return fail(kCheckProgram, status.error().message);
    Findings findings;
    report_all_problems(instance.part, status.value(), findings);
    std::vector<SeenInstance> instances(1);
    instances.front().status = std::move(status).value();
    Screen screen;
    show_verdict(screen, instances, wall_now());
    print_text(screen.text(false) + "\n" + findings.text());
    return findings.failure_count() == 0 ? kExitDone : kExitFailed;
}

}  // namespace

int run_check(const Words& words) {
    SetupTarget target;
    OptionSet set{kCheckProgram, "find problems on this machine and suggest fixes",
                  "Example:\n  sudo holdfast check\n"
                  "\nThis command changes nothing. It decrypts the keystores, which takes a while with many keys.\n"
                  "\nExit codes: 0 no problems, 1 problems were found, 2 usage error.\n"};
    target.declare_for_check(set);
    bool test_notifications = false;
    set.toggle(
        {.name = "test-notifications", .help = "send a test notification to each URL of the option `notify`", .in_file = false},
        test_notifications);
    Words none;
    if (const auto code = read_words(set, {.program = kCheckProgram}, words, none)) return *code;
    const Layout layout = target.layout();
    const std::vector<std::string> parts = parts_here(layout);
    if (parts.empty()) {
        if (const std::string advice = how_to_finish_installation(layout); !advice.empty())
            return fail(kCheckProgram, "the installation of this machine is unfinished: " + advice);
        if (const Result<LocalInstance> running = LocalInstance::locate(layout.settings())) {
            if (!test_notifications) return check_running_instance(running.value());
            return complain(kCheckProgram,
                            {"test-notifications: needs a configuration file; run holdfast-" + running.value().part +
                             " --check --test-notifications with the instance's arguments"});
        }
        return fail(kCheckProgram, "neither a protector nor an instance is set up in " + layout.settings().string() +
                                       "; run `holdfast setup` first");
    }
    Findings findings;
    check_replacements(layout, findings);
    check_machine(layout, parts, target.how(), test_notifications, findings);
    if (test_notifications && parts.back() == "protector")
        findings.note("no test notification was sent, because only instances send any", "run this command on their machines");
    print_text(verdict_text(layout, parts) + findings.text());
    return findings.failure_count() == 0 ? kExitDone : kExitFailed;
}

}  // namespace holdfast::cli
