// The administrative calls of the protector API (docs/reference/protector-api.md): what to send to a member, and how to read
// and verify its responses. Pure; `AdminClient` sends them.
//
// Every call checks that the member at an address is the one that the cluster file names, so that one protector at two
// addresses never counts twice. Where a response does not name its sender, the call requests the member's status first.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/stops/halts.hpp"

namespace holdfast::protection {

struct AdminRequest {
    std::string method{"GET"};
    std::string path{};
    std::string body{};                 // JSON, or empty
    bool may_be_absent{false};          // status 404 means "nothing to read" and is no failure
    std::optional<Duration> timeout{};  // for this request, if it is shorter than the call's
};

template <class Value>
struct AdminCall {
    std::vector<AdminRequest> requests;  // sent to each member in this order
    // Adds the body of `member`'s successful response to `requests[request]` to that member's value.
    std::function<Result<void>(const std::string& member, std::size_t request, std::string_view body, Value& value)> read;
};

using RecordList = std::vector<MemberRecords::Entry>;

struct IntegrityReport {
    bool intact{false};
    std::string detail;
};

// Fails for a member that reports another cluster id.
[[nodiscard]] AdminCall<StatusAnswer> status_call(const Cluster& cluster);

// Each of these yields the number of validators that the member changed.
[[nodiscard]] AdminCall<std::uint64_t> enrol_call(const KeysRequest& request);
[[nodiscard]] AdminCall<std::uint64_t> halt_call(const KeysRequest& request, HaltReason reason, HaltId id);
// With `tls`, the operator signs the lift. That reads the disk.
[[nodiscard]] Result<AdminCall<std::uint64_t>> lift_call(const RequestHead& head, const Lift& lift,
                                                         const std::optional<net::TlsFiles>& tls);
// `complete`: the records are proved complete, so the import sets no bound. Only for operators.
[[nodiscard]] AdminCall<std::uint64_t> import_call(std::string interchange, bool complete = false);

// Yields 1 if the member shortened or ended its waiting period, otherwise 0.
[[nodiscard]] AdminCall<std::uint64_t> resume_call(const RequestHead& head);

// States that the records of the request's keys are complete, which ends their bounds (bound.hpp). With `all`, it ends those of
// all keys and the member's own. Yields the number of bounds ended.
[[nodiscard]] AdminCall<std::uint64_t> complete_call(const KeysRequest& request, bool all);

// The records of all validators. Fails for a member that reports another cluster id.
[[nodiscard]] AdminCall<RecordList> export_call(const Cluster& cluster);
// The records of those `keys` that the member knows. Also works while the cluster's members change.
[[nodiscard]] AdminCall<RecordList> records_call(std::vector<PublicKey> keys);
// One of these two calls, which also raises `highest` to each member's own bound: that bound counts for keys that it does not
// know.
[[nodiscard]] AdminCall<RecordList> with_own_bounds(AdminCall<RecordList> call, std::shared_ptr<Bound> highest);

[[nodiscard]] AdminCall<std::vector<Halt>> halts_call();
// The same with the halt records.
[[nodiscard]] AdminCall<HaltsResponse> halt_records_call();
// Sends the request's disputes, and yields all that the member then knows.
[[nodiscard]] AdminCall<std::vector<Dispute>> disputes_call(const DisputesRequest& request);
[[nodiscard]] AdminCall<IntegrityReport> integrity_call();

// The last heartbeat of each instance that the protector has heard since its start.
[[nodiscard]] AdminCall<std::vector<Heard>> heard_instances_call();

}  // namespace holdfast::protection
