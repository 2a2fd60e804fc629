// The endpoints, other than those for blocks, that depend on the DV cluster's consensus.
#include <map>
#include <memory>
#include <utility>

#include "distributed/validator_api/client_api.hpp"
#include "distributed/validator_api/handler_support.hpp"
#include "distributed/validator_api/json_body.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/task_group.hpp"
#include "shared/beacon/ssz_json.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/ethereum/ssz.hpp"
#include "shared/ethereum/validator_messages.hpp"

namespace holdfast::validator_api {

using ethereum::AttestationData;
using net::HttpResponse;
using net::ServerRequest;
using signing::MessageKind;
using signing::SignedKey;

namespace {

constexpr Duration kRetryInterval = std::chrono::milliseconds{50};
constexpr Duration kSelectionsWait = std::chrono::seconds{8};  // clients time out after 10 s or more

std::uint64_t subcommittee_of(const signing::Message& message, const ethereum::BlockTypes& types) {
    return ethereum::schema::find(*types.contribution_and_proof, message.object, {"contribution", "subcommittee_index"})
        .as_uint();
}

Json::Value checkpoint(const ethereum::Checkpoint& point) {
    Json::Value value;
    value["epoch"] = to_string(point.epoch);
    value["root"] = to_hex(point.root);
    return value;
}

using AggregatedProofs = std::map<std::pair<Root, PublicKey>, Signature>;

// The selection proofs of one message, with the validator keys that still lack one.
struct Combining {
    signing::Message message;
    Root signing_root;
    std::vector<PublicKey> keys;
    SteadyTime until{};
};

// Retries until `work.until` for the proofs that the other peers' clients have not signed yet.
Task<void> combine(Clock& clock, signing::SigningDoor& client_signer, Combining work, std::shared_ptr<AggregatedProofs> into) {
    for (;;) {
        signing::Message message = work.message;
        std::vector<PublicKey> keys = work.keys;
        const auto made = co_await client_signer.sign(std::move(message), std::move(keys), signing::Urgency::kSoon);
        if (made) {
            for (const SignedKey& one : made.value()) into->insert_or_assign({work.signing_root, one.key}, one.signature);
        }
        std::erase_if(work.keys, [&](const PublicKey& key) { return into->contains({work.signing_root, key}); });
        if (work.keys.empty() || clock.steady() >= work.until) co_return;
        co_await sleep_for(clock, kRetryInterval);
    }
}

// Submitted partial signatures, by signing root.
using ByMessage = std::unordered_map<Root, std::vector<SignedKey>>;

// Describes one kind of submission: how to find the signed message, and which field names the validator.
struct SubmissionFormat {
    std::function<DelegatingSigner::Predicate(const Json::Value& submission)> message;
    const char* validator;
    const char* what;
    SteadyTime until;  // how long to wait for consensus: some clients sign on a head event, before it is reached
};

// `shares`: this node's share keys, by validator index.
Task<HttpResponse> accept_submissions(DelegatingSigner& client_signer, std::unordered_map<std::uint64_t, PublicKey> shares,
                                      ServerRequest request, SubmissionFormat form) {
    const Result<Json::Value> body = parse_json_body(request);
    if (const auto refused = refuse_body(request, body)) co_return *refused;
    const Json::Value& submissions = body.value();
    ByMessage signatures;
    for (const Json::Value& submission : submissions) {
        DelegatingSigner::Predicate fits = form.message(submission);
        const auto wanted = co_await client_signer.wanted(std::move(fits), form.until);
        const auto share = shares.find(number_in(submission, form.validator));
        const auto signature = parse_hex<Signature>(text_in(submission, "signature"));
        if (wanted && share != shares.end() && signature)
            signatures[wanted->signing_root].push_back({share->second, signature.value()});
    }
    std::size_t valid = 0;
    for (auto& [root, made] : signatures) valid += co_await client_signer.take(root, std::move(made));
    if (valid == submissions.size()) co_return net::make_response(200, "application/json", "{}");
    co_return net::make_error(400, std::to_string(submissions.size() - valid) + " of " + std::to_string(submissions.size()) +
                                       " are not valid signatures by this node's key shares of the " + form.what +
                                       " that the DV cluster agreed on");
}

}  // namespace

SteadyTime ClientApi::into_slot(Slot slot, int thirds) const {
    return deps_.clock.steady_at(slots_.start_of(slot) + deps_.nodes.spec().slot_duration() * thirds / 3);
}

ethereum::ForkName ClientApi::fork_at(Slot slot) const {
    const ethereum::ChainSpec spec = deps_.nodes.spec();
    return spec.fork_at(spec.epoch_of(slot)).name;
}

std::unordered_map<std::uint64_t, PublicKey> ClientApi::shares_by_index() const {
    std::unordered_map<std::uint64_t, PublicKey> shares;
    for (const auto& [key, index] : deps_.validators()) shares.emplace(index.value, deps_.keys.share_of(key));
    return shares;
}

// Serves only data that the protectors have recorded, and never substitutes other data for a missed slot.
Task<HttpResponse> ClientApi::attestation_data(ServerRequest request) {
    const std::optional<Slot> slot = parse_slot(request.parameter("slot").value_or(""));
    if (!slot) co_return net::make_error(400, "slot: expected a number");
    DelegatingSigner::Predicate fits = object_at<AttestationData>(*slot);
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), into_slot(*slot, 3));
    if (!found) co_return no_consensus(*slot, "the attestation");
    const auto& data = std::get<AttestationData>(found->what);
    Json::Value response_body;
    response_body["data"]["slot"] = to_string(data.slot);
    response_body["data"]["index"] = to_string(data.index);
    response_body["data"]["beacon_block_root"] = to_hex(data.beacon_block_root);
    response_body["data"]["source"] = checkpoint(data.source);
    response_body["data"]["target"] = checkpoint(data.target);
    co_return json_response(response_body);
}

// The root that sync committee messages sign. If none is pending, returns a beacon node's own head.
Task<HttpResponse> ClientApi::head_root(ServerRequest request) {
    const Slot slot = slots_.slot_at(deps_.clock.now());
    DelegatingSigner::Predicate fits = message_at(MessageKind::kSyncCommitteeMessage, slot);
    const SteadyTime half = into_slot(slot, 1) + deps_.nodes.spec().slot_duration() / 6;
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), half);
    if (!found) co_return co_await proxy(std::move(request.message));
    Json::Value response_body;
    response_body["execution_optimistic"] = false;
    response_body["finalized"] = false;
    response_body["data"]["root"] = to_hex(std::get<signing::Message>(found->what).object_root);
    co_return json_response(response_body);
}

Task<HttpResponse> ClientApi::aggregate(ServerRequest request) {
    const std::optional<Slot> slot = parse_slot(request.parameter("slot").value_or(""));
    const auto committee = parse_decimal(request.parameter("committee_index").value_or(""));
    if (!slot || !committee) co_return net::make_error(400, "expected a slot and a committee_index");
    const ethereum::ForkName fork = fork_at(*slot);
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const ethereum::schema::Type& type = *types->of(fork).aggregate_and_proof;
    DelegatingSigner::Predicate fits = [slot = *slot, place = committee.value(), &type](const PendingMessage& wanted) {
        const signing::Message* message = message_of(wanted, MessageKind::kAggregateAndProof, slot);
        if (message == nullptr) return false;
        const auto bits = ethereum::schema::find(type, message->object, {"aggregate", "committee_bits"}).bytes;
        return place / 8 < bits.size() && (bits[place / 8] & (1U << (place % 8))) != 0;
    };
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), into_slot(*slot, 3));
    if (!found) co_return no_consensus(*slot, "the aggregate");
    const auto& message = std::get<signing::Message>(found->what);
    const ethereum::schema::Part aggregate = ethereum::schema::find(type, message.object, {"aggregate"});
    JsonWriter json;
    json.object([&] {
        json.member("version", ethereum::to_string(fork));
        json.begin("data");
        beacon::write_json(*aggregate.type, aggregate.bytes, json);
    });
    HttpResponse response = net::make_response(200, "application/json", json.take());
    response.headers.push_back({"eth-consensus-version", std::string{ethereum::to_string(fork)}});
    co_return response;
}

Task<HttpResponse> ClientApi::contribution(ServerRequest request) {
    const std::optional<Slot> slot = parse_slot(request.parameter("slot").value_or(""));
    const auto subcommittee = parse_decimal(request.parameter("subcommittee_index").value_or(""));
    if (!slot || !subcommittee) co_return net::make_error(400, "expected a slot and a subcommittee_index");
    const ethereum::ForkName fork = fork_at(*slot);
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    const ethereum::schema::Type& type = *types->of(fork).contribution_and_proof;
    DelegatingSigner::Predicate fits = [slot = *slot, place = subcommittee.value(),
                                        &all = types->of(fork)](const PendingMessage& wanted) {
        const signing::Message* message = message_of(wanted, MessageKind::kContributionAndProof, slot);
        return message != nullptr && subcommittee_of(*message, all) == place;
    };
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), into_slot(*slot, 3));
    if (!found) co_return no_consensus(*slot, "the contribution");
    const auto& message = std::get<signing::Message>(found->what);
    const ethereum::schema::Part contribution = ethereum::schema::find(type, message.object, {"contribution"});
    JsonWriter json;
    json.object([&] {
        json.begin("data");
        beacon::write_json(*contribution.type, contribution.bytes, json);
    });
    co_return net::make_response(200, "application/json", json.take());
}

Task<HttpResponse> ClientApi::attestations(ServerRequest request) {
    SubmissionFormat form{[](const Json::Value& submission) {
                              return object_at<AttestationData>(Slot{number_in(part(submission, "data"), "slot")});
                          },
                          "attester_index", "attestation", submissions_deadline()};
    auto shares = shares_by_index();
    HttpResponse response =
        co_await accept_submissions(deps_.client_signer, std::move(shares), std::move(request), std::move(form));
    co_return response;
}

Task<HttpResponse> ClientApi::sync_messages(ServerRequest request) {
    SubmissionFormat form{[](const Json::Value& submission) {
                              return message_at(MessageKind::kSyncCommitteeMessage, Slot{number_in(submission, "slot")});
                          },
                          "validator_index", "head", submissions_deadline()};
    auto shares = shares_by_index();
    HttpResponse response =
        co_await accept_submissions(deps_.client_signer, std::move(shares), std::move(request), std::move(form));
    co_return response;
}

// From Gloas on: the payload attestation data. Returns 204 if the slot has no block.
Task<HttpResponse> ClientApi::payload_data(ServerRequest request) {
    // Nodes and clients from before July 2026 put the slot in the path.
    const std::string given = request.parameter("slot").value_or(std::string{path_segment(request.path)});
    const std::optional<Slot> slot = parse_slot(given);
    if (!slot) co_return net::make_error(400, "slot: expected a number");
    DelegatingSigner::Predicate fits = message_at(MessageKind::kPayloadAttestation, *slot);
    const auto found = co_await deps_.client_signer.wanted(std::move(fits), into_slot(*slot, 3));
    if (!found) {
        HttpResponse of_node = co_await proxy(std::move(request.message));
        if (of_node.status == 204) co_return of_node;
        co_return no_consensus(*slot, "the payload attestation");
    }
    const auto data =
        ethereum::ssz::deserialize<ethereum::PayloadAttestationData>(std::get<signing::Message>(found->what).object);
    if (!data) co_return net::make_error(500, data.error().message);
    Json::Value response_body;
    response_body["version"] = std::string{ethereum::to_string(fork_at(*slot))};
    response_body["data"]["beacon_block_root"] = to_hex(data.value().beacon_block_root);
    response_body["data"]["slot"] = to_string(data.value().slot);
    response_body["data"]["payload_present"] = data.value().payload_present;
    response_body["data"]["blob_data_available"] = data.value().blob_data_available;
    HttpResponse response = json_response(response_body);
    response.headers.push_back({"eth-consensus-version", response_body["version"].asString()});
    co_return response;
}

Task<HttpResponse> ClientApi::payload_attestations(ServerRequest request) {
    SubmissionFormat form{[](const Json::Value& submission) {
                              return message_at(MessageKind::kPayloadAttestation,
                                                Slot{number_in(part(submission, "data"), "slot")});
                          },
                          "validator_index", "payload status", submissions_deadline()};
    auto shares = shares_by_index();
    HttpResponse response =
        co_await accept_submissions(deps_.client_signer, std::move(shares), std::move(request), std::move(form));
    co_return response;
}

// Aggregates and contributions.
Task<HttpResponse> ClientApi::proofs(ServerRequest request) {
    const Result<Json::Value> body = parse_json_body(request);
    if (const auto refused = refuse_body(request, body)) co_return *refused;
    const Json::Value& given = body.value();
    const bool for_attestations = request.path.ends_with("/aggregate_and_proofs");
    const MessageKind kind = for_attestations ? MessageKind::kAggregateAndProof : MessageKind::kContributionAndProof;
    const auto shares = shares_by_index();
    const ethereum::TypeTablePtr types = deps_.nodes.types();
    std::size_t valid = 0;
    for (const Json::Value& proof : given) {
        const Json::Value& message = part(proof, "message");
        const Json::Value& object = part(message, for_attestations ? "aggregate" : "contribution");
        const Slot slot{number_in(for_attestations ? part(object, "data") : object, "slot")};
        const auto share = shares.find(number_in(message, "aggregator_index"));
        const auto signature = parse_hex<Signature>(text_in(proof, "signature"));
        if (share == shares.end() || !signature) continue;
        // A validator may be in several subcommittees and contributes to each.
        const std::uint64_t place = number_in(object, "subcommittee_index");
        const auto wanted = deps_.client_signer.find([&, &key = share->second](const PendingMessage& each) {
            const signing::Message* signed_one = message_of(each, kind, slot);
            if (signed_one == nullptr || !each.keys.contains(key)) return false;
            return for_attestations || subcommittee_of(*signed_one, types->of(fork_at(slot))) == place;
        });
        if (!wanted) continue;
        std::vector<SignedKey> made{{share->second, signature.value()}};
        valid += co_await deps_.client_signer.take(wanted->signing_root, std::move(made));
    }
    if (valid == given.size()) co_return net::make_response(200, "application/json", "{}");
    co_return net::make_error(
        400, std::to_string(given.size() - valid) + " of " + std::to_string(given.size()) +
                 " are not valid signatures by this node's key shares of the messages that the DV cluster agreed on");
}

SteadyTime ClientApi::submissions_deadline() const { return into_slot(slots_.slot_at(deps_.clock.now()), 2); }

// The start of the last aggregation attempt. Clients accept either all selections or none. Some request them once per epoch and
// attest only afterwards, so the other peers' clients have until attestations are due. Contributions are due later.
SteadyTime ClientApi::selections_deadline(bool for_attestations) const {
    const SteadyTime due = into_slot(slots_.slot_at(deps_.clock.now()), for_attestations ? 1 : 2);
    return std::min(due - deps_.nodes.spec().slot_duration() / 6, deps_.clock.steady() + kSelectionsWait);
}

// Takes partial selection proofs and returns the aggregated ones, in request order. Proofs that other peers have not signed in
// time are omitted and can be requested again.
Task<HttpResponse> ClientApi::selections(ServerRequest request) {
    Result<Json::Value> body = parse_json_body(request);
    if (const auto refused = refuse_body(request, body)) co_return *refused;
    Json::Value& given = body.value();
    const bool for_attestations = request.path.ends_with("/beacon_committee_selections");
    const ethereum::ChainSpec spec = deps_.nodes.spec();
    const auto shares = shares_by_index();
    struct SelectionGroup {
        signing::Message message;
        std::vector<SignedKey> made;
        std::vector<std::pair<Json::ArrayIndex, PublicKey>> places;
    };
    std::map<std::pair<std::uint64_t, std::uint64_t>, SelectionGroup> all;  // by slot and subcommittee
    for (Json::ArrayIndex i = 0; i < given.size(); ++i) {
        const Json::Value& selection = given[i];
        const Slot slot{number_in(selection, "slot")};
        const std::uint64_t subcommittee = for_attestations ? 0 : number_in(selection, "subcommittee_index");
        const auto share = shares.find(number_in(selection, "validator_index"));
        const auto signature = parse_hex<Signature>(text_in(selection, "selection_proof"));
        if (share == shares.end() || !signature)
            co_return net::make_error(400,
                                      "selection " + std::to_string(i) + ": unknown validator, or missing selection_proof");
        SelectionGroup& requested = all[{slot.value, subcommittee}];
        requested.message.kind = for_attestations ? MessageKind::kSelectionProof : MessageKind::kSyncSelectionProof;
        requested.message.slot = slot;
        const ethereum::SyncAggregatorSelectionData data{slot, subcommittee};
        requested.message.object_root =
            for_attestations ? ethereum::ssz::hash_tree_root(slot) : ethereum::ssz::hash_tree_root(data);
        requested.message.domain = ethereum::domain_at(spec, deps_.nodes.genesis().validators_root,
                                                       signing::domain_type_of(requested.message.kind), spec.epoch_of(slot));
        requested.made.push_back({share->second, signature.value()});
        requested.places.emplace_back(i, deps_.keys.validator_key_of(share->second));
    }
    // Aggregate concurrently, so that missing partial signatures are waited for only once.
    const auto whole = std::make_shared<AggregatedProofs>();
    TaskGroup combining{deps_.executor};
    const SteadyTime until = selections_deadline(for_attestations);
    std::vector<Root> roots(given.size());
    for (auto& [place, requested] : all) {
        const Root root = ethereum::compute_signing_root(requested.message.object_root, requested.message.domain);
        const std::size_t valid = co_await deps_.client_signer.take(root, std::move(requested.made));
        if (valid < requested.places.size())
            co_return net::make_error(400, "a selection_proof is not a valid signature by this node's key share");
        std::vector<PublicKey> keys;
        for (const auto& [index, key] : requested.places) {
            keys.push_back(key);
            roots[index] = root;
        }
        Combining work{std::move(requested.message), root, std::move(keys), until};
        combining.spawn("selections", combine(deps_.clock, deps_.group_signer, std::move(work), whole));
    }
    co_await combining.join();
    Json::Value made{Json::arrayValue};
    for (const auto& [place, requested] : all) {
        for (const auto& [index, key] : requested.places) {
            const auto found = whole->find({roots[index], key});
            given[index]["selection_proof"] = found == whole->end() ? "" : to_hex(found->second);
        }
    }
    for (Json::Value& selection : given) {
        if (!selection["selection_proof"].asString().empty()) made.append(std::move(selection));
    }
    if (made.empty() && !given.empty())
        co_return net::make_error(503, "too few DV peers have signed these selections so far: retry later");
    Json::Value response_body;
    response_body["data"] = std::move(made);
    co_return json_response(response_body);
}

}  // namespace holdfast::validator_api
