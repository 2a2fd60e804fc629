// Goal: imported keys load again from Holdfast's own directory with their settings, and only the owner can read them.
#include "shared/signing/key_storage.hpp"

#include <gmock/gmock.h>

#include "shared/base/file.hpp"
#include "shared/signing/folder_use.hpp"
#include "shared/signing/keystore_directory.hpp"
#include "tests/shared/signing/key_files.hpp"

namespace holdfast::signing {
namespace {

using testing::HasSubstr;
using testing::UnorderedElementsAre;

struct KeyStorage : KeyFiles {
    [[nodiscard]] KeystoreLoad load(const std::string& name) const {
        auto loaded = load_keystores({path(name), {}, {}, 2}, {});
        EXPECT_TRUE(loaded) << loaded.error().message;
        return loaded ? std::move(loaded).value() : KeystoreLoad{};
    }
    [[nodiscard]] StoredKeys store(const KeystoreLoad& load) const {
        const auto stored = store_keys(load.loaded, load.settings, path("ours"), {});
        EXPECT_TRUE(stored) << stored.error().message;
        return stored ? stored.value() : StoredKeys{};
    }
};

TEST_F(KeyStorage, RoundTrip_ReadableOnlyByOwner) {
    write_by_key("validators", "keystore.json", 1);
    write_by_key("validators", "keystore.json", 2);
    write("validators/" + test_hex(1) + "/suggested_gas_limit.json", "36000000");
    EXPECT_EQ(store(load("validators")).added, 2U);
    const KeystoreLoad again = load("ours");
    EXPECT_THAT(again.loaded.keys, UnorderedElementsAre(test_key(1), test_key(2)));
    for (const std::string& warning : again.warnings) EXPECT_EQ(warning.find("chmod"), std::string::npos) << warning;
    EXPECT_EQ(read_file(path("ours/settings.toml").string(), 10'000).value().find("[keys.\"" + test_hex(2)), std::string::npos);
    EXPECT_THAT(read_file(path("ours/settings.toml").string(), 10'000).value(),
                HasSubstr("[keys.\"" + test_hex(1) + "\"]\ngas_limit = 36000000\n"));
}

TEST_F(KeyStorage, ExistingKeysAndSettingsAreUnchanged) {
    write_by_key("validators", "keystore.json", 1);
    write("validators/" + test_hex(1) + "/suggested_gas_limit.json", "36000000");
    EXPECT_EQ(store(load("validators")).added, 1U);
    const std::string keystore = read_file(path("ours/" + test_hex(1) + ".json").string(), 10'000).value();
    const std::string settings = "[keys.\"" + test_hex(1) + "\"]\ngas_limit = 1\n";
    write("ours/settings.toml", settings);
    write_by_key("validators", "keystore.json", 2);
    write("validators/" + test_hex(2) + "/suggested_gas_limit.json", "2");
    const StoredKeys stored = store(load("validators"));
    EXPECT_EQ(stored.added, 1U);
    EXPECT_EQ(stored.known, 1U);
    EXPECT_EQ(read_file(path("ours/" + test_hex(1) + ".json").string(), 10'000).value(), keystore);
    EXPECT_EQ(read_file(path("ours/settings.toml").string(), 10'000).value(),
              settings + "\n[keys.\"" + test_hex(2) + "\"]\ngas_limit = 2\n");
}

TEST_F(KeyStorage, AClientsOwnFolder_Refused) {
    write_by_key("new", "keystore.json", 5);
    const KeystoreLoad one = load("new");
    write_by_key("nimbus", "keystore.json", 1);
    write("lighthouse/validator_definitions.yml", "---\n");
    for (const std::string folder : {"nimbus", "lighthouse"}) {
        const auto stored = store_keys(one.loaded, one.settings, path(folder), {});
        ASSERT_FALSE(stored) << folder;
        EXPECT_THAT(stored.error().message, HasSubstr("Specify another directory"));
        EXPECT_FALSE(std::filesystem::exists(path(folder + "/" + test_hex(5) + ".json")));
    }
    EXPECT_THAT(load("nimbus").loaded.keys, testing::ElementsAre(test_key(1)));
}

TEST_F(KeyStorage, Settings_RenderedAsToml) {
    KeySettings settings;
    settings.graffiti = parse_graffiti("say \"h\u00E9\"\\").value();
    settings.builder = false;
    settings.builder_boost_factor = ~std::uint64_t{0};
    EXPECT_EQ(render_key_settings(test_key(1), settings),
              "[keys.\"" + test_hex(1) +
                  "\"]\ngraffiti = \"say \\\"h\u00E9\\\"\\\\\"\nbuilder = false\nbuilder_boost_factor = \"always\"\n");
}

TEST_F(KeyStorage, Remove_TakesTheKeyWithItsPasswordAndSettingsOnly) {
    for (std::uint64_t number = 1; number <= 2; ++number) {
        write_by_key("validators", "keystore.json", number);
        write("validators/" + test_hex(number) + "/suggested_gas_limit.json", "36000000");
    }
    EXPECT_EQ(store(load("validators")).added, 2U);
    const KeyFolder all = read_key_folder({path("ours"), {}, {}, {}}).value();
    ASSERT_TRUE(remove_keys({test_key(1)}, all, path("ours")));
    EXPECT_THAT(load("ours").loaded.keys, testing::ElementsAre(test_key(2)));
    EXPECT_FALSE(std::filesystem::exists(path("ours/" + test_hex(1) + ".json")));
    EXPECT_FALSE(std::filesystem::exists(path("ours/" + test_hex(1) + ".txt")));
    const std::string settings = read_file(path("ours/settings.toml").string(), 10'000).value();
    EXPECT_EQ(settings.find(test_hex(1)), std::string::npos);
    EXPECT_THAT(settings, HasSubstr("[keys.\"" + test_hex(2) + "\"]\ngas_limit = 36000000\n"));
}

TEST_F(KeyStorage, Remove_KeepsSharedPassword) {
    for (std::uint64_t number = 1; number <= 2; ++number) {
        write("together/" + std::to_string(number) + ".json",
              encrypt_keystore(ethereum::interop_secret(number), "of all", KeyDerivation::kPbkdf2, true));
    }
    write("together/password.txt", "of all");
    const KeyFolder all = read_key_folder({path("together"), {}, {}, {}}).value();
    ASSERT_TRUE(remove_keys({test_key(1)}, all, path("together")));
    EXPECT_THAT(load("together").loaded.keys, testing::ElementsAre(test_key(2)));
}

TEST_F(KeyStorage, Remove_OfTheLastSettings_LeavesAValidFile) {
    write("ours/a.json", test_keystore(1));
    write("ours/settings.toml", render_key_settings(test_key(1), {.gas_limit = 1}));
    ASSERT_TRUE(remove_keys({test_key(1)}, read_key_folder({path("ours"), {}, {}, {}}).value(), path("ours")));
    EXPECT_TRUE(check_addable(path("ours")));
}

TEST_F(KeyStorage, KeysAreInUse_WhicheverDirectoryAboveThemWasGiven) {
    write_by_key("data/validators", "keystore.json", 1);
    write("flat/a.json", test_keystore(2));
    write("flat/new/b.json", test_keystore(3));
    const auto is_free = [this](const std::string& name) {
        return check_keys_not_in_use(path(name), read_key_folder({path(name), {}, {}, {}}).value().keys).has_value();
    };
    EXPECT_TRUE(is_free("data"));
    for (const std::string used : {"data", "data/validators"}) {
        const FolderUse instance{path(used)};
        EXPECT_FALSE(is_free("data")) << used;
        EXPECT_FALSE(is_free("data/validators")) << used;
    }
    const FolderUse instance{path("flat")};
    EXPECT_TRUE(is_free("flat/new")) << "it does not load subdirectories";
}

TEST_F(KeyStorage, FolderIsInUseWhileLocked) {
    write("ours/settings.toml", "");
    EXPECT_FALSE(folder_in_use(path("ours")));
    {
        const FolderUse primary{path("ours")};
        const FolderUse secondary{path("ours")};
        EXPECT_TRUE(folder_in_use(path("ours")));
        EXPECT_EQ(primary.conflict(), "");
        const FolderUse signer{path("ours"), FolderUser::kSharedCluster};
        EXPECT_THAT(signer.conflict(), HasSubstr("in fenced mode"));
        EXPECT_THAT(primary.conflict(), HasSubstr("in shared mode"));
    }
    EXPECT_FALSE(folder_in_use(path("ours")));
    EXPECT_FALSE(folder_in_use(path("nowhere")));
}

}  // namespace
}  // namespace holdfast::signing
