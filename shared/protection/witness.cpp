#include "shared/protection/witness.hpp"

#include <algorithm>
#include <utility>

namespace holdfast::protection {

namespace {

constexpr Duration kTwinsFor = std::chrono::seconds{5};

// No process asks so often that its own numbers lie further apart.
bool same_process(std::uint64_t request, std::uint64_t other) {
    constexpr std::uint64_t kApart = std::uint64_t{1} << 40U;
    return request - other < kApart || other - request < kApart;
}

constexpr std::string_view kOwnSuffix = "-own";

}  // namespace

std::string to_string(const ChainHead& head) {
    return std::to_string(head.slot.value) + "-" + to_hex(head.root) + std::string{head.own ? kOwnSuffix : ""};
}

std::optional<ChainHead> parse_chain_head(std::string_view text) {
    const bool own = text.ends_with(kOwnSuffix);
    if (own) text.remove_suffix(kOwnSuffix.size());
    const std::size_t dash = text.find('-');
    if (dash == std::string_view::npos) return std::nullopt;
    const Result<std::uint64_t> slot = parse_decimal(text.substr(0, dash));
    const Result<Root> root = parse_hex<Root>(text.substr(dash + 1));
    if (!slot || !root) return std::nullopt;
    return ChainHead{Slot{slot.value()}, root.value(), own};
}

std::string SplitNote::clean(std::string_view text) {
    std::string cleaned{text.substr(0, kBytesMax)};
    const auto unprintable = [](char c) { return c < ' ' || c > '~'; };
    std::ranges::replace_if(cleaned, unprintable, '?');
    return cleaned;
}

void Heartbeats::on_beat(Heartbeat beat, SteadyTime now, std::string connection, std::uint64_t request) {
    std::string instance = beat.instance;
    Last next{std::move(beat), now, std::move(connection), request};
    if (const auto found = last_.find(instance); found != last_.end()) {
        const Last& last = found->second;
        const bool same = same_process(request, last.request);
        next.request_before = same ? last.request_before : last.request;
        next.twins_at = last.twins_at;
        // A restart brings a new process; only with two of them the old one speaks again.
        if (!same && same_process(request, last.request_before)) next.twins_at = now;
    }
    last_.insert_or_assign(std::move(instance), std::move(next));
    if (last_.size() <= kInstancesMax) return;
    last_.erase(std::ranges::min_element(last_, {}, [](const auto& entry) { return entry.second.when; }));
}

void Heartbeats::on_closed(std::string_view connection) {
    for (auto& [name, last] : last_) last.closed = last.closed || last.connection == connection;
}

std::vector<Heard> Heartbeats::heard(SteadyTime now) const {
    std::vector<Heard> all;
    all.reserve(last_.size());
    for (const auto& [name, last] : last_) {
        const bool twins = last.twins_at && now - *last.twins_at < kTwinsFor;
        all.push_back({last.beat, now - last.when, last.closed, twins});
    }
    std::ranges::stable_sort(all, {}, &Heard::age);
    return all;
}

}  // namespace holdfast::protection
