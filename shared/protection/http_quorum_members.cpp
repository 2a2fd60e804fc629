// The members themselves: status and heartbeats.
#include <algorithm>
#include <utility>

#include "shared/base/tick.hpp"
#include "shared/protection/http_quorum_client.hpp"
#include "shared/protection/http_quorum_gathering.hpp"

namespace holdfast::protection {
namespace {

constexpr Duration kTwinFor = std::chrono::seconds{2};
// A heartbeat and one periodic request may be under way when a takeover begins.
// For a takeover's two requests, beside a read of records for doppelganger detection.
constexpr int kSpareConnections = 3;
// An idle connection is kept for 100 s. Renewing the spare ones occupies them for a round trip, so it is done seldom.
constexpr Duration kSpareConnectionsAfter = std::chrono::seconds{10};
constexpr Duration kSpareConnectionEvery = std::chrono::seconds{90};
constexpr Duration kWarmFor = std::chrono::seconds{2};
// Enough to open a connection over a link with 400 ms there and back: TCP, TLS and the answer take three of these. Beats keep
// the connections open that verdicts use.
constexpr Duration kBeatTimeout = std::chrono::milliseconds{1500};

}  // namespace

std::vector<MemberStatus> HttpQuorumClient::members() const {
    std::vector<MemberStatus> result;
    const ChainIdentity& chain = options_.cluster.chain;
    // A single validator makes one request per epoch, and a standby makes none.
    const Duration timeouts_expire = 2 * static_cast<std::int64_t>(chain.slots_per_epoch) * chain.slot_duration;
    for (const MemberPtr& member : members_) {
        MemberStatus& status = result.emplace_back(member->status());
        apply_floor(status, member->floor(), chain, clock_.now());
        const std::optional<SteadyTime> timed_out = member->unresponsive_at();
        status.unresponsive = timed_out && clock_.steady() - *timed_out < timeouts_expire;
        if (status.unresponsive && status.decides()) status.detail = "requests for approval time out: check its disk";
        const auto dissent = dissent_until_.find(result.size() - 1);
        status.dissents = dissent != dissent_until_.end() && clock_.steady() < dissent->second;
    }
    mark_slow_clocks(result, options_.cluster.chain);
    return result;
}

Task<void> HttpQuorumClient::ask_status(MemberPtr member, SteadyTime deadline) {
    const auto answer = co_await member->ask_status(deadline);
    static_cast<void>(answer);  // the member's status says it
}

Task<void> HttpQuorumClient::refresh(SteadyTime deadline) {
    TaskGroup asking{requests_.executor()};
    for (const MemberPtr& member : members_) asking.spawn("status of protector", ask_status(member, deadline));
    co_await asking.join();
}

Task<void> HttpQuorumClient::warm(SteadyTime deadline) {
    TaskGroup asking{requests_.executor()};
    for (const MemberPtr& member : members_) {
        const auto& last = member->status().last_answer;
        if (last && clock_.steady() - *last < kWarmFor) continue;
        asking.spawn("connection to protector", ask_status(member, deadline));
    }
    co_await asking.join();
}

Task<Result<std::vector<std::vector<Heard>>>> HttpQuorumClient::heard(SteadyTime deadline) {
    auto gathering = std::make_shared<Gathering<HeartbeatAnswer>>();
    for (const MemberPtr& member : members_) {
        requests_.spawn("heartbeats at protector", ask_into(member, gathering, member->heard(deadline)));
    }
    co_await gather(gathering, deadline);
    if (gathering->answers.size() < quorum()) co_return too_few(*gathering, "reported heartbeats");
    std::vector<std::vector<Heard>> lists;
    for (HeartbeatAnswer& answer : gathering->answers) lists.push_back(std::move(answer.heard));
    co_return lists;
}

std::vector<std::vector<Heard>> HttpQuorumClient::heard_with_beats() const {
    const SteadyTime now = clock_.steady();
    std::vector<std::vector<Heard>> lists;
    for (const auto& [member, told] : told_) {
        if (now - told.when > heard_lately()) continue;
        for (Heard& heard : lists.emplace_back(told.heard)) heard.age += now - told.when;
    }
    if (lists.size() < quorum()) lists.clear();
    return lists;
}

void HttpQuorumClient::start_heartbeats(std::function<Beat()> beat) {
    beating_.cancel();
    for (const MemberPtr& member : members_) beating_.spawn("heartbeats", beat_for_ever(member, beat));
}

bool HttpQuorumClient::has_twin() const { return twin_heard_ && clock_.steady() - *twin_heard_ < kTwinFor; }

void HttpQuorumClient::beat_now() {
    ++beats_wanted_;
    beat_wanted_.notify_all();
}

Task<void> HttpQuorumClient::beat_for_ever(MemberPtr member, std::function<Beat()> beat) {
    SteadyTime spare_due = clock_.steady() + kSpareConnectionsAfter;
    // The members' spare connections are renewed in turn, so that a takeover finds those of a quorum free.
    Duration lead = kBeatTimeout * (std::ranges::find(members_, member) - members_.begin());
    while (true) {
        const SteadyTime begun = clock_.steady();
        // Requests beside the heartbeat keep spare connections open, so that a takeover does not wait for a handshake.
        if (begun >= spare_due) {
            spare_due = begun + kSpareConnectionEvery - std::exchange(lead, {});
            for (int i = 0; i < kSpareConnections; ++i) {
                requests_.spawn("spare connection to protector", ask_status(member, begun + kBeatTimeout));
            }
        }
        const std::uint64_t wanted = beats_wanted_;
        const Beat now = beat();
        const RequestHead head = make_head();
        const auto body = std::make_shared<const std::string>(render(HeartbeatRequest{head, now.on_duty, now.well}));
        // Protectors that cannot reach each other can then still detect a restored database. An older position may be that of
        // a database that has since been replaced on purpose.
        Positions others;
        for (const auto& [name, told] : told_) {
            if (name != member->status().name && begun - told.when <= heard_lately()) others.emplace(name, told.position);
        }
        auto answer = co_await member->beat(body, head.request_id, now.head, std::move(others), begun + kBeatTimeout);
        // The member's status has the generation in force.
        const auto is_twin = [this](const Heard& heard) { return heard.twins && heard.beat.instance == options_.instance; };
        if (answer && std::ranges::any_of(answer.value().heard, is_twin)) twin_heard_ = clock_.steady();
        if (answer)
            told_.insert_or_assign(member->status().name,
                                   Told{clock_.steady(), std::move(answer.value().heard), answer.value().head.position});
        if (answer && member->came_back()) {
            requests_.spawn("status of protector", ask_status(member, clock_.steady() + kBeatTimeout));
        }
        // Something changed while this one was under way: the next is sent at once.
        if (wanted != beats_wanted_) continue;
        co_await beat_wanted_.wait_until(clock_, next_aligned_tick(begun, options_.heartbeat_every));
    }
}

}  // namespace holdfast::protection
