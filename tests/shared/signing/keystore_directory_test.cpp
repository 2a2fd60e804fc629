// Goal: a directory of keystores is loaded whole, or every problem in it is named at once.
#include "shared/signing/keystore_directory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "shared/base/secret_files.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/keystore_cache.hpp"

namespace holdfast::signing {
namespace {

namespace fs = std::filesystem;

struct KeystoreDirectory : testing::Test {
    fs::path folder;

    void SetUp() override {
        std::string pattern = (fs::temp_directory_path() / "holdfast-keys-XXXXXX").string();
        ASSERT_NE(mkdtemp(pattern.data()), nullptr);
        folder = pattern;
    }
    void TearDown() override { fs::remove_all(folder); }

    void write(const std::string& name, const std::string& text) const {
        std::ofstream{folder / name} << text;
        fs::permissions(folder / name, fs::perms::owner_read | fs::perms::owner_write);
    }
    void write_key(const std::string& name, std::uint64_t index) const {
        write(name + ".json", encrypt_keystore(ethereum::interop_secret(index), "pw" + name, KeyDerivation::kPbkdf2, true));
        write(name + ".txt", "pw" + name + "\n");
    }
    [[nodiscard]] Result<KeystoreLoad> load() const { return load_keystores({folder, {}, {}, 2}, {}); }
};

TEST_F(KeystoreDirectory, PasswordAsWindowsSavesIt) {
    write_key("a", 1);
    write("a.txt", "\xEF\xBB\xBFpwa\r\n");
    EXPECT_TRUE(load().has_value());
    write("a.txt", std::string{"\xFF\xFEp\0w\0a\0", 8});
    EXPECT_TRUE(load().has_value());
    write("a.txt", std::string{"p\0w\0a\0\r\0", 8});
    EXPECT_TRUE(load().has_value()) << "EIP-2335 removes control codes";
    write("a.txt", std::string{"\xFF\xFEp\0w\0a", 7});
    ASSERT_FALSE(load().has_value());
    EXPECT_NE(load().error().message.find("save it as UTF-8"), std::string::npos);
}

TEST_F(KeystoreDirectory, All_LoadedInOrderOfTheirNames) {
    write_key("b", 1);
    write_key("a", 0);
    write_key("c", 2);
    const auto result = load();
    ASSERT_TRUE(result) << result.error().message;
    const auto& keys = result.value().loaded.keys;
    ASSERT_EQ(keys.size(), 3U);
    for (std::uint64_t i = 0; i < 3; ++i) {
        EXPECT_EQ(keys[i], ethereum::derive_public_key(ethereum::interop_secret(i)));
        EXPECT_TRUE(std::ranges::equal(result.value().loaded.vault.at(i), ethereum::interop_secret(i)));
    }
}

TEST_F(KeystoreDirectory, WhatElseLiesBesideThem_IsLeftAsideAndSaid) {
    write_key("keystore-m_12381_3600_0_0_0-1700000000", 0);
    write("deposit_data-1700000000.json", R"([{"pubkey": "aa", "amount": 32000000000}])");
    write("exit.json", R"({"message": {"epoch": "1"}, "signature": "0x"})");
    write("._keystore-m_12381_3600_0_0_0-1700000000.json", "Mac OS X");
    const auto result = load();
    ASSERT_TRUE(result) << result.error().message;
    EXPECT_EQ(result.value().loaded.keys.size(), 1U);
    ASSERT_FALSE(result.value().warnings.empty());
    EXPECT_NE(
        result.value().warnings.back().find("not a keystore): ._keystore-m_12381_3600_0_0_0-1700000000.json (and 2 more)"),
        std::string::npos);
}

TEST_F(KeystoreDirectory, Threads_AsManyAsMemoryHasRoomFor) {
    constexpr std::uint64_t kGiB = 1ULL << 30U;
    EXPECT_EQ(decryption_threads(32, 32 * kGiB), 16U);
    EXPECT_EQ(decryption_threads(2, 32 * kGiB), 2U);
    EXPECT_EQ(decryption_threads(8, kGiB), 1U);
    EXPECT_EQ(decryption_threads(0, 32 * kGiB), 1U);
}

TEST_F(KeystoreDirectory, ToldToStop_TheNextKeystoreIsNotBegun) {
    for (int i = 0; i < 8; ++i) write_key(std::to_string(i), static_cast<std::uint64_t>(i));
    std::stop_source stop;
    std::size_t decrypted = 0;
    KeystoreSource source{folder, {}, {}, 1, stop.get_token()};
    const auto result = load_keystores(source, [&](std::size_t done, std::size_t /*of*/) {
        decrypted = done;
        if (done == 2) stop.request_stop();
    });
    ASSERT_FALSE(result);
    EXPECT_EQ(result.error().code, ErrorCode::kCancelled);
    EXPECT_EQ(decrypted, 2U);
}

TEST_F(KeystoreDirectory, EveryProblem_NamedAtOnce) {
    write_key("good", 0);
    write_key("twice", 0);
    write_key("wrong", 1);
    write("wrong.txt", "other");
    write("broken.json", "{}");
    write("broken.txt", "x");
    write("without.json", encrypt_keystore(ethereum::interop_secret(5), "x", KeyDerivation::kPbkdf2, true));
    const auto result = load();
    ASSERT_FALSE(result);
    const std::string& message = result.error().message;
    EXPECT_NE(message.find("appears twice: in " + (folder / "good.json").string()), std::string::npos) << message;
    EXPECT_NE(message.find("wrong.json: wrong password"), std::string::npos) << message;
    EXPECT_NE(message.find("broken.json: not a usable EIP-2335 keystore"), std::string::npos) << message;
    EXPECT_NE(message.find("without.json: no password"), std::string::npos) << message;
}

TEST_F(KeystoreDirectory, WrongPasswordFile_SuggestsOmittingIt) {
    write_key("a", 0);
    write("all.txt", "other");
    const auto result = load_keystores({folder, {}, folder / "all.txt"}, {});
    ASSERT_FALSE(result);
    EXPECT_NE(result.error().message.find("omit --password-file"), std::string::npos) << result.error().message;
}

TEST_F(KeystoreDirectory, AKeyThatIsThereTwice_ComesOverOnce) {
    write_key("a", 0);
    write_key("b", 0);
    write_key("c", 1);
    const auto found = read_key_folder({folder, {}, {}, {}});
    ASSERT_TRUE(found) << found.error().message;
    const auto result = open_keys(found.value(), {folder, {}, {}, 2}, {});
    ASSERT_TRUE(result) << result.error().message;
    EXPECT_EQ(result.value().loaded.keys.size(), 2U);
    EXPECT_EQ(result.value().loaded.vault.size(), 2U);
    EXPECT_NE(result.value().warnings.back().find("duplicate of a key in another file): b.json"), std::string::npos);
}

TEST_F(KeystoreDirectory, DisabledByTheOperator_LeftOut) {
    write_key("a", 0);
    write_key("b", 1);
    // Without a public key in the file it is known only when it is open.
    std::string unnamed = encrypt_keystore(ethereum::interop_secret(2), "pwc", KeyDerivation::kPbkdf2, true);
    unnamed.replace(unnamed.find("\"pubkey\""), 8, "\"nobody\"");
    write("c.json", unnamed);
    write("c.txt", "pwc");
    KeystoreSource source{folder, {}, {}, 2};
    source.disabled = {ethereum::derive_public_key(ethereum::interop_secret(0)),
                       ethereum::derive_public_key(ethereum::interop_secret(2))};
    const auto result = load_keystores(source, {});
    ASSERT_TRUE(result) << result.error().message;
    ASSERT_EQ(result.value().loaded.keys.size(), 1U);
    EXPECT_EQ(result.value().loaded.keys[0], ethereum::derive_public_key(ethereum::interop_secret(1)));
    EXPECT_TRUE(std::ranges::equal(result.value().loaded.vault.at(0), ethereum::interop_secret(1)));
}

TEST_F(KeystoreDirectory, WrongPassword_TheUsualReasonIsNamed) {
    write_key("a", 0);
    for (const auto& [password, reason] :
         std::vector<std::pair<std::string, std::string>>{{"\"pwa\"\n", "quotes count as part of the password"},
                                                          {"pwa \n", "starts or ends with a space"},
                                                          {"\u201Cpwa\u201D", "word processors"},
                                                          {"\n", "that file is empty"},
                                                          {"pwa\nother\n", "more than one line"}}) {
        write("a.txt", password);
        const auto result = load();
        ASSERT_FALSE(result);
        EXPECT_NE(result.error().message.find(reason), std::string::npos) << result.error().message;
        EXPECT_EQ(result.error().message.find("pwa"), std::string::npos);
    }
}

TEST_F(KeystoreDirectory, OnePasswordForAll) {
    write("a.json", encrypt_keystore(ethereum::interop_secret(0), "same", KeyDerivation::kPbkdf2, true));
    write("b.json", encrypt_keystore(ethereum::interop_secret(1), "same", KeyDerivation::kPbkdf2, true));
    write("password", "same\n");
    EXPECT_TRUE(load_keystores({folder, {}, folder / "password", 2}, {}));
}

TEST_F(KeystoreDirectory, PasswordsInAFolderOfTheirOwn) {
    write("a.json", encrypt_keystore(ethereum::interop_secret(0), "first", KeyDerivation::kPbkdf2, true));
    write("b.json", encrypt_keystore(ethereum::interop_secret(1), "second", KeyDerivation::kPbkdf2, true));
    fs::create_directory(folder / "passwords");
    write("passwords/a.txt", "first");
    write("passwords/b.txt", "second\r\n");
    const auto result = load_keystores({folder, folder / "passwords", {}, 2}, {});
    EXPECT_TRUE(result) << result.error().message;
}

TEST_F(KeystoreDirectory, FileThatIsNoKeystoreByItsSize_Refused) {
    write("large.json", std::string((1U << 20U) + 1, ' '));
    write("large.txt", "x");
    const auto result = load();
    ASSERT_FALSE(result);
    EXPECT_NE(result.error().message.find("larger than 1 MiB"), std::string::npos) << result.error().message;
}

TEST_F(KeystoreDirectory, OnlyOwnerReads_NoWarningOfIt) {
    write_key("a", 0);
    const auto result = load();
    ASSERT_TRUE(result);
    for (const std::string& warning : result.value().warnings) EXPECT_EQ(warning.find("chmod"), std::string::npos) << warning;
}

TEST_F(KeystoreDirectory, SlowKeystoresWithOnePassword_AreDecryptedOnce) {
    constexpr std::uint64_t kCount = 5;
    for (std::uint64_t i = 0; i < kCount; ++i) {
        write(std::to_string(i) + ".json",
              encrypt_keystore(ethereum::interop_secret(i), "same", KeyDerivation::kPbkdf2, false));
    }
    write("password.txt", "same");
    KeystoreSource source{folder, {}, {}, 2};
    source.opened = folder / "opened";
    const auto first = load_keystores(source, {});
    ASSERT_TRUE(first) << first.error().message;
    EXPECT_EQ(first.value().opened_before, 0U);
    write_key("quick", kCount);  // opened at once, and not kept
    const auto second = load_keystores(source, {});
    ASSERT_TRUE(second) << second.error().message;
    EXPECT_EQ(second.value().opened_before, kCount);
    ASSERT_EQ(second.value().loaded.keys.size(), kCount + 1);
    for (std::uint64_t i = 0; i < kCount; ++i) {
        EXPECT_EQ(second.value().loaded.keys[i], ethereum::derive_public_key(ethereum::interop_secret(i)));
    }
    // It doesn't hide a password that is wrong now.
    write("3.txt", "other");
    const auto third = load_keystores(source, {});
    ASSERT_FALSE(third);
    EXPECT_NE(third.error().message.find("3.json: wrong password"), std::string::npos) << third.error().message;
}

TEST_F(KeystoreDirectory, EmptyOrMissing_Refused) {
    EXPECT_EQ(load().error().code, ErrorCode::kNotFound);
    EXPECT_EQ(load_keystores({folder / "none", {}, {}, 1}, {}).error().code, ErrorCode::kIo);
}

TEST_F(KeystoreDirectory, AllDisabled_NoFailureForWhomOtherKeysDo_AndTheyAreNamed) {
    const PublicKey key = ethereum::derive_public_key(ethereum::interop_secret(0));
    write_key("a", 0);
    write("settings.toml", "[keys.\"" + to_hex(key) + "\"]\nenabled = false\n");
    EXPECT_EQ(load().error().code, ErrorCode::kNotFound);
    KeystoreSource source{folder, {}, {}, 1};
    source.disabled = {PublicKey{}};
    source.may_be_empty = true;
    const auto result = load_keystores(source, {});
    ASSERT_TRUE(result) << result.error().message;
    EXPECT_TRUE(result.value().loaded.keys.empty());
    EXPECT_EQ(result.value().disabled, std::vector{key}) << "without what the caller had said";
}

TEST_F(KeystoreDirectory, ReadableByOthers_Warned) {
    write_key("a", 0);
    fs::permissions(folder / "a.txt", fs::perms::others_read, fs::perm_options::add);
    const auto result = load();
    ASSERT_TRUE(result);
    ASSERT_FALSE(result.value().warnings.empty());
    EXPECT_NE(result.value().warnings.front().find("chmod 600"), std::string::npos);
}

TEST_F(KeystoreDirectory, ReadableByAForeignGroup_Warned) {
    constexpr gid_t kForeign = 54321;
    write_key("a", 0);
    fs::permissions(folder / "a.txt", fs::perms::group_read, fs::perm_options::add);
    if (is_own_group(kForeign) || ::chown((folder / "a.txt").c_str(), ::geteuid(), kForeign) != 0) GTEST_SKIP() << "needs root";
    const auto result = load();
    ASSERT_TRUE(result);
    EXPECT_THAT(result.value().warnings, testing::Contains(testing::HasSubstr("chmod 600")));
}

TEST_F(KeystoreDirectory, KubernetesSecret_ReadAsThePlainTree) {
    for (const std::string prefix : {"", "keys/"}) {
        fs::remove_all(folder);
        fs::create_directories(folder / "..2026_01_02" / prefix);
        fs::create_directory_symlink("..2026_01_02", folder / "..data");
        const std::string stem = "..2026_01_02/" + prefix + "a";
        write_key(stem, 0);
        for (const char* ending : {".json", ".txt"}) {
            fs::permissions(folder / (stem + ending), fs::perms::owner_read | fs::perms::group_read);
        }
        for (const auto& entry : fs::directory_iterator{folder / "..data"}) {
            fs::create_symlink("..data" / entry.path().filename(), folder / entry.path().filename());
        }
        const auto result = load();
        ASSERT_TRUE(result) << result.error().message;
        EXPECT_EQ(result.value().loaded.keys.size(), 1U);
        EXPECT_THAT(result.value().warnings, testing::Each(testing::HasSubstr("RLIMIT_MEMLOCK"))) << prefix;
    }
}

TEST_F(KeystoreDirectory, ManyKeys_SeveralThreads_EachSecretHasItsKey) {
    constexpr std::uint64_t kCount = 70;
    for (std::uint64_t i = 0; i < kCount; ++i) write_key(std::to_string(100 + i), i);
    const auto result = load();
    ASSERT_TRUE(result) << result.error().message;
    ASSERT_EQ(result.value().loaded.keys.size(), kCount);
    for (std::uint64_t i = 0; i < kCount; ++i) {
        EXPECT_EQ(result.value().loaded.keys[i], ethereum::derive_public_key(ethereum::interop_secret(i)));
        EXPECT_TRUE(std::ranges::equal(result.value().loaded.vault.at(i), ethereum::interop_secret(i)));
    }
}

TEST_F(KeystoreDirectory, KeystoreReplacedAfterTheScan_TheScannedKeyIsLoaded) {
    write_key("a", 1);
    const Result<KeyFolder> found = read_key_folder({folder, {}, {}});
    ASSERT_TRUE(found);
    write_key("a", 2);
    const auto result = open_keys(found.value(), {folder, {}, {}, 2}, {});
    ASSERT_TRUE(result) << result.error().message;
    EXPECT_THAT(result.value().loaded.keys, testing::ElementsAre(ethereum::derive_public_key(ethereum::interop_secret(1))));
    EXPECT_TRUE(std::ranges::equal(result.value().loaded.vault.at(0), ethereum::interop_secret(1)));
}

TEST_F(KeystoreDirectory, CacheWithSecretOfAnotherKey_Refused) {
    constexpr std::uint64_t kCount = 10;
    KeystoreSource source{folder, {}, {}, 2};
    source.opened = folder / "cache";
    write("password.txt", "pw");
    KeystoreCache cache{source.opened};
    for (std::uint64_t i = 0; i < kCount; ++i) {
        // Only slow keystores are cached. These are never decrypted, so it is enough to change their parameter.
        std::string json = encrypt_keystore(ethereum::interop_secret(i), "pw", KeyDerivation::kPbkdf2, true);
        json.replace(json.find('1', json.find("\"c\"")), 1, "262144");
        write(std::to_string(i) + ".json", json);
        cache.keep(json, "pw", ethereum::interop_secret(i == 3 ? kCount : i));
    }
    ASSERT_TRUE(cache.save(true));
    const auto result = load_keystores(source, {});
    ASSERT_FALSE(result);
    EXPECT_THAT(result.error().message, testing::HasSubstr("3.json contains the key"));
    EXPECT_THAT(result.error().message, testing::Not(testing::HasSubstr("\n")));
}

TEST_F(KeystoreDirectory, Progress_ReachesTheEnd) {
    write_key("a", 0);
    write_key("b", 1);
    std::size_t last = 0;
    ASSERT_TRUE(load_keystores({folder, {}, {}, 2}, [&last](std::size_t done, std::size_t of) {
        EXPECT_EQ(of, 2U);
        last = done;
    }));
    EXPECT_EQ(last, 2U);
}

}  // namespace
}  // namespace holdfast::signing
