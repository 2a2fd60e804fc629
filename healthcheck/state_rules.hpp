// The base of both roles' rules: a state machine with a table of allowed transitions, and a queue of requested actions.
#pragma once

#include <algorithm>
#include <deque>
#include <span>
#include <utility>
#include <vector>

#include "healthcheck/role.hpp"
#include "shared/base/assert.hpp"

namespace holdfast::healthcheck {

// One attestation on an invalid branch can lock a validator out of the valid one, so a beacon node's restart is waited for.
inline constexpr Duration kConflictPatience = std::chrono::minutes{5};

// `State` is an enum with a to_string() overload. Its first value is the initial state.
template <class State>
class StateRules : public Role {
public:
    [[nodiscard]] std::optional<Action> next() final { return take(actions_); }
    [[nodiscard]] std::optional<Change> next_change() final { return take(changes_); }

    [[nodiscard]] std::vector<std::string_view> states() const final {
        std::vector<std::string_view> all;
        for (const auto& transition : table_) {
            all.push_back(to_string(transition.from));
            all.push_back(to_string(transition.to));
        }
        std::ranges::sort(all);
        all.erase(std::unique(all.begin(), all.end()), all.end());
        return all;
    }
    [[nodiscard]] State state() const { return state_; }
    [[nodiscard]] std::string_view rules_state() const final { return to_string(state_); }
    [[nodiscard]] const std::string& reason() const final { return reason_; }
    void restore(bool paused, bool held) final {
        paused_ = paused;
        held_ = held;
    }
    [[nodiscard]] bool paused() const final { return paused_; }
    [[nodiscard]] bool held() const final { return held_; }
    [[nodiscard]] bool may_stop() const final { return may_stop_; }

protected:
    // `table` must outlive the object.
    explicit StateRules(std::span<const Transition<State>> table) : table_{table} {}

    void move(State to, std::string reason) {
        HOLDFAST_ASSERT(std::ranges::any_of(table_, [&](const auto& t) { return t.from == state_ && t.to == to; }));
        changes_.push_back({std::string{to_string(state_)}, std::string{to_string(to)}, reason});
        state_ = to;
        reason_ = std::move(reason);
    }
    // `why` describes a moment and is kept in the list of changes; `reason` holds as long as the state does.
    void move(State to, std::string why, std::string reason, bool planned = false) {
        move(to, std::move(why));
        changes_.back().planned = planned;
        reason_ = std::move(reason);
    }
    void ask(Action action) { actions_.push_back(action); }

    std::string reason_{"starting"};
    Readiness readiness_;
    bool paused_{false};
    bool held_{false};
    // Leaving duty.
    bool drained_{false};
    SteadyTime wait_until_{};  // how long to wait for the other instance after draining
    // Shutdown.
    std::optional<SteadyTime> stop_at_;
    bool may_stop_{false};

private:
    std::span<const Transition<State>> table_;
    State state_{};
    std::deque<Action> actions_;
    std::deque<Change> changes_;

    template <class T>
    static std::optional<T> take(std::deque<T>& queue) {
        if (queue.empty()) return std::nullopt;
        T first = std::move(queue.front());
        queue.pop_front();
        return first;
    }
};

}  // namespace holdfast::healthcheck
