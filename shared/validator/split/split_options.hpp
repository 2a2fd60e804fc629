// The options of SplitWatch.
#pragma once

#include <string>

namespace holdfast::validator {

struct SplitOptions {
    bool may_hold{true};             // otherwise the instance only reports its head, and the other one's hold
    std::string ignored_instance{};  // one that does not make the installation a pair
};

}  // namespace holdfast::validator
