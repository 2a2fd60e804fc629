// Sync committees: messages at the head event or the deadline with the head that most nodes have, and
// contributions of our aggregators with the most bits over all nodes. Validators that have exited and still sit in a committee
// go on. Specification: consensus-specs, altair/validator.md.
#pragma once

#include <functional>
#include <map>

#include "shared/base/notifier.hpp"
#include "shared/duties/duty_parts.hpp"
#include "shared/duties/duty_report.hpp"
#include "shared/duties/sync_committee/head_majority.hpp"
#include "shared/duties/sync_committee/sync_contributions.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"

namespace holdfast::duties {

struct SyncOptions {
    Duration publish_timeout{std::chrono::seconds{10}};
    // Ends when the slot's attestations are sent, at the deadline at the latest: one head event starts both, and attestations
    // lose more by waiting. Empty: messages go out at once.
    std::function<Task<void>(Slot, SteadyTime)> attestations_first;
    // Messages wait for a block of ours, halfway to the contributions at most: they count only if they name the slot's block.
    std::function<bool(Slot)> own_block{};
};

class SyncCommitteeDuty {
public:
    // `members` must outlive the object.
    SyncCommitteeDuty(DutyParts parts, const SyncMembers& members, SyncOptions options, DutyObserver observer);

    // Every event of every node, as it comes.
    void on_event(const beacon::NodeEventAt& event);
    // Messages of `slot`, with the block that the threshold of fit nodes announced, else at the deadline with the head that
    // most of them name; and contributions at theirs. With the gate closed it waits for it to open, as long as the slot is
    // good for that.
    Task<void> perform(Slot slot);
    // Messages and contributions of `slot` are signed by members of the committee of epoch_of(slot + 1).
    [[nodiscard]] bool due_at(Slot slot) const { return !members_at(slot).empty(); }
    // Nothing is signed that is not published yet.
    [[nodiscard]] bool idle() const { return performing_ == 0 && contributions_.idle(); }
    // After the last perform().
    Task<void> stop();

private:
    DutyParts parts_;
    const SyncMembers& members_;
    SyncOptions options_;
    DutyObserver observer_;
    TaskGroup tasks_;
    SyncContributions contributions_;
    std::map<Slot, std::shared_ptr<HeadMajority>> heads_;
    Notifier head_changed_;
    std::map<Slot, Root> blocks_;  // that our messages name
    std::size_t performing_{0};

    [[nodiscard]] const std::vector<beacon::SyncDuty>& members_at(Slot slot) const {
        return members_.at(parts_.epoch_of(slot + 1));
    }
    [[nodiscard]] std::vector<bool> fit() const;
    [[nodiscard]] const std::shared_ptr<HeadMajority>& heads_of(Slot slot);
    Task<void> contribute(Slot slot);
    Task<void> send_messages(Slot slot);
    Task<std::optional<Root>> decide(Slot slot, SteadyTime end);
    Task<std::optional<Root>> ask_heads(std::shared_ptr<HeadMajority> heads, SteadyTime end);
    Task<void> send(DutyReport& report, Root block, std::vector<beacon::SyncDuty> members, SteadyTime end);
    Task<void> sign_and_publish(DutyReport& report, Root block, std::vector<beacon::SyncDuty> members);
};

}  // namespace holdfast::duties
