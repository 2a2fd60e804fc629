#include "shared/duties/sync_committee/sync_contributions.hpp"

#include "shared/base/log.hpp"
#include "shared/base/text.hpp"
#include "shared/beacon/committees_encode.hpp"
#include "shared/duties/attestation/selection_proofs.hpp"
#include "shared/duties/fullest.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/signed_proof.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::duties {

using beacon::BeaconNode;
using beacon::SyncContribution;
using beacon::SyncDuty;
using ethereum::schema::Object;

namespace {

constexpr Duration kBlockStep = std::chrono::milliseconds{20};

std::string fault_of(const SyncContribution& given, Slot slot, std::uint64_t subcommittee, const Root& block) {
    const std::string what = "the contribution for slot " + to_string(slot) + ", subcommittee " + std::to_string(subcommittee);
    if (given.object.find({"slot"}).as_uint() != slot.value) return what + " has a different slot";
    if (given.object.find({"beacon_block_root"}).as_bytes<Root>() != block) return what + " has a different block root";
    if (given.object.find({"subcommittee_index"}).as_uint() != subcommittee) return what + " belongs to another subcommittee";
    if (given.votes == 0) return what + " is empty";
    return {};
}

}  // namespace

struct SyncContributions::Work {
    struct Subcommittee {
        std::uint64_t index{0};
        std::vector<Aggregator> aggregators;
        Fullest<SyncContribution> found;
    };
    Slot slot;
    SteadyTime end;
    DutyReport report;
    Root block;
    std::vector<Subcommittee> subcommittees;
    std::vector<Object> made;
    std::size_t left{0};                // the gate was closed before they could be signed
    std::optional<Counted> performing;  // from the first signature to the publication
};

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
    const WorkPtr work = begin(slot);
    if (work->report.due == 0) co_return;
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, work->report, work->end);
    if (obstacle) {
        work->report.miss(obstacle->reason, work->report.due, obstacle->detail);
    } else {
        co_await contribute(work);
    }
    work->report.taken_over = work->report.taken_over || taken_over;
    work->performing.reset();
    leave_to_others(work->report, work->left);
    leave_to_the_one_before(work->report);
    finish_report(work->report, observer_);
}

SyncContributions::WorkPtr SyncContributions::begin(Slot slot) const {
    auto work = std::make_shared<Work>();
    work->slot = slot;
    work->end = last_moment(parts_, slot);
    work->report = begin_report(parts_, DutyKind::kSyncContribution, slot, parts_.nodes.spec().contribution_due(slot));
    const auto proofs = proofs_.find(slot);
    if (proofs == proofs_.end()) return work;
    std::map<std::uint64_t, Work::Subcommittee> subcommittees;
    for (const SyncDuty& member : without_held_back(parts_, members_at(slot))) {
        const std::size_t due_before = work->report.due;
        for (const std::uint64_t index : members_.subcommittees(member)) {
            const auto proof = proofs->second.find({index, member.key});
            if (proof == proofs->second.end() || !is_sync_aggregator(proof->second, members_.committee_size())) continue;
            subcommittees[index].aggregators.push_back({member.key, member.validator_index, proof->second});
            ++work->report.due;
        }
        if (work->report.due > due_before) work->report.validators.add(member.validator_index);
    }
    for (auto& [index, subcommittee] : subcommittees) {
        subcommittee.index = index;
        work->subcommittees.push_back(std::move(subcommittee));
    }
    return work;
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

Task<void> SyncContributions::contribute(WorkPtr work) {
    const bool may = co_await wait_to_perform(parts_, work->report, work->end);
    if (!may) {
        work->left = work->report.due;
        co_return;
    }
    const bool decided = co_await wait_for_block(work);
    if (!decided) {
        work->report.miss(MissedReason::kNoVote, work->report.due, "no block was selected for the sync committee messages");
        co_return;
    }
    const AggregateSteps steps = steps_of(work);
    co_await parts_.agreement->aggregates(steps, tasks_);
    note(*work);
    if (!work->made.empty()) co_await publish(work);
}

Task<bool> SyncContributions::wait_for_block(WorkPtr work) {
    std::optional<Root> block = block_of_(work->slot);
    while (!block && parts_.clock.steady() < work->end) {
        co_await sleep_for(parts_.clock, kBlockStep);
        block = block_of_(work->slot);
    }
    if (block) work->block = *block;
    co_return block.has_value();
}

AggregateSteps SyncContributions::steps_of(const WorkPtr& work) {
    using Encoded = AggregateSteps::Encoded;
    AggregateSteps steps;
    steps.kind = DutyKind::kSyncContribution;
    steps.slot = work->slot;
    steps.end = work->end;
    for (const Work::Subcommittee& subcommittee : work->subcommittees) steps.committees.push_back(subcommittee.index);
    const ethereum::schema::TypePtr type = parts_.nodes.types()->of(parts_.fork_of(work->slot)).sync_contribution;
    const auto read = [type](const Encoded& bytes) -> std::optional<SyncContribution> {
        Result<Object> object = Object::make(type, bytes);
        if (!object) return std::nullopt;
        SyncContribution contribution{std::move(object).value(), 0};
        contribution.votes = count_set_bits(contribution.object.find({"aggregation_bits"}).bytes);
        return contribution;
    };
    steps.find = [this, work](std::size_t position, SteadyTime until) { return find(work, position, until); };
    steps.candidate = [work](std::size_t position) {
        const std::optional<SyncContribution>& best = work->subcommittees[position].found.best;
        return best ? &best->object.bytes : nullptr;
    };
    steps.is_valid = [work, read](std::uint64_t subcommittee, const Encoded& bytes) {
        const std::optional<SyncContribution> contribution = read(bytes);
        return contribution && fault_of(*contribution, work->slot, subcommittee, work->block).empty();
    };
    steps.replace = [work, read](std::size_t position, const Encoded* bytes, std::string_view why_not) {
        Fullest<SyncContribution>& found = work->subcommittees[position].found;
        found.best = bytes == nullptr ? std::nullopt : read(*bytes);
        if (!why_not.empty()) found.why_not = why_not;
    };
    steps.sign = [this, work](std::size_t position) { return sign_all(work, position); };
    return steps;
}

Task<void> SyncContributions::find(WorkPtr work, std::size_t place, SteadyTime until) {
    Work::Subcommittee& subcommittee = work->subcommittees[place];
    RetryingRequest<SyncContribution>::Send ask = [this, work, place](std::size_t node) {
        return parts_.nodes.node(node).sync_contribution(work->slot, work->subcommittees[place].index, work->block, work->end);
    };
    std::function<std::string(const SyncContribution&)> fault = [work, place](const SyncContribution& given) {
        return fault_of(given, work->slot, work->subcommittees[place].index, work->block);
    };
    FullestSettings settings;
    settings.full = static_cast<std::size_t>(members_.subcommittee_size());
    settings.wait = answer_wait(parts_);
    settings.again = ask_again(parts_);
    settings.end = until;
    subcommittee.found = co_await ask_for_fullest<SyncContribution>(parts_, std::move(ask), std::move(fault), settings);
}

Task<void> SyncContributions::sign_all(WorkPtr work, std::size_t place) {
    Work::Subcommittee& subcommittee = work->subcommittees[place];
    const std::size_t count = subcommittee.aggregators.size();
    if (!subcommittee.found.best) {
        work->report.miss(MissedReason::kNoAggregate, count, subcommittee.found.why_not);
        co_return;
    }
    if (!parts_.may_perform(work->slot)) {
        work->left += count;
        co_return;
    }
    if (!work->performing) work->performing.emplace(performing_);
    SideBySide aggregators{tasks_};
    for (std::size_t i = 0; i < count; ++i) aggregators.add("contributor", sign(work, place, i));
    co_await aggregators.join();
}

Task<void> SyncContributions::sign(WorkPtr work, std::size_t place, std::size_t which) {
    const Work::Subcommittee& subcommittee = work->subcommittees[place];
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    const ethereum::BlockTypes& types = table->of(parts_.fork_of(work->slot));
    ProofTypes form{signing::MessageKind::kContributionAndProof, ethereum::kDomainContributionAndProof,
                    types.contribution_and_proof, types.signed_contribution_and_proof};
    std::optional<Object> made = co_await sign_proof(parts_, work->report, std::move(form), subcommittee.aggregators[which],
                                                     subcommittee.found.best->object);
    if (made) work->made.push_back(std::move(*made));
}

Task<void> SyncContributions::publish(WorkPtr work) {
    const std::size_t count = work->made.size();
    beacon::Posting post = beacon::posting(&BeaconNode::publish_contributions, beacon::encode_objects(work->made));
    co_await publish_list(parts_, work->report, std::move(post), count);
}

// For people: how full the contributions are.
void SyncContributions::note(Work& work) const {
    std::size_t votes = 0;
    std::uint64_t possible = 0;
    for (const Work::Subcommittee& subcommittee : work.subcommittees) {
        if (!subcommittee.found.best) continue;
        votes += subcommittee.found.best->votes;
        possible += members_.subcommittee_size();
        if (!work.report.of_nodes.empty()) continue;
        for (const auto& [node, count] : subcommittee.found.votes_of) {
            work.report.of_nodes.emplace_back(node, std::pair{static_cast<double>(count), 0.0});
        }
    }
    if (possible == 0) return;
    work.report.decided = since_start_of(parts_, work.slot);
    work.report.what = count_text(work.subcommittees.size(), "subcommittee") + " with " + std::to_string(votes) + " of " +
                       std::to_string(possible) + " messages";
}

}  // namespace holdfast::duties
