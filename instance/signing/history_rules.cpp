#include "instance/signing/history_rules.hpp"

#include <algorithm>

namespace holdfast::instance {

namespace {

std::string validator_label(ValidatorIndex index, const PublicKey& key) {
    return "validator " + to_string(index) + " (" + to_short_hex(key) + ")";
}

}  // namespace

Error incomplete_history(const std::string& evidence, Epoch now) {
    return failure(ErrorCode::kRefused,
                   "refusing to sign: " + evidence +
                       ". If a data volume was lost or is not mounted, restore it. Otherwise stop every other client with "
                       "these keys, and import its current slashing-protection data (EIP-3076). If there is none, confirm "
                       "that no other client still signs by setting --last-signed-epoch " +
                       to_string(now));
}

Result<void> check_statement(const HistoryStatement& statement, Epoch now) {
    if (!statement.last_signed || *statement.last_signed <= now) return success();
    return failure(ErrorCode::kRefused, "last-signed-epoch: " + to_string(*statement.last_signed) +
                                            " is in the future; the current epoch is " + to_string(now));
}

Result<std::optional<UnrecordedEpochs>> find_unrecorded(const ActiveKey& key, const HistoryStatement& statement, Epoch now) {
    if (!key.imported && !statement.new_validators && !statement.last_signed) {
        return failure(ErrorCode::kRefused,
                       validator_label(key.index, key.key) +
                           " is active and has no slashing-protection data (if it has never signed, set --new-validators)");
    }
    Epoch first = key.activation;
    if (key.last_recorded) first = std::max(first, *key.last_recorded + 1);
    if (statement.last_signed) first = std::max(first, *statement.last_signed + 1);
    if (first > now) return std::optional<UnrecordedEpochs>{};
    if (now.value - first.value > kUnrecordedEpochsMax) {
        return failure(ErrorCode::kRefused, validator_label(key.index, key.key) +
                                                " has been active without a record since epoch " + to_string(first) +
                                                ", which is too long ago to confirm that it has not signed");
    }
    return std::optional{UnrecordedEpochs{key.key, key.index, first}};
}

std::string signed_unrecorded(const UnrecordedEpochs& validator, Epoch epoch) {
    return "the chain shows that " + validator_label(validator.index, validator.key) + " signed in epoch " + to_string(epoch) +
           ", and the slashing-protection data does not cover that epoch";
}

}  // namespace holdfast::instance
