#include "shared/net/url.hpp"

#include <arpa/inet.h>
#include <curl/curl.h>

#include <algorithm>
#include <memory>

namespace holdfast::net {

namespace {

constexpr std::string_view kNone{};
constexpr std::size_t kSecretMin = 6;

std::optional<unsigned> digit(char c) {
    if (c >= '0' && c <= '9') return static_cast<unsigned>(c - '0');
    if (c >= 'a' && c <= 'f') return static_cast<unsigned>(c - 'a') + 10;
    if (c >= 'A' && c <= 'F') return static_cast<unsigned>(c - 'A') + 10;
    return std::nullopt;
}

std::optional<std::string> decode(std::string_view text, bool plus_is_space) {
    std::string result;
    result.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '%') {
            if (text.size() - i < 3) return std::nullopt;
            const auto high = digit(text[i + 1]);
            const auto low = digit(text[i + 2]);
            if (!high || !low) return std::nullopt;
            result += static_cast<char>(*high * 16 + *low);
            i += 2;
        } else {
            result += plus_is_space && text[i] == '+' ? ' ' : text[i];
        }
    }
    return result;
}

bool names_port(std::string_view host_and_port) {
    return host_and_port.find(':') != kNone.npos && !host_and_port.ends_with(']');
}

// Nothing if it is missing or invalid. The host is left out, because libcurl reports no port beside a host that it rejects.
std::optional<std::uint16_t> port_in(std::string_view host_and_port) {
    if (!names_port(host_and_port)) return std::nullopt;
    const std::string text = "http://host" + std::string{host_and_port.substr(host_and_port.rfind(':'))};
    const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> url{curl_url(), curl_url_cleanup};
    char* digits = nullptr;
    if (!url || curl_url_set(url.get(), CURLUPART_URL, text.c_str(), 0) != CURLUE_OK ||
        curl_url_get(url.get(), CURLUPART_PORT, &digits, 0) != CURLUE_OK)
        return std::nullopt;
    const std::unique_ptr<char, decltype(&curl_free)> owner{digits, curl_free};
    return static_cast<std::uint16_t>(std::stoul(digits));
}

bool has_place_in_url(char c) { return c > ' ' && c != 0x7f && c != '"' && c != '<' && c != '>' && c != '\\'; }

// By its digits: "127.0.0.1.example" is a name.
bool is_loopback(std::string_view host) {
    const bool digits = host.find_first_not_of("0123456789.") == kNone.npos;
    in_addr address{};
    // The resolver would look up an invalid address, such as 127.999.1.1, as a name.
    const bool valid = digits && inet_aton(std::string{host}.c_str(), &address) != 0;
    return (valid && host.starts_with("127.")) || host == "::1" || host == "localhost";
}

// Text in place of the port may be the beginning of a password, if the URL was cut off before its '@'.
std::string redact_invalid(std::string_view text) {
    const Url url{text};
    const std::string_view host = url.host_and_port();
    const std::size_t colon = host.find(':');
    const bool may_be_password = url.credentials().empty() && !host.starts_with('[') && colon != kNone.npos &&
                                 host.find_first_not_of("0123456789", colon + 1) != kNone.npos;
    if (!may_be_password) return redact(text);
    const std::string shown = url.origin();
    return shown.substr(0, shown.size() - host.size() + colon) + ":...";
}

}  // namespace

Url::Url(std::string_view text) {
    constexpr std::string_view kSeparator = "://";
    // A separator in the path, the query or after a password is not the scheme's.
    if (const std::size_t at = text.find(kSeparator); at < text.find_first_of("/?#@")) {
        prefix_ = text.substr(0, at + kSeparator.size());
        text.remove_prefix(prefix_.size());
    }
    const auto end_of_authority = [text](std::size_t from) { return std::min(text.find_first_of("/?#", from), text.size()); };
    std::string_view authority = text.substr(0, end_of_authority(0));
    // A password with an unescaped '/', '?' or '#' makes the URL invalid, but must not end up in a log.
    const bool is_cut_password =
        authority.find('@') == kNone.npos && text.find('@') != kNone.npos && names_port(authority) && !port_in(authority);
    if (is_cut_password) authority = text.substr(0, end_of_authority(text.rfind('@')));
    credentials_ = authority.substr(0, authority.rfind('@') + 1);
    host_and_port_ = authority.substr(credentials_.size());
    target_ = text.substr(authority.size());
}

std::string_view Url::host() const {
    const std::string_view host = has_port() ? host_and_port_.substr(0, host_and_port_.rfind(':')) : host_and_port_;
    return host.starts_with('[') && host.ends_with(']') ? host.substr(1, host.size() - 2) : host;
}

bool Url::has_port() const { return names_port(host_and_port_); }

std::uint16_t Url::port() const {
    constexpr std::uint16_t kHttpPort = 80;
    constexpr std::uint16_t kHttpsPort = 443;
    return port_in(host_and_port_).value_or(scheme() == "http" ? kHttpPort : kHttpsPort);
}

Result<void> check_url(std::string_view text) {
    const auto no = [&](std::string_view why) {
        return failure(ErrorCode::kInvalidArgument, "'" + redact_invalid(text) + "' is not a usable URL: " + std::string{why});
    };
    if (!std::all_of(text.begin(), text.end(), has_place_in_url))
        return no("it contains a space or another character that must be escaped");
    const Url url{text};
    if (!url.is_http_or_https()) return no("it must begin with http:// or https://");
    if (url.credentials().find_first_of("/?#") != kNone.npos)
        return no("its user name or password contains a character that must be escaped");
    if (url.host_and_port().empty() || url.host_and_port().starts_with(':')) return no("it has no host");
    if (url.has_port() && !port_in(url.host_and_port())) return no("its port is not a number up to 65535");
    // libcurl judges the host at each request. Stored settings may have one that it rejects, and that must not stop a start.
    return success();
}

Result<void> check_server_url(std::string_view text) {
    HOLDFAST_TRY(check_url(text));
    const Url url{text};
    if (!url.credentials().empty() || !url.target().empty())
        return failure(ErrorCode::kInvalidArgument, "'" + redact(text) + "' must contain only a scheme, host and port");
    if (!url.is_https() && !is_loopback(url.host())) {
        return failure(ErrorCode::kInvalidArgument,
                       "'" + std::string{text} + "' uses plain HTTP, which is allowed only on loopback; use https");
    }
    return success();
}

std::string host_of(std::string_view url) { return std::string{Url{url}.host()}; }

std::uint16_t port_of(std::string_view url) { return Url{url}.port(); }

std::string without_trailing_slashes(std::string_view url) { return std::string{url.substr(0, url.find_last_not_of('/') + 1)}; }

std::string origin(std::string_view url) { return Url{url}.origin(); }

std::string redact(std::string_view text) {
    const Url url{text};
    // Redacted before, with the number of a node behind it: no URL has a blank.
    if (url.target().starts_with("/... (")) return std::string{text};
    return url.origin() + (url.target().find_first_not_of('/') == kNone.npos ? "" : "/...");
}

std::string redact_query(std::string_view text) {
    const Url url{text};
    return url.origin().append(url.path());
}

std::string join_url(std::string_view base, std::string_view path) {
    base = base.substr(0, base.find('#'));
    const auto query = std::min(base.find('?'), base.size());
    std::string url = without_trailing_slashes(base.substr(0, query)).append(path);
    if (base.size() - query <= 1) return url;
    url += path.find('?') == kNone.npos ? '?' : '&';
    return url + std::string{base.substr(query + 1)};
}

std::vector<std::string> secrets_of(std::string_view url) {
    const Url parts{url};
    std::vector<std::string> secrets;
    const auto add_pieces = [&secrets](std::string_view text, std::string_view between) {
        while (!text.empty()) {
            const auto end = std::min(text.find_first_of(between), text.size());
            const std::string piece{text.substr(0, end)};
            if (piece.size() >= kSecretMin) {
                secrets.push_back(piece);
                const std::optional<std::string> decoded = percent_decode(piece);
                if (decoded && *decoded != piece) secrets.push_back(*decoded);
            }
            text.remove_prefix(std::min(end + 1, text.size()));
        }
    };
    add_pieces(parts.credentials(), ":@");
    add_pieces(parts.target(), "/?&=#");
    return secrets;
}

std::string strike_out(std::string text, const std::vector<std::string>& secrets) {
    constexpr std::string_view kStruck = "***";
    for (const std::string& secret : secrets) {
        for (auto at = text.find(secret); at != std::string::npos; at = text.find(secret, at + kStruck.size())) {
            text.replace(at, secret.size(), kStruck);
        }
    }
    return text;
}

std::optional<std::string> percent_decode(std::string_view text) { return decode(text, false); }

// RFC 3986, section 2.3.
std::string query_encode(std::string_view text) {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string encoded;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        const bool alphanumeric = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        if (alphanumeric || c == '-' || c == '.' || c == '_' || c == '~') {
            encoded += c;
        } else {
            encoded += {'%', kDigits[byte >> 4U], kDigits[byte & 0x0fU]};
        }
    }
    return encoded;
}

std::optional<std::string> query_decode(std::string_view text) { return decode(text, true); }

}  // namespace holdfast::net
