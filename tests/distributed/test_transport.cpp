#include "tests/distributed/test_transport.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "distributed/qbft/leaders.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::distributed {

struct TestNetwork::State {
    Clock& clock;
    Random& random;
    std::size_t nodes;
    std::vector<std::unique_ptr<NodeTransport>> transports{};
    Duration least{std::chrono::milliseconds{1}};
    Duration most{std::chrono::milliseconds{1}};
    unsigned loss{0};
    std::set<std::pair<std::size_t, std::size_t>> cuts{};  // the lower one first
    std::set<std::size_t> stopped{};
    // When each pair of nodes was last connected; used for the pairs that are disconnected now.
    std::map<std::pair<std::size_t, std::size_t>, SteadyTime> last_heard{};
    std::uint64_t delivered{0};
    std::map<std::pair<std::size_t, Violation>, std::size_t> violations{};
    std::map<std::size_t, Readiness> readiness{};
    std::map<std::pair<std::size_t, std::size_t>, Participation> participation{};

    [[nodiscard]] bool linked(std::size_t one, std::size_t other) const {
        return !stopped.contains(one) && !stopped.contains(other) && !cuts.contains(std::minmax(one, other));
    }
    // The number of hops, or 0 if there is no route. HttpTransport also relays at most once.
    [[nodiscard]] unsigned links_between(std::size_t one, std::size_t other) const {
        if (linked(one, other)) return 1;
        for (std::size_t between = 0; between < nodes; ++between) {
            if (between != one && between != other && linked(one, between) && linked(between, other)) return 2;
        }
        return 0;
    }
    template <class Change>
    void change(Change what) {
        for (std::size_t one = 0; one < nodes; ++one) {
            for (std::size_t other = 0; other < nodes; ++other) {
                if (one != other && links_between(one, other) > 0) last_heard[{one, other}] = clock.steady();
            }
        }
        what();
    }
};

class TestNetwork::NodeTransport final : public Transport {
public:
    NodeTransport(std::weak_ptr<State> state, std::size_t me) : state_{std::move(state)}, me_{me} {}

    void send(Lane lane, std::vector<std::uint8_t> body, std::optional<std::size_t> to) override {
        const auto state = state_.lock();
        HOLDFAST_ASSERT(state && body.size() <= longest_body(lane));
        HOLDFAST_ASSERT(!to || (*to < state->nodes && *to != me_));
        const auto shared = std::make_shared<const std::vector<std::uint8_t>>(std::move(body));
        for (std::size_t node = 0; node < state->nodes; ++node) {
            if (node != me_ && (!to || *to == node)) send_one(*state, lane, shared, node);
        }
    }

    void on_message(Handler handler) override { handler_ = std::move(handler); }

    [[nodiscard]] std::set<std::size_t> suspects() const override {
        const auto state = state_.lock();
        std::set<std::size_t> silent;
        for (std::size_t node = 0; state && node < state->nodes; ++node) {
            if (node == me_ || state->links_between(me_, node) > 0) continue;
            const auto heard = state->last_heard.find({me_, node});
            if (heard == state->last_heard.end() || state->clock.steady() - heard->second >= Presence::kSilence)
                silent.insert(node);
        }
        return silent;
    }

    [[nodiscard]] std::vector<std::uint8_t> sign(std::span<const std::uint8_t> bytes) const override {
        return sign_for_purpose(me_, bytes);
    }
    [[nodiscard]] bool is_authentic(std::size_t author, std::span<const std::uint8_t> bytes,
                                    std::span<const std::uint8_t> signature) const override {
        const auto state = state_.lock();
        return state && author < state->nodes && std::ranges::equal(sign_for_purpose(author, bytes), signature);
    }
    void report_violation(std::size_t author, Violation violation, std::size_t times, const std::string& /*detail*/) override {
        if (const auto state = state_.lock()) state->violations[{author, violation}] += times;
    }
    void set_readiness(const Readiness& readiness) override {
        if (const auto state = state_.lock()) state->readiness[me_] = readiness;
    }
    void report_participation(std::span<const Participation> nodes) override {
        const auto state = state_.lock();
        for (std::size_t peer = 0; state && peer < nodes.size(); ++peer) {
            Participation& sum = state->participation[{me_, peer}];
            for (std::size_t duty = 0; duty < sum.size(); ++duty) {
                sum[duty].expected += nodes[peer][duty].expected;
                sum[duty].received += nodes[peer][duty].received;
            }
        }
    }

private:
    using Body = std::shared_ptr<const std::vector<std::uint8_t>>;

    std::weak_ptr<State> state_;
    std::size_t me_;
    Handler handler_;

    // A hash of author and bytes. It is forgeable, which is enough for tests.
    [[nodiscard]] static std::vector<std::uint8_t> sign_for_purpose(std::size_t author, std::span<const std::uint8_t> bytes) {
        std::vector<std::uint8_t> all{static_cast<std::uint8_t>(author)};
        all.insert(all.end(), bytes.begin(), bytes.end());
        const Root digest = ethereum::sha256(all);
        return {digest.bytes.begin(), digest.bytes.end()};
    }

    void send_one(State& state, Lane lane, const Body& body, std::size_t to) {
        const unsigned links = state.links_between(me_, to);
        const auto spread = static_cast<std::uint64_t>((state.most - state.least).count());
        const Duration delay = state.least + Duration{static_cast<std::int64_t>(state.random.below(spread + 1))};
        if (links == 0 || state.random.chance(state.loss)) return;
        state.clock.call_at(state.clock.steady() + delay * links, [weak = state_, lane, body, from = me_, to] {
            const auto now = weak.lock();
            if (!now || now->stopped.contains(to)) return;
            ++now->delivered;
            const Handler handler = now->transports[to]->handler_;  // the handler may replace itself
            if (handler) handler(from, lane, *body);
        });
    }
};

TestNetwork::TestNetwork(std::size_t nodes, Clock& clock, Random& random)
    : state_{std::make_shared<State>(State{clock, random, nodes})} {
    for (std::size_t node = 0; node < nodes; ++node)
        state_->transports.push_back(std::make_unique<NodeTransport>(state_, node));
}
TestNetwork::~TestNetwork() = default;

Readiness TestNetwork::readiness(std::size_t node) const { return state_->readiness[node]; }

SignatureCount TestNetwork::participation(std::size_t node, std::size_t peer, CountedDuty duty) const {
    return state_->participation[{node, peer}][static_cast<std::size_t>(duty)];
}

Transport& TestNetwork::transport(std::size_t node) { return *state_->transports.at(node); }

void TestNetwork::delay(Duration least, Duration most) {
    HOLDFAST_ASSERT(least.count() >= 0 && least <= most);
    state_->least = least;
    state_->most = most;
}
void TestNetwork::lose(unsigned percent) { state_->loss = percent; }
void TestNetwork::cut(std::size_t one, std::size_t other) {
    state_->change([&] { state_->cuts.insert(std::minmax(one, other)); });
}
void TestNetwork::restore(std::size_t one, std::size_t other) {
    state_->change([&] { state_->cuts.erase(std::minmax(one, other)); });
}
void TestNetwork::stop(std::size_t node) {
    state_->change([&] { state_->stopped.insert(node); });
}
void TestNetwork::start(std::size_t node) {
    state_->change([&] { state_->stopped.erase(node); });
}

std::size_t TestNetwork::violations(std::size_t node, Violation violation) const {
    const auto found = state_->violations.find({node, violation});
    return found == state_->violations.end() ? 0 : found->second;
}

std::uint64_t TestNetwork::delivered() const { return state_->delivered; }

}  // namespace holdfast::distributed
