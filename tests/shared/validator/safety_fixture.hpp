// Three beacon nodes and a quorum that say what a test wants, over a chain in virtual time (epochs of 8 slots of 12 s), for
// what watches over our validators.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/base/virtual_clock.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/validator/safety/evidence_watch.hpp"
#include "shared/validator/safety/halt_watch.hpp"
#include "tests/shared/validator/fake_chain.hpp"
#include "tests/shared/validator/fakes.hpp"
#include "tests/shared/without_threads.hpp"

namespace holdfast::validator {

using namespace std::chrono_literals;
using testing::FakeChain;
using testing::FakeQuorum;
using testing::key_of;

using Says = testing::FakeNode::Control;

class SafetyFixture : public ::testing::Test {
protected:
    WithoutThreads environment;
    boost::asio::io_context io;
    VirtualTime time{io, WallTime{1'800'000'000s}};
    VirtualClock clock{time};
    // Ten epochs old: slot 80, the first of epoch 10, begins with the test.
    FakeChain chain{WallTime{1'800'000'000s} - 80 * 12s};
    ethereum::SlotClock slots{chain.spec, chain.genesis.time};
    std::array<Says, 3> says;
    FakeQuorum quorum;
    std::unordered_map<PublicKey, ValidatorIndex> active;
    std::unique_ptr<beacon::BeaconNodes> nodes;
    std::vector<PublicKey> loaded{keys()};
    StateFiles files{io.get_executor(), clock};
    std::string data_dir;  // empty: none
    std::function<void(const HaltWatch::Change&)> on_halts{[](const HaltWatch::Change&) {}};
    std::unique_ptr<HaltWatch> halts;
    std::unique_ptr<EvidenceWatch> evidence;
    TaskGroup group{io.get_executor()};

    static constexpr std::uint64_t kKeys = 4;

    void SetUp() override {
        std::vector<std::unique_ptr<beacon::BeaconNode>> list;
        for (std::size_t i = 0; i < says.size(); ++i) {
            says[i].block_delay = {};
            says[i].latency = 2ms;
            says[i].events = false;
            says[i].leaves_out_attesters = true;
            says[i].tracks_liveness = true;
            says[i].head = Root{};
            list.push_back(std::make_unique<testing::FakeNode>("http://node" + std::to_string(i + 1), chain, clock, says[i]));
        }
        nodes = std::make_unique<beacon::BeaconNodes>(io.get_executor(), clock, beacon::BeaconNodesOptions{}, std::move(list));
        for (std::uint64_t i = 0; i < kKeys; ++i) active.emplace(key_of(i), ValidatorIndex{i});
        group.spawn("connect", connect(*nodes, clock));
        time.advance(1s);
        nodes->start();
        time.advance(2s);
        ASSERT_EQ(nodes->fit_count(), 3U);
    }
    void TearDown() override {
        group.cancel();
        group.spawn("stop", nodes->stop());
        time.advance(1s);
        EXPECT_EQ(group.size(), 0U);
    }
    static Task<void> connect(beacon::BeaconNodes& nodes, Clock& clock) {
        const Result<void> connected = co_await nodes.connect(2, clock.steady() + 30s);
        EXPECT_TRUE(connected);
    }

    void make_halts() {
        halts = std::make_unique<HaltWatch>(
            clock, quorum, chain.spec, slots, [this]() -> const std::vector<PublicKey>& { return loaded; },
            [this](const HaltWatch::Change& change) { on_halts(change); }, HaltOptions{{&files, data_dir}});
        evidence = std::make_unique<EvidenceWatch>(clock, *nodes, EvidenceOptions{{&files, data_dir}});
    }
    void start_halts() {
        group.spawn("read halts", halts->begin(clock.steady() + 1s));
        time.advance(1ms);
        group.spawn("halts", halts->run());
        evidence->settle();
        group.spawn("evidence", evidence->run(group));
    }
    // Ends all tasks, as the end of the process does.
    void stop_tasks() {
        group.cancel();
        time.advance(10ms);
        ASSERT_EQ(group.size(), 0U);
    }
    // What the operator's commands do at the protectors.
    void halt_at_protectors(protection::HaltReason reason, const std::vector<PublicKey>& halted) {
        const protection::HaltId id = protection::make_halt_id(reason, to_hex(quorum.halts.digest()));
        quorum.merge_halts({{id, reason, clock.now(), "", {halted.begin(), halted.end()}}});
    }
    void lift_at_protectors(const std::vector<PublicKey>& lifted) {
        quorum.merge_halts(quorum.halts.lift({lifted}, clock.now()));
    }

    static std::vector<PublicKey> keys(std::uint64_t count = kKeys) {
        std::vector<PublicKey> result;
        for (std::uint64_t i = 0; i < count; ++i) result.push_back(key_of(i));
        return result;
    }
    // To the start of a slot.
    void go_to(std::uint64_t slot) {
        const WallTime when = slots.start_of(Slot{slot});
        ASSERT_GE(when, time.wall());
        time.advance(when - time.wall());
    }
    void go_to_epoch(std::uint64_t epoch) { go_to(epoch * FakeChain::kSlotsPerEpoch); }
};

}  // namespace holdfast::validator
