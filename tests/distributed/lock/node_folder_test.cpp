// Goal: the ENR key identifies a node's folder, and missing or unexpected files are reported. Method: folders created by Charon
// ($HOLDFAST_SHARED) and by write_cluster().
#include "distributed/lock/node_folder.hpp"

#include <gmock/gmock.h>
#include <stdlib.h>  // NOLINT(modernize-deprecated-headers): mkdtemp

#include <fstream>

#include "distributed/lock/deposit_file.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/distributed/samples.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

std::vector<std::string> problems_of(const NodeFolder& node) {
    std::vector<std::string> problems;
    check_node_files(node.lock, node.node, node.path, [&](const Finding& finding) {
        if (!finding.passed()) problems.push_back(finding.what + ": " + finding.problem);
        return true;
    });
    return problems;
}

fs::path new_folder() {
    std::string name = fs::temp_directory_path() / "holdfast-cluster-XXXXXX";
    return ::mkdtemp(name.data());
}

// Each test gets a copy, because write_cluster() syncs its files to disk, which is slow.
struct WrittenCluster : testing::Test {
    inline static DealtCluster cluster;
    inline static fs::path original;
    const fs::path folder = new_folder();

    static void SetUpTestSuite() {
        cluster = deal(4, 3, 2);
        original = new_folder();
        ASSERT_TRUE(write_cluster(cluster, original, true, {}));
    }
    static void TearDownTestSuite() { fs::remove_all(original); }
    WrittenCluster() { fs::copy(original, folder, fs::copy_options::recursive); }
    ~WrittenCluster() override { fs::remove_all(folder); }
    WrittenCluster(const WrittenCluster&) = delete;
    WrittenCluster& operator=(const WrittenCluster&) = delete;
};

TEST(NodeFolder, Samples_AreValid) {
    const auto found = samples();
    if (found.empty()) GTEST_SKIP() << "no samples here (HOLDFAST_SHARED)";
    for (const Sample& sample : found) {
        for (std::size_t i = 0; i < 4; ++i) {
            const auto node = open_node_folder(sample.folder / ("node" + std::to_string(i)));
            ASSERT_TRUE(node) << node.error().message;
            EXPECT_EQ(node.value().node, i);
            EXPECT_EQ(problems_of(node.value()), std::vector<std::string>{});
        }
    }
}

TEST_F(WrittenCluster, EachFolder_OpensAsItsNode) {
    for (std::size_t i = 0; i < 4; ++i) {
        const auto node = open_node_folder(folder / ("node" + std::to_string(i)));
        ASSERT_TRUE(node) << node.error().message;
        EXPECT_EQ(node.value().node, i);
        EXPECT_EQ(node.value().lock, cluster.lock);
        EXPECT_EQ(problems_of(node.value()), std::vector<std::string>{});
        EXPECT_EQ(fs::status(node.value().path / kEnrKeyFile).permissions(), fs::perms::owner_read | fs::perms::owner_write);
        EXPECT_EQ(fs::status(node.value().path).permissions(), fs::perms::owner_all);
    }
}

TEST_F(WrittenCluster, SharesOfAnotherNode_AreReported) {
    fs::remove_all(folder / "node0" / kKeystoreFolder);
    fs::copy(folder / "node1" / kKeystoreFolder, folder / "node0" / kKeystoreFolder);
    const auto problems = problems_of(open_node_folder(folder / "node0").value());
    ASSERT_EQ(problems.size(), 4U);  // two shares are missing, and two belong to another node
    EXPECT_THAT(problems[0], HasSubstr("no keystore has the share " + to_hex(cluster.lock.validators[0].public_shares[0])));
    EXPECT_THAT(problems[3], HasSubstr("is not a share of this node"));
}

TEST_F(WrittenCluster, UnknownEnrKey_IsRejected) {
    std::ofstream{folder / "node2" / kEnrKeyFile} << std::string(63, '0') << "7\n";
    EXPECT_THAT(open_node_folder(folder / "node2").error().message, HasSubstr("matches no node in"));
    std::ofstream{folder / "node2" / kEnrKeyFile} << "no key";
    EXPECT_THAT(open_node_folder(folder / "node2").error().message, HasSubstr("does not contain an ENR private key"));
}

TEST_F(WrittenCluster, DepositWithAnInvalidSignature_IsReported) {
    ClusterLock other = cluster.lock;
    other.validators[1].deposits[1].message.amount = Gwei{31 * kGweiPerEther};
    std::ofstream{folder / "node0" / "deposit-data.json"} << render_deposits(other, 1).json;
    EXPECT_THAT(problems_of(open_node_folder(folder / "node0").value()),
                testing::ElementsAre(HasSubstr("has an invalid signature")));
}

TEST_F(WrittenCluster, DepositForAnotherAddress_IsReported) {
    ClusterLock other = cluster.lock;
    other.validators[1].deposits[1].message.withdrawal_credentials.bytes[31] ^= 1U;
    std::ofstream{folder / "node0" / "deposit-data.json"} << render_deposits(other, 1).json;
    const auto problems = problems_of(open_node_folder(folder / "node0").value());
    ASSERT_EQ(problems.size(), 1U);
    EXPECT_THAT(problems[0], HasSubstr("do not have the lock's withdrawal address"));
}

}  // namespace
}  // namespace holdfast::distributed
