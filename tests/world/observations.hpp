// What the judges need besides the chain and its messages: the acts of the world and its operator, the reference client's
// views, and what the installation showed to the outside. Plain data; `Recording` contains it.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace holdfast::world {

using Time = std::chrono::nanoseconds;  // since genesis

// In place of an instance: a signer outside the installation.
inline constexpr std::size_t kForeignSigner = 99;

// Something that the world or the operator did. Never derived from the product's state.
struct Act {
    enum class Kind : std::uint8_t {
        // `targets`: instances. All are down until their first kStart.
        kStart,         // a new process; `value`: 1 if the previous one exited by itself
        kDown,          // killed, powered off, frozen, or left without a usable configuration
        kShutdown,      // asked to stop (SIGTERM); `end`: it has exited
        kThaw,          // the frozen process continues
        kCloned,        // its data is now on a machine with other hardware addresses
        kPause,         // `holdfast pause`
        kResume,        // `holdfast resume`, or the pause has expired
        kMoveDuty,      // failover or failback to `targets`; `value`: 1 if forced
        kDismiss,       // `holdfast protection dismiss` of their disputes
        kAcceptBranch,  // `holdfast accept-branch`, while their nodes follow the valid branch
        kLoadKeys,      // `keys` are now configured or enabled there
        kRemoveKeys,    // `keys` were deleted or disabled there
        // `targets`: protectors. All are down until their first kProtectorStart.
        kProtectorStart,   // on its own database, which may be a restored copy
        kProtectorRejoin,  // started without a database, to copy its peers' records
        kProtectorNew,     // started with a new database, as a member of a new cluster
        kProtectorDown,    // killed or powered off; also restored and not yet repaired as the manual says
        kDiskHangs,
        kDiskWorks,
        kRecordsLost,  // its database was deleted or replaced by an older copy
        kMembers,      // the protector cluster is now `targets`, with the quorum `value`
        // No targets.
        kImport,        // `keys` entered the installation, with or without history; kLoadKeys says where
        kHalt,          // of `keys`, by the operator
        kLift,          // of `keys`; `value`: 1 for `lift --all`, which ends only the halts of incidents
        kComplete,      // the operator declared all records complete
        kEndWait,       // `holdfast protection resume`
        kFeeRecipient,  // of `keys` is now `value`, as Recording::Block::fee_recipient
        kSlashed,       // the beacon nodes report `keys` as slashed; `value`: 1 with on-slashing = halt-all
        kFalseReport,   // from `begin` to `end`, one beacon node falsely reports `keys` as slashed or live
    };

    Kind kind{};
    Time begin{};              // the command was started
    Time end{};                // it returned
    std::uint64_t targets{0};  // bit mask
    std::vector<std::uint64_t> keys{};
    std::uint64_t value{0};
    bool confirmed{true};  // false: the command failed or was interrupted, so it may or may not have had its effect

    [[nodiscard]] bool hits(std::size_t target) const { return (targets >> target & 1U) != 0; }
};

// A block of any branch.
struct ChainBlock {
    Time time{};  // when it reached the first beacon node
    std::uint64_t slot{0};
    std::uint64_t parent{0};
    bool canonical{false};  // on the final chain
    // Keys whose attestation by kForeignSigner it includes, unless the installation signed the same data.
    std::vector<std::uint64_t> foreign_keys{};
    std::uint64_t stake{100};  // percent of the other validators that followed its branch
    // Only with a spare client: the key and data of each attestation that it includes, as in Recording::Attestation.
    std::set<std::pair<std::uint64_t, std::uint64_t>> attestations{};
    bool invalid{false};
};

// What the reference client on an instance's machine saw in one slot.
struct View {
    struct Node {
        std::uint64_t head{0};  // as the keys of Observations::chain
        std::uint64_t source{0};
        std::uint64_t target_root{0};
        bool gossips{true};
        bool prompt{false};      // synced at the start of the slot, and quick enough for a proposal
        bool loses_sync{false};  // it gossips no sync committee messages
    };
    std::uint64_t slot{0};
    std::size_t instance{0};
    std::vector<Node> nodes{};  // those that returned attestation data in time
};

// The outcome figure of /status, while the instance is on duty.
struct ReportedOutcome {
    Time time{};
    std::size_t instance{0};
    bool known{false};
    std::uint64_t first_slot{0};
    std::uint64_t last_slot{0};
    std::uint64_t due{0};
    std::uint64_t included{0};
    std::uint64_t explained{0};  // the sum of the misses by reason
    std::uint64_t unknown_slots{0};
};

// The keys, fee recipients, halts and stops that the instances show, before and after every program was restarted.
struct RestartCheck {
    Time time{};
    std::map<std::string, std::string> before;
    std::map<std::string, std::string> after;
};

// A protector approved at least one key of a request, as read from the network.
struct Approval {
    Time asked{};  // when the request reached the protector
    std::size_t instance{0};
    std::size_t protector{0};
    std::uint64_t generation{0};
};

// An instance received a protector's approval of attestations or of a block.
struct ReceivedApproval {
    Time delay{};  // since it sent the request
    std::size_t instance{0};
    std::string protector;
    std::uint64_t target{0};  // for a block, its slot
    std::vector<std::uint64_t> keys{};
    bool block{false};
};

// A protector sent all its records to another one.
struct RecordsRead {
    Time time{};
    std::size_t reader{0};
    std::size_t peer{0};
    Time clock_difference{};
};

// A protector granted a generation.
struct Grant {
    Time time{};
    std::size_t instance{0};
    std::size_t protector{0};
    std::uint64_t generation{0};
};

// An instance gave a beacon node another fee recipient for a key than before.
struct Preparation {
    Time time{};
    std::size_t instance{0};
    std::uint64_t key{0};
    std::uint64_t fee_recipient{0};
};

// A line of an instance's log that reports a handover, or that the check `protectors` has changed.
struct LoggedChange {
    enum class Kind : std::uint8_t { kHandover, kQuorumFails, kQuorumRecovers };
    Time time{};
    std::size_t instance{0};
    Kind kind{};
    std::string text;
};

// A protector accepted the spare client's slashing-protection data.
struct SpareImport {
    Time time{};
    Time exported{};  // the data covers the messages before this
    std::size_t protector{0};
};

// A beacon node has a new head.
struct NodeHead {
    Time time{};
    std::size_t node{0};
    std::uint64_t head{0};  // as the keys of Observations::chain
};

struct Observations {
    std::vector<SpareImport> spare_imports;
    std::vector<NodeHead> node_heads;  // only with a spare client or a split
    std::vector<LoggedChange> logged_changes;
    std::vector<Preparation> preparations;
    std::vector<Act> acts;
    std::map<std::uint64_t, ChainBlock> chain;         // by the first eight bytes of the root
    std::map<std::uint64_t, std::uint64_t> justified;  // by slot: the source epoch of the valid branch
    std::vector<View> views;
    std::vector<ReportedOutcome> outcomes;
    std::vector<RestartCheck> restart_checks;
    std::vector<Approval> approvals;
    std::vector<ReceivedApproval> received_approvals;
    std::vector<RecordsRead> records_reads;
    std::vector<Grant> grants;
    std::vector<std::string> forbidden_approvals;  // at the request of the fault `conflicts`
};

}  // namespace holdfast::world
