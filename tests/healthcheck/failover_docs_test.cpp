// The table in healthcheck/pair/README.md has the rules of the code, in their order and with their results.
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "healthcheck/pair/rules.hpp"

namespace holdfast::healthcheck {
namespace {

// The first and the last cell of each row.
std::vector<std::string> documented_rules() {
    std::ifstream file{HOLDFAST_SOURCE_DIR "/healthcheck/pair/README.md"};
    std::vector<std::string> rows;
    bool below = false;
    for (std::string line; std::getline(file, line);) {
        if (line.starts_with("#")) below = line == "## What moves duty";
        if (below && line.starts_with("| `")) rows.push_back(line.substr(0, line.find(" | ")) + line.substr(line.rfind(" | ")));
    }
    return rows;
}

TEST(FailoverDocs, TableFollowsTheRules) {
    const std::map<Step, std::string> results{{Step::kStay, "stay"},          {Step::kTake, "take"},
                                              {Step::kHandOver, "hand over"}, {Step::kMove, "move"},
                                              {Step::kResume, "resume"},      {Step::kStandDown, "stand down"}};
    std::vector<std::string> rows;
    for (const RuleRow& row : rule_rows()) rows.push_back("| `" + std::string{row.name} + "` | " + results.at(row.step) + " |");
    EXPECT_EQ(documented_rules(), rows);
}

}  // namespace
}  // namespace holdfast::healthcheck
