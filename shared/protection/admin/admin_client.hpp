// Sends an administrative call (admin_calls.hpp) to the members of a cluster and reports each member's result. Approvals do not
// go through here: see quorum_client.hpp. Used on the I/O thread only.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "shared/base/progress.hpp"
#include "shared/base/task.hpp"
#include "shared/net/http_client.hpp"
#include "shared/protection/admin/admin_calls.hpp"

namespace holdfast::protection {

struct CallOptions {
    Duration timeout{std::chrono::seconds{10}};  // of one attempt at all requests to one member
    Duration retry_for{};                        // how long to retry a member that is unreachable or responds with 503
    // Once a quorum has succeeded, no member is retried, and requests in flight get two more seconds.
    bool quorum_suffices{false};
    bool sequential{false};              // one member at a time, for calls that delay a member's approvals
    std::vector<std::string> members{};  // empty: all
    Progress progress{};                 // counts finished members
};

struct MemberResult {
    std::string member;
    bool ok{false};         // all responses arrived, are valid and come from this member
    std::string problem{};  // empty if `ok`
    int status{0};          // HTTP status of the last attempt; 0 without a response
    Duration latency{};     // of the last attempt
    // Without a response: `problem` without the request's method and URL.
    std::string connection_problem{};

    // It responded, but not as this member of this cluster should.
    [[nodiscard]] bool invalid() const { return !ok && status == 200; }
};

template <class Value>
struct Reply : MemberResult {
    Value value{};  // the default unless `ok`
};

// In the order of the cluster file.
template <class Value>
using Replies = std::vector<Reply<Value>>;

class AdminClient {
public:
    // `http` holds the caller's certificate. All three must outlive the object and its calls.
    AdminClient(Clock& clock, net::HttpClient& http, const Cluster& cluster) : clock_{clock}, http_{http}, cluster_{cluster} {}

    template <class Value>
    Task<Replies<Value>> send(AdminCall<Value> call, CallOptions options) {
        // Shared, because the members' tasks end later than a cancelled caller.
        const auto values = std::make_shared<std::map<std::string, Value>>();
        Reader reader = bind_values(std::move(call.read), values);
        std::vector<MemberResult> results = co_await fan_out(std::move(call.requests), std::move(reader), std::move(options));
        Replies<Value> replies(results.size());
        for (std::size_t i = 0; i < results.size(); ++i) {
            if (results[i].ok) replies[i].value = std::move((*values)[results[i].member]);
            static_cast<MemberResult&>(replies[i]) = std::move(results[i]);
        }
        co_return replies;
    }

private:
    using Reader = std::function<Result<void>(const std::string& member, std::size_t request, std::string_view body)>;
    struct Round;

    Clock& clock_;
    net::HttpClient& http_;
    const Cluster& cluster_;
    // The protectors that have reported a supported release. No other response counts before that.
    std::shared_ptr<std::set<std::string>> supported_{std::make_shared<std::set<std::string>>()};

    template <class Read, class Values>
    static Reader bind_values(Read read, std::shared_ptr<Values> values) {
        return [read = std::move(read), values = std::move(values)](const std::string& member, std::size_t request,
                                                                    std::string_view body) {
            return read(member, request, body, (*values)[member]);
        };
    }
    Task<std::vector<MemberResult>> fan_out(std::vector<AdminRequest> requests, Reader reader, CallOptions options);
    static Task<void> call_member(std::shared_ptr<Round> round, std::size_t index);
    // True if a retry may succeed. `next_request` advances with each success.
    static Task<bool> attempt(Round& round, std::size_t index, std::size_t& next_request);
};

// The message of an error response, or its status if it has none.
[[nodiscard]] std::string response_message(const net::HttpResponse& response);

template <class Value>
[[nodiscard]] std::size_t count_ok(const Replies<Value>& replies) {
    return static_cast<std::size_t>(std::ranges::count_if(replies, &MemberResult::ok));
}

// "p1: PROBLEM; p3: PROBLEM"
template <class Value>
[[nodiscard]] std::string list_problems(const Replies<Value>& replies) {
    std::string text;
    for (const MemberResult& reply : replies) {
        if (!reply.ok) text += (text.empty() ? "" : "; ") + reply.member + ": " + reply.problem;
    }
    return text;
}

// kUnavailable unless `needed` members succeeded: "fewer than 3 of 4 protectors DID_WHAT: PROBLEMS".
template <class Value>
[[nodiscard]] Result<void> require_ok(const Replies<Value>& replies, std::size_t needed, const std::string& did_what) {
    if (count_ok(replies) >= needed) return success();
    return failure(ErrorCode::kUnavailable, "fewer than " + std::to_string(needed) + " of " + std::to_string(replies.size()) +
                                                " protectors " + did_what + ": " + list_problems(replies));
}

// The keys that are halted at so many members that no quorum can approve them.
[[nodiscard]] std::set<PublicKey> blocked_keys(const Cluster& cluster, const Replies<std::vector<Halt>>& replies);

}  // namespace holdfast::protection
