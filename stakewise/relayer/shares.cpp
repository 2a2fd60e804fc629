#include "stakewise/relayer/shares.hpp"

#include "shared/ethereum/bls.hpp"

namespace holdfast::relayer {

namespace {

template <class What, class RootOf>
std::optional<What> find(const ethereum::DecodedPublicKey& key, const Signature& signature, const std::vector<What>& all,
                         RootOf root_of) {
    for (const What& one : all) {
        if (ethereum::bls_verify(key, ethereum::HashedMessage{root_of(one)}, signature)) return one;
    }
    return std::nullopt;
}

// Finds the other node that produced the signatures, if any. Tries only one message, as each costs a verification per node.
std::optional<std::uint64_t> find_signer(const ShareCheck& check, const stakewise::Network& network) {
    const bool by_deposit = check.deposit && !check.deposits.empty();
    if (!by_deposit && (!check.exit || check.exits.empty())) return std::nullopt;
    const ethereum::HashedMessage message{by_deposit
                                              ? stakewise::deposit_signing_root(network, check.key, check.deposits.front())
                                              : stakewise::exit_signing_root(network, check.exits.front())};
    for (const ethereum::PublicKeyShare& node : check.nodes) {
        if (node.key == check.share_key) continue;
        const auto key = ethereum::DecodedPublicKey::decode(node.key);
        if (key && ethereum::bls_verify(key.value(), message, by_deposit ? *check.deposit : *check.exit)) return node.index;
    }
    return std::nullopt;
}

}  // namespace

ShareVerdict verify_shares(const ShareCheck& check, const stakewise::Network& network) {
    ShareVerdict verdict;
    if (check.is_new && !ethereum::on_one_polynomial(check.claimed, check.threshold, check.key)) {
        verdict.problem = "its public key shares do not combine to " + to_short_hex(check.key);
        return verdict;
    }
    const auto key = ethereum::DecodedPublicKey::decode(check.share_key);
    if (!key) {
        verdict.problem = "the public share of " + to_short_hex(check.key) + " is invalid";
        return verdict;
    }
    if (check.exit && !check.exits.empty()) {
        verdict.exit = find(key.value(), *check.exit, check.exits,
                            [&](ValidatorIndex index) { return stakewise::exit_signing_root(network, index); });
        if (!verdict.exit) {
            verdict.problem = "its exit signature of " + to_short_hex(check.key) +
                              " was not made with its share, or not for validator index " + to_string(check.exits.front());
        }
    }
    if (check.deposit && !check.deposits.empty()) {
        verdict.deposit = find(key.value(), *check.deposit, check.deposits, [&](const stakewise::Deposit& deposit) {
            return stakewise::deposit_signing_root(network, check.key, deposit);
        });
        if (!verdict.deposit && verdict.problem.empty()) {
            verdict.problem = "its deposit signature of " + to_short_hex(check.key) +
                              " was not made with its share, or not for " + to_string(check.deposits.front().amount) +
                              " Gwei from this vault";
        }
    }
    // If one signature is valid, the node is using its own share.
    if (verdict.problem.empty() || verdict.exit || verdict.deposit) return verdict;
    const std::optional<std::uint64_t> signer_index = find_signer(check, network);
    if (signer_index) {
        verdict.problem = "its signatures of " + to_short_hex(check.key) + " were made with the share of node " +
                          std::to_string(*signer_index) + ", not with its own";
    }
    return verdict;
}

bool is_still_valid(const StoredShare& stored, const KnownValidator& validator, const stakewise::Network& network) {
    if (validator.shares.empty()) return true;
    const std::optional<PublicKey> key = validator.share(stored.share.index);
    const Root root = stored.exit ? stakewise::exit_signing_root(network, *stored.exit)
                                  : stakewise::deposit_signing_root(network, stored.key, stored.deposit);
    return key && ethereum::bls_verify(*key, root, stored.share.signature);
}

}  // namespace holdfast::relayer
