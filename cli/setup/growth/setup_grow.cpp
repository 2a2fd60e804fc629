// `holdfast setup grow`: turns one machine into a pair while it attests.

#include "cli/setup/advice.hpp"
#include "cli/setup/growth/growth.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/remote/ssh_growth.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kGrowProgram = "holdfast setup grow";
constexpr const char* kGrowExamples =
    "Examples:\n"
    "  sudo holdfast setup grow --address 10.0.1.1 --secondary 10.0.1.2 --witness 10.0.1.3 --ssh\n"
    "  sudo holdfast setup grow --address 10.0.1.1 --secondary 10.0.1.2 --protector 10.0.1.3 --protector 10.0.1.4\n"
    "\n"
    "Run it on the machine where you ran `holdfast setup`, and leave it running. With --ssh, it installs the other machines;\n"
    "otherwise it prints a command for each. This takes about four epochs, while the validators keep attesting.\n"
    "It continues if its terminal is lost. After an interruption, run it again to resume, however much later. The\n"
    "addresses and the options for ssh are then needed only to correct one.\n";

struct GrowOptions {
    SetupTarget target;
    GrowthPlan plan;
    SshOptions ssh;
    Duration wait{std::chrono::hours{24}};
    bool cancel{false};

    void declare(OptionSet& set) {
        set.text({.name = "address", .value = "HOST", .help = "this machine's address or name, as the others reach it"},
                 plan.hosts.primary);
        set.text({.name = "secondary", .value = "HOST", .help = "address or name of the secondary's machine"},
                 plan.hosts.secondary);
        plan.hosts.declare_protectors(set);
        ssh.declare(set, "secondary-beacon-nodes");
        set.number({.name = "protector-port",
                    .value = "PORT",
                    .help = "port of the new protectors; on one host, it must differ from the first protector's"},
                   plan.protector_port, {1, 65'535});
        set.number({.name = "control-port", .value = "PORT", .help = "control port of the instances"}, plan.control_port,
                   {1, 65'535});
        set.toggle(
            {.name = "cancel", .help = "return to one machine; possible until a third protector has joined", .in_file = false},
            cancel);
        target.declare(set);
        set.duration({.name = "wait", .help = "how long to wait for the other machines"}, wait, Duration{},
                     std::chrono::hours{24 * 30});
    }
};

Result<void> grow(const GrowOptions& options, Growth& growth) {
    const bool corrects = growth.has_begun() && !growth.check_same_machines(options.plan);
    const bool begins = corrects || (!growth.has_begun() && !growth.is_complete());
    if (options.ssh.enabled) {
        HOLDFAST_TRY(const GrowthPlan plan, begins ? Result<GrowthPlan>{options.plan} : growth.stored_plan());
        const auto pack = [&] { return begins ? growth.begin(plan) : growth.restore_archives(); };
        const SshOptions ssh = begins ? options.ssh : with_stored_options(options.ssh, options.target.layout());
        return grow_over_ssh(options.target, ssh, growth, plan, pack, options.wait);
    }
    const std::filesystem::path marker = ssh_growth_marker(options.target.layout());
    std::error_code error;
    if (begins) {
        HOLDFAST_TRY(const std::string table, growth.begin(options.plan));
        if (corrects)
            print_text(
                "The addresses have changed. Where an earlier archive is being installed, interrupt that and install the new "
                "one.\n");
        print_format(
            "%s\nIn any order, on machines that have the package holdfast; holdfast-protector is enough where only a\n"
            "protector runs. Leave this command running: it continues automatically when those machines are ready.\n\n",
            table.c_str());
    } else if (const Result<std::string> table = growth.restore_archives()) {
        print_line(std::filesystem::exists(marker, error) ? "Resuming without --ssh, so install the archives by hand."
                                                          : "Resuming.");
        print_text(
            "The archives now have this machine's present keys and options. Where `holdfast setup install` has not\n"
            "finished, install the new one.\n\n" +
            table.value() + "\n");
    } else if (growth.has_begun()) {
        // The other machines may already have theirs, and duties may depend on finishing.
        print_warning("the archives could not be written again: " + table.error().message);
    } else {
        return table.error();
    }
    std::filesystem::remove(marker, error);
    return growth.has_begun() ? growth.run(options.wait) : success();
}

}  // namespace

int run_setup_grow(const Words& words) {
    GrowOptions options;
    OptionSet set{kGrowProgram, "turn one machine into a pair on three or four machines, without missing a duty",
                  kGrowExamples};
    options.declare(set);
    Words none;
    if (const auto code = read_words(
            set, {.program = kGrowProgram, .repeatable = {"protector", "ssh-to", "secondary-beacon-nodes"}}, words, none))
        return *code;
    const Layout layout = options.target.layout();
    Services services{layout, options.target.how()};
    Growth growth{layout, services};
    Problems problems;
    std::error_code error;
    if (!std::filesystem::exists(layout.file_of("primary"), error)) {
        problems.push_back(layout.file_of("primary").string() + " does not exist: " +
                           (std::filesystem::exists(layout.cluster_file(), error) ? "run this on the primary's machine"
                                                                                  : "run `holdfast setup` first"));
    } else if (services.starting() == StartMethod::kPrint) {
        problems.emplace_back("start: growing restarts the services, which needs systemd or --start background");
    } else if (options.cancel) {
        if (!growth.has_left_files()) {
            problems.emplace_back(growth.is_complete()
                                      ? "cancel: no growth is in progress; the protectors are already those of a pair"
                                      : "cancel: no growth is in progress");
        }
    } else if (!growth.has_begun() && !growth.is_complete()) {
        if (options.plan.hosts.primary.empty())
            problems.emplace_back("address: is required: the address at which the other machines reach this one");
        if (options.plan.hosts.secondary.empty()) problems.emplace_back("secondary: is required");
        options.plan.hosts.check(problems);
    } else if (const auto same = growth.check_same_machines(options.plan); !same) {
        const PairHosts& hosts = options.plan.hosts;
        const bool corrects =
            growth.has_begun() && !hosts.primary.empty() && !hosts.secondary.empty() && hosts.all().size() > 2;
        if (corrects) hosts.check(problems);
        if (!corrects) problems.push_back(same.error().message);
    }
    if (!problems.empty()) return complain(kGrowProgram, problems);
    if (growth.is_complete() && !growth.lacks_secondary() && !std::filesystem::exists(ssh_growth_marker(layout), error)) {
        if (const Result<void> deleted = growth.delete_archives(); !deleted) return fail(kGrowProgram, deleted.error().message);
        print_text("This machine is already part of that pair.\n");
        print_result(false);
        return kExitDone;
    }
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kGrowProgram, lock.error().message);
    const bool only_writes_archives = growth.lacks_secondary() && !options.ssh.enabled;
    if (const auto done = options.cancel ? growth.cancel() : grow(options, growth); !done)
        return fail(kGrowProgram, done.error().message + (growth.has_begun() ? "\n" + growth.describe_unfinished() : ""));
    if (options.cancel) {
        print_text(std::string{"This machine stays alone. On each of the others, "} + kEraseMachineAdvice +
                   ". Delete the archives too.\n");
        print_result(true);
        return kExitDone;
    }
    if (only_writes_archives)
        print_line("This machine's part is complete. There is no failover until the secondary is installed.");
    const auto view = ProtectorClusterView::open(layout, layout.cluster_file(), kFirstMember);
    if (!view) return fail(kGrowProgram, view.error().message);
    print_format(
        "\nDone: a pair, and %zu of %zu protectors must agree.\n"
        "Delete all earlier snapshots and images of this machine: a restored one signs alone, and gets you slashed.\n"
        "Back up %s to a safe place: replacing a machine needs its certificate authority.\n\n%s",
        view.value().cluster().quorum, view.value().cluster().members.size(), layout.cluster_folder().c_str(),
        next_steps(layout, kFirstInstance).c_str());
    print_result(true);
    return kExitDone;
}

}  // namespace holdfast::cli
