#include "shared/protection/admin/admin_client.hpp"

#include <boost/asio/this_coro.hpp>
#include <optional>

#include "shared/base/notifier.hpp"
#include "shared/base/task_group.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/release_check.hpp"
#include "shared/protection/reports/disk_header.hpp"
#include "shared/protection/reports/error_message.hpp"

namespace holdfast::protection {

namespace {

constexpr Duration kRetryPauseFirst = std::chrono::milliseconds{200};
constexpr Duration kRetryPauseMax = std::chrono::seconds{2};
constexpr Duration kGraceAfterQuorum = std::chrono::seconds{2};
constexpr Duration kDiskQueryInterval = std::chrono::seconds{5};

bool is_worth_a_retry(const Error& error) { return is_unavailable(error.code) || error.code == ErrorCode::kTimeout; }

}  // namespace

struct AdminClient::Round {
    Clock& clock;
    net::HttpClient& http;
    std::string cluster_id;
    std::size_t quorum;
    std::vector<AdminRequest> requests;
    Reader reader;
    CallOptions options;
    std::shared_ptr<std::set<std::string>> supported;
    std::vector<std::string> urls{};  // in the order of `results`
    std::vector<MemberResult> results{};
    std::set<std::size_t> finished{};
    std::map<std::size_t, DiskFault> faulty_disks{};  // of the members that are no longer waited for
    std::size_t pausing{0};                           // members between two attempts
    Notifier changed{};

    Round(const AdminClient& client, std::vector<AdminRequest> to_send, Reader read, CallOptions chosen)
        : clock{client.clock_},
          http{client.http_},
          cluster_id{to_hex(client.cluster_.id())},
          quorum{client.cluster_.quorum},
          requests{std::move(to_send)},
          reader{std::move(read)},
          options{std::move(chosen)},
          supported{client.supported_} {
        for (const ClusterMember& member : client.cluster_.members) {
            if (!options.members.empty() && std::ranges::count(options.members, member.name) == 0) continue;
            urls.push_back(member.url);
            results.push_back({.member = member.name, .problem = "no response in time"});
        }
    }

    [[nodiscard]] bool has_quorum() const {
        return static_cast<std::size_t>(std::ranges::count_if(results, &MemberResult::ok)) >= quorum;
    }
    [[nodiscard]] bool satisfied() const { return options.quorum_suffices && has_quorum(); }
    [[nodiscard]] bool awaits(std::size_t index) const { return !finished.contains(index) && !faulty_disks.contains(index); }

    [[nodiscard]] net::HttpRequest http_request(std::size_t index, const AdminRequest& request) const {
        net::HttpRequest made;
        made.method = request.method;
        made.url = urls[index] + request.path;
        made.headers.push_back({std::string{kClusterHeader}, cluster_id});
        if (!request.body.empty()) made.headers.push_back({"content-type", std::string{kJsonType}});
        made.body = request.body;
        return made;
    }

    // A request that needs a faulty disk gets no response, but the member's status names the fault.
    static Task<void> watch_disk(std::shared_ptr<Round> round, std::size_t index) {
        const AdminRequest status{.path = "/v1/status"};
        while (round->awaits(index)) {
            co_await sleep_for(round->clock, kDiskQueryInterval);
            net::HttpRequest request = round->http_request(index, status);
            const SteadyTime deadline = round->clock.steady() + kDiskQueryInterval;
            const Result<net::HttpResponse> response = co_await round->http.send(std::move(request), deadline);
            if (!response) continue;
            const DiskFault fault = parse_disk_header(net::find_header(response.value().headers, kDiskHeader).value_or(""));
            if (fault != DiskFault::kNone) round->faulty_disks.emplace(index, fault);
        }
        round->changed.notify_all();
    }

    // Once a quorum has succeeded: waits for the other members, unless they report a faulty disk.
    static Task<void> wait_for_working_disks(std::shared_ptr<Round> round, TaskGroup& group) {
        for (std::size_t i = 0; i < round->results.size(); ++i) {
            if (round->awaits(i)) group.spawn("watch protector's disk", watch_disk(round, i));
        }
        for (std::size_t i = 0; i < round->results.size(); ++i) {
            while (round->awaits(i)) co_await round->changed.wait();
        }
    }

    void report_faulty_disks() {
        for (const auto& [index, fault] : faulty_disks) {
            if (!results[index].ok) results[index].problem = "its disk is " + std::string{disk_header_value(fault)};
        }
        if (options.progress && !faulty_disks.empty() && finished.size() < results.size())
            options.progress(results.size(), results.size());
    }
};

Task<bool> AdminClient::attempt(Round& round, std::size_t index, std::size_t& next_request) {
    MemberResult& result = round.results[index];
    const SteadyTime attempt_ends = round.clock.steady() + round.options.timeout;
    for (; next_request < round.requests.size(); ++next_request) {
        const AdminRequest& request = round.requests[next_request];
        const SteadyTime deadline =
            request.timeout ? std::min(attempt_ends, round.clock.steady() + *request.timeout) : attempt_ends;
        result.status = 0;
        result.connection_problem.clear();
        if (!round.supported->contains(result.member)) {
            ClusterMember member{result.member, round.urls[index]};
            const Result<bool> confirmed = co_await confirm_release(round.http, std::move(member), deadline);
            if (!confirmed) {
                result.problem = confirmed.error().message;
                if (confirmed.error().code != ErrorCode::kUnsupportedRelease)
                    result.connection_problem = without_context(confirmed.error());
                co_return is_worth_a_retry(confirmed.error());
            }
            if (confirmed.value()) round.supported->insert(result.member);
        }
        net::HttpRequest message = round.http_request(index, request);
        const Result<net::HttpResponse> response = co_await round.http.send(std::move(message), deadline);
        if (!response) {
            result.problem = response.error().message;
            result.connection_problem = without_context(response.error());
            co_return is_worth_a_retry(response.error());
        }
        result.status = response.value().status;
        if (result.status == 404 && request.may_be_absent) continue;
        if (result.status != 200) {
            result.problem = response_message(response.value());
            co_return result.status == 503;
        }
        const Result<void> accepted = round.reader(result.member, next_request, response.value().body);
        if (!accepted) {
            result.problem = accepted.error().message;
            co_return false;
        }
    }
    result.ok = true;
    result.problem.clear();
    co_return false;
}

Task<void> AdminClient::call_member(std::shared_ptr<Round> round, std::size_t index) {
    const SteadyTime give_up = round->clock.steady() + round->options.retry_for;
    std::size_t next_request = 0;
    Duration pause = kRetryPauseFirst;
    while (true) {
        const SteadyTime started = round->clock.steady();
        const bool retry = co_await attempt(*round, index, next_request);
        round->results[index].latency = round->clock.steady() - started;
        if (!retry || round->clock.steady() + pause > give_up) break;
        ++round->pausing;
        round->changed.notify_all();
        co_await sleep_for(round->clock, pause);
        --round->pausing;
        if (round->satisfied()) break;
        pause = std::min(2 * pause, kRetryPauseMax);
    }
    round->finished.insert(index);
    if (round->options.progress) round->options.progress(round->finished.size(), round->results.size());
    round->changed.notify_all();
}

Task<std::vector<MemberResult>> AdminClient::fan_out(std::vector<AdminRequest> requests, Reader reader, CallOptions options) {
    const auto round = std::make_shared<Round>(*this, std::move(requests), std::move(reader), std::move(options));
    const std::size_t count = round->results.size();
    const Executor executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < count; ++i) {
        group.spawn("call protector", call_member(round, i));
        if (round->options.sequential) co_await group.join();
    }
    while (round->finished.size() < count && !round->has_quorum()) co_await round->changed.wait();
    if (!round->options.quorum_suffices) co_await Round::wait_for_working_disks(round, group);
    const SteadyTime grace_ends = clock_.steady() + kGraceAfterQuorum;
    bool in_time = round->options.quorum_suffices;
    while (in_time && round->finished.size() + round->pausing < count) {
        in_time = co_await round->changed.wait_until(clock_, grace_ends);
    }
    group.cancel();
    co_await group.join();
    round->report_faulty_disks();
    co_return std::move(round->results);
}

std::string response_message(const net::HttpResponse& response) {
    std::string sentence = error_message(response.body);
    return sentence.empty() ? "HTTP status " + std::to_string(response.status) : sentence;
}

std::set<PublicKey> blocked_keys(const Cluster& cluster, const Replies<std::vector<Halt>>& replies) {
    const std::size_t needed = blocking_set_size(cluster.members.size(), cluster.quorum);
    std::map<PublicKey, std::size_t> counts;
    std::set<PublicKey> blocked;
    for (const auto& reply : replies) {
        for (const Halt& halt : reply.value) {
            if (++counts[halt.key] >= needed) blocked.insert(halt.key);
        }
    }
    return blocked;
}

}  // namespace holdfast::protection
