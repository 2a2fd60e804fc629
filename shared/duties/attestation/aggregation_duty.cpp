#include "shared/duties/attestation/aggregation_duty.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <utility>

#include "shared/beacon/committees_encode.hpp"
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
    const std::shared_ptr<Round> round = begin(slot);
    // Keys that may sign only since the slot began (doppelganger detection has just cleared them) have no vote to aggregate.
    if (!somebody_votes && !vote_of_(slot)) co_return;
    if (round->report.due == 0) co_return;
    std::function<std::optional<Root>(Slot)> root_of = std::bind_front(&AggregationDuty::data_root, this);
    const std::optional<Root> root = co_await round->wait_for_root(std::move(root_of), "no attestation data was selected");
    if (root) {
        AggregateRules<Aggregate> rules = rules_for(*round, *root);
        co_await round->fetch_and_sign(std::move(rules));
        compare_nodes(*round);
        round->summarize("committee", "attestation");
    }
    if (!round->signed_messages.empty()) co_await publish(*round);
    round->finish(taken_over, observer_);
}

// Who stood by begins to sign them when its gate opens. False if it doesn't as long as the slot is good for that.
Task<bool> AggregationDuty::wait_for_proofs(Slot slot) {
    DutyReport report = begin_report(parts_, DutyKind::kAggregation, slot, parts_.nodes.spec().aggregate_due(slot));
    const SteadyTime end = last_moment(parts_, slot);
    const bool may = co_await wait_to_perform(parts_, report, end);
    while (may && proofs_.left_to_other(slot) && parts_.clock.steady() < end)
        co_await sleep_for(parts_.clock, kAggregatorPollInterval);
    co_return may;
}

std::shared_ptr<AggregationDuty::Round> AggregationDuty::begin(Slot slot) {
    DutyReport report = begin_report(parts_, DutyKind::kAggregation, slot, parts_.nodes.spec().aggregate_due(slot));
    auto round = std::make_shared<Round>(parts_, tasks_, performing_, std::move(report));
    for (const AttesterDuty& duty : book_.at(slot)) {
        if (!proofs_.aggregates(duty)) continue;
        const Aggregator aggregator{duty.key, duty.validator_index, *proofs_.proof(slot, duty.key)};
        round->add(duty.committee_index.value, duty.committee_length, aggregator);
        round->report.validators.add(duty.validator_index);
    }
    return round;
}

std::optional<Root> AggregationDuty::data_root(Slot slot) const {
    const std::optional<ethereum::AttestationData> data = vote_of_(slot);
    if (!data) return std::nullopt;
    return ethereum::ssz::hash_tree_root(*data);
}

AggregateRules<Aggregate> AggregationDuty::rules_for(const Round& round, const Root& root) const {
    const Slot slot = round.report.slot;
    const ethereum::ForkName fork = parts_.fork_of(slot);
    const ethereum::TypeTablePtr table = parts_.nodes.types();
    const ethereum::BlockTypes& types = table->of(fork);
    std::map<std::uint64_t, Question> questions;
    for (const Round::Committee& committee : round.committees) {
        questions[committee.index] = {fork, types.attestation, slot, root, CommitteeIndex{committee.index}, committee.size};
    }
    AggregateRules<Aggregate> rules;
    rules.request = [this, slot, root, end = round.end](std::uint64_t committee, std::size_t node) {
        return parts_.nodes.node(node).aggregate(slot, CommitteeIndex{committee}, root, end);
    };
    rules.first_node = [this](std::size_t position) { return position >= kAskedOfAll ? fullest_node_ : std::nullopt; };
    rules.from_object = [fork](Object object) {
        const std::size_t votes = count_set_bits(object.find({"aggregation_bits"}).bytes) - 1;
        return Aggregate{fork, std::move(object), votes};
    };
    // Nothing is signed for a committee in which we know of no aggregator.
    rules.fault = [questions = std::move(questions)](std::uint64_t committee, const Aggregate& aggregate) {
        const auto question = questions.find(committee);
        return question == questions.end() ? std::string{} : fault_of(aggregate, question->second);
    };
    rules.kind = signing::MessageKind::kAggregateAndProof;
    rules.domain = ethereum::kDomainAggregateAndProof;
    rules.type = types.attestation;
    rules.proof_type = types.aggregate_and_proof;
    rules.signed_type = types.signed_aggregate_and_proof;
    return rules;
}

void AggregationDuty::compare_nodes(const Round& round) {
    std::map<std::size_t, std::size_t> votes;
    for (std::size_t i = 0; i < std::min(kAskedOfAll, round.committees.size()); ++i) {
        for (const auto& [node, count] : round.committees[i].found.votes_of) votes[node] += count;
    }
    const auto most = std::ranges::max_element(votes, {}, &std::pair<const std::size_t, std::size_t>::second);
    fullest_node_ = most == votes.end() ? std::nullopt : std::optional{most->first};
}

Task<void> AggregationDuty::publish(Round& round) {
    const std::size_t count = round.signed_messages.size();
    const ethereum::ForkName fork = parts_.fork_of(round.report.slot);
    constexpr std::size_t kPerRequest = 16;  // Grandine rejects a longer list
    std::vector<beacon::Posting> requests;
    for (std::size_t from = 0; from < count; from += kPerRequest) {
        const auto part = std::span{round.signed_messages}.subspan(from, std::min(kPerRequest, count - from));
        requests.push_back(
            beacon::posting(&BeaconNode::publish_aggregates, beacon::encode_objects({part.begin(), part.end()}), fork));
    }
    beacon::Posting post = beacon::in_parts(std::move(requests), kPerRequest, count);
    co_await publish_list(parts_, round.report, std::move(post), count);
}

Task<void> AggregationDuty::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

}  // namespace holdfast::duties
