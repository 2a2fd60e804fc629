// How to reach a beacon node without the Beacon API client.
#pragma once

#include <string>

#include "shared/net/http_client.hpp"

namespace holdfast::instance {

struct NodeEndpoint {
    net::HttpClient* http;  // never null
    std::string url;
    net::Headers headers;  // values may be secrets
};

}  // namespace holdfast::instance
