// Allows one setup command at a time on a machine: two concurrent ones would interfere with each other's steps.
#pragma once

#include <filesystem>
#include <string>
#include <utility>

#include "cli/layout.hpp"
#include "shared/base/result.hpp"

namespace holdfast::cli {

// Released on destruction, or when the process dies.
class MachineLock {
public:
    // Fails with kRefused while another process holds the lock. Layout::settings() must exist.
    static Result<MachineLock> take(const Layout& layout);
    [[nodiscard]] static bool is_held(const Layout& layout);
    // A second lock, which `holdfast run` holds while it runs the programs.
    static Result<MachineLock> take_for_run(const Layout& layout);
    [[nodiscard]] static bool is_held_by_run(const Layout& layout);

    MachineLock(MachineLock&& other) noexcept : folder_{std::exchange(other.folder_, -1)} {}
    MachineLock(const MachineLock&) = delete;
    MachineLock& operator=(const MachineLock&) = delete;
    MachineLock& operator=(MachineLock&&) = delete;
    ~MachineLock();

private:
    int folder_;
    static Result<MachineLock> lock(const std::filesystem::path& path, const std::string& if_held);
    explicit MachineLock(int folder) : folder_{folder} {}
};

}  // namespace holdfast::cli
