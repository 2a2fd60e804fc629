// `holdfast keys import`.
#include <algorithm>
#include <cstdio>
#include <set>

#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/protection/history.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/folder_use.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* kImportProgram = "holdfast keys import";
constexpr const char* kNoHistory = "none";

struct KeyImportOptions {
    Connection connection;
    KeyChoice from;
    std::string to{default_key_folder().string()};
    std::string history;
    bool new_validators{false};
    bool allow_future{false};
    bool dry_run{false};
};

// The command with which each client exports its slashing-protection data.
std::string export_command(const std::string& client) {
    if (client == "Lighthouse") return "lighthouse account validator slashing-protection export FILE";
    if (client == "Lodestar") return "lodestar validator slashing-protection export --network NETWORK --file FILE";
    if (client == "Nimbus") return "nimbus_beacon_node slashingdb export FILE";
    if (client == "Teku") return "teku slashing-protection export --data-path=DIR --to=FILE";
    if (client == "Prysm") {
        return "validator slashing-protection-history export --datadir=DIR --slashing-protection-export-dir=FOLDER";
    }
    if (client == "Web3Signer") return "web3signer eth2 --slashing-protection-db-url=URL export --to=FILE";
    return {};
}

std::string missing_history_message(const signing::KeyFolder& folder) {
    std::string message =
        "slashing-protection-file: give the EIP-3076 file exported by the previous client, or `none` if these keys have never "
        "signed; without it they could be slashed";
    std::set<std::string> clients;
    for (const signing::FoundKey& key : folder.keys) {
        clients.insert(key.origin);
        for (const signing::FoundKey::Copy& copy : key.copies) clients.insert(copy.origin);
    }
    for (const std::string& client : clients) {
        const std::string command = export_command(client);
        if (!command.empty()) message.append(". Stop ").append(client).append(", then export with: ").append(command);
    }
    return message;
}

struct CheckedHistory {
    History history;
    std::vector<PublicKey> uncovered;  // keys without an entry in it
};

// Reads the slashing-protection file, if any, and checks the import. Returns the problems that forbid it.
Problems check_history(const KeyImportOptions& options, const std::vector<PublicKey>& keys, CheckedHistory& checked) {
    const bool has_file = !options.history.empty() && options.history != kNoHistory;
    if (has_file) {
        Result<History> read = read_history(options.history, options.connection.cluster.chain);
        if (!read) return {"slashing-protection-file: " + read.error().message};
        checked.history = std::move(read).value();
    }
    const protection::ImportFindings findings = check_import(options.connection, keys, checked.history);
    checked.uncovered = findings.uncovered;
    Problems problems = report_findings(findings, options.allow_future);
    if (!problems.empty() || !has_file || options.new_validators) return problems;
    const Result<void> covered = check_covers(findings, options.history);
    return covered ? Problems{} : Problems{"slashing-protection-file: " + covered.error().message};
}

// New validators have no records, but must be enrolled if the cluster refuses unknown validators.
std::vector<MemberOutcome> enrol(const Connection& connection, std::vector<PublicKey> keys) {
    const protection::KeysRequest request{connection.head(), std::move(keys)};
    return keys_outcomes(
        ask_all(connection.cluster, connection.tls, protection::enrol_call(request), {.retry_for = connection.wait}),
        "newly enrolled");
}

// Prints nothing with --json, which prints one object at the end.
void print_import_text(const KeyImportOptions& options, const std::string& text) {
    if (!options.connection.json) std::fputs(text.c_str(), stdout);
}

// Sends the records and enrolments that the protectors need before these keys may sign. Returns each protector's outcome; empty
// if there was nothing to send.
std::vector<MemberOutcome> send_to_protectors(const KeyImportOptions& options, const CheckedHistory& checked) {
    const auto& [history, lacking] = checked;
    const Connection& connection = options.connection;
    std::vector<MemberOutcome> outcomes;
    if (!history.entries.empty()) outcomes = send_history(connection, history);
    if (lacking.empty() || !connection.cluster.refuse_unknown_validators) return outcomes;
    std::vector<MemberOutcome> enrolled = enrol(connection, lacking);
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
        enrolled[i].done = enrolled[i].done && outcomes[i].done;
        enrolled[i].sentence = outcomes[i].sentence + ", " + enrolled[i].sentence;
    }
    return enrolled;
}

std::string describe_found(const signing::KeyFolder& folder, const signing::KeystoreLoad& load) {
    std::set<std::string> clients;
    for (const signing::FoundKey& key : folder.keys) {
        if (!key.origin.empty()) clients.insert(key.origin);
    }
    std::string text = count_text(load.loaded.keys.size(), "key");
    for (const std::string& client : clients) text += (client == *clients.begin() ? " from " : ", ") + client;
    if (!load.settings.empty()) text += ", " + count_text(load.settings.size(), "with its", "with their") + " own settings";
    if (!folder.disabled.empty())
        text += "; " + count_text(folder.disabled.size(), "more is", "more are") + " disabled and skipped";
    text += "\n";
    for (const std::string& warning : load.warnings) text += warning + "\n";
    return text;
}

// A copy of Rocket Pool's address in settings.toml would override the file that the instance follows, so it is dropped. Returns
// a line that reports how many keys this affects.
std::string drop_followed_addresses(const duties::ValidatorRegistry& target, signing::KeystoreLoad& load) {
    const std::size_t count = std::erase_if(load.fee_recipient_files, [&](const auto& entry) {
        signing::KeySettings& settings = load.settings.at(entry.first);
        const duties::RegistryEntry there = target.find(entry.first);
        if (there.origins.fee_recipient != duties::SettingOrigin::kFeeRecipientFile ||
            there.settings.fee_recipient != settings.fee_recipient) {
            return false;
        }
        settings.fee_recipient.reset();
        if (settings.empty()) load.settings.erase(entry.first);
        return true;
    });
    return count == 0 ? "" : count_text(count, "key follows", "keys follow") + " the instance's fee-recipient-file\n";
}

void warn_of_target(const duties::ValidatorRegistry& target, const signing::KeystoreLoad& load) {
    std::size_t own = 0;
    for (const PublicKey& key : load.loaded.keys) {
        const auto settings = load.settings.find(key);
        if (settings != load.settings.end() && settings->second.fee_recipient) ++own;
        if (target.status(key) != duties::KeyStatus::kDeleted) continue;
        std::fprintf(stderr,
                     "warning: %s was deleted through the Keymanager API, and signs only after an import through that API\n",
                     to_hex(key).c_str());
    }
    if (!load.fee_recipient_files.empty()) {
        std::fprintf(stderr,
                     "warning: %s is NOT followed: its address is copied to settings.toml; see \"Rocket Pool\" in "
                     "docs/operate/keys.md\n",
                     load.fee_recipient_files.begin()->second.c_str());
    } else if (own > 0 && !target.fee_recipient_files().empty()) {
        std::fprintf(
            stderr, "warning: %zu keys have their own fee recipient, which overrides the instance's fee-recipient-file\n", own);
    }
}

// Makes the changes. The slashing-protection data goes first, so that nothing conflicting can be signed once the keys are in
// place.
int apply_import(const KeyImportOptions& options, const signing::KeystoreLoad& load, const CheckedHistory& history) {
    const std::vector<MemberOutcome> outcomes = send_to_protectors(options, history);
    const int send_code = outcomes.empty() ? kExitDone : exit_code(outcomes, options.connection.cluster.quorum);
    if (!outcomes.empty()) print_import_text(options, "\n" + render_table(outcomes));
    if (send_code == kExitFailed) {
        const MoreJson none = [](JsonWriter& json) { json.count("added", 0); };
        if (options.connection.json) std::fputs(render_json(outcomes, none).c_str(), stdout);
        return fail(kImportProgram,
                    "no keys were imported: the slashing-protection data did not reach a quorum of protectors. Check `holdfast "
                    "protection status` and retry");
    }
    const auto stored = write_keys(load, options.to);
    if (!stored) return fail(kImportProgram, stored.error().message);
    const std::string added = std::to_string(stored.value().added);
    const std::string known = std::to_string(stored.value().known);
    if (options.connection.json) {
        const MoreJson counts = [&stored](JsonWriter& json) {
            json.count("added", stored.value().added);
            json.count("known", stored.value().known);
        };
        std::fputs(render_json(outcomes, counts).c_str(), stdout);
        return send_code;
    }
    print_import_text(options, "\nImported " + added + (added == "1" ? " new key into " : " new keys into ") + options.to +
                                   (known == "0" ? "" : "; " + known + (known == "1" ? " was" : " were") + " already present") +
                                   ".\n"
                                   "Restart the instance to use them, and copy the folder to the other instance of a pair.\n"
                                   "Remove these keys from the previous client: it must never run with them again.\n");
    if (send_code == kExitPartly)
        print_import_text(options,
                          "Some protectors lack the slashing-protection data: run this again when they are available.\n");
    return send_code;
}

int import_keys(const KeyImportOptions& options) {
    const Result<void> addable = signing::check_addable(options.to);
    if (!addable) return complain(kImportProgram, {"to: " + addable.error().message});
    Result<signing::KeyFolder> folder = options.from.look();
    if (!folder) return fail(kImportProgram, folder.error().message + "; nothing was changed");
    const Result<void> unused = signing::check_keys_not_in_use(options.from.keystores, folder.value().keys);
    if (!unused) return fail(kImportProgram, unused.error().message);
    if (options.history.empty() && !options.new_validators)
        return complain(kImportProgram, {missing_history_message(folder.value())});
    Prompter prompter{true};
    Result<signing::KeystoreLoad> load = open_keys(folder.value(), prompter);
    if (!load) return fail(kImportProgram, load.error().message + "\nnothing was changed");
    // A new folder belongs to no instance yet.
    const Result<Installation> installed = find_installation({options.to}, "", true);
    const duties::ValidatorRegistry no_instance;
    const duties::ValidatorRegistry& target = installed ? installed.value().registry : no_instance;
    const std::string followed = drop_followed_addresses(target, load.value());
    print_import_text(options, describe_found(folder.value(), load.value()) + followed);
    warn_of_target(target, load.value());
    CheckedHistory history;
    const Problems import_problems = check_history(options, load.value().loaded.keys, history);
    if (!import_problems.empty()) return complain(kImportProgram, import_problems);
    if (!options.dry_run) return apply_import(options, load.value(), history);
    print_import_text(options, "\nAll checks passed, and nothing was changed. Without --dry-run, the keys are imported into " +
                                   options.to + "\n");
    return kExitDone;
}

void declare_import(OptionSet& set, KeyImportOptions& options) {
    set.text({.name = "from", .value = "DIR", .help = "key folder of the previous client", .required = true},
             options.from.keystores);
    set.text({.name = "to", .value = "DIR", .help = "key folder to import into (the instance's --keystores)"}, options.to);
    set.text(
        {.name = "passwords", .value = "DIR", .help = "folder of password files", .standard = "the client's usual location"},
        options.from.passwords);
    set.text({.name = "password-file", .value = "FILE", .help = "one password for all keystores", .standard = "prompt"},
             options.from.password_file);
    set.text({.name = "slashing-protection-file",
              .value = "FILE",
              .help = "slashing-protection file (EIP-3076) of the previous client; `none` if the keys have never signed",
              .standard = "slashing_protection.json in the --from folder, if present"},
             options.history);
    set.alias("history", "slashing-protection-file");
    set.toggle({.name = "new-validators",
                .help = "confirm that keys missing from the slashing-protection file have never signed",
                .in_file = false},
               options.new_validators);
    set.toggle({.name = "allow-future",
                .help = "also import records more than a day ahead; their validators cannot sign until then",
                .in_file = false},
               options.allow_future);
    set.toggle({.name = "dry-run",
                .help = "check everything and show what would be imported, without changing anything",
                .in_file = false},
               options.dry_run);
    options.connection.declare(set, Identity::Need::kIfThere);
    set.check_with([&options](Problems& problems) {
        // `holdfast keys backup` and `delete` write the file next to the keys.
        std::error_code error;
        const fs::path beside = fs::path{options.from.keystores} / kCopiedHistoryFile;
        if (options.history.empty() && fs::exists(beside, error)) options.history = beside.string();
        const bool file = !options.history.empty() && options.history != kNoHistory;
        if (file && options.connection.cluster.members.empty() && options.connection.cluster_file.empty()) {
            problems.emplace_back("cluster: is required to send the slashing-protection data to the protectors");
        }
        options.from.check(problems);
    });
}

}  // namespace

int run_keys_import(const Words& words) {
    KeyImportOptions options;
    OptionSet set{kImportProgram,
                  "import keys, settings and slashing-protection data from another client, without changing its files",
                  "Example:\n"
                  "  holdfast keys import --from /var/lib/lighthouse/validators --slashing-protection-file export.json\n\n"
                  "Exit codes: 0 done, 3 done but some protectors lack the slashing-protection data, 1 failed,\n"
                  "2 usage error or invalid slashing-protection file.\n"};
    declare_import(set, options);
    Words none;
    if (const auto code = read_words(set, {.program = kImportProgram}, words, none)) return *code;
    return import_keys(options);
}

}  // namespace holdfast::cli
