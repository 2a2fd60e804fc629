// Goal: killing a process at any point of an import or deletion leaves no key that signs without its slashing-protection data,
// none that signs after "deleted", and no partly written file. Method: a child imports and deletes in a loop, records its
// progress in a journal, and is killed at a random time. Its folder is then opened as at the next start.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <thread>

#include "shared/base/random.hpp"
#include "tests/instance/keymanager/managed_instance.hpp"

namespace holdfast::keymanager {
namespace {

constexpr std::uint64_t kKeys = 3;
constexpr int kKills = 200;

// Closes `first_turn` after the first import and deletion.
[[noreturn]] void import_and_delete(const std::string& folder, const std::string& journal, int first_turn) {
    const int file = ::open(journal.c_str(), O_WRONLY | O_APPEND | O_CREAT, 0600);
    const auto note = [file](const std::string& what, const PublicKey& key) {
        const std::string line = what + " " + to_hex(key) + "\n";
        if (::write(file, line.data(), line.size()) != static_cast<ssize_t>(line.size())) ::_exit(2);
    };
    TestEnvironment env;
    env.protectors.on_enrolled = [&note](const PublicKey& key) { note("enrolled", key); };
    ManagedInstance instance{env, "primary", folder};
    std::vector<EncryptedKey> keystores;
    for (std::uint64_t i = 0; i < kKeys; ++i) keystores.push_back(sealed(i));
    for (std::uint64_t turn = 0;; ++turn) {
        const std::uint64_t which = turn % kKeys;
        instance.import({keystores[which]});
        const PublicKey gone = key_of((turn + 1) % kKeys);
        // The protectors start empty in each run. That changes the status, but not the result.
        const std::string outcome = instance.remove(gone).statuses.front().outcome;
        if (outcome != "error") note("deleted", gone);
        if (turn == 0) ::close(first_turn);
    }
}

// SIGKILL can cut a write at a page boundary. The result is then the same as for a kill just before that write.
void remove_incomplete_line(const std::string& journal) {
    std::ifstream file{journal};
    if (!file) return;
    std::string text;
    std::getline(file, text, '\0');
    std::filesystem::resize_file(journal, text.rfind('\n') + 1);
}

// The last journal entry for each key.
std::map<PublicKey, std::string> last_outcomes(const std::string& journal) {
    std::map<PublicKey, std::string> last;
    std::ifstream file{journal};
    std::string outcome;
    std::string key;
    while (file >> outcome >> key) last[parse_hex<PublicKey>(key).value()] = outcome;
    return last;
}

// Counts the key files whose write was interrupted.
std::size_t count_unfinished(const std::string& folder) {
    std::size_t count = 0;
    std::error_code none_yet;
    for (const auto& file : std::filesystem::directory_iterator{folder + "/keys", none_yet}) {
        const std::string ending = file.path().extension().string();
        if (ending != ".json" && ending != ".txt") ++count;
    }
    return count;
}

TEST(KilledProcess, NoUnenrolledOrDeletedKeySigns) {
    const protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    const std::string journal = directory / "journal";
    SeededRandom random{7};
    std::size_t found = 0;
    for (int kill = 0; kill < kKills; ++kill) {
        std::array<int, 2> first_turn{};
        ASSERT_EQ(::pipe(first_turn.data()), 0);
        const pid_t child = ::fork();
        if (child == 0) import_and_delete(directory / "keys", journal, first_turn[1]);
        ASSERT_GT(child, 0);
        ::close(first_turn[1]);
        // Some kills wait for an import, which a slow machine may never finish within the delay below.
        char unused = 0;
        if (kill % 4 == 0) {
            ASSERT_EQ(::read(first_turn[0], &unused, 1), 0);
        }
        ::close(first_turn[0]);
        std::this_thread::sleep_for(std::chrono::microseconds{2000 + random.below(20'000)});
        ::kill(child, SIGKILL);
        int status = 0;
        ASSERT_EQ(::waitpid(child, &status, 0), child);
        ASSERT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL) << "the child ended before kill " << kill;
        remove_incomplete_line(journal);
        const std::map<PublicKey, std::string> last = last_outcomes(journal);
        TestEnvironment env;
        const ManagedInstance next{env, "primary", directory / "keys"};
        ASSERT_EQ(count_unfinished(directory / "keys"), 0U) << "kill " << kill;
        for (std::uint64_t i = 0; i < kKeys; ++i) {
            if (!next.signs(key_of(i))) continue;
            ++found;
            const auto outcome = last.find(key_of(i));
            ASSERT_NE(outcome, last.end()) << "the key was never enrolled; kill " << kill;
            ASSERT_EQ(outcome->second, "enrolled") << "kill " << kill;
        }
    }
    EXPECT_GT(found, 0U);
}

}  // namespace
}  // namespace holdfast::keymanager
