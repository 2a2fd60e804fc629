#include "simulator/block_forge.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>
#include <string>

#include "simulator/digest.hpp"

namespace holdfast::sim {
namespace {

using ethereum::schema::has_field;
using ethereum::schema::type_of;
using Fields = std::map<std::string, Bytes>;

constexpr std::uint64_t kSelfBuild = ~std::uint64_t{0};  // BUILDER_INDEX_SELF_BUILD
constexpr std::uint64_t kSomeBuilder = 7;

Bytes made_up(const char* what, const BlockDraft& draft) {
    return bytes_of(digest(what, {draft.slot.value, draft.flavour}, draft.parent));
}

Bytes parent_hash_of(const BlockDraft& draft) {
    return draft.parent_hash ? bytes_of(*draft.parent_hash) : made_up("parent hash", draft);
}

constexpr std::size_t kKzgBytes = 48;  // of a commitment or a proof

// Pseudo-random bytes.
Bytes filler(std::size_t size, std::uint64_t seed) {
    Bytes bytes(size);
    std::uint64_t state = seed;
    for (std::size_t at = 0; at + sizeof state <= size; at += sizeof state) {
        state = state * 6'364'136'223'846'793'005U + 1'442'695'040'888'963'407U;
        std::memcpy(&bytes[at], &state, sizeof state);
    }
    return bytes;
}

Bytes transactions(const Type& list, const BlockDraft& draft) {
    const PayloadSize& size = draft.payload_size;
    std::vector<Bytes> all;
    for (std::uint64_t i = 0; i < size.transactions; ++i) {
        all.push_back(filler(size.transaction_bytes / size.transactions, draft.slot.value + i));
    }
    return list_of(list, all);
}

// The fields `kzg_proofs` and `blobs` of block contents, derived from the commitments of `block`. Electra has one proof for
// each blob, Fulu one for each cell.
Fields blobs_of(const Type& contents, const Part& block) {
    const Part body = find(*block.type, block.bytes, {"body"});
    const Part holder = has_field(*body.type, "blob_kzg_commitments")
                            ? body
                            : find(*body.type, body.bytes, {"signed_execution_payload_bid", "message"});
    const Part commitments = find(*holder.type, holder.bytes, {"blob_kzg_commitments"});
    const std::size_t count = commitments.bytes.size() / kKzgBytes;
    const Type& blobs = *type_of(contents, "blobs");
    const std::size_t proofs_each = type_of(contents, "kzg_proofs")->limit > blobs.limit ? 128 : 1;
    const std::uint64_t seed = find(*block.type, block.bytes, {"slot"}).as_uint();
    Fields fields;
    fields["kzg_proofs"] = filler(count * proofs_each * kKzgBytes, seed);
    fields["blobs"] = filler(count * blobs.element->fixed_size, ~seed);
    return fields;
}

// The seats of validators with keys stay empty.
std::map<std::uint64_t, std::vector<bool>> bits_of_others(const Committees& committees, const Included& group) {
    std::map<std::uint64_t, std::vector<bool>> by_committee;
    if (group.others_committees == 0) return by_committee;
    const Slot slot = group.data.slot;
    SeededRandom random{draw("bits", {slot.value, group.others_committees})};
    for (std::uint64_t committee = 0; committee < std::min(group.others_committees, committees.per_slot()); ++committee) {
        std::vector<bool>& bits = by_committee[committee];
        bits.resize(committees.length(slot, CommitteeIndex{committee}));
        for (auto&& bit : bits) bit = random.next() % 100 < group.others_percent;
    }
    for (const std::uint32_t validator : committees.attesters(slot)) {
        const Duty duty = committees.duty(ValidatorIndex{validator});
        const auto bits = by_committee.find(duty.committee.value);
        if (bits != by_committee.end()) bits->second[duty.position] = false;
    }
    return by_committee;
}

Bytes payload(const Type& type, const BlockDraft& draft) {
    Fields fields{{"parent_hash", parent_hash_of(draft)},
                  {"fee_recipient", bytes_of(draft.payee)},
                  {"state_root", made_up("execution state", draft)},
                  {"prev_randao", made_up("randao", draft)},
                  {"block_number", number(draft.slot.value)},
                  {"gas_limit", number(draft.gas_limit)},
                  {"timestamp", number(draft.timestamp)},
                  {"extra_data", Bytes{'n', static_cast<std::uint8_t>('0' + draft.flavour % 10)}},
                  {"block_hash", made_up("block hash", draft)}};
    fields["transactions"] = transactions(*type_of(type, "transactions"), draft);
    if (has_field(type, "slot_number")) fields["slot_number"] = number(draft.slot.value);
    return container(type, fields);
}

Bytes encoding(const ethereum::SignedVoluntaryExit& exit) {
    Bytes all = number(exit.message.epoch.value);
    for (const Bytes& part : {number(exit.message.validator_index.value), bytes_of(exit.signature)}) {
        all.insert(all.end(), part.begin(), part.end());
    }
    return all;
}

Fields body_head(const Type& body, const BlockDraft& draft) {
    const Type& aggregate = *type_of(body, "sync_aggregate");
    std::vector<Bytes> exits;
    for (const ethereum::SignedVoluntaryExit& exit : draft.exits) exits.push_back(encoding(exit));
    return {{"randao_reveal", bytes_of(draft.randao_reveal)},
            {"graffiti", bytes_of(draft.graffiti)},
            {"attestations", list_of(*type_of(body, "attestations"), draft.attestations)},
            {"voluntary_exits", list_of(*type_of(body, "voluntary_exits"), exits)},
            {"sync_aggregate", container(aggregate, {{"sync_committee_bits", bit_vector(draft.sync_bits)},
                                                     {"sync_committee_signature", bytes_of(no_signature())}})}};
}

Bytes bid(const Type& signed_bid, const BlockDraft& draft, const Root& requests_root) {
    const Type& message = *type_of(signed_bid, "message");
    const Fields fields{{"parent_block_hash", parent_hash_of(draft)},
                        {"parent_block_root", bytes_of(draft.parent)},
                        {"block_hash", made_up("block hash", draft)},
                        {"prev_randao", made_up("randao", draft)},
                        {"fee_recipient", bytes_of(draft.payee)},
                        {"gas_limit", number(draft.gas_limit)},
                        {"builder_index", number(draft.by_builder ? kSomeBuilder : kSelfBuild)},
                        {"slot", number(draft.slot.value)},
                        {"value", number(draft.by_builder ? draft.bid_gwei : 0)},
                        {"blob_kzg_commitments", filler(draft.payload_size.blobs * kKzgBytes, draft.slot.value)},
                        {"execution_requests_root", bytes_of(requests_root)}};
    return container(signed_bid, {{"message", container(message, fields)}, {"signature", bytes_of(no_signature())}});
}

Bytes payload_attestation(const Type& type, const BlockDraft& draft, bool timely) {
    const Bytes flag{static_cast<std::uint8_t>(timely ? 1 : 0)};
    const Fields data{{"beacon_block_root", bytes_of(draft.parent)},
                      {"slot", number(draft.slot.value - 1)},
                      {"payload_present", flag},
                      {"blob_data_available", flag}};
    return container(type, {{"aggregation_bits", bit_vector(std::vector<bool>(type_of(type, "aggregation_bits")->limit, true))},
                            {"data", container(*type_of(type, "data"), data)},
                            {"signature", bytes_of(no_signature())}});
}

Bytes whole(const Type& block, const BlockDraft& draft, const Bytes& body) {
    return container(block, {{"slot", number(draft.slot.value)},
                             {"proposer_index", number(draft.proposer.value)},
                             {"parent_root", bytes_of(draft.parent)},
                             {"state_root", made_up("state", draft)},
                             {"body", body}});
}

Object envelope_of(const ethereum::BlockTypes& types, const BlockDraft& draft, const Object& block) {
    const Type& type = *types.execution_payload_envelope;
    return {types.execution_payload_envelope, container(type, {{"payload", payload(*types.execution_payload, draft)},
                                                               {"builder_index", number(kSelfBuild)},
                                                               {"beacon_block_root", bytes_of(block.root())},
                                                               {"parent_beacon_block_root", bytes_of(draft.parent)}})};
}

}  // namespace

Signature no_signature() { return Signature{{0xC0}}; }

Forged forge(const ethereum::BlockTypes& types, const BlockDraft& draft) {
    const Type& body = *type_of(*types.block, "body");
    Fields fields = body_head(body, draft);
    const bool gloas = types.execution_payload_envelope != nullptr;
    if (gloas) {
        const Type& requests = *type_of(*types.execution_payload_envelope, "execution_requests");
        const Root root = hash_tree_root(requests, blank(requests));
        fields["signed_execution_payload_bid"] = bid(*type_of(body, "signed_execution_payload_bid"), draft, root);
        if (draft.parent_timely) {
            fields["payload_attestations"] = payload_attestation(*types.payload_attestation, draft, *draft.parent_timely);
        }
    } else {
        fields["execution_payload"] = payload(*types.execution_payload, draft);
        fields["blob_kzg_commitments"] = filler(draft.payload_size.blobs * kKzgBytes, draft.slot.value);
    }
    Forged forged{{types.block, whole(*types.block, draft, container(body, fields))}, std::nullopt};
    if (gloas && !draft.by_builder) forged.envelope = envelope_of(types, draft, forged.block);
    return forged;
}

Object blinded(const ethereum::BlockTypes& types, const Object& block) {
    const Part full = block.find({"body", "execution_payload"});
    Fields header;
    for (const auto& field : types.execution_payload_header->fields) {
        const std::string& name = field.name;
        const std::string list = name == "transactions_root" ? "transactions" : name == "withdrawals_root" ? "withdrawals" : "";
        if (list.empty()) {
            header[name] = copy(find(*full.type, full.bytes, {name}));
        } else {
            const Part part = find(*full.type, full.bytes, {list});
            header[name] = bytes_of(hash_tree_root(*part.type, part.bytes));
        }
    }
    const Part body = block.find({"body"});
    const Type& blinded_body = *type_of(*types.blinded_block, "body");
    Fields fields{{"execution_payload_header", container(*types.execution_payload_header, header)}};
    for (const auto& field : body.type->fields) {
        if (field.name != "execution_payload") fields[field.name] = copy(find(*body.type, body.bytes, {field.name}));
    }
    Fields outer{{"body", container(blinded_body, fields)}};
    for (const char* name : {"slot", "proposer_index", "parent_root", "state_root"}) outer[name] = copy(block.find({name}));
    return {types.blinded_block, container(*types.blinded_block, outer)};
}

Object signed_blinded(const ethereum::BlockTypes& types, const Object& signed_block) {
    const Object block{types.block, copy(signed_block.find({"message"}))};
    const Fields fields{{"message", blinded(types, block).bytes}, {"signature", copy(signed_block.find({"signature"}))}};
    return {types.signed_blinded_block, container(*types.signed_blinded_block, fields)};
}

Object contents(const ethereum::BlockTypes& types, const Forged& forged) {
    Fields fields = blobs_of(*types.block_contents, {forged.block.type.get(), forged.block.bytes});
    fields["block"] = forged.block.bytes;
    if (forged.envelope) fields["execution_payload_envelope"] = forged.envelope->bytes;
    return {types.block_contents, container(*types.block_contents, fields)};
}

bool has_its_blobs(const Object& signed_contents, const Part& block) {
    const Fields expected = blobs_of(*signed_contents.type, block);
    return std::ranges::all_of(expected, [&](const auto& field) {
        const View found = signed_contents.find({field.first}).bytes;
        return std::equal(found.begin(), found.end(), field.second.begin(), field.second.end());
    });
}

Bytes attestation(const Type& type, const Committees& committees, const ethereum::AttestationData& data,
                  const std::vector<std::uint32_t>& validators, const Signature& signature) {
    return attestation(type, committees, Included{data, validators}, signature);
}

Bytes attestation(const Type& type, const Committees& committees, const Included& group, const Signature& signature) {
    const ethereum::AttestationData& data = group.data;
    std::map<std::uint64_t, std::vector<bool>> by_committee = bits_of_others(committees, group);
    for (const std::uint32_t validator : group.validators) {
        const Duty duty = committees.duty(ValidatorIndex{validator});
        std::vector<bool>& bits = by_committee[duty.committee.value];
        bits.resize(duty.committee_length);
        bits[duty.position] = true;
    }
    std::vector<bool> present(type_of(type, "committee_bits")->limit);
    std::vector<bool> all;
    for (const auto& [committee, bits] : by_committee) {
        present[committee] = true;
        all.insert(all.end(), bits.begin(), bits.end());
    }
    return container(type, {{"aggregation_bits", bit_list(all)},
                            {"data", encoding(data)},
                            {"signature", bytes_of(signature)},
                            {"committee_bits", bit_vector(present)}});
}

}  // namespace holdfast::sim
