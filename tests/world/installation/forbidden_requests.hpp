// Requests for approval that no quorum of protectors may grant, as a faulty client with an instance's certificate would send.
#pragma once

#include "shared/protection/wire.hpp"
#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

struct ForbiddenRequest {
    std::string what;
    std::string path;
    std::string body;
    std::vector<std::uint64_t> keys;
};

// `number` selects the kind. Requests for blocks are made only `with_blocks`.
[[nodiscard]] ForbiddenRequest forbidden_request(const Installation& installation, const protection::RequestHead& head,
                                                 std::uint64_t number, bool with_blocks);

}  // namespace holdfast::world
