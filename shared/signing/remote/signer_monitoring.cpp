// The part of RemoteSignerPool that monitors which signers work, and for which keys.
#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <iterator>
#include <utility>

#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/signing/remote/remote_signer_pool.hpp"

namespace holdfast::signing {

namespace {

// A failure may concern only one key, so a probe tries several.
constexpr std::size_t kProbeKeys = 3;
constexpr Duration kMainnetSlot = std::chrono::seconds{12};
constexpr std::int64_t kMainnetSlotsPerEpoch = 32;

// The selection proof of the current slot: not slashable, known to every signer, and without a trace in its database.
Message probe_message(const SignedChain& chain, WallTime now) {
    const Slot slot = ethereum::SlotClock{chain.spec, chain.genesis.time}.slot_at(now);
    const Domain domain = ethereum::domain_at(chain.spec, chain.genesis.validators_root, ethereum::kDomainSelectionProof,
                                              chain.spec.epoch_of(slot));
    return {MessageKind::kSelectionProof, ethereum::ssz::hash_tree_root(slot), domain, ethereum::ssz::serialize(slot), slot};
}

// An aggregate without attesters. It names its fork as a block does, but is not slashable, and no beacon node accepts it.
Message fork_probe_message(const SignedChain& chain, Slot slot) {
    namespace schema = ethereum::schema;
    const Epoch epoch = chain.spec.epoch_of(slot);
    const ethereum::BlockTypes& types = chain.types->of(chain.spec.fork_at(epoch).name);
    ethereum::AttestationData data;
    data.slot = slot;
    data.target.epoch = epoch;
    const Signature infinity{{0xC0}};
    const ethereum::ssz::Bytes no_bits{1};
    const ethereum::ssz::Bytes no_committees(schema::type_of(*types.attestation, "committee_bits")->fixed_size);
    const schema::Object aggregate =
        schema::assemble(types.attestation, {no_bits, ethereum::ssz::serialize(data), infinity.bytes, no_committees});
    const schema::Object proof = schema::assemble(
        types.aggregate_and_proof, {ethereum::ssz::serialize(ValidatorIndex{}), aggregate.bytes, infinity.bytes});
    const Domain domain =
        ethereum::domain_at(chain.spec, chain.genesis.validators_root, ethereum::kDomainAggregateAndProof, epoch);
    return {MessageKind::kAggregateAndProof, proof.root(), domain, proof.bytes, slot};
}

// The current slot, and the first slots of the forks of the next week that this release knows.
std::vector<Slot> fork_probe_slots(const SignedChain& chain, WallTime now) {
    const ethereum::SlotClock clock{chain.spec, chain.genesis.time};
    const Epoch current = chain.spec.epoch_of(clock.slot_at(now));
    const Epoch last = chain.spec.epoch_of(clock.slot_at(now + std::chrono::days{7}));
    std::vector<Slot> slots{clock.slot_at(now)};
    for (const ethereum::Fork& fork : chain.spec.forks()) {
        if (fork.epoch > current && fork.epoch <= last) slots.push_back(chain.spec.first_slot(fork.epoch));
    }
    std::erase_if(slots, [&chain](Slot slot) {
        const ethereum::ForkName fork = chain.spec.fork_at(chain.spec.epoch_of(slot)).name;
        return fork < ethereum::ForkName::kElectra || fork == ethereum::ForkName::kUnknown;
    });
    return slots;
}

}  // namespace

Duration RemoteSignerPool::slot() const {
    const std::optional<SignedChain> chain = options_.chain ? options_.chain() : std::nullopt;
    return chain ? chain->spec.slot_duration() : kMainnetSlot;
}

Duration RemoteSignerPool::epoch() const {
    const std::optional<SignedChain> chain = options_.chain ? options_.chain() : std::nullopt;
    return slot() * (chain ? static_cast<std::int64_t>(chain->spec.slots_per_epoch()) : kMainnetSlotsPerEpoch);
}

void RemoteSignerPool::follow(TaskGroup& background) {
    for (std::size_t i = 0; i < signers_.size(); ++i) background.spawn("remote signer " + signers_[i]->name(), watch(i));
}

Task<void> RemoteSignerPool::watch(std::size_t index) {
    const std::shared_ptr<RemoteSigner> signer = signers_[index];
    SteadyTime listed = clock_.steady();
    SteadyTime refreshed = listed;
    SteadyTime probed = listed;
    for (;;) {
        co_await signer->check_health(clock_.steady() + options_.health_timeout);
        if (!signer->listed().known()) co_await update_list(index, false);
        const bool doubted = options_.may_probe && (signer->suspect() || !signer->usable());
        const bool faulty = signer->unhealthy() || signer->rejects_a_fork();
        if (signer->needs_probe() || clock_.steady() >= probed + (faulty ? slot() : epoch())) {
            probed = clock_.steady();
            co_await probe(index);
        }
        const bool in_turn = clock_.steady() >= listed + epoch();
        const bool early = clock_.steady() >= refreshed + slot() && (doubted || misses_keys());
        if (signer->reachable() && (in_turn || early)) {
            refreshed = clock_.steady();
            if (in_turn) listed = refreshed;
            co_await update_list(index, !in_turn);
        }
        co_await sleep_for(clock_, options_.health_interval);
    }
}

Task<void> RemoteSignerPool::examine() {
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < signers_.size(); ++i) group.spawn("examine remote signer", examine_one(i));
    co_await group.join();
}

Task<void> RemoteSignerPool::examine_one(std::size_t index) {
    co_await signers_[index]->check_health(clock_.steady() + options_.health_timeout);
    co_await update_list(index, true);
    co_await probe(index);
}

Task<void> RemoteSignerPool::update_list(std::size_t index, bool out_of_turn) {
    const Result<void> listed = co_await signers_[index]->list_keys(clock_.steady() + options_.list_timeout, out_of_turn);
    if (listed) merge_lists();
}

// The key that worked last time comes first. The others change from one probe to the next.
std::vector<PublicKey> RemoteSignerPool::probe_keys(std::size_t index) {
    std::vector<PublicKey> candidates;
    for (const auto& [offering, keys] : by_offer_) {
        if (std::ranges::find(offering, index) == offering.end()) continue;
        std::ranges::copy_if(keys, std::back_inserter(candidates), options_.may_probe);
    }
    std::vector<PublicKey> chosen;
    const auto known = std::ranges::find(candidates, probed_keys_[index]);
    if (known != candidates.end()) {
        chosen.push_back(*known);
        candidates.erase(known);
    }
    const std::size_t count = std::min(candidates.size(), kProbeKeys - chosen.size());
    for (std::size_t i = 0; i < count; ++i) {
        chosen.push_back(candidates[(probes_ + i * candidates.size() / count) % candidates.size()]);
    }
    ++probes_;
    return chosen;
}

Task<void> RemoteSignerPool::probe(std::size_t index) {
    const std::optional<SignedChain> chain = options_.chain ? options_.chain() : std::nullopt;
    if (!options_.may_probe || !chain) co_return;
    const std::shared_ptr<RemoteSigner> signer = signers_[index];
    const Message message = probe_message(*chain, clock_.now());
    Result<std::string> text = signing_request(*chain, message);
    if (!text) co_return;
    const auto body = std::make_shared<const std::string>(std::move(text).value());
    const Root root = ethereum::compute_signing_root(message.object_root, message.domain);
    const std::vector<PublicKey> keys = probe_keys(index);
    // A signer that also fails its health check is not waited for longer than a duty would wait.
    const SteadyTime deadline = clock_.steady() + (signer->unhealthy() ? options_.due_now : options_.ahead);
    std::optional<Result<void>> outcome;
    std::optional<Duration> probe_time;
    for (const PublicKey& key : keys) {
        if (!options_.may_probe(key) || !std::ranges::binary_search(keys_, key)) continue;  // deleted meanwhile
        const SteadyTime start = clock_.steady();
        const Result<Signature> signature = co_await signer->sign_for_probe(key, body, deadline);
        if (!signature) {
            outcome.emplace(signature.error());
            continue;
        }
        const Duration took = clock_.steady() - start;
        auto verify = [key, root, made = signature.value()] { return ethereum::bls_verify(key, root, made); };
        const bool valid = co_await workers_.run(std::move(verify), static_cast<std::size_t>(Urgency::kAhead));
        if (valid) {
            probed_keys_[index] = key;
            probe_time = took;
            outcome.emplace(success());
            break;
        }
        outcome.emplace(failure(ErrorCode::kMalformed, "the signature is invalid"));
    }
    probe_times_[index] = probe_time;
    if (outcome && outcome->has_value()) {
        Result<void> repeated = co_await repeat_failed_request(index, body);
        outcome.emplace(std::move(repeated));
    }
    const bool passed = outcome && outcome->has_value();
    signer->on_probe(std::move(outcome));
    if (passed) co_await probe_forks(signer, *chain, probed_keys_[index].value_or(PublicKey{}));
}

// A signer whose database is locked or down still makes test signatures. Nothing new may be signed to test that database, so
// the request that failed is repeated: the quorum has approved and recorded it. The signature is discarded.
Task<Result<void>> RemoteSignerPool::repeat_failed_request(std::size_t index, RemoteSigner::Body test_body) {
    const std::shared_ptr<RemoteSigner> signer = signers_[index];
    const std::optional<RemoteSigner::ApprovedRequest> failed = signer->failed_request();
    if (!failed) co_return success();
    // A key that fails the test signature too is broken itself, and says nothing about the other keys.
    const auto is_in_use = [this, &failed] {
        return has(failed->key) && options_.may_probe(failed->key) &&
               !(options_.is_suspended && options_.is_suspended(failed->key));
    };
    bool key_works = probed_keys_[index] == failed->key;
    if (!key_works && is_in_use()) {
        const Result<Signature> test =
            co_await signer->sign_for_probe(failed->key, test_body, clock_.steady() + options_.ahead);
        key_works = test.has_value();
    }
    if (key_works && is_in_use()) {
        const SteadyTime start = clock_.steady();
        const Result<Signature> repeated = co_await signer->sign_for_probe(failed->key, failed->body, start + options_.ahead);
        // A duty may have been signed meanwhile. A refusal shows that the database works.
        if (!repeated && is_signer_failure(repeated.error()) && signer->failed_request())
            co_return with_context(failed->is_block ? "it signs no blocks" : "it signs no blocks or attestations",
                                   repeated.error());
        if (repeated) probe_times_[index] = std::max(probe_times_[index].value_or(Duration{}), clock_.steady() - start);
    }
    signer->forget_failed_request();
    co_return success();
}

// An outdated signer passes the probe above, and then rejects every block.
Task<void> RemoteSignerPool::probe_forks(std::shared_ptr<RemoteSigner> signer, SignedChain chain, PublicKey key) {
    std::string problem;
    const std::vector<Slot> slots = fork_probe_slots(chain, clock_.now());
    for (const Slot slot : slots) {
        Result<std::string> text = signing_request(chain, fork_probe_message(chain, slot));
        if (!text || !options_.may_probe(key)) co_return;
        const auto body = std::make_shared<const std::string>(std::move(text).value());
        const Result<Signature> signature = co_await signer->sign_for_probe(key, body, clock_.steady() + options_.ahead);
        if (signature) continue;
        // Other failures say nothing about the format.
        if (signature.error().http_status != 400 && signature.error().http_status != 500) co_return;
        const ethereum::Fork fork = chain.spec.fork_at(chain.spec.epoch_of(slot));
        problem = "it rejects messages of fork " + std::string{to_string(fork.name)} + ", so from epoch " +
                  to_string(fork.epoch) +
                  " on blocks or their payloads will be lost; upgrade it. Its response: " + signature.error().message;
        break;
    }
    signer->on_fork_probe(problem);
}

std::vector<PublicKey> RemoteSignerPool::unlisted() const {
    const auto found = by_offer_.find({});
    return found == by_offer_.end() ? std::vector<PublicKey>{} : found->second;
}

bool RemoteSignerPool::all_respond() const {
    return std::ranges::all_of(signers_, [](const auto& signer) { return signer->reachable() && signer->listed().known(); });
}

bool RemoteSignerPool::misses_keys() const {
    return (options_.lacks_keys && options_.lacks_keys()) ||
           std::ranges::any_of(unlisted(), [this](const PublicKey& key) { return is_active(key); });
}

std::vector<PublicKey> RemoteSignerPool::out_of_reach() const {
    const auto usable = [this](std::size_t i) { return signers_[i]->usable(); };
    std::vector<PublicKey> lost;
    for (const auto& [offering, keys] : by_offer_) {
        if (offering.empty()) {
            std::ranges::copy_if(keys, std::back_inserter(lost), [this](const PublicKey& key) { return is_active(key); });
        } else if (std::ranges::none_of(offering, usable)) {
            lost.insert(lost.end(), keys.begin(), keys.end());
        }
    }
    return lost;
}

bool RemoteSignerPool::has_refusal() const {
    const SteadyTime since = clock_.steady() - 2 * epoch();
    return std::ranges::any_of(signers_, [since](const auto& signer) { return signer->refuses(since); });
}

bool RemoteSignerPool::has_health_warning() const {
    return std::ranges::any_of(
        signers_, [](const auto& signer) { return signer->usable() && (signer->unhealthy() || signer->rejects_a_fork()); });
}

}  // namespace holdfast::signing
