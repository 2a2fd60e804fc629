// Sends preparation messages (fee recipients, subscriptions, builder registrations, preferences) to the beacon nodes and tracks
// which node has accepted which. Nodes keep them in memory only, so a node that reconnects receives all of them again. Retries
// are per node: one that hangs or refuses does not delay the others. Each message is repeated until that node has accepted it,
// or it has expired.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/log_throttle.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/proposal/preparation_problem.hpp"

namespace holdfast::duties {

// In sending order.
enum class PreparationKind { kFeeRecipients, kPreferences, kSubscriptions, kRegistrations, kBuilderPreferences };
[[nodiscard]] std::string_view to_string(PreparationKind kind);

struct PreparationMessage {
    PreparationKind kind{};
    std::function<Task<Result<void>>(beacon::BeaconNode& node, SteadyTime deadline)> send;
    SteadyTime until;                                   // expiry
    bool on_duty{false};                                // sent only while on duty
    bool optional{false};                               // a node may lack the endpoint (kNotFound)
    bool may_be_duplicate{false};                       // a rejection (kRefused) is not reported
    std::function<void()> on_accepted{};                // called when the first node accepts it
    bool (*is_for)(std::string_view version){nullptr};  // selects nodes by their version; null: all
};

class PreparationSender {
public:
    PreparationSender(const DutyParts& parts, Duration call_timeout);

    // Messages are sent between start() and stop().
    void start();
    Task<void> stop();
    // Queues the message for every node. Unreachable nodes receive it when they are back.
    void post(PreparationMessage message);
    void withdraw(PreparationKind kind);
    // The node may have restarted: resends all messages to it immediately.
    void on_return(std::size_t node);

    // One for each kind of message that a usable node does not accept.
    [[nodiscard]] std::vector<PreparationProblem> problems() const;
    // The number of failed requests.
    [[nodiscard]] std::uint64_t failures() const { return failures_; }

private:
    struct Id {
        PreparationKind kind{};
        std::uint64_t number{0};
        auto operator<=>(const Id&) const = default;
    };
    struct Posted {
        PreparationMessage message;
        bool accepted{false};  // by any node
    };
    struct Attempts {
        std::size_t count{0};
        bool accepted{false};
        SteadyTime next{};
    };
    // The delivery state of one kind of message at one node.
    struct DeliveryState {
        bool unsupported{false};  // the last response said that the node lacks the endpoint
        std::size_t failures{0};  // consecutive
        SteadyTime next{};
        LogThrottle complaint{};
    };
    struct Recipient {
        std::uint64_t connection{0};  // incremented by on_return()
        std::map<Id, Attempts> attempts{};
        std::map<PreparationKind, DeliveryState> deliveries{};
        std::unique_ptr<Notifier> changed{std::make_unique<Notifier>()};
    };
    // Each has one request at a time at a node. Proposer preferences never wait for another kind, because they expire soon.
    enum class Queue : std::uint8_t { kPreferences, kOthers };
    struct NextSend {
        std::optional<Id> id;
        SteadyTime wake_at;
    };

    DutyParts parts_;
    Duration call_timeout_;
    std::uint64_t last_number_{0};
    std::map<Id, Posted> messages_;
    std::deque<Recipient> recipients_;  // by node; serve() keeps a reference
    std::uint64_t failures_{0};
    TaskGroup tasks_;

    void start_serving(std::size_t node);
    Task<void> serve(std::size_t node, Queue queue);
    void drop_expired();
    [[nodiscard]] NextSend next_for(std::size_t node, Queue queue) const;
    [[nodiscard]] bool is_pending(std::size_t node, const beacon::NodeState& state, Id id) const;
    [[nodiscard]] bool has_pending(std::size_t node, PreparationKind kind) const;
    void note(std::size_t node, Id id, const PreparationMessage& message, const Result<void>& result);
    void note_failure(std::size_t node, const PreparationMessage& message, const Error& error);
    [[nodiscard]] bool unsupported_by_all(PreparationKind kind) const;
};

}  // namespace holdfast::duties
