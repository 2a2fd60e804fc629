// `holdfast keys delete`.
#include <algorithm>
#include <cstdio>

#include "cli/keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/protection/halts.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/json_writer.hpp"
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

Result<RecordUnion> move_out(const DeleteOptions& options, const signing::KeyFolder& folder, signing::KeyFolder chosen,
                             const std::vector<PublicKey>& keys) {
    Prompter prompter{true};
    HOLDFAST_TRY(const signing::KeystoreLoad load, open_keys(chosen, prompter));
    HOLDFAST_TRY(halt(options.connection, keys));
    RecordUnion history;
    HOLDFAST_TRY(add_history(options.connection, keys, history));
    HOLDFAST_TRY(write_copies(load, history, options.connection.cluster.chain.genesis_validators_root, options.to));
    HOLDFAST_TRY(signing::remove_keys(keys, folder, options.from.keystores));
    return history;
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

void print_delete_advice(const DeleteOptions& options, const std::vector<PublicKey>& keys, const RecordUnion& history) {
    const char* const to = options.to.c_str();
    std::printf(
        "Moved %s to %s, with passwords and slashing-protection data.\n"
        "The protectors now refuse these keys for every instance. Remove them from any other instance too,\n"
        "and restart each instance that had them.\n"
        "For a pair, follow \"Change the configuration\" in docs/operate/pair.md.\n\n",
        count_text(keys.size(), "key").c_str(), to);
    std::printf(
        "To use them with another client:\n"
        "  1. Import %s/%s into it.\n"
        "  2. Import the keys.\n"
        "  3. Start it no earlier than epoch %s.\n"
        "To restore them here, first stop every other client that has used them, remove them from it, and import its\n"
        "slashing-protection data with `holdfast protection import`. Otherwise the validators can be slashed. Then run:\n"
        "  holdfast keys import --from %s\n"
        "  %s\n",
        to, kCopiedHistoryFile, std::to_string(first_safe_epoch(history)).c_str(), to,
        lift_command(options.connection, keys).c_str());
}

int delete_keys(const DeleteOptions& options, const std::vector<PublicKey>& keys) {
    if (!options.while_running && signing::folder_in_use(options.from.keystores)) {
        return fail(kDeleteProgram, "an instance or a signer on this machine is using the keys in " + options.from.keystores +
                                        ": stop it first. With --while-running the keys are deleted anyway; it then gets no "
                                        "approvals for them, and misses their duties until it is restarted");
    }
    Result<signing::KeyFolder> folder = options.from.look();
    if (!folder) return fail(kDeleteProgram, folder.error().message);
    Problems problems;
    signing::KeyFolder chosen = choose_keys(folder.value(), keys, problems);
    for (const signing::FoundKey& key : chosen.keys) {
        const Result<void> removable = signing::check_removable(key);
        if (!removable) problems.push_back(removable.error().message);
    }
    if (!problems.empty()) return complain(kDeleteProgram, problems);
    const Result<RecordUnion> history = move_out(options, folder.value(), std::move(chosen), keys);
    if (!history) return fail(kDeleteProgram, history.error().message);
    const std::vector<std::string> left = remaining_files(options, keys);
    for (const std::string& file : left) std::fprintf(stderr, "%s also contains one of these keys: remove it\n", file.c_str());
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("deleted", keys.size());
            json.count("first_safe_epoch", first_safe_epoch(history.value()));
        });
        std::fputs(json.take_line().c_str(), stdout);
    } else {
        print_delete_advice(options, keys, history.value());
    }
    return left.empty() ? kExitDone : kExitPartly;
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
    set.toggle({.name = "while-running", .help = "delete the keys even if an instance is using the folder", .in_file = false},
               options.while_running);
    options.connection.declare(set);
    set.check_with([&options](Problems& problems) {
        while (options.from.keystores.size() > 1 && options.from.keystores.ends_with('/')) options.from.keystores.pop_back();
        if (options.to.empty()) options.to = options.from.keystores + "-deleted";
        std::error_code error;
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
        "halt keys at the protectors, and move them with their slashing-protection data to a folder for another client",
        "Example:\n  holdfast keys delete 0x8f.. --to /mnt/usb/leaving\n"
        "\nExit codes: 0 done, 3 done but another file in the folder also has one of the keys, 1 failed, 2 usage error.\n"};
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
