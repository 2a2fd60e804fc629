// Goal: the relayer reads the chain through nodes with limits, never repeats finished work, and trusts only synced nodes.
#include "stakewise/relayer/chain.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/stakewise/common/mock_chain.hpp"

namespace holdfast::relayer {
namespace {

using stakewise::BlockRange;
using stakewise::MockNode;
using stakewise::rpc_error;
using testing::HasSubstr;
using Refusal = std::optional<Result<net::HttpResponse>>;

constexpr const char* kOldCid = "bafkreih2ibspvhc6ggclkryj43vjt3vfaaeboaa2y255ityaqxti6ic7y4";
constexpr const char* kNewCid = "bafkreicxjjtzp65ys5dzeyaervwdz7qc2kptc2oag655trekihytf5dxee";

std::string configuration(int threshold) {
    const std::string oracle = R"({"public_key":"0x0279be667ef9dcbbac55a06295ce870b07029bfcdb2dce28d959f2815b16f81798"})";
    return R"({"oracles":[)" + oracle + "," + oracle + R"(],"exit_signature_recover_threshold":)" + std::to_string(threshold) +
           "}";
}

Task<Result<void>> save_into(StoredChain& stored, StoredChain state) {
    state.deposited.insert(state.deposited.end(), stored.deposited.begin(), stored.deposited.end());
    stored = std::move(state);
    co_return success();
}

Task<bool> renew(Chain& chain) {
    co_await chain.renew_oracles();
    co_return true;
}

class ChainTest : public stakewise::MockChainTest {
protected:
    const PublicKey key{{1}};
    MockNode& node = mock.nodes["a"];
    WorkerPool workers{0};
    std::vector<std::string> urls{"http://a"};
    std::optional<stakewise::OraclesCheckpoint> checkpoint;
    StoredChain stored;
    std::optional<Chain> chain;

    void SetUp() override {
        mock.files = {{kOldCid, configuration(1)}, {kNewCid, configuration(2)}};
        mock.network.checkpoint.cid = kOldCid;
        start();
    }
    void start() {
        ChainDependencies deps{mock.network,       mock,       clock, workers, urls, {"http://beacon"},
                               {"http://gateway"}, checkpoint, {key}};
        deps.save = [this](StoredChain state) { return save_into(stored, std::move(state)); };
        chain.emplace(std::move(deps), stored);
    }
    // Updates as the service does, until one succeeds or `updates` have failed. Returns the CID in use.
    std::string follow(int updates = 100) {
        for (int i = 0; i < updates; ++i) {
            const bool updated = finish(chain->update()).has_value();
            finish(renew(*chain));
            if (updated) return chain->oracles() ? chain->oracles()->cid : "";
            time.advance(chain->update_pause());
        }
        return {};
    }
    // How often this block was served.
    [[nodiscard]] std::ptrdiff_t scans_of(std::uint64_t block) const {
        return std::ranges::count_if(node.served,
                                     [block](BlockRange range) { return range.from <= block && block <= range.to; });
    }
    void prune_before(std::uint64_t block) {
        node.refuse_logs = [block](BlockRange range) {
            return range.from < block ? Refusal{rpc_error(200, 4444, "pruned history unavailable")} : Refusal{};
        };
    }
};

TEST_F(ChainTest, RangeLimitsOfEveryForm) {
    mock.announce(kNewCid, mock.head - 30'000);
    const std::vector<Result<net::HttpResponse>> forms{
        rpc_error(200, -32602, "query block range exceeds server limit"),
        rpc_error(200, -32005, "query returned more than 10000 results"),
        rpc_error(413, -32614, "eth_getLogs is limited to a 1,000 range"),
        rpc_error(429, 429, "over the compute unit budget"),
        net::make_response(200, "application/json", R"({"error":"range"})"),
        net::make_response(200, "application/json", R"({"result":null})"),
        net::make_response(504, "text/html", "<h1>Gateway Timeout</h1>"),
        failure(ErrorCode::kTimeout, "timed out"),
        failure(ErrorCode::kUnavailable, "connection reset"),
    };
    for (std::size_t i = 0; i < forms.size(); ++i) {
        SCOPED_TRACE(i);
        stored = {};
        node = {};
        node.refuse_logs = [&](BlockRange range) { return range.size() > 1000 ? Refusal{forms[i]} : Refusal{}; };
        start();
        EXPECT_EQ(follow(), kNewCid);
        EXPECT_EQ(scans_of(mock.head - 20'000), 1);
        EXPECT_LT(node.log_requests, 150U);
    }
}

TEST_F(ChainTest, ALimitOfTenBlocks_RecentDepositsAreFound) {
    mock.announce(kNewCid, mock.head - 2000);
    mock.deposit(key, mock.head - 3);
    node.refuse_logs = [](BlockRange range) {
        return range.size() > 10 ? Refusal{rpc_error(400, -32600, "10 blocks")} : Refusal{};
    };
    EXPECT_EQ(follow(), kNewCid);
    EXPECT_TRUE(chain->deposited().contains(key));
    EXPECT_LT(node.log_requests, 300U);
}

TEST_F(ChainTest, OccasionalErrorsDoNotShrinkTheRange) {
    mock.announce(kNewCid, mock.head - 700'000);
    for (const auto& error :
         {rpc_error(429, -32005, "x"), rpc_error(200, -32016, "Rate limit reached"), rpc_error(500, -32603, "x")}) {
        stored = {};
        node = {};
        node.refuse_logs = [&](BlockRange /*range*/) { return node.log_requests % 3 == 0 ? Refusal{error} : Refusal{}; };
        start();
        EXPECT_EQ(follow(), kNewCid);
        EXPECT_LT(node.served.size(), 90U);
    }
}

TEST_F(ChainTest, ARateLimitedNodeGetsFewerAndFewerRequests) {
    node.refuse_logs = [](BlockRange /*range*/) { return Refusal{rpc_error(429, -32005, "too many requests")}; };
    while (time.steady().time_since_epoch() < std::chrono::minutes{10}) follow(1);
    EXPECT_LT(node.log_requests, 100U);
    EXPECT_THAT(chain->problem(), HasSubstr("no usable execution node"));
}

TEST_F(ChainTest, RetryAfterIsHonoured) {
    node.refuse_logs = [](BlockRange /*range*/) { return Refusal{net::HttpResponse{429, {{"Retry-After", "100"}}, ""}}; };
    EXPECT_EQ(follow(8), "");
    EXPECT_EQ(node.log_requests, 1U);
    node.refuse_logs = {};
    EXPECT_EQ(follow(), kOldCid);
}

TEST_F(ChainTest, ASlowNode_ProgressIsReported) {
    mock.announce(kNewCid, mock.head - 300'000);
    node.delay = std::chrono::seconds{20};
    EXPECT_EQ(follow(1), "");
    EXPECT_TRUE(chain->is_catching_up());
    EXPECT_THAT(chain->problem(), HasSubstr("blocks left"));
    EXPECT_EQ(follow(), kNewCid);
}

TEST_F(ChainTest, TheSearchContinuesAfterARestart) {
    mock.announce(kNewCid, mock.head - 700'000);
    prune_before(mock.head - 300'000);
    EXPECT_EQ(follow(3), "");
    EXPECT_THAT(chain->problem(), HasSubstr("--oracles-checkpoint"));
    node.refuse_logs = {};
    start();
    EXPECT_EQ(follow(), kNewCid);
    for (const std::uint64_t age : {1000U, 299'999U, 300'000U, 300'001U}) EXPECT_EQ(scans_of(mock.head - age), 1) << age;
}

TEST_F(ChainTest, AConfigurationThatWasNotFetchedSurvivesARestart) {
    mock.announce(kNewCid, mock.head - 5000);
    const auto files = std::exchange(mock.files, {});
    EXPECT_EQ(follow(), "");
    mock.files = files;
    start();
    EXPECT_EQ(follow(), kNewCid);
    EXPECT_EQ(scans_of(mock.head - 5000), 1);
}

TEST_F(ChainTest, CatchingUpContinuesAfterARestart) {
    ASSERT_EQ(follow(), kOldCid);
    const std::uint64_t stopped = mock.head;
    mock.deposit(key, stopped + 5);
    mock.announce(kNewCid, stopped + 90'000);
    mock.head += 100'000;
    node.delay = std::chrono::seconds{1};
    EXPECT_EQ(follow(1), "");
    start();
    EXPECT_TRUE(chain->deposited().contains(key));
    EXPECT_EQ(follow(), kNewCid);
    EXPECT_EQ(scans_of(stopped + 5), 1);
}

TEST_F(ChainTest, TheBuiltInCheckpointNeedsNoOlderLogs) {
    prune_before(mock.network.checkpoint.block + 1);
    EXPECT_EQ(follow(), kOldCid);
    EXPECT_EQ(scans_of(mock.network.checkpoint.block + 1), 1);
}

TEST_F(ChainTest, TheBuiltInCheckpointCannotBeFetched_OlderLogsDecide) {
    mock.files.erase(kOldCid);
    mock.announce(kNewCid, mock.network.checkpoint.block - 50'000);
    EXPECT_EQ(follow(), "");
    EXPECT_EQ(follow(), kNewCid);
}

TEST_F(ChainTest, AGatewayOutageDoesNotBlockAPrunedNode) {
    prune_before(mock.network.checkpoint.block + 1);
    const auto files = std::exchange(mock.files, {});
    EXPECT_EQ(follow(), "");
    EXPECT_EQ(follow(3), "");
    mock.files = files;
    EXPECT_EQ(follow(), kOldCid);
}

TEST_F(ChainTest, APrunedNodeWorksWithTheUsersCheckpoint) {
    prune_before(mock.head - 10'000);
    EXPECT_EQ(follow(3), "");
    checkpoint = {mock.head - 5000, kNewCid};
    start();
    EXPECT_EQ(follow(1), kNewCid);

    // Also after a downtime that is longer than the node's history.
    mock.deposit(key, mock.head + 5);
    mock.head += 100'000;
    prune_before(mock.head - 10'000);
    EXPECT_EQ(follow(3), "");
    checkpoint = {mock.head - 5000, kOldCid};
    start();
    EXPECT_EQ(follow(1), kOldCid);
    ASSERT_TRUE(finish(chain->check_keys()));
    EXPECT_TRUE(chain->deposited().contains(key));
}

TEST_F(ChainTest, ANewerEventOverridesTheUsersCheckpoint) {
    mock.announce(kNewCid, mock.head - 4000);
    checkpoint = {mock.head - 5000, kOldCid};
    for (int run = 0; run < 2; ++run) {
        start();
        EXPECT_EQ(follow(), kNewCid);
    }
}

TEST_F(ChainTest, ACheckpointAfterTheHead_Reported) {
    checkpoint = {mock.head + 1, kOldCid};
    start();
    EXPECT_EQ(follow(1), "");
    EXPECT_THAT(chain->problem(), HasSubstr("is after the chain's head"));
}

TEST_F(ChainTest, ANodeThatFallsBehindIsReplaced) {
    urls = {"http://a", "http://b"};
    start();
    ASSERT_EQ(follow(), kOldCid);
    node.lag = 2;
    EXPECT_EQ(finish(chain->update()).value().block, mock.head);
    node.lag = 0;
    mock.nodes["b"].lag = 7200;
    // The mock returns its head from every call.
    EXPECT_EQ(finish(chain->nonce_of(Address{})).value(), mock.head);
}

TEST_F(ChainTest, WithoutAUsableNode_NoHeadAndNoNonce) {
    urls = {"http://a", "http://user:topsecret@b/apikey123", "http://c"};
    start();
    ASSERT_EQ(follow(), kOldCid);
    node.lag = 6;
    mock.nodes["b"].other_chain = stakewise::find_network("gnosis").value();
    mock.nodes["c"].syncing = true;
    EXPECT_FALSE(finish(chain->update()));
    EXPECT_FALSE(finish(chain->nonce_of(Address{})));
    EXPECT_EQ(chain->problem(),
              "no usable execution node (http://a: is stalled or syncing: its head is 72 s old; "
              "http://b/...: is on gnosis, not on mainnet; http://c: is syncing)");
}

TEST_F(ChainTest, AReorgFreesAPendingKey) {
    mock.deposit(key, mock.head - 1);
    ASSERT_TRUE(finish(chain->check_keys()));
    ASSERT_EQ(follow(), kOldCid);
    EXPECT_TRUE(chain->deposited().contains(key));
    mock.events.clear();
    mock.deposits.clear();
    ASSERT_TRUE(finish(chain->check_keys()));
    ASSERT_EQ(follow(), kOldCid);
    EXPECT_FALSE(chain->deposited().contains(key));
}

}  // namespace
}  // namespace holdfast::relayer
