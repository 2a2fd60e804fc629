#include "shared/signing/remote/remote_signer_pool.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <map>
#include <mutex>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/log.hpp"
#include "shared/base/notifier.hpp"
#include "shared/base/random.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::signing {

namespace {

// Concurrent requests per message and signer.
constexpr std::size_t kTasksPerSigner = 16;
// The time limit for a message with many keys, as a multiple of the timeout per signature.
constexpr int kMessageTimeoutFactor = 3;
constexpr Duration kListRetryInterval = std::chrono::milliseconds{500};

}  // namespace

// A cache of decoded and validated public keys. Thread-safe.
class RemoteSignerPool::DecodedKeys {
public:
    std::optional<ethereum::DecodedPublicKey> find(const PublicKey& key) {
        {
            const std::scoped_lock lock{mutex_};
            const auto known = keys_.find(key);
            if (known != keys_.end()) return known->second;
        }
        const Result<ethereum::DecodedPublicKey> decoded = ethereum::DecodedPublicKey::decode(key);
        if (!decoded) return std::nullopt;
        const std::scoped_lock lock{mutex_};
        return keys_.emplace(key, decoded.value()).first->second;
    }

private:
    std::mutex mutex_;
    std::unordered_map<PublicKey, ethereum::DecodedPublicKey> keys_;
};

// One message being signed. Shared with its tasks, which may briefly outlive the caller.
struct RemoteSignerPool::Job {
    struct One {
        PublicKey key;
        std::vector<std::size_t> holders;  // in the order in which they are tried
        Duration timeout{};
        std::optional<Signature> made{};
        std::size_t by{0};  // index of the signer
        std::optional<Error> why_not{};
        bool refused{false};
        bool failed{false};  // at every holder

        [[nodiscard]] bool open() const { return !made && !refused && !failed && !holders.empty(); }
    };
    Clock& clock;
    Signers signers;
    RemoteSigner::Body body;
    Root root;
    Urgency urgency{};
    SteadyTime end{};
    bool slashable{false};
    std::vector<One> ones{};
    std::size_t next{0};
};

// One signature, requested from successive signers; the first response wins.
struct RemoteSignerPool::Race {
    std::optional<Signature> made{};
    std::size_t by{0};
    std::optional<Error> why_not{};
    bool refused{false};
    bool transient{false};              // a server error or a timeout; RemoteSigner itself repeats after a connection error
    std::multiset<std::size_t> open{};  // signers with a request in flight
    Notifier changed{};

    [[nodiscard]] bool over() const { return made.has_value() || refused; }
};

RemoteSignerPool::RemoteSignerPool(Clock& clock, WorkerPool& workers, Signers signers, RemoteSignerPoolOptions options)
    : clock_{clock},
      workers_{workers},
      signers_{std::move(signers)},
      options_{std::move(options)},
      decoded_{std::make_shared<DecodedKeys>()},
      probed_keys_(signers_.size()),
      probe_times_(signers_.size()) {
    HOLDFAST_ASSERT(!signers_.empty());
    merge_lists();
}

void RemoteSignerPool::merge_lists() {
    std::set<PublicKey> all = options_.named;
    if (all_listed()) {
        for (const auto& signer : signers_) all.insert(signer->listed().keys().begin(), signer->listed().keys().end());
    }
    std::erase_if(all, [this](const PublicKey& key) { return options_.excluded.contains(key) || withheld_.contains(key); });
    keys_.assign(all.begin(), all.end());
    by_offer_.clear();
    for (const PublicKey& key : keys_) {
        std::vector<std::size_t> offering = holders(key);
        std::erase_if(offering,
                      [&](std::size_t i) { return signers_[i]->listed().known() && !signers_[i]->listed().offers(key); });
        by_offer_[std::move(offering)].push_back(key);
    }
}

void RemoteSignerPool::name(std::set<PublicKey> keys) {
    options_.named = std::move(keys);
    merge_lists();
}

void RemoteSignerPool::exclude(const std::vector<PublicKey>& keys) {
    options_.excluded.insert(keys.begin(), keys.end());
    if (std::ranges::any_of(keys, [this](const PublicKey& key) { return has(key); })) merge_lists();
}

void RemoteSignerPool::withhold(std::set<PublicKey> keys) {
    withheld_ = std::move(keys);
    merge_lists();
}

std::vector<std::size_t> RemoteSignerPool::holders(const PublicKey& key) const {
    std::vector<std::size_t> list;
    std::vector<std::size_t> unlisted;  // signers without a known list, which may have the key
    if (options_.excluded.contains(key) || omits(key)) return list;
    for (std::size_t i = 0; i < signers_.size(); ++i) {
        if (signers_[i]->listed().keys().contains(key)) list.push_back(i);
        if (!signers_[i]->listed().known()) unlisted.push_back(i);
    }
    if (all_listed()) return list;
    list.insert(list.end(), unlisted.begin(), unlisted.end());
    std::ranges::sort(list);
    return list;
}

std::vector<std::vector<PublicKey>> RemoteSignerPool::by_place(std::vector<PublicKey> keys) const {
    std::map<std::vector<std::size_t>, std::vector<PublicKey>> places;
    for (const PublicKey& key : keys) places[holders(key)].push_back(key);
    std::vector<std::vector<PublicKey>> result;
    result.reserve(places.size());
    for (auto& [holders, theirs] : places) result.push_back(std::move(theirs));
    return result;
}

Task<Result<std::vector<SignedKey>>> RemoteSignerPool::sign_approved(signing::Approval approval) {
    const std::optional<SignedChain> chain = options_.chain ? options_.chain() : std::nullopt;
    if (!chain) co_return failure(ErrorCode::kUnavailable, "the chain is not known yet");
    if (!approval.object()) {
        co_return failure(ErrorCode::kInvalidArgument, "a remote signer needs the complete block header or attestation data");
    }
    const bool vote = std::holds_alternative<ethereum::AttestationData>(approval.object()->object);
    const Urgency urgency = vote ? Urgency::kAttestation : Urgency::kBlock;
    Result<std::string> body = signing_request(*chain, *approval.object());
    std::vector<PublicKey> keys = approval.keys();
    co_return co_await ask(std::move(body), approval.signing_root(), std::move(keys), urgency, true);
}

Task<Result<std::vector<SignedKey>>> RemoteSignerPool::sign(Message message, std::vector<PublicKey> keys, Urgency urgency) {
    HOLDFAST_CO_TRY(check_domain(message));
    const std::optional<SignedChain> chain = options_.chain ? options_.chain() : std::nullopt;
    if (!chain) co_return failure(ErrorCode::kUnavailable, "the chain is not known yet");
    Result<std::string> body = signing_request(*chain, message);
    const Root root = ethereum::compute_signing_root(message.object_root, message.domain);
    co_return co_await ask(std::move(body), root, std::move(keys), urgency, false);
}

Task<Result<std::vector<SignedKey>>> RemoteSignerPool::ask(Result<std::string> body, Root signing_root,
                                                           std::vector<PublicKey> keys, Urgency urgency, bool slashable) {
    if (!body) co_return std::move(body).error();
    const Duration limit = urgency <= Urgency::kAggregation ? options_.due_now : options_.ahead;
    auto text = std::make_shared<const std::string>(std::move(body).value());
    auto job = std::make_shared<Job>(
        Job{clock_, signers_, std::move(text), signing_root, urgency, clock_.steady() + kMessageTimeoutFactor * limit});
    if (const std::optional<SignedChain> chain = urgency == Urgency::kBlock ? options_.chain() : std::nullopt) {
        const ethereum::SlotClock slots{chain->spec, chain->genesis.time};
        const Duration rest_of_slot = slots.start_of(slots.slot_at(clock_.now()) + 1) - clock_.now();
        job->end = std::max(job->end, clock_.steady() + std::min(rest_of_slot, slot()));
    }
    job->slashable = slashable;
    for (const PublicKey& key : keys) {
        std::vector<std::size_t> all = holders(key);
        if (all.empty()) co_return failure(ErrorCode::kNotFound, "no remote signer has key " + to_hex(key));
        std::ranges::stable_sort(all, {}, [this](std::size_t i) {
            const RemoteSigner& signer = *signers_[i];
            const bool down = signer.unhealthy() && !signer.usable();
            return std::tuple{signer.penalized(), down, signer.slow(), signer.unhealthy()};
        });
        const Duration timeout = timeout_at(all, limit);
        job->ones.push_back({key, std::move(all), timeout});
    }
    const Executor executor = co_await boost::asio::this_coro::executor;
    const SteadyTime first_timeout = clock_.steady() + limit;
    bool may_repeat = urgency <= Urgency::kAggregation;
    while (std::ranges::any_of(job->ones, &Job::One::open) && clock_.steady() < job->end) {
        job->next = 0;
        TaskGroup group{executor};
        const std::size_t at_once = std::min(job->ones.size(), kTasksPerSigner * signers_.size());
        for (std::size_t i = 0; i < at_once; ++i) group.spawn("ask remote signers", drain_job(job));
        co_await group.join();
        // A signer that returned an invalid signature is dropped; the remaining ones are tried in the next round.
        co_await verify(job);
        // Only a proposal can afford a late repetition: other messages are published together with those of other keys.
        if (!std::exchange(may_repeat, false) || (urgency != Urgency::kBlock && clock_.steady() >= first_timeout)) continue;
        for (Job::One& one : job->ones) one.failed = false;
    }
    std::vector<SignedKey> made;
    for (const Job::One& one : job->ones) {
        if (one.made) made.push_back({one.key, *one.made});
    }
    if (!made.empty() || job->ones.empty()) co_return made;
    const std::optional<Error>& why = job->ones.front().why_not;
    co_return why ? *why : failure(ErrorCode::kUnavailable, "no remote signer responded in time");
}

// A signer that is slow for every request would otherwise pass its probes and sign no duty in time.
Duration RemoteSignerPool::timeout_at(const std::vector<std::size_t>& holders, Duration usual) const {
    std::optional<Duration> fastest;
    for (const std::size_t holder : holders) {
        if (const std::optional<Duration> took = probe_times_[holder]) fastest = std::min(*took, fastest.value_or(*took));
    }
    return std::max(usual, 2 * fastest.value_or(Duration::zero()));
}

Task<void> RemoteSignerPool::drain_job(std::shared_ptr<Job> job) {
    while (job->next < job->ones.size()) {
        const std::size_t which = job->next++;
        if (job->ones[which].open() && job->clock.steady() < job->end) co_await ask_holders(job, which);
    }
}

Task<void> RemoteSignerPool::ask_holders(std::shared_ptr<Job> job, std::size_t which) {
    const Executor executor = co_await boost::asio::this_coro::executor;
    const std::vector<std::size_t> holders = job->ones[which].holders;
    const PublicKey key = job->ones[which].key;
    const Duration timeout = job->ones[which].timeout;
    // No other key waits for a proposal. Its requests stay open, and are repeated in case one of them was lost.
    const bool proposal = job->urgency == Urgency::kBlock;
    const SteadyTime deadline = proposal ? job->end : std::min(job->end, job->clock.steady() + timeout);
    const std::size_t attempts = (proposal ? 2 : 1) * holders.size();
    const auto race = std::make_shared<Race>();
    TaskGroup group{executor};  // cancels outstanding requests on destruction
    for (std::size_t attempt = 0; attempt < attempts; ++attempt) {
        if (race->over() || job->clock.steady() >= deadline) break;
        if (attempt == holders.size() && race->open.empty()) break;  // ask() decides about a repetition after errors
        const std::size_t holder = holders[attempt % holders.size()];
        race->open.insert(holder);
        group.spawn("ask remote signer", ask_one(job, job->signers[holder], race, holder, key, deadline));
        const Duration pause = holders.size() == 1 ? timeout : timeout / 2;
        // Every request times out at the deadline by itself.
        const SteadyTime wait_limit = attempt + 1 == attempts ? deadline + timeout : job->clock.steady() + pause;
        while (!race->over() && !race->open.empty() && job->clock.steady() < wait_limit) {
            co_await race->changed.wait_until(job->clock, wait_limit);
        }
    }
    for (const std::size_t holder : holders) {
        if (!race->made || holder == race->by) break;
        if (race->open.contains(holder)) job->signers[holder]->overtaken();
    }
    Job::One& one = job->ones[which];
    one.made = race->made;
    one.by = race->by;
    one.refused = race->refused;
    if (one.made) co_return;
    one.why_not = race->why_not ? *race->why_not : failure(ErrorCode::kUnavailable, "no remote signer responded in time");
    one.failed = true;
    if (!race->transient) one.holders.clear();
}

Task<void> RemoteSignerPool::ask_one(std::shared_ptr<Job> job, std::shared_ptr<RemoteSigner> signer, std::shared_ptr<Race> race,
                                     std::size_t holder, PublicKey key, SteadyTime deadline) {
    Result<Signature> result = co_await signer->sign(key, job->body, job->urgency, deadline);
    if (job->slashable) signer->on_approved_result({key, job->body, job->urgency == Urgency::kBlock}, result);
    race->open.erase(race->open.find(holder));
    if (!race->over()) {
        if (result) {
            race->made = result.value();
            race->by = holder;
        } else {
            race->transient = race->transient || is_signer_failure(result.error());
            race->refused = result.error().code == ErrorCode::kRefused;
            const ErrorCode code = race->refused ? ErrorCode::kRefused : ErrorCode::kUnavailable;
            if (!race->why_not || race->refused) race->why_not = failure(code, std::move(result).error().message);
        }
    }
    race->changed.notify_all();
}

// Verifies all signatures of the message as a batch, which costs little more than verifying one.
Task<void> RemoteSignerPool::verify(std::shared_ptr<Job> job) {
    std::vector<std::size_t> which;
    std::vector<std::pair<PublicKey, Signature>> made;
    for (std::size_t i = 0; i < job->ones.size(); ++i) {
        const Job::One& one = job->ones[i];
        if (!one.made) continue;
        which.push_back(i);
        made.emplace_back(one.key, *one.made);
    }
    if (made.empty()) co_return;
    auto work = [made, root = job->root, decoded = decoded_] {
        std::vector<bool> right(made.size(), false);
        std::vector<std::size_t> places;
        std::vector<ethereum::DecodedPublicKey> keys;
        std::vector<Signature> signatures;
        for (std::size_t i = 0; i < made.size(); ++i) {
            const std::optional<ethereum::DecodedPublicKey> key = decoded->find(made[i].first);
            if (!key) continue;
            places.push_back(i);
            keys.push_back(*key);
            signatures.push_back(made[i].second);
        }
        SystemRandom random;
        const std::vector<bool> verdicts = ethereum::bls_verify_each(keys, ethereum::HashedMessage{root}, signatures, random);
        for (std::size_t i = 0; i < places.size(); ++i) right[places[i]] = verdicts[i];
        return right;
    };
    const std::vector<bool> right = co_await workers_.run(std::move(work), static_cast<std::size_t>(job->urgency));
    std::set<std::size_t> wrong;
    for (std::size_t i = 0; i < which.size(); ++i) {
        if (right[i]) continue;
        Job::One& one = job->ones[which[i]];
        wrong.insert(one.by);
        one.made.reset();
        one.why_not =
            failure(ErrorCode::kUnavailable, signers_[one.by]->name() + " returned an invalid signature for this key");
    }
    for (Job::One& one : job->ones) {
        if (!one.made) std::erase_if(one.holders, [&wrong](std::size_t holder) { return wrong.contains(holder); });
    }
    for (const std::size_t signer : wrong) signers_[signer]->penalize();
}

Task<void> RemoteSignerPool::list_once(std::shared_ptr<RemoteSigner> signer, SteadyTime deadline) {
    const Result<void> listed = co_await signer->list_keys(deadline);
    static_cast<void>(listed);  // list_keys() logs its own errors
}

Task<Result<void>> RemoteSignerPool::begin(bool needs_keys, SteadyTime deadline) {
    const Executor executor = co_await boost::asio::this_coro::executor;
    for (;;) {
        TaskGroup group{executor};
        const SteadyTime until = std::min(deadline, clock_.steady() + options_.list_timeout);
        for (const auto& signer : signers_) {
            if (!signer->listed().known()) group.spawn("list keys of remote signer", list_once(signer, until));
        }
        co_await group.join();
        merge_lists();
        const bool has_responded =
            std::ranges::any_of(signers_, &RemoteSigner::sent_empty_list) || !listed_and_excluded().empty();
        const bool awaits_keys = options_.may_be_empty && has_responded;
        if (!needs_keys || !keys_.empty() || awaits_keys) co_return success();
        if (clock_.steady() + kListRetryInterval >= deadline) break;
        co_await sleep_for(clock_, kListRetryInterval);
    }
    std::string details;
    for (const RemoteSignerState& state : states()) {
        details += (details.empty() ? "" : "; ") + state.name + ": " + (state.detail.empty() ? "no usable key" : state.detail);
    }
    co_return failure(ErrorCode::kUnavailable, "no remote signer lists a key: " + details);
}

std::vector<RemoteSignerState> RemoteSignerPool::states() const {
    std::vector<RemoteSignerState> result;
    for (const auto& signer : signers_) result.push_back(signer->state());
    return result;
}

std::vector<PublicKey> RemoteSignerPool::listed_and_excluded() const {
    std::set<PublicKey> both;
    for (const auto& signer : signers_) {
        for (const PublicKey& key : signer->listed().keys()) {
            if (options_.excluded.contains(key)) both.insert(key);
        }
    }
    return {both.begin(), both.end()};
}

}  // namespace holdfast::signing
