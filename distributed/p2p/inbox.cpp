#include "distributed/p2p/inbox.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::distributed {
namespace {

// The minimum cost of a frame, for clocks that are too coarse to measure it.
constexpr Duration kFrameCostMin = std::chrono::microseconds{1};

}  // namespace

bool Inbox::put(const std::string& from, std::shared_ptr<const std::string> bytes, std::vector<Packet> packets) {
    Sender& sender = senders_[from];
    if (sender.bytes + bytes->size() > kBytesMax) return false;
    if (packets.empty()) return true;
    sender.bytes += bytes->size();
    sender.waiting.push_back({std::move(bytes), std::move(packets)});
    return true;
}

std::optional<Inbox::Item> Inbox::take() {
    auto next = senders_.end();
    for (auto each = senders_.begin(); each != senders_.end(); ++each) {
        if (each->second.waiting.empty()) continue;
        if (next == senders_.end() || each->second.taken < next->second.taken) next = each;
    }
    if (next == senders_.end()) return std::nullopt;
    Sender& sender = next->second;
    Delivery& delivery = sender.waiting.front();
    Item item{next->first, std::move(delivery.packets[delivery.next]), delivery.bytes};
    if (++delivery.next == delivery.packets.size()) {
        sender.bytes -= delivery.bytes->size();
        sender.waiting.pop_front();
    }
    return item;
}

void Inbox::spent(const std::string& from, Duration time, SteadyTime now) {
    if (now - halved_ >= kHalving) {
        halved_ = now;
        for (auto& [name, sender] : senders_) sender.taken /= 2;
    }
    senders_[from].taken += std::max(time, kFrameCostMin);
}

}  // namespace holdfast::distributed
