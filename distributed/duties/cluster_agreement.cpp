#include "distributed/duties/cluster_agreement.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "distributed/duties/shared_choice.hpp"
#include "shared/duties/performing.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::distributed {

using duties::PayloadStatus;
using ethereum::PayloadAttestationData;

namespace {

constexpr Duration kSyncHeadPoll = std::chrono::milliseconds{50};

}  // namespace

ClusterAgreement::ClusterAgreement(duties::DutyParts parts, Consensus& consensus, const duties::ProposalOptions& options,
                                   Hooks hooks)
    : parts_{std::move(parts)},
      consensus_{consensus},
      attestation_data_{std::move(hooks.attestation_data)},
      attestations_{parts_, consensus, std::move(hooks.attestation)},
      blocks_{parts_, consensus, options, std::move(hooks.is_slashable_block)} {}

Task<duties::ConsensusOutcome> ClusterAgreement::attestation(std::shared_ptr<duties::ConsensusRun> run) {
    return attestations_.agree(std::move(run));
}

// The head of the decided attestation data, so that sync committee messages need no consensus of their own.
Task<Result<Root>> ClusterAgreement::sync_head(Slot slot, SteadyTime end, Task<std::optional<Root>> /*candidate*/) {
    std::optional<ethereum::AttestationData> data = attestation_data_(slot);
    while (!data && parts_.clock.steady() < end) {
        co_await sleep_for(parts_.clock, kSyncHeadPoll);
        data = attestation_data_(slot);
    }
    if (!data) co_return failure(ErrorCode::kUnavailable, "the peers decided on no attestation data that this node accepts");
    co_return data->beacon_block_root;
}

// If the peers differ on the payload of the same block, the second leader decides.
Task<PayloadStatus> ClusterAgreement::payload_status(Slot slot, SteadyTime end, PayloadStatus candidate) {
    const ConsensusId id{ConsensusKind::kPayloadAttestation, slot};
    Consensus::Check check = [slot, ours = candidate.data](std::uint64_t round, const Octets& value) {
        const auto data = ethereum::ssz::deserialize<PayloadAttestationData>(value);
        if (!data || data.value().slot != slot) return Validation::kBad;
        if (!ours || data.value().beacon_block_root != ours->beacon_block_root) return Validation::kIfPeersAccept;
        return data.value() == *ours || round > 1 ? Validation::kGood : Validation::kIfPeersAccept;
    };
    Consensus::OnDecided on_decided = [](const Octets& /*value*/) {};
    const Consensus::Subscription subscription = consensus_.subscribe(id, std::move(check), std::move(on_decided));
    if (candidate.data) consensus_.propose(id, ethereum::ssz::serialize(*candidate.data));
    // If we see no block there usually is none, and no peer has a candidate.
    const SteadyTime until = candidate.no_block ? std::min(end, parts_.clock.steady() + answer_wait(parts_)) : end;
    const std::optional<Octets> value = co_await consensus_.await_decision(id, until);
    if (!value) {
        if (candidate.data) candidate.detail = "too few DV peers agreed on the payload status";
        candidate.data.reset();
        co_return candidate;
    }
    const auto data = ethereum::ssz::deserialize<PayloadAttestationData>(*value);
    if (!data) co_return candidate;
    candidate.data = data.value();
    candidate.no_block = false;
    co_return candidate;
}

// Once each peer has its candidates for all committees, those of one leader are decided together.
Task<void> ClusterAgreement::aggregates(const duties::AggregateSteps& steps, TaskGroup& tasks) {
    const std::size_t count = steps.committees.size();
    // A committee without an aggregate must leave time to agree on the others.
    const SteadyTime now = parts_.clock.steady();
    const SteadyTime until = now + (steps.end - now) / 2;
    duties::SideBySide finding{tasks};
    for (std::size_t i = 0; i < count; ++i) finding.add("committee aggregate", steps.find(i, until));
    co_await finding.join();

    Choice ours;
    for (std::size_t i = 0; i < count; ++i) {
        if (const Octets* candidate = steps.candidate(i)) ours.emplace(steps.committees[i], *candidate);
    }
    ValidateChoice validate = [&steps](std::uint64_t committee, const Octets& object) {
        return steps.is_valid(committee, object) ? Validation::kGood : Validation::kBad;
    };
    const bool sync = steps.kind == duties::DutyKind::kSyncContribution;
    const ConsensusId id{sync ? ConsensusKind::kContribution : ConsensusKind::kAggregate, steps.slot};
    const std::optional<Choice> agreed =
        co_await agree_on_choice(consensus_, id, std::move(ours), std::move(validate), steps.end);

    const std::string not_agreed = std::string{"too few DV peers agreed on the "} + (sync ? "contributions" : "aggregates");
    duties::SideBySide signing{tasks};
    for (std::size_t i = 0; i < count; ++i) {
        if (agreed) {
            const auto object = agreed->find(steps.committees[i]);
            steps.replace(i, object == agreed->end() ? nullptr : &object->second, {});
        } else if (steps.candidate(i) != nullptr) {
            steps.replace(i, nullptr, not_agreed);
        }
        signing.add("committee aggregators", steps.sign(i));
    }
    co_await signing.join();
}

Task<bool> ClusterAgreement::block(std::shared_ptr<duties::Proposal> proposal, Task<void> choose) {
    return blocks_.agree(std::move(proposal), std::move(choose));
}

Task<bool> ClusterAgreement::block_contents(duties::Proposal& proposal, WaitForInclusion wait_for_inclusion) {
    return blocks_.wait_for_contents(proposal, std::move(wait_for_inclusion));
}

Result<void> ClusterAgreement::check_payload(const duties::Proposal& proposal) const { return blocks_.check_payload(proposal); }

}  // namespace holdfast::distributed
