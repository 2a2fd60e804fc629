// `holdfast setup replace`: creates the archive for a new machine that takes a lost machine's place.
#include <unistd.h>

#include <algorithm>
#include <array>
#include <set>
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
#include "cli/setup/maintenance/pending_replacement.hpp"
#include "cli/setup/maintenance/replacement_cancel.hpp"
#include "cli/setup/maintenance/replacement_keys.hpp"
#include "cli/setup/maintenance/replacement_state.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/remote/ssh_growth.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/unfinished_setup.hpp"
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
    bool cancel{false};
};

// What the new machine keeps from an interrupted installation.
struct InstalledParts {
    bool certificates{false};
    bool pairing_key{false};
};

// These depend on the machine, so the survivor's values may be wrong for the new one.
std::string describe_not_inherited(const LocalInstance& survivor, const SetupBundle& bundle, bool over_ssh) {
    constexpr std::array<std::string_view, 14> kWrittenBySetup{"first-pairing-secret-file",
                                                               "beacon-nodes",
                                                               "keystores",
                                                               "cluster",
                                                               "data-dir",
                                                               "primary",
                                                               "fee-recipient",
                                                               "control-listen",
                                                               "control-socket",
                                                               "expect-secondary",
                                                               "passwords",
                                                               "password-file",
                                                               "proposer-settings",
                                                               "fee-recipient-file"};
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
    text += ".\nErase the old machine's disk.";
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

// The record lists a key before anything that holds it exists, and the old certificates before they are overwritten.
Result<void> pack_replacement(const Layout& layout, const ClusterFolder& folder, const protection::Cluster& cluster,
                              const LocalInstance& survivor, SetupBundle bundle, PendingReplacement& pending,
                              InstalledParts installed) {
    const std::string& protector = bundle.plan.protector;
    signing::KeystoreLoad keys;
    const keymanager::PairingKey pairing_key = keymanager::PairingKey::generate();
    if (!bundle.plan.instance.empty()) {
        const std::string primary_host = net::host_of(cluster.members.front().url);
        if (bundle.plan.instance == kSecondInstance)
            bundle.plan.primary = https_url(primary_host, net::port_of("https://" + bundle.plan.control_listen));
        HOLDFAST_TRY(keys, open_folder_keys(survivor.options));
        bundle.keys = &keys;
        if (!installed.pairing_key) bundle.pairing_key = &pairing_key;
    }
    if (bundle.pairing_key != nullptr) pending.pairing_keys.insert(pending.pairing_keys.begin(), pairing_key.public_key());
    HOLDFAST_TRY(pending.save(layout, protector));
    HOLDFAST_TRY(folder.write_cluster(cluster));
    if (bundle.pairing_key != nullptr) {
        // The new instance gets the added keys and the later settings through key sync.
        const fs::path store = fs::path{option_text(survivor.options, "data-dir")} / keymanager::kStoreFolder;
        HOLDFAST_TRY(keymanager::write_pairing_approvals(store, pending.pairing_keys));
    }
    if (installed.certificates) {
        HOLDFAST_TRY(folder.refresh(protector));
    } else {
        net::PeerCertificates known = certificates_in_use(layout, cluster, survivor.part);
        for (const std::string& certificate : pending.abandoned) known.merge(certificate);
        for (const std::string& certificate : pending.certificates) known.merge(certificate);
        HOLDFAST_TRY(issue_replacements(folder, known, bundle));
        for (const std::string& who : {protector, bundle.plan.instance}) {
            if (who.empty()) continue;
            HOLDFAST_TRY(pending.certificates.emplace_back(), folder.issued(who));
        }
        HOLDFAST_TRY(pending.save(layout, protector));
    }
    const std::string name = bundle.name() + ".tar.gz";
    std::error_code ignored;
    fs::remove(layout.archives() / name, ignored);
    HOLDFAST_TRY(pack_bundle(folder, layout.archives(), bundle));
    // A growth that has ended without this machine must not install the old one again.
    fs::remove(ssh_growth_marker(layout), ignored);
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

// `machine`: as this machine's cluster file has it.
Result<bool> protector_responds(ProtectorClusterView view, const SetupBundle& machine, const std::string& host) {
    HOLDFAST_TRY(const protection::Cluster cluster, with_address(view.cluster(), machine, host));
    view.use_addresses_of(cluster);
    const std::vector<ProtectorProbe> members = view.query();
    return std::ranges::find(members, machine.plan.protector, &ProtectorProbe::member)->answer.has_value();
}

// The old machine may have come back since an earlier run stored the new address.
Result<void> check_machine_is_gone(const ProtectorClusterView& view, const SetupBundle& machine,
                                   const PendingReplacement& pending, const Layout& layout) {
    for (const std::string& host : std::set{pending.old_address, machine.host}) {
        HOLDFAST_TRY(const bool responds, protector_responds(view, machine, host));
        if (!responds) continue;
        const std::string cancel = setup_command(layout, "replace " + machine.name() + " --cancel");
        return failure(ErrorCode::kRefused,
                       "the protector at " + host + " still responds. Shut that machine down for good first, or " +
                           (pending.certificates.empty() ? "run `holdfast setup rejoin` on it" : "keep it with " + cancel));
    }
    return success();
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

// The certificates of this replacement's archives tell the new machine from the old one.
Result<InstalledParts> find_installed_parts(const RemoteMachine& machine, std::vector<std::string> sent) {
    const std::optional<std::string> certificate = machine.reported("has-protector");
    if (!certificate) return InstalledParts{};
    for (std::string& one : sent) {
        std::erase(one, '\n');
        if (one == *certificate) return InstalledParts{true, machine.reported("has-instance").has_value()};
    }
    return failure(
        ErrorCode::kRefused,
        "that machine is already installed as the " + machine.name() +
            ", so nothing was changed. Check the destination; after a lost database, run `holdfast setup rejoin` there");
}

// One run of the command, which continues an unfinished replacement of that machine if there is one.
class Replacement {
public:
    Replacement(ReplaceOptions options, LocalInstance survivor, ProtectorClusterView view, SetupBundle machine, fs::path copy)
        : options_{std::move(options)},
          layout_{options_.target.layout()},
          survivor_{std::move(survivor)},
          view_{std::move(view)},
          machine_{std::move(machine)},
          copy_{std::move(copy)} {}

    // Returns the text to print.
    Result<std::string> run() {
        HOLDFAST_TRY(resume());
        HOLDFAST_TRY(check_backup(layout_, backup(), view_.cluster()));
        bundle_.host = options_.address.empty() ? machine_.host : options_.address;
        HOLDFAST_TRY(cluster_, with_address(view_.cluster(), machine_, bundle_.host));
        std::string advice = describe_old_machine(bundle_);
        if (!bundle_.plan.instance.empty()) {
            HOLDFAST_TRY(plan_instance(survivor_, bundle_));
            HOLDFAST_TRY(const std::string followed, add_replacement_state(survivor_, bundle_));
            advice += describe_not_inherited(survivor_, bundle_, options_.ssh.enabled) + followed;
        }
        if (!options_.address.empty()) advice += describe_address_steps(cluster_, bundle_);
        if (!pending_.has_begun()) begin();
        pending_.address = options_.address;
        pending_.folder = options_.folder.empty() ? "" : fs::absolute(options_.folder).string();
        pending_.ssh = options_.ssh;
        if (options_.ssh.enabled) {
            HOLDFAST_TRY(install_over_ssh());
            return "\nThe new " + bundle_.name() + " is installed, and the old one must never run again.\n" + advice;
        }
        HOLDFAST_TRY(write_archive());
        return bundle_table(layout_.archives(), {bundle_}) + "\n" +
               copy_commands(layout_.archives(), {bundle_}, ::geteuid() == 0) + "\nThe new machine needs the address " +
               bundle_.host + ", and the old one must never run again.\n" + advice;
    }

private:
    ReplaceOptions options_;
    Layout layout_;
    LocalInstance survivor_;
    ProtectorClusterView view_;
    SetupBundle machine_;  // as in this machine's cluster file
    fs::path copy_;
    SetupBundle bundle_{machine_};
    protection::Cluster cluster_;  // with the new address
    PendingReplacement pending_;
    bool new_machine_has_connected_{false};  // at the address that this run uses

    [[nodiscard]] ClusterFolder backup() const {
        return ClusterFolder{options_.folder.empty() ? layout_.cluster_folder() : fs::path{options_.folder}};
    }
    // Where release 8e54cabd kept the certificate of an unfinished run with --ssh.
    [[nodiscard]] fs::path earlier_marker() const {
        return layout_.settings() / ("ssh-replace-" + machine_.plan.protector + ".pending");
    }

    // The options that this run omits are those of the earlier one.
    Result<void> resume() {
        HOLDFAST_TRY(pending_, PendingReplacement::load(layout_, machine_.plan.protector));
        if (!pending_.has_begun()) return success();
        const ReplacementProgress progress = find_progress(layout_, view_.cluster(), survivor_.part, machine_, pending_);
        if (progress.is_finished()) {
            pending_ = {.abandoned = pending_.abandoned};
            return success();
        }
        if (options_.address.empty()) options_.address = pending_.address;
        if (options_.folder.empty()) options_.folder = pending_.folder;
        if (options_.ssh.enabled && options_.ssh.destinations.empty() && options_.address == pending_.address)
            options_.ssh.destinations = pending_.ssh.destinations;
        if (options_.ssh.enabled && options_.ssh.beacon_nodes.empty()) {
            options_.ssh.beacon_nodes = pending_.ssh.beacon_nodes;
            if (options_.ssh.threshold == 0) options_.ssh.threshold = pending_.ssh.threshold;
        }
        new_machine_has_connected_ = progress.has_connected && options_.address == pending_.address;
        print_line("Continuing the unfinished replacement of the " + machine_.name());
        return success();
    }

    void begin() {
        const auto issued = [this](const std::string& name) {
            const Result<std::string> certificate = backup().issued(name);
            return certificate ? certificate.value() : std::string{};
        };
        pending_.old_address = machine_.host;
        pending_.old_protector_certificate = issued(machine_.plan.protector);
        pending_.old_instance_certificate = issued(machine_.plan.instance);
    }

    Result<void> write_archive() {
        // A new machine whose protector runs needs only the rest, and keeps its certificates.
        HOLDFAST_TRY(const bool joined,
                     new_machine_has_connected_ ? protector_responds(view_, machine_, bundle_.host) : Result<bool>{false});
        if (!joined) {
            HOLDFAST_TRY(check_machine_is_gone(view_, machine_, pending_, layout_));
        }
        HOLDFAST_TRY(const ClusterFolder folder, writable_folder(backup(), copy_));
        HOLDFAST_TRY(pack_replacement(layout_, folder, cluster_, survivor_, bundle_, pending_, {.certificates = joined}));
        return joined ? success() : follow_moved_primary(options_, cluster_, bundle_);
    }

    Result<void> install_over_ssh() {
        const std::string& protector = machine_.plan.protector;
        SshDelivery delivery{options_.ssh, layout_, cluster_};
        HOLDFAST_TRY(delivery.connect({bundle_}, Prompter{!options_.target.yes}));
        std::vector<std::string> sent = pending_.certificates;
        if (const Result<std::string> earlier = read_file(earlier_marker().string(), SIZE_MAX)) sent.push_back(earlier.value());
        HOLDFAST_TRY(const InstalledParts installed, find_installed_parts(delivery.machines().front(), sent));
        if (installed.certificates) {
            pending_.certificates = sent;
        } else {
            HOLDFAST_TRY(check_machine_is_gone(view_, machine_, pending_, layout_));
        }
        std::error_code ignored;
        const auto pack = [&]() -> Result<void> {
            HOLDFAST_TRY(const ClusterFolder folder, writable_folder(backup(), copy_));
            HOLDFAST_TRY(pack_replacement(layout_, folder, cluster_, survivor_, bundle_, pending_, installed));
            fs::remove(folder.path() / "archives" / (bundle_.name() + ".tar.gz"), ignored);
            fs::remove_all(copy_, ignored);
            return success();
        };
        HOLDFAST_TRY(delivery.load_archives(layout_.archives(), pack));
        if (!installed.certificates) {
            HOLDFAST_TRY(follow_moved_primary(options_, cluster_, bundle_));
        }
        view_.use_addresses_of(cluster_);
        const auto wait_for_protector = [&] { return view_.wait_until_available(1, std::chrono::hours{24}, protector); };
        HOLDFAST_TRY(delivery.install({survivor_.part, wait_for_protector, [] { return 1; }, [] { return true; }}));
        fs::remove(earlier_marker(), ignored);
        pending_.ssh = {};
        return pending_.save(layout_, protector);
    }
};

// Returns whether anything has changed.
Result<bool> replace_or_cancel(const ReplaceOptions& options, const std::string& name) {
    const Layout layout = options.target.layout();
    HOLDFAST_TRY(LocalInstance survivor, LocalInstance::find(layout.settings()));
    HOLDFAST_TRY(const auto lock, MachineLock::take(layout));
    const fs::path copy = layout.settings() / ".cluster-copy";
    std::error_code ignored;
    fs::remove_all(copy, ignored);
    if (options.cancel) return cancel_replacement(options.target, name, options.folder);
    HOLDFAST_TRY(ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), survivor.part));
    if (view.cluster().members.size() < 3) {
        return failure(ErrorCode::kRefused, "this machine is not part of a pair; `holdfast setup grow` makes it one");
    }
    HOLDFAST_TRY(SetupBundle machine, find_machine(view.cluster(), name));
    const Result<std::string> made = Replacement{options, std::move(survivor), std::move(view), std::move(machine), copy}.run();
    fs::remove_all(copy, ignored);
    if (!made) return made.error();
    print_text(made.value());
    return true;
}

// Without MACHINE, the command continues the only unfinished replacement as it was begun.
std::optional<std::string> find_machine_to_continue(ReplaceOptions& options) {
    const Layout layout = options.target.layout();
    const std::vector<std::string> names = find_unfinished_replacements(layout);
    const Result<protection::Cluster> cluster = read_cluster_file(layout.cluster_file());
    if (names.size() != 1 || !cluster) return std::nullopt;
    const auto pending = PendingReplacement::load(layout, find_machine(cluster.value(), names.front()).value().plan.protector);
    if (pending && pending.value().ssh.enabled) options.ssh.enabled = true;
    return names.front();
}

// All machines of the growth need their archives again.
Result<void> replace_and_grow_over_ssh(ReplaceOptions options, Growth& growth, const protection::Cluster& last,
                                       const std::string& name) {
    HOLDFAST_TRY(const SetupBundle machine, find_machine(last, name));
    HOLDFAST_TRY(const protection::Cluster cluster,
                 with_address(last, machine, options.address.empty() ? machine.host : options.address));
    for (std::string& destination : options.ssh.destinations) {
        if (!destination.contains('=')) destination.insert(0, name + "=");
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
    if (options.cancel) {
        return fail(kReplaceProgram,
                    "this machine is growing into a pair; to cancel that, run " + setup_command(layout, "grow --cancel"));
    }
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
        "\nMACHINE is primary, secondary, witness or a protector's name. Run it on the machine of a surviving instance.\n"
        "After an interruption, run it again there: without MACHINE and options, it continues as it was begun.\n"};
    set.text({.name = "dir",
              .value = "DIR",
              .help = "cluster folder, which has the certificate authority",
              .standard = "/etc/holdfast/cluster"},
             options.folder);
    set.text(
        {.name = "address", .value = "HOST", .help = "address or name of the new machine", .standard = "that of the lost one"},
        options.address);
    options.ssh.declare(set, "beacon-nodes");
    set.toggle({.name = "cancel", .help = "end an unfinished replacement, and delete its archive", .in_file = false},
               options.cancel);
    options.target.declare_for_change(set);
    Words operands;
    const Form form{
        .program = kReplaceProgram, .repeatable = {"ssh-to", "beacon-nodes"}, .operands = "one MACHINE", .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    if (options.cancel && (options.ssh.enabled || !options.address.empty()))
        return complain(kReplaceProgram, {"cancel: cannot be combined with --ssh or --address"});
    const std::optional<std::string> name = operands.empty() ? find_machine_to_continue(options) : operands.front();
    if (!name) {
        return complain(kReplaceProgram, {"give one MACHINE: primary, secondary or witness. An unfinished replacement "
                                          "continues without it only on the machine where it began"});
    }
    if (const auto code = replace_during_growth(options, *name)) return *code;
    const Result<bool> changed = replace_or_cancel(options, *name);
    if (!changed) return fail(kReplaceProgram, changed.error().message);
    print_result(changed.value());
    return kExitDone;
}

}  // namespace holdfast::cli
