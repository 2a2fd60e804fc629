// `holdfast keys list`.
#include <string>
#include <vector>

#include "cli/keys/installed_keys.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/text_table.hpp"
#include "distributed/duties/cluster_validators.hpp"
#include "distributed/operations/lock_lookup.hpp"
#include "distributed/operations/registration_store.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/registry_json.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kListProgram = "holdfast keys list";

std::string builder_text(const signing::KeySettings& settings) {
    std::string text = !settings.builder ? "" : *settings.builder ? "yes" : "no";
    if (const auto& factor = settings.builder_boost_factor) {
        text += (text.empty() ? "" : ", ") + (*factor == ~std::uint64_t{0} ? "always" : std::to_string(*factor) + " %");
    }
    if (settings.builder_config) text += text.empty() ? "builder_config" : ", builder_config";
    return text;
}

std::string name_of(const signing::FoundKey& key) {
    if (key.named) return to_hex(*key.named);
    return key.form == signing::KeyForm::kWallet ? "(several in a wallet)" : "(unknown)";
}

std::string json_of(const Installation& installation) {
    const signing::KeyFolder& folder = installation.folder;
    JsonWriter json;
    json.object([&] {
        json.list("keys", folder.keys, [&](const signing::FoundKey& key) {
            json.object([&] {
                duties::write_entry(json, installation.entry_of(key));
                json.member("file", key.file.string());
                json.member("client", key.origin);
            });
        });
        json.list("remote_keys", installation.remote_entries(),
                  [&](const duties::RegistryEntry& entry) { json.object([&] { duties::write_entry(json, entry); }); });
        json.list("disabled", folder.disabled, [&](const PublicKey& key) { json.value(key); });
        json.list("notes", folder.notes, [&](const std::string& note) { json.value(note); });
    });
    return json.take_line();
}

std::string with_origin(const std::string& value, duties::SettingOrigin origin) {
    return value.empty() ? value : value + " (" + std::string{to_string(origin)} + ")";
}

void add_key_row(TextTable& table, const std::string& name, const std::string& client, const duties::RegistryEntry& entry) {
    const signing::KeySettings& settings = entry.settings;
    const duties::SettingOrigins& origins = entry.origins;
    table.add({name, client, with_origin(settings.fee_recipient ? to_hex(*settings.fee_recipient) : "", origins.fee_recipient),
               with_origin(settings.gas_limit ? std::to_string(*settings.gas_limit) : "", origins.gas_limit),
               with_origin(duties::printable_graffiti(settings), origins.graffiti),
               with_origin(builder_text(settings), settings.builder ? origins.builder : origins.builder_boost_factor)});
}

std::string table_of(const Installation& installation) {
    const signing::KeyFolder& folder = installation.folder;
    const std::vector<duties::RegistryEntry> remote = installation.remote_entries();
    TextTable table{{"KEY", "CLIENT", "FEE RECIPIENT", "GAS LIMIT", "GRAFFITI", "BUILDER"}};
    for (const signing::FoundKey& key : folder.keys) add_key_row(table, name_of(key), key.origin, installation.entry_of(key));
    for (const duties::RegistryEntry& entry : remote)
        add_key_row(table, to_hex(entry.key.value_or(PublicKey{})), "remote signer", entry);
    std::string text = table.text() + "\n" + count_text(folder.keys.size() + remote.size(), "key");
    if (!folder.disabled.empty()) text += "; " + count_text(folder.disabled.size(), "more is", "more are") + " disabled";
    text += "\n";
    for (const std::string& note : folder.notes) text += note + "\n";
    return text;
}

// A folder without a usable keystore is an error, unless its keys are disabled or elsewhere.
Result<Installation> installation_to_list(const KeyChoice& choice, const std::string& data_dir) {
    Result<Installation> found = find_installation(choice, data_dir, false);
    if (found || found.error().code != ErrorCode::kNotFound) return found;
    Result<Installation> empty = find_installation(choice, data_dir, true);
    const bool explained = empty && !(empty.value().folder.disabled.empty() && empty.value().registry.keys().empty() &&
                                      empty.value().unknown.empty());
    return explained ? std::move(empty) : std::move(found);
}

// The shares in a DV node's folder have the cluster's fee recipient and gas limit.
Result<void> add_cluster_settings(const std::string& keystores, const std::string& data_dir, Installation& installation) {
    const auto cluster = distributed::find_lock_of_shares(keystores, installation.registry.keys());
    if (!cluster) return success();
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(cluster->lock, cluster->folder, data_dir));
    if (!store.problem().empty()) installation.unknown.push_back(store.problem());
    installation.registry.set_cluster(distributed::cluster_validators(cluster->lock, cluster->node, store.registrations()));
    return success();
}

}  // namespace

int run_keys_list(const Words& words) {
    KeyChoice choice{};
    std::string data_dir;
    bool json = false;
    OptionSet set{kListProgram,
                  "list the keys of a folder and its instance, with their effective settings, without decrypting them",
                  "Example:\n  holdfast keys list --keystores /var/lib/lighthouse/validators\n"};
    declare_keystores(set, choice);
    declare_data_dir(set, choice, data_dir);
    set.toggle({.name = "json", .help = "print JSON", .in_file = false}, json);
    Words none;
    if (const auto code = read_words(set, {.program = kListProgram}, words, none)) return *code;
    Result<Installation> installation = installation_to_list(choice, data_dir);
    if (!installation) return fail(kListProgram, installation.error().message);
    const Result<void> added = add_cluster_settings(choice.keystores, data_dir, installation.value());
    if (!added) return fail(kListProgram, added.error().message);
    warn_not_included(installation.value().omissions());
    json ? print_json(json_of(installation.value())) : print_text(table_of(installation.value()));
    return kExitDone;
}

}  // namespace holdfast::cli
