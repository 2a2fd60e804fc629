#include "distributed/qbft/consensus.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::distributed {

namespace {

// How often the set of suspected peers is refreshed.
constexpr Duration kSuspectRefresh = std::chrono::milliseconds{100};
constexpr std::size_t kEarlyMax = 1024;
constexpr std::uint8_t kNoValue = 0xFF;
// An honest node has one value.
constexpr std::size_t kValuesPerNode = 2;

// Blocks and aggregates take a few kilobytes, and a whole frame at worst. All other values are far below this limit.
constexpr std::size_t kSmallValueMax = std::size_t{64} << 10U;
constexpr std::size_t longest_value(ConsensusKind kind) {
    return kind == ConsensusKind::kBlock || kind == ConsensusKind::kAggregate ? longest_body(Lane::kPriority) : kSmallValueMax;
}

// The minimum duration of the first round, even with very short slots.
constexpr Duration kRoundMin = std::chrono::milliseconds{200};

// Attestations are small and urgent. A block's first round is longer, so that the leader's beacon node can produce one.
Duration first_round(ConsensusKind kind, Duration slot) {
    return std::max<Duration>(kRoundMin, kind == ConsensusKind::kBlock ? slot / 8 : slot / 24);
}

ConsensusId instance_of(const PeerMessage& message) {
    if (const auto* qbft_message = std::get_if<ConsensusMessage>(&message)) return qbft_message->qbft_message.instance;
    if (const auto* request = std::get_if<ValueRequest>(&message)) return request->instance;
    if (const auto* value = std::get_if<ValueMessage>(&message)) return value->instance;
    if (const auto* contents = std::get_if<ContentsMessage>(&message)) return contents->instance;
    return {};
}

}  // namespace

struct Consensus::Instance {
    ConsensusId id;
    QbftInstance round;
    std::optional<Root> mine;
    std::map<Root, Octets> values;
    std::map<std::size_t, ContentsMessage> contents;  // by author, this node included: the first counts
    std::optional<Root> first_proposal;               // of round 1: only its leader has the contents
    bool contents_sent{false};
    Check check;
    OnDecided on_decided;
    std::optional<CheckValue> checking;
    std::optional<Validation> validation;  // the latest result for `checking`
    bool finished{false};

    Instance(const ConsensusId& which, QbftSettings settings) : id{which}, round{std::move(settings)} {}

    // Lagging peers need only the decision. The rest may be megabytes from a Byzantine peer.
    void keep_decision_only() {
        contents.clear();
        std::erase_if(values, [this](const auto& value) { return round.decided() != value.first; });
    }
    [[nodiscard]] const Octets* decided_value() const {
        const auto value = round.decided() ? values.find(*round.decided()) : values.end();
        return value == values.end() ? nullptr : &value->second;
    }
};

Consensus::Consensus(Clock& clock, Transport& transport, ConsensusOptions options)
    : clock_{clock}, transport_{transport}, options_{options} {}
Consensus::~Consensus() = default;

QbftSettings Consensus::settings(const ConsensusId& id) {
    const auto participates = participates_.find(id.slot);
    QbftSettings settings;
    settings.instance = id;
    settings.nodes = options_.nodes;
    settings.me = options_.me;
    settings.quorum = options_.quorum > 0 ? options_.quorum : (2 * options_.nodes + 2) / 3;
    settings.faulty = (options_.nodes - 1) / 3;
    settings.first_round = first_round(id.kind, options_.slot);
    settings.extension = options_.slot / 48;
    settings.participates = participates != participates_.end() && participates->second;
    settings.sign = [this](const QbftMessage& qbft_message) { return transport_.sign(signed_part(qbft_message)); };
    settings.is_authentic = [this](const QbftMessage& qbft_message) {
        return transport_.is_authentic(qbft_message.author, signed_part(qbft_message), qbft_message.signature);
    };
    return settings;
}

Consensus::Instance& Consensus::instance(const ConsensusId& id) {
    std::unique_ptr<Instance>& one = instances_[id];
    if (!one) one = std::make_unique<Instance>(id, settings(id));
    return *one;
}

void Consensus::begin_slot(Slot slot, bool participates) {
    now_ = slot;
    participates_.try_emplace(slot, participates);
    std::erase_if(participates_, [this](const auto& entry) { return !is_kept(entry.first); });
    // An instance with a subscription stays until the subscription ends.
    std::erase_if(instances_, [this](const auto& entry) { return !is_kept(entry.first.slot) && !entry.second->check; });
    for (const auto& [id, one] : instances_) {
        if (id.slot + 1 < now_ && !one->check) one->keep_decision_only();
    }
    std::deque<std::pair<std::size_t, PeerMessage>> early = std::exchange(early_, {});
    for (auto& [author, message] : early) on_message(author, std::move(message));
}

Task<void> Consensus::run() {
    for (;;) {
        const SteadyTime now = clock_.steady();
        SteadyTime next = now + kSuspectRefresh;
        std::set<std::size_t> suspects = transport_.suspects();
        const bool others = suspects != suspects_;
        suspects_ = std::move(suspects);
        for (const auto& [id, one] : instances_) {
            // Leaders are skipped only once this node has a candidate.
            if (others && one->mine) act(*one, one->round.on_suspects(suspects_, now));
            const std::optional<SteadyTime> due = one->round.next_time();
            if (due && *due <= now) act(*one, one->round.on_time(now));
            next = std::min(next, one->round.next_time().value_or(next));
        }
        co_await changed_.wait_until(clock_, std::max(next, now + std::chrono::milliseconds{1}));
    }
}

// --- inbound ---

void Consensus::on_message(std::size_t author, PeerMessage message) {
    const Slot slot = instance_of(message).slot;
    if (slot == now_ + 1) {
        if (early_.size() >= kEarlyMax) early_.pop_front();
        early_.emplace_back(author, std::move(message));
    } else if (is_kept(slot)) {
        take(author, std::move(message));
    }
}

void Consensus::take(std::size_t author, PeerMessage message) {
    Instance& of = instance(instance_of(message));
    if (auto* received = std::get_if<ConsensusMessage>(&message)) {
        if (received->qbft_message.author != author) return;
        if (has_unexpected_justification(received->qbft_message)) {
            return transport_.report_violation(author, Violation::kMalformed, 1,
                                               "a QBFT message with an unexpected justification");
        }
        const bool leads_first = received->qbft_message.kind == QbftType::kProposal && received->qbft_message.round == 1 &&
                                 author == leader_of(of.id, 1, options_.nodes);
        if (leads_first && !of.first_proposal) of.first_proposal = received->qbft_message.value;
        if (!received->value.empty()) take_value(of, std::move(received->value));
        act(of, of.round.on_message(std::move(received->qbft_message), clock_.steady()));
    } else if (const auto* request = std::get_if<ValueRequest>(&message)) {
        const auto known = of.values.find(request->value);
        if (known != of.values.end()) send(Lane::kPriority, ValueMessage{of.id, known->second}, author);
    } else if (auto* value = std::get_if<ValueMessage>(&message)) {
        take_value(of, std::move(value->value));
    } else if (auto* contents = std::get_if<ContentsMessage>(&message)) {
        if (of.id.kind != ConsensusKind::kBlock) return;  // only blocks have contents
        of.contents.try_emplace(author, std::move(*contents));
        validate(of);
        changed_.notify_all();
    }
}

void Consensus::take_value(Instance& of, Octets value) {
    if (value.size() > longest_value(of.id.kind)) return;
    const Root root = ethereum::sha256(value);
    // A proposed or decided value is always stored, even if a Byzantine peer has filled the limit.
    const bool needed = of.round.decided() == root || (of.checking && of.checking->value == root);
    if (of.values.size() >= kValuesPerNode * options_.nodes && !needed) return;
    of.values.try_emplace(root, std::move(value));
    validate(of);
    finish(of);
}

// --- local calls and outbound ---

Consensus::Subscription Consensus::subscribe(const ConsensusId& id, Check check, OnDecided on_decided) {
    Instance& of = instance(id);
    of.check = std::move(check);
    of.on_decided = std::move(on_decided);
    validate(of);
    if (const Octets* decision = of.decided_value(); decision != nullptr) of.on_decided(*decision);
    return Subscription{*this, id};
}

void Consensus::forget(const ConsensusId& id) {
    const auto of = instances_.find(id);
    if (of == instances_.end()) return;
    of->second->check = nullptr;
    of->second->on_decided = nullptr;
}

void Consensus::propose(const ConsensusId& id, Octets value, Octets contents) {
    Instance& of = instance(id);
    if (of.mine) return;
    // An empty value means that this node has none. It still runs the round timer, and as a leader it sends a placeholder that
    // every peer rejects at once. Placeholders differ by node, so none can be decided.
    if (value.empty()) value = {kNoValue, static_cast<std::uint8_t>(options_.me)};
    const Root root = ethereum::sha256(value);
    of.mine = root;
    if (!contents.empty()) of.contents.insert_or_assign(options_.me, ContentsMessage{id, root, std::move(contents)});
    of.values.insert_or_assign(root, std::move(value));
    const SteadyTime now = clock_.steady();
    act(of, of.round.on_candidate(root, now));
    act(of, of.round.on_suspects(suspects_, now));
    validate(of);
    changed_.notify_all();
}

void Consensus::revalidate(const ConsensusId& id) {
    const auto of = instances_.find(id);
    if (of != instances_.end()) validate(*of->second);
}

const Octets* Consensus::proposed_contents(const ConsensusId& id, std::uint64_t round) const {
    const auto of = instances_.find(id);
    if (of == instances_.end() || !of->second->checking) return nullptr;
    const auto sent = of->second->contents.find(leader_of(id, round, options_.nodes));
    const bool matches = sent != of->second->contents.end() && sent->second.value == of->second->checking->value;
    return matches ? &sent->second.contents : nullptr;
}

std::optional<Octets> Consensus::agreed(const ConsensusId& id) const {
    const auto of = instances_.find(id);
    const Octets* decision = of == instances_.end() ? nullptr : of->second->decided_value();
    return decision == nullptr ? std::nullopt : std::optional{*decision};
}

Task<std::optional<Octets>> Consensus::await_decision(ConsensusId id, SteadyTime until) {
    std::optional<Octets> value = agreed(id);
    while (!value && clock_.steady() < until) {
        co_await changed_.wait_until(clock_, until);
        value = agreed(id);
    }
    co_return value;
}

Task<std::optional<Octets>> Consensus::contents(ConsensusId id, ContentsCheck is_valid, SteadyTime until) {
    for (;;) {
        const auto of = instances_.find(id);
        if (of != instances_.end()) {
            std::optional<Octets> found = find_contents(*of->second, is_valid);
            if (found) co_return found;
        }
        if (clock_.steady() >= until) co_return std::nullopt;
        co_await changed_.wait_until(clock_, until);
    }
}

std::optional<Octets> Consensus::find_contents(Instance& of, const ContentsCheck& is_valid) {
    if (!of.round.decided()) return std::nullopt;
    for (auto& [author, contents] : of.contents) {
        if (contents.value != *of.round.decided() || contents.contents.empty()) continue;
        // A block's root does not cover its blobs, nor from Gloas on its payload: another node could forge those.
        const bool is_forwarded = of.first_proposal == contents.value && author != leader_of(of.id, 1, options_.nodes);
        if (is_valid(contents.contents)) {
            if (is_forwarded) continue;
            return contents.contents;
        }
        transport_.report_violation(author, Violation::kMismatchedContents, 1, "slot " + to_string(of.id.slot));
        contents.contents.clear();  // keep the entry, so that this author cannot send another
    }
    return std::nullopt;
}

void Consensus::act(Instance& of, const QbftActions& actions) {
    for (const QbftAction& action : actions) {
        if (const auto* qbft_message = std::get_if<SendQbftMessage>(&action)) {
            send(of, *qbft_message);
        } else if (const auto* checking = std::get_if<CheckValue>(&action)) {
            of.checking = *checking;
            of.validation.reset();
            if (!of.values.contains(checking->value)) send(Lane::kPriority, ValueRequest{of.id, checking->value}, {});
            validate(of);
        } else {
            finish(of);
        }
    }
}

void Consensus::send(Lane lane, const PeerMessage& message, std::optional<std::size_t> to) {
    Octets body = encode(message);
    if (body.size() > longest_body(lane)) {
        log_warn("Dropped a consensus message of {} bytes: too large to send to peers", body.size());
        return;
    }
    transport_.send(lane, std::move(body), to);
}

void Consensus::send(Instance& of, const SendQbftMessage& action) {
    const QbftMessage& qbft_message = action.qbft_message;
    ConsensusMessage message{qbft_message, {}};
    if (qbft_message.kind == QbftType::kProposal || qbft_message.kind == QbftType::kDecided) {
        const auto value = of.values.find(qbft_message.value);
        if (value != of.values.end()) message.value = value->second;
    }
    send(Lane::kPriority, message, action.to);
    const auto contents = of.contents.find(options_.me);
    if (qbft_message.kind != QbftType::kProposal || qbft_message.value != of.mine || contents == of.contents.end()) return;
    if (!std::exchange(of.contents_sent, true)) send(Lane::kBulk, contents->second, {});
}

// Validates the proposed value, and acts if the result has changed.
void Consensus::validate(Instance& of) {
    if (!of.checking || !of.check) return;
    const auto value = of.values.find(of.checking->value);
    if (value == of.values.end()) return;
    const CheckValue checking = *of.checking;
    const Validation validation = of.mine == checking.value ? Validation::kGood : of.check(checking.round, value->second);
    if (of.validation == validation) return;
    of.validation = validation;
    if (validation == Validation::kBad) log_debug("Rejected a peer's consensus proposal for slot {}", of.id.slot.value);
    act(of, of.round.on_checked(checking, validation, clock_.steady()));
}

void Consensus::finish(Instance& of) {
    if (of.finished || !of.round.decided()) return;
    const Octets* decision = of.decided_value();
    if (decision == nullptr) {
        send(Lane::kPriority, ValueRequest{of.id, *of.round.decided()}, {});
        return;
    }
    of.finished = true;
    if (of.on_decided) of.on_decided(*decision);
    changed_.notify_all();
}

}  // namespace holdfast::distributed
