// Creates this node's DKG messages.
#include <algorithm>

#include "distributed/cryptography/verifiable_sharing.hpp"
#include "distributed/dkg/ceremony.hpp"
#include "distributed/dkg/derived_random.hpp"
#include "distributed/dkg/encrypted_shares.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {
namespace {

using ethereum::SecretKey;
using protection::append_bytes;
using protection::append_number;

SecretKey copy_of(const SecretKey& key) {
    SecretKey copy;
    std::ranges::copy(key.view(), copy.writable().begin());
    return copy;
}

}  // namespace

SecretKey exchange_secret(const SecretKey& ceremony_key) {
    DerivedRandom random{ceremony_key, "exchange", Root{}};
    SecretKey secret;
    do {
        for (std::uint8_t& byte : secret.writable()) byte = static_cast<std::uint8_t>(random.next());
    } while (!ethereum::check_secp256k1_secret(secret.view()));
    return secret;
}

std::optional<std::string> Ceremony::next() {
    const auto has_written = [this](CeremonyKind kind) { return store_.find(me_, kind).has_value(); };
    if (failure_ || !secrets_.ceremony_key) return std::nullopt;
    if (find_dealer(me_) != nullptr && !has_written(CeremonyKind::kDeal)) return write_deal();
    if (invalid_dealer_) return write_complaint();
    if (!lock_.validators.empty() && !has_written(CeremonyKind::kCheck)) return write_check();
    if (!lock_.lock_hash.is_zero() && !has_written(CeremonyKind::kLock)) return write_lock();
    if (!is_complete_ || !is_stored_ || has_written(CeremonyKind::kStored)) return std::nullopt;
    std::string body;
    append_bytes(body, lock_.lock_hash);
    return write(CeremonyKind::kStored, body);
}

std::string Ceremony::write(CeremonyKind kind, std::string_view body) const {
    HOLDFAST_ASSERT(body.size() == size_of(kind));
    return write_dkg_message({plan_hash_, static_cast<std::uint16_t>(me_), kind, body, {}}, secrets_.enr_key.view());
}

std::string Ceremony::write_deal() const {
    // Deterministic, so that a restart repeats the same deal: a different one would count as equivocation.
    DerivedRandom random{*secrets_.ceremony_key, "polynomials", plan_hash_};
    const ethereum::HashedMessage message{proof_root(me_)};
    std::string commitments;
    std::string proofs;
    std::vector<std::vector<SecretKey>> shares(nodes_);
    for (std::size_t i = 0; i < validators_; ++i) {
        SecretKey dealt = reshared_ == nullptr ? ethereum::make_key(random) : copy_of(secrets_.old_shares[i]);
        append_bytes(proofs, ethereum::bls_sign(dealt.view(), message));
        const std::vector<SecretKey> polynomial = ethereum::make_polynomial(std::move(dealt), threshold_, random);
        for (const PublicKey& commitment : ethereum::commit_to(polynomial)) append_bytes(commitments, commitment);
        for (std::size_t node = 0; node < nodes_; ++node) shares[node].push_back(ethereum::value_at(polynomial, node + 1));
    }
    std::string body = commitments + proofs;
    const SecretKey exchange = exchange_secret(*secrets_.ceremony_key);
    for (std::size_t node = 0; node < nodes_; ++node) {
        const auto shared = ethereum::secp256k1_shared_point(exchange.view(), plan_.nodes[node].exchange);
        body += encrypt_shares(shared.value(), encryption_context(me_, node, commitments), shares[node]);
    }
    return write(CeremonyKind::kDeal, body);
}

std::string Ceremony::write_complaint() const {
    const SecretKey exchange = exchange_secret(*secrets_.ceremony_key);
    const ethereum::Secp256k1PublicKey& accused = plan_.nodes[*invalid_dealer_].exchange;
    std::string body;
    append_number(body, static_cast<std::uint16_t>(*invalid_dealer_));
    append_bytes(body, ethereum::secp256k1_shared_point(exchange.view(), accused).value());
    append_bytes(body, ethereum::prove_shared_point(exchange.view(), accused).value());
    return write(CeremonyKind::kComplaint, body);
}

std::string Ceremony::write_check() const {
    std::string body;
    for (const Dealer& each : dealers_) append_bytes(body, *store_.content_of(each.node, CeremonyKind::kDeal));
    for (std::size_t i = 0; i < validators_ && messages_ > 0; ++i) {
        for (const Root& root : signing_roots(lock_.validators[i], plan_.cluster.fork_version))
            append_bytes(body, ethereum::bls_sign(shares_[i].view(), ethereum::HashedMessage{root}));
    }
    return write(CeremonyKind::kCheck, body);
}

std::string Ceremony::write_lock() const {
    const ethereum::HashedMessage message{lock_.lock_hash};
    std::vector<Signature> signatures;
    signatures.reserve(shares_.size());
    for (const SecretKey& share : shares_) signatures.push_back(ethereum::bls_sign(share.view(), message));
    const ClusterNode& link = plan_.nodes[me_].link;
    std::string body;
    append_bytes(body, lock_.lock_hash);
    append_bytes(body, ethereum::bls_aggregate(signatures).value());
    append_bytes(body, ethereum::secp256k1_sign(secrets_.enr_key.view(), lock_.lock_hash));
    append_bytes(body, link.tls() ? sign_certificate(link, lock_, secrets_.enr_key.view()).value() : NodeSignature{});
    return write(CeremonyKind::kLock, body);
}

}  // namespace holdfast::distributed
