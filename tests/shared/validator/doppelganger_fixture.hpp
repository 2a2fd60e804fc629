// DoppelgangerWatch in virtual time, with fake nodes and a fake quorum.
#pragma once

#include "shared/duties/proposal/duty_outlook.hpp"
#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/validator/safety/baseline_store.hpp"
#include "shared/validator/safety/doppelganger_watch.hpp"
#include "tests/shared/validator/chain_blocks.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::validator {

class DoppelgangerWatchTest : public SafetyFixture {
protected:
    const ethereum::BlockTypes types{ethereum::make_block_types(ethereum::ForkName::kElectra, ethereum::kMainnetPreset)};
    std::unique_ptr<InclusionCheck> blocks;
    std::unique_ptr<DoppelgangerWatch> watch;
    duties::DutyBook duties{8};
    std::size_t changes{0};
    bool begun{false};
    // The look-back has no balances to compare.
    const duties::Gate gate{};
    testing::FakeDoor door{keys()};
    const ValidatorSet validators{keys()};
    const duties::SyncMembers sync_members{0, 0};
    std::unique_ptr<duties::DutyOutlook> proposers;
    std::unique_ptr<BaselineStore> baselines;

    void begin(DoppelgangerOptions options = {}) {
        options.records = &quorum;
        blocks = std::make_unique<InclusionCheck>(clock, *nodes, slots, InclusionHooks{});
        make_halts();
        watch = std::make_unique<DoppelgangerWatch>(
            clock, *nodes, quorum, slots, *blocks, *halts, *evidence,
            [this]() -> const DoppelgangerWatch::Validators& { return active; }, [this] { ++changes; }, options);
        on_halts = [this](const HaltWatch::Change& change) { watch->on_halts(change); };
        watch->add(keys());
        start_halts();
        group.spawn("begin", begin_and_note(*watch, clock, begun));
        time.advance(100ms);
        ASSERT_TRUE(begun);
        group.spawn("watch", watch->run());
        group.spawn("blocks", blocks->run());
        group.spawn("monitor", watch->monitor(duties));
        begin_look_back();
    }
    void begin_look_back() {
        const duties::DutyParts parts{io.get_executor(), clock, *nodes, slots, gate, door, quorum, {}};
        proposers = std::make_unique<duties::DutyOutlook>(
            parts, [this]() -> const DoppelgangerWatch::Validators& { return active; }, duties::DutyOutlookOptions{});
        baselines = std::make_unique<BaselineStore>(parts, StateDirectory{});
        BaselineStore::Sources sources{validators, *proposers, sync_members, {}};
        group.spawn("baselines", baselines->run(std::move(sources)));
        group.spawn("look-back", watch->look_back(*baselines));
    }
    void restart() {
        stop_tasks();
        begin();
    }
    static Task<void> begin_and_note(DoppelgangerWatch& watch, Clock& clock, bool& begun) {
        co_await watch.begin(clock.steady() + 1s);
        begun = true;
    }
    // No node tracks liveness, which is some clients' default. Validator i attests in slot i + 1 of each epoch, in committee 0
    // at position i; every slot has a block.
    void without_liveness() {
        with_blocks();
        for (Says& node : says) node.tracks_liveness = false;
    }
    void with_blocks() {
        for (Says& node : says) {
            node.head = FakeChain::root(0xB0, 80);
            node.duties = [](Epoch epoch, ValidatorIndex validator) {
                const Slot slot{epoch.value * 8 + validator.value + 1};
                return beacon::AttesterDuty{key_of(validator.value), validator, slot, {}, 4, 1, validator.value};
            };
        }
        for (std::uint64_t slot = 70; slot < 130; ++slot) put_block(slot, {});
    }
    void put_block(std::uint64_t slot, const std::vector<testing::OnChain>& votes, std::uint64_t proposer = 1000) {
        const beacon::ChainBlock block = testing::make_block(types, ethereum::ForkName::kElectra, Slot{slot},
                                                             FakeChain::root(0xB0, slot - 1), votes, ValidatorIndex{proposer});
        for (Says& node : says) node.blocks[to_hex(FakeChain::root(0xB0, slot))] = block;
    }
    // Includes the validator's attestation for that epoch in the next block.
    void put_attestation(std::uint64_t epoch, std::uint64_t validator) {
        testing::OnChain vote{{}, {0}, 4, {validator}};
        vote.data.slot = Slot{epoch * 8 + validator + 1};
        put_block(vote.data.slot.value + 1, {vote});
    }
    // Advances to slot `last`; all nodes announce the blocks on the way.
    void follow_to(std::uint64_t last) {
        for (Slot slot = slots.slot_at(time.wall()) + 1; slot.value <= last; slot = slot + 1) {
            go_to(slot.value);
            beacon::HeadEvent event;
            event.slot = slot;
            event.block = FakeChain::root(0xB0, slot.value);
            for (std::size_t node = 0; node < says.size(); ++node) blocks->on_head(node, event);
            for (Says& node : says) node.head = event.block;
            watch->begin_slot(slot);
        }
    }
    // All keys signed in epoch 9, and are on duty in epoch 10.
    void begin_on_duty() {
        with_blocks();
        quorum.proved[Epoch{9}] = keys();
        beacon::AttesterDuties all{Epoch{10}, {}, {}};
        for (const auto& [key, index] : active) all.duties.push_back(says[0].duties(Epoch{10}, index));
        ASSERT_TRUE(duties.put(all, active));
        begin();
        ASSERT_EQ(allowed().size(), kKeys);
    }
    // Adds the protectors' record of the attestation that put_attestation() includes.
    void record_attestation(std::uint64_t epoch, std::uint64_t validator) {
        auto data = std::make_shared<ethereum::AttestationData>();
        data->slot = Slot{epoch * 8 + validator + 1};
        quorum.groups.push_back({{{}, Epoch{epoch}, {}}, data, {key_of(validator)}});
    }
    [[nodiscard]] std::vector<std::uint64_t> allowed() const {
        std::vector<std::uint64_t> result;
        for (std::uint64_t i = 0; i < kKeys; ++i) {
            if (watch->allows(key_of(i)) && !halts->halted(key_of(i))) result.push_back(i);
        }
        return result;
    }
};

}  // namespace holdfast::validator
