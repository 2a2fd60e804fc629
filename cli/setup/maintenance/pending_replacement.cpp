#include "cli/setup/maintenance/pending_replacement.hpp"

#include <algorithm>

#include "cli/pair/local_instance.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/maintenance/replacement_keys.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/file.hpp"
#include "shared/protection/replacement_file.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

fs::path replacement_file(const Layout& layout, const std::string& protector) {
    return layout.settings() / ("replace-" + protector + ".state");
}

bool has_paired_with(const fs::path& store, const std::vector<std::string>& keys) {
    const auto is_listed = [&keys](const std::string& key) { return std::ranges::find(keys, key) != keys.end(); };
    if (std::ranges::none_of(keymanager::approved_pairing_keys(store), is_listed)) return true;
    const Result<keymanager::KeyRegistry> registry = keymanager::KeyFiles{store}.load_registry("");
    return registry &&
           std::ranges::any_of(registry.value().pairing().keys, [&](const auto& partner) { return is_listed(partner.second); });
}

struct UnfinishedReplacement {
    std::string name;
    PendingReplacement pending;
    ReplacementProgress progress;
};

std::vector<UnfinishedReplacement> list_unfinished(const Layout& layout) {
    const Result<LocalInstance> survivor = LocalInstance::find(layout.settings());
    const Result<protection::Cluster> cluster = read_cluster_file(layout.cluster_file());
    if (!survivor || !cluster) return {};
    std::vector<UnfinishedReplacement> found;
    for (const protection::ClusterMember& member : cluster.value().members) {
        const Result<PendingReplacement> pending = PendingReplacement::load(layout, member.name);
        const Result<SetupBundle> machine = find_machine(cluster.value(), member.name);
        if (!pending || !machine || !pending.value().has_begun()) continue;
        const ReplacementProgress progress =
            find_progress(layout, cluster.value(), survivor.value().part, machine.value(), pending.value());
        if (!progress.is_finished()) found.push_back({machine.value().name(), pending.value(), progress});
    }
    return found;
}

std::string next_replacement_step(const Layout& layout, const UnfinishedReplacement& one) {
    if (MachineLock::is_held(layout)) return "`holdfast setup` is running on this machine; leave it running";
    if (one.progress.has_connected && one.progress.is_paired && one.progress.is_delivered) {
        return "run " + setup_command(layout, "address " + one.name + " " + one.pending.address) +
               " here, and then on the remaining machine";
    }
    const std::string command = "replace " + one.name;
    std::string resume = "continue with " + setup_command(layout, command + (one.pending.ssh.enabled ? " --ssh" : ""));
    if (one.progress.has_connected) return resume;
    return resume + ", or cancel it with " + setup_command(layout, command + " --cancel");
}

}  // namespace

Result<PendingReplacement> PendingReplacement::load(const Layout& layout, const std::string& protector) {
    const fs::path file = replacement_file(layout, protector);
    if (std::error_code error; !fs::exists(file, error)) return PendingReplacement{};
    HOLDFAST_TRY(const OptionValues values, read_options_file(file.string()));
    return PendingReplacement{.old_address = option_text(values, "old-address"),
                              .address = option_text(values, "address"),
                              .folder = option_text(values, "dir"),
                              .ssh = {values.contains("ssh"),
                                      option_list(values, "ssh-to"),
                                      option_list(values, "beacon-nodes"),
                                      threshold_in(values),
                                      {}},
                              .certificates = option_list(values, "certificates"),
                              .pairing_keys = option_list(values, "pairing-keys"),
                              .old_protector_certificate = option_text(values, "old-protector-certificate"),
                              .old_instance_certificate = option_text(values, "old-instance-certificate"),
                              .abandoned = option_list(values, "abandoned")};
}

Result<void> PendingReplacement::save(const Layout& layout, const std::string& protector) const {
    OptionValues values;
    const auto add_text = [&values](const char* name, const std::string& text) {
        if (!text.empty()) values.emplace(name, OptionValue::text(text));
    };
    const auto add_list = [&values](const char* name, const std::vector<std::string>& items) {
        if (!items.empty()) values.emplace(name, OptionValue{OptionValue::Form::kList, items});
    };
    add_text("old-address", old_address);
    add_text("address", address);
    add_text("dir", folder);
    if (ssh.enabled) values.emplace("ssh", OptionValue::enabled());
    add_list("ssh-to", ssh.destinations);
    add_list("beacon-nodes", ssh.beacon_nodes);
    if (ssh.threshold > 0) values.emplace(kThresholdOption, threshold_value(ssh.threshold));
    add_list("certificates", certificates);
    add_list("pairing-keys", pairing_keys);
    add_text("old-protector-certificate", old_protector_certificate);
    add_text("old-instance-certificate", old_instance_certificate);
    add_list("abandoned", abandoned);
    // The instance reports a replacement only while there is a record with which it can be cancelled.
    const fs::path issued = layout.settings() / protection::replacement_certificates_file(protector);
    std::error_code error;
    if (!has_begun()) fs::remove(issued, error);
    if (error) return failure(ErrorCode::kIo, "cannot delete " + issued.string() + ": " + error.message());
    HOLDFAST_TRY(write_private_file(replacement_file(layout, protector).string(),
                                    "# Written by `holdfast setup replace`.\n" + render_options(values)));
    if (!has_begun()) return success();
    std::string text;
    for (const std::string& certificate : certificates) text += certificate;
    return write_file(issued.string(), text, {0644});
}

ReplacementProgress find_progress(const Layout& layout, const protection::Cluster& cluster, const std::string& survivor,
                                  const SetupBundle& machine, const PendingReplacement& pending) {
    if (!pending.has_begun()) return {};
    const Result<protection::Cluster> moved = with_address(cluster, machine, pending.moves() ? pending.address : machine.host);
    const net::KeyIds known = certificates_in_use(layout, moved ? moved.value() : cluster, survivor)
                                  .keys_of(protection::common_name(protection::Role::kMember, machine.plan.protector));
    const auto is_known = [&known](const std::string& certificate) {
        const Result<net::CertificateRecord> record = net::CertificateRecord::parse(certificate);
        return record && known.contains(record.value().key);
    };
    const fs::path store = fs::path{value_in(layout.file_of(survivor), "data-dir")} / keymanager::kStoreFolder;
    return {std::ranges::any_of(pending.certificates, is_known), has_paired_with(store, pending.pairing_keys),
            !pending.moves() || machine.host != pending.old_address, !pending.ssh.enabled};
}

std::vector<std::string> find_unfinished_replacements(const Layout& layout) {
    std::vector<std::string> names;
    for (UnfinishedReplacement& one : list_unfinished(layout)) names.push_back(std::move(one.name));
    return names;
}

void check_replacements(const Layout& layout, Findings& findings) {
    for (const UnfinishedReplacement& one : list_unfinished(layout))
        findings.fail("the replacement of the " + one.name + " is unfinished", next_replacement_step(layout, one));
}

}  // namespace holdfast::cli
