#include "distributed/lock/new_lock.hpp"

#include <algorithm>
#include <array>
#include <ctime>
#include <set>
#include <utility>

#include "distributed/lock/lock_hash.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {
namespace {

std::string timestamp_of(WallTime time) {
    const std::time_t seconds = std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts);
    return text.data();
}

}  // namespace

Result<void> check_deposit_amounts(std::span<const std::uint64_t> ether, bool compounding) {
    const auto invalid = [](std::string why) { return failure(ErrorCode::kInvalidArgument, std::move(why)); };
    if (ether.size() > kDepositAmountsMax) return invalid("at most " + std::to_string(kDepositAmountsMax) + " amounts");
    std::uint64_t sum = 0;
    for (const std::uint64_t amount : ether) {
        const std::string text = std::to_string(amount) + " ETH";
        if (amount == 0) return invalid(text + " is below the minimum deposit of 1 ETH");
        if (amount > kCompoundingEtherMax) return invalid(text + " exceeds the maximum effective balance of 2048 ETH");
        if (amount > kActivationEther && !compounding)
            return invalid(text + " exceeds the 32 ETH of a 0x01 validator; larger amounts need --compounding");
        sum += amount;
    }
    if (ether.empty() || sum >= kActivationEther) return success();
    return invalid("the amounts add up to " + std::to_string(sum) +
                   " ETH, but activation needs 32; repeat an amount that you will deposit more than once");
}

std::uint64_t gas_limit_of(const ClusterLock& lock) {
    const std::uint64_t target = lock.definition.target_gas_limit;
    return target == 0 ? lock.validators.front().registration.message.gas_limit : target;
}

Root withdrawal_credentials(const Address& withdrawal, bool compounding) {
    Root credentials;
    credentials.bytes[0] = compounding ? 2 : 1;
    std::copy(withdrawal.bytes.begin(), withdrawal.bytes.end(), credentials.bytes.begin() + 12);
    return credentials;
}

std::string make_uuid(Random& random) {
    static constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string text = "xxxxxxxx-xxxx-4xxx-yxxx-xxxxxxxxxxxx";
    for (char& place : text) {
        if (place == 'x') place = kDigits[random.below(16)];
        if (place == 'y') place = kDigits[8 + random.below(4)];
    }
    return text;
}

ClusterDefinition make_definition(const ClusterPlan& plan, std::string uuid, std::span<const std::string> records) {
    ClusterDefinition definition;
    definition.name = plan.name;
    definition.uuid = std::move(uuid);
    definition.timestamp = timestamp_of(plan.now);
    definition.num_validators = plan.addresses.size();
    definition.threshold = plan.threshold;
    definition.validators = plan.addresses;
    definition.dkg_algorithm = "default";
    definition.fork_version = plan.fork_version;
    definition.target_gas_limit = plan.gas_limit;
    definition.compounding = plan.compounding;
    for (const std::uint64_t ether : plan.deposit_ether) definition.deposit_amounts.push_back(Gwei{ether * kGweiPerEther});
    for (const std::string& record : records) definition.operators.push_back({{}, record, {}, {}});
    set_hashes(definition);
    return definition;
}

void set_hashes(ClusterDefinition& definition) {
    definition.config_hash = config_hash(definition);
    definition.definition_hash = definition_hash(definition);
}

DistributedValidator make_validator(const ClusterPlan& plan, const PublicKey& key, const ValidatorAddresses& addresses) {
    DistributedValidator validator;
    validator.key = key;
    validator.registration.message = {addresses.fee_recipient, plan.gas_limit, plan.registration_time, key};
    std::set<std::uint64_t> amounts{plan.deposit_ether.begin(), plan.deposit_ether.end()};
    if (amounts.empty()) amounts = {1, kActivationEther};  // a test deposit, and the full stake
    const Root credentials = withdrawal_credentials(addresses.withdrawal, plan.compounding);
    for (const std::uint64_t ether : amounts)
        validator.deposits.push_back({{key, credentials, Gwei{ether * kGweiPerEther}}, {}});
    return validator;
}

std::vector<Root> signing_roots(const DistributedValidator& validator, const ForkVersion& fork_version) {
    const Domain registration = ethereum::compute_domain(ethereum::kDomainApplicationBuilder, fork_version, Root{});
    const Domain deposit = ethereum::compute_domain(ethereum::kDomainDeposit, fork_version, Root{});
    std::vector<Root> roots{
        ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(validator.registration.message), registration)};
    for (const SignedDeposit& each : validator.deposits)
        roots.push_back(ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(each.message), deposit));
    return roots;
}

void put_signatures(std::span<const Signature> signatures, DistributedValidator& validator) {
    HOLDFAST_ASSERT(signatures.size() == 1 + validator.deposits.size());
    validator.registration.signature = signatures.front();
    for (std::size_t i = 0; i < validator.deposits.size(); ++i) validator.deposits[i].signature = signatures[i + 1];
}

}  // namespace holdfast::distributed
