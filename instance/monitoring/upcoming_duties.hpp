// Upcoming duties by slot, for display. Attestations are recounted only when the duties change.
#pragma once

#include <array>
#include <map>
#include <vector>

#include "healthcheck/document.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

struct UpcomingSlots {
    std::vector<healthcheck::UpcomingSlot> slots;  // the slots with duties, from `now` on
    Slot known_until;                              // the first slot whose proposer is not known yet
};

class UpcomingDutyCounter {
public:
    // Covers the known duties of the current and the next epoch. The engine must have started.
    [[nodiscard]] UpcomingSlots update(const validator::EngineDuties& known, const ethereum::ChainSpec& spec, Slot now);

private:
    struct Counted {
        std::uint64_t version{0};
        std::map<Slot, std::size_t> attestations;
    };
    std::map<Epoch, Counted> epochs_;
};

}  // namespace holdfast::instance
