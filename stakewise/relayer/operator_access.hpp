// Decides who may make the operator's calls, which move the vault's stake. Pure.
//
// A request's source address proves nothing: through a reverse proxy every request comes from the loopback, and a default nginx
// adds no header that shows it. So without a token these calls are served only on a listener of their own.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/net/http.hpp"

namespace holdfast::relayer {

enum class Listener {
    kSidecars,  // --listen
    kOperator,  // --operator-listen
};

struct OperatorAccess {
    std::vector<std::uint8_t> secret;  // empty: no token
    bool remote{false};                // --no-operator-token: other machines may use the operator's listener
};

// Returns the response that refuses an operator call, or nullopt if it is allowed.
[[nodiscard]] std::optional<net::HttpResponse> refuse_operator(const OperatorAccess& access, Listener listener,
                                                               const net::Headers& headers, WallTime now);

}  // namespace holdfast::relayer
