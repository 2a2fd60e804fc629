#include "distributed/operations/registration_store.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "distributed/operations/operation_files.hpp"
#include "shared/base/file.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "tests/distributed/dealt.hpp"
#include "tests/protector/temporary_directory.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

constexpr std::uint8_t kOfLock = 0xaa;

class RegistrationStoreTest : public testing::Test {
protected:
    ClusterLock lock = deal(4, 3, 2).lock;
    protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    fs::path folder{directory / "node"};
    fs::path other{directory / "other"};

    RegistrationStoreTest() {
        fs::create_directory(folder);
        fs::create_directory(other);
    }

    // `later`: seconds after the lock's registration.
    [[nodiscard]] SignedRegistration change(std::uint8_t address, std::uint64_t later, std::size_t validator = 0) const {
        ethereum::ValidatorRegistration message = lock.validators[validator].registration.message;
        message.fee_recipient = Address{{address}};
        message.timestamp += later;
        const ethereum::HashedMessage root{registration_signing_root(lock, message)};
        return {message, ethereum::bls_sign(ethereum::interop_secret(validator), root)};
    }
    void write(const std::string& text) const { ASSERT_TRUE(write_private_file((folder / kOverridesFile).string(), text)); }
    void install(const std::vector<SignedRegistration>& registrations) const { write(render_overrides(registrations)); }
    [[nodiscard]] RegistrationStore open(const fs::path& data_dir = {}) const {
        return RegistrationStore::open(lock, folder, data_dir).value();
    }
    [[nodiscard]] std::uint8_t recipient(const RegistrationStore& store, std::size_t validator = 0) const {
        return store.registrations().find(lock.validators[validator].key)->message.fee_recipient.bytes[0];
    }
};

TEST_F(RegistrationStoreTest, WithoutAFile_TheLockApplies_AndNothingIsWritten) {
    RegistrationStore store = open();
    EXPECT_EQ(recipient(store), kOfLock);
    EXPECT_EQ(store.problem(), "");
    EXPECT_TRUE(store.save_applied());
    EXPECT_TRUE(fs::is_empty(folder));
}

TEST_F(RegistrationStoreTest, TheNewestTimestampWins) {
    RegistrationStore store = open();
    install({change(1, 0)});
    EXPECT_FALSE(store.reload());
    EXPECT_THAT(store.problem(), HasSubstr("is not newer"));
    install({change(2, 20), change(1, 10)});
    EXPECT_TRUE(store.reload());
    EXPECT_FALSE(store.reload());
    EXPECT_EQ(recipient(store), 2);
    EXPECT_EQ(recipient(store, 1), kOfLock);
    EXPECT_EQ(store.problem(), "");
}

TEST_F(RegistrationStoreTest, NoFileRevertsAChange_AlsoAfterARestart) {
    const std::string good = render_overrides({change(2, 20)});
    SignedRegistration edited = change(3, 30);
    edited.message.gas_limit += 1;
    for (const fs::path& data_dir : {other, fs::path{}}) {
        write(good);
        RegistrationStore store = open(data_dir);
        ASSERT_TRUE(store.save_applied());
        for (const std::string& text : {good.substr(0, good.size() / 2), std::string{}, std::string{"[]"},
                                        std::string{"delete"}, render_overrides({change(1, 10)}),
                                        render_overrides({change(1, 20)}), render_overrides({change(4, 40, 1), edited})}) {
            write(text);
            if (text == "delete") fs::remove(folder / kOverridesFile);
            EXPECT_FALSE(store.reload()) << text;
            for (const RegistrationStore& one : {store, open(data_dir)}) {
                EXPECT_EQ(recipient(one), 2) << text;
                EXPECT_EQ(recipient(one, 1), kOfLock) << text;
                EXPECT_THAT(one.problem(), HasSubstr(kOverridesFile)) << text;
            }
        }
        write("\xEF\xBB\xBF" + good + "\r\n");
        store.reload();
        EXPECT_EQ(store.problem(), "");
    }
}

TEST_F(RegistrationStoreTest, ADataDirectoryAddedLater_KeepsWhatWasApplied) {
    install({change(2, 20)});
    ASSERT_TRUE(open().save_applied());
    fs::remove(folder / kOverridesFile);
    EXPECT_EQ(recipient(open(other)), 2);
}

TEST_F(RegistrationStoreTest, AnInvalidFileWithoutACopy_FailsToOpen) {
    write("[{");
    EXPECT_THAT(RegistrationStore::open(lock, folder).error().message, HasSubstr("the fee recipients are unknown"));
    fs::rename(folder / kOverridesFile, folder / kAppliedOverridesFile);
    EXPECT_FALSE(RegistrationStore::open(lock, folder));
    fs::remove(folder / kAppliedOverridesFile);
    fs::create_symlink(other / "gone", folder / kOverridesFile);
    EXPECT_FALSE(RegistrationStore::open(lock, folder));
}

TEST_F(RegistrationStoreTest, ValidatorsOfAnotherCluster_AreReported) {
    SignedRegistration foreign = change(1, 10);
    foreign.message.pubkey = PublicKey{{9}};
    install({foreign, change(2, 20)});
    const RegistrationStore store = open();
    EXPECT_EQ(recipient(store), 2);
    EXPECT_THAT(store.problem(), HasSubstr("is not in this cluster"));
}

TEST_F(RegistrationStoreTest, CarryOver_KeepsTheNewestOfBothFolders) {
    ASSERT_TRUE(carry_over_registrations(lock, folder, other));
    EXPECT_TRUE(fs::is_empty(other));
    install({change(1, 10), change(1, 10, 1)});
    ASSERT_TRUE(write_private_file((other / kOverridesFile).string(), render_overrides({change(2, 20)})));
    ASSERT_TRUE(carry_over_registrations(lock, folder, other));
    const ClusterLock reshared = deal(5, 4, 2).lock;
    const RegistrationStore store = RegistrationStore::open(reshared, other).value();
    EXPECT_EQ(recipient(store), 2);
    EXPECT_EQ(recipient(store, 1), 1);
}

}  // namespace
}  // namespace holdfast::distributed
