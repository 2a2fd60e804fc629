#include "stakewise/relayer/registry.hpp"

#include <algorithm>

#include "shared/base/assert.hpp"
#include "shared/ethereum/bls.hpp"

namespace holdfast::relayer {

namespace {

// The number of indexes and deposits kept per key: those signed in advance, and earlier ones for sidecars that are a poll
// behind.
constexpr std::size_t kKeptMax = 3 * kExitsAhead;

template <class What>
void forget_old(std::map<What, PartialSignatureSet>& all, WallTime now) {
    std::erase_if(all, [now](const auto& one) { return one.second.touched + kShareRetention < now; });
    while (all.size() > kKeptMax) {
        all.erase(std::ranges::min_element(all, {}, [](const auto& one) { return one.second.touched; }));
    }
}

// The entries that lack this share, newest first.
template <class What>
std::vector<What> wanted(const std::map<What, PartialSignatureSet>& all, std::uint64_t share) {
    std::vector<std::pair<WallTime, What>> found;
    for (const auto& [what, collected] : all) {
        if (!collected.shares.contains(share)) found.emplace_back(collected.touched, what);
    }
    std::ranges::sort(found, [](const auto& a, const auto& b) { return b < a; });
    std::vector<What> result;
    result.reserve(found.size());
    for (const auto& one : found) result.push_back(one.second);
    return result;
}

template <class What>
const PartialSignatureSet* look_up(const std::map<What, PartialSignatureSet>& all, const What& what) {
    const auto found = all.find(what);
    return found == all.end() ? nullptr : &found->second;
}

std::vector<ethereum::SignatureShare> first_of(const PartialSignatureSet& collected, std::size_t count) {
    std::vector<ethereum::SignatureShare> shares;
    for (const auto& [index, signature] : collected.shares) {
        if (shares.size() < count) shares.push_back({index, signature});
    }
    return shares;
}

bool can_aggregate(const PartialSignatureSet* collected, std::size_t threshold) {
    return collected != nullptr && (collected->aggregate || collected->shares.size() >= threshold);
}

// For the current request.
bool has_enough_signatures(const Validator& validator) {
    return can_aggregate(validator.exit(), validator.known.threshold) &&
           (!validator.requested->deposit || can_aggregate(validator.deposit(), validator.known.threshold));
}

// Each partial signature was verified, so the result is valid unless the cluster lock is wrong.
Result<Signature> combine(const PublicKey& key, const std::optional<Signature>& aggregate,
                          const std::vector<ethereum::SignatureShare>& shares, const Root& signing_root) {
    if (aggregate) return *aggregate;
    HOLDFAST_TRY(const Signature signature, ethereum::combine_signatures(shares));
    if (!ethereum::bls_verify(key, signing_root, signature)) {
        return failure(ErrorCode::kMalformed, "the partial signatures do not combine to a signature of " + to_hex(key) +
                                                  ": its threshold or its public shares in the cluster lock are wrong");
    }
    return signature;
}

Result<void> aggregate_and_split(const AggregationJob& job, const stakewise::Network& network, Random& random,
                                 AggregationResult& done) {
    const Root exit_root = stakewise::exit_signing_root(network, job.index);
    HOLDFAST_TRY(done.exit, combine(job.key, job.exit, job.exit_shares, exit_root));
    if (job.deposit) {
        const Root root = stakewise::deposit_signing_root(network, job.key, *job.deposit);
        HOLDFAST_TRY(done.deposit_signature, combine(job.key, job.deposit_signature, job.deposit_shares, root));
    }
    HOLDFAST_TRY(OracleShares split,
                 make_oracle_shares(job.key, done.exit, exit_root, job.oracles->keys, job.oracles->threshold, random));
    done.split = std::make_shared<const OracleShares>(std::move(split));
    return success();
}

}  // namespace

bool Validator::is_stored() const {
    return requested && stored_request && stored_request->index == requested->index &&
           stored_request->deposit == requested->deposit && requested->last - stored_request->last < kStoreAgainAfter;
}

const PartialSignatureSet* Validator::exit() const { return requested ? look_up(exits, requested->index) : nullptr; }

const PartialSignatureSet* Validator::deposit() const {
    return requested && requested->deposit ? look_up(deposits, *requested->deposit) : nullptr;
}

bool Validator::is_signed() const {
    if (!requested) return false;
    const PartialSignatureSet* its_exit = exit();
    const PartialSignatureSet* its_deposit = deposit();
    return its_exit != nullptr && its_exit->aggregate &&
           (!requested->deposit || (its_deposit != nullptr && its_deposit->aggregate));
}

bool Validator::has_share(std::uint64_t index) const {
    if (!requested) return false;
    const PartialSignatureSet* its_exit = exit();
    const PartialSignatureSet* its_deposit = deposit();
    const bool has_exit = its_exit != nullptr && its_exit->shares.contains(index);
    return has_exit && (!requested->deposit || (its_deposit != nullptr && its_deposit->shares.contains(index)));
}

bool Validator::has_signature(std::uint64_t share, const Signature& signature) const {
    const auto holds = [&](const auto& entry) {
        const auto found = entry.second.shares.find(share);
        return found != entry.second.shares.end() && found->second == signature;
    };
    return std::ranges::any_of(exits, holds) || std::ranges::any_of(deposits, holds);
}

bool Validator::wants_ahead(ValidatorIndex index, std::uint64_t share) const {
    if (!requested || index <= requested->index || index.value - requested->index.value > kExitsAhead) return false;
    const PartialSignatureSet* existing = look_up(exits, index);
    return existing == nullptr || !existing->shares.contains(share);
}

AggregationResult run_aggregation(const AggregationJob& job, const stakewise::Network& network, Random& random) {
    AggregationResult done{job.key, job.index, job.deposit, {}, {}, job.oracles->cid, {}, {}};
    const Result<void> made = aggregate_and_split(job, network, random, done);
    if (!made) done.problem = made.error().message;
    return done;
}

Registry::Registry(std::vector<KnownValidator> validators) {
    for (KnownValidator& one : validators) {
        const bool is_new = positions_.emplace(one.key, validators_.size()).second;
        HOLDFAST_ASSERT(is_new);
        validators_.emplace_back().known = std::move(one);
    }
}

const Validator* Registry::find(const PublicKey& key) const {
    const auto position = positions_.find(key);
    return position == positions_.end() ? nullptr : &validators_[position->second];
}

Validator* Registry::entry(const PublicKey& key) {
    const auto position = positions_.find(key);
    return position == positions_.end() ? nullptr : &validators_[position->second];
}

bool Registry::has_vault(const Address& vault) const {
    return std::ranges::any_of(validators_, [&vault](const Validator& one) { return one.known.vault == vault; });
}

void Registry::set_deposited(const std::set<PublicKey>& keys) {
    for (Validator& one : validators_) {
        one.deposited = keys.contains(one.known.key);
        if (!one.deposited) continue;
        one.requested.reset();
        one.waiting_since.reset();
        one.split.reset();
        one.exits.clear();
        one.deposits.clear();
    }
}

void Registry::set_public_shares(const PublicKey& key, std::vector<ethereum::PublicKeyShare> shares) {
    Validator* validator = entry(key);
    if (validator == nullptr) return;
    validator->known.shares = std::move(shares);
    validator->shares_reported = true;
}

std::vector<PublicKey> Registry::request_registration(const Address& vault, ValidatorIndex start, stakewise::ValidatorType type,
                                                      std::span<const Gwei> amounts, WallTime now) {
    const auto is_stuck = [now](const Validator& one) {
        return one.requested && !one.is_signed() && one.waiting_since && *one.waiting_since + kStuckAfter < now;
    };
    // Two locks may have the same name.
    const auto cluster_of = [](const Validator& one) { return std::pair{one.known.lock_file, one.known.cluster}; };
    std::set<std::pair<std::string, std::string>> stuck_clusters;
    for (const Validator& one : validators_) {
        if (is_stuck(one)) stuck_clusters.insert(cluster_of(one));
    }
    std::vector<PublicKey> keys;
    std::vector<PublicKey> doubtful;
    std::vector<PublicKey> stuck;
    for (const Validator& one : validators_) {
        if (keys.size() == amounts.size()) break;
        if (one.known.vault != vault || one.deposited) continue;
        std::vector<PublicKey>& untried = stuck_clusters.contains(cluster_of(one)) ? doubtful : keys;
        (is_stuck(one) ? stuck : untried).push_back(one.known.key);
    }
    keys.insert(keys.end(), doubtful.begin(), doubtful.end());
    keys.insert(keys.end(), stuck.begin(), stuck.end());
    keys.resize(std::min(keys.size(), amounts.size()));
    for (std::size_t i = 0; i < keys.size(); ++i) {
        request_signatures(keys[i], start + i, stakewise::Deposit{vault, type, amounts[i]}, now);
    }
    return keys;
}

bool Registry::request_signatures(const PublicKey& key, ValidatorIndex index, const std::optional<stakewise::Deposit>& deposit,
                                  WallTime now) {
    const Validator* validator = find(key);
    if (validator == nullptr || validator->deposited) return false;
    const bool same = validator->requested && validator->requested->index == index && validator->requested->deposit == deposit;
    restore(key, {index, deposit, same ? validator->requested->first : now, now});
    return true;
}

void Registry::restore(const PublicKey& key, const ValidatorRequest& requested) {
    Validator* validator = entry(key);
    if (validator == nullptr || validator->deposited) return;
    if (!validator->requested || validator->requested->index != requested.index ||
        validator->requested->deposit != requested.deposit)
        validator->problem.clear();
    validator->requested = requested;
    if (!validator->waiting_since) validator->waiting_since = requested.first;
    validator->exits[requested.index].touched = requested.last;
    forget_old(validator->exits, requested.last);
    if (!requested.deposit) return;
    validator->deposits[*requested.deposit].touched = requested.last;
    forget_old(validator->deposits, requested.last);
}

void Registry::set_stored(const PublicKey& key, const ValidatorRequest& requested) {
    Validator* validator = entry(key);
    if (validator != nullptr) validator->stored_request = requested;
}

std::vector<ValidatorIndex> Registry::exits_wanted(const PublicKey& key, std::uint64_t share) const {
    const Validator* validator = find(key);
    if (validator == nullptr) return {};
    std::vector<ValidatorIndex> all = wanted(validator->exits, share);
    if (!validator->requested) return all;
    const ValidatorIndex current = validator->requested->index;
    std::erase_if(all,
                  [current](ValidatorIndex index) { return index > current; });  // these are submitted with an explicit index
    std::stable_partition(all.begin(), all.end(), [current](ValidatorIndex index) { return index == current; });
    return all;
}

std::vector<stakewise::Deposit> Registry::deposits_wanted(const PublicKey& key, std::uint64_t share) const {
    const Validator* validator = find(key);
    return validator == nullptr ? std::vector<stakewise::Deposit>{} : wanted(validator->deposits, share);
}

bool Registry::add_exit(const PublicKey& key, ValidatorIndex index, const ethereum::SignatureShare& share, WallTime now) {
    Validator* validator = entry(key);
    if (validator == nullptr || validator->deposited) return false;
    PartialSignatureSet& collected = validator->exits[index];
    collected.touched = std::max(collected.touched, now);
    return collected.shares.emplace(share.index, share.signature).second;
}

bool Registry::add_deposit(const PublicKey& key, const stakewise::Deposit& deposit, const ethereum::SignatureShare& share,
                           WallTime now) {
    Validator* validator = entry(key);
    if (validator == nullptr || validator->deposited) return false;
    PartialSignatureSet& collected = validator->deposits[deposit];
    collected.touched = std::max(collected.touched, now);
    return collected.shares.emplace(share.index, share.signature).second;
}

std::vector<AggregationJob> Registry::jobs(const std::shared_ptr<const Oracles>& oracles) const {
    std::vector<AggregationJob> jobs;
    if (!oracles) return jobs;
    for (const Validator& one : validators_) {
        if (!one.requested || !one.problem.empty() || is_ready(one, oracles.get())) continue;
        if (!has_enough_signatures(one)) continue;
        const PartialSignatureSet* exit = one.exit();
        const PartialSignatureSet* deposit = one.deposit();
        AggregationJob job{one.known.key,
                           one.requested->index,
                           one.requested->deposit,
                           first_of(*exit, one.known.threshold),
                           {},
                           exit->aggregate,
                           {},
                           oracles};
        if (deposit != nullptr) {
            job.deposit_shares = first_of(*deposit, one.known.threshold);
            job.deposit_signature = deposit->aggregate;
        }
        jobs.push_back(std::move(job));
    }
    return jobs;
}

void Registry::finish(const AggregationResult& done) {
    Validator* validator = entry(done.key);
    // In the meantime the request may have changed, or the key may have received a deposit.
    if (validator == nullptr || !validator->requested) return;
    const bool current = validator->requested->index == done.index && validator->requested->deposit == done.deposit;
    if (!done.problem.empty()) {
        if (current) validator->problem = done.problem;
        return;
    }
    if (const auto exit = validator->exits.find(done.index); exit != validator->exits.end()) exit->second.aggregate = done.exit;
    if (done.deposit) {
        const auto deposit = validator->deposits.find(*done.deposit);
        if (deposit != validator->deposits.end()) deposit->second.aggregate = done.deposit_signature;
    }
    if (!current) return;
    validator->waiting_since.reset();
    validator->split = done.split;
    validator->split_index = done.index;
    validator->split_cid = done.cid;
}

bool Registry::is_ready(const Validator& validator, const Oracles* oracles) const {
    return oracles != nullptr && validator.is_signed() && validator.split != nullptr && validator.split_cid == oracles->cid &&
           validator.split_index == validator.requested->index;
}

void Registry::expire(WallTime now) {
    for (Validator& one : validators_) {
        if (one.requested && one.requested->last + kRequestExpiry < now) {
            one.requested.reset();
            one.waiting_since.reset();
        }
        const bool is_stuck =
            one.requested && one.waiting_since && *one.waiting_since + kStuckAfter < now && !has_enough_signatures(one);
        if (is_stuck && std::exchange(one.shares_reported, false)) {
            one.known.shares.clear();
            for (auto& [index, signatures] : one.exits) signatures.shares.clear();
            for (auto& [deposit, signatures] : one.deposits) signatures.shares.clear();
        }
        forget_old(one.exits, now);
        forget_old(one.deposits, now);
    }
}

}  // namespace holdfast::relayer
