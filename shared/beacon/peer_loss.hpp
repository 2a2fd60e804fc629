// Detects that a beacon node has lost its peers. Such a node may report itself as synced, and extends a private branch with the
// blocks of its own clients. Pure.
#pragma once

#include <cstdint>

#include "shared/base/types.hpp"
#include "shared/beacon/messages/chain_types.hpp"

namespace holdfast::beacon {

class PeerLoss {
public:
    [[nodiscard]] bool lost() const { return state_ == State::kLost; }

    // `lacks_block`: the node's head is older than the previous slot.
    void on_count(const PeerCount& count, bool lacks_block) {
        if (count.connected > 0 || (count.disconnected > 0 && state_ == State::kNeverHadPeers)) state_ = State::kHadPeers;
        if (count.connected > 0 || state_ != State::kHadPeers || !lacks_block) return;
        state_ = State::kLost;
        consecutive_blocks_ = 0;
    }

    void on_head(Slot head) {
        if (head == head_) return;
        consecutive_blocks_ = head == head_ + 1 ? consecutive_blocks_ + 1 : 1;
        head_ = head;
        if (lost() && consecutive_blocks_ >= kBlocksToRefute) state_ = State::kCountRefuted;
    }

private:
    // A private branch has blocks in few slots.
    static constexpr std::uint64_t kBlocksToRefute = 4;

    enum class State : std::uint8_t {
        kNeverHadPeers,  // a single-node devnet, or a provider that hides its peers
        kHadPeers,
        kLost,
        kCountRefuted,  // blocks arrive all the same: a proxy may send the request to another node
    };

    State state_{State::kNeverHadPeers};
    Slot head_;
    std::uint64_t consecutive_blocks_{0};
};

}  // namespace holdfast::beacon
