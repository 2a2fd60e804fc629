// Operators keep these files for years, so the texts here pin the formats.
#include "distributed/operations/operation_files.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/json_tree.hpp"

namespace holdfast::distributed {
namespace {

using testing::HasSubstr;

std::string registration_text() {
    return R"({"message":{"fee_recipient":"0x8943545177806ed17b9f23f0a21ee5948ecaa776","gas_limit":"36000000",)"
           R"("timestamp":"1767225600","pubkey":")" +
           to_hex(PublicKey{{1}}) + R"("},"signature":")" + to_hex(Signature{{2}}) + R"("})";
}

std::string partial_text(const std::string& format, const std::string& entry) {
    return R"({"format":")" + format + R"(","lock_hash":")" + to_hex(Root{{3}}) + R"(","node":"2","partial_signatures":[)" +
           entry + "]}";
}

std::string exits_text(const Domain& domain) {
    return partial_text("holdfast-partial-exits-1", R"({"message":{"epoch":"5","validator_index":"7","pubkey":")" +
                                                        to_hex(PublicKey{{1}}) + R"(","domain":")" + to_hex(domain) +
                                                        R"("},"signature":")" + to_hex(Signature{{2}}) + R"("})");
}

TEST(OperationFiles, Overrides_AreInCharonsFormat) {
    const std::string text = R"([{"version":"v1","v1":)" + registration_text() + "}]";
    const auto parsed = parse_overrides(text);
    ASSERT_TRUE(parsed);
    ASSERT_EQ(parsed.value().size(), 1U);
    EXPECT_EQ(parsed.value()[0].message.gas_limit, 36'000'000U);
    EXPECT_EQ(parsed.value()[0].message.timestamp, 1'767'225'600U);
    EXPECT_EQ(holdfast::parse_json(render_overrides(parsed.value())).value(), holdfast::parse_json(text).value());
    for (std::size_t size = 0; size < text.size(); ++size) EXPECT_FALSE(parse_overrides(text.substr(0, size))) << size;
    EXPECT_THAT(parse_overrides(R"([{"version":"v2"}])").error().message, HasSubstr("entry 0: version"));
    EXPECT_THAT(parse_overrides("[null]").error().message, HasSubstr("fee_recipient"));
}

TEST(OperationFiles, PartialExits) {
    const std::string text = exits_text(Domain{{4}});
    const auto parsed = parse_partial_exits(text);
    ASSERT_TRUE(parsed);
    EXPECT_EQ(parsed.value().node, 2U);
    EXPECT_EQ(parsed.value().parts.at(0).message, (ExitMessage{PublicKey{{1}}, {Epoch{5}, ValidatorIndex{7}}, Domain{{4}}}));
    EXPECT_EQ(holdfast::parse_json(render_partial_exits(parsed.value())).value(), holdfast::parse_json(text).value());
    EXPECT_THAT(parse_partial_exits(exits_text(Domain{{1}})).error().message,
                HasSubstr("partial_signatures[0]: message: domain"));
}

TEST(OperationFiles, PartialRegistrations) {
    const std::string text = partial_text("holdfast-partial-registrations-1", registration_text());
    const auto parsed = parse_partial_registrations(text);
    ASSERT_TRUE(parsed);
    EXPECT_EQ(holdfast::parse_json(render_partial_registrations(parsed.value())).value(), holdfast::parse_json(text).value());
    EXPECT_THAT(parse_partial_exits(text).error().message, HasSubstr("format: expected \"holdfast-partial-exits-1\""));
}

}  // namespace
}  // namespace holdfast::distributed
