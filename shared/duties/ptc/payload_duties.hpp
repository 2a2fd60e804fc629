// Tracks our validators' payload timeliness committee (PTC) duties for this and the next epoch, starting one epoch before
// Gloas. Specification: consensus-specs, gloas/validator.md.
//
// All beacon nodes are queried. If they report no duties ahead of an epoch, they are queried again when it begins, and in every
// slot of the fork epoch: a node whose state precedes the fork knows no committee.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/duty_fetcher.hpp"

namespace holdfast::duties {

class PayloadDutiesService final : public DutyFetcher {
public:
    // `validators` returns our active validators. All arguments must outlive the object.
    PayloadDutiesService(const DutyParts& parts, std::function<const Validators&()> validators, Duration call_timeout);

    // Drops the duties of removed validators and fetches those of new ones.
    void on_validators_changed();
    // Schedules a refetch of duties whose dependent root differs from the head's.
    void on_head(const beacon::HeadEvent& event);
    // Our known members of the committee of `slot`.
    [[nodiscard]] const std::vector<beacon::PtcDuty>& members_at(Slot slot) const;
    // Describes the problem if this epoch's duties are unknown; otherwise empty.
    [[nodiscard]] std::string not_known() const;

private:
    struct Known {
        Root dependent_root;
        Validators asked;
        std::map<Slot, std::vector<beacon::PtcDuty>> members;
    };

    std::map<Epoch, Known> epochs_;

    Task<SteadyTime> update() override;
    [[nodiscard]] std::optional<Epoch> fork() const;
    [[nodiscard]] bool needs(Epoch epoch) const;
    Task<void> fetch(Epoch epoch);
    Task<Result<void>> ask_nodes(Epoch epoch);
    [[nodiscard]] Result<Known> check(const beacon::PtcDuties& duties, Epoch epoch, const Validators& asked) const;
    void take(Epoch epoch, const std::vector<Known>& responses);
    [[nodiscard]] std::optional<SteadyTime> refetch_time(Epoch epoch, bool fetched) const;
};

}  // namespace holdfast::duties
