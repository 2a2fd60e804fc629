// What of all that happens is worth a message. Pure: what is so now goes in, once a second or so, and what is new comes out.
//
// Of the pair's affairs only the instance on duty speaks, so that nothing is said twice.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/notify/notification.hpp"
#include "shared/base/time.hpp"
#include "shared/duties/duty_report.hpp"

namespace holdfast::instance {

struct Condition {
    bool on_duty{false};
    std::size_t members{0};  // protectors; 0: not known yet
    std::size_t quorum{0};
    std::size_t voting{0};
    std::vector<std::string> silent;  // the names of those that don't vote
    std::size_t slashed{0};           // validators of ours
    std::optional<WallTime> certificate_expires;
    std::optional<WallTime> ca_expires;
    std::string alarm;                                // what costs duties until the operator does something; empty: nothing
    std::string trouble;                              // trouble_of()
    std::vector<healthcheck::CheckState> warnings{};  // warnings_of()
};

// Why duties are lost for another reason than the protectors, and nobody helps; or why nobody may be on duty. Empty: some
// instance does them, or moves, or the operator has paused it, for which there is the alarm.
[[nodiscard]] std::string trouble_of(const healthcheck::HealthDocument& health,
                                     const std::optional<healthcheck::OtherInstance>& other);

// The bad checks that this instance reports and that no other event covers.
[[nodiscard]] std::vector<healthcheck::CheckState> warnings_of(const healthcheck::HealthDocument& health);

class NotableEvents {
public:
    // What is new since the last call.
    [[nodiscard]] std::vector<Notification> look(const Condition& now, SteadyTime steady, WallTime wall);

    // A change of this instance's state: one that takes duty, if it didn't just fail to hand it over.
    [[nodiscard]] static std::optional<Notification> on_change(const healthcheck::Change& change);
    // What became of a duty: a block of ours that was missed.
    [[nodiscard]] static std::optional<Notification> on_duty(const duties::DutyReport& report);
    // A block of ours that counted as published is not in the chain.
    [[nodiscard]] static Notification on_orphaned_block(Slot slot);

private:
    enum class Quorum { kSpare, kMinimum, kNone };
    Quorum said_{Quorum::kSpare};
    Quorum seen_{Quorum::kSpare};
    std::optional<SteadyTime> seen_since_;
    std::size_t slashed_{0};
    std::string alarm_;
    std::optional<SteadyTime> trouble_since_;
    std::string said_trouble_;
    struct Warning {
        SteadyTime since;
        bool sent{false};
    };
    std::map<std::string, Warning> warnings_;   // by check
    std::map<std::string, std::int64_t> days_;  // by certificate: the last mark that was told

    void look_at_quorum(const Condition& now, SteadyTime steady, std::vector<Notification>& news);
    void look_at_trouble(const Condition& now, SteadyTime steady, std::vector<Notification>& news);
    void look_at_warnings(const Condition& now, SteadyTime steady, std::vector<Notification>& news);
    void look_at_certificate(const std::string& which, const std::optional<WallTime>& expires, WallTime wall,
                             std::vector<Notification>& news);
};

}  // namespace holdfast::instance
