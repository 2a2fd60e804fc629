#include "shared/net/endpoint.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <limits>

#include "shared/base/types.hpp"

namespace holdfast::net {

bool Endpoint::is_loopback() const { return address.starts_with("127.") || address == "::1"; }

std::string Endpoint::text() const {
    const bool v6 = address.contains(':');
    return (v6 ? "[" + address + "]" : address) + ":" + std::to_string(port);
}

Result<Endpoint> parse_endpoint(std::string_view text) {
    const std::size_t colon = std::min(text.rfind(':'), text.size());
    std::string_view host = text.substr(0, colon);
    const auto port = parse_decimal(text.substr(std::min(colon + 1, text.size())));
    const bool v6 = host.size() > 2 && host.front() == '[' && host.back() == ']';
    if (v6) host = host.substr(1, host.size() - 2);
    // An IPv6 address without brackets is accepted, because it is unambiguous here.
    const bool has_colon = host.contains(':');
    const char* const letters = has_colon ? "0123456789abcdefABCDEF:." : "0123456789.";
    const std::string_view digits = v6 && has_colon ? host.substr(0, host.find('%')) : host;  // without a zone: "%eth0"
    in6_addr parsed{};                                                                        // large enough for both families
    const bool numeric = digits.find_first_not_of(letters) == std::string_view::npos &&
                         ::inet_pton(has_colon ? AF_INET6 : AF_INET, std::string{digits}.c_str(), &parsed) == 1;
    if ((!numeric && host != "localhost") || !port || port.value() > std::numeric_limits<std::uint16_t>::max()) {
        return failure(ErrorCode::kInvalidArgument,
                       "'" + std::string{text} + "' is not ADDRESS:PORT with a numeric address, such as 127.0.0.1:9000");
    }
    return Endpoint{host == "localhost" ? "127.0.0.1" : std::string{host}, static_cast<std::uint16_t>(port.value())};
}

}  // namespace holdfast::net
