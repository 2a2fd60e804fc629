// Protectors that were all rolled back to one snapshot refuse what may have been signed since, while an outage or a briefly
// wrong clock costs as little as possible. The cluster is 3 of 4, epochs last 384 s, and the current epoch is 100.
#include "protector/recovery/continuity.hpp"

#include <gtest/gtest.h>

#include <map>

#include "protector/ledger.hpp"
#include "shared/base/random.hpp"
#include "tests/protector/cluster_files.hpp"

namespace holdfast::protector {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr WallTime kGenesis{seconds{1'700'000'000}};
constexpr WallTime kNow = kGenesis + seconds{12 * 3200};
constexpr SteadyTime kStart{seconds{5000}};
const protection::Bound kNone{};
const protection::Bound kBound{Epoch{100}, Slot{3201}};

struct ContinuityTest : testing::Test {
    static protection::Cluster cluster(std::size_t members = 4, std::size_t quorum = 3) {
        std::vector<std::string> urls;
        for (std::size_t i = 1; i <= members; ++i) urls.push_back("http://127.0.0." + std::to_string(i) + ":1");
        return make_cluster(urls, quorum, kGenesis);
    }
    static Continuity started(std::optional<Duration> away, const protection::Cluster& cluster = ContinuityTest::cluster()) {
        Continuity memory{cluster, away ? std::optional{kNow - *away} : std::nullopt, kStart};
        memory.update(kNow, kStart);
        return memory;
    }
};

TEST_F(ContinuityTest, NewDatabase_OrQuickRestartOfASoleProtector_IsNoInterruption) {
    EXPECT_FALSE(started(std::nullopt).interrupted());
    EXPECT_FALSE(started(minutes{6}, cluster(1, 1)).interrupted());
    EXPECT_EQ(started(minutes{6}, cluster(1, 1)).pending(kNow, kStart), kNone);
}

TEST_F(ContinuityTest, QuickRestart_IsBoundedUntilABlockingSetConfirmsIt) {
    Continuity memory = started(seconds{3}, cluster(3, 2));
    const protection::Bound of_peer{Epoch{90}, Slot{2881}};
    memory.vouched_by("p2", of_peer);
    memory.update(kNow, kStart);
    EXPECT_EQ(memory.pending(kNow, kStart), kBound);
    memory.vouched_by("p3", {});
    memory.update(kNow, kStart);
    EXPECT_EQ(memory.pending(kNow, kStart), kNone);
    EXPECT_EQ(memory.inherited(), of_peer);
}

TEST_F(ContinuityTest, FirstTwoEpochs_HaveNoBound) {
    const Continuity memory = started(std::nullopt);
    EXPECT_EQ(memory.bound_at(kGenesis + seconds{12 * 64 - 1}, kStart), kNone);
    EXPECT_EQ(memory.bound_at(kGenesis + seconds{12 * 64}, kStart), (protection::Bound{Epoch{2}, Slot{65}}));
}

TEST_F(ContinuityTest, OlderThanAnEpoch_RefusesWhatMayHaveBeenSignedSince) {
    Continuity memory = started(hours{8});
    EXPECT_TRUE(memory.interrupted());
    EXPECT_EQ(memory.pending(kNow, kStart), kBound);
    const Duration later = minutes{5};
    memory.update(kNow + later, kStart + later);
    EXPECT_EQ(memory.pending(kNow + later, kStart + later), kBound) << "the bound does not advance";
    memory.settle();
    memory.update(kNow + later, kStart + later);
    EXPECT_FALSE(memory.interrupted());
}

TEST_F(ContinuityTest, EnoughPeersThatKeptRunning_EndTheWait) {
    Continuity memory = started(hours{8});
    memory.vouched_by("p2", {});
    memory.vouched_by("p2", {});
    memory.update(kNow, kStart);
    EXPECT_TRUE(memory.interrupted()) << "a single peer may have been partitioned";
    memory.vouched_by("p3", {});
    memory.update(kNow, kStart);
    EXPECT_FALSE(memory.interrupted());
    memory.update(kNow + hours{1}, kStart + hours{1});
    EXPECT_FALSE(memory.interrupted());
}

TEST_F(ContinuityTest, SingleProtector_HasNoPeerToConfirmIt) { EXPECT_TRUE(started(hours{8}, cluster(1, 1)).interrupted()); }

// For example, one bad response from a time server.
TEST_F(ContinuityTest, BrieflyWrongClock_HasNoLastingEffect) {
    Continuity memory = started(seconds{3}, cluster(1, 1));
    memory.update(kNow + hours{24}, kStart + seconds{1});
    EXPECT_TRUE(memory.interrupted());
    memory.update(kNow + seconds{2}, kStart + seconds{2});
    EXPECT_FALSE(memory.interrupted());
    EXPECT_EQ(memory.pending(kNow + seconds{2}, kStart + seconds{2}), kNone);
}

TEST_F(ContinuityTest, MachineThatStartsIn1970) {
    for (const Duration away : {Duration{seconds{3}}, Duration{hours{8}}}) {
        Continuity memory{cluster(1, 1), kNow - away, kStart};
        memory.update(WallTime{seconds{1}}, kStart);
        EXPECT_FALSE(memory.alive(WallTime{seconds{1}}));
        memory.update(kNow + minutes{1}, kStart + minutes{1});
        EXPECT_EQ(memory.interrupted(), away == hours{8});
    }
    // Here the earlier time was the wrong one.
    Continuity memory = started(std::nullopt);
    for (Duration passed{}; passed < minutes{10}; passed += minutes{1})
        memory.update(kNow - hours{24} + passed, kStart + passed);
    EXPECT_TRUE(memory.alive(kNow - hours{24} + minutes{9}));
}

// The snapshot includes the machines' RAM: no process restarts, and only the wall clock advances.
TEST_F(ContinuityTest, ProcessThatIsRolledBackWhileItRuns) {
    Continuity memory = started(std::nullopt);
    memory.update(kNow + hours{8}, kStart + seconds{1});
    EXPECT_TRUE(memory.interrupted());
    EXPECT_EQ(memory.pending(kNow + hours{8}, kStart + seconds{1}).target, Epoch{100 + 75});
}

TEST_F(ContinuityTest, SlowClock_TheChainsHeadCountsForAnEpoch) {
    Continuity memory = started(hours{8});
    EXPECT_EQ(memory.latest(kNow, kStart).slot, Slot{3201});
    memory.on_chain_head(Slot{3233}, kNow, kStart);
    EXPECT_EQ(memory.latest(kNow, kStart).slot, Slot{3201}) << "more than 32 slots ahead";
    memory.on_chain_head(Slot{3231}, kNow, kStart);
    EXPECT_EQ(memory.latest(kNow, kStart).slot, Slot{3232});
    EXPECT_EQ(memory.pending(kNow, kStart), (protection::Bound{Epoch{101}, Slot{3232}}));
    EXPECT_EQ(memory.latest(kNow + minutes{7}, kStart + minutes{7}).slot, Slot{3236});
}

// Two clients ask the real ledger for different messages, up to 40 slots ahead. It is restored from a snapshot at random times.
TEST_F(ContinuityTest, RestoredSnapshots_NeverApproveASecondMessage) {
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        SeededRandom random{seed};
        Continuity memory = started(std::nullopt, cluster(1, 1));
        Ledger ledger{{protection::Mode::kShared}};
        std::map<std::pair<bool, std::uint64_t>, Root> approved;  // by kind, and target or slot
        for (Duration passed{}; passed < hours{1}; passed += seconds{random.below(12)}) {
            if (passed > minutes{7} && random.below(60) == 0) {
                ledger = Ledger{{protection::Mode::kShared}};
                memory = Continuity{cluster(1, 1), kNow, kStart + passed};
            }
            const WallTime now = kNow + passed;
            memory.update(now, kStart + passed);
            const Asker asker{0, "primary", memory.latest(now, kStart + passed), now, memory.pending(now, kStart + passed)};
            const Slot slot = ChainClock{cluster().chain}.at(now).slot + random.below(40);
            Root root;
            root.bytes[0] = static_cast<std::uint8_t>(1 + random.below(2));
            const bool block = random.below(2) == 0;
            const Command command =
                block
                    ? Command{BlockBatch{{PublicKey{}}, {{slot, root}}, asker}}
                    : AttestationBatch{{PublicKey{}}, {{Epoch{slot.value / 32 - 1}, Epoch{slot.value / 32}, root}}, {}, asker};
            std::string row;
            if (!ledger.apply(command, row).verdicts.front().yes()) continue;
            const auto first = approved.try_emplace({block, block ? slot.value : slot.value / 32}, root).first;
            ASSERT_EQ(first->second, root) << "seed " << seed << ", slot " << slot.value;
        }
        EXPECT_GT(approved.size(), 3U);
    }
}

}  // namespace
}  // namespace holdfast::protector
