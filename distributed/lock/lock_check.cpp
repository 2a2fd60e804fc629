#include "distributed/lock/lock_check.hpp"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "distributed/lock/enr.hpp"
#include "distributed/lock/lock_hash.hpp"
#include "distributed/lock/new_lock.hpp"
#include "distributed/lock/operator_signatures.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {
namespace {

std::string item(const std::string& list, std::size_t number) { return list + "[" + std::to_string(number) + "]"; }

// Stops checking once the report returns false.
class LockChecker {
public:
    LockChecker(const ClusterLock& lock, const Report& report) : lock_{lock}, report_{report} {}

    void run() {
        check("cluster_definition.threshold", [this] { return threshold_problem(); });
        check("cluster_definition.num_validators", [this] { return count_problem(); });
        const std::string changed = " does not match: the hash or a field that it covers was modified";
        const auto hash = [&](const char* field, const Root& named, const Root& computed, const char* covered) {
            check(field, [&] { return named == computed ? "" : to_hex(named) + changed + " (" + covered + ")"; });
        };
        const ClusterDefinition& definition = lock_.definition;
        hash("cluster_definition.config_hash", definition.config_hash, config_hash(definition),
             "uuid, name, version, timestamp, num_validators, threshold, dkg_algorithm, fork_version, address, validators, "
             "deposit_amounts, consensus_protocol, target_gas_limit, compounding");
        hash("cluster_definition.definition_hash", definition.definition_hash, definition_hash(definition),
             "config_hash, enr, config_signature, enr_signature");
        hash("lock_hash", lock_.lock_hash, lock_hash(lock_),
             "definition_hash, distributed_public_key, public_shares, builder_registration, partial_deposit_data");
        accounts();
        for (std::size_t i = 0; i < definition.operators.size(); ++i) node(i);
        for (std::size_t i = 0; i < lock_.validators.size(); ++i) validator(i);
        if (definition.version < 2 && lock_.signature_aggregate.is_zero()) {
            leave_unverified("signature_aggregate", "this lock has none, so nothing proves that the shares exist");
        } else {
            check("signature_aggregate", [this] { return aggregate_problem(); });
        }
    }

private:
    const ClusterLock& lock_;
    const Report& report_;
    bool wanted_{true};
    std::unordered_set<PublicKey> keys_;    // seen so far
    std::unordered_set<PublicKey> shares_;  // seen so far

    // `find_problem()` returns the problem, or an empty string.
    template <class FindProblem>
    void check(std::string what, FindProblem find_problem) {
        if (wanted_) wanted_ = report_({std::move(what), find_problem()});
    }

    void leave_unverified(std::string what, std::string reason) {
        if (wanted_) wanted_ = report_({std::move(what), "", std::move(reason)});
    }

    [[nodiscard]] bool has_registrations() const { return lock_.definition.version >= kVersionWithRegistrations; }

    void accounts() {
        const auto unverified = check_operator_signatures(lock_.definition);
        if (!unverified || unverified.value().empty()) {
            return check("cluster_definition: signatures of the operators' accounts",
                         [&] { return unverified ? "" : unverified.error().message; });
        }
        for (const auto& [field, reason] : unverified.value()) leave_unverified("cluster_definition." + field, reason);
    }

    [[nodiscard]] std::string threshold_problem() const {
        const std::uint64_t nodes = lock_.definition.operators.size();
        const std::uint64_t threshold = lock_.definition.threshold;
        const std::string numbers = std::to_string(threshold) + " of " + std::to_string(nodes);
        if (threshold == 0 || threshold > nodes) return numbers + " is impossible";
        if (2 * threshold > nodes) return "";
        return numbers +
               ": two parts of the cluster could sign conflicting attestations, which is slashable; it must be more than half";
    }

    [[nodiscard]] std::string count_problem() const {
        const std::size_t count = lock_.validators.size();
        if (count == 0) return "there are no validators";
        if (lock_.definition.num_validators == count && lock_.definition.validators.size() == count) return "";
        return "there are " + std::to_string(count) + " distributed_validators, but addresses for " +
               std::to_string(lock_.definition.validators.size());
    }

    void node(std::size_t number) {
        const auto key = key_of_record(lock_.definition.operators[number].enr);
        check("cluster_definition." + item("operators", number) + ".enr", [&] { return key ? "" : key.error().message; });
        if (!has_registrations()) return;
        check(item("node_signatures", number), [&]() -> std::string {
            if (lock_.node_signatures.size() != lock_.definition.operators.size())
                return "expected one signature per operator, found " + std::to_string(lock_.node_signatures.size());
            if (!key) return "cannot be verified, because the node's ENR is invalid";
            const ethereum::Secp256k1Signature& signature = lock_.node_signatures[number];
            const auto signer = ethereum::secp256k1_recover(lock_.lock_hash, signature);
            // Other recovery ids would encode the same signature differently.
            const bool valid = signer && signer.value() == key.value() && signature.bytes.back() <= 1;
            return valid ? "" : "not this node's signature of lock_hash";
        });
    }

    void validator(std::size_t number) {
        const DistributedValidator& validator = lock_.validators[number];
        const std::string name = item("distributed_validators", number) + ".";
        check(name + "distributed_public_key",
              [&] { return keys_.insert(validator.key).second ? "" : to_hex(validator.key) + " appears twice"; });
        check(name + "public_shares", [&] { return shares_problem(validator); });
        if (has_registrations()) check(name + "builder_registration", [&] { return registration_problem(number); });
        for (std::size_t i = 0; i < validator.deposits.size(); ++i) {
            check(item(name + "partial_deposit_data", i), [&] { return deposit_problem(number, validator.deposits[i]); });
        }
    }

    std::string shares_problem(const DistributedValidator& validator) {
        if (validator.public_shares.size() != lock_.definition.operators.size())
            return "expected one share per operator, found " + std::to_string(validator.public_shares.size());
        for (const PublicKey& share : validator.public_shares) {
            if (!shares_.insert(share).second) return to_hex(share) + " appears twice";
        }
        const std::uint64_t threshold = lock_.definition.threshold;
        if (ethereum::on_one_polynomial(validator.indexed_shares(), threshold, validator.key)) return "";
        return "not every set of " + std::to_string(threshold) + " shares combines to distributed_public_key";
    }

    [[nodiscard]] bool is_signed(const PublicKey& key, const Root& object, DomainType type, const Signature& signature) const {
        const Domain domain = ethereum::compute_domain(type, lock_.definition.fork_version, Root{});
        return ethereum::bls_verify(key, ethereum::compute_signing_root(object, domain), signature);
    }

    [[nodiscard]] const ValidatorAddresses* addresses(std::size_t number) const {
        const auto& all = lock_.definition.validators;
        return number < all.size() ? &all[number] : nullptr;
    }

    [[nodiscard]] std::string registration_problem(std::size_t number) const {
        const auto& [message, signature] = lock_.validators[number].registration;
        const PublicKey& key = lock_.validators[number].key;
        const ValidatorAddresses* wanted = addresses(number);
        if (message.pubkey != key) return "it is for another key, " + to_hex(message.pubkey);
        if (wanted != nullptr && message.fee_recipient != wanted->fee_recipient)
            return "its fee_recipient differs from the one in cluster_definition.validators, " +
                   ethereum::checksummed(wanted->fee_recipient);
        const Root root = ethereum::ssz::hash_tree_root(message);
        return is_signed(key, root, ethereum::kDomainApplicationBuilder, signature) ? "" : "its signature is invalid";
    }

    [[nodiscard]] std::string deposit_problem(std::size_t number, const SignedDeposit& deposit) const {
        const PublicKey& key = lock_.validators[number].key;
        const ValidatorAddresses* wanted = addresses(number);
        if (deposit.message.pubkey != key) return "it is for another key, " + to_hex(deposit.message.pubkey);
        if (wanted != nullptr) {
            const Root expected = withdrawal_credentials(wanted->withdrawal, lock_.definition.compounding);
            if (deposit.message.withdrawal_credentials != expected)
                return "its withdrawal_credentials are " + to_hex(deposit.message.withdrawal_credentials) +
                       ", but cluster_definition requires " + to_hex(expected);
        }
        const Root root = ethereum::ssz::hash_tree_root(deposit.message);
        return is_signed(key, root, ethereum::kDomainDeposit, deposit.signature) ? "" : "its signature is invalid";
    }

    [[nodiscard]] std::string aggregate_problem() const {
        std::vector<ethereum::DecodedPublicKey> shares;
        for (const DistributedValidator& validator : lock_.validators) {
            for (const PublicKey& share : validator.public_shares) {
                const auto decoded = ethereum::DecodedPublicKey::decode(share);
                if (!decoded) return decoded.error().message;
                shares.push_back(decoded.value());
            }
        }
        const bool valid = ethereum::bls_fast_aggregate_verify(shares, lock_.lock_hash, lock_.signature_aggregate);
        return valid ? "" : "not the aggregate of all shares' signatures of lock_hash";
    }
};

}  // namespace

void check_lock(const ClusterLock& lock, const Report& report) { LockChecker{lock, report}.run(); }

void check_addresses(const ClusterLock& lock, const Report& report) {
    const std::vector<ValidatorAddresses>& all = lock.definition.validators;
    const auto check = [&](const std::string& field, Address ValidatorAddresses::*address, const char* consequence) {
        const auto zero = std::ranges::find(all, Address{}, address);
        if (zero == all.end()) return report({"cluster_definition.validators: " + field, ""});
        const std::string name = item("validators", static_cast<std::size_t>(zero - all.begin()));
        return report({"cluster_definition." + name + "." + field, consequence});
    };
    if (check("withdrawal_address", &ValidatorAddresses::withdrawal, kZeroWithdrawal))
        check("fee_recipient_address", &ValidatorAddresses::fee_recipient, kZeroFeeRecipient);
}

Result<void> verify_lock(const ClusterLock& lock) {
    Result<void> result = success();
    check_lock(lock, [&result](const Finding& finding) {
        if (!finding.passed()) result = failure(ErrorCode::kRefused, finding.what + ": " + finding.problem);
        return finding.passed();
    });
    return result;
}

}  // namespace holdfast::distributed
