// Goal: the list and the detail page show every kind of validator correctly, reject bad input with a reason, and stay out of
// the way of duties. Method: requests to ValidatorPages in virtual time, with made-up rows and history.
#include "instance/validators/validator_pages.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <json/value.h>

#include <boost/asio/io_context.hpp>
#include <deque>
#include <regex>

#include "shared/base/json_tree.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/virtual_clock.hpp"
#include "shared/health/problems.hpp"
#include "shared/net/url.hpp"
#include "shared/page/error_page.hpp"

namespace holdfast::instance {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

Address address_of(std::uint8_t byte) {
    Address address;
    address.bytes.fill(byte);
    return address;
}

// Keys ascend with `number`; indices descend, so the two orders differ.
ValidatorRow row_of(std::uint16_t number, std::string status = "active_ongoing", std::uint8_t credentials_type = 1) {
    ValidatorRow row;
    row.key.bytes.fill(0x77);
    row.key.bytes[0] = 0xa0;
    row.key.bytes[1] = static_cast<std::uint8_t>(number >> 8U);
    row.key.bytes[2] = static_cast<std::uint8_t>(number);
    row.chain = beacon::Validator{ValidatorIndex{20'000U - number}, row.key, std::move(status)};
    row.chain->balance = Gwei{32'004'150'000};
    row.chain->effective_balance = Gwei{32'000'000'000};
    Root credentials;
    std::fill(credentials.bytes.begin() + 12, credentials.bytes.end(), 0xcd);
    credentials.bytes[0] = credentials_type;
    row.chain->withdrawal_credentials = credentials;
    row.fee_recipient = address_of(0xfe);
    row.builder = true;
    return row;
}

Task<QueueFacts> no_queues() { co_return QueueFacts{}; }

class FakeIncome final : public IncomeSource {
public:
    Result<ValidatorIncome> result{ValidatorIncome{}};
    std::vector<ValidatorIndex> asked;

    [[nodiscard]] std::optional<IncomeSummary> last_day() const override { return std::nullopt; }
    Task<Result<ValidatorIncome>> of_validator(ValidatorIndex validator) override {
        asked.push_back(validator);
        co_return result;
    }
};

class ValidatorPagesTest : public testing::Test {
protected:
    ValidatorPagesTest() {
        context.instance = "alpha";
        context.role = "primary";
        context.genesis = WallTime{seconds{1'800'000'000}};
        context.now = context.genesis + seconds{100 * 12 + 2};
        context.stake.updated = context.now - seconds{60};
    }

    Task<std::vector<ValidatorRow>> build(ValidatorPages::Pause pause) {
        ++builds;
        co_await pause();
        co_return rows;
    }
    Task<std::vector<beacon::Validator>> look_up() {
        ++lookups;
        co_return on_chain;
    }
    ValidatorPages::Sources sources() {
        return {[this] { return started ? std::optional{context} : std::nullopt; },
                [this](Epoch /*epoch*/, ValidatorPages::Pause pause) { return build(std::move(pause)); },
                [this](const PublicKey& /*key*/) { return settings; },
                [this] { return recording ? &income : nullptr; },
                [this] { return urgent; },
                [](const QueueRequest& /*request*/) { return no_queues(); },
                [this](ValidatorIndex /*index*/) { return recent; },
                [this](const std::vector<PublicKey>& /*keys*/) { return look_up(); }};
    }
    Task<void> request(std::string path, std::string query) {
        net::ServerRequest message;
        message.path = std::move(path);
        message.query = std::move(query);
        net::HttpResponse response = co_await pages.answer(std::move(message));
        responses.push_back(std::move(response));
    }
    net::HttpResponse get(const std::string& path, const std::string& query = "") {
        responses.clear();
        tasks.spawn("request", request(path, query));
        time.advance(seconds{20});
        return responses.at(0);
    }
    Json::Value json(const std::string& path, const std::string& query = "") {
        return parse_json(get(path, "form=json&" + query).body).value();
    }
    std::vector<std::string> indices(const std::string& query) {
        std::vector<std::string> found;
        const Json::Value list = json("/validators", query);
        for (const Json::Value& validator : list["validators"]) found.push_back(validator["index"].asString());
        return found;
    }
    // Without style, script and tags.
    std::string text(const std::string& path, const std::string& query = "") {
        const std::string html = get(path, query).body;
        const std::size_t begin = html.find("<main>");
        const std::string main = html.substr(begin, html.find("</main>") - begin);
        return std::regex_replace(main, std::regex{"(<[^>]*>| )+"}, " ");
    }

    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    std::vector<ValidatorRow> rows{row_of(0), row_of(1), row_of(2)};
    ViewContext context;
    duties::RegistryEntry settings;
    FakeIncome income;
    std::vector<duties::DutyOutcome> recent;
    std::vector<beacon::Validator> on_chain;
    std::size_t lookups{0};
    bool started{true};
    bool recording{true};
    bool urgent{false};
    std::size_t builds{0};
    std::deque<net::HttpResponse> responses;
    ValidatorPages pages{clock, sources()};
    TaskGroup tasks{io.get_executor()};
};

TEST_F(ValidatorPagesTest, ARowHasAllColumns) {
    rows[0].attestations = {Slot{99}, Slot{130}};
    rows[0].proposals = {Slot{140}};
    rows[1].attestations = {Slot{100}};
    rows[1].builder = false;
    rows[1].fee_recipient.reset();
    const std::string list = text("/validators");
    EXPECT_THAT(
        list,
        HasSubstr("20000 0xa00000..7777 Active 32.0042 ETH 0xcdcdcd..cdcd type 0x01 0xfefefe..fefe On Attestation in 5 min "
                  "Proposal in 7 min"));
    EXPECT_THAT(list, HasSubstr("0x01 Not set Off Attestation now"));
    const Json::Value row = json("/validators")["validators"][2];
    EXPECT_EQ(row["index"], "20000");
    EXPECT_EQ(row["balance_gwei"], "32004150000");
    EXPECT_EQ(row["withdrawal_address"], to_hex(address_of(0xcd)));
    EXPECT_EQ(row["fee_recipient"], to_hex(address_of(0xfe)));
    EXPECT_EQ(row["next_duty"]["duty"], "attestation");
    EXPECT_EQ(row["next_duty"]["slot"], "130");
    EXPECT_EQ(row["next_proposal"]["slot"], "140");
}

TEST_F(ValidatorPagesTest, EveryStateAndKindOfCredentials) {
    rows = {row_of(0),
            row_of(1),
            row_of(2, "pending_queued", 0),
            row_of(3, "active_slashed", 2),
            row_of(4, "withdrawal_done"),
            row_of(5),
            row_of(6, "pending_initialized")};
    rows[0].chain.reset();
    rows[1].chain.reset();
    rows[1].disabled = true;
    rows[2].chain->activates = Epoch{50};
    rows[4].last_duty = validator::LastDuty{};
    rows[4].chain->balance = Gwei{0};
    rows[5].suspension = Suspension::kDoppelgangerCheck;
    rows[6].chain->activates = Epoch{~std::uint64_t{0} - 1};
    const std::string list = text("/validators");
    for (const char* expected :
         {"Unknown the deposit queue is unknown 0xfefefe..fefe On None", "Disabled",
          "Queued active from 2027-01-15 13:20 UTC 32.0042 ETH Not set type 0x00", "Activation in 4 h",
          "Slashed 32.0042 ETH 0xcdcdcd..cdcd 0x02, compounding", "Done, withdrawn no duties remain 0.0000 ETH",
          "Active not signing: doppelganger check", "Activation in the far future"}) {
        EXPECT_THAT(list, HasSubstr(expected));
    }
    EXPECT_THAT(indices(""), ElementsAre("19994", "19995", "19996", "19997", "19998", "", ""))
        << "keys without an index are last";
    EXPECT_THAT(indices("status=pending"), ElementsAre("19994", "19998"));
    EXPECT_THAT(indices("status=slashed"), ElementsAre("19997"));
    EXPECT_THAT(indices("status=exited"), ElementsAre("19996"));
    EXPECT_TRUE(json("/validators/19998")["withdrawal_address"].isNull()) << "0x00 credentials are a hash, not an address";
    EXPECT_THAT(indices("status=pending&q=0xcdcd"), ElementsAre("19994"));
    EXPECT_THAT(text("/validators/" + to_hex(rows[0].key)), HasSubstr("the deposit queue is unknown"));
    EXPECT_THAT(income.asked, ElementsAre(ValidatorIndex{19'998}));
}

TEST_F(ValidatorPagesTest, DistributedValidators) {
    rows[0].share = row_of(999).key;
    rows[1].builder.reset();
    rows[1].fee_recipient.reset();
    EXPECT_EQ(json("/validators/" + to_hex(*rows[0].share))["pubkey"], to_hex(rows[0].key));
    EXPECT_THAT(indices("q=0xa003e7"), ElementsAre("20000"));
    EXPECT_THAT(text("/validators/19999"), HasSubstr("Set by the DV middleware"));
}

TEST_F(ValidatorPagesTest, Search) {
    rows[1].fee_recipient = address_of(0x12);
    EXPECT_THAT(indices("q=19999"), ElementsAre("19999"));
    EXPECT_THAT(indices("q=+20000,+19998%0A"), ElementsAre("19998", "20000"));
    EXPECT_THAT(indices("q=1212"), IsEmpty()) << "a short number is an index only";
    EXPECT_THAT(indices("q=0x1212"), ElementsAre("19999"));
    EXPECT_THAT(indices("q=" + to_hex(address_of(0x12)).substr(2)), ElementsAre("19999"));
    EXPECT_THAT(indices("q=" + to_hex(rows[2].key)), ElementsAre("19998"));
    EXPECT_THAT(indices("q=A00002"), ElementsAre("19998"));
    EXPECT_THAT(indices("q=" + to_short_hex(rows[2].key)), ElementsAre("19998")) << "as copied from the list";
    EXPECT_THAT(indices("q=0xa00002..7778"), IsEmpty());
    EXPECT_THAT(indices("q=" + to_hex(rows[2].key) + "00"), IsEmpty());
    EXPECT_EQ(indices("q=0xCDCD").size(), 3U);
    EXPECT_THAT(text("/validators", "q=5"), HasSubstr("No validator matches."));
}

TEST_F(ValidatorPagesTest, PagesCoverEveryValidatorOnce) {
    rows.clear();
    for (std::uint16_t number = 0; number < 60; ++number) rows.push_back(row_of(number));
    std::vector<std::string> all;
    for (const char* page : {"page=1", "page=2", "page=3", "page=4"}) {
        for (const std::string& index : indices(page)) all.push_back(index);
    }
    EXPECT_EQ(all, indices("per_page=250"));
    EXPECT_EQ(all.size(), 60U);
    EXPECT_THAT(text("/validators", "page=3"), HasSubstr("51 to 60 of 60 validators"));
    EXPECT_THAT(text("/validators", "page=4"), HasSubstr("The list has no page 4."));
    EXPECT_THAT(get("/validators", "q=0xfe,+7&status=active").body,
                HasSubstr("href=\"validators?q=0xfe%2C%207&amp;status=active&amp;page=2\">Next"));
}

TEST_F(ValidatorPagesTest, BadRequestsNameTheCause) {
    for (const auto& [query, reason] :
         std::vector<std::pair<std::string, std::string>>{{"page=0", "page must be"},
                                                          {"page=-1", "page must be"},
                                                          {"per_page=251", "from 1 to 250"},
                                                          {"status=x", "one of active"},
                                                          {"q=alice", "hexadecimal"},
                                                          {"q=%zz", "percent"},
                                                          {"form=xml", "form must be"},
                                                          {"q=1,2,3,4,5,6,7,8,9,1,2,3,4,5,6,7,8,9,1,2,3", "at most 20"}}) {
        const net::HttpResponse response = get("/validators", query);
        EXPECT_EQ(response.status, 400) << query;
        EXPECT_THAT(response.body, HasSubstr(reason)) << query;
    }
    EXPECT_EQ(get("/validators/5").status, 404);
    EXPECT_EQ(get("/validators/0xa0", "form=json").status, 400);
    started = false;
    EXPECT_EQ(get("/validators").status, 503);
}

TEST_F(ValidatorPagesTest, UsersTextStaysText) {
    const std::string markup = "\"><img src=x>";
    EXPECT_THAT(get("/validators", "q=" + net::query_encode(markup)).body, HasSubstr("value=\"&quot;&gt;&lt;img src=x&gt;\""));
    rows[0].chain->status = markup;
    settings.settings.graffiti = duties::parse_graffiti(markup).value();
    for (const char* path : {"/validators", "/validators/20000"}) EXPECT_THAT(get(path).body, Not(HasSubstr("<img"))) << path;
}

TEST_F(ValidatorPagesTest, StaleAndUnknownBalancesAreMarked) {
    EXPECT_THAT(text("/validators"), Not(HasSubstr("stale")));
    context.stake.stale = true;
    EXPECT_THAT(text("/validators"),
                HasSubstr("are stale: no synced beacon node responds. They were last updated at 08:19:02 UTC."));
    EXPECT_THAT(get("/validators/20000", "form=text").body, HasSubstr("warning: Balances and statuses are stale"));
    context.stake.updated.reset();
    rows[2].chain = beacon::Validator{ValidatorIndex{3}, rows[2].key, "active_ongoing"};
    const Json::Value list = json("/validators");
    EXPECT_TRUE(list["stake"]["balance_gwei"].isNull());
    EXPECT_TRUE(list["validators"][0]["balance_gwei"].isNull()) << "not 0";
}

TEST_F(ValidatorPagesTest, History) {
    ValidatorIncome history;
    history.last_day =
        IncomeSummary{{-3'000, 41'000'000, 0, 20'000}, Epoch{0}, Epoch{3}, context.genesis, context.genesis + seconds{1536}, 1};
    history.attestations = {{Epoch{2}, true, true, true, 9'000, 0},
                            {Epoch{1}, true, true, false, 6'000, 3'000},
                            {Epoch{0}, false, false, false, -18'000, 17'000}};
    history.proposals = {{Slot{70}, ValidatorIndex{20'000}, false, {}}, {Slot{5}, ValidatorIndex{20'000}, true, 41'000'000}};
    income.result = history;
    const std::string page = text("/validators/20000");
    for (const char* expected :
         {"Income, last 25 min +0.040997 ETH", "no data for 1 epoch", "1 correct, 1 partly correct, 1 missed",
          "0 08:00:00 missed -0.000018 ETH", "5 08:01:00 proposed +0.041000 ETH", "70 08:14:00 missed none"}) {
        EXPECT_THAT(page, HasSubstr(expected));
    }
    EXPECT_EQ(json("/validators/20000")["history"]["attestations"][2]["reward_gwei"], "-18000");
    EXPECT_THAT(get("/validators/20000").body, HasSubstr("data-mood=\"good\""));
    history.attestations.erase(history.attestations.begin(), history.attestations.begin() + 2);
    income.result = history;
    EXPECT_THAT(get("/validators/20000").body,
                testing::AllOf(HasSubstr("data-mood=\"notice\""), HasSubstr("Its last recorded attestation was missed.")));
    income.result = failure(ErrorCode::kIo, "disk error");
    EXPECT_THAT(text("/validators/20000"), testing::AllOf(HasSubstr("32.004150 ETH"), HasSubstr("cannot be read: disk error")));
    recording = false;
    EXPECT_THAT(text("/validators/20000"), HasSubstr("Set --earnings-days"));
}

TEST_F(ValidatorPagesTest, AMissHasItsReason_FromTheRecordOrTheHistory) {
    using duties::DutyKind;
    using duties::DutyResult;
    using duties::MissedReason;
    const std::vector<ValidatorIndex> own{ValidatorIndex{20'000}};
    recent = {{Slot{99}, DutyKind::kAttestation, DutyResult::kPending, own},
              {Slot{80}, DutyKind::kEnvelope, DutyResult::kMissed, own, MissedReason::kPublishFailed},
              {Slot{80}, DutyKind::kProposal, DutyResult::kDone, own},
              {Slot{75}, DutyKind::kProposal, DutyResult::kDone, own, {}, "", {41'000'000'000'000'000, address_of(0xfe)}},
              {Slot{70}, DutyKind::kAttestation, DutyResult::kMissed, own, MissedReason::kNoQuorum, "p2 is down"}};
    recording = false;
    const std::string page = text("/validators/20000");
    for (const char* expected :
         {"Its last recorded attestation was missed. Reason: too few protectors approved in time.", "1 missed, 1 pending",
          "p2 is down", "payload missed no beacon node accepted", "proposed worth 0.041000 ETH, paid to 0xfefe"}) {
        EXPECT_THAT(page, HasSubstr(expected));
    }
    EXPECT_THAT(get("/validators/20000", "form=text").body,
                HasSubstr("attestation, 1 time, last in slot 70: too few protectors"));

    recording = true;
    ValidatorIncome history;
    history.attestations = {{Epoch{1}}, {Epoch{0}}};
    history.misses = {{Epoch{2}, std::nullopt, "attestation"}, {Epoch{1}, Slot{40}, "attestation", "too_few_nodes"}};
    income.result = history;
    EXPECT_THAT(text("/validators/20000"),
                testing::AllOf(HasSubstr("Its last 3 recorded"), HasSubstr("ETH fewer beacon nodes than the threshold"),
                               HasSubstr("ETH no reason was recorded")));
    const Json::Value found = json("/validators/20000");
    std::vector<std::string> reasons;
    for (const Json::Value& miss : found["missed_duties"]) reasons.push_back(miss["reason"].asString());
    EXPECT_THAT(reasons, ElementsAre("publish_failed", "no_quorum", "too_few_nodes"));
    EXPECT_EQ(found["recent_duties"][3]["value_wei"], "41000000000000000");
}

TEST_F(ValidatorPagesTest, AnOutageIsEveryValidatorsState) {
    rows.push_back(row_of(3, "pending_queued"));
    rows[1].suspension = Suspension::kDoppelgangerCheck;
    rows[2].suspension = Suspension::kHalted;
    context.stake.by_status = {{"active_ongoing", 3}, {"pending_queued", 1}};
    EXPECT_THAT(indices("status=not_signing"), ElementsAre("19998", "19999"));
    healthcheck::StatusDocument status;
    status.verdict.state = healthcheck::SigningState::kStopped;
    status.problems = {{.code = health::ProblemCode::kNoFeeRecipient},
                       {.code = health::ProblemCode::kNoQuorum, .effect = health::Effect::kStopped}};
    context.outage = find_outage(status);
    const std::string cause = title_of(status.problems[1]);
    for (const char* path : {"/validators", "/validators/20000", "/validators/19999"}) {
        EXPECT_THAT(get(path).body, HasSubstr("<div id=\"live\" data-mood=\"bad\"")) << path;
        EXPECT_THAT(text(path),
                    testing::AllOf(HasSubstr(cause), HasSubstr("not signing: no quorum"), Not(HasSubstr("doppelganger"))));
    }
    EXPECT_THAT(text("/validators"), testing::AllOf(HasSubstr("not signing 3"), HasSubstr("not signing: halted")));
    EXPECT_THAT(indices("status=not_signing"), ElementsAre("19998", "19999", "20000"));
    EXPECT_EQ(json("/validators/20000")["outage"]["code"], "no_quorum");

    status.verdict.state = healthcheck::SigningState::kLosing;
    context.outage = find_outage(status);
    EXPECT_THAT(get("/validators/20000").body, HasSubstr("<div id=\"live\" data-mood=\"notice\""));
    status.verdict.state = healthcheck::SigningState::kSomeStopped;
    status.problems[1].code = health::ProblemCode::kHalted;
    EXPECT_FALSE(find_outage(status)) << "another validator's halt says nothing about this one";
}

TEST_F(ValidatorPagesTest, ADisabledValidatorIsFoundByItsIndex) {
    on_chain.push_back(*rows[1].chain);
    rows[1].chain.reset();
    rows[1].disabled = true;
    EXPECT_EQ(get("/validators/19999", "queues=skip").status, 404);
    EXPECT_THAT(text("/validators/19999"), HasSubstr("Validator 19999: Disabled"));
    time.advance(seconds{100});
    EXPECT_THAT(indices("q=19999"), ElementsAre("19999"));
    EXPECT_EQ(lookups, 1U);
}

TEST_F(ValidatorPagesTest, AFinalSlashIsRedirected) {
    EXPECT_EQ(net::find_header(get("/validators/20000/", "form=json").headers, "location"), "../20000?form=json");
    EXPECT_EQ(net::find_header(get("/validators/").headers, "location"), "../validators");
    EXPECT_EQ(get("/validators/x/").status, 400);
}

TEST_F(ValidatorPagesTest, ABrowserGetsAPageDuringTheStart) {
    const page::PageFrame frame{"alpha", "holdfast-primary", page::Section::kValidators, true};
    EXPECT_EQ(page::with_error_page(get("/validators/5"), frame).body, get("/validators/5").body);
    started = false;
    const net::HttpResponse response = page::with_error_page(get("/validators"), frame);
    EXPECT_EQ(response.status, 503);
    EXPECT_THAT(response.body, testing::AllOf(HasSubstr(">Earnings</a>"), HasSubstr("Reason: starting")));
    EXPECT_TRUE(net::find_header(response.headers, "refresh"));
}

TEST_F(ValidatorPagesTest, ABurstOfRequestsIsPacedAndSharesOneList) {
    for (int i = 0; i < 300; ++i) tasks.spawn("request", request("/validators", "form=json"));
    time.advance(milliseconds{500});
    const auto with_status = [this](int status) { return std::ranges::count(responses, status, &net::HttpResponse::status); };
    EXPECT_EQ(with_status(200), 26);
    EXPECT_EQ(with_status(503), 49) << "those that would wait for more than five seconds";
    EXPECT_EQ(builds, 1U);
    time.advance(seconds{10});
    EXPECT_EQ(with_status(200), 251);
}

TEST_F(ValidatorPagesTest, RequestsYieldToAttestationsForALimitedTime) {
    urgent = true;
    tasks.spawn("request", request("/validators", ""));
    time.advance(seconds{2});
    EXPECT_EQ(builds, 0U);
    urgent = false;
    time.advance(milliseconds{50});
    EXPECT_EQ(responses.size(), 1U);
    urgent = true;
    EXPECT_EQ(get("/validators").status, 200);
}

TEST_F(ValidatorPagesTest, AStandbysWaitIsNotTheValidatorsState) {
    rows = {row_of(0)};
    rows[0].suspension = Suspension::kDoppelgangerCheck;
    context.stake.by_status["active_ongoing"] = 1;
    EXPECT_THAT(text("/validators"), HasSubstr("1 not signing"));
    for (const auto& [other, note] :
         {std::pair{OtherDuty::kSigning, "signed by the other instance; this standby: doppelganger check"},
          std::pair{OtherDuty::kOnDuty, "this standby: doppelganger check"}}) {
        context.other = other;
        for (const std::string& shown :
             {text("/validators"), text("/validators/20000"), get("/validators/20000", "form=text").body}) {
            EXPECT_THAT(shown, HasSubstr(note));
            EXPECT_THAT(shown, Not(testing::ContainsRegex("not sign")));
        }
        const Json::Value list = json("/validators");
        EXPECT_EQ(list["other_instance"].asString(), to_string(other));
        EXPECT_EQ(list["validators"][0]["suspended"], "doppelganger_check");
        EXPECT_EQ(list["validators"][0]["suspended_text"], note);
    }
}

TEST_F(ValidatorPagesTest, AHaltIsTheValidatorsStateOnAStandbyToo) {
    rows = {row_of(0), row_of(1)};
    rows[0].suspension = Suspension::kHalted;
    rows[1].suspension = Suspension::kDoppelgangerCheck;
    context.stake.by_status["active_ongoing"] = 2;
    context.other = OtherDuty::kOnDuty;
    EXPECT_THAT(text("/validators"), HasSubstr("not signing: halted"));
    EXPECT_THAT(text("/validators"), HasSubstr("1 not signing"));
}

}  // namespace
}  // namespace holdfast::instance
