#include "distributed/partial_signatures/exchange.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "shared/signing/message.hpp"

namespace holdfast::distributed {

namespace {

// Signatures per worker job, so that more urgent work can run in between.
constexpr std::size_t kAggregationBatchMax = 32;
// The shortest wait.
constexpr Duration kWaitMin = std::chrono::milliseconds{1};

bool is_new(PartialSignatureStore::Outcome outcome) {
    return outcome == PartialSignatureStore::Outcome::kKept || outcome == PartialSignatureStore::Outcome::kEnough;
}

}  // namespace

// One message that is being completed.
struct PartialSignatureExchange::Work {
    SharedMessage message;
    bool gathers;  // is batched with other messages
    std::map<std::size_t, PartialSignatures::Share>
        open;  // by validator: our partial signatures that still lack a group signature
    std::vector<GroupSignature> group_signatures;
    bool combining{false};
    Duration pause;
    SteadyTime request_at;
    bool requested{false};
    std::uint64_t checked_revision{0};  // the revision at which it was below the threshold

    Work(const SharedMessage& what, bool with_others, Duration request_after, SteadyTime now)
        : message{what}, gathers{with_others}, pause{request_after}, request_at{now + request_after} {}
};

PartialSignatureExchange::PartialSignatureExchange(Clock& clock, Transport& transport, WorkerPool& workers, Random& random,
                                                   const ThresholdAggregator& aggregator, ExchangeOptions options)
    : clock_{clock},
      transport_{transport},
      workers_{workers},
      random_{random},
      aggregator_{aggregator},
      options_{options},
      store_{options.nodes, options.validators, options.threshold, options.slots},
      participation_{options.nodes, options.me} {}

void PartialSignatureExchange::begin_slot(Slot slot) {
    now_ = slot;
    transport_.report_participation(participation_.settle(now_, store_));
    store_.begin_slot(slot);
    std::erase_if(suspected_, [this](const auto& entry) { return entry.second < now_; });
    ++revision_;
}

PartialSignatureStore::Outcome PartialSignatureExchange::keep(const SharedMessage& message, const NodeShare& share) {
    const PartialSignatureStore::Outcome outcome = store_.add(message, share);
    if (is_new(outcome)) ++revision_;
    return outcome;
}

void PartialSignatureExchange::on_message(std::size_t author, const PartialSignatures& message) {
    PartialSignatures response;
    for (const PartialSignatures::Signed& one : message.all) {
        std::vector<PartialSignatures::Share> ours;
        std::size_t conflicts = 0;
        for (const PartialSignatures::Share& share : one.shares) {
            if (keep(one.message, {author, share.validator, share.signature}) == PartialSignatureStore::Outcome::kConflict)
                ++conflicts;
            if (!message.is_request) continue;
            const std::optional<Signature> mine = store_.find(one.message.root, share.validator, options_.me);
            if (mine) ours.push_back({share.validator, *mine});
        }
        if (!ours.empty()) response.all.push_back({one.message, std::move(ours)});
        if (conflicts > 0)
            transport_.report_violation(author, Violation::kEquivocation, conflicts, "slot " + to_string(one.message.slot));
    }
    send(response, author);
    changed_.notify_all();
}

PartialSignatureExchange::Expected PartialSignatureExchange::expect() {
    ++*expected_;
    return {static_cast<const void*>(this), [count = expected_](const void* /*exchange*/) { --*count; }};
}

// Splits the message if it exceeds the limit.
void PartialSignatureExchange::send(const PartialSignatures& message, std::optional<std::size_t> to) {
    PartialSignatures part{message.is_request, {}};
    std::size_t room = kSharesPerMessage;
    const auto flush = [&] {
        if (!part.all.empty()) transport_.send(Lane::kPriority, encode(part), to);
        part.all.clear();
        room = kSharesPerMessage;
    };
    for (const PartialSignatures::Signed& one : message.all) {
        for (auto next = one.shares.begin(); next != one.shares.end();) {
            const auto end = next + std::min<std::ptrdiff_t>(one.shares.end() - next, static_cast<std::ptrdiff_t>(room));
            room -= static_cast<std::size_t>(end - next);
            part.all.push_back({one.message, {next, end}});
            next = end;
            if (room == 0) flush();
        }
    }
    flush();
}

void PartialSignatureExchange::send_gathered() {
    const PartialSignatures gathered = std::exchange(outgoing_, {});
    send(gathered, {});
}

void PartialSignatureExchange::broadcast(PartialSignatures::Signed ours, Expected expected) {
    const bool is_alone = expected == nullptr;
    expected.reset();
    if (is_alone && !ours.shares.empty()) return send({false, {std::move(ours)}}, {});
    if (!ours.shares.empty()) {
        if (outgoing_.all.empty()) send_at_ = clock_.steady() + options_.gather;
        outgoing_.all.push_back(std::move(ours));
    }
    if (*expected_ == 0) send_gathered();
}

Task<std::vector<GroupSignature>> PartialSignatureExchange::complete(SharedMessage message,
                                                                     std::vector<PartialSignatures::Share> shares,
                                                                     SteadyTime until, Expected expected,
                                                                     std::optional<CountedDuty> duty) {
    const auto work = std::make_shared<Work>(message, expected != nullptr, options_.request_after, clock_.steady());
    std::erase_if(works_, [](const std::weak_ptr<Work>& each) { return each.expired(); });
    works_.push_back(work);
    PartialSignatures::Signed fresh{message, {}};
    for (const PartialSignatures::Share& share : shares) {
        const PartialSignatureStore::Outcome outcome = keep(message, {options_.me, share.validator, share.signature});
        if (outcome == PartialSignatureStore::Outcome::kConflict)
            transport_.report_violation(options_.me, Violation::kEquivocation, 1, "slot " + to_string(message.slot));
        // A peer that missed an earlier broadcast requests it.
        if (outcome != PartialSignatureStore::Outcome::kKnown) fresh.shares.push_back(share);
        if (duty && is_new(outcome)) participation_.expect(*duty, message, share.validator, now_);
        work->open.emplace(share.validator, share);
    }
    broadcast(std::move(fresh), std::move(expected));
    bool some = false;
    for (;;) {
        bool moved = false;
        if (!work->open.empty() && !work->combining) moved = co_await combine(work);
        const SteadyTime now = clock_.steady();
        if (!some && !work->group_signatures.empty()) {
            some = true;
            until = std::min(until, now + options_.grace);
        }
        const bool is_late = now >= until && !work->combining;
        // Messages that are signed ahead are retried, and the responses will have arrived by then.
        if (is_late && !work->open.empty() && !work->requested) {
            work->request_at = now;
            request_missing(work);
        }
        if (work->open.empty() || is_late) co_return std::move(work->group_signatures);
        // More partial signatures may have arrived during the aggregation.
        if (moved) continue;
        if (!outgoing_.all.empty() && now >= send_at_) send_gathered();
        if (now >= work->request_at) request_missing(work);
        SteadyTime next = std::min(until, work->request_at);
        if (!outgoing_.all.empty()) next = std::min(next, send_at_);
        co_await changed_.wait_until(clock_, std::max(next, now + kWaitMin));
    }
}

// Returns `work`, followed by the items that can be batched with it.
std::vector<std::shared_ptr<PartialSignatureExchange::Work>> PartialSignatureExchange::batch_with(
    const std::shared_ptr<Work>& work) const {
    std::vector<std::shared_ptr<Work>> all{work};
    if (!work->gathers) return all;
    for (const std::weak_ptr<Work>& each : works_) {
        std::shared_ptr<Work> other = each.lock();
        if (other && other != work && other->gathers) all.push_back(std::move(other));
    }
    return all;
}

void PartialSignatureExchange::request_missing(const std::shared_ptr<Work>& work) {
    const SteadyTime now = clock_.steady();
    PartialSignatures request{true, {}};
    for (const std::shared_ptr<Work>& each : batch_with(work)) {
        if (each->request_at > now || each->open.empty()) continue;
        each->requested = true;
        each->checked_revision = 0;
        each->pause += each->pause;
        each->request_at = now + each->pause;
        PartialSignatures::Signed& open = request.all.emplace_back(PartialSignatures::Signed{each->message, {}});
        for (const auto& [validator, share] : each->open) open.shares.push_back(share);
    }
    send(request, {});
}

// Partial signatures of recently faulty nodes come last, and are used only if the others do not suffice. Empty below the
// threshold.
std::vector<ethereum::SignatureShare> PartialSignatureExchange::enough_for(const Work& work, std::size_t validator) const {
    std::vector<ethereum::SignatureShare> available = store_.take(work.message.root, validator);
    if (available.size() < options_.threshold) return {};
    const auto is_trusted = [this, validator](const ethereum::SignatureShare& share) {
        return !suspected_.contains({static_cast<std::size_t>(share.index - 1), validator});
    };
    const auto first_suspect = std::stable_partition(available.begin(), available.end(), is_trusted);
    const auto trusted = static_cast<std::size_t>(first_suspect - available.begin());
    if (trusted < options_.threshold && !work.requested) return {};
    return available;
}

// Aggregates everything in the batch that has reached the threshold. An invalid partial signature is dropped, so the next call
// can use another. Returns false if nothing has changed.
Task<bool> PartialSignatureExchange::combine(std::shared_ptr<Work> work) {
    if (work->checked_revision == revision_) co_return false;
    // Keeps other coroutines from aggregating these items meanwhile.
    struct Taken {
        std::map<Root, std::shared_ptr<Work>> works;
        ~Taken() {
            for (const auto& [root, each] : works) each->combining = false;
        }
    };
    Taken taken;
    std::vector<Gathered> gathered;
    for (const std::shared_ptr<Work>& each : batch_with(work)) {
        if (gathered.size() >= kAggregationBatchMax) break;
        if (each->combining || each->checked_revision == revision_ || taken.works.contains(each->message.root)) continue;
        const std::size_t before = gathered.size();
        for (const auto& [validator, share] : each->open) {
            std::vector<ethereum::SignatureShare> available = enough_for(*each, validator);
            if (!available.empty()) gathered.push_back({each->message.root, validator, std::move(available)});
        }
        if (gathered.size() == before) {
            each->checked_revision = revision_;
            continue;
        }
        each->combining = true;
        taken.works.emplace(each->message.root, each);
    }
    if (gathered.empty()) co_return false;
    const signing::Urgency urgency = work->gathers ? signing::Urgency::kAggregation : signing::Urgency::kBlock;
    auto combining = [&aggregator = aggregator_, &random = random_, all = std::move(gathered)] {
        return aggregator.combine(all, random);
    };
    const Aggregated done = co_await workers_.run(std::move(combining), static_cast<std::size_t>(urgency));
    std::map<std::pair<std::size_t, Slot>, std::size_t> invalid_shares;
    for (const InvalidShare& invalid : done.invalid) {
        const SharedMessage& message = taken.works.at(invalid.message)->message;
        ++invalid_shares[{invalid.node, message.slot}];
        store_.drop(message, invalid.validator, invalid.node);
        suspected_.insert_or_assign({invalid.node, invalid.validator}, now_ + options_.slots.attestations_back);
    }
    if (!done.invalid.empty()) ++revision_;
    for (const auto& [whose, count] : invalid_shares)
        transport_.report_violation(whose.first, Violation::kInvalidShares, count, "slot " + to_string(whose.second));
    for (const GroupSignature& signature : done.group_signatures) {
        Work& of = *taken.works.at(signature.message);
        of.open.erase(signature.validator);
        of.group_signatures.push_back(signature);
    }
    const bool for_others = taken.works.size() > 1 || !taken.works.contains(work->message.root);
    if (for_others) changed_.notify_all();
    co_return !done.group_signatures.empty() || !done.invalid.empty();
}

std::string PartialSignatureExchange::describe_signers(const Root& message, std::size_t validator) const {
    std::string nodes;
    for (const ethereum::SignatureShare& share : store_.take(message, validator)) {
        nodes += (nodes.empty() ? "node " : ", node ") + std::to_string(share.index - 1);
    }
    return (nodes.empty() ? "none" : nodes) + " (" + std::to_string(options_.threshold) + " required)";
}

}  // namespace holdfast::distributed
