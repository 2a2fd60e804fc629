#include "shared/duties/registry/settings_source.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/json_tree.hpp"
#include "shared/base/parse_limits.hpp"

namespace holdfast::duties {
namespace {

class SettingsSourceTest : public ::testing::Test {
protected:
    static constexpr Address kPool{{0x22}};
    static constexpr Address kOwn{{0x33}};
    static constexpr PublicKey kValidator{{0xaa}};

    // Replaces $KEY, $POOL and $OWN.
    static std::string expand(std::string text) {
        const auto replace = [&text](std::string_view name, const std::string& value) {
            for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name)) {
                text.replace(at, name.size(), '"' + value + '"');
            }
        };
        replace("$KEY", to_hex(kValidator));
        replace("$POOL", to_hex(kPool));
        replace("$OWN", to_hex(kOwn));
        return text;
    }
    static ProposerFile parsed(const std::string& text) {
        Problems problems;
        ProposerFile file = parse_proposer_settings(expand(text), "file", problems);
        EXPECT_EQ(problems, Problems{}) << text;
        return file;
    }
    static void expect_rejected(const std::string& text, const char* message) {
        Problems problems;
        static_cast<void>(parse_proposer_settings(expand(text), "file", problems));
        EXPECT_THAT(problems, ::testing::Contains(::testing::HasSubstr(message))) << text.substr(0, 200);
    }
    // The effective settings of a key with this entry.
    static ProposerChoice resolved(const std::string& entry, const std::string& defaults) {
        const ProposerFile file = parsed("proposer_config: {$KEY: " + entry + "}\ndefault_config: " + defaults);
        ProposerChoice choice = file.by_key.at(kValidator);
        choice.fill_up(file.defaults);
        return choice;
    }
};

TEST_F(SettingsSourceTest, YamlMergeKeys_OwnMembersThenEarlierSourcesWin) {
    const std::string anchors =
        "a: &a {fee_recipient: $POOL}\nb: &b {fee_recipient: $OWN, gas_limit: 7}\n"
        "default_config: *b\nproposer_config:\n  $KEY: ";
    EXPECT_EQ(parsed(anchors + "{<<: *a}").by_key.at(kValidator), ProposerChoice{kPool});
    EXPECT_EQ(parsed(anchors + "{<<: [*a, *b]}").by_key.at(kValidator), (ProposerChoice{kPool, 7}));
    EXPECT_EQ(parsed(anchors + "{gas_limit: 8, <<: [*a, *b]}").by_key.at(kValidator), (ProposerChoice{kPool, 8}));
    EXPECT_EQ(parsed("proposer_config: {$KEY: {<<: &c {gas_limit: 9}}}\ndefault_config: *c").defaults.gas_limit, 9U);
    expect_rejected(anchors + "{<<: text}", "'<<' needs a mapping");
}

TEST_F(SettingsSourceTest, MisspelledOrMisplacedMembersAreRejected) {
    const std::string defaults = "default_config: {fee_recipient: $OWN}\n";
    expect_rejected(defaults + "proposer_configs: {}", "proposer_configs: unknown field");
    expect_rejected(defaults + "validators: {$KEY: {fee_recipient: $POOL}}", "validators: unknown field");
    expect_rejected(defaults + "proposer_config:\n$KEY: {fee_recipient: $POOL}", "unknown field");
    expect_rejected("proposer_config: {}\ndefaultConfig: {fee_recipient: $OWN}", "defaultConfig: unknown field");
    expect_rejected("default_config: {suggested_fee_recipient: $OWN}", "use fee_recipient");
    EXPECT_EQ(
        parsed("version: 2\ndefault_config: {strict_fee_recipient_check: true, fee_recipient: $OWN}").defaults.fee_recipient,
        kOwn);
}

TEST_F(SettingsSourceTest, IncompleteFiles) {
    expect_rejected("proposer_config:\n  $KEY:\n", "may be incomplete");
    expect_rejected("proposer_config:\n", "is empty");
    expect_rejected(R"({"default_config": {)", "invalid JSON");
    expect_rejected(R"({"error": "x"})", "neither proposer_config nor default_config");
    for (const char* text : {"", " \n# one\r\n\n  # two", "proposer_config:\n  $KEY:\n    fee_recipient:\n", "[keys.$KEY]\n"}) {
        EXPECT_THAT(parse_followed_settings(expand(text), "file", [] { return true; }).error().message,
                    ::testing::HasSubstr("file is empty"));
    }
    for (const char* text : {"# one\n[keys]", "[keys.$KEY]\nenabled = false\n", "proposer_config: {}"}) {
        EXPECT_TRUE(parse_followed_settings(expand(text), "file", [] { return true; })) << text;
    }
}

TEST_F(SettingsSourceTest, AnUnusedFeeRecipientOrPublicKeyAnywhereIsRejected) {
    const std::string defaults = "default_config: {fee_recipient: &own $OWN}\n";
    for (const char* text :
         {"proposer_config: {$KEY: {builder: {enabled: true, fee_recipient: $POOL}}}",
          "proposer_config: {$KEY: {address: $POOL}}", "proposer_config: {$KEY: {builder: {fee_recipient: *own}}}",
          "proposer_config: {$KEY: {builder: {feeRecipient: '0x1'}}}",
          "proposer_config: {$KEY: {builder: {builders: [{fee_recipient: $POOL}]}}}", "fee_recipient: $OWN",
          "unused: {fee_recipient: $POOL}", "a: {b: [$POOL]}"}) {
        expect_rejected(defaults + text, "this fee recipient has no effect");
    }
    EXPECT_THAT(parsed(defaults + "unused: &a {fee_recipient: $POOL}").warnings,
                ::testing::Contains(::testing::HasSubstr("line 2: no key uses")));
    for (const char* text : {"default_config: {$KEY: {gas_limit: 1}}", "proposer_config: {$KEY: {$KEY: {gas_limit: 1}}}",
                             "default_config: {pubkey: $KEY}", "default_config: {}\na: {b: {$KEY: {gas_limit: 1}}}",
                             R"({"default_config": {}, "keys": [$KEY]})"}) {
        expect_rejected(text, "this public key has no effect");
    }
    expect_rejected(defaults + "---\nproposer_config: {$KEY: {fee_recipient: $POOL}}", "several YAML documents");
    EXPECT_EQ(parsed("pool: &pool $POOL\nk: &k $KEY\nproposer_config: {*k : {fee_recipient: *pool}}").by_key.at(kValidator),
              ProposerChoice{kPool});
    EXPECT_THAT(parsed("default_config: {builder: {registration_overrides: {public_key: $KEY}}}").warnings,
                ::testing::ElementsAre(::testing::HasSubstr("builder.registration_overrides")));
}

TEST_F(SettingsSourceTest, HugeTreesAreRejectedBeforeTheyAreBuilt) {
    const auto repeated = [](const std::string& text, std::size_t count) {
        std::string all;
        for (std::size_t i = 0; i < count; ++i) all += text;
        return all;
    };
    expect_rejected("a = [" + std::string(1'000'001, ','), "too many values");
    expect_rejected(repeated("[[a]]\n", 500'001), "too many values");
    expect_rejected(R"({"default_config": {}, "a": [)" + repeated("0,", 1'500'000) + "0]}", "too many values");
    std::string nested = "default_config: {}\nv0: &v0 [x]\n";
    for (int i = 1; i < 9; ++i) {
        nested += "v" + std::to_string(i) + ": &v" + std::to_string(i) + " [" +
                  repeated("*v" + std::to_string(i - 1) + ",", 10) + "]\n";
    }
    expect_rejected(nested, "too many values");
    expect_rejected("default_config: {}\na: &a " + std::string(1'000'000, 'x') + "\nb: [" + repeated("*a,", 5000) + "]",
                    "too much text");
    expect_rejected("default_config: &a {b: *a}", "no complete anchor");
    EXPECT_THAT(parse_json("[" + repeated("0,", 2'000'000) + "0]").error().message, ::testing::HasSubstr("more than"));
}

TEST_F(SettingsSourceTest, AllSettingsOf100000KeysAreWithinTheLimits) {
    constexpr std::size_t kCount = 100'000;
    std::string json = R"({"proposer_config": {)";
    std::string toml;
    const std::string pool = to_hex(kPool);
    PublicKey key;
    for (std::size_t i = 0; i < kCount; ++i) {
        for (std::size_t byte = 0; byte < 3; ++byte) key.bytes.at(byte) = static_cast<std::uint8_t>(i >> (8 * byte));
        json +=
            (i == 0 ? "\"" : ",\"") + to_hex(key) + R"(": {"fee_recipient": ")" + pool +
            R"(", "graffiti": "g", "builder": {"enabled": true, "gas_limit": "1", "boost_factor": 1, "selection": "default"}})";
        toml += "[keys.\"" + to_hex(key) + "\"]\nfee_recipient = \"" + pool +
                "\"\ngas_limit = 1\ngraffiti = \"g\"\nbuilder = true\nbuilder_boost_factor = 1\nenabled = true\n";
    }
    EXPECT_EQ(parse_followed_settings(json + "}}", "file", [] { return true; }).value().by_key.size(), kCount);
    EXPECT_FALSE(find_excess_toml_value(toml));
}

TEST_F(SettingsSourceTest, PrysmVersion2) {
    const std::string defaults =
        "{gas_limit: 50, builder: {builder_boost_factor: 70, min_bid: 1, builders: [{url: 'https://b.example', min_bid: "
        "'2'}]}}";
    signing::BuilderSettings config{.min_bid = 1, .builders = std::vector{builder_at("https://b.example").value()}};
    config.builders->front().min_bid = 2;
    EXPECT_EQ(resolved("{fee_recipient: $POOL}", defaults), (ProposerChoice{kPool, 50, {}, true, 70, config}));
    config.builders->clear();
    EXPECT_EQ(resolved("{gas_limit: 45, builder: {builders: []}}", defaults), (ProposerChoice{{}, 45, {}, false, 70, config}));
    EXPECT_THAT(parsed("default_config: " + defaults).warnings, ::testing::IsEmpty());
}

TEST_F(SettingsSourceTest, EveryFormOfJsonIsAccepted) {
    const auto graffiti_of = [](const std::string& value) {
        return parse_followed_settings("\t{\"default_config\"\n:\t{\"graffiti\": \"" + value + "\"}}\t", "file",
                                       [] { return true; })
            .value()
            .defaults.graffiti;
    };
    EXPECT_EQ(graffiti_of(R"(\ud83d\ude80 \/ \"\\ud83d)"), parse_graffiti("\U0001F680 / \"\\ud83d").value());
    EXPECT_EQ(graffiti_of("a\u2028 b\xc2\x85\x7f"), parse_graffiti("a\u2028 b\xc2\x85\x7f").value());
    expect_rejected("{\"default_config\"\n: {\n\"graffiti\": \"\\ud83d\"}}", "line 3: invalid JSON");
}

TEST_F(SettingsSourceTest, QuotedNamesAndTheSwitchesOfYaml11AreAccepted) {
    EXPECT_EQ(parsed("\"default_config\" :\n  builder: {enabled: yes}").defaults.builder, true);
    EXPECT_EQ(parsed("  'default_config':\n    builder: {enabled: Off}").defaults.builder, false);
    expect_rejected("default_config: {builder: {enabled: y3s}}", "expected true or false");
}

TEST_F(SettingsSourceTest, EachSettingIsAppliedOrNamed) {
    const ProposerFile file = parsed("default_config: {strict_fee_recipient_check: true, grafitti: x, builder: {relays: [a]}}");
    EXPECT_EQ(file.defaults.strict_fee_recipient, true);
    EXPECT_THAT(file.warnings, ::testing::ElementsAre(::testing::EndsWith(": ignored builder.relays; grafitti")));
    EXPECT_EQ(parsed("[keys.$KEY]\nstrict_fee_recipient_check = false").by_key.at(kValidator).strict_fee_recipient, false);
}

TEST_F(SettingsSourceTest, AnInvalidBuilderListIsIgnoredWithAWarning) {
    const ProposerFile file = parsed("default_config: {builder: {min_bid: 1, builders: [{url: x}]}}");
    EXPECT_EQ(file.defaults.builder_config, signing::BuilderSettings{.min_bid = 1});
    EXPECT_THAT(file.warnings, ::testing::ElementsAre(::testing::HasSubstr("ignored builder.builders 1: url: ")));
}

TEST_F(SettingsSourceTest, AGasLimitOfZeroMeansTheDefault) {
    EXPECT_EQ(resolved("{builder: {gas_limit: 0}}", "{builder: {gas_limit: 45}}").gas_limit, 45U);
    EXPECT_EQ(resolved("{gas_limit: 0}", "{builder: {gas_limit: '0'}}").gas_limit, std::nullopt);
}

TEST_F(SettingsSourceTest, LodestarSelectionAndBoostFactorAreInheritedSeparately) {
    const auto factor = [](const std::string& own, const std::string& general) {
        return resolved("{builder: {" + own + "}}", "{builder: {" + general + "}}").builder_boost_factor;
    };
    EXPECT_EQ(factor("selection: maxprofit", "selection: executionalways"), 100U);
    EXPECT_EQ(factor("selection: maxprofit", "selection: executionalways, boost_factor: 80"), 80U);
    EXPECT_EQ(factor("selection: default", "selection: builderonly"), 90U);
    EXPECT_EQ(factor("boost_factor: 50", "selection: executionalways"), 0U);
    EXPECT_EQ(factor("boost_factor: 50", "selection: maxprofit"), 50U);
    EXPECT_EQ(factor("", "selection: builderalways"), signing::kBuilderAlways);
    expect_rejected("default_config: {builder: {selection: never}}", "unknown value 'never'");
}

TEST_F(SettingsSourceTest, ChangedFeeRecipientsAreCountedByAddress) {
    EXPECT_EQ(describe_fee_recipient_changes({kPool}, {kPool}), "no fee recipient changed");
    EXPECT_EQ(describe_fee_recipient_changes({kPool, kPool, kPool, kOwn}, {kOwn, kOwn, std::nullopt, kOwn}),
              "new fee recipients: the beacon nodes' default for 1 key, " + to_hex(kOwn) + " for 2 keys");
}

TEST_F(SettingsSourceTest, PrysmsSpellingsInAListOfBuilders) {
    const std::string key = std::string(64, '/');  // 48 bytes of 0xff in base64
    const std::string entry = "{url: 'https://b.example', auth_data: 'EjQ=', pubkeys: ['" + key + "']}";
    const ProposerFile file =
        parsed("default_config: {builder: {builders: [" + entry + ", " + entry + ", {url: 'https://c.example'}]}}");
    PublicKey builder_key;
    builder_key.bytes.fill(0xff);
    const std::vector<ExternalBuilder> expected{{"https://b.example", {0x12, 0x34}, {builder_key}},
                                                builder_at("https://c.example").value()};
    EXPECT_EQ(file.defaults.builder_config, (signing::BuilderSettings{.builders = expected}));
    EXPECT_THAT(file.warnings, ::testing::ElementsAre(::testing::HasSubstr("a repeated entry")));
}

}  // namespace
}  // namespace holdfast::duties
