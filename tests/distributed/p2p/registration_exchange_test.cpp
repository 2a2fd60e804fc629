// Goal: a peer with other registrations receives all of ours, at a bounded rate, and no other peer receives anything.
#include "distributed/p2p/registration_exchange.hpp"

#include <gtest/gtest.h>

#include "distributed/operations/operation_files.hpp"
#include "distributed/p2p/frame.hpp"

namespace holdfast::distributed {
namespace {

TEST(RegistrationExchange, SendsAllPagesInTurn_OnlyWhileAProcessDiffers) {
    const SignedRegistration longest{{Address{{1}}, UINT64_MAX, UINT64_MAX, PublicKey{}}, Signature{}};
    RegistrationExchange exchange;
    exchange.set_own(std::vector(RegistrationExchange::kPageSize + 1, longest));
    const std::uint64_t ours = exchange.digest().value_or(0);
    for (const std::size_t size : {RegistrationExchange::kPageSize, std::size_t{1}, RegistrationExchange::kPageSize}) {
        exchange.on_digest(1, false, ours);
        exchange.on_digest(2, true, ours + 1);
        exchange.on_digest(2, false, ours);
        const auto pages = exchange.next_round();
        ASSERT_EQ(pages.size(), 1U);
        EXPECT_EQ(parse_overrides(pages.at(2)).value().size(), size);
        EXPECT_LE(write_registrations_page(pages.at(2)).size(), longest_body(Lane::kPriority));
    }
    EXPECT_TRUE(exchange.next_round().empty());
}

TEST(RegistrationExchange, KeepsOnePagePerProcess) {
    RegistrationExchange exchange;
    exchange.on_page(1, false, "a");
    exchange.on_page(1, false, "b");
    exchange.on_page(1, true, "c");
    EXPECT_EQ(exchange.take_received(), (std::vector<std::string>{"b", "c"}));
    EXPECT_TRUE(exchange.take_received().empty());
}

}  // namespace
}  // namespace holdfast::distributed
