// Keeps the duty book filled: fetches the attester duties of this and the next epoch, again after a reorganisation that moves
// them or when a validator becomes active, and tells the nodes which committees to listen to, and where one of ours aggregates.
//
// An active validator has exactly one attester duty in every epoch. If a node leaves some out, all nodes are asked for these at
// once, and once a slot from then on, until a node names them or the validators are not active any more.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/duties/attestation/duty_book.hpp"
#include "shared/duties/duty_fetcher.hpp"

namespace holdfast::duties {

using AttesterDutiesOptions = DutyFetcherOptions;

class AttesterDutiesService final : public DutyFetcher {
public:
    struct Hooks {
        // Whether it is known that a validator aggregates. Until it is told, none does.
        std::function<bool(const beacon::AttesterDuty&)> aggregates;
        // Other duties are known than before.
        std::function<void()> on_change;
    };

    // `validators` says which of ours are active now. Everything passed must outlive the object.
    AttesterDutiesService(const DutyParts& parts, std::function<const Validators&()> validators, AttesterDutiesOptions options);
    void use(Hooks hooks) { hooks_ = std::move(hooks); }

    // Others are active than before: drops duties of those who aren't, and fetches those of who has become it.
    void on_validators_changed();
    // It is known now who aggregates in `slot`: the nodes are told.
    void on_aggregators_known(Slot slot);
    // What is known otherwise: kept from an earlier run, or said by most nodes. As DutyBook::put(). `confirm`: it is asked for
    // all the same.
    Result<void> put(beacon::AttesterDuties duties, bool confirm);
    // Has duties fetched again if they stand on another block than the head says. True if the duties of this or the next epoch
    // do.
    bool on_head(const beacon::HeadEvent& event);

    // If the event of the head `block` showed that the known duties of `epoch` belong to another branch: waits until they
    // have been fetched again. False if they are still void at `until`.
    Task<bool> wait_until_valid(Epoch epoch, Root block, SteadyTime until);

    [[nodiscard]] const DutyBook& book() const { return book_; }
    // A node has answered for all our validators in `epoch`. It may have left some of them out.
    [[nodiscard]] bool complete(Epoch epoch) const { return complete_.contains(epoch); }
    // A sentence if duties of this epoch are not known, also of single validators; else empty. Validators that no node gives a
    // duty count from the epoch's third slot on: by then those that have just left are not among ours any more.
    [[nodiscard]] std::string not_known() const;
    // What a node has to know that knows nothing: of the slots to come of this and the next epoch.
    [[nodiscard]] std::vector<beacon::CommitteeSubscription> subscriptions() const;

private:
    // A head named this dependent root for an epoch.
    struct Named {
        Root block;
        Epoch epoch;
        Root dependent_root;
        SteadyTime since;  // when a head first named it
    };

    DutyBook book_;
    std::set<Epoch> complete_;
    std::map<Epoch, Validators> left_out_;  // of complete epochs: who has no duty in them
    std::map<Epoch, Slot> asked_all_;       // when all nodes were asked for those
    std::deque<Named> named_;
    std::map<Epoch, SteadyTime> fetched_;  // when the last successful request began
    std::optional<Epoch> fetching_;
    Notifier changed_;
    Hooks hooks_;
    std::set<Slot> aggregators_known_;  // that nodes are still to be told of
    bool looked_{false};                // run() has fetched what it could at its start

    Task<SteadyTime> update() override;
    [[nodiscard]] bool needs(Epoch epoch) const;
    void note_named(const Root& block, Epoch epoch, const Root& dependent_root);
    [[nodiscard]] bool is_void(Epoch epoch, const Root& block) const;
    void changed();
    void forget_before(Epoch epoch);
    Task<bool> fetch_all();
    Task<void> fetch_last();
    Task<bool> fetch(Epoch epoch);
    [[nodiscard]] bool needs_others(Epoch epoch) const;
    Task<void> ask_others(Epoch epoch);
    void tell(Epoch epoch);
    [[nodiscard]] std::string who_has_none(Epoch epoch) const;
    Task<void> subscribe(Epoch epoch);
    Task<void> tell_aggregators();
    Task<void> send(std::vector<beacon::CommitteeSubscription> subscriptions);
    [[nodiscard]] beacon::CommitteeSubscription subscription(const beacon::AttesterDuty& duty) const;
};

}  // namespace holdfast::duties
