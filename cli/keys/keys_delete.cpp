// `holdfast keys delete`.
#include <algorithm>

#include "cli/keys.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/keys/key_removal.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/protection/halts.hpp"
#include "cli/protection/signing_instances.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/folder_use.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kDeleteProgram = "holdfast keys delete";

struct DeleteOptions {
    Connection connection;
    KeyChoice from{.keystores = default_key_folder().string()};
    std::string to;
    bool while_running{false};
    bool all{false};
    bool yes{false};
};

// The instance of this machine, if the key folder is its own.
std::optional<LocalInstance> instance_of_folder(const DeleteOptions& options) {
    Result<LocalInstance> instance =
        LocalInstance::locate(std::filesystem::path{options.connection.cluster_file}.parent_path());
    if (!instance) return std::nullopt;
    const std::string folder = option_text(instance.value().options, "keystores");
    std::error_code error;
    const bool is_own = folder.empty() ? options.from.keystores == default_key_folder()
                                       : std::filesystem::equivalent(folder, options.from.keystores, error);
    return is_own ? std::optional{std::move(instance).value()} : std::nullopt;
}

Result<Installation> installation_to_change(const DeleteOptions& options, RemovalPlan& plan) {
    KeyChoice choice = options.from;
    const auto local = LocalInstance::locate(std::filesystem::path{options.connection.cluster_file}.parent_path());
    if (!local && local.error().code == ErrorCode::kRefused && !options.while_running)
        return failure(ErrorCode::kRefused,
                       local.error().message + ".\n" +
                           leaving_during_growth(std::filesystem::path{options.connection.cluster_file}.parent_path()));
    if (local && local.value().options.contains("data-dir"))
        plan.store = std::filesystem::path{option_text(local.value().options, "data-dir")} / keymanager::kStoreFolder;
    if (std::optional<LocalInstance> instance = instance_of_folder(options)) {
        if (choice.passwords.empty() && choice.password_file.empty()) choice = key_choice_of(instance->options);
        choice.instance = std::make_shared<const LocalInstance>(*instance);
        if (!options.while_running && instance->call("GET", "/v1/settings")) plan.running = std::move(instance);
    }
    if (!plan.running && !options.while_running && signing::folder_in_use(options.from.keystores)) {
        return failure(ErrorCode::kRefused,
                       "an instance or a signer on this machine is using the keys in " + options.from.keystores +
                           ": stop it first. With --while-running the keys are deleted anyway; it then gets no "
                           "approvals for them, and misses their duties until it is restarted");
    }
    return find_installed_keys(choice, "", true);
}

// The keys that the files or the running instance have.
Result<std::set<PublicKey>> installed_keys(const Installation& installation, const RemovalPlan& plan) {
    std::set<PublicKey> keys;
    if (plan.running) {
        HOLDFAST_TRY(keys, plan.running->enabled_keys());
    }
    for (const PublicKey& key : installation.registry.keys()) keys.insert(key);
    for (const PublicKey& key : installation.book->in_state(keymanager::KeyState::kLeaving)) keys.insert(key);
    for (const signing::FoundKey& file : installation.folder.disabled_files) {
        if (file.named) keys.insert(*file.named);
    }
    return keys;
}

// `holdfast validators` shows indices and abbreviated keys.
std::string full_key(const std::string& text, const std::set<PublicKey>& installed, const RemovalPlan& plan) {
    if (plan.running && parse_decimal(text)) {
        const Result<Json::Value> listed = plan.running->call("GET", "/validators?form=json&queues=skip&q=" + text);
        for (const Json::Value& one : listed ? items(listed.value()["validators"]) : Json::Value::nullSingleton()) {
            if (text_in(one, "index") == text) return text_in(one, "pubkey");
        }
    }
    const auto matches = [&text](const PublicKey& key) { return to_short_hex(key) == text; };
    if (!text.contains("..") || std::ranges::count_if(installed, matches) != 1) return text;
    return to_hex(*std::ranges::find_if(installed, matches));
}

Result<void> choose_named_keys(const Connection& connection, const Words& operands, Installation& installation,
                               RemovalPlan& plan, Problems& problems) {
    HOLDFAST_TRY(std::set<PublicKey> known, installed_keys(installation, plan));
    known.insert(installation.expected.begin(), installation.expected.end());
    std::vector<PublicKey> keys;
    for (const std::string& text : operands) {
        const std::string key = full_key(text, known, plan);
        if (parse_decimal(key)) {
            problems.push_back("no instance on this machine lists a validator with the index " + key +
                               ": give its public key, which `holdfast keys list --json` shows");
        } else {
            add_key(key, keys, problems);
        }
    }
    if (!problems.empty()) return success();
    Prompter prompter{true};
    HOLDFAST_TRY(installation.identify(keys, prompter));
    // An earlier run may have moved them.
    for (const std::filesystem::path& folder : {plan.to, plan.unused_folder()}) {
        HOLDFAST_TRY(const signing::KeyFolder moved, copies_in(folder, keys));
        for (const signing::FoundKey& file : moved.keys) known.insert(file.named.value_or(PublicKey{}));
    }
    plan.keys = {keys.begin(), keys.end()};
    std::erase_if(keys, [&](const PublicKey& key) {
        return known.contains(key) || installation.book->find(key) != nullptr ||
               installation.registry.location(key) != duties::KeyLocation::kUnknown;
    });
    // The instance drops a remote key as soon as an earlier run has halted it.
    const bool may_be_remote = !keys.empty() && std::ranges::contains(installation.unknown, kUnlistedSignerKeys);
    const Halts halts = !may_be_remote ? Halts{} : query_halts(connection, {.quorum_suffices = true});
    for (const PublicKey& key : keys) {
        if (std::ranges::count(halts.records.covering(key), protection::HaltReason::kMoved, &protection::HaltRecord::reason) >
            0)
            continue;
        problems.push_back("key " + to_hex(key) + " is not installed here, or another client's files disable it");
    }
    for (const signing::FoundKey& file : installation.folder.keys) {
        const Result<void> removable = signing::check_removable(file);
        if (!removable && !plan.running && file.named && plan.keys.contains(*file.named))
            problems.push_back(removable.error().message);
    }
    return success();
}

// The other instance may have more keys than this one. Only in shared mode do the protectors also serve other installations.
Result<void> choose_all_keys(const DeleteOptions& options, Installation& installation, RemovalPlan& plan) {
    Prompter prompter{true};
    HOLDFAST_TRY(installation.identify({}, prompter));
    HOLDFAST_TRY(plan.keys, installed_keys(installation, plan));
    const protection::Cluster& cluster = options.connection.cluster;
    const RecordedHistory recorded = read_recorded_history(options.connection);
    if (exit_code(recorded.outcomes, cluster.quorum) == kExitFailed)
        return failure(
            ErrorCode::kUnavailable,
            render_table(recorded.outcomes) + "nothing was changed: a quorum of protectors must be running to halt the keys");
    std::set<PublicKey> others;
    for (const RecordUnion::Entry& entry : recorded.records.all()) {
        if (!plan.keys.contains(entry.key)) others.insert(entry.key);
    }
    if (cluster.mode == protection::Mode::kFenced && instance_of_folder(options)) plan.keys.merge(others);
    if (!others.empty())
        print_warning("the protectors know " + count_text(others.size(), "other key") + ", which this command does NOT halt");
    if (plan.keys.empty()) return failure(ErrorCode::kNotFound, "there are no keys in " + plan.keystores);
    return confirm_by_typing("delete", options.yes || !prompter.possible(),
                             "stop all " + count_text(plan.keys.size(), "validator"));
}

// The keys that are in neither the destination nor the folder beside it.
std::set<PublicKey> keys_without_copy(const RemovalPlan& plan) {
    std::set<PublicKey> absent = plan.keys;
    for (const std::filesystem::path& folder : {plan.to, plan.unused_folder()}) {
        const Result<signing::KeyFolder> copies = copies_in(folder, {plan.keys.begin(), plan.keys.end()});
        if (!copies) continue;
        for (const signing::FoundKey& file : copies.value().keys) absent.erase(file.named.value_or(PublicKey{}));
    }
    return absent;
}

// As on the second machine of a pair: an earlier command has handed out the keys, and this one only removes their files.
bool removes_only_copies(const Installation& installation, const RemovalPlan& plan) {
    const auto was_deleted = [&](const signing::FoundKey& file) {
        return file.named && !installation.book->allows(*file.named);
    };
    return plan.stopped.empty() && !plan.unused.keys.empty() && std::ranges::all_of(plan.unused.keys, was_deleted);
}

// With public keys, because the instances forget the indices of deleted keys.
std::string delete_command(const RemovalPlan& plan) {
    std::string keys = " --all";
    if (!plan.all) {
        keys.clear();
        for (const PublicKey& key : plan.keys) keys += " " + to_hex(key);
    }
    return "holdfast keys delete" + keys + " --to " + shell_word(plan.to.string());
}

std::string describe_removal(const Installation& installation, const RemovalPlan& plan, const Removal& removal,
                             const SigningInstances& instances) {
    const std::string to = plan.to.string();
    std::vector<duties::RegistryEntry> entries;
    const std::set<PublicKey> absent = keys_without_copy(plan);
    for (const signing::FoundKey& file : plan.used.keys) {
        if (installation.entry_of(file).status == duties::KeyStatus::kEnabled) entries.push_back(installation.entry_of(file));
    }
    for (const PublicKey& key : absent) {
        if (installation.book->allows(key) && plan.stopped.contains(key)) entries.push_back(installation.registry.find(key));
    }
    std::string text = "Moved " + count_text(plan.used.keys.size(), "key") + " to " + to +
                       (plan.used.keys.empty() ? ".\n" : ", with passwords and slashing-protection data.\n") +
                       describe_recipients(entries);
    if (!plan.unused.keys.empty()) {
        text += "Moved " + count_text(plan.unused.keys.size(), "key") + " to " + plan.unused_folder().string() +
                ": disabled, deleted or halted earlier. Use those only if no other client has them,\nafter removing their "
                "`enabled = false` from its settings.toml.\n";
    }
    std::error_code error;
    if (plan.unused.keys.empty() && std::filesystem::exists(plan.unused_folder(), error))
        text += "Keep " + plan.unused_folder().string() + " too: it has keys that an earlier run did not put in " + to + ".\n";
    const auto was_deleted = [&installation](const signing::FoundKey& file) {
        return file.named && !installation.book->allows(*file.named);
    };
    if (plan.repeated && !plan.stopped.empty())
        text += "An earlier run stopped the keys in " + to + ". If a client already has them, give them to no other.\n";
    if (std::ranges::any_of(plan.unused.keys, was_deleted)) {
        text +=
            "An earlier command had deleted some of these keys. Use the folder of THAT command: a later copy lacks the "
            "fee\nrecipients from `holdfast set` and the Keymanager API.\n";
    }
    if (!absent.empty()) {
        text += "No keystore was found here for " + count_text(absent.size(), "key") + ", first " + to_hex(*absent.begin()) +
                ", so " + to +
                " is NOT a backup of them.\nThey are at a remote signer or on the other machine, or were moved earlier.\n"
                "If a remote signer has one, remove it from that signer or from remote-signer-keys.\n";
    }
    if (removal.deleted_at_instance > 0)
        text += "Deleted " + count_text(removal.deleted_at_instance, "key") + " at " +
                LocalInstance::confirmed(removal.response) + ".\n";
    if (removes_only_copies(installation, plan)) return text + describe(instances);
    text += describe(instances);
    if (!plan.running) return text + "Remove them from any other instance too, and restart each instance that had them.\n";
    return text + "In a pair, the other machine's key folder may still have their files. Run there:\n  " +
           delete_command(plan) + "\n";
}

void print_delete_advice(const DeleteOptions& options, const RemovalPlan& plan, const Removal& removal) {
    if (plan.stopped.empty() && plan.unused.keys.empty()) {
        print_format(
            "\nThe keys were stopped earlier, so this command had none to move. Use the folder of the earlier removal.\n"
            "Start another client no earlier than epoch %s.\n",
            std::to_string(removal.first_safe_epoch).c_str());
        return;
    }
    print_format(
        "\nTo use them with another client:\n"
        "  1. Import %s/%s into it.\n"
        "  2. Import the keys, and set their fee recipients.\n"
        "  3. Start it no earlier than epoch %s.\n",
        plan.to.c_str(), kCopiedHistoryFile, std::to_string(removal.first_safe_epoch).c_str());
    if (plan.used.keys.empty()) return;
    print_format(
        "To restore them here, first stop every other client that has used them, remove them from it, and import its\n"
        "slashing-protection data with `holdfast protection import`. Otherwise the validators can be slashed.\n"
        "Then run:\n"
        "  %s\n"
        "  holdfast keys %s --from %s\n",
        lift_command(options.connection, plan).c_str(), plan.running ? "add" : "import", shell_word(options.to).c_str());
}

// A script must not take the destination for a copy of every key. Keys at a remote signer, and those that an earlier removal
// has handed out, are not expected there.
bool destination_lacks_keys(const Installation& installation, const RemovalPlan& plan) {
    if (plan.only_copy_unused) return true;
    if (!plan.all || std::ranges::find(installation.unknown, kUnlistedSignerKeys) != installation.unknown.end()) return false;
    // The other machine may have the only keystore.
    return std::ranges::any_of(keys_without_copy(plan), [&](const PublicKey& key) {
        return plan.stopped.contains(key) && installation.registry.location(key) == duties::KeyLocation::kUnknown;
    });
}

// Returns the exit code, or the reason for exit code 1.
Result<int> delete_keys(const DeleteOptions& options, const Words& operands) {
    RemovalPlan plan{options.from.keystores, options.to, options.all};
    HOLDFAST_TRY(Installation installation, installation_to_change(options, plan));
    Problems problems;
    HOLDFAST_TRY(options.all ? choose_all_keys(options, installation, plan)
                             : choose_named_keys(options.connection, operands, installation, plan, problems));
    if (!problems.empty()) return complain(kDeleteProgram, problems);
    warn_not_included(installation.unknown);
    if (plan.running && !options.connection.json) {
        print_error_text("Stopping " + count_text(plan.keys.size(), "key") +
                         ". This can take a minute if another instance or a protector does not respond.\n");
    }
    HOLDFAST_TRY(const Removal removal, remove_installed_keys(options.connection, installation, plan));
    for (const std::string& file : removal.files_left)
        print_warning(file + (removal.folder_is_read_only
                                  ? " is in a read-only folder: remove it from that folder's source"
                                  : " also contains one of these keys: remove it with the client that wrote it"));
    if (removal.left_in_store > 0)
        print_warning("the instance's data directory still has " + count_text(removal.left_in_store, "halted key") +
                      ": start the instance and repeat this command");
    const bool unconfirmed =
        plan.running && removal.deleted_at_instance > 0 && !plan.running->unconfirmed(removal.response).empty();
    if (unconfirmed)
        report_error(kDeleteProgram,
                     "warning: the other instance has not confirmed the deletion; the halt stops the keys there");
    const SigningInstances instances =
        find_signing_instances(options.connection, std::vector<PublicKey>{plan.keys.begin(), plan.keys.end()});
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("deleted", plan.keys.size());
            json.count("first_safe_epoch", removal.first_safe_epoch);
            if (!plan.unused.keys.empty()) json.member("disabled_folder", plan.unused_folder().string());
            write_signing(json, instances);
        });
        print_json(json.take_line());
        warn_unless_halted(instances);
        if (!plan.unused.keys.empty())
            print_warning("keys that were disabled, deleted or halted earlier are in " + plan.unused_folder().string());
    } else {
        print_text(describe_removal(installation, plan, removal, instances));
        if (!removes_only_copies(installation, plan)) print_delete_advice(options, plan, removal);
    }
    if (destination_lacks_keys(installation, plan)) return kExitPartly;
    return removal.files_left.empty() && removal.left_in_store == 0 && !unconfirmed ? kExitDone : kExitPartly;
}

void declare_delete(OptionSet& set, DeleteOptions& options) {
    set.text({.name = "keystores", .value = "DIR", .help = "key folder to delete the keys from"}, options.from.keystores);
    set.text({.name = "to",
              .value = "DIR",
              .help = "folder to move the keys to; it must hold no other keys",
              .standard = "the key folder's path with -deleted appended, or -leaving for --all"},
             options.to);
    set.text(
        {.name = "passwords", .value = "DIR", .help = "folder of password files", .standard = "the client's usual location"},
        options.from.passwords);
    set.text({.name = "password-file", .value = "FILE", .help = "one password for all keystores", .standard = "prompt"},
             options.from.password_file);
    set.toggle({.name = "while-running",
                .help = "only move the files, even if a program is using the folder, without telling the instance",
                .in_file = false},
               options.while_running);
    set.toggle({.name = "all", .help = "stop and move all keys, to leave Holdfast", .in_file = false}, options.all);
    set.toggle({.name = "yes", .help = "with --all: skip the confirmation on a terminal", .in_file = false}, options.yes);
    options.connection.without_operator = act_as_instance;
    options.connection.declare(set);
    set.set_common({"to", "all"});
    set.check_with([&options](Problems& problems) {
        // The key folder of `holdfast run`, or of an installation below another root.
        std::error_code error;
        if (options.from.keystores == default_key_folder() && !std::filesystem::exists(options.from.keystores, error)) {
            const auto instance = LocalInstance::locate(std::filesystem::path{options.connection.cluster_file}.parent_path());
            if (instance && instance.value().options.contains("keystores"))
                options.from.keystores = option_text(instance.value().options, "keystores");
        }
        while (options.from.keystores.size() > 1 && options.from.keystores.ends_with('/')) options.from.keystores.pop_back();
        if (options.to.empty()) options.to = options.from.keystores + (options.all ? "-leaving" : "-deleted");
        if (std::filesystem::equivalent(options.to, options.from.keystores, error)) {
            problems.emplace_back("to: must differ from the key folder");
        }
        options.from.check(problems);
    });
}

}  // namespace

int run_keys_delete(const Words& words) {
    DeleteOptions options;
    OptionSet set{
        kDeleteProgram,
        "stop keys at both instances, and move them with their slashing-protection data to a folder for another client",
        "Examples:\n  holdfast keys delete 0x8f.. --to /mnt/usb/leaving\n  holdfast keys delete --all --to /mnt/usb/leaving\n"
        "\nKEY is a public key, or an index or abbreviated key from `holdfast validators`.\n"
        "\nExit codes: 0 done, 3 done but the other instance has not confirmed it, the destination did not get all keys, or\n"
        "another file in the folder also has one of the keys, 1 failed, 2 usage error.\n"};
    declare_delete(set, options);
    Words operands;
    const Form form{.program = kDeleteProgram, .operands = "KEY...", .operands_max = protection::kRequestKeysMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    if (operands.empty() != options.all) return complain(kDeleteProgram, {"give either public keys or --all"});
    const Result<int> code = delete_keys(options, operands);
    return code ? code.value() : fail(kDeleteProgram, code.error().message);
}

}  // namespace holdfast::cli
