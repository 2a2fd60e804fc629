#include "protector/recovery/twins.hpp"

namespace holdfast::protector {

namespace {

// Protectors call each other once a second.
constexpr Duration kRecentWindow = std::chrono::seconds{5};

}  // namespace

std::optional<std::string> Twins::note(const std::string& member, const std::string& address, SteadyTime now) {
    auto& addresses = last_seen_[member];
    std::erase_if(addresses, [now](const auto& heard) { return now - heard.second > kRecentWindow; });
    const auto before = addresses.find(address);
    std::optional<std::string> twin;
    for (const auto& [other, when] : addresses) {
        if (other != address && before != addresses.end() && when >= before->second) twin = other;
    }
    addresses[address] = now;
    return twin;
}

std::optional<std::string> Twins::elsewhere(const std::string& member, const std::string& address, SteadyTime now) const {
    const auto addresses = last_seen_.find(member);
    if (addresses == last_seen_.end()) return std::nullopt;
    for (const auto& [other, when] : addresses->second) {
        if (other != address && now - when <= kRecentWindow) return other;
    }
    return std::nullopt;
}

}  // namespace holdfast::protector
