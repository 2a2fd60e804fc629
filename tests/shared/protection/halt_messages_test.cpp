// Pins the JSON of halts, which is stored, sent to other versions and hashed, and how strictly it is read.
#include "shared/protection/stops/halt_messages.hpp"

#include <gtest/gtest.h>

#include "shared/protection/stops/halts.hpp"
#include "tests/shared/protection/message_fixtures.hpp"

namespace holdfast::protection {
namespace {

std::string quoted_hex(const auto& bytes) { return '"' + to_hex(bytes) + '"'; }

std::string parse_error(const auto& result) { return result ? "" : result.error().message; }

TEST(HaltMessages, FileKeepsItsBytes) {
    const auto at = [](int count) { return WallTime{std::chrono::milliseconds{count}}; };
    const HaltRecord halt{7, HaltReason::kManual, at(1500), "why", {key(0)}, true, {{key(1), at(1600)}}, at(1700)};
    const std::string text =
        R"({"records":[{"id":"7","reason":"manual","time_ms":"1500","evidence":"why","installation":true,"pubkeys":[)" +
        quoted_hex(key(0)) + R"(],"lifts":[{"time_ms":"1600","pubkeys":[)" + quoted_hex(key(1)) +
        R"(]}],"ended_ms":"1700"}],"flagged":[)" + quoted_hex(key(2)) + R"(],"doubt_epoch":"0"})" + "\n";
    EXPECT_EQ(render(HaltsFile{{halt}, {key(2)}, Epoch{0}}), text);
    EXPECT_EQ(render(parse_halts_file(text).value()), text);
    EXPECT_EQ(render(HaltsFile{{HaltRecord{}}}),
              R"({"records":[{"id":"0","reason":"unspecified","time_ms":"0","evidence":"","installation":false,)"
              R"("pubkeys":[],"lifts":[]}]})"
              "\n");
}

TEST(HaltMessages, ExchangeKeepsItsBytes) {
    const std::string common = R"(,"digest":)" + quoted_hex(root(1)) + R"(,"records":[])";
    EXPECT_EQ(render(HaltExchangeRequest{request_head(), root(1)}),
              R"({"cluster":)" + quoted_hex(request_head().cluster) +
                  R"(,"instance":"primary","generation":"7","request_id":"1234605616436508552","genesis_validators_root":)" +
                  quoted_hex(root(99)) + common + "}");
    EXPECT_EQ(render(HaltExchangeResponse{"p1", root(1)}), R"({"node":"p1")" + common + R"(,"flagged":[]})");
}

TEST(HaltMessages, OnlyRequestsRejectUnknownFields) {
    EXPECT_TRUE(parse_halts_file(R"({"later":1,"records":[]})"));
    EXPECT_EQ(parse_error(parse_halt_exchange_request(R"({"later":1})")),
              R"(line 1, later: unknown field "later" in the request)");
}

TEST(HaltMessages, MissingFieldsAreRejected) {
    EXPECT_EQ(parse_error(parse_halt_exchange_request("{}")),
              "line 1: the request must contain cluster, instance, generation and genesis_validators_root");
    EXPECT_EQ(parse_error(parse_halts_file(R"({"records":[{"id":"1"}]})")),
              "line 1, records[0]: a halt must contain id, reason, time_ms and pubkeys");
}

TEST(HaltMessages, DuplicateFieldsAreRejectedExceptInHaltedKeys) {
    EXPECT_FALSE(parse_halts_file(R"({"records":[],"records":[]})"));
    EXPECT_FALSE(parse_halts_file(R"({"records":[],"flagged":[],"flagged":[]})"));
    EXPECT_TRUE(parse_halts_response(R"({"node":"p1","halts":[{"known":false,"known":true}]})"));
}

}  // namespace
}  // namespace holdfast::protection
