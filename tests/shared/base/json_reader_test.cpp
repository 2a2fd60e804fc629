// Goal: only valid JSON is accepted, also where it is skipped. Values are decoded correctly, and errors give their location.
#include "shared/base/json_reader.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/json_fields.hpp"

namespace holdfast {
namespace {

using testing::HasSubstr;
using namespace std::string_literals;

std::string error_of(const JsonReader& reader) { return reader.failed() ? reader.result().error().message : ""; }

// The string that `json` stands for, or the error.
std::string text_in_json(const std::string& json) {
    const std::string document = "[" + json + "]";
    JsonReader reader{document};
    std::string text;
    reader.array([&] { text = reader.string(); });
    reader.end();
    return reader.failed() ? error_of(reader) : text;
}

std::string skip_error(JsonText json) {
    JsonReader reader{json};
    reader.skip();
    reader.end();
    return error_of(reader);
}

// The quoted or unquoted number that `json` stands for, or the error.
std::string number_in_json(const std::string& json) {
    const std::string document = R"({"slot":)" + json + "}";
    JsonReader reader{document, JsonReader::Form::kLenient};
    std::uint64_t number = 0;
    reader.object([&](std::string_view) { number = reader.decimal(); });
    reader.end();
    return reader.failed() ? error_of(reader) : std::to_string(number);
}

TEST(JsonReader, Escapes) {
    EXPECT_EQ(text_in_json(R"("a\"\\\/\b\f\n\r\tb")"), "a\"\\/\b\f\n\r\tb");
    EXPECT_EQ(text_in_json(R"("\u00fc\u20AC\u0000")"), "\u00FC\u20AC\0"s);
    // Python writes code points above 16 bits as surrogate pairs.
    EXPECT_EQ(text_in_json(R"("\ud83d\udd11!")"), "\U0001F511!");
    for (const char* bad : {R"("\x")", R"("\u12")", R"("\u12g4")", R"("\ud83d\u12")", R"("\ud83d")", R"("\udd11")"}) {
        EXPECT_EQ(text_in_json(bad), "line 1, [0]: invalid escape sequence in a string") << bad;
    }
    EXPECT_THAT(text_in_json("\"a\nb\""), HasSubstr("control character"));
    EXPECT_THAT(text_in_json(R"("a\")"), HasSubstr("a quote is missing"));
}

TEST(JsonReader, BytesThatAreNotUtf8_AreKeptInStrings) {
    EXPECT_EQ(text_in_json("\"Z\xFCrich \xC3\""), "Z\xFCrich \xC3");
    EXPECT_EQ(text_in_json("\"\xFC\\n\""), "?\n");
    EXPECT_NE(skip_error("[1\xFC]"), "");
}

TEST(JsonReader, Numbers_HaveAtMost64Bits) {
    EXPECT_EQ(number_in_json("18446744073709551615"), "18446744073709551615");
    EXPECT_EQ(number_in_json(R"("18446744073709551615")"), "18446744073709551615");
    for (const std::string bad : {"18446744073709551616", "28446744073709551615", "184467440737095516150", "-1", "-0", "+1",
                                  "1.0", "1.", "1e3", "0x1", "1x", "null"}) {
        EXPECT_EQ(number_in_json(bad), "line 1, slot: expected a whole number, found " + bad);
        EXPECT_THAT(number_in_json('"' + bad + '"'), HasSubstr("line 1, slot: expected a whole number in quotes")) << bad;
    }
    EXPECT_EQ(number_in_json("01"), "line 1, slot: expected a whole number, found 01");
}

TEST(JsonReader, SkippedValues_AreValidated) {
    EXPECT_EQ(skip_error(R"( {"a":[1,-2.5e3,18446744073709551616,true,false,null,"\n",{},[]]} )"), "");
    for (const std::string& bad : {"01"s,   "-"s,     "1."s,          "+1"s,       "1e"s,         "NaN"s,   "tru"s,   "truex"s,
                                   "nul"s,  "nullx"s, "1\0"s,         R"("\x")"s,  R"("a""b")"s,  "1 2"s,   ""s,      "[1,]"s,
                                   "[,1]"s, "[1}"s,   R"({"a":1,})"s, R"({"a"})"s, R"({"a":1])"s, "{1:1}"s, "/**/1"s, "'a'"s}) {
        EXPECT_THAT(skip_error(R"({"a":)" + bad + "}"), HasSubstr("line 1")) << bad;
    }
}

TEST(JsonReader, OnlyOneWholeDocument_IsAccepted) {
    for (const std::string& bad : {""s, " "s, "1"s, "null"s, "{}x"s, "{}{}"s, "{}}"s, "[],"s, "[]]"s, "{}\0"s, "{}//"s}) {
        EXPECT_NE(skip_error(bad), "") << bad;
    }
    // The rest of the document is still in the string's spare capacity.
    std::string text = R"({"a":[{"b":"c"},[1,true]],"d":{"e":null}})";
    text.reserve(text.size() + kJsonPaddingBytes);
    ASSERT_EQ(skip_error(text), "");
    while (!text.empty()) {
        text.pop_back();
        EXPECT_NE(skip_error(text), "") << text;
    }
}

TEST(JsonReader, Limits) {
    EXPECT_EQ(skip_error(std::string(16, '[') + std::string(16, ']')), "");
    EXPECT_THAT(skip_error(std::string(17, '[') + std::string(17, ']')), HasSubstr("nested too deeply"));
    const std::string commas(4'000'000, ',');
    EXPECT_THAT(skip_error("[" + commas + "]"), HasSubstr("too many values"));
    EXPECT_THAT(skip_error("[\\\"" + commas + "]"), HasSubstr("too many values"));
    EXPECT_EQ(skip_error("[\"" + commas + "\"]"), "");
    std::string history = "[";
    for (int i = 0; i < 500'000; ++i) history += R"({"source_epoch":1,"target_epoch":2},)";
    EXPECT_EQ(skip_error(history + "{}]"), "");
}

TEST(JsonReader, ValueThatTheCallerIgnores_IsAnError) {
    JsonReader reader{R"({"a":[1,,]})"};
    reader.object([](std::string_view) {});
    EXPECT_EQ(error_of(reader), "line 1, a: unexpected value");
}

TEST(JsonReader, At_DelimitsAValue) {
    const std::string_view text = R"({"a": [1, {}] , "b": "c" })";
    JsonReader reader{text};
    std::vector<std::string_view> values;
    reader.object([&](std::string_view) {
        const std::size_t from = reader.at();
        reader.skip();
        values.push_back(text.substr(from, reader.at() - from));
    });
    EXPECT_THAT(values, testing::ElementsAre("[1, {}]", R"("c")"));
}

TEST(JsonReader, ErrorGivesLineAndPath) {
    JsonReader reader{"{\"data\":[\n{\"slot\":\"1\"},{\"slot\":2}]}"};
    reader.object([&](std::string_view) {
        reader.array([&] { reader.object([&](std::string_view) { static_cast<void>(reader.decimal()); }); });
    });
    EXPECT_EQ(error_of(reader), "line 2, data[1].slot: expected a whole number in quotes, found 2");
}

TEST(JsonFields, DuplicateField_IsRefusedInAnySpelling) {
    const json::Object<Slot> format{[](json::Fields& fields, Slot& slot) { fields.required("slot", slot); }, {"a block"}};
    EXPECT_EQ(format.parse(R"({"slot":"1"})").value(), Slot{1});
    EXPECT_EQ(format.parse(R"({"slot":"1","slot":"2"})").error().message, R"(line 1, slot: duplicate field "slot" in a block)");
    EXPECT_THAT(format.parse(R"({"slot":"1","sl\u006ft":"2"})").error().message, HasSubstr("without escapes"));
}

}  // namespace
}  // namespace holdfast
