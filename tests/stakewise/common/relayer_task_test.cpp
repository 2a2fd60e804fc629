// Goal: a node signs what its cluster's vault needs, and nothing that would cost it the stake.
#include "stakewise/common/relayer_task.hpp"

#include <gtest/gtest.h>
#include <json/reader.h>

#include <memory>

#include "shared/ethereum/bls.hpp"
#include "stakewise/common/error_detail.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::stakewise {
namespace {

const Address kVault{{0x5a}};
constexpr Gwei kOne{32'000'000'000};

KnownValidator known(std::uint8_t number) {
    KnownValidator one{PublicKey{{number}}, kVault, "home", 3, {}};
    for (std::uint8_t node = 1; node <= 4; ++node) one.shares.push_back({node, PublicKey{{number, node}}});
    return one;
}

std::string listed(const std::string& type, const std::string& shares) {
    return R"({"validators":[{"vault":")" + to_hex(kVault) + R"(","public_key":")" + to_hex(PublicKey{{1}}) +
           R"(","amount":32000000000,"validator_index":100,"validator_type":")" + type + R"(","share_indexes_ready":)" +
           shares + R"(,"something_new":true}]})";
}

TEST(SidecarList, Read) {
    const auto list = read_list(listed("0x02", "[1,4]"), false);
    ASSERT_TRUE(list) << list.error().message;
    ASSERT_EQ(list.value().size(), 1U);
    const ListedValidator& one = list.value()[0];
    EXPECT_EQ(one.key, PublicKey{{1}});
    EXPECT_EQ(one.index, ValidatorIndex{100});
    EXPECT_EQ(one.deposit, (Deposit{kVault, ValidatorType::kCompounding, kOne}));
    EXPECT_EQ(one.shares, (std::vector<std::uint64_t>{1, 4}));
}

// Uses a recorded list from StakeWise's relayer and the signatures that StakeWise's sidecar returned for it.
TEST(SidecarList, MatchesReferenceSignatures) {
    const Json::Value sample = read_sample("http_generation_2.json");
    const Json::Value cluster = read_sample("cluster.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const Network& network = *find_network("hoodi").value();
    const auto sign = [](const Json::Value& secret, const signing::Message& message) {
        const ethereum::HashedMessage hashed{ethereum::compute_signing_root(message.object_root, message.domain)};
        return to_hex(ethereum::bls_sign(array_of<32>(secret), hashed));
    };
    std::vector<ListedValidator> list;
    for (const Json::Value& exchange : sample["exchanges"]) {
        if (exchange["call"].asString() == "GET /validators") {
            const auto read = read_list(Json::writeString(Json::StreamWriterBuilder{}, exchange["answer"]), false);
            ASSERT_TRUE(read) << read.error().message;
            list = read.value();
        }
        if (exchange["call"].asString() != "POST /signatures" || list.empty()) continue;
        ASSERT_EQ(list.size(), 2U);
        for (Json::ArrayIndex i = 0; i < list.size(); ++i) {
            const Json::Value& theirs = exchange["request"]["shares"][i];
            const Json::Value& secret = cluster["validators"][i]["shares"][0]["secret"];
            EXPECT_EQ(to_hex(list[i].key), theirs["public_key"].asString());
            EXPECT_EQ(sign(secret, exit_message(network, list[i].index)), theirs["exit_signature"].asString());
            EXPECT_EQ(sign(secret, deposit_message(network, list[i].key, *list[i].deposit)),
                      theirs["deposit_signature"].asString());
        }
        return;
    }
    FAIL() << "the samples have no signatures";
}

TEST(SidecarList, RejectsInvalidLists) {
    EXPECT_FALSE(read_list(listed("0x03", "[]"), false));
    EXPECT_FALSE(read_list(listed("0x01", "3"), false));
    EXPECT_FALSE(read_list(listed("0x01", "[]"), true));
    EXPECT_FALSE(read_list("[]", false));
    EXPECT_FALSE(read_list("", false));
}

TEST(SidecarKeys, OwnSharesAreFoundInTheLock) {
    const std::vector<KnownValidator> validators{known(1), known(2)};
    std::vector<std::string> notes;
    const auto own = find_own(validators, {PublicKey{{1, 3}}, PublicKey{{9}}}, notes);
    ASSERT_EQ(own.size(), 1U);
    EXPECT_EQ(own[0].index, 3U);
    EXPECT_EQ(own[0].validator, &validators.front());
    EXPECT_EQ(notes.size(), 2U);  // a validator without a key here, and a key without a validator
}

TEST(SidecarRefusals, TheVaultsOwnDepositOnly) {
    const KnownValidator validator = known(1);
    ListedValidator listed{validator.key, ValidatorIndex{100}, Deposit{kVault, ValidatorType::kOrdinary, kOne}, {}};
    EXPECT_EQ(refusal_reason(listed, validator, KeyState::kUnused), "");
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kValidator), "");
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kPending), "");
    listed.deposit->amount = Gwei{1};
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kUnused), "");
    listed.deposit->amount = kOne;
    listed.deposit->vault = Address{{0x66}};
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kUnused), "");
    listed.deposit.reset();
    EXPECT_EQ(refusal_reason(listed, validator, KeyState::kUnused), "");
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kValidator), "");
    EXPECT_NE(refusal_reason(listed, validator, KeyState::kPending), "");
}

TEST(SidecarSubmission, HasTheFieldsThatBothRelayersNeed) {
    const KnownValidator validator = known(1);
    const OwnShare third{PublicKey{{1, 3}}, 3, &validator};
    const OwnShare fourth{PublicKey{{1, 4}}, 4, &validator};
    const std::string text =
        write_signatures(3, {{&third, Signature{{7}}, Signature{{8}}}, {&fourth, Signature{{9}}, Signature{{9}}}});
    Json::Value body;
    ASSERT_TRUE(std::unique_ptr<Json::CharReader> { Json::CharReaderBuilder{}.newCharReader() }
                -> parse(text.data(), text.data() + text.size(), &body, nullptr));
    EXPECT_EQ(body["share_index"].asUInt(), 3U);
    ASSERT_EQ(body["shares"].size(), 1U);
    EXPECT_EQ(body["shares"][0]["public_key"].asString(), to_hex(validator.key));
    EXPECT_EQ(body["shares"][0]["exit_signature"].asString(), to_hex(Signature{{7}}));
    EXPECT_EQ(body["shares"][0]["deposit_signature"].asString(), to_hex(Signature{{8}}));
    EXPECT_EQ(body["shares"][0]["public_key_shares"].size(), 4U);
}

TEST(ErrorDetail, HasFieldsAndReasonsButNoValues) {
    EXPECT_EQ(describe_error_detail(R"({"detail":[{"loc":["body","shares",0],"msg":"too short","input":"0x5ec2e7"},)"
                                    R"({"msg":"missing","input":{"exit_signature":"0x5ec2e7"}}]})"),
              "body.shares.0: too short; missing");
    EXPECT_EQ(describe_error_detail(R"({"detail":"Stale token"})"), "Stale token");
    for (const char* body : {"", "0x5ec2e7", R"({"echo":"0x5ec2e7"})", R"({"detail":["0x5ec2e7",{"msg":[]}]})"}) {
        EXPECT_EQ(describe_error_detail(body), "no reason in a known format") << body;
    }
}

}  // namespace
}  // namespace holdfast::stakewise
