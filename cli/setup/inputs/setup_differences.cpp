#include "cli/setup/inputs/setup_differences.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <variant>

#include "cli/chains.hpp"
#include "cli/keys/deposit_data.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/setup/alarms/alarm_options.hpp"
#include "cli/setup/inputs/node_search.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/key_storage.hpp"

namespace holdfast::cli {

namespace {

bool same_fee_recipient(const std::string& wanted, const std::string& configured) {
    if (wanted == kNoneValue) return configured.empty();
    const Result<Address> one = signing::parse_fee_recipient(wanted);
    const Result<Address> other = signing::parse_fee_recipient(configured);
    return one && other && one.value() == other.value();
}

// A default from `holdfast set` overrides the option.
duties::ProposerChoice defaults_from_command(const OptionValues& options) {
    const Result<Installation> installed = read_installation(key_choice_of(options), options, "", true);
    return installed ? installed.value().book->choice(keymanager::kDefaultsKey) : duties::ProposerChoice{};
}

// The settings of all keys that the folder lists, without addresses that come from Rocket Pool's file.
duties::SettingsByKey settings_in(const signing::KeyFolder& folder) {
    duties::SettingsByKey all = folder.remote_settings;
    for (const signing::FoundKey& key : folder.keys) {
        if (!key.named) continue;
        all[*key.named] = key.settings;
        if (!key.fee_recipient_file.empty()) all[*key.named].fee_recipient.reset();
    }
    return all;
}

// Compares only what settings.toml can store.
bool same_settings(const signing::KeySettings& one, const signing::KeySettings& other) {
    return signing::render_key_settings({}, one) == signing::render_key_settings({}, other);
}

std::string settings_not_applied(const std::vector<PublicKey>& keys, const std::filesystem::path& installed_folder) {
    return "keystores: not applied; " + count_text(keys.size(), "key is", "keys are") +
           " installed with other settings, including " + to_hex(keys.front()) + ". Change them in " +
           (installed_folder / signing::kKeySettingsFile).string();
}

// Settings that only the installed folder has were added there, and do not count as a difference.
std::vector<PublicKey> keys_with_other_settings(const signing::KeyFolder& source, const OptionValues& options) {
    const auto installed = signing::read_key_folder({option_text(options, "keystores"), {}, {}, {}, true});
    if (!installed) return {};
    duties::SettingsByKey wanted = settings_in(source);
    for (const auto& [key, settings] : installed.value().remote_settings) wanted.try_emplace(key, source.defaults);
    for (const PublicKey& key : installed.value().disabled) wanted.erase(key);
    duties::SettingsByKey present = settings_in(installed.value());
    std::vector<PublicKey> keys;
    for (auto& [key, settings] : wanted) {
        const bool is_remote = options.contains("remote-signer") && source.remote_settings.contains(key);
        if (!present.contains(key) && !is_remote) continue;
        settings.fill_up(present[key]);
        if (!same_settings(settings, present[key])) keys.push_back(key);
    }
    return keys;
}

// Automation may repeat setup with a folder of which some keys have left since. If all have, the operator wants them back.
bool all_keys_have_left(const signing::KeyFolder& source, const std::string& installed_folder) {
    const Result<Installation> installed = find_installation({installed_folder}, "", true);
    const auto has_left = [&installed](const signing::FoundKey& key) {
        return key.named && !installed.value().book->allows(*key.named);
    };
    return installed && !source.keys.empty() && std::ranges::all_of(source.keys, has_left);
}

std::vector<PublicKey> keys_not_installed(const signing::KeyFolder& source, const std::string& installed_folder) {
    std::set<PublicKey> missing;
    for (const signing::FoundKey& key : source.keys) {
        if (key.named) missing.insert(*key.named);
    }
    if (const Result<Installation> installed = find_installation({installed_folder}, "", true)) {
        const duties::ValidatorRegistry& registry = installed.value().registry;
        std::erase_if(missing, [&registry](const PublicKey& key) {
            return registry.location(key) != duties::KeyLocation::kUnknown || !registry.may_sign(key);
        });
    }
    return {missing.begin(), missing.end()};
}

bool has_protector_port(const Layout& layout, std::uint64_t port) {
    const auto loaded = protection::load_cluster(layout.cluster_file().string());
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    const protection::ClusterMember* member = cluster == nullptr ? nullptr : cluster->member(kFirstMember);
    return member == nullptr || net::port_of(member->url) == port;
}

std::optional<Root> installed_chain(const Layout& layout) {
    const Result<protection::Cluster> cluster = read_cluster_file(layout.cluster_file());
    return cluster ? std::optional{cluster.value().chain.genesis_validators_root} : std::nullopt;
}

// Without --beacon-nodes, the configured nodes may have been switched. One foreign node among several is only a faulty node.
std::string find_network_change(const SetupFlags& flags, const OptionValues& options, const Root& installed) {
    if (const auto named = find_chain(flags.chain); named && named->genesis_validators_root != installed)
        return describe_other_chain("chain: this setup", named->genesis_validators_root, installed);
    const std::vector<std::string> urls =
        flags.beacon_nodes.empty() ? option_list(options, "beacon-nodes") : flags.beacon_nodes;
    std::string change;
    for (const ProbedNode& node : probe_nodes(urls, std::chrono::seconds{2})) {
        if (!node.responds()) continue;
        if (node.chain->genesis_validators_root == installed) return {};
        change = describe_other_chain("beacon-nodes: " + net::redact(node.url), node.chain->genesis_validators_root, installed);
    }
    return change;
}

}  // namespace

Problems find_node_differences(const std::vector<std::string>& nodes, std::uint64_t threshold, const OptionValues& options) {
    Problems differences;
    const std::vector<std::string> installed = option_list(options, "beacon-nodes");
    if (!nodes.empty() && !std::ranges::is_permutation(nodes, installed)) {
        differences.emplace_back("beacon-nodes: not applied; change them with `holdfast set --beacon-nodes`");
    }
    if (threshold > 0 && threshold != (installed.size() == 1 ? 1 : threshold_in(options))) {
        differences.emplace_back("attestation-threshold: not applied; change it with `holdfast set --attestation-threshold`");
    }
    return differences;
}

Result<Problems> find_differences(const SetupFlags& flags, const Ports& ports, const Layout& layout) {
    const std::string file = layout.file_of("primary").string();
    HOLDFAST_TRY(const OptionValues options, read_instance_options(file));
    const std::optional<Root> chain = installed_chain(layout);
    // The advice for all other differences would keep the old network.
    if (std::string change = chain ? find_network_change(flags, options, *chain) : ""; !change.empty())
        return Problems{std::move(change)};
    Problems differences;
    const auto differs = [&](const std::string& given, const std::string& option) {
        differences.push_back(given + ": not applied; set `" + option + "` in " + file + " and restart the primary");
    };
    const duties::ProposerChoice stored = defaults_from_command(options);
    const std::string recipient = stored.fee_recipient ? to_hex(*stored.fee_recipient) : option_text(options, "fee-recipient");
    if (!flags.fee_recipient.empty() && !same_fee_recipient(flags.fee_recipient, recipient)) {
        differences.emplace_back("fee-recipient: not applied; change it with `holdfast set --fee-recipient`");
    }
    std::ranges::move(find_node_differences(flags.beacon_nodes, flags.threshold, options), std::back_inserter(differences));
    std::ranges::move(find_alarm_differences(flags.alarms(), options), std::back_inserter(differences));
    if (flags.builders.enabled && !stored.builder.value_or(option_text(options, "builder") == "true")) {
        differences.emplace_back("builder: not applied; change it with `holdfast set --builder on`");
    }
    const auto listed = stored.builder_config && stored.builder_config->builders
                            ? Result<std::vector<signing::ExternalBuilder>>{*stored.builder_config->builders}
                            : signing::parse_builder_urls(option_list(options, "builder-urls"));
    const auto wanted = signing::parse_builder_urls(flags.builders.urls);
    if (!flags.builders.urls.empty() && listed && wanted && listed.value() != wanted.value())
        differences.emplace_back("builder-urls: not applied; change them with `holdfast set --builder-urls`");
    for (const std::string& option : flags.signers.differences(options)) differs(option, option);
    if (ports.status != Ports{}.status && !option_text(options, "listen").ends_with(":" + std::to_string(ports.status))) {
        differs("status-port", "listen");
    }
    if (ports.protector != Ports{}.protector && !has_protector_port(layout, ports.protector)) {
        differences.push_back("protector-port: not applied; the protector's address is in " + layout.cluster_file().string());
    }
    if (flags.keys.keystores.empty()) return differences;
    const std::string installed = option_text(options, "keystores");
    // The source folder may have been removed after the first run.
    const Result<signing::KeyFolder> source = signing::read_key_folder(
        {flags.keys.keystores, flags.keys.passwords, flags.keys.password_file, {}, options.contains("remote-signer")});
    if (!source) {
        print_error_format("warning: keystores: not compared with the installed keys: %s\n", source.error().message.c_str());
        return differences;
    }
    if (all_keys_have_left(source.value(), installed)) {
        return Problems{
            "keystores: all of these keys were deleted from this installation, and setup does not bring them back. Stop "
            "the other client, run `holdfast protection lift KEY...`, and then `holdfast keys add --from " +
            shell_word(flags.keys.keystores) +
            " --slashing-protection-file FILE` with its new export; see \"Come back\" in docs/operate/leave.md"};
    }
    const std::vector<PublicKey> changed = keys_with_other_settings(source.value(), options);
    if (!changed.empty()) differences.push_back(settings_not_applied(changed, installed) + ", and restart the primary");
    const std::vector<PublicKey> missing = keys_not_installed(source.value(), installed);
    const std::string foreign = chain ? foreign_deposit_warning(flags.keys.keystores, source.value(), missing, {*chain}) : "";
    if (!foreign.empty()) return Problems{"keystores: " + foreign + ". " + kNetworkChangeAdvice};
    if (!missing.empty()) {
        differences.push_back("keystores: not applied; " + std::to_string(missing.size()) +
                              " keys are not installed, including " + to_short_hex(missing.front()) +
                              ". Add them with holdfast keys add --from " + shell_word(flags.keys.keystores));
    }
    return differences;
}

Problems find_conflicts_with_earlier_run(const SetupInputs& inputs, const Layout& layout) {
    const Root& wanted_chain = inputs.chain.genesis_validators_root;
    if (const std::optional<Root> chain = installed_chain(layout); chain && *chain != wanted_chain)
        return {describe_other_chain("this setup", wanted_chain, *chain)};
    const auto installed = signing::read_key_folder({layout.keystores(), {}, {}, {}, true});
    if (!installed) return {};
    const std::vector<PublicKey> all = inputs.all_keys();
    const std::set<PublicKey> wanted{all.begin(), all.end()};
    Problems problems;
    for (const signing::FoundKey& key : installed.value().keys) {
        if (!key.named || wanted.contains(*key.named)) continue;
        problems.push_back("keystores: " + layout.keystores().string() + " already has other keys, including " +
                           to_hex(*key.named) + ". Omit --keystores to continue with that folder, or move it away");
        break;
    }
    std::vector<PublicKey> changed;
    for (const auto& [key, present] : settings_in(installed.value())) {
        const auto own = inputs.keys.settings.find(key);
        const signing::KeySettings settings = own == inputs.keys.settings.end() ? signing::KeySettings{} : own->second;
        if (wanted.contains(key) && !same_settings(settings, present)) changed.push_back(key);
    }
    if (!changed.empty()) problems.push_back(settings_not_applied(changed, layout.keystores()) + ", or move that folder away");
    return problems;
}

}  // namespace holdfast::cli
