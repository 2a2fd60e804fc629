// What requests to other members have in common.
#pragma once

#include <string>

#include "shared/base/result.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protector {

// Of a request without TLS, where no certificate says which member asks for all records.
inline constexpr std::string_view kMemberHeader = "holdfast-member";

// Where the member that asks can be reached, as its own cluster file has it: tells two machines under one name apart.
inline constexpr std::string_view kMemberUrlHeader = "holdfast-member-url";
// Of a request for all records by a member that changes its cluster (protection/membership_change.hpp): the new cluster's id;
// or the id of the cluster that it has left. Without either it wants to rejoin.
inline constexpr std::string_view kNextHeader = "holdfast-next";  // also of the answer: this one agrees
inline constexpr std::string_view kLeftHeader = "holdfast-left";
// Of the answer to one that rejoins: the cluster before, while that may still have votes which not all members know; "QUORUM
// MODE NAME ...".
inline constexpr std::string_view kBeforeHeader = "holdfast-before";
// Of the same response: the responding member knows the one that asks at another address (protection/replacement.hpp).
inline constexpr std::string_view kMovedHeader = "holdfast-moved";

[[nodiscard]] net::HttpRequest member_request(const std::string& method, const std::string& url,
                                              const protection::ClusterId& cluster, const protection::ClusterMember& self);

inline constexpr Duration kRecordsTime = std::chrono::seconds{60};  // 100,000 validators are some 20 MB
// For all records and bounds of `peer`.
[[nodiscard]] net::HttpRequest records_request(const protection::ClusterMember& peer, const protection::ClusterId& cluster,
                                               const protection::ClusterMember& self);

// Where `request` comes from, for people: "10.0.0.12 (https://10.0.0.12:7701)".
[[nodiscard]] std::string place_of(const net::HttpRequest& request, const std::string& address);

// A response that is none of 2xx, as kUnavailable with what it says.
[[nodiscard]] Error not_ok(const net::HttpResponse& response);

// kRefused with a sentence unless the one that answers is who it should be.
[[nodiscard]] Result<void> check_node(const protection::ClusterMember& expected, const std::string& node);

}  // namespace holdfast::protector
