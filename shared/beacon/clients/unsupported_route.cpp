#include "shared/beacon/clients/unsupported_route.hpp"

namespace holdfast::beacon {

bool is_unsupported_route(int status, std::string_view message) {
    switch (status) {
        case 404:  // unknown path: all clients
        case 405:  // known path, other method: Prysm, Grandine
        case 410:  // removed route: Nimbus
        case 501:  // route without an implementation: Nimbus, Grandine
            return true;
        // Lighthouse tries every route, and reports the version mismatch of another route in preference to "not found".
        case 400: return message.contains("Unsupported endpoint version");
        default: return false;
    }
}

bool is_unsupported_route(const Error& error) { return is_unsupported_route(error.http_status, error.message); }

}  // namespace holdfast::beacon
