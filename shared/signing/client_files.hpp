// Reads the key lists and settings that validator clients store next to their keys. Internal to this directory.
#pragma once

#include <array>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "shared/signing/key_folder.hpp"

namespace holdfast::signing {

inline constexpr const char* kLighthouseFile = "validator_definitions.yml";
inline constexpr const char* kTekuFile = "api-proposer-config.json";
inline constexpr std::array kRocketPoolFiles{"rp-fee-recipient.txt", "rp-fee-recipient-env.txt"};
// Marks the directory of a key that Nimbus has disabled.
inline constexpr const char* kNimbusDisabled = ".disable";

// Paths in the file refer to the machine that wrote it, so files of the same name in or next to its directory take precedence.
struct LighthouseKeys {
    std::vector<FoundKey> keys;  // `named` is always set
    std::vector<PublicKey> disabled;
    std::map<PublicKey, KeySettings> remote;  // keys held by a remote signer
    std::vector<std::string> problems;        // each with file and line
};
[[nodiscard]] LighthouseKeys read_lighthouse_file(const std::filesystem::path& file);

// The keys of a YAML file in Web3Signer's --key-config-path. Empty for any other YAML file.
struct SignerKeys {
    std::vector<FoundKey> keys;
    std::vector<std::string> unusable;  // reasons
    std::vector<std::string> problems;
};
[[nodiscard]] SignerKeys read_web3signer_file(const std::filesystem::path& file);

// The client whose layout this key is stored in; empty for a generic layout.
[[nodiscard]] std::string client_of(const FoundKey& key);

// The files in the directory that Nimbus has for a local or remote key.
[[nodiscard]] KeySettings nimbus_settings(const std::filesystem::path& folder, std::vector<std::string>& problems);

// Reads per-key settings from each client's files. Files that cover many keys are read once.
class ClientSettings {
public:
    using ByKey = std::map<PublicKey, KeySettings>;

    // `files` must outlive the object.
    explicit ClientSettings(SettingsFiles& files) : files_{files} {}

    // Fills the unset settings of `key` from the files that its client keeps for this keystore.
    static void complete(FoundKey& key, std::vector<std::string>& problems);
    // Reads what Lodestar or Teku has stored through its Keymanager API, if `folder` is or contains its data. These settings
    // apply to a key wherever it is kept.
    void read_stores_in(const std::filesystem::path& folder, std::vector<std::string>& problems);
    // The same for the data of a client whose key directory is `root`.
    void read_stores_above(const std::filesystem::path& root, std::vector<std::string>& problems);
    [[nodiscard]] const ByKey& of_lodestar() const { return lodestar_; }
    [[nodiscard]] const ByKey& of_teku() const { return teku_; }
    // One message for each stored setting that is ignored.
    [[nodiscard]] const std::set<std::string>& warnings() const { return warnings_; }
    // Adds the fee recipient of a Rocket Pool node if `key` has none. Searches up to two directories above `root`.
    void add_node_fee_recipient(FoundKey& key, const std::filesystem::path& root, std::vector<std::string>& problems);

private:
    struct FeeRecipientFile {
        std::filesystem::path file;
        Address address;
    };

    SettingsFiles& files_;
    ByKey lodestar_;
    ByKey teku_;
    std::set<std::string> warnings_;
    std::set<std::filesystem::path> stores_;  // those that have been read
    std::map<std::filesystem::path, std::optional<FeeRecipientFile>> rocket_pool_;

    void read_lodestar_store(const std::filesystem::path& folder, std::vector<std::string>& problems);
    void read_teku_store(const std::filesystem::path& folder, std::vector<std::string>& problems);
    std::optional<FeeRecipientFile> rocket_pool(const std::filesystem::path& folder, std::vector<std::string>& problems);
};

}  // namespace holdfast::signing
