#include "tests/world/cluster/byzantine.hpp"

#include <algorithm>
#include <array>

#include "distributed/duties/shared_choice.hpp"
#include "distributed/p2p/frame.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/containers.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/ethereum/ssz.hpp"
#include "simulator/simulation.hpp"

namespace holdfast::world {

namespace {

using distributed::ConsensusId;
using distributed::ConsensusKind;
using distributed::ConsensusMessage;
using distributed::Octets;
using distributed::PartialSignatures;
using distributed::PeerMessage;
using distributed::QbftMessage;
using distributed::QbftType;

// No beacon node uses this graffiti.
constexpr std::array<std::uint8_t, 1> kForgedGraffiti{0xFF};

// For a field of fixed size.
void overwrite(sim::Object& block, std::initializer_list<std::string_view> path, std::span<const std::uint8_t> value) {
    std::ranges::copy(value, block.bytes.begin() + (block.find(path).bytes.data() - block.bytes.data()));
}

}  // namespace

QbftMessage Adversary::signed_by(std::size_t peer, QbftMessage message) const {
    message.author = peer;
    const distributed::NodeSignature signature =
        distributed::sign_for_purpose(cluster_.nodes[peer].enr_key.view(), distributed::SignaturePurpose::kQbftMessage,
                                      cluster_.lock.lock_hash, distributed::signed_part(message));
    message.signature.assign(signature.bytes.begin(), signature.bytes.end());
    return message;
}

// Fills the levels of justifications that the wire format allows and the message does not need.
void Adversary::pad(std::size_t peer, QbftMessage& message, int levels) const {
    if (levels == 0) return;
    if (message.justification.empty()) {
        message.justification.push_back(
            signed_by(peer, {.kind = QbftType::kPrepare, .instance = message.instance, .round = 1}));
    }
    for (QbftMessage& inner : message.justification) pad(peer, inner, levels - 1);
}

bool Adversary::does(std::size_t peer, FaultKind kind) const { return world_.active(kind, peer) != nullptr; }

bool Adversary::is_silent(std::size_t from, std::size_t to) const {
    const Fault* fault = world_.active(FaultKind::kSilence, from);
    return fault != nullptr && (fault->amount >> to & 1U) != 0;
}

std::uint64_t Adversary::below(std::uint64_t end) { return mix(~world_.scenario.seed, ++draws_) % end; }

Octets Adversary::random_bytes(std::size_t size) {
    Octets bytes(size);
    for (std::uint8_t& byte : bytes) byte = static_cast<std::uint8_t>(below(256));
    return bytes;
}

void Adversary::broadcast(std::size_t from, const PeerMessage& message, Injections& all) const {
    const Octets body = distributed::encode(message);
    for (std::size_t to = 0; to < world_.scenario.peers; ++to) all.push_back({from, to, body});
}

// With kForeignValues: a checkpoint that is on no chain, or an outdated source. Otherwise an older head, which is as valid as
// the original.
Adversary::Forgery Adversary::forge_attestation(std::size_t peer, const Octets& value) {
    auto data = ethereum::ssz::deserialize<ethereum::AttestationData>(value).value();
    const sim::Chain& chain = world_.chain().simulation().chain();
    const sim::Block* head = chain.find(data.beacon_block_root);
    if (head == nullptr || head->parent == nullptr) return {value, {}};
    if (!does(peer, FaultKind::kForeignValues)) {
        data = chain.attestation_data(*head->parent, data.slot);
    } else if (const std::uint64_t variant = below(3); variant == 0) {
        data.source.root.bytes[0] ^= 1U;
    } else if (variant == 1) {
        data.target.root.bytes[0] ^= 1U;
    } else {
        const Slot earlier = data.slot - kSlotsPerEpoch;
        data.source = chain.attestation_data(chain.ancestor(*head, earlier), earlier).source;
    }
    recorder_.learn(data);
    return {ethereum::ssz::serialize(data), {}};
}

// With kForeignValues: a local block that pays a wrong fee recipient. Otherwise a second valid block.
Adversary::Forgery Adversary::forge_block(std::size_t peer, const Octets& value) {
    sim::ProposalBook& proposals = world_.chain().simulation().desk().proposals();
    const std::optional<Root> root = block_root_in(world_, value);
    const sim::Offer* original = root ? proposals.find(*root) : nullptr;
    if (original == nullptr) return {value, {}};
    const bool foreign = does(peer, FaultKind::kForeignValues);
    const bool from_builder = original->blinded && !foreign;
    sim::Offer offer = *original;
    offer.node = world_.scenario.nodes_of(peer).front();
    offer.blinded = from_builder;
    if (foreign) offer.payee = address_of(kWrongFeeRecipient);
    overwrite(offer.forged.block, {"body", "execution_payload", "fee_recipient"}, offer.payee.bytes);
    overwrite(offer.forged.block, {"body", "graffiti"}, kForgedGraffiti);
    proposals.offer(offer);
    recorder_.learn_block(offer.forged.block.root());

    const ethereum::BlockTypes& types = cluster_block_types(world_);
    beacon::ProducedBlock block;
    block.fork = kClusterFork;
    block.blinded = from_builder;
    block.with_contents = !from_builder;
    block.object = from_builder ? sim::blinded(types, offer.forged.block) : sim::contents(types, offer.forged);
    distributed::SharedBlock forged = distributed::light_form(block, types);
    // A builder's header does not show whom it pays, so only a cluster without builders can reject this claim.
    if (foreign && world_.scenario.builder == 0 && below(2) == 0) forged.by_builder = true;
    return {distributed::encode_shared(forged), from_builder ? Octets{} : distributed::encode_shared({block, false})};
}

Adversary::Forgery Adversary::forge(std::size_t peer, const ConsensusMessage& proposal) {
    const ConsensusKind kind = proposal.qbft_message.instance.kind;
    if (does(peer, FaultKind::kGarbage)) return {random_bytes(below(2) == 0 ? proposal.value.size() : 1 + below(300)), {}};
    if (kind == ConsensusKind::kAttestation) return forge_attestation(peer, proposal.value);
    if (kind == ConsensusKind::kBlock) return forge_block(peer, proposal.value);
    distributed::Choice choice = distributed::decode_choice(proposal.value).value();
    if (kind != ConsensusKind::kLateAttestation) choice.clear();
    for (auto& [slot, data] : choice) data = forge_attestation(peer, data).value;
    return {distributed::encode_choice(choice), {}};
}

// An equivocating peer shows the forgery to every second peer only.
const Adversary::Forgery* Adversary::forgery_for(std::size_t from, std::size_t to, const Root& value) const {
    const auto found = forgeries_.find({from, value});
    if (found == forgeries_.end()) return nullptr;
    return does(from, FaultKind::kEquivocation) && (to + value.bytes[0]) % 2 == 0 ? nullptr : &found->second;
}

void Adversary::change(std::size_t from, std::size_t to, ConsensusMessage& message) {
    QbftMessage& qbft = message.qbft_message;
    const bool is_vote = qbft.kind == QbftType::kPrepare || qbft.kind == QbftType::kCommit;
    if (const Forgery* forgery = forgery_for(from, to, qbft.value)) {
        qbft.value = ethereum::sha256(forgery->value);
        if (!message.value.empty()) message.value = forgery->value;
    } else if (is_vote && does(from, FaultKind::kEquivocation) && below(2) == 0) {
        qbft.value.bytes[0] ^= 1U;
    }
    if (does(from, FaultKind::kPadding)) pad(from, qbft, 2);
    qbft = signed_by(from, std::move(qbft));
}

std::vector<Octets> Adversary::spoil(std::size_t from, const PartialSignatures& partials) {
    PartialSignatures spoiled = partials;
    const std::uint64_t variant = below(4);
    for (PartialSignatures::Signed& one : spoiled.all) {
        Root other = one.message.root;
        other.bytes[0] ^= 1U;
        for (PartialSignatures::Share& share : one.shares) {
            const std::vector<ethereum::SecretKey>& keys = cluster_.nodes[from].shares;
            const ethereum::SecretKey& key = keys[(share.validator + (variant == 1 ? 1 : 0)) % keys.size()];
            share.signature = ethereum::bls_sign(key.view(), ethereum::HashedMessage{variant == 1 ? one.message.root : other});
            if (variant == 2) share.signature.bytes.fill(0xFF);
        }
        if (variant == 3) one.message.root = other;
    }
    // A valid partial signature of another message conflicts with the original, which follows it.
    if (variant == 3) return {distributed::encode(spoiled), distributed::encode(partials)};
    return {distributed::encode(spoiled)};
}

std::vector<Octets> Adversary::replace(std::size_t from, std::size_t to, const Octets& body) {
    if (is_silent(from, to)) return {};
    const Time now = world_.now();
    Result<PeerMessage> decoded = distributed::decode(body);
    if (!decoded || !world_.scenario.byzantine(from, now, now)) return {body};
    PeerMessage& message = decoded.value();
    if (auto* consensus = std::get_if<ConsensusMessage>(&message)) {
        // Without a first proposal, the next leader needs the padded ROUND-CHANGE.
        const bool is_proposal = consensus->qbft_message.kind == QbftType::kProposal;
        if (is_proposal && does(from, FaultKind::kPadding) && slot_at(now) % 3 != 0) return {};
        change(from, to, *consensus);
    } else if (auto* contents = std::get_if<distributed::ContentsMessage>(&message)) {
        const Forgery* forgery = forgery_for(from, to, contents->value);
        if (forgery != nullptr) *contents = {contents->instance, ethereum::sha256(forgery->value), forgery->contents};
    } else if (const auto* partials = std::get_if<PartialSignatures>(&message)) {
        if (does(from, FaultKind::kBadPartials)) return spoil(from, *partials);
    }
    return {distributed::encode(message)};
}

// Votes for a proposal unchecked, so that one honest peer on another branch makes f + 1.
void Adversary::support(std::size_t peer, const QbftMessage& proposal, Injections& all) const {
    for (std::size_t to = 0; to < world_.scenario.peers; ++to) {
        const Forgery* forgery = forgery_for(proposal.author, to, proposal.value);
        const Root value = forgery == nullptr ? proposal.value : ethereum::sha256(forgery->value);
        for (const QbftType kind : {QbftType::kPrepare, QbftType::kCommit}) {
            const QbftMessage vote{.kind = kind, .instance = proposal.instance, .round = proposal.round, .value = value};
            all.push_back({peer, to, distributed::encode(ConsensusMessage{signed_by(peer, vote), {}})});
        }
    }
}

Adversary::Injections Adversary::on_sent(std::size_t author, const PeerMessage& message) {
    using enum FaultKind;
    Injections all;
    if (world_.scenario.find(kReplays, Time{}, Time::max()) != nullptr) history_.push_back(message);
    const auto* proposal = std::get_if<ConsensusMessage>(&message);
    if (proposal == nullptr || proposal->qbft_message.kind != QbftType::kProposal || proposal->value.empty()) return all;
    const QbftMessage& qbft = proposal->qbft_message;
    if (does(author, kEquivocation) || does(author, kForeignValues) || does(author, kGarbage)) {
        forgeries_.insert_or_assign({author, qbft.value}, forge(author, *proposal));
    }
    for (std::size_t peer = 0; peer < world_.scenario.peers; ++peer) {
        if (does(peer, kForeignValues) || (does(peer, kEquivocation) && does(author, kEquivocation))) support(peer, qbft, all);
        if (!does(peer, kGarbage)) continue;
        broadcast(peer, distributed::ContentsMessage{qbft.instance, qbft.value, random_bytes(100)}, all);
    }
    return all;
}

void Adversary::jump_ahead(std::size_t peer, const ConsensusId& id, Injections& all) {
    constexpr std::array<std::uint64_t, 6> kRounds{2, 3, 5, 1000, std::uint64_t{1} << 63U, ~std::uint64_t{0}};
    for (const QbftType kind :
         {QbftType::kProposal, QbftType::kPrepare, QbftType::kCommit, QbftType::kRoundChange, QbftType::kDecided}) {
        QbftMessage message{.kind = kind, .instance = id, .round = kRounds.at(below(kRounds.size()))};
        if (below(4) == 0) message.prepared_round = message.round - below(2);
        if (below(4) == 0) message.instance.slot = Slot{id.slot.value + kRounds.at(below(kRounds.size()))};
        // The same message as its own quorum.
        if (below(2) == 0) message.justification.assign(world_.scenario.peer_threshold(), signed_by(peer, message));
        broadcast(peer, ConsensusMessage{signed_by(peer, std::move(message)), {}}, all);
    }
}

// An undecodable body, and more values than a peer stores.
void Adversary::send_garbage(std::size_t peer, const ConsensusId& id, Injections& all) {
    for (std::size_t to = 0; to < world_.scenario.peers; ++to) all.push_back({peer, to, random_bytes(below(40))});
    const std::uint64_t values = below(4) == 0 ? 2 * world_.scenario.peers : 0;
    for (std::uint64_t i = 0; i < values; ++i) broadcast(peer, distributed::ValueMessage{id, random_bytes(8)}, all);
}

// Recent messages of any peer as its own. A QBFT message is moved to this slot, with its old signature or signed again.
void Adversary::replay(std::size_t peer, Injections& all) {
    for (int i = 0; i < 5 && !history_.empty(); ++i) {
        PeerMessage message = history_[history_.size() - 1 - below(std::min<std::size_t>(history_.size(), 100))];
        if (auto* consensus = std::get_if<ConsensusMessage>(&message)) {
            QbftMessage& qbft = consensus->qbft_message;
            if (below(2) == 0) qbft.instance.slot = Slot{slot_at(world_.now())};
            if (below(2) == 0) qbft = signed_by(peer, qbft);
        }
        broadcast(peer, message, all);
    }
}

Adversary::Injections Adversary::on_timer() {
    Injections all;
    const Time now = world_.now();
    const bool early = now % kSlotTime < kSlotTime / 2;
    const std::array kinds = early ? std::array{ConsensusKind::kAttestation, ConsensusKind::kBlock}
                                   : std::array{ConsensusKind::kAggregate, ConsensusKind::kLateAttestation};
    for (std::size_t peer = 0; peer < world_.scenario.peers; ++peer) {
        if (does(peer, FaultKind::kReplays)) replay(peer, all);
        for (const ConsensusKind kind : kinds) {
            const ConsensusId id{kind, Slot{slot_at(now)}};
            if (does(peer, FaultKind::kFarRounds)) jump_ahead(peer, id, all);
            if (does(peer, FaultKind::kGarbage)) send_garbage(peer, id, all);
            if (!does(peer, FaultKind::kPadding)) continue;
            QbftMessage change = signed_by(peer, {.kind = QbftType::kRoundChange, .instance = id, .round = 2});
            pad(peer, change, 2);
            broadcast(peer, ConsensusMessage{std::move(change), {}}, all);
        }
    }
    return all;
}

}  // namespace holdfast::world
