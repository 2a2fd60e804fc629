// Goal: a key signs only once the protectors hold its slashing-protection data, and never after its deletion, despite restarts
// and failures. Both instances of a pair end up with the same keys and settings.
#include "instance/keymanager/manager.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/file.hpp"
#include "tests/instance/keymanager/managed_instance.hpp"

#include <filesystem>

namespace holdfast::keymanager {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

struct ManagerTest : ::testing::Test {
    protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    TestEnvironment env;
    ManagedInstance primary{env, "primary", directory / "primary"};
    ManagedInstance secondary{env, "secondary", directory / "secondary"};

    // One key sync round: the secondary sends, and the primary responds.
    void exchange() {
        const std::string update = env.run(secondary.manager->write_sync_message(known_ ? "primary" : "")).value();
        ASSERT_TRUE(env.run(primary.manager->read_sync_message(update)));
        const std::string answer = env.run(primary.manager->write_sync_message("secondary")).value();
        ASSERT_TRUE(env.run(secondary.manager->read_sync_message(answer)));
        known_ = true;
    }

private:
    bool known_{false};
};

TEST_F(ManagerTest, Import_SignsOnlyAfterEnrolment_AndAfterARestart) {
    env.protectors.on_enrolled = [&](const PublicKey& key) {
        EXPECT_FALSE(primary.signs(key)) << "before the protectors hold its data";
    };
    EXPECT_THAT(primary.import({sealed(0), sealed(1)}, history_of({attested(key_of(0), 990)})),
                ElementsAre("imported", "imported"));
    EXPECT_EQ(env.protectors.records.at(key_of(0)).attestation->target, Epoch{990});
    EXPECT_TRUE(env.protectors.records.contains(key_of(1))) << "enrolled, although it has signed nothing";
    primary.restart();
    EXPECT_TRUE(primary.signs(key_of(0)));
    EXPECT_TRUE(primary.signs(key_of(1)));
}

TEST_F(ManagerTest, RefusedImport_DoesNotSign_WhenTheWriteIsRepeated) {
    ASSERT_THAT(primary.import({sealed(0)}), ElementsAre("imported"));
    const std::string registry = directory / "primary/registry.sqlite";
    std::filesystem::remove(registry);
    std::filesystem::create_directory(registry);
    EXPECT_THAT(primary.import({sealed(1)}), ElementsAre("error"));
    std::filesystem::remove(registry);
    env.tasks.spawn("repetition", primary.disk->watch("", {}));
    env.time.advance({});
    env.tasks.cancel();
    env.time.advance({});
    EXPECT_TRUE(std::filesystem::is_regular_file(registry));
    primary.restart();
    EXPECT_TRUE(primary.signs(key_of(0)));
    EXPECT_FALSE(primary.signs(key_of(1)));
}

TEST_F(ManagerTest, Import_EachKeyHasItsOwnStatus) {
    primary.configure(key_of(9));
    const auto statuses = env.run(primary.manager->import_keystores(
        {sealed(0), sealed(0), sealed(1, "wrong"), EncryptedKey{"{}", ""}, sealed(9), sealed(2)}, {}));
    EXPECT_THAT(ManagedInstance::outcomes(statuses),
                ElementsAre("imported", "duplicate", "error", "error", "duplicate", "imported"));
    EXPECT_EQ(statuses[2].message, "wrong password");
}

TEST_F(ManagerTest, Import_WarnsOfAKeyThatTheHistoryLacks) {
    const auto statuses = env.run(primary.manager->import_keystores(
        {sealed(0), sealed(1)}, history_of({attested(key_of(0), 990), attested(key_of(5), 5000)})));
    EXPECT_THAT(ManagedInstance::outcomes(statuses), ElementsAre("imported", "imported"));
    EXPECT_EQ(statuses[0].message, "");
    EXPECT_THAT(statuses[1].message, HasSubstr("slashing_protection has no entry for this key"));
    EXPECT_FALSE(env.protectors.records.contains(key_of(5))) << "only the imported keys' history is sent";
    EXPECT_EQ(env.run(primary.manager->import_keystores({sealed(2)}, {}))[0].message, "");
}

TEST_F(ManagerTest, HistoryOfAnotherChain_NothingIsImported) {
    const std::string other = protection::render_interchange(std::vector{attested(key_of(0), 990)}, Root{{1}});
    EXPECT_THAT(primary.import({sealed(0), sealed(1)}, other), ElementsAre("error", "error"));
    EXPECT_FALSE(primary.signs(key_of(1)));
}

TEST_F(ManagerTest, WithoutProtectors_NothingSigns) {
    env.protectors.unreachable = true;
    EXPECT_THAT(primary.import({sealed(0)}), ElementsAre("error"));
    EXPECT_FALSE(primary.signs(key_of(0)));
    primary.restart();
    EXPECT_FALSE(primary.signs(key_of(0)));
}

TEST_F(ManagerTest, HaltedKeyAndFutureAttestations_AreErrors) {
    env.protectors.halts.insert(key_of(0));
    const auto statuses = env.run(primary.manager->import_keystores(
        {sealed(0), sealed(1), sealed(2)}, history_of({attested(key_of(1), 1002), attested(key_of(2), 1001)})));
    EXPECT_THAT(ManagedInstance::outcomes(statuses), ElementsAre("error", "error", "imported"));
    EXPECT_THAT(statuses[0].message, HasSubstr("holdfast protection lift"));
    EXPECT_THAT(statuses[1].message, HasSubstr("--allow-future"));
    EXPECT_FALSE(env.protectors.records.contains(key_of(1)));
}

TEST_F(ManagerTest, KeyDisabledByAFile_IsNotImported) {
    primary.disabled = {key_of(0), key_of(1)};
    const auto statuses = env.run(primary.manager->import_keystores({sealed(0), sealed(2)}, {}));
    EXPECT_THAT(ManagedInstance::outcomes(statuses), ElementsAre("error", "imported"));
    EXPECT_THAT(statuses[0].message, HasSubstr("disables this key"));
    const auto remote = env.run(primary.manager->import_remote({{to_hex(key_of(1)), "http://127.0.0.1:9000"}}));
    EXPECT_THAT(ManagedInstance::outcomes(remote), ElementsAre("error"));
    EXPECT_FALSE(primary.signs(key_of(0)) || primary.signs(key_of(1)));
}

TEST_F(ManagerTest, Delete_ReturnsTheHistory_AlsoWhenRepeated) {
    primary.import({sealed(0)}, history_of({attested(key_of(0), 990)}));
    const Deletion first = primary.remove(key_of(0));
    EXPECT_EQ(first.statuses.front(), (Status{"deleted", ""}));
    EXPECT_THAT(first.history, HasSubstr("\"990\""));
    EXPECT_FALSE(primary.signs(key_of(0)));
    primary.restart();
    EXPECT_FALSE(primary.signs(key_of(0)));
    const Deletion second = primary.remove(key_of(0));
    EXPECT_EQ(second.statuses.front().outcome, "not_active");
    EXPECT_EQ(second.history, first.history);
    const Deletion never = primary.remove(key_of(5));
    EXPECT_EQ(never.statuses.front().outcome, "not_found");
    EXPECT_THAT(never.history, Not(HasSubstr(to_hex(key_of(5)))));
    EXPECT_THAT(primary.import({sealed(0)}), ElementsAre("imported")) << "a deleted key can be imported again";
    EXPECT_TRUE(primary.signs(key_of(0)));
}

TEST_F(ManagerTest, FailedDelete_KeepsTheKeyDisabledUntilItIsRepeated) {
    primary.import({sealed(0)});
    env.protectors.unreachable = true;
    EXPECT_EQ(primary.remove(key_of(0)).statuses.front().outcome, "error");
    EXPECT_FALSE(primary.signs(key_of(0)));
    primary.restart();
    EXPECT_FALSE(primary.signs(key_of(0)));
    env.protectors.unreachable = false;
    EXPECT_EQ(primary.remove(key_of(0)).statuses.front().outcome, "deleted");
}

TEST_F(ManagerTest, ConfiguredKey_IsDeletedLikeAnyOther) {
    primary.configure(key_of(3));
    ASSERT_TRUE(primary.signs(key_of(3)));
    EXPECT_EQ(primary.remove(key_of(3)).statuses.front().outcome, "deleted");
    EXPECT_FALSE(primary.signs(key_of(3)));
}

TEST_F(ManagerTest, RemoteKeys_AreImportedAndDeleted) {
    const std::string url = "http://127.0.0.1:9000";
    const auto statuses = env.run(primary.manager->import_remote(
        {{to_hex(key_of(0)), url}, {"0x12", url}, {to_hex(key_of(1)), "ftp://x"}, {to_hex(key_of(0)), url}}));
    EXPECT_THAT(ManagedInstance::outcomes(statuses), ElementsAre("imported", "error", "error", "duplicate"));
    EXPECT_EQ(primary.remote.at(key_of(0)), url);
    primary.restart();
    EXPECT_TRUE(primary.signs(key_of(0)));
    EXPECT_EQ(primary.remove(key_of(0)).statuses.front().outcome, "error") << "it is not a keystore";
    EXPECT_EQ(primary.remove(key_of(0), true).statuses.front().outcome, "deleted");
    EXPECT_FALSE(primary.signs(key_of(0)));
    EXPECT_EQ(primary.remove(key_of(0), true).statuses.front().outcome, "not_found");
}

TEST_F(ManagerTest, Pair_KeysAndSettingsReachTheOther) {
    primary.import({sealed(0)});
    signing::KeySettings choice;
    choice.gas_limit = 45'000'000;
    ASSERT_TRUE(env.run(secondary.manager->set_setting(key_of(0), Setting::kGasLimit, choice)));
    exchange();
    EXPECT_TRUE(secondary.signs(key_of(0)));
    EXPECT_EQ(primary.manager->key_registry().choice(key_of(0)), choice);
    secondary.restart();
    EXPECT_TRUE(secondary.signs(key_of(0)));
    choice.gas_limit = 50'000'000;
    ASSERT_TRUE(env.run(primary.manager->set_setting(key_of(0), Setting::kGasLimit, choice)));
    exchange();
    EXPECT_EQ(secondary.manager->key_registry().choice(key_of(0)), choice) << "the newer setting wins";
}

// Some tools do this.
TEST_F(ManagerTest, Pair_TheSameKeyGivenToBoth) {
    primary.import({sealed(0)});
    secondary.import({sealed(0)});
    const std::string keystore = read_file(directory / ("primary/keys/" + to_hex(key_of(0)) + ".json"), 10'000).value();
    exchange();
    exchange();
    EXPECT_EQ(read_file(directory / ("primary/keys/" + to_hex(key_of(0)) + ".json"), 10'000).value(), keystore)
        << "a keystore that is in use is not rewritten";
    for (ManagedInstance* instance : {&primary, &secondary}) {
        instance->restart();
        EXPECT_TRUE(instance->signs(key_of(0)));
    }
}

TEST_F(ManagerTest, Pair_DeleteWaitsUntilTheOtherHasStoppedSigning) {
    primary.import({sealed(0)});
    exchange();
    const auto deletion = env.begin(primary.manager->remove({to_hex(key_of(0))}, false));
    EXPECT_FALSE(*deletion);
    EXPECT_FALSE(primary.signs(key_of(0)));
    exchange();
    EXPECT_FALSE(secondary.signs(key_of(0)));
    exchange();  // carries the confirmation
    ASSERT_TRUE(*deletion);
    EXPECT_EQ((*deletion)->statuses.front(), (Status{"deleted", ""}));
    EXPECT_TRUE(env.protectors.halts.empty());
    exchange();
    secondary.restart();
    EXPECT_FALSE(secondary.signs(key_of(0)));
}

// A pair without certificates and with two tokens: the key may be in its configuration.
TEST_F(ManagerTest, InstanceThatNeverSyncs_TheProtectorsHaltTheKey) {
    primary.import({sealed(0), sealed(1)});
    EXPECT_EQ(primary.remove(key_of(0)).statuses.front(), (Status{"deleted", ""}));
    EXPECT_TRUE(env.protectors.halts.empty()) << "there is no other instance";
    env.protectors.heard = {{"primary", {}}, {"older", {}}};
    EXPECT_EQ(primary.remove(key_of(1)).statuses.front().outcome, "deleted");
    EXPECT_TRUE(env.protectors.halts.contains(key_of(1)));
}

TEST_F(ManagerTest, Pair_TheOtherIsUnreachable_TheProtectorsHaltTheKey) {
    primary.import({sealed(0)});
    exchange();
    const Deletion deletion = primary.remove(key_of(0));
    EXPECT_EQ(deletion.statuses.front().outcome, "deleted");
    EXPECT_THAT(deletion.statuses.front().message, HasSubstr("holdfast protection lift"));
    EXPECT_TRUE(env.protectors.halts.contains(key_of(0)));
    EXPECT_TRUE(secondary.signs(key_of(0))) << "it has not synchronised yet";
    exchange();
    EXPECT_FALSE(secondary.signs(key_of(0)));
}

TEST_F(ManagerTest, Pair_KeyThatOnlyTheOtherHas_IsNotReportedInactiveUntilItIsHalted) {
    primary.import({sealed(0)}, history_of({attested(key_of(0), 990)}));
    env.protectors.heard = {{"primary", {}}, {"secondary", {}}};
    const Deletion deletion = secondary.remove(key_of(0));
    EXPECT_EQ(deletion.statuses.front().outcome, "error");
    EXPECT_THAT(deletion.history, Not(HasSubstr(to_hex(key_of(0)))));
    env.protectors.records.at(key_of(0)).halted = true;
    EXPECT_EQ(secondary.remove(key_of(0)).statuses.front().outcome, "not_active");
}

TEST_F(ManagerTest, Pair_RepeatedDeletion_StopsAKeyThatTheOtherHasImportedAgain) {
    primary.import({sealed(0)});
    exchange();
    primary.remove(key_of(0));
    exchange();
    env.protectors.halts.clear();
    env.protectors.records.at(key_of(0)).halted = false;
    ASSERT_EQ(primary.import({sealed(0)}).front(), "imported");
    EXPECT_EQ(secondary.remove(key_of(0)).statuses.front().outcome, "not_active");
    EXPECT_TRUE(env.protectors.halts.contains(key_of(0))) << "the primary has not confirmed";
    exchange();
    EXPECT_FALSE(primary.signs(key_of(0)));
    EXPECT_FALSE(secondary.signs(key_of(0)));
}

TEST_F(ManagerTest, UnknownKeyThatAttestsIsNotReportedInactive) {
    primary.import({sealed(0), sealed(1)}, history_of({attested(key_of(0), 999), attested(key_of(1), 990)}));
    EXPECT_EQ(secondary.remove(key_of(0)).statuses.front().outcome, "error");
    EXPECT_EQ(secondary.remove(key_of(1)).statuses.front().outcome, "not_active");
}

TEST_F(ManagerTest, RetiredInstance_IsAwaitedOnlyIfItSendsHeartbeats) {
    primary.import({sealed(0), sealed(1)});
    exchange();
    primary.retired = {"secondary"};
    primary.restart();
    env.protectors.heard = {{"primary", {}}, {"secondary", std::chrono::hours{1}}};
    EXPECT_EQ(primary.remove(key_of(0)).statuses.front(), (Status{"deleted", ""}));
    EXPECT_TRUE(env.protectors.halts.empty());
    env.protectors.heard["secondary"] = std::chrono::seconds{1};
    EXPECT_EQ(primary.remove(key_of(1)).statuses.front().outcome, "deleted");
    EXPECT_TRUE(env.protectors.halts.contains(key_of(1))) << "it is alive and has the key";
}

TEST_F(ManagerTest, InvalidSyncMessages_ChangeNothing) {
    primary.import({sealed(0)});
    const std::string update = env.run(primary.manager->write_sync_message("")).value();
    EXPECT_EQ(env.run(secondary.manager->read_sync_message("{}")).error().code, ErrorCode::kMalformed);
    EXPECT_EQ(env.run(primary.manager->read_sync_message(update)).error().code, ErrorCode::kRefused) << "our own name";
    std::string foreign = update;  // names a key that differs from the one in its keystore
    const std::string key = to_hex(key_of(0));
    foreign.replace(foreign.find(key), key.size(), to_hex(key_of(1)));
    EXPECT_FALSE(env.run(secondary.manager->read_sync_message(foreign)));
    EXPECT_FALSE(secondary.signs(key_of(0)));
    EXPECT_FALSE(secondary.signs(key_of(1)));
}

}  // namespace
}  // namespace holdfast::keymanager
