#include "shared/duties/sync_committee/sync_contributions.hpp"

#include "shared/base/log.hpp"
#include "shared/beacon/committees_encode.hpp"
#include "shared/duties/attestation/selection_proofs.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::SyncContribution;
using beacon::SyncDuty;
using ethereum::schema::Object;

namespace {

std::string fault_of(const SyncContribution& given, Slot slot, std::uint64_t subcommittee, const Root& block) {
    const std::string what = "the contribution for slot " + to_string(slot) + ", subcommittee " + std::to_string(subcommittee);
    if (given.object.find({"slot"}).as_uint() != slot.value) return what + " has a different slot";
    if (given.object.find({"beacon_block_root"}).as_bytes<Root>() != block) return what + " has a different block root";
    if (given.object.find({"subcommittee_index"}).as_uint() != subcommittee) return what + " belongs to another subcommittee";
    if (given.votes == 0) return what + " is empty";
    return {};
}

}  // namespace

SyncContributions::SyncContributions(DutyParts parts, const SyncMembers& members, TaskGroup& tasks, BlockOf block_of,
                                     DutyObserver observer)
    : parts_{std::move(parts)},
      members_{members},
      tasks_{tasks},
      block_of_{std::move(block_of)},
      observer_{std::move(observer)} {}

const std::vector<SyncDuty>& SyncContributions::members_at(Slot slot) const { return members_.at(parts_.epoch_of(slot + 1)); }

Task<void> SyncContributions::prepare(Slot slot) {
    if (slot.value > 0) proofs_.erase(proofs_.begin(), proofs_.lower_bound(slot - 1));
    const std::map<Place, Signature>& known = proofs_[slot];
    std::map<std::uint64_t, std::vector<PublicKey>> missing;
    for (const SyncDuty& member : without_held_back(parts_, members_at(slot))) {
        for (const std::uint64_t subcommittee : members_.subcommittees(member)) {
            if (!known.contains({subcommittee, member.key})) missing[subcommittee].push_back(member.key);
        }
    }
    SideBySide subcommittees{tasks_};
    for (auto& [subcommittee, keys] : missing)
        subcommittees.add("subcommittee selection proofs", prove(slot, subcommittee, std::move(keys)));
    co_await subcommittees.join();
}

Task<void> SyncContributions::prove(Slot slot, std::uint64_t subcommittee, std::vector<PublicKey> keys) {
    const ethereum::SyncAggregatorSelectionData data{slot, subcommittee};
    signing::Message message;
    message.kind = signing::MessageKind::kSyncSelectionProof;
    message.object_root = ethereum::ssz::hash_tree_root(data);
    message.domain = parts_.domain_at(ethereum::kDomainSyncCommitteeSelectionProof, parts_.epoch_of(slot));
    message.object = ethereum::ssz::serialize(data);
    message.slot = slot;
    const SignedAll all = co_await sign_with_all(parts_.door, std::move(message), std::move(keys), signing::Urgency::kSoon);
    for (const signing::SignedKey& made : all.made) {
        proofs_[slot].insert_or_assign(Place{subcommittee, made.key}, made.signature);
    }
    const bool again = proofs_may_come(parts_, slot, parts_.nodes.spec().contribution_due(slot));
    if (!all.why_not.empty() && !again)
        log_warn("Cannot sign the sync committee selection proofs of slot {}: {}", slot.value, all.why_not);
}

Task<void> SyncContributions::perform(Slot slot) {
    co_await sleep_until(parts_.clock, parts_.slots.start_of(slot) + parts_.nodes.spec().contribution_due(slot));
    const bool taken_over = !proofs_.contains(slot);
    if (taken_over) {
        DutyReport report = begin_report(parts_, DutyKind::kSyncContribution, slot, parts_.nodes.spec().contribution_due(slot));
        const bool may = co_await wait_to_perform(parts_, report, last_moment(parts_, slot));
        if (!may) co_return;
        co_await prepare(slot);
    } else if (parts_.policy.signer_may_be_late && !parts_.gate.closed()) {
        co_await prepare(slot);
    }
    const std::shared_ptr<Round> round = begin(slot);
    if (round->report.due == 0) co_return;
    BlockOf block_of = block_of_;
    const std::optional<Root> block =
        co_await round->wait_for_root(std::move(block_of), "no block was selected for the sync committee messages");
    if (block) {
        AggregateRules<SyncContribution> rules = rules_for(*round, *block);
        co_await round->fetch_and_sign(std::move(rules));
        round->summarize("subcommittee", "message");
    }
    if (!round->signed_messages.empty()) {
        beacon::Posting post =
            beacon::posting(&BeaconNode::publish_contributions, beacon::encode_objects(round->signed_messages));
        co_await publish_list(parts_, round->report, std::move(post), round->signed_messages.size());
    }
    round->finish(taken_over, observer_);
}

std::shared_ptr<SyncContributions::Round> SyncContributions::begin(Slot slot) {
    DutyReport report = begin_report(parts_, DutyKind::kSyncContribution, slot, parts_.nodes.spec().contribution_due(slot));
    auto round = std::make_shared<Round>(parts_, tasks_, performing_, std::move(report));
    const auto proofs = proofs_.find(slot);
    if (proofs == proofs_.end()) return round;
    for (const SyncDuty& member : without_held_back(parts_, members_at(slot))) {
        const std::size_t due_before = round->report.due;
        for (const std::uint64_t index : members_.subcommittees(member)) {
            const auto proof = proofs->second.find({index, member.key});
            if (proof == proofs->second.end() || !is_sync_aggregator(proof->second, members_.committee_size())) continue;
            round->add(index, members_.subcommittee_size(), {member.key, member.validator_index, proof->second});
        }
        if (round->report.due > due_before) round->report.validators.add(member.validator_index);
    }
    return round;
}

bool SyncContributions::complete(Slot slot) const {
    const auto proofs = proofs_.find(slot);
    const std::vector<SyncDuty> members = without_held_back(parts_, members_at(slot));
    return std::ranges::all_of(members, [&](const SyncDuty& member) {
        return std::ranges::all_of(members_.subcommittees(member), [&](std::uint64_t subcommittee) {
            return proofs != proofs_.end() && proofs->second.contains({subcommittee, member.key});
        });
    });
}

AggregateRules<SyncContribution> SyncContributions::rules_for(const Round& round, const Root& block) const {
    const Slot slot = round.report.slot;
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    const ethereum::BlockTypes& types = table->of(parts_.fork_of(slot));
    AggregateRules<SyncContribution> rules;
    rules.request = [this, slot, block, end = round.end](std::uint64_t subcommittee, std::size_t node) {
        return parts_.nodes.node(node).sync_contribution(slot, subcommittee, block, end);
    };
    rules.from_object = [](Object object) {
        const std::size_t votes = count_set_bits(object.find({"aggregation_bits"}).bytes);
        return SyncContribution{std::move(object), votes};
    };
    rules.fault = [slot, block](std::uint64_t subcommittee, const SyncContribution& contribution) {
        return fault_of(contribution, slot, subcommittee, block);
    };
    rules.kind = signing::MessageKind::kContributionAndProof;
    rules.domain = ethereum::kDomainContributionAndProof;
    rules.type = types.sync_contribution;
    rules.proof_type = types.contribution_and_proof;
    rules.signed_type = types.signed_contribution_and_proof;
    return rules;
}

}  // namespace holdfast::duties
