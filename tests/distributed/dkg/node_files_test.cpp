// Goal: a node's folder is complete once its lock exists, even after an interrupted attempt; other keys are left untouched.
#include "distributed/dkg/node_files.hpp"

#include <gmock/gmock.h>
#include <stdlib.h>  // NOLINT(modernize-deprecated-headers): mkdtemp

#include <deque>

#include "distributed/dkg/encrypted_shares.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "shared/base/file.hpp"
#include "tests/distributed/dkg/participants.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;

struct DkgNodeFiles : testing::Test {
    inline static const Participants* all;
    inline static std::deque<TestNode>* nodes;
    fs::path folder;

    static void SetUpTestSuite() {
        all = new Participants{3, 2, 1};
        nodes = new std::deque<TestNode>;
        for (std::size_t i = 0; i < 3; ++i) nodes->emplace_back(*all, i);
        for (std::size_t round = 0; round < 5; ++round) {
            for (TestNode& node : *nodes) node.write();
            for (TestNode& from : *nodes) {
                for (TestNode& to : *nodes) deliver_all(from, to);
            }
        }
    }
    static void TearDownTestSuite() {
        delete nodes;
        delete all;
    }
    DkgNodeFiles() {
        std::string name = fs::temp_directory_path() / "holdfast-made-XXXXXX";
        folder = ::mkdtemp(name.data());
        EXPECT_TRUE(write_enr_key(all->enr_keys[1], folder));
    }
    ~DkgNodeFiles() override { fs::remove_all(folder); }
    DkgNodeFiles(const DkgNodeFiles&) = delete;
    DkgNodeFiles& operator=(const DkgNodeFiles&) = delete;

    [[nodiscard]] Result<void> store() const { return store_node((*nodes)[1].ceremony(), 1, nullptr, folder, {}); }
    [[nodiscard]] std::vector<std::string> problems() const {
        std::vector<std::string> found;
        const auto report = [&found](const Finding& finding) {
            if (!finding.passed()) found.push_back(finding.what + ": " + finding.problem);
            return true;
        };
        const auto node = open_node_folder(folder);
        if (!node) return {node.error().message};
        check_node_files(node.value().lock, 1, folder, report);
        check_transport_files(node.value().lock, 1, folder, report);
        return found;
    }
};

TEST_F(DkgNodeFiles, StoredFiles_FormAValidNodeFolder) {
    ASSERT_TRUE(store());
    ASSERT_TRUE(store_deposits(*(*nodes)[1].ceremony().lock(), folder));
    EXPECT_EQ(problems(), std::vector<std::string>{});
    EXPECT_TRUE(fs::exists(folder / "deposit-data.json"));
    EXPECT_TRUE(store());  // idempotent
}

TEST_F(DkgNodeFiles, InterruptedStore_CanBeRepeated) {
    fs::create_directories(folder / "validator_keys.new");
    ASSERT_TRUE(write_private_file(folder / "validator_keys.new" / "keystore-0.json", "half of it"));
    ASSERT_TRUE(store());
    fs::remove(folder / kLockFile);
    ASSERT_TRUE(store());
    EXPECT_EQ(problems(), std::vector<std::string>{});
}

TEST_F(DkgNodeFiles, FolderWithOtherKeys_IsRejected) {
    ASSERT_TRUE(write_shares((*nodes)[0].ceremony().shares(), folder / kKeystoreFolder, {}));
    EXPECT_EQ(store().error().code, ErrorCode::kRefused);
    EXPECT_FALSE(fs::exists(folder / kLockFile));
}

TEST_F(DkgNodeFiles, CeremonyKey_ExistsUntilDeleted) {
    ASSERT_TRUE(write_ceremony_key(all->ceremony_keys[1], folder));
    const auto key = read_ceremony_key(folder);
    ASSERT_TRUE(key && key.value());
    EXPECT_TRUE(std::ranges::equal(key.value()->view(), all->ceremony_keys[1].view()));
    ASSERT_TRUE(delete_ceremony_key(folder));
    EXPECT_FALSE(read_ceremony_key(folder).value());
    EXPECT_TRUE(delete_ceremony_key(folder));
}

// A complaint reveals the shared secret of two nodes, which would be the same in the next plan.
TEST_F(DkgNodeFiles, Complaint_DeletesTheCeremonyKeyFirst) {
    TestNode byzantine{*all, 0};
    byzantine.write();
    DkgMessage deal = read_dkg_message(byzantine.messages().front()).value();
    std::string body{deal.body};
    char& in_our_ciphertext = body.at(body.size() - 2 * encrypted_size(1));
    in_our_ciphertext = static_cast<char>(in_our_ciphertext ^ 1);
    deal.body = body;

    TestNode node{*all, 1};
    const DkgMessageFolder messages{folder / "messages"};
    ASSERT_TRUE(messages.make());
    ASSERT_TRUE(write_ceremony_key(all->ceremony_keys[1], folder));
    node.write();
    ASSERT_TRUE(store_dkg_message(node.ceremony(), node.messages().back(), messages, folder));
    EXPECT_TRUE(read_ceremony_key(folder).value());
    node.take(write_dkg_message(deal, all->enr_keys[0].view()));
    node.write();
    ASSERT_TRUE(node.ceremony().has_complained());
    ASSERT_TRUE(store_dkg_message(node.ceremony(), node.messages().back(), messages, folder));
    EXPECT_FALSE(read_ceremony_key(folder).value());
    EXPECT_THAT(messages.read().value(), testing::SizeIs(2));
}

}  // namespace
}  // namespace holdfast::distributed
