#include "distributed/validator_api/delegating_signer.hpp"

#include <algorithm>
#include <utility>

#include "shared/ethereum/signing_root.hpp"

namespace holdfast::validator_api {

using signing::SignedKey;

namespace {

// Attestations are useful for one epoch, and selection proofs are made up to two epochs ahead.
constexpr std::int64_t kSlotsKept = 64;
constexpr std::size_t kWantedMax = 10'000;
constexpr int kGracesPerSlot = 6;

// Input for signature verification on a worker thread.
struct Check {
    Root signing_root;
    std::vector<SignedKey> signatures;
};

std::vector<bool> check_signatures(const Check& check, Random& random) {
    std::vector<ethereum::DecodedPublicKey> keys;
    std::vector<Signature> signatures;
    for (const SignedKey& one : check.signatures) {
        auto key = ethereum::DecodedPublicKey::decode(one.key);
        if (!key) return std::vector<bool>(check.signatures.size(), false);  // unreachable: all keys come from the lock
        keys.push_back(std::move(key).value());
        signatures.push_back(one.signature);
    }
    return ethereum::bls_verify_each(keys, ethereum::HashedMessage{check.signing_root}, signatures, random);
}

}  // namespace

DelegatingSigner::DelegatingSigner(Clock& clock, WorkerPool& workers, Random& random, std::vector<PublicKey> keys,
                                   Duration slot)
    : clock_{clock},
      workers_{workers},
      random_{random},
      keys_{std::move(keys)},
      known_{keys_.begin(), keys_.end()},
      slot_{slot} {}

void DelegatingSigner::forget_old() {
    const SteadyTime oldest = clock_.steady() - slot_ * kSlotsKept;
    while (!wanted_.empty() && (wanted_.front()->since < oldest || wanted_.size() > kWantedMax)) wanted_.pop_front();
    std::erase_if(received_, [oldest](const auto& each) { return each.second.since < oldest; });
}

void DelegatingSigner::want(PendingMessage wanted) {
    forget_old();
    wanted.since = clock_.steady();
    wanted_.push_back(std::make_shared<const PendingMessage>(std::move(wanted)));
    changed_.notify_all();
}

std::vector<SignedKey> DelegatingSigner::signed_with(const Root& signing_root, const std::vector<PublicKey>& keys) const {
    std::vector<SignedKey> all;
    const auto received = received_.find(signing_root);
    if (received == received_.end()) return all;
    for (const PublicKey& key : keys) {
        const auto signature = received->second.signatures.find(key);
        if (signature != received->second.signatures.end()) all.push_back({key, signature->second});
    }
    return all;
}

Duration DelegatingSigner::grace(const std::vector<PublicKey>& keys, const std::vector<SignedKey>& made) const {
    std::unordered_set<PublicKey> present;
    for (const SignedKey& one : made) present.insert(one.key);
    const SteadyTime recent_cutoff = clock_.steady() - slot_ * kSlotsKept;
    const bool to_come = std::ranges::any_of(keys, [&](const PublicKey& key) {
        const auto last = signed_at_.find(key);
        return !present.contains(key) && last != signed_at_.end() && last->second > recent_cutoff;
    });
    return to_come ? std::max<Duration>(kGrace, slot_ / kGracesPerSlot) : kGrace;
}

Task<Result<std::vector<SignedKey>>> DelegatingSigner::wait(Root signing_root, std::vector<PublicKey> keys, Duration timeout) {
    const SteadyTime end = clock_.steady() + timeout;
    SteadyTime until = end;
    std::vector<SignedKey> all = signed_with(signing_root, keys);
    std::size_t before = 0;
    while (all.size() < keys.size()) {
        // Some clients send each signature separately.
        if (all.size() > before) until = std::min(end, clock_.steady() + grace(keys, all));
        before = all.size();
        const bool changed = co_await changed_.wait_until(clock_, until);
        all = signed_with(signing_root, keys);
        if (!changed) break;
    }
    if (!all.empty()) co_return all;
    co_return failure(ErrorCode::kUnavailable,
                      "no validator client has signed: connect one to this node, with the node's key shares and --distributed");
}

Task<Result<std::vector<SignedKey>>> DelegatingSigner::sign_approved(signing::Approval approval) {
    const std::vector<PublicKey>& keys = approval.keys();
    PendingMessage wanted{.signing_root = approval.signing_root(), .what = {}, .keys = {keys.begin(), keys.end()}};
    if (!approval.object())
        co_return failure(ErrorCode::kRefused, "the approval lacks the object that a validator client needs to sign");
    std::visit([&wanted](const auto& object) { wanted.what = object; }, approval.object()->object);
    want(std::move(wanted));
    std::vector<PublicKey> all = keys;
    Result<std::vector<SignedKey>> made = co_await wait(approval.signing_root(), std::move(all), slot_);
    co_return made;
}

Task<Result<std::vector<SignedKey>>> DelegatingSigner::sign(signing::Message message, std::vector<PublicKey> keys,
                                                            signing::Urgency urgency) {
    HOLDFAST_CO_TRY(signing::check_domain(message));
    for (const PublicKey& key : keys) {
        if (!known_.contains(key))
            co_return failure(ErrorCode::kNotFound, "no validator client has the key " + to_short_hex(key));
    }
    const Root signing_root = ethereum::compute_signing_root(message.object_root, message.domain);
    Duration timeout = slot_ / 3;
    if (urgency == signing::Urgency::kAttestation) timeout = slot_ / 2;
    // Clients choose when to sign ahead of time, and the engine asks again later.
    if (urgency == signing::Urgency::kSoon) timeout = slot_ / 6;
    if (urgency == signing::Urgency::kAhead) timeout = Duration{};
    want({.signing_root = signing_root, .what = std::move(message), .keys = {keys.begin(), keys.end()}});
    Result<std::vector<SignedKey>> made = co_await wait(signing_root, std::move(keys), timeout);
    co_return made;
}

std::shared_ptr<const PendingMessage> DelegatingSigner::find(const Predicate& fits) const {
    const auto found = std::find_if(wanted_.rbegin(), wanted_.rend(), [&fits](const auto& each) { return fits(*each); });
    return found == wanted_.rend() ? nullptr : *found;
}

std::vector<PublicKey> DelegatingSigner::keys_for(const Root& signing_root) const {
    std::unordered_set<PublicKey> keys;
    for (const auto& each : wanted_) {
        if (each->signing_root == signing_root) keys.insert(each->keys.begin(), each->keys.end());
    }
    return {keys.begin(), keys.end()};
}

Task<std::shared_ptr<const PendingMessage>> DelegatingSigner::wanted(Predicate fits, SteadyTime until) {
    std::shared_ptr<const PendingMessage> found = find(fits);
    while (!found) {
        const bool changed = co_await changed_.wait_until(clock_, until);
        found = find(fits);
        if (!changed) break;
    }
    co_return found;
}

Task<std::size_t> DelegatingSigner::take(Root signing_root, std::vector<SignedKey> signatures) {
    std::erase_if(signatures, [this](const SignedKey& each) { return !known_.contains(each.key); });
    if (signatures.empty()) co_return 0;
    auto check = std::make_shared<const Check>(Check{signing_root, std::move(signatures)});
    auto work = [check, &random = random_] { return check_signatures(*check, random); };
    const std::vector<bool> valid = co_await workers_.run(std::move(work));
    std::size_t count = 0;
    ReceivedSignatures& received = received_[signing_root];
    received.since = clock_.steady();
    for (std::size_t i = 0; i < valid.size(); ++i) {
        if (!valid[i]) continue;
        ++count;
        received.signatures.insert_or_assign(check->signatures[i].key, check->signatures[i].signature);
        signed_at_.insert_or_assign(check->signatures[i].key, clock_.steady());
    }
    changed_.notify_all();
    co_return count;
}

}  // namespace holdfast::validator_api
