// Goal: stored state survives a restart, and only its owner can read it.
#include "stakewise/relayer/store.hpp"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <cstdlib>
#include <filesystem>

namespace holdfast::relayer {
namespace {

class StoreTest : public testing::Test {
protected:
    std::string folder = [] {
        std::string name = (std::filesystem::temp_directory_path() / "holdfast-relayer-XXXXXX").string();
        return std::string{::mkdtemp(name.data())};
    }();
    const PublicKey key{{1, 2, 3}};
    const stakewise::Deposit deposit{Address{{4}}, stakewise::ValidatorType::kCompounding, Gwei{50'000'000'000}};
    const WallTime now{std::chrono::hours{100}};

    void TearDown() override { std::filesystem::remove_all(folder); }
    Store open() { return std::move(Store::open(folder, "hoodi").value()); }
};

TEST_F(StoreTest, StateSurvivesReopening) {
    {
        Store store = open();
        ASSERT_TRUE(store.save_requests(
            {{key, {ValidatorIndex{7}, deposit, now, now}}, {PublicKey{{9}}, {ValidatorIndex{8}, {}, now, now}}}));
        ASSERT_TRUE(store.save_shares(
            {{key, ValidatorIndex{7}, {}, {3, Signature{{5}}}, now}, {key, std::nullopt, deposit, {4, Signature{{6}}}, now}}));
        ASSERT_TRUE(store.save_chain({77, {PublicKey{{8}}}, "Qm", 70, "{}", "Qn", 75, 60}));
    }
    Store store = open();
    const auto requests = store.read_requests().value();
    ASSERT_EQ(requests.size(), 2U);
    EXPECT_EQ(requests[0].requested.deposit, deposit);
    EXPECT_EQ(requests[0].requested.index, ValidatorIndex{7});
    EXPECT_FALSE(requests[1].requested.deposit);
    const auto shares = store.read_shares(now).value();
    ASSERT_EQ(shares.size(), 2U);
    EXPECT_EQ(shares[0].exit, ValidatorIndex{7});
    EXPECT_EQ(shares[0].share.index, 3U);
    EXPECT_EQ(shares[1].deposit, deposit);
    EXPECT_EQ(shares[1].share.signature, Signature{{6}});
    const StoredChain chain = store.read_chain().value();
    EXPECT_EQ(chain.scanned, 77U);
    EXPECT_EQ(chain.deposited, std::vector<PublicKey>{PublicKey{{8}}});
    EXPECT_EQ(chain.oracles, "{}");
    EXPECT_EQ(chain.announced_cid, "Qn");
    EXPECT_EQ(chain.announced_block, 75U);
    EXPECT_EQ(chain.search_next, 60U);
}

TEST_F(StoreTest, DeletesExpiredAndDepositedShares) {
    Store store = open();
    ASSERT_TRUE(store.save_shares({{key, ValidatorIndex{7}, {}, {3, Signature{{5}}}, now}}));
    ASSERT_TRUE(store.save_shares({{PublicKey{{2}}, ValidatorIndex{7}, {}, {3, Signature{{5}}}, now}}));
    ASSERT_TRUE(store.save_chain({1, {key}, "", 0, ""}));
    EXPECT_EQ(store.read_shares(now).value().size(), 1U);
    EXPECT_TRUE(store.read_shares(now + Duration{1}).value().empty());
}

TEST_F(StoreTest, OnlyItsOwnerReadsIt) {
    const Store store = open();
    struct stat status {};
    ASSERT_EQ(::stat((folder + "/relayer.db").c_str(), &status), 0);
    EXPECT_EQ(status.st_mode & (S_IRWXG | S_IRWXO), 0U);
}

TEST_F(StoreTest, AnotherChainOrASecondProcess_Refused) {
    {
        const Store store = open();
        EXPECT_FALSE(Store::open(folder, "hoodi"));
    }
    const auto other = Store::open(folder, "mainnet");
    ASSERT_FALSE(other);
    EXPECT_NE(other.error().message.find("hoodi"), std::string::npos);
}

}  // namespace
}  // namespace holdfast::relayer
