// Goal: what differs between the two configurations is said in words. Method: one field at a time.
#include "healthcheck/drift.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "tests/shared/numbered.hpp"

namespace holdfast::healthcheck {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

PublicKey key(std::uint8_t number) { return numbered<PublicKey>(number); }

Configuration some() {
    Configuration one{"0x0123456789abcdef", "0xfedcba9876543210", "0xaaaaaaaabbbb", 100, "0xcccccccc", 2, "0.5.0"};
    one.threshold_explicit = true;
    return one;
}

std::vector<std::string> found(const std::function<void(Configuration&)>& change,
                               const std::vector<std::string>& accepted = {}) {
    Configuration primary = some();
    change(primary);
    std::vector<std::string> sentences;
    for (const Difference& difference : differences(some(), primary, accepted)) {
        if (!difference.accepted) sentences.push_back(difference.sentence);
    }
    return sentences;
}

TEST(Drift, DigestOfKeys_OnlyWhichKeysCounts) {
    const std::string digest = digest_of_keys({key(1), key(2), key(3)});
    EXPECT_EQ(digest_of_keys({key(3), key(1), key(2)}), digest);
    EXPECT_EQ(digest_of_keys({key(3), key(1), key(2), key(1)}), digest);
    EXPECT_NE(digest_of_keys({key(1), key(2)}), digest);
    EXPECT_NE(digest_of_keys({key(1), key(2), key(4)}), digest);
    // SHA-256 of nothing.
    EXPECT_EQ(digest_of_keys({}), "0xe3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
}

TEST(Drift, TheDigestOfFeeRecipientsSaysWhatEachKeyPaysTo) {
    Address one;
    one.bytes.fill(1);
    Address two;
    two.bytes.fill(2);
    const std::string digest = digest_of_fee_recipients({{key(1), one}, {key(2), std::nullopt}});
    EXPECT_EQ(digest_of_fee_recipients({{key(2), std::nullopt}, {key(1), one}}), digest);
    EXPECT_NE(digest_of_fee_recipients({{key(1), two}, {key(2), std::nullopt}}), digest);
    EXPECT_NE(digest_of_fee_recipients({{key(1), one}, {key(2), one}}), digest);
    EXPECT_NE(digest_of_fee_recipients({{key(1), std::nullopt}, {key(2), one}}), digest);
}

TEST(Drift, TheSame) { EXPECT_THAT(differences(some(), some(), {}), IsEmpty()); }

TEST(Drift, EachField) {
    EXPECT_THAT(found([](Configuration& c) { c.cluster = "0x99"; }),
                ElementsAre("cluster id: 0x01234567.. at the secondary, 0x99 at the primary"));
    EXPECT_THAT(found([](Configuration& c) { c.chain = ""; }),
                ElementsAre("chain (genesis validators root): 0xfedcba98.. at the secondary, none at the primary"));
    EXPECT_THAT(found([](Configuration& c) {
                    c.keys = "0xdd";
                    c.key_count = 101;
                }),
                ElementsAre("validator keys: 100 at the secondary, 101 at the primary"));
    EXPECT_THAT(found([](Configuration& c) { c.keys = "0xdd"; }),
                ElementsAre("validator keys: 100 on both instances, but the keys differ"));
    EXPECT_THAT(found([](Configuration& c) { c.fee_recipients = "0xdd"; }),
                ElementsAre("fee recipients: digest 0xcccccccc at the secondary, digest 0xdd at the primary"));
    EXPECT_THAT(found([](Configuration& c) { c.threshold = 3; }),
                ElementsAre("beacon node threshold: 2 at the secondary, 3 at the primary"));
    EXPECT_THAT(found([](Configuration& c) { c.version = "0.6.0"; }),
                ElementsAre("version: 0.5.0 at the secondary, 0.6.0 at the primary"));
}

TEST(Drift, OnlyAnotherClusterOrChain_BlocksATakeover) {
    Configuration primary = some();
    primary.threshold = 3;
    primary.fee_recipients = "0xdd";
    EXPECT_EQ(obstacle(differences(some(), primary, {})), "");
    primary.keys = "0xdd";
    EXPECT_EQ(obstacle(differences(some(), primary, {})), "");
    primary.cluster = "0x99";
    EXPECT_EQ(obstacle(differences(some(), primary, {})),
              "configuration differs from the primary: cluster id: 0x01234567.. at the secondary, 0x99 at the primary");
    EXPECT_EQ(obstacle(differences(some(), primary, {"cluster"})), "");
    primary.chain = "0x99";
    EXPECT_NE(obstacle(differences(some(), primary, {"cluster"})), "");
}

TEST(Drift, DefaultThresholds_AreNotCompared) {
    EXPECT_THAT(found([](Configuration& c) {
                    c.threshold = 1;
                    c.threshold_explicit = false;
                }),
                IsEmpty());
}

TEST(Drift, OtherKeys_AreOneDifference_UnlessAValidatorShowsAnother) {
    Configuration here = some();
    here.keys = here.fee_recipients = "0xdd";
    EXPECT_EQ(differences(here, some(), {}).size(), 1U);
    here.examples["fee_recipients"] = "an example";
    EXPECT_EQ(differences(here, some(), {}).size(), 2U);
}

TEST(Drift, AnotherRelease_IsAWarningAndAllowsARollingUpgrade) {
    Configuration primary = some();
    primary.version = "0.6.0";
    const std::vector<Difference> all = differences(some(), primary, {});
    ASSERT_EQ(all.size(), 1U);
    EXPECT_TRUE(all[0].warning);
    EXPECT_EQ(obstacle(all), "");
}

TEST(Drift, AReleaseBefore050_BlocksATakeover_EvenIfAccepted) {
    Configuration primary = some();
    primary.version = "0.4.0";
    EXPECT_THAT(obstacle(differences(some(), primary, drift_names())), testing::HasSubstr("upgrade it to 0.5.0 first"));
    for (const char* version : {"0.5.0", "0.5.0+unknown", "0.5.0+cd8e1f7.dirty", "0.10.0", "0.40.0", "1.0.0", ""}) {
        primary.version = version;
        EXPECT_EQ(obstacle(differences(some(), primary, {})), "") << version;
    }
}

TEST(Drift, AnotherBuildOfTheSameRelease_IsShownAndIsNoObstacle) {
    Configuration here = some();
    here.version = "0.5.0+aaaaaaa";
    for (const std::string version : {"0.5.0", "0.5.0+bbbbbbb"}) {
        Configuration primary = some();
        primary.version = version;
        const std::vector<Difference> all = differences(here, primary, {});
        EXPECT_THAT(
            all, ElementsAre(Difference{"build: 0.5.0+aaaaaaa at the secondary, " + version + " at the primary", true, false}));
        EXPECT_EQ(obstacle(all), "");
    }
    EXPECT_THAT(differences(here, here, {}), IsEmpty());
}

TEST(Drift, ADashIsAsGoodAsAnUnderscore) {
    EXPECT_TRUE(is_drift("fee_recipients", "fee-recipients"));
    EXPECT_TRUE(is_drift("fee_recipients", "fee_recipients"));
    EXPECT_FALSE(is_drift("fee_recipients", "fees"));
}

TEST(Drift, Accepted_IsToldApart) {
    const auto change = [](Configuration& c) {
        c = {"a", "b", "c", 1, "d", 9, "e"};
        c.threshold_explicit = true;
    };
    const std::vector<std::string> names{"cluster", "chain", "keys", "threshold", "version"};
    EXPECT_EQ(found(change).size(), names.size());
    EXPECT_THAT(found(change, drift_names()), IsEmpty());
    for (const std::string& name : names) EXPECT_EQ(found(change, {name}).size(), names.size() - 1) << name;
    EXPECT_EQ(found(change, {"nothing of the kind"}).size(), names.size());
}

TEST(Drift, OtherBlockSettings_AreWarningsOnly) {
    Configuration here = some();
    here.builder = here.gas_limit = here.graffiti = "0x01";
    EXPECT_THAT(differences(here, some(), {}), IsEmpty()) << "empty digests are not compared";
    Configuration primary = some();
    primary.builder = primary.gas_limit = primary.graffiti = "0x02";
    here.examples["graffiti"] = "an example";
    const std::vector<Difference> all = differences(here, primary, {"gas-limit"});
    EXPECT_THAT(
        all, ElementsAre(
                 Difference{"builder settings: digest 0x01 at the secondary, digest 0x02 at the primary", false, false, true},
                 Difference{"gas limits: digest 0x01 at the secondary, digest 0x02 at the primary", true, false, true},
                 Difference{"graffiti: an example", false, false, true}));
    EXPECT_EQ(obstacle(all), "");
}

}  // namespace
}  // namespace holdfast::healthcheck
