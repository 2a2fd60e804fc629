#include "cli/keys/key_removal.hpp"

#include <algorithm>
#include <span>

#include "cli/keys/key_copies.hpp"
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
// In the destination, when all keys are removed.
constexpr const char* kHaltedKeysFile = "halted-keys.list";

struct OpenedKeys {
    signing::KeystoreLoad used{};
    signing::KeystoreLoad unused{};
};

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
    return load;
}

// The first component of `path` below `folder`: "." if they are the same, and empty if `path` is elsewhere.
fs::path entry_below(const fs::path& folder, const fs::path& path) {
    std::error_code error;
    if (folder.empty()) return {};
    if (fs::equivalent(folder, path, error)) return ".";
    const fs::path relative = fs::relative(fs::absolute(path, error), fs::absolute(folder, error), error);
    return relative.empty() || *relative.begin() == ".." ? fs::path{} : *relative.begin();
}

// A copy that the installation can read would be loaded again, or be removed as an original.
Result<void> check_outside_installation(const RemovalPlan& plan) {
    const fs::path entry = entry_below(plan.keystores, plan.to);
    bool inside = (!entry.empty() && !signing::is_retired(entry)) || !entry_below(plan.store, plan.to).empty();
    for (const signing::KeyFolder* files : {&plan.used, &plan.unused}) {
        for (const signing::FoundKey& file : files->keys) inside = inside || !entry_below(plan.to, file.file).empty();
    }
    if (!inside) return success();
    return failure(ErrorCode::kRefused,
                   plan.to.string() + " overlaps the installation's own key folders. Choose another folder with --to");
}

// Subfolders are skipped only while the key folder itself has a keystore.
Result<void> check_subfolders_stay_unused(const Installation& installation, const RemovalPlan& plan) {
    std::error_code error;
    bool removes_last = false;
    for (const auto* files : {&installation.folder.keys, &installation.folder.disabled_files}) {
        for (const signing::FoundKey& file : *files) {
            if (!fs::equivalent(file.file.parent_path(), plan.keystores, error)) continue;
            if (!file.named || !plan.keys.contains(*file.named)) return success();
            removes_last = true;
        }
    }
    if (!removes_last) return success();
    for (const fs::directory_entry& entry : fs::directory_iterator{plan.keystores, error}) {
        if (!entry.is_directory(error) || signing::is_retired(entry.path())) continue;
        const Result<signing::KeyFolder> below = signing::read_key_folder({entry.path(), {}, {}, {}, true});
        if (below && below.value().keys.empty()) continue;
        return failure(ErrorCode::kRefused, "without these keystores, the next start would load the keys in " +
                                                entry.path().string() + ". Move that folder out of the key folder first");
    }
    return success();
}

// The whole folder goes to the new client, so it must have no key that left earlier.
Result<void> check_no_other_keys(const RemovalPlan& plan) {
    HOLDFAST_TRY(const signing::KeyFolder present, signing::read_key_folder({plan.to, {}, {}, {}, true}));
    for (const signing::FoundKey& file : present.keys) {
        if (file.named && plan.newly_halted.contains(*file.named)) continue;
        return failure(
            ErrorCode::kRefused,
            file.file.string() +
                " is not one of the keys that this command stops, and may be running elsewhere. Choose a new folder with --to");
    }
    return success();
}

Result<OpenedKeys> prepare_removal(const Installation& installation, RemovalPlan& plan) {
    HOLDFAST_TRY(check_outside_installation(plan));
    HOLDFAST_TRY(check_subfolders_stay_unused(installation, plan));
    OpenedKeys opened;
    HOLDFAST_TRY(opened.used, open_for_destination(installation, plan.used, plan.to));
    // Keys at a remote signer have settings, but no keystore.
    for (const PublicKey& key : plan.keys) {
        signing::KeySettings settings = installation.registry.find(key).above_key_folder();
        settings.fill_up(installation.registry.folder_settings(key));
        if (!settings.empty() && installation.book->allows(key)) opened.used.settings.try_emplace(key, std::move(settings));
    }
    if (!plan.unused.keys.empty()) {
        HOLDFAST_TRY(opened.unused, open_for_destination(installation, plan.unused, plan.to / kUnusedKeysFolder));
        opened.unused.disabled = opened.unused.loaded.keys;
    }
    if (plan.all) {
        HOLDFAST_TRY(check_no_other_keys(plan));
        std::string list;
        for (const PublicKey& key : plan.newly_halted) list.append(to_hex(key)).append("\n");
        HOLDFAST_TRY(write_private_file((plan.to / kHaltedKeysFile).string(), list));
    }
    return opened;
}

// After this the protectors approve nothing for these keys, even for another instance that still has them, so the exported
// records are final.
Result<void> halt(const Connection& connection, const RemovalPlan& plan) {
    const auto outcomes =
        send_halt(connection, protection::HaltReason::kMoved, {plan.keys.begin(), plan.keys.end()}, "newly halted");
    if (exit_code(outcomes, connection.cluster.quorum) != kExitFailed) return success();
    return failure(ErrorCode::kUnavailable,
                   render_table(outcomes) +
                       "no keys were moved: fewer than a quorum of protectors halted them. Retry when the protectors are "
                       "available, or undo the halt with `" +
                       lift_command(connection, plan) + "`");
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

// The instance destroys the keystores of both machines, so it is told only of keys that are copied, or that it has none of.
Result<void> delete_copied_keys(const LocalInstance& instance, const Installation& installation, const RemovalPlan& plan,
                                const std::set<PublicKey>& copied, Removal& removal) {
    std::vector<PublicKey> keys;
    for (const PublicKey& key : plan.keys) {
        const keymanager::KeyRow* row = installation.book->find(key);
        if (copied.contains(key) || (row != nullptr && (row->remote || row->state != keymanager::KeyState::kUsed)))
            keys.push_back(key);
    }
    for (std::size_t first = 0; first < keys.size(); first += kKeysPerDeletion) {
        const std::size_t count = std::min(kKeysPerDeletion, keys.size() - first);
        HOLDFAST_TRY(removal.response, delete_at_instance(instance, std::span{keys}.subspan(first, count)));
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
            if (!file.named || !copied.contains(*file.named)) continue;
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
    if (!keys.empty()) {
        HOLDFAST_TRY(signing::remove_keys(keys, removable, plan.keystores));
    }
    std::error_code error;
    std::erase_if(removal.files_left, [&error](const std::string& file) { return !std::filesystem::exists(file, error); });
    return success();
}

Result<Removal> move_halted_keys(const Connection& connection, const Installation& installation, const RemovalPlan& plan,
                                 const OpenedKeys& opened) {
    const Root& chain = connection.cluster.chain.genesis_validators_root;
    RecordUnion history;
    HOLDFAST_TRY(add_history(connection, {plan.keys.begin(), plan.keys.end()}, history));
    HOLDFAST_TRY(write_copies(opened.used, history, chain, plan.to));
    if (!plan.unused.keys.empty()) {
        HOLDFAST_TRY(write_copies(opened.unused, {}, chain, plan.to / kUnusedKeysFolder));
    }
    std::set<PublicKey> copied{opened.used.loaded.keys.begin(), opened.used.loaded.keys.end()};
    copied.insert(opened.unused.loaded.keys.begin(), opened.unused.loaded.keys.end());
    Removal removal{first_safe_epoch(history)};
    if (plan.running) {
        HOLDFAST_TRY(delete_copied_keys(*plan.running, installation, plan, copied, removal));
    }
    HOLDFAST_TRY(remove_copied_files(installation, plan, copied, removal));
    return removal;
}

}  // namespace

std::set<PublicKey> keys_of_earlier_run(const std::filesystem::path& to) {
    const Result<std::vector<PublicKey>> keys = signing::read_key_file((to / kHaltedKeysFile).string());
    return keys ? std::set<PublicKey>{keys.value().begin(), keys.value().end()} : std::set<PublicKey>{};
}

std::string lift_command(const Connection& connection, const RemovalPlan& plan) {
    std::string command = "holdfast protection lift";
    if (plan.all) {
        command += " --keys " + shell_word((plan.to / kHaltedKeysFile).string());
    } else {
        for (const PublicKey& key : plan.keys) command += " " + to_hex(key);
    }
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

Result<Removal> remove_installed_keys(const Connection& connection, const Installation& installation, RemovalPlan& plan) {
    const Result<OpenedKeys> opened = prepare_removal(installation, plan);
    if (!opened) return with_context("nothing was changed", opened.error());
    HOLDFAST_TRY(halt(connection, plan));
    Result<Removal> removal = move_halted_keys(connection, installation, plan, opened.value());
    if (removal) return removal;
    return failure(removal.error().code,
                   removal.error().message + "\nThe keys are halted, and miss their duties. Keep " + plan.to.string() +
                       ", fix this and run the command again, or undo the halt with `" + lift_command(connection, plan) + "`");
}

}  // namespace holdfast::cli
