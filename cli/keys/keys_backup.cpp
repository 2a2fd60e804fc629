// `holdfast keys backup`.
#include <algorithm>
#include <filesystem>

#include "cli/keys.hpp"
#include "cli/keys/backup_defaults.hpp"
#include "cli/keys/backup_keystores.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/keys/key_source.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/keys/keystore_search.hpp"
#include "cli/keys/removal_checks.hpp"
#include "cli/keys/removed_keys.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/protection/signing_instances.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kBackupProgram = "holdfast keys backup";

struct BackupOptions {
    Connection connection;
    KeyChoice from{};
    std::string data_dir;
    std::string to;
    std::string new_password_file;
    bool all{false};
    bool without_history{false};
};

// The folder's defaults are backed up as the files that hold them, so that they stay defaults.
signing::SettingsTexts take_default_files(const signing::KeyFolder& folder, std::vector<signing::FoundKey>& keys) {
    signing::SettingsTexts files;
    if (!folder.proposer_config.empty()) files[folder.proposer_config] = folder.settings_files.at(folder.proposer_config);
    const auto has_file = [](const signing::FoundKey& key) { return !key.fee_recipient_file.empty(); };
    const auto follower = std::ranges::find_if(keys, has_file);
    if (follower == keys.end()) return files;
    // In the backup, Rocket Pool's file would apply to every key without an address.
    const std::string file = follower->fee_recipient_file;
    const auto is_unaffected = [&](const signing::FoundKey& key) {
        return has_file(key) ? key.fee_recipient_file == file : key.settings.fee_recipient.has_value();
    };
    if (!std::ranges::all_of(keys, is_unaffected)) {
        warn_not_included({file + "; its current address is copied to the settings of its keys instead"});
        return files;
    }
    files[file] = folder.settings_files.at(file);
    for (signing::FoundKey& key : keys) {
        if (has_file(key)) key.settings.fee_recipient.reset();
    }
    return files;
}

std::string render_defaults(const duties::ValidatorRegistry& registry) {
    if (!registry.options().fee_recipient_file.empty())
        warn_not_included({"the option fee-recipient-file; its current address becomes the backup's default fee recipient"});
    return "# The instance's default settings when this backup was made.\n" + render_options(default_options_of(registry));
}

Result<std::size_t> back_up(const BackupOptions& options, signing::KeyFolder chosen, const signing::SettingsTexts& defaults,
                            const signing::WipedText& password) {
    Prompter prompter{true};
    // The client that uses these keys may keep running.
    HOLDFAST_TRY(const signing::KeystoreLoad load, open_keys(chosen, prompter, KeyUse::kBesideOthers));
    RecordUnion history;
    if (!options.without_history) {
        HOLDFAST_TRY(add_history(options.connection, load.loaded.keys, history));
    }
    HOLDFAST_TRY(check_destination({}, options.to));
    const std::filesystem::path marker = std::filesystem::path{options.to} / kIncompleteFile;
    HOLDFAST_TRY(write_private_file(marker.string(), "This backup was interrupted. Repeat `holdfast keys backup`.\n"));
    for (const auto& [file, text] : defaults) {
        HOLDFAST_TRY(write_private_file((std::filesystem::path{options.to} / file.filename()).string(), text));
    }
    HOLDFAST_TRY(write_copied_history(history, options.connection.cluster.chain.genesis_validators_root, options.to));
    HOLDFAST_TRY(write_backup_keystores(load, password, options.to));
    std::filesystem::remove(marker);
    return load.loaded.keys.size();
}

int back_up_some(const BackupOptions& options, const std::vector<PublicKey>& keys) {
    Result<Installation> found = find_installed_keys(options.from, options.data_dir);
    if (!found) return fail(kBackupProgram, found.error().message);
    Installation& installation = found.value();
    Prompter prompter{true};
    if (const Result<void> named = installation.identify(keys, prompter); !named)
        return fail(kBackupProgram, named.error().message);
    warn_not_included(installation);
    Problems problems;
    signing::KeyFolder chosen = options.all ? installation.folder : choose_keys(installation.folder, keys, problems);
    if (!problems.empty()) return complain(kBackupProgram, problems);
    if (chosen.keys.empty()) return fail(kBackupProgram, "there is no keystore of an enabled key");
    std::vector<duties::RegistryEntry> entries;
    std::vector<PublicKey> copied;
    for (signing::FoundKey& key : chosen.keys) {
        if (key.named) copied.push_back(*key.named);
        entries.push_back(installation.entry_of(key));
        installation.prepare_copy(key, false);
    }
    if (options.all && !options.without_history) {
        if (const Result<void> ours = check_none_removed(options.connection, copied); !ours)
            return fail(kBackupProgram, ours.error().message);
    }
    signing::SettingsTexts defaults = take_default_files(installation.folder, chosen.keys);
    defaults[kBackupDefaultsFile] = render_defaults(installation.registry);
    const Result<BackupPassword> password = choose_backup_password(options.new_password_file, prompter);
    if (!password) return complain(kBackupProgram, {"new-password-file: " + password.error().message});
    const Result<std::size_t> count = back_up(options, std::move(chosen), defaults, *password.value());
    if (!count) return fail(kBackupProgram, count.error().message + "\nthe backup is incomplete");
    const SigningInstances instances = options.without_history
                                           ? SigningInstances{.unknown = "--without-history does not contact the protectors"}
                                           : find_signing_instances(options.connection, copied);
    const int code = options.all && !installation.missing_keys().empty() ? kExitPartly : kExitDone;
    if (options.connection.json) {
        JsonWriter json;
        json.object([&] {
            json.count("keys", count.value());
            write_signing(json, instances);
        });
        print_json(json.take_line());
        warn_unless_halted(instances);
        return code;
    }
    print_format(
        "Copied %s to %s, with their settings and the defaults%s.\n"
        "The backup is useless without its password. Keep that in another place.\n"
        "To restore the keys, once every other client with these keys has stopped permanently:\n"
        "  holdfast keys add --from %s\n",
        count_text(count.value(), "key").c_str(), options.to.c_str(),
        options.without_history ? "" : ", and slashing-protection data", options.to.c_str());
    if (!options.without_history) {
        print_text(
            "The backup does not cover anything signed from now on. If the current protectors are lost too, wait two\n"
            "epochs after the last attestation before signing with the copies.\n");
    }
    print_text(describe_recipients(entries) + "\nA backup does NOT stop the keys.\n" + describe(instances));
    return code;
}

// An interrupted backup is resumed. Before its marker exists, it has only temporary files.
bool has_other_content(const std::filesystem::path& folder) {
    std::error_code error;
    if (std::filesystem::exists(folder / kIncompleteFile, error)) return false;
    return std::ranges::any_of(std::filesystem::directory_iterator{folder, error}, [](const auto& entry) {
        const std::string name = entry.path().filename().string();
        return !name.starts_with(kWriteTestFile) && !name.starts_with(kIncompleteFile);
    });
}

// The client that got the keys of `holdfast keys delete` may search that folder's subfolders.
void check_outside_removed_keys(const std::string& to, Problems& problems) {
    for (std::filesystem::path at = resolved_path(to).parent_path(); at.has_relative_path(); at = at.parent_path()) {
        if (!is_earlier_destination(at)) continue;
        problems.push_back("to: " + at.string() + " may hold keys for another client; choose a folder outside it");
    }
}

void declare_backup(OptionSet& set, BackupOptions& options) {
    set.text({.name = "to", .value = "DIR", .help = "new folder for the backup", .required = true}, options.to);
    set.text({.name = "new-password-file", .value = "FILE", .help = "password that encrypts the backup", .standard = "prompt"},
             options.new_password_file);
    declare_keystores(set, options.from);
    set.text(
        {.name = "passwords", .value = "DIR", .help = "folder of password files", .standard = "the client's usual location"},
        options.from.passwords);
    set.text(
        {.name = "password-file", .value = "FILE", .help = "one password for all installed keystores", .standard = "prompt"},
        options.from.password_file);
    declare_data_dir(set, options.from, options.data_dir);
    set.check_with([&options](Problems& /*problems*/) { options.connection.run_data_dir = options.from.run_data_dir; });
    set.toggle({.name = "all", .help = "back up all keys of the key folder and of the Keymanager API", .in_file = false},
               options.all);
    set.toggle({.name = "without-history",
                .help = "omit the slashing-protection data, and do not contact the protectors",
                .in_file = false},
               options.without_history);
    options.connection.without_operator = act_as_instance;
    options.connection.declare(set, Identity::Need::kIfThere);
    set.check_with([&options](Problems& problems) {
        check_outside_removed_keys(options.to, problems);
        if (has_other_content(options.to)) {
            problems.push_back("to: " + options.to + " already exists and is not empty; choose a new folder");
        }
        if (!options.without_history && options.connection.cluster.members.empty() && options.connection.cluster_file.empty()) {
            problems.emplace_back(
                "cluster: is required to export the slashing-protection data; --without-history omits that data");
        }
        if (!options.new_password_file.empty() && is_within(options.new_password_file, options.to))
            problems.emplace_back("new-password-file: must not be inside the backup");
        options.from.check(problems);
    });
}

}  // namespace

int run_keys_backup(const Words& words) {
    BackupOptions options;
    OptionSet set{kBackupProgram,
                  "copy keys, encrypted with a new password, with their settings and slashing-protection data into a folder",
                  "Examples:\n"
                  "  holdfast keys backup --all --to /mnt/usb/keys\n"
                  "  holdfast keys backup 0x8f.. --to /mnt/usb/one-key\n"
                  "\nExit codes: 0 done, 3 --all omitted a key whose keystore is missing, 1 failed, 2 usage error.\n"};
    declare_backup(set, options);
    Words operands;
    const Form form{.program = kBackupProgram, .operands = "KEY...", .operands_max = protection::kRequestKeysMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    std::vector<PublicKey> keys;
    Problems problems;
    for (const std::string& text : operands) add_key(text, keys, problems);
    if (problems.empty() && keys.empty() != options.all) problems.emplace_back("give either public keys or --all");
    if (!problems.empty()) return complain(kBackupProgram, problems);
    return back_up_some(options, keys);
}

}  // namespace holdfast::cli
