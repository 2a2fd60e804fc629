#include "shared/validator/validator_lookup.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/validator/safety/evidence_watch.hpp"

namespace holdfast::validator {

namespace {

// The same batch size as in BeaconNodes: a node needs seconds for thousands of keys.
constexpr std::size_t kKeysPerRequest = 1000;

using ByKey = std::unordered_map<PublicKey, const beacon::Validator*>;

ByKey by_key(const std::vector<beacon::Validator>& validators) {
    ByKey result;
    for (const beacon::Validator& validator : validators) result.emplace(validator.key, &validator);
    return result;
}

// The nodes' responses for one key.
struct KeyReports {
    const beacon::Validator* attests{nullptr};
    const beacon::Validator* inactive{nullptr};
    std::size_t attesting{0};
    std::size_t inactive_count{0};
    std::size_t unknown_count{0};  // nodes that responded without it
    std::size_t leaving{0};        // attesting reports that have an exit epoch
    std::optional<Epoch> exits;

    void add(const beacon::Validator* reported) {
        if (reported == nullptr) {
            ++unknown_count;
        } else if (reported->attests()) {
            attests = reported;
            ++attesting;
            if (reported->exits) {
                exits = reported->exits;
                ++leaving;
            }
        } else {
            inactive = reported;
            ++inactive_count;
        }
    }
};

// Nodes report the state at their last block, which may be in the previous epoch.
void advance_to(std::vector<beacon::Validator>& validators, Epoch now) {
    for (beacon::Validator& validator : validators) {
        const bool due = validator.activates && *validator.activates <= now;
        if (due && validator.status.starts_with("pending")) validator.status = "active_ongoing";
        const bool left = validator.exits && *validator.exits <= now;
        if (left && validator.attests()) validator.status = status_after_exit(validator.status);
    }
}

// A single lagging or faulty node must not end a validator's duties by reporting an exit epoch.
bool settle_exit(beacon::Validator& validator, std::optional<Epoch> before, const KeyReports& reports, std::size_t threshold) {
    validator.exits = before;
    if (reports.leaving >= threshold) {
        validator.exits = reports.exits;
    } else if (reports.attesting - reports.leaving >= threshold) {
        validator.exits.reset();
    } else {
        return reports.leaving == 0 && !before;
    }
    return true;
}

void settle_active(ReconciledValidators& result, const beacon::Validator& known, const KeyReports& reports,
                   std::size_t threshold) {
    const PublicKey key = known.key;
    if (reports.inactive_count >= threshold) {
        result.validators.push_back(*reports.inactive);
        return;
    }
    const std::optional<Epoch> exits = known.exits;
    result.validators.push_back(reports.attests != nullptr ? *reports.attests : known);
    const bool settled = settle_exit(result.validators.back(), exits, reports, threshold);
    if (reports.attesting < threshold || !settled) result.open.push_back(key);
    if (reports.attesting + reports.inactive_count == 0) result.lost.push_back(key);
}

void settle_other(ReconciledValidators& result, const PublicKey& key, const std::optional<beacon::Validator>& known,
                  const KeyReports& reports, std::size_t threshold) {
    const beacon::Validator* reported = reports.attests != nullptr ? reports.attests : reports.inactive;
    if (reported != nullptr) {
        result.validators.push_back(*reported);
    } else {
        if (known) result.validators.push_back(*known);
        if (reports.unknown_count < threshold) result.open.push_back(key);
    }
}

}  // namespace

std::vector<PublicKey> in_doubt(const ValidatorSet& known, const std::vector<beacon::Validator>& response) {
    const ByKey reported = by_key(response);
    std::vector<PublicKey> result;
    std::ranges::copy_if(known.keys(), std::back_inserter(result), [&](const PublicKey& key) {
        const auto found = reported.find(key);
        if (found == reported.end()) return true;
        if (!known.active_on_chain().contains(key)) return false;
        const auto leaves = known.leaving().find(key);
        const bool known_to_leave = leaves != known.leaving().end();
        const std::optional<Epoch>& reported_exit = found->second->exits;
        const bool as_known = reported_exit ? known_to_leave && leaves->second == *reported_exit : !known_to_leave;
        return !found->second->attests() || !as_known;
    });
    return result;
}

ReconciledValidators reconcile(const ValidatorSet& known, const std::vector<beacon::Validator>& response,
                               const std::vector<PublicKey>& doubted, const std::vector<std::vector<beacon::Validator>>& others,
                               std::size_t threshold) {
    ReconciledValidators result;
    const std::unordered_set<PublicKey> in_question{doubted.begin(), doubted.end()};
    std::ranges::copy_if(response, std::back_inserter(result.validators),
                         [&](const beacon::Validator& one) { return !in_question.contains(one.key); });
    std::vector<ByKey> reported;
    reported.reserve(others.size());
    for (const auto& list : others) reported.push_back(by_key(list));
    for (const PublicKey& key : doubted) {
        KeyReports reports;
        for (const ByKey& list : reported) {
            const auto found = list.find(key);
            reports.add(found == list.end() ? nullptr : found->second);
        }
        const std::optional<beacon::Validator> before = known.find(key);
        if (before && before->attests()) {
            settle_active(result, *before, reports, threshold);
        } else {
            settle_other(result, key, before, reports, threshold);
        }
    }
    return result;
}

Task<Result<ValidatorLookup::Found>> ValidatorLookup::look_up(const ValidatorSet& known, Epoch now) {
    std::vector<PublicKey> keys = known.keys();
    Result<ValidatorList> response = co_await nodes_.validators(std::move(keys), timeout_);
    if (!response) co_return response.error();
    advance_to(response.value(), now);
    const std::vector<PublicKey> doubted = in_doubt(known, response.value());
    std::vector<ValidatorList> others;
    if (!doubted.empty()) others = co_await ask_all(doubted);
    for (ValidatorList& other : others) advance_to(other, now);
    ReconciledValidators reconciled = reconcile(known, response.value(), doubted, others, nodes_.threshold());
    if (!reconciled.lost.empty() && reconciled.lost != lost_) {
        log_warn("The beacon nodes no longer return {} active validators; continuing their duties and retrying the lookup",
                 reconciled.lost.size());
    }
    open_ = std::move(reconciled.open);
    lost_ = std::move(reconciled.lost);
    Found found{std::move(reconciled.validators), {}};
    others.push_back(std::move(response).value());
    for (const ValidatorList& list : others) std::ranges::copy_if(list, std::back_inserter(found.slashed), is_slashed);
    co_return found;
}

// Returns the responses of the nodes that answered every batch.
Task<std::vector<ValidatorLookup::ValidatorList>> ValidatorLookup::ask_all(std::vector<PublicKey> keys) {
    std::map<std::size_t, ValidatorList> lists;
    std::map<std::size_t, std::size_t> parts_of;
    std::size_t parts = 0;
    for (std::size_t first = 0; first < keys.size(); first += kKeysPerRequest) {
        const auto begin = keys.begin() + static_cast<std::ptrdiff_t>(first);
        std::vector<PublicKey> part{begin, begin + static_cast<std::ptrdiff_t>(std::min(kKeysPerRequest, keys.size() - first))};
        ++parts;
        const SteadyTime until = clock_.steady() + timeout_;
        const beacon::AskingPtr<ValidatorList> asking = nodes_.each(&beacon::BeaconNode::validators, until, std::move(part));
        for (;;) {
            std::optional<beacon::NodeAnswer<ValidatorList>> response = co_await asking->next(until);
            if (!response) break;
            if (!response->result) continue;
            ++parts_of[response->node];
            std::ranges::move(response->result.value(), std::back_inserter(lists[response->node]));
        }
    }
    std::vector<ValidatorList> responses;
    for (auto& [node, list] : lists) {
        if (parts_of[node] == parts) responses.push_back(std::move(list));
    }
    co_return responses;
}

std::vector<PublicKey> ValidatorLookup::inactive(const ValidatorSet& known) const {
    const std::unordered_set<PublicKey> open{open_.begin(), open_.end()};
    std::vector<PublicKey> keys;
    std::ranges::copy_if(known.keys(), std::back_inserter(keys),
                         [&](const PublicKey& key) { return !known.active_on_chain().contains(key) && !open.contains(key); });
    return keys;
}

HealthCheck ValidatorLookup::check(const ValidatorSet& known) const {
    HealthCheck check{Check::kValidators, lost_.empty(), describe(known)};
    if (!lost_.empty()) {
        check.detail = std::to_string(lost_.size()) +
                       " previously active validators are now unknown to the beacon nodes; their duties continue";
    } else if (!open_.empty()) {
        check.detail += "; too few beacon nodes agree on " + std::to_string(open_.size()) + " of them, retrying";
    }
    return check;
}

}  // namespace holdfast::validator
