// Goal: node names are resolved, and a node's signatures are accepted only with its password.
#include "stakewise/relayer/node_names.hpp"

#include <gtest/gtest.h>

namespace holdfast::relayer {
namespace {

constexpr const char* kFile =
    "# index, name, password, cluster\n"
    "1 frankfurt open:sesame\n"
    "\n"
    "2 oslo - # the new one\n"
    "1 paris secret the second home \n";

TEST(NodeNames, NamesByClusterAndIndex) {
    const auto names = NodeNames::parse(kFile);
    ASSERT_TRUE(names) << names.error().message;
    EXPECT_EQ(names.value().text({"home", 1}), "node 1 of home (frankfurt)");
    EXPECT_EQ(names.value().text({"the second home", 1}), "node 1 of the second home (paris)");
    EXPECT_EQ(names.value().short_text({"home", 2}), "2 (oslo)");
    EXPECT_EQ(names.value().text({"home", 3}), "node 3 of home");
}

TEST(NodeNames, RequiresTheNodesPassword) {
    const NodeNames names = NodeNames::parse(kFile).value();
    EXPECT_TRUE(names.may_submit({"home", 1}, "Basic ZnJhbmtmdXJ0Om9wZW46c2VzYW1l"));  // frankfurt:open:sesame
    EXPECT_FALSE(names.may_submit({"home", 1}, "Basic ZnJhbmtmdXJ0Om9wZW46c2VzYW1m"));
    EXPECT_FALSE(names.may_submit({"home", 1}, ""));
    EXPECT_FALSE(names.may_submit({"the second home", 1}, "Basic ZnJhbmtmdXJ0Om9wZW46c2VzYW1l"));
    EXPECT_TRUE(names.may_submit({"home", 2}, ""));
    EXPECT_TRUE(names.may_submit({"home", 3}, ""));
}

TEST(NodeNames, ErrorsNameTheLine) {
    for (const char* wrong : {"1 frankfurt", "one frankfurt -", "1 a:b -", "1 a -\n1 b -"}) {
        const auto names = NodeNames::parse(std::string{"# \n"} + wrong);
        ASSERT_FALSE(names) << wrong;
        EXPECT_NE(names.error().message.find("line "), std::string::npos);
    }
}

}  // namespace
}  // namespace holdfast::relayer
