// Arithmetic modulo r, the order of the BLS12-381 groups. Not constant-time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace holdfast::world::bls {

// An integer below 2^256, least significant word first. Unless stated otherwise, arguments and results are below r.
using Number = std::array<std::uint64_t, 4>;
__extension__ using Wide = unsigned __int128;

constexpr Number kOrder{0xffffffff00000001, 0x53bda402fffe5bfe, 0x3339d80809a1d805, 0x73eda753299d7d48};

// For any two numbers.
constexpr bool less(const Number& a, const Number& b) {
    for (std::size_t i = a.size(); i-- > 0;) {
        if (a[i] != b[i]) return a[i] < b[i];
    }
    return false;
}

// a - b modulo 2^256, for any two numbers.
constexpr Number wrapping_difference(const Number& a, const Number& b) {
    Number result{};
    std::uint64_t borrow = 0;
    for (std::size_t i = 0; i < a.size(); ++i) {
        const Wide word = Wide{a[i]} - b[i] - borrow;
        result[i] = static_cast<std::uint64_t>(word);
        borrow = static_cast<std::uint64_t>(word >> 64U) & 1U;
    }
    return result;
}

// For any number.
constexpr Number reduce(Number a) {
    while (!less(a, kOrder)) a = wrapping_difference(a, kOrder);
    return a;
}

constexpr Number negate(const Number& a) { return reduce(wrapping_difference(kOrder, a)); }

constexpr Number subtract(const Number& a, const Number& b) {
    return less(a, b) ? wrapping_difference(kOrder, wrapping_difference(b, a)) : wrapping_difference(a, b);
}

constexpr Number add(const Number& a, const Number& b) { return subtract(a, negate(b)); }

// a * b / 2^256. The intermediate sum fits four words because r is below 2^255.
constexpr Number montgomery_product(const Number& a, const Number& b) {
    constexpr std::uint64_t kNegativeInverse = 0xfffffffeffffffff;  // -1 / r modulo 2^64
    Number sum{};
    for (const std::uint64_t word : b) {
        Wide product = Wide{a[0]} * word + sum[0];
        const std::uint64_t multiple = static_cast<std::uint64_t>(product) * kNegativeInverse;
        Wide reduced = Wide{multiple} * kOrder[0] + static_cast<std::uint64_t>(product);
        for (std::size_t i = 1; i < a.size(); ++i) {
            product = Wide{a[i]} * word + sum[i] + (product >> 64U);
            reduced = Wide{multiple} * kOrder[i] + static_cast<std::uint64_t>(product) + (reduced >> 64U);
            sum[i - 1] = static_cast<std::uint64_t>(reduced);
        }
        sum.back() = static_cast<std::uint64_t>((product >> 64U) + (reduced >> 64U));
    }
    return reduce(sum);
}

// a * 2^256
constexpr Number to_montgomery(const Number& a) {
    constexpr Number kTwoTo512{0xc999e990f3f29c6d, 0x2b6cedcb87925c23, 0x05d314967254398f, 0x0748d9d99f59ff11};
    return montgomery_product(a, kTwoTo512);
}

constexpr Number multiply(const Number& a, const Number& b) { return montgomery_product(to_montgomery(a), b); }

// a^(r - 2), so the inverse of zero is zero, as in blst.
constexpr Number inverse(const Number& a) {
    constexpr Number kExponent = wrapping_difference(kOrder, {2});
    Number power = to_montgomery(a);
    Number result{1};
    for (std::size_t bit = 0; bit < 255; ++bit) {
        if ((kExponent[bit / 64] >> (bit % 64) & 1U) != 0) result = montgomery_product(result, power);
        power = montgomery_product(power, power);
    }
    return result;
}

}  // namespace holdfast::world::bls
