#include "shared/signing/builder_settings.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/ip/address_v6.hpp>
#include <cstddef>
#include <utility>

#include "shared/base/text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::signing {

namespace {

constexpr std::size_t kUrlBytesMax = 2048;  // MAX_BUILDER_URL_SIZE

std::string hex_of(unsigned group) {
    constexpr std::string_view kDigits = "0123456789abcdef";
    std::string text;
    for (unsigned shift = 16; shift > 0; shift -= 4) {
        const unsigned digit = group >> (shift - 4) & 15U;
        if (digit != 0 || !text.empty() || shift == 4) text += kDigits[digit];
    }
    return text;
}

// RFC 5952, except that an embedded IPv4 address is also hexadecimal (as in the URL standard's serializer). The first of the
// longest runs of zeros is omitted.
std::string shortest(const std::array<unsigned, 8>& groups) {
    std::size_t best = 0;
    std::size_t length = 1;  // a single zero stays
    for (std::size_t from = 0; from < groups.size(); ++from) {
        std::size_t to = from;
        while (to < groups.size() && groups[to] == 0) ++to;
        if (to - from > length) {
            best = from;
            length = to - from;
        }
    }
    std::string text;
    for (std::size_t i = 0; i < groups.size(); ++i) {
        if (length > 1 && i == best) {
            text += i == 0 ? "::" : ":";
            i += length - 1;
            continue;
        }
        text += hex_of(groups[i]);
        if (i + 1 < groups.size()) text += ':';
    }
    return text;
}

std::string default_auth_data(std::string_view url) {
    const net::Url parts{url};
    if (!parts.host_and_port().starts_with('[')) return lower(parts.host());
    boost::system::error_code no;
    const auto address = boost::asio::ip::make_address_v6(std::string{parts.host()}, no);
    if (no) return {};
    const auto bytes = address.to_bytes();
    std::array<unsigned, 8> groups{};
    for (std::size_t i = 0; i < groups.size(); ++i) groups[i] = unsigned{bytes[2 * i]} << 8U | bytes[2 * i + 1];
    return "[" + shortest(groups) + "]";
}

}  // namespace

void BuilderSettings::fill_up(const BuilderSettings& weaker) {
    if (!enabled) enabled = weaker.enabled;
    if (!min_bid) min_bid = weaker.min_bid;
    if (!boost_factor) boost_factor = weaker.boost_factor;
    if (!max_execution_payment) max_execution_payment = weaker.max_execution_payment;
    if (!builders) builders = weaker.builders;
}

Result<ExternalBuilder> builder_at(std::string_view url) {
    HOLDFAST_TRY(net::check_url(url));
    const std::string auth_data = default_auth_data(url);
    if (auth_data.empty() || url.size() > kUrlBytesMax) {
        return failure(ErrorCode::kInvalidArgument, "'" + net::redact(url) + "' has no host, or is longer than 2048 bytes");
    }
    return ExternalBuilder{std::string{url}, {auth_data.begin(), auth_data.end()}};
}

Result<std::vector<ExternalBuilder>> parse_builder_urls(const std::vector<std::string>& urls) {
    std::vector<ExternalBuilder> builders;
    if (urls.size() > kBuildersMax) return failure(ErrorCode::kInvalidArgument, "at most 64 builders are allowed");
    if (std::ranges::count(urls, "none") > 0) {
        if (urls.size() > 1) return failure(ErrorCode::kInvalidArgument, "give either URLs or none");
        return builders;
    }
    for (const std::string& url : urls) {
        HOLDFAST_TRY(ExternalBuilder builder, builder_at(url));
        if (std::ranges::count(builders, builder) == 0) builders.push_back(std::move(builder));
    }
    return builders;
}

}  // namespace holdfast::signing
