#include "signer/attestation_batcher.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::signer {

namespace {

constexpr std::size_t kInFlightMax = 2;
// A batch with undecidable keys stays in flight until its deadline. Later batches wait for it at most this long.
constexpr Duration kHeldMax = std::chrono::milliseconds{50};
// Gathering stops at this size, so that signing starts while further requests are still being read.
constexpr std::size_t kGatheredMax = 256;
// Iterations of the I/O loop: data read in one iteration is processed in the next.
constexpr int kQuietTurns = 2;

}  // namespace

struct AttestationBatcher::Batch {
    std::vector<PublicKey> keys{};
    SteadyTime since{};  // when the first key was requested
    std::unordered_map<PublicKey, Outcome> outcomes{};
    bool done{false};
    Notifier decided{};
};

struct AttestationBatcher::Message {
    explicit Message(SigningRequest its_request) : request{std::move(its_request)} {}
    SigningRequest request;
    std::size_t in_flight{0};
    std::shared_ptr<Batch> next{};  // still accepting keys
    Notifier changed{};
};

Failure to_failure(const protection::Denial& denial, const std::string& what) {
    using Kind = protection::Denial::Kind;
    const bool refused = denial.kind == Kind::kRefused || denial.kind == Kind::kFenced;
    return {
        refused ? ResultCode::kRefused : ResultCode::kNoQuorum,
        what +
            (refused ? " was not signed because the protectors refuse it: " : " was not signed because there is no quorum: ") +
            denial.reason};
}

Task<std::unordered_map<PublicKey, Outcome>> sign_approved(std::shared_ptr<signing::SigningDoor> signer,
                                                           protection::Decision decision, std::string what) {
    std::unordered_map<PublicKey, Outcome> outcomes;
    for (const protection::Denial& denial : decision.denials) outcomes.emplace(denial.key, to_failure(denial, what));
    for (signing::Approval& approval : decision.approvals) {
        const std::vector<PublicKey> keys = approval.keys();
        const Result<std::vector<signing::SignedKey>> made = co_await signer->sign_approved(std::move(approval));
        if (made) {
            for (const signing::SignedKey& one : made.value()) outcomes.emplace(one.key, one.signature);
        } else {
            for (const PublicKey& key : keys) outcomes.emplace(key, Failure{ResultCode::kFailed, made.error().message});
        }
    }
    co_return outcomes;
}

std::shared_ptr<AttestationBatcher::Batch> AttestationBatcher::join(const SigningRequest& request,
                                                                    const std::vector<PublicKey>& keys) {
    std::shared_ptr<Message>& place = messages_[request.signing_root];
    if (!place) {
        place = std::make_shared<Message>(request);
        const std::shared_ptr<signing::SigningDoor> signer = signer_();
        // Precompute the key-independent part while waiting for the quorum.
        signer->prepare(request.signing_root, signer->key_count() / slots_per_epoch_);
    }
    const std::shared_ptr<Message> message = place;
    const bool first = message->next == nullptr;
    if (first) message->next = std::make_shared<Batch>();
    std::shared_ptr<Batch> batch = message->next;
    if (first) batch->since = clock_.steady();
    batch->keys.insert(batch->keys.end(), keys.begin(), keys.end());
    // The task may take the keys before spawn() returns.
    if (first) tasks_.spawn("attestations", run(message, batch));
    return batch;
}

Task<std::vector<Outcome>> AttestationBatcher::sign(SigningRequest request, std::vector<PublicKey> keys) {
    HOLDFAST_ASSERT(std::holds_alternative<AttestationToSign>(request.what));
    const std::shared_ptr<Batch> batch = join(request, keys);
    while (!batch->done) co_await batch->decided.wait();
    std::vector<Outcome> outcomes;
    outcomes.reserve(keys.size());
    for (const PublicKey& key : keys) {
        const auto found = batch->outcomes.find(key);
        outcomes.push_back(found != batch->outcomes.end()
                               ? found->second
                               : Failure{ResultCode::kFailed, "the quorum returned no decision for this key"});
    }
    co_return outcomes;
}

// Yields until the I/O loop has read all pending input without adding a key to the batch.
Task<void> AttestationBatcher::gather(std::shared_ptr<Batch> batch) {
    std::size_t keys = 0;
    for (int quiet = 0; quiet < kQuietTurns && batch->keys.size() < kGatheredMax; ++quiet) {
        if (batch->keys.size() > keys) quiet = 0;
        keys = batch->keys.size();
        co_await boost::asio::post(boost::asio::use_awaitable);
    }
}

Task<void> AttestationBatcher::run(std::shared_ptr<Message> message, std::shared_ptr<Batch> batch) {
    const SteadyTime go_at = batch->since + kHeldMax;
    bool held = message->in_flight >= kInFlightMax;
    while (held) {
        const bool in_time = co_await message->changed.wait_until(clock_, go_at);
        held = in_time && message->in_flight >= kInFlightMax;
    }
    co_await gather(batch);
    message->next.reset();
    ++message->in_flight;
    const AttestationToSign attestation = std::get<AttestationToSign>(message->request.what);
    std::vector<PublicKey> keys = batch->keys;
    protection::Decision decision = co_await quorum_.approve_attestation(attestation.data, attestation.domain, std::move(keys),
                                                                         batch->since + kQuorumTime, Slot{});
    --message->in_flight;
    message->changed.notify_all();
    if (message->in_flight == 0 && !message->next) messages_.erase(message->request.signing_root);
    std::string what = describe(message->request);
    std::shared_ptr<signing::SigningDoor> signer = signer_();
    batch->outcomes = co_await sign_approved(std::move(signer), std::move(decision), std::move(what));
    batch->done = true;
    batch->decided.notify_all();
}

Task<void> AttestationBatcher::stop() {
    tasks_.cancel();
    co_await tasks_.join();
}

}  // namespace holdfast::signer
