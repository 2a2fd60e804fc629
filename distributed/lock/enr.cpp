#include "distributed/lock/enr.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "shared/base/base64.hpp"
#include "shared/ethereum/keccak.hpp"

namespace holdfast::distributed {
namespace {

using Octets = std::vector<std::uint8_t>;
using View = std::span<const std::uint8_t>;

constexpr std::string_view kScheme = "enr:";
constexpr std::size_t kRecordBytesMax = 300;
constexpr std::uint8_t kListPrefix = 0xc0;
constexpr std::uint8_t kStringPrefix = 0x80;
constexpr std::size_t kShortMax = 55;

Error record_error(const std::string& why) { return failure(ErrorCode::kMalformed, "not a node record: " + why); }

// The subset of RLP (Ethereum yellow paper, appendix B) that ENRs need. A prefix encodes an item's type and length.
void append_head(std::uint8_t prefix, std::size_t size, Octets& to) {
    if (size <= kShortMax) {
        to.push_back(static_cast<std::uint8_t>(prefix + size));
        return;
    }
    Octets length;
    for (; size > 0; size >>= 8U) length.insert(length.begin(), static_cast<std::uint8_t>(size));
    to.push_back(static_cast<std::uint8_t>(prefix + kShortMax + length.size()));
    to.insert(to.end(), length.begin(), length.end());
}

void append_string(View text, Octets& to) {
    if (text.size() != 1 || text[0] >= kStringPrefix) append_head(kStringPrefix, text.size(), to);
    to.insert(to.end(), text.begin(), text.end());
}

struct Item {
    View encoded;  // including the prefix
    View value;
};

// Removes the first item from `rest` and returns it.
std::optional<Item> take_item(View& rest) {
    if (rest.empty()) return std::nullopt;
    const std::uint8_t first = rest[0];
    std::size_t head = first < kStringPrefix ? 0 : 1;
    std::size_t size = 1;
    if (first >= kStringPrefix) {
        size = static_cast<std::size_t>(first) - (first >= kListPrefix ? kListPrefix : kStringPrefix);
        if (size > kShortMax) {
            const std::size_t length = size - kShortMax;
            if (length > 2 || rest.size() < 1 + length) return std::nullopt;  // no record is longer
            size = 0;
            for (std::size_t i = 0; i < length; ++i) size = size << 8U | rest[1 + i];
            head += length;
        }
    }
    if (rest.size() < head + size) return std::nullopt;
    const Item item{rest.first(head + size), rest.subspan(head, size)};
    rest = rest.subspan(head + size);
    return item;
}

// The digest that a record's signature covers: the RLP list without the signature.
Root signed_digest(View items) {
    Octets list;
    append_head(kListPrefix, items.size(), list);
    list.insert(list.end(), items.begin(), items.end());
    return ethereum::keccak256(list);
}

// Looks up `name` in the key-value pairs of `items`, which start after the sequence number.
std::optional<View> find_value(View items, std::string_view name) {
    if (!take_item(items)) return std::nullopt;
    while (true) {
        const auto key = take_item(items);
        const auto value = take_item(items);
        if (!key || !value) return std::nullopt;
        if (std::ranges::equal(key->value, octets_of(name))) return value->value;
    }
}

}  // namespace

Result<ethereum::Secp256k1PublicKey> key_of_record(std::string_view record) {
    if (!record.starts_with(kScheme)) return record_error("it does not start with enr:");
    const std::string_view encoded = record.substr(kScheme.size());
    const std::optional<Octets> decoded = encoded.size() <= 2 * kRecordBytesMax ? from_base64url(encoded) : std::nullopt;
    if (!decoded) return record_error("invalid base64");
    const Octets& octets = *decoded;
    View rest = octets;
    const auto list = take_item(rest);
    if (!list || !rest.empty() || octets[0] < kListPrefix) return record_error("it is not an RLP list");
    View items = list->value;
    const auto signature = take_item(items);
    const auto id = find_value(items, "id");
    const auto secp256k1 = find_value(items, "secp256k1");
    if (!signature || signature->value.size() != 64) return record_error("it has no signature");
    if (!id || !std::ranges::equal(*id, octets_of("v4")) || !secp256k1) return record_error("it has no v4 key");
    HOLDFAST_TRY(const auto key, ethereum::parse_secp256k1_key(*secp256k1));
    if (!ethereum::secp256k1_verify(key, signed_digest(items), signature->value.first<64>()))
        return failure(ErrorCode::kRefused, "the node record has an invalid signature");
    return key;
}

std::string make_record(std::span<const std::uint8_t, 32> secret) {
    Octets items;
    append_string({}, items);  // sequence 0
    append_string(octets_of("id"), items);
    append_string(octets_of("v4"), items);
    append_string(octets_of("secp256k1"), items);
    append_string(ethereum::compress(ethereum::secp256k1_public_key(secret)), items);
    const auto signature = ethereum::secp256k1_sign(secret, signed_digest(items));
    Octets all;
    append_string(View{signature.bytes}.first(64), all);
    all.insert(all.end(), items.begin(), items.end());
    Octets record;
    append_head(kListPrefix, all.size(), record);
    record.insert(record.end(), all.begin(), all.end());
    return std::string{kScheme} + to_base64url(record);
}

}  // namespace holdfast::distributed
