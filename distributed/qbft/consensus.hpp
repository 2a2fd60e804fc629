// Lets the nodes of a distributed validator decide what they all sign: one QBFT instance for each kind of duty and slot, for
// all validators. This class adds messages, timers and values to QbftInstance.
//
//   const Consensus::Subscription subscription = consensus.subscribe(id, check, on_decided);   // from the start of the slot
//   consensus.propose(id, our_value);                                                    // once it is known
//   const std::optional<Octets> value = co_await consensus.await_decision(id, until);
//
// A value can be decided without this node's PREPARE, so the duty must check it again before it signs.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "distributed/peer_messages.hpp"
#include "distributed/transport.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"

namespace holdfast::distributed {

struct ConsensusOptions {
    std::size_t nodes{0};
    std::size_t me{0};
    Duration slot{};
    std::size_t quorum{0};  // the number of nodes that must agree; 0 means two thirds, rounded up
};

class Consensus {
public:
    // Validates a peer's value in a round.
    using Check = std::function<Validation(std::uint64_t round, const Octets& value)>;
    using OnDecided = std::function<void(const Octets& value)>;

    // Instances are kept for this many slots, to serve peers that lag behind.
    static constexpr std::uint64_t kSlotsKept = 4;

    // `clock` and `transport` must outlive the object. The owner passes received messages to on_message().
    Consensus(Clock& clock, Transport& transport, ConsensusOptions options);
    Consensus(const Consensus&) = delete;
    Consensus& operator=(const Consensus&) = delete;
    ~Consensus();

    // With `participates` false this process only listens: it is off duty, or cannot know what its node sent earlier in the
    // slot.
    void begin_slot(Slot slot, bool participates);
    // Drives the round timers until cancelled.
    Task<void> run();
    void on_message(std::size_t author, PeerMessage message);

    // The callbacks of subscribe() are invoked only while this object exists.
    class [[nodiscard]] Subscription {
    public:
        Subscription(Consensus& consensus, const ConsensusId& id) : consensus_{&consensus}, id_{id} {}
        Subscription(const Subscription&) = delete;
        Subscription& operator=(const Subscription&) = delete;
        ~Subscription() { consensus_->forget(id_); }

    private:
        Consensus* consensus_;
        ConsensusId id_;
    };
    // `on_decided` is called at most once, immediately if the value is already decided. Neither callback may be empty or call
    // back into this object.
    Subscription subscribe(const ConsensusId& id, Check check, OnDecided on_decided);
    // Sets this node's candidate; only the first call counts. An empty value means none. `contents` accompany a proposal.
    void propose(const ConsensusId& id, Octets value, Octets contents = {});
    // Repeats the check, whose result may have changed.
    void revalidate(const ConsensusId& id);
    // Returns the decided value, or nullopt if there is none by `until`.
    Task<std::optional<Octets>> await_decision(ConsensusId id, SteadyTime until);
    // Returns the contents that accompany the decided value, from this node or a peer. The callback must verify that they
    // belong to the value, because any peer can send arbitrary contents.
    using ContentsCheck = std::function<bool(const Octets& contents)>;
    Task<std::optional<Octets>> contents(ConsensusId id, ContentsCheck is_valid, SteadyTime until);
    // The contents that the leader of `round` sent with its proposal, unchecked; null if they have not arrived. Their arrival
    // repeats the check.
    [[nodiscard]] const Octets* proposed_contents(const ConsensusId& id, std::uint64_t round) const;
    [[nodiscard]] std::optional<Octets> agreed(const ConsensusId& id) const;

private:
    struct Instance;

    Clock& clock_;
    Transport& transport_;
    ConsensusOptions options_;
    Slot now_;
    std::map<Slot, bool> participates_;
    std::map<ConsensusId, std::unique_ptr<Instance>> instances_;
    std::deque<std::pair<std::size_t, PeerMessage>> early_;  // for the next slot, from peers whose clocks are slightly ahead
    std::set<std::size_t> suspects_;
    Notifier changed_;

    void forget(const ConsensusId& id);
    [[nodiscard]] Instance& instance(const ConsensusId& id);
    [[nodiscard]] QbftSettings settings(const ConsensusId& id);
    [[nodiscard]] bool is_kept(Slot slot) const { return slot + kSlotsKept >= now_ && slot <= now_; }
    void take(std::size_t author, PeerMessage message);
    void take_value(Instance& of, Octets value);
    void act(Instance& of, const QbftActions& actions);
    void send(Instance& of, const SendQbftMessage& action);
    void send(Lane lane, const PeerMessage& message, std::optional<std::size_t> to);
    void validate(Instance& of);
    void finish(Instance& of);
    [[nodiscard]] std::optional<Octets> find_contents(Instance& of, const ContentsCheck& is_valid);
};

}  // namespace holdfast::distributed
