#include "distributed/p2p/outbox.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::distributed {

QueuedFrame Outbox::pop() {
    QueuedFrame first = std::move(waiting_.front());
    waiting_.pop_front();
    bytes_ -= first.frame->size();
    return first;
}

std::size_t Outbox::put(QueuedFrame queued) {
    bytes_ += queued.frame->size();
    waiting_.push_back(std::move(queued));
    std::size_t lost = 0;
    for (; waiting_.size() > limits_.frames || (bytes_ > limits_.bytes && waiting_.size() > 1); ++lost) pop();
    return lost;
}

std::vector<QueuedFrame> Outbox::take() {
    std::vector<QueuedFrame> batch;
    std::size_t bytes = 0;
    while (!waiting_.empty() && (batch.empty() || bytes + waiting_.front().frame->size() <= limits_.batch_bytes)) {
        bytes += waiting_.front().frame->size();
        batch.push_back(pop());
    }
    return batch;
}

std::size_t Outbox::drop_old(SteadyTime now) {
    const std::size_t before = waiting_.size();
    std::erase_if(waiting_, [&](const QueuedFrame& queued) {
        if (queued.until > now) return false;
        bytes_ -= queued.frame->size();
        return true;
    });
    return before - waiting_.size();
}

}  // namespace holdfast::distributed
