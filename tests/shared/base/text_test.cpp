// Goal: files decode to the same text regardless of their encoding and line endings.
#include "shared/base/text.hpp"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

std::string wide(std::string_view text, bool big_first) {
    std::string all;
    for (const char c : text) {
        all += big_first ? '\0' : c;
        all += big_first ? c : '\0';
    }
    return all;
}

TEST(CountText, UsesTheSingularOnlyForOne) {
    EXPECT_EQ(count_text(0, "key"), "0 keys");
    EXPECT_EQ(count_text(1, "key"), "1 key");
    EXPECT_EQ(count_text(1, "duty is", "duties are"), "1 duty is");
    EXPECT_EQ(count_text(2, "duty is", "duties are"), "2 duties are");
}

TEST(TextIn, RemovesTheBomAndKeepsLineEndings) {
    EXPECT_EQ(text_in("key").value(), "key");
    EXPECT_EQ(text_in("\xEF\xBB\xBFkey\r\n").value(), "key\r\n");
    EXPECT_EQ(text_in("").value(), "");
    EXPECT_EQ(text_in("\xFF\xFE").value(), "");
}

TEST(TextIn, LoneCarriageReturnIsRejected) {
    const Result<std::string> text = text_in("a = 1\r\n# comment\rb = 2\r");
    ASSERT_FALSE(text.has_value());
    EXPECT_TRUE(text.error().message.starts_with("line 2 has a carriage return without a line feed"));
    EXPECT_TRUE(text_in("token\r").has_value());
}

TEST(PasswordIn, KeepsAnyBytesWithoutBom) {
    for (const std::string& password : {std::string{"p\xE4ss\rword"}, wide("key", false)})
        EXPECT_EQ(password_in(password).value(), password);
    EXPECT_EQ(password_in("\xFF\xFE" + wide("key", false)).value(), "key");
}

TEST(TextIn, Utf16_WithBom) {
    EXPECT_EQ(text_in("\xFF\xFE" + wide("key\n", false)).value(), "key\n");
    EXPECT_EQ(text_in("\xFE\xFF" + wide("key\n", true)).value(), "key\n");
    EXPECT_EQ(text_in(std::string{"\xFF\xFE\xFC\x00\x3D\xD8\x11\xDD", 8}).value(), "\u00FC\U0001F511");
}

TEST(TextIn, UnsupportedEncodingIsRejectedWithAdvice) {
    const std::string half = "\xFF\xFEk";
    const std::string lone_surrogate{"\xFF\xFE\x3D\xD8", 4};
    const std::string utf32{"\xFF\xFE\0\0k\0\0\0", 8};
    for (const std::string& broken :
         {half, lone_surrogate, utf32, wide("key", false), wide("key", true), std::string{"h\xE9"}}) {
        ASSERT_FALSE(text_in(broken).has_value());
        EXPECT_NE(text_in(broken).error().message.find("save it as UTF-8"), std::string::npos);
    }
}

TEST(Text, ShortenedBetweenCharacters) {
    EXPECT_EQ(shortened("abc", 3), "abc");
    EXPECT_EQ(shortened("abcd", 3), "abc…");
    EXPECT_EQ(shortened("ab\u00E9d", 3), "ab…") << "the third and the fourth byte are one character";
    EXPECT_EQ(shortened("ab\u00E9d", 4), "ab\u00E9…");
}

TEST(Text, AbridgedKeepsBothEnds) {
    EXPECT_EQ(abridged("file: " + std::string(999, 'x') + " is unknown"), "file: " + std::string(999, 'x') + " is unknown");
    std::string word;
    std::string words;
    for (int i = 0; i < 100'000; ++i) {
        word += "é";
        words += "€ ";
    }
    for (const std::string& quoted : {word, words}) {
        const std::string text = abridged("file: " + quoted + " is unknown");
        EXPECT_TRUE(text.starts_with("file: ") && text.ends_with(" is unknown") && is_utf8(text)) << text;
        EXPECT_LT(text.size(), 4000U);
    }
}

TEST(Text, JsonKeepsItsValuesWithoutControls) {
    EXPECT_EQ(json_without_controls("{\"a\":\"\xC2\x9B\x7F\"}\n"), "{\"a\":\"\\u009b\\u007f\"}\n");
}

TEST(Utf8, Checked) {
    EXPECT_TRUE(is_utf8(""));
    EXPECT_TRUE(is_utf8("h\u00E9 \U0001F989"));
    for (const char* broken : {"\xc3", "\xff", "\x80", "\xe2\x82", "\xc0\x80"}) EXPECT_FALSE(is_utf8(broken));
}

}  // namespace
}  // namespace holdfast
