// Goal: the signatures of StakeWise's own sidecars are accepted. Method: their recorded requests and the cluster's keys.
#include "shared/base/json_tree.hpp"
#include "stakewise/relayer/body.hpp"
#include "stakewise/relayer/listing.hpp"
#include "stakewise/relayer/shares.hpp"
#include "tests/stakewise/common/samples.hpp"

namespace holdfast::relayer {
namespace {

using stakewise::bytes_of;
using stakewise::read_sample;

PublicKey share_key(const Json::Value& cluster, const PublicKey& key, std::uint64_t index) {
    for (const Json::Value& validator : cluster["validators"]) {
        if (bytes_of<PublicKey>(validator["public_key"]) != key) continue;
        for (const Json::Value& share : validator["shares"]) {
            if (share["share_index"].asUInt64() == index) return bytes_of<PublicKey>(share["public_key_share"]);
        }
    }
    ADD_FAILURE() << "no share " << index << " of " << to_hex(key);
    return {};
}

TEST(RecordedSidecars, EverySignatureIsAccepted) {
    const Json::Value sample = read_sample("http_generation_2.json");
    const Json::Value cluster = read_sample("cluster.json");
    if (sample.isNull()) GTEST_SKIP() << "samples not available (HOLDFAST_SHARED)";
    const stakewise::Network& network = *stakewise::find_network("hoodi").value();
    const auto vault = bytes_of<Address>(Json::Value{"0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"});
    const std::vector<stakewise::Deposit> deposits{{vault, stakewise::ValidatorType::kOrdinary, Gwei{32'000'000'000}},
                                                   {vault, stakewise::ValidatorType::kCompounding, Gwei{50'000'000'000}}};
    int seen = 0;
    for (const Json::Value& exchange : sample["exchanges"]) {
        if (exchange["call"].asString() != "POST /signatures") continue;
        Body body{json_line(exchange["request"])};
        const std::vector<SubmittedShare> shares = read_shares(body, false);
        EXPECT_EQ(body.good() ? 200 : body.refusal().status, exchange["status"].asInt());
        if (!body.good()) continue;
        const std::uint64_t index = exchange["request"]["share_index"].asUInt64();
        for (const SubmittedShare& share : shares) {
            const ShareVerdict verdict = verify_shares({share.key,
                                                        share_key(cluster, share.key, index),
                                                        share.exit,
                                                        {ValidatorIndex{100}, ValidatorIndex{101}},
                                                        share.deposit,
                                                        deposits},
                                                       network);
            EXPECT_EQ(verdict.problem, "");
            ++seen;
        }
    }
    EXPECT_GE(seen, 3);
}

}  // namespace
}  // namespace holdfast::relayer
