#include "protector/peers.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "protector/member_call.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/protection/release_check.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protector {

using protection::PeerAnswer;

namespace {

constexpr Duration kPause = std::chrono::seconds{1};
constexpr Duration kAnswerTime = std::chrono::seconds{2};

}  // namespace

Peers::Peers(Parts parts) : parts_{std::move(parts)} {
    const Membership& self = parts_.membership;
    std::vector<protection::ClusterMember> members = self.cluster().members;
    if (const auto& before = self.succession().memory().before) {
        const auto left_out = [&](const auto& member) { return self.cluster().member(member.name) == nullptr; };
        std::ranges::copy_if(before->members, std::back_inserter(members), left_out);
    }
    for (const protection::ClusterMember& member : members) {
        if (member.name == self.node() || self.member(member.name) == nullptr) continue;
        peers_.push_back(
            {member, parts_.metrics.gauge("holdfast_protector_peer_up", "1 if the other protector responds, otherwise 0",
                                          {{"peer", member.name}})});
    }
}

void Peers::start(TaskGroup& group) {
    for (Peer& peer : peers_) group.spawn("peer " + peer.member.name, follow(peer));
}

Task<void> Peers::follow(Peer& peer) {
    // Until it is none of ours any more.
    while (parts_.membership.member(peer.member.name) != nullptr) {
        const Result<PeerAnswer> answer = co_await exchange(peer);
        if (take(peer, answer)) co_await confirm(peer, answer.value());
        const protection::Position position = answer ? answer.value().position : parts_.membership.seen_of(peer.member.name);
        co_await parts_.membership.note_peer(peer.member.name, position);
        if (peer.heard) {
            co_await sleep_until(parts_.clock, next_aligned_tick(parts_.clock.steady(), kPause));
        } else {
            co_await news_.wait_until(parts_.clock, parts_.clock.steady() + kPause);
        }
    }
    peer.up.set(0);
}

void Peers::called_by(const std::string& name) {
    const auto caller = std::ranges::find_if(peers_, [&name](const Peer& peer) { return peer.member.name == name; });
    if (caller != peers_.end() && !caller->heard) news_.notify_all();
}

std::vector<PeerSeen> Peers::seen() const {
    std::vector<PeerSeen> all;
    for (const Peer& peer : peers_) all.push_back({peer.member.name, peer.heard && !peer.failed});
    return all;
}

Task<Result<PeerAnswer>> Peers::exchange(Peer& peer) {
    Membership& self = parts_.membership;
    const std::string& name = peer.member.name;
    if (!peer.heard || peer.failed) {
        const Result<bool> supported =
            co_await protection::confirm_release(parts_.http, peer.member, parts_.clock.steady() + kAnswerTime);
        if (!supported) co_return supported.error();
    }
    Result<PeerAnswer> answer = failure(ErrorCode::kUnavailable, "it has left this cluster");
    if (self.cluster().member(name) != nullptr) {
        answer = co_await exchange_in(peer, self.cluster_id());
    }
    const auto& before = self.succession().memory().before;
    if (answer || !before || before->member(name) == nullptr) co_return answer;
    const protection::ClusterId id = before->id();
    if (self.succession().find(id) == nullptr) co_return answer;
    co_return co_await exchange_in(peer, id);
}

Task<Result<PeerAnswer>> Peers::exchange_in(Peer& peer, protection::ClusterId cluster) {
    Membership& self = parts_.membership;
    net::HttpRequest request = member_request("POST", peer.member.url + "/v1/peers", cluster, self.member());
    request.headers.push_back({"content-type", std::string{protection::kJsonType}});
    request.headers.push_back({std::string{protection::kSeenHeader}, to_string(self.seen_of(peer.member.name))});
    request.body = protection::render(protection::PeerRequest{self.head(cluster), self.position()});
    request.patient = peer.heard;
    auto sent = co_await peer.requests.send(parts_.http, std::move(request), parts_.clock.steady() + kAnswerTime);
    if (!sent) co_return sent.error();
    if (!sent.value().ok()) co_return not_ok(sent.value());
    HOLDFAST_CO_TRY(PeerAnswer answer, protection::parse_peer_answer(sent.value().body));
    const auto right_node = check_node(peer.member, answer.node);
    if (!right_node) {
        parts_.refusals.note(Refusal::kNode, peer.member.url, right_node.error().message);
        co_return right_node.error();
    }
    if (parts_.on_certificates) parts_.on_certificates(peer.member.url, answer.certificates);
    // It answers in a cluster when it has followed there; it may be about to leave it for the next one.
    if (cluster == self.cluster_id()) co_await self.on_heard(peer.member.name);
    co_return answer;
}

bool Peers::take(Peer& peer, const Result<PeerAnswer>& answer) {
    peer.up.set(answer ? 1 : 0);
    const bool was_refused = std::exchange(peer.refused, !answer && answer.error().code == ErrorCode::kUnsupportedRelease);
    if (!answer) {
        if (peer.refused && !was_refused) log_error("Peer refused: {}", answer.error().message);
        if (!peer.refused && !peer.failed)
            log_warn("Protector {} does not respond: {}", peer.member.name, answer.error().message);
        peer.failed = true;
        return false;
    }
    if (peer.failed || !peer.heard) log_info("Protector {} is reachable", peer.member.name);
    peer.failed = false;
    peer.heard = true;
    // One that has just rejoined has forgotten what it had seen of others: its word doesn't count yet.
    const PeerAnswer& said = answer.value();
    Membership& self = parts_.membership;
    self.on_seen(peer.member.name, !said.rejoining, said.seen_of_you);
    const std::uint64_t slot = self.now().slot.value;
    const bool same_time = !said.slot || std::max(said.slot->value, slot) - std::min(said.slot->value, slot) <= 1;
    self.on_twin(said.twin);
    return !said.rejoining && !said.interrupted && same_time && !self.stale();
}

// After a failure, the next exchange tries again.
Task<void> Peers::confirm(Peer& peer, PeerAnswer answer) {
    Membership& self = parts_.membership;
    if (self.needs_records_of(peer.member.name)) {
        if (!self.votes()) co_return;
        net::HttpRequest request = records_request(peer.member, self.cluster_id(), self.member());
        const auto sent = co_await parts_.http.send(std::move(request), parts_.clock.steady() + kRecordsTime);
        if (!sent || !sent.value().ok()) co_return;
        auto records = protection::wire::decode_all_records(sent.value().body);
        if (!records || records.value().rejoining || !check_node(peer.member, records.value().node) || !self.votes()) co_return;
        // Halts have their own exchange, which knows of lifts.
        for (auto& entry : records.value().entries) entry.record.halted = false;
        const Result<void> merged = co_await self.merge_records(std::move(records).value());
        if (!merged) {
            if (std::exchange(peer.refused_copy, merged.error().message) != merged.error().message)
                log_error("Protector {}", merged.error().message);
            co_return;
        }
    }
    self.vouched_by(peer.member.name, answer.bound, answer.restart_bound);
}

}  // namespace holdfast::protector
