// Goal: the output is valid JSON in the requested layout, and preserves the input.
#include "shared/base/json_writer.hpp"

#include <gtest/gtest.h>

#include <limits>
#include <vector>

#include "shared/base/json_reader.hpp"

namespace holdfast {
namespace {

std::string written(JsonWriter::Layout layout) {
    JsonWriter json{layout};
    json.object([&] {
        json.count("a", 1);
        json.list("b", std::vector<int>{2, 3}, [&](int number) { json.decimal(static_cast<std::uint64_t>(number)); });
        json.array("c", [] {});
        json.object("d", [&] { json.null("e"); });
    });
    return json.take();
}

TEST(JsonWriter, Layouts) {
    EXPECT_EQ(written(JsonWriter::Layout::kTight), R"({"a":1,"b":["2","3"],"c":[],"d":{"e":null}})");
    EXPECT_EQ(written(JsonWriter::Layout::kSpaced), R"({"a": 1, "b": ["2", "3"], "c": [], "d": {"e": null}})");
    EXPECT_EQ(written(JsonWriter::Layout::kLines),
              "{\n \"a\": 1,\n \"b\": [\n  \"2\",\n  \"3\"\n ],\n \"c\": [],\n \"d\": {\n  \"e\": null\n }\n}");
}

TEST(JsonWriter, ValuesOfEveryKind) {
    JsonWriter json;
    json.array([&] {
        json.value(Slot{7});
        json.value(ForkVersion{{0, 1, 0xAB, 0xFF}});
        json.value(true);
        json.value(std::chrono::microseconds{1250});
        json.value(WallTime{});
        json.value(std::optional<Slot>{});
        json.decimal(std::numeric_limits<std::uint64_t>::max());
        json.splice("{\"x\":[]}");
        json.value("text");
    });
    EXPECT_EQ(json.take_line(),
              "[\"7\",\"0x0001abff\",true,1.25,\"1970-01-01T00:00:00.000Z\",null,\"18446744073709551615\","
              "{\"x\":[]},\"text\"]\n");
    json.value("again");
    EXPECT_EQ(json.take(), "\"again\"") << "take() empties the writer";
}

// Goal: every string stays inside its quotes and round-trips. Method: every ASCII byte, and sequences of special ones.
TEST(JsonWriter, StringsRoundTrip) {
    std::string all;
    for (int c = 0; c < 0x80; ++c) all += static_cast<char>(c);
    for (const std::string& text :
         {all, std::string{"\"\\\"\\"}, std::string{"Z\xC3\xBCrich \xF0\x9F\x94\x91"}, std::string{}}) {
        JsonWriter json;
        json.array([&] { json.value(text); });
        const std::string said = json.take();
        JsonReader reader{said};
        std::string read = "nothing";
        reader.array([&] { read = reader.string(); });
        EXPECT_EQ(read, text);
        reader.end();
        EXPECT_TRUE(reader.result()) << said;
    }
}

TEST(JsonWriter, InvalidUtf8BecomesQuestionMarks) {
    JsonWriter json;
    json.value("a\xFF\xC3 \xED\xA0\x80\xF0\x9F\x94");
    EXPECT_EQ(json.take(), "\"a?? ??????\"");
}

TEST(JsonWriter, NamesAreEscapedToo) {
    JsonWriter json;
    json.object([&] { json.member("a\"b\n", false); });
    EXPECT_EQ(json.take(), "{\"a\\\"b\\u000a\":false}");
}

}  // namespace
}  // namespace holdfast
