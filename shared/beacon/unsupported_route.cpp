#include "shared/beacon/unsupported_route.hpp"

#include <charconv>

namespace holdfast::beacon {

bool is_unsupported_route(int status, std::string_view message) {
    switch (status) {
        case 404:  // unknown path: all clients
        case 405:  // known path, other method: Prysm, Grandine
        case 410:  // removed route: Nimbus
        case 501:  // route without an implementation: Nimbus, Grandine
            return true;
        // Lighthouse tries every route, and reports the version mismatch of another route in preference to "not found".
        case 400: return message.find("Unsupported endpoint version") != std::string_view::npos;
        default: return false;
    }
}

bool is_unsupported_route(const Error& error) {
    // The first status is the node's own. Its message may quote another, such as a relay's.
    const std::size_t at = error.message.find(kStatusPrefix);
    if (at == std::string::npos) return false;
    const std::string_view rest = std::string_view{error.message}.substr(at + kStatusPrefix.size());
    int status = 0;
    const std::from_chars_result read = std::from_chars(rest.data(), rest.data() + rest.size(), status);
    return read.ec == std::errc{} && is_unsupported_route(status, rest);
}

}  // namespace holdfast::beacon
