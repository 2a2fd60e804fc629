// Goal: blocks, payloads and what belongs to them come whole and as asked for, or not at all; they go out in the form that the
// node takes. Method: a server that answers as nodes do, and as they must not; what was recorded of real nodes.
#include <gmock/gmock.h>

#include <future>

#include "shared/base/json_tree.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "tests/shared/beacon/http_node_fixture.hpp"
#include "tests/shared/ethereum/default_object.hpp"
#include "tests/shared/net/flatten.hpp"

namespace holdfast::beacon {
namespace {

using ethereum::ForkName;
using ethereum::schema::default_object;
using ethereum::schema::Object;
using ethereum::schema::put_uint;
using ::testing::HasSubstr;

constexpr const char* kOctets = "application/octet-stream";

struct Said {
    std::string fork{"fulu"};
    std::string blinded{"false"};
    std::string included{"false"};
    std::string payload_value{"7"};
    std::string consensus_value{"12"};
};

std::string text_of(const Object& object) { return {object.bytes.begin(), object.bytes.end()}; }

class HttpBlocksTest : public HttpBeaconNodeTest {
protected:
    HttpBlocksTest() { node->use_types(types); }

    [[nodiscard]] const ethereum::BlockTypes& of(ForkName fork) const { return types->of(fork); }
    static BlockRequest request(ForkName fork = ForkName::kFulu) {
        BlockRequest request;
        request.slot = Slot{9};
        request.fork = fork;
        request.randao_reveal.bytes.fill(0xaa);
        request.graffiti.emplace().bytes.fill(0x61);
        return request;
    }
    [[nodiscard]] Object contents(ForkName fork = ForkName::kFulu, std::uint64_t slot = 9) const {
        Object object = default_object(of(fork).block_contents);
        put_uint(object, {"block", "slot"}, slot);
        return object;
    }
    [[nodiscard]] Object with_blobs() const {
        const Object empty = contents();
        ethereum::ssz::Bytes blobs(std::size_t{3} * 131'072, 0xC5);
        blobs[131'072] = 1;
        return ethereum::schema::assemble(empty.type, {empty.find({"block"}).bytes, ethereum::ssz::Bytes(96, 7), blobs});
    }
    static HttpResponse ssz(const Object& object, const Said& said = {}) {
        HttpResponse response = net::make_response(200, kOctets, text_of(object));
        response.headers.push_back({"Eth-Consensus-Version", said.fork});
        response.headers.push_back({"Eth-Execution-Payload-Blinded", said.blinded});
        response.headers.push_back({"Eth-Execution-Payload-Included", said.included});
        response.headers.push_back({"Eth-Execution-Payload-Value", said.payload_value});
        response.headers.push_back({"Eth-Consensus-Block-Value", said.consensus_value});
        return response;
    }
    static HttpResponse json(const Object& object, const Said& said = {}) {
        Json::Value body;
        body["version"] = said.fork;
        body["execution_payload_blinded"] = said.blinded == "true";
        body["execution_payload_included"] = said.included == "true";
        body["execution_payload_value"] = said.payload_value;
        body["consensus_block_value"] = said.consensus_value;
        body["data"] = decode_to_json(*object.type, object.bytes);
        return net::make_response(200, "application/json", write(body));
    }
    void answer_always(HttpResponse response) {
        answer = [response](const ServerRequest&) { return Reply{response}; };
    }
    Result<ProducedBlock> produce(ForkName fork = ForkName::kFulu) { return run(node->produce_block(request(fork), soon())); }
    Error refused(HttpResponse response, ForkName fork = ForkName::kFulu) {
        answer_always(std::move(response));
        const auto block = produce(fork);
        EXPECT_FALSE(block.has_value());
        return block ? failure(ErrorCode::kInternal, "not refused") : block.error();
    }
    [[nodiscard]] std::shared_ptr<const SignedBlock> signed_block(bool blinded = false) const {
        SignedBlock block;
        block.fork = ForkName::kFulu;
        block.blinded = blinded;
        block.object = default_object(blinded ? of(block.fork).signed_blinded_block : of(block.fork).signed_block_contents);
        return std::make_shared<const SignedBlock>(std::move(block));
    }

    ethereum::TypeTablePtr types = std::make_shared<const ethereum::TypeTable>(testing::chain_spec());
};

// --- blocks to be signed ---

TEST_F(HttpBlocksTest, AProbeHasNoRevealThatANodeCouldBuildWith) {
    answer_always(ssz(contents()));
    BlockRequest probe = request();
    probe.randao_reveal = {};
    static_cast<void>(run(node->produce_block(probe, soon())));
    EXPECT_THAT(requests.back().message.url, HasSubstr("?randao_reveal=&"));
}

TEST_F(HttpBlocksTest, ABlockIsTheSameInBothForms) {
    for (const bool as_json : {false, true}) {
        answer_always(as_json ? json(contents()) : ssz(contents()));
        const auto block = produce();
        ASSERT_TRUE(block.has_value()) << block.error().message;
        EXPECT_EQ(block.value().fork, ForkName::kFulu);
        EXPECT_FALSE(block.value().blinded);
        EXPECT_TRUE(block.value().with_contents);
        EXPECT_EQ(block.value().payload_value, Wei{7});
        EXPECT_EQ(block.value().consensus_value, Wei{12});
        EXPECT_EQ(block.value().object, contents());
        EXPECT_EQ(block.value().object.type, of(ForkName::kFulu).block_contents);
    }
    EXPECT_EQ(requests.back().message.url, "/eth/v3/validator/blocks/9?randao_reveal=" + to_hex(request().randao_reveal) +
                                               "&graffiti=" + to_hex(*request().graffiti));
    EXPECT_THAT(last_header("accept"), HasSubstr("application/octet-stream"));
    EXPECT_THAT(last_header("accept"), HasSubstr("application/json"));
}

TEST_F(HttpBlocksTest, BlobsArePublishedUnchanged_InEveryCombinationOfEncodings) {
    for (const bool produced_as_json : {false, true}) {
        for (const bool published_as_json : {false, true}) {
            answer_always(produced_as_json ? json(with_blobs()) : ssz(with_blobs()));
            const auto block = produce();
            ASSERT_TRUE(block.has_value()) << block.error().message;
            EXPECT_EQ(block.value().object, contents()) << "the blobs stay in the response";
            EXPECT_EQ(count_blobs(block.value().object, block.value().blobs).blobs, 3U);
            EXPECT_EQ(count_blobs(block.value().object, block.value().blobs).proofs, 2U);
            const auto body = encode_with_blobs(block.value().object, block.value().blobs, published_as_json);
            net::HttpRequest sent{.body = body.value().head, .tail = body.value().tail};
            EXPECT_EQ(sent.tail.owner == block.value().blobs.owner, produced_as_json == published_as_json);
            net::flatten(sent);
            EXPECT_TRUE(sent.body ==
                        (published_as_json ? json_text(*contents().type, with_blobs().bytes) : text_of(with_blobs())));
        }
    }
}

TEST_F(HttpBlocksTest, TheRequestCarriesTheBlobs_AlsoAfterAChangeToJson) {
    answer_always(ssz(with_blobs()));
    SignedBlock block = *signed_block();
    block.blobs = produce().value().blobs;
    answer = [](const ServerRequest& request) {
        const bool is_json = net::find_header(request.message.headers, "content-type") != kOctets;
        return Reply{net::make_response(is_json ? 200 : 415, "application/json", "{}")};
    };
    ASSERT_TRUE(run(node->publish_block(std::make_shared<const SignedBlock>(block), soon())).has_value());
    const Object source = with_blobs();
    const Object whole = ethereum::schema::assemble(
        block.object.type,
        {block.object.find({"signed_block"}).bytes, source.find({"kzg_proofs"}).bytes, source.find({"blobs"}).bytes});
    ASSERT_EQ(requests.size(), 3U);
    EXPECT_TRUE(requests[1].message.body == text_of(whole));
    EXPECT_TRUE(requests[2].message.body == json_text(*whole.type, whole.bytes));
}

TEST_F(HttpBlocksTest, JsonBlobsMayBeIndented_ButMustHaveTheirSize) {
    HttpResponse response = json(with_blobs());
    response.body = json_lines(parse_json(response.body).value());
    answer_always(response);
    const ProducedBlock block = produce().value();
    net::HttpRequest sent{.tail = encode_with_blobs(block.object, block.blobs, false).value().tail};
    net::flatten(sent);
    EXPECT_TRUE(text_of(with_blobs()).ends_with(sent.body) && sent.body.size() > 131'072);
    response.body.insert(response.body.find("c5\""), "c5\\u0000");
    EXPECT_THAT(refused(response).message, HasSubstr("blobs")) << "a NUL does not end the string";
}

TEST_F(HttpBlocksTest, InvalidDigitsInAJsonBlobFailItsConversion) {
    HttpResponse response = json(with_blobs());
    response.body.replace(response.body.find("c5\""), 2, "zz");
    answer_always(response);
    const ProducedBlock block = produce().value();
    EXPECT_THAT(encode_with_blobs(block.object, block.blobs, false).error().message, HasSubstr("blobs"));
}

TEST_F(HttpBlocksTest, DuplicateJsonFieldsAreRejected) {
    HttpResponse response = json(contents());
    response.body.insert(response.body.find("\"proposer_index\""), R"("slot":"9",)");
    EXPECT_THAT(refused(response).message, HasSubstr("not JSON"));
}

TEST_F(HttpBlocksTest, ConcurrentRequestsShareOneEncoding) {
    const auto block = signed_block();
    const auto as_ssz = block->bodies.encode(block->object, {}, false).value();
    const auto as_json = block->bodies.encode(block->object, {}, true).value();
    EXPECT_EQ(as_ssz->head, text_of(block->object));
    EXPECT_EQ(as_json->head, json_text(*block->object.type, block->object.bytes));
    EXPECT_EQ(block->bodies.encode(block->object, {}, false).value(), as_ssz);
    EXPECT_EQ(block->bodies.encode(block->object, {}, true).value(), as_json);
    SignedBlock changed = *block;
    put_uint(changed.object, {"signed_block", "message", "slot"}, 77);
    EXPECT_EQ(changed.bodies.encode(changed.object, {}, false).value()->head, text_of(changed.object));
}

TEST_F(HttpBlocksTest, ABlindedBlockIsOneInBothForms) {
    Object blinded = default_object(of(ForkName::kFulu).blinded_block);
    put_uint(blinded, {"slot"}, 9);
    Said said;
    said.blinded = "true";
    for (const bool as_json : {false, true}) {
        answer_always(as_json ? json(blinded, said) : ssz(blinded, said));
        const auto block = produce();
        ASSERT_TRUE(block.has_value()) << block.error().message;
        EXPECT_TRUE(block.value().blinded);
        EXPECT_FALSE(block.value().with_contents);
        EXPECT_EQ(block.value().object, blinded);
    }
}

TEST_F(HttpBlocksTest, FromGloasOnThePayloadIsAskedForAndMayBeMissing) {
    Object bare = default_object(of(ForkName::kGloas).block);
    put_uint(bare, {"slot"}, 9);
    Said said;
    said.fork = "gloas";
    for (const bool included : {true, false}) {
        said.included = included ? "true" : "false";
        const Object object = included ? contents(ForkName::kGloas) : bare;
        for (const bool as_json : {false, true}) {
            answer_always(as_json ? json(object, said) : ssz(object, said));
            const auto block = produce(ForkName::kGloas);
            ASSERT_TRUE(block.has_value()) << block.error().message;
            EXPECT_EQ(block.value().with_contents, included);
            EXPECT_EQ(block.value().payload_value, Wei{7});
            EXPECT_EQ(block.value().block().bytes.size(), bare.bytes.size());
        }
    }
    EXPECT_THAT(requests.back().message.url, ::testing::StartsWith("/eth/v4/validator/blocks/9?"));
    EXPECT_THAT(requests.back().message.url, HasSubstr("&include_payload=true"));
}

TEST_F(HttpBlocksTest, FromGloasOnTheBuildersStandInTheBody) {
    Said said;
    said.fork = "gloas";
    said.included = "true";
    answer_always(ssz(contents(ForkName::kGloas), said));
    BlockRequest asked = request(ForkName::kGloas);
    asked.graffiti.reset();
    asked.builders.min_bid = 5;
    asked.builders.builder_boost_factor = 90;
    asked.builders.builders.emplace_back().url = "https://builder.example";
    EXPECT_TRUE(run(node->produce_block(asked, soon())).has_value());
    EXPECT_EQ(requests.back().message.method, "POST");
    EXPECT_EQ(requests.back().message.url,
              "/eth/v4/validator/blocks/9?randao_reveal=" + to_hex(asked.randao_reveal) + "&include_payload=true");
    EXPECT_EQ(last_header("eth-consensus-version"), "gloas");
    EXPECT_EQ(last_header("content-type"), "application/json");
    EXPECT_EQ(requests.back().message.body, encode_builder_config(asked.builders));
}

TEST_F(HttpBlocksTest, ARejectedGloasBlockRequestIsNotRepeated) {
    answer = [](const ServerRequest&) { return Reply{net::make_error(405, "Method Not Allowed")}; };
    EXPECT_FALSE(produce(ForkName::kGloas).has_value());
    ASSERT_EQ(requests.size(), 1U);
    EXPECT_EQ(requests.back().message.method, "POST");
}

TEST_F(HttpBlocksTest, ABlockWithABuildersBidNamesTheBuilderAgain) {
    Said said;
    said.fork = "gloas";
    Object bare = default_object(of(ForkName::kGloas).block);
    put_uint(bare, {"slot"}, 9);
    HttpResponse bid = ssz(bare, said);
    bid.headers.push_back({"Eth-Builder-Url", "https://builder.example"});
    answer_always(bid);
    const auto block = produce(ForkName::kGloas);
    ASSERT_TRUE(block.has_value()) << block.error().message;
    EXPECT_EQ(block.value().builder_url, "https://builder.example");
    SignedBlock sent = *signed_block();
    sent.builder_url = block.value().builder_url;
    answer_with(200, "", "");
    EXPECT_TRUE(run(node->publish_block(std::make_shared<const SignedBlock>(sent), soon())).has_value());
    EXPECT_EQ(last_header("eth-builder-url"), "https://builder.example");
}

TEST_F(HttpBlocksTest, AHostThatTekuDoesNotAllow_NamesTheFlag) {
    EXPECT_THAT(refused(net::make_error(403, "Host not authorized")).message, HasSubstr("--rest-api-host-allowlist"));
}

TEST_F(HttpBlocksTest, TheBoostFactorIsPassedOn) {
    answer_always(ssz(contents()));
    BlockRequest boosted = request();
    boosted.builder_boost_factor = std::numeric_limits<std::uint64_t>::max();
    EXPECT_TRUE(run(node->produce_block(boosted, soon())).has_value());
    EXPECT_THAT(requests.back().message.url, ::testing::EndsWith("&builder_boost_factor=18446744073709551615"));
}

TEST_F(HttpBlocksTest, ValuesMayBeMissingOrEmptyButNotNonsense) {
    Said said;
    said.payload_value = "";
    HttpResponse silent = ssz(contents(), said);
    std::erase_if(silent.headers, [](const net::Header& header) { return header.name == "Eth-Consensus-Block-Value"; });
    answer_always(silent);
    const auto block = produce();
    ASSERT_TRUE(block.has_value()) << block.error().message;
    EXPECT_EQ(block.value().payload_value, Wei{0});
    EXPECT_EQ(block.value().consensus_value, Wei{0});

    said.payload_value = "340282366920938463463374607431768211455";  // 2^128 - 1
    answer_always(ssz(contents(), said));
    const auto rich = produce();
    ASSERT_TRUE(rich.has_value()) << rich.error().message;
    EXPECT_EQ(rich.value().payload_value, ~Wei{0});
    for (const char* value : {"340282366920938463463374607431768211456", "-1", "0x12", "1 2", "1e9"}) {
        said.payload_value = value;
        EXPECT_EQ(refused(ssz(contents(), said)).code, ErrorCode::kMalformed) << value;
        EXPECT_EQ(refused(json(contents(), said)).code, ErrorCode::kMalformed) << value;
    }
}

TEST_F(HttpBlocksTest, ABlockThatWasNotAskedForIsMalformed) {
    const Error slot = refused(ssz(contents(ForkName::kFulu, 10)));
    EXPECT_EQ(slot.code, ErrorCode::kMalformed);
    EXPECT_THAT(slot.message, HasSubstr("for slot 10 instead of 9"));
    EXPECT_THAT(slot.message, ::testing::StartsWith(shown + "/eth/v3/validator/blocks/9: "));
    EXPECT_THAT(refused(json(contents(ForkName::kFulu, 8))).message, HasSubstr("for slot 8 instead of 9"));
    for (const char* fork : {"electra", "gloas", "deneb", "FULU", "", "\x01\x02"}) {
        Said said;
        said.fork = fork;
        EXPECT_EQ(refused(json(contents(), said)).code, ErrorCode::kMalformed) << fork;
    }
    Said electra;
    electra.fork = "electra";
    EXPECT_THAT(refused(ssz(contents(), electra)).message, HasSubstr("for fork electra instead of fulu"));
    Said blinded;
    blinded.blinded = "true";
    EXPECT_EQ(refused(ssz(contents(), blinded)).code, ErrorCode::kMalformed);
    blinded.blinded = "yes";
    EXPECT_THAT(refused(ssz(contents(), blinded)).message, HasSubstr("neither true nor false"));
    HttpResponse nameless = net::make_response(200, kOctets, text_of(contents()));
    EXPECT_THAT(refused(nameless).message, HasSubstr("does not specify a fork"));
}

TEST_F(HttpBlocksTest, ABrokenBlockIsMalformed) {
    const std::string whole = text_of(contents());
    for (const std::size_t size : {std::size_t{0}, std::size_t{1}, std::size_t{12}, whole.size() / 2, whole.size() - 1}) {
        HttpResponse response = ssz(contents());
        response.body = whole.substr(0, size);
        EXPECT_EQ(refused(response).code, ErrorCode::kMalformed) << size;
    }
    HttpResponse longer = ssz(contents());
    longer.body += 'x';
    EXPECT_EQ(refused(longer).code, ErrorCode::kMalformed);
    for (const char* body : {"", "null", "[]", "{", R"({"version":"fulu"})", R"({"version":"fulu","data":7})",
                             R"({"version":7,"data":{}})", R"({"version":"fulu","data":{"block":{}}})"}) {
        EXPECT_EQ(refused(net::make_response(200, "application/json", body)).code, ErrorCode::kMalformed) << body;
    }
}

// What takes a node few bytes to say must not take us much room.
TEST_F(HttpBlocksTest, AHugeBlockIsMalformed) {
    Json::Value body = parse(json(contents()).body);
    for (Json::ArrayIndex i = 0; i < 4096; ++i) body["data"]["blobs"][i] = "";
    const Error blobs = refused(net::make_response(200, "application/json", write(body)));
    EXPECT_THAT(blobs.message, HasSubstr("blobs: [0]: "));
    const std::string many = R"({"version":"fulu","data":[0)" + [] {
        std::string zeros;
        for (int i = 0; i < 2'100'000; ++i) zeros += ",0";
        return zeros;
    }() + "]}";
    EXPECT_THAT(refused(net::make_response(200, "application/json", many)).message, HasSubstr("too many values"));
}

TEST_F(HttpBlocksTest, ANodeThatTakesNoListOfFormsIsAskedForJson) {
    answer = [this](const ServerRequest& request) {
        const auto accept = net::find_header(request.message.headers, "accept");
        return Reply{accept == "application/json" ? json(contents()) : net::make_error(406, "not acceptable")};
    };
    EXPECT_TRUE(produce().has_value());
    EXPECT_EQ(requests.size(), 2U);
    EXPECT_TRUE(produce().has_value());
    EXPECT_EQ(requests.size(), 3U) << "it is remembered";
    // Other statuses are just failures.
    node = make_http_beacon_node(*client, clock, shown);
    node->use_types(types);
    EXPECT_EQ(refused(net::make_error(503, "syncing")).code, ErrorCode::kUnavailable);
    EXPECT_EQ(requests.size(), 4U);
}

TEST_F(HttpBlocksTest, WithoutTypesNothingIsAsked) {
    node = make_http_beacon_node(*client, clock, shown);
    EXPECT_EQ(produce().error().code, ErrorCode::kInvalidArgument);
    EXPECT_EQ(run(node->block("head", soon())).error().code, ErrorCode::kInvalidArgument);
    EXPECT_EQ(run(node->aggregate(Slot{1}, {}, {}, soon())).error().code, ErrorCode::kInvalidArgument);
    EXPECT_EQ(run(node->sync_contribution(Slot{1}, 0, {}, soon())).error().code, ErrorCode::kInvalidArgument);
    EXPECT_TRUE(requests.empty());
}

class MinimalBlocksTest : public HttpBlocksTest {
protected:
    MinimalBlocksTest() {
        auto values = testing::spec_values();
        values["MAX_COMMITTEES_PER_SLOT"] = "4";
        values["SYNC_COMMITTEE_SIZE"] = "32";
        values["MAX_WITHDRAWALS_PER_PAYLOAD"] = "4";
        types = std::make_shared<const ethereum::TypeTable>(ethereum::ChainSpec::parse(values).value());
        node->use_types(types);
    }
};

TEST_F(MinimalBlocksTest, RecordedBlocksInBothForms) {
    SAMPLE_OR_SKIP(octets, "minimal/block_v3_ssz");
    SAMPLE_OR_SKIP(text, "minimal/block_v3_json");
    for (const Json::Value* recorded : {&octets, &text}) {
        answer_recorded(*recorded);
        BlockRequest asked = request();
        asked.slot = Slot{33};
        const auto block = run(node->produce_block(asked, soon()));
        ASSERT_TRUE(block.has_value()) << block.error().message;
        EXPECT_EQ(block.value().payload_value, Wei{0});
        EXPECT_EQ(block.value().consensus_value, Wei{1'431'066'000'000'000});
        EXPECT_EQ(block.value().object.bytes.size(), octets["response"]["body"]["ssz_bytes"].asUInt());
        EXPECT_EQ(block.value().object.find({"block", "proposer_index"}).as_uint(), 33U);
    }
}

TEST_F(MinimalBlocksTest, RecordedBlockOfTheChain) {
    SAMPLE_OR_SKIP(recorded, "minimal/block_head_v2");
    answer_recorded(recorded);
    const auto block = run(node->block("head", soon()));
    ASSERT_TRUE(block.has_value()) << block.error().message;
    EXPECT_EQ(block.value().fork, ForkName::kFulu);
    EXPECT_EQ(block.value().object.find({"message", "slot"}).as_uint(), 149U);
    expect_as_recorded(recorded);
}

// --- blocks of the chain ---

class ChainBlocksTest : public HttpBlocksTest {
protected:
    static constexpr const char* kBlinded = "/eth/v1/beacon/blinded_blocks/0x12";
    static constexpr const char* kFull = "/eth/v2/beacon/blocks/0x12";
    using Paths = std::vector<std::string>;

    void serve(const HttpResponse& blinded, const HttpResponse& full) {
        answer = [blinded, full](const ServerRequest& asked) { return Reply{asked.path == kBlinded ? blinded : full}; };
    }
    // Returns the paths that were requested.
    Paths read(const std::optional<Object>& expected) {
        requests.clear();
        const auto block = run(node->block("0x12", soon()));
        EXPECT_EQ(block ? std::optional{block.value().object} : std::nullopt, expected);
        error = block ? std::nullopt : std::optional{block.error().code};
        Paths paths;
        for (const ServerRequest& asked : requests) paths.push_back(asked.path);
        return paths;
    }
    void forget_failures() {
        node = make_http_beacon_node(*client, clock, shown, options);
        node->use_types(types);
    }

    Object full_block = default_object(of(ForkName::kFulu).signed_block);
    Object blinded_block = default_object(of(ForkName::kFulu).signed_blinded_block);
    HttpResponse not_found = net::make_error(404, "Block not found");
    std::optional<ErrorCode> error;
};

TEST_F(ChainBlocksTest, BlocksOfEachForkAreReadWithoutTransactionsInBothForms) {
    for (const ForkName fork : {ForkName::kElectra, ForkName::kFulu, ForkName::kGloas}) {
        const Object object = default_object(fork == ForkName::kGloas ? of(fork).signed_block : of(fork).signed_blinded_block);
        const Said said{.fork = std::string{to_string(fork)}};
        for (const bool as_json : {false, true}) {
            serve(as_json ? json(object, said) : ssz(object, said), not_found);
            EXPECT_EQ(read(object), Paths{kBlinded});
            EXPECT_EQ(run(node->block("0x12", soon())).value().fork, fork);
        }
    }
}

TEST_F(ChainBlocksTest, FullBlocksOfEachForkAreReadInBothForms) {
    for (const ForkName fork : {ForkName::kElectra, ForkName::kFulu, ForkName::kGloas}) {
        const Object object = default_object(of(fork).signed_block);
        const Said said{.fork = std::string{to_string(fork)}};
        for (const bool as_json : {false, true}) {
            serve(not_found, as_json ? json(object, said) : ssz(object, said));
            EXPECT_EQ(read(object).back(), kFull);
        }
    }
}

TEST_F(ChainBlocksTest, ANodeWithoutUsableBlindedBlocksIsAskedForFullOnes) {
    for (const HttpResponse& failure :
         {not_found, net::make_error(400, "not available"), net::make_error(403, "blocked"),
          net::make_error(500, "cannot convert"), json(full_block), net::make_response(200, "text/html", "<html>")}) {
        forget_failures();
        serve(failure, ssz(full_block));
        EXPECT_EQ(read(full_block), (Paths{kBlinded, kFull})) << failure.body;
        EXPECT_EQ(read(full_block), Paths{kFull}) << failure.body;
    }
}

TEST_F(ChainBlocksTest, AMissingBlockDoesNotEndTheUseOfBlindedOnes) {
    serve(not_found, not_found);
    EXPECT_EQ(read(std::nullopt), (Paths{kBlinded, kFull}));
    EXPECT_EQ(error, ErrorCode::kNotFound);
    serve(ssz(blinded_block), ssz(full_block));
    EXPECT_EQ(read(blinded_block), Paths{kBlinded});
}

TEST_F(ChainBlocksTest, BlindedBlocksAreTriedAgainIfFullOnesAreRefused) {
    const HttpResponse blocked = net::make_error(403, "blocked");
    serve(net::make_error(502, "bad gateway"), blocked);
    read(std::nullopt);
    serve(ssz(blinded_block), blocked);
    EXPECT_EQ(read(blinded_block), Paths{kBlinded});
}

TEST_F(ChainBlocksTest, OnlyTheRouteForFullBlocksSaysThatOneIsMissing) {
    serve(not_found, net::make_error(503, "syncing"));
    read(std::nullopt);
    EXPECT_EQ(error, ErrorCode::kUnavailable);
}

TEST_F(HttpBlocksTest, ABlockOfAnUnverifiedChainIsUnavailable) {
    Json::Value body = parse(json(default_object(of(ForkName::kFulu).signed_block)).body);
    body["execution_optimistic"] = true;
    answer_json(write(body));
    EXPECT_EQ(run(node->block("head", soon())).error().code, ErrorCode::kUnavailable);
    answer_with(404, "application/json", R"({"code":404,"message":"Block not found"})");
    EXPECT_EQ(run(node->block("7", soon())).error().code, ErrorCode::kNotFound);
}

// --- publishing ---

TEST_F(HttpBlocksTest, ABlockGoesOutAsSsz) {
    answer_with(200, "", "");
    for (const bool blinded : {false, true}) {
        const auto block = signed_block(blinded);
        EXPECT_TRUE(run(node->publish_block(block, soon())).has_value());
        EXPECT_EQ(requests.back().message.method, "POST");
        EXPECT_EQ(requests.back().message.url, blinded ? "/eth/v2/beacon/blinded_blocks" : "/eth/v2/beacon/blocks");
        EXPECT_EQ(last_header("content-type"), kOctets);
        EXPECT_EQ(last_header("eth-consensus-version"), "fulu");
        EXPECT_EQ(requests.back().message.body, text_of(block->object));
    }
}

TEST_F(HttpBlocksTest, ANodeThatTakesNoSszGetsJson) {
    for (const int status : {415, 406}) {
        node = make_http_beacon_node(*client, clock, shown);
        requests.clear();
        answer = [status](const ServerRequest& request) {
            const auto type = net::find_header(request.message.headers, "content-type");
            return Reply{type == kOctets ? net::make_error(status, "no") : net::make_response(200, "", "")};
        };
        const auto block = signed_block();
        EXPECT_TRUE(run(node->publish_block(block, soon())).has_value());
        EXPECT_EQ(requests.size(), 2U);
        EXPECT_EQ(last_header("content-type"), "application/json");
        EXPECT_EQ(last_header("eth-consensus-version"), "fulu");
        EXPECT_EQ(parse(requests.back().message.body), decode_to_json(*block->object.type, block->object.bytes));
        EXPECT_TRUE(run(node->publish_block(block, soon())).has_value());
        EXPECT_EQ(requests.size(), 3U) << "it is remembered";
    }
}

template <class T>
Task<void> count_success(Task<Result<T>> call, int& successes) {
    const Result<T> result = co_await std::move(call);
    if (result) ++successes;
}

TEST_F(HttpBlocksTest, BlocksAreDecodedAndEncodedOnWorkerThreads) {
    WorkerPool workers{1};
    std::promise<void> release;
    workers.start([released = release.get_future().share()] { released.wait(); }, 0);
    options.workers = &workers;
    node = make_http_beacon_node(*client, clock, shown, options);
    node->use_types(types);
    answer = [this](const ServerRequest& asked) {
        const bool of_chain = asked.path.ends_with("/head");
        return Reply{json(of_chain ? default_object(of(ForkName::kFulu).signed_block) : contents())};
    };
    int successes = 0;
    TaskGroup calls{io.get_executor()};
    calls.spawn("produce", count_success(node->produce_block(request(), soon()), successes));
    calls.spawn("read", count_success(node->block("head", soon()), successes));
    calls.spawn("publish", count_success(node->publish_block(signed_block(), soon()), successes));
    // While the only worker is busy, the loop serves other requests and none of the three calls ends.
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(run(node->register_validators(shared("[]"), soon())).has_value());
    EXPECT_EQ(successes, 0);
    EXPECT_EQ(std::ranges::count(requests, std::string{"/eth/v2/beacon/blocks"}, &ServerRequest::path), 0);
    release.set_value();
    run(calls.join());
    EXPECT_EQ(successes, 3);
}

TEST_F(HttpBlocksTest, ABlockThatTheNodeDoesNotTakeIsAFailure) {
    answer_with(400, "application/json", R"({"code":400,"message":"Invalid block: missing signature"})");
    const auto refused = run(node->publish_block(signed_block(), soon()));
    ASSERT_FALSE(refused.has_value());
    EXPECT_EQ(refused.error().code, ErrorCode::kRefused);
    EXPECT_THAT(refused.error().message, HasSubstr("missing signature"));
    answer_with(415, "application/json", "{}");
    EXPECT_FALSE(run(node->publish_block(signed_block(), soon())).has_value()) << "neither form";
}

TEST_F(HttpBlocksTest, ABlockThatWasOnlySentOnIsNoFailure_AnEnvelopeIs) {
    answer_with(202, "", "");
    const auto receipt = run(node->publish_block(signed_block(), soon()));
    ASSERT_TRUE(receipt.has_value());
    EXPECT_EQ(receipt.value(), BlockReceipt::kSentOn);
    answer_with(200, "", "");
    EXPECT_EQ(run(node->publish_block(signed_block(), soon())).value(), BlockReceipt::kTaken);
    answer_with(202, "", "");
    SignedEnvelope envelope;
    envelope.fork = ForkName::kGloas;
    envelope.object = default_object(of(ForkName::kGloas).signed_envelope_contents);
    const auto sent = run(node->publish_envelope(std::make_shared<const SignedEnvelope>(envelope), soon()));
    ASSERT_FALSE(sent.has_value());
    EXPECT_THAT(sent.error().message, HasSubstr("202"));
}

TEST_F(HttpBlocksTest, AnEnvelopeThatTekuAlreadyHasIsAccepted) {
    answer_always(
        net::make_error(400, "Failed broadcast validation: Already received execution payload envelope with block root"));
    SignedEnvelope envelope;
    envelope.fork = ForkName::kGloas;
    envelope.object = default_object(of(ForkName::kGloas).signed_envelope_contents);
    EXPECT_TRUE(run(node->publish_envelope(std::make_shared<const SignedEnvelope>(envelope), soon())).has_value());
    EXPECT_EQ(requests.size(), 1U);
}

TEST_F(HttpBlocksTest, AnEnvelopeGoesOutWithItsBlobs) {
    answer_with(200, "", "");
    SignedEnvelope envelope;
    envelope.fork = ForkName::kGloas;
    envelope.object = default_object(of(ForkName::kGloas).signed_envelope_contents);
    EXPECT_TRUE(run(node->publish_envelope(std::make_shared<const SignedEnvelope>(envelope), soon())).has_value());
    EXPECT_EQ(requests.back().message.url, "/eth/v1/beacon/execution_payload_envelopes");
    EXPECT_EQ(last_header("eth-consensus-version"), "gloas");
    EXPECT_EQ(last_header("eth-blob-data-included"), "true");
    EXPECT_EQ(last_header("content-type"), kOctets);
    EXPECT_EQ(requests.back().message.body, text_of(envelope.object));
    EXPECT_EQ(requests.size(), 1U);
}

TEST_F(HttpBlocksTest, ARejectedEnvelopeIsNotSentAgain) {
    answer = [](const ServerRequest&) { return Reply{net::make_error(400, "Invalid envelope")}; };
    SignedEnvelope envelope;
    envelope.fork = ForkName::kGloas;
    envelope.object = default_object(of(ForkName::kGloas).signed_envelope_contents);
    EXPECT_FALSE(run(node->publish_envelope(std::make_shared<const SignedEnvelope>(envelope), soon())).has_value());
    EXPECT_EQ(requests.size(), 1U);
}

}  // namespace
}  // namespace holdfast::beacon
