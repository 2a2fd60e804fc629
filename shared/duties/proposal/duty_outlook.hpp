// Who proposes: the proposers of this and the next epoch, known before their epoch begins, and which of them are ours.
//
// Every slot has exactly one proposer. If a node leaves some out, all nodes are asked at once, and once a slot from then on.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shared/duties/duty_fetcher.hpp"

namespace holdfast::duties {

struct DutyOutlookOptions : DutyFetcherOptions {
    std::function<void()> on_change{};  // proposers of an epoch are known, or others than before
    bool only_ours{false};              // Charon omits the proposers outside its cluster
};

class DutyOutlook final : public DutyFetcher {
public:
    // `validators` says which of ours are active now. Everything passed must outlive the object.
    DutyOutlook(const DutyParts& parts, std::function<const Validators&()> validators, DutyOutlookOptions options);

    // Has proposers asked for again when a head names another block than their epoch's duties stand on. Where nodes don't say
    // on which (v1 of the call): when a head names another one than the head before it.
    void on_head(const beacon::HeadEvent& event);
    // What is known otherwise: kept from an earlier run, or said by most nodes. Slots that it leaves out keep the proposer that
    // is known, if both stand on the same block. kMalformed, and nothing is changed, if a slot lies outside the epoch or is
    // there twice. `confirm`: it is asked for all the same.
    Result<void> put(beacon::ProposerDuties duties, bool confirm);

    // A sentence if the proposers of this epoch are not known, or not all of them; else empty.
    [[nodiscard]] std::string not_known() const;
    // Whether the proposers of `epoch` are known.
    [[nodiscard]] bool knows(Epoch epoch) const { return known_.contains(epoch); }
    // Another number after each change of what is known of `epoch`; 0: nothing is.
    [[nodiscard]] std::uint64_t version(Epoch epoch) const;
    // Our validator that proposes in a slot, if one does.
    [[nodiscard]] std::optional<beacon::ProposerDuty> proposer_at(Slot slot) const;
    // Our proposals of an epoch, as far as it is known.
    [[nodiscard]] beacon::ProposerDuties ours(Epoch epoch) const;
    // Everybody's.
    [[nodiscard]] beacon::ProposerDuties all(Epoch epoch) const;
    // Of one of ours, `from` or later, as far as it is known.
    [[nodiscard]] std::optional<Slot> next_proposal(Slot from) const;

private:
    struct Known {
        beacon::ProposerDuties duties;  // in the order of slots
        bool tentative{false};          // before Fulu the end of the epoch before may still change them
        std::uint64_t version{0};
    };

    std::function<void()> on_change_;
    bool only_ours_;
    std::map<Epoch, Known> known_;
    std::map<Epoch, Slot> asked_all_;  // when all nodes were asked for what one has left out
    std::optional<Slot> tried_next_;   // when the next epoch was asked for: not every node gives it
    std::uint64_t versions_{0};

    Task<SteadyTime> update() override;
    void forget_before(Epoch epoch);
    [[nodiscard]] bool needs(Epoch epoch) const;
    [[nodiscard]] bool may_ask_next() const;
    Task<bool> ask_all();
    Task<bool> ask(Epoch epoch);
    [[nodiscard]] std::size_t left_out(Epoch epoch) const;
    Task<void> ask_others(Epoch epoch);
    void tell(Epoch epoch);
};

}  // namespace holdfast::duties
