#include "instance/failover/operator_overrides_file.hpp"

#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kBytesMax = 64U << 10U;
constexpr Duration kOverridesRetry = std::chrono::seconds{5};

}  // namespace

OperatorOverridesFile::OperatorOverridesFile(const Settings& settings, WorkerPool& workers)
    : path_{state_file(settings, ".orders.json")}, workers_{workers} {}

std::optional<healthcheck::OperatorOverrides> OperatorOverridesFile::load() const {
    if (path_.empty()) return std::nullopt;
    const Result<std::string> text = read_file(path_, kBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return std::nullopt;
    const auto orders = text ? healthcheck::parse_operator_overrides(text.value()) : text.error();
    if (orders) return orders.value();
    log_warn("Cannot read the operator overrides from {}: {}; if this instance was paused, run holdfast pause again", path_,
             orders.error().message);
    return std::nullopt;
}

void OperatorOverridesFile::save(const healthcheck::OperatorOverrides& orders) {
    if (path_.empty()) return;
    wanted_ = orders;
    changed_.notify_all();
}

Task<void> OperatorOverridesFile::run(Clock& clock) {
    for (std::string text;;) {
        while (!wanted_ && problem_.empty()) co_await changed_.wait();
        if (!wanted_) co_await changed_.wait_until(clock, clock.steady() + kOverridesRetry);
        if (wanted_) text = render(*std::exchange(wanted_, std::nullopt));
        writing_ = true;
        auto write = [path = path_, text] { return write_private_file(path, text); };
        const Result<void> written = co_await workers_.run(std::move(write), 0);
        writing_ = false;
        if (!written && problem_.empty())
            log_warn("Cannot save the operator overrides, so a restart will lose them: {}", written.error().message);
        problem_ = written ? "" : written.error().message;
        changed_.notify_all();
    }
}

Task<void> OperatorOverridesFile::wait_until_saved() {
    while (wanted_ || writing_) co_await changed_.wait();
}

}  // namespace holdfast::instance
