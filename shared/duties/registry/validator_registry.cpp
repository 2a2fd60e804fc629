#include "shared/duties/registry/validator_registry.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <ranges>
#include <utility>

#include "shared/signing/keymanager/key_registry.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::duties {

namespace {

// Calls `visit` with the members that hold each setting and its origin.
template <class Visit>
void for_each_setting(const Visit& visit) {
    visit(&ProposerChoice::fee_recipient, &SettingOrigins::fee_recipient);
    visit(&ProposerChoice::gas_limit, &SettingOrigins::gas_limit);
    visit(&ProposerChoice::graffiti, &SettingOrigins::graffiti);
    visit(&ProposerChoice::builder, &SettingOrigins::builder);
    visit(&ProposerChoice::builder_boost_factor, &SettingOrigins::builder_boost_factor);
    visit(&ProposerChoice::builder_config, &SettingOrigins::builder_config);
    visit(&ProposerChoice::strict_fee_recipient, &SettingOrigins::strict_fee_recipient);
    visit(&ProposerChoice::gas_limit_source, &SettingOrigins::gas_limit_source);
}

// Fills in the settings that `entry` still lacks.
void apply_source(const ProposerChoice& source, SettingOrigin origin, RegistryEntry& entry) {
    for_each_setting([&](auto value, auto its_origin) {
        if (entry.settings.*value || !(source.*value)) return;
        entry.settings.*value = source.*value;
        entry.origins.*its_origin = origin;
    });
}

bool is_from_file(SettingOrigin origin) {
    using enum SettingOrigin;
    return origin == kProposerSettings || origin == kKeyFolder || origin == kProposerDefaults;
}

ProposerChoice choice_of(const SettingsByKey& all, const PublicKey& key) {
    const auto found = all.find(key);
    return found == all.end() ? ProposerChoice{} : found->second;
}

// Both are sorted, and have no key twice. So is the result.
template <class Keys>
void add_sorted_keys(std::vector<PublicKey>& keys, Keys&& more) {
    std::vector<PublicKey> both;
    std::ranges::set_union(keys, std::forward<Keys>(more), std::back_inserter(both));
    keys = std::move(both);
}

}  // namespace

std::string_view to_string(KeyLocation location) {
    constexpr std::array<std::string_view, 5> kNames{"key_folder", "keymanager", "keymanager_remote", "remote_signer",
                                                     "unknown"};
    return kNames.at(static_cast<std::size_t>(location));
}

std::string_view to_string(KeyStatus status) {
    constexpr std::array<std::string_view, 3> kNames{"enabled", "disabled", "deleted"};
    return kNames.at(static_cast<std::size_t>(status));
}

std::string_view to_string(SettingOrigin origin) {
    constexpr std::array<std::string_view, 10> kNames{
        "cluster_overrides",  "cluster_lock",   "keymanager",   "proposer_settings", "key_folder",
        "fee_recipient_file", "default_config", "holdfast_set", "options",           "none"};
    return kNames.at(static_cast<std::size_t>(origin));
}

SettingOrigin SettingOrigins::of(keymanager::Setting setting) const {
    using keymanager::Setting;
    switch (setting) {
        case Setting::kFeeRecipient: return fee_recipient;
        case Setting::kGasLimit: return gas_limit;
        case Setting::kGraffiti: return graffiti;
        case Setting::kBuilder: return builder;
        case Setting::kBoostFactor: return builder_boost_factor;
        case Setting::kGasLimitSource: return gas_limit_source;
        case Setting::kBuilderConfig: break;
    }
    return builder_config;
}

ProposerChoice RegistryEntry::above_key_folder() const {
    ProposerChoice own = settings;
    for_each_setting([&](auto value, auto origin) {
        if (origins.*origin >= SettingOrigin::kKeyFolder) (own.*value).reset();
    });
    return own;
}

void ValidatorRegistry::set_options(ProposerOptions options) {
    options_ = std::move(options);
    update_proposers();
}

void ValidatorRegistry::set_proposer_file(ProposerFile file) {
    proposer_file_is_received_ = false;
    received_disabled_.clear();
    enabled_again_.insert(proposer_file_.disabled.begin(), proposer_file_.disabled.end());
    proposer_file_ = std::move(file);
    for (PublicKey& key : proposer_file_.disabled) key = share_key(key);
    for (const PublicKey& key : proposer_file_.disabled) enabled_again_.erase(key);
    disabled_.insert(proposer_file_.disabled.begin(), proposer_file_.disabled.end());
    update_proposers();
}

void ValidatorRegistry::drop_proposer_file() {
    for (const PublicKey& key : std::exchange(proposer_file_, {}).disabled) {
        if (!disabled_by_folder_.contains(key)) disabled_.erase(key);
    }
    update_proposers();
}

void ValidatorRegistry::set_received_file(std::optional<ProposerFile> file) {
    if (!file && !proposer_file_is_received_) return;
    ProposerFile received = std::move(file).value_or(ProposerFile{});
    const std::vector<PublicKey> disabled = std::exchange(received.disabled, {});
    set_proposer_file(std::move(received));
    proposer_file_is_received_ = true;
    for (const PublicKey& key : disabled) received_disabled_.insert(share_key(key));
}

void ValidatorRegistry::set_received_address(std::optional<Address> address) {
    received_address_ = address;
    update_proposers();
}

void ValidatorRegistry::set_file_address(const std::string& file, const Address& address) {
    file_addresses_.insert_or_assign(file, address);
    update_proposers();
}

void ValidatorRegistry::add_folder_settings(const SettingsByKey& settings, const std::vector<PublicKey>& disabled) {
    for (const auto& [key, own] : settings) add_folder_key(key, own, {});
    for (const PublicKey& key : disabled) {
        disabled_.insert(share_key(key));
        disabled_by_folder_.insert(share_key(key));
    }
    update_proposers();
}

void ValidatorRegistry::add_folder(const signing::KeyFolder& folder) {
    for (const signing::FoundKey& key : folder.keys) {
        if (!key.named) continue;
        folder_keys_.insert(*key.named);
        add_folder_key(*key.named, key.settings, key.fee_recipient_file);
    }
    for (const signing::FoundKey& key : folder.disabled_files) {
        if (key.named) unused_keystores_.insert(*key.named);
    }
    folder_defaults_.fill_up(folder.defaults);
    add_folder_settings(folder.remote_settings, folder.disabled);
}

void ValidatorRegistry::add_folder(const signing::KeystoreLoad& load) {
    folder_keys_.insert(load.loaded.keys.begin(), load.loaded.keys.end());
    for (const auto& [key, settings] : load.settings) {
        const auto file = load.fee_recipient_files.find(key);
        add_folder_key(key, settings, file == load.fee_recipient_files.end() ? std::string{} : file->second);
    }
    unused_keystores_.insert(load.unused_keystores.begin(), load.unused_keystores.end());
    folder_defaults_.fill_up(load.defaults);
    folder_problem_ = load.settings_problem;
    add_folder_settings({}, load.disabled);
}

void ValidatorRegistry::add_folder_key(const PublicKey& key, ProposerChoice settings, const std::string& fee_recipient_file) {
    if (!fee_recipient_file.empty() && settings.fee_recipient) {
        file_of_key_.emplace(key, fee_recipient_file);
        file_addresses_.emplace(fee_recipient_file, *settings.fee_recipient);
        settings.fee_recipient.reset();
    }
    folder_settings_[key].fill_up(settings);
}

void ValidatorRegistry::set_remote_keys(const std::vector<PublicKey>& keys) { remote_keys_ = {keys.begin(), keys.end()}; }

void ValidatorRegistry::set_keymanager(const keymanager::KeyRegistry& book) {
    book_ = &book;
    update_proposers();
}

void ValidatorRegistry::set_cluster(const std::vector<ClusterValidator>& validators) {
    overridden_.clear();
    for (const ClusterValidator& validator : validators) {
        const PublicKey& key = validator.registration.message.pubkey;
        proposers_.agreed.insert_or_assign(key, validator.registration);
        share_of_.emplace(key, validator.share);
        validator_of_.emplace(validator.share, key);
        if (validator.overridden) overridden_.insert(key);
        // Signers know only the share.
        for (std::set<PublicKey>* keys : {&disabled_, &disabled_by_folder_, &enabled_again_}) {
            if (keys->erase(key) > 0) keys->insert(validator.share);
        }
    }
    for (PublicKey& key : proposer_file_.disabled) key = share_key(key);
    update_proposers();
}

PublicKey ValidatorRegistry::share_key(const PublicKey& key) const {
    const auto found = share_of_.find(key);
    return found == share_of_.end() ? key : found->second;
}

PublicKey ValidatorRegistry::validator_key(const PublicKey& key) const {
    const auto found = validator_of_.find(key);
    return found == validator_of_.end() ? key : found->second;
}

std::set<SettingOrigin> ValidatorRegistry::ineffective_sources() const {
    std::set<SettingOrigin> sources;
    for (const auto& [validator, share] : share_of_) {
        for (const PublicKey& key : {validator, share}) {
            const SettingOrigins origins = find_local(key).origins;
            sources.insert({origins.fee_recipient, origins.gas_limit});
        }
    }
    sources.erase(SettingOrigin::kNone);
    return sources;
}

RegistryEntry ValidatorRegistry::find(const PublicKey& key) const {
    RegistryEntry entry{key, location(share_key(key)), status(share_key(key))};
    if (const auto agreed = proposers_.agreed.find(validator_key(key)); agreed != proposers_.agreed.end()) {
        const auto& message = agreed->second.message;
        const SettingOrigin origin =
            overridden_.contains(agreed->first) ? SettingOrigin::kClusterOverrides : SettingOrigin::kClusterLock;
        apply_source({message.fee_recipient, message.gas_limit}, origin, entry);
    }
    apply_own_of_both_keys(key, entry);
    apply_defaults(entry);
    return entry;
}

RegistryEntry ValidatorRegistry::find_local(const PublicKey& key) const {
    RegistryEntry entry{key, location(key), status(key)};
    apply_own(key, entry);
    apply_defaults(entry);
    return entry;
}

RegistryEntry ValidatorRegistry::find_configured(const PublicKey& key) const {
    RegistryEntry entry{key, location(share_key(key)), status(share_key(key))};
    apply_files(share_key(key), entry);
    if (validator_key(key) != share_key(key)) apply_files(validator_key(key), entry);
    apply_file_defaults(entry);
    apply_source(options_.defaults, SettingOrigin::kOptions, entry);
    return entry;
}

RegistryEntry ValidatorRegistry::find_unnamed(const ProposerChoice& of_folder) const {
    RegistryEntry entry{.location = KeyLocation::kFolder};
    apply_source(of_folder, SettingOrigin::kKeyFolder, entry);
    apply_defaults(entry);
    return entry;
}

KeyLocation ValidatorRegistry::location(const PublicKey& key) const {
    if (folder_keys_.contains(key)) return KeyLocation::kFolder;
    const keymanager::KeyRow* row = book_ == nullptr ? nullptr : book_->find(key);
    if (row != nullptr && row->state == keymanager::KeyState::kUsed) {
        return row->remote ? KeyLocation::kKeymanagerRemote : KeyLocation::kKeymanager;
    }
    return remote_keys_.contains(key) ? KeyLocation::kRemoteSigner : KeyLocation::kUnknown;
}

KeyStatus ValidatorRegistry::status(const PublicKey& key) const {
    if (book_ != nullptr && !book_->allows(key)) return KeyStatus::kDeleted;
    return disabled_.contains(key) || is_excluded_by_peer(key) ? KeyStatus::kDisabled : KeyStatus::kEnabled;
}

// For a key in the Keymanager store, key sync decides whether the deletion or an import came last.
bool ValidatorRegistry::is_excluded_by_peer(const PublicKey& key) const {
    if (received_disabled_.contains(key)) return true;
    if (peer_exclusions_.disabled.contains(key) || peer_exclusions_.forgotten.contains(key)) return true;
    return peer_exclusions_.deleted.contains(key) && (book_ == nullptr || book_->find(key) == nullptr);
}

std::vector<PublicKey> ValidatorRegistry::excluded_keys() const {
    std::vector<PublicKey> excluded;
    for (const PublicKey& key : unlisted_) {
        if (location(key) == KeyLocation::kUnknown) excluded.push_back(key);
    }
    add_sorted_keys(excluded, disabled_);
    if (book_ != nullptr) {
        for (const keymanager::KeyState state : {keymanager::KeyState::kLeaving, keymanager::KeyState::kGone})
            add_sorted_keys(excluded, book_->in_state(state));
    }
    return excluded;
}

std::optional<PublicKey> ValidatorRegistry::key_enabled_again() const {
    const auto found = std::ranges::find_if(enabled_again_, [this](const PublicKey& key) {
        return !disabled_by_folder_.contains(key) && !received_disabled_.contains(key);
    });
    return found == enabled_again_.end() ? std::nullopt : std::optional{*found};
}

std::vector<PublicKey> ValidatorRegistry::keys(const std::optional<PublicKey>& after, std::size_t count_max) const {
    std::vector<PublicKey> all;
    const auto add = [&](const auto& sorted) {
        const auto is_skipped = [&after](const PublicKey& key) { return after && key <= *after; };
        const auto count = static_cast<std::ptrdiff_t>(std::min(count_max, sorted.size()));
        add_sorted_keys(all, sorted | std::views::drop_while(is_skipped) | std::views::take(count));
    };
    add(folder_keys_);
    add(remote_keys_);
    if (book_ != nullptr) add(book_->in_state(keymanager::KeyState::kUsed));
    all.resize(std::min(all.size(), count_max));
    return all;
}

ProposerChoice ValidatorRegistry::file_settings(const PublicKey& key) const {
    RegistryEntry entry;
    apply_files(share_key(key), entry);
    apply_files(validator_key(key), entry);
    return entry.settings;
}

ProposerChoice ValidatorRegistry::applied_entry(const PublicKey& key) const {
    const keymanager::KeyRow* row = book_ == nullptr ? nullptr : book_->find(key);
    if (row == nullptr || !row->imported) return {};
    // The keystore is left over from before the key was deleted and added again, and so may its entry be. The machine that ran
    // the deletion has removed both, so a value that also applies there was written later.
    const bool is_leftover = folder_keys_.contains(key) || unused_keystores_.contains(key);
    ProposerChoice entry = choice_of(folder_settings_, key);
    for_each_setting([&](auto value, auto /*origin*/) {
        const bool outdated = is_leftover && std::ranges::count(row->applied_entries, entry.*value, value) == 0;
        if (outdated || entry.*value == folder_defaults_.*value) (entry.*value).reset();
    });
    return entry;
}

ProposerChoice ValidatorRegistry::folder_settings(const PublicKey& key) const {
    const keymanager::KeyRow* row = book_ == nullptr ? nullptr : book_->find(key);
    if (row == nullptr || !row->imported) return choice_of(folder_settings_, key);
    ProposerChoice settings = applied_entry(key);
    settings.fill_up(*row->imported);
    return settings;
}

ProposerChoice ValidatorRegistry::stored_defaults() const {
    return book_ == nullptr ? ProposerChoice{} : book_->choice(keymanager::kDefaultsKey);
}

std::vector<ConfiguredValues> ValidatorRegistry::configured_values() const {
    using enum SettingOrigin;
    std::vector<ConfiguredValues> all{
        {kOptions, {}, options_.defaults},
        {kProposerDefaults, {}, proposer_file_is_received_ ? ProposerChoice{} : proposer_file_.defaults},
        {kFeeRecipientFile, {}, choice_in_file(options_.fee_recipient_file)},
        {kKeyFolder, {}, folder_defaults_}};
    for (const auto& [key, file] : file_of_key_) all.push_back({kFeeRecipientFile, key, choice_in_file(file)});
    for (const auto& [key, values] : folder_settings_) all.push_back({kKeyFolder, key, values});
    // The other instance reports on its own file.
    if (proposer_file_is_received_) return all;
    for (const auto& [key, values] : proposer_file_.by_key) all.push_back({kProposerSettings, key, values});
    return all;
}

std::set<std::string> ValidatorRegistry::fee_recipient_files() const {
    std::set<std::string> files;
    for (const auto& [file, address] : file_addresses_) files.insert(file);
    if (!options_.fee_recipient_file.empty()) files.insert(options_.fee_recipient_file);
    return files;
}

std::string ValidatorRegistry::followed_address_file() const {
    if (received_address_) return "of the other instance";
    const std::set<std::string> files = fee_recipient_files();
    return files.empty() ? std::string{} : *files.begin();
}

ProposerChoice ValidatorRegistry::choice_in_file(const std::string& file) const {
    const auto found = file_addresses_.find(file);
    return found == file_addresses_.end() ? ProposerChoice{} : ProposerChoice{found->second};
}

void ValidatorRegistry::apply_own(const PublicKey& key, RegistryEntry& entry) const {
    if (book_ != nullptr) apply_source(book_->choice(key), SettingOrigin::kKeymanager, entry);
    apply_files(key, entry);
}

void ValidatorRegistry::apply_own_of_both_keys(const PublicKey& key, RegistryEntry& entry) const {
    const PublicKey share = share_key(key);
    const PublicKey validator = validator_key(key);
    apply_own(share, entry);
    if (validator != share) apply_own(validator, entry);
}

void ValidatorRegistry::apply_files(const PublicKey& key, RegistryEntry& entry) const {
    apply_source(choice_of(proposer_file_.by_key, key), SettingOrigin::kProposerSettings, entry);
    apply_source(folder_settings(key), SettingOrigin::kKeyFolder, entry);
    const auto file = file_of_key_.find(key);
    if (file != file_of_key_.end()) apply_source(choice_in_file(file->second), SettingOrigin::kFeeRecipientFile, entry);
}

void ValidatorRegistry::apply_file_defaults(RegistryEntry& entry) const {
    apply_source(folder_defaults_, SettingOrigin::kKeyFolder, entry);
    apply_source({received_address_}, SettingOrigin::kFeeRecipientFile, entry);
    apply_source(choice_in_file(options_.fee_recipient_file), SettingOrigin::kFeeRecipientFile, entry);
    apply_source(proposer_file_.defaults, SettingOrigin::kProposerDefaults, entry);
}

void ValidatorRegistry::apply_defaults(RegistryEntry& entry) const {
    apply_file_defaults(entry);
    apply_source(stored_defaults(), SettingOrigin::kCommand, entry);
    apply_source(options_.defaults, SettingOrigin::kOptions, entry);
}

// The list from `holdfast set` replaces only --builder-urls. It is added to the [[builders]] of --proposer-settings, and the
// terms of a default_config apply to it.
void ValidatorRegistry::apply_stored_builders() {
    const std::optional<signing::BuilderSettings> stored = stored_defaults().builder_config;
    std::optional<signing::BuilderSettings>& general = proposers_.otherwise.builder_config;
    if (!stored || !stored->builders || !general || (general->builders && general->builders != stored->builders)) return;
    std::vector<ExternalBuilder> all = proposer_file_.builders;
    for (const ExternalBuilder& builder : *stored->builders) {
        const bool is_listed = std::ranges::count(proposer_file_.builders, builder.url, &ExternalBuilder::url) > 0;
        if (!is_listed && all.size() < signing::kBuildersMax) all.push_back(builder);
    }
    general->builders = std::move(all);
}

void ValidatorRegistry::update_proposers() {
    RegistryEntry general;
    apply_defaults(general);
    proposers_.otherwise = general.settings;
    proposers_.use_builder = general.settings.builder.value_or(false);
    proposers_.builder_boost_factor = general.settings.builder_boost_factor.value_or(ProposerSettings{}.builder_boost_factor);
    proposers_.behind_middleware = options_.behind_middleware;
    proposers_.builder_min_bid = options_.builder_min_bid;
    proposers_.builders = proposer_file_.builders;
    if (options_.builders)
        proposers_.builders.insert(proposers_.builders.end(), options_.builders->begin(), options_.builders->end());
    proposers_.builders_chosen = options_.builders || !proposers_.builders.empty();
    apply_stored_builders();
    proposers_.default_gas_limit_from_file = is_from_file(general.origins.gas_limit);
    proposers_.gas_limits_from_files.clear();
    proposers_.by_key.clear();
    for (const auto& [key, choice] : proposer_file_.by_key) update_key(key);
    for (const auto& [key, choice] : folder_settings_) update_key(key);
    if (book_ == nullptr) return;
    for (const PublicKey& key : book_->chosen()) update_key(key);
}

void ValidatorRegistry::update_key(const PublicKey& key) {
    RegistryEntry own;
    apply_own_of_both_keys(key, own);
    // The entries of files stay even if they are empty, for ProposerSettings::unknown_keys().
    const auto is_in_file = [this](const PublicKey& one) {
        return proposer_file_.by_key.contains(one) || folder_settings_.contains(one);
    };
    if (own.settings.empty() && !is_in_file(share_key(key)) && !is_in_file(validator_key(key))) {
        proposers_.by_key.erase(validator_key(key));
    } else {
        proposers_.by_key.insert_or_assign(validator_key(key), own.settings);
    }
    if (is_from_file(own.origins.gas_limit)) {
        proposers_.gas_limits_from_files.insert(validator_key(key));
    } else {
        proposers_.gas_limits_from_files.erase(validator_key(key));
    }
}

}  // namespace holdfast::duties
