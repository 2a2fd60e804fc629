// Decides when duty moves between two instances that are both alive and able to sign. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "healthcheck/comparison.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::secondary {

class OutcomeRules {
public:
    struct Move {
        enum class Cause : std::uint8_t {
            kOther,  // the instance on duty is worse in a way that both can see
            kTrial,  // it loses duties, and only a trial can show whether the other one does too
        };
        Cause cause;
        std::string why;
    };

    explicit OutcomeRules(const healthcheck::FailoverTimes& times) : times_{times} {}

    // Call with each poll.
    void observe(const healthcheck::Comparison& comparison, bool we_are_on_duty, bool primary_is_on_duty);
    // On standby, while the primary is on duty.
    [[nodiscard]] std::optional<Move> take_over(const healthcheck::Comparison& comparison, SteadyTime now) const;
    // On duty, while the primary is ready.
    [[nodiscard]] std::optional<Move> hand_back(const healthcheck::Comparison& comparison, SteadyTime now) const;
    // Duty has moved. `move` is empty if these rules were not the cause.
    void on_taken_over(const std::optional<Move>& move, SteadyTime now);
    void on_handed_back(const std::optional<Move>& move, SteadyTime now);

private:
    healthcheck::FailoverTimes times_;
    // That instance lost duties when it was last on duty, so looking better on standby does not win duty back.
    bool primary_failed_{false};
    bool we_failed_{false};
    // The primary got duty back while it was impaired, so the operator or a failure here has already decided against us.
    bool impairment_accepted_{false};
    std::uint32_t trials_{0};  // since attestations last reached the chain
    SteadyTime next_trial_;
    bool both_stuck_{false};
    bool keys_differ_{false};
    bool keys_differed_in_trial_{false};

    [[nodiscard]] bool earns_new_trial(const healthcheck::Advantage& advantage, SteadyTime now) const;
    void count_trial(SteadyTime now);
};

}  // namespace holdfast::secondary
