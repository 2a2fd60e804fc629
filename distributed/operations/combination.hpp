// Threshold aggregation of partial signatures from files. Each one is verified against its node's public share, and every
// result against the validator's key. Pure; takes a few milliseconds per partial signature.
#pragma once

#include <string>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/operations/operation_files.hpp"

namespace holdfast::distributed {

template <class Message>
struct NamedPartialFile {
    std::string name;  // for messages
    PartialFile<Message> content;
};

template <class Message>
struct Combination {
    // In the lock's order of validators. A validator appears once for each message that a threshold has signed.
    std::vector<SignedMessage<Message>> complete;
    // One line for each file or partial signature that was not used.
    std::vector<std::string> ignored;
    // One line for each validator below the threshold: which nodes signed which message, and which nodes are missing.
    std::vector<std::string> incomplete;
};

[[nodiscard]] Combination<ExitMessage> combine_exits(const ClusterLock& lock,
                                                     const std::vector<NamedPartialFile<ExitMessage>>& files);
[[nodiscard]] Combination<ethereum::DepositMessage> combine_deposits(
    const ClusterLock& lock, const std::vector<NamedPartialFile<ethereum::DepositMessage>>& files);
[[nodiscard]] Combination<ethereum::ValidatorRegistration> combine_registrations(
    const ClusterLock& lock, const std::vector<NamedPartialFile<ethereum::ValidatorRegistration>>& files);

}  // namespace holdfast::distributed
