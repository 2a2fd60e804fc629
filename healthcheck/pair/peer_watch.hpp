// Detects a failure of the other instance, from the polls and from the heartbeats at the protectors, and says when to query
// those. Pure.
//
// The instance that polls counts failed polls, and queries the protectors only to confirm them. The polled instance cannot
// count on being polled, so it queries them all the time and applies --patience.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "healthcheck/pair/view.hpp"
#include "healthcheck/poll.hpp"
#include "healthcheck/sight.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::healthcheck {

class PeerWatch {
public:
    PeerWatch(const FailoverTimes& times, bool polls) : times_{times}, polls_{polls}, start_is_over_{!polls} {}

    // `loses_duties`: by the comparison that belongs to this poll.
    void on_poll(const Poll& poll, bool loses_duties);
    void on_sight(const Sight& sight, SteadyTime now);
    // The connection between the instances has closed.
    void on_disconnected(SteadyTime now);
    // Call before state(). `armed`: this instance is off duty and ready.
    void update(bool armed, SteadyTime now);
    // What the other instance reported while it was off duty does not count against it.
    void on_duty_left();
    void on_takeover_failed(SteadyTime now);
    void end_start_grace() { start_is_over_ = true; }

    [[nodiscard]] PeerState state(const Comparison& comparison, SteadyTime now) const;
    // When to query the protectors next; SteadyTime::max() if there is no need. `watching`: a failure would matter here.
    [[nodiscard]] SteadyTime next_look(bool watching) const;
    void on_look_begun();

    [[nodiscard]] const Poll& poll() const { return poll_; }
    // Empty while there is no current one.
    [[nodiscard]] const Sight& sight() const { return sight_; }
    // The other instance's own statement that it can take over, and the text that goes with it.
    [[nodiscard]] bool reports_ready() const { return polls_ ? poll_.ready : sight_.other_ready; }
    [[nodiscard]] const std::string& summary() const { return polls_ ? poll_.sentence : sight_.sentence; }

private:
    FailoverTimes times_;
    bool polls_;
    bool armed_{false};
    Poll poll_;
    std::uint32_t bad_polls_{0};
    bool was_suspected_{false};
    bool lost_duties_{false};  // while able to sign, by its last response
    bool start_is_over_;       // it was seen on duty, or the operator skipped the wait
    std::optional<SteadyTime> grace_until_;
    Sight sight_;
    SteadyTime seen_at_{};
    std::optional<SteadyTime> quiet_since_;     // no other instance has reported being on duty
    std::optional<SteadyTime> unserved_since_;  // no other instance has been on duty and healthy
    SteadyTime disconnected_until_{};           // its connection to us has just closed
    SteadyTime hung_up_until_{};                // its connections to the protectors have also closed
    bool looking_{false};
    bool look_requested_{false};
    SteadyTime look_at_{};
    Duration look_pause_{};

    [[nodiscard]] bool is_silent() const { return poll_.outcome == Poll::Outcome::kSilent; }
    [[nodiscard]] bool in_doubt() const;
    [[nodiscard]] bool is_unheard() const { return in_doubt() && sight_.enough && !sight_.other_performs; }
    [[nodiscard]] bool connection_closed(SteadyTime now) const;
    [[nodiscard]] bool is_suspected(SteadyTime now) const;
    [[nodiscard]] bool protectors_confirm(const Comparison& comparison) const;
    void forget_sight();
};

}  // namespace holdfast::healthcheck
