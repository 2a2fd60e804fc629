// The key is recoded as 256 signed bits in four words (signed_digits.hpp). For each window of w adjacent bits, the table holds
// the 2^(w−1) possible sums up to sign: 1, 3, ... times 2^shift times the message's point. Each word of the key is the sum of
// one point per window. The words are combined with the curve's endomorphism ψ, which multiplies by −z at almost no cost.
// Points are added in affine coordinates, one window at a time for all keys of a batch, so that the additions share a single
// inversion.
//
// The affine formula fails for equal or opposite points, but only the last addition can meet them. Within a word, the term is
// an odd multiple of 2^shift, and the partial sum is smaller than 2^shift. For two words, s0 ± z·s1 is odd.
#include "shared/ethereum/message_table.hpp"

#include <blst.h>
#include <openssl/crypto.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>
#include <vector>

#include "shared/base/assert.hpp"
#include "shared/ethereum/signed_digits.hpp"

namespace holdfast::ethereum {
namespace {

constexpr unsigned kWordBits = 64;

struct Window {
    unsigned shift;
    unsigned bits;
    std::size_t first;  // index of the window's first point

    [[nodiscard]] std::size_t size() const { return std::size_t{1} << (bits - 1); }
};

// sums[i] += terms[i]. No pair may be equal or opposite. `scratch` must be at least as long as `sums`.
void add_each(std::span<blst_p2_affine> sums, std::span<const blst_p2_affine> terms, std::span<blst_fp2> scratch) {
    // Montgomery's trick: derive the inverse of each difference from the inverse of their product.
    blst_fp2 difference;
    blst_fp2 product;
    blst_fp2_sub(&product, &terms[0].x, &sums[0].x);
    for (std::size_t i = 1; i < sums.size(); ++i) {
        scratch[i] = product;
        blst_fp2_sub(&difference, &terms[i].x, &sums[i].x);
        blst_fp2_mul(&product, &product, &difference);
    }
    blst_fp2_inverse(&product, &product);
    for (std::size_t i = sums.size(); i-- > 0;) {
        blst_p2_affine& sum = sums[i];
        const blst_p2_affine& term = terms[i];
        blst_fp2 slope = product;
        if (i > 0) {
            blst_fp2_mul(&slope, &product, &scratch[i]);
            blst_fp2_sub(&difference, &term.x, &sum.x);
            blst_fp2_mul(&product, &product, &difference);
        }
        blst_fp2 x;
        blst_fp2_sub(&difference, &term.y, &sum.y);
        blst_fp2_mul(&slope, &slope, &difference);
        blst_fp2_sqr(&x, &slope);
        blst_fp2_sub(&x, &x, &sum.x);
        blst_fp2_sub(&x, &x, &term.x);
        blst_fp2_sub(&difference, &sum.x, &x);
        blst_fp2_mul(&slope, &slope, &difference);
        blst_fp2_sub(&sum.y, &slope, &sum.y);
        sum.x = x;
    }
}

// Fewer windows mean fewer additions, but a larger table to build and scan: 200, 256 or 640 points.
unsigned window_count(std::size_t signatures) {
    if (signatures < 16) return 13;
    return signatures < 64 ? 12 : 9;
}

// Points are read in vector lanes of 16 bytes, or of 32 bytes if the processor supports AVX2.
using Lane = std::uint64_t __attribute__((vector_size(16)));
using WideLane = std::uint64_t __attribute__((vector_size(32)));
static_assert(sizeof(blst_p2_affine) % sizeof(WideLane) == 0);
using Lanes = std::make_index_sequence<sizeof(blst_p2_affine) / sizeof(Lane)>;
using WideLanes = std::make_index_sequence<sizeof(blst_p2_affine) / sizeof(WideLane)>;

// All bits set if a == b, otherwise none.
std::uint64_t mask_if_same(std::uint64_t a, std::uint64_t b) { return 0 - (((a ^ b) - 1) >> 63U); }

// Constant-time lookup that reads every point. It is unrolled by lane, so that the accumulators stay in registers.
// Points are not aligned like vectors, so each lane is copied.
template <class Vector, std::size_t... kLane>
[[gnu::always_inline]] inline void pick_lanes(std::span<const blst_p2_affine> points, std::uint64_t wanted,
                                              blst_p2_affine& into, std::index_sequence<kLane...> /*lanes*/) {
    Vector found[sizeof...(kLane)]{};
    for (std::uint64_t i = 0; i < points.size(); ++i) {
        const std::uint64_t mask = mask_if_same(i, wanted);
        const auto* from = reinterpret_cast<const std::uint8_t*>(&points[i]);
        Vector lane{};
        ((std::memcpy(&lane, from + kLane * sizeof lane, sizeof lane), found[kLane] |= lane & mask), ...);
    }
    std::memcpy(&into, found, sizeof into);
}

#ifdef __x86_64__
// The AVX2 version, with half as many lanes.
[[gnu::target("avx2")]] void pick_wide(std::span<const blst_p2_affine> points, std::uint64_t wanted, blst_p2_affine& into) {
    pick_lanes<WideLane>(points, wanted, into, WideLanes{});
}
const bool kWide = __builtin_cpu_supports("avx2") != 0;
#endif

void pick(std::span<const blst_p2_affine> points, std::uint64_t wanted, blst_p2_affine& into) {
#ifdef __x86_64__
    if (kWide) return pick_wide(points, wanted, into);
#endif
    pick_lanes<Lane>(points, wanted, into, Lanes{});
}

blst_fp field_element(const std::array<std::uint64_t, 6>& value) {
    blst_fp element;
    blst_fp_from_uint64(&element, value.data());
    return element;
}

// −ψ maps (x, y) to (x̄·a, −ȳ·b), where a = 1/(1 + i)^((p−1)/3) and b = 1/(1 + i)^((p−1)/2) in the field with i² = −1. Applied
// twice, it gives (x·a·ā, −y).
struct Endomorphism {
    blst_fp2 a{{{},
                field_element({0x8bfd00000000aaad, 0x409427eb4f49fffd, 0x897d29650fb85f9b, 0xaa0d857d89759ad4,
                               0xec02408663d4de85, 0x1a0111ea397fe699})}};
    blst_fp2 minus_b{{field_element({0xf1ee7b04121bdea2, 0x304466cf3e67fa0a, 0xef396489f61eb45e, 0x1c3dedd930b1cf60,
                                     0xe2e9c448d77a2cd9, 0x135203e60180a68e}),
                      field_element({0xc81084fbede3cc09, 0xee67992f72ec05f4, 0x77f76e17009241c5, 0x48395dabc2d3435e,
                                     0x6831e36d6bd17ffe, 0x06af0e0437ff400b})}};
    blst_fp2 norm_of_a{};

    Endomorphism() {
        blst_fp2_cneg(&minus_b, &minus_b, true);
        blst_fp2 conjugate = a;
        blst_fp_cneg(&conjugate.fp[1], &conjugate.fp[1], true);
        blst_fp2_mul(&norm_of_a, &a, &conjugate);
    }
    void apply_negative(blst_p2_affine& point) const {
        blst_fp_cneg(&point.x.fp[1], &point.x.fp[1], true);
        blst_fp_cneg(&point.y.fp[1], &point.y.fp[1], true);
        blst_fp2_mul(&point.x, &point.x, &a);
        blst_fp2_mul(&point.y, &point.y, &minus_b);
    }
    void apply_twice(blst_p2_affine& point) const {
        blst_fp2_mul(&point.x, &point.x, &norm_of_a);
        blst_fp2_cneg(&point.y, &point.y, true);
    }
};

// The secret working state of a batch. Sums and terms are grouped by key word, in the order 0, 2, 1, 3.
struct Secrets {
    static constexpr std::array<std::size_t, 4> kWords{0, 2, 1, 3};
    static constexpr std::size_t kSize = 4 * MessageTable::kBatch;
    std::array<SignedDigits, MessageTable::kBatch> digits;
    std::array<blst_p2_affine, kSize> sums;
    std::array<blst_p2_affine, kSize> terms;
    std::array<blst_fp2, kSize> scratch;
    std::array<blst_p2, MessageTable::kBatch> results;
};

// Overwrites the stack area that the previous call and its callees used.
[[gnu::noinline]] void wipe_stack() {
    std::array<std::uint8_t, sizeof(Secrets) + (16U << 10U)> used;  // NOLINT(cppcoreguidelines-pro-type-member-init)
    OPENSSL_cleanse(used.data(), used.size());
}

}  // namespace

struct MessageTable::Points {
    std::vector<Window> windows;
    std::vector<blst_p2_affine> points;

    Points(const blst_p2& base, unsigned count);
    void fill(std::span<const blst_p2_affine> doublings);
    void take(const Window& window, std::uint64_t word, blst_p2_affine& point) const;
    void take_all(const Window& window, const Secrets& secrets, std::size_t count, std::span<blst_p2_affine> into) const;
    void add_up(Secrets& secrets, std::size_t count) const;
    void sign(std::span<const SecretView> secrets, std::span<Signature> signatures) const;
};

MessageTable::Points::Points(const blst_p2& base, unsigned count) {
    std::size_t size = 0;
    unsigned shift = 0;
    for (unsigned i = 0; i < count; ++i) {
        const unsigned bits = (kWordBits - shift + count - i - 1) / (count - i);
        windows.push_back({shift, bits, size});
        shift += bits;
        size += windows.back().size();
    }
    points.resize(size);
    std::array<blst_p2, kWordBits> doublings{base};
    for (std::size_t i = 1; i < kWordBits; ++i) blst_p2_double(&doublings[i], &doublings[i - 1]);
    std::array<blst_p2_affine, kWordBits> affine{};
    const std::array<const blst_p2*, 2> all{doublings.data(), nullptr};
    blst_p2s_to_affine(affine.data(), all.data(), kWordBits);
    fill(affine);
}

// Computes 1, then 1 + 2, then 1 + 4 and 3 + 4, and so on, times 2^shift. Each round covers all windows at once.
void MessageTable::Points::fill(std::span<const blst_p2_affine> doublings) {
    for (const Window& window : windows) points[window.first] = doublings[window.shift];
    std::vector<blst_p2_affine> sums;
    std::vector<blst_p2_affine> terms;
    std::vector<blst_fp2> scratch;
    for (unsigned bit = 1; bit < windows.front().bits; ++bit) {
        const std::size_t known = std::size_t{1} << (bit - 1);
        sums.clear();
        terms.clear();
        for (const Window& window : windows) {
            if (window.bits <= bit) continue;
            sums.insert(sums.end(), known, doublings[window.shift + bit]);
            terms.insert(terms.end(), &points[window.first], &points[window.first] + known);
        }
        scratch.resize(sums.size());
        add_each(sums, terms, scratch);
        auto sum = sums.begin();
        for (const Window& window : windows) {
            if (window.bits <= bit) continue;
            std::copy_n(sum, known, &points[window.first] + known);
            sum += static_cast<std::ptrdiff_t>(known);
        }
    }
}

// Constant time: reads every point of the window.
void MessageTable::Points::take(const Window& window, std::uint64_t word, blst_p2_affine& point) const {
    const std::uint64_t signs = word >> window.shift;
    const std::uint64_t positive = signs >> (window.bits - 1) & 1U;
    const std::uint64_t wanted = (signs ^ (positive - 1)) & (window.size() - 1);
    pick(std::span{points}.subspan(window.first, window.size()), wanted, point);
    blst_fp2_cneg(&point.y, &point.y, positive == 0);
}

void MessageTable::Points::take_all(const Window& window, const Secrets& secrets, std::size_t count,
                                    std::span<blst_p2_affine> into) const {
    for (std::size_t group = 0; group < Secrets::kWords.size(); ++group) {
        for (std::size_t i = 0; i < count; ++i) {
            take(window, secrets.digits[i][Secrets::kWords[group]], into[group * count + i]);
        }
    }
}

void MessageTable::Points::add_up(Secrets& secrets, std::size_t count) const {
    static const Endomorphism kEndomorphism;
    const std::span sums{secrets.sums.data(), 4 * count};
    const std::span terms{secrets.terms.data(), 4 * count};
    take_all(windows.front(), secrets, count, sums);
    for (std::size_t i = 1; i < windows.size(); ++i) {
        take_all(windows[i], secrets, count, terms);
        add_each(sums, terms, secrets.scratch);
    }
    // (s0 + z·s1) + z²·(s2 + z·s3)
    const auto odd = sums.subspan(2 * count);
    for (blst_p2_affine& sum : odd) kEndomorphism.apply_negative(sum);
    add_each(sums.first(2 * count), odd, secrets.scratch);
    for (std::size_t i = 0; i < count; ++i) {
        kEndomorphism.apply_twice(sums[count + i]);
        blst_p2_from_affine(&secrets.results[i], &sums[i]);
        blst_p2_add_or_double_affine(&secrets.results[i], &secrets.results[i], &sums[count + i]);
    }
    const std::array<const blst_p2*, 2> results{secrets.results.data(), nullptr};
    blst_p2s_to_affine(sums.data(), results.data(), count);
}

[[gnu::noinline]] void MessageTable::Points::sign(std::span<const SecretView> secrets, std::span<Signature> signatures) const {
    Secrets batch;  // NOLINT(cppcoreguidelines-pro-type-member-init)
    while (!secrets.empty()) {
        const std::size_t count = std::min(secrets.size(), kBatch);
        for (std::size_t i = 0; i < count; ++i) batch.digits[i] = signed_digits(secrets[i]);
        add_up(batch, count);
        for (std::size_t i = 0; i < count; ++i) blst_p2_affine_compress(signatures[i].data(), &batch.sums[i]);
        secrets = secrets.subspan(count);
        signatures = signatures.subspan(count);
    }
}

MessageTable::MessageTable(const HashedMessage& message, std::size_t signatures)
    : points_{std::make_unique<const Points>(*static_cast<const blst_p2*>(message.point()), window_count(signatures))} {}

MessageTable::~MessageTable() = default;

void MessageTable::sign(std::span<const SecretView> secrets, std::span<Signature> signatures) const {
    HOLDFAST_ASSERT(secrets.size() == signatures.size());
    points_->sign(secrets, signatures);
    wipe_stack();
}

}  // namespace holdfast::ethereum
