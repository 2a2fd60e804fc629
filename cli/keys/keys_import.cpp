// `holdfast keys import`.
#include <algorithm>

#include "cli/keys/backup_defaults.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/protection/history.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/signing/folder_use.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kImportProgram = "holdfast keys import";

struct KeyImportOptions : KeySource {
    std::string to{default_key_folder().string()};
    bool dry_run{false};
};

// Keys without records are enrolled, which gives them a bound: they may have signed elsewhere all the same.
std::vector<MemberOutcome> enrol(const Connection& connection, std::vector<PublicKey> keys) {
    const protection::KeysRequest request{connection.head(), std::move(keys)};
    return keys_outcomes(
        ask_all(connection.cluster, connection.tls, protection::enrol_call(request), {.retry_for = connection.wait}),
        "newly enrolled");
}

// Prints nothing with --json, which prints one object at the end.
void print_import_text(const KeyImportOptions& options, const std::string& text) {
    if (!options.connection.json) print_text(text);
}

// Sends the records and enrolments that the protectors need before these keys may sign. Returns each protector's outcome; empty
// if there was nothing to send.
std::vector<MemberOutcome> send_to_protectors(const KeyImportOptions& options, const CheckedHistory& checked) {
    const auto& [history, lacking] = checked;
    const Connection& connection = options.connection;
    std::vector<MemberOutcome> outcomes;
    if (!history.entries.empty()) outcomes = send_history(connection, history);
    if (lacking.empty() || connection.cluster.members.empty()) return outcomes;
    std::vector<MemberOutcome> enrolled = enrol(connection, lacking);
    for (std::size_t i = 0; i < outcomes.size(); ++i) {
        enrolled[i].done = enrolled[i].done && outcomes[i].done;
        enrolled[i].sentence = outcomes[i].sentence + ", " + enrolled[i].sentence;
    }
    return enrolled;
}

void warn_of_target(const duties::ValidatorRegistry& target, const signing::KeystoreLoad& load) {
    for (const PublicKey& key : load.loaded.keys) {
        if (target.status(key) != duties::KeyStatus::kDeleted) continue;
        print_error_format(
            "warning: %s was deleted through the Keymanager API or `holdfast keys delete`, and signs only after "
            "`holdfast keys add`\n",
            to_hex(key).c_str());
    }
    warn_of_fee_recipient_files(target, load);
}

// Makes the changes. The slashing-protection data goes first, so that nothing conflicting can be signed once the keys are in
// place.
int apply_import(const KeyImportOptions& options, const signing::KeystoreLoad& load, const CheckedHistory& history) {
    const std::vector<MemberOutcome> outcomes = send_to_protectors(options, history);
    const int send_code = outcomes.empty() ? kExitDone : exit_code(outcomes, options.connection.cluster.quorum);
    if (!outcomes.empty()) print_import_text(options, "\n" + render_table(outcomes));
    if (send_code == kExitFailed) {
        const MoreJson none = [](JsonWriter& json) { json.count("added", 0); };
        if (options.connection.json) print_json(render_json(outcomes, none));
        return fail(kImportProgram,
                    "no keys were imported: the slashing-protection data did not reach a quorum of protectors. Check `holdfast "
                    "protection status` and retry");
    }
    try_record_key_origin(options.connection.cluster_file, options.from.keystores);
    const auto stored = write_keys(load, options.to);
    if (!stored) return fail(kImportProgram, stored.error().message);
    const std::string added = std::to_string(stored.value().added);
    const std::string known = std::to_string(stored.value().known);
    if (options.connection.json) {
        const MoreJson counts = [&stored](JsonWriter& json) {
            json.count("added", stored.value().added);
            json.count("known", stored.value().known);
        };
        print_json(render_json(outcomes, counts));
        return send_code;
    }
    print_import_text(options, "\nImported " + added + (added == "1" ? " new key into " : " new keys into ") + options.to +
                                   (known == "0" ? "" : "; " + known + (known == "1" ? " was" : " were") + " already present") +
                                   ".\n"
                                   "Restart the instance to use them, and copy the folder to the other instance of a pair.\n"
                                   "`holdfast keys add` gives keys to both running instances instead.\n"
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
    if (const auto applied = apply_backup_defaults(options.from.keystores, target, load.value()); !applied)
        return fail(kImportProgram, applied.error().message + "; nothing was changed");
    const std::string followed = drop_followed_addresses(target, load.value());
    if (const auto checked = check_addresses(options, folder.value(), load.value()); !checked)
        return complain(kImportProgram, {checked.error().message});
    print_import_text(options, describe_found(folder.value(), load.value()) + followed);
    warn_of_target(target, load.value());
    CheckedHistory history;
    warn_of_foreign_deposits(options, folder.value(), load.value());
    const Problems import_problems = check_history(options, load.value().loaded.keys, history);
    if (!import_problems.empty()) return complain(kImportProgram, import_problems);
    if (!options.dry_run) return apply_import(options, load.value(), history);
    print_import_text(options, "\nAll checks passed, and nothing was changed. Without --dry-run, the keys are imported into " +
                                   options.to + "\n");
    return kExitDone;
}

void declare_import(OptionSet& set, KeyImportOptions& options) {
    set.text({.name = "to", .value = "DIR", .help = "key folder to import into (the instance's --keystores)"}, options.to);
    set.toggle({.name = "allow-future",
                .help = "also import records more than a day ahead; their validators cannot sign until then",
                .in_file = false},
               options.allow_future);
    set.toggle({.name = "dry-run",
                .help = "check everything and show what would be imported, without changing anything",
                .in_file = false},
               options.dry_run);
    declare_key_source(set, options, Identity::Need::kIfThere);
}

}  // namespace

int run_keys_import(const Words& words) {
    KeyImportOptions options;
    OptionSet set{kImportProgram,
                  "copy keys, settings and slashing-protection data into a key folder; for running instances, use `keys add`",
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
