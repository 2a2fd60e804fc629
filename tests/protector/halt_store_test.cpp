// Protectors keep halts and lifts, and the flags that verdicts use follow them. Runs real services and the real quorum client
// in one process.
#include "protector/stops/halt_store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/file.hpp"
#include "shared/protection/http_quorum_client.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "tests/protector/node_fixture.hpp"
#include "tests/shared/protection/json_requests.hpp"

namespace holdfast::protector {
namespace {

using protection::HaltReason;
using protection::HaltRecord;
using protection::HaltRecords;

struct HaltStoreTest : NodesTest {
    InProcessHttp http{hosts, "instance/primary"};
    SeededRandom random{1};
    std::unique_ptr<protection::HttpQuorumClient> client;
    HaltRecords known;  // the instance's copy

    void SetUp() override {
        use_cluster(1, 1);
        start("p1", StoreOptions::Start::kInit);
        protection::HttpQuorumOptions options;
        options.cluster = cluster;
        options.instance = "primary";
        client = protection::HttpQuorumClient::create(io.get_executor(), clock, random, http, options).value();
    }
    void TearDown() override {
        group.spawn("stop", client->stop());
        run_until([this] { return group.size() == 0; });
    }
    [[nodiscard]] protection::RequestHead head() const { return {cluster.id(), "", 0, cluster.chain.genesis_validators_root}; }
    int as_operator(const char* method, const std::string& target, std::vector<PublicKey> keys) {
        return ask("p1", "operator/admin", method, target, render(protection::KeysRequest{head(), std::move(keys)})).status;
    }
    protection::HaltExchange exchange() {
        protection::HaltExchange result =
            run(client->exchange_halts(std::make_shared<const HaltRecords>(known), clock.steady() + std::chrono::seconds{5}));
        known.merge(result.records);
        return result;
    }
    std::set<PublicKey> flags() {
        std::set<PublicKey> keys;
        for (const protection::Halt& halt : run(nodes.at("p1")->store->halts())) keys.insert(halt.key);
        return keys;
    }
    void raise_installation_halt() {
        known.merge({{7, HaltReason::kSecondSigner, clock.now(), "evidence", {key(0), key(1)}, true}});
    }
    static PublicKey key(std::size_t number) { return protection::key(number); }
};

TEST_F(HaltStoreTest, OperatorsHalt_ReachesTheInstanceWithItsReason) {
    ASSERT_EQ(as_operator("POST", halt_target(HaltReason::kMoved, 5), {key(0)}), 200);
    EXPECT_TRUE(exchange().quorum);
    ASSERT_NE(known.find(5), nullptr);
    EXPECT_THAT(describe(*known.find(5)), testing::ContainsRegex("deleted here.*since .*requested by operator/admin"));
    EXPECT_TRUE(client->is_halted(key(0)));
    EXPECT_TRUE(exchange().records.empty()) << "equal digests";
}

TEST_F(HaltStoreTest, HaltOfTheInstallation_RefusesKeysThatItDoesNotList) {
    raise_installation_halt();
    exchange();
    protection::RequestHead asker = head();
    asker.generation = 1;
    const std::vector keys{key(9)};
    const std::vector marks{protection::BlockMark{Slot{kSlot}, Root{}}};
    const auto response = ask("p1", "instance/secondary", "POST", "/v1/blocks", render_block_request(asker, keys, marks));
    EXPECT_THAT(response.body, testing::HasSubstr("halted"));
    EXPECT_EQ(flags(), (std::set{key(0), key(1), key(9)}));
}

TEST_F(HaltStoreTest, HaltOfTheInstallation_EndsWithItsLastKeyAndIsNotRevived) {
    raise_installation_halt();
    const HaltRecords before = known;
    exchange();
    ASSERT_EQ(as_operator("DELETE", "/v1/halts", {key(0)}), 200);
    exchange();
    EXPECT_FALSE(known.halts(key(0)));
    EXPECT_TRUE(known.halts(key(9)));
    ASSERT_EQ(as_operator("DELETE", "/v1/halts", {key(1)}), 200);
    known = before;
    exchange();
    EXPECT_FALSE(known.halts(key(9)));
    EXPECT_TRUE(known.lifted_at(key(9)));
    EXPECT_TRUE(flags().empty());
}

TEST_F(HaltStoreTest, LiftOfOneHalt_LeavesMovedKeysAndOlderFlags) {
    ASSERT_EQ(as_operator("POST", halt_target(HaltReason::kMoved, 5), {key(0)}), 200);
    run(nodes.at("p1")->store->apply(HaltCommand{{key(1)}, true}));
    raise_installation_halt();
    exchange();
    ASSERT_EQ(as_operator("DELETE", "/v1/halts?whole=true&ids=7", {}), 200);
    EXPECT_EQ(flags(), (std::set{key(0), key(1)}));
    exchange();
    EXPECT_FALSE(known.halts_installation());
}

TEST_F(HaltStoreTest, Instance_RelaysLiftsButCannotEndAnOperatorsHalt) {
    raise_installation_halt();
    ASSERT_EQ(as_operator("POST", halt_target(HaltReason::kManual, 5), {key(2)}), 200);
    exchange();
    known.merge(known.lift({{key(0), key(1), key(2)}}, clock.now()));
    exchange();
    EXPECT_EQ(flags(), std::set{key(2)});
}

TEST_F(HaltStoreTest, RelayedLift_DoesNotClearAFlagThatAnOlderReleaseSetAfterIt) {
    run(nodes.at("p1")->store->apply(HaltCommand{{key(1)}, true}));
    HaltRecord lifted_earlier{protection::kOlderHaltsId};
    lifted_earlier.lifted.emplace(key(1), clock.now());
    known.merge({lifted_earlier});
    exchange();
    EXPECT_EQ(flags(), std::set{key(1)});
}

TEST_F(HaltStoreTest, Rejoin_CopiesAndStoresTheRecords) {
    raise_installation_halt();
    exchange();
    InProcessHttp as_member{hosts, protection::common_name(protection::Role::kMember, "p2")};
    StoredHalts stored = load_halts(directory / ".").value();
    ASSERT_TRUE(add_copied_halts(stored, run(copy_halts(clock, as_member, cluster, "p2"))));
    EXPECT_EQ(load_halts(directory / ".").value().records.digest(), known.digest());
}

TEST_F(HaltStoreTest, BadInput_IsRejected) {
    EXPECT_EQ(as_operator("POST", "/v1/halts?id=x", {key(0)}), 400);
    EXPECT_EQ(as_operator("DELETE", "/v1/halts?ids=1,x", {key(0)}), 400);
    EXPECT_EQ(as_operator("POST", "/v1/halts/exchange", {key(0)}), 400);
    ASSERT_TRUE(write_private_file(directory / "halts.json", ""));
    EXPECT_THAT(load_halts(directory / ".").error().message, testing::HasSubstr("move it away"));
}

TEST(HaltRecords, MergesInAnyOrderGiveTheSameRecords) {
    const WallTime start{std::chrono::seconds{100}};
    const PublicKey one = protection::key(1);
    const PublicKey two = protection::key(2);
    const HaltRecord first{7, HaltReason::kSlashing, start, "a", {one}, true};
    const HaltRecord second{7, HaltReason::kSlashing, start + std::chrono::seconds{1}, "b", {two}, true};
    HaltRecords lifter;
    lifter.merge({first});
    const HaltRecord ended = lifter.lift({{one}}, start + std::chrono::seconds{5}).at(0);
    const std::vector copies{first, second, ended};
    std::vector<std::size_t> order{0, 1, 2};
    std::set<Root> digests;
    do {
        HaltRecords records;
        for (const std::size_t index : order) records.merge({copies[index]});
        EXPECT_TRUE(records.active().empty());
        HaltRecords read;
        read.merge(protection::parse_halts_file(render(protection::HaltsFile{records.all()})).value().records);
        digests.insert({records.digest(), read.digest()});
    } while (std::ranges::next_permutation(order).found);
    EXPECT_EQ(digests.size(), 1U);
}

}  // namespace
}  // namespace holdfast::protector
