// What the chain's deposit and consolidation queues say about an instance's keys.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "shared/base/time.hpp"
#include "shared/beacon/messages/deposit_queue.hpp"

namespace holdfast::instance {

// The keys to look for. A queue without any is not read.
struct QueueRequest {
    std::map<PublicKey, Gwei> deposits{};  // with their present balances
    std::map<PublicKey, ValidatorIndex> consolidations{};
};

// One attempt to read a queue. It says nothing about a key that is not in `searched`.
struct QueueReading {
    WallTime time{};
    std::set<PublicKey> searched{};
    std::string problem{};  // why the attempt failed
    beacon::QueuedDeposits deposits{};
    std::map<PublicKey, ValidatorIndex> targets{};  // of consolidations, by source
};

// Null while a queue has not been read.
struct QueueFacts {
    std::shared_ptr<const QueueReading> deposits{};
    std::shared_ptr<const QueueReading> consolidations{};
};

}  // namespace holdfast::instance
