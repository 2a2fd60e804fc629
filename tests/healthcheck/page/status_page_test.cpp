// The page shows everything without scripts or colours, and escapes untrusted text. Most tests check the text without its tags.
#include "healthcheck/page/status_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "healthcheck/page/verdict.hpp"
#include "healthcheck/problems/problem_list.hpp"
#include "tests/healthcheck/page/some_status.hpp"

namespace holdfast::healthcheck {
namespace {

using page::PageStatus;
using testing::HasSubstr;
using testing::Not;

// The text of the page, with each tag replaced by a space.
std::string text_of(const std::string& html) {
    const std::string text = std::regex_replace(html, std::regex{"<[^>]*>"}, " ");
    return std::regex_replace(text, std::regex{"\\s+"}, " ");
}

page::Content page_of(StatusDocument status) {
    status.problems = find_problems(status);
    status.verdict = verdict_of(status);
    return status_page(status);
}

std::string text_of(const StatusDocument& status) { return text_of(page_of(status).html); }

std::size_t count(const std::string& text, const std::string& what) {
    std::size_t found = 0;
    for (std::size_t at = text.find(what); at != std::string::npos; at = text.find(what, at + 1)) ++found;
    return found;
}

TEST(StatusPage, HealthyPair) {
    const page::Content content = page_of(some_status());
    EXPECT_EQ(content.overall_status, PageStatus::kGood);
    EXPECT_EQ(content.title, "On duty: alpha");
    const std::string text = text_of(content.html);
    for (const char* words :
         {"The validators are working, no problems", "alpha (this instance) On duty", "beta Standing by",
          "A restart is safe for 14 min", "Next attestation in 12 s next proposal in 48 s", "Last epoch 8 of 8",
          "Quorum latency 5.0 ms 3 of 3 available, 2 needed", "p3 available 90 ms",
          "http://127.0.0.1:5052 in use 42 Lighthouse Lighthouse/v8.0.1", "41 (-1) Teku teku/v25.9.0/linux",
          "clock ok 10:30:00 in the nodes&#39; slot", "on duty : no other instance performs", "Nothing was missed"}) {
        EXPECT_THAT(text, HasSubstr(words));
    }
    EXPECT_THAT(text, Not(HasSubstr(" Problems ")));
}

TEST(StatusPage, AdviceAboutTheSetupHasNoConsequences) {
    StatusDocument status = some_status();
    status.facts.lacks_notifications = status.facts.lacks_ping = true;
    EXPECT_THAT(text_of(status), testing::AllOf(HasSubstr("no notification target"), Not(HasSubstr("Consequences"))));
}

TEST(StatusPage, ReasonsAreFormattedForDisplay) {
    StatusDocument status = some_status();
    status.peer = PeerDocument{};
    status.peer->last_poll.sentence = "beta is on_duty (no other instance is on duty)";
    status.peer->health = status.health;
    status.peer->health->reason = "ready to take over";
    status.changes[0].change.why = "beacon_nodes: 0 of 2 fit; since 2026-11-21T10:29:00Z";
    const std::string text = text_of(status);
    EXPECT_THAT(text, HasSubstr("beta Standing by ready to take over"));
    EXPECT_THAT(text, HasSubstr("on duty : beacon nodes: 0 of 2 fit; since 10:29:00 "));
    EXPECT_THAT(text, HasSubstr("safe for 14 min another instance is on duty")) << "the verdict appears only once";
    EXPECT_THAT(text, Not(HasSubstr("Earnings")));
    status.has_earnings = true;
    EXPECT_THAT(text_of(status), HasSubstr("Earnings"));
    EXPECT_THAT(text_of(status), HasSubstr("Earlier missed duties"));
}

TEST(StatusPage, TheStakeFollowsTheHeadline) {
    StatusDocument status = some_status();
    status.has_earnings = true;
    status.held_back = 2;
    status.stake = {
        {{"active_ongoing", 1200}, {"active_exiting", 1}, {"pending_queued", 3}}, Gwei{38'528'126'000'000}, status.now};
    status.stake->income = {2'413'000, 225, 0};
    const std::string text = text_of(status);
    EXPECT_THAT(text,
                HasSubstr("Validators 1,204 1,201 active, 3 pending; 2 not signing List validators Total balance 38,528.13 ETH "
                          "as of 10:30:00 UTC Income, last 6 h +0.002413 ETH consensus layer only Show earnings"));
    EXPECT_LT(text.find("Total balance"), text.find("Instances"));
    status.stake->stale = true;
    status.stake->income->gaps = 12;
    EXPECT_THAT(text_of(status), testing::AllOf(HasSubstr("stale: as of 10:30:00"), HasSubstr("no data for 12 epochs")));
}

TEST(StatusPage, OnlyPassingChecksAreCollapsed) {
    StatusDocument status = some_status();
    status.health.checks = {{"clock", true, status.now, "in time", true, true},
                            {"signer", false, status.now, "no key", true, false}};
    EXPECT_THAT(text_of(status),
                HasSubstr("signer failing 10:30:00 no key 1 of 2 checks passing Check Result Since Detail clock ok"));
    EXPECT_THAT(page_of(status).html, HasSubstr("</table><details><summary>1 of 2 checks passing"));
}

TEST(StatusPage, UnresponsivePrimaryIsCriticalUntilTheTakeover) {
    StatusDocument status = some_status();
    status.health.on_duty = false;
    status.health.rules_state = "suspecting";
    status.other = OtherInstance{"beta", false, false, false};
    status.peer = PeerDocument{};
    status.peer->last_poll.sentence = "connection refused";
    EXPECT_EQ(page_of(status).overall_status, PageStatus::kBad);
    EXPECT_THAT(text_of(status),
                HasSubstr("The validators may not be working On the secondary&#39;s machine, Holdfast does not respond"));
    EXPECT_THAT(text_of(status),
                HasSubstr("beta Not responding connection refused; according to the protectors, beta was last seen 0.2 s ago"));
    status.health.on_duty = true;
    EXPECT_THAT(text_of(status), Not(HasSubstr("beta was last seen"))) << "that was before it went on duty";
}

TEST(StatusPage, NoOtherInstance_WithAndWithoutAQuorum) {
    StatusDocument status = some_status();
    status.other.reset();
    EXPECT_THAT(text_of(status), HasSubstr("another instance None running"));
    status.protectors[0].reachable = status.protectors[1].reachable = false;
    EXPECT_THAT(text_of(status), HasSubstr("another instance Not known"));
}

TEST(StatusPage, AProtectorWithAHungDiskIsNotCalledUnreachable) {
    StatusDocument status = some_status();
    status.protectors[0].reachable = false;
    status.protectors[0].disk = DiskFault::kSlow;
    EXPECT_THAT(text_of(status), HasSubstr(status.protectors[0].name + " disk slow"));
}

TEST(StatusPage, ShortRestartWindowIsShownAsSafeNow) {
    StatusDocument status = some_status();
    status.restart.safe_for = std::chrono::seconds{2};
    EXPECT_THAT(text_of(status), HasSubstr("A restart is safe now another instance"));
}

TEST(StatusPage, BeforeGenesis) {
    StatusDocument status = some_status();
    status.slot = Slot{0};
    status.epoch = Epoch{0};
    status.into_slot = std::chrono::seconds{-17};
    status.slots.clear();
    status.awake.clear();
    status.coming = {{Slot{0}, 4, false}};
    status.restart.next_attestation = Slot{0};
    status.restart.next_proposal = Slot{1};
    const std::string text = text_of(status);
    EXPECT_THAT(text, HasSubstr("genesis in 17 s"));
    EXPECT_THAT(text, HasSubstr("Next attestation in 17 s next proposal in 29 s"));
}

TEST(StatusPage, SlotsInWhichTheProcessDidNotRunAreUnknown) {
    StatusDocument status = some_status();
    status.awake = {{Slot{34}, Slot{36}}, {Slot{39}, Slot{42}}};
    status.slots.insert(status.slots.begin() + 2, {.slot = Slot{38}, .epoch = Epoch{4}, .duties_known = false});
    const std::string html = page_of(status).html;
    EXPECT_THAT(html, HasSubstr("title=\"slot 32: unknown, because this process was not running\""));
    EXPECT_THAT(html, HasSubstr("title=\"slot 33: 4 of 4 attested\"")) << "a report takes precedence";
    EXPECT_THAT(html, HasSubstr("title=\"slot 34: no duty\""));
    EXPECT_THAT(html, HasSubstr("title=\"slot 38: what was due is unknown"));
    EXPECT_THAT(html, Not(HasSubstr("Nothing was missed")));
    EXPECT_THAT(html, HasSubstr("title=\"slot 47: no duty\"")) << "the slot is in the future";
    EXPECT_THAT(text_of(html), HasSubstr("did not run in slots 37 to 38, 48 s ago"));
    status.held_back = 1;
    EXPECT_THAT(page_of(status).html, HasSubstr("title=\"slot 47: what is due is not known yet\""));
}

TEST(StatusPage, CurrentSlotIsDueUntilItsAttestationsAndBlockAreReported) {
    StatusDocument status = some_status();
    status.coming = {{Slot{42}, 1, false}};
    SlotOutcome& current = *status.slots.insert(status.slots.begin(), some_outcome(42, 0, 0));
    EXPECT_THAT(page_of(status).html, HasSubstr("slot 42: 1 attestation is due"));
    current.due = current.attested = 1;
    EXPECT_THAT(page_of(status).html, HasSubstr("slot 42: 1 of 1 attested"));
    status.coming.front().block = true;
    EXPECT_THAT(page_of(status).html, HasSubstr("slot 42: a proposal is due"));
    current.missed = {{duties::DutyKind::kProposal, duties::MissedReason::kNoQuorum, 1, "p1 is unreachable"}};
    EXPECT_THAT(page_of(status).html, HasSubstr("slot 42: 1 of 1 attested; missed"));
}

TEST(StatusPage, SlotsAsAGridAndAsText) {
    StatusDocument status = some_status();
    status.slots[1].attested = 1;
    status.slots[1].missed = {{duties::DutyKind::kAttestation,
                               duties::MissedReason::kNoQuorum,
                               3,
                               "p1 is silent",
                               {ValidatorIndex{4}, ValidatorIndex{7}}}};
    const std::string html = page_of(status).html;
    EXPECT_EQ(count(html, "role=\"gridcell\""), 2U * 8U) << "the last epoch and this one";
    EXPECT_THAT(html, HasSubstr("title=\"slot 39: 1 of 4 attested; missed 3 attestations: too few protectors approved in time "
                                "(p1 is silent)\"><span class=\"unseen\">partly missed</span>"));
    EXPECT_THAT(html, HasSubstr("title=\"slot 41: 4 of 4 attested; block proposed\""));
    EXPECT_THAT(html, HasSubstr("class=\"none now\""));
    EXPECT_THAT(html, HasSubstr("title=\"slot 43: 4 attestations are due\""));
    EXPECT_THAT(html, HasSubstr("title=\"slot 46: a proposal is due\""));
    EXPECT_THAT(text_of(html), HasSubstr("Slots Missed Why Validators 39 3 attestations too few protectors approved in time "
                                         "(p1 is silent) validators 4, 7 and others"));
}

TEST(StatusPage, ProblemsComeFirst) {
    StatusDocument status = some_status();
    status.protectors[0].reachable = status.protectors[1].reachable = false;
    status.health.checks.push_back({"protectors", false, status.now, "1 of 3 vote, 2 are needed", true, false});
    const page::Content content = page_of(status);
    EXPECT_EQ(content.overall_status, PageStatus::kBad);
    const std::string text = text_of(content.html);
    EXPECT_THAT(text, HasSubstr("too few protectors are available"));
    EXPECT_THAT(text, HasSubstr("Quorum latency no quorum 1 of 3 available"));
    EXPECT_LT(text.find("1 of 3 vote, 2 are needed"), text.find("Instances"));
}

TEST(StatusPage, UntrustedTextIsEscaped) {
    const std::string evil = "</td></table><script>alert(1)</script>\"'><img src=x onerror=alert(1)>";
    StatusDocument status = some_status();
    status.beacon_nodes[0].version = "an unknown client";
    const std::size_t tags = count(page_of(status).html, "<");
    status.beacon_nodes[0].version = evil;
    status.beacon_nodes[1].detail = evil;
    status.protectors[0].detail = evil;
    status.protectors[0].name = evil;
    status.seen = evil;
    status.other->instance = evil;
    status.health.checks[0].detail = evil;
    status.health.instance = evil;
    status.health.reason = evil;
    status.changes[0].change.why = evil;
    status.restart.sentence = evil;
    const page::Content content = page_of(status);
    EXPECT_EQ(count(content.html, "<"), tags) << "no tag was added";
    EXPECT_THAT(content.html, Not(HasSubstr("<script")));
    EXPECT_THAT(content.html, Not(HasSubstr("<img")));
    EXPECT_THAT(content.html, HasSubstr("&lt;script&gt;alert(1)&lt;/script&gt;"));
}

TEST(StatusPage, PasswordsInAddressesAreNotShown) {
    StatusDocument status = some_status();
    status.beacon_nodes[0].url = "http://anna:secret@node.example";
    EXPECT_THAT(page_of(status).html, Not(HasSubstr("secret")));
}

TEST(StatusPage, RemoteSigners) {
    StatusDocument status = some_status();
    EXPECT_THAT(text_of(status), Not(HasSubstr("Remote signers")));
    status.remote_signers = {{"http://10.0.0.3:9000", true, true, 16, "web3signer/v26.4.2", ""},
                             {"http://10.0.0.4:9000", false, false, 0, "", "connection refused"}};
    EXPECT_THAT(text_of(status), HasSubstr("http://10.0.0.3:9000 healthy 16 keys web3signer/v26.4.2"));
    EXPECT_THAT(text_of(status), HasSubstr("http://10.0.0.4:9000 unreachable 0 keys connection refused"));
}

TEST(StatusPage, DuringStartup) {
    StatusDocument status;
    status.health.instance = "alpha";
    status.health.role = "secondary";
    status.health.state = status.health.rules_state = "starting";
    status.health.reason = "decrypting keystores";
    status.facts.start.emplace();
    const page::Content content = page_of(status);
    EXPECT_EQ(content.overall_status, PageStatus::kNotice);
    EXPECT_THAT(text_of(content.html), HasSubstr("decrypting keystores"));
    EXPECT_THAT(text_of(content.html), Not(HasSubstr("another instance"))) << "the other instance has not been looked for yet";
}

TEST(StatusPage, EpochZeroWithoutDuties) {
    StatusDocument status = some_status();
    status.slot = Slot{0};
    status.epoch = Epoch{0};
    status.slots.clear();
    status.coming.clear();
    EXPECT_THAT(text_of(status), HasSubstr("epoch 0"));
}

}  // namespace
}  // namespace holdfast::healthcheck
