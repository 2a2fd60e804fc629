// Access control on top of TLS: basic authentication and, for plain HTTP, a check of the Host header.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::signer {

class Access {
public:
    // `users_file` has one NAME:PASSWORD line per client; an empty path disables authentication. `hosts` are the host names
    // that the plain listener accepts besides `localhost` and IP addresses. The restriction prevents DNS rebinding.
    Access(std::string users_file, bool tls, std::vector<std::string> hosts)
        : users_file_{std::move(users_file)}, tls_{tls}, hosts_{std::move(hosts)} {}

    // Reads or reloads the file. On failure the previous users remain: kIo, kNotFound, or kInvalidArgument if other users can
    // access the file or a line is malformed.
    Result<void> read_users();

    // The error response for a request that is not allowed; nullopt if it is allowed.
    [[nodiscard]] std::optional<net::HttpResponse> refuse(const net::ServerRequest& request) const;

private:
    std::string users_file_;
    bool tls_;
    std::vector<std::string> hosts_;
    std::vector<Root> users_;  // SHA-256 digests of the base64-encoded credentials

    [[nodiscard]] bool knows(std::string_view credentials) const;
    [[nodiscard]] bool is_host(std::string_view host) const;
};

}  // namespace holdfast::signer
