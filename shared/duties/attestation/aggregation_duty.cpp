#include "shared/duties/attestation/aggregation_duty.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "shared/base/text.hpp"
#include "shared/beacon/committees_encode.hpp"
#include "shared/duties/fullest.hpp"
#include "shared/duties/performing.hpp"
#include "shared/duties/signed_proof.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using beacon::Aggregate;
using beacon::AttesterDuty;
using beacon::BeaconNode;
using ethereum::schema::Object;
using ethereum::schema::Part;
using ethereum::schema::View;

namespace {

constexpr Duration kVoteStep = std::chrono::milliseconds{20};
// Of so many committees of a slot all nodes are asked. They show whose aggregates are the fullest: others are asked for there.
constexpr std::size_t kAskedOfAll = 2;

// What is asked for, to check what comes.
struct Question {
    ethereum::ForkName fork{};
    ethereum::schema::TypePtr type;
    Slot slot;
    Root data_root;
    CommitteeIndex committee;
    std::uint64_t length{0};
};

// Exactly the bit of `committee`.
bool names_only(View committee_bits, CommitteeIndex committee) {
    const std::size_t place = static_cast<std::size_t>(committee.value) / 8;
    if (place >= committee_bits.size()) return false;
    for (std::size_t i = 0; i < committee_bits.size(); ++i) {
        const std::uint8_t expected = i == place ? static_cast<std::uint8_t>(1U << committee.value % 8) : std::uint8_t{0};
        if (committee_bits[i] != expected) return false;
    }
    return true;
}

std::string fault_of(const Aggregate& aggregate, const Question& asked) {
    const std::string what = "the aggregate for slot " + to_string(asked.slot) + ", committee " + to_string(asked.committee);
    if (aggregate.fork != asked.fork || aggregate.object.type != asked.type) return what + " belongs to another fork";
    const Part data = aggregate.object.find({"data"});
    if (ethereum::schema::hash_tree_root(*data.type, data.bytes) != asked.data_root)
        return what + " has different attestation data";
    if (!names_only(aggregate.object.find({"committee_bits"}).bytes, asked.committee))
        return what + " belongs to another committee";
    if (aggregate.votes == 0) return what + " is empty";
    const View bits = aggregate.object.find({"aggregation_bits"}).bytes;
    // The last byte holds the end mark.
    const std::size_t size = 8 * bits.size() - 1 - static_cast<std::size_t>(std::countl_zero(bits.back()));
    if (size != asked.length)
        return what + " has " + std::to_string(size) + " aggregation bits instead of " + std::to_string(asked.length);
    return {};
}

}  // namespace

struct AggregationDuty::Work {
    struct Committee {
        CommitteeIndex index;
        std::uint64_t length{0};
        std::vector<Aggregator> aggregators;
        Fullest<Aggregate> found;
    };
    Slot slot;
    SteadyTime end;
    DutyReport report;
    ethereum::AttestationData data;
    Root data_root;
    std::vector<Committee> committees;
    std::vector<Object> made;
    std::size_t left{0};                // the gate was closed before they could be signed
    std::optional<Counted> performing;  // from the first signature to the publication
};

AggregationDuty::AggregationDuty(DutyParts parts, const DutyBook& book, const SelectionProofs& proofs, VoteOf vote_of,
                                 DutyObserver observer)
    : parts_{std::move(parts)},
      book_{book},
      proofs_{proofs},
      vote_of_{std::move(vote_of)},
      observer_{std::move(observer)},
      tasks_{parts_.executor} {}

Task<void> AggregationDuty::perform(Slot slot) {
    const bool somebody_votes = !book_.at(slot).empty();
    co_await sleep_until(parts_.clock, parts_.slots.start_of(slot) + parts_.nodes.spec().aggregate_due(slot));
    const bool taken_over = proofs_.left_to_other(slot);
    if (taken_over) {
        const bool may = co_await wait_for_proofs(slot);
        if (!may) co_return;
    }
    const WorkPtr work = begin(slot);
    // Keys that may sign only since the slot began (doppelganger detection has just cleared them) have no vote to aggregate.
    if (!somebody_votes && !vote_of_(slot)) co_return;
    if (work->report.due == 0) co_return;
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, work->report, work->end);
    if (obstacle) {
        work->report.miss(obstacle->reason, work->report.due, obstacle->detail);
    } else {
        co_await aggregate(work);
    }
    work->performing.reset();
    work->report.taken_over = work->report.taken_over || taken_over;
    leave_to_others(work->report, work->left);
    leave_to_the_one_before(work->report);
    finish_report(work->report, observer_);
}

// Who stood by begins to sign them when its gate opens. False if it doesn't as long as the slot is good for that.
Task<bool> AggregationDuty::wait_for_proofs(Slot slot) {
    DutyReport report = begin_report(parts_, DutyKind::kAggregation, slot, parts_.nodes.spec().aggregate_due(slot));
    const SteadyTime end = last_moment(parts_, slot);
    const bool may = co_await wait_to_perform(parts_, report, end);
    while (may && proofs_.left_to_other(slot) && parts_.clock.steady() < end) co_await sleep_for(parts_.clock, kVoteStep);
    co_return may;
}

AggregationDuty::WorkPtr AggregationDuty::begin(Slot slot) const {
    auto work = std::make_shared<Work>();
    work->slot = slot;
    work->end = last_moment(parts_, slot);
    work->report = begin_report(parts_, DutyKind::kAggregation, slot, parts_.nodes.spec().aggregate_due(slot));
    std::map<CommitteeIndex, Work::Committee> committees;
    for (const AttesterDuty& duty : book_.at(slot)) {
        if (!proofs_.aggregates(duty)) continue;
        Work::Committee& committee = committees[duty.committee_index];
        committee.index = duty.committee_index;
        committee.length = duty.committee_length;
        committee.aggregators.push_back({duty.key, duty.validator_index, *proofs_.proof(slot, duty.key)});
        ++work->report.due;
        work->report.validators.add(duty.validator_index);
    }
    for (auto& [index, committee] : committees) work->committees.push_back(std::move(committee));
    return work;
}

Task<void> AggregationDuty::aggregate(WorkPtr work) {
    const bool may = co_await wait_to_perform(parts_, work->report, work->end);
    if (!may) {
        work->left = work->report.due;
        co_return;
    }
    const bool voted = co_await wait_for_vote(work);
    if (!voted) {
        work->report.miss(MissedReason::kNoVote, work->report.due, "no attestation data was selected");
        co_return;
    }
    const AggregateSteps steps = steps_of(work);
    co_await parts_.agreement->aggregates(steps, tasks_);
    compare_nodes(*work);
    note(*work);
    if (!work->made.empty()) co_await publish(work);
}

void AggregationDuty::compare_nodes(const Work& work) {
    std::map<std::size_t, std::size_t> votes;
    for (std::size_t i = 0; i < std::min(kAskedOfAll, work.committees.size()); ++i) {
        for (const auto& [node, count] : work.committees[i].found.votes_of) votes[node] += count;
    }
    const auto most = std::ranges::max_element(votes, {}, &std::pair<const std::size_t, std::size_t>::second);
    fullest_node_ = most == votes.end() ? std::nullopt : std::optional{most->first};
}

Task<bool> AggregationDuty::wait_for_vote(WorkPtr work) {
    std::optional<ethereum::AttestationData> vote = vote_of_(work->slot);
    while (!vote && parts_.clock.steady() < work->end) {
        co_await sleep_for(parts_.clock, kVoteStep);
        vote = vote_of_(work->slot);
    }
    if (!vote) co_return false;
    work->data = *vote;
    work->data_root = ethereum::ssz::hash_tree_root(*vote);
    co_return true;
}

AggregateSteps AggregationDuty::steps_of(const WorkPtr& work) {
    using Encoded = AggregateSteps::Encoded;
    AggregateSteps steps;
    steps.kind = DutyKind::kAggregation;
    steps.slot = work->slot;
    steps.end = work->end;
    std::map<std::uint64_t, Question> questions;
    const ethereum::ForkName fork = parts_.fork_of(work->slot);
    const ethereum::schema::TypePtr type = parts_.nodes.types()->of(fork).attestation;
    for (const Work::Committee& committee : work->committees) {
        const std::uint64_t index = committee.index.value;
        steps.committees.push_back(index);
        questions.emplace(index, Question{fork, type, work->slot, work->data_root, committee.index, committee.length});
    }
    const auto read = [fork, type](const Encoded& bytes) -> std::optional<Aggregate> {
        Result<Object> object = Object::make(type, bytes);
        if (!object) return std::nullopt;
        Aggregate aggregate{fork, std::move(object).value(), 0};
        aggregate.votes = count_set_bits(aggregate.object.find({"aggregation_bits"}).bytes) - 1;
        return aggregate;
    };
    steps.find = [this, work](std::size_t position, SteadyTime until) { return find(work, position, until); };
    steps.candidate = [work](std::size_t position) {
        const std::optional<Aggregate>& best = work->committees[position].found.best;
        return best ? &best->object.bytes : nullptr;
    };
    // Nothing is signed for a committee in which we know of no aggregator.
    steps.is_valid = [questions = std::move(questions), read](std::uint64_t committee, const Encoded& bytes) {
        const auto question = questions.find(committee);
        const std::optional<Aggregate> aggregate = read(bytes);
        return aggregate && (question == questions.end() || fault_of(*aggregate, question->second).empty());
    };
    steps.replace = [work, read](std::size_t position, const Encoded* bytes, std::string_view why_not) {
        Fullest<Aggregate>& found = work->committees[position].found;
        found.best = bytes == nullptr ? std::nullopt : read(*bytes);
        if (!why_not.empty()) found.why_not = why_not;
    };
    steps.sign = [this, work](std::size_t position) { return sign_all(work, position); };
    return steps;
}

Task<void> AggregationDuty::find(WorkPtr work, std::size_t place, SteadyTime until) {
    Work::Committee& committee = work->committees[place];
    const ethereum::ForkName fork = parts_.fork_of(work->slot);
    const Question question{
        fork, parts_.nodes.types()->of(fork).attestation, work->slot, work->data_root, committee.index, committee.length};
    RetryingRequest<Aggregate>::Send ask = [this, question, end = work->end](std::size_t node) {
        return parts_.nodes.node(node).aggregate(question.slot, question.committee, question.data_root, end);
    };
    std::function<std::string(const Aggregate&)> fault = [question](const Aggregate& given) {
        return fault_of(given, question);
    };
    FullestSettings settings;
    settings.full = static_cast<std::size_t>(committee.length);
    settings.wait = answer_wait(parts_);
    settings.again = ask_again(parts_);
    settings.end = until;
    if (place >= kAskedOfAll) settings.first = fullest_node_;
    committee.found = co_await ask_for_fullest<Aggregate>(parts_, std::move(ask), std::move(fault), settings);
}

Task<void> AggregationDuty::sign_all(WorkPtr work, std::size_t place) {
    Work::Committee& committee = work->committees[place];
    const std::size_t count = committee.aggregators.size();
    if (!committee.found.best) {
        work->report.miss(MissedReason::kNoAggregate, count, committee.found.why_not);
        co_return;
    }
    if (!parts_.may_perform(work->slot)) {
        work->left += count;
        co_return;
    }
    if (!work->performing) work->performing.emplace(performing_);
    SideBySide aggregators{tasks_};
    for (std::size_t i = 0; i < count; ++i) aggregators.add("aggregator", sign(work, place, i));
    co_await aggregators.join();
}

Task<void> AggregationDuty::sign(WorkPtr work, std::size_t place, std::size_t which) {
    const Work::Committee& committee = work->committees[place];
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    const ethereum::BlockTypes& types = table->of(parts_.fork_of(work->slot));
    ProofTypes form{signing::MessageKind::kAggregateAndProof, ethereum::kDomainAggregateAndProof, types.aggregate_and_proof,
                    types.signed_aggregate_and_proof};
    std::optional<Object> made =
        co_await sign_proof(parts_, work->report, std::move(form), committee.aggregators[which], committee.found.best->object);
    if (made) work->made.push_back(std::move(*made));
}

Task<void> AggregationDuty::publish(WorkPtr work) {
    const std::size_t count = work->made.size();
    const ethereum::ForkName fork = parts_.fork_of(work->slot);
    constexpr std::size_t kPerRequest = 16;  // Grandine rejects a longer list
    std::vector<beacon::Posting> requests;
    for (std::size_t from = 0; from < count; from += kPerRequest) {
        const auto part = std::span{work->made}.subspan(from, std::min(kPerRequest, count - from));
        requests.push_back(
            beacon::posting(&BeaconNode::publish_aggregates, beacon::encode_objects({part.begin(), part.end()}), fork));
    }
    beacon::Posting post = beacon::in_parts(std::move(requests), kPerRequest, count);
    co_await publish_list(parts_, work->report, std::move(post), count);
}

// For people: how full the aggregates are.
void AggregationDuty::note(Work& work) const {
    std::size_t votes = 0;
    std::uint64_t possible = 0;
    for (const Work::Committee& committee : work.committees) {
        if (!committee.found.best) continue;
        votes += committee.found.best->votes;
        possible += committee.length;
        if (!work.report.of_nodes.empty()) continue;
        for (const auto& [node, count] : committee.found.votes_of) {
            work.report.of_nodes.emplace_back(node, std::pair{static_cast<double>(count), 0.0});
        }
    }
    if (possible == 0) return;
    work.report.decided = since_start_of(parts_, work.slot);
    work.report.what = count_text(work.committees.size(), "committee") + " with " + std::to_string(votes) + " of " +
                       count_text(possible, "attestation");
}

Task<void> AggregationDuty::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

}  // namespace holdfast::duties
