// Builders from Gloas on: proposer requests, bid selection, and the builder URL sent with a published block.
#include "tests/simulator/client.hpp"

namespace holdfast::sim {
namespace {

class Builders : public ClientTest {
protected:
    static constexpr Slot kSlot{1};
    static constexpr const char* kUrl = "https://Builder.example.com:8443/bids";

    // Builders bid in every slot.
    void SetUp() override {
        SimulationOptions options = proposing();
        options.config.fulu_epoch = Epoch{0};
        options.config.gloas_epoch = Epoch{0};
        options.builder_every = 1;
        start(options);
        go_to(kSlot, 50);
    }

    Json::Value auth(std::uint64_t signer, Slot slot = kSlot, const std::string& data = "builder.example.com") {
        const BuilderRequestAuth message{Bytes(data.begin(), data.end()), slot};
        const Root root = Domains{config()}.builder_signing_root(root_of(message), Purpose::kBuilderRequest);
        Json::Value json;
        json["message"]["data"] = to_hex(message.data.data(), message.data.size());
        json["message"]["slot"] = to_string(slot);
        json["signature"] = to_hex(sign(interop_secret(signer), root));
        return json;
    }
    // A builder configuration with one builder.
    static std::string builder_config(const Json::Value& auth, const std::string& boost = "100",
                                      const std::string& min_bid = "0") {
        Json::Value entry;
        entry["url"] = kUrl;
        entry["auth"] = auth;
        entry["builder_pubkeys"] = Json::arrayValue;
        entry["max_execution_payment"] = "0";
        entry["min_bid"] = min_bid;
        entry["builder_boost_factor"] = boost;
        Json::Value json;
        json["min_bid"] = "0";
        json["builder_boost_factor"] = "0";
        json["builders"].append(entry);
        return one_line(json);
    }
    static std::string url_of(const net::HttpResponse& response) {
        return std::string{net::find_header(response.headers, "eth-builder-url").value_or("")};
    }
    static std::string builder_of(const Json::Value& block) {
        return block["body"]["signed_execution_payload_bid"]["message"]["builder_index"].asString();
    }
    // Signs the block that contains the winning bid.
    std::string signed_block(const net::HttpResponse& response) {
        const Json::Value message = parsed(response.body)["data"];
        const Object block = from_json(types(kSlot).block, message).value();
        Json::Value json;
        json["message"] = message;
        json["signature"] = to_hex(sign_as(proposer(kSlot), block.root(), Purpose::kProposer, kSlot));
        return one_line(json);
    }
    int publish(const std::string& block, net::Headers headers) {
        headers.push_back({"content-type", "application/json"});
        headers.push_back({"eth-consensus-version", "gloas"});
        return ask(0, "POST", "/eth/v2/beacon/blocks", block, std::move(headers)).status;
    }
    Json::Value counts() { return admin_get("/score")["counts"]; }
};

constexpr const char* kSelfBuild = "18446744073709551615";

TEST_F(Builders, LocalBuildIncludesPayloadAndValue) {
    const net::HttpResponse response = ask_for_block(0, kSlot);
    const Json::Value reply_json = parsed(response.body);
    EXPECT_EQ(reply_json["execution_payload_included"], true);
    EXPECT_EQ(builder_of(reply_json["data"]["block"]), kSelfBuild);
    EXPECT_EQ(reply_json["execution_payload_value"],
              std::string{*net::find_header(response.headers, "eth-execution-payload-value")});
    EXPECT_EQ(url_of(response), "");
}

TEST_F(Builders, IncompleteRequestIsRejected) {
    const std::string url = block_url(kSlot, "v4");
    const net::Headers json{{"content-type", "application/json"}, {"eth-consensus-version", "gloas"}};
    EXPECT_EQ(ask(0, "POST", url, kLocalBuild, json).status, 200);
    EXPECT_EQ(ask(0, "POST", url, "", json).status, 400);
    EXPECT_EQ(ask(0, "POST", url, R"({"min_bid":"0","builder_boost_factor":"0"})", json).status, 400);
    EXPECT_EQ(ask(0, "POST", url, kLocalBuild, {json[0]}).status, 400) << "no version";
    EXPECT_EQ(ask(0, "POST", url, kLocalBuild, {json[0], {"eth-consensus-version", "fulu"}}).status, 400);
    EXPECT_EQ(ask(0, "POST", url, kLocalBuild, {json[1]}).status, 415);
    std::string without = url;
    without.replace(without.find("include_payload=true"), 20, "x=1");
    EXPECT_EQ(ask(0, "POST", without, kLocalBuild, json).status, 400) << "include_payload is missing";
    EXPECT_EQ(ask(0, "GET", url).status, 405);
}

TEST_F(Builders, ConfiguredBuilderWinsAndItsUrlIsReturned) {
    const net::HttpResponse response = ask_for_block(0, kSlot, builder_config(auth(proposer(kSlot))));
    const Json::Value reply_json = parsed(response.body);
    EXPECT_EQ(url_of(response), kUrl);
    EXPECT_EQ(reply_json["execution_payload_included"], false);
    EXPECT_NE(builder_of(reply_json["data"]), kSelfBuild);
    const Json::Value& bid = reply_json["data"]["body"]["signed_execution_payload_bid"]["message"];
    EXPECT_EQ(reply_json["execution_payload_value"].asString(), bid["value"].asString() + "000000000");
    EXPECT_EQ(counts()["builder requests"], 1);
}

TEST_F(Builders, P2pBidHasNoBuilderUrl) {
    const net::HttpResponse response = ask_for_block(0, kSlot, R"({"min_bid":"0","builder_boost_factor":"100","builders":[]})");
    EXPECT_NE(builder_of(parsed(response.body)["data"]), kSelfBuild);
    EXPECT_EQ(url_of(response), "");
}

TEST_F(Builders, BoostFactorAndMinimumBidApply) {
    const Json::Value own = auth(proposer(kSlot));
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(own, "0"))), "");
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(own, "100", "1000000000000"))), "");
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(own, "18446744073709551615"))), kUrl);
}

TEST_F(Builders, InvalidAuthenticationIsRejected) {
    const std::uint64_t index = proposer(kSlot);
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(auth(index + 1)))), "");
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(auth(index, Slot{2})))), "");
    EXPECT_EQ(url_of(ask_for_block(0, kSlot, builder_config(auth(index, kSlot, kUrl)))), "");
    EXPECT_EQ(counts()["builder request with an invalid signature"], 1);
    EXPECT_EQ(counts()["builder request for another slot"], 1);
    EXPECT_EQ(counts()["builder request with other data than agreed"], 1);
}

TEST_F(Builders, BlockPublishedWithBuilderUrlIsScoredCorrect) {
    const std::string block = signed_block(ask_for_block(0, kSlot, builder_config(auth(proposer(kSlot)))));
    EXPECT_EQ(publish(block, {{"eth-builder-url", kUrl}}), 200);
    EXPECT_FALSE(counts().isMember("block without the URL of its builder"));
    go_to(Slot{3}, 0);
    EXPECT_EQ(kinds(kSlot)["proposal"]["right"], 1);
}

TEST_F(Builders, BlockPublishedWithoutBuilderUrlIsScoredIncorrect) {
    const std::string block = signed_block(ask_for_block(0, kSlot, builder_config(auth(proposer(kSlot)))));
    EXPECT_EQ(publish(block, {}), 200);
    EXPECT_EQ(counts()["block without the URL of its builder"], 1);
    go_to(Slot{3}, 0);
    EXPECT_EQ(kinds(kSlot)["proposal"]["accepted"], 1);
    EXPECT_EQ(kinds(kSlot)["proposal"]["right"], 0);
}

TEST_F(Builders, PreferencesEntriesAreValidatedSeparately) {
    const auto entry = [&](std::uint64_t validator, const Json::Value& its_auth) {
        Json::Value json;
        json["proposer_pubkey"] = to_hex(keys().key(validator));
        json["url"] = kUrl;
        json["auth"] = its_auth;
        json["max_execution_payment"] = "1000000000";
        return json;
    };
    const auto submit = [&](const Json::Value& list) {
        return ask(0, "POST", "/eth/v1/validator/builder_preferences", one_line(list),
                   {{"content-type", "application/json"}, {"eth-consensus-version", "gloas"}});
    };
    Json::Value list = Json::arrayValue;
    EXPECT_EQ(submit(list).status, 400);
    list.append(entry(3, auth(3, Slot{9})));
    EXPECT_EQ(submit(list).status, 200);
    list.append(entry(3, auth(4, Slot{9})));
    list.append(entry(3, auth(3, Slot{0})));
    list.append("nonsense");
    const net::HttpResponse response = submit(list);
    EXPECT_EQ(response.status, 400);
    const Json::Value failures = parsed(response.body)["failures"];
    ASSERT_EQ(failures.size(), 3U) << response.body;
    EXPECT_EQ(failures[0]["index"], 1);
    EXPECT_EQ(failures[0]["message"], "builder preferences with an invalid signature");
    EXPECT_EQ(failures[1]["message"], "builder preferences for a slot that has passed");
    EXPECT_EQ(counts()["builder preferences"], 2);
}

TEST_F(Builders, OmittedPayloadIsFetchedAndPublishedAtTheProducingNode) {
    std::string url = block_url(kSlot, "v4");
    url.replace(url.find("include_payload=true"), 20, "include_payload=false");
    const net::HttpResponse response =
        ask(0, "POST", url, kLocalBuild, {{"content-type", "application/json"}, {"eth-consensus-version", "gloas"}});
    const Json::Value reply_json = parsed(response.body);
    EXPECT_EQ(reply_json["execution_payload_included"], false);
    EXPECT_EQ(builder_of(reply_json["data"]), kSelfBuild);
    const Object block = from_json(types(kSlot).block, reply_json["data"]).value();
    const std::string envelope_url = "/eth/v1/validator/execution_payload_envelopes/1/" + to_hex(block.root());
    EXPECT_EQ(ask(1, "GET", envelope_url).status, 404);
    const Json::Value message = get(0, envelope_url)["data"];
    const Object envelope = from_json(types(kSlot).execution_payload_envelope, message).value();
    ASSERT_EQ(publish(signed_block(response), {}), 200);
    Json::Value signed_envelope;
    signed_envelope["message"] = message;
    signed_envelope["signature"] = to_hex(sign_as(proposer(kSlot), envelope.root(), Purpose::kEnvelope, kSlot));
    const net::Headers headers{
        {"content-type", "application/json"}, {"eth-consensus-version", "gloas"}, {"eth-blob-data-included", "false"}};
    const std::string to = "/eth/v1/beacon/execution_payload_envelopes";
    EXPECT_EQ(ask(1, "POST", to, one_line(signed_envelope), headers).status, 400);
    EXPECT_EQ(ask(0, "POST", to, one_line(signed_envelope), headers).status, 200);
}

TEST(DefaultAuthData, IsTheHostName) {
    EXPECT_EQ(default_auth_data("https://builder.example.com/"), "builder.example.com");
    EXPECT_EQ(default_auth_data("HTTPS://Builder.Example.com:443/bids?x=1"), "builder.example.com");
    EXPECT_EQ(default_auth_data("https://user:pw@builder.example.com/"), "builder.example.com");
    EXPECT_EQ(default_auth_data("https://10.0.0.5:18550/eth/v1/builder"), "10.0.0.5");
    EXPECT_EQ(default_auth_data("https://[0:0:0:0:0:0:0:1]:8443/"), "[::1]");
    EXPECT_EQ(default_auth_data("builder"), "");
}

}  // namespace
}  // namespace holdfast::sim
