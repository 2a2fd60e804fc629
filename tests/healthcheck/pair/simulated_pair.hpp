// The real coordinators and rules of both roles, with scripted engines and protectors. Polls pass through their wire format.
#pragma once

#include <algorithm>
#include <optional>
#include <set>
#include <string>

#include "healthcheck/coordinator.hpp"
#include "healthcheck/pair/poll_exchange.hpp"
#include "primary/traits.hpp"
#include "secondary/traits.hpp"
#include "shared/health/problems.hpp"

namespace holdfast::healthcheck {

class SimulatedPair {
public:
    static constexpr Duration kSlot = std::chrono::seconds{12};

    class Instance final : public DutyView {
    public:
        Instance(SimulatedPair& pair, const RoleTraits& traits, const char* its_name)
            : name{its_name}, pair_{pair}, traits_{traits} {}

        void start() {
            coordinator.reset();
            generation = 0;
            role.emplace(traits_, RoleOptions{});
            coordinator.emplace(*role, *this, CoordinatorOptions{{}, configuration}, pair_.now);
            coordinator->start(pair_.now);
        }
        void import_block(std::uint64_t number, bool own = false) {
            Root root;
            root.bytes[0] = branch;
            root.bytes[1] = static_cast<std::uint8_t>(number);
            root.bytes[2] = static_cast<std::uint8_t>(number >> 8U);
            state.heads.insert(state.heads.begin(), {Slot{number}, root, own, late});
            state.heads.resize(std::min<std::size_t>(state.heads.size(), 16));
        }
        [[nodiscard]] bool on_duty() const { return coordinator && role->on_duty(); }

        [[nodiscard]] std::vector<validator::HealthCheck> checks() const override {
            std::vector<validator::HealthCheck> all{{Check::kInclusion, !(loses_on_duty && on_duty()), "scripted"}};
            all.front().last_loss = last_loss;
            for (const Check id :
                 {Check::kBeaconNodes, Check::kHeadEvents, Check::kClock, Check::kCheckpoints, Check::kExecutionClients})
                all.push_back({id, !failing.contains(id), "scripted"});
            all.push_back({.id = Check::kRemoteSigners,
                           .ok = !(signer_refuses && on_duty()),
                           .detail = "scripted",
                           .extent = validator::Extent::kPartial,
                           .problem = health::ProblemCode::kSignerRefuses});
            return all;
        }
        [[nodiscard]] validator::Progress progress() const override { return state; }
        [[nodiscard]] AcceptedBranch accepted_branch() const override {
            return {accepted, (this == &pair_.first ? pair_.second : pair_.first).accepted};
        }
        [[nodiscard]] DrainView drain_view() const override { return {}; }
        [[nodiscard]] bool has_twin() const override { return false; }
        [[nodiscard]] std::optional<Sight> glance() const override { return pair_.sight_of(*this); }
        [[nodiscard]] std::optional<std::string> fenced_by() const override {
            if (generation == pair_.tenure_.generation) return std::nullopt;
            return "fenced by " + pair_.tenure_.holder;
        }

        std::string name;
        std::set<Check> failing;
        bool loses_on_duty{false};
        Slot last_loss{1};  // drain_view() stays in slot 0, so every outage ends in that slot
        bool signer_refuses{false};
        bool accepted{false};
        bool late{false};
        std::uint8_t branch{0};
        std::uint64_t block_every{1};  // slots; 0 for a stuck node
        validator::Progress state{{}, 10};
        Configuration configuration;
        std::uint64_t generation{0};
        std::optional<Role> role;
        std::optional<Coordinator> coordinator;  // empty while the process is down

    private:
        SimulatedPair& pair_;
        RoleTraits traits_;
    };

    void pass(Duration time) {
        constexpr Duration kStep = std::chrono::milliseconds{500};
        for (Duration passed{}; passed < time; passed += kStep) {
            now = {now.steady + kStep, now.wall + kStep};
            run(first);
            run(second);
            if (second.coordinator) second.coordinator->on_poll(poll(), now);
        }
    }
    void pass_slots(int count) {
        for (int i = 0; i < count; ++i) {
            ++slot;
            for (Instance* one : {&first, &second}) {
                if (one->block_every != 0 && slot % one->block_every == 0) one->import_block(slot);
            }
            pass(kSlot);
        }
    }

    Moment now{SteadyTime{std::chrono::hours{1}}, WallTime{std::chrono::hours{500'000}}};
    std::uint64_t slot{0};
    int moves{0};
    bool linked{true};
    bool accepts_reports{true};
    Instance first{*this, primary::kTraits, "primary"};
    Instance second{*this, secondary::kTraits, "secondary"};

private:
    protection::Tenure tenure_;
    PollingSide polling_;
    PolledSide polled_;
    PolledAnswer answer_;

    [[nodiscard]] Sight sight_of(const Instance& self) const {
        const Instance& other = &self == &first ? second : first;
        std::vector<protection::Heard> heard;
        if (other.coordinator) {
            heard.push_back({{other.name, other.generation, other.on_duty(), other.coordinator->well()}});
            if (!other.state.heads.empty()) heard[0].beat.head = {other.state.heads[0].slot, other.state.heads[0].root};
        }
        return look({heard}, tenure_, self.name, 1, {});
    }

    void run(Instance& one) {
        if (!one.coordinator) return;
        one.coordinator->wake(now);
        while (const auto order = one.coordinator->next()) {
            if (order->what == Order::What::kLook) one.coordinator->on_sight(sight_of(one), now);
            if (order->what != Order::What::kGoOnDuty) continue;
            one.generation = ++tenure_.generation;
            if (std::exchange(tenure_.holder, one.name) != one.name) ++moves;
            one.coordinator->on_duty_begun(now);
        }
    }

    PolledAnswer poll() {
        if (!linked || !first.coordinator) return {};
        net::Headers request;
        polling_.prepare(request, second.coordinator->report());
        if (const PairReport* report = accepts_reports ? polled_.receive(request) : nullptr)
            first.coordinator->on_polled(*report, now);
        HealthDocument health;
        health.instance = first.name;
        health.configuration = first.configuration;
        first.coordinator->describe(health);
        net::HttpResponse response;
        response.body = render(health);
        polled_.complete(response, request, first.coordinator->report(), accepts_reports);
        polling_.on_response(response);
        if (response.status != kPollUnchanged) answer_.health = parse_health(response.body).value();
        answer_.poll = poll_of(*answer_.health);
        answer_.poll.mutual = polling_.delivered();
        answer_.report = polling_.report();
        return answer_;
    }
};

}  // namespace holdfast::healthcheck
