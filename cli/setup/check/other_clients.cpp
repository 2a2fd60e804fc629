#include "cli/setup/check/other_clients.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include "cli/command.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/keys/keystore_search.hpp"
#include "cli/setup/check/client_units.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

// Empty if `folder` holds none of the keys outside `ignored`.
std::string describe_held_keys(const std::filesystem::path& folder, const std::set<PublicKey>& keys,
                               const std::filesystem::path& ignored) {
    std::set<PublicKey> held;
    bool unnamed = false;
    for (const KeystoreSearch::File& file : search_keystores(folder).files) {
        if (is_within(file.path, ignored)) continue;
        if (file.key && keys.contains(*file.key)) held.insert(*file.key);
        unnamed = unnamed || !file.key;
    }
    if (!held.empty()) return folder.string() + " still holds " + std::to_string(held.size()) + " of Holdfast's keys";
    return unnamed ? folder.string() + " still holds a wallet that may contain Holdfast's keys" : "";
}

OtherClient describe_other_client(const SystemdUnit& unit, const ClientUnit& client, const std::string& held) {
    const std::string systemctl = unit.owner.empty() ? "sudo systemctl" : "systemctl --user";
    const std::string user = unit.owner.empty() ? "" : " as " + unit.owner;
    const std::string name = shell_word(unit.name);
    return {unit.name + " is enabled and runs " +
                (client.beacon_node ? "a beacon node with validators" : "another validator client") + ", and " + held +
                ". If both sign with them, the validators get SLASHED",
            client.beacon_node ? "run `" + systemctl + " stop " + name + "`" + user +
                                     ", remove those keys from the node and move them to offline storage, then start it again"
                               : "run `" + systemctl + " disable --now " + name + "`" + user +
                                     " unless it has only other validators, and move those keys to offline storage"};
}

}  // namespace

std::vector<OtherClient> find_other_clients(const Layout& layout, const std::vector<PublicKey>& keys,
                                            const std::vector<std::string>& origins) {
    std::vector<SystemdUnit> units = enabled_services("/");
    if (!layout.is_system()) std::ranges::move(enabled_services(resolved_path(layout.root)), std::back_inserter(units));
    const std::set<PublicKey> ours{keys.begin(), keys.end()};
    std::vector<OtherClient> found;
    for (const SystemdUnit& unit : units) {
        const std::optional<ClientUnit> client = recognize_client(unit);
        if (!client) continue;
        std::string held;
        for (const std::filesystem::path& folder : client->key_folders) {
            if (held.empty()) held = describe_held_keys(folder, ours, {});
        }
        const auto has_keystores = [](const std::filesystem::path& folder) { return !search_keystores(folder).files.empty(); };
        const bool has_other_keys = held.empty() && std::ranges::any_of(client->key_folders, has_keystores);
        for (const std::string& origin : origins) {
            if (held.empty() && client->validates) held = describe_held_keys(origin, ours, layout.keystores());
        }
        if (!held.empty()) found.emplace_back(describe_other_client(unit, *client, held)).has_other_keys = has_other_keys;
    }
    return found;
}

std::vector<OtherClient> find_other_clients(const Layout& layout, const std::string& part, const std::string& origin) {
    const Result<OptionValues> options = read_instance_options(layout.file_of(part));
    if (part == "protector" || !options) return {};
    KeyChoice choice = key_choice_of(options.value());
    choice.instance_file = layout.file_of(part).string();
    const Result<Installation> installed = find_installed_keys(choice, "", true);
    if (!installed) return {};
    std::vector<PublicKey> keys = installed.value().registry.keys();
    std::erase_if(keys, [&installed](const PublicKey& key) { return !installed.value().registry.may_sign(key); });
    if (keys.empty() && installed.value().folder.keys.empty()) return {};
    std::vector<std::string> origins = read_key_origins(layout.settings());
    origins.push_back(origin);
    return find_other_clients(layout, keys, origins);
}

void warn_of(const std::vector<OtherClient>& clients) {
    for (const OtherClient& client : clients) print_warning(client.warning + ": " + client.remedy);
}

Result<void> refuse_beside(const std::vector<OtherClient>& clients) {
    if (std::ranges::all_of(clients, &OtherClient::has_other_keys)) {
        warn_of(clients);
        return success();
    }
    std::string text = "refusing to use these keys beside another validator client:\n";
    for (const OtherClient& client : clients) {
        if (!client.has_other_keys) text += "  " + client.warning + ": " + client.remedy + "\n";
    }
    return failure(ErrorCode::kRefused, text +
                                            "Then run this command again. If a client has only other validators, disable "
                                            "its unit until this command has finished");
}

}  // namespace holdfast::cli
