// Verifies and combines the messages of a DKG. own_messages.cpp creates this node's messages.
#include "distributed/dkg/ceremony.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "distributed/cryptography/verifiable_sharing.hpp"
#include "distributed/dkg/encrypted_shares.hpp"
#include "distributed/lock/enr.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/lock/lock_hash.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {
namespace {

using ethereum::SecretKey;
using protection::append_bytes;
using protection::append_number;
using protection::OctetReader;

constexpr std::size_t kMessageOverhead = 1024;  // upper bound

// Public commitments and proofs, and one ciphertext per node.
std::size_t deal_size(std::size_t validators, std::size_t threshold, std::size_t nodes) {
    return validators * (threshold * PublicKey::kSize + Signature::kSize) + nodes * encrypted_size(validators);
}

std::string node_name(std::size_t node) { return "node " + std::to_string(node); }

Root digest_of_text(std::string_view text) {
    return ethereum::sha256({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

std::string_view text_at(OctetReader& reader, std::size_t size) {
    const std::uint8_t* from = reader.take(size);
    HOLDFAST_ASSERT(from != nullptr);  // take() has checked the size
    return {reinterpret_cast<const char*>(from), size};
}

std::vector<ethereum::Secp256k1PublicKey> enr_keys(const CeremonyPlan& plan) {
    std::vector<ethereum::Secp256k1PublicKey> keys;
    keys.reserve(plan.nodes.size());
    for (const Participant& node : plan.nodes) keys.push_back(key_of_record(node.record).value());
    return keys;
}

// The validators of an old lock keep their settings.
ClusterDefinition define_cluster(const CeremonyPlan& plan, const ClusterLock* old) {
    std::vector<std::string> records;
    records.reserve(plan.nodes.size());
    for (const Participant& node : plan.nodes) records.push_back(node.record);
    if (old == nullptr) return make_definition(plan.cluster, plan.uuid, records);
    const ClusterDefinition& before = old->definition;
    ClusterPlan cluster = plan.cluster;
    cluster.fork_version = before.fork_version;
    cluster.addresses.insert(cluster.addresses.begin(), before.validators.begin(), before.validators.end());
    cluster.gas_limit = gas_limit_of(*old);
    cluster.compounding = before.compounding;
    const std::string uuid = plan.reshares() ? plan.uuid : to_hex(cluster_id(*old)).substr(2);
    ClusterDefinition definition = make_definition(cluster, uuid, records);
    definition.deposit_amounts = before.deposit_amounts;
    definition.consensus_protocol = before.consensus_protocol;
    set_hashes(definition);
    return definition;
}

// The old shares stay in use, so every node keeps its index. `dealers`: the plan's nodes that are in the old lock.
Result<void> check_addition(const CeremonyPlan& plan, const ClusterLock& old, const std::vector<Dealer>& dealers) {
    const ClusterDefinition& before = old.definition;
    const auto is_in_place = [](const Dealer& dealer) { return dealer.index == dealer.node + 1; };
    if (plan.nodes.size() != before.operators.size() || std::ranges::count_if(dealers, is_in_place) != std::ssize(plan.nodes)) {
        return failure(ErrorCode::kRefused, "adding validators needs exactly the " + std::to_string(before.operators.size()) +
                                                " nodes of the old lock, each with an identity from `holdfast distributed "
                                                "identity NEWFOLDER --old FOLDER`");
    }
    const ClusterPlan& added = plan.cluster;
    if (added.threshold != before.threshold || added.fork_version != before.fork_version ||
        added.compounding != before.compounding)
        return failure(ErrorCode::kRefused,
                       "added validators must have the old lock's threshold, network and type of credentials");
    if (old.validators.size() + added.addresses.size() <= kValidatorsMax) return success();
    return failure(ErrorCode::kRefused, "a lock holds at most " + std::to_string(kValidatorsMax) + " validators");
}

}  // namespace

Result<std::vector<Dealer>> find_dealers(const CeremonyPlan& plan, const ClusterLock* old) {
    std::vector<Dealer> dealers;
    if (!plan.old_lock) {
        for (std::size_t i = 0; i < plan.nodes.size(); ++i) dealers.push_back({i, i + 1});
        return dealers;
    }
    if (old == nullptr || old->lock_hash != *plan.old_lock)
        return failure(ErrorCode::kRefused, "this is not the plan's old lock, whose hash is " + to_hex(*plan.old_lock));
    if (old->definition.version < kVersionWithRegistrations) {
        return failure(ErrorCode::kRefused,
                       "the old lock is older than version 1.7, and lacks the builder registrations that a new lock needs. "
                       "Create one with `holdfast distributed combine`, then `create --split`");
    }
    const auto& operators = old->definition.operators;
    for (std::size_t i = 0; i < plan.nodes.size(); ++i) {
        const auto key = key_of_record(plan.nodes[i].record);
        for (std::size_t position = 0; position < operators.size(); ++position) {
            const auto old_key = key_of_record(operators[position].enr);
            if (key && old_key && key.value() == old_key.value()) dealers.push_back({i, position + 1});
        }
    }
    if (plan.adds_validators()) {
        HOLDFAST_TRY(check_addition(plan, *old, dealers));
        return dealers;
    }
    const std::size_t size = deal_size(old->validators.size(), plan.cluster.threshold, plan.nodes.size());
    if (size + kMessageOverhead > kDkgMessageBytesMax) {
        return failure(ErrorCode::kRefused, "the old lock has " + std::to_string(old->validators.size()) +
                                                " validators: their shares for " + std::to_string(plan.nodes.size()) +
                                                " nodes do not fit into a DKG message. Reshare on one machine instead: "
                                                "`holdfast distributed combine`, then `create --split`");
    }
    if (dealers.size() >= old->definition.threshold) return dealers;
    return failure(ErrorCode::kRefused, "only " + std::to_string(dealers.size()) +
                                            " of the old nodes take part, but resharing needs " +
                                            std::to_string(old->definition.threshold));
}

Ceremony::Ceremony(const CeremonyPlan& plan, const ClusterLock* old, std::size_t me, CeremonySecrets secrets, Random& random)
    : plan_{plan},
      old_{old},
      reshared_{plan.reshares() ? old : nullptr},
      me_{me},
      secrets_{std::move(secrets)},
      random_{random},
      plan_hash_{plan_hash(plan)},
      nodes_{plan.nodes.size()},
      threshold_{plan.cluster.threshold},
      validators_{reshared_ != nullptr ? old->validators.size() : plan.cluster.addresses.size()},
      messages_{0},
      keys_{enr_keys(plan)},
      dealers_{find_dealers(plan, old).value()},
      store_{plan_hash_, keys_} {
    if (reshared_ == nullptr)
        messages_ = signing_roots(make_validator(plan.cluster, PublicKey{}, plan.cluster.addresses.front()), {}).size();
}

std::size_t Ceremony::size_of(CeremonyKind kind) const {
    switch (kind) {
        case CeremonyKind::kDeal: return deal_size(validators_, threshold_, nodes_);
        case CeremonyKind::kCheck: return dealers_.size() * Root::kSize + validators_ * messages_ * Signature::kSize;
        case CeremonyKind::kLock:
            return Root::kSize + Signature::kSize + ethereum::Secp256k1Signature::kSize + NodeSignature::kSize;
        case CeremonyKind::kStored: return Root::kSize;
        case CeremonyKind::kComplaint:
            return sizeof(std::uint16_t) + ethereum::Secp256k1PublicKey::kSize + ethereum::SharedPointProof::kSize;
    }
    return 0;
}

Result<bool> Ceremony::take(std::string message) {
    HOLDFAST_TRY(const DkgMessage read, read_dkg_message(message));
    const bool may_write = read.kind != CeremonyKind::kDeal || find_dealer(read.author) != nullptr;
    if (read.plan == plan_hash_ && (!may_write || read.body.size() != size_of(read.kind)))
        return failure(ErrorCode::kRefused, "malformed DKG message from " + node_name(read.author));
    HOLDFAST_TRY(const bool is_new, store_.take(std::move(message)));
    if (is_new) advance();
    return is_new;
}

const Dealer* Ceremony::find_dealer(std::size_t node) const {
    const auto found = std::ranges::find(dealers_, node, &Dealer::node);
    return found == dealers_.end() ? nullptr : &*found;
}

bool Ceremony::all_have_written(CeremonyKind kind) const {
    for (std::size_t node = 0; node < nodes_; ++node) {
        if (!store_.find(node, kind)) return false;
    }
    return true;
}

std::optional<CeremonyKind> Ceremony::stage_of(std::size_t node) const {
    for (const CeremonyKind kind : {CeremonyKind::kStored, CeremonyKind::kLock, CeremonyKind::kCheck, CeremonyKind::kDeal}) {
        if (store_.find(node, kind)) return kind;
    }
    return std::nullopt;
}

bool Ceremony::is_done() const { return is_complete_ && all_have_written(CeremonyKind::kStored); }

void Ceremony::fail(std::optional<std::size_t> culprit, std::string why) {
    if (!failure_) failure_ = CeremonyFailure{culprit, std::move(why)};
}

void Ceremony::advance() {
    if (const auto equivocator = store_.equivocator())
        fail(*equivocator, "it signed conflicting DKG messages. It is faulty, or its folder was recreated");
    for (const Dealer& each : dealers_) verify_deal(each);
    for (std::size_t node = 0; node < nodes_; ++node) verify_complaint(node);
    if (failure_) return;
    if (lock_.validators.empty() && deals_.size() == dealers_.size()) combine_deals();
    if (!failure_ && !lock_.validators.empty() && lock_.lock_hash.is_zero()) verify_checks();
    if (failure_ || lock_.lock_hash.is_zero()) return;
    for (std::size_t node = 0; node < nodes_; ++node) verify_lock_message(node);
    if (!failure_ && !is_complete_ && signed_lock_.size() == nodes_) finish_lock();
    for (std::size_t node = 0; node < nodes_ && !failure_; ++node) {
        const auto stored = store_.find(node, CeremonyKind::kStored);
        if (stored && OctetReader{*stored}.bytes<Root>() != lock_.lock_hash) fail(node, "it stored a different lock");
    }
}

Ceremony::DealBody Ceremony::read_deal(std::size_t dealer) const {
    const std::string_view body = *store_.find(dealer, CeremonyKind::kDeal);
    OctetReader reader{body};
    DealBody parsed;
    parsed.commitments = reader.list<PublicKey>(validators_ * threshold_);
    parsed.committed = body.substr(0, validators_ * threshold_ * PublicKey::kSize);
    parsed.proofs = reader.list<Signature>(validators_);
    parsed.ciphertexts = text_at(reader, nodes_ * encrypted_size(validators_));
    return parsed;
}

// The preimage is longer than two hashes, so this root cannot equal the signing root of a consensus message.
Root Ceremony::proof_root(std::size_t dealer) const {
    std::string text = "holdfast ceremony: this node knows what it deals. ";
    append_bytes(text, plan_hash_);
    append_number(text, static_cast<std::uint16_t>(dealer));
    return digest_of_text(text);
}

Root Ceremony::encryption_context(std::size_t dealer, std::size_t receiver, std::string_view committed) const {
    std::string text = "holdfast ceremony: shares. ";
    append_bytes(text, plan_hash_);
    append_number(text, static_cast<std::uint16_t>(dealer));
    append_number(text, static_cast<std::uint16_t>(receiver));
    append_bytes(text, digest_of_text(committed));
    return digest_of_text(text);
}

std::optional<std::vector<SecretKey>> Ceremony::verified_shares(const DealBody& deal, std::size_t dealer, std::size_t receiver,
                                                                const ethereum::Secp256k1PublicKey& shared) const {
    const std::size_t size = encrypted_size(validators_);
    auto shares = decrypt_shares(shared, encryption_context(dealer, receiver, deal.committed),
                                 deal.ciphertexts.substr(receiver * size, size));
    if (!shares) return std::nullopt;
    for (std::size_t i = 0; i < validators_; ++i) {
        const auto commitment = std::span{deal.commitments}.subspan(i * threshold_, threshold_);
        const auto expected = ethereum::public_value_at(commitment, receiver + 1);
        const auto share = (*shares)[i].view();
        if (!expected || !ethereum::check_secret_key(share) || ethereum::derive_public_key(share) != expected.value())
            return std::nullopt;
    }
    return shares;
}

void Ceremony::verify_deal(const Dealer& dealer) {
    if (failure_ || deals_.contains(dealer.node) || invalid_dealer_ == dealer.node) return;
    if (!store_.find(dealer.node, CeremonyKind::kDeal)) return;
    const DealBody parsed = read_deal(dealer.node);
    std::vector<ethereum::DecodedPublicKey> dealt;
    for (std::size_t i = 0; i < validators_; ++i) {
        const PublicKey& key = parsed.commitments[i * threshold_];
        if (reshared_ != nullptr && key != reshared_->validators[i].public_shares[dealer.index - 1])
            return fail(dealer.node, "it dealt a value other than its old share");
        const auto decoded = ethereum::DecodedPublicKey::decode(key);
        if (!decoded) return fail(dealer.node, "it dealt an invalid commitment");
        dealt.push_back(decoded.value());
    }
    const ethereum::HashedMessage message{proof_root(dealer.node)};
    const std::vector<bool> known = ethereum::bls_verify_each(dealt, message, parsed.proofs, random_);
    if (std::ranges::find(known, false) != known.end()) return fail(dealer.node, "its proof of knowledge is invalid");
    Deal deal;
    if (secrets_.ceremony_key) {
        const SecretKey exchange = exchange_secret(*secrets_.ceremony_key);
        const auto shared = ethereum::secp256k1_shared_point(exchange.view(), plan_.nodes[dealer.node].exchange);
        auto shares = verified_shares(parsed, dealer.node, me_, shared.value());
        const auto is_key = [](const PublicKey& key) { return ethereum::DecodedPublicKey::decode(key).has_value(); };
        if (!shares && !std::ranges::all_of(parsed.commitments, is_key))
            return fail(dealer.node, "it dealt an invalid commitment");
        if (!shares) {
            invalid_dealer_ = dealer.node;
            return;
        }
        deal.shares = std::move(*shares);
    }
    deal.commitments = parsed.commitments;
    deals_.emplace(dealer.node, std::move(deal));
}

// A complaint always aborts the ceremony: either the dealer or the accuser is faulty.
void Ceremony::verify_complaint(std::size_t accuser) {
    const auto body = store_.find(accuser, CeremonyKind::kComplaint);
    if (failure_ || !body) return;
    OctetReader reader{*body};
    const std::size_t accused = reader.number<std::uint16_t>();
    const auto shared = reader.bytes<ethereum::Secp256k1PublicKey>();
    const auto proof = reader.bytes<ethereum::SharedPointProof>();
    if (find_dealer(accused) == nullptr || accused == accuser) return fail(accuser, "it accused a node that is not a dealer");
    if (!store_.find(accused, CeremonyKind::kDeal)) return;  // the sender of the complaint also has the deal
    if (!ethereum::is_shared_point(plan_.nodes[accuser].exchange, plan_.nodes[accused].exchange, shared, proof))
        return fail(accuser, "it accused " + node_name(accused) + " without a valid proof");
    if (verified_shares(read_deal(accused), accused, accuser, shared))
        return fail(accuser, "it accused " + node_name(accused) + ", whose shares are valid");
    fail(accused, "it dealt " + node_name(accuser) + " an invalid share");
}

void Ceremony::combine_deals() {
    const bool is_new = reshared_ == nullptr;
    std::vector<DistributedValidator> validators;
    std::vector<SecretKey> own;
    for (std::size_t i = 0; i < validators_; ++i) {
        std::vector<PublicKey> joint;
        for (std::size_t k = 0; k < threshold_; ++k) {
            std::vector<PublicKey> keys;
            std::vector<ethereum::PublicKeyShare> parts;
            for (const Dealer& each : dealers_) {
                keys.push_back(deals_.at(each.node).commitments[i * threshold_ + k]);
                parts.push_back({each.index, keys.back()});
            }
            const auto sum = is_new ? ethereum::add_public_keys(keys) : ethereum::combine_public_keys(parts);
            if (!sum) return fail(std::nullopt, "the deals combine to an invalid key");
            joint.push_back(sum.value());
        }
        DistributedValidator& validator = validators.emplace_back(
            is_new ? make_validator(plan_.cluster, joint.front(), plan_.cluster.addresses[i]) : reshared_->validators[i]);
        validator.public_shares.clear();
        for (std::size_t node = 0; node < nodes_; ++node) {
            const auto share = ethereum::public_value_at(joint, node + 1);
            if (!share) return fail(std::nullopt, "the deals combine to an invalid public share");
            validator.public_shares.push_back(share.value());
        }
        if (validator.key != joint.front()) return fail(std::nullopt, "the old shares do not combine to the old lock's key");
        if (!secrets_.ceremony_key) continue;
        std::vector<SecretKey> values;
        std::vector<ethereum::KeyShare> parts;
        for (const Dealer& each : dealers_) {
            SecretKey& share = deals_.at(each.node).shares[i];
            if (is_new) {
                values.push_back(std::move(share));
            } else {
                parts.push_back({each.index, std::move(share)});
            }
        }
        auto mine = is_new ? ethereum::add_keys(values) : ethereum::combine_keys(parts);
        if (!mine || ethereum::derive_public_key(mine.value().view()) != validator.public_shares[me_])
            return fail(std::nullopt, "the values dealt to this node combine to an invalid share");
        own.push_back(std::move(mine.value()));
    }
    lock_.validators = std::move(validators);
    shares_ = std::move(own);
}

void Ceremony::verify_checks() {
    stall_reason_.clear();
    if (!all_have_written(CeremonyKind::kCheck)) return;
    std::vector<std::vector<Signature>> signatures;  // by node, then by validator and message
    for (std::size_t node = 0; node < nodes_; ++node) {
        OctetReader reader{*store_.find(node, CeremonyKind::kCheck)};
        for (const Dealer& each : dealers_) {
            if (reader.bytes<Root>() == *store_.content_of(each.node, CeremonyKind::kDeal)) continue;
            // One of the two is faulty. If a second deal exists, it will arrive and prove which.
            stall_reason_ = node_name(node) + " reports that " + node_name(each.node) +
                            " sent a different deal, which has not arrived here yet";
            return;
        }
        signatures.push_back(reader.list<Signature>(validators_ * messages_));
    }
    if (messages_ == 0) return make_lock();
    std::vector<Root> roots;
    std::vector<ethereum::DecodedPublicKey> keys;
    std::vector<Signature> aggregated;
    for (std::size_t i = 0; i < validators_; ++i) {
        for (const Root& root : signing_roots(lock_.validators[i], plan_.cluster.fork_version)) {
            std::vector<ethereum::SignatureShare> parts;
            parts.reserve(threshold_);
            for (std::size_t node = 0; node < threshold_; ++node) parts.push_back({node + 1, signatures[node][roots.size()]});
            const auto combined = ethereum::combine_signatures(parts);
            aggregated.push_back(combined ? combined.value() : Signature{});
            keys.push_back(ethereum::DecodedPublicKey::decode(lock_.validators[i].key).value());
            roots.push_back(root);
        }
    }
    const std::vector<ethereum::HashedMessage> messages{roots.begin(), roots.end()};
    std::vector<const ethereum::HashedMessage*> each;
    each.reserve(messages.size());
    for (const ethereum::HashedMessage& message : messages) each.push_back(&message);
    const std::vector<bool> valid = ethereum::bls_verify_each(keys, each, aggregated, random_);
    if (std::ranges::find(valid, false) != valid.end()) return find_invalid_signature(roots);
    for (std::size_t i = 0; i < validators_; ++i)
        put_signatures(std::span{aggregated}.subspan(i * messages_, messages_), lock_.validators[i]);
    make_lock();
}

void Ceremony::find_invalid_signature(std::span<const Root> roots) {
    for (std::size_t node = 0; node < nodes_; ++node) {
        OctetReader reader{*store_.find(node, CeremonyKind::kCheck)};
        reader.take(dealers_.size() * Root::kSize);
        for (std::size_t i = 0; i < roots.size(); ++i) {
            const PublicKey& share = lock_.validators[i / messages_].public_shares[node];
            if (!ethereum::bls_verify(share, roots[i], reader.bytes<Signature>()))
                return fail(node, "its partial signature of a deposit or registration is invalid");
        }
    }
    fail(std::nullopt, "the partial signatures of a deposit do not combine to a valid signature");
}

void Ceremony::make_lock() {
    if (plan_.adds_validators()) {
        lock_.validators.insert(lock_.validators.begin(), old_->validators.begin(), old_->validators.end());
        std::vector<SecretKey> all = std::move(secrets_.old_shares);
        std::ranges::move(shares_, std::back_inserter(all));
        shares_ = std::move(all);
    }
    lock_.definition = define_cluster(plan_, old_);
    lock_.lock_hash = lock_hash(lock_);
}

void Ceremony::verify_lock_message(std::size_t author) {
    const auto body = store_.find(author, CeremonyKind::kLock);
    if (failure_ || !body || signed_lock_.contains(author)) return;
    OctetReader reader{*body};
    if (reader.bytes<Root>() != lock_.lock_hash)
        return fail(author,
                    "it derived a different lock from the same messages: it is faulty, or runs another version of Holdfast");
    const auto by_shares = reader.bytes<Signature>();
    const auto by_node = reader.bytes<ethereum::Secp256k1Signature>();
    std::vector<ethereum::DecodedPublicKey> shares;
    shares.reserve(lock_.validators.size());
    for (const DistributedValidator& validator : lock_.validators)
        shares.push_back(ethereum::DecodedPublicKey::decode(validator.public_shares[author]).value());
    if (!ethereum::bls_fast_aggregate_verify(shares, lock_.lock_hash, by_shares))
        return fail(author, "it did not sign the lock with its shares");
    const auto signer = ethereum::secp256k1_recover(lock_.lock_hash, by_node);
    if (!signer || signer.value() != keys_[author] || by_node.bytes.back() > 1)
        return fail(author, "it did not sign the lock with its ENR private key");
    ClusterNode link = plan_.nodes[author].link;
    link.signature = reader.bytes<NodeSignature>();
    if (const auto valid = check_node(link, lock_); !valid) return fail(author, valid.error().message);
    signed_lock_.insert(author);
}

void Ceremony::finish_lock() {
    std::vector<Signature> signatures;
    for (std::size_t node = 0; node < nodes_; ++node) {
        OctetReader reader{*store_.find(node, CeremonyKind::kLock)};
        reader.take(Root::kSize);
        signatures.push_back(reader.bytes<Signature>());
        lock_.node_signatures.push_back(reader.bytes<ethereum::Secp256k1Signature>());
    }
    lock_.signature_aggregate = ethereum::bls_aggregate(signatures).value();
    if (const auto verified = verify_lock(lock_); !verified)
        return fail(std::nullopt, "the lock is invalid: " + verified.error().message);
    is_complete_ = true;
}

std::vector<ClusterNode> Ceremony::nodes() const {
    HOLDFAST_ASSERT(is_complete_);
    std::vector<ClusterNode> all;
    for (std::size_t node = 0; node < nodes_; ++node) {
        OctetReader reader{*store_.find(node, CeremonyKind::kLock)};
        reader.take(size_of(CeremonyKind::kLock) - NodeSignature::kSize);
        all.push_back(plan_.nodes[node].link);
        all.back().signature = reader.bytes<NodeSignature>();
    }
    return all;
}

}  // namespace holdfast::distributed
