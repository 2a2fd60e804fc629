// Objects whose type is data (shared/ethereum/schema.hpp), in the JSON of the Beacon API: numbers as decimal strings, bytes and
// bits as 0x and hex digits. For nodes that don't speak SSZ. Nothing here throws.
#pragma once

#include <json/value.h>

#include <string>

#include "shared/base/json_writer.hpp"
#include "shared/base/result.hpp"
#include "shared/ethereum/schema.hpp"
#include "shared/ethereum/ssz.hpp"

namespace holdfast::beacon {

// The encoding of what `value` says; schema::check() accepts it. Members that the type doesn't have are ignored. kMalformed
// with what is wrong, and where. `capacity` bytes are reserved in advance.
[[nodiscard]] Result<ethereum::ssz::Bytes> encode_json(const ethereum::schema::Type& type, const Json::Value& value,
                                                       std::size_t capacity = 0);
// Of bytes that schema::check() has accepted.
[[nodiscard]] Json::Value decode_to_json(const ethereum::schema::Type& type, ethereum::schema::View bytes);
// The same as the next value of `json`; as the next members, if it is a container; as a text.
void write_json(const ethereum::schema::Type& type, ethereum::schema::View bytes, JsonWriter& json);
void write_members(const ethereum::schema::Type& type, ethereum::schema::View bytes, JsonWriter& json);
[[nodiscard]] std::string json_text(const ethereum::schema::Type& type, ethereum::schema::View bytes);

}  // namespace holdfast::beacon
