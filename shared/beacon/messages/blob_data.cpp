#include "shared/beacon/messages/blob_data.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "shared/base/assert.hpp"
#include "shared/base/parse_limits.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/ethereum/assemble.hpp"

namespace holdfast::beacon {
namespace {

namespace schema = ethereum::schema;

constexpr std::string_view kProofsField = "kzg_proofs";
constexpr std::string_view kBlobsField = "blobs";
constexpr std::string_view kJsonSpace = " \t\r\n";

schema::View bytes_in(std::string_view text) { return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()}; }
std::string_view chars_in(schema::View bytes) { return {reinterpret_cast<const char*>(bytes.data()), bytes.size()}; }

// Removes leading white space, and then `expected` if it is next.
bool consume(std::string_view& text, char expected) {
    text.remove_prefix(std::min(text.find_first_not_of(kJsonSpace), text.size()));
    if (!text.starts_with(expected)) return false;
    text.remove_prefix(1);
    return true;
}

// The JSON array of hexadecimal strings that follows a field name in `text`. Empty if it does not fit `list`.
std::string_view array_after_name(std::string_view text, const schema::Type& list) {
    if (!consume(text, ':') || !consume(text, '[')) return {};
    const char* begin = text.data() - 1;
    const std::size_t length = 2 + 2 * list.element->fixed_size;
    for (std::uint64_t count = 0; !consume(text, ']'); ++count) {
        if (count == list.limit || (count > 0 && !consume(text, ',')) || !consume(text, '"')) return {};
        if (!text.starts_with("0x") || text.find('"') != length || text[length - 1] == '\\') return {};
        text.remove_prefix(length + 1);
    }
    return {begin, text.data()};
}

// The lists are fields of the response's `data` object, at depth 2.
bool find_json_lists(const schema::Type& type, std::string_view body, BlobData& found) {
    int depth = 0;
    for (std::size_t at = 0; at < body.size(); ++at) {
        if (body[at] == '{' || body[at] == '[') ++depth;
        if (body[at] == '}' || body[at] == ']') --depth;
        if (body[at] != '"') continue;
        const std::size_t begin = std::exchange(at, end_of_json_string(body, at)) + 1;
        const std::string_view name = body.substr(begin, at - begin);
        if (depth != 2 || at == body.size() || (name != kProofsField && name != kBlobsField)) continue;
        std::string_view& list = name == kProofsField ? found.proofs : found.blobs;
        if (!list.empty()) return false;
        list = array_after_name(body.substr(at + 1), *schema::type_of(type, name));
        if (list.empty()) return false;
        at = static_cast<std::size_t>(&list.back() - body.data());
    }
    return !found.proofs.empty() && !found.blobs.empty();
}

// `text` has passed array_after_name().
Result<std::string> json_list_to_ssz(const schema::Type& list, std::string_view text) {
    const std::size_t size = list.element->fixed_size;
    const std::size_t length = 2 + 2 * size;
    std::string bytes;
    bytes.reserve(text.size() / 2);
    for (std::size_t at = text.find('"'); at != std::string_view::npos; at = text.find('"', at + length + 2)) {
        bytes.resize(bytes.size() + size);
        HOLDFAST_TRY(from_hex(text.substr(at + 1, length), reinterpret_cast<std::uint8_t*>(&bytes[bytes.size() - size]), size));
    }
    return bytes;
}

Result<BlobData> convert_blobs(const schema::Type& type, const BlobData& data) {
    const auto convert = [&](std::string_view field, std::string_view encoded) -> Result<std::string> {
        const schema::TypePtr list = schema::type_of(type, field);
        if (!data.json) return json_text(*list, bytes_in(encoded));
        Result<std::string> bytes = json_list_to_ssz(*list, encoded);
        if (!bytes) return with_context(std::string{field}, std::move(bytes).error());
        return bytes;
    };
    const auto lists = std::make_shared<std::pair<std::string, std::string>>();
    HOLDFAST_TRY(lists->first, convert(kProofsField, data.proofs));
    HOLDFAST_TRY(lists->second, convert(kBlobsField, data.blobs));
    return BlobData{lists, !data.json, lists->first, lists->second};
}

}  // namespace

Result<schema::Object> cut_ssz_blobs(const schema::TypePtr& type, std::string_view body, BlobData& data) {
    HOLDFAST_TRY(schema::check(*type, bytes_in(body)));
    std::vector<schema::View> fields;
    for (const schema::Field& field : type->fields) fields.push_back(schema::find(*type, bytes_in(body), {field.name}).bytes);
    data.json = false;
    data.proofs = chars_in(std::exchange(fields[fields.size() - 2], {}));
    data.blobs = chars_in(std::exchange(fields.back(), {}));
    return schema::assemble_fields(type, fields);
}

std::optional<std::string> cut_json_blobs(const schema::Type& type, std::string_view body, BlobData& data) {
    BlobData found{.json = true};
    if (!find_json_lists(type, body, found)) return std::nullopt;
    std::array lists{found.proofs, found.blobs};
    std::ranges::sort(lists, {}, &std::string_view::data);
    std::string rest;
    const char* from = body.data();
    for (const std::string_view list : lists) {
        rest.append(from, list.data()).append("[]");
        from = list.data() + list.size();
    }
    data = found;
    return rest.append(from, body.data() + body.size());
}

BlobCounts count_blobs(const schema::Object& contents, const BlobData& data) {
    const auto count = [&](std::string_view field, std::string_view encoded) {
        const std::size_t size = schema::type_of(*contents.type, field)->element->fixed_size;
        if (!data.owner) return contents.find({field}).bytes.size() / size;
        if (!data.json) return encoded.size() / size;
        std::size_t strings = 0;
        for (std::size_t at = encoded.find('"'); at != std::string_view::npos; at = encoded.find('"', at + 2 * size + 4))
            ++strings;
        return strings;
    };
    return {count(kProofsField, data.proofs), count(kBlobsField, data.blobs)};
}

Result<RequestBody> encode_with_blobs(const schema::Object& contents, const BlobData& data, bool json) {
    std::string head = json ? json_text(*contents.type, contents.bytes) : std::string{chars_in(contents.bytes)};
    if (!data.owner) return RequestBody{std::move(head), {}};
    HOLDFAST_TRY(const BlobData lists, data.json == json ? Result<BlobData>{data} : convert_blobs(*contents.type, data));
    if (json) {
        constexpr std::string_view kEmptyLists = R"([],"blobs":[]})";
        HOLDFAST_ASSERT(head.ends_with(kEmptyLists));
        head.resize(head.size() - kEmptyLists.size());
        return RequestBody{std::move(head), {{lists.proofs, R"(,"blobs":)", lists.blobs, "}"}, lists.owner}};
    }
    // All fields have a variable size, so the encoding begins with their offsets. Only that of the blobs moves.
    ethereum::ssz::Bytes offset;
    ethereum::ssz::append_uint(head.size() + lists.proofs.size(), ethereum::ssz::kOffsetSize, offset);
    head.replace((contents.type->fields.size() - 1) * offset.size(), offset.size(), chars_in(offset));
    return RequestBody{std::move(head), {{lists.proofs, lists.blobs}, lists.owner}};
}

}  // namespace holdfast::beacon
