// How far an instance has followed the chain and what it can sign for: the input of the comparison between two live instances.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/validator/reports/outcome.hpp"

namespace holdfast::validator {

struct RecentHead {
    Slot slot;
    Root root;
    bool own{false};   // proposed by this instance
    bool late{false};  // a threshold of the nodes had announced it only after the attestation deadline
    friend bool operator==(const RecentHead&, const RecentHead&) = default;
};

struct KeyCounts {
    std::size_t loaded{0};
    std::size_t signable{0};  // as Progress::signable_keys
    std::size_t waiting{0};   // as Progress::waiting_keys
    friend bool operator==(const KeyCounts&, const KeyCounts&) = default;
};

struct Progress {
    // The blocks that its beacon nodes have had as their head, the current one first.
    std::vector<RecentHead> heads;
    std::size_t signable_keys{0};
    // On duty for a whole outcome window, without a loss beyond the network's.
    bool included{false};
    // How many of `signable_keys` are in a doppelganger wait. Not sent to the other instance.
    std::size_t waiting_keys{0};
    // Empty on standby, and while the chain or the duties are unknown. Not sent to the other instance.
    std::optional<Outcome> outcome{};
    // Counts only keys with duties: active validators and sync committee members. Empty until the validators are known.
    std::optional<KeyCounts> duty_keys{};
    // Its beacon nodes have refused to produce our block of the current slot, which is still missing.
    bool block_refused{false};
    // The check `execution_clients` fails, may be about to, or has only just recovered. Not sent to the other instance.
    bool execution_suspected{false};
    friend bool operator==(const Progress&, const Progress&) = default;
};

}  // namespace holdfast::validator
