// `holdfast setup replace`: creates the archive for a new machine that takes a lost machine's place.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <variant>

#include "cli/ask.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/alarms/alarm_options.hpp"
#include "cli/setup/growth/growth.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/derived_options.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/maintenance/replacement_keys.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/remote/ssh_growth.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kReplaceProgram = "holdfast setup replace";

// The new instance gets the options of the surviving one.
Result<void> plan_instance(const LocalInstance& survivor, SetupBundle& bundle) {
    const std::string control = option_text(survivor.options, "control-listen");
    if (survivor.part == bundle.plan.instance || control.empty()) {
        return failure(ErrorCode::kRefused, "run this on the machine of the other instance, which has the keys");
    }
    const std::uint64_t port = net::port_of("https://" + control);
    bundle.plan.operator_name = kFirstOperator;
    bundle.plan.control_listen = listen_text(bundle.host, port);
    bundle.options = options_for_secondary(with_stored_alarms(survivor.options));
    bundle.plan.fee_recipient = option_text(survivor.options, "fee-recipient");
    for (const char* name : {"fee-recipient", "primary", "failback", "accept-drift"}) bundle.options.erase(name);
    return success();
}

struct ReplaceOptions {
    SetupTarget target;
    std::string folder;
    std::string address;
    SshOptions ssh;
};

// What the new machine keeps from an interrupted `setup replace --ssh`.
struct InstalledParts {
    bool certificates{false};
    bool pairing_key{false};
};

// These depend on the machine, so the survivor's values may be wrong for the new one.
std::string describe_not_inherited(const LocalInstance& survivor, const SetupBundle& bundle, bool over_ssh) {
    constexpr std::array<std::string_view, 11> kWrittenBySetup{
        "beacon-nodes",   "keystores",      "cluster",          "data-dir",  "primary",      "fee-recipient",
        "control-listen", "control-socket", "expect-secondary", "passwords", "password-file"};
    std::string text =
        "\nThe new " + bundle.plan.instance + " does NOT inherit these settings of the " + survivor.part + ":\n  beacon-nodes:";
    for (const std::string& url : option_list(survivor.options, "beacon-nodes")) text += " " + net::origin(url);
    text += "\n";
    for (const auto& [name, value] : survivor.options) {
        if (bundle.options.contains(name) || std::ranges::find(kWrittenBySetup, name) != kWrittenBySetup.end()) continue;
        // `holdfast set` has turned it off.
        if (std::ranges::find(keymanager::kAlarmOptions, name) != keymanager::kAlarmOptions.end()) continue;
        const bool shown = name.ends_with("listen") || value.form == OptionValue::Form::kBare;
        text += "  " + name + (shown ? ": " + option_text(survivor.options, name) : "") + "\n";
    }
    text +=
        over_ssh
            ? "It uses the nodes of --beacon-nodes, or else those on its machine; `holdfast set` changes them.\n"
            : "Give `setup install` all its beacon nodes with --beacon-nodes; otherwise it uses only those on its machine.\n";
    return text + "Add other options, also those that only the lost machine had, to its " + bundle.plan.instance +
           ".toml.\n"
           "Check the keys and fee recipients with `holdfast keys list`: changes that never reached this machine are lost.\n";
}

// All pairs on one chain have the same cluster id, so the CA is compared too.
Result<void> check_backup(const Layout& layout, const ClusterFolder& folder, const protection::Cluster& current) {
    constexpr std::size_t kAuthorityBytesMax = 1U << 20U;
    const Result<protection::Cluster> cluster = folder.cluster();
    if (!cluster) {
        return failure(ErrorCode::kNotFound, cluster.error().message +
                                                 "; give your backup of the cluster folder with --dir. If you have none, see "
                                                 "\"Without the cluster folder\" in docs/operate/recovery.md");
    }
    HOLDFAST_TRY(const Credential authority, folder.authority());
    HOLDFAST_TRY(const std::string trusted, read_file((layout.settings() / "ca.pem").string(), kAuthorityBytesMax));
    HOLDFAST_TRY(const bool is_trusted, is_signed_by(authority.certificate, trusted));
    if (is_trusted && cluster.value().id() == current.id() && current.members.size() >= 3) return success();
    return failure(ErrorCode::kRefused,
                   folder.path().string() + " is not the current cluster folder of a pair on this machine");
}

// Issuing a certificate writes to the cluster folder, so a backup on a read-only medium is copied first.
Result<ClusterFolder> writable_folder(const ClusterFolder& backup, const fs::path& copy) {
    if (::access(backup.path().c_str(), W_OK) == 0) return backup;
    HOLDFAST_TRY(make_folder_at(copy, Access::kPrivate));
    std::error_code error;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator{backup.path()}) {
        const fs::path target = copy / entry.path().lexically_relative(backup.path());
        if (entry.is_directory()) fs::create_directory(target, error);
        if (entry.is_regular_file()) fs::copy_file(entry.path(), target, error);
        if (error) return failure(ErrorCode::kIo, "cannot create " + target.string() + ": " + error.message());
    }
    return ClusterFolder{copy};
}

std::string describe_old_machine(const SetupBundle& bundle) {
    std::string text = "\nOnce the new machine runs, the others refuse the old one's ";
    text += bundle.plan.instance.empty() ? "protector key" : "protector and instance keys";
    text += ", unless they run 0.3.0 or earlier.\nErase the old machine's disk.";
    if (!bundle.plan.instance.empty()) {
        text +=
            " It holds your validator keys, their passwords, and the admin certificate, which stays valid.\n"
            "The machine on which you ran setup also holds the CA's key.";
    }
    return text +
           "\nIf you cannot erase it, replace the CA with `holdfast cluster new-ca --dir CLUSTER_FOLDER`, which prints the "
           "steps.\n"
           "See \"Replace a machine\" in docs/operate/recovery.md.\n";
}

Result<void> pack_replacement(const Layout& layout, const ClusterFolder& folder, const protection::Cluster& cluster,
                              const LocalInstance& survivor, SetupBundle bundle, InstalledParts installed = {}) {
    HOLDFAST_TRY(folder.write_cluster(cluster));
    signing::KeystoreLoad keys;
    const keymanager::PairingKey pairing_key = keymanager::PairingKey::generate();
    if (!bundle.plan.instance.empty()) {
        const std::string primary_host = net::host_of(cluster.members.front().url);
        if (bundle.plan.instance == kSecondInstance)
            bundle.plan.primary = https_url(primary_host, net::port_of("https://" + bundle.plan.control_listen));
        HOLDFAST_TRY(keys, open_folder_keys(survivor.options));
        bundle.keys = &keys;
    }
    if (!bundle.plan.instance.empty() && !installed.pairing_key) {
        // The new instance gets the added keys and the stored settings through key sync.
        bundle.pairing_key = &pairing_key;
        const fs::path store = fs::path{option_text(survivor.options, "data-dir")} / keymanager::kStoreFolder;
        HOLDFAST_TRY(keymanager::approve_pairing_key(store, pairing_key.public_key()));
    }
    HOLDFAST_TRY(installed.certificates
                     ? folder.refresh(bundle.plan.protector)
                     : issue_replacements(folder, certificates_in_use(layout, cluster, survivor.part), bundle));
    const std::string name = bundle.name() + ".tar.gz";
    std::error_code ignored;
    fs::remove(layout.archives() / name, ignored);
    HOLDFAST_TRY(const fs::path archive, pack_bundle(folder, layout.archives(), bundle));
    // A growth that has ended without this machine must not install the old one again.
    fs::remove(ssh_growth_marker(layout), ignored);
    // Release 2644558 wrote the archive here, where scripts may expect it.
    fs::create_directory(folder.path() / "archives", ignored);
    fs::remove(folder.path() / "archives" / name, ignored);
    fs::create_symlink(archive, folder.path() / "archives" / name, ignored);
    return success();
}

std::string describe_address_steps(const protection::Cluster& cluster, const SetupBundle& bundle) {
    std::string text =
        "\nAfter the installation, run this on each other machine, one at a time and in this order.\nUntil then, they do not "
        "use the new machine, and another failure stops all duties:\n";
    for (const protection::ClusterMember& member : cluster.members) {
        if (member.name == bundle.plan.protector) continue;
        text += "  " + net::host_of(member.url) + ":  sudo holdfast setup address " + bundle.name() + " " + bundle.host + "\n";
    }
    return text;
}

Result<void> check_machine_is_gone(const ProtectorClusterView& view, const std::string& protector) {
    const std::vector<ProtectorProbe> members = view.query();
    if (!std::ranges::find(members, protector, &ProtectorProbe::member)->answer) return success();
    return failure(ErrorCode::kRefused,
                   "the protector at " + net::host_of(view.cluster().member(protector)->url) +
                       " still responds. Shut that machine down for good first, or run `holdfast setup rejoin` on it");
}

// The secondary opens the connection for key sync, which the new primary needs before it may take duty.
Result<void> follow_moved_primary(const ReplaceOptions& options, const protection::Cluster& cluster,
                                  const SetupBundle& bundle) {
    if (options.address.empty() || bundle.plan.instance != kFirstInstance) return success();
    const Layout layout = options.target.layout();
    Services services{layout, options.target.how()};
    HOLDFAST_TRY(store_address(layout, cluster, bundle));
    return restart_instance(layout, services, kSecondInstance, std::chrono::hours{1});
}

// `marker` holds the certificate that the latest unfinished run has sent, which tells the new machine from the old one.
Result<InstalledParts> find_installed_parts(const RemoteMachine& machine, const fs::path& marker) {
    const std::optional<std::string> certificate = machine.reported("has-protector");
    if (!certificate) return InstalledParts{};
    Result<std::string> sent = read_file(marker.string(), 2 * certificate->size());
    if (sent) std::erase(sent.value(), '\n');
    if (sent && sent.value() == *certificate) return InstalledParts{true, machine.reported("has-instance").has_value()};
    return failure(
        ErrorCode::kRefused,
        "that machine is already installed as the " + machine.name() +
            ", so nothing was changed. Check the destination; after a lost database, run `holdfast setup rejoin` there");
}

Result<void> replace_over_ssh(const ReplaceOptions& options, const ClusterFolder& backup, const fs::path& copy,
                              const protection::Cluster& cluster, const LocalInstance& survivor, const SetupBundle& bundle) {
    const Layout layout = options.target.layout();
    const std::string& protector = bundle.plan.protector;
    const fs::path marker = layout.settings() / ("ssh-replace-" + protector + ".pending");
    HOLDFAST_TRY(const auto lock, MachineLock::take(layout));
    HOLDFAST_TRY(ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), survivor.part));
    SshDelivery delivery{options.ssh, layout, cluster};
    HOLDFAST_TRY(delivery.connect({bundle}, Prompter{!options.target.yes}));
    HOLDFAST_TRY(const InstalledParts installed, find_installed_parts(delivery.machines().front(), marker));
    if (!installed.certificates) {
        HOLDFAST_TRY(check_machine_is_gone(view, protector));
    }
    std::error_code ignored;
    const auto pack = [&]() -> Result<void> {
        HOLDFAST_TRY(const ClusterFolder folder, writable_folder(backup, copy));
        HOLDFAST_TRY(pack_replacement(layout, folder, cluster, survivor, bundle, installed));
        HOLDFAST_TRY(const std::string certificate, folder.issued(protector));
        fs::remove(folder.path() / "archives" / (bundle.name() + ".tar.gz"), ignored);
        fs::remove_all(copy, ignored);
        return installed.certificates ? success() : write_private_file(marker.string(), certificate);
    };
    HOLDFAST_TRY(delivery.load_archives(layout.archives(), pack));
    if (!installed.certificates) {
        HOLDFAST_TRY(follow_moved_primary(options, cluster, bundle));
    }
    view.use_addresses_of(cluster);
    const auto wait_for_protector = [&] { return view.wait_until_available(1, std::chrono::hours{24}, protector); };
    HOLDFAST_TRY(delivery.install({survivor.part, wait_for_protector, [] { return 1; }, [] { return true; }}));
    fs::remove(marker, ignored);
    return success();
}

Result<std::string> make_replacement(const ReplaceOptions& options, const std::string& name, const fs::path& copy) {
    const Layout layout = options.target.layout();
    const ClusterFolder backup{options.folder.empty() ? layout.cluster_folder() : fs::path{options.folder}};
    HOLDFAST_TRY(const LocalInstance survivor, LocalInstance::find(layout.settings()));
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), survivor.part));
    HOLDFAST_TRY(check_backup(layout, backup, view.cluster()));
    HOLDFAST_TRY(SetupBundle bundle, find_machine(view.cluster(), name));
    protection::Cluster cluster = view.cluster();
    const bool moves = !options.address.empty();
    if (moves) {
        HOLDFAST_TRY(cluster, with_address(cluster, bundle, options.address));
        bundle.host = options.address;
    }
    if (!bundle.plan.instance.empty()) {
        HOLDFAST_TRY(plan_instance(survivor, bundle));
    }
    const std::string advice =
        describe_old_machine(bundle) +
        (bundle.plan.instance.empty() ? "" : describe_not_inherited(survivor, bundle, options.ssh.enabled)) +
        (moves ? describe_address_steps(cluster, bundle) : "");
    if (options.ssh.enabled) {
        HOLDFAST_TRY(replace_over_ssh(options, backup, copy, cluster, survivor, bundle));
        return "\nThe new " + bundle.name() + " is installed, and the old one must never run again.\n" + advice;
    }
    HOLDFAST_TRY(check_machine_is_gone(view, bundle.plan.protector));
    HOLDFAST_TRY(const ClusterFolder folder, writable_folder(backup, copy));
    HOLDFAST_TRY(pack_replacement(layout, folder, cluster, survivor, bundle));
    HOLDFAST_TRY(follow_moved_primary(options, cluster, bundle));
    return bundle_table(layout.archives(), {bundle}) + "\n" + copy_commands(layout.archives(), {bundle}, ::geteuid() == 0) +
           "\nThe new machine needs the address " + bundle.host +
           ", and the old one must never run again. Delete the archive afterwards.\n" + advice;
}

// All machines of the growth need their archives again.
Result<void> replace_and_grow_over_ssh(ReplaceOptions options, Growth& growth, const protection::Cluster& last,
                                       const std::string& name) {
    HOLDFAST_TRY(const SetupBundle machine, find_machine(last, name));
    HOLDFAST_TRY(const protection::Cluster cluster,
                 with_address(last, machine, options.address.empty() ? machine.host : options.address));
    for (std::string& destination : options.ssh.destinations) {
        if (destination.find('=') == std::string::npos) destination.insert(0, name + "=");
    }
    const auto pack = [&] { return growth.replace(name, options.address); };
    const GrowthPlan plan{.hosts = pair_hosts_of(cluster), .replaced = machine.plan.protector};
    HOLDFAST_TRY(grow_over_ssh(options.target, options.ssh, growth, plan, pack, std::chrono::hours{24}));
    print_text("\nThe growth is complete; see \"Finish\" in docs/start/setup.md.\n" + describe_old_machine(machine));
    print_result(true);
    return success();
}

// Returns the exit code, or nothing if this machine is in no growth, or no longer.
std::optional<int> replace_during_growth(const ReplaceOptions& options, const std::string& name) {
    const Layout layout = options.target.layout();
    Services services{layout, options.target.how()};
    Growth growth{layout, services};
    if (!growth.has_begun()) return std::nullopt;
    if (services.starting() == StartMethod::kPrint)
        return complain(kReplaceProgram, {"start: growing restarts the services, which needs systemd or --start background"});
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kReplaceProgram, lock.error().message + ". Interrupt `holdfast setup grow` first");
    if (const Result<void> recovered = growth.recover(); !recovered) return fail(kReplaceProgram, recovered.error().message);
    const auto last = ProtectorClusterView::open(layout, layout.settings() / kLastClusterFile, kFirstMember);
    if (options.ssh.enabled && last && !growth.must_finish_first(last.value())) {
        const Result<void> done = replace_and_grow_over_ssh(options, growth, last.value().cluster(), name);
        return done ? kExitDone : fail(kReplaceProgram, done.error().message);
    }
    const Result<std::string> made = growth.replace(name, options.address);
    if (!made) return fail(kReplaceProgram, made.error().message);
    if (!growth.has_begun()) return std::nullopt;
    print_text(made.value() + "\nResume the growth with `sudo holdfast setup grow`, and install the archive of the " + name +
               ".\nAny machine that you have erased needs its archive again.\n" +
               (options.address.empty()
                    ? ""
                    : "On the other machines, interrupt `holdfast setup install` and install their new archives.\n") +
               "The old machine's protector and instance keys will be refused. Erase its disk.\n");
    print_result(true);
    return kExitDone;
}

}  // namespace

int run_setup_replace(const Words& words) {
    ReplaceOptions options;
    OptionSet set{
        kReplaceProgram, "create the archive for a new machine that replaces a lost one",
        "Examples:\n  sudo holdfast setup replace witness --ssh\n  sudo holdfast setup replace primary --dir /mnt/usb/cluster\n"
        "\nMACHINE is primary, secondary, witness or a protector's name. Run it on the machine of a surviving instance.\n"};
    set.text({.name = "dir",
              .value = "DIR",
              .help = "cluster folder, which has the certificate authority",
              .standard = "/etc/holdfast/cluster"},
             options.folder);
    set.text(
        {.name = "address", .value = "HOST", .help = "address or name of the new machine", .standard = "that of the lost one"},
        options.address);
    options.ssh.declare(set, "beacon-nodes");
    options.target.declare_for_change(set);
    Words operands;
    const Form form{.program = kReplaceProgram,
                    .repeatable = {"ssh-to", "beacon-nodes"},
                    .operands = "one MACHINE",
                    .operands_min = 1,
                    .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    if (const auto code = replace_during_growth(options, operands.front())) return *code;
    const fs::path copy = options.target.layout().settings() / ".cluster-copy";
    fs::remove_all(copy);
    const Result<std::string> made = make_replacement(options, operands.front(), copy);
    fs::remove_all(copy);
    if (!made) return fail(kReplaceProgram, made.error().message);
    print_text(made.value());
    print_result(true);
    return kExitDone;
}

}  // namespace holdfast::cli
