// Refuses protectors of unsupported releases (shared/base/release.hpp). Only a protector's status names its release, so clients
// read that before they rely on any other response.
#pragma once

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::protection {

// kUnsupportedRelease, with a sentence that names the protector.
[[nodiscard]] Result<void> check_release(const StatusAnswer& status);

// Requests the status, and fails as check_release() or the connection does. False if the response is no status, as from a
// protector without a database: the caller's own request then gets the exact error.
[[nodiscard]] Task<Result<bool>> confirm_release(net::HttpClient& http, ClusterMember member, SteadyTime deadline);

}  // namespace holdfast::protection
