// Goal: income is recorded for suspended keys and for downtime, data that nodes have pruned is a gap, and requests avoid
// duties. Method: three fake nodes in virtual time. Validators 0 to 3 have 32 ETH; validator 3 never attests.
#include "instance/earnings/earnings.hpp"

#include <gmock/gmock.h>

#include "shared/base/json_tree.hpp"
#include "shared/base/time_text.hpp"
#include "tests/protector/temporary_directory.hpp"
#include "tests/shared/validator/chain_blocks.hpp"
#include "tests/shared/validator/safety_fixture.hpp"

namespace holdfast::instance {
namespace {

using testing::HasSubstr;

struct RewardsScript {
    std::uint64_t oldest_state{0};  // an epoch
    bool hangs{false};
    bool has_blocks{true};
    std::vector<WallTime> requests;  // for rewards
    std::string version{"Fake/1"};
    std::uint64_t first_cached{0};  // the proposer duties of an older epoch need a replay of 20 s
    bool replay_stalls{false};      // the node serves nothing else meanwhile
    std::size_t replays{0};
    SteadyTime stalled_until{};
};

// In epoch 11, validator 1 proposes in slot 89 and misses slot 93, and validator 2 has positions 0 and 9 of the sync committee.
class RewardsNode final : public validator::testing::FakeNode {
public:
    RewardsNode(std::string url, const validator::FakeChain& chain, Clock& clock, validator::Says& says, RewardsScript& script)
        : FakeNode{std::move(url), chain, clock, says}, time_{clock}, script_{script} {}

    Task<Result<std::string>> version(SteadyTime /*deadline*/) override { co_return script_.version; }
    Task<Result<beacon::SyncStatus>> syncing(SteadyTime deadline) override {
        if (deadline < script_.stalled_until) {
            co_await sleep_until(time_, deadline);
            co_return failure(ErrorCode::kTimeout, "no response");
        }
        co_return co_await FakeNode::syncing(deadline);
    }
    Task<Result<beacon::ProposerDuties>> proposer_duties(Epoch epoch, SteadyTime /*deadline*/) override {
        if (epoch.value < script_.first_cached) {
            ++script_.replays;
            const SteadyTime end = time_.steady() + std::chrono::seconds{20};
            if (script_.replay_stalls) script_.stalled_until = end;
            co_await sleep_until(time_, end);
        }
        beacon::ProposerDuties all;
        if (epoch.value == 11) {
            all.duties.push_back({PublicKey{}, ValidatorIndex{1}, Slot{89}});
            all.duties.push_back({PublicKey{}, ValidatorIndex{77}, Slot{90}});
            all.duties.push_back({PublicKey{}, ValidatorIndex{1}, Slot{93}});
        }
        co_return all;
    }
    Task<Result<std::vector<beacon::SyncDuty>>> sync_duties(Epoch epoch, std::vector<ValidatorIndex> /*indices*/,
                                                            SteadyTime /*deadline*/) override {
        std::vector<beacon::SyncDuty> members;
        if (epoch.value == 11) members.push_back(member());
        co_return members;
    }
    Task<Result<beacon::ChainBlock>> block(std::string id, SteadyTime /*deadline*/) override {
        if (id == "93" || !script_.has_blocks) co_return failure(ErrorCode::kNotFound, "no block");
        co_return block_of(Slot{std::stoull(id)});
    }
    Task<Result<beacon::BlockReward>> block_reward(Slot /*slot*/, SteadyTime /*deadline*/) override {
        script_.requests.push_back(time_.now());
        co_return beacon::BlockReward{ValidatorIndex{1}, 500'000};
    }
    Task<Result<std::vector<beacon::SyncReward>>> sync_rewards(Slot slot, std::vector<ValidatorIndex> indices,
                                                               SteadyTime /*deadline*/) override {
        script_.requests.push_back(time_.now());
        co_return std::vector<beacon::SyncReward>(1, beacon::SyncReward{indices.at(0), slot.value == 88 ? -2000 : 2000});
    }
    Task<Result<beacon::AttestationRewards>> attestation_rewards(Epoch epoch, std::vector<ValidatorIndex> indices,
                                                                 SteadyTime deadline) override {
        script_.requests.push_back(time_.now());
        if (script_.hangs) {
            co_await sleep_until(time_, deadline);
            co_return failure(ErrorCode::kTimeout, "no response");
        }
        if (epoch.value < script_.oldest_state) co_return failure(ErrorCode::kNotFound, "missing state");
        beacon::AttestationRewards rewards;
        rewards.ideal.push_back({Gwei{32'000'000'000}, 1400, 2600, 1400});
        for (const ValidatorIndex index : indices) {
            const std::int64_t sign = index.value == 3 ? -1 : 1;
            rewards.total.push_back({index, sign * 1400, sign * 2600, sign > 0 ? 1400 : 0});
        }
        co_return rewards;
    }

private:
    Clock& time_;
    RewardsScript& script_;

    static beacon::SyncDuty member() { return {PublicKey{}, ValidatorIndex{2}, {0, 9}}; }
    // The member is absent from the block of slot 88.
    static beacon::ChainBlock block_of(Slot slot) {
        namespace schema = ethereum::schema;
        using validator::testing::bits;
        using validator::testing::encode_with;
        const ethereum::BlockTypes types = ethereum::make_block_types(ethereum::ForkName::kElectra, ethereum::kMainnetPreset);
        const schema::TypePtr body_type = schema::type_of(*types.block, "body");
        const auto present = slot.value == 88 ? bits(512, {1}) : bits(512, member().positions);
        const auto sync = encode_with(*schema::type_of(*body_type, "sync_aggregate"), {{"sync_committee_bits", present}});
        const auto message = encode_with(*types.block, {{"slot", ethereum::ssz::serialize(slot)},
                                                        {"proposer_index", ethereum::ssz::serialize(ValidatorIndex{1})},
                                                        {"body", encode_with(*body_type, {{"sync_aggregate", sync}})}});
        const auto whole = encode_with(*types.signed_block, {{"message", message}});
        return {ethereum::ForkName::kElectra, schema::Object::make(types.signed_block, whole).value()};
    }
};

class EarningsTest : public validator::SafetyFixture {
protected:
    void SetUp() override {
        std::vector<std::unique_ptr<beacon::BeaconNode>> list;
        for (std::size_t i = 0; i < says.size(); ++i) {
            list.push_back(std::make_unique<RewardsNode>("http://node" + std::to_string(i), chain, clock, says[i], scripts[i]));
        }
        nodes = std::make_unique<beacon::BeaconNodes>(io.get_executor(), clock, beacon::BeaconNodesOptions{}, std::move(list));
        group.spawn("connect", connect(*nodes, clock));
        time.advance(std::chrono::seconds{1});
        nodes->start();
        time.advance(std::chrono::seconds{2});
        load_keys(kKeys);
    }
    void TearDown() override {
        stop();
        SafetyFixture::TearDown();
    }
    void load_keys(std::uint64_t count) {
        set.use_keys(keys(count));
        std::vector<beacon::Validator> known;
        for (std::uint64_t i = 0; i < count; ++i) known.push_back({ValidatorIndex{i}, validator::key_of(i), "active_ongoing"});
        set.apply(known);
    }
    void start(const std::string& name = "earnings.sqlite") {
        auto validators = [this]() -> const validator::ValidatorSet& { return set; };
        earnings = std::make_unique<Earnings>(Earnings::Dependencies{io.get_executor(), clock, *nodes, validators, 0},
                                              directory / name, std::chrono::hours{24});
        recording = std::make_unique<TaskGroup>(io.get_executor());
        recording->spawn("earnings", earnings->run());
        recording->spawn("outcomes", earnings->store_outcomes());
    }
    void stop() {
        if (recording) recording->cancel();
        time.advance(std::chrono::milliseconds{1});
        if (earnings) group.spawn("stop", earnings->stop());
        time.advance(std::chrono::milliseconds{1});
    }
    static Task<void> ask(Earnings& target, std::string query, std::string body, net::HttpResponse& response) {
        net::ServerRequest request;
        request.message.method = body.empty() ? "GET" : "POST";
        request.message.body = std::move(body);
        request.query = std::move(query);
        response = co_await target.answer(std::move(request));
    }
    net::HttpResponse report(const std::string& query, const std::string& body = "") {
        net::HttpResponse response;
        group.spawn("report", ask(*earnings, query, body, response));
        time.advance(std::chrono::milliseconds{1});
        return response;
    }

    protector::TemporaryDirectory directory;
    std::array<RewardsScript, 3> scripts;
    validator::ValidatorSet set{std::vector<PublicKey>{}};
    std::unique_ptr<Earnings> earnings;
    std::unique_ptr<TaskGroup> recording;
};

constexpr std::int64_t kEpochReward = 3 * 5400 - 4000;

TEST_F(EarningsTest, SuspendedKeysBlocksAndSyncCommitteesAreCounted) {
    set.hold_back([](const PublicKey& key) { return key != validator::key_of(3); });
    start();
    EXPECT_THAT(report("").body, HasSubstr(kNoEpochYet));
    go_to_epoch(12);
    earnings->on_participation({Epoch{10}, {3, 3, 3, 3, 3, 3}, {99, 99, 99, 99, 99, 99}, 8});
    go_to_epoch(14);
    EXPECT_THAT(report("form=csv").body, HasSubstr(",4,0.7500,1.000,0.7500,0.7500,0.7500,9400,1.0000,"));
    const IncomeSummary day = earnings->last_day().value();
    EXPECT_EQ(day.income, (Income{2 * kEpochReward, 500'000, (6L - 1) * 2000, 2L * 9400}));
    EXPECT_EQ(day.gaps, 0U);
    EXPECT_EQ(day.until, slots.start_of(Slot{96}));
    EXPECT_THAT(report("form=csv&by=validator").body, HasSubstr("\n1,10,11,2,2,0,510800,10800,500000,0,2,1,0,0\n"));
    EXPECT_EQ(scripts[0].requests.size(), 4U) << "two epochs, a proposal, and one request for the sync committee";
    EXPECT_THAT(scripts[1].requests, testing::IsEmpty());
    for (const WallTime when : scripts[0].requests) {
        EXPECT_GT(when - slots.start_of(slots.slot_at(when)), std::chrono::seconds{8}) << "after the aggregates";
    }
}

TEST_F(EarningsTest, DowntimeIsFilledInAsFarAsAnyNodeHasStates) {
    start();
    go_to_epoch(13);
    stop();
    go_to_epoch(20);
    scripts[0].oldest_state = scripts[2].oldest_state = 17;
    scripts[1].oldest_state = 14;
    load_keys(kKeys + 1);
    start();
    go_to_epoch(24);
    const IncomeSummary day = earnings->last_day().value();
    EXPECT_EQ(day.last, Epoch{21});
    EXPECT_EQ(day.gaps, 3U);
    EXPECT_EQ(day.income.attestations, 9 * kEpochReward + 2L * 5400) << "the new key counts from epoch 20";
    EXPECT_THAT(report("").body, HasSubstr("Gap: epochs 11 to 13."));
}

TEST_F(EarningsTest, AReportOfSomeValidatorsHasReasonsAndPaymentsAfterARestart) {
    using duties::DutyKind;
    using duties::DutyResult;
    start();
    go_to_epoch(12);
    const std::vector<ValidatorIndex> one{ValidatorIndex{1}};
    earnings->on_outcome({Slot{89}, DutyKind::kProposal, DutyResult::kDone, one, {}, "", {41'000'000'000'000'000, Address{}}});
    earnings->on_outcome({Slot{93}, DutyKind::kProposal, DutyResult::kMissed, one, duties::MissedReason::kNoBlock});
    go_to_epoch(14);
    earnings->on_outcome(
        {Slot{90}, DutyKind::kAttestation, DutyResult::kMissed, {ValidatorIndex{3}}, duties::MissedReason::kNoQuorum, "p2"});
    stop();
    load_keys(3);
    start();
    go_to_epoch(15);

    const std::string query = "first_epoch=9&last_epoch=11&validators=1,1," + to_hex(validator::key_of(3));
    const Json::Value json = parse_json(report("form=json&" + query).body).value();
    EXPECT_EQ(json["exact"], false);
    ASSERT_EQ(json["unknown"].size(), 1U);
    EXPECT_EQ(json["unknown"][0]["cause"], "not_recorded");
    EXPECT_EQ(json["unknown"][0]["last_epoch"], "9");
    EXPECT_EQ(json["totals"]["attestations"], 4);
    EXPECT_EQ(json["totals"]["attestations_included"], 2);
    EXPECT_EQ(json["totals"]["income_gwei"], std::to_string(2 * (5400 - 4000) + 500'000));
    EXPECT_EQ(json["totals"]["block_value_wei"], "41000000000000000");
    EXPECT_EQ(json["validators"][1]["pubkey"], to_hex(validator::key_of(3))) << "although the key was removed";
    std::vector<std::string> misses;
    for (const Json::Value& miss : json["misses"])
        misses.push_back(miss["epoch"].asString() + " " + miss["validators"][0].asString() + " " + miss["reason"].asString());
    EXPECT_THAT(misses, testing::ElementsAre("10 3 ", "11 3 no_quorum", "11 1 no_block"));
    EXPECT_EQ(json["misses_not_listed"], 0);
    EXPECT_EQ(json["blocks"][0]["payee"], to_hex(Address{}));
    EXPECT_EQ(json["blocks"][1]["proposed"], false);
    EXPECT_THAT(report(query).body,
                testing::AllOf(HasSubstr("2 of 4 attestations included"), HasSubstr("0.041000 ETH, paid to"),
                               HasSubstr("Not recorded, or no longer kept: epoch 9")));
    EXPECT_EQ(report("form=json", R"({"validators":["2"]})").body, report("form=json&validators=2").body);
    EXPECT_EQ(net::find_header(report("form=csv&" + query).headers, "content-disposition"),
              "attachment; filename=\"earnings-by-validator-10-11.csv\"");
    for (const std::string& unknown : {std::string{"77"}, to_hex(validator::key_of(77))}) {
        const net::HttpResponse response = report("validators=1," + unknown);
        EXPECT_EQ(response.status, 400);
        EXPECT_THAT(response.body, HasSubstr("does not contain " + unknown));
    }
}

TEST_F(EarningsTest, DatesSelectTheEpochsThatBeginOnThem) {
    start();
    go_to_epoch(14);
    const std::string today = time_text(clock.now()).substr(0, 10);
    const Json::Value json = parse_json(report("form=json&from=" + today + "&to=" + today).body).value();
    EXPECT_EQ(json["period"]["first_epoch"], "10");
    EXPECT_EQ(json["unknown"][1]["cause"], "not_complete");
    EXPECT_THAT(json["unknown"][1]["until"].asString(), HasSubstr("T00:0"));
    EXPECT_THAT(report("from=2100-01-01").body, HasSubstr("Nothing is recorded for this period"));
}

class EarningsWithNimbusTest : public EarningsTest {
protected:
    EarningsWithNimbusTest() { scripts[0].version = "Nimbus/v25.9.0"; }
};

TEST_F(EarningsWithNimbusTest, OnlyANodeThatKeepsRespondingFillsInDowntime) {
    start();
    go_to_epoch(13);
    stop();
    go_to_epoch(17);
    for (RewardsScript& script : scripts) script.first_cached = 15;
    scripts[1].replay_stalls = true;
    start();
    go_to_epoch(40);
    EXPECT_EQ(scripts[0].replays, 0U);
    EXPECT_EQ(scripts[1].replays, 1U);
    EXPECT_EQ(scripts[2].replays, 3U);
    EXPECT_EQ(earnings->last_day().value().gaps, 0U);
}

TEST_F(EarningsTest, ANodeWithoutBlocksDoesNotMakeAProposalMissed) {
    for (RewardsScript& script : scripts) script.has_blocks = false;
    start();
    go_to_epoch(14);
    EXPECT_EQ(earnings->last_day()->gaps, 1U);
    EXPECT_THAT(report("form=csv&by=validator").body, HasSubstr("\n1,10,11,2,2,0,10800,10800,0,0,0,0,1,0\n"));
}

TEST_F(EarningsTest, AfterATimeoutNoOtherNodeIsAskedAtOnce_ButNextTime) {
    scripts[0].hangs = true;
    start();
    go_to_epoch(13);
    EXPECT_THAT(scripts[1].requests, testing::IsEmpty());
    EXPECT_THAT(report("").body, HasSubstr("The latest request for rewards failed: no response"));
    go_to_epoch(20);
    EXPECT_EQ(earnings->last_day()->gaps, 0U);
}

TEST_F(EarningsTest, ADatabaseThatCannotBeOpenedIsNamed) {
    start("nowhere/earnings.sqlite");
    go_to_epoch(13);
    EXPECT_EQ(report("").status, 500);
    EXPECT_THAT(report("").body, HasSubstr("nowhere/earnings.sqlite"));
    EXPECT_FALSE(earnings->last_day());
    EXPECT_THAT(scripts[0].requests, testing::IsEmpty());
}

TEST_F(EarningsTest, InvalidQueriesAreRejected) {
    start();
    for (const char* query : {"epochs=0",
                              "epochs=100001",
                              "epochs=all",
                              "form=pdf",
                              "width=1",
                              "by=day",
                              "form=svg&by=validator",
                              "days=0",
                              "from=2027-02-30",
                              "from=yesterday",
                              "to=2100-01-01",
                              "from=2100-01-02&to=2100-01-01",
                              "from=1971-01-01&to=1971-01-02",
                              "from=2100-01-01&epochs=5",
                              "first_epoch=5&last_epoch=4",
                              "first_epoch=99999999999999",
                              "validators=",
                              "validators=%zz",
                              "validators=1,,2",
                              "validators=0xab",
                              "form=page&validators=1"}) {
        EXPECT_EQ(report(query).status, 400) << query;
    }
    for (const char* body : {"x", "{}", R"({"validators":[]})", R"({"validator":["1"]})", R"({"validators":["a"]})"})
        EXPECT_EQ(report("", body).status, 400) << body;
}

}  // namespace
}  // namespace holdfast::instance
