// Decides when evidence of a slashing or a second signer is proof (docs/concepts/slashing-protection.md): if two of the
// installation's beacon nodes show it, if all of them do, or if none denies it within two slots. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::validator {

// What a beacon node has shown, in a form that another node can check.
struct Claim {
    enum class Kind : std::uint8_t { kSlashingEvent, kSlashedState, kMessage };

    Kind kind{};
    PublicKey key{};
    ValidatorIndex validator{};
    // Of a message: its slot, and the block that contains it. Of a slashing: the node's head, whose root is zero if unknown.
    Slot slot{};
    Root block{};
    Root message{};  // a digest; zero for a slashing

    [[nodiscard]] bool is_slashing() const { return kind != Kind::kMessage; }
    friend auto operator<=>(const Claim&, const Claim&) = default;
};

enum class NodeReport : std::uint8_t {
    kDenies,
    kShowed,  // in an event or an earlier state, so it can deny nothing
    kShows,
};
// By node id: a digest of the URL, after kLoopbackNode if the node is on the instance's machine.
using NodeReports = std::map<std::string, NodeReport>;
inline constexpr std::string_view kLoopbackNode = "local-";

struct Evidence {
    enum class Status : std::uint8_t {
        kPending,    // stops the keys that its proof would halt
        kDenied,     // stops its own key
        kDismissed,  // denied and two epochs old; stops nothing, and is kept to recognize repetitions
        kProven,
    };

    Claim claim{};
    NodeReports own{};
    NodeReports peer{};
    bool against_all{false};  // of a message: its key was permitted to sign here
    Status status{Status::kPending};
    bool checkable{false};  // the claim's slot and block are final
    bool restored{false};   // from before a restart
    Duration age{};         // counts only the time in which nodes could be asked
    SteadyTime stop_until{};
    SteadyTime shown_at{};
};

class EvidenceBook {
public:
    // A key has one entry for its slashing, and one for each message.
    using Id = std::pair<PublicKey, Root>;

    struct Nodes {
        std::set<std::string> own{};
        bool has_peer{false};  // there may be another instance
        std::size_t peer{0};   // how many nodes it has; 0 if unknown
    };
    struct Change {
        bool any{false};
        std::vector<Evidence> proven{};
    };

    EvidenceBook(Duration slot, std::uint64_t slots_per_epoch)
        : slot_{slot}, epoch_{slot * static_cast<std::int64_t>(slots_per_epoch)} {}

    // One of this instance's nodes shows the claim. `node` is empty if it is not known which.
    void show(const Claim& claim, const std::string& node, bool against_all, SteadyTime now);
    // These ignore a claim that has changed since the request.
    void set_head(const Claim& claim, Slot slot, const Root& block);
    void deny(const Claim& claim, const std::string& node);
    void on_peer(const Claim& claim, const NodeReports& reports);

    void restore(Evidence evidence, SteadyTime now);
    void forget_slashing(const PublicKey& key);
    // Adds `elapsed` to each age, and updates the statuses. Reports each proof once.
    Change settle(const Nodes& nodes, Duration elapsed, SteadyTime now);

    [[nodiscard]] const std::map<Id, Evidence>& all() const { return all_; }
    // The entry about the same slashing or message; null if there is none.
    [[nodiscard]] const Evidence* find(const Claim& claim) const;
    // Whether all nodes should be asked about it now, including the other instance's.
    [[nodiscard]] bool is_open(const Evidence& evidence) const;

private:
    Duration slot_;
    Duration epoch_;
    std::map<Id, Evidence> all_;
    bool changed_{false};

    [[nodiscard]] Evidence* find_exact(const Claim& claim);
    void note(NodeReports& reports, const std::string& node, NodeReport report);
    [[nodiscard]] Evidence::Status status_of(const Evidence& evidence, const Nodes& nodes, SteadyTime now) const;
    [[nodiscard]] bool has_expired(const Evidence& evidence, SteadyTime now) const;
};

}  // namespace holdfast::validator
