#include "shared/signing/scrypt.hpp"

#include <sodium.h>

#include <bit>
#include <string>

#include "shared/base/assert.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/signing/memory_budget.hpp"

namespace holdfast::signing {
namespace {

constexpr std::uint64_t kMebibyte = 1U << 20U;

bool is_valid(ScryptCost cost) {
    constexpr std::uint64_t kBytesMax = 1024 * kMebibyte;
    return cost.n > 1 && std::has_single_bit(cost.n) && cost.r > 0 && cost.r <= 1024 && cost.p > 0 && cost.p <= 64 &&
           cost.n <= kBytesMax / (128 * cost.r);
}

Error out_of_memory(std::uint64_t needed) {
    return failure(ErrorCode::kUnavailable,
                   "decryption needs " + std::to_string(needed / kMebibyte) +
                       " MiB of memory, but this process is limited to " + std::to_string(usable_memory() / kMebibyte) +
                       " MiB: raise the memory limit to " + std::to_string(2 * needed / kMebibyte) + " MiB");
}

}  // namespace

Result<void> scrypt(std::string_view password, std::span<const std::uint8_t> salt, ScryptCost cost,
                    std::span<std::uint8_t> key) {
    if (!is_valid(cost)) return failure(ErrorCode::kMalformed, "its scrypt parameters are invalid or require more than 1 GiB");
    // Beyond a cgroup's limit, the kernel would kill the process without a message.
    constexpr std::uint64_t kRestOfProcess = 32 * kMebibyte;
    const std::uint64_t needed = 128 * cost.r * cost.n;
    if (needed >= kRestOfProcess && needed + kRestOfProcess > usable_memory()) return out_of_memory(needed);
    static const int kInitialized = sodium_init();  // selects the vector code
    HOLDFAST_ASSERT(kInitialized >= 0);
    // For the whole process: an import may run beside a reload.
    static MemoryBudget budget{usable_memory() / 8};
    const int failed = budget.run(needed, [&] {
        return crypto_pwhash_scryptsalsa208sha256_ll(reinterpret_cast<const std::uint8_t*>(password.data()), password.size(),
                                                     salt.data(), salt.size(), cost.n, static_cast<std::uint32_t>(cost.r),
                                                     static_cast<std::uint32_t>(cost.p), key.data(), key.size());
    });
    if (failed == 0) return success();
    return failure(ErrorCode::kUnavailable,
                   "cannot allocate " + std::to_string(needed / kMebibyte) + " MiB for decryption: raise the memory limit");
}

}  // namespace holdfast::signing
