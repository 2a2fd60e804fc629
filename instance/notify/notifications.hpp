// Implements --notify: checks for new events once per second and sends them. Not thread-safe.
#pragma once

#include <functional>
#include <memory>

#include "instance/monitoring/check_report.hpp"
#include "instance/notify/dispatcher.hpp"
#include "instance/notify/events.hpp"
#include "shared/base/worker_pool.hpp"

namespace holdfast::instance {

class Notifications {
public:
    // Everything passed must outlive the tasks of start().
    Notifications(Executor executor, Clock& clock, Metrics& metrics, std::vector<Receiver> receivers, Sender sender);

    // Reads the record at `path`, blocking on the disk, and keeps it up to date. Without a path, only the other instance has
    // it.
    void keep_record(TaskGroup& tasks, WorkerPool& workers, const std::string& path);
    // `condition` returns the current state. `ping_url` may be empty.
    void start(TaskGroup& tasks, std::function<Condition()> condition, const std::string& ping_url = {});
    void on_change(const healthcheck::Change& change);
    // These two exchange the records through the polls.
    void on_report(const healthcheck::PairReport& report);
    [[nodiscard]] healthcheck::PairReport add_record(healthcheck::PairReport report) const;
    // The operator was told that all keys were removed, and not yet that there are keys again.
    [[nodiscard]] bool keys_were_removed() const { return events_.record().open.contains(kKeysRemovedAlert); }
    void on_duty(const duties::DutyReport& report) { enqueue(NotableEvents::on_duty(report)); }
    void on_orphaned_block(Slot slot) { enqueue(NotableEvents::on_orphaned_block(slot)); }
    void on_node_change(std::string text) { dispatcher_.enqueue({"beacon_nodes", Severity::kInfo, std::move(text)}); }
    // For --check: sends each receiver a test message, and writes a line for each on `out`.
    Task<void> send_tests(CheckReport& out);

private:
    Clock& clock_;
    std::vector<Receiver> receivers_;
    std::unique_ptr<net::HttpClient> http_;  // dedicated, so that a hanging receiver cannot hold other connections
    NotificationDispatcher dispatcher_;
    NotableEvents events_;
    Notifier updated_;
    bool watching_{false};

    void enqueue(const std::optional<Notification>& notification);
    Task<void> save_record(WorkerPool& workers, std::string path);
    Task<void> watch(std::function<Condition()> condition);
};

}  // namespace holdfast::instance
