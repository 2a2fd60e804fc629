// A fast and INSECURE mock of the blst library, for simulations. A point of either group is its discrete logarithm modulo
// r, hash-to-curve is SHA-256, and a pairing is a product. The groups keep their linear structure, so signing, batch
// verification, interpolation and key generation succeed and fail as they do on the curve. Secret keys and SHA-256 are real.
// Public keys and signatures have the real sizes and flag bits, but neither library accepts those of the other.
#define OPENSSL_SUPPRESS_DEPRECATED  // the EVP interface costs more than a short hash

#include <blst.h>
#include <openssl/sha.h>

#include <algorithm>
#include <bit>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iterator>
#include <memory>
#include <span>

#include "tests/world/bls/field.hpp"

namespace holdfast::world::bls {
namespace {

static_assert(std::endian::native == std::endian::little, "blst_scalar is read as a Number");

using Bytes = std::span<const byte>;

// The logarithm of G1's generator. It is not 1, so that a public key does not contain the bytes of its secret key.
constexpr Number kGenerator{0x243f6a8885a308d3, 0x13198a2e03707344, 0x2409382229bf31d0, 0x082efa98ec4e6c89};
constexpr Number kZero{};
constexpr byte kCompressedFlag = 0x80;
constexpr byte kInfinityFlag = 0x40;
constexpr byte kSignFlag = 0x20;

// Each of blst's types holds a number in its first 32 bytes.
template <class Object>
Number load(const Object* object) {
    static_assert(sizeof(Object) >= sizeof(Number));
    Number number;
    std::memcpy(number.data(), object, sizeof number);
    return number;
}

template <class Object>
void store(Object* object, const Number& number) {
    *object = {};
    std::memcpy(object, number.data(), sizeof number);
}

Number from_big_endian(const byte* bytes) {
    Number number;
    std::reverse_copy(bytes, bytes + sizeof number, reinterpret_cast<byte*>(number.data()));
    return number;
}

void to_big_endian(byte* bytes, const Number& number) {
    const auto* first = reinterpret_cast<const byte*>(number.data());
    std::reverse_copy(first, first + sizeof number, bytes);
}

// Reduces an integer of any length, most significant byte first.
template <class Iterator>
Number reduce_bytes(Iterator first, const Iterator& last) {
    Number number{};
    for (; first != last; ++first) number = add(multiply(number, {256}), {*first});
    return number;
}

// The lowest `bits` bits of a little-endian integer, reduced.
Number factor(const byte* bytes, std::size_t bits) {
    if (bits > 8 * sizeof(Number)) std::abort();
    Number number{};
    std::memcpy(number.data(), bytes, (bits + 7) / 8);
    if (bits % 64 != 0) number[bits / 64] &= (std::uint64_t{1} << (bits % 64)) - 1;
    return reduce(number);
}

Number hash_to_point(Bytes tag, Bytes augmentation, Bytes message) {
    SHA256_CTX context;
    SHA256_Init(&context);
    for (const Bytes part : {tag, augmentation, message}) SHA256_Update(&context, part.data(), part.size());
    Number digest;
    SHA256_Final(reinterpret_cast<byte*>(digest.data()), &context);
    return reduce(digest);
}

// An encoding is the flags, a checksum, and the smaller of the logarithm and its negative. The checksum takes the place of the
// curve equation and the subgroup check: random or altered bytes are no point.
void compress(std::span<byte> out, const Number& point) {
    std::ranges::fill(out, byte{0});
    if (point == kZero) {
        out[0] = kCompressedFlag | kInfinityFlag;
        return;
    }
    const Number negative = negate(point);
    const bool sign = less(negative, point);
    const Number& magnitude = sign ? negative : point;
    std::uint64_t checksum = out.size();
    for (std::size_t at = 0; at < out.size() - sizeof(Number); at += sizeof checksum) {
        for (const std::uint64_t word : magnitude) checksum = std::rotl((checksum ^ word) * 0x9e3779b97f4a7c15, 29);
        std::memcpy(&out[at], &checksum, sizeof checksum);
    }
    out[0] = static_cast<byte>((out[0] & 0x0fU) | kCompressedFlag | (sign ? kSignFlag : 0U));
    to_big_endian(out.last<sizeof(Number)>().data(), magnitude);
}

template <std::size_t kSize, class Affine>
BLST_ERROR uncompress(Affine* out, const byte* in) {
    const Number magnitude = reduce(from_big_endian(in + kSize - sizeof(Number)));
    const Number point = (in[0] & kSignFlag) != 0 ? negate(magnitude) : magnitude;
    std::array<byte, kSize> canonical{};
    compress(canonical, point);
    if (!std::equal(canonical.begin(), canonical.end(), in))
        return (in[0] & (kCompressedFlag | kInfinityFlag)) == kCompressedFlag ? BLST_POINT_NOT_ON_CURVE : BLST_BAD_ENCODING;
    store(out, point);
    return BLST_SUCCESS;
}

// Reads one of blst's arrays of pointers. A null pointer means that the remaining elements follow the previous one in memory.
template <class Element>
class Elements {
public:
    explicit Elements(const Element* const* pointers, std::size_t stride = 1) : pointers_{pointers}, stride_{stride} {}
    const Element* next() {
        current_ = *pointers_ != nullptr ? *pointers_++ : current_ + stride_;
        return current_;
    }

private:
    const Element* const* pointers_;
    std::size_t stride_;
    const Element* current_{nullptr};
};

template <class Affine>
Number weighted_sum(const Affine* const* points, std::size_t count, const byte* const* scalars, std::size_t bits) {
    Elements each_point{points};
    Elements each_scalar{scalars, (bits + 7) / 8};
    Number sum{};
    for (std::size_t i = 0; i < count; ++i) sum = add(sum, multiply(load(each_point.next()), factor(each_scalar.next(), bits)));
    return sum;
}

template <class Point>
const Point* generator() {
    static const Point kPoint = [] {
        Point point{};
        store(&point, kGenerator);
        return point;
    }();
    return &kPoint;
}

// The state behind blst_pairing.
struct Pairing {
    Bytes tag;
    Number keys_and_messages{};
    Number signatures{};
    bool empty{true};
};

[[noreturn]] void needs_coordinates() {
    std::fputs("The blst mock has no curve coordinates, so it cannot sign with a MessageTable.\n", stderr);
    std::abort();
}

}  // namespace

// C linkage makes these the functions that blst.h declares, whose parameter names do not follow our style.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
#pragma GCC diagnostic ignored "-Wmissing-declarations"
extern "C" {

void blst_sha256(byte out[32], const byte* message, size_t size) {
    SHA256_CTX context;
    SHA256_Init(&context);
    SHA256_Update(&context, message, size);
    SHA256_Final(out, &context);
}

// Scalars

void blst_scalar_from_bendian(blst_scalar* out, const byte in[32]) { store(out, from_big_endian(in)); }
void blst_bendian_from_scalar(byte out[32], const blst_scalar* in) { to_big_endian(out, load(in)); }
bool blst_sk_check(const blst_scalar* in) { return load(in) != kZero && less(load(in), kOrder); }
bool blst_scalar_from_be_bytes(blst_scalar* out, const byte* in, size_t size) {
    store(out, reduce_bytes(in, in + size));
    return load(out) != kZero;
}
bool blst_scalar_from_le_bytes(blst_scalar* out, const byte* in, size_t size) {
    store(out, reduce_bytes(std::reverse_iterator{in + size}, std::reverse_iterator{in}));
    return load(out) != kZero;
}
void blst_scalar_from_fr(blst_scalar* out, const blst_fr* in) { store(out, load(in)); }
void blst_fr_from_scalar(blst_fr* out, const blst_scalar* in) { store(out, reduce(load(in))); }
void blst_fr_from_uint64(blst_fr* out, const uint64_t in[4]) { store(out, reduce({in[0], in[1], in[2], in[3]})); }
void blst_fr_add(blst_fr* out, const blst_fr* a, const blst_fr* b) { store(out, add(load(a), load(b))); }
void blst_fr_sub(blst_fr* out, const blst_fr* a, const blst_fr* b) { store(out, subtract(load(a), load(b))); }
void blst_fr_mul(blst_fr* out, const blst_fr* a, const blst_fr* b) { store(out, multiply(load(a), load(b))); }
void blst_fr_inverse(blst_fr* out, const blst_fr* in) { store(out, inverse(load(in))); }

// G1: public keys

const blst_p1* blst_p1_generator() { return generator<blst_p1>(); }
const blst_p1_affine* blst_p1_affine_generator() { return generator<blst_p1_affine>(); }
void blst_sk_to_pk_in_g1(blst_p1* out, const blst_scalar* secret) { store(out, multiply(kGenerator, reduce(load(secret)))); }
void blst_p1_compress(byte out[48], const blst_p1* in) { compress({out, 48}, load(in)); }
BLST_ERROR blst_p1_uncompress(blst_p1_affine* out, const byte in[48]) { return uncompress<48>(out, in); }
void blst_p1_from_affine(blst_p1* out, const blst_p1_affine* in) { store(out, load(in)); }
void blst_p1_to_affine(blst_p1_affine* out, const blst_p1* in) { store(out, load(in)); }
bool blst_p1_affine_in_g1(const blst_p1_affine* point) { return less(load(point), kOrder); }
bool blst_p1_affine_is_inf(const blst_p1_affine* point) { return load(point) == kZero; }
bool blst_p1_is_inf(const blst_p1* point) { return load(point) == kZero; }
bool blst_p1_is_equal(const blst_p1* a, const blst_p1* b) { return load(a) == load(b); }
void blst_p1_cneg(blst_p1* point, bool flag) { store(point, flag ? negate(load(point)) : load(point)); }
void blst_p1_add_or_double(blst_p1* out, const blst_p1* a, const blst_p1* b) { store(out, add(load(a), load(b))); }
void blst_p1_add_or_double_affine(blst_p1* out, const blst_p1* a, const blst_p1_affine* b) {
    store(out, add(load(a), load(b)));
}
void blst_p1_mult(blst_p1* out, const blst_p1* point, const byte* scalar, size_t bits) {
    store(out, multiply(load(point), factor(scalar, bits)));
}
size_t blst_p1s_mult_pippenger_scratch_sizeof(size_t /*count*/) { return 0; }
void blst_p1s_mult_pippenger(blst_p1* out, const blst_p1_affine* const points[], size_t count, const byte* const scalars[],
                             size_t bits, limb_t* /*scratch*/) {
    store(out, weighted_sum(points, count, scalars, bits));
}

// G2: messages and signatures

void blst_hash_to_g2(blst_p2* out, const byte* message, size_t size, const byte* tag, size_t tag_size, const byte* augmentation,
                     size_t augmentation_size) {
    store(out, hash_to_point({tag, tag_size}, {augmentation, augmentation_size}, {message, size}));
}
void blst_sign_pk_in_g1(blst_p2* out, const blst_p2* message, const blst_scalar* secret) {
    store(out, multiply(load(message), reduce(load(secret))));
}
void blst_p2_compress(byte out[96], const blst_p2* in) { compress({out, 96}, load(in)); }
void blst_p2_affine_compress(byte out[96], const blst_p2_affine* in) { compress({out, 96}, load(in)); }
BLST_ERROR blst_p2_uncompress(blst_p2_affine* out, const byte in[96]) { return uncompress<96>(out, in); }
void blst_p2_from_affine(blst_p2* out, const blst_p2_affine* in) { store(out, load(in)); }
void blst_p2_to_affine(blst_p2_affine* out, const blst_p2* in) { store(out, load(in)); }
bool blst_p2_affine_in_g2(const blst_p2_affine* point) { return less(load(point), kOrder); }
bool blst_p2_affine_is_inf(const blst_p2_affine* point) { return load(point) == kZero; }
bool blst_p2_is_inf(const blst_p2* point) { return load(point) == kZero; }
void blst_p2_cneg(blst_p2* point, bool flag) { store(point, flag ? negate(load(point)) : load(point)); }
void blst_p2_add_or_double(blst_p2* out, const blst_p2* a, const blst_p2* b) { store(out, add(load(a), load(b))); }
void blst_p2_add_or_double_affine(blst_p2* out, const blst_p2* a, const blst_p2_affine* b) {
    store(out, add(load(a), load(b)));
}
void blst_p2_mult(blst_p2* out, const blst_p2* point, const byte* scalar, size_t bits) {
    store(out, multiply(load(point), factor(scalar, bits)));
}
size_t blst_p2s_mult_pippenger_scratch_sizeof(size_t /*count*/) { return 0; }
void blst_p2s_mult_pippenger(blst_p2* out, const blst_p2_affine* const points[], size_t count, const byte* const scalars[],
                             size_t bits, limb_t* /*scratch*/) {
    store(out, weighted_sum(points, count, scalars, bits));
}

// Pairings. The target group is written additively.

void blst_miller_loop(blst_fp12* out, const blst_p2_affine* q, const blst_p1_affine* p) {
    store(out, multiply(load(q), load(p)));
}
void blst_miller_loop_n(blst_fp12* out, const blst_p2_affine* const qs[], const blst_p1_affine* const ps[], size_t count) {
    Elements each_q{qs};
    Elements each_p{ps};
    Number sum{};
    for (std::size_t i = 0; i < count; ++i) sum = add(sum, multiply(load(each_q.next()), load(each_p.next())));
    store(out, sum);
}
bool blst_fp12_finalverify(const blst_fp12* a, const blst_fp12* b) { return load(a) == load(b); }

BLST_ERROR blst_core_verify_pk_in_g1(const blst_p1_affine* key, const blst_p2_affine* signature, bool /*hash_or_encode*/,
                                     const byte* message, size_t size, const byte* tag, size_t tag_size,
                                     const byte* augmentation, size_t augmentation_size) {
    if (load(key) == kZero) return BLST_PK_IS_INFINITY;
    const Number point = hash_to_point({tag, tag_size}, {augmentation, augmentation_size}, {message, size});
    return multiply(load(key), point) == multiply(kGenerator, load(signature)) ? BLST_SUCCESS : BLST_VERIFY_FAIL;
}

size_t blst_pairing_sizeof() { return sizeof(Pairing); }
void blst_pairing_init(blst_pairing* context, bool /*hash_or_encode*/, const byte* tag, size_t tag_size) {
    std::construct_at(reinterpret_cast<Pairing*>(context))->tag = {tag, tag_size};
}
BLST_ERROR blst_pairing_mul_n_aggregate_pk_in_g1(blst_pairing* context, const blst_p1_affine* key,
                                                 const blst_p2_affine* signature, const byte* scalar, size_t bits,
                                                 const byte* message, size_t size, const byte* augmentation,
                                                 size_t augmentation_size) {
    if (load(key) == kZero) return BLST_PK_IS_INFINITY;
    Pairing& pairing = *reinterpret_cast<Pairing*>(context);
    const Number weight = factor(scalar, bits);
    const Number point = hash_to_point(pairing.tag, {augmentation, augmentation_size}, {message, size});
    pairing.keys_and_messages = add(pairing.keys_and_messages, multiply(multiply(load(key), weight), point));
    pairing.signatures = add(pairing.signatures, multiply(load(signature), weight));
    pairing.empty = false;
    return BLST_SUCCESS;
}
void blst_pairing_commit(blst_pairing* /*context*/) {}
bool blst_pairing_finalverify(const blst_pairing* context, const blst_fp12* signature) {
    const Pairing& pairing = *reinterpret_cast<const Pairing*>(context);
    const Number expected = signature != nullptr ? load(signature) : multiply(kGenerator, pairing.signatures);
    return !pairing.empty && pairing.keys_and_messages == expected;
}

// Only MessageTable calls these.

void blst_p2_double(blst_p2*, const blst_p2*) { needs_coordinates(); }
void blst_p2s_to_affine(blst_p2_affine[], const blst_p2* const[], size_t) { needs_coordinates(); }
void blst_fp_from_uint64(blst_fp*, const uint64_t[6]) { needs_coordinates(); }
void blst_fp_cneg(blst_fp*, const blst_fp*, bool) { needs_coordinates(); }
void blst_fp2_cneg(blst_fp2*, const blst_fp2*, bool) { needs_coordinates(); }
void blst_fp2_sub(blst_fp2*, const blst_fp2*, const blst_fp2*) { needs_coordinates(); }
void blst_fp2_mul(blst_fp2*, const blst_fp2*, const blst_fp2*) { needs_coordinates(); }
void blst_fp2_sqr(blst_fp2*, const blst_fp2*) { needs_coordinates(); }
void blst_fp2_inverse(blst_fp2*, const blst_fp2*) { needs_coordinates(); }

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

}  // namespace holdfast::world::bls
