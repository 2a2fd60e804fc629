// `holdfast keys list`.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cli/keys/installed_keys.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/pair/served_entry.hpp"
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

struct ListedKey {
    duties::RegistryEntry entry;
    std::string name;
    std::string client{};
    std::string file{};
};

struct KeyListing {
    std::vector<ListedKey> local;
    std::vector<ListedKey> remote;
    std::vector<PublicKey> disabled;
    std::vector<std::string> notes;
    std::vector<std::string> omissions;

    void add_without_file(const duties::RegistryEntry& entry) {
        const bool is_remote = is_at_remote_signer(entry);
        (is_remote ? remote : local)
            .push_back({entry, to_hex(entry.key.value_or(PublicKey{})), is_remote ? "remote signer" : ""});
    }
};

KeyListing listing_of(const Installation& installation) {
    const signing::KeyFolder& folder = installation.folder;
    KeyListing listing{{}, {}, folder.disabled, folder.notes, installation.omissions()};
    for (const signing::FoundKey& key : folder.keys)
        listing.local.push_back({installation.entry_of(key), name_of(key), key.origin, key.file.string()});
    for (const duties::RegistryEntry& entry : installation.remote_entries()) listing.add_without_file(entry);
    return listing;
}

// The running instance decides. The files add only their names, and the keystores that it loads at its next start.
void use_running_entries(const std::vector<duties::RegistryEntry>& entries, KeyListing& listing) {
    std::map<PublicKey, ListedKey> files;
    std::set<PublicKey> disabled{listing.disabled.begin(), listing.disabled.end()};
    for (ListedKey& key : std::exchange(listing.local, {})) {
        if (key.entry.key) files.emplace(*key.entry.key, std::move(key));
    }
    listing.remote.clear();
    for (const duties::RegistryEntry& entry : entries) {
        const PublicKey key = entry.key.value_or(PublicKey{});
        auto file = files.extract(key);
        disabled.erase(key);
        if (entry.status == duties::KeyStatus::kDisabled) disabled.insert(key);
        if (entry.status != duties::KeyStatus::kEnabled) continue;
        if (file) {
            file.mapped().entry = entry;
            listing.local.push_back(std::move(file.mapped()));
        } else {
            listing.add_without_file(entry);
        }
    }
    if (!files.empty())
        listing.notes.push_back("The running instance has not loaded " + count_text(files.size(), "key") + " yet");
    for (auto& [key, listed] : files) listing.local.push_back(std::move(listed));
    listing.disabled.assign(disabled.begin(), disabled.end());
    std::erase(listing.omissions, kUnlistedSignerKeys);
}

std::string json_of(const KeyListing& listing) {
    JsonWriter json;
    json.object([&] {
        json.list("keys", listing.local, [&](const ListedKey& key) {
            json.object([&] {
                duties::write_entry(json, key.entry);
                json.member("file", key.file);
                json.member("client", key.client);
            });
        });
        json.list("remote_keys", listing.remote,
                  [&](const ListedKey& key) { json.object([&] { duties::write_entry(json, key.entry); }); });
        json.list("disabled", listing.disabled, [&](const PublicKey& key) { json.value(key); });
        json.list("notes", listing.notes, [&](const std::string& note) { json.value(note); });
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

std::string table_of(const KeyListing& listing) {
    TextTable table{{"KEY", "CLIENT", "FEE RECIPIENT", "GAS LIMIT", "GRAFFITI", "BUILDER"}};
    for (const auto* keys : {&listing.local, &listing.remote}) {
        for (const ListedKey& key : *keys) add_key_row(table, key.name, key.client, key.entry);
    }
    std::string text = table.text() + "\n" + count_text(listing.local.size() + listing.remote.size(), "key");
    if (!listing.disabled.empty()) text += "; " + count_text(listing.disabled.size(), "more is", "more are") + " disabled";
    text += "\n";
    for (const std::string& note : listing.notes) text += note + "\n";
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

Result<KeyListing> list_files(const KeyChoice& choice, const std::string& data_dir) {
    HOLDFAST_TRY(Installation installation, installation_to_list(choice, data_dir));
    HOLDFAST_TRY(add_cluster_settings(choice.keystores, data_dir, installation));
    return listing_of(installation);
}

Result<KeyListing> list_keys(const KeyChoice& choice, const std::string& data_dir) {
    Result<KeyListing> files = list_files(choice, data_dir);
    if (!choice.instance) return files;
    const Result<std::vector<duties::RegistryEntry>> running = choice.instance->entries();
    // An instance has no keys early in its start.
    if (!running || (files && running.value().empty())) return files;
    if (!files) print_warning("listing only the running instance's keys: " + files.error().message);
    KeyListing listing = files ? std::move(files).value() : KeyListing{};
    use_running_entries(running.value(), listing);
    return listing;
}

}  // namespace

int run_keys_list(const Words& words) {
    KeyChoice choice{};
    std::string data_dir;
    bool json = false;
    OptionSet set{
        kListProgram,
        "list the keys of this machine's instance, or of a folder, with their effective settings, without decrypting them",
        "Example:\n  holdfast keys list --keystores /var/lib/lighthouse/validators\n"};
    declare_keystores(set, choice);
    declare_data_dir(set, choice, data_dir);
    set.toggle({.name = "json", .help = "print JSON", .in_file = false}, json);
    Words none;
    if (const auto code = read_words(set, {.program = kListProgram}, words, none)) return *code;
    const Result<KeyListing> listing = list_keys(choice, data_dir);
    if (!listing) return fail(kListProgram, listing.error().message);
    warn_not_included(listing.value().omissions);
    json ? print_json(json_of(listing.value())) : print_text(table_of(listing.value()));
    return kExitDone;
}

}  // namespace holdfast::cli
