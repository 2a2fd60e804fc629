#include "protector/recovery/bootstrap.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "protector/data_directory.hpp"
#include "protector/member_call.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/release_check.hpp"

namespace holdfast::protector {

namespace {

// In a request: the sender's start id. In a 503 response: that of a protector that has no database and knows of no history.
constexpr std::string_view kBootstrapHeader = "holdfast-bootstrap";
// In a response: the start id of the request, if this protector found the cluster new while that process was waiting.
constexpr std::string_view kFoundedWithHeader = "holdfast-founded-with";

constexpr Duration kSurveyPause = std::chrono::milliseconds{500};
constexpr Duration kSurveyTimeout = std::chrono::seconds{3};
constexpr Duration kSurveyReportPause = std::chrono::seconds{5};

LocalData local_data(const std::string& directory) {
    if (holds_database(directory)) return LocalData::kDatabase;
    return had_database(directory) ? LocalData::kLost : LocalData::kNone;
}

}  // namespace

Bootstrap::Bootstrap(Clock& clock, net::HttpClient& http, protection::Cluster cluster, std::string node_id,
                     std::string start_id)
    : clock_{clock}, http_{http}, cluster_{std::move(cluster)}, node_id_{std::move(node_id)}, start_id_{std::move(start_id)} {}

Task<BootstrapDecision> Bootstrap::run(std::string data_directory) {
    using Step = BootstrapDecision::Step;
    knows_history_ = local_data(data_directory) != LocalData::kNone;
    SteadyTime next_report = clock_.steady();
    for (;;) {
        Survey found = co_await survey();
        BootstrapDecision decision = decide_bootstrap(local_data(data_directory), found.reports);
        knows_history_ = knows_history_ || decision.step == Step::kRejoin;
        // A protector that follows a founder may do so much later, and knows nothing about the processes that wait by then.
        const bool follows = std::ranges::count(found.reports, PeerReport::State::kFounder, &PeerReport::state) > 0;
        if (decision.step == Step::kCreate && !follows) founded_with_ = std::move(found.start_ids);
        if (decision.step != Step::kWait) co_return decision;
        detail_ = decision.reason;
        if (clock_.steady() >= next_report) {
            log_warn("Waiting to start: {}", detail_);
            notify_status("waiting to start: " + detail_);
            notify_starting(4 * kSurveyReportPause);
            next_report = clock_.steady() + kSurveyReportPause;
        }
        co_await sleep_for(clock_, kSurveyPause);
    }
}

void Bootstrap::annotate(const net::Headers& request, bool has_database, net::HttpResponse& response) const {
    const auto asker = net::find_header(request, kBootstrapHeader);
    if (!asker) return;
    if (has_database && founded_with_.contains(std::string{*asker})) {
        response.headers.push_back({std::string{kFoundedWithHeader}, std::string{*asker}});
    } else if (!has_database && !knows_history_) {
        response.headers.push_back({std::string{kBootstrapHeader}, start_id_});
        response.headers.push_back({std::string{kMemberHeader}, node_id_});
        response.headers.push_back({std::string{protection::kClusterHeader}, to_hex(cluster_.id())});
    }
}

Task<Bootstrap::Survey> Bootstrap::survey() {
    const auto found = std::make_shared<Survey>();
    for (const protection::ClusterMember& member : cluster_.members) {
        if (member.name != node_id_) found->reports.push_back({member.name});
    }
    const auto executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < found->reports.size(); ++i) group.spawn("bootstrap survey", ask(found, i));
    co_await group.join();
    co_return std::move(*found);
}

Task<void> Bootstrap::ask(std::shared_ptr<Survey> survey, std::size_t index) {
    PeerReport& report = survey->reports[index];
    protection::ClusterMember member = *cluster_.member(report.name);
    const Result<PeerReport::State> state = co_await state_of(std::move(member), survey);
    if (state) {
        report.state = state.value();
    } else {
        report.problem = state.error().message;
    }
}

Task<Result<PeerReport::State>> Bootstrap::state_of(protection::ClusterMember member, std::shared_ptr<Survey> survey) {
    using State = PeerReport::State;
    const Error foreign =
        failure(ErrorCode::kRefused, "it belongs to another cluster; give all protectors the same cluster file");
    net::HttpRequest request = member_request("GET", member.url + "/v1/status", cluster_.id(), *cluster_.member(node_id_));
    request.headers.push_back({std::string{kBootstrapHeader}, start_id_});
    const Result<net::HttpResponse> sent = co_await http_.send(std::move(request), clock_.steady() + kSurveyTimeout);
    if (!sent) co_return sent.error();
    const auto header = [&sent](std::string_view name) {
        return std::string{net::find_header(sent.value().headers, name).value_or(std::string_view{})};
    };
    if (!sent.value().ok()) {
        if (header(kBootstrapHeader).empty()) co_return not_ok(sent.value());
        HOLDFAST_CO_TRY(check_node(member, header(kMemberHeader)));
        if (header(protection::kClusterHeader) != to_hex(cluster_.id())) co_return foreign;
        survey->start_ids.insert(header(kBootstrapHeader));
        co_return State::kEmpty;
    }
    HOLDFAST_CO_TRY(const protection::StatusAnswer status, protection::parse_status_answer(sent.value().body));
    HOLDFAST_CO_TRY(check_node(member, status.node));
    HOLDFAST_CO_TRY(protection::check_release(status));
    if (status.cluster != cluster_.id()) co_return foreign;
    if (header(kFoundedWithHeader) == start_id_) co_return State::kFounder;
    if (shows_history(status)) co_return State::kHistory;
    const Result<bool> seen = co_await has_seen_us(std::move(member));
    if (!seen) co_return seen.error();
    co_return seen.value() ? State::kHistory : State::kUnused;
}

// The position 0.0 means "never seen", so the request changes no record at the other protector.
Task<Result<bool>> Bootstrap::has_seen_us(protection::ClusterMember member) {
    net::HttpRequest request = member_request("POST", member.url + "/v1/peers", cluster_.id(), *cluster_.member(node_id_));
    request.headers.push_back({"content-type", std::string{protection::kJsonType}});
    const protection::RequestHead head{cluster_.id(), node_id_, 0, cluster_.chain.genesis_validators_root, 0};
    request.body = protection::render(protection::PeerRequest{head, {}});
    const Result<net::HttpResponse> sent = co_await http_.send(std::move(request), clock_.steady() + kSurveyTimeout);
    if (!sent) co_return sent.error();
    if (!sent.value().ok()) co_return not_ok(sent.value());
    HOLDFAST_CO_TRY(const protection::PeerAnswer answer, protection::parse_peer_answer(sent.value().body));
    HOLDFAST_CO_TRY(check_node(member, answer.node));
    co_return answer.seen_of_you != protection::Position{};
}

}  // namespace holdfast::protector
