// How many blocks to request from one node with eth_getLogs. Providers limit the range, the number of results or the response
// size, each with errors of its own, so the size is learned from what succeeds and not from error texts. Pure.
#pragma once

#include <cstdint>

namespace holdfast::stakewise {

class LogRange {
public:
    static constexpr std::uint64_t kMax = 10'000;

    [[nodiscard]] std::uint64_t size() const { return size_; }

    // The size doubles after a run of successes. Each doubling that fails makes the next run twice as long.
    void on_success(std::uint64_t blocks);
    // Halves the size, but retries a size that has worked before once. False if a single block failed: the range is not the
    // cause, and the size is reset.
    [[nodiscard]] bool on_error(std::uint64_t blocks);
    // Timeouts are expensive, so the size shrinks faster.
    void on_timeout(std::uint64_t blocks);
    // Some providers charge by range. Only a size that has never worked shrinks.
    void on_rate_limit(std::uint64_t blocks);

private:
    static constexpr std::uint64_t kRunMin = 8;
    static constexpr std::uint64_t kRunMax = 1024;

    std::uint64_t size_{kMax};
    std::uint64_t proven_{0};  // the largest size that is known to work
    std::uint64_t successes_{0};
    std::uint64_t run_{kRunMin};
    bool doubled_{false};  // and not yet confirmed
    bool retried_{false};

    void shrink(std::uint64_t size);
};

}  // namespace holdfast::stakewise
