#include "instance/earnings/outcome_queue.hpp"

#include <iterator>
#include <utility>

namespace holdfast::instance {

namespace {

// An epoch's rewards are requested two epochs after its start.
constexpr std::uint64_t kIncludedEpochs = 4;

std::size_t queued_bytes(const duties::DutyOutcome& outcome) {
    return sizeof(outcome) + outcome.detail.size() + outcome.validators.size() * sizeof(ValidatorIndex);
}

}  // namespace

void OutcomeQueue::add(const duties::DutyOutcome& outcome, Epoch epoch) {
    using duties::DutyKind;
    using duties::DutyResult;
    if (outcome.result == DutyResult::kMissed || outcome.kind == DutyKind::kProposal) {
        bytes_ += queued_bytes(waiting_.emplace_back(outcome));
        drop_oldest();
    } else if (outcome.kind == DutyKind::kAttestation &&
               (outcome.result == DutyResult::kDone || outcome.result == DutyResult::kDonePoorly)) {
        std::vector<ValidatorIndex>& included = included_[epoch];
        included.insert(included.end(), outcome.validators.begin(), outcome.validators.end());
        std::erase_if(included_, [epoch](const auto& entry) {
            return entry.first + kIncludedEpochs <= epoch || epoch + kIncludedEpochs <= entry.first;
        });
    }
}

std::vector<duties::DutyOutcome> OutcomeQueue::take() {
    std::vector<duties::DutyOutcome> all{std::make_move_iterator(waiting_.begin()), std::make_move_iterator(waiting_.end())};
    waiting_.clear();
    bytes_ = 0;
    return all;
}

void OutcomeQueue::put_back(std::vector<duties::DutyOutcome> outcomes) {
    for (const duties::DutyOutcome& outcome : outcomes) bytes_ += queued_bytes(outcome);
    waiting_.insert(waiting_.begin(), std::make_move_iterator(outcomes.begin()), std::make_move_iterator(outcomes.end()));
    drop_oldest();
}

void OutcomeQueue::remove_after(Slot fork, const Calendar& calendar) {
    using enum duties::DutyKind;
    const Epoch first = calendar.first_attestation_epoch_after(fork);
    included_.erase(included_.lower_bound(first), included_.end());
    std::vector<duties::DutyOutcome> kept = take();
    std::erase_if(kept, [&](const duties::DutyOutcome& one) {
        if (one.kind == kAttestation) return calendar.epoch_of(one.slot) >= first;
        return one.slot >= fork && (one.kind == kProposal || one.kind == kEnvelope || one.kind == kSyncMessage);
    });
    put_back(std::move(kept));
}

std::vector<ValidatorIndex> OutcomeQueue::included(Epoch epoch) const {
    const auto found = included_.find(epoch);
    return found == included_.end() ? std::vector<ValidatorIndex>{} : found->second;
}

void OutcomeQueue::drop_oldest() {
    while (bytes_ > kBytesMax) {
        bytes_ -= queued_bytes(waiting_.front());
        waiting_.pop_front();
    }
}

}  // namespace holdfast::instance
