// The ledger lets nobody sign a message that conflicts with unknown history. The search is exhaustive: the
// key enters in epoch 4, slot 4, and any message up to then may have been signed elsewhere.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "protector/ledger.hpp"

namespace holdfast::protector {
namespace {

constexpr std::uint64_t kEntered = 4;
constexpr std::uint64_t kLastAsked = 7;
constexpr protection::Bound kEntryBound{Epoch{kEntered}, Slot{kEntered}};

enum class Entry : std::uint8_t { kImport, kLift, kLoadedByClient, kProtectorRestored };

Ledger ledger_after(Entry entry) {
    Ledger ledger{{protection::Mode::kShared}};
    std::string row;
    if (entry == Entry::kImport) ledger.apply(ImportCommand{{{PublicKey{}, {}}}, true, {}, kEntryBound}, row);
    if (entry == Entry::kProtectorRestored) ledger.apply(FloorCommand{{}, false, kEntryBound}, row);
    if (entry == Entry::kLift) {
        ledger.apply(HaltCommand{{PublicKey{}}, true}, row);
        ledger.apply(HaltCommand{{PublicKey{}}, false, kEntryBound}, row);
    }
    return ledger;
}

bool conflicts_with_some_history(std::uint64_t source, std::uint64_t target) {
    for (std::uint64_t lost_target = 1; lost_target <= kEntered; ++lost_target) {
        for (std::uint64_t lost_source = 0; lost_source < lost_target; ++lost_source) {
            const bool surrounds = source < lost_source && lost_target < target;
            const bool surrounded = lost_source < source && target < lost_target;
            if (target == lost_target || surrounds || surrounded) return true;
        }
    }
    return false;
}

struct Mistakes {
    int unsafe{0};
    int needless_refusals{0};

    void note(bool approved, bool conflicts) {
        unsafe += approved && conflicts ? 1 : 0;
        needless_refusals += !approved && !conflicts ? 1 : 0;
    }
};

Mistakes search() {
    Mistakes mistakes;
    for (const Entry entry : {Entry::kImport, Entry::kLift, Entry::kLoadedByClient, Entry::kProtectorRestored}) {
        Asker asker{0, "primary", {Epoch{kLastAsked}, Slot{kLastAsked}}, {}};
        if (entry == Entry::kLoadedByClient) asker.new_key_bound = kEntryBound;
        const auto approves = [entry](const Command& command) {
            std::string row;
            return ledger_after(entry).apply(command, row).verdicts.at(0).yes();
        };
        for (std::uint64_t target = 1; target <= kLastAsked; ++target) {
            mistakes.note(approves(BlockBatch{{PublicKey{}}, {{Slot{target}, {}}}, asker}), target <= kEntered);
            for (std::uint64_t source = 0; source < target; ++source) {
                const AttestationBatch batch{{PublicKey{}}, {{Epoch{source}, Epoch{target}, {}}}, nullptr, asker};
                mistakes.note(approves(batch), conflicts_with_some_history(source, target));
            }
        }
    }
    return mistakes;
}

TEST(MissingHistory, ExactlyThePossibleConflictsAreRefused) {
    const Mistakes mistakes = search();
    EXPECT_EQ(mistakes.unsafe, 0);
    EXPECT_EQ(mistakes.needless_refusals, 0);
}

}  // namespace
}  // namespace holdfast::protector
