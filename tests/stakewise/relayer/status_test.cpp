// Goal: the status names each problem and node, and untrusted text is HTML-escaped.
#include "stakewise/relayer/status.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "shared/base/json_tree.hpp"
#include "shared/base/virtual_clock.hpp"
#include "stakewise/relayer/status_page.hpp"
#include "tests/stakewise/relayer/cluster.hpp"

namespace holdfast::relayer {
namespace {

using testing::HasSubstr;
using testing::Not;

class StatusTest : public testing::Test {
protected:
    boost::asio::io_context io;
    VirtualTime time{io};
    VirtualClock clock{time};
    Metrics metrics;
    Reports reports{metrics, clock};
    TestValidator validator = test_validator(1);
    Registry registry{{validator.known}};
    std::shared_ptr<const Oracles> oracles = test_oracles("Qm");
    StatusSnapshot snapshot{"hoodi", Address{{1}}, false, "", "", 5, oracles.get()};

    std::string json() { return json_line(status_value(snapshot, registry, reports, clock.now())); }
    std::string page() { return status_page(snapshot, registry, reports, clock.now()).html; }
};

TEST_F(StatusTest, MissingNodesAreNamed) {
    EXPECT_TRUE(problems_of(snapshot).empty());
    const std::vector<Gwei> amounts{Gwei{32'000'000'000}};
    registry.request_registration(kVault, ValidatorIndex{7}, stakewise::ValidatorType::kOrdinary, amounts, clock.now());
    const Root root = stakewise::exit_signing_root(hoodi(), ValidatorIndex{7});
    registry.add_exit(validator.known.key, ValidatorIndex{7}, validator.sign(2, root), clock.now());
    const std::string missing = "has 0 of 3 partial signatures; missing from home: node 1, 2, 3, 4";
    EXPECT_THAT(json(), HasSubstr(missing));
    EXPECT_THAT(page(), HasSubstr(missing));
    EXPECT_THAT(page(), HasSubstr("<h1>Ready to register validators</h1>"));
}

TEST_F(StatusTest, ARegistrationThatIsNotServedIsAProblem_WhileTheOperatorAsks) {
    const auto ask_for_minutes = [this](int minutes) {
        for (int i = 0; i < minutes; ++i) {
            time.advance(std::chrono::minutes{1});
            reports.on_unserved(kVault, "node 3 is missing");
        }
        snapshot.overdue_registrations = reports.overdue_registrations();
        return problems_of(snapshot).size();
    };
    EXPECT_EQ(ask_for_minutes(5), 0U);
    EXPECT_EQ(ask_for_minutes(1), 1U);
    EXPECT_THAT(page(), HasSubstr("<h1>Not ready</h1>"));
    EXPECT_THAT(json(), HasSubstr("waited 5 minutes for a validator of the vault " + to_hex(kVault) + ": node 3 is missing"));
    reports.on_served(kVault);
    EXPECT_EQ(ask_for_minutes(5), 0U);
    EXPECT_EQ(ask_for_minutes(1), 1U);
    time.advance(std::chrono::minutes{6});
    EXPECT_EQ(ask_for_minutes(0), 0U);
    EXPECT_EQ(ask_for_minutes(5), 0U);
}

TEST_F(StatusTest, ShowsProblemsAndInvalidSignatures) {
    snapshot.chain_problem = "no <b>node</b> answers";
    reports.on_share({"home", 4}, ShareResult::kInvalid, "a <i>lie</i>");
    EXPECT_THAT(json(), HasSubstr("not ready"));
    EXPECT_THAT(json(), HasSubstr("wrong_shares\":1"));
    EXPECT_THAT(page(), HasSubstr("node 4 of home sends invalid signatures"));
    EXPECT_THAT(page(), Not(HasSubstr("<b>node")));
    EXPECT_THAT(page(), Not(HasSubstr("<i>lie")));
    reports.on_share({"home", 4}, ShareResult::kAccepted, "");
    EXPECT_THAT(page(), Not(HasSubstr("sends invalid signatures")));
}

}  // namespace
}  // namespace holdfast::relayer
