// `holdfast keys add`: gives keys to the running instance, which passes them on to the other one.
#include <algorithm>
#include <set>

#include "cli/keys/backup_defaults.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/keys/keystore_search.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/pair/validator_listing.hpp"
#include "cli/setup/check/other_clients.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/signing/folder_use.hpp"
#include "shared/signing/keystore.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kAddProgram = "holdfast keys add";
constexpr std::size_t kKeysPerRequest = 1000;
// The request goes through the control socket, so the password protects nothing. The instance chooses its own.
constexpr const char* kTransferPassword = "control socket";

struct AddOptions : KeySource {
    std::optional<Address> fee_recipient;
};

struct Addition {
    std::vector<PublicKey> added{};
    std::size_t known{0};
    Problems errors{};
    Json::Value last_response{};
};

// For the keys from index `first` to before `end`.
std::string render_addition(const signing::KeystoreLoad& load, std::size_t first, std::size_t end, const History& history,
                            const Root& chain) {
    const std::set<PublicKey> keys{load.loaded.keys.begin() + static_cast<std::ptrdiff_t>(first),
                                   load.loaded.keys.begin() + static_cast<std::ptrdiff_t>(end)};
    std::vector<protection::MemberRecords::Entry> records = history.entries;
    std::erase_if(records, [&keys](const auto& record) { return !keys.contains(record.key); });
    JsonWriter json;
    json.object([&] {
        json.array("keystores", [&] {
            for (std::size_t i = first; i < end; ++i) {
                json.value(signing::encrypt_keystore(load.loaded.vault.at(i), kTransferPassword,
                                                     signing::KeyDerivation::kPbkdf2, true));
            }
        });
        json.list("passwords", keys, [&](const PublicKey&) { json.value(kTransferPassword); });
        if (!records.empty()) json.member("slashing_protection", protection::render_interchange(records, chain));
        json.object("settings", [&] {
            for (const PublicKey& key : keys) {
                json.object(to_hex(key), [&] {
                    if (load.settings.contains(key)) keymanager::write_settings(json, load.settings.at(key));
                });
            }
        });
    });
    return json.take_line();
}

Result<Addition> send_keys(const LocalInstance& instance, const signing::KeystoreLoad& load, const History& history,
                           const Root& chain) {
    Addition addition;
    const std::vector<PublicKey>& keys = load.loaded.keys;
    const Progress progress = keys.size() > kKeysPerRequest ? make_progress_bar("adding keys") : Progress{};
    for (std::size_t first = 0; first < keys.size(); first += kKeysPerRequest) {
        const std::size_t end = std::min(keys.size(), first + kKeysPerRequest);
        HOLDFAST_TRY(addition.last_response,
                     instance.call("POST", "/v1/keys", render_addition(load, first, end, history, chain)));
        if (progress) progress(end, keys.size());
        for (std::size_t i = first; i < end; ++i) {
            const Json::Value& result = items(addition.last_response["keys"])[static_cast<Json::ArrayIndex>(i - first)];
            const std::string status = text_in(result, "status");
            if (status == "imported") {
                addition.added.push_back(keys[i]);
            } else if (status == "duplicate") {
                ++addition.known;
            } else {
                addition.errors.push_back(to_hex(keys[i]) + " was not added: " + text_in(result, "message"));
            }
        }
    }
    return addition;
}

Result<Installation> installation_of(const LocalInstance& instance) {
    return read_installation(key_choice_of(instance.options), instance.options, "", true);
}

// Shows whom the blocks of these keys will pay.
void print_recipients(const AddOptions& options, const LocalInstance& instance, const std::vector<PublicKey>& keys) {
    const Result<Installation> installed = installation_of(instance);
    if (!installed) return print_warning("cannot show the fee recipients: " + installed.error().message);
    std::vector<duties::RegistryEntry> entries;
    std::size_t others = 0;
    for (const PublicKey& key : keys) {
        entries.push_back(installed.value().registry.find(key));
        if (options.fee_recipient && entries.back().settings.fee_recipient != options.fee_recipient) ++others;
    }
    if (!options.connection.json) print_text(describe_recipients(entries));
    if (others > 0)
        print_warning("--fee-recipient does not apply to " + count_text(others, "key") +
                      " that the instance already had; use `holdfast set --validators`");
}

// The address travels with the keys, so that they never pay another one.
void use_fee_recipient(const Address& address, signing::KeystoreLoad& load) {
    if (!load.fee_recipient_files.empty()) {
        print_warning("with --fee-recipient, these keys do not follow " + load.fee_recipient_files.begin()->second +
                      ". That is right for megapool validators outside the smoothing pool, but Rocket Pool penalizes a wrong "
                      "address; see docs/integrate/staking-pools.md");
        load.fee_recipient_files.clear();
    }
    std::size_t replaced = 0;
    for (const PublicKey& key : load.loaded.keys) {
        if (std::exchange(load.settings[key].fee_recipient, address).value_or(address) != address) ++replaced;
    }
    if (replaced > 0) print_warning("--fee-recipient replaces the folder's address of " + count_text(replaced, "key"));
}

// Stores --fee-recipient as `holdfast set` does, so that it outranks older entries in the instances' files. Without keys, the
// response only tells whether the other instance has confirmed everything.
Result<Json::Value> store_fee_recipient(const AddOptions& options, const LocalInstance& instance,
                                        const std::vector<PublicKey>& keys) {
    JsonWriter json;
    json.object([&] {
        json.object("set", [&] {
            if (!keys.empty()) keymanager::write_settings(json, {options.fee_recipient});
        });
        json.list("validators", keys, [&](const PublicKey& key) { json.value(key); });
    });
    return instance.call("POST", "/v1/settings", json.take_line());
}

// An operator who forgot the file repeats the command with it. Records never go down.
Result<void> import_records_of(const std::set<PublicKey>& present, History history, const Connection& connection) {
    std::erase_if(history.entries, [&present](const auto& record) { return !present.contains(record.key); });
    if (history.entries.empty()) return success();
    const std::vector<MemberOutcome> outcomes = send_records(connection, history.entries);
    if (exit_code(outcomes, connection.cluster.quorum) == kExitFailed)
        return failure(ErrorCode::kUnavailable,
                       render_table(outcomes) + "the slashing-protection data did not reach a quorum of protectors");
    if (!connection.json)
        print_text("Imported the slashing-protection data of " + count_text(history.entries.size(), "key") +
                   " that the instance already had.\n");
    return success();
}

int report_addition(const KeySource& options, const LocalInstance& instance, const Addition& addition) {
    const std::string unconfirmed = instance.unconfirmed(addition.last_response);
    complain(kAddProgram, addition.errors);
    if (!unconfirmed.empty()) report_error(kAddProgram, "warning: " + unconfirmed);
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("added", addition.added.size());
            json.count("known", addition.known);
            json.count("failed", addition.errors.size());
        });
        print_json(json.take_line());
    } else {
        print_format("Added %s at %s; %zu already present.\n", count_text(addition.added.size(), "key").c_str(),
                     LocalInstance::confirmed(addition.last_response).c_str(), addition.known);
        if (!addition.added.empty()) {
            print_text(
                "New keys sign after the doppelganger check of two to three epochs, if it is on. No other client may ever run "
                "with them.\n");
        }
        print_result(!addition.added.empty());
    }
    if (!addition.errors.empty()) return kExitFailed;
    return unconfirmed.empty() ? kExitDone : kExitPartly;
}

// Returns whether there are any.
bool warn_of_disabled_keys(const LocalInstance& instance, std::vector<PublicKey> added) {
    const Result<std::set<PublicKey>> enabled = instance.enabled_keys();
    std::erase_if(added, [&enabled](const PublicKey& key) { return !enabled || enabled.value().contains(key); });
    if (added.empty()) return false;
    print_warning(count_text(added.size(), "added key") + " will NOT sign, first " + to_hex(added.front()) +
                  ": a settings file of either instance has `enabled = false`");
    return true;
}

// Those that the instance expects but cannot load, as with a damaged keystore. None if it does not list its validators yet.
std::set<std::string> missing_keys(const LocalInstance& instance) {
    InstanceClient client{instance.address};
    const Result<ValidatorListing> listing = fetch_validators(client, "&queues=skip&status=not_signing");
    std::set<std::string> keys;
    if (!listing) return keys;
    for (const Json::Value& one : listing.value().validators) {
        if (text_in(one, "suspended") == "key_missing") keys.insert(text_in(one, "pubkey"));
    }
    return keys;
}

// Returns the exit code, or the reason for exit code 1.
Result<int> add_keys(const AddOptions& options, const LocalInstance& instance) {
    HOLDFAST_TRY(const Installation installed, installation_of(instance));
    HOLDFAST_TRY(const std::set<PublicKey> enabled, instance.enabled_keys());
    const duties::ValidatorRegistry& target = installed.registry;
    Result<signing::KeyFolder> folder = options.from.look();
    if (!folder) return fail(kAddProgram, folder.error().message + "; nothing was changed");
    const std::string missing_history = missing_history_message(folder.value());
    // The keys that the instance already has need no password.
    std::set<PublicKey> present;
    const std::set<std::string> missing = missing_keys(instance);
    std::erase_if(folder.value().keys, [&](const signing::FoundKey& key) {
        if (!key.named || !enabled.contains(*key.named) || missing.contains(to_hex(*key.named))) return false;
        present.insert(*key.named);
        return true;
    });
    std::vector<signing::FoundKey> foreign = folder.value().keys;
    std::erase_if(foreign, [&target](const signing::FoundKey& key) {
        return key.named && target.location(*key.named) != duties::KeyLocation::kUnknown;
    });
    HOLDFAST_TRY(signing::check_keys_not_in_use(options.from.keystores, foreign));
    if (options.history.empty() && !options.new_validators) return complain(kAddProgram, {missing_history});
    Prompter prompter{true};
    Result<signing::KeystoreLoad> load = open_keys(folder.value(), prompter);
    if (!load) return fail(kAddProgram, load.error().message + "\nnothing was changed");
    if (options.fee_recipient) use_fee_recipient(*options.fee_recipient, load.value());
    HOLDFAST_TRY(apply_backup_defaults(options.from.keystores, target, load.value()));
    const std::string followed = drop_followed_addresses(target, load.value());
    if (const auto checked = check_addresses(options, folder.value(), load.value()); !checked)
        return complain(kAddProgram, {checked.error().message});
    if (!options.connection.json && !folder.value().keys.empty())
        print_text(describe_found(folder.value(), load.value()) + followed);
    warn_of_foreign_deposits(options, folder.value(), load.value());
    warn_of_fee_recipient_files(target, load.value());
    std::vector<PublicKey> keys = load.value().loaded.keys;
    std::erase_if(keys, [&enabled](const PublicKey& key) { return enabled.contains(key); });
    CheckedHistory checked;
    const Problems problems = check_history(options, keys, checked);
    if (!problems.empty()) return complain(kAddProgram, problems);
    const Layout layout{resolved_path(options.connection.cluster_file).parent_path().parent_path().parent_path()};
    HOLDFAST_TRY(refuse_beside(find_other_clients(layout, keys, {options.from.keystores})));
    try_record_key_origin(options.connection.cluster_file, options.from.keystores);
    HOLDFAST_TRY(import_records_of(present, checked.history, options.connection));
    HOLDFAST_TRY(Addition addition,
                 send_keys(instance, load.value(), checked.history, options.connection.cluster.chain.genesis_validators_root));
    if (options.fee_recipient || addition.last_response.isNull()) {
        HOLDFAST_TRY(addition.last_response, store_fee_recipient(options, instance, addition.added));
    }
    addition.known += present.size();
    present.insert(addition.added.begin(), addition.added.end());
    print_recipients(options, instance, {present.begin(), present.end()});
    const int code = report_addition(options, instance, addition);
    return warn_of_disabled_keys(instance, addition.added) && code == kExitDone ? kExitPartly : code;
}

}  // namespace

int run_keys_add(const Words& words) {
    AddOptions options;
    OptionSet set{kAddProgram, "add keys, with their settings and slashing-protection data, to both running instances",
                  "Examples:\n"
                  "  sudo holdfast keys add --from validator_keys --new-validators\n"
                  "  sudo holdfast keys add --from /var/lib/lighthouse/validators --slashing-protection-file export.json\n\n"
                  "Run it on the machine of either instance. Stop and disable the previous client first.\n\n"
                  "Exit codes: 0 done, 3 done but the other instance has not confirmed it or a key is disabled,\n"
                  "1 a key was not added, 2 usage error or invalid slashing-protection file.\n"};
    options.connection.without_operator = act_as_instance;
    declare_key_source(set, options, Identity::Need::kCluster);
    std::string fee_recipient;
    set.text({.name = "fee-recipient",
              .value = "ADDRESS",
              .help = "fee recipient of the added keys",
              .standard = "their folder's, or else the instance's default"},
             fee_recipient);
    set.check_with([&](Problems& problems) {
        if (fee_recipient.empty()) return;
        const Result<Address> address = signing::parse_fee_recipient(fee_recipient);
        if (!address) return problems.push_back("fee-recipient: " + address.error().message);
        options.fee_recipient = address.value();
    });
    set.set_common({"fee-recipient", "password-file", "slashing-protection-file", "new-validators"});
    Words none;
    if (const auto code = read_words(set, {.program = kAddProgram}, words, none)) return *code;
    const Result<LocalInstance> instance =
        LocalInstance::locate(std::filesystem::path{options.connection.cluster_file}.parent_path());
    if (!instance) return fail(kAddProgram, instance.error().message);
    const Result<Json::Value> running = instance.value().call("GET", "/v1/settings");
    if (!running) return fail(kAddProgram, running.error().message + "; nothing was changed");
    const Result<int> code = add_keys(options, instance.value());
    return code ? code.value() : fail(kAddProgram, code.error().message);
}

}  // namespace holdfast::cli
