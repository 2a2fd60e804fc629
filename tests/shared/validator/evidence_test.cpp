// When evidence is proof, and how it is stored and sent.
#include "shared/validator/safety/evidence_messages.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {
namespace {

class EvidenceTest : public ::testing::Test {
protected:
    using Status = Evidence::Status;

    boost::asio::io_context io;
    VirtualTime time{io, WallTime{1'800'000'000s}};
    VirtualClock clock{time};
    EvidenceBook book{12s, 8};
    EvidenceBook::Nodes nodes{{"a", "b"}, true, 1};
    const Claim event{Claim::Kind::kSlashingEvent, key_of(1), ValidatorIndex{1}, Slot{80}, FakeChain::root(1, 80)};
    const Claim state{Claim::Kind::kSlashedState, key_of(1), ValidatorIndex{1}, Slot{81}, FakeChain::root(1, 81)};

    void show(const Claim& claim, const std::string& node) {
        book.show(claim, node, false, clock.steady());
        book.set_head(claim, claim.slot, claim.block);
    }
    Status after(Duration elapsed) {
        time.advance(elapsed);
        book.settle(nodes, elapsed, clock.steady());
        return book.all().at({state.key, Root{}}).status;
    }
};

TEST_F(EvidenceTest, TheOnlyNodeIsBelievedAtOnce) {
    nodes = {{"a"}};
    show(event, "a");
    EXPECT_EQ(after(0s), Status::kProven);
}

TEST_F(EvidenceTest, UndeniedForTwoSlots_IsProofEvenIfWithdrawn) {
    show(state, "a");
    book.deny(state, "a");
    EXPECT_EQ(after(23s), Status::kPending);
    EXPECT_EQ(after(1s), Status::kProven);
}

TEST_F(EvidenceTest, Denied_IsProofOnlyThroughASecondNode) {
    show(state, "a");
    book.on_peer(state, {{"c", NodeReport::kDenies}});
    EXPECT_EQ(after(191s), Status::kDenied);
    show(state, "a");
    show(event, "a");
    EXPECT_EQ(after(1s), Status::kDismissed);
    show(state, "b");
    EXPECT_EQ(after(0s), Status::kProven);
}

TEST_F(EvidenceTest, AStateIsNewEvidenceAfterADeniedEvent) {
    show(event, "a");
    book.deny(event, "b");
    EXPECT_EQ(after(60s), Status::kDenied);
    show(state, "a");
    book.on_peer(event, {{"c", NodeReport::kDenies}});
    EXPECT_EQ(after(23s), Status::kPending);
    EXPECT_EQ(after(1s), Status::kProven);
}

TEST_F(EvidenceTest, ANodeThatMayBeSharedCountsOnce) {
    for (const std::string other : {"a", "local-a", "c"}) {
        book.forget_slashing(state.key);
        show(state, "a");
        book.deny(state, "b");
        book.on_peer(state, {{other, NodeReport::kShows}});
        EXPECT_EQ(after(30s), other == "c" ? Status::kProven : Status::kDenied) << other;
    }
}

TEST_F(EvidenceTest, ADenialIsKeptUntilTheReportIsWithdrawn) {
    show(state, "a");
    book.deny(state, "b");
    EXPECT_EQ(after(1h), Status::kDismissed);
    book.deny(state, "a");
    book.settle(nodes, {}, clock.steady());
    EXPECT_TRUE(book.all().empty());
}

TEST_F(EvidenceTest, ARestartKeepsTheDenialAndTheEndOfTheStop) {
    show(state, "a");
    book.on_peer(state, {{"c", NodeReport::kDenies}});
    after(100s);
    const auto stored = parse_evidence_file(render_evidence_file(book, clock), clock);
    ASSERT_TRUE(stored);
    book = EvidenceBook{12s, 8};
    book.restore(stored.value().at(0), clock.steady());
    EXPECT_EQ(after(91s), Status::kDenied);
    EXPECT_EQ(after(1s), Status::kDismissed);
}

TEST_F(EvidenceTest, MessagesAreReadWholeOrRejected) {
    const EvidenceMessage sent{2, {event}, {{state, {{"a", NodeReport::kDenies}}}}};
    const auto read = parse_evidence_message(render_evidence_message(sent));
    ASSERT_TRUE(read);
    EXPECT_TRUE(read.value().nodes == 2 && read.value().claims == sent.claims && read.value().reports == sent.reports);
    for (const char* text : {"", "[]", R"({"claims":[{}]})", R"({"reports":[{"kind":"other"}]})"}) {
        EXPECT_FALSE(parse_evidence_message(text)) << text;
    }
}

}  // namespace
}  // namespace holdfast::validator
