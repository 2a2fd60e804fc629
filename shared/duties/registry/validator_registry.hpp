// The validator registry: for each public key, its location, whether it may sign, and its effective proposer settings with the
// origin of each. This is the only definition of the sources' precedence. No I/O: callers read the files and pass them in.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/duties/registry/proposer_settings.hpp"

namespace holdfast::keymanager {
class KeyRegistry;
enum class Setting : std::uint8_t;
}  // namespace holdfast::keymanager
namespace holdfast::signing {
struct KeyFolder;
struct KeystoreLoad;
}  // namespace holdfast::signing

namespace holdfast::duties {

// A key with several locations uses the first in this order.
enum class KeyLocation : std::uint8_t { kFolder, kKeymanager, kKeymanagerRemote, kRemoteSigner, kUnknown };
enum class KeyStatus : std::uint8_t { kEnabled, kDisabled, kDeleted };

// In order of precedence, setting by setting.
enum class SettingOrigin : std::uint8_t {
    kClusterOverrides,  // of a DV cluster: fee recipient and gas limit, as a threshold of operators has changed them
    kClusterLock,       // of a DV cluster: fee recipient and gas limit
    kKeymanager,        // set for this key through the Keymanager API or `holdfast set`
    kProposerSettings,  // the key's entry in --proposer-settings
    kKeyFolder,         // settings.toml, then the files of the client that wrote the folder, then its proposer configuration
    kFeeRecipientFile,  // Rocket Pool's file in the key folder, then --fee-recipient-file
    kProposerDefaults,  // default_config in --proposer-settings
    kCommand,           // the defaults from `holdfast set`
    kOptions,           // --fee-recipient and the like, with their defaults
    kNone,
};

// As in JSON documents: "remote_signer", "key_folder".
[[nodiscard]] std::string_view to_string(KeyLocation location);
[[nodiscard]] std::string_view to_string(KeyStatus status);
[[nodiscard]] std::string_view to_string(SettingOrigin origin);

struct SettingOrigins {
    SettingOrigin fee_recipient{SettingOrigin::kNone};
    SettingOrigin gas_limit{SettingOrigin::kNone};
    SettingOrigin graffiti{SettingOrigin::kNone};
    SettingOrigin builder{SettingOrigin::kNone};
    SettingOrigin builder_boost_factor{SettingOrigin::kNone};
    SettingOrigin builder_config{SettingOrigin::kNone};
    SettingOrigin strict_fee_recipient{SettingOrigin::kNone};
    SettingOrigin gas_limit_source{SettingOrigin::kNone};

    [[nodiscard]] SettingOrigin of(keymanager::Setting setting) const;
};

struct RegistryEntry {
    std::optional<PublicKey> key{};  // none for a wallet that is not decrypted
    KeyLocation location{KeyLocation::kUnknown};
    KeyStatus status{KeyStatus::kEnabled};
    ProposerChoice settings{};
    SettingOrigins origins{};

    // The settings that were chosen for this key outside the key folder. A copy of a default would stop following it.
    [[nodiscard]] ProposerChoice above_key_folder() const;
};

// The instance's general options.
struct ProposerOptions {
    ProposerChoice defaults{};
    std::string fee_recipient_file{};
    std::optional<std::vector<ExternalBuilder>> builders{};  // unset without --builder-urls
    std::uint64_t builder_min_bid{0};                        // Gwei
    bool behind_middleware{false};
};

// What one file or the options say, whether or not it applies.
struct ConfiguredValues {
    SettingOrigin origin{SettingOrigin::kNone};
    std::optional<PublicKey> key{};  // none for defaults
    ProposerChoice values{};
};

// A validator of this instance's DV cluster.
struct ClusterValidator {
    PublicKey share;                          // this node's
    beacon::SignedRegistration registration;  // its message has the validator's key
    bool overridden{false};                   // the registration is not the lock's
};

// The keys that the operator has stopped at one instance of a pair.
struct ExcludedKeys {
    std::set<PublicKey> disabled{};
    std::set<PublicKey> deleted{};
    // Disabled there earlier, and enabled again by the operator. Unknown for releases up to 2644558, and without a data
    // directory.
    std::optional<std::set<PublicKey>> enabled{};
    // Only in the other instance's copy: missing from `disabled` without having been enabled, as after a lost disk.
    std::set<PublicKey> forgotten{};
    friend bool operator==(const ExcludedKeys&, const ExcludedKeys&) = default;
};

// On a DV node, settings and queries may name a validator by its own key or by the node's share; the share's settings win.
class ValidatorRegistry {
public:
    void set_options(ProposerOptions options);
    [[nodiscard]] const ProposerOptions& options() const { return options_; }
    // Replaces the previous version. Keys that an earlier version disabled stay disabled: they may be signing elsewhere.
    void set_proposer_file(ProposerFile file);
    // Forgets the file, and which keys it disables. Only before keys are loaded.
    void drop_proposer_file();
    // The other instance's --proposer-settings or --fee-recipient-file, with the same rank as an own one, which it replaces.
    // Keys that it disables count as excluded by that instance. Without a value, it no longer applies.
    void set_received_file(std::optional<ProposerFile> file);
    void set_received_address(std::optional<Address> address);
    // The current content of one of fee_recipient_files().
    void set_file_address(const std::string& file, const Address& address);
    // Settings that were added earlier take precedence.
    void add_folder_settings(const SettingsByKey& settings, const std::vector<PublicKey>& disabled);
    void add_folder(const signing::KeyFolder& folder);
    void add_folder(const signing::KeystoreLoad& load);
    void set_remote_keys(const std::vector<PublicKey>& keys);
    // The operator has removed these from the list of remote keys. They count as deleted until a source has them again.
    void add_unlisted_keys(const std::vector<PublicKey>& keys) { unlisted_.insert(keys.begin(), keys.end()); }
    // The store must outlive all queries. Deletions take effect immediately; call this again after its settings change.
    void set_keymanager(const keymanager::KeyRegistry& book);
    // Instead of that, if only the stored settings of this key have changed.
    void update_key(const PublicKey& key);
    // Call it again whenever a registration changes.
    void set_cluster(const std::vector<ClusterValidator>& validators);

    // Replaces what is known of the other instance. These keys have the status kDisabled here, but stay loaded.
    void set_peer_exclusions(ExcludedKeys keys) { peer_exclusions_ = std::move(keys); }
    [[nodiscard]] const ExcludedKeys& peer_exclusions() const { return peer_exclusions_; }
    [[nodiscard]] bool has_peer_exclusions() const { return peer_exclusions_ != ExcludedKeys{} || !received_disabled_.empty(); }
    [[nodiscard]] bool is_excluded_by_peer(const PublicKey& key) const;

    [[nodiscard]] RegistryEntry find(const PublicKey& key) const;
    // The entry for exactly this key from this instance's own sources, without the DV cluster's registration.
    [[nodiscard]] RegistryEntry find_local(const PublicKey& key) const;
    // The entry as it would be without the values from the Keymanager API and `holdfast set`.
    [[nodiscard]] RegistryEntry find_configured(const PublicKey& key) const;
    // Both return any key outside the DV cluster unchanged.
    [[nodiscard]] PublicKey share_key(const PublicKey& key) const;
    [[nodiscard]] PublicKey validator_key(const PublicKey& key) const;
    // The sources that set a fee recipient or gas limit for a validator of the DV cluster, which has no effect.
    [[nodiscard]] std::set<SettingOrigin> ineffective_sources() const;
    // For a keystore that does not name its key, given the settings of its folder.
    [[nodiscard]] RegistryEntry find_unnamed(const ProposerChoice& of_folder) const;
    [[nodiscard]] KeyLocation location(const PublicKey& key) const;
    [[nodiscard]] KeyStatus status(const PublicKey& key) const;
    [[nodiscard]] bool may_sign(const PublicKey& key) const { return status(key) == KeyStatus::kEnabled; }
    // Disabled by a file, whether or not it is also deleted.
    [[nodiscard]] bool is_disabled(const PublicKey& key) const { return disabled_.contains(share_key(key)); }
    [[nodiscard]] const std::set<PublicKey>& disabled_keys() const { return disabled_; }
    // Disabled or deleted.
    [[nodiscard]] std::vector<PublicKey> excluded_keys() const;
    // A key that only an earlier version of the proposer file disables, if there is one.
    [[nodiscard]] std::optional<PublicKey> key_enabled_again() const;
    // The keys that have a location, whatever their status, in ascending order.
    [[nodiscard]] std::vector<PublicKey> keys(const std::optional<PublicKey>& after = {},
                                              std::size_t count_max = SIZE_MAX) const;
    // The key-specific settings from files. The Keymanager API cannot delete them.
    [[nodiscard]] ProposerChoice file_settings(const PublicKey& key) const;
    // For a key from `holdfast keys add`: the values of its entry in the key folder that count. Empty for other keys.
    [[nodiscard]] ProposerChoice applied_entry(const PublicKey& key) const;
    // The key's entry in the key folder, completed by the settings that `holdfast keys add` brought with it.
    [[nodiscard]] ProposerChoice folder_settings(const PublicKey& key) const;
    [[nodiscard]] std::vector<ConfiguredValues> configured_values() const;
    // The defaults from `holdfast set`.
    [[nodiscard]] ProposerChoice stored_defaults() const;
    [[nodiscard]] std::set<std::string> fee_recipient_files() const;
    // Follows "the fee recipient file" in a message. Empty if neither instance's file applies.
    [[nodiscard]] std::string followed_address_file() const;
    // See KeyFolder::settings_problem.
    [[nodiscard]] const std::string& folder_problem() const { return folder_problem_; }
    // The same values as find() gives, in the form that duties read.
    [[nodiscard]] const ProposerSettings& proposers() const { return proposers_; }

private:
    ProposerOptions options_;
    ProposerFile proposer_file_;
    bool proposer_file_is_received_{false};
    std::set<PublicKey> received_disabled_;
    std::optional<Address> received_address_;
    SettingsByKey folder_settings_;
    ProposerChoice folder_defaults_;
    std::string folder_problem_;
    std::unordered_map<PublicKey, std::string> file_of_key_;
    std::map<std::string, Address> file_addresses_;
    std::set<PublicKey> folder_keys_;
    std::set<PublicKey> unused_keystores_;
    std::set<PublicKey> remote_keys_;
    std::set<PublicKey> unlisted_;
    std::set<PublicKey> disabled_;
    std::set<PublicKey> disabled_by_folder_;
    std::set<PublicKey> enabled_again_;
    ExcludedKeys peer_exclusions_;
    const keymanager::KeyRegistry* book_{nullptr};
    std::map<PublicKey, PublicKey> share_of_;
    std::map<PublicKey, PublicKey> validator_of_;
    std::set<PublicKey> overridden_;
    ProposerSettings proposers_;

    void add_folder_key(const PublicKey& key, ProposerChoice settings, const std::string& fee_recipient_file);
    [[nodiscard]] ProposerChoice choice_in_file(const std::string& file) const;
    void apply_own(const PublicKey& key, RegistryEntry& entry) const;
    void apply_own_of_both_keys(const PublicKey& key, RegistryEntry& entry) const;
    void apply_files(const PublicKey& key, RegistryEntry& entry) const;
    void apply_file_defaults(RegistryEntry& entry) const;
    void apply_defaults(RegistryEntry& entry) const;
    void apply_stored_builders();
    void update_proposers();
};

}  // namespace holdfast::duties
