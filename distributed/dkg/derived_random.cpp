#include "distributed/dkg/derived_random.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "shared/base/assert.hpp"
#include "shared/protection/octets.hpp"

namespace holdfast::distributed {

DerivedRandom::DerivedRandom(const ethereum::SecretKey& secret, std::string_view purpose, const Root& context)
    : secret_{secret} {
    protection::append_number(message_, static_cast<std::uint32_t>(purpose.size()));
    message_ += purpose;
    protection::append_bytes(message_, context);
}

DerivedRandom::~DerivedRandom() { OPENSSL_cleanse(block_.data(), block_.size()); }

std::uint64_t DerivedRandom::next() {
    if (used_ == block_.size()) {
        std::string message = message_;
        protection::append_number(message, blocks_++);
        unsigned size = 0;
        const auto* bytes = reinterpret_cast<const std::uint8_t*>(message.data());
        HOLDFAST_ASSERT(HMAC(EVP_sha256(), secret_.view().data(), static_cast<int>(ethereum::SecretKey::kSize), bytes,
                             message.size(), block_.data(), &size) != nullptr &&
                        size == block_.size());
        used_ = 0;
    }
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < sizeof number; ++i) number |= std::uint64_t{block_[used_ + i]} << (8 * i);
    used_ += sizeof number;
    return number;
}

}  // namespace holdfast::distributed
