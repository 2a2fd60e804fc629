// `holdfast keys add`: gives keys to the running instance, which passes them on to the other one.
#include <algorithm>
#include <cstdio>
#include <map>
#include <set>

#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/pair/local_instance.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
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

struct Addition {
    std::size_t added{0};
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
    for (std::size_t first = 0; first < keys.size(); first += kKeysPerRequest) {
        const std::size_t end = std::min(keys.size(), first + kKeysPerRequest);
        HOLDFAST_TRY(addition.last_response,
                     instance.call("POST", "/v1/keys", render_addition(load, first, end, history, chain)));
        for (std::size_t i = first; i < end; ++i) {
            const Json::Value& result = items(addition.last_response["keys"])[static_cast<Json::ArrayIndex>(i - first)];
            const std::string status = text_in(result, "status");
            if (status == "imported" || status == "duplicate") {
                ++(status == "imported" ? addition.added : addition.known);
            } else {
                addition.errors.push_back(to_hex(keys[i]) + " was not added: " + text_in(result, "message"));
            }
        }
    }
    return addition;
}

// Shows whom the blocks of these keys will pay.
void print_recipients(const duties::ValidatorRegistry& target, const signing::KeystoreLoad& load) {
    std::map<std::string, std::size_t> counts;
    for (const PublicKey& key : load.loaded.keys) {
        duties::RegistryEntry entry = target.find(key);
        const auto own = load.settings.find(key);
        const bool is_new = entry.location == duties::KeyLocation::kUnknown || entry.status == duties::KeyStatus::kDeleted;
        if (is_new && !entry.above_key_folder().fee_recipient)
            entry = target.find_unnamed(own != load.settings.end() ? own->second : signing::KeySettings{});
        const auto& address = entry.settings.fee_recipient;
        ++counts[address ? to_hex(*address) + " (" + std::string{to_string(entry.origins.fee_recipient)} + ")" : "NONE"];
    }
    for (const auto& [address, count] : counts)
        std::printf("Fee recipient of %s: %s\n", count_text(count, "key").c_str(), address.c_str());
}

int report_addition(const KeySource& options, const LocalInstance& instance, const Addition& addition) {
    const std::string unconfirmed = instance.unconfirmed(addition.last_response);
    complain(kAddProgram, addition.errors);
    if (!unconfirmed.empty()) report_error(kAddProgram, "warning: " + unconfirmed);
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("added", addition.added);
            json.count("known", addition.known);
            json.count("failed", addition.errors.size());
        });
        std::fputs(json.take_line().c_str(), stdout);
    } else {
        std::printf("Added %s at %s; %zu already present.\n", count_text(addition.added, "key").c_str(),
                    LocalInstance::confirmed(addition.last_response).c_str(), addition.known);
        if (addition.added > 0) {
            std::printf(
                "New keys sign after the doppelganger check of two to three epochs. No other client may ever run with them.\n");
        }
        print_result(addition.added > 0);
    }
    if (!addition.errors.empty()) return kExitFailed;
    return unconfirmed.empty() ? kExitDone : kExitPartly;
}

int add_keys(const KeySource& options, const LocalInstance& instance) {
    const Result<Installation> installed = read_installation(key_choice_of(instance.options), instance.options, "", true);
    if (!installed) return fail(kAddProgram, installed.error().message);
    const duties::ValidatorRegistry& target = installed.value().registry;
    Result<signing::KeyFolder> folder = options.from.look();
    if (!folder) return fail(kAddProgram, folder.error().message + "; nothing was changed");
    // The instance itself uses the keys that it already has.
    std::vector<signing::FoundKey> fresh = folder.value().keys;
    std::erase_if(fresh, [&target](const signing::FoundKey& key) {
        return key.named && target.location(*key.named) != duties::KeyLocation::kUnknown;
    });
    const Result<void> unused = signing::check_keys_not_in_use(options.from.keystores, fresh);
    if (!unused) return fail(kAddProgram, unused.error().message);
    if (options.history.empty() && !options.new_validators)
        return complain(kAddProgram, {missing_history_message(folder.value())});
    Prompter prompter{true};
    Result<signing::KeystoreLoad> load = open_keys(folder.value(), prompter);
    if (!load) return fail(kAddProgram, load.error().message + "\nnothing was changed");
    const std::string followed = drop_followed_addresses(target, load.value());
    if (!options.connection.json) {
        std::fputs((describe_found(folder.value(), load.value()) + followed).c_str(), stdout);
        print_recipients(target, load.value());
    }
    warn_of_fee_recipient_files(target, load.value());
    std::vector<PublicKey> keys = load.value().loaded.keys;
    std::erase_if(keys, [&target](const PublicKey& key) {
        return target.location(key) != duties::KeyLocation::kUnknown && target.may_sign(key);
    });
    CheckedHistory checked;
    const Problems problems = keys.empty() ? Problems{} : check_history(options, keys, checked);
    if (!problems.empty()) return complain(kAddProgram, problems);
    const Result<Addition> addition =
        send_keys(instance, load.value(), checked.history, options.connection.cluster.chain.genesis_validators_root);
    return addition ? report_addition(options, instance, addition.value()) : fail(kAddProgram, addition.error().message);
}

}  // namespace

int run_keys_add(const Words& words) {
    KeySource options;
    OptionSet set{kAddProgram, "add keys, with their settings and slashing-protection data, to both running instances",
                  "Examples:\n"
                  "  sudo holdfast keys add --from validator_keys --new-validators\n"
                  "  sudo holdfast keys add --from /var/lib/lighthouse/validators --slashing-protection-file export.json\n\n"
                  "Run it on the machine of either instance. Stop and disable the previous client first.\n\n"
                  "Exit codes: 0 done, 3 done but the other instance has not confirmed it, 1 a key was not added,\n"
                  "2 usage error or invalid slashing-protection file.\n"};
    declare_key_source(set, options, Identity::Need::kCluster);
    set.set_common({"password-file", "slashing-protection-file", "new-validators"});
    Words none;
    if (const auto code = read_words(set, {.program = kAddProgram}, words, none)) return *code;
    const Result<LocalInstance> instance =
        LocalInstance::find(std::filesystem::path{options.connection.cluster_file}.parent_path());
    if (!instance) return fail(kAddProgram, instance.error().message);
    const Result<Json::Value> running = instance.value().call("GET", "/v1/settings");
    if (!running) return fail(kAddProgram, running.error().message + "; nothing was changed");
    return add_keys(options, instance.value());
}

}  // namespace holdfast::cli
