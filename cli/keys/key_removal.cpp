#include "cli/keys/key_removal.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <span>

#include "cli/keys/key_copies.hpp"
#include "cli/keys/keystore_search.hpp"
#include "cli/keys/removal_checks.hpp"
#include "cli/protection/halts.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/program.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/remote/key_list.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t kKeysPerDeletion = 5000;
// Comments in kHaltedKeysFile.
constexpr const char* kHaltIdPrefix = "# halt ";
constexpr const char* kNamedKeysLine = "# named keys\n";

struct OpenedKeys {
    signing::KeystoreLoad used{};
    signing::KeystoreLoad unused{};
};

std::string halt_id_line(protection::HaltId id) { return kHaltIdPrefix + std::to_string(id) + "\n"; }

// The keys that an earlier run of the same command has stopped. Empty if the destination's list is from another command, or if
// its halt has been lifted: the keys may have left for another client since.
std::set<PublicKey> keys_of_earlier_run(const RemovalPlan& plan, const Halts& halts) {
    const std::string file = (plan.to / kHaltedKeysFile).string();
    const Result<std::vector<PublicKey>> keys = signing::read_key_file(file);
    const Result<std::string> text = keys ? read_text_file(file, SIZE_MAX) : keys.error();
    if (!text || (plan.all && text.value().ends_with(kNamedKeysLine))) return {};
    const auto is_own = [&text](const protection::HaltRecord* record) {
        return !text.value().starts_with(kHaltIdPrefix) || record->id == protection::kOlderHaltsId ||
               text.value().starts_with(halt_id_line(record->id));
    };
    for (const PublicKey& key : keys.value()) {
        // Protectors of early releases keep only a flag.
        const std::vector<const protection::HaltRecord*> records = halts.records.covering(key);
        const bool halted = records.empty() ? halts.validators.contains(key) : std::ranges::any_of(records, is_own);
        if (!halted || (!plan.all && !plan.keys.contains(key))) return {};
    }
    return {keys.value().begin(), keys.value().end()};
}

// A key that was disabled, deleted or halted earlier may be running elsewhere, and must not reach the new client.
Result<void> assign_keystores(const Connection& connection, const Installation& installation, RemovalPlan& plan) {
    const Halts halts = query_halts(connection, {.retry_for = connection.wait, .quorum_suffices = true});
    if (exit_code(halts.outcomes, connection.cluster.quorum) == kExitFailed)
        return failure(ErrorCode::kUnavailable, render_table(halts.outcomes) +
                                                    "no keys were moved: a quorum of protectors must be running to halt them");
    for (const PublicKey& key : plan.keys) {
        const bool halted = halts.validators.contains(key) || halts.records.halts(key);
        if (!halted && installation.registry.status(key) == duties::KeyStatus::kEnabled) plan.stopped.insert(key);
    }
    // One halt covers all keys of a command, so a run that stops a further key is no repetition.
    plan.repeated = plan.stopped.empty();
    if (plan.repeated) plan.stopped = keys_of_earlier_run(plan, halts);
    for (const auto* files : {&installation.folder.keys, &installation.folder.disabled_files}) {
        for (signing::FoundKey file : *files) {
            if (!file.named || !plan.keys.contains(*file.named)) continue;
            signing::KeyFolder& chosen = plan.stopped.contains(*file.named) ? plan.used : plan.unused;
            const auto is_removal = [](const protection::HaltRecord* halt) {
                return halt->reason == protection::HaltReason::kMoved;
            };
            if (!plan.stopped.contains(*file.named) && installation.book->allows(*file.named) &&
                std::ranges::none_of(halts.records.covering(*file.named), is_removal))
                plan.only_copy_unused = true;
            installation.prepare_copy(file, true);
            chosen.keys.push_back(std::move(file));
        }
    }
    return success();
}

// The instance drops the stored settings of a deleted key, so those of a copy from an interrupted run are the right ones.
Result<signing::KeystoreLoad> open_for_destination(const Installation& installation, signing::KeyFolder& files,
                                                   const std::filesystem::path& to) {
    Prompter prompter{true};
    HOLDFAST_TRY(signing::KeystoreLoad load, open_keys(files, prompter));
    HOLDFAST_TRY(const signing::KeyFolder copies, copies_in(to, load.loaded.keys));
    for (const signing::FoundKey& copy : copies.keys) {
        if (copy.named && !installation.book->allows(*copy.named)) load.settings[*copy.named] = copy.settings;
    }
    HOLDFAST_TRY(check_destination(load, to));
    HOLDFAST_TRY(check_existing_copies(load, to));
    return load;
}

Result<OpenedKeys> prepare_removal(const Installation& installation, RemovalPlan& plan, protection::HaltId id) {
    HOLDFAST_TRY(check_removal_paths(installation, plan));
    OpenedKeys opened;
    HOLDFAST_TRY(opened.used, open_for_destination(installation, plan.used, plan.to));
    HOLDFAST_TRY(check_no_other_keys(plan));
    // Keys at a remote signer have settings, but no keystore.
    for (const PublicKey& key : plan.keys) {
        signing::KeySettings settings = installation.registry.find(key).above_key_folder();
        settings.fill_up(installation.registry.folder_settings(key));
        if (!settings.empty() && installation.book->allows(key)) opened.used.settings.try_emplace(key, std::move(settings));
    }
    if (!plan.unused.keys.empty()) {
        HOLDFAST_TRY(opened.unused, open_for_destination(installation, plan.unused, plan.unused_folder()));
        opened.unused.disabled = opened.unused.loaded.keys;
    }
    if (!plan.repeated) {
        std::string list = halt_id_line(id);
        for (const PublicKey& key : plan.stopped) list.append(to_hex(key)).append("\n");
        HOLDFAST_TRY(write_private_file((plan.to / kHaltedKeysFile).string(), plan.all ? list : list + kNamedKeysLine));
    }
    return opened;
}

std::string undo_advice(const Connection& connection, const RemovalPlan& plan) {
    return plan.stopped.empty() ? "" : ", or undo the halt with `" + lift_command(connection, plan) + "`";
}

// After this the protectors approve nothing for these keys, even for another instance that still has them, so the exported
// records are final.
Result<void> halt(const Connection& connection, const RemovalPlan& plan, protection::HaltId id) {
    const auto outcomes =
        send_halt(connection, protection::HaltReason::kMoved, {plan.keys.begin(), plan.keys.end()}, "newly halted", id);
    if (exit_code(outcomes, connection.cluster.quorum) != kExitFailed) return success();
    return failure(ErrorCode::kUnavailable,
                   render_table(outcomes) +
                       "no keys were moved: fewer than a quorum of protectors halted them. Retry when the protectors are "
                       "available" +
                       undo_advice(connection, plan));
}

// Before this epoch, a new client without the slashing-protection data could conflict with the last attestations of these keys.
std::uint64_t first_safe_epoch(const RecordUnion& history) {
    std::uint64_t last = 0;
    for (const RecordUnion::Entry& entry : history.all()) {
        if (entry.record.attestation) last = std::max(last, entry.record.attestation->target.value);
    }
    return last + 2;
}

Result<Json::Value> delete_at_instance(const LocalInstance& instance, std::span<const PublicKey> keys) {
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

// The instance destroys the keystores of both machines, so it is told only of copied and remote keys. Even a key that is
// deleted here may have been added again at the other instance.
Result<void> delete_copied_keys(const LocalInstance& instance, const Installation& installation, const RemovalPlan& plan,
                                const std::set<PublicKey>& copied, Removal& removal) {
    std::vector<PublicKey> keys;
    for (const PublicKey& key : plan.keys) {
        const keymanager::KeyRow* row = installation.book->find(key);
        if (copied.contains(key) || (row != nullptr && row->remote)) keys.push_back(key);
    }
    const Progress progress = keys.size() > kKeysPerDeletion ? make_progress_bar("deleting keys") : Progress{};
    for (std::size_t first = 0; first < keys.size(); first += kKeysPerDeletion) {
        const std::size_t count = std::min(kKeysPerDeletion, keys.size() - first);
        HOLDFAST_TRY(removal.response, delete_at_instance(instance, std::span{keys}.subspan(first, count)));
        if (progress) progress(first + count, keys.size());
    }
    removal.deleted_at_instance = keys.size();
    return success();
}

// Only its instance changes the Keymanager store, and only its client a wallet or key list.
Result<void> remove_copied_files(const Installation& installation, const RemovalPlan& plan, const std::set<PublicKey>& copied,
                                 Removal& removal) {
    signing::KeyFolder removable;
    removable.disabled = installation.folder.disabled;
    std::vector<PublicKey> keys;
    for (const auto* files : {&installation.folder.keys, &installation.folder.disabled_files}) {
        for (const signing::FoundKey& file : *files) {
            const bool leaves = file.named && copied.contains(*file.named);
            // remove_keys() keeps these, and their passwords.
            if (!leaves || !signing::check_removable(file)) removable.disabled_files.push_back(file);
            if (!leaves) continue;
            if (file.origin == keymanager::kStoreOrigin) {
                if (!plan.running) ++removal.left_in_store;
                continue;
            }
            removal.files_left.insert(file.file.string());
            // One folder may hold the same key in the formats of several clients.
            for (const signing::FoundKey::Copy& copy : file.copies) removal.files_left.insert(copy.file.string());
            if (!signing::check_removable(file)) continue;
            removable.keys.push_back(file);
            keys.push_back(*file.named);
        }
    }
    removal.folder_is_read_only = plan.running && ::access(plan.keystores.c_str(), W_OK) != 0 && errno == EROFS;
    if (!keys.empty() && !removal.folder_is_read_only) {
        HOLDFAST_TRY(signing::remove_keys(keys, removable, plan.keystores));
    }
    std::error_code error;
    std::erase_if(removal.files_left, [&error](const std::string& file) { return !std::filesystem::exists(file, error); });
    return success();
}

// An interrupted run may have removed an original before both instances recorded the deletion.
void add_earlier_copies(const RemovalPlan& plan, std::set<PublicKey>& copied) {
    Prompter no_prompts{false};
    for (const fs::path& folder : {plan.to, plan.unused_folder()}) {
        std::vector<PublicKey> missing;
        std::ranges::set_difference(plan.keys, copied, std::back_inserter(missing));
        if (missing.empty()) return;
        Result<signing::KeyFolder> copies = copies_in(folder, missing);
        if (!copies) continue;
        const Result<signing::KeystoreLoad> load = open_keys(copies.value(), no_prompts, KeyUse::kBesideOthers);
        if (load) copied.insert(load.value().loaded.keys.begin(), load.value().loaded.keys.end());
    }
}

Result<Removal> move_halted_keys(const Connection& connection, const Installation& installation, const RemovalPlan& plan,
                                 const OpenedKeys& opened) {
    const Root& chain = connection.cluster.chain.genesis_validators_root;
    RecordUnion history;
    HOLDFAST_TRY(add_history(connection, {plan.keys.begin(), plan.keys.end()}, history));
    HOLDFAST_TRY(write_copies(opened.used, history, chain, plan.to));
    if (!plan.unused.keys.empty()) {
        HOLDFAST_TRY(write_copies(opened.unused, history, chain, plan.unused_folder()));
    }
    std::set<PublicKey> copied{opened.used.loaded.keys.begin(), opened.used.loaded.keys.end()};
    copied.insert(opened.unused.loaded.keys.begin(), opened.unused.loaded.keys.end());
    add_earlier_copies(plan, copied);
    Removal removal{first_safe_epoch(history)};
    if (plan.running) {
        HOLDFAST_TRY(delete_copied_keys(*plan.running, installation, plan, copied, removal));
    }
    HOLDFAST_TRY(remove_copied_files(installation, plan, copied, removal));
    return removal;
}

}  // namespace

fs::path RemovalPlan::unused_folder() const { return resolved_path(to).string() + "-disabled"; }

std::string lift_command(const Connection& connection, const RemovalPlan& plan) {
    std::string command = "holdfast protection lift";
    if (plan.all) {
        command += " --keys " + shell_word((plan.to / kHaltedKeysFile).string());
    } else {
        for (const PublicKey& key : plan.stopped) command += " " + to_hex(key);
    }
    const auto add = [&command](const char* option, const std::string& value) {
        if (!value.empty()) command += std::string{" --"} + option + " " + shell_word(value);
    };
    add("cluster", connection.cluster_file);
    // Only an operator may lift a halt.
    if (connection.acts_as_instance) return command;
    add("operator", connection.person);
    add("ca", connection.ca);
    add("certificate", connection.certificate);
    add("key", connection.key);
    return command;
}

Result<Removal> remove_installed_keys(const Connection& connection, const Installation& installation, RemovalPlan& plan) {
    HOLDFAST_TRY(assign_keystores(connection, installation, plan));
    const protection::HaltId id = new_halt_id(protection::HaltReason::kMoved);
    const Result<OpenedKeys> opened = prepare_removal(installation, plan, id);
    if (!opened) return with_context("nothing was changed", opened.error());
    HOLDFAST_TRY(halt(connection, plan, id));
    Result<Removal> removal = move_halted_keys(connection, installation, plan, opened.value());
    if (removal) return removal;
    return failure(removal.error().code, removal.error().message + "\nThe keys are halted, and miss their duties. Keep " +
                                             plan.to.string() + ", fix this and run the command again" +
                                             undo_advice(connection, plan));
}

}  // namespace holdfast::cli
