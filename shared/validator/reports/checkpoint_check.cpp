#include "shared/validator/reports/checkpoint_check.hpp"

#include <string>

namespace holdfast::validator {

HealthCheck check_checkpoints(const duties::DisputeWatch& watch) {
    std::string detail;
    for (const protection::Dispute& dispute : watch.disputes().all()) {
        if (dispute.open()) detail += (detail.empty() ? "" : "; ") + duties::explain_open_dispute(dispute);
    }
    const auto refused = watch.recently_refused();
    if (detail.empty() && refused) {
        return {Check::kCheckpoints, false,
                "attestations for target " + to_string(refused->epoch) + "/" + to_hex(refused->root) +
                    " were not signed, because a dispute was resolved for another target after they had been decided"};
    }
    if (detail.empty()) return {Check::kCheckpoints, true, "no checkpoint dispute is open"};
    if (watch.unrecorded()) {
        detail +=
            ". No quorum of protectors has recorded it (they are down, or too old), so the other instance may still attest";
    }
    return {Check::kCheckpoints, false, detail};
}

}  // namespace holdfast::validator
