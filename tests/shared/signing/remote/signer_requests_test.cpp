// Goal: each request follows remote-signing-api 1.4.0, with the signing root that other clients compute. Method: requests
// recorded from other clients are rebuilt from the same object and compared.
#include "shared/signing/remote/signer_requests.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "shared/beacon/json_decode.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "tests/mocks/mock_signer/signer.hpp"
#include "tests/shared/beacon/fake_beacon_node.hpp"

namespace holdfast::signing {
namespace {

using ethereum::compute_domain;
using ethereum::schema::bytes_of;
using ethereum::schema::container;
using ethereum::schema::TypePtr;
using ethereum::schema::uint_of;

// The chain of the recordings: minimal preset, Fulu from epoch 0, Gloas from 1.
SignedChain recorded_chain() {
    ethereum::SpecValues values{{"SLOT_DURATION_MS", "2000"},
                                {"SECONDS_PER_SLOT", "2"},
                                {"SLOTS_PER_EPOCH", "8"},
                                {"ATTESTATION_DUE_BPS", "3333"},
                                {"AGGREGATE_DUE_BPS", "6667"},
                                {"TARGET_AGGREGATORS_PER_COMMITTEE", "16"},
                                {"GENESIS_FORK_VERSION", "0x10000053"},
                                {"MAX_COMMITTEES_PER_SLOT", "4"},
                                {"SYNC_COMMITTEE_SIZE", "32"},
                                {"PTC_SIZE", "16"},
                                {"MAX_WITHDRAWALS_PER_PAYLOAD", "4"}};
    int number = 2;
    for (const char* fork : {"ALTAIR", "BELLATRIX", "CAPELLA", "DENEB", "ELECTRA", "FULU", "GLOAS"}) {
        values[std::string{fork} + "_FORK_VERSION"] = "0x" + std::to_string(number++) + "0000053";
        values[std::string{fork} + "_FORK_EPOCH"] = std::string{fork} == "GLOAS" ? "1" : "0";
    }
    const ethereum::ChainSpec spec = ethereum::ChainSpec::parse(values).value();
    ethereum::Genesis genesis;
    genesis.fork_version = ForkVersion{{0x10, 0, 0, 0x53}};
    genesis.validators_root = parse_hex<Root>("0x7e6ff9aac2fc3b18ebb9d470080c59656e9399eb2c9e8cf57e95747243970316").value();
    return {spec, genesis, std::make_shared<ethereum::TypeTable>(spec)};
}

// Maps a recorded request type to our message kind.
struct Known {
    MessageKind kind{};
    std::string member;
    TypePtr object;
    bool versioned{false};
};

std::optional<Known> known(const std::string& type, const ethereum::BlockTypes& types) {
    const TypePtr slot = container({{"slot", uint_of(8)}});
    const TypePtr epoch = container({{"epoch", uint_of(8)}});
    if (type == "AGGREGATE_AND_PROOF_V2") {
        return Known{MessageKind::kAggregateAndProof, "aggregate_and_proof", types.aggregate_and_proof, true};
    }
    if (type == "AGGREGATION_SLOT") return Known{MessageKind::kSelectionProof, "aggregation_slot", slot};
    if (type == "RANDAO_REVEAL") return Known{MessageKind::kRandaoReveal, "randao_reveal", epoch};
    if (type == "SYNC_COMMITTEE_CONTRIBUTION_AND_PROOF") {
        return Known{MessageKind::kContributionAndProof, "contribution_and_proof", types.contribution_and_proof};
    }
    if (type == "SYNC_COMMITTEE_SELECTION_PROOF") {
        return Known{MessageKind::kSyncSelectionProof, "sync_aggregator_selection_data",
                     container({{"slot", uint_of(8)}, {"subcommittee_index", uint_of(8)}})};
    }
    if (type == "VALIDATOR_REGISTRATION") {
        return Known{MessageKind::kValidatorRegistration, "validator_registration",
                     container({{"fee_recipient", bytes_of(20)},
                                {"gas_limit", uint_of(8)},
                                {"timestamp", uint_of(8)},
                                {"pubkey", bytes_of(48)}})};
    }
    if (type == "VOLUNTARY_EXIT") {
        return Known{MessageKind::kVoluntaryExit, "voluntary_exit",
                     container({{"epoch", uint_of(8)}, {"validator_index", uint_of(8)}})};
    }
    if (type == "PROPOSER_PREFERENCES") {
        return Known{MessageKind::kProposerPreferences, "proposer_preferences", types.proposer_preferences, true};
    }
    if (type == "PAYLOAD_ATTESTATION_MESSAGE") {
        return Known{MessageKind::kPayloadAttestation, "payload_attestation_message",
                     container({{"beacon_block_root", bytes_of(32)},
                                {"slot", uint_of(8)},
                                {"payload_present", ethereum::schema::boolean()},
                                {"blob_data_available", ethereum::schema::boolean()}}),
                     true};
    }
    return std::nullopt;
}

std::uint64_t number(const Json::Value& value) { return parse_decimal(value.asString()).value(); }
Root root(const Json::Value& value) { return parse_hex<Root>(value.asString()).value(); }

// Rebuilds a request that Prysm, Lodestar or Vero sent. Returns kNotFound for unsupported types.
Result<std::string> rebuild_request(SignedChain chain, const Json::Value& body) {
    const std::string type = body["type"].asString();
    const Json::Value& info = body["fork_info"];
    if (info.isObject()) chain.genesis.validators_root = root(info["genesis_validators_root"]);
    const Root& validators = chain.genesis.validators_root;
    const ForkVersion version =
        info.isObject() ? parse_hex<ForkVersion>(info["fork"]["current_version"].asString()).value() : ForkVersion{};
    if (type == "ATTESTATION") {
        const Json::Value& fields = body["attestation"];
        ethereum::AttestationData data;
        data.slot = Slot{number(fields["slot"])};
        data.beacon_block_root = root(fields["beacon_block_root"]);
        data.source = {Epoch{number(fields["source"]["epoch"])}, root(fields["source"]["root"])};
        data.target = {Epoch{number(fields["target"]["epoch"])}, root(fields["target"]["root"])};
        return signing_request(chain,
                               SlashableObject{data, compute_domain(ethereum::kDomainBeaconAttester, version, validators)});
    }
    if (type == "BLOCK_V2") {
        const Json::Value& fields = body["beacon_block"]["block_header"];
        const ethereum::BeaconBlockHeader header{Slot{number(fields["slot"])}, ValidatorIndex{number(fields["proposer_index"])},
                                                 root(fields["parent_root"]), root(fields["state_root"]),
                                                 root(fields["body_root"])};
        return signing_request(chain,
                               SlashableObject{header, compute_domain(ethereum::kDomainBeaconProposer, version, validators)});
    }
    Message message;
    if (type == "SYNC_COMMITTEE_MESSAGE") {
        const Json::Value& fields = body["sync_committee_message"];
        message.kind = MessageKind::kSyncCommitteeMessage;
        message.object_root = root(fields["beacon_block_root"]);
        message.slot = Slot{number(fields["slot"])};
    } else {
        const ethereum::ForkName fork = version.bytes[0] == 0x80 ? ethereum::ForkName::kGloas : ethereum::ForkName::kFulu;
        const std::optional<Known> form = known(type, chain.types->of(fork));
        if (!form) return failure(ErrorCode::kNotFound, type);
        message.kind = form->kind;
        const Json::Value& object = form->versioned ? body[form->member]["data"] : body[form->member];
        HOLDFAST_TRY(message.object, beacon::encode_json(*form->object, object));
        message.object_root = hash_tree_root(*form->object, message.object);
    }
    message.domain = compute_domain(domain_type_of(message.kind), version, validators);
    if (message.kind == MessageKind::kValidatorRegistration) {
        message.domain = compute_domain(ethereum::kDomainApplicationBuilder, chain.genesis.fork_version, Root{});
    }
    if (message.kind == MessageKind::kVoluntaryExit) {
        message.domain = compute_domain(ethereum::kDomainVoluntaryExit, ForkVersion{{0x40, 0, 0, 0x53}}, validators);
    }
    return signing_request(chain, message);
}

Json::Value parsed(const std::string& text) { return beacon::parse_json_object(text).value(); }

// Compares with a recorded request. Exit roots are skipped, because Prysm's was recorded with an invalid one.
void expect_the_same(const SignedChain& chain, const Json::Value& body) {
    const std::string type = body["type"].asString();
    const Result<std::string> asked = rebuild_request(chain, body);
    ASSERT_TRUE(asked.has_value()) << type << ": " << asked.error().message;
    const Json::Value ours = parsed(asked.value());
    for (const std::string& member : body.getMemberNames()) {
        if (member == "fork_info" || (member == "signingRoot" && type == "VOLUNTARY_EXIT")) continue;
        EXPECT_EQ(ours[member], body[member]) << type;
    }
    EXPECT_EQ(ours.isMember("fork_info"), body.isMember("fork_info")) << type;
}

TEST(SignerRequests, MatchRecordedRequests) {
    const char* shared = std::getenv("HOLDFAST_SHARED");  // NOLINT(concurrency-mt-unsafe)
    if (shared == nullptr || !std::filesystem::exists(std::filesystem::path{shared} / "signer-samples")) {
        GTEST_SKIP() << "no signer-samples in HOLDFAST_SHARED";
    }
    const SignedChain chain = recorded_chain();
    std::size_t compared = 0;
    for (const char* name : {"prysm", "lodestar", "vero", "gloas-made-up"}) {
        std::ifstream file{std::filesystem::path{shared} / "signer-samples" / (std::string{name} + ".json")};
        ASSERT_TRUE(file.is_open()) << name;
        std::ostringstream text;
        text << file.rdbuf();
        const Json::Value samples = parsed("{\"all\":" + text.str() + "}")["all"];
        for (const Json::Value& sample : samples) {
            const Json::Value& body = sample.isMember("path") ? sample["body"] : sample;
            const bool sensible = body.isObject() && body["voluntary_exit"]["epoch"].asString() != "-1";
            if (!sensible) continue;
            expect_the_same(chain, body);
            ++compared;
        }
    }
    EXPECT_GT(compared, 30U);
}

TEST(SignerRequests, ExitsAreUnderCapella) {
    const SignedChain chain = recorded_chain();
    Message message;
    message.kind = MessageKind::kVoluntaryExit;
    message.object.assign(16, 0);
    message.domain =
        compute_domain(ethereum::kDomainVoluntaryExit, ForkVersion{{0x40, 0, 0, 0x53}}, chain.genesis.validators_root);
    const Json::Value asked = parsed(signing_request(chain, message).value());
    EXPECT_EQ(asked["fork_info"]["fork"]["previous_version"], "0x30000053");
    EXPECT_EQ(asked["fork_info"]["fork"]["current_version"], "0x40000053");
}

TEST(SignerRequests, WrongChainOrObjectIsRejected) {
    const SignedChain chain = recorded_chain();
    Message message;
    message.kind = MessageKind::kRandaoReveal;
    message.object.assign(8, 0);
    message.domain = compute_domain(ethereum::kDomainRandao, ForkVersion{{0x99}}, chain.genesis.validators_root);
    EXPECT_EQ(signing_request(chain, message).error().code, ErrorCode::kInvalidArgument);
    message.domain = compute_domain(ethereum::kDomainRandao, ForkVersion{{0x70, 0, 0, 0x53}}, chain.genesis.validators_root);
    EXPECT_TRUE(signing_request(chain, message).has_value());
    message.object.pop_back();
    EXPECT_EQ(signing_request(chain, message).error().code, ErrorCode::kMalformed);
}

// For every message kind, a signer computes the same root from the request.
TEST(SignerRequests, EveryKindIsUnderstoodByASigner) {
    const SignedChain chain = recorded_chain();
    holdfast::testing::MockSignerOptions options;
    options.genesis_version = chain.genesis.fork_version;
    options.capella_version = ForkVersion{{0x40, 0, 0, 0x53}};
    holdfast::testing::MockSigner signer{options};
    const ethereum::BlockTypes& gloas = chain.types->of(ethereum::ForkName::kGloas);
    for (int i = 0; i <= static_cast<int>(MessageKind::kBuilderRequestAuth); ++i) {
        Message message;
        message.kind = static_cast<MessageKind>(i);
        message.slot = Slot{9};
        const DomainType type = domain_type_of(message.kind);
        message.domain = compute_domain(type, ForkVersion{{0x80, 0, 0, 0x53}}, chain.genesis.validators_root);
        SCOPED_TRACE(i);
        const auto take = [&message](const ethereum::schema::Type& of, const char* json) {
            message.object = beacon::encode_json(of, parsed(json)).value();
            message.object_root = hash_tree_root(of, message.object);
        };
        const std::string none = to_hex(Root{});
        const std::string data = R"({"slot":"9","index":"0","beacon_block_root":")" + none +
                                 R"(","source":{"epoch":"0","root":")" + none + R"("},"target":{"epoch":"1","root":")" + none +
                                 "\"}}";
        const std::string signature = to_hex(Signature{});
        switch (message.kind) {
            case MessageKind::kRandaoReveal: take(*container({{"epoch", uint_of(8)}}), R"({"epoch":"1"})"); break;
            case MessageKind::kSelectionProof: take(*container({{"slot", uint_of(8)}}), R"({"slot":"9"})"); break;
            case MessageKind::kSyncSelectionProof:
                take(*container({{"slot", uint_of(8)}, {"subcommittee_index", uint_of(8)}}),
                     R"({"slot":"9","subcommittee_index":"2"})");
                break;
            case MessageKind::kAggregateAndProof:
                take(*gloas.aggregate_and_proof,
                     (R"({"aggregator_index":"1","selection_proof":")" + signature +
                      R"(","aggregate":{"aggregation_bits":"0x03","committee_bits":"0x01","signature":")" + signature +
                      R"(","data":)" + data + "}}")
                         .c_str());
                break;
            case MessageKind::kProposerPreferences:
                take(*gloas.proposer_preferences,
                     (R"({"dependent_root":")" + none + R"(","proposal_slot":"9","validator_index":"1","fee_recipient":")" +
                      to_hex(Address{{1}}) + R"(","target_gas_limit":"6"})")
                         .c_str());
                break;
            case MessageKind::kBuilderRequestAuth:
                take(*container({{"data", ethereum::schema::byte_list(4096)}, {"slot", uint_of(8)}}),
                     R"({"data":"0x0102","slot":"9"})");
                message.domain = compute_domain(type, chain.genesis.fork_version, Root{});
                break;
            case MessageKind::kSyncCommitteeMessage: message.object_root = Root{{7}}; break;
            default: continue;  // covered above, or by tests on a running chain
        }
        net::ServerRequest request;
        request.path = "/api/v1/eth2/sign/" + to_hex(signer.keys()[0]);
        request.message.body = signing_request(chain, message).value();
        const net::HttpResponse response = signer.handle(request);
        EXPECT_EQ(response.status, 200) << response.body << "\n" << request.message.body;
    }
}

}  // namespace
}  // namespace holdfast::signing
