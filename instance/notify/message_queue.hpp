// The messages that wait for one receiver. Problems that end while their warning is still waiting become one summary. Pure.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "instance/notify/notification.hpp"

namespace holdfast::instance {

struct QueuedMessage {
    Notification notification;
    WallTime when;
    SteadyTime since;
    std::vector<std::string> causes{};  // of a summary
    bool replaces_first{false};         // it stands for the first warning about its fault too
};

class MessageQueue {
public:
    static constexpr std::size_t kWaitingMax = 20;

    // Returns the oldest message if that had to make room.
    std::optional<QueuedMessage> push(QueuedMessage message);
    // A message from take() that could not be delivered goes first again.
    void put_back(QueuedMessage message);
    // Nothing while all messages wait. Warnings about `in_doubt` wait, because they may soon be part of a summary.
    [[nodiscard]] std::optional<QueuedMessage> take(const std::set<FaultId>& in_doubt, SteadyTime now);
    void withdraw(FaultId fault);
    [[nodiscard]] bool empty() const { return waiting_.empty(); }

private:
    std::deque<QueuedMessage> waiting_;

    void merge(QueuedMessage message);
    void add_to_summary(const QueuedMessage& warning, const QueuedMessage& all_clear);
};

}  // namespace holdfast::instance
