#include "cli/setup/remote/ssh_delivery.hpp"

#include <algorithm>
#include <utility>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/remote/receive_protocol.hpp"
#include "cli/setup/remote/ssh_command.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kDeliveredBytesMax = std::size_t{1} << 30U;
constexpr Duration kDeliveryProgressInterval = std::chrono::minutes{2};
constexpr Duration kLocalWorkStopLimit = std::chrono::minutes{2};

void print_local_output(const LocalSetupWork& work, PipedProcess& local) {
    for (const std::string& line : local.exchange()) print_machine_line(work.name, line);
}

void wait_for_safe_stop(const LocalSetupWork& work, PipedProcess& local) {
    for (Duration waited{}; waited < kLocalWorkStopLimit; waited += std::chrono::seconds{1}) {
        print_local_output(work, local);
        if (local.exit_code() || work.may_stop()) return;
        if (waited == Duration{}) print_machine_line(work.name, "Stopping after the current restart");
        pause_for(std::chrono::seconds{1});
    }
}

}  // namespace

void SshOptions::declare(OptionSet& set, const char* name_for_nodes) {
    nodes_option = name_for_nodes;
    set.toggle({.name = "ssh", .help = "deliver, install and delete the archives over your own ssh"}, enabled);
    set.list({.name = "ssh-to",
              .value = "MACHINE=DEST",
              .help = "with --ssh: where to log in, as [USER@]HOST or ssh://[USER@]HOST:PORT; repeat it for each machine",
              .standard = "the machine's address"},
             destinations);
    set.list({.name = name_for_nodes,
              .value = "URL,URL",
              .help = "with --ssh: beacon nodes of the new instance, as its machine reaches them",
              .standard = "those found on that machine"},
             beacon_nodes);
    declare_threshold(set, threshold);
    set.check_with([this](Problems& problems) {
        if (!enabled && (!destinations.empty() || !beacon_nodes.empty() || threshold > 0))
            problems.push_back("ssh: is required with --ssh-to, --" + nodes_option + " and --attestation-threshold");
        for (const std::string& entry : destinations) {
            if (!entry.starts_with('-') && is_ssh_destination(entry.substr(entry.find('=') + 1))) continue;
            problems.push_back("ssh-to: '" + entry + "' is not MACHINE=[USER@]HOST or MACHINE=ssh://[USER@]HOST:PORT; " +
                               "put other settings in ~/.ssh/config");
        }
    });
}

Result<std::vector<std::string>> SshOptions::destinations_of(const std::vector<SetupBundle>& machines) const {
    std::vector<std::string> chosen;
    std::string names;
    std::size_t used = 0;
    for (const SetupBundle& machine : machines) {
        const auto given = std::ranges::find_if(destinations, [&](const std::string& entry) {
            return entry.starts_with(machine.name() + "=") || entry.starts_with(machine.plan.protector + "=") ||
                   (machines.size() == 1 && !entry.contains('='));
        });
        if (given != destinations.end()) ++used;
        chosen.push_back(given == destinations.end() ? machine.host : given->substr(given->find('=') + 1));
        names += (names.empty() ? "" : " or ") + machine.name();
    }
    if (used == destinations.size()) return chosen;
    return failure(ErrorCode::kInvalidArgument, "ssh-to: give MACHINE=DEST at most once per machine; MACHINE is " + names);
}

std::string describe_time_left(int waits_left, Duration waited, const protection::ChainIdentity& chain) {
    constexpr std::uint64_t kRejoinSlotsMin = 37;  // with short epochs, the floor for blocks passes last
    constexpr Duration kRestarts = std::chrono::minutes{1};
    const Duration rejoin =
        chain.slot_duration * static_cast<Duration::rep>(std::max(2 * chain.slots_per_epoch, kRejoinSlotsMin));
    const Duration current = waits_left > 0 ? rejoin : Duration{};
    const Duration left = waits_left * rejoin - std::min(waited, current) + kRestarts;
    const std::string minutes = std::to_string(std::chrono::round<std::chrono::minutes>(left).count()) + " min left";
    const bool is_late = waited > current + kRestarts;
    return is_late ? "this step takes longer than usual; at least " + minutes : "about " + minutes;
}

Result<std::string> SshDelivery::check_fields(const SetupBundle& machine) const {
    HOLDFAST_TRY(const std::string authority, read_file((layout_.settings() / "ca.pem").string(), kDeliveredBytesMax));
    std::string fields =
        sender_field("ca", authority) + sender_field("protector", machine.plan.protector) + sender_field("host", machine.host);
    for (const protection::ClusterMember& member : cluster_.members) {
        if (member.name != machine.plan.protector) fields += sender_field("other-host", net::host_of(member.url));
    }
    if (machine.plan.instance.empty()) return fields;
    for (const std::string& url : options_.beacon_nodes) fields += sender_field("beacon-node", url);
    return fields + sender_field("instance", machine.plan.instance) + sender_field("nodes-option", options_.nodes_option) +
           sender_field("chain", to_hex(cluster_.chain.genesis_validators_root));
}

Result<void> SshDelivery::check_last_machine(const Prompter& prompter) {
    RemoteMachine& machine = machines_.back();
    HOLDFAST_TRY(machine.connect(prompter));
    for (const RemoteMachine& other : machines_) {
        if (&other == &machine || other.reported("checked") != machine.reported("checked")) continue;
        return failure(ErrorCode::kInvalidArgument,
                       "ssh reaches the same machine for " + other.name() + " and " + machine.name() + "; correct --ssh-to");
    }
    std::uint64_t threshold = machine.reported("has-instance") ? options_.threshold : 0;
    if (const Result<std::uint64_t> nodes = parse_decimal(machine.reported("beacon-nodes").value_or(""))) {
        HOLDFAST_TRY(threshold, choose_threshold(nodes.value(), options_.threshold, prompter));
    }
    if (threshold > 0) machine.add_field("threshold", std::to_string(threshold));
    print_machine_line(machine.name(), "Ready to install");
    return success();
}

Result<void> SshDelivery::connect(const std::vector<SetupBundle>& machines, const Prompter& prompter) {
    HOLDFAST_TRY(const std::vector<std::string> destinations, options_.destinations_of(machines));
    std::string problems;
    for (std::size_t i = 0; i < machines.size(); ++i) {
        HOLDFAST_TRY(std::string fields, check_fields(machines[i]));
        const char* package = machines[i].plan.instance.empty() ? "holdfast-protector" : "holdfast";
        machines_.emplace_back(RemoteMachine::Target{machines[i].name(), destinations[i], package, std::move(fields)});
        if (const Result<void> checked = check_last_machine(prompter); !checked) problems += "\n  " + checked.error().message;
    }
    if (problems.empty()) return success();
    return failure(ErrorCode::kRefused, "not every machine is ready, so nothing was changed:" + problems);
}

Result<void> SshDelivery::load_archives(const fs::path& folder, const std::function<Result<void>()>& pack) {
    const DeferredInterrupt deferred;
    Result<void> loaded = pack();
    for (RemoteMachine& machine : machines_) {
        const std::string stem = (folder / machine.name()).string();
        const Result<std::string> archive = read_file(stem + ".tar.gz", kDeliveredBytesMax);
        if (archive) machine.add_field("archive", archive.value());
        if (loaded && !archive) loaded = archive.error();
        for (const char* extension : {"", ".tar.gz.new", ".tar.gz"}) {
            std::error_code error;
            fs::remove_all(stem + extension, error);
            if (error) loaded = failure(ErrorCode::kIo, "cannot delete " + stem + extension + ": " + error.message());
        }
    }
    HOLDFAST_TRY(DeferredInterrupt::check());
    return loaded;
}

Result<void> SshDelivery::follow(const LocalSetupWork& work, PipedProcess& local) {
    WallTime wait_began;
    WallTime next_progress;
    for (int waits_left = -1;; pause_for(kRemotePollInterval)) {
        HOLDFAST_TRY(DeferredInterrupt::check());
        print_local_output(work, local);
        if (local.exit_code().value_or(0) != 0)
            return failure(ErrorCode::kUnavailable, "stopped after the error that the " + work.name + " reported above");
        std::string states = work.name + (local.exit_code() ? " done" : " working");
        for (RemoteMachine& machine : machines_) {
            HOLDFAST_TRY(machine.advance());
            states += ", " + machine.name() + " " + machine.state_text();
        }
        if (local.exit_code() && std::ranges::all_of(machines_, &RemoteMachine::is_installed)) return success();
        const WallTime now = wall_now();
        if (const int left = local.exit_code() ? 0 : work.waits_left(); std::exchange(waits_left, left) != left)
            wait_began = next_progress = now;
        if (now < next_progress) continue;
        next_progress = now + kDeliveryProgressInterval;
        print_line("Progress: " + states + "; " + describe_time_left(waits_left, now - wait_began, cluster_.chain));
    }
}

Result<void> SshDelivery::install(const LocalSetupWork& work) {
    const DeferredInterrupt deferred;
    const auto run_work = [&work] {
        const Result<void> done = work.run();
        return done ? kExitDone : fail("error", done.error().message);
    };
    HOLDFAST_TRY(auto local, PipedProcess::call(run_work));
    const Result<void> installed = follow(work, *local);
    wait_for_safe_stop(work, *local);
    local.reset();
    for (RemoteMachine& machine : machines_) machine.disconnect();
    if (installed) return success();
    return failure(installed.error().code, installed.error().message + "\nTo continue, " + work.how_to_resume);
}

}  // namespace holdfast::cli
