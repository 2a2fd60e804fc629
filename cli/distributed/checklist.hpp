// Prints the results of `holdfast distributed check` and `test`, one line each, and counts them.
#pragma once

#include <cstddef>

#include "cli/screen.hpp"
#include "distributed/lock/lock_check.hpp"

namespace holdfast::cli {

class Checklist {
public:
    // Always returns true, so that a Report continues with the next check.
    bool add(const distributed::Finding& finding);
    // Prints how many signatures could not be verified, if any.
    void print_unverified() const;

    [[nodiscard]] std::size_t total() const { return total_; }
    [[nodiscard]] std::size_t failed() const { return failed_; }

private:
    Terminal terminal_ = find_terminal();
    std::size_t total_{0};
    std::size_t failed_{0};
    std::size_t unverified_{0};
};

}  // namespace holdfast::cli
