// The results of duties that wait for the database. Its size is bounded: while the disk hangs, the oldest are dropped. Pure.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <vector>

#include "instance/earnings/calendar.hpp"
#include "shared/duties/duty_result.hpp"

namespace holdfast::instance {

class OutcomeQueue {
public:
    static constexpr std::size_t kBytesMax = 8U << 20U;

    // Keeps misses and proposals, and notes which attestations are in a block. `epoch` is that of the outcome's slot.
    void add(const duties::DutyOutcome& outcome, Epoch epoch);
    // Oldest first.
    [[nodiscard]] std::vector<duties::DutyOutcome> take();
    // For what take() returned, if it could not be written.
    void put_back(std::vector<duties::DutyOutcome> outcomes);
    // Drops the results that a reorg back to that slot reopens: see EarningsFile::remove_after().
    void remove_after(Slot fork, const Calendar& calendar);
    // The validators whose attestation of a recent epoch is in a block, in no order.
    [[nodiscard]] std::vector<ValidatorIndex> included(Epoch epoch) const;

private:
    std::deque<duties::DutyOutcome> waiting_;
    std::size_t bytes_{0};
    std::map<Epoch, std::vector<ValidatorIndex>> included_;

    void drop_oldest();
};

}  // namespace holdfast::instance
