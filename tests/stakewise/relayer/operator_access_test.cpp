// Goal: without a token, operator calls are refused on the sidecars' port, whatever their headers are.
#include "stakewise/relayer/operator_access.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace holdfast::relayer {
namespace {

// The headers of a local operator. A default nginx sends the same ones for any client.
net::Headers direct_headers() { return {{"host", "127.0.0.1:8000"}, {"content-type", "application/json"}}; }

int status_of(const OperatorAccess& access, Listener listener, const std::optional<net::Header>& first = {}) {
    net::Headers headers = direct_headers();
    if (first) headers.insert(headers.begin(), *first);
    const auto refusal = refuse_operator(access, listener, headers, WallTime{});
    return refusal ? refusal->status : 200;
}

TEST(OperatorAccess, NeverOnTheSidecarsPortWithoutAToken) {
    EXPECT_EQ(status_of({}, Listener::kSidecars), 403);
    EXPECT_EQ(status_of({{}, true}, Listener::kSidecars), 403);
    const std::string advice = refuse_operator({}, Listener::kSidecars, direct_headers(), WallTime{})->body;
    EXPECT_THAT(advice, testing::HasSubstr("--operator-listen"));
    EXPECT_THAT(advice, testing::HasSubstr("--operator-token"));
}

TEST(OperatorAccess, TheOperatorsListenerServesOnlyDirectRequests) {
    EXPECT_EQ(status_of({}, Listener::kOperator), 200);
    EXPECT_EQ(status_of({}, Listener::kOperator, net::Header{"host", "localhost:8003"}), 200);
    const net::Headers signs{
        {"host", "relayer.example.org"},   {"host", "127.0.0.1.example.org"}, {"host", "10.0.0.5"},
        {"origin", "https://example.org"}, {"x-forwarded-for", "10.0.0.9"},   {"content-type", "text/plain"}};
    for (const net::Header& header : signs) EXPECT_EQ(status_of({}, Listener::kOperator, header), 403) << header.value;
}

TEST(OperatorAccess, RemoteOperatorsMayUseNames_WebPagesMayNot) {
    EXPECT_EQ(status_of({{}, true}, Listener::kOperator, net::Header{"host", "relayer"}), 200);
    EXPECT_EQ(status_of({{}, true}, Listener::kOperator, net::Header{"origin", "https://example.org"}), 403);
}

TEST(OperatorAccess, ATokenIsRequiredOnBothListeners) {
    const OperatorAccess access{std::vector<std::uint8_t>(32, 1)};
    EXPECT_EQ(status_of(access, Listener::kSidecars), 401);
    EXPECT_EQ(status_of(access, Listener::kOperator), 401);
}

}  // namespace
}  // namespace holdfast::relayer
