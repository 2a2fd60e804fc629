#include "shared/protection/quorum_member.hpp"

#include <algorithm>
#include <utility>

#include "shared/net/url.hpp"
#include "shared/protection/admin/key_record.hpp"
#include "shared/protection/release_check.hpp"
#include "shared/protection/reports/disk_header.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/stops/split_state_messages.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protection {
namespace {

constexpr Duration kFirstPause = std::chrono::milliseconds{20};
constexpr Duration kLongestPause = std::chrono::milliseconds{500};
constexpr std::size_t kQuotedMax = 300;
constexpr const char* kProtectorStatusPath = "/v1/status";
constexpr int kConflict = 409;
constexpr int kServiceUnavailable = 503;

bool worth_asking_again(const Error& error) { return is_unavailable(error.code) || error.code == ErrorCode::kIo; }

// The sentence in {"code": .., "message": ".."}; any other body as it is.
std::string sentence_of(const std::string& body) {
    const std::string message = error_message(body);
    return (message.empty() ? body : message).substr(0, kQuotedMax);
}

Error status_failure(const net::HttpResponse& response) {
    const ErrorCode code = response.status >= 500 ? ErrorCode::kUnavailable : ErrorCode::kRefused;
    return failure(code, "HTTP " + std::to_string(response.status) + ": " + sentence_of(response.body));
}

}  // namespace

QuorumMember::QuorumMember(const ClusterMember& member, ClusterId cluster, Root genesis_validators_root, net::HttpClient& http,
                           Clock& clock, OnLatency on_latency)
    : http_{http},
      clock_{clock},
      cluster_{cluster},
      genesis_validators_root_{genesis_validators_root},
      on_latency_{std::move(on_latency)} {
    status_.name = member.name;
    status_.url = member.url;
}

net::HttpRequest QuorumMember::make_request(const Question& question) const {
    net::HttpRequest request;
    request.method = question.method;
    request.patient = question.patient;
    request.url = status_.url + question.path;
    request.headers.push_back({std::string{kClusterHeader}, to_hex(cluster_)});
    request.headers.push_back({"accept", std::string{question.form}});
    if (seen_ != Position{}) request.headers.push_back({std::string{kSeenHeader}, to_string(seen_)});
    if (!question.others.empty()) request.headers.push_back({std::string{kSeenOthersHeader}, to_string(question.others)});
    if (!question.body) return request;
    request.headers.push_back({"content-type", std::string{question.form}});
    request.body = *question.body;
    return request;
}

Task<Result<std::string>> QuorumMember::send_once(const Question& question, SteadyTime deadline) {
    if (question.path != kProtectorStatusPath) {
        const Result<void> supported = co_await require_release(deadline);
        HOLDFAST_CO_TRY(supported);
    }
    net::HttpRequest request = make_request(question);
    const SteadyTime start = clock_.steady();
    const bool patient = request.patient;
    auto response = co_await http_.send(std::move(request), deadline);
    co_return take_body(std::move(response), start, patient);
}

Result<std::string> QuorumMember::take_body(Result<net::HttpResponse> response, SteadyTime sent, bool patient) {
    idles_ = false;
    if (!response) {
        status_.unsupported_release = false;
        // A request that needs the disk times out, but a heartbeat does not.
        if (patient || response.error().code != ErrorCode::kTimeout) status_.disk = DiskFault::kNone;
        return std::move(response).error();
    }
    note_idling(response.value());
    const DiskFault disk = parse_disk_header(net::find_header(response.value().headers, kDiskHeader).value_or(""));
    // A slow disk explained the timeouts, and has recovered.
    if (std::exchange(status_.disk, disk) == DiskFault::kSlow && disk == DiskFault::kNone) timeouts_ = 0;
    // On a full disk it may fail to record a halt, and still approve. If it approves nothing, its state says so.
    if (disk != DiskFault::kNone && response.value().status == kServiceUnavailable) idles_ = true;
    if (response.value().status == kConflict) status_.foreign = true;
    if (!response.value().ok()) return status_failure(response.value());
    // The time of an answer that was read late says little.
    if (!patient || status_.last_latency == Duration::zero()) status_.last_latency = clock_.steady() - sent;
    status_.last_answer = clock_.steady();
    return std::move(response.value().body);
}

Task<Result<std::string>> QuorumMember::send(Question question, SteadyTime deadline) {
    Duration pause = kFirstPause;
    while (true) {
        auto text = co_await send_once(question, deadline);
        if (text) co_return text;
        const bool again = question.again && worth_asking_again(text.error()) && clock_.steady() + pause < deadline;
        if (!again) co_return text;
        failed(text.error());
        co_await sleep_for(clock_, pause);
        pause = std::min(2 * pause, kLongestPause);
    }
}

// Programs ask for the status when they start. A protector that was away then, or too old, gets no other request before it has
// reported a supported release.
Task<Result<void>> QuorumMember::require_release(SteadyTime deadline) {
    if (release_ != Release::kUnconfirmed) co_return success();
    const Question question{"GET", kProtectorStatusPath, nullptr, kJsonType, false};
    const Result<std::string> text = co_await send_once(question, deadline);
    if (!text) co_return text.error();
    const Result<StatusAnswer> answer = parse_status_answer(text.value());
    if (!answer) co_return answer.error();
    co_return note_release(answer.value());
}

Result<void> QuorumMember::note_release(const StatusAnswer& answer) {
    Result<void> supported = check_release(answer);
    release_ = supported ? Release::kSupported : Release::kUnconfirmed;
    status_.unsupported_release = !supported;
    return supported;
}

// "stale: ..." is what one that doesn't vote answers to whatever needs its vote: it is there, and has said its state.
void QuorumMember::note_idling(const net::HttpResponse& response) {
    if (response.status != kServiceUnavailable) return;
    const std::string_view state = idle_state_in(sentence_of(response.body));
    if (state.empty()) return;
    idles_ = true;
    status_.state = state;
}

Result<void> QuorumMember::check_node(const std::string& node) {
    if (node == status_.name) return success();
    status_.foreign = true;
    return failure(ErrorCode::kRefused, "the address leads to protector " + node + ", not to " + status_.name);
}

Result<void> QuorumMember::take_head(const AnswerHead& head, std::uint64_t request_id) {
    HOLDFAST_TRY(check_node(head.node));
    if (head.request_id != request_id) return failure(ErrorCode::kMalformed, "the response belongs to another request");
    note_position(head.position);
    note_tenure(head.tenure);
    return success();
}

void QuorumMember::note_position(Position position) {
    if (!incarnation_leaps(seen_.incarnation, position.incarnation)) seen_ = std::max(seen_, position);
}

// Answers may come out of order, and the generation in force only grows.
void QuorumMember::note_tenure(const Tenure& tenure) {
    if (tenure.generation >= status_.tenure.generation) status_.tenure = tenure;
}

void QuorumMember::failed(const Error& error) {
    status_.reachable = idles_;
    if (!idles_) status_.twin.clear();  // one of the two that it spoke of may be this one
    status_.detail = error.message;
    last_failure_ = error.message;
    ++status_.failed_requests;
}

template <class T>
Result<T> QuorumMember::note(Result<T> outcome) {
    if (!outcome) {
        failed(outcome.error());
        return outcome;
    }
    if (!status_.reachable) status_.detail.clear();
    came_back_ = came_back_ || !status_.decides();
    status_.reachable = true;
    status_.foreign = false;
    last_failure_.clear();
    return outcome;
}

template <class T>
Result<T> QuorumMember::with_head(Result<T> answer, std::uint64_t request_id) {
    if (!answer) return answer;
    HOLDFAST_TRY(take_head(answer.value().head, request_id));
    return answer;
}

void QuorumMember::count(const VerdictAnswer& answer) {
    for (const Verdict& verdict : answer.verdicts) {
        ++(verdict.yes() ? status_.approved : verdict.reason == Reason::kFenced ? status_.fenced : status_.refused);
        // Its status may show a new bound, or the end of a lockout.
        const bool bounded = verdict.reason == Reason::kBelowFloor || verdict.reason == Reason::kSourceBelowRecord;
        if (bounded != status_.locked_out) came_back_ = true;
    }
    timeouts_ = 0;
    if (status_.state == "starting" || status_.state == "stalled") status_.state = "voting";
    if (on_latency_) on_latency_(status_.name, status_.last_latency);
}

Task<Result<VerdictAnswer>> QuorumMember::verdicts(std::string path, std::shared_ptr<const std::string> body,
                                                   std::uint64_t request_id, std::size_t count_wanted, SteadyTime deadline) {
    Question question{"POST", std::move(path), std::move(body), kOctetType, true};
    const auto text = co_await send(std::move(question), deadline);
    if (!text && text.error().code == ErrorCode::kTimeout) {
        ++timeouts_;
        last_timeout_ = clock_.steady();
    }
    co_return take_verdicts(text, request_id, count_wanted);
}

Result<VerdictAnswer> QuorumMember::take_verdicts(const Result<std::string>& text, std::uint64_t request_id,
                                                  std::size_t count_wanted) {
    Result<VerdictAnswer> answer = text ? with_head(wire::decode_answer(text.value()), request_id) : text.error();
    if (answer && answer.value().verdicts.size() != count_wanted) {
        answer = failure(ErrorCode::kMalformed, "the response has " + std::to_string(answer.value().verdicts.size()) +
                                                    " verdicts instead of " + std::to_string(count_wanted));
    }
    answer = note(std::move(answer));
    if (answer) count(answer.value());
    return answer;
}

Task<void> QuorumMember::preview(std::string query, std::shared_ptr<const std::string> body, std::size_t count,
                                 std::shared_ptr<MemberPreview> result, SteadyTime deadline) {
    const Question question{"POST", "/v1/attestations/preview?" + query, std::move(body), kOctetType};
    net::HttpRequest request = make_request(question);
    const auto response = co_await http_.send(std::move(request), deadline);
    result->available = status_.decides();
    if (!response || !response.value().ok()) co_return;
    Result<VerdictAnswer> answer = wire::decode_answer(response.value().body);
    if (!answer || answer.value().head.node != status_.name || answer.value().verdicts.size() != count) co_return;
    result->verdicts = std::move(answer.value().verdicts);
}

Task<Result<AcquireAnswer>> QuorumMember::acquire(std::shared_ptr<const std::string> body, std::uint64_t request_id,
                                                  SteadyTime deadline) {
    Question question{"POST", "/v1/generations?records=true", std::move(body), kJsonType, true};
    const auto text = co_await send(std::move(question), deadline);
    Result<AcquireAnswer> answer = text ? with_head(parse_acquire_answer(text.value()), request_id) : text.error();
    co_return note(std::move(answer));
}

Task<Result<RecordsAnswer>> QuorumMember::records(Epoch target, SteadyTime deadline, std::optional<Slot> from_slot,
                                                  bool with_earlier) {
    Question question{"GET", "/v1/records?target_epoch=" + to_string(target), nullptr, kOctetType, true};
    if (from_slot) question.path += "&from_slot=" + to_string(*from_slot);
    if (with_earlier) question.path += "&earlier=true";
    const auto text = co_await send(std::move(question), deadline);
    Result<RecordsAnswer> answer = text ? with_head(wire::decode_records(text.value()), 0) : text.error();
    co_return note(std::move(answer));
}

Task<Result<std::optional<BlockMark>>> QuorumMember::latest_block(PublicKey key, SteadyTime deadline) {
    constexpr int kNoRecord = 404;
    const Result<void> supported = co_await require_release(deadline);
    HOLDFAST_CO_TRY(supported);
    const Question question{"GET", "/v1/records?pubkey=" + to_hex(key), nullptr, kJsonType, false};
    net::HttpRequest request = make_request(question);
    const auto response = co_await http_.send(std::move(request), deadline);
    if (!response) co_return response.error();
    if (response.value().status == kNoRecord) co_return std::optional<BlockMark>{};
    if (!response.value().ok()) co_return status_failure(response.value());
    const Result<MemberRecord> record = parse_record(response.value().body);
    if (!record) co_return record.error();
    HOLDFAST_CO_TRY(check_node(record.value().node));
    co_return record.value().record.record.block;
}

Task<Result<KeysAnswer>> QuorumMember::halt(std::string target, std::shared_ptr<const std::string> body, SteadyTime deadline) {
    Question question{"POST", std::move(target), std::move(body), kJsonType, true};
    const auto text = co_await send(std::move(question), deadline);
    Result<KeysAnswer> answer = text ? parse_keys_answer(text.value()) : text.error();
    const Result<void> same = answer ? check_node(answer.value().node) : success();
    if (!same) answer = same.error();
    co_return note(std::move(answer));
}

Task<Result<HeartbeatAnswer>> QuorumMember::beat(RequestHead head, Beat beat, Positions others, SteadyTime deadline) {
    const Result<void> supported = co_await require_release(deadline);
    if (!supported) co_return note(Result<HeartbeatAnswer>{supported.error()});
    // A new id would change the request. The tags have their own numbers.
    if (beats_.has_tag()) head.request_id = beat_id_;
    beat_id_ = head.request_id;
    auto body = std::make_shared<const std::string>(render(HeartbeatRequest{head, beat.on_duty, beat.well}));
    // In the query, because protectors refuse unknown members in the body.
    std::string query = beat.head ? "&head=" + to_string(*beat.head) : "";
    if (!beat.split.hold.empty()) query += "&hold=" + net::query_encode(beat.split.hold);
    if (!beat.split.nodes.empty()) query += "&nodes=" + net::query_encode(beat.split.nodes);
    std::string path = query.empty() ? "/v1/heartbeats" : "/v1/heartbeats?" + query.substr(1);
    const Question question{"POST", std::move(path), std::move(body), kJsonType, false, true, std::move(others)};
    net::HttpRequest request = make_request(question);
    const SteadyTime sent = clock_.steady();
    Result<net::HttpResponse> response = co_await beats_.send(http_, std::move(request), deadline);
    const std::optional<std::string> ages{response ? net::find_header(response.value().headers, kAgesHeader) : std::nullopt};
    const Result<std::string> text = take_body(std::move(response), sent, question.patient);
    // An outage explains the timeouts, and is reported as such.
    if (!text) timeouts_ = 0;
    const auto parse = [&ages](std::string_view json) {
        return ages ? parse_with_ages(json, *ages) : parse_heartbeat_answer(json);
    };
    Result<HeartbeatAnswer> answer = text ? with_head(parse(text.value()), head.request_id) : text.error();
    co_return note(std::move(answer));
}

Task<Result<HeartbeatAnswer>> QuorumMember::heard(SteadyTime deadline) {
    Question question{"GET", "/v1/heartbeats", nullptr, kJsonType, true};
    const auto text = co_await send(std::move(question), deadline);
    Result<HeartbeatAnswer> answer = text ? with_head(parse_heartbeat_answer(text.value()), 0) : text.error();
    co_return note(std::move(answer));
}

Result<void> QuorumMember::check_status(const StatusAnswer& answer) {
    HOLDFAST_TRY(check_node(answer.node));
    HOLDFAST_TRY(note_release(answer));
    status_.foreign = true;
    if (answer.genesis_validators_root != genesis_validators_root_) {
        return failure(ErrorCode::kRefused,
                       "it protects another chain: its genesis validators root is " + to_hex(answer.genesis_validators_root));
    }
    if (answer.cluster != cluster_) {
        return failure(ErrorCode::kRefused, "it belongs to another cluster: its id is " + to_hex(answer.cluster));
    }
    status_.foreign = false;
    return success();
}

Result<StatusAnswer> QuorumMember::take_status(const Result<std::string>& text) {
    Result<StatusAnswer> answer = text ? parse_status_answer(text.value()) : text.error();
    const Result<void> ours = answer ? check_status(answer.value()) : success();
    if (!ours) answer = ours.error();
    answer = note(std::move(answer));
    if (!answer) return answer;
    const StatusAnswer& said = answer.value();
    came_back_ = false;
    note_position(said.position);
    note_tenure(said.tenure);
    status_.state = said.state;
    floor_ = said.floor;
    status_.restart_bound = said.restart_bound;
    status_.locked_out = said.locked_out;
    status_.slot = said.slot;
    status_.slot_reported_at = clock_.steady();
    status_.twin = said.twin;
    status_.detail = said.version + ", " + (said.state == "voting" ? "available" : said.state) +
                     (said.detail.empty() ? "" : ": " + said.detail);
    return answer;
}

Task<Result<StatusAnswer>> QuorumMember::ask_status(SteadyTime deadline) {
    if (release_ == Release::kNotAsked) release_ = Release::kUnconfirmed;
    Question question{"GET", kProtectorStatusPath, nullptr, kJsonType, false};
    const auto text = co_await send(std::move(question), deadline);
    co_return take_status(text);
}

// A failure does not count against the protector.
Task<Result<MemberHalts>> QuorumMember::exchange_halts(RequestHead head, std::shared_ptr<const HaltRecords> known,
                                                       SteadyTime deadline) {
    const Result<void> supported = co_await require_release(deadline);
    HOLDFAST_CO_TRY(supported);
    HaltExchangeRequest request{std::move(head), known->digest(), {}};
    // The first request compares digests. A second one sends what the protector lacks.
    for (;;) {
        const Question question{"POST", "/v1/halts/exchange", std::make_shared<const std::string>(render(request))};
        net::HttpRequest message = make_request(question);
        const Result<net::HttpResponse> sent = co_await http_.send(std::move(message), deadline);
        if (!sent) co_return sent.error();
        if (!sent.value().ok()) co_return failure(ErrorCode::kUnavailable, "HTTP " + std::to_string(sent.value().status));
        Result<HaltExchangeResponse> parsed = parse_halt_exchange_response(sent.value().body);
        if (!parsed) co_return parsed.error();
        HaltExchangeResponse& response = parsed.value();
        HOLDFAST_CO_TRY(check_node(response.node));
        const bool done = response.digest == known->digest() || !request.records.empty();
        if (!done) request.records = known->differing_from(response.records);
        if (!done && !request.records.empty()) continue;
        std::erase_if(response.records, [&known](const HaltRecord& record) {
            const HaltRecord* own = known->find(record.id);
            return own != nullptr && *own == record;
        });
        MemberHalts halts{std::move(response.records), std::move(response.flagged), std::move(response.signed_lifts)};
        co_return halts;
    }
}

// A failure does not count against the protector.
Task<Result<std::vector<Dispute>>> QuorumMember::disputes(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    Question question{"POST", "/v1/disputes", std::move(body), kJsonType, false};
    const auto text = co_await send(std::move(question), deadline);
    if (!text) co_return text.error();
    Result<DisputesResponse> answer = parse_disputes_response(text.value());
    if (!answer) co_return answer.error();
    const Result<void> same = check_node(answer.value().node);
    if (!same) co_return same.error();
    co_return std::move(answer.value().disputes);
}

Task<Result<std::string>> QuorumMember::split_state(RequestHead head, std::string state, SteadyTime deadline) {
    constexpr int kNoRoute = 404;
    const auto body = std::make_shared<const std::string>(render(SplitStateRequest{std::move(head), std::move(state)}));
    const Question question{"POST", std::string{kSplitStatesPath}, body};
    net::HttpRequest request = make_request(question);
    const Result<net::HttpResponse> response = co_await http_.send(std::move(request), deadline);
    if (!response) co_return response.error();
    if (response.value().status == kNoRoute) co_return failure(ErrorCode::kNotFound, "it keeps no state for chain splits");
    if (!response.value().ok()) co_return status_failure(response.value());
    HOLDFAST_CO_TRY(const SplitStateResponse kept, parse_split_state_response(response.value().body));
    HOLDFAST_CO_TRY(check_node(kept.node));
    co_return kept.state;
}

}  // namespace holdfast::protection
