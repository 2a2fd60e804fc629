// Missing history through the protector's real API: after an import, a lift, a new key, an unconfirmed start or a rejoin,
// nothing that may have been signed meanwhile can be repeated or surrounded. The test begins in the first slot of epoch 100.
#include "shared/protection/bound.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "protector/recovery/bootstrap_rules.hpp"
#include "protector/recovery/membership_sync.hpp"
#include "protector/rejoining.hpp"
#include "shared/protection/admin/key_record.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/wire.hpp"
#include "tests/protector/node_fixture.hpp"

namespace holdfast::protector {
namespace {

using namespace protection;
using Start = StoreOptions::Start;

constexpr Duration kEpochTime = std::chrono::seconds{384};
constexpr Bound kFirstBound{Epoch{100}, Slot{3201}};

// Time passes only when the test says so.
class SteppedClock final : public Clock {
public:
    explicit SteppedClock(Clock& real) : real_{real}, wall_{real.now()}, steady_{real.steady()} {}
    void advance(Duration by) {
        wall_ += by;
        steady_ += by;
    }
    [[nodiscard]] WallTime now() const override { return wall_; }
    [[nodiscard]] SteadyTime steady() const override { return steady_; }
    // Pauses, such as the one between two exchanges of positions, take a moment of real time.
    AlarmId call_at(SteadyTime /*when*/, std::function<void()> action) override {
        return real_.call_at(real_.steady() + std::chrono::milliseconds{20}, std::move(action));
    }
    void cancel(AlarmId id) override { real_.cancel(id); }

private:
    Clock& real_;
    WallTime wall_;
    SteadyTime steady_;
};

struct BoundTest : NodesTest {
    SteppedClock time{clock};

    BoundTest() { nodes_clock = &time; }
    void TearDown() override {
        while (!nodes.empty()) stop(nodes.begin()->first);
    }

    void start_sole() {
        use_cluster(1, 1);
        start("p1", Start::kInit);
    }
    void join(const std::string& name, Start how, std::optional<RejoinPlan> plan = {}) {
        TestNode& node = start(name, how, std::move(plan));
        node.peers.start(node.background);
    }
    void start_three() {
        use_cluster(3, 2);
        for (const char* name : {"p1", "p2", "p3"}) join(name, Start::kInit);
        for (const char* name : {"p1", "p2", "p3"}) ASSERT_TRUE(becomes(name, "voting"));
        maintain();
    }
    bool becomes(const std::string& name, const std::string& state) {
        return run_until([&] { return nodes.at(name)->membership.state() == state; });
    }
    // As when an instance sends heartbeats.
    void maintain() {
        for (const auto& [name, node] : nodes) {
            node->membership.on_chain_head(node->membership.now().slot);
            group.spawn("maintain", node->membership.maintain());
        }
        ASSERT_TRUE(run_until([&] { return group.size() == 0; }));
    }
    void next_epoch() {
        time.advance(kEpochTime);
        maintain();
    }
    void copy(const std::string& from, const std::string& to) const {
        std::filesystem::remove_all(directory / to);
        std::filesystem::copy(directory / from, directory / to, std::filesystem::copy_options::recursive);
    }

    [[nodiscard]] RequestHead head() const { return {cluster.id(), "primary", 1, root(99), 0}; }
    net::HttpResponse call(const std::string& method, const std::string& path, std::string body = {},
                           const char* who = "operator/anna", const std::string& to = "p1") {
        net::HttpResponse response =
            ask(to, who, method, path, std::move(body), {{std::string{kClusterHeader}, to_hex(cluster.id())}});
        EXPECT_EQ(response.status, 200) << response.body;
        return response;
    }
    void change(const std::string& method, const std::string& path, std::vector<PublicKey> which = keys(1)) {
        call(method, path, render(KeysRequest{head(), std::move(which)}));
    }
    void restart_sole_in_epoch_102() {
        start_sole();
        EXPECT_EQ(attest(60, 100), Reason::kNone);
        maintain();
        stop("p1");
        time.advance(2 * kEpochTime);
        start("p1", Start::kExisting);
    }
    Epoch exported_source() {
        return parse_interchange(call("GET", "/v1/interchange").body, root(99)).value().at(0).record.attestation.value().source;
    }
    void import_old_export(const std::string& query = "") {
        MemberRecords::Entry entry{key(0), {}};
        entry.record.attestation = vote(49, 50, 1);
        call("POST", "/v1/interchange" + query, render_interchange(std::vector{entry}, root(99)));
    }
    Verdict verdict(const std::string& to, const std::string& path, std::string body) {
        const net::Headers octets{{"content-type", std::string{kOctetType}}};
        return wire::decode_answer(ask(to, "instance/primary", "POST", path, std::move(body), octets).body)
            .value()
            .verdicts.at(0);
    }
    Reason attest(std::uint64_t source, std::uint64_t target, const std::string& to = "p1", const std::string& query = "") {
        const std::string body =
            wire::encode_attestation_request(head(), attestation_data(source, target, 7), attester_domain(), keys(1));
        return verdict(to, "/v1/attestations" + query, body).reason;
    }
    Reason propose(std::uint64_t slot) {
        return verdict("p1", "/v1/blocks", wire::encode_block_request(head(), keys(1), std::vector{block(slot, 1)})).reason;
    }
    // The bound of epoch 100 is in force for key 0, and survives a restart.
    void expect_bound() {
        EXPECT_EQ(attest(99, 100), Reason::kBelowFloor);
        EXPECT_EQ(propose(3201), Reason::kBelowFloor);
        next_epoch();
        stop("p1");
        start("p1", Start::kExisting);
        EXPECT_EQ(propose(3202), Reason::kNone);
        EXPECT_EQ(attest(98, 101), Reason::kSourceBelowRecord);
        EXPECT_EQ(attest(98, 101, "p1", "?live_slot=3232"), Reason::kSourceBelowRecord);
        EXPECT_EQ(attest(99, 101), Reason::kNone);
    }
};

TEST_F(BoundTest, NothingBeyondTheNextSlotIsApproved) {
    start_sole();
    EXPECT_EQ(attest(100, 101), Reason::kTargetInFuture);
    EXPECT_EQ(propose(3202), Reason::kSlotInFuture);
    EXPECT_EQ(propose(3201), Reason::kNone);
    time.advance(std::chrono::seconds{12 * 31});
    EXPECT_EQ(attest(100, 101), Reason::kNone);
}

TEST_F(BoundTest, Import) {
    start_sole();
    import_old_export();
    expect_bound();
}

TEST_F(BoundTest, Enrolment) {
    start_sole();
    change("POST", "/v1/validators");
    expect_bound();
}

TEST_F(BoundTest, Lift) {
    start_sole();
    EXPECT_EQ(attest(98, 99), Reason::kNone);
    change("POST", "/v1/halts");
    change("DELETE", "/v1/halts");
    expect_bound();
}

TEST_F(BoundTest, NewDatabase) {
    use_cluster(1, 1);
    start("p1", Start::kRejoin, new_database_plan(cluster.chain, time.now()));
    expect_bound();
}

TEST_F(BoundTest, ImportOfAKeyThatSignsHereCostsNothing) {
    start_sole();
    EXPECT_EQ(attest(98, 99), Reason::kNone);
    import_old_export();
    EXPECT_EQ(attest(98, 100), Reason::kNone);
}

TEST_F(BoundTest, ImportOfAKeyWhoseSignerHasDisconnectedIsBounded) {
    start_sole();
    EXPECT_EQ(attest(98, 99), Reason::kNone);
    nodes.at("p1")->service.on_closed("127.0.0.1:40000");
    import_old_export();
    expect_bound();
}

TEST_F(BoundTest, EnrolmentOfAReturningKeyIsBounded) {
    start_sole();
    change("POST", "/v1/complete");
    change("POST", "/v1/validators");
    expect_bound();
}

TEST_F(BoundTest, ImportOfAKeyThatHasJustLeftIsBounded) {
    start_sole();
    EXPECT_EQ(attest(98, 99), Reason::kNone);
    HaltRecord removal{7, HaltReason::kRemoved, time.now()};
    removal.lifted.emplace(key(0), time.now());
    call("POST", "/v1/halts/exchange", render(HaltExchangeRequest{head(), {}, {removal}}), "instance/primary");
    import_old_export();
    expect_bound();
}

TEST_F(BoundTest, ImportOfAKeyThatSignedHereLongAgoIsBounded) {
    start_sole();
    EXPECT_EQ(attest(97, 98), Reason::kNone);
    import_old_export();
    expect_bound();
}

TEST_F(BoundTest, UnknownKeyIsBoundedFromWhenTheClientLoadedIt) {
    start_sole();
    EXPECT_EQ(attest(99, 100, "p1", "?keys_age_ms=0"), Reason::kBelowFloor);
    EXPECT_EQ(attest(99, 100, "p1", "?keys_age_ms=soon"), Reason::kBelowFloor);
    next_epoch();
    EXPECT_EQ(attest(98, 101, "p1", "?keys_age_ms=384000"), Reason::kSourceBelowRecord);
    EXPECT_EQ(attest(99, 101, "p1", "?keys_age_ms=0"), Reason::kNone) << "a restart of the client does not move the bound";
    next_epoch();
    EXPECT_EQ(attest(99, 102, "p1", "?keys_age_ms=0"), Reason::kNone) << "loading a known key imports nothing";
}

TEST_F(BoundTest, IsExportedButIsNoSignedMessage) {
    start_sole();
    import_old_export();
    const auto exported = parse_interchange(call("GET", "/v1/interchange").body, root(99)).value();
    EXPECT_EQ(exported.at(0).record.attestation, (AttestationMark{Epoch{99}, Epoch{100}, {}}));
    EXPECT_EQ(exported.at(0).record.block, (BlockMark{Slot{3201}, {}}));
    const ValidatorRecord record = parse_record(call("GET", "/v1/records?pubkey=" + to_hex(key(0))).body).value().record.record;
    EXPECT_EQ(record.attestation, vote(49, 50, 1));
    EXPECT_EQ(record.bound, kFirstBound);
}

TEST_F(BoundTest, OnlyTheOperatorsStatementEndsItEarly) {
    use_cluster(1, 1);
    start("p1", Start::kRejoin, new_database_plan(cluster.chain, time.now()));
    import_old_export();
    change("POST", "/v1/resume", {});
    change("POST", "/v1/complete");
    EXPECT_EQ(attest(60, 100), Reason::kBelowFloor) << "the database's own bound remains";
    import_old_export();
    change("POST", "/v1/complete?all=true", {});
    stop("p1");
    start("p1", Start::kExisting);
    EXPECT_EQ(attest(48, 100), Reason::kSourceBelowRecord) << "the imported record remains";
    EXPECT_EQ(attest(60, 100, "p1", "?keys_age_ms=0"), Reason::kNone);
}

TEST_F(BoundTest, StatementEndsTheLockoutOfAKeyThatWasNeverImported) {
    start_sole();
    next_epoch();
    EXPECT_EQ(attest(60, 101, "p1", "?keys_age_ms=384000"), Reason::kSourceBelowRecord);
    change("POST", "/v1/complete?all=true", {});
    EXPECT_EQ(attest(60, 101, "p1", "?keys_age_ms=384000"), Reason::kNone);
}

TEST_F(BoundTest, ResumeCorrectsTheBoundOfAClockThatWasAhead) {
    start_sole();
    time.advance(10 * kEpochTime);
    import_old_export();
    stop("p1");
    time.advance(-10 * kEpochTime);
    start("p1", Start::kExisting);
    EXPECT_EQ(nodes.at("p1")->membership.state(), "rejoining");
    EXPECT_THAT(nodes.at("p1")->membership.detail(), testing::HasSubstr("was ahead earlier"));
    change("POST", "/v1/resume", {});
    EXPECT_EQ(nodes.at("p1")->membership.state(), "voting");
    expect_bound();
}

TEST_F(BoundTest, RestartThatBothOthersConfirmCostsNothing) {
    start_three();
    for (const char* name : {"p1", "p2", "p3"}) {
        stop(name);
        join(name, Start::kExisting);
        ASSERT_TRUE(becomes(name, "voting"));
        EXPECT_EQ(attest(60, 100, name), Reason::kNone);
    }
}

// p3 is off while p1 and p2 approve an attestation and are restored together. They never get a second one through, with p3 or
// without it, after further restarts, or after a rejoin.
TEST_F(BoundTest, TwoRestoredTogetherWhileTheThirdIsOff) {
    start_three();
    for (const char* name : {"p1", "p2", "p3"}) stop(name);
    for (const std::string name : {"p1", "p2"}) copy(name, "backup-" + name);
    for (const char* name : {"p1", "p2"}) join(name, Start::kExisting);
    for (const char* name : {"p1", "p2"}) {
        ASSERT_TRUE(becomes(name, "rejoining"));
        call("POST", "/v1/resume", render(KeysRequest{head(), {}}), "operator/anna", name);
        EXPECT_EQ(attest(99, 100, name), Reason::kNone);
    }
    for (const char* name : {"p1", "p2"}) stop(name);
    for (const std::string name : {"p1", "p2"}) copy("backup-" + name, name);

    for (const char* name : {"p2", "p3"}) join(name, Start::kExisting);
    for (const char* name : {"p2", "p3"}) ASSERT_TRUE(becomes(name, "rejoining"));
    EXPECT_EQ(attest(98, 100, "p2"), Reason::kBelowFloor);
    next_epoch();
    join("p1", Start::kExisting);
    ASSERT_TRUE(becomes("p1", "voting"));
    for (const char* name : {"p1", "p2"}) EXPECT_EQ(attest(98, 101, name), Reason::kSourceBelowRecord) << name;
    maintain();
    EXPECT_EQ(nodes.at("p1")->store->facts().restart_bound, kFirstBound) << "taken from the protectors that confirmed it";
    EXPECT_EQ(nodes.at("p1")->store->facts().bound, Bound{});
}

TEST_F(BoundTest, OnlyALaterBlockWaivesTheSourceOfARestartBound) {
    restart_sole_in_epoch_102();
    EXPECT_EQ(attest(60, 102, "p1", "?live_slot=3266"), Reason::kBelowFloor);
    next_epoch();
    stop("p1");
    start("p1", Start::kExisting);
    EXPECT_EQ(attest(60, 103), Reason::kSourceBelowRecord);
    EXPECT_EQ(attest(60, 103, "p1", "?live_slot=soon"), Reason::kSourceBelowRecord);
    EXPECT_EQ(attest(60, 103, "p1", "?live_slot=3265"), Reason::kSourceBelowRecord);
    EXPECT_TRUE(nodes.at("p1")->service.status().locked_out);
    EXPECT_EQ(exported_source(), Epoch{101});
    EXPECT_EQ(attest(59, 103, "p1", "?live_slot=3266"), Reason::kSourceBelowRecord) << "the real record still counts";
    EXPECT_EQ(attest(60, 103, "p1", "?live_slot=3266"), Reason::kNone);
    EXPECT_EQ(nodes.at("p1")->membership.state(), "voting");
    EXPECT_EQ(exported_source(), Epoch{60});
    EXPECT_EQ(propose(3265), Reason::kBelowFloor);
    next_epoch();
    EXPECT_EQ(attest(60, 104), Reason::kNone) << "the key has attested above the bound";
}

TEST_F(BoundTest, InstanceWithTheSameFastClockDoesNotMakeARestartBoundPermanent) {
    restart_sole_in_epoch_102();
    time.advance(kEpochTime);
    Membership& membership = nodes.at("p1")->membership;
    membership.on_chain_head(Slot{3200});
    membership.on_chain_head(membership.now().slot, true);
    EXPECT_EQ(attest(99, 103), Reason::kSourceBelowRecord);
    group.spawn("maintain", membership.maintain());
    ASSERT_TRUE(run_until([&] { return group.size() == 0; }));
    EXPECT_EQ(nodes.at("p1")->store->facts().restart_bound, Bound{});
}

TEST_F(BoundTest, LateConfirmationReplacesARestartBoundWithThePeersRecords) {
    start_three();
    EXPECT_EQ(attest(70, 100, "p2"), Reason::kNone);
    TestNode& node = *nodes.at("p1");
    run(node.store->apply(FloorCommand{{}, false, {}, kFirstBound}));
    next_epoch();
    MembershipSync sync{{time, node.http, node.membership, *node.store}};
    sync.start(node.background);
    EXPECT_TRUE(run_until([&] { return !node.membership.bound().is_set(); }));
    EXPECT_EQ(attest(69, 101), Reason::kSourceBelowRecord);
    EXPECT_EQ(attest(70, 101), Reason::kNone);
    stop("p1");
}

// p2 has missed `holdfast protection complete`, and p1 has had no request lately.
TEST_F(BoundTest, LateConfirmationWaitsUntilThePeersBoundsLockNothingOut) {
    start_three();
    EXPECT_EQ(attest(70, 100, "p3"), Reason::kNone);
    run(nodes.at("p2")->store->apply(FloorCommand{{}, false, {Epoch{90}, Slot{2881}}}));
    TestNode& node = *nodes.at("p1");
    run(node.store->apply(FloorCommand{{}, false, {}, kFirstBound}));
    next_epoch();
    MembershipSync sync{{time, node.http, node.membership, *node.store}};
    sync.start(node.background);
    const auto attempts = std::make_shared<int>(0);
    InProcessHttp::Handler& peer = hosts.at(cluster.member("p2")->url);
    peer = [attempts, serve = peer](net::ServerRequest request) {
        if (request.path == "/v1/records") ++*attempts;
        return serve(std::move(request));
    };
    EXPECT_TRUE(run_until([&] { return *attempts > 1 || !node.membership.restart_bound().is_set(); }));
    EXPECT_EQ(attest(70, 101, "p1", "?live_slot=3232"), Reason::kNone);
    EXPECT_EQ(attest(100, 101, "p3"), Reason::kNone);
    EXPECT_TRUE(run_until([&] { return !node.membership.restart_bound().is_set(); }));
    stop("p1");
}

TEST_F(BoundTest, PeersGetARestartBoundAsSuch) {
    start_three();
    run(nodes.at("p1")->store->apply(FloorCommand{{}, false, {}, kFirstBound}));
    const auto current = wire::decode_all_records(call("GET", "/v1/records?bounds=true&kinds=true", {}, "member/p3").body);
    EXPECT_EQ(current.value().bound, Bound{});
    EXPECT_EQ(current.value().restart_bound, kFirstBound);
    PeerAnswer answer;
    answer.restart_bound = kFirstBound;
    EXPECT_THAT(render(answer), testing::HasSubstr(R"("bound_target_epoch":"100")"));
}

TEST_F(BoundTest, OnePeersRecordDoesNotEndAnotherPeersRestartBound) {
    MemberRecords bounded;
    bounded.restart_bound = kFirstBound;
    MemberRecords other;
    other.entries.push_back({key(0), {}});
    other.entries[0].record.attestation = vote(60, 101, 1);
    const auto merged_bound = [&] {
        const MemberRecords merged = merge_members({&bounded, &other});
        return restart_bound_for(merged.entries.at(0).record, merged.restart_bound);
    };
    EXPECT_EQ(merged_bound(), kFirstBound);
    bounded.entries = other.entries;
    EXPECT_EQ(merged_bound(), Bound{});
}

TEST_F(BoundTest, CompleteImportWaivesOnlyTheSourceOfTheLossBound) {
    use_cluster(1, 1);
    start("p1", Start::kRejoin, new_database_plan(cluster.chain, time.now()));
    const net::Headers headers{{std::string{kClusterHeader}, to_hex(cluster.id())}};
    const std::string other_key = render_interchange(std::vector{MemberRecords::Entry{key(1), {}}}, root(99));
    EXPECT_EQ(ask("p1", "instance/primary", "POST", "/v1/interchange?complete=true", other_key, headers).status, 403);
    call("POST", "/v1/interchange?complete=true", other_key);
    import_old_export("?complete=true");
    stop("p1");
    start("p1", Start::kExisting);
    EXPECT_EQ(attest(60, 100), Reason::kBelowFloor) << "the share may have attested before the database was lost";
    EXPECT_EQ(propose(3200), Reason::kBelowFloor);
    const auto exported = parse_interchange(call("GET", "/v1/interchange").body, root(99)).value();
    ASSERT_EQ(exported.size(), 2U);
    for (const auto& entry : exported) EXPECT_EQ(entry.record.attestation.value().target, Epoch{100});
    next_epoch();
    EXPECT_EQ(attest(48, 101), Reason::kSourceBelowRecord);
    EXPECT_EQ(attest(60, 101), Reason::kNone);
}

TEST_F(BoundTest, CompleteImportOfAnotherKeyWaivesNothing) {
    use_cluster(1, 1);
    start("p1", Start::kRejoin, new_database_plan(cluster.chain, time.now()));
    call("POST", "/v1/interchange?complete=true", render_interchange(std::vector{MemberRecords::Entry{key(1), {}}}, root(99)));
    next_epoch();
    EXPECT_EQ(attest(60, 101), Reason::kSourceBelowRecord);
}

TEST_F(BoundTest, RestoredProtectorThatHasPassedItsOldPositionGetsItsPeersRecords) {
    start_three();
    stop("p1");
    copy("p1", "backup");
    join("p1", Start::kExisting);
    ASSERT_TRUE(becomes("p1", "voting"));
    for (const char* name : {"p1", "p2"}) EXPECT_EQ(attest(99, 100, name), Reason::kNone);
    const Position lost = nodes.at("p1")->store->position();
    ASSERT_TRUE(run_until([&] { return nodes.at("p2")->membership.seen_of("p1") >= lost; }));
    stop("p1");
    copy("backup", "p1");

    TestNode& restored = start("p1", Start::kExisting);
    auto unreachable = std::exchange(hosts, {});
    for (std::uint64_t slot = 1; slot <= lost.sequence + 100; ++slot)
        run(restored.store->apply(FloorCommand{{Epoch{}, Slot{slot}}}));
    hosts = std::move(unreachable);
    restored.peers.start(restored.background);
    ASSERT_TRUE(becomes("p1", "voting"));
    EXPECT_EQ(attest(98, 100), Reason::kOtherVoteForTarget);
}

// To its peers, this looks the same as a restored protector whose lost approval none of them saw.
TEST_F(BoundTest, ConfirmedProtectorHasItsPeersRecordsWhateverItsPosition) {
    start_three();
    stop("p1");
    EXPECT_EQ(attest(99, 100, "p2"), Reason::kNone);
    join("p1", Start::kExisting);
    ASSERT_TRUE(becomes("p1", "voting"));
    EXPECT_EQ(attest(98, 100), Reason::kOtherVoteForTarget);
}

TEST_F(BoundTest, PositionsConfirmNoStartAfterItsEpoch) {
    start_three();
    maintain();
    for (const char* name : {"p1", "p2", "p3"}) stop(name);
    start("p1", Start::kExisting);
    time.advance(2 * kEpochTime);
    Membership& membership = nodes.at("p1")->membership;
    ASSERT_TRUE(membership.restart_bound().is_set());
    for (const char* peer : {"p2", "p3"}) membership.vouched_by(peer, {}, {});
    EXPECT_TRUE(membership.restart_bound().is_set());
}

TEST_F(BoundTest, RejoinTakesTheBoundsOfKeysAndProtectors) {
    use_cluster(3, 2);
    for (const char* name : {"p1", "p2"}) join(name, Start::kRejoin, new_database_plan(cluster.chain, time.now()));
    for (const char* name : {"p1", "p2"}) ASSERT_TRUE(becomes(name, "voting"));
    next_epoch();
    import_old_export();

    InProcessHttp http{hosts, "member/p3"};
    Rejoining rejoining{time, http, cluster, "p3"};
    join("p3", Start::kRejoin, run(rejoining.run()).value());
    EXPECT_EQ(nodes.at("p3")->store->facts().bound, kFirstBound);
    EXPECT_EQ(run(nodes.at("p3")->store->record(key(0))).value_or(ValidatorRecord{}).bound, (Bound{Epoch{101}, Slot{3233}}));
}

}  // namespace
}  // namespace holdfast::protector
