// Goal: a pair has three or four protectors on separate machines, and hosts are formatted correctly for URLs and listeners.
#include "cli/setup/setup_bundle.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

Problems problems_with(const PairHosts& hosts) {
    Problems problems;
    hosts.check(problems);
    return problems;
}

TEST(PairHosts, EachNeedsAMachineOfItsOwn) {
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {"10.0.1.3", "v4.example.org"}}), ElementsAre());
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {"10.0.1.3"}}), ElementsAre(HasSubstr("give two machines")));
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {"10.0.1.3", "10.0.1.1"}}),
                ElementsAre(HasSubstr("10.0.1.1 is used twice")));
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {"10.0.1.3", "http://x"}}), ElementsAre(HasSubstr("'http://x'")));
}

TEST(PairHosts, AWitnessReplacesBothProtectorMachines) {
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {}, "10.0.1.3"}), ElementsAre());
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {}}), ElementsAre(HasSubstr("Two machines alone cannot fail over")));
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {"10.0.1.4"}, "10.0.1.3"}), ElementsAre(HasSubstr("not both")));
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {}, "10.0.1.2"}),
                ElementsAre(HasSubstr("witness: 10.0.1.2 is used twice")));
    EXPECT_THAT(problems_with({"10.0.1.1", "10.0.1.2", {}, "10.0.1.3:7701"}), ElementsAre(HasSubstr("without a port")));
}

TEST(CopyCommands, ReadRootsArchivesWithSudo) {
    const std::vector<SetupBundle> bundles{{.host = "fd00::3", .is_witness = true}};
    EXPECT_THAT(copy_commands("/a b", bundles, true), HasSubstr("  sudo cat '/a b/witness.tar.gz' | ssh fd00::3 'umask 077 && "
                                                                "cat > witness.tar.gz' && sudo rm '/a b/witness.tar.gz'\n"));
    EXPECT_THAT(copy_commands("pair", bundles, false),
                HasSubstr("  scp -p pair/witness.tar.gz '[fd00::3]:' && rm pair/witness.tar.gz\n"));
}

TEST(Addresses, FormatsIpv4Ipv6AndHostNames) {
    EXPECT_EQ(https_url("10.0.1.1", 7701), "https://10.0.1.1:7701");
    EXPECT_EQ(https_url("fd00::1", 7701), "https://[fd00::1]:7701");
    EXPECT_EQ(listen_text("fd00::1", 7772), "[fd00::1]:7772");
    EXPECT_EQ(listen_text("v4.example.org", 7772), "0.0.0.0:7772");
}

}  // namespace
}  // namespace holdfast::cli
