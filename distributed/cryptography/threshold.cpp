#include "distributed/cryptography/threshold.hpp"

#include <blst.h>

#include <algorithm>
#include <bit>
#include <numeric>
#include <optional>
#include <set>
#include <string>

#include "distributed/cryptography/field_scalar.hpp"
#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::ethereum {
namespace {

// Lagrange coefficients with a common divisor. The interpolated value is the sum of each known value times its factor, divided
// by `divisor`.
struct Weights {
    std::vector<FieldScalar> factors;
    std::uint64_t divisor{1};
};

// The least common denominator of the Lagrange coefficients; nullopt if computing it overflows 64 bits.
std::optional<std::uint64_t> common_divisor(const std::vector<std::uint64_t>& indices, std::uint64_t at) {
    std::uint64_t common = 1;
    for (const std::uint64_t own_index : indices) {
        std::uint64_t numerator = 1;
        std::uint64_t denominator = 1;
        for (const std::uint64_t other : indices) {
            if (other == own_index) continue;
            if (__builtin_mul_overflow(numerator, std::max(other, at) - std::min(other, at), &numerator)) return std::nullopt;
            if (__builtin_mul_overflow(denominator, std::max(other, own_index) - std::min(other, own_index), &denominator))
                return std::nullopt;
        }
        const std::uint64_t rest = denominator / std::gcd(numerator, denominator);
        if (__builtin_mul_overflow(common / std::gcd(common, rest), rest, &common)) return std::nullopt;
    }
    return common;
}

// With the divisor factored out, a small cluster's factors are small integers, and multiplying a point by 8 costs a tenth of
// multiplying it by a full-size scalar. The indices must be distinct and differ from `at`.
Weights lagrange_weights(const std::vector<std::uint64_t>& indices, std::uint64_t at) {
    Weights weights;
    weights.divisor = common_divisor(indices, at).value_or(1);
    for (const std::uint64_t own_index : indices) {
        FieldScalar numerator{weights.divisor};
        FieldScalar denominator{1};
        for (const std::uint64_t other : indices) {
            if (other == own_index) continue;
            numerator = numerator * (FieldScalar{at} - FieldScalar{other});
            denominator = denominator * (FieldScalar{own_index} - FieldScalar{other});
        }
        weights.factors.push_back(numerator * denominator.inverse());
    }
    return weights;
}

// Common names for the blst operations of the two groups.
struct SignatureGroup {
    using Bytes = Signature;
    using Point = blst_p2;
    using Affine = blst_p2_affine;
    static constexpr auto kUncompress = blst_p2_uncompress;
    // The subgroup check is skipped. A partial signature outside the subgroup gives a combined signature outside it, which
    // fails verification like any other invalid one. This saves three of four checks.
    static constexpr auto kInGroup = [](const blst_p2_affine* /*point*/) { return true; };
    static constexpr auto kAffineIsInfinity = blst_p2_affine_is_inf;
    static constexpr auto kFromAffine = blst_p2_from_affine;
    static constexpr auto kIsInfinity = blst_p2_is_inf;
    static constexpr auto kMultiply = blst_p2_mult;
    static constexpr auto kNegate = blst_p2_cneg;
    static constexpr auto kAdd = blst_p2_add_or_double;
    static constexpr auto kCompress = blst_p2_compress;
    static constexpr const char* kName = "signature";
};
struct KeyGroup {
    using Bytes = PublicKey;
    using Point = blst_p1;
    using Affine = blst_p1_affine;
    static constexpr auto kUncompress = blst_p1_uncompress;
    static constexpr auto kInGroup = blst_p1_affine_in_g1;
    static constexpr auto kAffineIsInfinity = blst_p1_affine_is_inf;
    static constexpr auto kFromAffine = blst_p1_from_affine;
    static constexpr auto kIsInfinity = blst_p1_is_inf;
    static constexpr auto kMultiply = blst_p1_mult;
    static constexpr auto kNegate = blst_p1_cneg;
    static constexpr auto kAdd = blst_p1_add_or_double;
    static constexpr auto kCompress = blst_p1_compress;
    static constexpr const char* kName = "public key";
};

template <class Group>
Result<typename Group::Point> decode_point(const typename Group::Bytes& bytes) {
    typename Group::Affine affine;
    if (Group::kUncompress(&affine, bytes.data()) != BLST_SUCCESS || !Group::kInGroup(&affine) ||
        Group::kAffineIsInfinity(&affine)) {
        return failure(ErrorCode::kMalformed, std::string{"not a BLS "} + Group::kName + ": " + to_hex(bytes));
    }
    typename Group::Point point;
    Group::kFromAffine(&point, &affine);
    return point;
}

std::size_t width(const blst_scalar& number) {
    std::size_t bytes = sizeof number.b;
    while (bytes > 0 && number.b[bytes - 1] == 0) --bytes;
    return bytes == 0 ? 0 : 8 * (bytes - 1) + static_cast<std::size_t>(std::bit_width(number.b[bytes - 1]));
}

// Treats a factor just below the group order as a small negative number. Not constant-time; all inputs are public.
template <class Group>
typename Group::Point times(const typename Group::Point& point, const FieldScalar& factor) {
    const blst_scalar positive = factor.scalar();
    const blst_scalar negative = (FieldScalar{} - factor).scalar();
    const bool negate = width(negative) < width(positive);
    const blst_scalar& size = negate ? negative : positive;
    typename Group::Point result;
    Group::kMultiply(&result, &point, size.b, width(size));
    Group::kNegate(&result, negate);
    return result;
}

template <class Group>
typename Group::Point weighted_sum(const std::vector<typename Group::Point>& points, const Weights& weights) {
    typename Group::Point sum{};
    for (std::size_t i = 0; i < weights.factors.size(); ++i) {
        const typename Group::Point part = times<Group>(points[i], weights.factors[i]);
        Group::kAdd(&sum, &sum, &part);
    }
    return sum;
}

template <class Share>
Result<std::vector<std::uint64_t>> indices_of(std::span<const Share> shares) {
    if (shares.empty()) return failure(ErrorCode::kInvalidArgument, "no shares to combine");
    std::vector<std::uint64_t> indices;
    std::set<std::uint64_t> seen{0};
    for (const Share& share : shares) {
        if (!seen.insert(share.index).second) {
            return failure(ErrorCode::kInvalidArgument, share.index == 0
                                                            ? "share index 0 is reserved for the group key"
                                                            : "duplicate share index " + std::to_string(share.index));
        }
        indices.push_back(share.index);
    }
    return indices;
}

template <class Group, class Share>
Result<typename Group::Bytes> combine(std::span<const Share> shares, typename Group::Bytes Share::*value) {
    HOLDFAST_TRY(const auto indices, indices_of(shares));
    std::vector<typename Group::Point> points;
    for (const Share& share : shares) {
        HOLDFAST_TRY(const auto point, decode_point<Group>(share.*value));
        points.push_back(point);
    }
    const Weights weights = lagrange_weights(indices, 0);
    typename Group::Point sum = weighted_sum<Group>(points, weights);
    if (weights.divisor != 1) sum = times<Group>(sum, FieldScalar{weights.divisor}.inverse());
    if (Group::kIsInfinity(&sum))
        return failure(ErrorCode::kMalformed, std::string{"the shares do not combine to a valid "} + Group::kName);
    typename Group::Bytes bytes;
    Group::kCompress(bytes.data(), &sum);
    return bytes;
}

}  // namespace

SecretKey make_key(Random& random) { return random_scalar(random).secret(); }

std::vector<KeyShare> split_key(std::span<const std::uint8_t, SecretKey::kSize> secret, std::size_t threshold,
                                std::size_t shares, Random& random) {
    HOLDFAST_ASSERT(1 <= threshold && threshold <= shares);
    HOLDFAST_ASSERT(check_secret_key(secret).has_value());
    while (true) {
        std::vector<FieldScalar> coefficients{FieldScalar{secret}};
        while (coefficients.size() < threshold) coefficients.push_back(random_scalar(random));
        std::vector<KeyShare> result;
        for (std::uint64_t index = 1; index <= shares; ++index) {
            FieldScalar value;
            for (std::size_t i = coefficients.size(); i-- > 0;) value = value * FieldScalar{index} + coefficients[i];
            result.push_back({index, value.secret()});
        }
        const auto usable = [](const KeyShare& share) { return check_secret_key(share.key.view()).has_value(); };
        if (std::all_of(result.begin(), result.end(), usable)) return result;  // a share is 0 with a probability of 2^-250
    }
}

Result<Signature> combine_signatures(std::span<const SignatureShare> shares) {
    return combine<SignatureGroup>(shares, &SignatureShare::signature);
}

Result<PublicKey> combine_public_keys(std::span<const PublicKeyShare> shares) {
    return combine<KeyGroup>(shares, &PublicKeyShare::key);
}

Result<SecretKey> combine_keys(std::span<const KeyShare> shares) {
    HOLDFAST_TRY(const auto indices, indices_of(shares));
    const Weights weights = lagrange_weights(indices, 0);
    FieldScalar sum;
    for (std::size_t i = 0; i < shares.size(); ++i) {
        HOLDFAST_TRY(check_secret_key(shares[i].key.view()));
        sum = sum + weights.factors[i] * FieldScalar{shares[i].key.view()};
    }
    SecretKey group_key = (sum * FieldScalar{weights.divisor}.inverse()).secret();
    HOLDFAST_TRY(check_secret_key(group_key.view()));
    return group_key;
}

bool on_one_polynomial(std::span<const PublicKeyShare> shares, std::size_t threshold, const PublicKey& group_key) {
    const auto indices = indices_of(shares);
    const auto group_point = decode_point<KeyGroup>(group_key);
    if (!indices || !group_point || threshold == 0 || threshold > shares.size()) return false;
    std::vector<blst_p1> points;
    for (const PublicKeyShare& share : shares) {
        const auto point = decode_point<KeyGroup>(share.key);
        if (!point) return false;
        points.push_back(point.value());
    }
    // The first `threshold` shares determine the polynomial. The group key and the other shares must lie on it.
    const auto end = indices.value().begin() + static_cast<std::ptrdiff_t>(threshold);
    const std::vector<std::uint64_t> first{indices.value().begin(), end};
    const auto holds = [&](std::uint64_t at, const blst_p1& expected) {
        const Weights weights = lagrange_weights(first, at);
        const blst_p1 found = weighted_sum<KeyGroup>(points, weights);
        const blst_p1 scaled = times<KeyGroup>(expected, FieldScalar{weights.divisor});
        return blst_p1_is_equal(&found, &scaled);
    };
    if (!holds(0, group_point.value())) return false;
    for (std::size_t i = threshold; i < shares.size(); ++i) {
        if (!holds(indices.value()[i], points[i])) return false;
    }
    return true;
}

}  // namespace holdfast::ethereum
