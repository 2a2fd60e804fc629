#include "shared/beacon/messages/deposit_queue.hpp"

#include <algorithm>
#include <cstring>
#include <string>

namespace holdfast::beacon {
namespace {

// More than all ether. Limiting a beacon node's numbers to it keeps the sums below from overflowing.
constexpr std::uint64_t kDepositNumberMax = std::uint64_t{1} << 60U;

// Consumes the limits of one epoch after another.
class DepositChurn {
public:
    explicit DepositChurn(const DepositRules& rules) : rules_{rules}, available_{rules.churn.value} {}

    // Returns how many epochs after the current one the deposit is applied.
    std::uint64_t add(std::uint64_t amount) {
        const std::uint64_t churn = rules_.churn.value;
        if (count_ == rules_.deposits_per_epoch) {
            // Unused churn is carried over only if the churn limit ended the epoch.
            available_ = churn;
            count_ = 0;
            ++epochs_;
        }
        if (amount > available_) {
            const std::uint64_t wait = (amount - available_ + churn - 1) / churn;
            available_ += wait * churn;
            count_ = 0;
            epochs_ = std::min(epochs_ + wait, kDepositNumberMax);
        }
        available_ -= amount;
        ++count_;
        return epochs_;
    }

private:
    DepositRules rules_;
    std::uint64_t available_;
    std::uint64_t count_{0};
    std::uint64_t epochs_{0};
};

}  // namespace

Result<std::vector<PendingDeposit>> decode_pending_deposits_ssz(std::string_view body) {
    constexpr std::size_t kAmountOffset = PublicKey::kSize + Root::kSize;
    constexpr std::size_t kSignatureOffset = kAmountOffset + sizeof(std::uint64_t);
    constexpr std::size_t kDepositSize = kSignatureOffset + Signature::kSize + sizeof(std::uint64_t);
    if (body.size() % kDepositSize != 0)
        return failure(ErrorCode::kMalformed, std::to_string(body.size()) + " bytes are not an SSZ list of deposits");
    std::vector<PendingDeposit> deposits(body.size() / kDepositSize);
    for (PendingDeposit& deposit : deposits) {
        std::memcpy(deposit.key.data(), body.data(), PublicKey::kSize);
        std::memcpy(deposit.withdrawal_credentials.data(), &body[PublicKey::kSize], Root::kSize);
        for (std::size_t i = 0; i < sizeof(std::uint64_t); ++i)
            deposit.amount.value |= std::uint64_t{static_cast<std::uint8_t>(body[kAmountOffset + i])} << (8 * i);
        std::memcpy(deposit.signature.data(), &body[kSignatureOffset], Signature::kSize);
        body.remove_prefix(kDepositSize);
    }
    return deposits;
}

DepositRules DepositRules::of(const ethereum::ChainSpec& spec, Epoch now) {
    const auto read = [&spec](std::string_view name, std::uint64_t& into, std::uint64_t plus = 0) {
        const Result<std::uint64_t> value = spec.number(name);
        if (value && value.value() > 0 && value.value() < kDepositNumberMax) into = value.value() + plus;
    };
    DepositRules rules;
    read("MAX_PER_EPOCH_ACTIVATION_EXIT_CHURN_LIMIT", rules.churn.value);
    if (spec.fork_at(now).name >= ethereum::ForkName::kGloas)
        read("MAX_PER_EPOCH_ACTIVATION_CHURN_LIMIT_GLOAS", rules.churn.value);
    read("MAX_PENDING_DEPOSITS_PER_EPOCH", rules.deposits_per_epoch);
    read("MIN_ACTIVATION_BALANCE", rules.activation_balance.value);
    read("MAX_SEED_LOOKAHEAD", rules.activation_delay, 4);
    return rules;
}

QueuedDeposits find_queued_deposits(const std::vector<PendingDeposit>& queue, const DepositSearch& search) {
    QueuedDeposits found;
    DepositChurn churn{search.rules};
    for (std::size_t i = 0; i < queue.size(); ++i) {
        const std::uint64_t amount = std::min(queue[i].amount.value, kDepositNumberMax);
        const std::uint64_t wait = churn.add(amount);
        const auto wanted = search.balances.find(queue[i].key);
        if (wanted == search.balances.end()) continue;
        QueuedDeposit& deposit = found.try_emplace(wanted->first, QueuedDeposit{0, wanted->second}).first->second;
        if (deposit.activation) continue;
        deposit.position = i + 1;
        deposit.total.value += amount;
        if (deposit.total >= search.rules.activation_balance)
            deposit.activation = search.now + wait + search.rules.activation_delay;
    }
    return found;
}

}  // namespace holdfast::beacon
