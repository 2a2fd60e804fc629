#include "shared/protection/admin/own_files.hpp"

#include <gmock/gmock.h>

namespace holdfast::protection {
namespace {

using testing::ElementsAre;
using testing::StartsWith;

TEST(OwnFiles, BesideTheClusterFileUnlessOthersAreNamed) {
    const net::TlsFiles files = own_files("/etc/holdfast/cluster.toml", "p1", {"", "/elsewhere/new.pem", ""});
    EXPECT_EQ(files.ca_file, "/etc/holdfast/ca.pem");
    EXPECT_EQ(files.certificate_file, "/elsewhere/new.pem");
    EXPECT_EQ(files.key_file, "/etc/holdfast/p1.key");
}

TEST(OwnFiles, UnreadableFilesAreReportedByOption) {
    Problems problems;
    check_own_files(own_files("/nowhere/cluster.toml", "p1", {}), problems);
    EXPECT_THAT(problems,
                ElementsAre(StartsWith("ca: cannot read '/nowhere/ca.pem'"), StartsWith("certificate: "), StartsWith("key: ")));
}

}  // namespace
}  // namespace holdfast::protection
