#include "distributed/lock/deposit_file.hpp"

#include <algorithm>

#include "distributed/lock/lock_hash.hpp"
#include "distributed/lock/networks.hpp"
#include "distributed/lock/new_lock.hpp"
#include "shared/base/json_fields.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {
namespace {

struct ListedDeposit {
    SignedDeposit deposit;
    Root message_root;
    Root data_root;
    ForkVersion fork_version;
};

void listed_deposit_fields(json::Fields& fields, ListedDeposit& listed) {
    fields.optional("pubkey", listed.deposit.message.pubkey);
    fields.optional("withdrawal_credentials", listed.deposit.message.withdrawal_credentials);
    fields.optional("amount", listed.deposit.message.amount);
    fields.optional("signature", listed.deposit.signature);
    fields.optional("deposit_message_root", listed.message_root);
    fields.optional("deposit_data_root", listed.data_root);
    fields.optional("fork_version", listed.fork_version);
}

std::string problem_of(const ClusterLock& lock, const ListedDeposit& listed) {
    const PublicKey& key = listed.deposit.message.pubkey;
    const auto validator = std::ranges::find(lock.validators, key, &DistributedValidator::key);
    if (validator == lock.validators.end()) return "pubkey " + to_hex(key) + " is not a validator of this cluster";
    const auto position = static_cast<std::size_t>(validator - lock.validators.begin());
    if (!withdraws_as_locked(lock, position, listed.deposit.message.withdrawal_credentials))
        return "the withdrawal_credentials of " + to_hex(key) + " do not have the lock's withdrawal address";
    // The lock's own deposits are verified with it.
    const bool is_signed =
        std::ranges::find(validator->deposits, listed.deposit) != validator->deposits.end() ||
        ethereum::bls_verify(key, deposit_signing_root(lock, listed.deposit.message), listed.deposit.signature);
    if (!is_signed) return "the deposit of " + to_hex(key) + " has an invalid signature";
    if (listed.fork_version != lock.definition.fork_version) return "fork_version belongs to another network";
    if (listed.message_root != ethereum::ssz::hash_tree_root(listed.deposit.message)) return "deposit_message_root is wrong";
    if (listed.data_root != deposit_data_root(listed.deposit)) return "deposit_data_root is wrong";
    return "";
}

}  // namespace

std::string deposit_file_name(Gwei amount) {
    const std::uint64_t ether = amount.value / kGweiPerEther;
    return std::string{kDepositFileHead} + (ether == kActivationEther ? "" : "-" + std::to_string(ether) + "eth") + ".json";
}

DepositFile render_deposits(std::span<const SignedDeposit> deposits, const ForkVersion& fork_version) {
    const auto network = find_network(fork_version);
    const auto digits = [](const auto& bytes) { return to_hex(bytes).substr(2); };
    JsonWriter json{JsonWriter::Layout::kLines};
    json.list(deposits, [&](const SignedDeposit& deposit) {
        json.object([&] {
            json.member("pubkey", digits(deposit.message.pubkey));
            json.member("withdrawal_credentials", digits(deposit.message.withdrawal_credentials));
            json.count("amount", deposit.message.amount.value);
            json.member("signature", digits(deposit.signature));
            json.member("deposit_message_root", digits(ethereum::ssz::hash_tree_root(deposit.message)));
            json.member("deposit_data_root", digits(deposit_data_root(deposit)));
            json.member("fork_version", digits(fork_version));
            json.member("network_name", network ? network->name : "unknown");
            json.member("deposit_cli_version", "2.7.0");
        });
    });
    return {deposit_file_name(deposits.front().message.amount), json.take_line()};
}

DepositFile render_deposits(const ClusterLock& lock, std::size_t number, std::size_t first) {
    std::vector<SignedDeposit> deposits;
    for (std::size_t i = first; i < lock.validators.size(); ++i) deposits.push_back(lock.validators[i].deposits.at(number));
    return render_deposits(deposits, lock.definition.fork_version);
}

Domain deposit_domain(const ClusterLock& lock) {
    return ethereum::compute_domain(ethereum::kDomainDeposit, lock.definition.fork_version, Root{});
}

Root deposit_signing_root(const ClusterLock& lock, const ethereum::DepositMessage& message) {
    return ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(message), deposit_domain(lock));
}

bool withdraws_as_locked(const ClusterLock& lock, std::size_t position, const Root& credentials) {
    if (position >= lock.definition.validators.size()) return false;
    const Address& address = lock.definition.validators[position].withdrawal;
    return credentials == withdrawal_credentials(address, false) || credentials == withdrawal_credentials(address, true);
}

Result<void> check_deposits(const ClusterLock& lock, std::string_view json) {
    JsonReader reader{json, JsonReader::Form::kLenient};
    std::string problem;
    reader.array([&] {
        ListedDeposit listed;
        json::Object{listed_deposit_fields}.read(reader, listed);
        if (!reader.failed() && problem.empty()) problem = problem_of(lock, listed);
    });
    reader.end();
    HOLDFAST_TRY(reader.result());
    if (!problem.empty()) return failure(ErrorCode::kRefused, problem);
    return success();
}

}  // namespace holdfast::distributed
