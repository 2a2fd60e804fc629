// What an instance knows about itself beyond its health checks. It affects reports, never a decision.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/clean_shutdowns.hpp"
#include "shared/base/disk_state.hpp"
#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

struct StartFacts {
    enum class Wait : std::uint8_t { kOther, kSigners, kNodes };

    Wait wait{Wait::kOther};
    Duration without_progress{};
    Duration earlier_attempts{};  // the time since the first of the failed starts before this one
    std::string error{};          // the process is about to exit with it
    std::string error_kind{};     // the same for the same cause; empty if the cause may end by itself
    bool stored_hold{false};      // it was holding in a chain split when it last ran
};

// Something that fails, and why.
struct Failure {
    std::string subject;
    std::string detail;
};

// Keys whose gas limit differs from the chain's.
struct GasLimitDifference {
    std::size_t keys{0};
    std::uint64_t lowest{0};
    std::uint64_t highest{0};
};

// What the proposer settings lack, for the chain's schedule of forks.
struct ProposerFacts {
    std::size_t keys_without_fee_recipient{0};
    std::optional<WallTime> gloas_begins{};  // the rest is set only if Gloas is scheduled
    std::size_t keys_on_mev_boost{0};
    std::uint64_t chain_gas_limit{0};
    GasLimitDifference applied_gas_limits{};  // without the operator's confirmation
    GasLimitDifference ignored_gas_limits{};  // likewise
    bool has_cluster_lock{false};             // it sets the gas limits
    bool behind_middleware{false};
    std::vector<std::string> stored_overrides{};  // describe the stored values that override a file or an option
};

struct MachineFacts {
    // kLacksSecondary: the primary's part is done, and the growth's secondary has never connected.
    enum class Growth : std::uint8_t { kNone, kRunning, kInterrupted, kInterruptedOverSsh, kLacksSecondary };

    std::optional<StartFacts> start{};  // while the instance is starting
    CleanShutdowns shutdowns{};
    bool restart_bound_applies{false};  // a protector's restart may still explain a lockout, which then ends by itself
    bool recurring_losses{false};       // see LossWatch
    bool lost_at_both{false};           // duty has moved back and forth for losses, and nothing was included since
    std::vector<Failure> refusing_nodes{};
    bool has_key_shares{false};  // the other nodes of a distributed validator can sign without this one
    std::vector<Failure> absent_dv_peers{};
    std::optional<WallTime> upgrade_deadline{};  // the first fork that Holdfast or a beacon node is not ready for
    ProposerFacts proposers{};
    std::string unsafe_fee_recipient{};  // names one whose fees are lost, and why
    std::string unloaded_edit{};         // describes an edited fee recipient that needs a restart
    std::vector<std::string> readable_secrets{};
    DiskState disk{};
    std::string log_error{};
    Growth growth{Growth::kNone};
    bool awaits_replacement{false};   // `setup replace` has begun here, and the new machine has not connected
    bool lacks_notifications{false};  // these two are false if the operator has other monitoring
    bool lacks_ping{false};
    std::string notification_error{};
    std::string ping_error{};
};

}  // namespace holdfast::healthcheck
