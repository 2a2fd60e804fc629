// URLs (RFC 3986): their parts, their validation, and their redaction.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"

namespace holdfast::net {

// A view of a URL, valid as long as its text. Any text is accepted, so that an invalid URL can be redacted too.
// The parts are returned as written, because they are stored and compared between instances. libcurl would normalize them.
class Url {
public:
    explicit Url(std::string_view text);

    [[nodiscard]] bool has_scheme() const { return !prefix_.empty(); }
    [[nodiscard]] std::string_view scheme() const { return prefix_.substr(0, prefix_.rfind(':')); }
    [[nodiscard]] bool is_https() const { return scheme() == "https"; }
    [[nodiscard]] bool is_http_or_https() const { return scheme() == "http" || is_https(); }
    [[nodiscard]] std::string_view credentials() const { return credentials_; }  // "user:password@", or empty
    [[nodiscard]] std::string_view host_and_port() const { return host_and_port_; }
    [[nodiscard]] std::string_view host() const;  // an IPv6 address without its brackets
    [[nodiscard]] bool has_port() const;
    [[nodiscard]] std::uint16_t port() const;                          // the scheme's if there is no valid one
    [[nodiscard]] std::string_view target() const { return target_; }  // path, query and fragment
    [[nodiscard]] std::string_view path() const { return target_.substr(0, target_.find_first_of("?#")); }
    [[nodiscard]] std::string origin() const { return std::string{prefix_}.append(host_and_port_); }

private:
    std::string_view prefix_;  // "http://"
    std::string_view credentials_;
    std::string_view host_and_port_;
    std::string_view target_;
};

// "http" or "https", a host, and no character that has no place in a URL; else kInvalidArgument with a sentence that shows no
// credentials.
[[nodiscard]] Result<void> check_url(std::string_view text);
// The same for a program of ours: only scheme, host and port, and plain HTTP on loopback only.
[[nodiscard]] Result<void> check_server_url(std::string_view text);
// Of a URL that passes check_url(): its host, an IPv6 address without its brackets; and its port, or the scheme's.
[[nodiscard]] std::string host_of(std::string_view url);
[[nodiscard]] std::uint16_t port_of(std::string_view url);
[[nodiscard]] std::string without_trailing_slashes(std::string_view url);

// Scheme, host and port, for logs, messages and metrics: hosts give out keys that stand in the path or in the query, as well as
// passwords. "/..." stands for what is left out behind the host. Works on any text.
[[nodiscard]] std::string redact(std::string_view text);
// The same without "/...": what the secrets of a URL are meant for.
[[nodiscard]] std::string origin(std::string_view url);
// With the path, for URLs whose path has no secrets: without user, password, query and fragment.
[[nodiscard]] std::string redact_query(std::string_view text);

// Where `path`, which may have a query of its own, is found at `base`: behind the path of `base`, and with both queries.
[[nodiscard]] std::string join_url(std::string_view base, std::string_view path);

// What redact() leaves out, piece by piece, as it stands there and decoded: to be struck out of what a server says. Pieces of
// fewer than 6 characters are left out: they are no secrets, and may be parts of any word.
[[nodiscard]] std::vector<std::string> secrets_of(std::string_view url);
// `text` with "***" for each of `secrets`.
[[nodiscard]] std::string strike_out(std::string text, const std::vector<std::string>& secrets);

// %41 -> A; nothing if a % is not followed by two digits.
[[nodiscard]] std::optional<std::string> percent_decode(std::string_view text);
// The same for a value in a query, where + is a space.
[[nodiscard]] std::optional<std::string> query_decode(std::string_view text);
// Percent-encodes everything but unreserved characters.
[[nodiscard]] std::string query_encode(std::string_view text);

}  // namespace holdfast::net
