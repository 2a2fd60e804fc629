// A deterministic random generator keyed by a secret. A restarted node reproduces its DKG messages from one 32-byte file.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "shared/base/random.hpp"
#include "shared/base/types.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

class DerivedRandom final : public Random {
public:
    // Each `purpose` and `context` gives an independent sequence. The secret must outlive the object.
    DerivedRandom(const ethereum::SecretKey& secret, std::string_view purpose, const Root& context);
    DerivedRandom(const DerivedRandom&) = delete;
    DerivedRandom& operator=(const DerivedRandom&) = delete;
    ~DerivedRandom() override;
    std::uint64_t next() override;

private:
    const ethereum::SecretKey& secret_;
    std::string message_;  // hashed with the secret and the block counter
    std::uint64_t blocks_{0};
    std::array<std::uint8_t, 32> block_{};
    std::size_t used_{sizeof block_};
};

}  // namespace holdfast::distributed
