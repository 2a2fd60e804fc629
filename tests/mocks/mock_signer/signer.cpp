#include "tests/mocks/mock_signer/signer.hpp"

#include <json/value.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <initializer_list>
#include <vector>

#include "shared/beacon/json_decode.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/ethereum/interop_keys.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::testing {

namespace {

using ethereum::schema::byte_list;
using ethereum::schema::bytes_of;
using ethereum::schema::container;
using ethereum::schema::TypePtr;
using ethereum::schema::uint_of;

constexpr std::string_view kSignPath = "/api/v1/eth2/sign/";

Error bad(std::string why) { return failure(ErrorCode::kInvalidArgument, std::move(why)); }

net::HttpResponse text_of(int status, std::string text) { return net::make_response(status, "text/plain", std::move(text)); }

// From 26.9 on, errors are JSON.
net::HttpResponse error_of(int status, const std::string& message) { return net::make_error(status, message); }

TypePtr slot_and(const char* name) { return container({{"slot", uint_of(8)}, {name, uint_of(8)}}); }
TypePtr checkpoint() { return container({{"epoch", uint_of(8)}, {"root", bytes_of(32)}}); }

// The layout of one request type.
struct Form {
    std::string member;
    DomainType domain;
    TypePtr object;
    std::vector<std::string> when;  // the path to its slot or epoch; empty: no fork
    bool epoch{false};              // `when` points to an epoch
    bool versioned{false};
};

std::optional<Form> form_of(const std::string& type, const ethereum::BlockTypes& types) {
    using namespace ethereum;
    if (type == "ATTESTATION") {
        const TypePtr data = container({{"slot", uint_of(8)},
                                        {"index", uint_of(8)},
                                        {"beacon_block_root", bytes_of(32)},
                                        {"source", checkpoint()},
                                        {"target", checkpoint()}});
        return Form{"attestation", kDomainBeaconAttester, data, {"target", "epoch"}, true};
    }
    if (type == "RANDAO_REVEAL") {
        return Form{"randao_reveal", kDomainRandao, container({{"epoch", uint_of(8)}}), {"epoch"}, true};
    }
    if (type == "AGGREGATION_SLOT") {
        return Form{"aggregation_slot", kDomainSelectionProof, container({{"slot", uint_of(8)}}), {"slot"}};
    }
    if (type == "AGGREGATE_AND_PROOF_V2") {
        return Form{"aggregate_and_proof",
                    kDomainAggregateAndProof,
                    types.aggregate_and_proof,
                    {"aggregate", "data", "slot"},
                    false,
                    true};
    }
    if (type == "SYNC_COMMITTEE_MESSAGE") {
        const TypePtr message = container({{"beacon_block_root", bytes_of(32)}, {"slot", uint_of(8)}});
        return Form{"sync_committee_message", kDomainSyncCommittee, message, {"slot"}};
    }
    if (type == "SYNC_COMMITTEE_SELECTION_PROOF") {
        return Form{
            "sync_aggregator_selection_data", kDomainSyncCommitteeSelectionProof, slot_and("subcommittee_index"), {"slot"}};
    }
    if (type == "SYNC_COMMITTEE_CONTRIBUTION_AND_PROOF") {
        return Form{
            "contribution_and_proof", kDomainContributionAndProof, types.contribution_and_proof, {"contribution", "slot"}};
    }
    if (type == "VOLUNTARY_EXIT") {
        const TypePtr exit = container({{"epoch", uint_of(8)}, {"validator_index", uint_of(8)}});
        return Form{"voluntary_exit", kDomainVoluntaryExit, exit, {"epoch"}, true};
    }
    if (type == "DEPOSIT") {
        const TypePtr deposit =
            container({{"pubkey", bytes_of(48)}, {"withdrawal_credentials", bytes_of(32)}, {"amount", uint_of(8)}});
        return Form{"deposit", kDomainDeposit, deposit, {}};
    }
    if (type == "VALIDATOR_REGISTRATION") {
        const TypePtr registration = container(
            {{"fee_recipient", bytes_of(20)}, {"gas_limit", uint_of(8)}, {"timestamp", uint_of(8)}, {"pubkey", bytes_of(48)}});
        return Form{"validator_registration", kDomainApplicationBuilder, registration, {}};
    }
    if (type == "PAYLOAD_ATTESTATION_MESSAGE") {
        const TypePtr data = container({{"beacon_block_root", bytes_of(32)},
                                        {"slot", uint_of(8)},
                                        {"payload_present", schema::boolean()},
                                        {"blob_data_available", schema::boolean()}});
        return Form{"payload_attestation_message", kDomainPtcAttester, data, {"slot"}, false, true};
    }
    if (type == "PROPOSER_PREFERENCES") {
        return Form{
            "proposer_preferences", kDomainProposerPreferences, types.proposer_preferences, {"proposal_slot"}, false, true};
    }
    if (type == "EXECUTION_PAYLOAD_ENVELOPE") {
        return Form{"execution_payload_envelope",
                    kDomainBeaconBuilder,
                    types.execution_payload_envelope,
                    {"payload", "slot_number"},
                    false,
                    true};
    }
    if (type == "BUILDER_REQUEST_AUTH") {
        const TypePtr auth = container({{"data", byte_list(4096)}, {"slot", uint_of(8)}});
        return Form{"builder_request_auth", kDomainBuilderRequestAuth, auth, {}, false, true};
    }
    return std::nullopt;
}

ethereum::ForkName fork_called(const std::string& name) {
    if (name == "GLOAS") return ethereum::ForkName::kGloas;
    return name == "ELECTRA" ? ethereum::ForkName::kElectra : ethereum::ForkName::kFulu;
}

std::uint64_t number_at(const Json::Value& value, const std::vector<std::string>& path) {
    const Json::Value* at = &value;
    for (const std::string& name : path) at = &(*at)[name];
    return parse_decimal(at->asString()).value();
}

template <class Bytes>
Bytes bytes_at(const Json::Value& value) {
    return parse_hex<Bytes>(value.isString() ? value.asString() : "").value();
}

// The domain for the fork version that fork_info gives for `epoch`.
Result<Domain> domain_in(const Json::Value& info, DomainType type, std::uint64_t epoch) {
    if (!info.isObject()) return bad("fork_info is missing");
    const Json::Value& fork = info["fork"];
    const bool before = epoch < parse_decimal(fork["epoch"].asString()).value();
    return ethereum::compute_domain(type, bytes_at<ForkVersion>(fork[before ? "previous_version" : "current_version"]),
                                    bytes_at<Root>(info["genesis_validators_root"]));
}

}  // namespace

// A request with its locally computed signing root.
struct MockSigner::DecodedRequest {
    std::string type;
    Root signing_root;
    std::optional<std::uint64_t> slashable_at{};  // target epoch or slot
};

MockSigner::MockSigner(MockSignerOptions options) : options_{options} {
    for (std::uint64_t i = 0; i < options.key_count; ++i) {
        const auto secret = ethereum::interop_secret(options.first_key + i);
        secrets_.emplace(ethereum::derive_public_key(secret), secret);
    }
}

void MockSigner::add(std::span<const std::uint8_t, 32> secret) {
    std::array<std::uint8_t, 32> bytes{};
    std::ranges::copy(secret, bytes.begin());
    secrets_.emplace(ethereum::derive_public_key(secret), bytes);
}

std::vector<PublicKey> MockSigner::keys() const {
    std::vector<PublicKey> result;
    result.reserve(secrets_.size());
    for (const auto& [key, secret] : secrets_) result.push_back(key);
    return result;
}

net::HttpResponse MockSigner::list() const {
    std::string text = "[";
    const std::vector<PublicKey> all = keys();
    for (std::size_t i = 0; i + unlisted < all.size(); ++i) text += (i == 0 ? "\"" : ",\"") + to_hex(all[i]) + "\"";
    return net::make_response(200, "application/json", text + "]");
}

net::HttpResponse MockSigner::handle(const net::ServerRequest& request) {
    if (request.path.starts_with(kSignPath)) return sign(request);
    if (request.path == "/api/v1/eth2/publicKeys") return list();
    if (request.path == "/upcheck") return text_of(200, "OK");
    if (request.path == "/healthcheck") {
        return net::make_response(200, "application/json", R"({"status":"UP","checks":[],"outcome":"UP"})");
    }
    if (request.path == "/count") {
        std::string text = "{";
        for (const auto& [what, count] : counts)
            text += (text.size() > 1 ? ",\"" : "\"") + what + "\":" + std::to_string(count);
        return net::make_response(200, "application/json", text + "}");
    }
    return text_of(404, "Not Found");
}

Result<MockSigner::DecodedRequest> MockSigner::decode_request(const Json::Value& body) const {
    DecodedRequest decoded;
    decoded.type = body["type"].isString() ? body["type"].asString() : "";
    const Json::Value& info = body["fork_info"];
    if (decoded.type == "BLOCK_V2") {
        const Json::Value& header = body["beacon_block"]["block_header"];
        if (!header.isObject()) return bad("beacon_block has no header");
        const TypePtr type = container({{"slot", uint_of(8)},
                                        {"proposer_index", uint_of(8)},
                                        {"parent_root", bytes_of(32)},
                                        {"state_root", bytes_of(32)},
                                        {"body_root", bytes_of(32)}});
        HOLDFAST_TRY(const auto bytes, beacon::encode_json(*type, header));
        const std::uint64_t slot = number_at(header, {"slot"});
        HOLDFAST_TRY(const Domain domain, domain_in(info, ethereum::kDomainBeaconProposer, slot / options_.slots_per_epoch));
        decoded.signing_root = ethereum::compute_signing_root(hash_tree_root(*type, bytes), domain);
        decoded.slashable_at = slot;
        return decoded;
    }
    const std::string member = form_of(decoded.type, {}) ? form_of(decoded.type, {})->member : "";
    if (member.empty()) return bad("unknown type " + decoded.type);
    const ethereum::ForkName fork = fork_called(body[member]["version"].isString() ? body[member]["version"].asString() : "");
    const Form form = *form_of(decoded.type, make_block_types(fork, options_.preset));
    const Json::Value& object = form.versioned ? body[member]["data"] : body[member];
    if (!object.isObject()) return bad(member + " is missing");
    HOLDFAST_TRY(const auto bytes, beacon::encode_json(*form.object, object));
    Root root = hash_tree_root(*form.object, bytes);
    if (decoded.type == "SYNC_COMMITTEE_MESSAGE") root = bytes_at<Root>(object["beacon_block_root"]);
    Domain domain = ethereum::compute_domain(form.domain, options_.genesis_version, Root{});
    if (decoded.type == "VOLUNTARY_EXIT") {
        const Root chain = bytes_at<Root>(info["genesis_validators_root"]);
        domain = ethereum::compute_domain(form.domain, options_.capella_version, chain);
    } else if (!form.when.empty()) {
        const std::uint64_t when = number_at(object, form.when);
        HOLDFAST_TRY(domain, domain_in(info, form.domain, form.epoch ? when : when / options_.slots_per_epoch));
        if (decoded.type == "ATTESTATION") decoded.slashable_at = when;
    }
    decoded.signing_root = ethereum::compute_signing_root(root, domain);
    return decoded;
}

net::HttpResponse MockSigner::sign(const net::ServerRequest& request) {
    const Result<Json::Value> body = beacon::parse_json_object(request.message.body);
    const Result<DecodedRequest> decoded = body ? decode_request(body.value()) : Result<DecodedRequest>{body.error()};
    const auto count = [&](int status) {
        ++counts[(decoded ? decoded.value().type : "?") + " " + std::to_string(status)];
        return status;
    };
    if (!decoded) return error_of(count(400), decoded.error().message);
    const Root root = decoded.value().signing_root;
    const Json::Value& given = body.value()["signingRoot"];
    if (given.isString() && given.asString() != to_hex(root)) {
        return error_of(count(400), "signing root " + given.asString() + " must match " + to_hex(root));
    }
    std::string digits = request.path.substr(kSignPath.size());
    if (!digits.starts_with("0x")) digits.insert(0, "0x");
    const Result<PublicKey> key = parse_hex<PublicKey>(digits);
    const auto secret = key ? secrets_.find(key.value()) : secrets_.end();
    if (secret == secrets_.end()) return error_of(count(404), "Public Key not found");
    if (decoded.value().slashable_at) {
        auto& history = decoded.value().type == "ATTESTATION" ? attestations_ : blocks_;
        const auto known = history.try_emplace({key.value(), *decoded.value().slashable_at}, root).first;
        if (known->second != root) return error_of(count(412), "Signing operation refused by slashing protection");
    }
    const std::string signature = to_hex(ethereum::bls_sign(secret->second, ethereum::HashedMessage{root}));
    const auto accept = net::find_header(request.message.headers, "accept");
    const bool json = accept && (accept->contains("application/json") || accept->contains("*/*"));
    if (!json) return text_of(count(200), signature);
    return net::make_response(count(200), "application/json", R"({"signature":")" + signature + "\"}");
}

}  // namespace holdfast::testing
