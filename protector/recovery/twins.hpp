// Detects two machines that use one protector's name: a replaced machine that boots again, or a clone. Other protectors notice
// this from the addresses of incoming requests. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "shared/base/time.hpp"

namespace holdfast::protector {

class Twins {
public:
    // Records a request of `member` from `address`. Returns its other address if requests from the two alternate, which rules
    // out a machine that has only changed its address.
    std::optional<std::string> note(const std::string& member, const std::string& address, SteadyTime now);
    // Another address from which `member` has sent a request in the last few seconds.
    [[nodiscard]] std::optional<std::string> elsewhere(const std::string& member, const std::string& address,
                                                       SteadyTime now) const;

private:
    std::map<std::string, std::map<std::string, SteadyTime>> last_seen_;  // last request, by protector and address
};

}  // namespace holdfast::protector
