#include "shared/duties/registry/validator_registry.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/signing/key_folder.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::duties {
namespace {

using testing::ElementsAre;

PublicKey key(std::uint8_t number) { return PublicKey{{number}}; }
Address address(std::uint8_t number) { return Address{{number}}; }

signing::FoundKey keystore(std::uint8_t number, signing::KeySettings settings = {}, std::string fee_recipient_file = {}) {
    signing::FoundKey found;
    found.named = key(number);
    found.settings = std::move(settings);
    found.fee_recipient_file = std::move(fee_recipient_file);
    return found;
}

signing::KeyFolder folder_of(std::vector<signing::FoundKey> keys, std::vector<PublicKey> disabled = {}) {
    return {std::move(keys), std::move(disabled), {}};
}

// Its share is key(number + 100).
ClusterValidator cluster_validator(std::uint8_t number, std::uint8_t recipient, bool overridden = false) {
    return {key(static_cast<std::uint8_t>(number + 100)), {{address(recipient), 1, 1, key(number)}, {}}, overridden};
}

TEST(ValidatorRegistry, EachSourceOverridesTheWeakerOnes) {
    ValidatorRegistry registry;
    const auto expect = [&registry](std::uint8_t number, SettingOrigin origin) {
        EXPECT_EQ(registry.find(key(1)).settings.fee_recipient, address(number));
        EXPECT_EQ(registry.find(key(1)).origins.fee_recipient, origin);
        EXPECT_EQ(registry.proposers().fee_recipient(key(1)), address(number));
    };
    EXPECT_EQ(registry.find(key(1)).origins.fee_recipient, SettingOrigin::kNone);
    registry.set_options({.defaults = {address(1)}, .fee_recipient_file = "file"});
    expect(1, SettingOrigin::kOptions);
    registry.set_proposer_file({.defaults = {address(2)}});
    expect(2, SettingOrigin::kProposerDefaults);
    registry.set_file_address("file", address(3));
    expect(3, SettingOrigin::kFeeRecipientFile);
    registry.add_folder(folder_of({keystore(1, {address(4)})}));
    expect(4, SettingOrigin::kKeyFolder);
    registry.set_proposer_file({.by_key = {{key(1), {address(5)}}}});
    expect(5, SettingOrigin::kProposerSettings);
    keymanager::KeyRegistry book{"primary"};
    book.choose(key(1), {address(6)});
    registry.set_keymanager(book);
    expect(6, SettingOrigin::kKeymanager);
    EXPECT_EQ(registry.file_settings(key(1)).fee_recipient, address(5));
    registry.set_cluster({cluster_validator(1, 7)});
    expect(7, SettingOrigin::kClusterLock);
    registry.set_cluster({cluster_validator(1, 8, true)});
    expect(8, SettingOrigin::kClusterOverrides);
}

TEST(ValidatorRegistry, OnADvNode_ShareAndValidatorKeyNameTheSameValidator) {
    ValidatorRegistry registry;
    registry.set_proposer_file(
        {.by_key = {{key(101), {.graffiti = Root{{1}}}}, {key(1), {.builder = true}}}, .disabled = {key(2)}});
    registry.set_cluster({cluster_validator(1, 7), cluster_validator(2, 7)});
    EXPECT_EQ(registry.find(key(101)).settings, registry.find(key(1)).settings);
    EXPECT_EQ(registry.find(key(101)).settings.fee_recipient, address(7));
    EXPECT_EQ(registry.proposers().graffiti(key(1)), Root{{1}});
    EXPECT_TRUE(registry.proposers().uses_builder(key(1)));
    EXPECT_TRUE(registry.may_sign(key(101)));
    EXPECT_FALSE(registry.may_sign(key(102)));
    registry.set_proposer_file({.disabled = {key(1), key(2)}});
    EXPECT_FALSE(registry.may_sign(key(101)));
    EXPECT_EQ(registry.key_enabled_again(), std::nullopt);
}

TEST(ValidatorRegistry, OnADvNode_SourcesWithoutEffectAreNamed) {
    ValidatorRegistry registry;
    registry.set_options({.defaults = {.graffiti = Root{{1}}}});
    registry.set_cluster({cluster_validator(1, 7)});
    EXPECT_TRUE(registry.ineffective_sources().empty());
    registry.set_options({.defaults = {.gas_limit = 1}});
    registry.set_proposer_file({.by_key = {{key(101), {address(1)}}}});
    EXPECT_THAT(registry.ineffective_sources(), ElementsAre(SettingOrigin::kProposerSettings, SettingOrigin::kOptions));
}

TEST(ValidatorRegistry, SettingsAreResolvedOneByOne_AndABackupOmitsTheDefaults) {
    ValidatorRegistry registry;
    registry.set_options({.defaults = {.fee_recipient = address(1), .gas_limit = 1, .builder = true}});
    registry.add_folder(folder_of({keystore(1, {.gas_limit = 2, .builder = false})}));
    registry.set_proposer_file({.by_key = {{key(1), {.gas_limit = 3}}}});
    const RegistryEntry entry = registry.find(key(1));
    EXPECT_EQ(entry.settings, (ProposerChoice{.fee_recipient = address(1), .gas_limit = 3, .builder = false}));
    EXPECT_EQ(entry.above_key_folder(), (ProposerChoice{.gas_limit = 3}));
    EXPECT_FALSE(registry.proposers().uses_builder(key(1)));
    EXPECT_TRUE(registry.proposers().uses_builder(key(2)));
    registry.set_proposer_file({});
    EXPECT_EQ(registry.proposers().gas_limit(key(1), std::nullopt), 2U);
    registry.set_proposer_file({.defaults = {address(2)}});
    EXPECT_TRUE(registry.find(key(1)).above_key_folder().empty());
}

TEST(ValidatorRegistry, AFeeRecipientFileOfTheFolderChangesOnlyItsKeys) {
    ValidatorRegistry registry;
    registry.add_folder(folder_of({keystore(1, {address(1)}, "rp"), keystore(2, {address(2)}), keystore(3)}));
    EXPECT_THAT(registry.fee_recipient_files(), ElementsAre("rp"));
    EXPECT_EQ(registry.proposers().fee_recipient(key(1)), address(1));
    registry.set_file_address("rp", address(9));
    EXPECT_EQ(registry.proposers().fee_recipient(key(1)), address(9));
    EXPECT_EQ(registry.proposers().fee_recipient(key(2)), address(2));
    EXPECT_EQ(registry.proposers().fee_recipient(key(3)), std::nullopt);
}

TEST(ValidatorRegistry, TheDefaultsOfTheFolderApplyToRemoteKeys) {
    ValidatorRegistry registry;
    registry.set_options({.defaults = {address(1)}});
    signing::KeyFolder folder;
    folder.remote_settings[key(1)] = {address(4)};
    folder.defaults = {address(3)};
    registry.add_folder(folder);
    registry.set_remote_keys({key(1), key(2)});
    EXPECT_EQ(registry.proposers().fee_recipient(key(1)), address(4));
    EXPECT_EQ(registry.proposers().fee_recipient(key(2)), address(3));
    EXPECT_EQ(registry.find(key(2)).origins.fee_recipient, SettingOrigin::kKeyFolder);
}

// They all have the same std::hash, so a hash table would need minutes.
TEST(ValidatorRegistry, ManyKeysThatDifferOnlyInTheirLastBytes) {
    constexpr std::size_t kCount = 60'000;
    ProposerFile file;
    PublicKey numbered;
    for (std::size_t i = 0; i < kCount; ++i) {
        numbered.bytes[46] = static_cast<std::uint8_t>(i >> 8U);
        numbered.bytes[47] = static_cast<std::uint8_t>(i);
        file.by_key[numbered] = {address(2)};
    }
    ValidatorRegistry registry;
    registry.set_proposer_file(std::move(file));
    EXPECT_EQ(registry.proposers().by_key.size(), kCount);
    EXPECT_EQ(registry.proposers().fee_recipient(numbered), address(2));
}

TEST(ValidatorRegistry, LocationsAndDeletions) {
    ValidatorRegistry registry;
    keymanager::KeyRegistry book{"primary"};
    book.put(key(2), {});
    book.put(key(3), {.remote = true});
    registry.set_keymanager(book);
    registry.add_folder(folder_of({keystore(1)}, {key(5)}));
    registry.set_remote_keys({key(1), key(3), key(4)});
    std::vector<std::string_view> locations;
    for (const PublicKey& one : registry.keys()) locations.push_back(to_string(registry.location(one)));
    EXPECT_THAT(locations, ElementsAre("key_folder", "keymanager", "keymanager_remote", "remote_signer"));
    EXPECT_THAT(registry.keys(key(1), 2), ElementsAre(key(2), key(3)));
    EXPECT_TRUE(registry.may_sign(key(1)));
    book.put(key(1), {.state = keymanager::KeyState::kLeaving});
    EXPECT_EQ(registry.status(key(1)), KeyStatus::kDeleted);
    EXPECT_THAT(registry.excluded_keys(), ElementsAre(key(1), key(5)));
}

TEST(ValidatorRegistry, ADisabledKeyStaysDisabled) {
    ValidatorRegistry registry;
    registry.set_proposer_file({.disabled = {key(1)}});
    EXPECT_EQ(registry.key_enabled_again(), std::nullopt);
    registry.set_proposer_file({});
    EXPECT_EQ(registry.status(key(1)), KeyStatus::kDisabled);
    EXPECT_EQ(registry.key_enabled_again(), key(1));
    registry.set_proposer_file({.disabled = {key(1)}});
    EXPECT_EQ(registry.key_enabled_again(), std::nullopt);
}

TEST(TargetGasLimit, OneFromAFileAppliesOnlyWithBuildersOrOnceConfirmed) {
    constexpr std::uint64_t kOfChain = 200;
    const auto targets = [](const ProposerOptions& options) {
        ValidatorRegistry registry;
        registry.set_options(options);
        registry.add_folder(folder_of({keystore(1, {.gas_limit = 1}), keystore(2, {.gas_limit = 2, .builder = true})}));
        registry.set_proposer_file({.by_key = {{key(3), {.gas_limit = 3}}}});
        std::vector<std::uint64_t> all;
        for (const PublicKey& one : {key(1), key(2), key(3), key(4)})
            all.push_back(registry.proposers().target_gas_limit(one, kOfChain));
        return all;
    };
    using ::testing::ElementsAre;
    EXPECT_THAT(targets({.defaults = {.gas_limit = 4}}), ElementsAre(kOfChain, 2, kOfChain, 4));
    EXPECT_THAT(targets({.defaults = {.gas_limit = 4, .gas_limit_source = GasLimitSource::kConfigured}}),
                ElementsAre(1, 2, 3, 4));
    EXPECT_THAT(targets({.defaults = {.gas_limit = 4, .gas_limit_source = GasLimitSource::kSchedule}}),
                ::testing::Each(kOfChain));
    EXPECT_THAT(targets({.behind_middleware = true}), ElementsAre(1, 2, 3, kOfChain));
}

}  // namespace
}  // namespace holdfast::duties
