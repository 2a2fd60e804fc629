// Goal: the signed root equals the one that the client computes for the message, or nothing is signed. Method: requests
// recorded from real clients ($HOLDFAST_SHARED) with their own roots, and synthetic requests with independently computed roots.
#include "signer/request.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <json/reader.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::signer {
namespace {

using testing::AllOf;
using testing::HasSubstr;

constexpr const char* kGenesisRoot = "0x7e6ff9aac2fc3b18ebb9d470080c59656e9399eb2c9e8cf57e95747243970316";

Chain chain_of(const std::string& genesis_root = kGenesisRoot) {
    return {parse_hex<Root>(genesis_root).value(), 8,
            parse_fork_versions({"genesis=0x10000053", "capella=0x40000053", "gloas=0x80000053"}).value()};
}

Result<SigningRequest> decode(const std::string& body, const Chain& chain = chain_of()) {
    HOLDFAST_TRY(const Json::Value request, parse_body(body));
    return Decoder{chain}.decode(request);
}

std::string request(const std::string& type, const std::string& members, const std::string& fork_epoch = "4") {
    return R"({"type": ")" + type + R"(", "fork_info": {"fork": {"previous_version": "0x60000053", "current_version":
        "0x70000053", "epoch": ")" +
           fork_epoch + R"("}, "genesis_validators_root": ")" + kGenesisRoot + "\"}, " + members + "}";
}

Domain domain(DomainType type, std::uint8_t fork) {
    return ethereum::compute_domain(type, ForkVersion{{fork, 0, 0, 0x53}}, chain_of().genesis_validators_root);
}

std::string message_of(const Result<SigningRequest>& result) { return result ? "accepted" : result.error().message; }

class Samples : public testing::Test {
protected:
    static Json::Value read(const std::string& name) {
        const char* shared = std::getenv("HOLDFAST_SHARED");  // NOLINT(concurrency-mt-unsafe)
        const auto file = std::filesystem::path{shared == nullptr ? "" : shared} / "signer-samples" / name;
        std::ifstream stream{file};
        Json::Value value;
        if (stream) stream >> value;
        return value;
    }
};

TEST_F(Samples, RecordedRequestsMatchTheirSigningRoots) {
    std::size_t with_root = 0;
    for (const std::string client : {"prysm", "lodestar", "vero"}) {
        const Json::Value all = read(client + ".json");
        if (all.isNull()) GTEST_SKIP() << "no recorded requests";
        for (const Json::Value& one : all) {
            const Json::Value& body = one["body"];
            if (body.isNull()) continue;
            // The exits were recorded on a different chain.
            const Json::Value& root = body["fork_info"]["genesis_validators_root"];
            const Chain chain = chain_of(root.isNull() ? kGenesisRoot : root.asString());
            const auto result = Decoder{chain}.decode(body);
            const std::string type = body["type"].asString();
            const bool wrong = type == "VOLUNTARY_EXIT" && (client == "prysm" || body["voluntary_exit"]["epoch"] == "-1");
            SCOPED_TRACE(client + " " + type);
            EXPECT_EQ(!wrong, result.has_value()) << message_of(result);
            if (!result) continue;
            EXPECT_EQ(type, result.value().type);
            if (!body.isMember("signingRoot")) continue;
            EXPECT_EQ(body["signingRoot"].asString(), to_hex(result.value().signing_root));
            ++with_root;
        }
    }
    EXPECT_GT(with_root, 15U);
}

TEST_F(Samples, GloasRequestsHaveTheirRoots) {
    const Json::Value all = read("gloas-made-up.json");
    if (all.isNull()) GTEST_SKIP() << "no such requests";
    for (const Json::Value& body : all) {
        const auto result = Decoder{chain_of()}.decode(body);
        ASSERT_TRUE(result) << message_of(result);
        EXPECT_EQ(body["signingRoot"].asString(), to_hex(result.value().signing_root));
    }
}

TEST_F(Samples, PrysmExitIsRefusedWithReason) {
    const Json::Value all = read("prysm.json");
    if (all.isNull()) GTEST_SKIP() << "no recorded requests";
    for (const Json::Value& one : all) {
        const Json::Value& body = one["body"];
        if (body["type"] != "VOLUNTARY_EXIT") continue;
        const Chain chain = chain_of(body["fork_info"]["genesis_validators_root"].asString());
        const auto result = Decoder{chain}.decode(body);
        ASSERT_FALSE(result);
        EXPECT_EQ(ErrorCode::kRefused, result.error().code);
        EXPECT_THAT(result.error().message, AllOf(HasSubstr(body["signingRoot"].asString()), HasSubstr("Capella")));
    }
}

const std::string kOnes = "0x" + std::string(64, '1');
const std::string kTwos = "0x" + std::string(64, '2');

std::string attestation(const std::string& target) {
    return R"("attestation": {"slot": "33", "index": "0", "beacon_block_root": ")" + kOnes +
           R"(", "source": {"epoch": "3", "root": ")" + kTwos + R"("}, "target": {"epoch": ")" + target + R"(", "root": ")" +
           kOnes + "\"}}";
}

TEST(RequestTest, AttestationKeepsItsDataAndDomain) {
    const Root ones = parse_hex<Root>(kOnes).value();
    const Root twos = parse_hex<Root>(kTwos).value();
    const ethereum::AttestationData data{Slot{33}, CommitteeIndex{0}, ones, {Epoch{3}, twos}, {Epoch{4}, ones}};
    const auto result = decode(request("ATTESTATION", attestation("4")));
    ASSERT_TRUE(result) << message_of(result);
    const auto* decoded_attestation = std::get_if<AttestationToSign>(&result.value().what);
    ASSERT_NE(nullptr, decoded_attestation);
    EXPECT_EQ(data, decoded_attestation->data);
    EXPECT_EQ(domain(ethereum::kDomainBeaconAttester, 0x70), decoded_attestation->domain);
    EXPECT_EQ(ethereum::attestation_signing_root(data, decoded_attestation->domain), result.value().signing_root);
}

TEST(RequestTest, PreviousVersionAppliesBeforeForkEpoch) {
    const auto result = decode(request("ATTESTATION", attestation("4"), "5"));
    ASSERT_TRUE(result) << message_of(result);
    EXPECT_EQ(domain(ethereum::kDomainBeaconAttester, 0x60), std::get<AttestationToSign>(result.value().what).domain);
}

TEST(RequestTest, CamelCaseForkFieldsAreAccepted) {
    const std::string usual = request("AGGREGATION_SLOT", R"("aggregation_slot": {"slot": "119"})");
    std::string other = usual;
    for (const auto& [name, instead] :
         {std::pair{"previous_version", "previousVersion"}, {"current_version", "currentVersion"}}) {
        other.replace(other.find(name), std::string_view{name}.size(), instead);
    }
    ASSERT_TRUE(decode(other)) << message_of(decode(other));
    EXPECT_EQ(decode(usual).value().signing_root, decode(other).value().signing_root);
}

TEST(RequestTest, BlockDecodesToProposalWithSlot) {
    const ethereum::BeaconBlockHeader header{Slot{40}, ValidatorIndex{7}, parse_hex<Root>(kOnes).value(),
                                             parse_hex<Root>(kTwos).value(), parse_hex<Root>(kOnes).value()};
    const auto result =
        decode(request("block_v2", R"("beacon_block": {"version": "FULU", "block_header": {"slot": "40",
        "proposer_index": "7", "parent_root": ")" +
                                       kOnes + R"(", "state_root": ")" + kTwos + R"(", "body_root": ")" + kOnes + "\"}}"));
    ASSERT_TRUE(result) << message_of(result);
    ASSERT_TRUE(std::holds_alternative<Proposal>(result.value().what));
    EXPECT_EQ(Slot{40}, std::get<Proposal>(result.value().what).header.slot);
    EXPECT_EQ(
        ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(header), domain(ethereum::kDomainBeaconProposer, 0x70)),
        result.value().signing_root);
}

TEST(RequestTest, MismatchedRootIsRefusedNamingBothRoots) {
    const std::string claimed = "0x" + std::string(64, 'a');
    for (const std::string name : {"signingRoot", "signing_root"}) {
        const auto right = decode(request("RANDAO_REVEAL", R"("randao_reveal": {"epoch": "5"})"));
        ASSERT_TRUE(right);
        const auto result =
            decode(request("RANDAO_REVEAL", R"("randao_reveal": {"epoch": "5"}, ")" + name + R"(": ")" + claimed + "\""));
        ASSERT_FALSE(result) << name;
        EXPECT_EQ(ErrorCode::kRefused, result.error().code);
        EXPECT_THAT(result.error().message, AllOf(HasSubstr(claimed), HasSubstr(to_hex(right.value().signing_root))));
    }
}

TEST(RequestTest, ExitAlwaysUsesCapellaVersion) {
    const auto result = decode(request("VOLUNTARY_EXIT", R"("voluntary_exit": {"epoch": "9", "validator_index": "3"})"));
    ASSERT_TRUE(result) << message_of(result);
    const Root root = ethereum::ssz::hash_tree_root(ethereum::VoluntaryExit{Epoch{9}, ValidatorIndex{3}});
    EXPECT_EQ(ethereum::compute_signing_root(root, domain(ethereum::kDomainVoluntaryExit, 0x40)), result.value().signing_root);
}

TEST(RequestTest, NumbersWithoutQuotesAndDigitsWithout0x_AsStakeWisesOperatorSendsThem) {
    const auto usual = decode(request("VOLUNTARY_EXIT", R"("voluntary_exit": {"epoch": "9", "validator_index": "3"})"));
    ASSERT_TRUE(usual) << message_of(usual);
    const std::string root = to_hex(usual.value().signing_root).substr(2);
    const auto other =
        decode(R"({"type": "VOLUNTARY_EXIT", "signing_root": ")" + root +
               R"(", "fork_info": {"fork": {"previous_version": "40000053", "current_version": "40000053",
        "epoch": 9}, "genesis_validators_root": ")" +
               std::string{kGenesisRoot}.substr(2) + R"("}, "voluntary_exit": {"epoch": 9, "validator_index": 3}})");
    ASSERT_TRUE(other) << message_of(other);
    EXPECT_EQ(usual.value().signing_root, other.value().signing_root);
}

TEST(RequestTest, ARegistrationNeedsNoFork) {
    const std::string key = "0x" + std::string(96, '3');
    const auto result = decode(R"({"type": "VALIDATOR_REGISTRATION", "validator_registration": {"fee_recipient":
        "0x00000000000000000000000000000000000000fe", "gas_limit": "60000000", "timestamp": "17", "pubkey": ")" +
                               key + "\"}}");
    ASSERT_TRUE(result) << message_of(result);
    ethereum::ValidatorRegistration registration{{}, 60'000'000, 17, parse_hex<PublicKey>(key).value()};
    registration.fee_recipient.bytes.back() = 0xfe;
    const Domain of_builders =
        ethereum::compute_domain(ethereum::kDomainApplicationBuilder, ForkVersion{{0x10, 0, 0, 0x53}}, Root{});
    EXPECT_EQ(ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(registration), of_builders),
              result.value().signing_root);
}

std::string aggregate(const std::string& committee_bits) {
    const std::string signature = "0x" + std::string(192, '4');
    return R"({"aggregator_index": "4", "aggregate": {"aggregation_bits": "0x1f", "data": {"slot": "33", "index": "0",
        "beacon_block_root": ")" +
           kOnes + R"(", "source": {"epoch": "3", "root": ")" + kTwos + R"("}, "target": {"epoch": "4",
        "root": ")" +
           kOnes + R"("}}, "signature": ")" + signature + "\"" + committee_bits + R"(}, "selection_proof": ")" + signature +
           "\"}";
}

Root aggregate_root(const std::string& type, const std::string& value, const Chain& chain = chain_of()) {
    const auto result = decode(request(type, "\"aggregate_and_proof\": " + value), chain);
    EXPECT_TRUE(result) << message_of(result);
    return result ? result.value().signing_root : Root{};
}

TEST(RequestTest, AnAggregateHasOneRootInEitherForm) {
    const std::string electra = aggregate(R"(, "committee_bits": "0x01")");
    const Root bare = aggregate_root("AGGREGATE_AND_PROOF", electra);
    EXPECT_EQ(bare, aggregate_root("AGGREGATE_AND_PROOF_V2", R"({"version": "FULU", "data": )" + electra + "}"));
    EXPECT_NE(bare, aggregate_root("AGGREGATE_AND_PROOF_V2", R"({"version": "GLOAS", "data": )" + electra + "}"));
    EXPECT_NE(bare, aggregate_root("AGGREGATE_AND_PROOF", aggregate("")));
}

TEST(RequestTest, UnversionedAggregateUsesGloasTypeDuringGloas) {
    const std::string electra = aggregate(R"(, "committee_bits": "0x01")");
    Chain gloas = chain_of();
    gloas.forks.gloas = ForkVersion{{0x70, 0, 0, 0x53}};  // the current fork in these requests
    EXPECT_EQ(aggregate_root("AGGREGATE_AND_PROOF_V2", R"({"version": "GLOAS", "data": )" + electra + "}"),
              aggregate_root("AGGREGATE_AND_PROOF", electra, gloas));
}

TEST(RequestTest, PayloadsAreSignedInTheirChainsPreset) {
    const std::pair<std::uint64_t, std::uint64_t> cases[] = {{8, 4}, {16, 8}, {32, 16}};  // minimal, Gnosis, mainnet
    for (const auto& [slots_per_epoch, withdrawals] : cases) {
        Chain chain = chain_of();
        chain.slots_per_epoch = slots_per_epoch;
        EXPECT_EQ(withdrawals, chain.preset().withdrawals_per_payload_max);
    }
}

TEST(RequestTest, InvalidRequestsGetClearErrors) {
    const std::pair<std::string, std::string> cases[] = {
        {"nonsense", "not a JSON object"},
        {"[1]", "not a JSON object"},
        {"{}", "'type' is missing"},
        {R"({"type": "COFFEE"})", "unknown request type 'COFFEE'"},
        {R"({"type": "DEPOSIT"})", "DEPOSIT is not supported"},
        {R"({"type": "BLOCK"})", "BLOCK_V2"},
        {request("ATTESTATION", R"("a": 1)"), "ATTESTATION: field 'attestation' is missing"},
        {request("BLOCK_V2", R"("beacon_block": {"version": "ALTAIR", "block": {}})"), "'block_header'"},
        {request("RANDAO_REVEAL", R"("randao_reveal": {"epoch": "-1"})"), "'epoch' is not a decimal number"},
        {R"({"type": "RANDAO_REVEAL", "randao_reveal": {"epoch": "1"}})", "'fork_info' is missing"},
        {request("AGGREGATE_AND_PROOF_V2", R"("aggregate_and_proof": {"version": "HEZE", "data": )" + aggregate("") + "}"),
         "'HEZE'"},
    };
    for (const auto& [body, message] : cases) {
        const auto result = decode(body);
        ASSERT_FALSE(result) << body;
        EXPECT_EQ(ErrorCode::kMalformed, result.error().code) << body;
        EXPECT_THAT(result.error().message, HasSubstr(message));
    }
}

TEST(RequestTest, NothingIsSignedForAnotherChain) {
    const auto result = decode(request("RANDAO_REVEAL", R"("randao_reveal": {"epoch": "5"})"), chain_of(kOnes));
    ASSERT_FALSE(result);
    EXPECT_EQ(ErrorCode::kMalformed, result.error().code);
    EXPECT_THAT(result.error().message, HasSubstr("another chain"));
}

TEST(RequestTest, SelectionProofsOfLaterSlotsWait) {
    const auto result = decode(request("AGGREGATION_SLOT", R"("aggregation_slot": {"slot": "40"})"));
    ASSERT_TRUE(result) << message_of(result);
    EXPECT_EQ(signing::Urgency::kAhead, urgency_of(result.value(), Slot{38}));
    EXPECT_EQ(signing::Urgency::kSoon, urgency_of(result.value(), Slot{39}));
    EXPECT_TRUE(is_repeated(result.value()));
}

TEST(ForkVersionsTest, AllThreeAreNeeded) {
    const auto message = [](const std::vector<std::string>& texts) { return parse_fork_versions(texts).error().message; };
    EXPECT_THAT(message({"genesis=0x00000001", "gloas=0x07000001"}), HasSubstr("capella=0x.. is missing"));
    EXPECT_THAT(message({"genesis=0x00000001", "genesis=0x07000001"}), HasSubstr("genesis is given twice"));
    EXPECT_THAT(message({"heze=0x00000001"}), HasSubstr("'heze=0x00000001' is not"));
    EXPECT_THAT(message({"genesis"}), HasSubstr("'genesis' is not"));
}

}  // namespace
}  // namespace holdfast::signer
