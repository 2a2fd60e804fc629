#include "primary/role.hpp"

#include "primary/traits.hpp"

namespace holdfast::primary {

std::unique_ptr<healthcheck::Role> make_role(const instance::Settings& settings) {
    const bool shared = settings.cluster && settings.cluster->mode == protection::Mode::kShared;
    return std::make_unique<healthcheck::Role>(
        kTraits, healthcheck::RoleOptions{.times = settings.failover_times(), .shared_mode = shared});
}

}  // namespace holdfast::primary
