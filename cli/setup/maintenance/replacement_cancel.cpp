#include "cli/setup/maintenance/replacement_cancel.hpp"

#include <algorithm>

#include "cli/pair/local_instance.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/maintenance/pending_replacement.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

Result<void> delete_replacement_archive(const Layout& layout, const ClusterFolder& folder, const std::string& name) {
    std::error_code error;
    for (const char* extension : {"", ".tar.gz.new", ".tar.gz"}) {
        const fs::path path = layout.archives() / (name + extension);
        fs::remove_all(path, error);
        if (error) return failure(ErrorCode::kIo, "cannot delete " + path.string() + ": " + error.message());
    }
    const fs::path link = folder.path() / "archives" / (name + ".tar.gz");
    if (fs::is_symlink(link, error)) fs::remove(link, error);
    return success();
}

Result<void> withdraw_approvals(const LocalInstance& survivor, const std::vector<std::string>& keys) {
    const fs::path store = fs::path{option_text(survivor.options, "data-dir")} / keymanager::kStoreFolder;
    std::vector<std::string> approved = keymanager::approved_pairing_keys(store);
    const auto is_listed = [&keys](const std::string& key) { return std::ranges::find(keys, key) != keys.end(); };
    return std::erase_if(approved, is_listed) == 0 ? success() : keymanager::write_pairing_approvals(store, approved);
}

// `setup renew` renews the certificates that the folder lists as issued. A read-only folder was never changed.
Result<void> restore_cluster_folder(const ClusterFolder& folder, const SetupBundle& machine, const PendingReplacement& pending,
                                    const protection::Cluster& cluster, bool with_certificates) {
    const Result<protection::Cluster> stored = folder.cluster();
    if (!stored) {
        return failure(ErrorCode::kNotFound, stored.error().message + "; the replacement has changed the cluster folder " +
                                                 folder.path().string() + ". Mount it, or give a copy with --dir");
    }
    const protection::ClusterMember* member = stored.value().member(machine.plan.protector);
    if (pending.moves() && member != nullptr && net::host_of(member->url) == pending.address) {
        HOLDFAST_TRY(folder.write_cluster(cluster));
    }
    if (!with_certificates) return success();
    for (const auto& [name, certificate] : {std::pair{machine.plan.protector, pending.old_protector_certificate},
                                            std::pair{machine.plan.instance, pending.old_instance_certificate}}) {
        const Result<std::string> issued = folder.issued(name);
        if (certificate.empty() || (issued && issued.value() == certificate)) continue;
        HOLDFAST_TRY(folder.forget(name));
        HOLDFAST_TRY(write_file((folder.path() / "ca/issued" / (name + ".pem")).string(), certificate, {0644}));
    }
    return success();
}

bool new_machine_responds(ProtectorClusterView view, const SetupBundle& machine, const PendingReplacement& pending) {
    const auto cluster = with_address(view.cluster(), machine, pending.moves() ? pending.address : machine.host);
    if (cluster) view.use_addresses_of(cluster.value());
    const std::vector<ProtectorProbe> members = view.query();
    return std::ranges::find(members, machine.plan.protector, &ProtectorProbe::member)->answer.has_value();
}

}  // namespace

// No step changes the protectors' cluster or their records, and each can be repeated. The record is cleared last.
Result<bool> cancel_replacement(const SetupTarget& target, const std::string& name, const std::string& folder) {
    const Layout layout = target.layout();
    HOLDFAST_TRY(const LocalInstance survivor, LocalInstance::find(layout.settings()));
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), survivor.part));
    HOLDFAST_TRY(const SetupBundle machine, find_machine(view.cluster(), name));
    HOLDFAST_TRY(const PendingReplacement pending, PendingReplacement::load(layout, machine.plan.protector));
    const ReplacementProgress progress = find_progress(layout, view.cluster(), survivor.part, machine, pending);
    const ClusterFolder backup{!folder.empty()          ? fs::path{folder}
                               : pending.folder.empty() ? layout.cluster_folder()
                                                        : fs::path{pending.folder}};
    if (!pending.has_begun() || progress.is_finished()) {
        print_line("No replacement of the " + machine.name() + " is unfinished on this machine");
        return false;
    }
    const std::string resume = setup_command(layout, "replace " + machine.name() + (pending.ssh.enabled ? " --ssh" : ""));
    if (progress.has_connected && new_machine_responds(view, machine, pending)) {
        return failure(ErrorCode::kRefused, "the new machine's protector has joined, so nothing was changed. Continue with " +
                                                resume + ", or shut that machine down for good and repeat this command");
    }
    HOLDFAST_TRY(const protection::Cluster cluster,
                 with_address(view.cluster(), machine, pending.moves() ? pending.old_address : machine.host));
    HOLDFAST_TRY(restore_cluster_folder(backup, machine, pending, cluster, !progress.has_connected));
    HOLDFAST_TRY(delete_replacement_archive(layout, backup, machine.name()));
    HOLDFAST_TRY(withdraw_approvals(survivor, pending.pairing_keys));
    const bool restores_address = pending.moves() && (machine.plan.instance == kFirstInstance || progress.has_address);
    if (restores_address) {
        Services services{layout, target.how()};
        HOLDFAST_TRY(store_address(layout, cluster, machine));
        HOLDFAST_TRY(restart_instance(layout, services, survivor.part, std::chrono::hours{1}));
    }
    PendingReplacement cancelled{.abandoned = pending.abandoned};
    cancelled.abandoned.insert(cancelled.abandoned.end(), pending.certificates.begin(), pending.certificates.end());
    HOLDFAST_TRY(cancelled.save(layout, machine.plan.protector));
    print_text("The replacement of the " + machine.name() +
               " is cancelled. Delete every copy of its archive, and erase what it has installed.\n");
    if (progress.has_connected) {
        print_text("The new machine had connected, so the old one's keys stay refused. To use either, erase it and run " +
                   setup_command(layout, "replace " + machine.name()) + ".\n");
    } else {
        print_text("The old machine may run again, unless it was restored from a backup or snapshot.\n");
        if (restores_address) {
            print_text("If this machine has rebooted meanwhile, then also run " +
                       setup_command(layout, "address " + machine.name() + " " + pending.old_address) + ".\n");
        }
    }
    return true;
}

}  // namespace holdfast::cli
