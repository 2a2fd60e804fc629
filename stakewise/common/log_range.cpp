#include "stakewise/common/log_range.hpp"

#include <algorithm>

namespace holdfast::stakewise {

void LogRange::on_success(std::uint64_t blocks) {
    proven_ = std::max(proven_, blocks);
    retried_ = false;
    if (blocks < size_) return;
    if (doubled_) run_ = kRunMin;
    doubled_ = false;
    ++successes_;
    if (successes_ < run_ || size_ == kMax) return;
    size_ = std::min(kMax, 2 * size_);
    successes_ = 0;
    doubled_ = true;
}

bool LogRange::on_error(std::uint64_t blocks) {
    const bool retry = blocks <= proven_ && !retried_;
    retried_ = true;
    if (retry) return true;
    if (blocks <= 1) {
        *this = LogRange{};
        return false;
    }
    shrink(blocks > proven_ ? std::max(proven_, blocks / 2) : blocks / 2);
    return true;
}

void LogRange::on_timeout(std::uint64_t blocks) { shrink(blocks / 8); }

void LogRange::on_rate_limit(std::uint64_t blocks) {
    if (blocks > proven_) shrink(std::max(proven_, blocks / 2));
}

void LogRange::shrink(std::uint64_t size) {
    size_ = std::max<std::uint64_t>(size, 1);
    proven_ = std::min(proven_, size_);
    run_ = doubled_ ? std::min(kRunMax, 2 * run_) : kRunMin;
    successes_ = 0;
    doubled_ = false;
}

}  // namespace holdfast::stakewise
