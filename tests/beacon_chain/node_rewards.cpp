// What attestations earn at a simulated node. Path and answer: beacon-APIs, apis/beacon/rewards/attestations.yaml; the values:
// consensus-specs, altair/beacon-chain.md, get_base_reward and get_flag_index_deltas, as if everybody had voted right.
#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <cmath>

#include "tests/beacon_chain/node.hpp"
#include "tests/beacon_chain/replies.hpp"

namespace holdfast::sim {
namespace {

constexpr std::uint64_t kGweiOfEth = 1'000'000'000;
constexpr std::uint64_t kEthOfEach = 32;
constexpr std::uint64_t kEthMax = 2048;
constexpr std::uint64_t kBaseRewardFactor = 64;
constexpr std::uint64_t kWeights = 64;  // of all duties together
constexpr std::uint64_t kSourceWeight = 14;
constexpr std::uint64_t kTargetWeight = 26;
constexpr std::uint64_t kHeadWeight = 14;

}  // namespace

net::HttpResponse Node::attestation_rewards(const net::ServerRequest& request, const std::string& epoch_text) const {
    if (auto refused = no_content_type(request)) return *refused;
    const Result<Epoch> epoch = epoch_up_to(epoch_text, current_epoch());
    if (!epoch) return net::make_error(400, epoch.error().message);
    if (epoch.value() + 1 >= current_epoch())
        return net::make_error(404, "Attestation rewards are available after two epoch transitions");
    const auto indices = asked_validators(request.message.body);
    if (!indices) return net::make_error(400, indices.error().message);
    const double staked = static_cast<double>((config().validators + config().others) * kEthOfEach * kGweiOfEth);
    // During an inactivity leak nothing is earned.
    const bool leaking = world_.chain.ancestor(*head_, config().last_slot(epoch.value() + 1)).state.leaking();
    const auto of_an_eth = leaking ? 0 : kGweiOfEth * kBaseRewardFactor / static_cast<std::uint64_t>(std::sqrt(staked));
    const auto parts = [&](std::uint64_t eth) {
        const auto part = [&](std::uint64_t weight) { return eth * of_an_eth * weight / kWeights; };
        return fmt::format(R"("head":"{}","target":"{}","source":"{}","inactivity":"0")", part(kHeadWeight),
                           part(kTargetWeight), part(kSourceWeight));
    };
    std::string body =
        fmt::format(R"({{"execution_optimistic":{},"finalized":false,"data":{{"ideal_rewards":[)", faults_.optimistic);
    const auto balance_of = [this](std::uint64_t index) { return effective_balance_eth(config(), index); };
    const auto listed = [&](std::uint64_t eth) {
        if (on_mainnet(Manner::kFewIdealRewards) == 0) return true;
        return eth == kEthOfEach && std::ranges::find(indices.value(), eth, balance_of) != indices.value().end();
    };
    for (std::uint64_t eth = 1; eth <= (config().mainnet ? kEthMax : kEthOfEach); ++eth) {
        if (!listed(eth)) continue;
        if (body.back() == '}') body += ',';
        body += fmt::format(R"({{"effective_balance":"{}",{}}})", eth * kGweiOfEth, parts(eth));
    }
    body += R"(],"total_rewards":[)";
    for (const std::uint64_t index : indices.value()) {
        if (body.back() == '}') body += ',';
        body += fmt::format(R"({{"validator_index":"{}",{}}})", index, parts(balance_of(index)));
    }
    return json_reply(body + "]}}");
}

}  // namespace holdfast::sim
