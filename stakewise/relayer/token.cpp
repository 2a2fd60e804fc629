#include "stakewise/relayer/token.hpp"

#include <json/value.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <optional>

#include "shared/base/base64.hpp"
#include "shared/base/text.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/json_decode.hpp"

namespace holdfast::relayer {

namespace {

using Bytes = std::vector<std::uint8_t>;

constexpr std::size_t kSecretMin = 32;
constexpr std::size_t kTokenMax = 2000;
constexpr Duration kAgeMax = std::chrono::seconds{60};

std::optional<Json::Value> decode_json(std::string_view text) {
    const std::optional<Bytes> bytes = from_base64url(text);
    if (!bytes) return std::nullopt;
    Result<Json::Value> value = beacon::parse_json_object({reinterpret_cast<const char*>(bytes->data()), bytes->size()});
    if (!value) return std::nullopt;
    return std::move(value).value();
}

bool is_signed(std::string_view signed_text, std::string_view signature, const Bytes& secret) {
    std::array<std::uint8_t, 32> expected{};
    unsigned size = 0;
    HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
         reinterpret_cast<const unsigned char*>(signed_text.data()), signed_text.size(), expected.data(), &size);
    const std::optional<Bytes> given = from_base64url(signature);
    return given && given->size() == expected.size() && CRYPTO_memcmp(given->data(), expected.data(), expected.size()) == 0;
}

// Some clients write the number as a string.
std::optional<std::uint64_t> issued_at(const Json::Value& claims) {
    const Json::Value& value = claims["iat"];
    if (value.isUInt64()) return value.asUInt64();
    if (value.isDouble() && value.asDouble() >= 0 && value.asDouble() < 1e12)
        return static_cast<std::uint64_t>(value.asDouble());
    const Result<std::uint64_t> digits = parse_decimal(value.isString() ? value.asString() : "");
    if (!digits) return std::nullopt;
    return digits.value();
}

}  // namespace

Result<Bytes> parse_token_secret(std::string_view text) {
    while (!text.empty() && std::isspace(static_cast<unsigned char>(text.back())) != 0) text.remove_suffix(1);
    while (!text.empty() && std::isspace(static_cast<unsigned char>(text.front())) != 0) text.remove_prefix(1);
    if (text.starts_with("0x")) text.remove_prefix(2);
    Bytes secret(text.size() / 2);
    if (secret.size() < kSecretMin || !from_hex(text, secret.data(), secret.size()))
        return failure(ErrorCode::kInvalidArgument,
                       "expected at least 32 bytes in hexadecimal, for example from `openssl rand -hex 32`");
    return secret;
}

Result<void> check_token(std::string_view header, const Bytes& secret, WallTime now) {
    constexpr std::string_view kScheme = "bearer ";
    const Error invalid = failure(ErrorCode::kRefused, "Invalid token");
    const bool bearer = header.size() > kScheme.size() && equal_ignoring_case(header.substr(0, kScheme.size()), kScheme);
    if (!bearer) return failure(ErrorCode::kRefused, "Missing bearer token");
    const std::string_view token = header.substr(kScheme.size());
    const std::size_t first = token.find('.');
    const std::size_t second = token.rfind('.');
    if (token.size() > kTokenMax || first == std::string_view::npos || first == second) return invalid;
    const std::optional<Json::Value> jwt_header = decode_json(token.substr(0, first));
    // The token must not choose the algorithm: "none" would skip the signature.
    if (!jwt_header || (*jwt_header)["alg"] != "HS256" || !is_signed(token.substr(0, second), token.substr(second + 1), secret))
        return invalid;
    const std::optional<Json::Value> claims = decode_json(token.substr(first + 1, second - first - 1));
    const std::optional<std::uint64_t> issued = claims ? issued_at(*claims) : std::nullopt;
    if (!issued) return invalid;
    const auto seconds = static_cast<std::uint64_t>(
        std::max<std::int64_t>(0, std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count()));
    const std::uint64_t off = *issued > seconds ? *issued - seconds : seconds - *issued;
    if (off > static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::seconds>(kAgeMax).count()))
        return failure(ErrorCode::kRefused, "Stale token");
    return success();
}

}  // namespace holdfast::relayer
