// `holdfast keys delete`.
#include <algorithm>
#include <cstdio>

#include "cli/keys.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/protection/halts.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/folder_use.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kDeleteProgram = "holdfast keys delete";

struct DeleteOptions {
    Connection connection;
    KeyChoice from{.keystores = default_key_folder().string()};
    std::string to;
    bool while_running{false};
};

// The command that undoes halt(), with the same cluster and identity.
std::string lift_command(const Connection& connection, const std::vector<PublicKey>& keys) {
    std::string command = "holdfast protection lift";
    for (const PublicKey& key : keys) command += " " + to_hex(key);
    const auto add = [&command](const char* option, const std::string& value) {
        if (!value.empty()) command += std::string{" --"} + option + " " + shell_word(value);
    };
    add("cluster", connection.cluster_file);
    add("operator", connection.person);
    add("ca", connection.ca);
    add("certificate", connection.certificate);
    add("key", connection.key);
    return command;
}

// After this the protectors approve nothing for these keys, even for another instance that still has them, so the exported
// records are final.
Result<void> halt(const Connection& connection, const std::vector<PublicKey>& keys) {
    const auto outcomes = send_halt(connection, protection::HaltReason::kMoved, keys, "newly halted");
    if (exit_code(outcomes, connection.cluster.quorum) != kExitFailed) return success();
    return failure(ErrorCode::kUnavailable,
                   render_table(outcomes) +
                       "no keys were moved: fewer than a quorum of protectors halted them. Retry when the protectors are "
                       "available, or undo the halt with `" +
                       lift_command(connection, keys) + "`");
}

// Before this epoch, a new client without the slashing-protection data could conflict with the last attestations of these keys.
std::uint64_t first_safe_epoch(const RecordUnion& history) {
    std::uint64_t last = 0;
    for (const RecordUnion::Entry& entry : history.all()) {
        if (entry.record.attestation) last = std::max(last, entry.record.attestation->target.value);
    }
    return last + 2;
}

// The keys to delete, and the files that go with them.
struct Departure {
    std::vector<PublicKey> keys{};
    signing::KeyFolder folder{};             // everything in the key folder
    std::vector<PublicKey> in_folder{};      // those of `keys` that have a file there
    signing::KeyFolder copied{};             // the keystores for the target folder
    std::optional<LocalInstance> running{};  // the instance that uses the folder, and can delete keys
};

std::optional<LocalInstance> instance_using(const DeleteOptions& options) {
    Result<LocalInstance> instance = LocalInstance::find(std::filesystem::path{options.connection.cluster_file}.parent_path());
    std::error_code error;
    const bool usable =
        instance && !options.while_running &&
        std::filesystem::equivalent(option_text(instance.value().options, "keystores"), options.from.keystores, error) &&
        instance.value().call("GET", "/v1/settings");
    return usable ? std::optional{std::move(instance).value()} : std::nullopt;
}

const signing::FoundKey* find_keystore(const signing::KeyFolder& folder, const PublicKey& key) {
    const auto found = std::ranges::find(folder.keys, std::optional{key}, &signing::FoundKey::named);
    return found == folder.keys.end() ? nullptr : &*found;
}

// A running instance also has keys outside its folder, and a deleted key's file may be left in it.
Result<void> choose_of_instance(const DeleteOptions& options, const LocalInstance& instance, Departure& departure,
                                Problems& problems) {
    KeyChoice choice = options.from;
    if (choice.passwords.empty() && choice.password_file.empty()) choice = key_choice_of(instance.options);
    HOLDFAST_TRY(const Installation installation, read_installation(choice, instance.options, "", true));
    HOLDFAST_TRY(departure.folder,
                 signing::read_key_folder({choice.keystores, choice.passwords, choice.password_file, {}, true}));
    for (const PublicKey& key : departure.keys) {
        const signing::FoundKey* file = find_keystore(departure.folder, key);
        const signing::FoundKey* used = find_keystore(installation.folder, key);
        // A file in another client's list stays; the instance never uses it again.
        if (file != nullptr && signing::check_removable(*file)) departure.in_folder.push_back(key);
        const keymanager::KeyRow* row = installation.book->find(key);
        if (used != nullptr || file != nullptr) {
            installation.prepare_copy(departure.copied.keys.emplace_back(used != nullptr ? *used : *file));
        } else if (installation.registry.location(key) == duties::KeyLocation::kKeymanager) {
            problems.push_back("key " + to_hex(key) + " is disabled; enable it first, so that it can be copied");
        } else if (row == nullptr) {
            problems.push_back(
                "key " + to_hex(key) + " is not installed here, or is disabled" +
                (instance.options.contains("remote-signer")
                     ? ". For a key at --remote-signer, run `holdfast protection halt`, and remove it from that signer"
                     : ""));
        }
    }
    return success();
}

Result<void> choose_of_folder(const DeleteOptions& options, Departure& departure, Problems& problems) {
    if (!options.while_running && signing::folder_in_use(options.from.keystores)) {
        return failure(ErrorCode::kRefused,
                       "an instance or a signer on this machine is using the keys in " + options.from.keystores +
                           ": stop it first. With --while-running the keys are deleted anyway; it then gets no "
                           "approvals for them, and misses their duties until it is restarted");
    }
    HOLDFAST_TRY(departure.folder, options.from.look());
    departure.copied = choose_keys(departure.folder, departure.keys, problems);
    departure.in_folder = departure.keys;
    for (const signing::FoundKey& key : departure.copied.keys) {
        const Result<void> removable = signing::check_removable(key);
        if (!removable) problems.push_back(removable.error().message);
    }
    return success();
}

Result<Json::Value> delete_at_instance(const LocalInstance& instance, const std::vector<PublicKey>& keys) {
    JsonWriter json;
    json.object([&] { json.list("pubkeys", keys, [&](const PublicKey& key) { json.value(key); }); });
    Result<Json::Value> response = instance.call("DELETE", "/v1/keys", json.take_line());
    std::string problem = response ? "" : response.error().message;
    for (const Json::Value& key : response ? items(response.value()["keys"]) : Json::Value::nullSingleton()) {
        if (text_in(key, "status") == "error") problem = text_in(key, "message");
    }
    if (problem.empty()) return response;
    return failure(ErrorCode::kRefused, "the instance has not deleted the keys: " + problem);
}

struct Departed {
    RecordUnion history{};
    Json::Value response{};  // of the running instance
};

// Keys that the target already has are not written again, so their copies must be usable and pay the same address.
Result<void> check_target(const std::string& to, const signing::KeystoreLoad& load) {
    std::error_code error;
    if (!std::filesystem::is_directory(to, error)) return success();
    HOLDFAST_TRY(signing::check_addable(to));
    HOLDFAST_TRY(const signing::KeyFolder present, signing::read_key_folder({to, {}, {}, {}, true}));
    Problems absent;
    signing::KeyFolder copies = choose_keys(present, load.loaded.keys, absent);
    if (copies.keys.empty()) return success();
    const auto refuse = [&to](const std::string& why) {
        return failure(ErrorCode::kRefused, "nothing was changed: " + to + " already has a copy of a key, " + why +
                                                ". Choose another folder with --to");
    };
    Prompter no_prompts{false};
    const Result<signing::KeystoreLoad> opened = open_keys(copies, no_prompts, KeyUse::kBesideOthers);
    if (!opened) return refuse("which cannot be opened: " + opened.error().message);
    const auto recipient = [](const signing::KeystoreLoad& of, const PublicKey& key) {
        return of.settings.contains(key) ? of.settings.at(key).fee_recipient : std::nullopt;
    };
    for (const PublicKey& key : opened.value().loaded.keys) {
        if (recipient(opened.value(), key) != recipient(load, key)) return refuse("with another fee recipient: " + to_hex(key));
    }
    return success();
}

Result<Departed> move_halted_keys(const DeleteOptions& options, const Departure& departure, const signing::KeystoreLoad& load) {
    Departed departed;
    HOLDFAST_TRY(add_history(options.connection, departure.keys, departed.history));
    HOLDFAST_TRY(write_copies(load, departed.history, options.connection.cluster.chain.genesis_validators_root, options.to));
    if (departure.running) {
        HOLDFAST_TRY(departed.response, delete_at_instance(*departure.running, departure.keys));
    }
    if (!departure.in_folder.empty()) {
        HOLDFAST_TRY(signing::remove_keys(departure.in_folder, departure.folder, options.from.keystores));
    }
    return departed;
}

Result<Departed> move_out(const DeleteOptions& options, Departure& departure) {
    Prompter prompter{true};
    signing::KeystoreLoad load;
    if (!departure.copied.keys.empty()) {
        HOLDFAST_TRY(load, open_keys(departure.copied, prompter));
    }
    HOLDFAST_TRY(check_target(options.to, load));
    HOLDFAST_TRY(halt(options.connection, departure.keys));
    Result<Departed> departed = move_halted_keys(options, departure, load);
    if (departed) return departed;
    return failure(
        departed.error().code,
        departed.error().message +
            "\nThe keys are halted, and miss their duties. Fix this and run the command again, or undo the halt with `" +
            lift_command(options.connection, departure.keys) + "`");
}

// One folder may hold the same key in the formats of several clients.
std::vector<std::string> remaining_files(const DeleteOptions& options, const std::vector<PublicKey>& keys) {
    std::vector<std::string> files;
    const Result<signing::KeyFolder> folder = options.from.look();
    if (!folder) return files;  // it is empty now
    for (const signing::FoundKey& key : folder.value().keys) {
        if (key.named && std::ranges::find(keys, *key.named) != keys.end()) files.push_back(key.file.string());
    }
    return files;
}

void print_delete_advice(const DeleteOptions& options, const Departure& departure, const Departed& departed) {
    const char* const to = options.to.c_str();
    if (departure.copied.keys.empty()) {
        std::printf(
            "The protectors refuse these keys. No keystore was found here, so %s is NOT a backup of them.\n"
            "Before another client uses them, import %s/%s into it. Start it no earlier than epoch %s.\n",
            to, to, kCopiedHistoryFile, std::to_string(first_safe_epoch(departed.history)).c_str());
        return;
    }
    std::printf("Moved %s to %s, with passwords and slashing-protection data.\n",
                count_text(departure.copied.keys.size(), "key").c_str(), to);
    if (departure.running) {
        std::printf(
            "Deleted %s at %s. The protectors now refuse these keys for every instance.\n"
            "If the other machine has a file of one in its key folder, it is never used again; this command removes it "
            "there.\n\n",
            count_text(departure.keys.size(), "key").c_str(), LocalInstance::confirmed(departed.response).c_str());
    } else {
        std::printf(
            "The protectors now refuse these keys for every instance. Remove them from any other instance too,\n"
            "and restart each instance that had them.\n\n");
    }
    std::printf(
        "To use them with another client:\n"
        "  1. Import %s/%s into it.\n"
        "  2. Import the keys.\n"
        "  3. Start it no earlier than epoch %s.\n"
        "To restore them here, first stop every other client that has used them, remove them from it, and import its\n"
        "slashing-protection data with `holdfast protection import`. Otherwise the validators can be slashed. Then run:\n"
        "  %s\n"
        "  holdfast keys %s --from %s\n",
        to, kCopiedHistoryFile, std::to_string(first_safe_epoch(departed.history)).c_str(),
        lift_command(options.connection, departure.keys).c_str(), departure.running ? "add" : "import", to);
}

int delete_keys(const DeleteOptions& options, const std::vector<PublicKey>& keys) {
    Departure departure{.keys = keys, .running = instance_using(options)};
    Problems problems;
    const Result<void> chosen = departure.running ? choose_of_instance(options, *departure.running, departure, problems)
                                                  : choose_of_folder(options, departure, problems);
    if (!chosen) return fail(kDeleteProgram, chosen.error().message);
    if (!problems.empty()) return complain(kDeleteProgram, problems);
    const Result<Departed> departed = move_out(options, departure);
    if (!departed) return fail(kDeleteProgram, departed.error().message);
    const std::vector<std::string> left = remaining_files(options, keys);
    for (const std::string& file : left) std::fprintf(stderr, "%s also contains one of these keys: remove it\n", file.c_str());
    const std::string unconfirmed = departure.running ? departure.running->unconfirmed(departed.value().response) : "";
    if (!unconfirmed.empty())
        report_error(kDeleteProgram,
                     "warning: the other instance has not confirmed the deletion; the halt stops the keys there");
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("deleted", keys.size());
            json.count("first_safe_epoch", first_safe_epoch(departed.value().history));
        });
        std::fputs(json.take_line().c_str(), stdout);
    } else {
        print_delete_advice(options, departure, departed.value());
    }
    return left.empty() && unconfirmed.empty() ? kExitDone : kExitPartly;
}

void declare_delete(OptionSet& set, DeleteOptions& options) {
    set.text({.name = "keystores", .value = "DIR", .help = "key folder to delete the keys from"}, options.from.keystores);
    set.text({.name = "to",
              .value = "DIR",
              .help = "folder to move the keys to",
              .standard = "the key folder's path with -deleted appended"},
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
    options.connection.declare(set);
    set.set_common({"to"});
    set.check_with([&options](Problems& problems) {
        // The key folder of `holdfast run`, or of an installation below another root.
        std::error_code error;
        if (options.from.keystores == default_key_folder() && !std::filesystem::exists(options.from.keystores, error)) {
            const auto instance = LocalInstance::find(std::filesystem::path{options.connection.cluster_file}.parent_path());
            if (instance && instance.value().options.contains("keystores"))
                options.from.keystores = option_text(instance.value().options, "keystores");
        }
        while (options.from.keystores.size() > 1 && options.from.keystores.ends_with('/')) options.from.keystores.pop_back();
        if (options.to.empty()) options.to = options.from.keystores + "-deleted";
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
        "Example:\n  holdfast keys delete 0x8f.. --to /mnt/usb/leaving\n"
        "\nExit codes: 0 done, 3 done but the other instance has not confirmed it, or another file in the folder also has\none "
        "of the keys, 1 failed, 2 usage error.\n"};
    declare_delete(set, options);
    Words operands;
    const Form form{
        .program = kDeleteProgram, .operands = "KEY...", .operands_min = 1, .operands_max = protection::kRequestKeysMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    std::vector<PublicKey> keys;
    Problems problems;
    for (const std::string& text : operands) add_key(text, keys, problems);
    if (!problems.empty()) return complain(kDeleteProgram, problems);
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    return delete_keys(options, keys);
}

}  // namespace holdfast::cli
