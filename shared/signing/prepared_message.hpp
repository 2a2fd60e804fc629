// The key-independent part of signing a message: its curve point and, only with Arithmetic::kUnauditedTable, a precomputed
// table. It holds no key, so it can be computed before approval. Thread-safe.
#pragma once

#include <cstddef>
#include <mutex>
#include <optional>
#include <span>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/message_table.hpp"
#include "shared/signing/arithmetic.hpp"
#include "shared/signing/key_vault.hpp"

namespace holdfast::signing {

class PreparedMessage {
public:
    // `signatures` is the expected number of signatures.
    PreparedMessage(const Root& signing_root, std::size_t signatures, Arithmetic arithmetic)
        : signing_root_{signing_root}, signatures_{signatures}, arithmetic_{arithmetic} {}

    [[nodiscard]] static bool uses_table(std::size_t signatures, Arithmetic arithmetic) {
        return arithmetic == Arithmetic::kUnauditedTable && signatures >= ethereum::MessageTable::kMinSignatures;
    }
    // The number of signatures that this process has made with a table.
    [[nodiscard]] static std::size_t table_signatures();

    [[nodiscard]] const Root& signing_root() const { return signing_root_; }
    [[nodiscard]] bool for_many() const { return signatures_ >= ethereum::MessageTable::kMinSignatures; }
    // The first caller does the work; others block until it is done.
    void prepare();
    // signatures[i] is made with secrets[i].
    void sign(std::span<const SecretView> secrets, std::span<Signature> signatures);

private:
    Root signing_root_;
    std::size_t signatures_;
    Arithmetic arithmetic_;
    std::once_flag once_;
    std::optional<ethereum::HashedMessage> hashed_;
    std::optional<ethereum::MessageTable> table_;
};

}  // namespace holdfast::signing
