#include "distributed/instance/signature_tester.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "shared/base/log.hpp"
#include "shared/ethereum/signing_root.hpp"

namespace holdfast::distributed {

namespace {

// Between two runs, so that a peer cannot keep the signer busy.
constexpr Duration kTestPause = std::chrono::seconds{2};

}  // namespace

SignatureTester::SignatureTester(Dependencies deps)
    : deps_{std::move(deps)},
      keys_{deps_.lock, deps_.me},
      message_{test_message(deps_.domain)},
      signing_root_{ethereum::compute_signing_root(message_.object_root, message_.domain)},
      signing_{deps_.executor} {}

Task<Result<TestSignatures>> SignatureTester::collect() {
    if (collected_) co_return failure(ErrorCode::kUnavailable, "another test is running");
    const std::size_t validators = deps_.lock.validators.size();
    collected_.emplace().domain = deps_.domain;
    collected_->nodes.resize(deps_.lock.definition.operators.size());
    // Also if the request is cancelled.
    const std::shared_ptr<void> reset{nullptr, [this](void* /*none*/) { collected_.reset(); }};
    const PartialSignatures request{true, {{{signing_root_, message_.slot, {}}, {}}}};
    deps_.transport.send(Lane::kPriority, encode(request), {});
    request_own(deps_.me);
    const SteadyTime deadline = deps_.clock.steady() + test_timeout(validators);
    const auto is_complete = [validators](const auto& node) { return node.size() == validators; };
    while (!std::ranges::all_of(collected_->nodes, is_complete) && deps_.clock.steady() < deadline) {
        co_await changed_.wait_until(deps_.clock, deadline);
    }
    co_return *collected_;
}

void SignatureTester::on_message(std::size_t author, const PartialSignatures& message) {
    if (message.all.size() != 1 || message.all.front().message.root != signing_root_) return;
    const Shares& shares = message.all.front().shares;
    if (shares.empty()) request_own(author);
    keep(author, shares);
}

Task<void> SignatureTester::stop() {
    signing_.cancel();
    co_await signing_.join();
}

void SignatureTester::request_own(std::size_t requester) {
    requesters_.insert(requester);
    if (signing_.size() == 0) signing_.spawn("test signatures", sign_for_requesters());
}

Task<void> SignatureTester::sign_for_requesters() {
    while (!requesters_.empty()) {
        std::vector<PublicKey> ours = deps_.signer.keys();
        // Halted and unknown keys are refused whatever the checkpoints, also before their deposit.
        std::vector<PublicKey> validators = keys_.validator_keys_of(ours);
        const ethereum::AttestationData any_data;
        const protection::Preview preview =
            co_await deps_.quorum.preview(any_data, std::move(validators), Slot{}, deps_.clock.steady() + kTestPause / 2);
        std::set<PublicKey> unknown;
        for (const auto& [key, verdict] : preview.refusals) {
            if (verdict.reason == protection::Reason::kUnknownValidator) unknown.insert(key);
        }
        std::erase_if(ours, [&](const PublicKey& share) {
            const PublicKey validator = keys_.validator_key_of(share);
            return validator == share || deps_.quorum.is_halted(validator) || unknown.contains(validator);
        });
        const auto made = co_await deps_.signer.sign(message_, std::move(ours), signing::Urgency::kAhead);
        Shares shares;
        if (made) {
            for (const signing::SignedKey& one : made.value())
                shares.push_back({static_cast<std::uint32_t>(*keys_.index_of(keys_.validator_key_of(one.key))), one.signature});
        } else {
            log_warn("Cannot sign for `holdfast distributed test`: {}", made.error().message);
        }
        for (const std::size_t requester : std::exchange(requesters_, {})) deliver(requester, shares);
        co_await sleep_for(deps_.clock, kTestPause);
    }
}

void SignatureTester::deliver(std::size_t to, const Shares& shares) {
    if (to == deps_.me) return keep(to, shares);
    for (std::span rest{shares}; !rest.empty();) {
        const std::span part = rest.first(std::min(rest.size(), kSharesPerMessage));
        rest = rest.subspan(part.size());
        const PartialSignatures response{false, {{{signing_root_, message_.slot, {}}, {part.begin(), part.end()}}}};
        deps_.transport.send(Lane::kPriority, encode(response), to);
    }
}

void SignatureTester::keep(std::size_t author, const Shares& shares) {
    if (!collected_) return;
    for (const PartialSignatures::Share& share : shares) {
        if (share.validator < deps_.lock.validators.size()) collected_->nodes[author].emplace(share.validator, share.signature);
    }
    changed_.notify_all();
}

}  // namespace holdfast::distributed
