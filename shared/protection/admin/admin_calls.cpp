#include "shared/protection/admin/admin_calls.hpp"

#include <ranges>

#include "shared/net/signed_text.hpp"
#include "shared/protection/stops/signed_lift.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/json_reader.hpp"
#include "shared/protection/admin/key_record.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::protection {

namespace {

// A member that hangs must not use up the long timeout of the transfer that follows.
AdminRequest identity_request() { return {.path = "/v1/status", .timeout = std::chrono::seconds{10}}; }

// `parsed` if it is valid and comes from `member`.
template <class Response>
Result<Response> verify_sender(Result<Response> parsed, const std::string& member) {
    if (!parsed) return with_context("invalid response", parsed.error());
    if (parsed.value().node == member) return parsed;
    return failure(ErrorCode::kRefused, "this address belongs to protector '" + parsed.value().node +
                                            "': correct the addresses in the cluster file");
}

Result<StatusAnswer> verify_status(std::string_view body, const std::string& member, const ClusterId& cluster) {
    HOLDFAST_TRY(StatusAnswer status, verify_sender(parse_status_answer(body), member));
    if (status.cluster == cluster) return status;
    return failure(ErrorCode::kRefused,
                   "it belongs to another cluster, " + to_hex(status.cluster) + ", or has another cluster file");
}

AdminCall<std::uint64_t> change_call(const char* method, const char* path, std::string body) {
    const auto read = [](const std::string& member, std::size_t, std::string_view text, std::uint64_t& count) -> Result<void> {
        HOLDFAST_TRY(const KeysAnswer response, verify_sender(parse_keys_answer(text), member));
        count += response.changed;
        return success();
    };
    AdminCall<std::uint64_t> call{{}, read};
    call.requests.push_back({.method = method, .path = path, .body = std::move(body)});
    return call;
}

struct IntegrityResponse {
    std::string node;
    IntegrityReport report;
};

Result<IntegrityResponse> parse_integrity_response(std::string_view text) {
    IntegrityResponse response;
    JsonReader json{text};
    json.object([&](std::string_view name) {
        if (name == "whole") {
            response.report.intact = json.boolean();
        } else if (name == "detail") {
            response.report.detail = json.string();
        } else if (name == "node") {
            response.node = json.string();
        } else {
            json.skip();
        }
    });
    json.end();
    HOLDFAST_TRY(json.result());
    return response;
}

}  // namespace

AdminCall<StatusAnswer> status_call(const Cluster& cluster) {
    const auto read = [id = cluster.id()](const std::string& member, std::size_t, std::string_view body,
                                          StatusAnswer& status) -> Result<void> {
        HOLDFAST_TRY(status, verify_status(body, member, id));
        return success();
    };
    return {{identity_request()}, read};
}

AdminCall<std::uint64_t> enrol_call(const KeysRequest& request) {
    return change_call("POST", "/v1/validators", render(request));
}

AdminCall<std::uint64_t> halt_call(const KeysRequest& request, HaltReason reason, HaltId id) {
    return change_call("POST", halt_target(reason, id).c_str(), render(request));
}

Result<AdminCall<std::uint64_t>> lift_call(const RequestHead& head, const Lift& lift, const std::optional<net::TlsFiles>& tls) {
    constexpr std::ptrdiff_t kIdsPerRequest = 200;
    const std::string body = render(KeysRequest{head, lift.keys});
    const std::string start = lift.whole ? "/v1/halts?whole=true&ids=" : "/v1/halts?ids=";
    AdminCall<std::uint64_t> call = change_call("DELETE", lift.ids ? start.c_str() : "/v1/halts", body);
    if (!lift.ids || lift.ids->empty()) return call;
    call.requests.clear();
    for (const auto ids : *lift.ids | std::views::chunk(kIdsPerRequest)) {
        std::string target = start;
        for (const HaltId id : ids) target.append(target.ends_with('=') ? "" : ",").append(std::to_string(id));
        if (tls) {
            const SignedLift part = SignedLift::of({lift.keys, std::set<HaltId>{std::from_range, ids}, lift.whole});
            HOLDFAST_TRY(const std::string proof, net::sign_text(*tls, part.statement()));
            target += "&proof=" + proof;
        }
        call.requests.push_back({.method = "DELETE", .path = std::move(target), .body = body});
    }
    return call;
}

AdminCall<std::uint64_t> import_call(std::string interchange, bool complete) {
    return change_call("POST", complete ? "/v1/interchange?complete=true" : "/v1/interchange", std::move(interchange));
}

AdminCall<std::uint64_t> resume_call(const RequestHead& head) {
    return change_call("POST", "/v1/resume", render(KeysRequest{head, {}}));
}

AdminCall<std::uint64_t> complete_call(const KeysRequest& request, bool all) {
    return change_call("POST", all ? "/v1/complete?all=true" : "/v1/complete", render(request));
}

AdminCall<RecordList> export_call(const Cluster& cluster) {
    const auto read = [id = cluster.id(), chain = cluster.chain.genesis_validators_root](
                          const std::string& member, std::size_t request, std::string_view body,
                          RecordList& records) -> Result<void> {
        if (request == 0) {
            HOLDFAST_TRY(verify_status(body, member, id));
            return success();
        }
        Result<RecordList> parsed = parse_interchange(body, chain);
        if (!parsed) return with_context("invalid response", parsed.error());
        records = std::move(parsed).value();
        return success();
    };
    return {{identity_request(), AdminRequest{.path = "/v1/interchange"}}, read};
}

AdminCall<RecordList> records_call(std::vector<PublicKey> keys) {
    AdminCall<RecordList> call;
    call.requests.push_back(identity_request());
    for (const PublicKey& key : keys) {
        call.requests.push_back({.path = "/v1/records?pubkey=" + to_hex(key), .may_be_absent = true});
    }
    call.read = [keys = std::move(keys)](const std::string& member, std::size_t request, std::string_view body,
                                         RecordList& records) -> Result<void> {
        if (request == 0) {
            // The cluster id is not compared: during a change of members, a protector serves both clusters and reports one.
            HOLDFAST_TRY(verify_sender(parse_status_answer(body), member));
            return success();
        }
        HOLDFAST_TRY(MemberRecord response, verify_sender(parse_record(body), member));
        if (response.record.key != keys.at(request - 1)) {
            return failure(ErrorCode::kMalformed, "invalid response: the record belongs to another validator");
        }
        records.push_back(std::move(response.record));
        return success();
    };
    return call;
}

AdminCall<RecordList> with_own_bounds(AdminCall<RecordList> call, std::shared_ptr<Bound> highest) {
    call.read = [read = std::move(call.read), highest = std::move(highest)](const std::string& member, std::size_t request,
                                                                            std::string_view body,
                                                                            RecordList& records) -> Result<void> {
        HOLDFAST_TRY(read(member, request, body, records));
        if (request > 0) return success();
        HOLDFAST_TRY(const StatusAnswer status, parse_status_answer(body));
        *highest = std::max(*highest, status.bound);
        return success();
    };
    return call;
}

AdminCall<std::vector<Halt>> halts_call() {
    const auto read = [](const std::string& member, std::size_t, std::string_view body,
                         std::vector<Halt>& halts) -> Result<void> {
        HOLDFAST_TRY(HaltsResponse response, verify_sender(parse_halts_response(body), member));
        halts = std::move(response.halts);
        return success();
    };
    return {{AdminRequest{.path = "/v1/records?halted=true"}}, read};
}

AdminCall<HaltsResponse> halt_records_call() {
    const auto read = [](const std::string& member, std::size_t, std::string_view body, HaltsResponse& halts) -> Result<void> {
        HOLDFAST_TRY(halts, verify_sender(parse_halts_response(body), member));
        return success();
    };
    return {{AdminRequest{.path = "/v1/records?halted=true&records=true"}}, read};
}

AdminCall<std::vector<Dispute>> disputes_call(const DisputesRequest& request) {
    const auto read = [](const std::string& member, std::size_t, std::string_view body,
                         std::vector<Dispute>& disputes) -> Result<void> {
        HOLDFAST_TRY(DisputesResponse response, verify_sender(parse_disputes_response(body), member));
        disputes = std::move(response.disputes);
        return success();
    };
    return {{AdminRequest{.method = "POST", .path = "/v1/disputes", .body = render(request)}}, read};
}

AdminCall<IntegrityReport> integrity_call() {
    const auto read = [](const std::string& member, std::size_t, std::string_view body,
                         IntegrityReport& report) -> Result<void> {
        HOLDFAST_TRY(IntegrityResponse response, verify_sender(parse_integrity_response(body), member));
        report = std::move(response.report);
        return success();
    };
    return {{AdminRequest{.method = "POST", .path = "/v1/check"}}, read};
}

AdminCall<std::vector<Heard>> heard_instances_call() {
    const auto read = [](const std::string&, std::size_t, std::string_view body, std::vector<Heard>& heard) -> Result<void> {
        HOLDFAST_TRY(HeartbeatAnswer answer, parse_heartbeat_answer(body));
        heard = std::move(answer.heard);
        return success();
    };
    return {{AdminRequest{.path = "/v1/instances"}}, read};
}

}  // namespace holdfast::protection
