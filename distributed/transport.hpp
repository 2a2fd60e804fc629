// Message transport between the nodes of a DV cluster. Bodies are opaque to it. It may lose, delay and reorder messages; it
// never invents or duplicates one.
//
// Everything but sign() and is_authentic() runs on the engine's executor, and messages arrive there.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "distributed/participation.hpp"
#include "distributed/readiness.hpp"

namespace holdfast::distributed {

// Each lane has its own queue and requests, so that megabytes of blobs never delay a 300-byte message.
enum class Lane : std::uint8_t { kPriority, kBulk };

// The longest body that a lane carries. send() asserts it.
[[nodiscard]] constexpr std::size_t longest_body(Lane lane) {
    return lane == Lane::kPriority ? std::size_t{1} << 20U : std::size_t{16} << 20U;
}

// Protocol violations: messages that an honest node with intact state never sends.
enum class Violation : std::uint8_t {
    kMalformed,
    kMismatchedContents,  // block contents that do not belong to the decided value
    kEquivocation,        // partial signatures of two different messages for one duty
    kInvalidShares,       // invalid partial signatures
};

class Transport {
public:
    using Handler = std::function<void(std::size_t author, Lane lane, std::span<const std::uint8_t> body)>;

    virtual ~Transport() = default;

    // Sends to one peer, or to all. Never waits. An undeliverable message is queued for a few seconds; a full queue drops its
    // oldest message and counts it. `to` is an index of the lock's operators, and not this node.
    virtual void send(Lane lane, std::vector<std::uint8_t> body, std::optional<std::size_t> to) = 0;

    // The handler gets every authentic message of a peer once, by whichever route, and never within send(). `body` is valid
    // during the call only. A later handler replaces the earlier one. Messages that arrive without a handler are lost.
    virtual void on_message(Handler handler) = 0;

    // Peers to skip as round leaders: unresponsive, or not ready (Presence in qbft/leaders.hpp). Never this node.
    [[nodiscard]] virtual std::set<std::size_t> suspects() const = 0;

    // Signs a QBFT message with this node's ENR key, so that peers can forward it as a justification. The signature is
    // domain-separated from those of frames. Thread-safe.
    [[nodiscard]] virtual std::vector<std::uint8_t> sign(std::span<const std::uint8_t> bytes) const = 0;
    // Verifies such a signature. False for an unknown author. Thread-safe.
    [[nodiscard]] virtual bool is_authentic(std::size_t author, std::span<const std::uint8_t> bytes,
                                            std::span<const std::uint8_t> signature) const = 0;

    // Counts `times` violations of `author`. Logging is throttled, so callers may report every one.
    virtual void report_violation(std::size_t author, Violation violation, std::size_t times, const std::string& detail) = 0;

    // Announces this node's readiness to the peers. Cheap if nothing has changed. Until the first call the node is ready.
    virtual void set_readiness(const Readiness& /*readiness*/) {}
    // Called once per slot with the counts that became final in it, indexed by node.
    virtual void report_participation(std::span<const Participation> /*nodes*/) {}
    // How many connected nodes lack only the approval of their protectors.
    [[nodiscard]] virtual std::size_t waiting_for_protectors() const { return 0; }
    // The nodes that can sign only while others relay their messages, each with an explanation.
    [[nodiscard]] virtual std::map<std::size_t, std::string> dependent() const { return {}; }
    // The nodes that cannot sign together with this one, each with the reason. May include this node.
    [[nodiscard]] virtual std::map<std::size_t, std::string> unavailable() const {
        std::map<std::size_t, std::string> nodes;
        for (const std::size_t node : suspects()) nodes.emplace(node, "unresponsive");
        return nodes;
    }
};

}  // namespace holdfast::distributed
