// Goal: every response either conforms to the API or fails with an error that names the fault. Method: a valid response for
// each request type, corrupted in many ways.
#include "shared/beacon/messages/response_decode.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>

#include "shared/beacon/committees_decode.hpp"
#include "shared/beacon/events_decode.hpp"
#include "shared/beacon/messages/attesting_decode.hpp"
#include "shared/beacon/messages/chain_decode.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "tests/shared/beacon/response_bodies.hpp"

namespace holdfast::beacon {
namespace {

using ::testing::HasSubstr;

template <class T>
Result<void> outcome(const Result<T>& result) {
    if (result) return success();
    return result.error();
}

// A valid response, its decoder, and the fields that may have any value or be absent.
struct Case {
    std::string name;
    std::string body;
    std::function<Result<void>(std::string_view)> decode;
    std::set<std::string> unread;
};

std::vector<Case> cases() {
    const auto duties = [](std::string_view body) {
        return outcome(decode_attester_duties(body, Epoch{1}, {ValidatorIndex{3}}));
    };
    const auto validators = [](std::string_view body) { return outcome(decode_validators(body, {key(0x11)})); };
    return {
        {"genesis", genesis_json(), [](std::string_view body) { return outcome(decode_genesis(body)); }, {}},
        {"version",
         R"({"data":{"version":"Fake/v1"}})",
         [](std::string_view body) { return outcome(decode_version(body)); },
         {}},
        {"peer_count",
         R"({"data":{"connected":"2","disconnected":"0"}})",
         [](std::string_view body) { return outcome(decode_peer_count(body)); },
         {}},
        {"syncing",
         R"({"data":{"head_slot":"7","sync_distance":"1","is_syncing":false,"is_optimistic":false,"el_offline":false}})",
         [](std::string_view body) { return outcome(decode_syncing(body)); },
         {"sync_distance"}},
        {"block_root",
         R"({"data":{"root":")" + hex('a', 32) + R"("},"execution_optimistic":false,"finalized":false})",
         [](std::string_view body) { return outcome(decode_block_root(body)); },
         {"finalized"}},
        {"block_header",
         R"({"data":{"header":{"message":{"slot":"7","parent_root":")" + hex('b', 32) + R"("}},"root":")" + hex('a', 32) +
             R"("},"execution_optimistic":false})",
         [](std::string_view body) { return outcome(decode_block_header(body)); },
         {}},
        {"validators", validators_json(), validators, {"execution_optimistic", "finalized", "balance", "slashed"}},
        {"attester_duties", duties_json(), duties, {}},
        {"proposer_duties",
         proposers_json(),
         [](std::string_view body) { return outcome(decode_proposer_duties(body, Epoch{1}, 1)); },
         {"dependent_root"}},
        {"sync_duties",
         sync_json(),
         [](std::string_view body) { return outcome(decode_sync_duties(body, {ValidatorIndex{3}})); },
         {}},
        {"attestation_data", data_json(), [](std::string_view body) { return outcome(decode_attestation_data(body)); }, {}},
        {"head event",
         head_json(),
         [](std::string_view body) { return outcome(decode_event("head", body)); },
         {"state", "epoch_transition"}},
        {"reorganisation event",
         R"({"slot":"9","depth":"2","old_head_block":"0x00"})",
         [](std::string_view body) { return outcome(decode_event("chain_reorg", body)); },
         {"old_head_block"}},
    };
}

// Calls `visit(name, node)` for every member and element below `value`.
void walk(Json::Value& value, const std::function<void(const std::string&, Json::Value&)>& visit) {
    if (value.isObject()) {
        for (const std::string& name : value.getMemberNames()) {
            visit(name, value[name]);
            walk(value[name], visit);
        }
    } else if (value.isArray()) {
        for (Json::Value& element : value) {
            visit("element", element);
            walk(element, visit);
        }
    }
}

TEST(ResponseDecode, ValidResponsesAreDecoded) {
    for (const Case& it : cases()) {
        const auto result = it.decode(it.body);
        EXPECT_TRUE(result.has_value()) << it.name << ": " << result.error().message;
    }
}

TEST(ResponseDecode, UnrelatedBodiesAreMalformed) {
    const std::vector<std::string> bodies{"",
                                          "x",
                                          "null",
                                          "7",
                                          "[]",
                                          "{}",
                                          "\"data\"",
                                          "{\"data\":",
                                          R"({"data":null})",
                                          R"({"data":7})",
                                          R"({"data":"x"})",
                                          R"({"data":{}})",
                                          R"({"data":[7]})",
                                          R"({"data":[null]})",
                                          R"({"data":[[]]})",
                                          "{} trailing",
                                          "<html>502 Bad Gateway</html>",
                                          std::string(100'000, '['),
                                          "{\"data\":" + std::string(100'000, '{'),
                                          std::string("\0\0\0", 3),
                                          std::string(1000, '\xff')};
    for (const Case& it : cases()) {
        for (const std::string& body : bodies) {
            const auto result = it.decode(body);
            ASSERT_FALSE(result.has_value()) << it.name << ": " << body.substr(0, 40);
            EXPECT_EQ(result.error().code, ErrorCode::kMalformed) << it.name << ": " << body.substr(0, 40);
        }
    }
}

TEST(ResponseDecode, EveryTruncationIsMalformed) {
    for (const Case& it : cases()) {
        for (std::size_t size = 0; size < it.body.size(); ++size) {
            const auto result = it.decode(std::string_view{it.body}.substr(0, size));
            ASSERT_FALSE(result.has_value()) << it.name << " of " << size << " bytes";
        }
    }
}

// Replaces each field in turn with invalid values. The decoder must reject and name every field that it reads.
TEST(ResponseDecode, AFieldOfAWrongTypeIsMalformedAndNamed) {
    std::vector<Json::Value> wrong{Json::Value{Json::nullValue},
                                   Json::Value{7},
                                   Json::Value{-1},
                                   Json::Value{1e300},
                                   Json::Value{Json::arrayValue},
                                   Json::Value{""},
                                   Json::Value{"x"},
                                   Json::Value{"-1"},
                                   Json::Value{"0x"},
                                   Json::Value{"18446744073709551616"},
                                   Json::Value{"0xzz"},
                                   Json::Value{std::string(1'000'000, '1')}};
    for (const Case& it : cases()) {
        Json::Value document = parse(it.body);
        walk(document, [&](const std::string& name, Json::Value& node) {
            const Json::Value good = node;
            for (const Json::Value& bad : wrong) {
                node = bad;
                const auto result = it.decode(write(document));
                const bool text_field = (name == "version" || name == "status") && bad.isString() && bad.asString().size() < 50;
                const bool list = (name == "data" && good.isArray() && bad.isArray());
                if (it.unread.contains(name) || text_field || list) continue;
                ASSERT_FALSE(result.has_value()) << it.name << "." << name << " = " << write(bad).substr(0, 40);
                EXPECT_EQ(result.error().code, ErrorCode::kMalformed) << it.name << "." << name;
                if (name == "element") continue;
                EXPECT_THAT(result.error().message, HasSubstr(name)) << it.name;
            }
            node = good;
        });
    }
}

TEST(ResponseDecode, AMissingFieldIsMalformedAndNamed) {
    const std::set<std::string> optional{"is_optimistic", "el_offline", "execution_optimistic"};
    for (const Case& it : cases()) {
        Json::Value document = parse(it.body);
        const std::function<void(Json::Value&)> strip = [&](Json::Value& value) {
            if (!value.isObject() && !value.isArray()) return;
            if (value.isArray()) {
                for (Json::Value& element : value) strip(element);
                return;
            }
            for (const std::string& name : value.getMemberNames()) {
                strip(value[name]);
                Json::Value taken;
                value.removeMember(name, &taken);
                const auto result = it.decode(write(document));
                EXPECT_EQ(result.has_value(), it.unread.contains(name) || optional.contains(name)) << it.name << "." << name;
                value[name] = taken;
                if (result) continue;
                EXPECT_THAT(result.error().message, HasSubstr("'" + name + "' is missing")) << it.name;
            }
        };
        strip(document);
    }
}

TEST(ResponseDecode, OptimisticIsUnavailable) {
    Json::Value duties = parse(duties_json());
    duties["execution_optimistic"] = true;
    const auto result = decode_attester_duties(write(duties), Epoch{1}, {ValidatorIndex{3}});
    EXPECT_EQ(result.error().code, ErrorCode::kUnavailable);
    EXPECT_THAT(result.error().message, HasSubstr("optimistic"));
    EXPECT_EQ(decode_block_root(R"({"data":{"root":")" + hex('a', 32) + R"("},"execution_optimistic":true})").error().code,
              ErrorCode::kUnavailable);
}

// A parsed value takes much more memory than its text.
TEST(ResponseDecode, MillionsOfValuesAreMalformed) {
    std::string body = R"({"data":{"version":"x","more":[0)";
    for (int i = 0; i < 2'000'001; ++i) body += ",0";
    body += "]}}";
    EXPECT_EQ(decode_version(body).error().code, ErrorCode::kMalformed);
}

TEST(ResponseDecode, ErrorsAreDescribedInOneLine) {
    EXPECT_EQ(describe_error(R"({"code":400,"message":"bad\nslot"})"), "bad slot");
    EXPECT_EQ(describe_error("404 page not found\n"), "404 page not found ");
    EXPECT_EQ(describe_error(
                  R"({"code":400,"message":"errors","failures":[{"index":"1","message":"old"},{"index":2,"message":"x"}]})"),
              "errors (2 rejected, first error: old)");
    EXPECT_EQ(describe_error(""), "");
    EXPECT_LE(describe_error(std::string(5'000'000, 'x')).size(), 200U);
    EXPECT_EQ(describe_error(R"({"message":7,"failures":[7]})"), R"({"message":7,"failures":[7]} (1 rejected))");
}

}  // namespace
}  // namespace holdfast::beacon
