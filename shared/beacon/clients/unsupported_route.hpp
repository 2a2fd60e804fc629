// Recognises the responses with which consensus clients reject a route that they do not implement. Every fallback to another
// version or method of a route, and every "update your node" advice, uses this one rule. Pure.
#pragma once

#include <string_view>

#include "shared/base/result.hpp"

namespace holdfast::beacon {

// `message` is the response's body, or the message in it. A 404 can also mean that the route exists and the object does not;
// the two cannot be told apart, so a fallback must be harmless in both cases.
[[nodiscard]] bool is_unsupported_route(int status, std::string_view message);

// The same rule for an error that was built from a response.
[[nodiscard]] bool is_unsupported_route(const Error& error);

}  // namespace holdfast::beacon
