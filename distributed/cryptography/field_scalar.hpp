// An element of the BLS12-381 scalar field, internal to this folder. It may be secret, so it is wiped on destruction.
#pragma once

#include <blst.h>
#include <openssl/crypto.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>

#include "shared/base/random.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::ethereum {

class FieldScalar {
public:
    FieldScalar() = default;
    explicit FieldScalar(std::uint64_t number) {
        const std::array<std::uint64_t, 4> limbs{number};
        blst_fr_from_uint64(&value_, limbs.data());
    }
    explicit FieldScalar(std::span<const std::uint8_t, SecretKey::kSize> big_endian) {
        blst_scalar scalar;
        blst_scalar_from_bendian(&scalar, big_endian.data());
        blst_fr_from_scalar(&value_, &scalar);
        OPENSSL_cleanse(&scalar, sizeof scalar);
    }
    FieldScalar(const FieldScalar&) = default;
    FieldScalar& operator=(const FieldScalar&) = default;
    ~FieldScalar() { OPENSSL_cleanse(&value_, sizeof value_); }

    friend FieldScalar operator+(const FieldScalar& a, const FieldScalar& b) {
        FieldScalar sum;
        blst_fr_add(&sum.value_, &a.value_, &b.value_);
        return sum;
    }
    friend FieldScalar operator-(const FieldScalar& a, const FieldScalar& b) {
        FieldScalar difference;
        blst_fr_sub(&difference.value_, &a.value_, &b.value_);
        return difference;
    }
    friend FieldScalar operator*(const FieldScalar& a, const FieldScalar& b) {
        FieldScalar product;
        blst_fr_mul(&product.value_, &a.value_, &b.value_);
        return product;
    }
    [[nodiscard]] FieldScalar inverse() const {
        FieldScalar result;
        blst_fr_inverse(&result.value_, &value_);
        return result;
    }
    [[nodiscard]] blst_scalar scalar() const {
        blst_scalar result;
        blst_scalar_from_fr(&result, &value_);
        return result;
    }
    [[nodiscard]] SecretKey secret() const {
        SecretKey key;
        blst_scalar bytes = scalar();
        blst_bendian_from_scalar(key.writable().data(), &bytes);
        OPENSSL_cleanse(&bytes, sizeof bytes);
        return key;
    }

private:
    blst_fr value_{};
};

// Uniform in [1, order - 1]. Reducing 512 random bits makes the bias negligible.
inline FieldScalar random_scalar(Random& random) {
    std::array<std::uint64_t, 8> words{};
    blst_scalar scalar;
    do {
        std::generate(words.begin(), words.end(), [&random] { return random.next(); });
    } while (!blst_scalar_from_be_bytes(&scalar, reinterpret_cast<const byte*>(words.data()), sizeof words));
    std::array<std::uint8_t, SecretKey::kSize> bytes{};
    blst_bendian_from_scalar(bytes.data(), &scalar);
    const FieldScalar result{bytes};
    OPENSSL_cleanse(words.data(), sizeof words);
    OPENSSL_cleanse(&scalar, sizeof scalar);
    OPENSSL_cleanse(bytes.data(), bytes.size());
    return result;
}

}  // namespace holdfast::ethereum
