// Goal: for every client, each combination of key source and setting source gives the fee recipient that the client itself
// would use. Method: a table of layouts, loaded as an instance loads them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/signing/keystore_directory.hpp"
#include "tests/shared/signing/key_files.hpp"

namespace holdfast::signing {
namespace {

// Contents by path. $KEY is the public key, $BARE the same without 0x, and $OWN and $OTHER are addresses.
using LayoutFiles = std::map<std::string, std::string>;

struct ClientLayouts {
    std::string client;
    std::map<std::string, LayoutFiles> key_sources;
    std::map<std::string, LayoutFiles> setting_sources;  // in each, the client pays $OWN
};

std::vector<ClientLayouts> client_layouts() {
    const LayoutFiles entry{
        {"config.yml", "proposer_config: {'$KEY': {fee_recipient: '$OWN'}}\ndefault_config: {fee_recipient: '$OTHER'}"}};
    const LayoutFiles only_default{{"config.yml", "default_config: {fee_recipient: '$OWN'}"}};
    const std::string other_default = "default_config: {fee_recipient: '$OTHER'}";
    const std::string teku_api = "validator/key-manager/api-proposer-config.json";
    const std::string remote = R"({"pubkey": "$KEY", "url": "http://signer.invalid"})";
    return {
        {"Nimbus",
         {{"local", {{"validators/$KEY/keystore.json", "$KEYSTORE"}}},
          {"remote", {{"validators/$KEY/remote_keystore.json", R"({"version": 3, "pubkey": "$KEY", "remotes": []})"}}},
          {"--web3-signer-url", {}}},
         {{"file or API", {{"validators/$KEY/suggested_fee_recipient.hex", "$OWN"}}}}},
        {"Teku",
         {{"--validator-keys", {{"keys/a.json", "$KEYSTORE"}}},
          {"API", {{"validator/key-manager/local/$BARE.json", "$KEYSTORE"}}},
          {"remote API", {{"validator/key-manager/remote/$BARE.json", remote}}},
          {"external signer", {}}},
         {{"API", {{teku_api, R"({"$KEY": {"fee_recipient": "$OWN"}})"}}},
          {"API over default", {{teku_api, R"({"$KEY": {"fee_recipient": "$OWN"}})"}, {"config.yml", other_default}}},
          {"entry over API", {{teku_api, R"({"$KEY": {"fee_recipient": "$OTHER"}})"}, *entry.begin()}},
          {"entry", entry},
          {"default", only_default}}},
        {"Lodestar",
         {{"API", {{"keystores/$KEY/voting-keystore.json", "$KEYSTORE"}}},
          {"--importKeystores", {{"imported/a.json", "$KEYSTORE"}}},
          {"remote API", {{"remoteKeys/$KEY", remote}}},
          {"external signer", {}}},
         {{"API", {{"proposerConfigs/$KEY", R"({"feeRecipient": "$OWN"})"}}}, {"entry", entry}, {"default", only_default}}},
        {"Lighthouse",
         {{"local",
           {{"validators/$KEY/voting-keystore.json", "$KEYSTORE"},
            {"validators/validator_definitions.yml",
             "- voting_public_key: '$KEY'\n  type: local_keystore\n  voting_keystore_path: /x/$KEY/voting-keystore.json\n"}}},
          {"remote", {{"validators/validator_definitions.yml", "- voting_public_key: '$KEY'\n  type: web3signer\n"}}}},
         {{"file or API", {{"validators/validator_definitions.yml", "  suggested_fee_recipient: '$OWN'\n"}}}}},
        // As in Prysm's wallet, this key is known only after decryption.
        {"Prysm",
         {{"wallet", {{"direct/accounts/all.json", "$UNNAMED"}}}, {"remote", {}}},
         {{"entry", entry}, {"default", only_default}}}};
}

struct ClientSettingsTest : KeyFiles {
    static constexpr Address kOwn{{0x22}};
    static constexpr Address kOther{{0x33}};

    static std::string expand(std::string text) {
        std::string unnamed = test_keystore(1);
        unnamed.replace(unnamed.find("\"pubkey\""), 8, "\"unused\"");
        const LayoutFiles values{{"$KEYSTORE", test_keystore(1)},  {"$UNNAMED", unnamed},  {"$KEY", test_hex(1)},
                                 {"$BARE", test_hex(1).substr(2)}, {"$OWN", to_hex(kOwn)}, {"$OTHER", to_hex(kOther)}};
        if (values.contains(text)) return values.at(text);
        for (const auto& [name, value] : values) {
            for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name))
                text.replace(at, name.size(), value);
        }
        return text;
    }
    // The settings' text is appended to a file of the same name.
    KeystoreLoad load(LayoutFiles files, const LayoutFiles& settings, const std::string& below = "") {
        std::filesystem::remove_all(path("data"));
        for (const auto& [name, text] : settings) files[name] += text;
        for (const auto& [name, text] : files) write("data/" + expand(name), expand(text));
        write("password", test_password(1));
        KeystoreSource source{path("data/" + below), {}, path("password")};
        source.may_be_empty = true;
        Result<KeystoreLoad> loaded = load_keystores(source, {});
        EXPECT_TRUE(loaded) << loaded.error().message;
        return loaded ? std::move(loaded).value() : KeystoreLoad{};
    }
    static std::optional<Address> paid(const KeystoreLoad& load) {
        const auto own = load.settings.find(test_key(1));
        return own == load.settings.end() ? load.defaults.fee_recipient : own->second.fee_recipient;
    }
};

TEST_F(ClientSettingsTest, EveryKeySourceWithEverySettingSource) {
    for (const ClientLayouts& layouts : client_layouts()) {
        for (const auto& [key_source, keys] : layouts.key_sources) {
            for (const auto& [setting_source, settings] : layouts.setting_sources) {
                SCOPED_TRACE(layouts.client + ", key: " + key_source + ", setting: " + setting_source);
                EXPECT_EQ(paid(load(keys, settings)), kOwn);
            }
        }
    }
}

TEST_F(ClientSettingsTest, TheKeyDirectoryAloneFindsItsClientsSettings) {
    const std::vector<ClientLayouts> all = client_layouts();
    const ClientLayouts& teku = all.at(1);
    const ClientLayouts& lodestar = all.at(2);
    EXPECT_EQ(paid(load(teku.key_sources.at("--validator-keys"), teku.setting_sources.at("API"), "keys")), kOwn);
    EXPECT_EQ(paid(load(teku.key_sources.at("API"), teku.setting_sources.at("API"), "validator/key-manager/local")), kOwn);
    EXPECT_EQ(paid(load(lodestar.key_sources.at("remote API"), lodestar.setting_sources.at("API"), "remoteKeys")), kOwn);
}

TEST_F(ClientSettingsTest, ADisabledKeyIsDisabledWhateverItsSource) {
    const std::vector<ClientLayouts> all = client_layouts();
    const auto expect_disabled = [this](const ClientLayouts& layouts, const LayoutFiles& disabling) {
        for (const auto& [key_source, keys] : layouts.key_sources) {
            EXPECT_THAT(load(keys, disabling).disabled, testing::ElementsAre(test_key(1)))
                << layouts.client << ", " << key_source;
        }
    };
    expect_disabled(all.at(0), {{"validators/$KEY/.disable", ""}});
    expect_disabled(all.at(3), {{"validators/validator_definitions.yml", "  enabled: false\n"}});
}

}  // namespace
}  // namespace holdfast::signing
