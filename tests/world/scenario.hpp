// A scenario as plain data: a topology, the faults injected into it, and the operator's actions. Its text form replays it
// exactly.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast::world {

using Time = std::chrono::nanoseconds;  // since genesis

inline constexpr Time kSlotTime = std::chrono::seconds{12};
// The next three are those of the minimal preset, which the generator and clusters use. Other code asks the Scenario.
inline constexpr std::uint64_t kSlotsPerEpoch = 8;
// The programs are installed in the chain's second epoch, where new keys and databases need no wait.
inline constexpr std::uint64_t kInstallSlot = 2 * kSlotsPerEpoch - 3;
// The first slot that is judged, and in which a fault or action may begin.
inline constexpr std::uint64_t kFirstSlot = 4 * kSlotsPerEpoch;
// After the last judged slot, so that its attestations can be included.
inline constexpr std::uint64_t kTrailingSlots = 2;
// Instance 0 is the primary, instance 1 the secondary.
inline constexpr std::size_t kInstances = 2;
// Of one installation, including those that the operator adds.
inline constexpr std::size_t kProtectorsMax = 6;
// In a distributed validator cluster each peer is one instance, with its own beacon nodes and protectors.
inline constexpr std::size_t kPeersMin = 3;
inline constexpr std::size_t kPeersMax = 7;
// A fee recipient that no key has.
inline constexpr std::uint64_t kWrongFeeRecipient = 0xEE;

[[nodiscard]] constexpr Time start_of(std::uint64_t slot) { return kSlotTime * static_cast<std::int64_t>(slot); }
[[nodiscard]] constexpr std::uint64_t slot_at(Time time) { return static_cast<std::uint64_t>(time / kSlotTime); }
// "35+04.120": the slot, and seconds into it.
[[nodiscard]] std::string time_text(Time time);
// "primary" or "secondary".
[[nodiscard]] std::string instance_name(std::size_t instance);

// A hash of two numbers, for choices that must not depend on the order of events.
[[nodiscard]] constexpr std::uint64_t mix(std::uint64_t a, std::uint64_t b) {
    std::uint64_t x = a * 0x9E3779B97F4A7C15U + b + 0x632BE59BD9B4E019U;
    x = (x ^ (x >> 30U)) * 0xBF58476D1CE4E5B9U;
    x = (x ^ (x >> 27U)) * 0x94D049BB133111EBU;
    return x ^ (x >> 31U);
}

// tests/world/README.md describes each.
enum class FaultKind : std::uint8_t {
    // `targets` are instances.
    kKill,
    kKillAtApproval,  // the kill follows the next response of a protector to a request for approval
    kPowerOff,
    kFreeze,
    kStop,
    kIsolate,
    kCutPair,
    kCutNodes,
    kCutProtectors,  // `amount`: bit mask of the protectors
    kLoseResponses,  // `amount`: bit mask of the protectors, which still receive the requests
    kLossy,          // `amount`: percent of the messages to and from the protectors and the other instance
    kDelayed,        // `amount`: the longest delay of those messages, in milliseconds
    kDuplicated,     // `amount`: milliseconds after which each request for approval is sent again
    kClockAhead,     // `amount`: milliseconds
    kClockBehind,    // `amount`: milliseconds
    kLoseData,       // the instance is down, and returns with an empty data directory
    kRestoreData,    // the same, with the data directory of `amount` slots before
    kEmptyFile,      // `amount`: a DamagedFile
    kMissingFile,    // `amount`: a DamagedFile
    kClone,          // a copy of the machine runs; `amount` 1: with copies of the protectors
    kSignerDown,     // `amount` 1: it hangs on requests to sign, and responds to all others
    kSignerUnhealthy,
    // `targets` are beacon nodes.
    kNodeDown,
    kStuck,
    kSyncing,
    kOptimistic,
    kSlow,      // `amount`: milliseconds for each request
    kSlowData,  // `amount`: milliseconds for attestation data
    kStall,     // `amount`: milliseconds from second 8 of each slot
    kNoEvents,
    kNoGossip,
    kPartialGossip,  // `amount`: percent of attestations lost in each direction
    kLag,            // `amount`: milliseconds by which blocks are imported later
    kNodeErrors,     // `amount`: percent of requests that return 500
    kFalseLiveness,
    kFalseSlashing,      // `amount`: number of keys
    kFalseAttestations,  // its blocks contain attestations that our keys never signed
    kWrongCheckpoints,
    kLostSync,         // it accepts sync committee messages, and gossips none
    kOrphan,           // it imports the next block, which the network then reorgs, and none after it
    kDisconnected,     // `amount`: percent of the other stake that is cut off with the targets
    kRejectsValid,     // the targets and `amount` percent of the other stake reject the next block
    kAcceptsInvalid,   // the next block is invalid, and only the targets and `amount` percent of the other stake accept it
    kOtherBranch,      // the targets are on the other side of a split that divides the stake
    kBranchStake,      // no targets; `amount` replaces that of such a split
    kCheckpointSync,   // the targets are down, and return with only the blocks of the last `amount` slots
    kSlowHeaders,      // `amount`: milliseconds for block headers
    kSlowBlocks,       // `amount`: milliseconds for blocks and their roots
    kElOffline,        // stuck, and it says why; `amount`: milliseconds until it refuses a block
    kElSyncing,        // optimistic for a part of each slot, and it refuses blocks
    kRefusesBlocks,    // without reporting a fault
    kSlowPayloads,     // `amount`: milliseconds to publish a payload
    kRefusesPayloads,  // with status 413, as a proxy does
    kSplit,            // the targets follow an invalid branch; `amount`: percent of slots with a block on the valid one
    // `targets` are protectors.
    kProtectorDown,
    kDiskHang,
    kCutMembers,            // from the other protectors
    kProtectorClockAhead,   // `amount`: milliseconds
    kProtectorClockBehind,  // `amount`: milliseconds
    kFalseLifts,            // it tells instances and peers that every halt was lifted
    kFutureRecords,         // it tells its peers of records, or with `amount` 1 of a bound, a million epochs ahead
    kFalseReports,          // `amount`: bit mask of FalseReport
    kLoseDisk,              // the protector is down, and returns without a database; `amount` 1: started with --init by mistake
    kRestoreDisk,           // the same, with the data directory of `amount` slots before
    // No targets.
    kEmptySlots,
    kSparse,      // `amount`: percent of slots with a block
    kLateBlocks,  // `amount`: milliseconds into the slot
    kNoFinality,
    kReorg,               // `amount`: depth in slots
    kHalt,                // `amount`: number of keys
    kSecondSigner,        // `amount`: number of keys with which another client attests
    kSecondInstallation,  // `amount`: number of keys with which another Holdfast installation starts
    kConflicts,           // a faulty client asks the protectors for what they must refuse; `amount` 1: also for blocks
    // Only with Scenario::installed. `targets` are machines; see machine_faults.hpp.
    kPowerCut,
    kSuspend,      // with its service manager, as a paused virtual machine
    kLateAddress,  // it reboots, and has no network address until the fault ends
    kBootAhead,    // it reboots with a clock that is wrong until the fault ends; `amount`: milliseconds
    kBootBehind,   // likewise
    kDiskFull,
    kDiskLost,
    kCutLinks,        // `targets` are links: see link_bit()
    kInternetOutage,  // the targets reach only each other: no other machine, no peer of their nodes, and not the receiver
    // Only in clusters. `targets` are beacon nodes.
    kWrongRecipient,
    kNoPublish,
    // Only in clusters. `targets` are peers.
    kCutPeers,  // `amount`: bit mask of the peers at the other end
    // The same, and the targets are Byzantine.
    kPadding,
    kEquivocation,
    kFarRounds,
    kBadPartials,
    kForeignValues,
    kGarbage,
    kReplays,
    kSilence,  // `amount`: bit mask of the peers that get only heartbeats
};
inline constexpr std::size_t kFaultKinds = static_cast<std::size_t>(FaultKind::kSilence) + 1;
[[nodiscard]] constexpr bool is_byzantine(FaultKind kind) { return kind >= FaultKind::kPadding; }
[[nodiscard]] constexpr bool is_machine_fault(FaultKind kind) {
    return kind >= FaultKind::kPowerCut && kind <= FaultKind::kInternetOutage;
}
[[nodiscard]] std::string_view name_of(FaultKind kind);

// The files of an instance that kEmptyFile and kMissingFile damage. The operator restores the first two when the fault ends.
enum class DamagedFile : std::uint8_t {
    kProposerSettings,
    kFolderSettings,
    kKeyRegistryJournal,
    kAcceptedSettings,
    kHalts,
    kDuties,
    kSomeKeystores,  // those of the first two keys; only missing, and restored when the fault ends
};

// What a protector with kFalseReports tells its callers.
enum class FalseReport : std::uint16_t {
    kHeartbeats = 1U << 0U,     // the other instance is well, and has the caller's head
    kHoldCopies = 1U << 1U,     // the caller's hold has ended
    kEndedDisputes = 1U << 2U,  // every dispute is resolved
    kTakenHaltIds = 1U << 3U,   // a removal has the id of each key's halt for a slashing
    kRecords = 1U << 4U,        // every key has attested here in every epoch
    kVerdicts = 1U << 5U,       // the opposite of its verdicts
    kStatus = 1U << 6U,         // a high generation, floor and target; no sealed messages and no planned shutdowns
    kPositions = 1U << 7U,      // its peers have lost records
    kStops = 1U << 8U,          // there is a halt of the installation, and a dispute
    kAdoptable = 1U << 9U,      // the first key has an attestation whose source is its target
    kPlantedHold = 1U << 10U,   // the caller had a critical hold
};
inline constexpr std::uint64_t kAllFalseReports = (1U << 11U) - 1;

struct Fault {
    FaultKind kind{};
    std::uint64_t targets{0};  // bit mask
    Time start{};
    Time length{};
    std::uint64_t amount{0};
    bool is_effect{false};  // of a machine's fault on one of its programs; see with_effects()

    // The targets and `amount` percent of the other stake leave the valid branch.
    [[nodiscard]] bool divides_stake() const {
        return kind == FaultKind::kRejectsValid || kind == FaultKind::kAcceptsInvalid ||
               (kind == FaultKind::kDisconnected && amount != 0);
    }
    [[nodiscard]] bool splits_chain() const { return kind == FaultKind::kSplit || divides_stake(); }
    [[nodiscard]] Time end() const { return start + length; }
    [[nodiscard]] bool hits(std::size_t target) const { return (targets >> target & 1U) != 0; }
    [[nodiscard]] bool overlaps(Time from, Time to) const { return start <= to && from < end(); }
};

// What the operator does, by the manual. tests/world/README.md describes each.
enum class ActionKind : std::uint8_t {
    // `target` is an instance.
    kFailover,  // `amount` 1: forced
    kFailback,  // `amount` 1: forced
    kPause,     // `amount`: slots; 0: until kResume
    kResume,
    kMaintain,  // planned maintenance of its machine, for `amount` slots
    kDismiss,
    kAcceptBranch,   // only while its nodes follow the valid branch
    kBackupRestore,  // a key backup, the loss of all machines `amount` slots later, and a new installation from the backup
    // The same, with `keys`.
    kImport,     // into the key folders; `amount`: a History
    kApiImport,  // through the Keymanager API; `amount`: a History
    kDelete,     // `amount` 1: another client then uses the keys
    kDisable,
    kEnable,
    kSetFee,       // in the scenario's FeeSource; `amount`: the fee recipient
    kApiSetFee,    // `amount`: the fee recipient; 0 removes the setting
    kApiSettings,  // sets the gas limit and graffiti; `amount` 0 removes them
    // No target.
    kSetDefaultFee,  // `amount`: the fee recipient
    kHalt,           // of `keys`
    kLift,           // of `keys`
    kLiftAll,
    kComplete,
    kEndWait,
    kImportExport,  // exports the records, and imports that file `amount` slots later
    kRestartProtectors,
    kAddProtector,
    kSetQuorum,  // to the other valid size
    // Edits the cluster file by hand, and restarts some protectors with it, but no instance. `amount`: the quorum. `keys`: the
    // bit mask of its members, plus 256 times that of the protectors that get it.
    kEditCluster,
    kRenewCertificates,
    kRestartAll,
    kStartSpare,  // another client signs with `keys` (0: all), which stay installed
    kStopSpare,
    kImportSpare,  // its slashing-protection data; `amount`: a SpareImportMethod
    // `target` is a protector.
    kRemoveProtector,
    kReplaceProtector,
};
inline constexpr std::size_t kActionKinds = static_cast<std::size_t>(ActionKind::kReplaceProtector) + 1;
[[nodiscard]] std::string_view name_of(ActionKind kind);

// The slashing-protection data that accompanies an import.
enum class History : std::uint8_t { kCurrent, kStale, kNone };
enum class SpareImportMethod : std::uint8_t {
    kProtectionImport,
    kKeysAdd,       // at the instance `target`
    kOneProtector,  // `protection import` reaches only the protector `target`
};
// Where the per-key fee recipients are configured.
enum class FeeSource : std::uint8_t { kFile, kFolder, kUrl };

// What the beacon nodes do after they have rejected a block.
enum class Rejection : std::uint8_t {
    kBuilds,    // their stake proposes on its parent
    kNoBlocks,  // their stake proposes nothing
    kRefuses,   // they also report that they are syncing, and refuse duties
};

// The operator does one thing at a time, so an action may begin later than `start`. One that does not apply is skipped.
struct Action {
    ActionKind kind{};
    std::size_t target{0};
    Time start{};
    std::uint64_t amount{0};
    std::uint64_t keys{0};  // bit mask
};

struct Scenario {
    std::uint64_t seed{1};  // determines everything else: shufflings, block times, client behaviour
    std::uint64_t epochs{4};
    std::uint64_t slots{0};  // if not 0, so many are judged instead of whole epochs
    // 1: the layout of `holdfast setup`. Machine i runs protector i, and instance i with its beacon nodes and signer.
    std::uint64_t installed{0};
    // 1: each protector's URL has the host name of its machine, so that the programs can tell which machine runs it.
    std::uint64_t host_names{0};
    std::uint64_t finality{1};         // 0: nothing is justified from epoch 3 on
    std::uint64_t mainnet{0};          // 1: the mainnet preset, with 32 slots per epoch and 512 sync committee seats
    std::uint64_t participation{100};  // percent of the other stake that attests and signs sync committee messages
    std::uint64_t irregular{0};        // 1: some blocks are missed, late or orphaned
    std::uint64_t jitter{0};           // 1: each node imports one block in 18 late, independently of the others
    std::uint64_t rejection{0};        // a Rejection
    std::uint64_t invalid_payload{0};  // 1: kAcceptsInvalid begins with the payload of the last common block
    std::uint64_t on_duty{0};          // 1: the operator hands duty to the secondary before the first judged slot
    std::uint64_t early_proposals{0};  // 1: our keys also propose in the first two slots that begin during each fault
    std::uint64_t keys{16};
    std::uint64_t inactive_keys{0};  // 1: the last key has exited, and the one before it is in the deposit queue
    std::array<std::uint64_t, kInstances> nodes{1, 1};  // 0 for the secondary: there is none
    std::uint64_t shared_nodes{0};                      // 1: both instances use the primary's nodes
    std::uint64_t protectors{1};
    std::array<std::uint64_t, kInstances> protector_ms{2, 2};  // round trip to the protectors
    std::uint64_t builder{0};
    std::uint64_t remote_signer{0};
    std::uint64_t sync_committee{0};
    std::uint64_t own_seats{0};     // if not 0, the percent of the sync committee that our keys have
    std::uint64_t slasher{0};       // slots until a slashable pair is slashed; 0: never
    std::uint64_t clients{0};       // 1: the beacon nodes imitate a mix of consensus clients
    std::uint64_t gloas{1};         // its first epoch; 0: never. Clusters ignore it
    std::uint64_t extra_quorum{0};  // 1: the quorum is one more than a majority
    std::uint64_t shared{0};        // 1: the protectors are in shared mode, and both instances are primaries
    std::uint64_t bootstrap{0};     // 1: the protectors always start with --bootstrap
    std::uint64_t enrolment{0};     // 1: the protectors refuse unknown validators
    std::uint64_t tls{0};
    std::uint64_t halt_all{0};    // on-slashing
    std::uint64_t strict{0};      // strict-fee-recipient-check; not drawn
    std::uint64_t earnings{0};    // 1: the instances record them
    std::uint64_t fee_source{0};  // a FeeSource
    std::uint64_t api_keys{0};    // the first keys, which are installed through the Keymanager API
    std::uint64_t spare_keys{0};  // the last keys, which another client uses until they are imported
    std::uint64_t commands{0};    // 1: `holdfast keys add` and `holdfast set` replace the Keymanager requests
    // If not 0, the size of the DV cluster. Each has `nodes[0]` beacon nodes, and `protectors` at `protector_ms[0]`.
    std::uint64_t peers{0};
    std::uint64_t peer_ms{2};  // the longest round trip between two peers
    std::vector<Fault> faults;
    std::vector<Action> actions;

    [[nodiscard]] bool is_cluster() const { return peers != 0; }
    // The recorder and the Byzantine peers of a cluster know only the blocks of Fulu.
    [[nodiscard]] bool has_gloas() const { return gloas != 0 && !is_cluster(); }
    [[nodiscard]] bool is_gloas(std::uint64_t slot) const { return has_gloas() && epoch_of(slot) >= gloas; }
    [[nodiscard]] bool has_spare_client() const {
        return std::ranges::count(actions, ActionKind::kStartSpare, &Action::kind) != 0;
    }
    // The number of peers that must agree on a value and sign it.
    [[nodiscard]] std::size_t peer_threshold() const { return (2 * peers + 2) / 3; }
    [[nodiscard]] std::size_t byzantine_max() const { return (peers - 1) / 3; }
    // Whether a Byzantine fault of this peer is active at some time from `from` to `to`.
    [[nodiscard]] bool byzantine(std::size_t peer, Time from = {}, Time to = Time::max()) const;
    [[nodiscard]] std::size_t instances() const;
    [[nodiscard]] std::string name(std::size_t instance) const;
    [[nodiscard]] std::size_t node_count() const;
    [[nodiscard]] std::size_t protector_count() const { return is_cluster() ? peers * protectors : protectors; }
    // An instance uses `protectors` protectors from this one on.
    [[nodiscard]] std::size_t first_protector(std::size_t instance) const { return is_cluster() ? instance * protectors : 0; }
    [[nodiscard]] std::vector<std::size_t> nodes_of(std::size_t instance) const;
    [[nodiscard]] std::size_t threshold(std::size_t instance) const { return nodes_of(instance).size() / 2 + 1; }
    [[nodiscard]] std::size_t quorum() const { return protectors / 2 + 1 + extra_quorum; }
    [[nodiscard]] std::uint64_t epoch_slots() const { return mainnet != 0 ? 32 : kSlotsPerEpoch; }
    [[nodiscard]] Time epoch_time() const { return start_of(epoch_slots()); }
    [[nodiscard]] std::uint64_t epoch_of(std::uint64_t slot) const { return slot / epoch_slots(); }
    [[nodiscard]] std::uint64_t install_slot() const { return 2 * epoch_slots() - 3; }
    [[nodiscard]] std::uint64_t first_slot() const { return mainnet != 0 ? 2 * epoch_slots() + 4 : kFirstSlot; }
    [[nodiscard]] std::uint64_t active_keys() const { return keys - 2 * inactive_keys; }
    // The first slot that is not judged.
    [[nodiscard]] std::uint64_t end_slot() const { return first_slot() + (slots != 0 ? slots : epochs * epoch_slots()); }
    // The outcome window of invariant A2, in slots: two epochs or 16 attestations.
    [[nodiscard]] std::uint64_t outcome_window() const {
        return std::max(2 * epoch_slots(), 16 * epoch_slots() / active_keys());
    }
    // At first. Every third key has a fee recipient of its own, and outside clusters every fourth never uses builders.
    [[nodiscard]] static std::uint64_t fee_recipient(std::uint64_t key) { return key % 3 == 1 ? 2 + key % 200 : 1; }
    [[nodiscard]] bool uses_builder(std::uint64_t key) const { return builder != 0 && (is_cluster() || key % 4 != 3); }

    // A fault of this kind that is active at some time from `from` to `to`; null if there is none.
    [[nodiscard]] const Fault* find(FaultKind kind, Time from, Time to) const;
    [[nodiscard]] const Fault* find(FaultKind kind, std::size_t target, Time from, Time to) const;
    // The same for a fault that splits the chain.
    [[nodiscard]] const Fault* find_split(Time from, Time to) const;
};

// "seed=7 keys=16 ... kill:1@35.25+8 do-delete:0@36k5". A fault is KIND:TARGETS@START+LENGTH[xAMOUNT], and an action is
// do-KIND:TARGET@START[xAMOUNT][kKEYS]. Times are in slots.
[[nodiscard]] std::string to_text(const Scenario& scenario);
[[nodiscard]] std::string to_text(const Fault& fault);
[[nodiscard]] std::string to_text(const Action& action);
// Omitted settings keep their defaults. Returns nullopt if the text is malformed or out of range.
[[nodiscard]] std::optional<Scenario> parse_scenario(const std::string& text);
// Why the faults do not fit the topology or its fault model; empty if they do.
[[nodiscard]] std::string why_invalid(const Scenario& scenario);

}  // namespace holdfast::world
