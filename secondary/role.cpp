#include "secondary/role.hpp"

#include "secondary/traits.hpp"

namespace holdfast::secondary {

std::unique_ptr<healthcheck::Role> make_role(const instance::Settings& settings) {
    return std::make_unique<healthcheck::Role>(
        kTraits, healthcheck::RoleOptions{settings.failover_times(), settings.automatic_failback});
}

}  // namespace holdfast::secondary
