#include "stakewise/relayer/claims.hpp"

#include <algorithm>

#include "shared/ethereum/bls.hpp"

namespace holdfast::relayer {

namespace {

using ethereum::SignatureShare;

// Per key. At the limit, the set reported by the fewest nodes is evicted.
constexpr std::size_t kClaimsMax = 32;
constexpr std::size_t kTriesMax = 500;

bool same(const ShareSet& a, const ShareSet& b) {
    return std::ranges::equal(a, b, [](const auto& x, const auto& y) { return x.index == y.index && x.key == y.key; });
}

// Enumerates the subsets of `threshold` signatures with at most one signature per node.
class Search {
public:
    Search(const PublicKey& key, const Root& root, std::size_t threshold, const std::vector<SignatureShare>& all)
        : key_{key}, root_{root}, threshold_{threshold}, all_{all} {}

    bool run(std::size_t from = 0) {
        if (chosen_.size() == threshold_) return tries_++ < kTriesMax && is_valid();
        for (std::size_t i = from; i < all_.size() && tries_ < kTriesMax; ++i) {
            if (std::ranges::count(chosen_, all_[i].index, &SignatureShare::index) > 0) continue;
            chosen_.push_back(all_[i]);
            if (run(i + 1)) return true;
            chosen_.pop_back();
        }
        return false;
    }
    // After run() has succeeded: the subset that it found, and all other signatures consistent with it.
    [[nodiscard]] std::vector<SignatureShare> all_valid() const {
        std::vector<SignatureShare> valid = chosen_;
        for (const SignatureShare& one : all_) {
            if (std::ranges::count(valid, one.index, &SignatureShare::index) > 0) continue;
            std::vector<SignatureShare> others = chosen_;
            others.front() = one;
            const auto combined = ethereum::combine_signatures(others);
            if (combined && combined.value() == aggregate_) valid.push_back(one);
        }
        return valid;
    }

private:
    const PublicKey& key_;
    const Root& root_;
    std::size_t threshold_;
    const std::vector<SignatureShare>& all_;
    std::vector<SignatureShare> chosen_;
    Signature aggregate_;
    std::size_t tries_{0};

    bool is_valid() {
        const auto combined = ethereum::combine_signatures(chosen_);
        if (!combined || !ethereum::bls_verify(key_, root_, combined.value())) return false;
        aggregate_ = combined.value();
        return true;
    }
};

}  // namespace

bool Claims::has(const PublicKey& key, const ShareSet& set) const {
    const auto claims = claims_.find(key);
    return claims != claims_.end() &&
           std::ranges::any_of(claims->second, [&set](const Claim& claim) { return same(claim.set, set); });
}

void Claims::add(const PublicKey& key, const ShareSet& set, std::uint64_t node, std::vector<StoredShare> signatures) {
    std::vector<Claim>& claims = claims_[key];
    auto claim = std::ranges::find_if(claims, [&set](const Claim& one) { return same(one.set, set); });
    if (claim == claims.end()) {
        if (claims.size() == kClaimsMax)
            claims.erase(std::ranges::min_element(claims, {}, [](const Claim& one) { return one.nodes.size(); }));
        claims.push_back({set, {}});
        claim = std::prev(claims.end());
    }
    claim->nodes[node] = std::move(signatures);
}

std::optional<Claims::Agreed> Claims::settle(const PublicKey& key, std::size_t threshold) {
    const auto claims = claims_.find(key);
    if (claims == claims_.end()) return std::nullopt;
    const auto valid =
        std::ranges::find_if(claims->second, [threshold](const Claim& one) { return one.nodes.size() >= threshold; });
    if (valid == claims->second.end()) return std::nullopt;
    Agreed agreed{valid->set, {}, {}};
    for (const Claim& claim : claims->second) {
        for (const auto& [node, signatures] : claim.nodes) {
            if (&claim == &*valid) {
                agreed.signatures.insert(agreed.signatures.end(), signatures.begin(), signatures.end());
            } else if (!valid->nodes.contains(node)) {
                agreed.others.push_back(node);
            }
        }
    }
    claims_.erase(claims);
    return agreed;
}

std::vector<SignatureShare> find_valid(const PublicKey& key, const Root& signing_root, std::size_t threshold,
                                       const std::vector<SignatureShare>& all) {
    Search search{key, signing_root, threshold, all};
    return search.run() ? search.all_valid() : std::vector<SignatureShare>{};
}

}  // namespace holdfast::relayer
