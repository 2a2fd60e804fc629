// A record of duties over a scripted chain with 8 slots per epoch and one committee of 16 per slot. Our validator `v` attests
// in the slots `v % 8` of each epoch, at position `v / 8`.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "shared/validator/record/duty_record.hpp"
#include "tests/shared/validator/chain_blocks.hpp"

namespace holdfast::validator::testing {

class RecordedChain {
public:
    static constexpr std::uint64_t kSlots = 8;
    static constexpr std::uint64_t kCommittee = 16;
    static constexpr std::uint64_t kOursPerSlot = 2;
    static constexpr ValidatorIndex kProposer{3};

    InclusionBook book{kSlots};
    DutyRecord record{kSlots};
    RecordContext context{.on_duty = true};
    Slot slot{80};
    std::vector<duties::DutyOutcome> finals;
    InclusionReport published_blocks;
    std::map<Epoch, InclusionReport> epochs;
    std::uint64_t others{kCommittee - kOursPerSlot};  // how many of the other validators attest
    bool sees_blocks{true};

    RecordedChain() {
        add_block_at(Slot{79}, ValidatorIndex{999}, {});
        book.on_head(0, head_, Slot{79});
    }

    static Root root_at(Slot at) {
        Root root;
        for (std::size_t i = 0; i < 8; ++i) root.bytes.at(i) = static_cast<std::uint8_t>((at.value + 1) >> (8 * i));
        return root;
    }
    static ValidatorIndex validator_at(Slot at, std::uint64_t position) {
        return ValidatorIndex{at.value % kSlots + kSlots * position};
    }

    // Begins the next slot, with our two attesters and whatever `due` has.
    void begin(DueInSlot due = {}, bool suspended = false) {
        context.now = slot;
        record.begin_slot(slot, context.on_duty);
        add_due(slot, std::move(due), suspended);
    }
    void add_due(Slot at, DueInSlot due = {}, bool suspended = false) {
        for (std::uint16_t position = 0; position < kOursPerSlot; ++position) {
            due.attesters.push_back(Attester{validator_at(at, position), position});
            due.attesters.back().suspended = suspended;
        }
        record.learn_committees(duties_at(at));
        record.add_due(at, std::move(due));
    }
    // The slot's block, with the attestations since the previous one. `extends_payload` is about its parent's payload.
    void block(ValidatorIndex proposer = ValidatorIndex{999}, bool extends_payload = true, std::uint8_t sync_bits = 0xFF) {
        add_block_at(slot, proposer, std::exchange(pool_, {}), extends_payload, sync_bits);
        if (sees_blocks) book.on_head(0, head_, slot);
    }
    // The other validators' attestations, and ours at these positions, reach the next block.
    void vote(const std::vector<std::uint64_t>& ours, bool right_head = true) {
        std::vector<std::uint64_t> voters;
        for (std::uint64_t i = 0; i < others; ++i) voters.push_back(kOursPerSlot + i);
        pool_.push_back({data_at(slot, true), {0}, kCommittee, voters});
        vote_late(slot, ours, right_head);
    }
    void vote_late(Slot at, const std::vector<std::uint64_t>& ours, bool right_head = true) {
        if (!ours.empty()) pool_.push_back({data_at(at, right_head), {0}, kCommittee, ours});
    }
    void publish(bool right_head = true) {
        record.on_published(data_at(slot, right_head), duties_at(slot));
        duties::SlotReport report;
        report.slot = slot;
        report.due = report.attested = kOursPerSlot;
        record.on_report(
            report, [](duties::MissedReason) { return Loss::kNone; }, context);
    }
    void fail(duties::MissedReason reason, const std::vector<std::uint64_t>& positions = {0, 1}) {
        duties::SlotReport report;
        report.slot = slot;
        report.due = kOursPerSlot;
        for (const std::uint64_t position : positions)
            report.miss(reason, duties::ValidatorNames{validator_at(slot, position)}, "why");
        record.on_report(
            report, [](duties::MissedReason) { return Loss::kUnexplained; }, context);
    }
    // Reports one duty of kProposer: done, or failed for `reason`.
    void report(duties::DutyKind kind, std::optional<duties::MissedReason> reason = {}) {
        duties::DutyReport report;
        report.kind = kind;
        report.slot = slot;
        report.due = 1;
        report.done = reason ? 0 : 1;
        report.validators.add(kProposer);
        if (reason) report.miss(*reason, 1, "why");
        if (!reason && kind == duties::DutyKind::kProposal) {
            report.block = root_at(slot);
            report.payment.value = 7;
            book.expect_block(slot, root_at(slot));
        }
        record.on_report(report, context);
    }
    void end() {
        context.now = slot;
        FinalResults results = record.update(book, context);
        finals.insert(finals.end(), results.outcomes.begin(), results.outcomes.end());
        published_blocks.blocks_in_chain += results.published.blocks_in_chain;
        published_blocks.blocks_missing += results.published.blocks_missing;
        epochs.merge(results.epochs);
        ++slot;
    }
    // Slots in which everything goes well.
    void run(std::uint64_t slots) {
        for (std::uint64_t i = 0; i < slots; ++i) {
            begin();
            block();
            vote({0, 1});
            if (context.on_duty) publish();
            end();
        }
    }

    [[nodiscard]] const SlotOutcome& summary(std::uint64_t at) const { return record.slots().at(Slot{at}).summary(); }
    // "missed no_quorum 2", "done 1"
    [[nodiscard]] std::vector<std::string> final_results(std::uint64_t at, duties::DutyKind kind) const {
        static constexpr std::array kWords{"pending", "done", "poor", "missed", "unknown"};
        std::vector<std::string> texts;
        for (const duties::DutyOutcome& one : finals) {
            if (one.slot.value != at || one.kind != kind) continue;
            texts.push_back(std::string{kWords.at(static_cast<std::size_t>(one.result))} + " " +
                            (one.reason ? std::string{code_of(*one.reason)} + " " : "") + std::to_string(one.count));
        }
        return texts;
    }

private:
    ethereum::BlockTypes types_{ethereum::make_block_types(ethereum::ForkName::kGloas, ethereum::kMainnetPreset)};
    Root head_;
    std::map<Slot, Root> roots_;
    std::vector<OnChain> pool_;

    [[nodiscard]] Root head_at(Slot at) const { return std::prev(roots_.upper_bound(at))->second; }
    [[nodiscard]] ethereum::AttestationData data_at(Slot at, bool right_head) const {
        const Slot first{at.value - at.value % kSlots};
        const CommitteeIndex payload_status{roots_.contains(at) ? 0U : 1U};
        return {
            at, payload_status, right_head ? head_at(at) : root_at(Slot{1}), {}, {Epoch{at.value / kSlots}, head_at(first)}};
    }
    static std::vector<beacon::AttesterDuty> duties_at(Slot at) {
        std::vector<beacon::AttesterDuty> all;
        for (std::uint64_t position = 0; position < kOursPerSlot; ++position)
            all.push_back({{}, validator_at(at, position), at, CommitteeIndex{0}, kCommittee, 1, position});
        return all;
    }
    // A payload's hash is its block's root.
    void add_block_at(Slot at, ValidatorIndex proposer, const std::vector<OnChain>& attestations, bool extends_payload = true,
                      std::uint8_t sync_bits = 0xFF) {
        beacon::ChainBlock made = make_block(types_, ethereum::ForkName::kGloas, at, head_, attestations, proposer);
        const auto put = [&made](const schema::Part& part, std::span<const std::uint8_t> bytes) {
            std::ranges::copy(bytes, made.object.bytes.begin() + (part.bytes.data() - made.object.bytes.data()));
        };
        const auto of_bid = [&made](const char* name) {
            return made.object.find({"message", "body", "signed_execution_payload_bid", "message", name});
        };
        put(of_bid("block_hash"), root_at(at).bytes);
        if (extends_payload) put(of_bid("parent_block_hash"), head_.bytes);
        put(of_bid("builder_index"), Bytes(8, 0xFF));
        put(made.object.find({"message", "body", "sync_aggregate", "sync_committee_bits"}), Bytes(1, sync_bits));
        head_ = roots_[at] = root_at(at);
        book.on_block(head_, made);
    }
};

}  // namespace holdfast::validator::testing
