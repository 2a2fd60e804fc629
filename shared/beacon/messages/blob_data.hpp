// A block's blobs and KZG proofs stay in the response that carried them, and are published from there. They are the last two
// fields of every "contents" type, are not signed, and make up nearly all of its size. Pure.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "shared/base/result.hpp"
#include "shared/ethereum/schema.hpp"
#include "shared/net/http.hpp"

namespace holdfast::beacon {

// The encodings of the two lists. JSON digits are validated only by a conversion to SSZ.
struct BlobData {
    std::shared_ptr<const void> owner{};  // keeps the views valid; null if the object holds its lists itself
    bool json{false};
    std::string_view proofs{};
    std::string_view blobs{};
};

// Validates SSZ contents, and returns them with empty lists. Sets the views of `data`, which point into `body`.
[[nodiscard]] Result<ethereum::schema::Object> cut_ssz_blobs(const ethereum::schema::TypePtr& type, std::string_view body,
                                                             BlobData& data);
// The same for a JSON response, which is not parsed. Nothing if it lacks the two lists, or their elements have a wrong size.
[[nodiscard]] std::optional<std::string> cut_json_blobs(const ethereum::schema::Type& type, std::string_view body,
                                                        BlobData& data);

struct BlobCounts {
    std::size_t proofs{0};
    std::size_t blobs{0};
};
// The lengths of the two lists, whether `data` or `contents` holds them.
[[nodiscard]] BlobCounts count_blobs(const ethereum::schema::Object& contents, const BlobData& data);

struct RequestBody {
    std::string head;
    net::BodyTail tail;
};
// Encodes `contents` with `data` as its lists. They are copied only if they are in the other encoding.
[[nodiscard]] Result<RequestBody> encode_with_blobs(const ethereum::schema::Object& contents, const BlobData& data, bool json);

}  // namespace holdfast::beacon
