// The TLS options for connections within the cluster, from an instance's settings.
#pragma once

#include <optional>

#include "instance/config/settings.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

[[nodiscard]] inline net::HttpClientOptions client_options(const Settings& settings) {
    net::HttpClientOptions options;
    options.tls = settings.tls_files();
    return options;
}

[[nodiscard]] inline std::optional<net::TlsFiles> certificate_files(const Settings& settings) {
    if (!settings.cluster || !settings.cluster->tls()) return std::nullopt;
    return settings.tls_files();
}

}  // namespace holdfast::instance
