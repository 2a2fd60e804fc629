// Heartbeats, readiness, and the view of the cluster that follows from them.
#include <algorithm>
#include <utility>

#include "distributed/p2p/http_transport.hpp"
#include "shared/base/log.hpp"
#include "shared/base/release.hpp"

namespace holdfast::distributed {
namespace {

// Every further request in flight costs a TLS handshake, which a slow peer can least afford. A working link has room beyond the
// connection attempts that may still hang, and an outbound-only peer is merely probed.
constexpr std::size_t heartbeats_max(bool is_up, bool is_polled) {
    if (is_up) return 4;
    return is_polled ? 1 : 2;
}

std::map<std::size_t, std::string> texts_by_node(const NodesView& view, std::string (NodesView::*describe)(std::size_t) const) {
    std::map<std::size_t, std::string> texts;
    for (std::size_t node = 0; node < view.nodes.size(); ++node) {
        if (std::string text = (view.*describe)(node); !text.empty()) texts.emplace(node, std::move(text));
    }
    return texts;
}

}  // namespace

void HttpTransport::set_generation(std::uint64_t generation) {
    const Readiness before = own_readiness();
    generation_ = generation;
    if (own_readiness() != before) send_heartbeats();
}

void HttpTransport::set_readiness(const Readiness& readiness) {
    const Readiness before = own_readiness();
    readiness_ = readiness;
    if (own_readiness() != before) send_heartbeats();
}

Readiness HttpTransport::own_readiness() const {
    Readiness readiness = readiness_;
    if (generation_ == 0) readiness.add(Obstacle::kOffDuty);
    return readiness;
}

void HttpTransport::report_participation(std::span<const Participation> nodes) {
    participation_.add(nodes);
    metrics_.on_participation(nodes);
}

Task<void> HttpTransport::run_heartbeats() {
    while (true) {
        expire_polls();
        send_heartbeats();
        monitor_peers();
        co_await sleep_for(clock_, kHeartbeatInterval);
    }
}

void HttpTransport::send_heartbeats() {
    if (!*running_) return;
    const NodesView seen = view();
    NodeStatus status{own_readiness(), {}, {}, settings_.configuration, exchange_.digest()};
    for (const std::size_t node : others()) {
        if (seen.nodes[node].heard) status.hears.insert(static_cast<std::uint16_t>(node));
        if (seen.obstacle(node).empty()) status.signers.insert(static_cast<std::uint16_t>(node));
    }
    const auto quorum = static_cast<std::uint16_t>(quorum_of(settings_.nodes));
    const Heartbeat heartbeat{settings_.version, routes_.reached(), filter_.doubled(clock_.steady()), quorum};
    // The status goes first: a heartbeat without one marks a release that reports no readiness.
    std::vector<QueuedFrame> frames;
    for (const std::string& body : {write_node_status(status), write_heartbeat(heartbeat)}) {
        auto frame = std::make_shared<const std::string>(write(FrameKind::kHeartbeat, body, Frame::kToAll));
        frames.push_back({std::move(frame), {}, clock_.steady() + Presence::kSilence, true});
    }
    std::map<std::size_t, std::vector<std::uint16_t>> pass_on;
    for (Routes::Step& step : routes_.plan(others(), rules_of(Lane::kPriority).relays))
        pass_on[step.node] = std::move(step.pass_on);
    for (Link& link : links_) {
        for (QueuedFrame& frame : frames) {
            frame.to = pass_on[link.node];
            if (link.poller) put(link, Lane::kPriority, frame);
        }
        // Links that are down get heartbeats too: that is how their recovery is noticed.
        if (link.heartbeats >= heartbeats_max(link.is_up, link.poller.has_value())) continue;
        ++link.heartbeats;
        tasks_.spawn("heartbeat to " + name_of_node(link.node), send_heartbeat(link, encode_batch(link, frames)));
    }
}

Task<void> HttpTransport::send_heartbeat(Link& link, std::string packets) {
    const bool delivered = co_await post(link, Lane::kPriority, std::move(packets));
    --link.heartbeats;
    if (delivered) start_polls(link);
}

// A body that cannot be parsed is an extension of a later release, not a violation.
void HttpTransport::on_heartbeat(const Frame& frame) {
    Peer& peer = peers_[frame.author];
    if (auto status = read_node_status(frame.body)) {
        if (frame.boot == peer.status_boot && frame.number < peer.status_number) return;  // overtaken by a newer one
        peer.status = std::move(status).value();
        peer.status_boot = frame.boot;
        peer.status_number = frame.number;
    } else if (auto heartbeat = read_heartbeat(frame.body)) {
        if (frame.boot != peer.status_boot) peer.status.reset();
        peer.heartbeat = std::move(heartbeat).value();
        if (is_unsupported_release(peer.heartbeat.version)) peer.refused_boot = frame.boot;
        routes_.set_reported_reach(frame.author, peer.heartbeat.reaches);
        if (peer.heartbeat.doubled.contains(static_cast<std::uint16_t>(settings_.me)))
            doubled_here_[frame.author] = clock_.steady();
    }
    const bool accepted = peer.refused_boot != frame.boot;
    participation_.on_heartbeat(frame.author, frame.boot, accepted && (!peer.status || peer.status->readiness.can_sign()));
    presence_.set_ready(frame.author, accepted && (!peer.status || peer.status->readiness.can_lead()));
}

void HttpTransport::monitor_peers() {
    const SteadyTime now = clock_.steady();
    std::erase_if(doubled_here_, [now](const auto& each) { return now - each.second >= FrameFilter::kProcessTimeout; });
    const NodesView seen = view();
    metrics_.on_view(seen);
    for (std::size_t node = 0; node < seen.nodes.size(); ++node) {
        if (!seen.nodes[node].heard) participation_.excuse(node);
        log_changes(seen, node);
    }
}

void HttpTransport::log_changes(const NodesView& seen, std::size_t node) {
    const SteadyTime now = clock_.steady();
    const NodeView& each = seen.nodes[node];
    const std::string name = name_of_node(node);
    Peer& peer = peers_[node];
    if (!each.clock_is_off()) {
        if (peer.clock_complaint.on_success()) log_info("The clock of {} is in sync with ours again", name);
    } else if (peer.clock_complaint.on_failure("apart", now)) {
        log_warn("The clock of {} is {:.0f} ms {} ours: check time synchronization on both machines", name,
                 to_ms(std::chrono::abs(*each.clock_ahead)), *each.clock_ahead > Duration::zero() ? "ahead of" : "behind");
    }
    if (const std::string mismatch = mismatch_of(seen, node); !mismatch.empty()) {
        if (peer.mismatch_complaint.on_failure(mismatch, now)) log_warn("Incompatible peer: {}", mismatch);
    } else if (each.heard && peer.mismatch_complaint.on_success()) {
        log_info("Peer {} is compatible again", name);
    }
    if (!each.doubled) {
        if (peer.doubled_complaint.on_success()) log_info("Only one process uses the identity of {} again", name);
    } else if (peer.doubled_complaint.on_failure("doubled", now)) {
        log_error("Two processes use the identity of {}{}: stop one of them; until then both are ignored", name,
                  node == settings_.me ? " (this node)" : "");
    }
    if (node == settings_.me || !each.heard) return;
    // Every start and every handover passes through "not on duty".
    const bool unready = each.readiness && !each.readiness->can_sign() && !each.readiness->has(Obstacle::kOffDuty);
    const std::string obstacle = seen.obstacle(node);
    if (unready || each.idle) {
        if (peer.readiness_complaint.on_failure(obstacle, now)) log_warn("Peer {} cannot sign: {}", name, obstacle);
    } else if (obstacle.empty() && peer.readiness_complaint.on_success()) {
        log_info("Peer {} can sign again", name);
    }
}

NodeView HttpTransport::view_of_self() const {
    NodeView self;
    self.heard = self.reached = true;
    self.doubled = !doubled_here_.empty();
    self.version = settings_.version;
    self.validators = settings_.configuration.validators;
    self.reaches = routes_.reached();
    self.quorum = quorum_of(settings_.nodes);
    self.readiness = own_readiness();
    const bool off_duty = self.readiness->has(Obstacle::kOffDuty);
    std::set<std::uint16_t>& hears = self.hears.emplace();
    for (const std::size_t node : others()) {
        if (!presence_.is_heard(node, clock_.steady())) continue;
        hears.insert(static_cast<std::uint16_t>(node));
        // The standby of a pair learns only from its peers that the other process signs for this node.
        const std::optional<NodeStatus>& status = peers_[node].status;
        if (off_duty && status && status->signers.contains(static_cast<std::uint16_t>(settings_.me)))
            self.readiness = Readiness{};
    }
    return self;
}

NodeView HttpTransport::view_of_peer(std::size_t node) const {
    const Peer& peer = peers_[node];
    NodeView seen;
    seen.heard = presence_.is_heard(node, clock_.steady());
    seen.reached = routes_.reaches(node);
    seen.version = peer.heartbeat.version;
    seen.reaches = peer.heartbeat.reaches;
    seen.quorum = peer.heartbeat.quorum;
    if (peer.status) {
        seen.readiness = peer.status->readiness;
        seen.hears = peer.status->hears;
        const NodeConfiguration& ours = settings_.configuration;
        const NodeConfiguration& theirs = peer.status->configuration;
        seen.validators = theirs.validators;
        seen.other_lock = theirs.validators == ours.validators && theirs.lock != ours.lock;
        const auto differs = [&](std::uint64_t NodeConfiguration::*hash) {
            return theirs.lock == ours.lock && theirs.*hash != 0 && ours.*hash != 0 && theirs.*hash != ours.*hash;
        };
        seen.other_fee_recipients = differs(&NodeConfiguration::fee_recipients);
        seen.other_builders = differs(&NodeConfiguration::builders);
        if (seen.other_lock || (seen.validators > 0 && seen.validators < validators_in_use_))
            seen.readiness->add(Obstacle::kMissingShares);
    }
    seen.idle = participation_.is_idle(node);
    seen.participation = participation_.recent(node);
    bool connected = false;
    for (const Link& link : links_) {
        if (link.node != node) continue;
        connected = connected || link.is_up;
        seen.foreign = seen.foreign || (link.is_up && link.is_foreign);
        if (!link.clock.ahead()) continue;
        seen.clock_ahead = link.clock.ahead();
        seen.round_trip = link.clock.round_trip();
    }
    seen.outbound_only = seen.reached && !connected;
    return seen;
}

NodesView HttpTransport::view() const {
    NodesView view{.cluster = settings_.cluster,
                   .me = settings_.me,
                   .threshold = settings_.threshold,
                   .nodes = {},
                   .checkpoints = checkpoints_,
                   .awaits_preview = awaits_preview_};
    for (std::size_t node = 0; node < settings_.nodes.size(); ++node)
        view.nodes.push_back(node == settings_.me ? view_of_self() : view_of_peer(node));
    for (const std::uint16_t node : filter_.doubled(clock_.steady())) view.nodes[node].doubled = true;
    return view;
}

std::size_t HttpTransport::waiting_for_protectors() const {
    NodesView seen = view();
    const std::size_t signers = seen.signers();
    for (NodeView& node : seen.nodes) {
        if (!node.readiness || node.readiness->can_sign()) continue;
        node.readiness->remove(Obstacle::kProtectors);
        node.readiness->remove(Obstacle::kRecords);
        node.idle = false;
    }
    return seen.signers() - signers;
}

std::map<std::size_t, std::string> HttpTransport::unavailable() const { return texts_by_node(view(), &NodesView::obstacle); }

std::map<std::size_t, std::string> HttpTransport::dependent() const {
    return texts_by_node(view(), &NodesView::relay_dependency);
}

}  // namespace holdfast::distributed
