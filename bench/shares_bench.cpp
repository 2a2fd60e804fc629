// One slot's attestations of 10,000 distributed validators at one of four nodes. Compares combining and verifying three partial
// signatures with verifying each one received from the three peers.
#include <benchmark/benchmark.h>

#include <vector>

#include "distributed/partial_signatures/aggregator.hpp"
#include "shared/ethereum/interop_keys.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kVotes = 313;
constexpr std::size_t kNodes = 4;
constexpr std::size_t kThreshold = 3;

struct SlotOfShares {
    Root message{{7}};
    ClusterLock lock;
    std::vector<Gathered> gathered;
    std::vector<ethereum::DecodedPublicKey> keys;  // the peers' public shares, parallel to `signatures`
    std::vector<Signature> signatures;

    SlotOfShares() {
        SeededRandom random{1};
        lock.definition.threshold = kThreshold;
        const ethereum::HashedMessage hashed{message};
        for (std::size_t validator = 0; validator < kVotes; ++validator) {
            const auto secret = ethereum::interop_secret(validator);
            DistributedValidator& made = lock.validators.emplace_back();
            made.key = ethereum::derive_public_key(secret);
            Gathered& shares = gathered.emplace_back();
            shares.message = message;
            shares.validator = validator;
            for (const ethereum::KeyShare& share : ethereum::split_key(secret, kThreshold, kNodes, random)) {
                const Signature signature = ethereum::bls_sign(share.key.view(), hashed);
                made.public_shares.push_back(ethereum::derive_public_key(share.key.view()));
                if (shares.shares.size() < kThreshold) shares.shares.push_back({share.index, signature});
                if (share.index == 1) continue;
                keys.push_back(ethereum::DecodedPublicKey::decode(made.public_shares.back()).value());
                signatures.push_back(signature);
            }
        }
    }
};

const SlotOfShares& slot() {
    static const SlotOfShares kMade;
    return kMade;
}

void combine_a_slot(benchmark::State& state) {
    SeededRandom random{2};
    const ThresholdAggregator aggregator = ThresholdAggregator::create(slot().lock).value();
    for (auto _ : state) {
        const Aggregated done = aggregator.combine(slot().gathered, random);
        if (done.group_signatures.size() != kVotes) state.SkipWithError("not all signatures were aggregated");
    }
}
BENCHMARK(combine_a_slot)->Unit(benchmark::kMillisecond);

void verify_each_share(benchmark::State& state) {
    for (auto _ : state) {
        const ethereum::HashedMessage message{slot().message};
        std::size_t right = 0;
        for (std::size_t i = 0; i < slot().keys.size(); ++i)
            right += ethereum::bls_verify(slot().keys[i], message, slot().signatures[i]) ? 1U : 0U;
        if (right != slot().keys.size()) state.SkipWithError("a valid partial signature was rejected");
    }
}
BENCHMARK(verify_each_share)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace holdfast::distributed

BENCHMARK_MAIN();
