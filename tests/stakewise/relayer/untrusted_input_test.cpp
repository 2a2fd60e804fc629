// Goal: untrusted input is validated: tokens, IPFS files, oracle configurations and requests.
#include <gtest/gtest.h>

#include "shared/ethereum/interop_keys.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/chain.hpp"
#include "stakewise/relayer/ipfs.hpp"
#include "stakewise/relayer/listing.hpp"
#include "stakewise/relayer/token.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::relayer {
namespace {

TEST(Token, ChecksReferenceTokens) {
    const Json::Value sample = stakewise::read_sample("jwt.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const auto secret = parse_token_secret(sample["secret_file_content"].asString() + "\n").value();
    const WallTime made{std::chrono::seconds{sample["iat"].asInt64()}};
    const auto check = [&](const std::string& header, WallTime now) {
        const Result<void> checked = check_token(header, secret, now);
        return checked ? "" : checked.error().message;
    };
    const std::string good = "Bearer " + sample["token"].asString();
    EXPECT_EQ(check(good, made), "");
    EXPECT_EQ(check(good, made + std::chrono::seconds{60}), "");
    EXPECT_EQ(check(good, made - std::chrono::seconds{60}), "");
    EXPECT_EQ(check(good, made + std::chrono::seconds{61}), "Stale token");
    EXPECT_EQ(check(good, made - std::chrono::seconds{61}), "Stale token");
    EXPECT_EQ(check("", made), "Missing bearer token");
    EXPECT_EQ(check("Basic abc", made), "Missing bearer token");
    EXPECT_EQ(check("Bearer " + sample["algorithm_none"].asString(), made), "Invalid token");
    EXPECT_EQ(check("Bearer " + sample["without_iat"].asString(), made), "Invalid token");
    EXPECT_EQ(check("Bearer x.y", made), "Invalid token");
    std::string changed = good;
    changed[changed.size() - 5] = changed[changed.size() - 5] == 'a' ? 'b' : 'a';
    EXPECT_EQ(check(changed, made), "Invalid token");
    std::vector<std::uint8_t> other = secret;
    other[0] ^= 1U;
    EXPECT_FALSE(check_token(good, other, made));
}

TEST(Token, Secrets) {
    EXPECT_TRUE(parse_token_secret("0x" + std::string(64, 'a')));
    EXPECT_FALSE(parse_token_secret(std::string(62, 'a')));
    EXPECT_FALSE(parse_token_secret(std::string(64, 'x')));
}

// `printf 'holdfast\n' | ipfs add -`, and the same with --cid-version 1, which keeps small files as they are.
TEST(Ipfs, VerifiesContentAgainstTheCid) {
    const std::string block{"\x0a\x0f\x08\x02\x12\x09holdfast\n\x18\x09", 17};
    const std::string name = "QmZyPrUu2VbGUMAWGvFcXAHEpcxJUAvCBHbBLEKi9qvZQJ";
    const std::string raw_name = "bafkreidcbqdt3ftsilpcz6rh4tdd2y2kmuebxfnc4m3jn5wm27h37csuvm";
    const auto file = open_ipfs_block(name, block);
    EXPECT_EQ(file ? file.value() : file.error().message, "holdfast\n");
    const auto raw = open_ipfs_block(raw_name, "holdfast\n");
    EXPECT_EQ(raw ? raw.value() : raw.error().message, "holdfast\n");
    EXPECT_EQ(open_ipfs_block(name, "holdfast\n").error().code, ErrorCode::kRefused);
    EXPECT_EQ(open_ipfs_block(raw_name, block).error().code, ErrorCode::kRefused);
    for (const char* no_name : {"", "Qm", "Qm0", "b", "baf", "zb2rh", "../x"}) EXPECT_FALSE(open_ipfs_block(no_name, block));
}

TEST(Oracles, ValidatesTheConfiguration) {
    // The configuration omits the key's prefix byte.
    const std::string key = "0x" + to_hex(ethereum::secp256k1_public_key(ethereum::interop_secret(1))).substr(4);
    const auto text = [&](const std::string& threshold) {
        return R"({"oracles":[{"public_key":")" + key + R"(","endpoints":["http://a"]}],"exit_signature_recover_threshold":)" +
               threshold + "}";
    };
    const auto good = read_oracles(text("1"), "Qm", 5);
    ASSERT_TRUE(good) << good.error().message;
    EXPECT_EQ(good.value().keys.size(), 1U);
    EXPECT_FALSE(read_oracles(text("0"), "Qm", 5));
    EXPECT_FALSE(read_oracles(text("2"), "Qm", 5));
    EXPECT_FALSE(read_oracles(text("\"1\""), "Qm", 5));
    EXPECT_FALSE(read_oracles("{}", "Qm", 5));
}

TEST(Requests, ReportsAllErrors) {
    Body body{R"({"share_index":-1,"shares":[]})"};
    EXPECT_TRUE(read_shares(body, false).empty());
    const net::HttpResponse refusal = body.refusal();
    EXPECT_EQ(refusal.status, 422);
    EXPECT_NE(refusal.body.find(R"(["body","share_index"])"), std::string::npos) << refusal.body;
    EXPECT_NE(refusal.body.find(R"(["body","shares"])"), std::string::npos) << refusal.body;
    for (const char* wrong :
         {"", "[]", "{", R"({"share_index":1,"shares":[1]})", R"({"share_index":1,"shares":[{"public_key":1}]})"}) {
        Body other{wrong};
        (void)read_shares(other, true);
        EXPECT_FALSE(other.good()) << wrong;
    }
}

TEST(Requests, TooManyValues_RefusedBeforeParsing) {
    std::string text = R"({"unused":[)";
    for (int i = 0; i < 70'000; ++i) text += "[[0]],";
    const Body body{text + "0]}"};
    EXPECT_FALSE(body.good());
    EXPECT_NE(body.refusal().body.find("more than 200000 JSON values"), std::string::npos);
}

TEST(Requests, HexadecimalInEveryForm) {
    const std::string key(96, 'A');
    const std::string signature(192, 'b');
    Body body{R"({"share_index":3,"more":1,"shares":[{"public_key":")" + key + R"(","exit_signature":"0x)" + signature +
              "\"}]}"};
    const auto shares = read_shares(body, true);
    ASSERT_TRUE(body.good());
    EXPECT_EQ(to_hex(shares[0].key), "0x" + std::string(96, 'a'));
}

}  // namespace
}  // namespace holdfast::relayer
