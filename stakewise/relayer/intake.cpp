#include "stakewise/relayer/intake.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/log.hpp"
#include "stakewise/relayer/parallel_map.hpp"

namespace holdfast::relayer {

namespace {

constexpr int kOk = 200;
constexpr int kUnauthorized = 401;
constexpr int kInternal = 500;
// Per node and message: enough for a stale, a forged and the valid signature.
constexpr std::ptrdiff_t kUnverifiedMax = 3;

net::HttpResponse empty_response() { return net::make_response(kOk, "application/json", "{}"); }

template <class Map, class What>
void add_unverified(Map& all, const PublicKey& key, const What& what, const ethereum::SignatureShare& share) {
    auto& unverified = all[{key, what}];
    const auto same = [&share](const auto& one) { return one.index == share.index && one.signature == share.signature; };
    if (std::ranges::any_of(unverified, same)) return;
    unverified.insert(unverified.begin(), share);
    if (std::ranges::count(unverified, share.index, &ethereum::SignatureShare::index) <= kUnverifiedMax) return;
    const auto oldest =
        std::find_if(unverified.rbegin(), unverified.rend(), [&](const auto& one) { return one.index == share.index; });
    unverified.erase(std::next(oldest).base());
}

// A worker's input for finding the valid signatures among those without known public shares.
struct SubsetSearchJob {
    PublicKey key;
    std::optional<ValidatorIndex> exit;
    stakewise::Deposit deposit;
    std::size_t threshold{0};
    std::vector<ethereum::SignatureShare> shares;
};

}  // namespace

struct Intake::Submission {
    Body body;
    std::uint64_t node{0};
    std::string_view authorization;
    std::vector<ShareCheck> checks;
    std::vector<Body::Location> locations;  // each check's location in the body
    std::vector<PublicKey> unverified;      // validators whose public shares are unknown
    std::vector<StoredShare> accepted;
    std::vector<StoredSet> learned;
    bool unauthorized{false};  // the node's password is missing or wrong
};

Task<net::HttpResponse> Intake::receive(std::string text, std::string authorization, bool exits_only) {
    Submission submission{Body{text}, 0, authorization, {}, {}, {}, {}, {}};
    Body& body = submission.body;
    const std::vector<AheadExit> ahead = exits_only ? std::vector<AheadExit>{} : read_ahead(body);
    const bool only_ahead = !ahead.empty() && !body.root().isMember("shares");
    const std::vector<SubmittedShare> shares = only_ahead ? std::vector<SubmittedShare>{} : read_shares(body, exits_only);
    if (only_ahead) (void)body.number(body.root(), "share_index");
    if (!body.good()) co_return body.refusal();
    submission.node = body.root()["share_index"].asUInt64();
    for (Json::ArrayIndex i = 0; i < shares.size(); ++i) {
        if (!prepare(submission, shares[i], i)) break;
    }
    for (Json::ArrayIndex i = 0; i < ahead.size(); ++i) {
        if (!prepare_ahead(submission, ahead[i], i)) break;
    }
    if (submission.unauthorized) {
        log_warn("Rejected partial signatures for node {}: authentication failed", submission.node);
        net::HttpResponse refused = detail_response(
            kUnauthorized, "this node requires a password: give its sidecar the relayer's URL as https://NAME:PASSWORD@HOST");
        refused.headers.push_back({"www-authenticate", "Basic realm=\"relayer\""});
        co_return refused;
    }
    if (!body.good()) co_return body.refusal();
    if (submission.checks.empty() && submission.unverified.empty()) co_return empty_response();

    std::vector<ShareCheck> to_verify = submission.checks;
    auto work = [&network = deps_.network](const ShareCheck& check) { return verify_shares(check, network); };
    const std::vector<ShareVerdict> verdicts =
        co_await parallel_map<ShareVerdict>(deps_.workers, deps_.executor, std::move(to_verify), work);
    for (std::size_t i = 0; i < verdicts.size(); ++i) apply_verdict(submission, i, verdicts[i]);
    if (!submission.unverified.empty()) {
        std::vector<PublicKey> unverified = std::move(submission.unverified);
        co_await verify_by_combining(std::move(unverified), submission.accepted);
    }
    // Write to disk before responding, because a sidecar does not resend acknowledged signatures.
    auto write = [&store = deps_.store, accepted = std::move(submission.accepted),
                  learned = std::move(submission.learned)]() -> Result<void> {
        for (const StoredSet& set : learned) {
            HOLDFAST_TRY(store.save_set(set));
        }
        return accepted.empty() ? Result<void>{success()} : store.save_shares(accepted);
    };
    const Result<void> saved = co_await deps_.disk.run(std::move(write));
    if (!saved) {
        log_error("Cannot store partial signatures: {}", saved.error().message);
        co_return detail_response(kInternal, "the relayer cannot write to its disk; send the signatures again");
    }
    if (!body.good()) co_return body.refusal();
    co_return empty_response();
}

// Returns false if the rest of the request can be skipped.
bool Intake::prepare(Submission& submission, const SubmittedShare& share, Json::ArrayIndex position) {
    const Validator* one = deps_.registry.find(share.key);
    if (one == nullptr || !one->requested) return true;  // another cluster's key, or the request has expired
    const std::uint64_t index = submission.node;
    if (!deps_.reports.names().may_submit({one->known.cluster, index}, submission.authorization)) {
        submission.unauthorized = true;
        return false;
    }
    ShareCheck check{share.key,
                     {},
                     share.exit,
                     deps_.registry.exits_wanted(share.key, index),
                     share.deposit,
                     deps_.registry.deposits_wanted(share.key, index),
                     {},
                     one->known.threshold};
    // A node that is one poll behind, or missed the response, resends known signatures. That is not an error.
    if (check.exit && one->has_signature(index, *check.exit)) check.exits.clear();
    if (check.deposit && one->has_signature(index, *check.deposit)) check.deposits.clear();
    if (check.exits.empty() && check.deposits.empty()) return true;
    std::optional<PublicKey> share_key = one->known.share(index);
    if (one->known.shares.empty()) {
        if (share.claimed.empty()) {
            if (share.exit && !check.exits.empty())
                add_unverified(unverified_exits_, share.key, one->requested->index, {index, *share.exit});
            if (share.deposit && one->requested->deposit && !check.deposits.empty())
                add_unverified(unverified_deposits_, share.key, *one->requested->deposit, {index, *share.deposit});
            submission.unverified.push_back(share.key);
            return true;
        }
        const auto own = std::ranges::find(share.claimed, index, &ethereum::PublicKeyShare::index);
        if (own != share.claimed.end()) share_key = own->key;
        check.claimed = share.claimed;
        check.is_new = !claims_.has(share.key, share.claimed);
    }
    if (!share_key) {
        submission.body.add_error({"share_index"}, "the cluster " + one->known.cluster + " has no node with this index",
                                  Json::UInt64{index});
        return false;
    }
    check.share_key = *share_key;
    check.nodes = one->known.shares;
    submission.checks.push_back(std::move(check));
    submission.locations.push_back({"shares", position});
    return true;
}

bool Intake::prepare_ahead(Submission& submission, const AheadExit& exit, Json::ArrayIndex position) const {
    const Validator* one = deps_.registry.find(exit.key);
    if (one == nullptr || !one->wants_ahead(exit.index, submission.node)) return true;
    const auto share_key = one->known.share(submission.node);
    if (!share_key) return true;
    if (!deps_.reports.names().may_submit({one->known.cluster, submission.node}, submission.authorization)) {
        submission.unauthorized = true;
        return false;
    }
    submission.checks.push_back({exit.key, *share_key, exit.exit, {exit.index}, std::nullopt, {}, {}, one->known.threshold});
    submission.locations.push_back({"exits", position});
    return true;
}

bool Intake::add_to_registry(const StoredShare& share) {
    return share.exit ? deps_.registry.add_exit(share.key, *share.exit, share.share, share.when)
                      : deps_.registry.add_deposit(share.key, share.deposit, share.share, share.when);
}

void Intake::apply_verdict(Submission& submission, std::size_t which, const ShareVerdict& verdict) {
    const ShareCheck& check = submission.checks[which];
    const Validator& one = *deps_.registry.find(check.key);
    const WallTime now = deps_.clock.now();
    std::vector<StoredShare> valid;
    if (verdict.exit) valid.push_back({check.key, *verdict.exit, {}, {submission.node, *check.exit}, now});
    if (verdict.deposit) valid.push_back({check.key, std::nullopt, *verdict.deposit, {submission.node, *check.deposit}, now});
    const bool wrong = !verdict.problem.empty();
    const bool late = verdict.exit && one.requested && *verdict.exit < one.requested->index;
    const ShareResult result = wrong ? ShareResult::kInvalid : late ? ShareResult::kLate : ShareResult::kAccepted;
    deps_.reports.on_share({one.known.cluster, submission.node}, result, verdict.problem);
    if (wrong) submission.body.add_error(submission.locations[which], verdict.problem);
    if (!check.claimed.empty()) {
        if (wrong) return;
        if (one.known.shares.empty()) {
            claims_.add(check.key, check.claimed, submission.node, std::move(valid));
            settle(submission, check.key);
            return;
        }
        // A set was accepted in the meantime. If this share is not part of it, the node's next submission is rejected.
        if (one.known.share(submission.node) != check.share_key) return;
    }
    for (const StoredShare& share : valid) {
        if (add_to_registry(share)) submission.accepted.push_back(share);
    }
}

void Intake::settle(Submission& submission, const PublicKey& key) {
    const Validator& one = *deps_.registry.find(key);
    std::optional<Claims::Agreed> agreed = claims_.settle(key, one.known.threshold);
    if (!agreed) return;
    log_info("{} nodes agree on the public key shares of {}; other nodes are verified against them", one.known.threshold,
             to_hex(key));
    deps_.registry.set_public_shares(key, agreed->set);
    submission.learned.push_back({key, agreed->set});
    for (const ethereum::PublicKeyShare& share : agreed->set) deps_.reports.add_node({one.known.cluster, share.index});
    for (const StoredShare& share : agreed->signatures) {
        if (add_to_registry(share)) submission.accepted.push_back(share);
    }
    for (const std::uint64_t other : agreed->others) {
        deps_.reports.on_share({one.known.cluster, other}, ShareResult::kInvalid,
                               "its public key shares of " + to_short_hex(key) + " differ from those of the other nodes");
    }
}

Task<void> Intake::verify_by_combining(std::vector<PublicKey> keys, std::vector<StoredShare>& accepted) {
    std::vector<SubsetSearchJob> jobs;
    for (const PublicKey& key : keys) {
        const Validator& one = *deps_.registry.find(key);
        if (!one.requested) continue;
        const auto exits = unverified_exits_.find({key, one.requested->index});
        if (exits != unverified_exits_.end())
            jobs.push_back({key, one.requested->index, {}, one.known.threshold, exits->second});
        if (!one.requested->deposit) continue;
        const auto deposits = unverified_deposits_.find({key, *one.requested->deposit});
        if (deposits != unverified_deposits_.end())
            jobs.push_back({key, std::nullopt, *one.requested->deposit, one.known.threshold, deposits->second});
    }
    const std::vector<SubsetSearchJob> requested = jobs;
    auto work = [&network = deps_.network](const SubsetSearchJob& job) {
        const Root root = job.exit ? stakewise::exit_signing_root(network, *job.exit)
                                   : stakewise::deposit_signing_root(network, job.key, job.deposit);
        return find_valid(job.key, root, job.threshold, job.shares);
    };
    const std::vector<UnverifiedShares> found =
        co_await parallel_map<UnverifiedShares>(deps_.workers, deps_.executor, std::move(jobs), work);
    const WallTime now = deps_.clock.now();
    for (std::size_t i = 0; i < found.size(); ++i) {
        if (found[i].empty()) continue;
        const SubsetSearchJob& job = requested[i];
        const std::string& cluster = deps_.registry.find(job.key)->known.cluster;
        std::set<std::uint64_t> invalid_nodes;
        for (const auto& share : job.shares) invalid_nodes.insert(share.index);
        for (const auto& share : found[i]) {
            invalid_nodes.erase(share.index);
            const StoredShare saved{job.key, job.exit, job.deposit, share, now};
            if (!add_to_registry(saved)) continue;
            deps_.reports.on_share({cluster, share.index}, ShareResult::kAccepted, "");
            accepted.push_back(saved);
        }
        for (const std::uint64_t invalid_node : invalid_nodes) {
            deps_.reports.on_share(
                {cluster, invalid_node}, ShareResult::kInvalid,
                "its signature for " + to_short_hex(job.key) + " does not combine with those of the other nodes");
        }
    }
    discard_unverified();
}

// Discards unverified signatures of messages that are no longer requested.
void Intake::discard_unverified() {
    const auto current = [this](const PublicKey& key) {
        const Validator* one = deps_.registry.find(key);
        return one != nullptr && one->requested ? &*one->requested : nullptr;
    };
    std::erase_if(unverified_exits_, [&](const auto& entry) {
        const ValidatorRequest* requested = current(entry.first.first);
        return requested == nullptr || requested->index != entry.first.second;
    });
    std::erase_if(unverified_deposits_, [&](const auto& entry) {
        const ValidatorRequest* requested = current(entry.first.first);
        return requested == nullptr || requested->deposit != entry.first.second;
    });
}

}  // namespace holdfast::relayer
