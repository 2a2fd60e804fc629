#include "signer/request.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <initializer_list>
#include <optional>
#include <utility>

#include "shared/beacon/json_decode.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::signer {

namespace schema = ethereum::schema;
using schema::TypePtr;
using signing::MessageKind;

// The SSZ types of all signed objects, per fork where they differ.
struct RequestShapes {
    Chain chain;
    ethereum::BlockTypes electra;
    ethereum::BlockTypes gloas;
    TypePtr epoch{schema::container({{"epoch", schema::uint_of(8)}})};
    TypePtr slot{schema::container({{"slot", schema::uint_of(8)}})};
    TypePtr block_root{schema::container({{"beacon_block_root", schema::bytes_of(32)}})};
    TypePtr block_header{schema::container({{"slot", schema::uint_of(8)},
                                            {"proposer_index", schema::uint_of(8)},
                                            {"parent_root", schema::bytes_of(32)},
                                            {"state_root", schema::bytes_of(32)},
                                            {"body_root", schema::bytes_of(32)}})};
    TypePtr sync_selection{schema::container({{"slot", schema::uint_of(8)}, {"subcommittee_index", schema::uint_of(8)}})};
    TypePtr exit{schema::container({{"epoch", schema::uint_of(8)}, {"validator_index", schema::uint_of(8)}})};
    TypePtr registration{schema::container({{"fee_recipient", schema::bytes_of(20)},
                                            {"gas_limit", schema::uint_of(8)},
                                            {"timestamp", schema::uint_of(8)},
                                            {"pubkey", schema::bytes_of(48)}})};
    TypePtr builder_auth{schema::container({{"data", schema::byte_list(4096)}, {"slot", schema::uint_of(8)}})};
    TypePtr attestation_data;
    TypePtr payload_attestation_data;
    TypePtr early_aggregate;  // before Electra

    explicit RequestShapes(const Chain& of)
        : chain{of},
          electra{ethereum::make_block_types(ethereum::ForkName::kElectra, of.preset())},
          gloas{ethereum::make_block_types(ethereum::ForkName::kGloas, of.preset())},
          attestation_data{schema::type_of(*electra.attestation, "data")},
          payload_attestation_data{schema::type_of(*gloas.payload_attestation_message, "data")} {
        const TypePtr attestation = schema::container(
            {{"aggregation_bits", schema::bitlist(2048)}, {"data", attestation_data}, {"signature", schema::bytes_of(96)}});
        early_aggregate = schema::container(
            {{"aggregator_index", schema::uint_of(8)}, {"aggregate", attestation}, {"selection_proof", schema::bytes_of(96)}});
    }
};

namespace {

enum class Slashable : std::uint8_t { kAttestation, kBlock };
// Which fork version a message is signed with.
enum class Version : std::uint8_t {
    kOfItsEpoch,
    kCapella,  // EIP-7044: exits stay valid forever
    kGenesis,  // builder messages: independent of chain and fork
};

// One request type of the API.
struct Row {
    std::string_view type;
    std::array<const char*, 3> members;  // request fields that may hold the object, the official name first
    std::variant<Slashable, MessageKind> kind;
    // Path to the object's slot or epoch field.
    std::array<const char*, 3> moment;
    Version version{Version::kOfItsEpoch};
};

constexpr std::array kRows{
    Row{"BLOCK_V2", {"beacon_block"}, Slashable::kBlock, {"block_header", "slot"}},
    Row{"ATTESTATION", {"attestation"}, Slashable::kAttestation, {"target", "epoch"}},
    Row{"RANDAO_REVEAL", {"randao_reveal"}, MessageKind::kRandaoReveal, {"epoch"}},
    Row{"AGGREGATION_SLOT", {"aggregation_slot"}, MessageKind::kSelectionProof, {"slot"}},
    Row{"AGGREGATE_AND_PROOF", {"aggregate_and_proof"}, MessageKind::kAggregateAndProof, {"aggregate", "data", "slot"}},
    Row{"AGGREGATE_AND_PROOF_V2", {"aggregate_and_proof"}, MessageKind::kAggregateAndProof, {"aggregate", "data", "slot"}},
    Row{"SYNC_COMMITTEE_MESSAGE", {"sync_committee_message"}, MessageKind::kSyncCommitteeMessage, {"slot"}},
    Row{"SYNC_COMMITTEE_SELECTION_PROOF", {"sync_aggregator_selection_data"}, MessageKind::kSyncSelectionProof, {"slot"}},
    Row{"SYNC_COMMITTEE_CONTRIBUTION_AND_PROOF",
        {"contribution_and_proof"},
        MessageKind::kContributionAndProof,
        {"contribution", "slot"}},
    Row{kVoluntaryExitType, {"voluntary_exit"}, MessageKind::kVoluntaryExit, {"epoch"}, Version::kCapella},
    Row{"VALIDATOR_REGISTRATION", {"validator_registration"}, MessageKind::kValidatorRegistration, {}, Version::kGenesis},
    Row{"PAYLOAD_ATTESTATION_MESSAGE",
        {"payload_attestation_message", "payload_attestation_data", "payload_attestation"},
        MessageKind::kPayloadAttestation,
        {"slot"}},
    Row{"PAYLOAD_ATTESTATION",
        {"payload_attestation_data", "payload_attestation", "payload_attestation_message"},
        MessageKind::kPayloadAttestation,
        {"slot"}},
    Row{"PROPOSER_PREFERENCES", {"proposer_preferences"}, MessageKind::kProposerPreferences, {"proposal_slot"}},
    Row{"EXECUTION_PAYLOAD_ENVELOPE",
        {"execution_payload_envelope"},
        MessageKind::kExecutionPayloadEnvelope,
        {"payload", "slot_number"}},
    Row{"BUILDER_REQUEST_AUTH", {"builder_request_auth"}, MessageKind::kBuilderRequestAuth, {}, Version::kGenesis},
};

// API types that this signer does not support.
struct Unsigned {
    std::string_view type;
    const char* why;
};
constexpr std::array kUnsigned{
    Unsigned{"BLOCK", "it applies only to phase 0 blocks; send the block header as BLOCK_V2"},
    Unsigned{"DEPOSIT", "deposits are signed by the tool that generates the keys"},
    Unsigned{"EXECUTION_PAYLOAD_BID", "bids are signed by builders, not by validators"},
};

constexpr std::string_view kUnknown = "unknown";
constexpr std::size_t kTypeSizeMax = 100;

Error wrong(std::string what) { return failure(ErrorCode::kMalformed, std::move(what)); }

std::string to_upper_case(std::string_view text) {
    std::string result{text};
    std::ranges::transform(result, result.begin(), [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return result;
}

const Json::Value* member(const Json::Value& object, std::string_view name) {
    return object.isObject() ? object.find(name.data(), name.data() + name.size()) : nullptr;
}

const Row* find_row(const Json::Value& request) {
    const auto name = beacon::string_field(request, "type", kTypeSizeMax);
    if (!name) return nullptr;
    const auto* found = std::ranges::find(kRows, to_upper_case(name.value()), &Row::type);
    return found == kRows.end() ? nullptr : found;
}

Error no_such_type(const Json::Value& request) {
    const auto name = beacon::string_field(request, "type", kTypeSizeMax);
    if (!name) return name.error();
    const std::string type = to_upper_case(name.value());
    const auto* found = std::ranges::find(kUnsigned, type, &Unsigned::type);
    if (found != kUnsigned.end()) return wrong("type " + type + " is not supported: " + found->why);
    return wrong("unknown request type '" + std::string{name.value()} + "'");
}

// Web3Signer accepts hex without the 0x prefix, and some clients omit it.
template <class Bytes>
Result<Bytes> digits_field(const Json::Value& object, const char* name) {
    constexpr std::size_t kDigitsMax = 2 + 2 * Bytes::kSize;
    const auto text = beacon::string_field(object, name, kDigitsMax);
    const Result<Bytes> bytes = parse_hex<Bytes>(text ? text.value() : std::string_view{});
    return bytes ? bytes : beacon::bytes_field<Bytes>(object, name);  // for its error message
}

// Web3Signer also accepts unquoted numbers.
void put_numbers_in_quotes(Json::Value& value) {
    if (value.isArray() || value.isObject()) {
        for (Json::Value& one : value) put_numbers_in_quotes(one);
    } else if (value.isUInt64()) {
        value = std::to_string(value.asUInt64());
    }
}

// The signed object, and the fork name that newer request types add to it.
struct Object {
    const Json::Value* value{nullptr};
    std::string version{};  // upper case; empty if not given
};

// Accepts every type with or without a {"version", "data"} wrapper, because clients differ.
Result<Object> object_of(const Row& row, const Json::Value& request) {
    const Json::Value* found = nullptr;
    for (const char* name : row.members) {
        if (found == nullptr && name != nullptr) found = member(request, name);
    }
    if (found == nullptr || !found->isObject()) return wrong("field '" + std::string{row.members[0]} + "' is missing");
    Object object{found};
    const auto version = beacon::string_field(*found, "version", kTypeSizeMax);
    if (version) object.version = to_upper_case(version.value());
    const Json::Value* inner = member(*found, "data");
    if (inner != nullptr && inner->isObject()) object.value = inner;
    return object;
}

// The object's epoch and its (first) slot.
struct Moment {
    Epoch epoch;
    Slot slot;
};

Result<Moment> moment_of(const Row& row, const Json::Value& object, const Chain& chain) {
    const Json::Value* place = &object;
    const char* last = nullptr;
    for (const char* name : row.moment) {
        if (name == nullptr) break;
        if (last != nullptr) {
            HOLDFAST_TRY(place, beacon::object_field(*place, last));
        }
        last = name;
    }
    if (last == nullptr) return Moment{};
    HOLDFAST_TRY(const Slot number, beacon::slot_field(*place, last));
    if (std::string_view{last} != "epoch") return Moment{chain.epoch_of(number), number};
    const std::uint64_t far = ~std::uint64_t{0} / chain.slots_per_epoch;
    return Moment{Epoch{number.value}, Slot{std::min(number.value, far) * chain.slots_per_epoch}};
}

struct ForkInfo {
    ForkVersion previous;
    ForkVersion current;
    Epoch epoch;

    [[nodiscard]] ForkVersion at(Epoch when) const { return when < epoch ? previous : current; }
};

Result<ForkInfo> fork_of(const Json::Value& request, const Chain& chain) {
    HOLDFAST_TRY(const Json::Value* info, beacon::object_field(request, "fork_info"));
    HOLDFAST_TRY(const Root root, digits_field<Root>(*info, "genesis_validators_root"));
    if (root != chain.genesis_validators_root) {
        return wrong("the request is for another chain: its genesis_validators_root is " + to_hex(root) +
                     ", this signer's is " + to_hex(chain.genesis_validators_root));
    }
    HOLDFAST_TRY(const Json::Value* fork, beacon::object_field(*info, "fork"));
    ForkInfo result;
    // One of the API's own examples uses camel case.
    const bool camel_case = fork->isMember("previousVersion") && fork->isMember("currentVersion");
    HOLDFAST_TRY(result.previous, digits_field<ForkVersion>(*fork, camel_case ? "previousVersion" : "previous_version"));
    HOLDFAST_TRY(result.current, digits_field<ForkVersion>(*fork, camel_case ? "currentVersion" : "current_version"));
    HOLDFAST_TRY(const std::uint64_t epoch, beacon::number_field(*fork, "epoch"));
    result.epoch = Epoch{epoch};
    return result;
}

// An explicit `version` decides. Otherwise the fields identify the Electra layout and the fork version identifies Gloas, where
// the same fields hash to a different root.
Result<TypePtr> aggregate_shape(const Object& object, ForkVersion version, const RequestShapes& shapes) {
    constexpr std::array<std::string_view, 5> kEarly{"PHASE0", "ALTAIR", "BELLATRIX", "CAPELLA", "DENEB"};
    if (std::ranges::find(kEarly, object.version) != kEarly.end()) return shapes.early_aggregate;
    if (object.version == "ELECTRA" || object.version == "FULU") return shapes.electra.aggregate_and_proof;
    if (object.version == "GLOAS") return shapes.gloas.aggregate_and_proof;
    if (!object.version.empty()) return wrong("unsupported fork '" + object.version + "' in field 'version'");
    const Json::Value* aggregate = member(*object.value, "aggregate");
    if (aggregate == nullptr || member(*aggregate, "committee_bits") == nullptr) return shapes.early_aggregate;
    return version == shapes.chain.forks.gloas ? shapes.gloas.aggregate_and_proof : shapes.electra.aggregate_and_proof;
}

Result<TypePtr> shape_of(MessageKind kind, const Object& object, ForkVersion version, const RequestShapes& shapes) {
    switch (kind) {
        case MessageKind::kRandaoReveal: return shapes.epoch;
        case MessageKind::kSelectionProof: return shapes.slot;
        case MessageKind::kAggregateAndProof: return aggregate_shape(object, version, shapes);
        case MessageKind::kSyncCommitteeMessage: return shapes.block_root;
        case MessageKind::kSyncSelectionProof: return shapes.sync_selection;
        case MessageKind::kContributionAndProof: return shapes.electra.contribution_and_proof;
        case MessageKind::kValidatorRegistration: return shapes.registration;
        case MessageKind::kVoluntaryExit: return shapes.exit;
        case MessageKind::kPayloadAttestation: return shapes.payload_attestation_data;
        case MessageKind::kExecutionPayloadEnvelope: return shapes.gloas.execution_payload_envelope;
        case MessageKind::kProposerPreferences: return shapes.gloas.proposer_preferences;
        case MessageKind::kBuilderRequestAuth: return shapes.builder_auth;
        case MessageKind::kDeposit: break;  // validator clients never request one
    }
    return failure(ErrorCode::kInternal, "no SSZ type is defined for this message kind");
}

// The signing root that the client computed, if it sent one.
Result<std::optional<Root>> claimed_root(const Json::Value& request) {
    for (const char* name : {"signingRoot", "signing_root"}) {
        const Json::Value* value = member(request, name);
        if (value == nullptr || value->isNull()) continue;
        HOLDFAST_TRY(const Root root, digits_field<Root>(request, name));
        return std::optional{root};
    }
    return std::optional<Root>{};
}

Result<void> check_root(const Json::Value& request, const Root& computed, const std::optional<Root>& under_its_fork) {
    HOLDFAST_TRY(const std::optional<Root> claimed, claimed_root(request));
    if (!claimed || *claimed == computed) return success();
    std::string text = "signingRoot is " + to_hex(*claimed) + ", but the signing root of this message is " + to_hex(computed);
    if (claimed == under_its_fork) {
        text += ": voluntary exits must be signed with the Capella fork version regardless of the current fork (EIP-7044)";
    }
    return failure(ErrorCode::kRefused, text);
}

// Encodes a JSON value as SSZ of the given type.
Result<schema::Object> encode(TypePtr type, const Json::Value& value) {
    HOLDFAST_TRY(ethereum::ssz::Bytes bytes, beacon::encode_json(*type, value));
    return schema::Object{std::move(type), std::move(bytes)};
}

Result<SigningRequest> read_attestation(const Object& object, const Domain& domain, const RequestShapes& shapes) {
    HOLDFAST_TRY(const schema::Object encoded, encode(shapes.attestation_data, *object.value));
    HOLDFAST_TRY(const auto data, ethereum::ssz::deserialize<ethereum::AttestationData>(encoded.bytes));
    return SigningRequest{{}, ethereum::attestation_signing_root(data, domain), AttestationToSign{data, domain}, data.slot};
}

Result<SigningRequest> read_block(const Json::Value& block, const Domain& domain, Slot slot, const RequestShapes& shapes) {
    HOLDFAST_TRY(const Json::Value* header, beacon::object_field(block, "block_header"));
    HOLDFAST_TRY(const schema::Object encoded, encode(shapes.block_header, *header));
    HOLDFAST_TRY(const auto decoded, ethereum::ssz::deserialize<ethereum::BeaconBlockHeader>(encoded.bytes));
    return SigningRequest{{}, ethereum::compute_signing_root(encoded.root(), domain), Proposal{decoded, domain}, slot};
}

ForkVersion version_of(const Row& row, const ForkInfo& fork, Epoch epoch, const Chain& chain) {
    switch (row.version) {
        case Version::kOfItsEpoch: break;
        case Version::kCapella: return chain.forks.capella;
        case Version::kGenesis: return chain.forks.genesis;
    }
    return fork.at(epoch);
}

DomainType domain_type_of(const Row& row) {
    if (const auto* kind = std::get_if<MessageKind>(&row.kind)) return signing::domain_type_of(*kind);
    return std::get<Slashable>(row.kind) == Slashable::kBlock ? ethereum::kDomainBeaconProposer
                                                              : ethereum::kDomainBeaconAttester;
}

Result<SigningRequest> read(const Row& row, const Json::Value& request, const RequestShapes& shapes) {
    const Chain& chain = shapes.chain;
    HOLDFAST_TRY(const Object object, object_of(row, request));
    const bool of_the_chain = row.version != Version::kGenesis;
    ForkInfo fork;
    if (of_the_chain) {
        HOLDFAST_TRY(fork, fork_of(request, chain));
    }
    HOLDFAST_TRY(const Moment moment, moment_of(row, *object.value, chain));
    const ForkVersion version = version_of(row, fork, moment.epoch, chain);
    const DomainType type = domain_type_of(row);
    const Root genesis = of_the_chain ? chain.genesis_validators_root : Root{};
    const Domain domain = ethereum::compute_domain(type, version, genesis);
    if (const auto* slashable = std::get_if<Slashable>(&row.kind)) {
        HOLDFAST_TRY(SigningRequest result, *slashable == Slashable::kBlock
                                                ? read_block(*object.value, domain, moment.slot, shapes)
                                                : read_attestation(object, domain, shapes));
        HOLDFAST_TRY(check_root(request, result.signing_root, std::nullopt));
        return result;
    }
    const MessageKind kind = std::get<MessageKind>(row.kind);
    HOLDFAST_TRY(TypePtr shape, shape_of(kind, object, version, shapes));
    HOLDFAST_TRY(const schema::Object encoded, encode(std::move(shape), *object.value));
    const Root root = encoded.root();
    const Root signing_root = ethereum::compute_signing_root(root, domain);
    std::optional<Root> under_its_fork;
    if (row.version == Version::kCapella) {
        under_its_fork = ethereum::compute_signing_root(root, ethereum::compute_domain(type, fork.at(moment.epoch), genesis));
    }
    HOLDFAST_TRY(check_root(request, signing_root, under_its_fork));
    return SigningRequest{{}, signing_root, signing::Message{kind, root, domain, {}, moment.slot}, moment.slot};
}

}  // namespace

Result<Json::Value> parse_body(std::string_view body) {
    Result<Json::Value> value = beacon::parse_json_object(body);
    if (!value) return wrong("the request body is not a JSON object");
    put_numbers_in_quotes(value.value());
    return value;
}

std::string_view type_of(const Json::Value& request) {
    const Row* row = find_row(request);
    return row == nullptr ? kUnknown : row->type;
}

bool may_have_payload(std::string_view body) {
    constexpr std::string_view kName = "execution_payload_envelope";
    return body.contains(kName);
}

signing::Urgency urgency_of(const SigningRequest& request, Slot now) {
    using signing::Urgency;
    const auto* message = std::get_if<signing::Message>(&request.what);
    if (message == nullptr) return Urgency::kBlock;
    switch (message->kind) {
        case MessageKind::kRandaoReveal:
        case MessageKind::kExecutionPayloadEnvelope: return Urgency::kBlock;
        case MessageKind::kSyncCommitteeMessage:
        case MessageKind::kPayloadAttestation: return Urgency::kAttestation;
        case MessageKind::kAggregateAndProof:
        case MessageKind::kContributionAndProof: return Urgency::kAggregation;
        case MessageKind::kSelectionProof:
        case MessageKind::kSyncSelectionProof: return request.slot > now + 1 ? Urgency::kAhead : Urgency::kSoon;
        case MessageKind::kValidatorRegistration:
        case MessageKind::kVoluntaryExit:
        case MessageKind::kProposerPreferences:
        case MessageKind::kBuilderRequestAuth:
        case MessageKind::kDeposit: break;
    }
    return Urgency::kAhead;
}

bool is_repeated(const SigningRequest& request) {
    const auto* message = std::get_if<signing::Message>(&request.what);
    if (message == nullptr) return false;
    return message->kind == MessageKind::kRandaoReveal || message->kind == MessageKind::kSelectionProof ||
           message->kind == MessageKind::kSyncSelectionProof;
}

std::string describe(const SigningRequest& request) {
    if (const auto* attestation = std::get_if<AttestationToSign>(&request.what)) {
        return "attestation of slot " + to_string(attestation->data.slot) + " (source epoch " +
               to_string(attestation->data.source.epoch) + ", target epoch " + to_string(attestation->data.target.epoch) + ")";
    }
    if (std::holds_alternative<Proposal>(request.what)) return "block of slot " + to_string(request.slot);
    return std::string{request.type};
}

Decoder::Decoder(const Chain& chain) : shapes_{std::make_shared<const RequestShapes>(chain)} {}

Result<SigningRequest> Decoder::decode(const Json::Value& request) const {
    const Row* row = find_row(request);
    if (row == nullptr) return no_such_type(request);
    Result<SigningRequest> result = read(*row, request, *shapes_);
    if (!result) return with_context(row->type, result.error());
    result.value().type = row->type;
    return result;
}

}  // namespace holdfast::signer
