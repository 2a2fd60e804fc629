// The work of our aggregators in one slot: for each committee, fetch the fullest aggregate and sign it with each aggregator's
// key. Specification: consensus-specs, phase0/validator.md, "Broadcast aggregate"; altair/validator.md, "Broadcast sync
// committee contribution".
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/agreement/agreement.hpp"
#include "shared/duties/fullest.hpp"
#include "shared/duties/performing.hpp"

namespace holdfast::duties {

inline constexpr Duration kAggregatorPollInterval = std::chrono::milliseconds{20};

struct Aggregator {
    PublicKey key;
    ValidatorIndex index;
    Signature proof;  // selection proof
};

// What differs between attestation aggregates and sync committee contributions.
template <class T>
struct AggregateRules {
    std::function<Task<Result<T>>(std::uint64_t committee, std::size_t node)> request;
    std::function<std::optional<std::size_t>(std::size_t position)> first_node;  // optional; see FullestSettings
    // These two may outlive the round, and must own what they use. `fault` is empty for a valid aggregate.
    std::function<T(ethereum::schema::Object)> from_object;
    std::function<std::string(std::uint64_t committee, const T&)> fault;
    signing::MessageKind kind{};
    DomainType domain;
    ethereum::schema::TypePtr type;         // Attestation, SyncCommitteeContribution
    ethereum::schema::TypePtr proof_type;   // AggregateAndProof, ContributionAndProof
    ethereum::schema::TypePtr signed_type;  // SignedAggregateAndProof, SignedContributionAndProof
};

// `T` is beacon::Aggregate or beacon::SyncContribution. Must be owned by a shared_ptr. Call the methods in the order given.
template <class T>
class AggregatorRound : public std::enable_shared_from_this<AggregatorRound<T>> {
public:
    struct Committee {
        std::uint64_t index{0};
        std::uint64_t size{0};
        std::vector<Aggregator> aggregators;
        Fullest<T> found;
    };

    DutyReport report;
    SteadyTime end;
    std::vector<Committee> committees;  // sorted by index
    std::vector<ethereum::schema::Object> signed_messages;

    // `unpublished` is incremented from the first signature until finish(). The references must outlive the object.
    AggregatorRound(const DutyParts& parts, TaskGroup& tasks, std::size_t& unpublished, DutyReport begun)
        : report{std::move(begun)},
          end{last_moment(parts, report.slot)},
          parts_{parts},
          tasks_{tasks},
          unpublished_{unpublished} {}

    void add(std::uint64_t committee, std::uint64_t size, const Aggregator& aggregator);
    // Waits until the duty may be performed and `root_of` returns the root to aggregate for. Empty if that does not happen in
    // time; the report then has the reason, which is `no_root` if only the root is missing.
    Task<std::optional<Root>> wait_for_root(std::function<std::optional<Root>(Slot)> root_of, const char* no_root);
    // Fills `signed_messages`, through the Agreement.
    Task<void> fetch_and_sign(AggregateRules<T> rules);
    // Reports how full the aggregates are. The nouns are singular.
    void summarize(const char* committee_noun, const char* message_noun);
    void finish(bool taken_over, const DutyObserver& observer);

private:
    const DutyParts& parts_;
    TaskGroup& tasks_;
    std::size_t& unpublished_;
    std::optional<Counted> signing_;
    AggregateRules<T> rules_;
    std::size_t skipped_{0};  // the gate closed before they were signed

    [[nodiscard]] AggregateSteps make_steps();
    // These tasks may outlive a cancelled fetch_and_sign(), so `self` keeps the round alive.
    Task<void> fetch(std::shared_ptr<AggregatorRound> self, std::size_t position, SteadyTime until);
    Task<void> sign_all(std::shared_ptr<AggregatorRound> self, std::size_t position);
    Task<void> sign(std::shared_ptr<AggregatorRound> self, std::size_t position, Aggregator aggregator);
};

}  // namespace holdfast::duties
