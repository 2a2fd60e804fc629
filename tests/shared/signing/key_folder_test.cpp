// Goal: every client's directory is read in its native layout, with keys, passwords and settings, and disabled keys are never
// loaded. Method: small directories in each client's layout, really decrypted.
#include "shared/signing/key_folder.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "shared/signing/keystore_directory.hpp"
#include "tests/shared/signing/key_files.hpp"

namespace holdfast::signing {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* kRecipient = "0x8943545177806ed17b9f23f0a21ee5948ecaa776";

struct KeyFolderTest : KeyFiles {
    // The keys that decrypt; on failure, only the error message.
    [[nodiscard]] static std::set<std::string> opened(const std::filesystem::path& folder,
                                                      const std::filesystem::path& passwords = {}) {
        const auto load = load_keystores({folder, passwords, {}, 2}, {});
        if (!load) return {load.error().message};
        std::set<std::string> keys;
        for (const PublicKey& key : load.value().loaded.keys) keys.insert(to_hex(key));
        return keys;
    }
    [[nodiscard]] static KeyFolder read(const std::filesystem::path& folder) {
        auto found = read_key_folder({folder, {}, {}, {}});
        EXPECT_TRUE(found) << found.error().message;
        return found ? std::move(found).value() : KeyFolder{};
    }
    [[nodiscard]] static std::string why_not(const std::filesystem::path& folder) {
        const auto found = read_key_folder({folder, {}, {}, {}});
        return found ? "no error" : found.error().message;
    }
    static std::set<std::string> keys(std::initializer_list<std::uint64_t> indices) {
        std::set<std::string> all;
        for (const std::uint64_t index : indices) all.insert(test_hex(index));
        return all;
    }
};

TEST_F(KeyFolderTest, Lodestar_ItsDataFolderOrTheKeysAlone) {
    write_by_key("data/keystores", "voting-keystore.json", 1);
    write_by_key("data/keystores", "voting-keystore.json", 2);
    write("data/proposerConfigs/" + test_hex(1), R"({"graffiti":"hi","feeRecipient":")" + std::string{kRecipient} +
                                                     R"(","builder":{"gasLimit":45000000,"selection":"maxprofit"}})");
    EXPECT_EQ(opened(path("data")), keys({1, 2}));
    EXPECT_EQ(opened(path("data/keystores")), keys({1, 2}));
    EXPECT_EQ(opened(path("data/keystores/")), keys({1, 2}));
    EXPECT_EQ(opened(path("data/keystores"), path("data/secrets")), keys({1, 2}));
    const KeyFolder found = read(path("data"));
    const auto first = std::ranges::find(found.keys, std::optional{test_key(1)}, &FoundKey::named);
    ASSERT_NE(first, found.keys.end());
    EXPECT_EQ(first->origin, "Lodestar");
    EXPECT_EQ(first->settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(first->settings.graffiti, parse_graffiti("hi").value());
    EXPECT_EQ(first->settings.gas_limit, 45'000'000U);
    EXPECT_EQ(first->settings.builder, true);
}

TEST_F(KeyFolderTest, Nimbus_WithSettingsBesideTheKey_AndADisabledOne) {
    write_by_key("validators", "keystore.json", 1);
    write_by_key("validators", "keystore.json", 2);
    write("validators/" + test_hex(2) + "/.disable", "Please do not remove this file manually.");
    write("validators/" + test_hex(1) + "/suggested_fee_recipient.hex", std::string{kRecipient} + "\n");
    write("validators/" + test_hex(1) + "/suggested_gas_limit.json", "36000000\n");
    write("validators/" + test_hex(3) + "/remote_keystore.json",
          R"({"version":3,"pubkey":")" + test_hex(3) + R"(","remotes":[{"url":"http://127.0.0.1:9000"}]})");
    EXPECT_EQ(opened(path("validators")), keys({1}));
    const KeyFolder found = read(path("validators"));
    EXPECT_EQ(found.keys.front().origin, "Nimbus");
    EXPECT_EQ(found.keys.front().settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(found.keys.front().settings.gas_limit, 36'000'000U);
    EXPECT_THAT(found.disabled, ElementsAre(test_key(2)));
    EXPECT_THAT(found.notes, Contains(HasSubstr("remote signer")));
}

std::string lighthouse_entry(std::uint64_t index, const std::string& enabled, const std::string& more = "") {
    const std::string home = "/home/somebody/.lighthouse/mainnet/";
    return "- enabled: " + enabled + "\n  voting_public_key: \"" + test_hex(index) + "\"\n  description: ''\n" + more +
           "  type: local_keystore\n  voting_keystore_path: " + home + "validators/" + test_hex(index) +
           "/voting-keystore.json\n  voting_keystore_password_path: " + home + "secrets/" + test_hex(index) + "\n";
}

TEST_F(KeyFolderTest, Lighthouse_ItsDefinitionsDecide_ThoughTheFolderHasMoved) {
    for (const std::uint64_t index : {1U, 2U, 3U}) write_by_key("validators", "voting-keystore.json", index);
    write("validators/validator_definitions.yml",
          "---\n" +
              lighthouse_entry(1, "true",
                               "  graffiti: mr f was here\n  suggested_fee_recipient: \"" + std::string{kRecipient} +
                                   "\"\n  gas_limit: 45000000\n  builder_proposals: true\n  prefer_builder_proposals: true\n") +
              lighthouse_entry(2, "false") + "- enabled: true\n  voting_public_key: \"" + test_hex(4) +
              "\"\n  type: web3signer\n  url: \"https://signer.example\"\n");
    EXPECT_EQ(opened(path("validators")), keys({1}));
    EXPECT_EQ(opened(folder_), keys({1}));
    const KeyFolder found = read(path("validators"));
    const KeySettings& settings = found.keys.front().settings;
    EXPECT_EQ(settings.graffiti, parse_graffiti("mr f was here").value());
    EXPECT_EQ(settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(settings.gas_limit, 45'000'000U);
    EXPECT_EQ(settings.builder, true);
    EXPECT_EQ(settings.builder_boost_factor, ~std::uint64_t{0});
    EXPECT_THAT(found.disabled, ElementsAre(test_key(2)));
    EXPECT_THAT(found.notes, Contains(HasSubstr("usable only through --remote-signer): " + to_short_hex(test_key(4)))));
    EXPECT_THAT(found.notes, Contains(HasSubstr("not in validator_definitions.yml): " + test_hex(3))));
}

TEST_F(KeyFolderTest, Lighthouse_PasswordAmongTheDefinitions) {
    write("validators/" + test_hex(1) + "/keystore-m_12381_3600_0_0_0-1700000000.json", test_keystore(1));
    write("validators/validator_definitions.yml",
          "- enabled: true\n  voting_public_key: \"" + test_hex(1) + "\"\n  type: local_keystore\n  voting_keystore_path: /x/" +
              test_hex(1) + "/keystore-m_12381_3600_0_0_0-1700000000.json\n  voting_keystore_password: \"" + test_password(1) +
              "\"\n");
    EXPECT_EQ(opened(path("validators")), keys({1}));
}

TEST_F(KeyFolderTest, Lighthouse_ErrorsNameTheLine) {
    write_by_key("validators", "voting-keystore.json", 1);
    const std::string file = "validators/validator_definitions.yml";
    write(file, lighthouse_entry(1, "maybe"));
    EXPECT_THAT(why_not(path("validators")), HasSubstr("line 1: enabled: expected true or false, found 'maybe'"));
    write(file, lighthouse_entry(1, "true", "  suggested_fee_recipient: \"0x12\"\n"));
    EXPECT_THAT(why_not(path("validators")), HasSubstr("line 4: suggested_fee_recipient: "));
    write(file, lighthouse_entry(2, "true"));
    EXPECT_THAT(why_not(path("validators")), HasSubstr("line 5: voting_keystore_path: file not found"));
    write(file, "- enabled: true\n  voting_public_key: [\n");
    EXPECT_THAT(why_not(path("validators")), HasSubstr("invalid YAML"));
}

TEST_F(KeyFolderTest, Lighthouse_MismatchedPublicKey_Refused) {
    write("validators/" + test_hex(1) + "/voting-keystore.json", test_keystore(2));
    write("secrets/" + test_hex(1), test_password(2));
    write("validators/validator_definitions.yml", lighthouse_entry(1, "true"));
    EXPECT_THAT(opened(path("validators")), ElementsAre(HasSubstr("is listed as " + test_hex(1))));
}

TEST_F(KeyFolderTest, Teku_KeysAndPasswordsInFoldersOfTheirOwn) {
    write("key-manager/local/" + test_hex(1).substr(2) + ".json", test_keystore(1));
    write("key-manager/local-passwords/" + test_hex(1).substr(2) + ".txt", test_password(1));
    write("key-manager/api-proposer-config.json",
          "{\"" + test_hex(1) + "\":{\"fee_recipient\":\"" + kRecipient + "\",\"gas_limit\":\"1\"}}");
    EXPECT_EQ(opened(path("key-manager")), keys({1}));
    EXPECT_EQ(opened(path("key-manager/local"), path("key-manager/local-passwords")), keys({1}));
    EXPECT_EQ(read(path("key-manager")).keys.front().settings.fee_recipient, parse_fee_recipient(kRecipient).value());
}

TEST_F(KeyFolderTest, Teku_GraffitiFiles_AndEmptyFilesAreNoKeys) {
    write("key-manager/local/" + test_hex(1).substr(2) + ".json", test_keystore(1));
    write("graffiti/" + test_hex(1).substr(2) + ".txt", "hello");
    write("empty.yaml", "\n");
    const KeyFolder found = read(folder_);
    ASSERT_EQ(found.keys.size(), 1U);
    EXPECT_EQ(found.keys.front().settings.graffiti, parse_graffiti("hello").value());
    EXPECT_THAT(found.notes, Contains("skipped (empty file): empty.yaml"));
}

TEST_F(KeyFolderTest, EmptyProposerConfig_IsAnError) {
    write("a.json", test_keystore(1));
    for (const char* name : {"proposer-config.json", "proposer.yaml", "My_Proposer_Settings.yml"}) {
        for (const char* content : {"", " \r\n", "\xEF\xBB\xBF", "\xFF\xFE"}) {
            write(name, content);
            EXPECT_THAT(why_not(folder_), HasSubstr(std::string{name} + " is empty"));
        }
        std::filesystem::remove(path(name));
    }
}

TEST_F(KeyFolderTest, UnrelatedFilesThatAreNotText_AreSkipped) {
    write("a.json", test_keystore(1));
    write("docker-compose.yml", "# f\xFCr alle\nvolumes:\n  - type: bind\n");
    write("notes.json", "{\"note\": \"f\xFCr alle\"}");
    write("deposit_data-1.json", std::string(64, '\0'));
    write("export.json", std::string{R"({"metadata":{"interchange_format_version":"5"},"data":[]})"} + '\0');
    const Result<KeyFolder> found = read_key_folder({folder_, {}, {}, {}});
    ASSERT_TRUE(found) << found.error().message;
    EXPECT_EQ(found.value().keys.size(), 1U);
}

TEST_F(KeyFolderTest, SignerFileThatIsNotText_IsAnError) {
    write("a.json", test_keystore(1));
    write("key.yaml", "# f\xFCr alle\ntype: file-keystore\nkeystoreFile: a.json\n");
    EXPECT_THAT(why_not(folder_), HasSubstr("key.yaml: the file is not UTF-8 text (line 1)"));
}

TEST_F(KeyFolderTest, SettingsInAnotherEncoding_AreNotSkipped) {
    write("a.json", test_keystore(1));
    write("fees.yaml", "# f\xFCr alle\ndefault_config:\n  fee_recipient: '" + std::string{kRecipient} + "'\n");
    EXPECT_THAT(why_not(folder_), HasSubstr("fees.yaml: the file is not UTF-8 text (line 1)"));
}

TEST_F(KeyFolderTest, Web3Signer_KeystoresPlainKeysAndVaults) {
    write("by-name.yaml",
          "type: file-keystore\nkeyType: BLS\nkeystoreFile: one.json\nkeystorePasswordFile: /run/secrets/one.password\n");
    write("one.json", test_keystore(1));
    write("one.password", test_password(1));
    write("plain.yaml", "type: \"file-raw\"\nprivateKey: \"" + to_hex(ethereum::interop_secret(2).data(), kSecretSize) +
                            "\"\n---\ntype: hashicorp\nserverHost: vault.example\ntoken: secret-token\n");
    write("unlike.yaml", "services:\n\tbroken: [\n");
    EXPECT_EQ(opened(folder_), keys({1, 2}));
    const KeyFolder found = read(folder_);
    EXPECT_THAT(found.notes, Contains(HasSubstr("unsupported vault type hashicorp")));
    for (const std::string& note : found.notes) EXPECT_EQ(note.find("secret-token"), std::string::npos);
}

TEST_F(KeyFolderTest, RocketPool_EachKeyOnce_AndItsFeeRecipient) {
    for (const std::uint64_t index : {1U, 2U}) {
        write_by_key("validators/lighthouse/validators", "voting-keystore.json", index);
        write_by_key("validators/lodestar/validators", "voting-keystore.json", index);
        write_by_key("validators/nimbus/validators", "keystore.json", index);
        write("validators/teku/keys/" + test_hex(index) + ".json", test_keystore(index));
        write("validators/teku/passwords/" + test_hex(index) + ".txt", test_password(index));
    }
    write("validators/lighthouse/validators/validator_definitions.yml",
          lighthouse_entry(1, "true") + lighthouse_entry(2, "false"));
    write("validators/rp-fee-recipient.txt", kRecipient);
    // A key disabled in one client's directory is disabled everywhere.
    EXPECT_EQ(opened(path("validators")), keys({1}));
    EXPECT_EQ(read(path("validators")).keys.front().settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(read(path("validators/teku")).keys.front().settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(opened(path("validators/teku")), keys({1, 2}));
}

constexpr const char* kOtherRecipient = "0x1111111111111111111111111111111111111111";

KeySettings settings_of(const KeyFolder& folder, std::uint64_t index) {
    const auto found = std::ranges::find(folder.keys, std::optional{test_key(index)}, &FoundKey::named);
    return found == folder.keys.end() ? KeySettings{} : found->settings;
}

TEST_F(KeyFolderTest, RocketPool_SettingsAndLocksOfEveryCopyCount) {
    for (const std::uint64_t index : {1U, 2U}) {
        write_by_key("validators/lodestar/validators", "voting-keystore.json", index);
        write_by_key("validators/nimbus/validators", "keystore.json", index);
    }
    const std::string nimbus = "validators/nimbus/validators/" + test_hex(2);
    write("validators/rp-fee-recipient.txt", kRecipient);
    write(nimbus + "/suggested_fee_recipient.hex", kOtherRecipient);
    const KeyFolder found = read(path("validators"));
    EXPECT_EQ(found.keys.front().origin, "Lodestar");
    EXPECT_EQ(settings_of(found, 1).fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_EQ(settings_of(found, 2).fee_recipient, parse_fee_recipient(kOtherRecipient).value());

    write("validators/lodestar/proposerConfigs/" + test_hex(2), R"({"feeRecipient":")" + std::string{kRecipient} + "\"}");
    EXPECT_THAT(read(path("validators")).notes, Contains(HasSubstr("two fee recipients for one key")));

    const int held = ::open(path(nimbus + "/keystore.json").c_str(), O_RDWR | O_CLOEXEC);
    ASSERT_EQ(::flock(held, LOCK_EX), 0);
    EXPECT_THAT(opened(path("validators")), ElementsAre(HasSubstr("in use by another client (Nimbus)")));
    ::close(held);
}

TEST_F(KeyFolderTest, Lighthouse_RemoteKeysKeepTheirSettings) {
    write_by_key("validators", "voting-keystore.json", 1);
    write("validators/validator_definitions.yml", lighthouse_entry(1, "true") + "- voting_public_key: \"" + test_hex(4) +
                                                      "\"\n  type: web3signer\n  suggested_fee_recipient: \"" + kRecipient +
                                                      "\"\n");
    const auto load = load_keystores({path("validators"), {}, {}, 2}, {});
    ASSERT_TRUE(load) << load.error().message;
    EXPECT_EQ(load.value().settings.at(test_key(4)).fee_recipient, parse_fee_recipient(kRecipient).value());
}

TEST_F(KeyFolderTest, ProposerConfig_InJsonOrYaml_MustBeTheOnlyOneAndValid) {
    for (const std::uint64_t index : {1U, 2U}) write_by_key("data/validators", "keystore.json", index);
    write("data/config.json", R"({"proposer_config": {")" + test_hex(1) + R"(": {"fee_recipient": ")" + kRecipient +
                                  R"(", "builder": {"gas_limit": "45000000"}}}, "default_config": {"fee_recipient": ")" +
                                  kOtherRecipient + R"(", "builder": {"enabled": true}}})");
    const KeyFolder teku = read(path("data"));
    EXPECT_EQ(settings_of(teku, 1), (KeySettings{parse_fee_recipient(kRecipient).value(), 45'000'000, {}, true, {}}));
    EXPECT_EQ(settings_of(teku, 2), (KeySettings{parse_fee_recipient(kOtherRecipient).value(), {}, {}, true, {}}));

    write("data/config.yml", "default_config:\n  builder:\n    selection: executionalways\n");
    EXPECT_THAT(why_not(path("data")), HasSubstr("are both proposer configurations"));
    std::filesystem::remove(path("data/config.json"));
    EXPECT_EQ(settings_of(read(path("data")), 1), (KeySettings{{}, {}, {}, true, 0}));

    write("data/config.yml", "default_config:\n  fee_recipient: 0x12\n");
    EXPECT_THAT(why_not(path("data")), HasSubstr("config.yml line 2: fee_recipient"));
}

TEST_F(KeyFolderTest, ProposerConfig_AppliesToKeysElsewhereToo) {
    write_by_key("data/validators", "keystore.json", 1);
    write("data/config.yml", "proposer_config:\n  '" + test_hex(4) + "': {fee_recipient: '" + kRecipient +
                                 "'}\ndefault_config: {gas_limit: 7, fee_recipient: '" + kOtherRecipient + "'}\n");
    const auto load = load_keystores({path("data"), {}, {}, 2}, {});
    ASSERT_TRUE(load) << load.error().message;
    EXPECT_EQ(load.value().settings.at(test_key(4)), (KeySettings{parse_fee_recipient(kRecipient).value(), 7}));
    EXPECT_EQ(load.value().defaults, (KeySettings{parse_fee_recipient(kOtherRecipient).value(), 7}));
}

TEST_F(KeyFolderTest, RocketPool_AnEmptyFeeRecipientFileIsAnError) {
    write_by_key("validators/nimbus/validators", "keystore.json", 1);
    write("validators/rp-fee-recipient.txt", "\n");
    EXPECT_THAT(why_not(path("validators")), HasSubstr("rp-fee-recipient.txt is empty"));
    write("validators/rp-fee-recipient-env.txt", std::string{"FEE_RECIPIENT="} + kRecipient);
    EXPECT_EQ(settings_of(read(path("validators")), 1).fee_recipient, parse_fee_recipient(kRecipient).value());
}

TEST_F(KeyFolderTest, LargeFileIsNoKeystore_AndDeepYamlIsRefused) {
    write_by_key("validators", "keystore.json", 1);
    write("validators/slashing_protection.json", "{");
    std::filesystem::resize_file(path("validators/slashing_protection.json"), 73U << 20U);
    EXPECT_EQ(opened(path("validators")), keys({1}));
    write("validators/validator_definitions.yml", std::string(200'000, '['));
    EXPECT_THAT(why_not(path("validators")), HasSubstr("nested too deeply"));
}

TEST_F(KeyFolderTest, OwnSettings_OverrideTheClients_AndDisableKeys) {
    for (const std::uint64_t index : {1U, 2U}) write_by_key("validators", "keystore.json", index);
    write("validators/" + test_hex(1) + "/suggested_gas_limit.json", "36000000\n");
    write("validators/" + test_hex(1) + "/suggested_fee_recipient.hex", kRecipient);
    write("validators/settings.toml",
          "[keys.\"" + test_hex(1) + "\"]\ngas_limit = 45000000\n[keys.\"" + test_hex(2) + "\"]\nenabled = false\n");
    EXPECT_EQ(opened(path("validators")), keys({1}));
    const KeyFolder found = read(path("validators"));
    EXPECT_EQ(found.keys.front().settings.gas_limit, 45'000'000U);
    EXPECT_EQ(found.keys.front().settings.fee_recipient, parse_fee_recipient(kRecipient).value());
    EXPECT_THAT(found.disabled, ElementsAre(test_key(2)));
    write("validators/settings.toml", "[keys.\"" + test_hex(2) + "\"]\nenabled = \"no\"\n");
    EXPECT_THAT(why_not(path("validators")), HasSubstr("settings.toml: keys.\"" + test_hex(2) + "\": enabled: expected true"));
}

TEST_F(KeyFolderTest, TopLevelKeystores_SubdirectoriesSkipped) {
    write("a.json", test_keystore(1));
    write("a.txt", test_password(1));
    write("more/b.json", test_keystore(2));
    write("more/b.txt", test_password(2));
    EXPECT_EQ(opened(folder_), keys({1}));
    EXPECT_THAT(read(folder_).notes, Contains(HasSubstr("specify it directly to load it): more")));
}

TEST_F(KeyFolderTest, RetiredKeyDirectories_Skipped) {
    write("active/a.json", test_keystore(1));
    write("active/a.txt", test_password(1));
    write("Disabled/b.json", test_keystore(2));
    write("Disabled/b.txt", test_password(2));
    EXPECT_EQ(opened(folder_), keys({1}));
    EXPECT_THAT(read(folder_).notes, Contains(HasSubstr("retired keys): Disabled")));
}

TEST_F(KeyFolderTest, DepositTool_OnePasswordForAll) {
    for (const std::uint64_t index : {1U, 2U}) {
        const std::string secret = encrypt_keystore(ethereum::interop_secret(index), "same", KeyDerivation::kPbkdf2, true);
        write("validator_keys/keystore-m_12381_3600_" + std::to_string(index) + "_0_0-1700000000.json", secret);
    }
    write("validator_keys/deposit_data-1700000000.json", "[]");
    EXPECT_THAT(opened(path("validator_keys")), Contains(HasSubstr("no password: put it in ")));
    write("validator_keys/password.txt", "same\n");
    EXPECT_EQ(opened(path("validator_keys")), keys({1, 2}));
    EXPECT_EQ(opened(folder_), keys({1, 2}));
    EXPECT_EQ(read(folder_).keys.front().origin, "deposit tool");
}

TEST_F(KeyFolderTest, NoKeys_ErrorListsSkippedFiles) {
    write("deposit_data-1700000000.json", "[]");
    EXPECT_THAT(why_not(folder_), HasSubstr("no keystore (*.json) in"));
    EXPECT_THAT(why_not(folder_), HasSubstr("skipped (not a keystore): deposit_data-1700000000.json"));
}

TEST_F(KeyFolderTest, AnotherClientHoldsAKey_Refused) {
    write_by_key("validators", "voting-keystore.json", 1);
    const std::string lock = "validators/" + test_hex(1) + "/voting-keystore.json.lock";
    write(lock, "");
    EXPECT_EQ(opened(path("validators")), keys({1}));  // a crash leaves such a file behind
    const int file = ::open(path(lock).c_str(), O_RDWR | O_CLOEXEC);
    ASSERT_EQ(::flock(file, LOCK_EX | LOCK_NB), 0);
    EXPECT_THAT(opened(path("validators")), Contains(HasSubstr("in use by another client (Lighthouse)")));
    ::close(file);
    EXPECT_EQ(opened(path("validators")), keys({1}));
}

TEST_F(KeyFolderTest, LodestarsLock_CountsWhileItIsFresh) {
    write_by_key("keystores", "voting-keystore.json", 1);
    std::filesystem::create_directory(path("keystores/" + test_hex(1) + "/voting-keystore.json.lock"));
    const FoundKey key = read(path("keystores")).keys.front();
    struct stat status {};
    ASSERT_EQ(::stat((key.file.string() + ".lock").c_str(), &status), 0);
    const WallTime touched{std::chrono::seconds{status.st_mtim.tv_sec}};
    EXPECT_THAT(held_by_another(key, touched + std::chrono::seconds{5}), HasSubstr("in use by another client (Lodestar)"));
    EXPECT_EQ(held_by_another(key, touched + std::chrono::minutes{5}), "");
}

// Directories created by the real clients.
struct RealFolders : KeyFolderTest {
    void SetUp() override {
        const char* shared = std::getenv("HOLDFAST_SHARED");  // NOLINT(concurrency-mt-unsafe)
        samples_ = std::filesystem::path{shared == nullptr ? "" : shared} / "signer-samples/layouts";
        if (!std::filesystem::exists(samples_)) GTEST_SKIP() << "no sample directories of real clients";
    }
    std::filesystem::path samples_;
};

TEST_F(RealFolders, Lodestar) { EXPECT_EQ(opened(samples_ / "lodestar").size(), 1U); }

TEST_F(RealFolders, Prysm_AllKeysOfItsWallet) { EXPECT_EQ(opened(samples_ / "prysm-wallet"), keys({10, 14, 17})); }

TEST_F(RealFolders, Ethdo) {
    const std::set<std::string> found = opened(samples_ / "ethdo-wallets");
    EXPECT_EQ(found.size(), 2U);
    EXPECT_THAT(found, Contains(testing::StartsWith("0xac66effd")));
}

}  // namespace
}  // namespace holdfast::signing
