#include "shared/net/url.hpp"

#include <arpa/inet.h>

#include <algorithm>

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

bool port_is_number(std::string_view host) {
    const auto colon = host.rfind(':');
    if (host.empty() || colon == kNone.npos || host.back() == ']') return true;
    const std::string_view port = host.substr(colon + 1);
    if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != kNone.npos) return false;
    return std::stoul(std::string{port}) <= 65535;
}

struct Parts {
    std::string_view scheme;  // "http://"
    std::string_view user;    // "user:password@"
    std::string_view host;    // with port
    std::string_view rest;    // path, query, fragment
};

Parts split(std::string_view url) {
    Parts parts;
    const auto scheme = url.find("://");
    if (scheme != kNone.npos) {
        parts.scheme = url.substr(0, scheme + 3);
        url.remove_prefix(scheme + 3);
    }
    auto end = std::min(url.find_first_of("/?#"), url.size());
    // A password with one of these signs, not escaped: no valid URL, but it must not end up in a log.
    const bool has_user = url.substr(0, end).find('@') != kNone.npos;
    if (!has_user && !port_is_number(url.substr(0, end)) && url.rfind('@') != kNone.npos) {
        end = std::min(url.find_first_of("/?#", url.rfind('@')), url.size());
    }
    parts.rest = url.substr(end);
    parts.host = url.substr(0, end);
    const auto at = parts.host.rfind('@');
    if (at != kNone.npos) {
        parts.user = parts.host.substr(0, at + 1);
        parts.host.remove_prefix(at + 1);
    }
    return parts;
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

// Where the port begins, with its colon; the end if there is none.
std::size_t port_place(std::string_view host) {
    const auto colon = host.rfind(':');
    return colon == kNone.npos || host.back() == ']' ? host.size() : colon;
}

// Text in place of the port may be the beginning of a password, if the URL was cut off before its '@'.
std::string redact_invalid(std::string_view url) {
    const Parts parts = split(url);
    const std::size_t colon = parts.host.find(':');
    const bool may_be_password = parts.user.empty() && !parts.host.starts_with('[') && colon != kNone.npos &&
                                 parts.host.find_first_not_of("0123456789", colon + 1) != kNone.npos;
    return may_be_password ? std::string{parts.scheme}.append(parts.host.substr(0, colon)).append(":...") : redact(url);
}

}  // namespace

Result<void> check_url(std::string_view url) {
    const auto no = [&](std::string_view why) {
        return failure(ErrorCode::kInvalidArgument, "'" + redact_invalid(url) + "' is not a usable URL: " + std::string{why});
    };
    if (!std::all_of(url.begin(), url.end(), has_place_in_url))
        return no("it contains a space or another character that must be escaped");
    const Parts parts = split(url);
    if (parts.scheme != "http://" && parts.scheme != "https://") return no("it must begin with http:// or https://");
    if (parts.user.find_first_of("/?#") != kNone.npos)
        return no("its user name or password contains a character that must be escaped");
    if (parts.host.empty() || parts.host.front() == ':') return no("it has no host");
    if (!port_is_number(parts.host)) return no("its port is not a number up to 65535");
    return success();
}

Result<void> check_server_url(std::string_view url) {
    HOLDFAST_TRY(check_url(url));
    const Parts parts = split(url);
    if (!parts.user.empty() || !parts.rest.empty())
        return failure(ErrorCode::kInvalidArgument, "'" + redact(url) + "' must contain only a scheme, host and port");
    if (parts.scheme == "http://" && !is_loopback(host_of(url))) {
        return failure(ErrorCode::kInvalidArgument,
                       "'" + std::string{url} + "' uses plain HTTP, which is allowed only on loopback; use https");
    }
    return success();
}

std::string host_of(std::string_view url) {
    const std::string_view host = split(url).host;
    std::string_view bare = host.substr(0, port_place(host));
    if (bare.starts_with('[') && bare.ends_with(']')) bare = bare.substr(1, bare.size() - 2);
    return std::string{bare};
}

std::uint16_t port_of(std::string_view url) {
    const Parts parts = split(url);
    const std::string port{parts.host.substr(std::min(port_place(parts.host) + 1, parts.host.size()))};
    if (port.empty()) return parts.scheme == "http://" ? 80 : 443;
    return static_cast<std::uint16_t>(std::stoul(port));
}

std::string origin(std::string_view url) {
    const Parts parts = split(url);
    return std::string{parts.scheme} + std::string{parts.host};
}

std::string redact(std::string_view url) {
    const std::string_view rest = split(url).rest;
    // Redacted before, with the number of a node behind it: no URL has a blank.
    if (rest.starts_with("/... (")) return std::string{url};
    return origin(url) + (rest.find_first_not_of('/') == kNone.npos ? "" : "/...");
}

std::string redact_query(std::string_view url) {
    const Parts parts = split(url);
    std::string result{parts.scheme};
    result += parts.host;
    result += parts.rest.substr(0, parts.rest.find_first_of("?#"));
    return result;
}

std::string join_url(std::string_view base, std::string_view path) {
    base = base.substr(0, base.find('#'));
    const auto query = std::min(base.find('?'), base.size());
    std::string_view before = base.substr(0, query);
    while (before.ends_with('/')) before.remove_suffix(1);
    std::string url = std::string{before} + std::string{path};
    if (base.size() - query <= 1) return url;
    url += path.find('?') == kNone.npos ? '?' : '&';
    return url + std::string{base.substr(query + 1)};
}

std::vector<std::string> secrets_of(std::string_view url) {
    const Parts parts = split(url);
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
    add_pieces(parts.user, ":@");
    add_pieces(parts.rest, "/?&=#");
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
