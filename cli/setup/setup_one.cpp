// `holdfast setup`: installs and starts a validator client on one machine.
#include <variant>

#include "cli/pair/instance_client.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/alarms/alarm_dialog.hpp"
#include "cli/setup/alarms/alarm_options.hpp"
#include "cli/setup/check/check_deployment.hpp"
#include "cli/setup/check/other_clients.hpp"
#include "cli/setup/earlier_installation.hpp"
#include "cli/setup/first_duty.hpp"
#include "cli/setup/growth/new_protector.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/inputs/setup_differences.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kSetupProgram = "holdfast setup";
constexpr const char* kSetupExamples =
    "Commands:\n"
    "  grow     turn one machine into a pair on three or four machines, without missing a duty\n"
    "  pair     create installation archives for a new pair on three or four machines\n"
    "  install  install an archive created by `grow` or `pair` on this machine\n"
    "  rejoin   rebuild this machine's protector from the others, after its database was lost or restored\n"
    "  renew    renew the certificates that expire within 90 days, on all machines\n"
    "  replace  create the archive for a new machine that replaces a lost one\n"
    "  address  tell this machine the address of a replaced machine\n"
    "  receive  install an archive that `grow --ssh` or `replace --ssh` sends; they run it for you\n"
    "\n"
    "Examples:\n"
    "  sudo holdfast setup                                      prompts for the required options\n"
    "  sudo holdfast setup --yes --keystores validator_keys --password-file password.txt \\\n"
    "    --fee-recipient ADDRESS --slashing-protection-file export.json\n"
    "  holdfast setup --root ~/holdfast --start background      a trial without root\n"
    "\n"
    "After an interruption, run it again to resume. It overwrites nothing: options that differ from an\n"
    "existing installation are an error.\n"
    "\n"
    "Exit codes: 0 attesting (or the start commands were printed), 1 not attesting yet, 2 usage error.\n";

struct SetupOptions {
    SetupTarget target;
    SetupFlags flags;
    Ports ports;
    Duration wait{std::chrono::hours{1}};

    void declare(OptionSet& set) {
        flags.declare(set);
        target.declare(set);
        set.set_common({"beacon-nodes", "attestation-threshold", "keystores", "password-file", "slashing-protection-file",
                        "fee-recipient", "builder", "builder-urls", "notify-file", "ping-url-file", "yes"});
        set.number({.name = "protector-port", .value = "PORT", .help = "loopback port of the protector"}, ports.protector,
                   {1, 65'535});
        set.number({.name = "status-port", .value = "PORT", .help = "loopback port of the status page, health and metrics"},
                   ports.status, {1, 65'535});
        set.duration({.name = "wait", .help = "how long to wait for the first attestation in the chain"}, wait, Duration{},
                     std::chrono::hours{24});
    }
};

// Returns an exit code; kExitDone means that setup continues.
int configure(const SetupOptions& options, OneMachine& machine) {
    const Layout layout = options.target.layout();
    if (const auto allowed = machine.check_may_configure(); !allowed) return complain(kSetupProgram, {allowed.error().message});
    Prompter prompter{!options.target.yes};
    if (!prompter.possible() && !options.target.yes) {
        return complain(kSetupProgram, {"there is no terminal for prompts: give --yes and the required options; see --help"});
    }
    InputCollector collector{options.flags, layout, prompter};
    Result<SetupInputs> inputs = collector.collect();
    if (!collector.problems().empty()) return complain(kSetupProgram, collector.problems());
    if (!inputs) return fail(kSetupProgram, inputs.error().message);
    const Result<std::uint64_t> threshold =
        choose_threshold(inputs.value().beacon_nodes.size(), options.flags.threshold, prompter);
    if (!threshold) return complain(kSetupProgram, {threshold.error().message});
    inputs.value().threshold = threshold.value();
    warn_of_stored_changes(layout, kFirstInstance);
    if (prompter.possible()) {
        const Result<bool> agreed = prompter.agree(
            "Run this on one machine only; `holdfast setup grow` adds a second.\n"
            "Stop every other client that has these keys now: running two gets you slashed. Start validating",
            false);
        if (!agreed) return fail(kSetupProgram, agreed.error().message);
        if (!agreed.value()) return fail(kSetupProgram, "nothing was written");
    }
    if (const auto made = make_folder_at(layout.settings(), Access::kPublic); !made) {
        return fail(kSetupProgram, made.error().message);
    }
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kSetupProgram, lock.error().message);
    const Result<void> done = machine.configure(inputs.value());
    if (!done) return fail(kSetupProgram, done.error().message);
    // After the files are written, so that an interruption here loses no other answer.
    test_given_alarms(inputs.value().alarms);
    const keymanager::AlarmValues alarms = offer_alarms(inputs.value().alarms, prompter);
    if (alarms == inputs.value().alarms) return kExitDone;
    const Result<void> added = add_alarms_to_file(layout.file_of("primary"), alarms);
    return added ? kExitDone : fail(kSetupProgram, added.error().message);
}

bool responds_at(const std::string& socket) {
    InstanceClient client{{socket, "http://localhost", socket, {}}};
    return client.health(std::chrono::seconds{1}).has_value();
}

int go_on_duty(const SetupOptions& options) {
    const Layout layout = options.target.layout();
    Services services{layout, options.target.how()};
    for (const char* part : {"protector", "primary"}) {
        if (const auto started = services.start(part); !started) return fail(kSetupProgram, started.error().message);
    }
    const std::string socket = layout.socket_of(kFirstInstance).string();
    if (services.starting() == StartMethod::kPrint && !responds_at(socket)) {
        print_format(
            "\nReady. Start these two, now and at each boot:\n  %s\n  %s\nThen run this again to see the first "
            "attestation.\n\n%s",
            services.start_instruction("protector").c_str(), services.start_instruction("primary").c_str(),
            next_steps(layout, kFirstInstance).c_str());
        return kExitDone;
    }
    const auto is_alive = [&] {
        return services.starting() == StartMethod::kPrint ? responds_at(socket) : services.runs("primary");
    };
    const auto waited =
        wait_for_first_duty({socket, options.wait, is_alive, [&] { return services.describe_exit("primary"); }});
    if (!waited) return fail(kSetupProgram, waited.error().message);
    const auto view = ProtectorClusterView::open(layout, layout.cluster_file(), kFirstMember);
    if (view) print_format("\n%s", describe_fault_tolerance(view.value().cluster().members.size()).c_str());
    print_text(describe_deployment(layout, kFirstInstance));
    print_format("\n%s", next_steps(layout, kFirstInstance).c_str());
    return kExitDone;
}

}  // namespace

int run_setup_one(const Words& words) {
    SetupOptions options;
    OptionSet set{kSetupProgram, "install and start a validator client on this machine", kSetupExamples};
    options.declare(set);
    Words none;
    if (const auto code = read_words(
            set, {.program = kSetupProgram, .repeatable = {"beacon-nodes", "remote-signer", "remote-signer-keys", "notify"}},
            words, none))
        return *code;
    OneMachine machine{options.target.layout(), options.ports};
    const Services services{options.target.layout(), options.target.how()};
    const bool unchanged = machine.is_configured() && (services.starting() == StartMethod::kPrint ||
                                                       (services.runs("protector") && services.runs("primary")));
    if (machine.is_configured()) {
        const Result<Problems> differences = find_differences(options.flags, options.ports, options.target.layout());
        if (!differences) return fail(kSetupProgram, differences.error().message);
        if (!differences.value().empty()) return complain(kSetupProgram, differences.value());
        print_format("%s already exists and is left unchanged\n", options.target.layout().file_of("primary").c_str());
        if (const auto whole = machine.check_database_exists(); !whole) return fail(kSetupProgram, whole.error().message);
        warn_of(find_other_clients(options.target.layout(), kFirstInstance, options.flags.keys.keystores));
        // Records only ever rise, so importing the same file again changes nothing.
        if (!options.flags.history.empty() && options.flags.history != kNoneValue) {
            const auto imported =
                fill_first_protector(options.target.layout(), kFirstMember, kFirstOperator, options.flags.history);
            if (!imported) return fail(kSetupProgram, "slashing-protection-file: " + imported.error().message);
        }
    } else if (const int code = configure(options, machine); code != kExitDone) {
        return code;
    }
    const int code = go_on_duty(options);
    if (code == kExitDone) print_result(!unchanged);
    return code;
}

}  // namespace holdfast::cli
