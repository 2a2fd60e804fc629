// The health check `data_dir`. An instance runs on a read-only data-dir as it does on a full disk: its slashing protection is
// at the protectors, and each write that fails is reported where it happens.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

#include "shared/validator/health.hpp"

namespace holdfast::instance {

[[nodiscard]] inline validator::HealthCheck data_dir_check(const std::string& data_dir) {
    if (::access(data_dir.c_str(), W_OK) == 0) return {health::Check::kDataDir, true, "the data-dir is writable"};
    const std::string why = std::generic_category().message(errno);
    return {
        health::Check::kDataDir, false,
        "cannot write to the data-dir " + data_dir + " (" + why +
            "): duties continue, but Keymanager API changes fail and a restart forgets a pause; check its owner and its mount"};
}

}  // namespace holdfast::instance
