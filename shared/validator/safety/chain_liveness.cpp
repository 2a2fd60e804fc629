#include "shared/validator/safety/chain_liveness.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace holdfast::validator {

namespace {

// The fields that locate an attestation's bit in a block.
auto position_of(const beacon::AttesterDuty& duty) {
    return std::tuple{duty.validator_index,  duty.slot,
                      duty.committee_index,  duty.validator_committee_index,
                      duty.committee_length, duty.committees_at_slot};
}

}  // namespace

Task<bool> ChainLiveness::watch(Epoch epoch, Validators validators) {
    std::vector<ValidatorIndex> indices;
    indices.reserve(validators.size());
    for (const auto& [key, index] : validators) indices.push_back(index);
    std::vector<beacon::AttesterDuty> duties = co_await agreed_duties(epoch, std::move(indices));
    if (duties.empty()) co_return false;
    Watched watched{std::move(validators), {}};
    for (const beacon::AttesterDuty& duty : duties) watched.agreed.insert(duty.validator_index);
    watched_.insert_or_assign(epoch, std::move(watched));
    blocks_.watch(epoch, std::move(duties));
    co_return true;
}

Task<std::vector<beacon::AttesterDuty>> ChainLiveness::agreed_duties(Epoch epoch, std::vector<ValidatorIndex> indices) {
    const SteadyTime until = clock_.steady() + timeout_;
    const beacon::AskingPtr<beacon::AttesterDuties> asking =
        nodes_.each(&beacon::BeaconNode::attester_duties, until, epoch, std::move(indices));
    std::map<decltype(position_of({})), std::size_t> reported;
    std::vector<beacon::AttesterDuty> agreed;
    for (;;) {
        const std::optional<beacon::NodeAnswer<beacon::AttesterDuties>> response = co_await asking->next(until);
        if (!response) break;
        // A node that is syncing may lack the blocks that would show an attestation.
        if (!response->result || nodes_.states()[response->node].syncing) continue;
        for (const beacon::AttesterDuty& duty : response->result.value().duties) {
            const bool ours = nodes_.spec().epoch_of(duty.slot) == epoch;
            if (ours && ++reported[position_of(duty)] == nodes_.threshold()) agreed.push_back(duty);
        }
    }
    co_return agreed;
}

std::optional<ChainLiveness::Seen> ChainLiveness::seen(Epoch epoch) {
    const auto watched = watched_.find(epoch);
    if (watched == watched_.end()) return std::nullopt;
    const std::optional<InclusionBook::Presence> presence = blocks_.presence(epoch);
    if (!presence) return std::nullopt;
    Seen seen;
    for (const auto& [key, index] : watched->second.validators) {
        if (presence->live.contains(index)) seen.live.insert(key);
        if (!presence->unsure.contains(index) && watched->second.agreed.contains(index)) seen.searched.insert(key);
    }
    return seen;
}

void ChainLiveness::forget_before(Epoch epoch) {
    while (!watched_.empty() && watched_.begin()->first < epoch) {
        blocks_.end_watch(watched_.begin()->first);
        watched_.erase(watched_.begin());
    }
}

}  // namespace holdfast::validator
