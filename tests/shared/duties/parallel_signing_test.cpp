// A slow signer does not delay other keys, and signatures that are ready together are returned together.
#include "shared/duties/parallel_signing.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/duties/performing.hpp"
#include "tests/shared/duties/committee_fixture.hpp"

namespace holdfast::duties {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

// Each key is its own backend, with a configurable delay.
class SlowSigner final : public signing::SigningDoor {
public:
    explicit SlowSigner(Clock& clock) : clock_{clock} {}
    std::map<PublicKey, Duration> delays;
    std::set<PublicKey> unavailable;

    [[nodiscard]] std::vector<PublicKey> keys() const override { return {}; }
    [[nodiscard]] std::vector<std::vector<PublicKey>> by_place(std::vector<PublicKey> keys) const override {
        std::vector<std::vector<PublicKey>> backends;
        for (const PublicKey& key : keys) backends.push_back({key});
        return backends;
    }
    Task<Result<std::vector<signing::SignedKey>>> sign_approved(signing::Approval /*approval*/) override {
        co_return failure(ErrorCode::kRefused, "nothing here can be slashed");
    }
    Task<Result<std::vector<signing::SignedKey>>> sign(signing::Message /*message*/, std::vector<PublicKey> keys,
                                                       signing::Urgency /*urgency*/) override {
        co_await sleep_for(clock_, delays[keys.front()]);
        if (unavailable.contains(keys.front())) co_return failure(ErrorCode::kUnavailable, "away");
        std::vector<signing::SignedKey> made;
        made.push_back({keys.front(), {}});
        co_return made;
    }

private:
    Clock& clock_;
};

Task<SignedBatch> sign_part(signing::SigningDoor& signer, std::vector<PublicKey> keys) {
    signing::Message message;
    SignedAll all = co_await sign_with_all(signer, std::move(message), keys, signing::Urgency::kAttestation);
    co_return SignedBatch{std::move(keys), std::move(all.made), std::move(all.why_not)};
}

struct ParallelSigningTest : ::testing::Test {
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    SlowSigner signer{clock};
    std::vector<std::vector<PublicKey>> parts;  // in order of arrival
    std::vector<std::string> errors;
    bool over{false};
    TaskGroup group{io.get_executor()};

    static Task<void> sign(ParallelSigningTest& test, std::vector<PublicKey> keys) {
        ParallelSigning backends{test.io.get_executor(), test.clock, test.signer, std::move(keys),
                                 [&test](std::vector<PublicKey> part) { return sign_part(test.signer, std::move(part)); }};
        for (;;) {
            const std::optional<SignedBatch> part = co_await backends.next();
            if (!part) break;
            std::vector<PublicKey> made;
            for (const signing::SignedKey& one : part->made) made.push_back(one.key);
            test.parts.push_back(made);
            test.errors.push_back(part->why_not);
        }
        test.over = true;
    }
};

TEST_F(ParallelSigningTest, SlowBackendsAreReturnedLater) {
    signer.delays = {{key_of(1), 20ms}, {key_of(2), 30ms}, {key_of(3), 900ms}};
    group.spawn("sign", sign(*this, {key_of(1), key_of(2), key_of(3)}));
    time.advance(100ms);
    EXPECT_THAT(parts, ElementsAre(UnorderedElementsAre(key_of(1), key_of(2))))
        << "signatures that are ready together are batched";
    EXPECT_FALSE(over);
    time.advance(1s);
    EXPECT_THAT(parts.back(), ElementsAre(key_of(3)));
    EXPECT_TRUE(over);
}

TEST_F(ParallelSigningTest, ADeadBackendDelaysTheOthersByAtMostTheirOwnSigningTime) {
    signer.delays = {{key_of(1), 8ms}, {key_of(2), 900ms}};
    group.spawn("sign", sign(*this, {key_of(1), key_of(2)}));
    time.advance(17ms);
    EXPECT_THAT(parts, ElementsAre(ElementsAre(key_of(1))));
    time.advance(1s);
    EXPECT_TRUE(over);
}

TEST_F(ParallelSigningTest, AnUnavailableBackendIsReported) {
    signer.unavailable = {key_of(2)};
    group.spawn("sign", sign(*this, {key_of(1), key_of(2)}));
    time.advance(1s);
    EXPECT_THAT(parts, ElementsAre(ElementsAre(key_of(1))));
    EXPECT_THAT(errors, ElementsAre("away"));
}

TEST_F(ParallelSigningTest, NoKeysGiveNoBatch) {
    group.spawn("sign", sign(*this, {}));
    time.advance(1ms);
    EXPECT_THAT(parts, IsEmpty());
    EXPECT_TRUE(over);
}

}  // namespace
}  // namespace holdfast::duties
