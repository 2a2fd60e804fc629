// Gives a request the form in which a server receives it.
#pragma once

#include "shared/net/http.hpp"

namespace holdfast::net {

// Copies the shared body and the tail into `body`.
inline void flatten(HttpRequest& request) {
    if (request.shared_body) request.body = *request.shared_body;
    for (const std::string_view part : request.tail.parts) request.body += part;
    request.shared_body.reset();
    request.tail = {};
}

}  // namespace holdfast::net
