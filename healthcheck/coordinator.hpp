// One instance's side of the failover, between its role's rules and whatever performs duties: samples become readiness, a fence
// stands it down, a drain goes step by step, heartbeats say at once what has changed. Pure: events and times in, orders out,
// and when to wake it again. The programs (instance/driver) and the simulation (tests/simulation/pair) drive the same object.
//
//   coordinator.start(now);
//   while (const auto order = coordinator.next()) { ... do it; kLook and kGoOnDuty are answered when they are done }
//   at coordinator.wake_at():  coordinator.wake(now);  and the orders again, as after every call
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "healthcheck/check.hpp"
#include "healthcheck/check_news.hpp"
#include "healthcheck/document.hpp"
#include "healthcheck/drain.hpp"
#include "healthcheck/role.hpp"
#include "healthcheck/standing_orders.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::healthcheck {

// Now, by both clocks.
struct Moment {
    SteadyTime steady;
    WallTime wall;
};

// How it is with the engine and the quorum at this moment.
class DutyView {
public:
    DutyView() = default;
    DutyView(const DutyView&) = delete;
    DutyView& operator=(const DutyView&) = delete;
    virtual ~DutyView() = default;

    [[nodiscard]] virtual std::vector<validator::HealthCheck> checks() const = 0;
    [[nodiscard]] virtual validator::Progress progress() const { return {}; }
    [[nodiscard]] virtual Duration slot_duration() const { return std::chrono::seconds{12}; }
    [[nodiscard]] virtual DrainView drain_view() const = 0;
    // Who is on duty instead of us, as a sentence.
    [[nodiscard]] virtual std::optional<std::string> fenced_by() const = 0;
    // Another process has our name: a copied machine, say.
    [[nodiscard]] virtual bool has_twin() const { return false; }
    // Whom the protectors hear, by their responses to our last heartbeats, if a quorum has responded.
    [[nodiscard]] virtual std::optional<Sight> glance() const { return std::nullopt; }
};

struct Order {
    enum class What : std::uint8_t {
        kLook,        // ask the protectors whom they have heard: on_sight()
        kGoOnDuty,    // acquire a generation, adopt, open the gate, catch up: on_duty_begun() or on_duty_failed()
        kCloseAfter,  // begin nothing after `slot`
        kStandDown,   // close the gate at once
        kReopen,      // open it again, in the generation that is still ours, and catch up
        kBeat,        // tell the protectors now what has changed
        kKeep,        // keep standing_orders() over a restart
        kPause,       // pause the primary too: it has forgotten it in a restart
        kResume,      // the same: it was away when the pause was ended
        kSay,         // `text` for the log
        kAlarm,       // the same, as an error
        kChanged,     // `change` has happened
    };
    What what;
    Slot slot{};
    bool bad{false};  // of kSay: a warning
    std::string text{};
    ChangeAt change{};
};

// The rules' part of /healthz: all there is before the engine is warm.
void describe(const Role& role, HealthDocument& document);

struct CoordinatorOptions {
    FailoverTimes times;
    Configuration configuration{};              // ours: the primary's must be the same
    std::vector<std::string> accepted_drift{};  // except in this (drift_names())
    std::optional<StandingOrders> orders{};     // as they were kept; nothing: not known
};

class Coordinator {
public:
    static constexpr std::size_t kChangesMax = 64;

    // Role and view must outlive the object.
    Coordinator(Role& role, const DutyView& duty, CoordinatorOptions options, Moment now);

    // Ours is another one from now on.
    void use_configuration(Configuration configuration) { options_.configuration = std::move(configuration); }
    // The engine is warm.
    void start(Moment now);
    void on_poll(const PolledAnswer& answer, Moment now);
    void on_sight(const Sight& sight, Moment now);
    // The connection between the two instances has closed.
    void on_peer_disconnected(Moment now);
    void on_duty_begun(Moment now);
    void on_duty_failed(const std::string& why, Moment now);
    // `limit`: of a pause, which then ends by itself.
    Result<void> command(Command command, Moment now, std::optional<Duration> limit = {});
    // The process is to end, as soon as may_stop().
    void request_stop(Moment now);

    [[nodiscard]] SteadyTime wake_at() const;
    void wake(Moment now);
    [[nodiscard]] std::optional<Order> next();

    [[nodiscard]] const Role& role() const { return role_; }
    [[nodiscard]] const Checks& checks() const { return checks_; }
    [[nodiscard]] const Readiness& readiness() const { return readiness_; }
    [[nodiscard]] bool healthy() const;
    // For heartbeats: on duty and not asking to be replaced, or ready for duty.
    [[nodiscard]] bool well() const;
    [[nodiscard]] WallTime since() const { return since_; }          // in this state
    [[nodiscard]] SteadyTime moved_at() const { return moved_at_; }  // the same
    // Newest first.
    [[nodiscard]] const std::deque<ChangeAt>& changes() const { return changes_; }
    // How the primary's configuration differs from ours; at a secondary.
    [[nodiscard]] const std::vector<Difference>& differences() const { return differences_; }
    [[nodiscard]] const StandingOrders& standing_orders() const { return orders_of_operator_; }
    // What costs duties until the operator does something: nobody performs under a pause, or two processes have our name. A
    // sentence, or empty.
    [[nodiscard]] const std::string& alarm() const { return alarm_; }
    // What was last seen of the other instance through the protectors.
    [[nodiscard]] const Sight& sight() const { return sight_; }
    // As Comparison has it.
    [[nodiscard]] std::optional<validator::RecentHead> unknown_head() const {
        return comparison_ ? comparison_->unknown_head : std::nullopt;
    }
    // Its part of /healthz, with the rules'.
    void describe(HealthDocument& document) const;

private:
    Role& role_;
    const DutyView& duty_;
    CoordinatorOptions options_;
    Checks checks_;
    CheckNews news_;
    Readiness readiness_;
    std::vector<Difference> differences_;
    std::optional<SteadyTime> same_at_;  // when there was none
    bool primary_performs_{false};
    Comparer comparer_;
    std::optional<Comparison> comparison_;           // at a secondary
    std::vector<validator::RecentHead> peer_heads_;  // from the last response, and from heartbeats since
    // The other instance, once it has been heard of, and since when it could not take over.
    std::string other_;
    std::optional<SteadyTime> no_standby_since_;
    Sight sight_;
    StandingOrders orders_of_operator_;
    bool orders_known_{false};
    bool primary_forgets_{false};  // it may have been restarted since its last good answer
    bool resume_owed_{false};      // the primary hasn't been seen without the pause since it was ended
    std::optional<Moment> unserved_since_;
    std::string alarm_;
    std::optional<SteadyTime> alarmed_at_;
    WallTime since_;
    SteadyTime moved_at_;
    std::deque<ChangeAt> changes_;
    std::deque<Order> orders_;
    bool beaten_well_{false};
    std::string said_failure_;
    SteadyTime sample_at_{SteadyTime::max()};
    SteadyTime tick_at_{SteadyTime::max()};  // and sooner if the role wants it
    // While draining.
    std::optional<Drain> drain_;
    SteadyTime drain_at_{SteadyTime::max()};
    bool drain_begun_{false};
    std::string said_drain_;

    void order(Order::What what) { orders_.push_back({what}); }
    void say(bool bad, std::string text) { orders_.push_back({Order::What::kSay, {}, bad, std::move(text)}); }
    [[nodiscard]] bool rests(SteadyTime now) const;
    [[nodiscard]] SteadyTime next_tick(SteadyTime now) const;
    void sample(Moment now);
    [[nodiscard]] validator::HealthCheck check_standby(SteadyTime now);
    [[nodiscard]] Performance performance() const;
    [[nodiscard]] std::optional<Performance> peer_by_heartbeats(const Performance& ours);
    void compare_performance(const PolledAnswer& answer, SteadyTime now);
    void compare(const Configuration& primary, SteadyTime now);
    // Whether it could go on duty this second.
    void judge(Moment now);
    void watch_fence(Moment now);
    void watch_operator(Moment now);
    void end_pause_in_time(Moment now);
    void raise_alarm(std::string text, Moment now);
    void follow_orders(const PolledAnswer& answer, Moment now);
    void step_drain(Moment now);
    // After each call of the rules.
    void follow_up(Moment now);
    void note(Change change, Moment now);
    void take(Action action, Moment now);
};

}  // namespace holdfast::healthcheck
