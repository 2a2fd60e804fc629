// The ledger lets nobody sign a message that conflicts with unknown history, and each rule of the bound is needed for that. The
// search is exhaustive: the key enters in epoch 4, slot 4, and any message up to then may have been signed elsewhere.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>

#include "protector/ledger.hpp"
#include "shared/protection/rules.hpp"
#include "tests/simulation/disabled_rule.hpp"

namespace holdfast::simulation {
namespace {

using protection::Rule;

constexpr std::uint64_t kEntered = 4;
constexpr std::uint64_t kLastAsked = 7;
constexpr protection::Bound kEntryBound{Epoch{kEntered}, Slot{kEntered}};

enum class Entry : std::uint8_t { kImport, kLift, kLoadedByClient, kProtectorRestored };

protector::Ledger ledger_after(Entry entry) {
    protector::Ledger ledger{{protection::Mode::kShared}};
    std::string row;
    if (entry == Entry::kImport) ledger.apply(protector::ImportCommand{{{PublicKey{}, {}}}, true, {}, kEntryBound}, row);
    if (entry == Entry::kProtectorRestored) ledger.apply(protector::FloorCommand{{}, false, kEntryBound}, row);
    if (entry == Entry::kLift) {
        ledger.apply(protector::HaltCommand{{PublicKey{}}, true}, row);
        ledger.apply(protector::HaltCommand{{PublicKey{}}, false, kEntryBound}, row);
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
        protector::Asker asker{0, "primary", {Epoch{kLastAsked}, Slot{kLastAsked}}, {}};
        if (entry == Entry::kLoadedByClient) asker.new_key_bound = kEntryBound;
        const auto approves = [entry](const protector::Command& command) {
            std::string row;
            return ledger_after(entry).apply(command, row).verdicts.at(0).yes();
        };
        for (std::uint64_t target = 1; target <= kLastAsked; ++target) {
            mistakes.note(approves(protector::BlockBatch{{PublicKey{}}, {{Slot{target}, {}}}, asker}), target <= kEntered);
            for (std::uint64_t source = 0; source < target; ++source) {
                const protector::AttestationBatch batch{{PublicKey{}}, {{Epoch{source}, Epoch{target}, {}}}, nullptr, asker};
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

TEST(MissingHistory, EachRuleIsNeeded) {
    for (const Rule rule : {Rule::kBoundLimitsTarget, Rule::kBoundLimitsSource, Rule::kBoundLimitsSlot, Rule::kImportSetsBound,
                            Rule::kLiftSetsBound, Rule::kNewKeyBounded}) {
        const DisabledRule disabled{rule};
        EXPECT_GT(search().unsafe, 0) << static_cast<int>(rule);
    }
}

}  // namespace
}  // namespace holdfast::simulation
