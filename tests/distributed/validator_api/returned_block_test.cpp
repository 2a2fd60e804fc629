// Goal: a signed block is accepted in every form that validator clients submit. Method: requests as other clients and Prysm
// send them (validator/client/beacon-api/propose_beacon_block.go: SSZ first, with a JSON fallback only after status 406).
#include "distributed/validator_api/returned_block.hpp"
#include "distributed/validator_api/json_body.hpp"

#include <gmock/gmock.h>

#include "shared/beacon/ssz_json.hpp"
#include "tests/shared/beacon/http_node_fixture.hpp"
#include "tests/shared/ethereum/default_object.hpp"

namespace holdfast::validator_api {
namespace {

using ethereum::ForkName;
using ethereum::schema::default_object;
using ethereum::schema::Object;
using ethereum::schema::put_bytes;
using ethereum::schema::put_uint;

const ethereum::TypeTable& types() {
    static const ethereum::TypeTable kTable{beacon::testing::chain_spec()};
    return kTable;
}

Signature signature() {
    Signature made;
    made.bytes.fill(0xab);
    return made;
}

net::ServerRequest request(const char* path, const char* type, std::string body, const char* fork = "fulu") {
    net::ServerRequest made;
    made.path = path;
    made.message.method = "POST";
    made.message.headers = {{"Content-Type", type}, {"Eth-Consensus-Version", fork}};
    made.message.body = std::move(body);
    return made;
}

std::string ssz(const Object& object) { return {object.bytes.begin(), object.bytes.end()}; }

void expect_read(const net::ServerRequest& from) {
    const Result<ReturnedBlock> block = read_returned_block(from, types());
    ASSERT_TRUE(block) << block.error().message;
    EXPECT_EQ(block.value().slot, Slot{9});
    EXPECT_EQ(block.value().signature, signature());
}

TEST(JsonBody, TooManyValues_RefusedBeforeParsing) {
    const Result<Json::Value> body = parse_json_body(request("/", "application/json", std::string(kJsonValuesMax, ',')));
    ASSERT_FALSE(body);
    EXPECT_EQ(body.error().message, "the body has more than 500000 JSON values");
}

TEST(ReturnedBlock, Blinded_AsSszAndAsJson) {
    Object block = default_object(types().of(ForkName::kFulu).signed_blinded_block);
    put_uint(block, {"message", "slot"}, 9);
    put_bytes(block, {"signature"}, signature().bytes);
    expect_read(request("/eth/v2/beacon/blinded_blocks", "application/octet-stream", ssz(block)));
    const std::string json = beacon::json_text(*block.type, block.bytes);
    expect_read(request("/eth/v2/beacon/blinded_blocks", "application/json", json));
}

TEST(ReturnedBlock, WithContents_AsSszAndAsJson) {
    Object contents = default_object(types().of(ForkName::kFulu).signed_block_contents);
    put_uint(contents, {"signed_block", "message", "slot"}, 9);
    put_bytes(contents, {"signed_block", "signature"}, signature().bytes);
    expect_read(request("/eth/v2/beacon/blocks", "application/octet-stream", ssz(contents)));
    const std::string json = beacon::json_text(*contents.type, contents.bytes);
    expect_read(request("/eth/v2/beacon/blocks", "application/json", json));
}

// The block is submitted alone, and its payload afterwards.
TEST(ReturnedBlock, Gloas_AsSszAndAsJson) {
    Object block = default_object(types().of(ForkName::kGloas).signed_block);
    put_uint(block, {"message", "slot"}, 9);
    put_bytes(block, {"signature"}, signature().bytes);
    expect_read(request("/eth/v2/beacon/blocks", "application/octet-stream", ssz(block), "gloas"));
    const std::string json = beacon::json_text(*block.type, block.bytes);
    expect_read(request("/eth/v2/beacon/blocks", "application/json", json, "gloas"));
}

// Some clients submit the blobs; others leave them to the node.
TEST(ReturnedEnvelope, WithBlobsOrWithout_AsSszAndAsJson) {
    const ethereum::BlockTypes& gloas = types().of(ForkName::kGloas);
    Root root;
    root.bytes.fill(7);
    Object contents = default_object(gloas.signed_envelope_contents);
    put_bytes(contents, {"signed_execution_payload_envelope", "message", "beacon_block_root"}, root.bytes);
    put_bytes(contents, {"signed_execution_payload_envelope", "signature"}, signature().bytes);
    Object alone = default_object(gloas.signed_execution_payload_envelope);
    put_bytes(alone, {"message", "beacon_block_root"}, root.bytes);
    put_bytes(alone, {"signature"}, signature().bytes);
    const char* path = "/eth/v1/beacon/execution_payload_envelopes";
    for (const Object& object : {contents, alone}) {
        const std::string json = beacon::json_text(*object.type, object.bytes);
        for (const auto& from : {request(path, "application/octet-stream", ssz(object), "gloas"),
                                 request(path, "application/json", json, "gloas")}) {
            const Result<ReturnedEnvelope> envelope = read_returned_envelope(from, types());
            ASSERT_TRUE(envelope) << envelope.error().message;
            EXPECT_EQ(envelope.value().block, root);
            EXPECT_EQ(envelope.value().signature, signature());
        }
    }
    EXPECT_FALSE(read_returned_envelope(request(path, "application/octet-stream", "abc", "gloas"), types()));
    EXPECT_FALSE(read_returned_envelope(request(path, "application/json", "[]", "gloas"), types()));
}

TEST(ReturnedBlock, InvalidBody_ReportsError) {
    const auto why = [](const net::ServerRequest& from) {
        const Result<ReturnedBlock> block = read_returned_block(from, types());
        return block ? std::string{"taken"} : block.error().message;
    };
    const char* path = "/eth/v2/beacon/blinded_blocks";
    EXPECT_THAT(why(request(path, "application/octet-stream", "abc", "phase9")), testing::HasSubstr("Eth-Consensus-Version"));
    EXPECT_THAT(why(request(path, "application/octet-stream", "abc")), testing::Not("taken"));
    EXPECT_THAT(why(request(path, "application/octet-stream", "abc", "gloas")), testing::HasSubstr("no blinded blocks"));
    EXPECT_THAT(why(request(path, "application/json", "[]")), testing::HasSubstr("expected a signed block"));
    EXPECT_THAT(why(request(path, "application/json", "{}")), testing::Not("taken"));
    // jsoncpp throws when its depth limit is exceeded; client input must not terminate an instance.
    EXPECT_THAT(why(request(path, "application/json", std::string(100'000, '['))),
                testing::HasSubstr("expected a signed block"));
}

}  // namespace
}  // namespace holdfast::validator_api
