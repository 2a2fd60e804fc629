#include "shared/duties/parallel_signing.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "shared/base/notifier.hpp"

namespace holdfast::duties {

namespace {

// The first backend to finish waits for the others as long as it took itself, within these bounds, so a dead backend barely
// delays the others' keys.
constexpr Duration kBatchWaitMin = std::chrono::milliseconds{5};
constexpr Duration kBatchWaitMax = std::chrono::milliseconds{50};

}  // namespace

struct ParallelSigning::State {
    std::vector<SignedBatch> ready{};
    std::size_t open{0};
    Notifier changed{};
};

ParallelSigning::ParallelSigning(Executor executor, Clock& clock, const signing::SigningDoor& signer,
                                 std::vector<PublicKey> keys, Sign sign)
    : clock_{clock}, sign_{std::move(sign)}, state_{std::make_shared<State>()}, group_{std::move(executor)} {
    if (!keys.empty()) backends_ = signer.by_place(std::move(keys));
}

Task<std::optional<SignedBatch>> ParallelSigning::next() {
    std::vector<std::vector<PublicKey>> backends = std::exchange(backends_, {});
    if (backends.size() == 1) {
        std::vector<PublicKey> keys = std::move(backends.front());
        SignedBatch only = co_await sign_(std::move(keys));
        co_return only;
    }
    if (!backends.empty()) begun_ = clock_.steady();
    for (std::vector<PublicKey>& keys : backends) {
        ++state_->open;
        Task<SignedBatch> signing = sign_(std::move(keys));
        group_.spawn("signing at one backend", sign_at(state_, std::move(signing)));
    }
    while (state_->ready.empty() && state_->open > 0) co_await state_->changed.wait();
    const SteadyTime batch_end = clock_.steady() + std::clamp(clock_.steady() - begun_, kBatchWaitMin, kBatchWaitMax);
    while (state_->open > 0 && clock_.steady() < batch_end) co_await state_->changed.wait_until(clock_, batch_end);
    if (state_->ready.empty()) co_return std::nullopt;
    SignedBatch all;
    for (SignedBatch& part : std::exchange(state_->ready, {})) {
        std::ranges::move(part.keys, std::back_inserter(all.keys));
        std::ranges::move(part.made, std::back_inserter(all.made));
        if (!part.why_not.empty()) all.why_not = std::move(part.why_not);
    }
    co_return all;
}

Task<void> ParallelSigning::sign_at(std::shared_ptr<State> state, Task<SignedBatch> signing) {
    SignedBatch part = co_await std::move(signing);
    state->ready.push_back(std::move(part));
    --state->open;
    state->changed.notify_all();
}

}  // namespace holdfast::duties
