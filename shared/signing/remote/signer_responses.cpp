#include "shared/signing/remote/signer_responses.hpp"

#include <string>

#include "shared/base/json_tree.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/beacon/messages/response_decode.hpp"

namespace holdfast::signing {

namespace {

constexpr std::string_view kBlanks = " \t\r\n";
constexpr std::size_t kSignatureBodyMax = 4096;

std::string_view trimmed(std::string_view text) {
    const std::size_t first = text.find_first_not_of(kBlanks);
    if (first == std::string_view::npos) return {};
    return text.substr(first, text.find_last_not_of(kBlanks) - first + 1);
}

// Some signers omit the 0x prefix.
template <class Bytes>
Result<Bytes> read_digits(std::string_view text) {
    return parse_hex<Bytes>(text.starts_with("0x") ? std::string{text} : "0x" + std::string{text});
}

}  // namespace

Result<Signature> read_signature(std::string_view body) {
    const std::string_view text = trimmed(body);
    if (text.size() <= kSignatureBodyMax) {
        std::string digits{text};
        if (text.starts_with('{')) {
            const Result<Json::Value> root = beacon::parse_json_object(text);
            const auto found = root ? beacon::string_field(root.value(), "signature", kSignatureBodyMax)
                                    : Result<std::string_view>{root.error()};
            digits = found ? std::string{found.value()} : "";
        }
        Result<Signature> signature = read_digits<Signature>(digits);
        if (signature) return signature;
    }
    const std::string description = beacon::describe_error(text);
    return failure(ErrorCode::kMalformed,
                   description.empty() ? "the response is empty" : "the response is not a signature: " + description);
}

Result<std::vector<PublicKey>> read_listed_keys(std::string_view body) {
    const Result<Json::Value> list = parse_json(trimmed(body));
    if (!list || !list.value().isArray() || list.value().size() > kListedKeysMax) {
        return failure(ErrorCode::kMalformed, "the key list is malformed: " + beacon::describe_error(trimmed(body)));
    }
    std::vector<PublicKey> keys;
    keys.reserve(list.value().size());
    for (const Json::Value& one : list.value()) {
        const Result<PublicKey> key =
            one.isString() ? read_digits<PublicKey>(one.asString()) : Result<PublicKey>{failure(ErrorCode::kMalformed, "")};
        if (!key) return failure(ErrorCode::kMalformed, "the key list contains an entry that is not a BLS public key");
        keys.push_back(key.value());
    }
    return keys;
}

}  // namespace holdfast::signing
