#include "protector/rejoining.hpp"

#include <algorithm>
#include <optional>
#include <sstream>
#include <utility>

#include "protector/member_call.hpp"
#include "shared/base/config.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/release_check.hpp"
#include "shared/protection/replacement.hpp"
#include "shared/protection/rules.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protector {

using protection::MemberRecords;
using protection::RejoinPlan;

namespace {

constexpr Duration kPause = std::chrono::seconds{1};
constexpr Duration kReportPause = std::chrono::seconds{5};
constexpr int kServiceUnavailable = 503;
constexpr Duration kAnswerTime = std::chrono::seconds{60};  // 100,000 validators are some 20 MB

Result<MemberRecords> read_answer(const protection::ClusterMember& member, const Result<net::HttpResponse>& sent) {
    if (!sent) return sent.error();
    if (!sent.value().ok()) return not_ok(sent.value());
    HOLDFAST_TRY(auto records, protection::wire::decode_all_records(sent.value().body));
    HOLDFAST_TRY(check_node(member, records.node));
    return records;
}

// "3 fenced p1 p2 ...". Members that are no longer in the cluster are never asked: any address will do.
protection::Cluster read_before(const std::string& header, const protection::Cluster& now) {
    protection::Cluster before = now;
    before.members.clear();
    std::istringstream words{header};
    std::string mode;
    words >> before.quorum >> mode;
    before.mode = mode == "shared" ? protection::Mode::kShared : protection::Mode::kFenced;
    for (std::string name; words >> name;) {
        const protection::ClusterMember* known = now.member(name);
        const std::string port = std::to_string(before.members.size() + 1);
        const std::string nowhere = now.tls() ? "https://left-out.invalid:" + port : "http://127.0.0.1:" + port;
        before.members.push_back({name, known == nullptr ? nowhere : known->url});
    }
    return before;
}

}  // namespace

// What one asking of all other members has brought.
struct Rejoining::Round {
    struct Member {
        protection::ClusterMember member;
        std::optional<Result<MemberRecords>> answer;
        Slot arrived{};        // by our clock
        bool dumb{false};      // it is there, and doesn't vote itself
        std::string before{};  // the header of that name
        bool moved{false};     // it knows us at another address
    };
    std::vector<Member> members;

    // The answers as they would stand at slot `now` of our clock: a long answer of another is no reason to doubt a clock.
    std::vector<MemberRecords> take_usable(protection::ChainTime now, std::uint64_t slots_per_epoch) {
        std::vector<MemberRecords> all;
        for (Member& member : members) {
            if (!member.answer || !*member.answer) continue;
            MemberRecords& records = all.emplace_back(std::move(member.answer->value()));
            records.now.slot = records.now.slot + (now.slot - member.arrived);
            records.now.epoch = Epoch{records.now.slot.value / slots_per_epoch};
        }
        return all;
    }
    // Everybody is there, and nobody votes: they may all wait for each other.
    [[nodiscard]] bool stuck() const { return !members.empty() && std::ranges::all_of(members, &Member::dumb); }
    // "p2: connection refused; p3: ..."; empty if all have answered.
    [[nodiscard]] std::string missing() const {
        std::string all;
        for (const Member& member : members) {
            if (member.answer && *member.answer) continue;
            std::string why = member.answer ? member.answer->error().message : "no response";
            if (member.dumb) why = "it is not available itself";  // and says there why
            all += (all.empty() ? "" : "; ") + member.member.name + ": " + why;
        }
        return all;
    }
};

Rejoining::Rejoining(Clock& clock, net::HttpClient& http, protection::Cluster cluster, std::string node_id,
                     bool without_majority)
    : clock_{clock},
      http_{http},
      cluster_{std::move(cluster)},
      node_id_{std::move(node_id)},
      without_majority_{without_majority},
      chain_{cluster_.chain} {}

Task<void> Rejoining::wait_for_requests_in_flight() {
    if (cluster_.members.size() == 1) co_return;  // run() will refuse
    if (!in_force(protection::Rule::kRejoinWaits)) co_return;
    const Duration wait = 2 * cluster_.chain.slot_duration;
    detail_ = "approvals given before the database was lost must expire first, which takes " + format_duration(wait);
    log_warn("Waiting to rejoin: {}", detail_);
    notify_status("waiting to rejoin: " + detail_);
    notify_starting(wait + kAnswerTime);
    co_await sleep_for(clock_, wait);
}

Task<Result<RejoinPlan>> Rejoining::run() {
    SteadyTime next_report = clock_.steady();
    for (;;) {
        auto plan = co_await try_once();
        if (plan || plan.error().code != ErrorCode::kUnavailable) co_return plan;
        detail_ = plan.error().message;
        if (clock_.steady() >= next_report) {
            log_warn("Waiting to rejoin: {}", detail_);
            notify_status("waiting to rejoin: " + detail_);
            notify_starting(2 * kReportPause + kAnswerTime);
            next_report = clock_.steady() + kReportPause;
        }
        co_await sleep_for(clock_, kPause);
    }
}

Task<Result<RejoinPlan>> Rejoining::try_once() {
    const auto round = std::make_shared<Round>();
    for (const protection::ClusterMember& member : cluster_.members) {
        if (member.name != node_id_) round->members.push_back({member, std::nullopt, {}});
    }
    const auto executor = co_await boost::asio::this_coro::executor;
    TaskGroup group{executor};
    for (std::size_t i = 0; i < round->members.size(); ++i) {
        net::HttpRequest request = records_request(round->members[i].member, cluster_.id(), *cluster_.member(node_id_));
        group.spawn("records of " + round->members[i].member.name,
                    ask(http_, std::move(request), clock_.steady() + kAnswerTime, round, i, clock_, chain_));
    }
    co_await group.join();
    const protection::ChainTime now = chain_.at(clock_.now());
    const std::vector<MemberRecords> answers = round->take_usable(now, chain_.slots_per_epoch());
    auto plan = protection::plan_rejoin(answers, cluster_.members.size(), cluster_.quorum, now, chain_.slots_per_epoch());
    const auto confirming = static_cast<std::size_t>(std::ranges::count(answers, false, &MemberRecords::rejoining));
    const bool needs_majority = !without_majority_ && std::ranges::any_of(round->members, &Round::Member::moved);
    if (plan && needs_majority && !protection::majority_confirms_replacement(confirming, cluster_.members.size())) {
        const std::string missing = round->missing();
        co_return failure(ErrorCode::kUnavailable,
                          "this protector replaces " + node_id_ + " at another address, and only " +
                              std::to_string(confirming) + " of " + std::to_string(cluster_.members.size()) +
                              " protectors confirm this, which is not a majority" +
                              (missing.empty() ? "" : " (" + missing + ")") +
                              ". If the others are only unreachable, they may form a second quorum and get validators slashed. "
                              "If they are permanently shut down, add --replace-without-majority");
    }
    if (plan) {
        for (const Round::Member& member : round->members) {
            if (!member.before.empty()) before_ = read_before(member.before, cluster_);
        }
    }
    if (plan || plan.error().code != ErrorCode::kUnavailable) co_return plan;
    const std::string missing = round->missing();
    std::string sentence = plan.error().message + (missing.empty() ? "" : " (" + missing + ")");
    if (round->stuck()) {
        sentence +=
            "; no protector is available. If that persists, none can rejoin: run holdfast protection export --while-signing, "
            "create new "
            "databases on all protectors with --init, and import the exported data";
    }
    co_return failure(ErrorCode::kUnavailable, std::move(sentence));
}

Task<void> Rejoining::ask(net::HttpClient& http, net::HttpRequest request, SteadyTime deadline, std::shared_ptr<Round> round,
                          std::size_t index, Clock& clock, ChainClock chain) {
    const Result<bool> supported = co_await protection::confirm_release(http, round->members[index].member, deadline);
    Result<net::HttpResponse> sent = net::HttpResponse{};
    if (supported) {
        sent = co_await http.send(std::move(request), deadline);
    } else {
        sent = supported.error();
    }
    Round::Member& member = round->members[index];
    member.arrived = chain.at(clock.now()).slot;
    member.answer = read_answer(member.member, sent);
    member.dumb = sent && sent.value().status == kServiceUnavailable;
    member.moved = sent && net::find_header(sent.value().headers, kMovedHeader).has_value();
    if (sent) member.before = net::find_header(sent.value().headers, kBeforeHeader).value_or(std::string_view{});
}

}  // namespace holdfast::protector
