// Whether the slashing-protection data of a key that has never signed here can be complete. An empty volume under an unchanged
// command line looks like a first start, so what the operator states counts only as far as the chain can confirm it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"

namespace holdfast::instance {

// How many epochs without a record are compared with the chain. Beacon nodes may have pruned older states.
inline constexpr std::uint64_t kUnrecordedEpochsMax = 16;

struct HistoryStatement {
    bool new_validators{false};          // keys without a record have never signed
    std::optional<Epoch> last_signed{};  // no key has signed in a later epoch
};

struct ActiveKey {
    PublicKey key;
    ValidatorIndex index;
    Epoch activation;
    bool imported{false};                  // the protectors have an entry for it
    std::optional<Epoch> last_recorded{};  // the epoch of that entry's latest attestation or block
};

// From `first` on, the chain must show no message of this validator.
struct UnrecordedEpochs {
    PublicKey key;
    ValidatorIndex index;
    Epoch first;
};

// kRefused if the statement is about the future.
[[nodiscard]] Result<void> check_statement(const HistoryStatement& statement, Epoch now);

// Nothing if no epoch needs a comparison. Fails, with the evidence, if the key has neither data nor a statement, or if these
// are too old to be compared with the chain.
[[nodiscard]] Result<std::optional<UnrecordedEpochs>> find_unrecorded(const ActiveKey& key, const HistoryStatement& statement,
                                                                      Epoch now);

// The evidence against a validator that has signed in `epoch`, which its data does not cover.
[[nodiscard]] std::string signed_unrecorded(const UnrecordedEpochs& validator, Epoch epoch);

// The refusal to start, with what the operator can do.
[[nodiscard]] Error incomplete_history(const std::string& evidence, Epoch now);

}  // namespace holdfast::instance
