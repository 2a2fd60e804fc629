// One instance of QBFT (arXiv 2002.03613) as a pure state machine: n nodes decide on one value although up to (n - 1) / 3 of
// them are Byzantine. Values are represented by their roots.
//
//   the leader sends PROPOSAL -> nodes validate it and send PREPARE -> a quorum of those: COMMIT -> a quorum of those: decided
//
// A round without a decision ends in ROUND-CHANGE messages. Each proves the highest value that its author saw a quorum prepare,
// and the next leader must propose the highest of those. So a value that any node may have decided stays the only one.
// Slashing protection does not depend on this class: it is the protectors' job.
//
// Every input returns the actions to perform now. next_time() says when on_time() is due.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <variant>
#include <vector>

#include "distributed/qbft/leaders.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

enum class QbftType : std::uint8_t { kProposal, kPrepare, kCommit, kRoundChange, kDecided };

// Signed, because other nodes forward it in justifications.
struct QbftMessage {
    QbftType kind{};
    ConsensusId instance{};
    std::size_t author{0};
    std::uint64_t round{0};                 // from 1; kRoundChange: the new round
    Root value{};                           // kRoundChange: the last value that its author saw a quorum prepare
    std::uint64_t prepared_round{0};        // kRoundChange: the round of that quorum, or 0 if there was none
    std::vector<std::uint8_t> signature{};  // by the author, over all fields above
    // Not signed. kProposal after round 1: a quorum of round changes. kRoundChange with a prepared value: a quorum of prepares.
    // kDecided: a quorum of commits. Otherwise empty.
    std::vector<QbftMessage> justification{};
    friend bool operator==(const QbftMessage&, const QbftMessage&) = default;
};

// Whether the message has a justification although its type and round need none. No honest node sends that.
[[nodiscard]] bool has_unexpected_justification(const QbftMessage& message);

struct QbftSettings {
    ConsensusId instance{};
    std::size_t nodes{0};
    std::size_t me{0};
    std::size_t quorum{0};   // ceil(2n / 3)
    std::size_t faulty{0};   // floor((n - 1) / 3): tolerated Byzantine nodes
    Duration first_round{};  // each later round is 50% longer
    Duration extension{};    // added to a round once, when its proposal arrives
    // False if this process started or went on duty after the instance began. Its node may already have sent messages that
    // the process does not know of, so it only listens.
    bool participates{true};
    std::function<std::vector<std::uint8_t>(const QbftMessage&)> sign{};
    std::function<bool(const QbftMessage&)> is_authentic{};  // verifies the author's signature
};

// The result of validating a peer's value. Each round validates again: a value rejected at first may be accepted later.
enum class Validation : std::uint8_t {
    kGood,
    kBad,
    kIfPeersAccept,  // safe to sign, but perhaps not the best: prepared once at least one honest node has prepared it
    kPending,        // cannot be validated yet; not prepared, however many peers prepare it
};

struct SendQbftMessage {
    QbftMessage qbft_message;
    std::optional<std::size_t> to{};  // unset: to all peers
};
struct CheckValue {  // the result is expected in on_checked()
    std::uint64_t round{0};
    Root value;
};
struct Agreed {
    Root value;
};
using QbftAction = std::variant<SendQbftMessage, CheckValue, Agreed>;
using QbftActions = std::vector<QbftAction>;

class QbftInstance {
public:
    // Prepares and commits of rounds further ahead are dropped.
    static constexpr std::uint64_t kRoundsAhead = 2;

    explicit QbftInstance(QbftSettings settings) : settings_{std::move(settings)} {}

    // Sets the value that this node would propose, and starts the first round's timer: see next_time().
    QbftActions on_candidate(const Root& value, SteadyTime now);
    QbftActions on_message(QbftMessage message, SteadyTime now);
    QbftActions on_checked(const CheckValue& checked, Validation validation, SteadyTime now);
    // Rounds that these nodes lead are skipped.
    QbftActions on_suspects(std::set<std::size_t> suspects, SteadyTime now);
    QbftActions on_time(SteadyTime now);

    [[nodiscard]] std::optional<SteadyTime> next_time() const { return decided_ ? std::nullopt : round_ends_; }
    [[nodiscard]] std::uint64_t round() const { return round_; }
    [[nodiscard]] const std::optional<Root>& decided() const { return decided_; }

private:
    using OfAuthors = std::map<std::size_t, QbftMessage>;

    QbftSettings settings_;
    std::optional<Root> candidate_;
    std::set<std::size_t> suspects_;
    std::uint64_t round_{1};
    std::optional<SteadyTime> round_ends_;
    // State of the current round.
    std::optional<Root> proposal_;
    bool waits_for_others_{false};  // Validation::kIfPeersAccept
    bool proposed_{false};
    bool prepared_{false};
    bool committed_{false};
    bool quorum_in_round_{false};  // a quorum has changed to it
    // By round: the first message of each author.
    std::map<std::uint64_t, OfAuthors> prepares_;
    std::map<std::uint64_t, OfAuthors> commits_;
    OfAuthors changes_;                       // each author's round change for the highest round
    std::optional<QbftMessage> best_change_;  // the last value that a quorum prepared, with its justification
    std::optional<Root> decided_;
    std::vector<QbftMessage> decision_justification_;

    [[nodiscard]] bool is_of(const QbftMessage& message, QbftType kind) const;
    [[nodiscard]] bool is_quorum(const std::vector<QbftMessage>& messages, QbftType kind, std::uint64_t round,
                                 const Root* value) const;
    [[nodiscard]] bool is_justified(const QbftMessage& message) const;
    [[nodiscard]] bool is_justified_proposal(const QbftMessage& message) const;
    [[nodiscard]] bool is_leader(std::size_t node, std::uint64_t round) const;
    [[nodiscard]] static const QbftMessage* highest_prepared(const std::vector<QbftMessage>& changes);
    [[nodiscard]] std::vector<QbftMessage> agreeing(const OfAuthors& messages, const Root& value) const;

    void broadcast(QbftMessage message, SteadyTime now, QbftActions& actions);
    void take(const QbftMessage& message, SteadyTime now, QbftActions& actions);
    void take_proposal(const QbftMessage& message, SteadyTime now, QbftActions& actions);
    void take_prepare(const QbftMessage& message, SteadyTime now, QbftActions& actions);
    void take_commit(const QbftMessage& message, QbftActions& actions);
    void take_change(const QbftMessage& message, SteadyTime now, QbftActions& actions);
    void decide(const Root& value, std::vector<QbftMessage> justification, QbftActions& actions);
    void prepare(SteadyTime now, QbftActions& actions);
    void commit(SteadyTime now, QbftActions& actions);
    void propose(SteadyTime now, QbftActions& actions);
    void enter(std::uint64_t round, SteadyTime begins);
    void begin_round(SteadyTime begins);
    // `begins`: when the new round's timer starts, if that is later than `now`.
    void change_to(std::uint64_t round, SteadyTime now, QbftActions& actions, SteadyTime begins = {});
    void skip_suspects(SteadyTime now, QbftActions& actions);
};

}  // namespace holdfast::distributed
