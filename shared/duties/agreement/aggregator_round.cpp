#include "shared/duties/agreement/aggregator_round.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/text.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::duties {

using ethereum::schema::Object;

template <class T>
void AggregatorRound<T>::add(std::uint64_t committee, std::uint64_t size, const Aggregator& aggregator) {
    auto entry = std::ranges::lower_bound(committees, committee, {}, &Committee::index);
    if (entry == committees.end() || entry->index != committee) entry = committees.insert(entry, Committee{});
    entry->index = committee;
    entry->size = size;
    entry->aggregators.push_back(aggregator);
    ++report.due;
}

template <class T>
Task<std::optional<Root>> AggregatorRound<T>::wait_for_root(std::function<std::optional<Root>(Slot)> root_of,
                                                            const char* no_root) {
    const std::optional<Obstacle> obstacle = find_obstacle(parts_, report, end);
    if (obstacle) {
        report.miss(obstacle->reason, report.due, obstacle->detail);
        co_return std::nullopt;
    }
    const bool may = co_await wait_to_perform(parts_, report, end);
    if (!may) {
        skipped_ = report.due;
        co_return std::nullopt;
    }
    std::optional<Root> root = root_of(report.slot);
    while (!root && parts_.clock.steady() < end) {
        co_await sleep_for(parts_.clock, kAggregatorPollInterval);
        root = root_of(report.slot);
    }
    if (!root) report.miss(MissedReason::kNoVote, report.due, no_root);
    co_return root;
}

template <class T>
Task<void> AggregatorRound<T>::fetch_and_sign(AggregateRules<T> rules) {
    rules_ = std::move(rules);
    const AggregateSteps steps = make_steps();
    co_await parts_.agreement->aggregates(steps, tasks_);
}

template <class T>
AggregateSteps AggregatorRound<T>::make_steps() {
    using Encoded = AggregateSteps::Encoded;
    const auto self = this->shared_from_this();
    const auto decode = [type = rules_.type, from_object = rules_.from_object](const Encoded& bytes) -> std::optional<T> {
        Result<Object> object = Object::make(type, bytes);
        if (!object) return std::nullopt;
        return from_object(std::move(object).value());
    };
    AggregateSteps steps;
    steps.kind = report.kind;
    steps.slot = report.slot;
    steps.end = end;
    for (const Committee& committee : committees) steps.committees.push_back(committee.index);
    steps.find = [self](std::size_t position, SteadyTime until) { return self->fetch(self, position, until); };
    steps.candidate = [self](std::size_t position) {
        const std::optional<T>& best = self->committees[position].found.best;
        return best ? &best->object.bytes : nullptr;
    };
    steps.is_valid = [decode, fault = rules_.fault](std::uint64_t committee, const Encoded& bytes) {
        const std::optional<T> aggregate = decode(bytes);
        return aggregate && fault(committee, *aggregate).empty();
    };
    steps.replace = [self, decode](std::size_t position, const Encoded* bytes, std::string_view why_not) {
        Fullest<T>& found = self->committees[position].found;
        found.best = bytes == nullptr ? std::nullopt : decode(*bytes);
        if (!why_not.empty()) found.why_not = why_not;
    };
    steps.sign = [self](std::size_t position) { return self->sign_all(self, position); };
    return steps;
}

template <class T>
Task<void> AggregatorRound<T>::fetch(std::shared_ptr<AggregatorRound> self, std::size_t position, SteadyTime until) {
    Committee& committee = self->committees[position];
    typename RetryingRequest<T>::Send request = std::bind_front(rules_.request, committee.index);
    std::function<std::string(const T&)> fault = std::bind_front(std::cref(rules_.fault), committee.index);
    FullestSettings settings;
    settings.full = static_cast<std::size_t>(committee.size);
    settings.wait = answer_wait(parts_);
    settings.again = ask_again(parts_);
    settings.end = until;
    if (rules_.first_node) settings.first = rules_.first_node(position);
    committee.found = co_await ask_for_fullest<T>(parts_, std::move(request), std::move(fault), settings);
}

template <class T>
Task<void> AggregatorRound<T>::sign_all(std::shared_ptr<AggregatorRound> self, std::size_t position) {
    const Committee& committee = committees[position];
    if (!committee.found.best) {
        report.miss(MissedReason::kNoAggregate, committee.aggregators.size(), committee.found.why_not);
        co_return;
    }
    if (!parts_.may_perform(report.slot)) {
        skipped_ += committee.aggregators.size();
        co_return;
    }
    if (!signing_) signing_.emplace(unpublished_);
    SideBySide signatures{tasks_};
    for (const Aggregator& aggregator : committee.aggregators) signatures.add("aggregator", sign(self, position, aggregator));
    co_await signatures.join();
}

template <class T>
Task<void> AggregatorRound<T>::sign(std::shared_ptr<AggregatorRound> self, std::size_t position, Aggregator aggregator) {
    const Object& aggregate = self->committees[position].found.best->object;
    const ethereum::ssz::Bytes index = ethereum::ssz::serialize(aggregator.index);
    const Object proof = ethereum::schema::assemble(rules_.proof_type, {index, aggregate.bytes, aggregator.proof.bytes});
    signing::Message message;
    message.kind = rules_.kind;
    message.object_root = proof.root();
    message.domain = parts_.domain_at(rules_.domain, parts_.epoch_of(report.slot));
    message.object = proof.bytes;
    message.slot = report.slot;
    std::vector<PublicKey> keys{aggregator.key};
    const SignedAll all =
        co_await sign_with_all(parts_.door, std::move(message), std::move(keys), signing::Urgency::kAggregation);
    if (all.made.empty()) {
        report.miss(MissedReason::kSigningFailed, 1, all.why_not);
        co_return;
    }
    signed_messages.push_back(ethereum::schema::assemble(rules_.signed_type, {proof.bytes, all.made.front().signature.bytes}));
}

template <class T>
void AggregatorRound<T>::summarize(const char* committee_noun, const char* message_noun) {
    std::size_t included = 0;
    std::uint64_t possible = 0;
    for (const Committee& committee : committees) {
        if (!committee.found.best) continue;
        included += committee.found.best->votes;
        possible += committee.size;
        if (!report.of_nodes.empty()) continue;
        for (const auto& [node, count] : committee.found.votes_of) {
            report.of_nodes.emplace_back(node, std::pair{static_cast<double>(count), 0.0});
        }
    }
    if (possible == 0) return;
    report.decided = since_start_of(parts_, report.slot);
    report.what = count_text(committees.size(), committee_noun) + " with " + std::to_string(included) + " of " +
                  count_text(possible, message_noun);
}

template <class T>
void AggregatorRound<T>::finish(bool taken_over, const DutyObserver& observer) {
    signing_.reset();
    report.taken_over = report.taken_over || taken_over;
    leave_to_others(report, skipped_);
    leave_to_the_one_before(report);
    finish_report(report, observer);
}

template class AggregatorRound<beacon::Aggregate>;
template class AggregatorRound<beacon::SyncContribution>;

}  // namespace holdfast::duties
