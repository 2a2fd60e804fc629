// What an operator asks for, at either instance: done here by the rules, or passed on from the secondary to the primary.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/endpoint.hpp"
#include "instance/config/settings.hpp"
#include "instance/failover/driver.hpp"
#include "instance/failover/peer.hpp"
#include "shared/base/log_throttle.hpp"

namespace holdfast::instance {

class ManagedKeys;

class Commands {
public:
    // `peer`: of a secondary, else null. `keys`: null without a data directory. All must outlive the object.
    Commands(Part part, Driver& driver, Peer* peer, ManagedKeys* keys = nullptr)
        : part_{part}, driver_{driver}, peer_{peer}, keys_{keys} {}

    // A sentence for the operator; kRefused or kUnavailable with one.
    Task<Result<std::string>> run(healthcheck::CommandRequest request);
    // What the primary has missed or forgotten; of a secondary.
    Task<void> tell_primary(healthcheck::Command command);

private:
    Part part_;
    Driver& driver_;
    Peer* peer_;
    ManagedKeys* keys_;
    LogThrottle forwarding_;

    Task<Result<void>> obey(healthcheck::Command command, std::optional<Duration> limit);
    Task<Result<std::string>> pass_on(healthcheck::Command command);
    // A pause ends there when it ends here.
    [[nodiscard]] healthcheck::CommandText for_primary(healthcheck::Command command) const;
    [[nodiscard]] std::string answer(healthcheck::Command command) const;
};

}  // namespace holdfast::instance
