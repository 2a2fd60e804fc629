// Goal: a settings file of a key directory that is missing, empty or invalid never changes a fee recipient or enables a key.
// Method: each such file is damaged in each way, between two loads with the same data directory.
#include "shared/signing/settings_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <string>

#include "shared/signing/keystore_directory.hpp"
#include "tests/shared/signing/key_files.hpp"

namespace holdfast::signing {
namespace {

struct SettingsFilesTest : KeyFiles {
    static constexpr Address kOwn{{0x22}};

    SettingsHistory history{path("state").string()};

    void SetUp() override { begin_again(); }
    void begin_again() {
        for (const char* name : {"data", "state"}) std::filesystem::remove_all(path(name));
        std::filesystem::create_directory(path("state"));
        write_by_key("data/validators", "keystore.json", 1);
    }
    [[nodiscard]] Result<KeystoreLoad> start() const {
        KeystoreSource source{path("data"), {}, {}};
        source.history = history;
        return load_keystores(source, {});
    }
    [[nodiscard]] std::string why_refused() const {
        const Result<KeystoreLoad> load = start();
        return load ? "it started" : load.error().message;
    }
    static std::map<std::string, std::string> files_with_own_address() {
        const std::string key = '"' + test_hex(1) + '"';
        const std::string own = '"' + to_hex(kOwn) + '"';
        return {{"data/settings.toml", "[keys." + key + "]\nfee_recipient = " + own},
                {"data/config.yml", "default_config: {fee_recipient: " + own + "}"},
                {"data/config.json", R"({"default_config": {"fee_recipient": )" + own + "}}"},
                {"data/key-manager/api-proposer-config.json", "{" + key + R"(: {"fee_recipient": )" + own + "}}"},
                {"data/rp-fee-recipient.txt", to_hex(kOwn)}};
    }
};

TEST_F(SettingsFilesTest, TheLastValidCopyApplies_AtEveryLaterStart) {
    for (const auto& [name, text] : files_with_own_address()) {
        begin_again();
        write(name, text);
        ASSERT_EQ(start().value().settings_problem, "");
        for (const std::optional<std::string>& damaged : {std::optional<std::string>{""}, {text.substr(0, 30)}, {}, {}}) {
            SCOPED_TRACE(name + ": " + damaged.value_or("missing"));
            std::filesystem::remove(path(name));
            if (damaged) write(name, *damaged);
            const Result<KeystoreLoad> load = start();
            ASSERT_TRUE(load) << load.error().message;
            EXPECT_EQ(load.value().settings.at(test_key(1)).fee_recipient, kOwn);
            EXPECT_THAT(load.value().warnings, testing::Contains(testing::HasSubstr("the last valid copy")));
            EXPECT_EQ(load.value().settings_problem.empty(), name.ends_with(".txt")) << "only that file is followed";
        }
    }
}

TEST_F(SettingsFilesTest, WithoutACopy_AnEmptyFileIsAnError) {
    const std::string key = test_hex(1);
    for (const std::string& name :
         {std::string{"settings.toml"}, std::string{"key-manager/api-proposer-config.json"}, "proposerConfigs/" + key,
          std::string{"validators/validator_definitions.yml"}, "validators/" + key + "/suggested_fee_recipient.hex"}) {
        begin_again();
        write("data/" + name, "\n");
        EXPECT_THAT(why_refused(), testing::HasSubstr(name + " is empty"));
    }
}

TEST_F(SettingsFilesTest, MissingLighthouseDefinitions_DoNotEnableItsKeys) {
    write_by_key("data/validators", "keystore.json", 2);
    write("data/validators/validator_definitions.yml", "- voting_public_key: '" + test_hex(1) +
                                                           "'\n  type: local_keystore\n  voting_keystore_path: /x/" +
                                                           test_hex(1) + "/keystore.json\n");
    EXPECT_EQ(start().value().loaded.keys.size(), 1U);
    std::filesystem::remove(path("data/validators/validator_definitions.yml"));
    const std::string list = last_good_path(history.data_dir, path("data").string());
    EXPECT_THAT(why_refused(), testing::HasSubstr("if it was removed on purpose, delete " + list));
    std::filesystem::remove(list);
    EXPECT_EQ(start().value().loaded.keys.size(), 2U);
}

TEST_F(SettingsFilesTest, WithoutADataDirectory_AReloadMissesAFile) {
    history = {};
    write("data/settings.toml", "[keys]");
    history.used_before = start().value().settings_files;
    std::filesystem::remove(path("data/settings.toml"));
    EXPECT_THAT(why_refused(), testing::HasSubstr("settings.toml is missing"));
}

TEST_F(SettingsFilesTest, AFollowedProposerConfigurationIsNotFrozenAsTheFoldersOwn) {
    write("data/config.yml", files_with_own_address().at("data/config.yml"));
    EXPECT_EQ(start().value().defaults.fee_recipient, kOwn);
    history.followed = path("data/./config.yml").string();
    const KeystoreLoad load = start().value();
    EXPECT_TRUE(load.defaults.empty() && load.settings.empty());
}

}  // namespace
}  // namespace holdfast::signing
