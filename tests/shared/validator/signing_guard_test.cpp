// Each condition of SigningGuard alone prevents a signature. The duties check most of them too, so tests of the whole engine
// would not notice that one is missing here.
#include "shared/validator/safety/signing_guard.hpp"

#include "tests/shared/protection/test_approvals.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

class SigningGuardTest : public SafetyFixture {
protected:
    using Keys = std::vector<PublicKey>;
    using Signing = Task<Result<std::vector<signing::SignedKey>>>;

    const PublicKey last{key_of(kKeys - 1)};
    const Keys all_but_last{keys(kKeys - 1)};
    testing::FakeDoor backend{keys()};
    ValidatorSet validators{keys()};
    duties::Gate gate;
    std::set<PublicKey> disabled;
    std::unique_ptr<EngineSafety> safety;
    SigningGuard guard{backend, {gate, quorum, [this](const PublicKey& key) { return !disabled.contains(key); }, safety}};

    void begin(bool doppelganger_detection = false) {
        EngineSafetyOptions options;
        options.doppelganger.enabled = doppelganger_detection;
        options.doppelganger.records = &quorum;
        const duties::DutyParts parts{io.get_executor(), clock, *nodes, slots, gate, guard, quorum, {}};
        const auto ignore_change = [] {};
        safety = std::make_unique<EngineSafety>(parts, quorum, validators, ignore_change, options, InclusionHooks{});
        safety->on_validators({{ValidatorIndex{kKeys - 1}, last, "active_ongoing"}});
        group.spawn("begin", safety->begin(clock.steady() + 1s));
        time.advance(1s);
        gate.open();
    }
    static Task<void> collect(Signing task, Keys& signers) {
        const auto result = co_await std::move(task);
        if (!result) {
            EXPECT_EQ(result.error().code, ErrorCode::kRefused);
            co_return;
        }
        for (const signing::SignedKey& one : result.value()) signers.push_back(one.key);
    }
    Keys signers_of(Signing task) {
        Keys signers;
        group.spawn("sign", collect(std::move(task), signers));
        time.advance(1ms);
        return signers;
    }
    // Discarding a signature afterwards is not enough: the backend must not be asked for it.
    Keys sign_slashable(Keys approved = keys()) {
        const Root root{{7}};
        backend.made.clear();
        Keys signers = signers_of(guard.sign_approved(protection::TestApprovals::make(root, std::move(approved))));
        EXPECT_EQ(backend.made.size(), signers.size());
        for (const auto& made : backend.made) EXPECT_EQ(made.second, root);
        return signers;
    }
    Keys sign(signing::MessageKind kind) { return signers_of(guard.sign({kind, {}, {}}, keys(), signing::Urgency::kAhead)); }
    Keys sign_preferences() { return sign(signing::MessageKind::kProposerPreferences); }
    Keys sign_randao() { return sign(signing::MessageKind::kRandaoReveal); }
    void expect_signers_of_every_message(const Keys& expected) {
        EXPECT_EQ(sign_slashable(), expected);
        EXPECT_EQ(sign_randao(), expected);
        EXPECT_EQ(sign_preferences(), expected);
    }
};

TEST_F(SigningGuardTest, SignsExactlyWhatIsApproved) {
    begin();
    EXPECT_EQ(sign_slashable(), keys());
    EXPECT_EQ(sign_slashable(all_but_last), all_but_last);
}

TEST_F(SigningGuardTest, SignsNothingBeforeTheSafetyChecksExist) {
    gate.open();
    expect_signers_of_every_message({});
}

TEST_F(SigningGuardTest, StandbySignsNothingSlashable) {
    begin();
    gate.close();
    EXPECT_EQ(sign_slashable(), Keys{});
    EXPECT_EQ(sign_randao(), keys());
}

TEST_F(SigningGuardTest, TakeoverSignsBeforeTheGateIsFullyOpen) {
    begin();
    gate.begin_opening();
    EXPECT_EQ(sign_slashable(), keys());
}

TEST_F(SigningGuardTest, FencedInstanceSignsNothingSlashable) {
    begin();
    quorum.fence = protection::Tenure{};
    EXPECT_EQ(sign_slashable(), Keys{});
}

TEST_F(SigningGuardTest, DisabledKeySignsNothingSlashable) {
    begin();
    disabled.insert(last);
    EXPECT_EQ(sign_slashable(), all_but_last);
}

TEST_F(SigningGuardTest, DoppelgangerWaitPermitsOnlyProposerPreferences) {
    begin(true);
    EXPECT_EQ(sign_slashable(), Keys{});
    EXPECT_EQ(sign_randao(), Keys{});
    EXPECT_EQ(sign_preferences(), keys());
}

TEST_F(SigningGuardTest, EvidenceOfASlashingStopsAllKeysBeforeAnyHalt) {
    begin();
    beacon::NodeEventAt report{};
    report.event = beacon::SlashingEvent{{ValidatorIndex{kKeys - 1}}};
    safety->on_event(report);
    expect_signers_of_every_message({});
    EXPECT_FALSE(safety->halts().halted(last));
}

TEST_F(SigningGuardTest, HaltStopsTheKey) {
    halt_at_protectors(protection::HaltReason::kManual, {last});
    begin();
    ASSERT_TRUE(safety->is_cleared(last));
    expect_signers_of_every_message(all_but_last);
}

}  // namespace
}  // namespace holdfast::validator
