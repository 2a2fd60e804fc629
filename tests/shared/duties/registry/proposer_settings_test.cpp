#include "shared/duties/registry/proposer_settings.hpp"

#include <gmock/gmock.h>

#include "shared/signing/key_storage.hpp"

namespace holdfast::duties {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const std::string kKey = "0x" + std::string(96, 'a');
const std::string kPayee = "0x8943545177806ED17B9F23F0a21ee5948eCaa776";

PublicKey key() { return parse_hex<PublicKey>(kKey).value(); }

TEST(ProposerSettings, KeysOwnChoiceWinsFieldByField) {
    ProposerSettings settings;
    EXPECT_FALSE(settings.fee_recipient(key()));
    EXPECT_EQ(settings.gas_limit(key(), std::nullopt), kGasLimitIfNotTold);
    EXPECT_EQ(settings.gas_limit(key(), 200'000'000), 200'000'000U);
    EXPECT_FALSE(settings.graffiti(key())) << "the node's own";

    settings.otherwise.fee_recipient = parse_fee_recipient(kPayee).value();
    settings.otherwise.gas_limit = 36'000'000;
    settings.by_key[key()].gas_limit = 45'000'000;
    EXPECT_EQ(settings.gas_limit(key(), 200'000'000), 45'000'000U);
    EXPECT_EQ(settings.gas_limit(PublicKey{}, std::nullopt), 36'000'000U);
    EXPECT_EQ(settings.fee_recipient(key()), settings.otherwise.fee_recipient);
}

TEST(ProposerSettings, FeeRecipient) {
    EXPECT_EQ(to_hex(parse_fee_recipient(kPayee).value()), "0x8943545177806ed17b9f23f0a21ee5948ecaa776");
    for (const std::string text :
         {"", "0x12", "8943545177806ed17b9f23f0a21ee5948ecaa776", "0xzz43545177806ed17b9f23f0a21ee5948ecaa776",
          "0x0000000000000000000000000000000000000000"}) {
        const Result<Address> address = parse_fee_recipient(text);
        ASSERT_FALSE(address) << text;
        EXPECT_EQ(address.error().code, ErrorCode::kInvalidArgument);
    }
}

TEST(ProposerSettings, FeeRecipientWithADigitMistyped_RefusedInTheFileToo) {
    const std::string typo = "0x25c4a76E7d118705e7Ea2e9b7d8C59930d8aCD3c";
    EXPECT_FALSE(parse_fee_recipient(typo));
    EXPECT_TRUE(parse_fee_recipient("0x25c4a76E7d118705e7Ea2e9b7d8C59930d8aCD3b"));
    Problems problems;
    (void)parse_proposer_file("[keys.\"" + kKey + "\"]\nfee_recipient = \"" + typo + "\"\n", "file: ", problems);
    ASSERT_EQ(problems.size(), 1U);
    EXPECT_THAT(problems[0], HasSubstr("checksum"));
}

TEST(ProposerSettings, KeysThatAreNotLoaded_AreNamed) {
    ProposerSettings settings;
    settings.by_key[key()].gas_limit = 1;
    EXPECT_EQ(settings.unknown_keys({PublicKey{}, key()}), "");
    EXPECT_THAT(settings.unknown_keys({PublicKey{}}), HasSubstr(to_hex(key())));
    for (std::uint8_t i = 0; i < 30; ++i) settings.by_key[PublicKey{{i}}].gas_limit = 1;
    EXPECT_THAT(settings.unknown_keys({}), HasSubstr("settings of 31 keys"));
    EXPECT_THAT(settings.unknown_keys({}), HasSubstr("and 11 more"));
}

TEST(ProposerSettings, GraffitiIsFilledUpWithZeros_AtMost32BytesOfUtf8) {
    const Root graffiti = parse_graffiti("h\xc3\xa9").value();
    EXPECT_EQ(graffiti.bytes[0], 'h');
    EXPECT_EQ(graffiti.bytes[2], 0xa9);
    EXPECT_EQ(graffiti.bytes[3], 0);
    EXPECT_TRUE(parse_graffiti(std::string(32, 'x')));
    EXPECT_TRUE(parse_graffiti("\xf0\x9f\xa6\x89"));
    EXPECT_FALSE(parse_graffiti(std::string(33, 'x')));
    for (const char* broken : {"\xc3", "\xff", "\x80", "\xc3(", "\xe2\x82", "\xc0\x80"}) EXPECT_FALSE(parse_graffiti(broken));
}

TEST(ProposerSettings, FilePerKey) {
    Problems problems;
    const auto choices = parse_proposer_file("[keys.\"" + kKey + "\"]\nfee_recipient = \"" + kPayee +
                                                 "\"\ngas_limit = 45000000\ngraffiti = \"hello\"\n",
                                             "file: ", problems)
                             .by_key;
    EXPECT_THAT(problems, IsEmpty());
    ASSERT_TRUE(choices.contains(key()));
    const ProposerChoice& choice = choices.at(key());
    EXPECT_EQ(choice.fee_recipient, parse_fee_recipient(kPayee).value());
    EXPECT_EQ(choice.gas_limit, 45'000'000U);
    EXPECT_EQ(choice.graffiti, parse_graffiti("hello").value());
}

TEST(ProposerSettings, BuildersPerKey) {
    Problems problems;
    const ProposerFile file = parse_proposer_file(
        "[keys.\"" + kKey + "\"]\nbuilder = true\nbuilder_boost_factor = \"always\"\nenabled = false\n", "file: ", problems);
    EXPECT_THAT(problems, IsEmpty());
    EXPECT_THAT(file.disabled, ElementsAre(key()));
    ProposerSettings settings;
    EXPECT_FALSE(settings.anybody_uses_builders());
    settings.by_key = file.by_key;
    EXPECT_TRUE(settings.anybody_uses_builders());
    EXPECT_TRUE(settings.uses_builder(key()));
    EXPECT_FALSE(settings.uses_builder({}));
    EXPECT_EQ(settings.boost_factor(key()), ~std::uint64_t{0});
    EXPECT_EQ(settings.boost_factor({}), 90U);
    settings.use_builder = true;
    settings.by_key[key()].builder = false;
    EXPECT_FALSE(settings.uses_builder(key()));
    EXPECT_TRUE(settings.uses_builder({}));
    (void)parse_proposer_file("[keys.\"" + kKey + "\"]\nenabled = \"no\"\n", "file: ", problems);
    EXPECT_THAT(problems, ElementsAre(HasSubstr("enabled: expected true or false")));
}

TEST(ProposerSettings, FileWithBuilders) {
    Problems problems;
    const std::vector<ExternalBuilder> builders =
        parse_proposer_file(
            "[[builders]]\nurl = \"https://one.example\"\n[[builders]]\nurl = \"https://two.example\"\n"
            "auth_data = \"0x1234\"\nbuilder_pubkeys = [\"" +
                kKey + "\"]\nmax_execution_payment = 7\nmin_bid = 0\nboost_factor = 100\n",
            "file: ", problems)
            .builders;
    EXPECT_THAT(problems, IsEmpty());
    ASSERT_EQ(builders.size(), 2U);
    EXPECT_EQ(builders[0], builder_at("https://one.example").value());
    EXPECT_THAT(builders[1].auth_data, ElementsAre(0x12, 0x34));
    EXPECT_THAT(builders[1].keys, ElementsAre(key()));
    EXPECT_EQ(builders[1].max_execution_payment, 7U);
    EXPECT_EQ(builders[1].min_bid, 0U);
    EXPECT_EQ(builders[1].boost_factor, 100U);
}

TEST(ProposerSettings, AKeysBuilderConfigOverridesTheGeneralTermsFieldByField) {
    ProposerSettings settings;
    settings.builders = {builder_at("https://general.example").value()};
    settings.builder_min_bid = 5;
    settings.by_key[key()].builder_config = signing::BuilderSettings{.boost_factor = 120, .max_execution_payment = 7};
    EXPECT_FALSE(settings.bid_terms(key()).enabled);
    EXPECT_EQ(settings.bid_terms(key()).boost_factor, 0U);
    EXPECT_THAT(settings.bid_terms(key()).builders, IsEmpty());
    settings.by_key[key()].builder_config->enabled = true;
    ExternalBuilder resolved = settings.builders[0];
    resolved.max_execution_payment = 7;
    resolved.min_bid = 5;
    resolved.boost_factor = 120;
    EXPECT_THAT(settings.bid_terms(key()).builders, ElementsAre(resolved));
    EXPECT_FALSE(settings.uses_builder(key())) << "MEV-Boost is not affected";
    EXPECT_EQ(settings.boost_factor(key()), 90U);
    EXPECT_FALSE(settings.bid_terms({}).enabled);
}

TEST(ProposerSettings, ABuilderConfigSurvivesTheKeyFoldersFile) {
    ExternalBuilder builder = builder_at("https://user:pw@one.example/a?b=%22").value();
    builder.keys = {key()};
    builder.max_execution_payment = ~std::uint64_t{0};
    const ProposerChoice choice{.builder_config = signing::BuilderSettings{true, 1, 2, 3, std::vector{builder}}};
    Problems problems;
    EXPECT_EQ(parse_proposer_file(signing::render_key_settings(key(), choice), "", problems).by_key.at(key()), choice);
    EXPECT_THAT(problems, IsEmpty());
}

TEST(ProposerSettings, FileWithWrongBuilders) {
    Problems problems;
    (void)parse_proposer_file(
        "[[builders]]\nurl = \"one.example\"\n[[builders]]\nurl = \"https://two.example\"\nauth_data = "
        "\"0\"\nbuilder_pubkeys = [\"0x12\"]\nmin_bid = -1\nother = 1\n",
        "file: ", problems);
    EXPECT_THAT(problems,
                ElementsAre(HasSubstr("builders 1: url: 'one.example' is not a usable URL"),
                            HasSubstr("builders 2: auth_data: expected 0x"), HasSubstr("builders 2: builder_pubkeys:"),
                            HasSubstr("builders 2: min_bid: expected a non-negative integer"),
                            HasSubstr("builders 2: other: unknown setting")));
}

TEST(ProposerSettings, FileSaysAllThatIsWrongAtOnce) {
    Problems problems;
    const std::string upper = "0x" + std::string(96, 'A');
    (void)parse_proposer_file("other = 1\n[keys.\"" + kKey + "\"]\nfee_recipient = 5\ngas_limit = -1\nfee = \"x\"\n[keys.\"" +
                                  upper + "\"]\n[keys.\"0x12\"]\n",
                              "file: ", problems);
    std::string all;
    for (const std::string& problem : problems) all += problem + "\n";
    EXPECT_EQ(problems.size(), 6U) << all;
    EXPECT_THAT(all, HasSubstr("file: other: expected only tables"));
    EXPECT_THAT(all, HasSubstr("fee_recipient: expected a string"));
    EXPECT_THAT(all, HasSubstr("gas_limit: expected a number above 0"));
    EXPECT_THAT(all, HasSubstr("fee: unknown setting"));
    EXPECT_THAT(all, HasSubstr("this key is listed twice"));
    EXPECT_THAT(all, HasSubstr("keys.\"0x12\": expected a public key"));
}

TEST(ProposerSettings, FileThatIsNoToml_OneProblemWithTheLine) {
    Problems problems;
    EXPECT_TRUE(parse_proposer_file("[keys\n", "file: ", problems).by_key.empty());
    ASSERT_EQ(problems.size(), 1U);
    EXPECT_THAT(problems[0], HasSubstr("file: line 1"));
}

TEST(ProposerSettings, FileThatIsNotThere_NamesThePath) {
    Problems problems;
    EXPECT_TRUE(read_proposer_file("/no/such/file.toml", problems).by_key.empty());
    ASSERT_EQ(problems.size(), 1U);
    EXPECT_THAT(problems[0], HasSubstr("/no/such/file.toml"));
}

}  // namespace
}  // namespace holdfast::duties
