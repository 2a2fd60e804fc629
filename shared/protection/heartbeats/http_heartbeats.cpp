#include "shared/protection/heartbeats/http_heartbeats.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/tick.hpp"

namespace holdfast::protection {

namespace {

constexpr Duration kTwinFor = std::chrono::seconds{2};
// For a takeover's two requests, beside a read of records for doppelganger detection.
constexpr int kSpareConnections = 3;
// An idle connection is kept for 100 s. Renewing the spare ones occupies them for a round trip, so it is done seldom.
constexpr Duration kSpareConnectionsAfter = std::chrono::seconds{10};
constexpr Duration kSpareConnectionEvery = std::chrono::seconds{90};
// Enough to open a connection over a link with 400 ms there and back: TCP, TLS and the answer take three of these. Beats keep
// the connections open that verdicts use.
constexpr Duration kBeatTimeout = std::chrono::milliseconds{1500};

}  // namespace

void HttpHeartbeats::start_heartbeats(std::function<Beat()> beat) {
    beating_.cancel();
    for (const MemberPtr& member : group_.members) beating_.spawn("heartbeats", beat_for_ever(member, beat));
}

void HttpHeartbeats::beat_now() {
    ++beats_wanted_;
    beat_wanted_.notify_all();
}

Task<void> HttpHeartbeats::beat_for_ever(MemberPtr member, std::function<Beat()> beat) {
    SteadyTime spare_due = group_.clock.steady() + kSpareConnectionsAfter;
    // The members' spare connections are renewed in turn, so that a takeover finds those of a quorum free.
    Duration lead = kBeatTimeout * (std::ranges::find(group_.members, member) - group_.members.begin());
    while (true) {
        const SteadyTime begun = group_.clock.steady();
        // Requests beside the heartbeat keep spare connections open, so that a takeover does not wait for a handshake.
        if (begun >= spare_due) {
            spare_due = begun + kSpareConnectionEvery - std::exchange(lead, {});
            for (int i = 0; i < kSpareConnections; ++i) {
                group_.requests.spawn("spare connection to protector", MemberGroup::ask_status(member, begun + kBeatTimeout));
            }
        }
        const std::uint64_t wanted = beats_wanted_;
        const Beat now = beat();
        const RequestHead head = make_head_();
        // Protectors that cannot reach each other can then still detect a restored database. An older position may be that of
        // a database that has since been replaced on purpose.
        Positions others;
        for (const auto& [name, told] : told_) {
            if (name != member->status().name && begun - told.when <= heard_lately()) others.emplace(name, told.position);
        }
        auto answer = co_await member->beat(head, now, std::move(others), begun + kBeatTimeout);
        // The member's status has the generation in force.
        const auto is_twin = [&head](const Heard& heard) { return heard.twins && heard.beat.instance == head.instance; };
        if (answer && std::ranges::any_of(answer.value().heard, is_twin)) twin_heard_ = group_.clock.steady();
        if (answer && on_certificates_) on_certificates_(member->status().url, answer.value().certificates);
        if (answer)
            told_.insert_or_assign(member->status().name,
                                   Told{group_.clock.steady(), std::move(answer.value().heard), answer.value().head.position});
        if (answer && member->came_back()) {
            group_.requests.spawn("status of protector", MemberGroup::ask_status(member, group_.clock.steady() + kBeatTimeout));
        }
        // Something changed while this one was under way: the next is sent at once.
        if (wanted != beats_wanted_) continue;
        co_await beat_wanted_.wait_until(group_.clock, next_aligned_tick(begun, interval_));
    }
}

bool HttpHeartbeats::has_twin() const { return twin_heard_ && group_.clock.steady() - *twin_heard_ < kTwinFor; }

Task<Result<std::vector<std::vector<Heard>>>> HttpHeartbeats::heard(SteadyTime deadline) {
    const auto gathering =
        group_.ask_all("heartbeats at protector", [&](const MemberPtr& member) { return member->heard(deadline); });
    co_await group_.gather(gathering, deadline);
    if (gathering->answers.size() < group_.quorum) co_return group_.too_few(*gathering, "reported heartbeats");
    std::vector<std::vector<Heard>> lists;
    for (HeartbeatAnswer& answer : gathering->answers) lists.push_back(std::move(answer.heard));
    co_return lists;
}

std::vector<std::vector<Heard>> HttpHeartbeats::heard_with_beats() const {
    const SteadyTime now = group_.clock.steady();
    std::vector<std::vector<Heard>> lists;
    for (const auto& [member, told] : told_) {
        if (now - told.when > heard_lately()) continue;
        for (Heard& heard : lists.emplace_back(told.heard)) heard.age += now - told.when;
    }
    if (lists.size() < group_.quorum) lists.clear();
    return lists;
}

bool HttpHeartbeats::responded_lately(const std::string& member) const {
    const auto told = told_.find(member);
    return told != told_.end() && group_.clock.steady() - told->second.when <= heard_lately();
}

}  // namespace holdfast::protection
