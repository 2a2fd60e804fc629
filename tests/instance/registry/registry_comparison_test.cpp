#include "instance/registry/registry_comparison.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::instance {
namespace {

void set_setting_digests(const duties::ValidatorRegistry& registry, const std::vector<PublicKey>& keys,
                         healthcheck::Configuration& configuration) {
    SettingDigests digests;
    for (const PublicKey& key : std::set<PublicKey>{keys.begin(), keys.end()}) digests.add(registry, key);
    digests.write_to(registry, configuration);
}

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

// More than one page, in ascending order.
std::vector<PublicKey> many_keys() {
    std::vector<PublicKey> keys;
    for (std::size_t i = 0; i < kValidatorsPerPage + 10; ++i) {
        keys.push_back(PublicKey{{static_cast<std::uint8_t>(i >> 8U), static_cast<std::uint8_t>(i)}});
    }
    return keys;
}

duties::ValidatorRegistry registry_with(const duties::ProposerChoice& of_last_key) {
    duties::ValidatorRegistry registry;
    registry.set_options({.defaults = {.fee_recipient = Address{{1}}, .graffiti = Root{{0xff}}, .builder = false}});
    registry.set_remote_keys(many_keys());
    registry.set_proposer_file({.by_key = {{many_keys().back(), of_last_key}}});
    return registry;
}

DifferenceExamples compare_all(const duties::ValidatorRegistry& here, const duties::ValidatorRegistry& primary) {
    DifferenceExamples examples;
    const auto after = compare_page(here, render_validators(primary, std::nullopt), examples).value();
    EXPECT_EQ(after, many_keys()[kValidatorsPerPage - 1]);
    EXPECT_EQ(compare_page(here, render_validators(primary, after), examples).value(), std::nullopt);
    return examples;
}

healthcheck::Configuration digests_of(const duties::ProposerChoice& of_last_key) {
    healthcheck::Configuration configuration;
    set_setting_digests(registry_with(of_last_key), many_keys(), configuration);
    return configuration;
}

TEST(RegistryComparison, NamesTheValidatorAndBothValues) {
    EXPECT_THAT(compare_all(registry_with({}), registry_with({})), IsEmpty());
    const std::string validator = "validator " + to_hex(many_keys().back()) + " has ";
    EXPECT_THAT(
        compare_all(registry_with({}), registry_with({.fee_recipient = Address{{2}}, .gas_limit = 5, .builder = true})),
        ElementsAre(Pair("builder", validator + "no builder at the secondary, a builder with boost factor 90 at the primary"),
                    Pair("fee_recipients",
                         validator + to_hex(Address{{1}}) + " at the secondary, " + to_hex(Address{{2}}) + " at the primary"),
                    Pair("gas_limit", validator + "the default at the secondary, 5 at the primary")));
}

TEST(RegistryComparison, DigestsDependOnEffectiveValuesOnly) {
    EXPECT_EQ(digests_of({.fee_recipient = Address{{1}}, .builder_boost_factor = 5}), digests_of({}));
    EXPECT_NE(digests_of({.fee_recipient = Address{{2}}}).fee_recipients, digests_of({}).fee_recipients);
    EXPECT_NE(digests_of({.gas_limit = 5}).gas_limit, digests_of({}).gas_limit);
    EXPECT_NE(digests_of({.graffiti = Root{{'a'}}}).graffiti, digests_of({}).graffiti);
    EXPECT_NE(digests_of({.builder = true}).builder, digests_of({}).builder);
}

TEST(RegistryComparison, AMalformedPageIsAnError) {
    DifferenceExamples examples;
    EXPECT_FALSE(compare_page(registry_with({}), R"({"validators": [7]})", examples));
    EXPECT_FALSE(compare_page(registry_with({}), "<html>", examples));
}

// Earlier releases digest a share's own settings, and a pair must stay armed while it is upgraded.
TEST(RegistryComparison, OnADvNode_OnlyOverridesChangeTheDigests) {
    const PublicKey share{{1}};
    duties::ValidatorRegistry registry;
    const auto digests = [&] {
        healthcheck::Configuration configuration;
        set_setting_digests(registry, {share}, configuration);
        return configuration.fee_recipients + configuration.gas_limit;
    };
    const std::string released = digests();
    duties::ClusterValidator validator{share, {{Address{{7}}, 1, 1, PublicKey{{2}}}, {}}};
    registry.set_cluster({validator});
    EXPECT_EQ(digests(), released);
    validator.overridden = true;
    registry.set_cluster({validator});
    EXPECT_NE(digests(), released);
}

// Instances of different versions compare these digests of rendered text. Never update the values.
TEST(RegistryComparison, DigestsOfRenderedText_ArePinned) {
    const std::vector<PublicKey> keys{many_keys().front(), many_keys().back()};
    healthcheck::Configuration configuration;
    set_setting_digests(registry_with({.gas_limit = 5, .builder = true, .builder_boost_factor = 7}), keys, configuration);
    EXPECT_EQ(configuration.builder, "0xd20d282df8cece7bdece59f097355c0053671254d66ab2c5fc4ecab8d0bca612");
    EXPECT_EQ(configuration.gas_limit, "0xcc57ee468a9eecf1e85b43d92ca0110c1f561da45f49f3eb564353d210341629");
    set_setting_digests(registry_with({.graffiti = Root{{'a'}}}), {keys.back()}, configuration);
    EXPECT_EQ(configuration.graffiti, "0xee195db0cd14979ece92e4ac42d91fef87d1ee254f8df170907cd674dab12d44");
}

}  // namespace
}  // namespace holdfast::instance
