// What only a pair with an instance of an earlier release needs. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "healthcheck/document.hpp"
#include "healthcheck/sight.hpp"

namespace holdfast::healthcheck::older_peers {

// Up to 0.3.0, a primary sends no PairReport. It does not guard its source in a split, and cannot say that the operator has
// chosen its branch, so the comparison moves no duty across branches.
[[nodiscard]] inline bool forbids_moves_across_branches(const PolledAnswer& answer) { return !answer.report; }

// Up to 0.3.0, a primary does not say which of its keys have duties, so all keys are compared.
[[nodiscard]] inline validator::KeyCounts all_keys(const Configuration& configuration, const validator::Progress& progress) {
    return {configuration.key_count, progress.signable_keys, progress.waiting_keys};
}

// A secondary of 0.1.0 has no head in its heartbeats. It replaces any unhealthy primary, although a halt binds it too.
[[nodiscard]] inline bool replaces_halted_primary(const Sight& sight, bool has_had_head) {
    return sight.other_lives && !has_had_head;
}

// Up to 0.4.0, a secondary sends its last fork only if that differs, at the end of the detail of its check `configuration`.
inline constexpr std::string_view kLastForkDifference = "last fork that the beacon nodes know: ";
[[nodiscard]] inline std::string last_fork_in(const std::string& detail) {
    const std::size_t at = detail.find(kLastForkDifference);
    const std::size_t end = detail.find(" at the secondary", at);
    if (end == std::string::npos) return {};
    return detail.substr(0, end).substr(std::min(end, at + kLastForkDifference.size()));
}

// Up to 0.2.0, a primary's pause has no version. Only an instance that has restarted learns the pause from the other.
class UnversionedPause {
public:
    struct Steps {
        bool adopt{false};  // pause this instance
        bool send{false};   // tell the primary whether this instance is paused
        bool persist{false};
    };

    // `stored`: this instance has loaded its own state of the pause.
    explicit UnversionedPause(bool stored) : known_{stored} {}

    void on_command(Command command) {
        known_ = true;
        if (command == Command::kPause || command == Command::kResume) resume_pending_ = command == Command::kResume;
    }

    [[nodiscard]] Steps on_poll(const PolledAnswer& answer, bool paused_here) {
        if (!answer.health || answer.health->state == "starting") {
            may_have_restarted_ = true;
            return {};
        }
        const bool paused_there = answer.health->paused;
        // Even an empty state is stored. A restart would otherwise look like a lost file, and adopt the primary's pause.
        const Steps steps{.adopt = paused_there && !paused_here && !known_,
                          .send = may_have_restarted_ && (paused_there ? resume_pending_ : paused_here),
                          .persist = !known_};
        resume_pending_ = resume_pending_ && paused_there;
        known_ = true;
        may_have_restarted_ = false;
        return steps;
    }

private:
    bool known_;
    bool may_have_restarted_{false};  // the primary, since its last valid response
    bool resume_pending_{false};      // the pause has ended, but the primary has not been seen unpaused since
};

}  // namespace holdfast::healthcheck::older_peers
