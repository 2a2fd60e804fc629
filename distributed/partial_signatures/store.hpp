// Stores partial signatures by message and validator until the duty is over. For attestations and blocks only a node's first
// message in a slot is kept; a different second one is evidence of equivocation. Pure.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/qbft/leaders.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

// A message that the nodes sign, identified by its signing root.
struct SharedMessage {
    Root root;                          // the signing root
    Slot slot;                          // of its duty, or of signing; determines how long partial signatures are kept
    std::optional<ConsensusKind> once;  // a validator signs only one message of this kind in a slot
    friend bool operator==(const SharedMessage&, const SharedMessage&) = default;
};

struct NodeShare {
    std::size_t node{0};       // index into ClusterDefinition::operators
    std::size_t validator{0};  // index into ClusterLock::validators
    Signature signature;
};

class PartialSignatureStore {
public:
    enum class Outcome : std::uint8_t {
        kKept,
        kEnough,     // stored, and the threshold is now reached: call take()
        kKnown,      // a duplicate from the same node
        kConflict,   // the node has already signed a different message for this duty
        kImpossible  // unknown node or validator, slot out of range, or the node's limit is reached
    };

    // Selection proofs are signed up to two epochs ahead. Attestations are useful for an epoch, other messages for two slots.
    struct Slots {
        std::uint64_t ahead{64};
        std::uint64_t attestations_back{32};
        std::uint64_t back{2};
    };
    // The limit per node: some for each validator, plus the sync committee's messages.
    static constexpr std::size_t kPerValidator = 64;
    static constexpr std::size_t kPerNode = 65'536;

    PartialSignatureStore(std::size_t nodes, std::size_t validators, std::size_t threshold, Slots slots)
        : validators_{validators}, threshold_{threshold}, slots_{slots}, counts_(nodes) {}

    // Removes expired partial signatures.
    void begin_slot(Slot now);
    Outcome add(const SharedMessage& message, const NodeShare& share);
    // Copies all partial signatures of a message for one validator, in the form that combine_signatures() expects.
    [[nodiscard]] std::vector<ethereum::SignatureShare> take(const Root& message, std::size_t validator) const;
    // The partial signature of one node.
    [[nodiscard]] std::optional<Signature> find(const Root& message, std::size_t validator, std::size_t node) const;
    // Removes an invalid partial signature, so that the node can send another.
    void drop(const SharedMessage& message, std::size_t validator, std::size_t node);

private:
    using OfNodes = std::map<std::size_t, Signature>;
    struct OfMessage {
        Slot last;  // the last slot in which it is kept
        std::map<std::size_t, OfNodes> validators;
    };
    struct Once {
        ConsensusId duty;
        std::size_t validator{0};
        std::size_t node{0};
        friend auto operator<=>(const Once&, const Once&) = default;
    };

    std::size_t validators_;
    std::size_t threshold_;
    Slots slots_;
    Slot now_;
    std::vector<std::size_t> counts_;  // by node
    std::map<Root, OfMessage> shares_;
    std::map<Once, Root> first_;

    [[nodiscard]] Slot last_slot(Slot slot, const std::optional<ConsensusKind>& once) const;
    [[nodiscard]] const OfNodes* of(const Root& message, std::size_t validator) const;
};

}  // namespace holdfast::distributed
