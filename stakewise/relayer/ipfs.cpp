#include "stakewise/relayer/ipfs.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::relayer {

namespace {

using Bytes = std::vector<std::uint8_t>;

constexpr std::uint8_t kRaw = 0x55;
constexpr std::uint8_t kDagPb = 0x70;
constexpr std::size_t kCidSizeMax = 100;

struct ParsedCid {
    std::uint8_t codec{kDagPb};
    Root digest;
};

// Decodes the text as one big integer.
std::optional<Bytes> from_base58(std::string_view text) {
    constexpr std::string_view kDigits = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    Bytes little;
    for (const char digit : text) {
        const std::size_t value = kDigits.find(digit);
        if (value == std::string_view::npos) return std::nullopt;
        auto carry = static_cast<std::uint32_t>(value);
        for (std::uint8_t& byte : little) {
            carry += std::uint32_t{byte} * 58;
            byte = static_cast<std::uint8_t>(carry);
            carry >>= 8U;
        }
        if (carry > 0) little.push_back(static_cast<std::uint8_t>(carry));
    }
    std::ranges::reverse(little);
    return little;
}

std::optional<Bytes> from_base32(std::string_view text) {
    constexpr std::string_view kDigits = "abcdefghijklmnopqrstuvwxyz234567";
    Bytes bytes;
    std::uint32_t held = 0;
    unsigned bits = 0;
    for (const char digit : text) {
        const std::size_t value = kDigits.find(digit);
        if (value == std::string_view::npos) return std::nullopt;
        held = (held << 5U | static_cast<std::uint32_t>(value)) & 0xffffU;
        bits += 5;
        if (bits < 8) continue;
        bits -= 8;
        bytes.push_back(static_cast<std::uint8_t>(held >> bits));
    }
    return bytes;
}

// A version 0 CID is a multihash: the hash type (0x12), length (0x20) and digest. Version 1 prefixes a version and a codec.
Result<ParsedCid> parse_cid(std::string_view cid) {
    const Error unknown = failure(ErrorCode::kInvalidArgument,
                                  "'" + std::string{cid.substr(0, kCidSizeMax)} + "' is not a supported CID: Qm... or baf...");
    if (cid.size() > kCidSizeMax) return unknown;
    std::optional<Bytes> bytes;
    if (cid.starts_with("Qm")) bytes = from_base58(cid);
    if (cid.starts_with('b')) bytes = from_base32(cid.substr(1));
    if (!bytes) return unknown;
    ParsedCid name;
    if (cid.starts_with('b')) {
        if (bytes->size() < 2 || (*bytes)[0] != 1) return unknown;
        name.codec = (*bytes)[1];
        bytes->erase(bytes->begin(), bytes->begin() + 2);
    }
    const bool sha256 = bytes->size() == 2 + Root::size() && (*bytes)[0] == 0x12 && (*bytes)[1] == 0x20;
    if (!sha256 || (name.codec != kRaw && name.codec != kDagPb)) return unknown;
    std::copy(bytes->begin() + 2, bytes->end(), name.digest.bytes.begin());
    return name;
}

// Iterates over the fields of a Protocol Buffers message.
class Fields {
public:
    explicit Fields(std::string_view message) : rest_{message} {}

    std::uint64_t number{0};   // the field number
    std::uint64_t value{0};    // for a varint field
    std::string_view content;  // for a length-delimited field

    // Returns false at the end, or on malformed input, in which case good() is false too.
    bool next() {
        if (rest_.empty() || !good_) return false;
        const std::uint64_t key = varint();
        number = key >> 3U;
        value = varint();
        content = {};
        if ((key & 7U) == 2) {
            good_ = good_ && value <= rest_.size();
            if (!good_) return false;
            content = rest_.substr(0, value);
            rest_.remove_prefix(value);
        } else if ((key & 7U) != 0) {
            good_ = false;
        }
        return good_;
    }
    [[nodiscard]] bool good() const { return good_; }

private:
    std::string_view rest_;
    bool good_{true};

    std::uint64_t varint() {
        std::uint64_t result = 0;
        for (unsigned shift = 0; shift < 64; shift += 7) {
            if (rest_.empty()) break;
            const auto byte = static_cast<std::uint8_t>(rest_.front());
            rest_.remove_prefix(1);
            result |= std::uint64_t{byte & 0x7fU} << shift;
            if (byte < 0x80) return result;
        }
        good_ = false;
        return 0;
    }
};

// Decodes a dag-pb node: field 1 is its UnixFS entry, and field 2 a link to another block. In the entry, field 1 is the type
// and field 2 the content.
Result<std::string> file_in(std::string_view block) {
    constexpr std::uint64_t kRawType = 0;
    constexpr std::uint64_t kFileType = 2;
    std::string_view entry;
    Fields node{block};
    while (node.next()) {
        if (node.number == 2)
            return failure(ErrorCode::kMalformed, "the CID refers to a folder, or to a file larger than one block");
        if (node.number == 1) entry = node.content;
    }
    std::uint64_t type = kRawType + 1;
    std::string content;
    Fields fields{entry};
    while (fields.next()) {
        if (fields.number == 1) type = fields.value;
        if (fields.number == 2) content = std::string{fields.content};
    }
    if (!node.good() || !fields.good() || (type != kRawType && type != kFileType))
        return failure(ErrorCode::kMalformed, "the CID does not refer to a file");
    return content;
}

}  // namespace

Result<std::string> open_ipfs_block(std::string_view cid, std::string_view block) {
    HOLDFAST_TRY(const ParsedCid name, parse_cid(cid));
    const Root digest = ethereum::sha256(octets_of(block));
    if (digest != name.digest) return failure(ErrorCode::kRefused, "the content does not match the CID " + std::string{cid});
    if (name.codec == kRaw) return std::string{block};
    return file_in(block);
}

}  // namespace holdfast::relayer
