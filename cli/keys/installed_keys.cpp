#include "cli/keys/installed_keys.hpp"

#include <algorithm>
#include <cstdio>
#include <set>

#include "cli/keys/keys_commands.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/pair/served_entry.hpp"
#include "cli/run_directory.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "shared/base/file.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/key_states.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/signing/fee_recipient_file.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/remote/key_list.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

// --data-dir names either the directory of a `holdfast run`, or an instance's own.
Result<void> use_run_installation(KeyChoice& choice, std::string& data_dir) {
    const auto found = find_run_installation(data_dir);
    if (!found && !choice.keystores.empty()) return success();
    if (!found) return found.error();
    const std::optional<Layout>& run = found.value();
    if (!run) return success();
    std::error_code error;
    const bool named_otherwise = !data_dir.empty() || !choice.keystores.empty();
    if (named_otherwise && !fs::exists(run->file_of("primary"), error)) return success();
    HOLDFAST_TRY(const OptionValues options, read_options_file(run->file_of("primary").string()));
    const std::string keystores = option_text(options, "keystores");
    if (choice.keystores.empty()) choice.keystores = keystores;
    if (!data_dir.empty()) data_dir = option_text(options, "data-dir");
    if (choice.keystores != keystores && !fs::equivalent(choice.keystores, keystores, error)) return success();
    choice.run_data_dir = run->root.string();
    if (choice.passwords.empty() && choice.password_file.empty()) {
        choice.passwords = option_text(options, "passwords");
        choice.password_file = option_text(options, "password-file");
    }
    return success();
}

// This machine's instance need not have a key folder, or a configuration file.
void use_local_instance(KeyChoice& choice, const std::string& data_dir) {
    const Result<std::string> cluster = standard_cluster(choice.run_data_dir);
    if (!cluster || (!data_dir.empty() && choice.run_data_dir.empty())) return;
    Result<LocalInstance> instance = LocalInstance::locate(fs::path{cluster.value()}.parent_path());
    if (!instance) return;
    const KeyChoice own = key_choice_of(instance.value().options);
    if (std::error_code error; !choice.keystores.empty() && !fs::equivalent(choice.keystores, own.keystores, error)) return;
    choice.keystores = own.keystores;
    if (choice.passwords.empty() && choice.password_file.empty()) {
        choice.passwords = own.passwords;
        choice.password_file = own.password_file;
    }
    choice.instance = std::make_shared<const LocalInstance>(std::move(instance).value());
}

// Empty if no configuration file next to the key folder refers to it.
Result<OptionValues> options_of_instance(const KeyChoice& choice) {
    if (choice.instance) return choice.instance->options;
    if (!choice.instance_file.empty()) return read_instance_options(choice.instance_file);
    if (!choice.run_data_dir.empty()) return read_options_file(Layout{choice.run_data_dir}.file_of("primary").string());
    const std::string& keystores = choice.keystores;
    std::error_code error;
    const fs::path beside = (fs::absolute(keystores, error) / "..").lexically_normal();
    for (const char* name : {"primary.toml", "secondary.toml"}) {
        if (!fs::exists(beside / name, error)) continue;
        HOLDFAST_TRY(OptionValues options, read_instance_options(beside / name));
        if (fs::equivalent(option_text(options, "keystores"), keystores, error)) return options;
    }
    return OptionValues{};
}

// Reads a followed source as a starting instance does: if it is invalid, the last valid copy is used, with a warning. A URL is
// not fetched.
template <class Parse>
auto read_followed(const char* option, const std::string& source, const std::string& data_dir, const Parse& parse,
                   Installation& installation) {
    using Parsed = decltype(parse(std::string_view{}));
    const auto parse_file = [&parse](const std::string& file) -> Parsed {
        HOLDFAST_TRY(const std::string text, read_text_file(file, duties::kSettingsSourceBytesMax));
        return parse(text);
    };
    const bool is_url = duties::is_url(source);
    Parsed current = is_url ? Parsed{failure(ErrorCode::kNotFound, "no instance has fetched it yet")} : parse_file(source);
    if (current || data_dir.empty()) return current;
    Parsed copy = parse_file(duties::last_good_path(data_dir, source));
    if (!copy) return current;
    if (!is_url) {
        installation.unknown.push_back(std::string{"the current "} + option +
                                       " (the last valid version is used instead): " + current.error().message);
    }
    return copy;
}

enum class InvalidSettings : std::uint8_t { kFail, kWarn };

// `on_invalid` applies if there is no valid copy either.
Result<void> add_proposer_settings(const std::string& source, const std::string& data_dir, InvalidSettings on_invalid,
                                   Installation& installation) {
    if (source.empty()) return success();
    const std::string name = duties::shown_source(source);
    const auto parse = [&](std::string_view text) {
        return duties::parse_followed_settings(text, name, [&] { return duties::copy_has_settings(data_dir, source); });
    };
    Result<duties::ProposerFile> file = read_followed("proposer-settings", source, data_dir, parse, installation);
    if (file) {
        installation.unknown.insert(installation.unknown.end(), file.value().warnings.begin(), file.value().warnings.end());
        installation.registry.set_proposer_file(std::move(file).value());
    } else if (duties::is_url(source)) {
        installation.unknown.push_back("the settings at " + name + ": " + file.error().message);
    } else if (on_invalid == InvalidSettings::kWarn) {
        installation.unknown.push_back("proposer-settings (keys that it disables are treated as enabled): " +
                                       file.error().message);
    } else {
        return failure(ErrorCode::kInvalidArgument, "proposer-settings: " + file.error().message);
    }
    return success();
}

void add_fee_recipient_file(const std::string& source, const std::string& data_dir, Installation& installation) {
    if (source.empty()) return;
    const Result<Address> address =
        read_followed("fee-recipient-file", source, data_dir, signing::parse_fee_recipient_file, installation);
    if (address) return installation.registry.set_file_address(source, address.value());
    installation.unknown.push_back("the fee recipient in " + duties::shown_source(source) + ": " + address.error().message);
}

// Returns the option's own source. If the other instance's version applies instead, it adds that, and returns nothing.
std::string own_or_received(const char* option, const OptionValues& options, Installation& installation) {
    std::string own = option_text(options, option);
    if (!own.empty() && !installation.book->has_dropped_copy(option)) return own;
    const keymanager::SourceRow* row = installation.book->received_source(option);
    if (row == nullptr) return {};
    Result<duties::ProposerFile> parsed = duties::parse_received(*row);
    if (parsed) {
        duties::apply_received(option, std::move(parsed).value(), installation.registry);
    } else {
        installation.unknown.push_back(parsed.error().message);
    }
    return {};
}

void add_signer_keys(const OptionValues& options, Installation& installation) {
    if (!options.contains("remote-signer")) return;
    Problems problems;
    const auto named = options.find("remote-signer-keys");
    std::set<PublicKey> keys;
    const keymanager::SourceRow* received = installation.book->received_source(signing::kKeyListOption);
    if (received != nullptr && installation.book->has_dropped_copy(signing::kKeyListOption)) {
        const Result<std::vector<PublicKey>> listed = signing::parse_key_list(*received->text, signing::kKeyListOption);
        if (listed) keys.insert_range(listed.value());
    } else if (named != options.end()) {
        keys = signing::read_key_list(named->second.items, problems);
    }
    installation.registry.set_remote_keys({keys.begin(), keys.end()});
    if (keys.empty() || !problems.empty()) installation.unknown.emplace_back(kUnlistedSignerKeys);
}

// What the folder's files say about a key that is stored elsewhere. A default stays a default.
signing::KeySettings own_settings_in(const signing::KeyFolder& folder, const PublicKey& key) {
    if (folder.disabled_settings.contains(key)) return folder.disabled_settings.at(key);
    const auto found = folder.remote_settings.find(key);
    if (found == folder.remote_settings.end()) return {};
    const auto own = [&](auto field) {
        return found->second.*field == folder.defaults.*field ? std::nullopt : found->second.*field;
    };
    using signing::KeySettings;
    return {own(&KeySettings::fee_recipient),
            own(&KeySettings::gas_limit),
            own(&KeySettings::graffiti),
            own(&KeySettings::builder),
            own(&KeySettings::builder_boost_factor),
            own(&KeySettings::builder_config),
            own(&KeySettings::strict_fee_recipient)};
}

Result<void> add_peer_exclusions(const std::string& data_dir, std::vector<PublicKey>& disabled) {
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{data_dir, error}) {
        if (!entry.path().string().ends_with(duties::kPeerKeysSuffix)) continue;
        HOLDFAST_TRY(const std::string text, read_file(entry.path().string(), SIZE_MAX));
        Result<duties::ExcludedKeys> keys = duties::parse_excluded_keys(text);
        if (!keys) return with_context(entry.path().string(), keys.error());
        keys.value().disabled.merge(keys.value().forgotten);
        for (const PublicKey& key : disabled) keys.value().disabled.erase(key);
        disabled.insert(disabled.end(), keys.value().disabled.begin(), keys.value().disabled.end());
    }
    return success();
}

// An interrupted deletion also leaves its keystore in the store, and so does the other instance's deletion of a remote key.
void add_stored_keystores(const keymanager::KeyFiles& files, Installation& installation) {
    std::error_code error;
    for (const keymanager::KeyState state :
         {keymanager::KeyState::kUsed, keymanager::KeyState::kLeaving, keymanager::KeyState::kGone}) {
        for (const PublicKey& key : installation.book->in_state(state)) {
            if (installation.registry.location(key) == duties::KeyLocation::kFolder) continue;
            const bool expected = state == keymanager::KeyState::kUsed && !installation.book->find(key)->remote;
            if (!expected && !fs::exists(files.keystore_of(key), error)) continue;
            installation.folder.keys.emplace_back(files.files_of(key)).own_settings = own_settings_in(installation.folder, key);
        }
    }
}

void set_unused_keystores_apart(Installation& installation) {
    signing::KeyFolder& folder = installation.folder;
    for (signing::FoundKey& key : std::exchange(folder.keys, {})) {
        const duties::KeyStatus status = installation.entry_of(key).status;
        (status == duties::KeyStatus::kEnabled ? folder.keys : folder.disabled_files).push_back(std::move(key));
    }
}

// The entry for one key of a decrypted file. It holds the secret, so that a wallet is decrypted only once.
signing::FoundKey identified(signing::FoundKey file, const PublicKey& key, signing::SecretView secret,
                             const signing::KeyFolder& folder) {
    file.named = key;
    if (file.form == signing::KeyForm::kWallet) {
        file.form = signing::KeyForm::kPlain;
        file.own_password = std::make_shared<const signing::WipedText>(to_hex(secret.data(), secret.size()));
    }
    const signing::KeySettings own = own_settings_in(folder, key);
    if (own.fee_recipient) file.fee_recipient_file.clear();
    for (signing::KeySettings* settings : {&file.settings, &file.own_settings}) {
        const signing::KeySettings weaker = std::exchange(*settings, own);
        settings->fill_up(weaker);
    }
    return file;
}

template <class T>
Result<void> read_option(const OptionValues& options, const char* name, Result<T> (*parse)(std::string_view),
                         std::optional<T>& into) {
    const std::string text = option_text(options, name);
    if (text.empty()) return success();
    const Result<T> value = parse(text);
    if (!value) return with_context(name, value.error());
    into = value.value();
    return success();
}

Result<Installation> load_installation(const KeyChoice& choice, const OptionValues& options, const std::string& data_dir,
                                       bool may_be_empty, InvalidSettings on_invalid) {
    std::error_code error;
    if (!data_dir.empty() && !fs::is_directory(data_dir, error)) {
        return failure(ErrorCode::kNotFound, "data-dir: " + data_dir + " is not a directory");
    }
    const std::string data = data_dir.empty() ? option_text(options, "data-dir") : data_dir;
    const keymanager::KeyFiles files{fs::path{data} / keymanager::kStoreFolder};
    Installation installation;
    installation.book = std::make_unique<keymanager::KeyRegistry>("");
    if (!data.empty()) {
        HOLDFAST_TRY(*installation.book, files.load_registry(""));
        if (const Result<std::vector<duties::ExpectedKey>> expected = duties::read_expected_keys(data)) {
            for (const duties::ExpectedKey& one : expected.value()) {
                installation.expected.push_back(one.key);
                if (!one.remote) installation.expected_keystores.push_back(one.key);
            }
        }
    }
    duties::ValidatorRegistry& registry = installation.registry;
    registry.set_keymanager(*installation.book);
    HOLDFAST_TRY(const duties::ProposerOptions general, proposer_options_in(options));
    registry.set_options(general);
    const std::string proposer_settings = own_or_received(keymanager::kProposerSettingsSource, options, installation);
    HOLDFAST_TRY(add_proposer_settings(proposer_settings, data, on_invalid, installation));
    add_fee_recipient_file(own_or_received(keymanager::kFeeRecipientSource, options, installation), data, installation);
    add_signer_keys(options, installation);

    // An instance that gets all keys through the API needs no key folder.
    const bool has_api_keys = !installation.book->in_state(keymanager::KeyState::kUsed).empty();
    installation.folder.disabled.assign(registry.disabled_keys().begin(), registry.disabled_keys().end());
    installation.disabled_by_proposer_settings = installation.folder.disabled.size();
    if (!choice.keystores.empty() &&
        ((!has_api_keys && !options.contains("remote-signer")) || fs::exists(choice.keystores, error))) {
        HOLDFAST_TRY(installation.folder, signing::read_key_folder({choice.keystores,
                                                                    choice.passwords,
                                                                    choice.password_file,
                                                                    installation.folder.disabled,
                                                                    has_api_keys || may_be_empty,
                                                                    1,
                                                                    {data, {}, option_text(options, "proposer-settings")}}));
    }
    HOLDFAST_TRY(add_peer_exclusions(data, installation.folder.disabled));
    registry.add_folder(installation.folder);
    registry.add_folder_settings(installation.folder.disabled_settings, {});
    add_stored_keystores(files, installation);
    set_unused_keystores_apart(installation);
    return installation;
}

Result<Installation> locate_installation(const KeyChoice& choice, const std::string& data_dir, bool may_be_empty,
                                         InvalidSettings on_invalid) {
    const Result<OptionValues> read = options_of_instance(choice);
    HOLDFAST_TRY(Installation installation,
                 load_installation(choice, read ? read.value() : OptionValues{}, data_dir, may_be_empty, on_invalid));
    if (!read) {
        const std::string api = data_dir.empty() ? "keys of the Keymanager API, unless you give --data-dir, and " : "";
        installation.unknown.push_back(api + "the instance's options: " + read.error().message);
    }
    return installation;
}

}  // namespace

duties::RegistryEntry Installation::entry_of(const signing::FoundKey& key) const {
    return key.named ? registry.find(*key.named) : registry.find_unnamed(key.settings);
}

Result<void> Installation::identify(const std::vector<PublicKey>& wanted, Prompter& prompter) {
    std::set<std::optional<PublicKey>> known;
    for (const auto* files : {&folder.keys, &folder.disabled_files}) {
        for (const signing::FoundKey& file : *files) known.insert(file.named);
    }
    const auto is_known = [&known](const PublicKey& key) { return known.contains(key); };
    if (!known.contains(std::nullopt) || (!wanted.empty() && std::ranges::all_of(wanted, is_known))) return success();
    signing::KeyFolder found;
    for (const signing::FoundKey& file : folder.keys) {
        if (file.named) continue;
        signing::KeyFolder one;
        one.keys = {file};
        HOLDFAST_TRY(const signing::KeystoreLoad load, open_keys(one, prompter, KeyUse::kBesideOthers));
        for (std::size_t i = 0; i < load.loaded.keys.size(); ++i) {
            const PublicKey& key = load.loaded.keys[i];
            if (known.insert(key).second)
                found.keys.push_back(identified(one.keys.front(), key, load.loaded.vault.at(i), folder));
        }
    }
    registry.add_folder(found);
    std::erase_if(folder.keys, [](const signing::FoundKey& file) { return !file.named; });
    std::ranges::move(found.keys, std::back_inserter(folder.keys));
    set_unused_keystores_apart(*this);
    return success();
}

void Installation::prepare_copy(signing::FoundKey& key, bool with_folder_defaults) const {
    const keymanager::KeyRow* row = key.named ? book->find(*key.named) : nullptr;
    if (row != nullptr && row->imported) key.own_settings = registry.folder_settings(*key.named);
    const std::optional<Address> in_folder = key.settings.fee_recipient;
    key.settings = entry_of(key).above_key_folder();
    key.settings.fill_up(key.own_settings);
    if (key.settings.fee_recipient) key.fee_recipient_file.clear();
    if (!key.fee_recipient_file.empty()) key.settings.fee_recipient = in_folder;
    if (with_folder_defaults) key.settings.fill_up(folder.defaults);
}

std::vector<PublicKey> Installation::deleted_keystores() const {
    std::vector<PublicKey> keys;
    for (const signing::FoundKey& file : folder.disabled_files) {
        if (file.named && !book->allows(*file.named)) keys.push_back(*file.named);
    }
    return keys;
}

std::vector<PublicKey> Installation::missing_keys() const {
    // Any of them may be in a file that does not name its key.
    if (std::ranges::contains(folder.keys, std::optional<PublicKey>{}, &signing::FoundKey::named)) return {};
    std::vector<PublicKey> keys = expected_keystores;
    std::erase_if(keys, [this](const PublicKey& key) {
        return registry.location(key) != duties::KeyLocation::kUnknown || !book->allows(key) || registry.is_disabled(key);
    });
    return keys;
}

std::vector<std::string> Installation::omissions() const {
    std::vector<std::string> parts = unknown;
    for (const PublicKey& key : missing_keys()) parts.push_back(to_hex(key) + ", whose keystore is missing on this machine");
    for (const PublicKey& key : deleted_keystores()) {
        parts.push_back(to_hex(key) +
                        ", which was deleted through the Keymanager API or `holdfast keys delete`, and signs only after "
                        "`holdfast keys add`");
    }
    return parts;
}

std::vector<duties::RegistryEntry> Installation::remote_entries() const {
    std::vector<duties::RegistryEntry> entries;
    for (const PublicKey& key : registry.keys()) {
        duties::RegistryEntry entry = registry.find(key);
        if (is_at_remote_signer(entry) && registry.may_sign(key)) entries.push_back(std::move(entry));
    }
    return entries;
}

void declare_keystores(OptionSet& set, KeyChoice& choice) {
    set.text({.name = "keystores",
              .value = "DIR",
              .help = "key folder of any validator client",
              .standard = "that of this machine's instance, or /etc/holdfast/keystores"},
             choice.keystores);
}

void declare_data_dir(OptionSet& set, KeyChoice& choice, std::string& data_dir) {
    set.text({.name = "data-dir",
              .value = "DIR",
              .help = "data directory of `holdfast run` or of the instance, which holds the Keymanager API's keys and settings",
              .standard = "that of the instance that uses the key folder"},
             data_dir);
    set.check_with([&choice, &data_dir](Problems& problems) {
        const Result<void> used = use_run_installation(choice, data_dir);
        if (!used) problems.push_back("data-dir: " + used.error().message);
        if (used) use_local_instance(choice, data_dir);
        if (choice.keystores.empty() && !choice.instance) choice.keystores = default_key_folder().string();
    });
}

Result<OptionValues> find_instance_options(const KeyChoice& choice) { return options_of_instance(choice); }

KeyChoice key_choice_of(const OptionValues& options) {
    return {option_text(options, "keystores"), option_text(options, "passwords"), option_text(options, "password-file")};
}

Result<duties::ProposerOptions> proposer_options_in(const OptionValues& options) {
    duties::ProposerOptions general;
    duties::ProposerChoice& defaults = general.defaults;
    HOLDFAST_TRY(read_option(options, "fee-recipient", signing::parse_fee_recipient, defaults.fee_recipient));
    HOLDFAST_TRY(read_option(options, "graffiti", signing::parse_graffiti, defaults.graffiti));
    HOLDFAST_TRY(read_option(options, "gas-limit", parse_decimal, defaults.gas_limit));
    HOLDFAST_TRY(read_option(options, "builder-boost-factor", parse_decimal, defaults.builder_boost_factor));
    HOLDFAST_TRY(read_option(options, "gas-limit-source", signing::parse_gas_limit_source, defaults.gas_limit_source));
    if (const std::vector<std::string> urls = option_list(options, "builder-urls"); !urls.empty()) {
        Result<std::vector<signing::ExternalBuilder>> builders = signing::parse_builder_urls(urls);
        if (!builders) return with_context("builder-urls", builders.error());
        general.builders = std::move(builders).value();
    }
    if (!options.empty()) defaults.builder = option_text(options, "builder") == "true";
    general.fee_recipient_file = option_text(options, "fee-recipient-file");
    return general;
}

Result<Installation> read_installation(const KeyChoice& choice, const OptionValues& options, const std::string& data_dir,
                                       bool may_be_empty) {
    return load_installation(choice, options, data_dir, may_be_empty, InvalidSettings::kFail);
}

std::vector<PublicKey> keystore_keys_of(const std::string& cluster_file, std::string run_data_dir) {
    // With only --cluster or HOLDFAST_CLUSTER, the file's path identifies a `holdfast run` installation: DIR/etc/holdfast/FILE.
    std::error_code error;
    const Layout owner{fs::weakly_canonical(cluster_file, error).parent_path().parent_path().parent_path()};
    if (run_data_dir.empty() && fs::equivalent(owner.cluster_file(), cluster_file, error) &&
        fs::exists(owner.file_of("run"), error))
        run_data_dir = owner.root.string();
    KeyChoice choice;
    if (!use_run_installation(choice, run_data_dir)) return {};
    if (choice.keystores.empty()) choice.keystores = (fs::path{cluster_file}.parent_path() / "keystores").string();
    const Result<Installation> installation = find_installation(choice, run_data_dir, true);
    if (!installation) return {};
    std::vector<PublicKey> keys;
    for (const signing::FoundKey& key : installation.value().folder.keys) {
        if (key.named) keys.push_back(*key.named);
    }
    return keys;
}

Result<Installation> find_installation(const KeyChoice& choice, const std::string& data_dir, bool may_be_empty) {
    return locate_installation(choice, data_dir, may_be_empty, InvalidSettings::kFail);
}

void warn_not_included(const std::vector<std::string>& parts) {
    for (const std::string& what : parts) print_warning("not included: " + what);
}

Result<Installation> find_installed_keys(const KeyChoice& choice, const std::string& data_dir, bool may_be_empty) {
    return locate_installation(choice, data_dir, may_be_empty, InvalidSettings::kWarn);
}

void warn_not_included(const Installation& installation, bool includes_remote_keys) {
    std::vector<std::string> parts = installation.omissions();
    if (includes_remote_keys) std::erase(parts, kUnlistedSignerKeys);
    if (!installation.folder.settings_problem.empty()) parts.push_back(installation.folder.settings_problem);
    const std::vector<duties::RegistryEntry> remote =
        includes_remote_keys ? std::vector<duties::RegistryEntry>{} : installation.remote_entries();
    const auto of_api = static_cast<std::size_t>(
        std::ranges::count(remote, duties::KeyLocation::kKeymanagerRemote, &duties::RegistryEntry::location));
    if (of_api > 0) parts.push_back(std::to_string(of_api) + " remote keys of the Keymanager API");
    if (remote.size() > of_api) parts.push_back(count_text(remote.size() - of_api, "key") + " at --remote-signer");
    for (const PublicKey& key : installation.registry.disabled_keys()) parts.push_back(to_hex(key) + ", which is disabled");
    warn_not_included(parts);
}

}  // namespace holdfast::cli
