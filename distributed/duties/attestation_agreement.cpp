#include "distributed/duties/attestation_agreement.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "distributed/duties/shared_choice.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/containers.hpp"

namespace holdfast::distributed {

using duties::CheckpointCache;
using duties::ConsensusOutcome;
using duties::ConsensusRun;
using duties::DataEvidence;
using duties::Decided;
using duties::GaveUp;
using duties::MissedReason;
using ethereum::AttestationData;

namespace {

constexpr Duration kTargetPoll = std::chrono::milliseconds{20};

std::string describe_checkpoints(const AttestationData& data) {
    return "source " + to_string(data.source.epoch) + " " + to_short_hex(data.source.root) + ", target " +
           to_string(data.target.epoch) + " " + to_short_hex(data.target.root);
}

std::string describe_difference(const AttestationData& theirs, const AttestationData& ours) {
    return describe_checkpoints(theirs) + ", but this node's beacon nodes have " + describe_checkpoints(ours);
}

}  // namespace

bool is_supported(const DataEvidence& evidence, KnownBlocks known) {
    return evidence.possible && (evidence.confirmed || (known.target && evidence.source_confirmed));
}

// A leader whose view is behind must not cost the whole cluster its head votes, so the first round accepts only the best data
// that we know. Peers are followed on the head only, never on checkpoints.
Validation validate_attestation(const DataEvidence& evidence, std::uint64_t round, KnownBlocks known) {
    if (!evidence.possible) return Validation::kBad;
    if (!is_supported(evidence, known)) return evidence.finished ? Validation::kBad : Validation::kPending;
    const bool unseen = !evidence.confirmed && !evidence.head_announced && evidence.finished;
    if (round == 1 && (evidence.other_head_announced || unseen)) return Validation::kBad;
    // An older head is right once the slot's block is late.
    const bool right_head = evidence.head_announced || (known.head && !evidence.waiting_for_head);
    return right_head && evidence.confirmed ? Validation::kGood : Validation::kIfPeersAccept;
}

AttestationAgreement::AttestationAgreement(const duties::DutyParts& parts, Consensus& consensus, AttestationHooks hooks)
    : parts_{parts}, consensus_{consensus}, hooks_{std::move(hooks)}, late_{parts.executor} {}

Task<void> AttestationAgreement::stop() {
    late_.cancel();
    co_await late_.join();
}

Task<ConsensusOutcome> AttestationAgreement::agree(std::shared_ptr<ConsensusRun> run) {
    CheckpointCache& cache = run->checkpoints();
    const ConsensusId id{ConsensusKind::kAttestation, run->slot()};
    std::optional<AttestationData> refused;  // the last proposal whose checkpoints our beacon nodes do not support
    Consensus::Check check = [this, run, &refused](std::uint64_t round, const Octets& value) {
        const auto data = ethereum::ssz::deserialize<AttestationData>(value);
        if (!data || hooks_.is_slashable(data.value())) return Validation::kBad;
        const KnownBlocks known = hooks_.known_blocks(data.value());
        const DataEvidence evidence = run->machine().evidence_for(data.value());
        const Validation result = validate_attestation(evidence, round, known);
        if (result == Validation::kBad && !is_supported(evidence, known)) refused = data.value();
        return result;
    };
    // The peers may be faster than our beacon nodes. If those have already confirmed the checkpoints, do not wait for them.
    Consensus::OnDecided on_decided = [run](const Octets& value) {
        const auto data = ethereum::ssz::deserialize<AttestationData>(value);
        if (data && is_supported(run->machine().evidence_for(data.value()), {})) run->settle(data.value());
    };
    const Consensus::Subscription subscription = consensus_.subscribe(id, std::move(check), std::move(on_decided));
    ConsensusOutcome ours = co_await run->run();
    const auto* candidate = std::get_if<Decided>(&ours);
    const bool slashable = candidate != nullptr && hooks_.is_slashable(candidate->data);
    if (candidate != nullptr) {
        const bool fresh = candidate->agreeing.size() >= parts_.nodes.threshold();
        if (fresh) hooks_.on_confirmed(candidate->data.target);
        consensus_.propose(id, slashable ? Octets{} : ethereum::ssz::serialize(candidate->data));
    }
    const std::optional<Octets> value = co_await consensus_.await_decision(id, run->end());
    if (candidate == nullptr) co_return ours;
    if (!value) hooks_.on_conflict(refused.has_value());
    if (!value && slashable) {
        co_return GaveUp{MissedReason::kLockedOut,
                         describe_checkpoints(candidate->data) + " would be slashable with the last attestations"};
    }
    if (!value) {
        left_over_.insert_or_assign(run->slot(), candidate->data);
        std::string detail = "too few DV peers agreed on attestation data";
        if (refused) detail += "; a peer proposed " + describe_difference(*refused, candidate->data);
        co_return GaveUp{MissedReason::kNoAgreement, std::move(detail)};
    }
    const auto decided = ethereum::ssz::deserialize<AttestationData>(*value);
    if (!decided) co_return GaveUp{MissedReason::kNoAgreement, "the DV peers decided on invalid attestation data"};
    const AttestationData& data = decided.value();
    // The block of an unknown target may still arrive.
    const auto supported = [&] {
        return data == candidate->data || is_supported(run->machine().evidence_for(data), hooks_.known_blocks(data));
    };
    while (!supported() && cache.confirms_source(data) && parts_.clock.steady() + kTargetPoll < run->end()) {
        co_await sleep_for(parts_.clock, kTargetPoll);
    }
    hooks_.on_conflict(!supported());
    if (!supported()) {
        co_return GaveUp{MissedReason::kNoAgreement,
                         "not signed: the peers decided on " + describe_difference(data, candidate->data)};
    }
    if (refused && refused->source != data.source) {
        log_warn("Slot {}: rejected a proposal from a DV peer that may be on a fork: it has {}", run->slot().value,
                 describe_difference(*refused, candidate->data));
    }
    late_.spawn("late attestations of a distributed validator", agree_late(cache, run->slot()));
    if (candidate->data == data) co_return ours;
    co_return Decided{data};
}

// A DV node that has just started has not seen the previous epoch. Some clients refuse attestation data for a past slot; in
// that case this node signs no late attestations for that epoch.
Task<void> AttestationAgreement::confirm_previous_epoch(CheckpointCache& cache, Epoch previous) {
    if (cache.knows_previous(previous) || std::exchange(previous_requested_, previous) == previous) co_return;
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const Slot last{spec.first_slot(previous + 1).value - 1};
    const SteadyTime deadline = parts_.clock.steady() + spec.slot_duration() / 12;
    std::vector<AttestationData> responses;
    for (std::size_t node = 0; node < parts_.nodes.size(); ++node) {
        if (!parts_.nodes.fit(node)) continue;
        const Result<AttestationData> response = co_await parts_.nodes.node(node).attestation_data(last, deadline);
        if (!response || response.value().target.epoch != previous) continue;
        const AttestationData& data = responses.emplace_back(response.value());
        const auto same = [&data](const AttestationData& other) {
            return other.source == data.source && other.target == data.target;
        };
        if (static_cast<std::size_t>(std::ranges::count_if(responses, same)) < parts_.nodes.threshold()) continue;
        cache.confirm_previous(data);
        co_return;
    }
}

// Called once enough peers are present in slot `now`. Peers that stayed up still hold their data for the missed slots.
Task<void> AttestationAgreement::agree_late(CheckpointCache& cache, Slot now) {
    const ethereum::ChainSpec spec = parts_.nodes.spec();
    const Epoch epoch = spec.epoch_of(now);
    if (epoch.value > 0) co_await confirm_previous_epoch(cache, Epoch{epoch.value - 1});
    // Blocks include attestations of this and the previous epoch.
    const auto valid = [&](Slot slot, const AttestationData& data) {
        const Epoch of = spec.epoch_of(slot);
        return data.slot == slot && slot < now && of + 1 >= epoch && data.target.epoch == of &&
               (cache.confirms(data) || cache.confirms_previous(data));
    };
    std::erase_if(left_over_, [&](const auto& left) { return left.first < now && !valid(left.first, left.second); });
    Choice ours;
    for (const auto& [slot, data] : left_over_) {
        if (slot < now && !hooks_.is_slashable(data)) ours.emplace(slot.value, ethereum::ssz::serialize(data));
    }
    ValidateChoice validate = [&](std::uint64_t slot_number, const std::vector<std::uint8_t>& bytes) {
        const auto data = ethereum::ssz::deserialize<AttestationData>(bytes);
        if (!data || !valid(Slot{slot_number}, data.value()) || hooks_.is_slashable(data.value())) return Validation::kBad;
        const auto known = left_over_.find(Slot{slot_number});
        return known != left_over_.end() && known->second == data.value() ? Validation::kGood : Validation::kIfPeersAccept;
    };
    const SteadyTime end = parts_.clock.steady_at(parts_.slots.start_of(now + 1)) + spec.slot_duration() / 2;
    const std::optional<Choice> agreed =
        co_await agree_on_choice(consensus_, {ConsensusKind::kLateAttestation, now}, std::move(ours), std::move(validate), end);
    if (!agreed) {
        // Peers that cannot confirm the previous epoch refuse the whole list.
        std::erase_if(left_over_, [&](const auto& left) { return spec.epoch_of(left.first) < epoch; });
        co_return;
    }
    for (const auto& [slot_number, bytes] : *agreed) {
        const auto data = ethereum::ssz::deserialize<AttestationData>(bytes);
        left_over_.erase(Slot{slot_number});
        if (!data || !valid(Slot{slot_number}, data.value())) continue;
        co_await hooks_.attest_late(data.value());
    }
}

}  // namespace holdfast::distributed
