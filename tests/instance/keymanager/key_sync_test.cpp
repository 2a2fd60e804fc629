// Goal: keystores reach only the paired instance, also through a replacement, and of two changes the later wins.
// Method: managers on the virtual clock.
#include "instance/keymanager/key_sync.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>

#include "instance/keymanager/pairing_secret.hpp"
#include "instance/keymanager/pending_message.hpp"
#include "shared/base/file.hpp"
#include "shared/duties/registry/received_source.hpp"
#include "tests/instance/keymanager/managed_instance.hpp"

namespace holdfast::keymanager {
namespace {

class SyncedInstance : public ManagedInstance {
public:
    SyncedInstance(TestEnvironment& env, const std::string& name, const std::string& folder,
                   PairingSecret secret = {"from setup", true})
        : ManagedInstance{env, name, folder}, environment_{env}, secret_{std::move(secret)} {
        start();
    }
    void start() {
        restart();
        sync = std::make_unique<KeySync>(*manager, secret_);
        EXPECT_TRUE(environment_.run(sync->begin()));
    }
    [[nodiscard]] std::string pairing_key() const { return PairingKey::load(manager->files().folder()).value().public_key(); }
    void approve(const SyncedInstance& other) const {
        EXPECT_TRUE(approve_pairing_key(manager->files().folder(), other.pairing_key()));
    }

    std::unique_ptr<KeySync> sync;

private:
    TestEnvironment& environment_;
    PairingSecret secret_;
};

struct KeySyncTest : ::testing::Test {
    static constexpr Address kEarlier{{0x22}};
    static constexpr Address kLater{{0x33}};

    protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    TestEnvironment env;
    SyncedInstance primary{env, "primary", directory / "primary"};
    SyncedInstance secondary{env, "secondary", directory / "secondary"};
    std::string traffic;

    // Exchanges messages for as long as the secondary would without a pause.
    Result<void> synchronise(SyncedInstance& server, SyncedInstance& client, bool has_token = false) {
        for (int round = 0; round < 10; ++round) {
            HOLDFAST_TRY(const std::string request, env.run(client.sync->write_request()));
            HOLDFAST_TRY(const std::string response, env.run(server.sync->respond(request, has_token)));
            traffic += request + response;
            HOLDFAST_TRY(const bool again, env.run(client.sync->read_response(response, has_token)));
            if (!again) return success();
        }
        return failure(ErrorCode::kInternal, "the exchange does not end");
    }
    Result<void> synchronise() { return synchronise(primary, secondary); }

    // As 0.2.0+5114cf6 sends it: the message without an envelope.
    Result<std::string> send_unencrypted(ManagedInstance& sender) {
        return env.run(primary.sync->respond(env.run(sender.manager->write_sync_message("primary")).value(), false));
    }

    void set(ManagedInstance& instance, Setting setting, const signing::KeySettings& choice) {
        env.time.advance(std::chrono::seconds{1});
        EXPECT_TRUE(env.run(instance.manager->set_setting(key_of(0), setting, choice)));
    }
    void expect_on_both(const signing::KeySettings& choice) {
        ASSERT_TRUE(synchronise());
        EXPECT_EQ(primary.manager->key_registry().choice(key_of(0)), choice);
        EXPECT_EQ(secondary.manager->key_registry().choice(key_of(0)), choice);
    }
};

TEST_F(KeySyncTest, AlarmsTravelEncrypted_AndTheLaterChangeOfEachWins) {
    ASSERT_TRUE(env.run(primary.manager->set_alarms(
        {{kNotifyOption, AlarmValue{"https://a.example/secret"}}, {kPingUrlOption, AlarmValue{"https://b.example/secret"}}})));
    env.time.advance(std::chrono::seconds{1});
    ASSERT_TRUE(env.run(secondary.manager->set_alarms({{kNotifyOption, AlarmValue{}}})));
    primary.start();
    ASSERT_TRUE(synchronise());
    const AlarmValues expected{{kNotifyOption, {}}, {kPingUrlOption, {"https://b.example/secret"}}};
    EXPECT_EQ(primary.manager->files().load_alarms().values(), expected);
    EXPECT_EQ(secondary.manager->files().load_alarms().values(), expected);
    EXPECT_THAT(traffic, ::testing::Not(::testing::HasSubstr("secret")));
}

TEST_F(KeySyncTest, ASourceAppliesWhereTheOptionIsMissing_UntilItsInstanceRemovesIt) {
    const auto received = [](const SyncedInstance& instance) {
        const SourceRow* row = instance.manager->key_registry().received_source(kFeeRecipientSource);
        return row == nullptr ? std::string{"none"} : *row->text;
    };
    ASSERT_TRUE(synchronise());
    // The second version has an earlier modification time, as after a restore.
    for (const auto& [text, date] : {std::pair{"first", env.clock.now()}, std::pair{"second", WallTime{}}}) {
        const SourceVersion version = make_source_version(text, date);
        primary.manager->follow_source(kFeeRecipientSource, &version);
        ASSERT_TRUE(synchronise());
        EXPECT_EQ(received(secondary), text);
        EXPECT_EQ(received(primary), "none");
    }
    secondary.start();
    secondary.manager->follow_source(kFeeRecipientSource, nullptr);
    EXPECT_EQ(received(secondary), "second");
    primary.start();
    primary.manager->follow_source(kFeeRecipientSource, nullptr);
    ASSERT_TRUE(synchronise());
    EXPECT_EQ(received(secondary), "none");
}

TEST(SetupCopy, IsDroppedOnlyIfItIsUneditedAndTheOtherInstanceFollowsTheOriginal) {
    using enum OwnSource::Role;
    const auto role = [](const char* text, int modified, bool edited, const SourceRow* other) {
        SourceVersion copy = make_source_version(text, WallTime{std::chrono::seconds{modified}});
        copy.is_setup_copy = true;
        copy.edited_after_setup = edited;
        return classify_source(nullptr, copy, other).role;
    };
    const SourceRow original{.digest = make_source_version("new", {}).digest, .stamp = {2'000'000, "primary"}};
    EXPECT_EQ(role("old", 1, false, nullptr), kCopy);
    EXPECT_EQ(role("old", 1, false, &original), kDroppedCopy);
    EXPECT_EQ(role("new", 3, false, &original), kDroppedCopy);
    EXPECT_EQ(role("own", 3, false, &original), kOriginal);
    EXPECT_EQ(role("own", 1, true, &original), kOriginal);
}

TEST_F(KeySyncTest, ConfirmationsSurviveRestarts) {
    set(primary, Setting::kFeeRecipient, {kEarlier});
    for (int i = 0; i < 2; ++i) ASSERT_TRUE(synchronise());
    ASSERT_TRUE(env.run(primary.manager->set_setting(key_of(1), Setting::kFeeRecipient, {kLater})));
    primary.start();
    const KeyRegistry& registry = primary.manager->key_registry();
    EXPECT_THAT(registry.since(registry.progress().confirmed, "", SIZE_MAX).choices,
                ::testing::ElementsAre(::testing::Key(key_of(1))));
}

TEST_F(KeySyncTest, APendingMessageHasNoUrl_AndDisabledKeysAndFeeRecipientsComeFirst) {
    KeyRegistry registry{"primary"};
    signing::KeySettings settings{kLater, 1};
    settings.builder_config.emplace().builders = {signing::builder_at("https://builder.test").value()};
    registry.choose(key_of(0), Setting::kGasLimit, settings, {});
    registry.choose(key_of(1), Setting::kFeeRecipient, settings, {});
    registry.publish(kDisabledKeysSource, make_source_version("keys", {}));
    const PendingMessage small = parse_pending(render_pending(registry.since(0, "", SIZE_MAX), 500).json).value();
    EXPECT_FALSE(small.complete);
    EXPECT_EQ(small.changes.sources.size(), 1U);
    EXPECT_THAT(small.changes.choices, ::testing::ElementsAre(::testing::Key(key_of(1))));
    EXPECT_TRUE(render_pending(registry.since(0, "", SIZE_MAX)).complete);

    registry.choose(key_of(1), Setting::kBuilderConfig, settings, {});
    const PendingText text = render_pending(registry.since(0, "", SIZE_MAX));
    EXPECT_FALSE(text.complete);
    EXPECT_THAT(text.json, ::testing::Not(::testing::HasSubstr("builder.test")));
    secondary.manager->merge_pending("primary", parse_pending(text.json).value().changes);
    EXPECT_EQ(secondary.manager->key_registry().choice(key_of(1)), signing::KeySettings{kLater});
    secondary.manager->merge_pending("primary", registry.since(0, "", SIZE_MAX));
    EXPECT_EQ(secondary.manager->key_registry().choice(key_of(1)), registry.choice(key_of(1))) << "the whole row completes it";
    EXPECT_FALSE(secondary.manager->has_partner());
}

// The primary follows a file, and the secondary reads it from the protectors. All versions have the same modification time.
struct PendingFile : ::testing::Test {
    KeyRegistry sender{"primary"};
    KeyRegistry recipient{"secondary"};

    void edit(const std::string& text) { sender.publish(kProposerSettingsSource, make_source_version(text, {})); }
    [[nodiscard]] const SourceRow& original() const { return *sender.find_source(kProposerSettingsSource, "primary"); }
    [[nodiscard]] duties::ProposerFile received() const {
        return duties::parse_received(*recipient.received_source(kProposerSettingsSource)).value();
    }
    // Returns whether the recipient has all changes.
    bool pass_through_protectors() {
        const std::string json = render_pending(sender.since(0, "", SIZE_MAX)).json;
        EXPECT_THAT(json, ::testing::Not(::testing::ContainsRegex("http|\\.test|0xabcdef")));
        const SourceRow* known = recipient.find_source(kProposerSettingsSource, "primary");
        const PendingMessage message = parse_pending(json, known == nullptr ? std::nullopt : std::optional{*known}).value();
        for (const SourceRow& row : message.changes.sources) recipient.merge(row, "primary");
        return message.complete;
    }
    void expect_all_settings() const {
        const duties::ProposerFile wanted = duties::parse_received(original()).value();
        EXPECT_EQ(received().by_key, wanted.by_key);
        EXPECT_EQ(received().defaults, wanted.defaults);
        EXPECT_EQ(received().disabled, wanted.disabled);
        EXPECT_EQ(received().builders, wanted.builders);
    }
    // `file` renders a version with this fee recipient for the first key, and this URL for its builders.
    void check_format(std::string (*file)(const Address&, const std::string&)) {
        edit(file(Address{{1}}, "https://first.test"));
        EXPECT_FALSE(pass_through_protectors()) << "it has no builders yet";
        EXPECT_EQ(received().by_key.at(key_of(0)).fee_recipient, Address{{1}});
        EXPECT_TRUE(recipient.merge(original(), "primary")) << "key sync replaces it";

        edit(file(Address{{2}}, "https://first.test"));
        EXPECT_TRUE(pass_through_protectors());
        expect_all_settings();
        const duties::ProposerFile before = received();

        edit(file(Address{{3}}, "https://second.test"));
        for (int i = 0; i < 2; ++i) EXPECT_FALSE(pass_through_protectors()) << "also after a restart";
        EXPECT_EQ(received().by_key.at(key_of(0)).fee_recipient, Address{{3}});
        EXPECT_EQ(received().by_key.at(key_of(0)).builder_config, before.by_key.at(key_of(0)).builder_config);
        EXPECT_TRUE(recipient.merge(original(), "primary"));
        EXPECT_TRUE(pass_through_protectors()) << "an old message undoes nothing";
        expect_all_settings();
    }
};

TEST_F(PendingFile, InTomlArrivesWithoutUrls) {
    check_format([](const Address& address, const std::string& url) {
        return fmt::format(R"([keys."{0}"]
fee_recipient = "{2}"
gas_limit = 7
graffiti = "a \"b\""
builder_boost_factor = "always"
builder_config = {{min_bid = 5, builders = [{{url = "{3}/own"}}]}}
[keys."{1}"]
enabled = false
[[builders]]
url = "{3}"
auth_data = "0xabcdef"
builder_pubkeys = ["{1}"]
min_bid = 9
)",
                           to_hex(key_of(0)), to_hex(key_of(1)), to_hex(address), url);
    });
}

TEST_F(PendingFile, AsAProposerConfigurationArrivesWithoutUrls) {
    check_format([](const Address& address, const std::string& url) {
        return fmt::format(R"(proposer_config:
  "{0}":
    fee_recipient: "{2}"
    graffiti: "a: b"
    strict_fee_recipient_check: true
    builder: {{gas_limit: 7, min_bid: 5, selection: builderalways, builders: [{{url: "{3}/own"}}]}}
  "{1}":
    builder: {{builders: []}}
default_config:
  fee_recipient: "{2}"
  builder: {{builders: [{{url: "{3}", auth_data: "0xabcdef"}}]}}
)",
                           to_hex(key_of(0)), to_hex(key_of(1)), to_hex(address), url);
    });
}

TEST_F(PendingFile, WithUrlsThatHaveNoEffectIsComplete) {
    edit(fmt::format(R"({{"default_config": {{"fee_recipient": "{}", "builder": {{"relays": ["https:\/\/relay.test"]}}}}}})",
                     to_hex(Address{{1}})));
    EXPECT_TRUE(render_pending(sender.since(0, "", SIZE_MAX)).complete);
    EXPECT_TRUE(pass_through_protectors());
    expect_all_settings();
    edit(fmt::format("# See https://wiki.test\n[keys.\"{}\"]\nenabled = false\n", to_hex(key_of(0))));
    EXPECT_TRUE(pass_through_protectors());
    expect_all_settings();
}

TEST(PairingKeys, AMessageOpensOnlyForItsPurpose) {
    const PairingKey sender = PairingKey::generate();
    const PairingKey recipient = PairingKey::generate();
    const std::string sealed = sender.encrypt(recipient.public_key(), "text", SealPurpose::kPendingChanges).value();
    EXPECT_TRUE(recipient.decrypt(sender.public_key(), sealed, SealPurpose::kPendingChanges));
    EXPECT_FALSE(recipient.decrypt(sender.public_key(), sealed, SealPurpose::kKeySync));
}

TEST_F(KeySyncTest, WhileNothingCanBeSaved_SettingsAndDeletionsTakeEffectButAreNotConfirmed) {
    const auto send = [this](ManagedInstance& from, ManagedInstance& to) {
        const std::string name = to.manager->dependencies().instance;
        return env.run(to.manager->read_sync_message(env.run(from.manager->write_sync_message(name)).value()));
    };
    secondary.import({sealed(0), sealed(1)});
    ASSERT_TRUE(send(secondary, primary));
    ASSERT_TRUE(send(primary, secondary));
    std::optional<Address> paid;
    bool stopped = false;
    primary.on_settings = [&] { paid = primary.manager->key_registry().choice(key_of(0)).fee_recipient; };
    primary.on_keys = [&] { stopped = !primary.signs(key_of(1)); };
    std::filesystem::rename(directory / "primary", directory / "away");
    ASSERT_TRUE(write_private_file(directory / "primary", "not a folder"));
    set(secondary, Setting::kFeeRecipient, {kLater});
    secondary.remove(key_of(1));
    secondary.import({sealed(2)});

    EXPECT_FALSE(send(secondary, primary));
    EXPECT_EQ(paid, kLater);
    EXPECT_TRUE(stopped);
    EXPECT_FALSE(primary.signs(key_of(2)));

    std::filesystem::remove(directory / "primary");
    std::filesystem::rename(directory / "away", directory / "primary");
    EXPECT_TRUE(send(secondary, primary));
    primary.start();
    EXPECT_EQ(primary.manager->key_registry().choice(key_of(0)).fee_recipient, kLater);
    EXPECT_FALSE(primary.signs(key_of(1)));
    EXPECT_TRUE(primary.signs(key_of(2)));
}

TEST_F(KeySyncTest, TheTagIsConstantUntilTheOtherInstanceNeedsAMessage) {
    const auto settled_tag = [this] {
        for (int i = 0; i < 3; ++i) EXPECT_TRUE(synchronise());
        return primary.manager->sync_tag();
    };
    EXPECT_EQ(primary.manager->sync_tag(), "");
    const std::string idle = settled_tag();
    EXPECT_NE(idle, "");
    EXPECT_EQ(settled_tag(), idle);
    primary.manager->share_fees({"digest", 1});
    EXPECT_NE(primary.manager->sync_tag(), idle);
    primary.import({sealed(0)});
    EXPECT_EQ(primary.manager->sync_tag(), "") << "until the change is confirmed";
    const std::string before_restart = settled_tag();
    secondary.start();
    EXPECT_THAT(settled_tag(), ::testing::Not(::testing::AnyOf("", before_restart)));
}

TEST_F(KeySyncTest, AReleaseBefore050_GetsAndChangesNothing_UntilItIsUpgraded) {
    ASSERT_TRUE(synchronise());
    primary.import({sealed(0)});
    secondary.import({sealed(1)});
    // As 0.4.0 sends it: encrypted, but without the alarm settings.
    std::string message = env.run(secondary.manager->write_sync_message("primary")).value();
    const std::string_view field = R"(,"alarms":{})";
    message.erase(message.find(field), field.size());
    const std::string encrypted =
        PairingKey::load(secondary.manager->files().folder()).value().encrypt(primary.pairing_key(), message).value();
    const std::string request = R"({"from":"secondary","pairing_key":")" + secondary.pairing_key() + R"(","to":")" +
                                primary.pairing_key() + R"(","encrypted":")" + encrypted + R"("})";
    const std::string refusal =
        "secondary runs a release of Holdfast before 0.5.0, which this release refuses: upgrade it to 0.5.0 first";
    EXPECT_EQ(env.run(primary.sync->respond(request, false)).error().message, refusal);
    EXPECT_EQ(send_unencrypted(secondary).error().message, refusal);
    EXPECT_EQ(primary.sync->refusal(), refusal);
    EXPECT_FALSE(primary.signs(key_of(1)));
    ASSERT_TRUE(synchronise());
    EXPECT_TRUE(primary.signs(key_of(1)));
}

TEST_F(KeySyncTest, KeystoresTravelEncrypted_InBothDirections) {
    primary.import({sealed(0)});
    secondary.import({sealed(1)});
    ASSERT_TRUE(synchronise());
    EXPECT_TRUE(secondary.signs(key_of(0)));
    EXPECT_TRUE(primary.signs(key_of(1)));
    EXPECT_THAT(traffic, ::testing::Not(::testing::HasSubstr("password")));
}

TEST_F(KeySyncTest, DeletingARemoteKey_StopsButKeepsTheOtherInstancesKeystore) {
    secondary.import({sealed(0)});
    env.time.advance(std::chrono::seconds{1});
    EXPECT_EQ(env.run(primary.manager->import_remote({{to_hex(key_of(0)), "http://127.0.0.1:9000"}})).size(), 1U);
    primary.remove(key_of(0), true);
    ASSERT_TRUE(synchronise());
    secondary.start();
    EXPECT_FALSE(secondary.signs(key_of(0)));
    EXPECT_TRUE(secondary.manager->files().read(key_of(0)));
}

TEST_F(KeySyncTest, ACertificateAlone_GetsAndChangesNothing_AlsoAfterARestart) {
    primary.import({sealed(0)});
    ASSERT_TRUE(synchronise());
    primary.start();
    for (const std::string name : {"secondary", "other"}) {
        SyncedInstance stranger{env, name, directory / ("stranger-" + name)};
        set(stranger, Setting::kFeeRecipient, {kLater});
        EXPECT_EQ(send_unencrypted(stranger).error().code, ErrorCode::kRefused);
        EXPECT_EQ(synchronise(primary, stranger).error().code, ErrorCode::kRefused);
        // The partner's public key is no secret.
        std::string claim = env.run(stranger.manager->write_sync_message("")).value();
        claim.insert(1, R"("pairing_key":")" + secondary.pairing_key() + R"(",)");
        EXPECT_THAT(env.run(primary.sync->respond(claim, false)).value(), ::testing::Not(::testing::HasSubstr("encrypted")));
        EXPECT_FALSE(stranger.signs(key_of(0)));
    }
    EXPECT_THAT(primary.sync->refusal(), ::testing::HasSubstr("is not paired with other"));
    expect_on_both({});
    env.time.advance(std::chrono::minutes{3});
    EXPECT_EQ(primary.sync->refusal(), "");
}

TEST_F(KeySyncTest, AlteredReflectedOrForeignMessagesAreRejected) {
    const PairingKey one = PairingKey::generate();
    const PairingKey other = PairingKey::generate();
    std::string encrypted = one.encrypt(other.public_key(), "text").value();
    EXPECT_EQ(other.decrypt(one.public_key(), encrypted).value(), "text");
    EXPECT_FALSE(one.decrypt(other.public_key(), encrypted));
    EXPECT_FALSE(PairingKey::generate().decrypt(one.public_key(), encrypted));
    EXPECT_FALSE(other.decrypt(PairingKey::generate().public_key(), encrypted));
    EXPECT_FALSE(other.decrypt(one.public_key(), ""));
    encrypted[45] = encrypted[45] == 'A' ? 'B' : 'A';
    EXPECT_FALSE(other.decrypt(one.public_key(), encrypted));
}

TEST_F(KeySyncTest, AFirstContactPairsOnlyOnceEachInstanceHasApprovedTheOther) {
    SyncedInstance server{env, "primary", directory / "server", {}};
    SyncedInstance client{env, "secondary", directory / "client", {}};
    server.import({sealed(0)});
    client.import({sealed(1)});
    EXPECT_EQ(synchronise(server, client).error().code, ErrorCode::kRefused);
    EXPECT_THAT(server.sync->refusal(), ::testing::HasSubstr("holdfast keys pair"));
    server.approve(client);
    EXPECT_EQ(synchronise(server, client).error().code, ErrorCode::kRefused) << "any certificate can respond at that address";
    EXPECT_FALSE(server.signs(key_of(1)) || client.signs(key_of(0)));
    client.approve(server);
    ASSERT_TRUE(synchronise(server, client));
    EXPECT_TRUE(server.signs(key_of(1)) && client.signs(key_of(0)));
}

TEST_F(KeySyncTest, AReplacedSecondaryPairsAfterApproval_WhichRevokesTheOldKey) {
    secondary.import({sealed(0)});
    ASSERT_TRUE(synchronise());
    SyncedInstance replacement{env, "secondary", directory / "replacement"};
    replacement.start();  // its run must differ from the first secondary's
    EXPECT_FALSE(synchronise(primary, replacement));
    primary.approve(replacement);
    ASSERT_TRUE(synchronise(primary, replacement));
    EXPECT_TRUE(replacement.signs(key_of(0)));
    EXPECT_EQ(primary.sync->refusal(), "");
    EXPECT_FALSE(synchronise());
}

TEST_F(KeySyncTest, AReplacedPrimaryGetsEverything_FromASecondaryThatKeptRunning) {
    primary.import({sealed(0)});
    ASSERT_TRUE(synchronise());
    SyncedInstance replacement{env, "primary", directory / "replacement"};
    replacement.start();  // its run must differ from the first primary's
    EXPECT_FALSE(synchronise(replacement, secondary));
    EXPECT_FALSE(replacement.signs(key_of(0)));
    secondary.approve(replacement);
    ASSERT_TRUE(synchronise(replacement, secondary));
    EXPECT_TRUE(replacement.signs(key_of(0)));
}

TEST_F(KeySyncTest, TheTokenReplacesTheApproval) {
    ASSERT_TRUE(synchronise());
    SyncedInstance replacement{env, "secondary", directory / "replacement"};
    EXPECT_TRUE(synchronise(primary, replacement, true));
}

TEST_F(KeySyncTest, TheLaterChangeWins_AtEitherInstance) {
    for (int i = 0; i < 3; ++i) set(secondary, Setting::kFeeRecipient, {kEarlier});
    set(primary, Setting::kFeeRecipient, {kLater});
    primary.start();
    expect_on_both({kLater});
    set(secondary, Setting::kFeeRecipient, {kEarlier});
    set(primary, Setting::kFeeRecipient, {kLater});  // the value that it already has
    expect_on_both({kLater});
    set(primary, Setting::kFeeRecipient, {kEarlier});
    set(secondary, Setting::kFeeRecipient, {});
    expect_on_both({});
}

TEST_F(KeySyncTest, ChangesOfDifferentSettingsBothApply) {
    set(secondary, Setting::kFeeRecipient, {kLater});
    set(primary, Setting::kGasLimit, {.gas_limit = 7});
    secondary.start();
    expect_on_both({kLater, 7});
}

TEST(PairingSecret, AProofCountsOnlyForItsSecretNameAndKey) {
    const Contact sender{"secondary", "0x02aa"};
    const std::string proof = pairing_proof("secret", sender);
    EXPECT_TRUE(is_valid_pairing_proof("secret", sender, proof));
    EXPECT_FALSE(is_valid_pairing_proof("other", sender, proof));
    EXPECT_FALSE(is_valid_pairing_proof("secret", {"secondary", "0x02bb"}, proof));
    EXPECT_FALSE(is_valid_pairing_proof("secret", {"primary", "0x02aa"}, proof));
    EXPECT_FALSE(is_valid_pairing_proof("secret", sender, ""));
    EXPECT_FALSE(is_valid_pairing_proof("", sender, ""));
}

TEST(PairingSecret, OfAFirstPairingReplacesNoPartner) {
    const PairingRecord paired{{{"primary", "0x02bb"}}};
    Contact primary{.name = "primary", .key = "0x02aa"};
    EXPECT_EQ(admit({}, primary, {}), Admission::kRefuse);
    primary.has_secret = true;
    EXPECT_EQ(admit({}, primary, {.secret_is_for_first_pairing = true}), Admission::kPair);
    EXPECT_EQ(admit(paired, primary, {.secret_is_for_first_pairing = true}), Admission::kRefuse);
    EXPECT_EQ(admit(paired, primary, {}), Admission::kPair);
}

TEST(KeyRegistryOrder, ARowOfAnOlderVersionKeepsTheBuilderConfig) {
    KeyRegistry registry{"new"};
    const signing::BuilderSettings config{.min_bid = 5};
    registry.choose(key_of(0), Setting::kBuilderConfig, {.builder_config = config}, {});
    EXPECT_TRUE(registry.merge(key_of(0), ChoiceRow{{.gas_limit = 7}, {100, "old"}}, "old"));
    EXPECT_EQ(KeyRegistry::parse(registry.render(), "").value().choice(key_of(0)),
              (signing::KeySettings{.gas_limit = 7, .builder_config = config}));
}

TEST(KeyRegistryOrder, LargeBuilderConfigsAreSentInSmallMessages_AndBoundedInTotal) {
    KeyRegistry registry{"new"};
    const signing::ExternalBuilder builder{std::string(2048, 'u'), std::vector<std::uint8_t>(4096), std::vector<PublicKey>(64)};
    const signing::KeySettings large{.builder_config = signing::BuilderSettings{.builders = std::vector(64, builder)}};
    std::uint8_t keys = 0;
    for (; keys < 100 && registry.has_room_for(PublicKey{{keys}}, large); ++keys) registry.choose(PublicKey{{keys}}, large);
    EXPECT_EQ(keys, 46) << "48 MiB hold that many configurations of 1.07 MB";
    EXPECT_TRUE(registry.has_room_for(PublicKey{{0}}, large)) << "it replaces the key's own";
    EXPECT_EQ(registry.since(0, "", 500).choices.size(), 1U);
    EXPECT_TRUE(registry.since(0, "", 500).more);
}

TEST(KeyRegistryOrder, AWrongClockCannotOutrankAChangeThatKnewIt_OrAffectOtherKeys) {
    const WallTime now{std::chrono::seconds{1'700'000'000}};
    KeyRegistry ahead{"ahead"};
    KeyRegistry right{"right"};
    const auto send = [](const KeyRegistry& from, KeyRegistry& to) { to.merge(KeyRegistry::parse(from.render(), "").value()); };
    ahead.choose(key_of(0), {.gas_limit = 1}, now + std::chrono::hours{1000});
    send(ahead, right);
    right.choose(key_of(0), {.gas_limit = 2}, now);
    ahead.choose(key_of(1), {.gas_limit = 1}, now);
    right.choose(key_of(1), {.gas_limit = 2}, now + std::chrono::seconds{1});
    send(right, ahead);
    EXPECT_EQ(ahead.choice(key_of(0)).gas_limit, 2U);
    EXPECT_EQ(ahead.choice(key_of(1)).gas_limit, 2U);
}

}  // namespace
}  // namespace holdfast::keymanager
