#include "instance/failover/operator_overrides_file.hpp"

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kBytesMax = 64U << 10U;

}  // namespace

OperatorOverridesFile::OperatorOverridesFile(const Settings& settings, StateFiles& files)
    : file_{files, state_file(settings, ".orders.json")} {}

std::optional<healthcheck::OperatorOverrides> OperatorOverridesFile::load() const {
    if (!file_.enabled()) return std::nullopt;
    const Result<std::string> text = read_file(file_.path(), kBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return std::nullopt;
    const auto orders = text ? healthcheck::parse_operator_overrides(text.value()) : text.error();
    if (orders) return orders.value();
    log_warn("Cannot read the operator overrides from {}: {}; if this instance was paused, run holdfast pause again",
             file_.path(), orders.error().message);
    return std::nullopt;
}

void OperatorOverridesFile::save(const healthcheck::OperatorOverrides& orders) const { file_.store(render(orders)); }

}  // namespace holdfast::instance
