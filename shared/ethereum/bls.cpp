#include "shared/ethereum/bls.hpp"

#include <blst.h>
#include <openssl/crypto.h>

#include <algorithm>
#include <cstring>
#include <string_view>

#include "shared/base/assert.hpp"

namespace holdfast::ethereum {
namespace {

constexpr std::string_view kTag = "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_";

static_assert(sizeof(blst_p2) <= 288 && sizeof(blst_p1_affine) <= 96);

void hash_to_curve(const Root& message, blst_p2& point) {
    blst_hash_to_g2(&point, message.data(), Root::size(), reinterpret_cast<const byte*>(kTag.data()), kTag.size(), nullptr, 0);
}

// A scalar that does not stay in memory.
class Scalar {
public:
    explicit Scalar(std::span<const std::uint8_t, 32> secret) { blst_scalar_from_bendian(&value_, secret.data()); }
    Scalar(const Scalar&) = delete;
    Scalar& operator=(const Scalar&) = delete;
    ~Scalar() { OPENSSL_cleanse(&value_, sizeof value_); }
    [[nodiscard]] const blst_scalar* get() const { return &value_; }

private:
    blst_scalar value_{};
};

bool decode_signature(const Signature& signature, blst_p2_affine& point) {
    return blst_p2_uncompress(&point, signature.data()) == BLST_SUCCESS && blst_p2_affine_in_g2(&point) &&
           !blst_p2_affine_is_inf(&point);
}

// e(key, message) == e(generator, signature)
bool pairing_holds(const blst_p1_affine& key, const blst_p2_affine& message, const blst_p2_affine& signature) {
    blst_fp12 left;
    blst_fp12 right;
    blst_miller_loop(&left, &message, &key);
    blst_miller_loop(&right, &signature, blst_p1_affine_generator());
    return blst_fp12_finalverify(&left, &right);
}

const blst_p1_affine& point_of(const DecodedPublicKey& key) { return *static_cast<const blst_p1_affine*>(key.point()); }

blst_p2_affine affine_point_of(const HashedMessage& message) {
    blst_p2_affine point;
    blst_p2_to_affine(&point, static_cast<const blst_p2*>(message.point()));
    return point;
}

// Signatures on their way to a verdict, with their keys. The sum of the signatures, each times a random number, verifies with
// the same sums of the keys, one for each message: if one is wrong, only with a chance of 1 in 2^63.
class Doubtful {
public:
    // Of what is added from now on.
    void begin(const HashedMessage& message) { messages_.push_back(affine_point_of(message)); }
    void add(std::size_t place, const blst_p1_affine& key, const blst_p2_affine& signature, std::uint64_t random) {
        places_.push_back(place);
        message_of_.push_back(messages_.size() - 1);
        keys_.push_back(key);
        signatures_.push_back(signature);
        std::memcpy(weights_.emplace_back().data(), &random, sizeof random);
        weights_.back()[0] |= 1U;  // not 0
    }
    [[nodiscard]] std::size_t size() const { return places_.size(); }

    // Whether all of them are right; verdicts go to their places. `surely_wrong`: one of them is known to be wrong.
    bool judge(std::size_t first, std::size_t count, bool surely_wrong, std::vector<bool>& verdicts) const {
        if (count == 0) return true;
        if (!surely_wrong && hold(first, count)) {
            for (std::size_t i = first; i < first + count; ++i) verdicts[places_[i]] = true;
            return true;
        }
        if (count == 1) return false;
        const std::size_t half = count / 2;
        const bool half_right = judge(first, half, false, verdicts);
        judge(first + half, count - half, half_right, verdicts);
        return false;
    }

private:
    static constexpr std::size_t kWeightBytes = sizeof(std::uint64_t);
    std::vector<blst_p2_affine> messages_;
    std::vector<std::size_t> places_;
    std::vector<std::size_t> message_of_;
    std::vector<blst_p1_affine> keys_;
    std::vector<blst_p2_affine> signatures_;
    std::vector<std::array<std::uint8_t, kWeightBytes>> weights_;

    [[nodiscard]] blst_p1_affine sum_of_keys(std::size_t first, std::size_t count, limb_t* scratch) const {
        blst_p1 sum;
        if (count == 1) {
            blst_p1_from_affine(&sum, &keys_[first]);
            blst_p1_mult(&sum, &sum, weights_[first].data(), 8 * kWeightBytes);
        } else {
            // A null after the first says that the others follow it in memory.
            const std::array<const blst_p1_affine*, 2> keys{&keys_[first], nullptr};
            const std::array<const byte*, 2> weights{weights_[first].data(), nullptr};
            blst_p1s_mult_pippenger(&sum, keys.data(), count, weights.data(), 8 * kWeightBytes, scratch);
        }
        blst_p1_affine point;
        blst_p1_to_affine(&point, &sum);
        return point;
    }

    [[nodiscard]] bool hold(std::size_t first, std::size_t count) const {
        if (count == 1) return pairing_holds(keys_[first], messages_[message_of_[first]], signatures_[first]);
        const std::size_t bytes =
            std::max(blst_p1s_mult_pippenger_scratch_sizeof(count), blst_p2s_mult_pippenger_scratch_sizeof(count));
        std::vector<limb_t> scratch(bytes / sizeof(limb_t) + 1);
        std::vector<blst_p1_affine> keys;
        std::vector<blst_p2_affine> messages;
        for (std::size_t i = first, end = first; i < first + count; i = end) {
            while (end < first + count && message_of_[end] == message_of_[i]) ++end;
            keys.push_back(sum_of_keys(i, end - i, scratch.data()));
            messages.push_back(messages_[message_of_[i]]);
        }
        const std::array<const blst_p2_affine*, 2> signatures{&signatures_[first], nullptr};
        const std::array<const byte*, 2> weights{weights_[first].data(), nullptr};
        blst_p2 sum;
        blst_p2s_mult_pippenger(&sum, signatures.data(), count, weights.data(), 8 * kWeightBytes, scratch.data());
        blst_p2_affine signature;
        blst_p2_to_affine(&signature, &sum);
        const std::array<const blst_p1_affine*, 2> all_keys{keys.data(), nullptr};
        const std::array<const blst_p2_affine*, 2> all_messages{messages.data(), nullptr};
        blst_fp12 left;
        blst_fp12 right;
        blst_miller_loop_n(&left, all_messages.data(), all_keys.data(), keys.size());
        blst_miller_loop(&right, &signature, blst_p1_affine_generator());
        return blst_fp12_finalverify(&left, &right);
    }
};

}  // namespace

HashedMessage::HashedMessage(const Root& signing_root) : signing_root_{signing_root}, point_{} {
    hash_to_curve(signing_root, *reinterpret_cast<blst_p2*>(point_.data()));
}

Result<void> check_secret_key(std::span<const std::uint8_t, 32> secret) {
    const Scalar scalar{secret};
    if (!blst_sk_check(scalar.get()))
        return failure(ErrorCode::kInvalidArgument, "not a BLS secret key: zero or not below the group order");
    return success();
}

PublicKey derive_public_key(std::span<const std::uint8_t, 32> secret) {
    const Scalar scalar{secret};
    blst_p1 point;
    blst_sk_to_pk_in_g1(&point, scalar.get());
    PublicKey key;
    blst_p1_compress(key.data(), &point);
    return key;
}

// With random weights w: sum(w * key) == sum(w * secret) * generator. The secrets enter only constant-time operations.
bool secrets_match_keys(std::span<const KeyPairView> pairs, Random& random) {
    constexpr std::size_t kBatchMin = 8;
    if (pairs.size() < kBatchMin) {
        return std::ranges::all_of(pairs, [](const KeyPairView& pair) { return derive_public_key(pair.secret) == pair.key; });
    }
    std::vector<blst_p1_affine> points(pairs.size());
    for (std::size_t i = 0; i < pairs.size(); ++i) {
        if (blst_p1_uncompress(&points[i], pairs[i].key.data()) != BLST_SUCCESS) return false;
    }
    using Weight = std::array<byte, sizeof(std::uint64_t)>;  // little-endian
    std::vector<Weight> weights(pairs.size());
    std::vector<limb_t> scratch(blst_p1s_mult_pippenger_scratch_sizeof(pairs.size()) / sizeof(limb_t) + 1);
    struct {
        blst_fr term;
        blst_fr sum;
        blst_scalar scalar;
    } secret{};
    for (std::size_t i = 0; i < pairs.size(); ++i) {
        const std::array<std::uint64_t, 4> limbs{random.next() | 1U, 0, 0, 0};
        for (std::size_t at = 0; at < sizeof(Weight); ++at) weights[i][at] = static_cast<byte>(limbs[0] >> (8 * at));
        blst_fr weight;
        blst_fr_from_uint64(&weight, limbs.data());
        blst_fr_from_scalar(&secret.term, Scalar{pairs[i].secret}.get());
        blst_fr_mul(&secret.term, &secret.term, &weight);
        blst_fr_add(&secret.sum, &secret.sum, &secret.term);
    }
    blst_scalar_from_fr(&secret.scalar, &secret.sum);
    blst_p1 from_secrets;
    blst_sk_to_pk_in_g1(&from_secrets, &secret.scalar);
    OPENSSL_cleanse(&secret, sizeof secret);

    // A null second pointer tells blst that the elements are contiguous.
    const std::array<const blst_p1_affine*, 2> all_points{points.data(), nullptr};
    const std::array<const byte*, 2> all_weights{weights.front().data(), nullptr};
    blst_p1 from_keys;
    blst_p1s_mult_pippenger(&from_keys, all_points.data(), pairs.size(), all_weights.data(), 8 * sizeof(Weight),
                            scratch.data());
    return blst_p1_is_equal(&from_keys, &from_secrets);
}

Signature bls_sign(std::span<const std::uint8_t, 32> secret, const HashedMessage& message) {
    const Scalar scalar{secret};
    blst_p2 point;
    blst_sign_pk_in_g1(&point, static_cast<const blst_p2*>(message.point()), scalar.get());
    Signature signature;
    blst_p2_compress(signature.data(), &point);
    return signature;
}

Result<DecodedPublicKey> DecodedPublicKey::decode(const PublicKey& key) {
    DecodedPublicKey decoded;
    auto& point = *reinterpret_cast<blst_p1_affine*>(decoded.point_.data());
    if (blst_p1_uncompress(&point, key.data()) != BLST_SUCCESS || !blst_p1_affine_in_g1(&point) ||
        blst_p1_affine_is_inf(&point)) {
        return failure(ErrorCode::kMalformed, "not a BLS public key: " + to_hex(key));
    }
    return decoded;
}

bool bls_verify(const DecodedPublicKey& key, const HashedMessage& message, const Signature& signature) {
    blst_p2_affine signature_point;
    return decode_signature(signature, signature_point) &&
           pairing_holds(point_of(key), affine_point_of(message), signature_point);
}

bool bls_verify(const PublicKey& key, const Root& signing_root, const Signature& signature) {
    const auto decoded = DecodedPublicKey::decode(key);
    return decoded && bls_verify(decoded.value(), HashedMessage{signing_root}, signature);
}

std::vector<bool> bls_verify_each(std::span<const DecodedPublicKey> keys, const HashedMessage& message,
                                  std::span<const Signature> signatures, Random& random) {
    const std::vector<const HashedMessage*> messages(keys.size(), &message);
    return bls_verify_each(keys, messages, signatures, random);
}

std::vector<bool> bls_verify_each(std::span<const DecodedPublicKey> keys, std::span<const HashedMessage* const> messages,
                                  std::span<const Signature> signatures, Random& random) {
    HOLDFAST_ASSERT(keys.size() == signatures.size() && keys.size() == messages.size());
    Doubtful all;
    const HashedMessage* last = nullptr;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (messages[i] != last) all.begin(*messages[i]);
        last = messages[i];
        blst_p2_affine point;
        if (decode_signature(signatures[i], point)) all.add(i, point_of(keys[i]), point, random.next());
    }
    std::vector<bool> verdicts(keys.size(), false);
    all.judge(0, all.size(), false, verdicts);
    return verdicts;
}

Result<Signature> bls_aggregate(std::span<const Signature> signatures) {
    if (signatures.empty()) return failure(ErrorCode::kMalformed, "no signatures to aggregate");
    blst_p2 sum{};
    for (const Signature& signature : signatures) {
        blst_p2_affine point;
        if (!decode_signature(signature, point))
            return failure(ErrorCode::kMalformed, "not a BLS signature: " + to_hex(signature));
        blst_p2_add_or_double_affine(&sum, &sum, &point);
    }
    Signature result;
    blst_p2_compress(result.data(), &sum);
    return result;
}

bool bls_fast_aggregate_verify(std::span<const DecodedPublicKey> keys, const Root& signing_root, const Signature& signature) {
    if (keys.empty()) return false;
    blst_p1 sum{};
    for (const DecodedPublicKey& key : keys) blst_p1_add_or_double_affine(&sum, &sum, &point_of(key));
    if (blst_p1_is_inf(&sum)) return false;
    blst_p1_affine key;
    blst_p1_to_affine(&key, &sum);
    blst_p2_affine signature_point;
    if (!decode_signature(signature, signature_point)) return false;
    return pairing_holds(key, affine_point_of(HashedMessage{signing_root}), signature_point);
}

}  // namespace holdfast::ethereum
