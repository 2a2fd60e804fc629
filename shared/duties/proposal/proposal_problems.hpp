// Remembers what went wrong in recent proposals, by beacon node. Proposals are rare, so a problem lasts until evidence or a
// setting ends it, and at most for kShownFor. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"
#include "shared/duties/proposal/preparation_problem.hpp"
#include "shared/duties/registry/proposer_settings.hpp"

namespace holdfast::duties {

// What beacon nodes pay if they know no fee recipient: the zero address, or Lighthouse's 0x00..01.
[[nodiscard]] bool is_burn_address(const Address& address);

// A block with the fault kWrongFeeRecipient or kFeesBurned.
struct MisdirectedFees {
    PreparationProblem problem;
    std::size_t node{0};
    Root block;
    PublicKey proposer;
    Address paid;
};

class ProposalProblems {
public:
    static constexpr Duration kShownFor = std::chrono::hours{24};

    // The node rejected or ignored a part of the proposal. Replaces its previous rejection.
    void on_rejection(std::size_t node, PreparationProblem problem, SteadyTime now);
    void on_request_accepted(std::size_t node) { rejections_.erase(node); }
    void on_published(MisdirectedFees fees, SteadyTime now);
    // The node has produced a block that no longer shows `fault`.
    void on_corrected(std::size_t node, PreparationFault fault) { payments_.erase({node, fault}); }

    // Omits nodes for which `is_removed` holds, and blocks that `settings` have since explained or corrected.
    [[nodiscard]] std::vector<PreparationProblem> current(const ProposerSettings& settings,
                                                          const std::function<bool(std::size_t)>& is_removed,
                                                          SteadyTime now) const;

private:
    struct Rejection {
        PreparationProblem problem;
        SteadyTime shown_until;
    };
    struct Payment {
        MisdirectedFees fees;
        SteadyTime shown_until;
    };

    std::map<std::size_t, Rejection> rejections_;
    std::map<std::pair<std::size_t, PreparationFault>, Payment> payments_;
};

}  // namespace holdfast::duties
