// The fate of each attestation that was due since this instance went on duty, over the last two epochs or 16 due attestations,
// whichever is longer. The outcome figure and the check `inclusion` derive from it. Pure.
//
// Every miss has one reason, and every reason belongs to a check. If that check is failing when the miss is reported, it
// accounts for the miss. All other misses count against `inclusion`, because the other instance may do better.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/duties/attestation/slot_report.hpp"
#include "shared/validator/health.hpp"
#include "shared/validator/reports/outcome.hpp"
#include "shared/validator/reports/sync_outcome.hpp"

namespace holdfast::validator {

// What the chain shows of the attestations and the block that were published for one slot.
struct SlotInclusion {
    Slot slot;
    std::size_t published{0};     // without those whose inclusion is unknown
    std::size_t later_blocks{0};  // blocks that could have included them
    std::size_t included{0};
    bool block_lost{false};  // no node has had our block of this slot as its head
    // Of all validators of the slot, including ours.
    std::size_t all_due{0};
    std::size_t all_included{0};
    // Those of `included` and of `all_included` that vote for another head block than the chain has.
    std::size_t wrong_head{0};
    std::size_t all_wrong_head{0};
};

// The check that reports attestations missed for this reason. Empty if they are not this instance's to perform.
[[nodiscard]] std::optional<Check> check_of(duties::MissedReason reason);

class OutcomeWindow {
public:
    static constexpr std::uint64_t kEpochs = 2;
    static constexpr std::size_t kDueMin = 16;

    // Ignores slots before `since`, which belong to another instance or to an earlier period on duty.
    explicit OutcomeWindow(std::uint64_t slots_per_epoch, Slot since = {})
        : slots_per_epoch_{slots_per_epoch}, since_{since}, now_{since} {}

    // `fails` says whether the named check is failing now.
    void on_report(const duties::SlotReport& report, const std::function<bool(Check)>& fails);
    // Call at the start of each slot on duty. Suspended validators have no known duties, so theirs are spread over the epoch.
    void on_suspended(Slot slot, std::size_t validators);
    // Call once a slot. A slot that is no longer reported keeps its last result. The window restarts if the clock was set back.
    void update(const std::vector<SlotInclusion>& slots, Slot now);

    // The sync committee messages of the same period on duty. update() evaluates them.
    [[nodiscard]] SyncOutcome& sync() { return sync_; }
    [[nodiscard]] const SyncOutcome& sync() const { return sync_; }

    [[nodiscard]] Slot since() const { return since_; }
    // Empty until something was due.
    [[nodiscard]] const std::optional<Outcome>& figure() const { return figure_; }
    // Describes a continuing loss of attestations that no other check accounts for; empty if there is none.
    [[nodiscard]] const std::string& loss() const { return loss_; }
    // The latest slot with such a miss.
    [[nodiscard]] Slot last_loss() const { return last_loss_; }
    // A whole window has passed without a loss beyond the network's.
    [[nodiscard]] bool confirmed() const { return confirmed_; }

private:
    struct Entry {
        SlotInclusion chain{};
        std::size_t accepted{0};  // by a beacon node
        std::size_t suspended{0};
        std::map<duties::MissedReason, std::size_t> missed{};
        std::size_t losses{0};       // those of `missed` that are not routine
        std::size_t unexplained{0};  // those of `losses` that no failing check accounted for

        // The published attestations that are included, or that two blocks have left out.
        [[nodiscard]] std::size_t judged() const;
        [[nodiscard]] std::size_t not_included() const { return judged() == 0 ? 0 : chain.published - chain.included; }
        [[nodiscard]] std::size_t others() const;
        [[nodiscard]] std::size_t network_due() const { return judged() == 0 ? 0 : others(); }
        [[nodiscard]] std::size_t network_included() const;
        // Whether the blocks have enough of the others' attestations for the absence of ours to be evidence.
        [[nodiscard]] bool network_is_included() const;
        // The share of the others' head votes that are wrong. Empty if there are none, or if the block was late for many.
        [[nodiscard]] std::optional<double> network_wrong_heads() const;
        [[nodiscard]] std::size_t wrong_heads() const { return network_wrong_heads() ? chain.wrong_head : 0; }
        // What we would have had at the network's rates.
        [[nodiscard]] double expected_misses() const;
        [[nodiscard]] double expected_wrong_heads() const;
    };
    struct Share {
        bool excessive{false};
        bool continues{false};
        Slot last{};
    };

    std::uint64_t slots_per_epoch_;
    Slot since_;
    Slot now_;
    std::map<Slot, Entry> entries_;
    SyncOutcome sync_;
    // The first and the last of the latest consecutive epochs with refusals below the protectors' floor.
    std::optional<Epoch> floor_first_;
    Epoch floor_last_{};
    std::optional<Outcome> figure_;
    std::string loss_;
    Slot last_loss_{};
    bool confirmed_{false};

    [[nodiscard]] bool is_routine(duties::MissedReason reason, Epoch epoch);
    void trim();
    void evaluate();
    [[nodiscard]] std::optional<Outcome> sum() const;
    [[nodiscard]] Share lost_share(std::size_t Entry::*unpublished) const;
    [[nodiscard]] std::string total_loss(Slot& last) const;
};

}  // namespace holdfast::validator
