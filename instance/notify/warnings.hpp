// Sends one warning for each root cause in the list of problems, and one all-clear when it is known to have ended. Pure.
//
// Both instances run this on the same list, and exchange what they have delivered. The one on duty goes first; the other sends
// only what is still undelivered a little later.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "healthcheck/document.hpp"
#include "instance/notify/notification.hpp"
#include "instance/notify/record.hpp"

namespace holdfast::instance {

class Warnings {
public:
    // Takes over the record of an earlier process.
    void restore(const NotificationRecord& stored);
    // The other instance's record, with each poll.
    void on_other(const NotificationRecord& other, SteadyTime now);
    // A receiver has accepted it.
    void on_delivered(const Notification& notification);
    // The queues are empty, so whatever is undelivered by now has been given up.
    void on_idle(SteadyTime now);
    // There is a new receiver, which needs the open warnings too.
    void on_new_receiver();

    // Call about once a second, with problems that the timer has marked.
    [[nodiscard]] std::vector<Notification> update(const healthcheck::StatusDocument& status);
    // Warns of this problem at once, as the reason for a takeover. Nothing if the operator knows of it.
    [[nodiscard]] std::optional<Notification> explain_takeover(const healthcheck::Problem& problem,
                                                               const healthcheck::StatusDocument& status);

    // Faults whose queued messages are unnecessary, because the other instance has delivered them. Each is returned once.
    [[nodiscard]] std::vector<FaultId> take_withdrawn() { return std::exchange(withdrawn_, {}); }
    // Faults that were absent in the last update, but have no all-clear yet. Their queued warnings should wait.
    [[nodiscard]] const std::set<FaultId>& in_doubt() const { return in_doubt_; }
    [[nodiscard]] bool is_open(health::ProblemCode code) const;
    // Sets `warnings`, `resolved`, `open`, `current` and `summaries`.
    void describe(NotificationRecord& record) const;

private:
    struct Fault {
        Warning latest;
        std::optional<Warning> delivered{};
        bool of_older_release{false};  // only its event and check are known
        std::optional<SteadyTime> last_seen{};
        std::optional<SteadyTime> absent_since{};
        std::optional<SteadyTime> resolved_at{};     // its all-clear is queued
        std::optional<SteadyTime> harmless_since{};  // of a hold: the instance on duty has not held since
        SteadyTime queued_at{};
        bool holds_only_here{false};  // of a hold, when it was last present
        bool recurring{false};        // when it was last present
        bool repeat{false};           // a receiver has not had its warning
    };

    std::vector<Fault> faults_;
    std::vector<FaultId> resolved_;
    std::vector<FaultId> withdrawn_;
    bool has_started_{false};
    std::set<FaultId> in_doubt_;
    FaultId last_id_{0};
    std::uint64_t summaries_{0};
    NotificationRecord other_;
    std::optional<SteadyTime> other_heard_;
    // Since when each message has waited for its turn: in the last update, and in this one.
    std::map<std::string, SteadyTime> waited_;
    std::map<std::string, SteadyTime> waiting_;

    void adopt(const Warning& warning);
    void forget(FaultId fault);
    [[nodiscard]] bool hears_other(SteadyTime now) const;
    [[nodiscard]] bool is_our_turn(const std::string& message, Duration wait, const healthcheck::StatusDocument& status);
    [[nodiscard]] Fault* fault_of(const healthcheck::Problem& problem);
    [[nodiscard]] static bool is_part_of_boot(const healthcheck::Problem& problem, const Fault& fault, SteadyTime now);
    [[nodiscard]] bool is_covered(const healthcheck::Problem& problem, SteadyTime now) const;
    [[nodiscard]] Notification warn(const healthcheck::Problem& problem, const healthcheck::StatusDocument& status,
                                    bool took_over);
    static void repeat_if_hold_stops_duties(Fault& fault, const healthcheck::StatusDocument& status);
    void add_warnings(const healthcheck::StatusDocument& status, std::vector<Notification>& messages);
    [[nodiscard]] bool has_ended(Fault& fault, const healthcheck::StatusDocument& status);
    void add_all_clears(const healthcheck::StatusDocument& status, std::vector<Notification>& messages);
};

}  // namespace holdfast::instance
