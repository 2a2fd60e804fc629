// Goal: a missing, damaged or migrated registry deletes no keystore, revives no deleted key and reverts no setting.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "shared/base/file.hpp"
#include "tests/instance/keymanager/managed_instance.hpp"

namespace holdfast::keymanager {
namespace {

struct KeyStoreTest : ::testing::Test {
    static constexpr Address kOwn{{0x22}};

    protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    TestEnvironment env;
    KeyFiles files{directory / "store"};
    ManagedInstance instance{env, "primary", directory / "store"};
    std::string database{directory / "store/registry.sqlite"};
    std::string book{directory / "store/book.json"};
    std::string copy{directory / "store/book.copy.json"};
    std::string outdated;

    void SetUp() override {
        instance.import({sealed(1)});
        outdated = instance.manager->key_registry().render();
        instance.import({sealed(0)});
        instance.remove(key_of(1));
        ASSERT_TRUE(env.run(instance.manager->set_setting(key_of(0), Setting::kFeeRecipient, {kOwn})));
    }
    void expect_unchanged_after_restart() {
        instance.restart();
        EXPECT_TRUE(instance.signs(key_of(0)));
        EXPECT_FALSE(instance.manager->allows(key_of(1)));
        EXPECT_EQ(instance.manager->key_registry().choice(key_of(0)).fee_recipient, kOwn);
    }
};

Task<bool> apply_deletions(Manager& manager) {
    co_await manager.apply_recorded_deletions(true);
    co_return true;
}

TEST_F(KeyStoreTest, RestoredBackup_DoesNotUseAKeyThatWasDeletedSince) {
    std::filesystem::copy(directory / "store", directory / "backup", std::filesystem::copy_options::recursive);
    instance.remove(key_of(0));
    std::filesystem::remove_all(directory / "store");
    std::filesystem::rename(directory / "backup", directory / "store");
    instance.restart();
    env.run(apply_deletions(*instance.manager));
    EXPECT_FALSE(instance.signs(key_of(0)));

    instance.import({sealed(0)});
    instance.restart();
    env.run(apply_deletions(*instance.manager));
    EXPECT_TRUE(instance.signs(key_of(0))) << "a later import wins";
}

TEST(StoredDefaults, OnlyAnOptionThatWasEditedSinceTheLastStartReplacesThem) {
    constexpr Address kFirst{{1}};
    constexpr Address kSet{{2}};
    constexpr Address kEdited{{3}};
    KeyRegistry registry{"primary"};
    const auto restart = [&registry](const signing::KeySettings& options) {
        registry = KeyRegistry::parse(registry.render(), "primary").value();
        const WallTime edited{std::chrono::seconds{1}};
        registry.record_options(options, {{Setting::kFeeRecipient, edited}, {Setting::kBuilder, edited}});
        registry.apply_edits(false);
        return registry.choice(kDefaultsKey);
    };
    restart({kFirst});
    registry.choose(kDefaultsKey, Setting::kFeeRecipient, {kSet}, {});
    EXPECT_EQ(restart({.fee_recipient = kFirst, .builder = true}), signing::KeySettings{kSet});
    EXPECT_EQ(restart({}), signing::KeySettings{kSet});
    EXPECT_EQ(restart({kEdited}), signing::KeySettings{kEdited});
    EXPECT_THAT(registry.chosen(), ::testing::IsEmpty());
}

TEST(StoredDefaults, AnEditReplacesAnEarlierCommandThatArrivesAfterIt) {
    constexpr Address kSet{{2}};
    constexpr Address kEdited{{3}};
    const auto at = [](int second) { return WallTime{std::chrono::seconds{second}}; };
    for (const int command_time : {1, 3}) {
        KeyRegistry primary{"primary"};
        primary.choose(kDefaultsKey, Setting::kFeeRecipient, {kSet}, at(command_time));
        KeyRegistry secondary{"secondary"};
        secondary.record_options({}, {});
        secondary.record_options({kEdited}, {{Setting::kFeeRecipient, at(2)}});
        secondary.apply_edits(false);
        secondary = KeyRegistry::parse(secondary.render(), "secondary").value();
        secondary.merge(kDefaultsKey, primary.since(0, "", 1).choices.front().second, "primary");
        secondary.apply_edits(true);
        EXPECT_EQ(secondary.choice(kDefaultsKey).fee_recipient, command_time < 2 ? kEdited : kSet);
    }
}

TEST(StoredRows, ImportedSettingsReturnAfterADowngrade) {
    const KeyRow stripped{.stamp = {1, "primary"}};
    KeyRow full = stripped;
    full.imported = signing::KeySettings{Address{{1}}};
    KeyRegistry registry{"secondary"};
    for (const KeyRow& row : {stripped, full, stripped}) registry.merge(key_of(0), row, "primary");
    EXPECT_EQ(*registry.find(key_of(0)), full);
}

TEST_F(KeyStoreTest, EitherBookOfAnEarlierReleaseIsMigratedWhole_AndThenRemoved) {
    const std::string current = instance.manager->key_registry().render();
    for (const std::string& other : {current, std::string{}, outdated.substr(0, 100), std::string{"{}"}, outdated}) {
        for (const std::string& file : {book, copy}) {
            std::filesystem::remove(database);
            ASSERT_TRUE(write_private_file(file, current));
            ASSERT_TRUE(write_private_file(file == book ? copy : book, other));
            expect_unchanged_after_restart();
            EXPECT_TRUE(files.is_current());
            EXPECT_EQ(files.load_registry("primary").value().render(), current);
        }
    }
}

TEST_F(KeyStoreTest, ABookBesideTheDatabase_AddsOnlyLaterChanges) {
    KeyRegistry earlier_release = KeyRegistry::parse(outdated, "primary").value();
    earlier_release.choose(key_of(2), Setting::kFeeRecipient, {kOwn}, env.clock.now());
    ASSERT_TRUE(write_private_file(book, earlier_release.render()));
    expect_unchanged_after_restart();
    EXPECT_TRUE(files.is_current());
    EXPECT_EQ(files.load_registry("primary").value().choice(key_of(2)).fee_recipient, kOwn);
}

TEST_F(KeyStoreTest, ALostDatabase_RefusesTheStart_ButARunningInstanceWritesItAgain) {
    for (const char* content : {"missing", "", "damaged"}) {
        std::filesystem::remove(database);
        if (content != std::string_view{"missing"}) {
            ASSERT_TRUE(write_private_file(database, content));
        }
        const Result<KeyRegistry> loaded = files.load_registry("primary");
        ASSERT_FALSE(loaded) << content;
        EXPECT_THAT(loaded.error().message, ::testing::HasSubstr("unknown which keys were deleted"));
        ASSERT_TRUE(env.run(instance.manager->set_setting(key_of(2), Setting::kGasLimit, {.gas_limit = 1})));
        expect_unchanged_after_restart();
    }
    std::filesystem::remove(database);
    EXPECT_FALSE(instance.manager->begin(false));
    EXPECT_TRUE(files.read(key_of(0)));
    EXPECT_FALSE(std::filesystem::exists(database)) << "the next start must be refused too";
}

TEST_F(KeyStoreTest, OneChangeWritesOneRow_AlsoAfterARestart) {
    instance.restart();
    const KeyRegistry& registry = instance.manager->key_registry();
    const std::uint64_t before = registry.changes();
    ASSERT_TRUE(env.run(instance.manager->set_setting(key_of(0), Setting::kGasLimit, {.gas_limit = 1})));
    const std::vector<StoredRow> rows = files.load_registry("primary").value().stored_rows(before);
    ASSERT_EQ(rows.size(), 2U);
    EXPECT_EQ(rows.back().name, "settings " + to_hex(key_of(0)));
}

TEST_F(KeyStoreTest, ABatchOfKeysIsStoredWithoutLeftovers) {
    std::vector<EncryptedKey> keys;
    for (std::uint64_t i = 2; i < 22; ++i) keys.push_back(sealed(i));
    EXPECT_THAT(instance.import(keys), ::testing::Each("imported"));
    EXPECT_EQ(std::distance(std::filesystem::directory_iterator{directory / "store/keys"}, {}), 2 * 21);
    instance.restart();
    for (std::uint64_t i = 2; i < 22; ++i) EXPECT_TRUE(instance.signs(key_of(i)));
}

TEST(ChangeLog, NamesTheCallerTheKeysAndBothValues_ButNoSecret) {
    constexpr Address kOld{{1}};
    constexpr Address kNew{{2}};
    signing::KeySettings builders;
    builders.builder_config.emplace().builders = {signing::builder_at("https://user:secret@builder.test/secret").value()};
    ChangeLog log{"a tool"};
    log.add_stored(key_of(0), {{}, {kOld}}, {{kNew}, {kNew}});
    log.add_stored(key_of(1), {{kNew}, {kNew}}, {{kNew}, {kNew}});
    log.add(kDefaultsKey, {}, builders);
    EXPECT_THAT(log.lines(),
                ::testing::ElementsAre(
                    ::testing::AllOf(::testing::HasSubstr("builder.test"), ::testing::Not(::testing::HasSubstr("secret"))),
                    "Changed by a tool: fee_recipient from " + to_hex(kOld) + " (inherited) to " + to_hex(kNew) +
                        " for 1 key: " + to_hex(key_of(0))));
}

TEST_F(KeyStoreTest, AKeystoreWithoutARow_IsKeptAndReported_ButDoesNotSign) {
    ASSERT_TRUE(files.save_registry(KeyRegistry{"primary"}));
    instance.restart();
    EXPECT_FALSE(instance.signs(key_of(0)));
    EXPECT_TRUE(files.read(key_of(0)));
    EXPECT_THAT(instance.manager->unlisted_keystores(), ::testing::HasSubstr(to_hex(key_of(0))));
    instance.import({sealed(0)});
    EXPECT_EQ(instance.manager->unlisted_keystores(), "");
}

TEST_F(KeyStoreTest, TheKeystoreOfADeletedKeyIsRemoved) {
    const DecryptedKey opened = open_key(sealed(1)).value();
    ASSERT_TRUE(files.store(std::vector<signing::KeyToStore>{{opened.secret.view(), opened.key}}));
    instance.restart();
    EXPECT_FALSE(files.read(key_of(1)));
}

}  // namespace
}  // namespace holdfast::keymanager
