#include "instance/signing/history_rules.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::instance {
namespace {

constexpr Epoch kHistoryNow{1000};

ActiveKey active_since(std::uint64_t activation, std::optional<Epoch> recorded = {}) {
    return {{}, ValidatorIndex{7}, Epoch{activation}, recorded.has_value(), recorded};
}

// The first epoch that the chain must confirm, "none", or the refusal.
std::string first_unrecorded(const ActiveKey& key, const HistoryStatement& statement) {
    const Result<void> valid = check_statement(statement, kHistoryNow);
    if (!valid) return valid.error().message;
    const auto found = find_unrecorded(key, statement, kHistoryNow);
    if (!found) return incomplete_history(found.error().message, kHistoryNow).message;
    return found.value() ? to_string(found.value()->first) : "none";
}

TEST(HistoryRules, WithoutDataOrStatement_AnActiveKeyIsRefused) {
    EXPECT_THAT(first_unrecorded(active_since(999), {}),
                testing::AllOf(testing::HasSubstr("validator 7"), testing::HasSubstr("--new-validators"),
                               testing::EndsWith("--last-signed-epoch 1000")));
}

TEST(HistoryRules, NewValidators_MustBeIdleSinceARecentActivation) {
    EXPECT_EQ(first_unrecorded(active_since(984), {.new_validators = true}), "984");
    EXPECT_THAT(first_unrecorded(active_since(983), {.new_validators = true}), testing::HasSubstr("too long ago"));
}

TEST(HistoryRules, AnImport_MustBeRecent) {
    EXPECT_EQ(first_unrecorded(active_since(1, Epoch{1000}), {}), "none");
    EXPECT_EQ(first_unrecorded(active_since(1, Epoch{997}), {}), "998");
    EXPECT_THAT(first_unrecorded(active_since(1, Epoch{900}), {.new_validators = true}), testing::HasSubstr("since epoch 901"));
}

TEST(HistoryRules, AnEntryWithoutSignatures_CountsAsANewValidator) {
    ActiveKey key = active_since(990);
    key.imported = true;
    EXPECT_EQ(first_unrecorded(key, {}), "990");
}

TEST(HistoryRules, TheStatedEpoch_ReplacesOldDataAndExpires) {
    EXPECT_EQ(first_unrecorded(active_since(1), {.last_signed = Epoch{1000}}), "none");
    EXPECT_EQ(first_unrecorded(active_since(1, Epoch{900}), {.last_signed = Epoch{995}}), "996");
    EXPECT_THAT(first_unrecorded(active_since(1), {.last_signed = Epoch{950}}), testing::HasSubstr("too long ago"));
    EXPECT_THAT(first_unrecorded(active_since(1), {.last_signed = Epoch{1001}}), testing::HasSubstr("in the future"));
}

}  // namespace
}  // namespace holdfast::instance
