#include "shared/signing/keymanager/shared_sources.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "shared/base/json_tree.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::keymanager {

namespace {

// In the order of their enumerations.
using SourceWords = std::array<std::string_view, 3>;
constexpr SourceWords kSourceStates{"followed", "too_large", "withdrawn"};
constexpr SourceWords kSourceRoles{"original", "copy", "dropped_copy"};

template <class Enum>
Result<Enum> read_source_word(const Json::Value& object, const char* name, const SourceWords& words) {
    const auto* word = std::ranges::find(words, text_in(object, name));
    if (word == words.end()) return failure(ErrorCode::kMalformed, std::string{name} + ": unknown value");
    return static_cast<Enum>(word - words.begin());
}

}  // namespace

SourceVersion make_source_version(std::string text, WallTime date) {
    const Root digest = ethereum::sha256(octets_of(text));
    return {std::make_shared<const std::string>(std::move(text)), digest, date};
}

bool fits_key_sync(const std::string& text) {
    constexpr std::size_t kEscapedBytesMax = 4U << 20U;
    constexpr std::size_t kLongEscapeSize = 6;
    if (text.size() > kEscapedBytesMax) return false;
    std::size_t bytes = 0;
    for (const char one : text) {
        if (one == '"' || one == '\\' || one == '\n') {
            bytes += 2;
        } else {
            bytes += static_cast<unsigned char>(one) < ' ' ? kLongEscapeSize : 1;
        }
    }
    return bytes <= kEscapedBytesMax;
}

OwnSource classify_source(const OwnSource* before, const SourceVersion& version, const SourceRow* other) {
    using enum OwnSource::Role;
    if (!version.is_setup_copy || (before != nullptr && before->digest != version.digest)) return {kOriginal, version.digest};
    const OwnSource::Role role = before == nullptr ? kCopy : before->role;
    if (role != kCopy || other == nullptr || other->state != SourceRow::State::kFollowed) return {role, version.digest};
    if (other->digest == version.digest) return {kDroppedCopy, version.digest};
    // A copy that differs is either outdated or edited.
    const bool is_outdated = !version.edited_after_setup && other->stamp.number >= stamp_number_after({}, version.date);
    return {is_outdated ? kDroppedCopy : kOriginal, version.digest};
}

void write_row(JsonWriter& text, const SourceRow& row) {
    text.member("option", row.option);
    text.decimal("number", row.stamp.number);
    text.member("by", row.stamp.by);
    text.member("state", kSourceStates.at(static_cast<std::size_t>(row.state)));
    text.member("digest", row.digest);
    text.member("text", *row.text);
}

Result<SourceRow> read_source_row(const Json::Value& object) {
    if (!object.isObject()) return failure(ErrorCode::kMalformed, "expected an object for each source");
    SourceRow row;
    HOLDFAST_TRY(row.option, required_text(object, "option"));
    HOLDFAST_TRY(row.stamp.number, required_number(object, "number"));
    HOLDFAST_TRY(row.stamp.by, required_text(object, "by"));
    HOLDFAST_TRY(row.state, read_source_word<SourceRow::State>(object, "state", kSourceStates));
    HOLDFAST_TRY(row.digest, parse_hex<Root>(text_in(object, "digest")));
    HOLDFAST_TRY(std::string text, required_text(object, "text"));
    row.text = std::make_shared<const std::string>(std::move(text));
    return row;
}

void write_own_source(JsonWriter& text, const OwnSource& source) {
    text.member("role", kSourceRoles.at(static_cast<std::size_t>(source.role)));
    text.member("digest", source.digest);
}

Result<OwnSource> read_own_source(const Json::Value& object) {
    OwnSource source;
    HOLDFAST_TRY(source.role, read_source_word<OwnSource::Role>(object, "role", kSourceRoles));
    HOLDFAST_TRY(source.digest, parse_hex<Root>(text_in(object, "digest")));
    return source;
}

}  // namespace holdfast::keymanager
