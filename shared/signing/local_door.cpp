#include "shared/signing/local_door.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/this_coro.hpp>
#include <functional>
#include <utility>

#include "shared/base/assert.hpp"
#include "shared/base/task_group.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::signing {

namespace {

// Signatures made in one go. Small, because what is urgent waits until a thread has finished its piece: some ten milliseconds.
constexpr std::size_t kPieceMax = 16;
// With a table, one signature by itself costs 1.8 times what it does in a piece of 16, in one of 4 1.15 times.
constexpr std::size_t kPieceMin = 4;
// Each thread's share comes in so many pieces: what a thread that is held up (the machine has other work) leaves undone is
// little.
constexpr std::size_t kPiecesPerThread = 2;
constexpr std::size_t kRecentMax = 4;

}  // namespace

// One message being signed; shared with the threads, so that it lives as long as any of them works.
struct LocalDoor::Job {
    std::shared_ptr<const KeyVault> vault;
    std::shared_ptr<PreparedMessage> message;
    std::vector<std::size_t> places;
    std::vector<SignedKey> signatures;
    std::atomic<bool> given_up{false};

    Job(std::shared_ptr<const KeyVault> from, std::shared_ptr<PreparedMessage> what, std::vector<std::size_t> which)
        : vault{std::move(from)}, message{std::move(what)}, places{std::move(which)} {}
};

LocalDoor::LocalDoor(LoadedKeys keys, WorkerPool& workers, Arithmetic arithmetic) : workers_{workers}, arithmetic_{arithmetic} {
    use(std::move(keys));
}

void LocalDoor::use(LoadedKeys keys) {
    keys_ = std::move(keys.keys);
    vault_ = std::make_shared<const KeyVault>(std::move(keys.vault));
    HOLDFAST_ASSERT(keys_.size() == vault_->size());
    places_.clear();
    places_.reserve(keys_.size());
    for (std::size_t i = 0; i < keys_.size(); ++i) places_.emplace(keys_[i], i);
}

// Into a vault of its own: threads may be reading the one that there is.
void LocalDoor::add(const LoadedKeys& more) {
    LoadedKeys all;
    for (std::size_t i = 0; i < keys_.size(); ++i) all.vault.add(vault_->at(i));
    all.keys = keys_;
    for (std::size_t i = 0; i < more.keys.size(); ++i) {
        if (!places_.emplace(more.keys[i], all.keys.size()).second) continue;
        all.vault.add(more.vault.at(i));
        all.keys.push_back(more.keys[i]);
    }
    use(std::move(all));
}

void LocalDoor::remove(const std::vector<PublicKey>& keys) {
    for (const PublicKey& key : keys) places_.erase(key);
    LoadedKeys rest;
    for (std::size_t i = 0; i < keys_.size(); ++i) {
        if (!places_.contains(keys_[i])) continue;
        rest.vault.add(vault_->at(i));
        rest.keys.push_back(keys_[i]);
    }
    use(std::move(rest));
}

Result<std::vector<std::size_t>> LocalDoor::find(const std::vector<PublicKey>& keys) const {
    std::vector<std::size_t> places;
    places.reserve(keys.size());
    for (const PublicKey& key : keys) {
        const auto found = places_.find(key);
        if (found == places_.end()) return failure(ErrorCode::kNotFound, "key " + to_hex(key) + " is not loaded");
        places.push_back(found->second);
    }
    return places;
}

// Whoever asked is done, or gone: what has not been begun is not needed.
struct LocalDoor::GiveUp {
    std::shared_ptr<Job> job;
    explicit GiveUp(std::shared_ptr<Job> of) : job{std::move(of)} {}
    GiveUp(const GiveUp&) = delete;
    GiveUp& operator=(const GiveUp&) = delete;
    ~GiveUp() { job->given_up = true; }
};

void LocalDoor::sign_piece(Job& job, std::size_t first, std::size_t last) {
    if (job.given_up) return;
    std::vector<SecretView> secrets;
    secrets.reserve(last - first);
    for (std::size_t i = first; i < last; ++i) secrets.push_back(job.vault->at(job.places[i]));
    std::vector<Signature> made(secrets.size());
    job.message->sign(secrets, made);
    for (std::size_t i = first; i < last; ++i) job.signatures[i].signature = made[i - first];
}

std::size_t LocalDoor::piece_size(std::size_t signatures, std::size_t threads, Urgency urgency, Arithmetic arithmetic) {
    // Without a table, a signature costs the same in any piece.
    const bool table = PreparedMessage::uses_table(signatures, arithmetic);
    if (table && urgency >= Urgency::kSoon) return kPieceMax;
    const std::size_t shares = std::max<std::size_t>(1, threads) * kPiecesPerThread;
    return std::clamp<std::size_t>((signatures + shares - 1) / shares, table ? kPieceMin : 1, kPieceMax);
}

Task<void> LocalDoor::run_piece(WorkerPool& workers, std::shared_ptr<Job> job, std::size_t first, std::size_t last,
                                Urgency urgency) {
    auto work = [job, first, last] {
        sign_piece(*job, first, last);
        return true;
    };
    co_await workers.run(std::move(work), static_cast<std::size_t>(urgency));
}

std::shared_ptr<PreparedMessage> LocalDoor::message(const Root& root, std::size_t signatures) const {
    auto made = std::make_shared<PreparedMessage>(root, signatures, arithmetic_);
    const auto known = std::ranges::find(recent_, root, [](const auto& one) { return one->signing_root(); });
    return known != recent_.end() && ((*known)->for_many() || !made->for_many()) ? *known : made;
}

void LocalDoor::keep(std::shared_ptr<PreparedMessage> message) {
    std::erase_if(recent_, [&message](const auto& one) { return one->signing_root() == message->signing_root(); });
    recent_.push_front(std::move(message));
    if (recent_.size() > kRecentMax) recent_.pop_back();
}

void LocalDoor::prepare(const Root& signing_root, std::size_t signatures) {
    const std::shared_ptr<PreparedMessage> prepared = message(signing_root, signatures);
    keep(prepared);
    workers_.start([prepared] { prepared->prepare(); }, static_cast<std::size_t>(Urgency::kBlock));
}

Task<Result<std::vector<SignedKey>>> LocalDoor::sign_approved(signing::Approval approval) {
    const Root root = approval.signing_root();
    std::vector<PublicKey> keys = approval.keys();
    // One that was taken away while the quorum was asked keeps no other from its vote.
    const auto is_here = [this](const PublicKey& key) { return has(key); };
    if (std::ranges::any_of(keys, is_here)) std::erase_if(keys, std::not_fn(is_here));
    // Whatever is approved, block or attestation, is due now and comes before what isn't slashable.
    co_return co_await sign_root(root, std::move(keys), Urgency::kBlock);
}

Task<Result<std::vector<SignedKey>>> LocalDoor::sign(Message message, std::vector<PublicKey> keys, Urgency urgency) {
    HOLDFAST_CO_TRY(check_domain(message));
    const Root root = ethereum::compute_signing_root(message.object_root, message.domain);
    co_return co_await sign_root(root, std::move(keys), urgency);
}

Task<Result<std::vector<SignedKey>>> LocalDoor::sign_root(Root root, std::vector<PublicKey> keys, Urgency urgency) {
    HOLDFAST_CO_TRY(auto places, find(keys));
    const auto job = std::make_shared<Job>(vault_, message(root, keys.size()), std::move(places));
    if (job->message->for_many()) keep(job->message);
    for (const PublicKey& key : keys) job->signatures.push_back({key, {}});
    const GiveUp at_the_end{job};
    const std::size_t count = keys.size();
    const std::size_t piece = piece_size(count, workers_.threads(), urgency, arithmetic_);
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t first = 0; first < count; first += piece) {
        group.spawn("sign", run_piece(workers_, job, first, std::min(first + piece, count), urgency));
    }
    co_await group.join();
    std::erase_if(job->signatures, [this](const SignedKey& one) { return !has(one.key); });
    if (job->signatures.empty() && count > 0) co_return failure(ErrorCode::kNotFound, "the key was removed during signing");
    co_return std::move(job->signatures);
}

}  // namespace holdfast::signing
