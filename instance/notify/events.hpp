// Decides which notifications are sent. Pure: it takes the current state about once per second and returns new ones.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "instance/notify/lost_proposals.hpp"
#include "instance/notify/milestones.hpp"
#include "instance/notify/warnings.hpp"

namespace holdfast::instance {

// What notifications need besides the list of problems.
struct ValidatorFacts {
    std::size_t slashed{0};                    // the number of our slashed validators
    std::optional<Epoch> epoch{};              // the current one, once the validators are known
    std::optional<Epoch> working_epoch{};      // the current one, while duties are being done
    std::function<Milestones()> milestones{};  // set with `epoch`; it reads all validators
};

class NotableEvents {
public:
    // Continues the record of an earlier process.
    void restore(const NotificationRecord& stored);
    // The other instance's record, with each poll.
    void on_other(const NotificationRecord& other, SteadyTime now);
    // update() reports that this instance went on duty, unless it only resumed after a failed handover.
    void on_change(const healthcheck::Change& change, SteadyTime now);
    // A single event.
    void announce(Notification event) { announced_.push_back(std::move(event)); }
    // Returns the new notifications since the last call.
    [[nodiscard]] std::vector<Notification> update(const healthcheck::StatusDocument& status, const ValidatorFacts& validators);

    [[nodiscard]] Warnings& warnings() { return warnings_; }
    [[nodiscard]] const Warnings& warnings() const { return warnings_; }
    [[nodiscard]] LostProposals& proposals() { return proposals_; }
    [[nodiscard]] const LostProposals& proposals() const { return proposals_; }
    // Without `delivered` and `failing_since`.
    [[nodiscard]] NotificationRecord record() const;

private:
    struct Takeover {
        std::string why;
        bool planned{false};
        SteadyTime when;
    };

    Warnings warnings_;
    std::vector<Notification> announced_;
    LostProposals proposals_;
    std::optional<SteadyTime> other_heard_;
    std::optional<std::pair<bool, bool>> phase_;  // starting, on duty
    SteadyTime phase_since_;
    std::optional<Takeover> takeover_;
    std::size_t slashed_{0};
    MilestoneBatches activations_;
    MilestoneBatches exits_;
    std::optional<SteadyTime> milestones_read_;

    // Nothing while its cause is not known yet.
    [[nodiscard]] std::optional<Notification> describe_takeover(const Takeover& takeover,
                                                                const healthcheck::StatusDocument& status);
    [[nodiscard]] bool hears_other(SteadyTime now) const;
    void add_milestones(const healthcheck::StatusDocument& status, const ValidatorFacts& validators);
};

}  // namespace holdfast::instance
