// `holdfast setup replace`: creates the archive for a new machine that takes a lost machine's place and address.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <variant>

#include "cli/ask.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/derived_options.hpp"
#include "cli/setup/growth.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kReplaceProgram = "holdfast setup replace";

// Setup puts the primary beside the first protector, and the secondary beside the second.
Result<SetupBundle> lost_machine(const protection::Cluster& cluster, const std::string& name) {
    std::string names;
    for (std::size_t i = 0; i < cluster.members.size(); ++i) {
        SetupBundle bundle{net::host_of(cluster.members[i].url), {.protector = cluster.members[i].name, .rejoin = true}};
        if (bundle.plan.protector == member_name(0)) bundle.plan.instance = kFirstInstance;
        if (bundle.plan.protector == member_name(1)) bundle.plan.instance = kSecondInstance;
        bundle.is_witness = i == 2 && cluster.members.size() == 3;
        if (name == bundle.name() || name == bundle.plan.protector) return bundle;
        names += (names.empty() ? "" : ", ") + bundle.name();
    }
    return failure(ErrorCode::kInvalidArgument, "'" + name + "' is not a machine of this pair; expected one of " + names);
}

// The new instance gets the options of the surviving one.
Result<void> plan_instance(const LocalInstance& survivor, SetupBundle& bundle) {
    const std::string control = option_text(survivor.options, "control-listen");
    if (survivor.part == bundle.plan.instance || control.empty()) {
        return failure(ErrorCode::kRefused, "run this on the machine of the other instance, which has the keys");
    }
    const std::uint64_t port = net::port_of("https://" + control);
    bundle.plan.operator_name = kFirstOperator;
    bundle.plan.control_listen = listen_text(bundle.host, port);
    bundle.options = options_for_secondary(survivor.options);
    bundle.plan.fee_recipient = option_text(survivor.options, "fee-recipient");
    for (const char* name : {"fee-recipient", "primary", "failback", "accept-drift"}) bundle.options.erase(name);
    return success();
}

Result<std::string> make_replacement(const Layout& layout, const ClusterFolder& folder, const std::string& name) {
    const Result<protection::Cluster> cluster = folder.cluster();
    if (!cluster)
        return failure(ErrorCode::kNotFound, cluster.error().message + "; give your backup of the cluster folder with --dir");
    HOLDFAST_TRY(const LocalInstance survivor, LocalInstance::find(layout.settings()));
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), survivor.part));
    if (protection::render_cluster(view.cluster()) != protection::render_cluster(cluster.value()) ||
        cluster.value().members.size() < 3) {
        return failure(ErrorCode::kRefused,
                       folder.path().string() + " is not the current cluster folder of a pair on this machine");
    }
    HOLDFAST_TRY(SetupBundle bundle, lost_machine(cluster.value(), name));
    const std::vector<ProtectorState> members = view.query();
    if (std::ranges::find(members, bundle.plan.protector, &ProtectorState::name)->status) {
        return failure(ErrorCode::kRefused,
                       "the protector at " + bundle.host +
                           " still responds. Shut that machine down for good first, or run `holdfast setup rejoin` on it");
    }
    signing::KeystoreLoad keys;
    const keymanager::PairingKey pairing_key = keymanager::PairingKey::generate();
    if (!bundle.plan.instance.empty()) {
        HOLDFAST_TRY(plan_instance(survivor, bundle));
        const std::string primary_host = net::host_of(cluster.value().members.front().url);
        if (bundle.plan.instance == kSecondInstance)
            bundle.plan.primary = https_url(primary_host, net::port_of("https://" + bundle.plan.control_listen));
        HOLDFAST_TRY(keys, open_folder_keys(survivor.options));
        bundle.keys = &keys;
        // The new instance gets the added keys and the stored settings through key sync.
        bundle.pairing_key = &pairing_key;
        const fs::path store = fs::path{option_text(survivor.options, "data-dir")} / keymanager::kStoreFolder;
        HOLDFAST_TRY(keymanager::approve_pairing_key(store, pairing_key.public_key()));
        HOLDFAST_TRY(
            folder.equip({bundle.plan.instance, protection::Role::kInstance, bundle.host}, wall_now(), kSetupDays, false));
    }
    HOLDFAST_TRY(folder.equip({bundle.plan.protector, protection::Role::kMember}, wall_now(), kSetupDays, false));
    const fs::path archives = folder.path() / "archives";
    std::error_code ignored;
    fs::remove(archives / (bundle.name() + ".tar.gz"), ignored);
    HOLDFAST_TRY(pack_bundle(folder, archives, bundle));
    return bundle_table(archives, {bundle}) + "\n" + copy_commands(archives, {bundle}, ::geteuid() == 0) +
           "\nThe new machine needs the address " + bundle.host +
           ", and the old one must never run again. Delete the archive afterwards.\n";
}

}  // namespace

int run_setup_replace(const Words& words) {
    SetupTarget target;
    std::string folder;
    OptionSet set{
        kReplaceProgram, "create the archive for a new machine that replaces a lost one, at the same address",
        "Examples:\n  sudo holdfast setup replace witness\n  sudo holdfast setup replace primary --dir /mnt/usb/cluster\n"
        "\nMACHINE is primary, secondary, witness or a protector's name. Run it on the machine of a surviving instance.\n"};
    set.text({.name = "dir",
              .value = "DIR",
              .help = "cluster folder, which has the certificate authority",
              .standard = "/etc/holdfast/cluster"},
             folder);
    target.declare_for_change(set);
    Words operands;
    const Form form{.program = kReplaceProgram, .operands = "one MACHINE", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Layout layout = target.layout();
    const Result<std::string> made =
        make_replacement(layout, ClusterFolder{folder.empty() ? layout.cluster_folder() : fs::path{folder}}, operands.front());
    if (!made) return fail(kReplaceProgram, made.error().message);
    std::fputs(made.value().c_str(), stdout);
    print_result(true);
    return kExitDone;
}

}  // namespace holdfast::cli
