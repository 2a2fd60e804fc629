// Spreads changed builder registrations among the nodes. Every process announces a digest of its overrides. In each round, a
// peer that has announced another digest is sent one page of ours, and adopts the newer registrations in it. A lost page needs
// no retry, because the digests then still differ. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/lock/lock.hpp"

namespace holdfast::distributed {

class RegistrationExchange {
public:
    // Limits a round's traffic and signature checks per peer. A page fits into a heartbeat frame.
    static constexpr std::size_t kPageSize = 500;

    // `overrides` are sorted by validator key.
    void set_own(const std::vector<SignedRegistration>& overrides);
    // Empty before set_own().
    [[nodiscard]] std::optional<std::uint64_t> digest() const { return digest_; }

    // `standby` tells the two processes of a pair apart.
    void on_digest(std::size_t node, bool standby, std::uint64_t digest);
    // The pages to send, by node, each in the format of an overrides file. They are valid until the next set_own().
    [[nodiscard]] std::map<std::size_t, std::string_view> next_round();

    // Replaces an earlier page of that process.
    void on_page(std::size_t node, bool standby, std::string_view page);
    // The pages that have arrived since the last call, unverified.
    [[nodiscard]] std::vector<std::string> take_received();

private:
    struct Process {
        std::optional<std::uint64_t> digest;  // announced since the last round
        std::string received;
    };
    struct Peer {
        std::array<Process, 2> processes;
        std::size_t pages_sent{0};
    };

    std::optional<std::uint64_t> digest_;
    std::vector<std::string> pages_;
    std::map<std::size_t, Peer> peers_;
};

}  // namespace holdfast::distributed
