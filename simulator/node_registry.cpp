// The validator registry and its queues at a simulated node. Responses: beacon-APIs, apis/beacon/states/validator.yaml and
// pending_*.yaml.
#include <spdlog/fmt/fmt.h>

#include <algorithm>

#include "simulator/node.hpp"
#include "simulator/replies.hpp"

namespace holdfast::sim {
namespace {

std::string withdrawal_credentials(const ValidatorFacts& facts) {
    return to_hex(Root{{facts.compounding ? std::uint8_t{2} : std::uint8_t{1}}});
}

std::uint64_t effective_gwei(const ValidatorFacts& facts) { return facts.balance_eth * 1'000'000'000; }

// A filter such as "active" matches every status that begins with it.
bool matches_status(const std::vector<std::string>& filters, std::string_view status) {
    return filters.empty() || std::ranges::any_of(filters, [status](const std::string& filter) {
               return filter == status || filter == status.substr(0, status.find('_'));
           });
}

}  // namespace

bool Node::in_registry(std::uint64_t index) const {
    return world_.keys.has(index) && world_.chain.life().record(index).registered <= head_->state.epoch;
}

std::string Node::validator_entry(std::uint64_t index, const std::vector<std::string>& statuses) const {
    const bool lies = index - config().first_index < faults_.false_slashings;
    const ValidatorFacts facts = lies ? head_->state.exits->facts(index, head_->slot, true) : world_.desk.facts(*head_, index);
    if (facts.status.empty() || !matches_status(statuses, facts.status)) return {};
    return fmt::format(R"({{"index":"{}","balance":"{}","status":"{}","validator":{{"pubkey":"{}",)"
                       R"("withdrawal_credentials":"{}","effective_balance":"{}","slashed":{},)"
                       R"("activation_eligibility_epoch":"{}","activation_epoch":"{}","exit_epoch":"{}",)"
                       R"("withdrawable_epoch":"{}"}}}})",
                       index, head_->balances.gwei(config(), index, facts.balance_eth), facts.status,
                       to_hex(world_.keys.key(index)), withdrawal_credentials(facts), effective_gwei(facts), facts.slashed,
                       facts.eligibility.value, facts.activation.value, facts.exit.value, facts.withdrawable.value);
}

net::HttpResponse Node::pending(const std::string& what) const {
    const LifeCycle& life = world_.chain.life();
    std::string list;
    const auto append = [&list](const std::string& item) { list.append(list.empty() ? "" : ",").append(item); };
    if (what == "pending_deposits") {
        const auto append_deposit = [&](std::uint64_t index, std::uint64_t gwei, Slot slot) {
            append(fmt::format(R"({{"pubkey":"{}","withdrawal_credentials":"{}","amount":"{}","signature":"{}","slot":"{}"}})",
                               to_hex(world_.keys.key(index)), withdrawal_credentials(world_.desk.facts(*head_, index)), gwei,
                               to_hex(no_signature()), slot.value));
        };
        for (const std::uint64_t index : life.pending_deposits(head_->slot))
            append_deposit(index, effective_gwei(world_.desk.facts(*head_, index)), *life.record(index).deposit);
        for (const LifeCycle::TopUp& top_up : life.top_ups()) {
            if (top_up.queued <= head_->slot && head_->state.epoch < top_up.epoch)
                append_deposit(top_up.validator, top_up.gwei, top_up.queued);
        }
    } else if (what == "pending_consolidations") {
        for (const std::uint64_t index : life.pending_consolidations(head_->slot))
            append(fmt::format(R"({{"source_index":"{}","target_index":"{}"}})", index, *life.record(index).target));
    } else if (what == "pending_partial_withdrawals") {
        for (const std::uint64_t index : world_.desk.exits().withdrawals())
            append(fmt::format(R"({{"validator_index":"{}","amount":"1000000000","withdrawable_epoch":"1000"}})", index));
    } else {
        return plain_reply(404, "404 page not found\n");
    }
    const std::string fork = fork_at(config(), head_->state.epoch).name;
    net::HttpResponse response = json_reply(fmt::format(
        R"({{"version":"{}","execution_optimistic":{},"finalized":false,"data":[{}]}})", fork, is_optimistic(), list));
    response.headers.push_back({"eth-consensus-version", fork});
    return response;
}

}  // namespace holdfast::sim
