// A protector's page shows its state, its problems and their remedies. Each test breaks one thing in a healthy view.
#include "protector/reports/protector_page.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::protector {
namespace {

using page::PageStatus;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;

ProtectorView some_view() {
    ProtectorView view;
    view.now = WallTime{seconds{1'795'257'000}};
    view.status.node = "p1";
    view.status.state = "voting";
    view.status.tenure = {7, "alpha", view.now - seconds{600}};
    view.status.validators = 64;
    view.instances = {{{"alpha", 7, true, true}, seconds{1}, false, false},
                      {{"beta", 7, false, true}, seconds{1}, false, false}};
    view.peers = {{"p2", true}};
    view.quorum = 2;
    return view;
}

TEST(ProtectorPage, Healthy) {
    const page::Content content = protector_page(some_view());
    EXPECT_EQ(content.overall_status, PageStatus::kGood);
    for (const char* words : {"Available, no problems", ">alpha</span><strong>On duty<", ">beta</span><strong>Standing by<",
                              "held by alpha, for 10 min", "for 64 validators", ">reachable<"}) {
        EXPECT_THAT(content.html, HasSubstr(words));
    }
}

TEST(ProtectorPage, NoInstanceOnDuty) {
    ProtectorView view = some_view();
    for (protection::Heard& heard : view.instances) heard.closed = true;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kBad);
    EXPECT_THAT(protector_page(view).html, HasSubstr("This protector hears no instance on duty"));
    view.instances.clear();
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kBad) << "it has restarted since";
    view.status.tenure = {};
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kGood) << "a new cluster";
}

TEST(ProtectorPage, UnhealthyInstanceOnDuty) {
    ProtectorView view = some_view();
    view.instances[0].beat.well = false;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kBad);
    EXPECT_THAT(protector_page(view).html, Not(HasSubstr("class=\"duty\"")));
}

TEST(ProtectorPage, HaltedKey) {
    ProtectorView view = some_view();
    view.status.halted = 1;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kNotice);
    EXPECT_THAT(protector_page(view).html, HasSubstr("Validators are halted"));
}

TEST(ProtectorPage, LostQuorum) {
    ProtectorView view = some_view();
    view.peers[0].answers = false;
    EXPECT_THAT(protector_page(view).html, Not(HasSubstr("Signing has stopped"))) << "the instance on duty has a quorum";
    view.instances[0].beat.well = false;
    EXPECT_THAT(protector_page(view).html, HasSubstr("<h1>Signing has stopped"));
}

TEST(ProtectorPage, StaleDatabase) {
    ProtectorView view = some_view();
    view.status.state = "stale";
    view.status.detail = "p2 has seen it further on";
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kBad);
    EXPECT_THAT(protector_page(view).html, HasSubstr("start it once with --rejoin"));
    view.status.twin = "10.0.0.9";
    EXPECT_THAT(protector_page(view).html, Not(HasSubstr("--rejoin"))) << "a replaced protector must not rejoin";
}

TEST(ProtectorPage, ExpiringCertificates) {
    ProtectorView view = some_view();
    const std::int64_t now = view.now.time_since_epoch() / seconds{1};
    view.status.certificate_expires = now + 86'400L * 90;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kGood);
    view.status.certificate_expires = now + 86'400L * 10 + 1;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kNotice);
    EXPECT_THAT(protector_page(view).html, HasSubstr("This protector&#39;s certificate expires in 10 days"));
    view.status.certificate_expires = now;
    EXPECT_EQ(protector_page(view).overall_status, PageStatus::kBad);
}

TEST(ProtectorPage, UntrustedTextIsEscaped) {
    ProtectorView view = some_view();
    view.instances[0].beat.instance = view.status.tenure.holder = view.status.certificate_problem = "<script>alert(1)</script>";
    EXPECT_THAT(protector_page(view).html, Not(HasSubstr("<script")));
    EXPECT_THAT(starting_page("p1", "<script>").html, Not(HasSubstr("<script")));
}

}  // namespace
}  // namespace holdfast::protector
