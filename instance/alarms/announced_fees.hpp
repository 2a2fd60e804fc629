// What an instance tells the other one through key sync, so that only one of them notifies a change of fee recipients.
#pragma once

#include <cstdint>
#include <string>

namespace holdfast::instance {

struct AnnouncedFees {
    std::string digest{};     // of the fee recipients that need no further notification
    std::uint64_t number{0};  // rises with each notification of either instance
};

}  // namespace holdfast::instance
