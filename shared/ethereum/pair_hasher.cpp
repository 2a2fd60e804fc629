#include "shared/ethereum/pair_hasher.hpp"

#include <cstdint>
#include <cstring>
#include <span>
#include <utility>

#include "shared/ethereum/hash.hpp"

namespace holdfast::ethereum {

#ifdef __x86_64__
namespace sha256_lanes {
namespace {

// FIPS 180-4, sections 4.2.2 and 5.3.3.
constexpr std::array<std::uint32_t, 64> kRoundConstants{
    0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5, 0xd807aa98, 0x12835b01,
    0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174, 0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc,
    0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da, 0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147,
    0x06ca6351, 0x14292967, 0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
    0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070, 0x19a4c116, 0x1e376c08,
    0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3, 0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208,
    0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2};
constexpr std::array<std::uint32_t, 8> kInitialState{0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                                     0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};

using Lanes8 = std::uint32_t __attribute__((vector_size(32)));
using Lanes16 = std::uint32_t __attribute__((vector_size(64)));
using Pairs = std::span<const PairHasher::Pair>;

// These templates are inlined into the functions below that name an instruction set. They take vectors by reference, because
// the calling convention for vector values depends on that set.

// Adds one of the four sigma functions of `x` to `sum`. In those of the message schedule, the third term is a shift.
template <unsigned kFirst, unsigned kSecond, unsigned kThird, bool kShift, class Word>
[[gnu::always_inline]] constexpr void add_sigma(Word& sum, const Word& x) {
    Word third = x >> kThird;
    if constexpr (!kShift) third |= x << (32 - kThird);
    sum += (x >> kFirst | x << (32 - kFirst)) ^ (x >> kSecond | x << (32 - kSecond)) ^ third;
}

// Extends the first 16 words to the message schedule, and adds the round constants.
template <class Word>
[[gnu::always_inline]] constexpr void expand(std::array<Word, 64>& words) {
    for (std::size_t i = 16; i < words.size(); ++i) {
        Word word = words[i - 16] + words[i - 7];
        add_sigma<7, 18, 3, true>(word, words[i - 15]);
        add_sigma<17, 19, 10, true>(word, words[i - 2]);
        words[i] = word;
    }
    for (std::size_t i = 0; i < words.size(); ++i) words[i] += kRoundConstants[i];
}

// The second block of every 64-byte message: the end mark, and the length in bits.
constexpr std::array<std::uint32_t, 64> kPaddingSchedule = [] {
    std::array<std::uint32_t, 64> words{0x80000000};
    words[15] = 512;
    expand(words);
    return words;
}();

template <class Lanes, class Word>
[[gnu::always_inline]] inline void compress(std::array<Lanes, 8>& state, const std::array<Word, 64>& schedule) {
    auto [a, b, c, d, e, f, g, h] = state;
#pragma GCC unroll 8
    for (std::size_t i = 0; i < 64; ++i) {
        Lanes first = h + schedule[i] + ((e & f) ^ (~e & g));
        add_sigma<6, 11, 25, false>(first, e);
        Lanes second = (a & b) ^ (a & c) ^ (b & c);
        add_sigma<2, 13, 22, false>(second, a);
        h = g;
        g = f;
        f = e;
        e = d + first;
        d = c;
        c = b;
        b = a;
        a = first + second;
    }
    state = {state[0] + a, state[1] + b, state[2] + c, state[3] + d, state[4] + e, state[5] + f, state[6] + g, state[7] + h};
}

// Reads all inputs before it writes an output.
template <class Lanes>
[[gnu::always_inline]] inline void hash_in_lanes(Pairs pairs) {
    std::array<Lanes, 64> words{};
    for (std::size_t lane = 0; lane < pairs.size(); ++lane) {
        std::array<std::uint32_t, 16> message{};
        std::memcpy(message.data(), pairs[lane].left->data(), Root::kSize);
        std::memcpy(&message[8], pairs[lane].right->data(), Root::kSize);
        for (std::size_t i = 0; i < message.size(); ++i) words[i][lane] = __builtin_bswap32(message[i]);
    }
    expand(words);
    std::array<Lanes, 8> state{};
    for (std::size_t i = 0; i < state.size(); ++i) state[i] += kInitialState[i];
    compress(state, words);
    compress(state, kPaddingSchedule);
    for (std::size_t lane = 0; lane < pairs.size(); ++lane) {
        for (std::size_t i = 0; i < state.size(); ++i) {
            const std::uint32_t word = __builtin_bswap32(state[i][lane]);
            std::memcpy(pairs[lane].out->data() + sizeof word * i, &word, sizeof word);
        }
    }
}

[[gnu::target("avx2")]] void hash_8(Pairs pairs) { hash_in_lanes<Lanes8>(pairs); }
[[gnu::target("avx512f")]] void hash_16(Pairs pairs) { hash_in_lanes<Lanes16>(pairs); }

}  // namespace
}  // namespace sha256_lanes
#endif

std::size_t hash_lanes() {
#ifdef __x86_64__
    if (__builtin_cpu_supports("avx512f")) return 16;
    if (__builtin_cpu_supports("avx2")) return 8;
#endif
    return 1;
}

void PairHasher::flush() {
    const std::span<const Pair> pairs{pairs_.data(), std::exchange(count_, 0)};
#ifdef __x86_64__
    // Empty lanes take as long as full ones.
    constexpr std::size_t kPairsMin = 3;
    if (pairs.size() >= kPairsMin) return lanes_ == kLanesMax ? sha256_lanes::hash_16(pairs) : sha256_lanes::hash_8(pairs);
#endif
    for (const Pair& pair : pairs) *pair.out = hash_pair(*pair.left, *pair.right);
}

}  // namespace holdfast::ethereum
