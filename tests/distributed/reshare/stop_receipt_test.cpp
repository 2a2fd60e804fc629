// Goal: a stop receipt is accepted only unmodified. Method: receipts of a small cluster, with each field changed in turn.
#include "distributed/reshare/stop_receipt.hpp"

#include <gmock/gmock.h>

#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;

constexpr Root kChain{{0x5a}};
constexpr std::size_t kNode = 2;

struct StopReceiptTest : testing::Test {
    const DealtCluster cluster = deal(4, 3, 2);
    const std::string receipt = write(cluster);

    static std::string write(const DealtCluster& by) {
        StopReceipt stopped{kNode, std::vector<protection::ValidatorRecord>(2)};
        stopped.watermarks[0].attestation = protection::AttestationMark{Epoch{9}, Epoch{10}, Root{{1}}};
        stopped.watermarks[0].block = protection::BlockMark{Slot{321}, Root{{2}}};
        return write_stop_receipt(stopped, by.lock, kChain, by.nodes[kNode].enr_key.view());
    }
    [[nodiscard]] std::string with(const std::string& before, const std::string& after) const {
        std::string changed = receipt;
        const std::size_t at = changed.find(before);
        EXPECT_NE(at, std::string::npos) << before;
        return changed.replace(at, before.size(), after);
    }
    [[nodiscard]] std::string refusal(const std::string& text, const Root& chain = kChain) const {
        const auto read = read_stop_receipt(text, cluster.lock, chain);
        return read ? "" : read.error().message;
    }
};

TEST_F(StopReceiptTest, ArrivesWithoutSigningRoots) {
    const auto read = read_stop_receipt(receipt, cluster.lock, kChain);
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(read.value().node, kNode);
    ASSERT_EQ(read.value().watermarks.size(), 2U);
    EXPECT_EQ(read.value().watermarks[0].attestation, (protection::AttestationMark{Epoch{9}, Epoch{10}, Root{}}));
    EXPECT_EQ(read.value().watermarks[0].block, (protection::BlockMark{Slot{321}, Root{}}));
    EXPECT_FALSE(read.value().watermarks[1].attestation || read.value().watermarks[1].block);
    EXPECT_EQ(cluster_of_receipt(receipt).value(), cluster.lock.lock_hash);
}

TEST_F(StopReceiptTest, ModifiedReceipt_IsRejected) {
    for (const auto& [before, after] :
         std::vector<std::pair<std::string, std::string>>{{"\"target_epoch\":\"10\"", "\"target_epoch\":\"9\""},
                                                          {"\"source_epoch\":\"9\"", "\"source_epoch\":\"8\""},
                                                          {"\"slot\":\"321\"", "\"slot\":\"320\""},
                                                          {"\"signed_blocks\":[{\"slot\":\"321\"}]", "\"signed_blocks\":[]"}}) {
        EXPECT_THAT(refusal(with(before, after)), HasSubstr("invalid signature of node 2")) << before;
    }
    // A receipt that names another node lacks that node's shares.
    EXPECT_THAT(refusal(with("\"node\":\"2\"", "\"node\":\"1\"")), HasSubstr("the receipt lacks the share"));
    EXPECT_THAT(refusal(with("\"node\":\"2\"", "\"node\":\"4\"")), HasSubstr("has no node 4"));
}

TEST_F(StopReceiptTest, OtherClusterChainOrFormat_IsRejected) {
    EXPECT_THAT(refusal(write(deal(4, 4, 2))), HasSubstr("belongs to another cluster"));
    EXPECT_THAT(refusal(receipt, Root{{0x12}}), HasSubstr("another chain"));
    EXPECT_THAT(refusal(R"({"metadata":{},"data":[]})"), HasSubstr("not a stop receipt"));
    EXPECT_NE(refusal("nonsense"), "");
}

}  // namespace
}  // namespace holdfast::distributed
