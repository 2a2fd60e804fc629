#include "shared/duties/proposal/proposal_problems.hpp"

#include <optional>

namespace holdfast::duties {

namespace {

bool is_settled_by(const MisdirectedFees& fees, const ProposerSettings& settings) {
    const std::optional<Address> configured = settings.fee_recipient(fees.proposer);
    if (fees.problem.fault == PreparationFault::kFeesBurned) return configured.has_value();
    return configured == fees.paid;
}

}  // namespace

bool is_burn_address(const Address& address) {
    Address one;
    one.bytes.back() = 1;
    return address == Address{} || address == one;
}

void ProposalProblems::on_rejection(std::size_t node, PreparationProblem problem, SteadyTime now) {
    rejections_.insert_or_assign(node, Rejection{std::move(problem), now + kShownFor});
}

void ProposalProblems::on_published(MisdirectedFees fees, SteadyTime now) {
    const std::pair key{fees.node, fees.problem.fault};
    // The block was first recorded as a rejection, because it was not certain to be published.
    if (fees.problem.fault == PreparationFault::kWrongFeeRecipient) rejections_.erase(fees.node);
    payments_.insert_or_assign(key, Payment{std::move(fees), now + kShownFor});
}

std::vector<PreparationProblem> ProposalProblems::current(const ProposerSettings& settings,
                                                          const std::function<bool(std::size_t)>& is_removed,
                                                          SteadyTime now) const {
    std::vector<PreparationProblem> problems;
    for (const auto& [key, payment] : payments_) {
        if (now < payment.shown_until && !is_removed(payment.fees.node) && !is_settled_by(payment.fees, settings))
            problems.push_back(payment.fees.problem);
    }
    for (const auto& [node, rejection] : rejections_) {
        if (now < rejection.shown_until && !is_removed(node)) problems.push_back(rejection.problem);
    }
    return problems;
}

}  // namespace holdfast::duties
