// Remembers which moves of duty did not help, and delays the next try. Both instances keep one, from the same moves. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "healthcheck/pair/reason.hpp"
#include "healthcheck/pair/view.hpp"
#include "healthcheck/times.hpp"

namespace holdfast::healthcheck {

class MoveHistory {
public:
    explicit MoveHistory(const FailoverTimes& times) : times_{times} {}

    // Call with each comparison.
    void observe(const Comparison& comparison, bool we_are_on_duty, bool peer_is_on_duty, SteadyTime now);
    void on_move(Reason reason, bool to_us, SteadyTime now);
    // Without `failback_due`.
    [[nodiscard]] Precedents precedents(bool we_are_on_duty, SteadyTime now) const;

private:
    struct Record {
        bool failed{false};
        bool impairment_accepted{false};

        // Returns whether the instance's attestations have reached the chain for a whole outcome window.
        bool observe(const Standing& standing, bool on_duty, bool other_on_duty);
    };

    FailoverTimes times_;
    Record ours_;
    Record peer_;
    std::uint32_t tries_{0};  // since attestations last reached the chain
    SteadyTime next_try_{};
    SteadyTime both_refused_until_{};
    std::optional<SteadyTime> signer_refuses_since_;  // at this instance, which got duty by a try
    bool both_stuck_{false};
    bool across_branches_{false};
    bool keys_differ_{false};
    bool keys_differed_in_try_{false};
    bool last_try_on_one_branch_{false};
};

}  // namespace holdfast::healthcheck
