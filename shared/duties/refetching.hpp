// Schedules the refetching of each epoch's duties. There is one object for each kind of duty that is known in advance; its
// owner reports requests and responses and asks what is due. No I/O.
//
// An epoch's duties depend on a block, the dependent root. The duties response names it, and each head event names it for its
// own epoch and the next. If they differ, the duties are refetched. If the response names no root, they are refetched when the
// root in a head event differs from that in the previous one.
#pragma once

#include <map>
#include <optional>

#include "shared/base/time.hpp"
#include "shared/beacon/messages/events_types.hpp"

namespace holdfast::duties {

class Refetching {
public:
    // `pause`: the minimum time between refetches caused by head events; without it, a node on its own branch would cause one
    // per block. After four responses that disagree with the head events it grows, up to eightfold, because some nodes always
    // report a different root (Lodestar 1.39, for the next epoch's proposers).
    explicit Refetching(Duration pause) : pause_{pause} {}

    // Records a request for the duties of `epoch`, which clears any pending refetch.
    void asked(Epoch epoch, SteadyTime now);
    // Records the dependent root of the duties in use for `epoch`; empty if the response had none.
    void known(Epoch epoch, const std::optional<Root>& dependent_root);
    // Schedules a refetch at `when`, regardless of head events. An earlier scheduled time takes precedence.
    void schedule(Epoch epoch, SteadyTime when);
    // `epoch` is the head's. True if the known duties of this or the next epoch have a different dependent root than the head.
    bool on_head(Epoch epoch, const beacon::HeadEvent& head);

    [[nodiscard]] bool due(Epoch epoch, SteadyTime now) const;
    [[nodiscard]] bool ever_asked(Epoch epoch) const;
    // The dependent root of `epoch` according to head events.
    [[nodiscard]] std::optional<Root> announced_root(Epoch epoch) const;
    // The time of the earliest pending refetch, which may be in the past.
    [[nodiscard]] std::optional<SteadyTime> next() const;
    void forget_before(Epoch epoch) { epochs_.erase(epochs_.begin(), epochs_.lower_bound(epoch)); }

private:
    struct EpochState {
        bool known{false};
        std::optional<Root> duties_root;
        std::optional<Root> announced_root;  // from the last head event that had one
        bool stale{false};                   // a head event has contradicted the duties since the last request
        unsigned mismatches{0};              // consecutive responses whose dependent root differs from the head events'
        std::optional<SteadyTime> asked;
        std::optional<SteadyTime> scheduled;
    };
    Duration pause_;
    std::map<Epoch, EpochState> epochs_;

    // True if the previous head event had a different root.
    bool record_announced(Epoch epoch, const Root& root);
    // True if the known duties of `epoch` depend on a block other than `announced_root`.
    bool mark_if_stale(Epoch epoch, const Root& announced_root, bool moved);
    void forget_far_ahead();
    [[nodiscard]] std::optional<SteadyTime> due_at(const EpochState& state) const;
};

}  // namespace holdfast::duties
