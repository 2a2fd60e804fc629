// Reads reference values produced by other programs from $HOLDFAST_SHARED/stakewise-samples.
#pragma once

#include <gtest/gtest.h>
#include <json/reader.h>
#include <json/value.h>
#include <json/writer.h>

#include <array>
#include <cstdlib>
#include <fstream>
#include <string>
#include <vector>

#include "shared/base/types.hpp"

namespace holdfast::stakewise {

// Returns null if the samples are not available; the test should then be skipped.
inline Json::Value read_sample(const std::string& name) {
    const char* shared = std::getenv("HOLDFAST_SHARED");  // NOLINT(concurrency-mt-unsafe)
    if (shared == nullptr) return {};
    std::ifstream file{std::string{shared} + "/stakewise-samples/" + name};
    Json::Value value;
    std::string errors;
    if (file && !Json::parseFromStream(Json::CharReaderBuilder{}, file, &value, &errors)) ADD_FAILURE() << errors;
    return value;
}

template <class Bytes>
Bytes bytes_of(const Json::Value& text) {
    const auto bytes = parse_hex<Bytes>(text.asString());
    EXPECT_TRUE(bytes.has_value()) << text;
    return bytes ? bytes.value() : Bytes{};
}

inline std::vector<std::uint8_t> any_bytes_of(const Json::Value& text) {
    std::string digits = text.asString();
    if (digits.starts_with("0x")) digits.erase(0, 2);
    std::vector<std::uint8_t> bytes(digits.size() / 2);
    EXPECT_TRUE(from_hex(digits, bytes.data(), bytes.size()).has_value());
    return bytes;
}

template <std::size_t N>
std::array<std::uint8_t, N> array_of(const Json::Value& text) {
    std::array<std::uint8_t, N> bytes{};
    EXPECT_TRUE(from_hex(text.asString(), bytes.data(), N).has_value());
    return bytes;
}

}  // namespace holdfast::stakewise
