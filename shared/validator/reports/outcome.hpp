// The outcome figure: how many of the attestations that were due are on the chain, beside the network's participation.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "shared/base/types.hpp"

namespace holdfast::validator {

// Sync committee messages, one for each seat and block.
struct SyncCounts {
    std::size_t due{0};
    std::size_t included{0};
    std::size_t network_due{0};  // of all other seats
    std::size_t network_included{0};

    void add(const SyncCounts& other) {
        due += other.due;
        included += other.included;
        network_due += other.network_due;
        network_included += other.network_included;
    }
    [[nodiscard]] std::string text() const {
        return std::to_string(included) + " of the last " + std::to_string(due) +
               " sync committee messages are on the chain (network: " +
               (network_due == 0 ? "unknown" : std::to_string(100 * network_included / network_due) + " %") + ")";
    }
    friend bool operator==(const SyncCounts&, const SyncCounts&) = default;
};

struct Outcome {
    Slot first_slot{};
    Slot last_slot{};
    std::size_t due{0};       // for all active validators, also the suspended ones
    std::size_t included{0};  // with the correct target, except in an epoch's first slot
    // By the code of the reason; the counts add up to due - included.
    std::map<std::string, std::size_t> missed{};
    // Of all other validators, in the same slots. 0 if there are none.
    std::size_t network_due{0};
    std::size_t network_included{0};
    // Clearly more is being lost than the network loses, apart from suspended validators and routine waits.
    bool poor{false};
    // Those of `included` with a wrong head vote, in slots in which the network voted for the correct head.
    std::size_t wrong_head{0};
    // All other members are about attestations only.
    SyncCounts sync{};
    // Slots in the range whose duties or results are not all known. `due` lacks those attestations.
    std::size_t unknown_slots{0};
    // An attestation is included, at most one later slot had any due, and the duties of all later slots are known.
    bool is_current{false};

    // "12 of 32 attestations of slots 10 to 17 are on the chain (network: 99 %); missed: 20 not_included"
    [[nodiscard]] std::string text() const {
        std::string all = std::to_string(included) + " of " + std::to_string(due) + " attestations of slots " +
                          to_string(first_slot) + " to " + to_string(last_slot) + " are on the chain (network: " +
                          (network_due == 0 ? "unknown" : std::to_string(100 * network_included / network_due) + " %") + ")";
        const char* separator = "; missed: ";
        for (const auto& [reason, count] : missed) {
            all.append(separator).append(std::to_string(count)).append(" ").append(reason);
            separator = ", ";
        }
        if (unknown_slots > 0)
            all += "; unknown for " + std::to_string(unknown_slots) + (unknown_slots == 1 ? " slot" : " slots");
        if (wrong_head > 0) all += "; " + std::to_string(wrong_head) + " with a wrong head vote";
        if (sync.included < sync.due) all += "; " + sync.text();
        return all;
    }
    friend bool operator==(const Outcome&, const Outcome&) = default;
};

}  // namespace holdfast::validator
