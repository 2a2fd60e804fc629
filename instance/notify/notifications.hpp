// Implements --notify and --ping-url. Not thread-safe.
#pragma once

#include <memory>

#include "instance/notify/dispatcher.hpp"
#include "instance/notify/events.hpp"
#include "instance/notify/ping.hpp"
#include "instance/process/check_report.hpp"
#include "shared/base/state_files.hpp"

namespace holdfast::instance {

struct AlarmTargets {
    std::vector<Receiver> receivers;
    std::string ping_url;
    bool external_monitoring{false};  // missing targets are no problem
};

class Notifications {
public:
    // Everything passed must outlive the tasks of start().
    Notifications(Executor executor, Clock& clock, Metrics& metrics, AlarmTargets targets, Sender sender);

    void use_targets(AlarmTargets targets);
    // Reads the record from `file`, blocking on the disk, and keeps it up to date. Without a file, only the other instance has
    // it.
    void start(TaskGroup& tasks, StateFile file);
    // Call about once a second.
    void update(const healthcheck::StatusDocument& status, const ValidatorFacts& validators);
    // Instead of update(), before the process exits because its start has failed: delivers what is due.
    // `restarts`: the service manager will try again, so nothing is sent that could not be recorded.
    Task<void> report_failed_start(const healthcheck::StatusDocument& status, bool restarts);

    void on_change(const healthcheck::Change& change);
    // These two exchange the records through the polls.
    void on_report(const healthcheck::PairReport& report);
    [[nodiscard]] healthcheck::PairReport add_record(healthcheck::PairReport report) const;
    // A single event.
    void announce(Notification event);
    void on_outcome(const duties::DutyOutcome& outcome);
    // See LostProposals.
    [[nodiscard]] bool is_unreported(Slot slot) const { return has_receivers() && events_.proposals().is_unreported(slot); }
    void on_node_change(std::string text) { announce({"beacon_nodes", Severity::kInfo, std::move(text)}); }

    // The operator was told that all keys were removed, and not yet that there are keys again.
    [[nodiscard]] bool keys_were_removed() const { return events_.warnings().is_open(health::ProblemCode::kKeysRemoved); }
    // Sets the facts about the alarms and about earlier starts.
    void describe(healthcheck::MachineFacts& facts) const;
    // For --check: sends each receiver a test message, and writes a line for each on `out`.
    Task<void> send_tests(CheckReport& out);

private:
    Clock& clock_;
    AlarmTargets targets_;
    std::unique_ptr<net::HttpClient> http_;  // dedicated, so that a hanging receiver cannot hold other connections
    NotableEvents events_;
    NotificationDispatcher dispatcher_;
    PingState pings_;
    StateFile file_;
    NotificationRecord saved_;
    WallTime started_{clock_.now()};
    std::optional<WallTime> failing_since_;
    std::string other_record_;  // as it last arrived
    NotificationRecord other_;

    [[nodiscard]] bool has_receivers() const { return !targets_.receivers.empty(); }
    [[nodiscard]] NotificationRecord stored_record() const;
    void save_record();
    Task<Result<void>> write_record();
};

}  // namespace holdfast::instance
