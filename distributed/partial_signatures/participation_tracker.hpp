// Compares the partial signatures that this node made with those that its peers delivered. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "distributed/partial_signatures/store.hpp"
#include "distributed/participation.hpp"
#include "shared/base/types.hpp"

namespace holdfast::distributed {

class ParticipationTracker {
public:
    // A partial signature counts if it arrives in the slot of its duty or in the next one.
    static constexpr std::uint64_t kSlotsAllowed = 2;

    ParticipationTracker(std::size_t nodes, std::size_t me) : nodes_{nodes}, me_{me} {}

    // This node has signed `message` for `validator` in slot `now`. Ignored if the peers' deadline has already passed.
    void expect(CountedDuty duty, const SharedMessage& message, std::size_t validator, Slot now);
    // The counts of the messages whose deadline is `now` or earlier, indexed by node. Call it before the store forgets them.
    [[nodiscard]] std::vector<Participation> settle(Slot now, const PartialSignatureStore& store);

private:
    struct Pending {
        CountedDuty duty{};
        Root root;
        std::size_t validator{0};
        Slot deadline;
    };

    std::size_t nodes_;
    std::size_t me_;
    std::vector<Pending> pending_;
};

}  // namespace holdfast::distributed
