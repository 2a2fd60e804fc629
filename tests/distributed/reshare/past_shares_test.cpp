// Goal: a node's folder records whether its shares have stopped, and which of them replace older shares. Method: folders with
// the files of two clusters.
#include "distributed/reshare/past_shares.hpp"

#include <gmock/gmock.h>
#include <stdlib.h>  // NOLINT(modernize-deprecated-headers): mkdtemp

#include <filesystem>
#include <fstream>

#include "distributed/reshare/stop_receipt.hpp"
#include "tests/distributed/dealt.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

fs::path new_past_folder() {
    std::string name = fs::temp_directory_path() / "holdfast-past-XXXXXX";
    return ::mkdtemp(name.data());
}

struct PastSharesTest : testing::Test {
    const DealtCluster old = deal(4, 3, 1);
    const DealtCluster fresh = deal(5, 4, 2);
    const NodeFolder folder{new_past_folder(), fresh.lock, 1};

    PastSharesTest() = default;
    PastSharesTest(const PastSharesTest&) = delete;
    PastSharesTest& operator=(const PastSharesTest&) = delete;
    ~PastSharesTest() override { fs::remove_all(folder.path); }

    void write_receipt_of(const DealtCluster& cluster) const {
        const StopReceipt stopped{1, std::vector<protection::ValidatorRecord>(cluster.lock.validators.size())};
        std::ofstream{folder.path / "stopped-node1.json"}
            << write_stop_receipt(stopped, cluster.lock, Root{}, cluster.nodes[1].enr_key.view());
    }
};

TEST_F(PastSharesTest, OnlyAReceiptOfTheseSharesStopsThem) {
    EXPECT_FALSE(has_stopped(folder).value());
    write_receipt_of(old);
    EXPECT_FALSE(has_stopped(folder).value());
    write_receipt_of(fresh);
    EXPECT_TRUE(has_stopped(folder).value());
    std::ofstream{folder.path / "stopped-node1.json"} << "{}";
    EXPECT_THAT(has_stopped(folder).error().message, HasSubstr("stopped-node1.json: "));
}

TEST_F(PastSharesTest, ReplacementShares_BelongToTheOldLocksValidators) {
    EXPECT_THAT(replacement_shares(folder).value(), testing::IsEmpty());
    ASSERT_TRUE(keep_old_lock(folder, old.lock));
    ASSERT_TRUE(keep_old_lock(folder, old.lock));
    EXPECT_THAT(replacement_shares(folder).value(), testing::ElementsAre(fresh.lock.validators[0].public_shares[1]));
    EXPECT_THAT(keep_old_lock(folder, deal(4, 4, 1).lock).error().message, HasSubstr("belongs to other shares"));
    EXPECT_THAT(keep_old_lock(folder, fresh.lock).error().message, HasSubstr("is the current lock of"));
    std::ofstream{folder.path / kOldLockFile} << "{";
    EXPECT_FALSE(replacement_shares(folder));
}

TEST_F(PastSharesTest, AnOldLockWithTheSameShares_IsNotStored) {
    ClusterLock before_adding = fresh.lock;
    before_adding.validators.pop_back();
    before_adding.lock_hash = Root{};
    EXPECT_THAT(keep_old_lock(folder, before_adding).error().message, HasSubstr("there is nothing to hand over"));
    EXPECT_THAT(replacement_shares(folder).value(), testing::IsEmpty());
}

}  // namespace
}  // namespace holdfast::distributed
