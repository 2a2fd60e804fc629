#include "tests/simulation/qbft/world.hpp"

#include <algorithm>
#include <queue>
#include <utility>

#include "distributed/rules.hpp"

namespace holdfast::distributed::simulation {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFaultPeriod = 12s;
constexpr Duration kRecoveryPeriod = 40s;
constexpr Duration kFirstRound = 500ms;

std::uint64_t mix(std::uint64_t sum, std::uint64_t word) {
    sum = (sum ^ word) * 0x9e3779b97f4a7c15ULL;
    return sum ^ (sum >> 29U);
}

class World {
public:
    World(std::uint64_t seed, Scenario scenario) : random_{seed}, scenario_{scenario}, nodes_(3 + random_.below(5)) {
        const std::size_t count = nodes_.size();
        quorum_ = (2 * count + 2) / 3;
        faulty_ = (count - 1) / 3;
        std::size_t bad = scenario_ == Scenario::kAllFaults ? random_.below(faulty_ + 1) : 0;
        if (scenario_ == Scenario::kNoAgreement) bad = random_.below(2 * quorum_ - count);
        while (bad-- > 0) nodes_[random_.below(count)].byzantine = true;
        if (scenario_ == Scenario::kDeadNode && faulty_ == 0) scenario_ = Scenario::kAllFaults;
    }

    Outcome run() {
        if (scenario_ == Scenario::kNoAgreement) {
            sign_any_decisions();
        } else if (scenario_ == Scenario::kDeadNode) {
            run_with_dead_leader();
        } else {
            run_with_all_faults();
        }
        return outcome_;
    }

private:
    struct Node {
        bool byzantine{false};
        bool dead{false};
        bool restarted{false};  // restarted during the slot
        std::unique_ptr<QbftInstance> rules;
        std::uint64_t process{0};         // process number; events for an earlier process are dropped
        std::map<Slot, Root> recorded{};  // by its protectors; survives a restart
    };
    struct Event {
        SteadyTime when;
        std::uint64_t order{0};
        std::size_t node{0};
        std::uint64_t process{0};
        std::variant<QbftMessage, CheckValue, std::monostate> what;
        bool operator<(const Event& other) const { return std::tie(other.when, other.order) < std::tie(when, order); }
    };

    SeededRandom random_;
    Scenario scenario_;
    std::vector<Node> nodes_;
    std::size_t quorum_{0};
    std::size_t faulty_{0};
    ConsensusId instance_{ConsensusKind::kAttestation, Slot{7}};
    SteadyTime now_{};
    std::uint64_t order_{0};
    std::priority_queue<Event> events_;
    Log log_;
    std::uint64_t decided_in_{0};  // the round in which the first peer decided
    unsigned loss_{0};
    bool nodes_in_sync_{false};                          // all beacon nodes have the same view
    std::set<std::pair<std::size_t, std::size_t>> cut_;  // links
    std::map<Slot, std::map<Root, std::set<std::size_t>>> shares_;
    Outcome outcome_;

    void fail(const std::string& what) {
        if (outcome_.failure.empty()) outcome_.failure = what;
    }

    QbftSettings settings_of(std::size_t me) const {
        QbftSettings settings{instance_, nodes_.size(), me, quorum_, faulty_, kFirstRound, 250ms};
        settings.participates = !nodes_[me].restarted;
        settings.sign = [me](const QbftMessage& qbft_message) { return fake_signature(qbft_message, me); };
        settings.is_authentic = [](const QbftMessage& qbft_message) {
            return qbft_message.signature == fake_signature(qbft_message, qbft_message.author);
        };
        return settings;
    }

    // --- the network ---

    void put(std::size_t node, std::variant<QbftMessage, CheckValue, std::monostate> what, Duration delay) {
        events_.push({now_ + delay, ++order_, node, nodes_[node].process, std::move(what)});
    }
    Duration some_delay() { return 5ms + std::chrono::milliseconds{random_.below(loss_ > 0 ? 600 : 60)}; }

    void send(std::size_t from, std::size_t to, const QbftMessage& qbft_message) {
        if (from == to || cut_.contains({from, to}) || random_.chance(loss_)) return;
        put(to, qbft_message, some_delay());
        if (loss_ > 0 && random_.chance(10)) put(to, qbft_message, some_delay());
    }

    void perform(std::size_t node, const QbftActions& actions) {
        for (const QbftAction& action : actions) {
            if (const auto* sent = std::get_if<SendQbftMessage>(&action)) {
                log_.push_back(sent->qbft_message);
                for (std::size_t to = 0; to < nodes_.size(); ++to) {
                    if (sent->to.value_or(to) == to) send(node, to, sent->qbft_message);
                }
            } else if (const auto* check = std::get_if<CheckValue>(&action)) {
                put(node, *check, 3ms);
            } else {
                on_decided(node, std::get<Agreed>(action).value);
            }
        }
        if (const auto next = nodes_[node].rules->next_time())
            put(node, std::monostate{}, std::max(*next - now_, Duration{1ms}));
    }

    [[nodiscard]] Validation validation(std::size_t node, const CheckValue& check) const {
        if (check.value == value_of(kInvalidValue)) return Validation::kBad;
        // An older head is rejected in the first round, and an unknown head needs the support of other peers.
        if (check.round == 1 && (node + check.value.bytes[0]) % 5 == 0) return Validation::kBad;
        return !nodes_in_sync_ && (node + check.value.bytes[0]) % 3 == 0 ? Validation::kIfPeersAccept : Validation::kGood;
    }

    void step() {
        const Event event = events_.top();
        events_.pop();
        now_ = std::max(now_, event.when);
        Node& node = nodes_[event.node];
        if (node.dead || node.byzantine || node.process != event.process) return;
        if (const auto* qbft_message = std::get_if<QbftMessage>(&event.what)) {
            ++outcome_.messages;
            perform(event.node, node.rules->on_message(*qbft_message, now_));
        } else if (const auto* check = std::get_if<CheckValue>(&event.what)) {
            perform(event.node, node.rules->on_checked(*check, validation(event.node, *check), now_));
        } else if (const auto next = node.rules->next_time(); next && *next <= now_) {
            perform(event.node, node.rules->on_time(now_));
        }
    }

    // --- properties ---

    void on_decided(std::size_t node, const Root& value) {
        ++outcome_.decisions;
        if (decided_in_ == 0) decided_in_ = nodes_[node].rules->round();
        if (value == value_of(kInvalidValue)) fail("validity: an invalid value was decided");
        for (const Node& other : nodes_) {
            if (!other.byzantine && other.rules && other.rules->decided().value_or(value) != value)
                fail("agreement: two peers decided different values");
        }
        sign(node, value);
    }

    // A peer releases a partial signature only after its protectors have recorded the message. They keep the first message.
    void sign(std::size_t node, const Root& value) {
        const auto [record, is_new] = nodes_[node].recorded.emplace(instance_.slot, value);
        if (!is_new && record->second != value && in_force(Rule::kShareAfterRecord)) return;
        shares_[instance_.slot][value].insert(node);
        std::size_t complete = 0;
        for (auto& [message, signers] : shares_[instance_.slot]) {
            std::size_t count = signers.size();
            for (std::size_t i = 0; i < nodes_.size(); ++i) count += nodes_[i].byzantine && !signers.contains(i) ? 1U : 0U;
            complete += count >= quorum_ ? 1U : 0U;
        }
        if (complete > 1) fail("slashing: two messages of one slot reached the signature threshold");
    }

    void begin_instance(Slot slot) {
        instance_.slot = slot;
        events_ = {};
        decided_in_ = 0;
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            nodes_[i].restarted = false;
            ++nodes_[i].process;
            nodes_[i].rules = std::make_unique<QbftInstance>(settings_of(i));
        }
    }

    // --- scenarios ---

    void send_byzantine_messages() {
        std::uint64_t round = 1;
        for (const Node& node : nodes_) round = std::max(round, node.rules->round());
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (!nodes_[i].byzantine) continue;
            const QbftMessage qbft_message =
                make_byzantine_message(random_, settings_of(i), log_, std::min<std::uint64_t>(round, 8));
            log_.push_back(qbft_message);
            // Often equivocates: sends two conflicting messages, in a different order to different peers.
            QbftMessage conflicting = qbft_message;
            if (random_.chance(50) && qbft_message.author == i)
                conflicting.value = value_of(qbft_message.value == value_of(1) ? 2 : 1);
            conflicting.signature = fake_signature(conflicting, i);
            log_.push_back(conflicting);
            const std::uint64_t first = random_.next();
            for (const bool turned : {false, true}) {
                for (std::size_t to = 0; to < nodes_.size(); ++to)
                    send(i, to, ((first >> to & 1U) != 0) == turned ? conflicting : qbft_message);
            }
        }
    }

    void inject_faults() {
        const std::size_t node = random_.below(nodes_.size());
        if (random_.chance(30)) cut_.insert({node, random_.below(nodes_.size())});
        if (random_.chance(30)) cut_.clear();
        if (random_.chance(6) && !nodes_[node].byzantine) {
            nodes_[node].restarted = true;
            ++nodes_[node].process;
            nodes_[node].rules = std::make_unique<QbftInstance>(settings_of(node));
            perform(node, nodes_[node].rules->on_candidate(value_of(1 + random_.below(2)), now_));
        }
    }

    void run_until(SteadyTime end, bool with_faults) {
        while (now_ < end && outcome_.failure.empty()) {
            const SteadyTime next = now_ + 20ms;
            while (!events_.empty() && events_.top().when <= next) step();
            now_ = next;
            send_byzantine_messages();
            if (with_faults) inject_faults();
            if (!with_faults && all_decided()) return;
        }
    }

    // Considers only honest, running peers that have not restarted.
    [[nodiscard]] bool all_decided() const {
        return std::ranges::all_of(nodes_, [](const Node& node) {
            return node.byzantine || node.dead || node.restarted || node.rules->decided().has_value();
        });
    }

    // `without`: a peer whose beacon node returns no data.
    void give_candidates(Duration within, std::optional<std::size_t> without = {}) {
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (nodes_[i].byzantine || nodes_[i].dead || i == without) continue;
            now_ += Duration{within / static_cast<std::int64_t>(nodes_.size())};
            while (!events_.empty() && events_.top().when <= now_) step();
            perform(i, nodes_[i].rules->on_candidate(value_of(1 + random_.below(3)), now_));
        }
    }

    void run_with_all_faults() {
        loss_ = 20;
        begin_instance(instance_.slot);
        give_candidates(400ms);
        run_until(now_ + kFaultPeriod, true);
        // Peers that missed the decision must learn it.
        loss_ = 0;
        cut_.clear();
        const bool any_decided =
            std::ranges::any_of(nodes_, [](const Node& node) { return !node.byzantine && node.rules->decided(); });
        if (any_decided) {
            run_until(now_ + kRecoveryPeriod, false);
            if (!all_decided()) fail("liveness: a decision did not reach every peer");
        }
        // The maximum tolerated number of peers is faulty, and one peer has no candidate value.
        std::size_t bad = 0;
        for (const Node& node : nodes_) bad += node.byzantine ? 1 : 0;
        for (std::size_t i = 0; i < nodes_.size() && bad < faulty_; ++i) {
            if (nodes_[i].byzantine) continue;
            nodes_[i].dead = true;
            ++bad;
        }
        begin_instance(instance_.slot + 1 + random_.below(3));
        give_candidates(60ms, random_.below(nodes_.size()));
        run_until(now_ + kRecoveryPeriod, false);
        expect_rounds(faulty_ + 4);
        // Now every peer has a candidate, and only the first proposal may be rejected for an older head.
        nodes_in_sync_ = true;
        begin_instance(instance_.slot + 1);
        give_candidates(60ms);
        run_until(now_ + kRecoveryPeriod, false);
        expect_rounds(faulty_ + 2);
        outcome_.rounds = decided_in_;
    }

    void expect_rounds(std::uint64_t most) {
        if (!all_decided()) fail("liveness: no decision after the faults ended");
        if (decided_in_ > most) fail("liveness: the decision took " + std::to_string(decided_in_) + " rounds");
    }

    void run_with_dead_leader() {
        nodes_[leader_of(instance_, 1, nodes_.size())].dead = true;
        const std::set<std::size_t> dead{leader_of(instance_, 1, nodes_.size())};
        begin_instance(instance_.slot);
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (!nodes_[i].dead) perform(i, nodes_[i].rules->on_suspects(dead, now_));
        }
        const SteadyTime begun = now_;
        for (std::size_t i = 0; i < nodes_.size(); ++i) {
            if (!nodes_[i].dead) perform(i, nodes_[i].rules->on_candidate(value_of(1), now_));
        }
        run_until(now_ + kRecoveryPeriod, false);
        if (!all_decided()) fail("liveness: no decision with one peer down");
        if (now_ - begun > kFirstRound) fail("time: peers waited for a leader that they knew to be down");
    }

    // Peers sign arbitrary values, as if consensus had failed.
    void sign_any_decisions() {
        for (int i = 0; i < 40; ++i) {
            const std::size_t node = random_.below(nodes_.size());
            if (!nodes_[node].byzantine) sign(node, value_of(1 + random_.below(2)));
        }
    }
};

}  // namespace

Root value_of(std::uint64_t number) { return Root{{static_cast<std::uint8_t>(number)}}; }

std::vector<std::uint8_t> fake_signature(const QbftMessage& qbft_message, std::size_t author) {
    std::uint64_t sum = mix(0x5ea1, author + 1);
    for (const std::uint64_t word :
         {static_cast<std::uint64_t>(qbft_message.kind), static_cast<std::uint64_t>(qbft_message.instance.kind),
          qbft_message.instance.slot.value, static_cast<std::uint64_t>(qbft_message.author), qbft_message.round,
          static_cast<std::uint64_t>(qbft_message.value.bytes[0]), qbft_message.prepared_round})
        sum = mix(sum, word);
    std::vector<std::uint8_t> bytes;
    bytes.reserve(8);
    for (unsigned i = 0; i < 8; ++i) bytes.push_back(static_cast<std::uint8_t>(sum >> (8 * i)));
    return bytes;
}

Outcome run_world(std::uint64_t seed, Scenario scenario) { return World{seed, scenario}.run(); }

}  // namespace holdfast::distributed::simulation
