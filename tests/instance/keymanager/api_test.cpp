// Goal: responses have the statuses and formats that the Keymanager API specifies, and requests from real tools are accepted.
#include "instance/keymanager/api.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "instance/keymanager/access.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_tree.hpp"
#include "tests/instance/keymanager/managed_instance.hpp"

namespace holdfast::keymanager {
namespace {

using ::testing::HasSubstr;

std::string quoted(const std::string& text) { return json_line(Json::Value{text}); }

Task<Result<ethereum::SignedVoluntaryExit>> exit_of(PublicKey key, std::optional<Epoch> epoch) {
    if (key != key_of(0)) co_return failure(ErrorCode::kNotFound, "the chain knows no such validator");
    co_return ethereum::SignedVoluntaryExit{{epoch.value_or(Epoch{1000}), ValidatorIndex{5}}, Signature{{9}}};
}

struct ApiTest : ::testing::Test {
    protector::TemporaryDirectory directory{protector::TemporaryDirectory::Place::kMemory};
    TestEnvironment env;
    ManagedInstance instance{env, "primary", directory / "keymanager"};
    WorkerPool workers{0};
    duties::ProposerSettings settings;
    signing::KeySettings of_files;
    std::string token_file{directory / "token"};
    std::optional<ShareAndValidator> in_cluster;
    std::unique_ptr<Api> api;

    ApiTest() {
        EXPECT_TRUE(write_private_file(token_file, "old\nsecret-token\n\n"));
        ApiSources sources;
        sources.keystores = [] { return std::vector{key_of(0), key_of(1)}; };
        sources.remote_keys = [] { return std::vector{ListedRemoteKey{key_of(2), "http://127.0.0.1:9000"}}; };
        sources.has = [this](const PublicKey& key) { return instance.signs(key); };
        sources.settings = [this]() -> const duties::ProposerSettings& { return settings; };
        sources.of_files = [this](const PublicKey&) { return of_files; };
        sources.gas_limit_of_chain = [] { return std::optional<std::uint64_t>{36'000'000}; };
        sources.sign_exit = [](PublicKey key, std::optional<Epoch> epoch) { return exit_of(key, epoch); };
        sources.find_share = [this](const PublicKey&) { return in_cluster; };
        api = std::make_unique<Api>(*instance.manager, workers, token_file, std::move(sources));
        instance.configure(key_of(0));
    }

    net::HttpResponse ask(const std::string& method, const std::string& path, const std::string& body = {},
                          net::Headers headers = {{"authorization", "Bearer secret-token"}}) {
        net::ServerRequest request;
        request.message = {method, path, std::move(headers), body};
        request.path = path.substr(0, path.find('?'));
        request.query = !path.contains('?') ? "" : path.substr(path.find('?') + 1);
        return std::get<net::HttpResponse>(env.run(api->answer(std::move(request))));
    }
    static std::string of(std::uint64_t key, const std::string& what) {
        return "/eth/v1/validator/" + to_hex(key_of(key)) + "/" + what;
    }
};

TEST_F(ApiTest, Token_IsTheLastLineOfTheCurrentFile) {
    EXPECT_EQ(ask("GET", "/eth/v1/keystores", {}, {}).status, 401);
    EXPECT_EQ(ask("GET", "/eth/v1/keystores", {}, {{"authorization", "Bearer NIL"}}).status, 403);
    EXPECT_EQ(ask("GET", "/eth/v1/keystores", {}, {{"authorization", "Bearer old"}}).status, 403);
    EXPECT_EQ(ask("GET", "/eth/v1/keystores").status, 200);
    ASSERT_TRUE(write_private_file(token_file, "another"));
    EXPECT_EQ(ask("GET", "/eth/v1/keystores").status, 403);
    EXPECT_EQ(ask("GET", "/eth/v1/keystores", {}, {{"authorization", "bearer another"}}).status, 200);
}

// The share is in a third-party client, so the instance has no such key.
TEST_F(ApiTest, OnADvNode_TheClustersValuesAreReportedAndNotChanged) {
    in_cluster = ShareAndValidator{key_of(8), key_of(9)};
    settings.agreed[key_of(9)].message = {Address{{7}}, 45'000'000, 1, key_of(9)};
    for (const std::uint64_t key : {8U, 9U}) {
        EXPECT_THAT(ask("GET", of(key, "feerecipient")).body, HasSubstr(to_hex(Address{{7}})));
        EXPECT_THAT(ask("GET", of(key, "gas_limit")).body, HasSubstr("45000000"));
        for (const char* method : {"POST", "DELETE"}) {
            EXPECT_EQ(ask(method, of(key, "gas_limit"), R"({"gas_limit":"1"})").status, 403);
            EXPECT_THAT(ask(method, of(key, "feerecipient")).body, HasSubstr("holdfast distributed fee-recipient sign"));
        }
        EXPECT_THAT(ask("POST", of(key, "voluntary_exit")).body, HasSubstr("holdfast distributed exit sign"));
    }
    EXPECT_EQ(ask("POST", of(9, "graffiti"), R"({"graffiti":"x"})").status, 202);
    EXPECT_EQ(instance.manager->key_registry().choice(key_of(8)), signing::KeySettings{.graffiti = Root{{'x'}}});
}

TEST_F(ApiTest, TokenFile_IsCreatedOnce) {
    const std::string file = directory / "new";
    ASSERT_TRUE(prepare_token_file(file));
    const std::string token = read_token(file).value();
    EXPECT_EQ(token.size(), 64U);
    ASSERT_TRUE(prepare_token_file(file));
    EXPECT_EQ(read_token(file).value(), token);
    ASSERT_TRUE(write_private_file(file, "\n"));
    EXPECT_FALSE(prepare_token_file(file)) << "an empty token would admit any client";
}

TEST_F(ApiTest, WithoutAToken_WebPagesAreRejected) {
    net::ServerRequest request;
    request.message.headers = {{"host", "127.0.0.1:7500"}, {"authorization", "Bearer NIL"}};
    EXPECT_FALSE(refuse_web_page(request));
    for (const net::Header& bad :
         {net::Header{"origin", "http://evil.example"}, net::Header{"sec-fetch-site", "same-origin"}}) {
        net::ServerRequest page = request;
        page.message.headers.push_back(bad);
        EXPECT_TRUE(refuse_web_page(page)) << bad.name;
    }
    request.message.headers = {{"host", "evil.example:7500"}};
    EXPECT_TRUE(refuse_web_page(request)) << "DNS rebinding";
}

TEST_F(ApiTest, Keystores_AreListed) {
    const std::string body = ask("GET", "/eth/v1/keystores").body;
    EXPECT_THAT(body,
                HasSubstr("\"validating_pubkey\":\"" + to_hex(key_of(0)) + "\",\"derivation_path\":\"\",\"readonly\":true"));
    EXPECT_THAT(ask("GET", "/eth/v1/remotekeys").body,
                HasSubstr("\"pubkey\":\"" + to_hex(key_of(2)) + "\",\"url\":\"http://127.0.0.1:9000\",\"readonly\":true"));
    EXPECT_EQ(ask("PUT", "/eth/v1/keystores").status, 405);
    EXPECT_EQ(ask("GET", "/eth/v1/nothing").status, 404);
}

// Some tools send the slashing-protection data as an object, some as an empty string.
TEST_F(ApiTest, Import_AcceptsSlashingProtectionInEveryForm) {
    const std::string history = history_of({attested(key_of(1), 990)});
    std::uint64_t key = 1;
    for (const std::string& form : {quoted(history), history, std::string{"\"\""}, std::string{"null"}}) {
        const std::string body = "{\"keystores\":[" + quoted(sealed(key++).keystore) +
                                 "],\"passwords\":[\"secret\"],\"slashing_protection\":" + form + "}";
        const auto response = ask("POST", "/eth/v1/keystores", body);
        EXPECT_EQ(response.status, 200);
        EXPECT_THAT(response.body, HasSubstr("{\"data\":[{\"status\":\"imported\"")) << form;
        // Only the first key is in the history.
        EXPECT_EQ(response.body.contains("warning"), form == history) << form;
    }
    EXPECT_EQ(env.protectors.records.at(key_of(1)).attestation->target, Epoch{990});
}

TEST_F(ApiTest, Import_FewerPasswordsThanKeystores_BadRequest) {
    const auto response = ask("POST", "/eth/v1/keystores", "{\"keystores\":[\"{}\",\"{}\"],\"passwords\":[\"x\"]}");
    EXPECT_EQ(response.status, 400);
    EXPECT_THAT(response.body, HasSubstr("2 keystores but 1 passwords"));
    for (const char* body : {"", "[]", "{}", "{\"keystores\":1,\"passwords\":[]}"}) {
        EXPECT_EQ(ask("POST", "/eth/v1/keystores", body).status, 400) << body;
    }
}

TEST_F(ApiTest, Delete_ReturnsSlashingProtectionAsAString) {
    instance.import({sealed(1)}, history_of({attested(key_of(1), 990)}));
    const auto response = ask("DELETE", "/eth/v1/keystores", "{\"pubkeys\":[\"" + to_hex(key_of(1)) + "\"]}");
    EXPECT_EQ(response.status, 200);
    const Json::Value body = parse_object(response.body).value();
    EXPECT_EQ(body["data"][0]["status"].asString(), "deleted");
    const Json::Value history = parse_object(body["slashing_protection"].asString()).value();
    EXPECT_EQ(history["data"][0]["signed_attestations"][0]["target_epoch"].asString(), "990");
}

TEST_F(ApiTest, FeeRecipient_SetAndDeleted) {
    const std::string path = of(0, "feerecipient");
    EXPECT_EQ(ask("GET", path).status, 404) << "no fee recipient is set";
    settings.otherwise.fee_recipient = Address{{1}};
    EXPECT_THAT(ask("GET", path).body, HasSubstr("\"ethaddress\":\"0x0100000000000000000000000000000000000000\""));
    const std::string request_body = "{\"ethaddress\":\"0x8943545177806ed17b9f23f0a21ee5948ecaa776\"}";
    EXPECT_EQ(ask("POST", path, request_body).status, 202);
    EXPECT_EQ(to_hex(*instance.manager->key_registry().choice(key_of(0)).fee_recipient),
              "0x8943545177806ed17b9f23f0a21ee5948ecaa776");
    EXPECT_EQ(ask("DELETE", path).status, 204);
    EXPECT_EQ(ask("DELETE", path).status, 204) << "nothing was set";
    EXPECT_TRUE(instance.manager->key_registry().choice(key_of(0)).empty());
    of_files.fee_recipient = Address{{2}};
    EXPECT_EQ(ask("DELETE", path).status, 403) << "it is set in a file";
    for (const char* bad :
         {"{}", "{\"ethaddress\":\"0x12\"}", "{\"ethaddress\":\"0x0000000000000000000000000000000000000000\"}"}) {
        EXPECT_EQ(ask("POST", path, bad).status, 400) << bad;
    }
    EXPECT_EQ(ask("GET", of(4, "feerecipient")).status, 404);
    EXPECT_EQ(ask("POST", of(4, "feerecipient"), request_body).status, 404);
    EXPECT_EQ(ask("GET", "/eth/v1/validator/0x12/feerecipient").status, 400);
}

TEST_F(ApiTest, GasLimitAndGraffiti) {
    EXPECT_THAT(ask("GET", of(0, "gas_limit")).body, HasSubstr("\"gas_limit\":\"36000000\""));
    EXPECT_EQ(ask("POST", of(0, "gas_limit"), "{\"gas_limit\":\"45000000\"}").status, 202);
    EXPECT_EQ(instance.manager->key_registry().choice(key_of(0)).gas_limit, 45'000'000U);
    EXPECT_EQ(ask("POST", of(0, "gas_limit"), "{\"gas_limit\":\"0\"}").status, 400);
    EXPECT_THAT(ask("GET", of(0, "graffiti")).body, HasSubstr("\"graffiti\":\"\"")) << "the beacon node's default";
    EXPECT_EQ(ask("POST", of(0, "graffiti"), "{\"graffiti\":\"hello\"}").status, 202);
    EXPECT_EQ(ask("POST", of(0, "graffiti"), "{\"graffiti\":\"" + std::string(33, 'a') + "\"}").status, 400);
    EXPECT_EQ(instance.manager->key_registry().choice(key_of(0)).gas_limit, 45'000'000U)
        << "setting graffiti keeps the gas limit";
    settings.otherwise.graffiti = signing::parse_graffiti("hello").value();
    EXPECT_THAT(ask("GET", of(0, "graffiti")).body, HasSubstr("\"graffiti\":\"hello\""));
}

TEST_F(ApiTest, BuilderConfig_IsReplacedWhole_AndShownWithItsDefaults) {
    const std::string path = of(0, "builder_config");
    const auto stored = [this] { return instance.manager->key_registry().choice(key_of(0)); };
    EXPECT_EQ(ask("GET", path).body, "{\"data\":{\"builder_boost_factor\":\"0\",\"builders\":[],\"min_bid\":\"0\"}}\n");
    EXPECT_EQ(ask("POST", path, R"({"min_bid":"1000","builders":[{"url":"https://B.example/"}]})").status, 202);
    settings.by_key[key_of(0)] = stored();
    const Json::Value shown = parse_object(ask("GET", path).body).value()["data"];
    EXPECT_EQ(json_line(shown["builders"]),
              R"([{"auth_data":"0x622e6578616d706c65","builder_boost_factor":"90","builder_pubkeys":[],)"
              R"("max_execution_payment":"0","min_bid":"1000","url":"https://B.example/"}])");
    EXPECT_EQ(ask("POST", path, json_line(shown)).status, 202);
    const signing::KeySettings before = stored();
    for (const char* body : {"[]", R"({"min_bid":"-1"})", R"({"minbid":"1"})", R"({"builders":{}})", R"({"builders":[{}]})",
                             R"({"builders":[{"url":"https://a.example","auth_data":"0x"}]})",
                             R"({"builders":[{"url":"https://a.example"},{"url":"https://a.example"}]})"}) {
        EXPECT_EQ(ask("POST", path, body).status, 400) << body;
    }
    EXPECT_EQ(stored(), before);
    EXPECT_EQ(ask("POST", path, R"({"min_bid":"5"})").status, 202);
    EXPECT_EQ(stored().builder_config, signing::BuilderSettings{.min_bid = 5});
    EXPECT_EQ(ask("DELETE", path).status, 204);
    EXPECT_TRUE(stored().empty());
}

TEST_F(ApiTest, VoluntaryExit_IsSignedForAnEpoch) {
    const auto response = ask("POST", of(0, "voluntary_exit?epoch=256"));
    EXPECT_EQ(response.status, 200);
    EXPECT_THAT(response.body,
                HasSubstr("{\"data\":{\"message\":{\"epoch\":\"256\",\"validator_index\":\"5\"},\"signature\":\"0x09"));
    EXPECT_THAT(ask("POST", of(0, "voluntary_exit")).body, HasSubstr("\"epoch\":\"1000\""));
    EXPECT_EQ(ask("POST", of(0, "voluntary_exit?epoch=-1")).status, 400);
    EXPECT_EQ(ask("POST", of(4, "voluntary_exit")).status, 404);
    instance.configure(key_of(1));  // not on the chain yet
    EXPECT_EQ(ask("POST", of(1, "voluntary_exit")).status, 404);
}

}  // namespace
}  // namespace holdfast::keymanager
