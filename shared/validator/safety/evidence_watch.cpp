#include "shared/validator/safety/evidence_watch.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr std::size_t kEvidenceFileBytesMax = 256U << 20U;
constexpr std::size_t kClaimsPerRequest = 1000;
// Keeps a message below the size that the control listener accepts.
constexpr std::size_t kClaimsPerMessage = 12'000;

}  // namespace

bool is_slashed(const beacon::Validator& validator) { return validator.status.ends_with("_slashed"); }

Claim claim_of(const PublicKey& key, const Sighting& sighting) {
    const Root message = sighting.is_block() ? sighting.block : ethereum::sha256(sighting.data);
    return {Claim::Kind::kMessage, key, sighting.validator, sighting.slot, sighting.block, message};
}

EvidenceWatch::EvidenceWatch(Clock& clock, beacon::BeaconNodes& nodes, const EvidenceOptions& options)
    : clock_{clock},
      nodes_{nodes},
      options_{options},
      file_{options.data_dir.file(kFileName)},
      book_{nodes.spec().slot_duration(), nodes.spec().slots_per_epoch()},
      scanner_{clock, nodes} {
    if (!file_.enabled() || !in_force(SafetyRule::kDenialsAreStored)) return;
    const Result<std::string> text = read_file(file_.path(), kEvidenceFileBytesMax);
    Result<std::vector<Evidence>> stored = text ? parse_evidence_file(text.value(), clock) : text.error();
    if (stored) {
        for (Evidence& evidence : stored.value()) book_.restore(std::move(evidence), clock.steady());
    } else if (stored.error().code != ErrorCode::kNotFound) {
        log_error("Cannot read {}: {}; evidence that a beacon node still shows will be checked again", file_.path(),
                  stored.error().message);
    }
}

std::string EvidenceWatch::node_id(std::size_t node) {
    while (node_ids_.size() <= node) {
        const std::string& url = nodes_.node(node_ids_.size()).url();
        const std::string host = net::host_of(url);
        std::string id{host == "::1" || net::is_loopback_host(host) ? kLoopbackNode : ""};
        id += to_hex(ethereum::sha256(octets_of(url))).substr(2, 16);
        // These URLs lack their paths, so two nodes may have the same.
        while (std::ranges::count(node_ids_, id) > 0) id += '+';
        node_ids_.push_back(std::move(id));
    }
    return node_ids_[node];
}

void EvidenceWatch::report(Claim claim, std::optional<std::size_t> node, bool against_all) {
    if (claim.is_slashing()) {
        // Until the node names its head.
        for (const beacon::NodeState& state : nodes_.states()) {
            if (!node && nodes_.count() == 1 && !state.removed) node = state.index;
            if (node ? state.index == *node : nodes_.fit(state.index)) claim.slot = std::max(claim.slot, state.head_slot);
        }
    }
    book_.show(claim, node ? node_id(*node) : "", against_all, clock_.steady());
}

void EvidenceWatch::settle(Duration elapsed) {
    EvidenceBook::Nodes nodes{{}, options_.has_peer, peer_nodes_};
    for (const beacon::NodeState& state : nodes_.states()) {
        if (!state.removed) nodes.own.insert(node_id(state.index));
    }
    const EvidenceBook::Change change = book_.settle(nodes, elapsed, clock_.steady());
    if (!change.any) return;
    for (const Listener& listener : listeners_) listener(change.proven);
    if (file_.enabled()) file_.store(render_evidence_file(book_, clock_));
    ask_again_now();
}

void EvidenceWatch::ask_again_now() {
    for (auto& [node, schedule] : schedules_) schedule.due = {};
    changed_.notify_all();
}

bool EvidenceWatch::has_claims() const {
    return std::ranges::any_of(book_.all(), [this](const auto& entry) { return book_.is_open(entry.second); });
}

EvidenceMessage EvidenceWatch::message_for_peer() const {
    EvidenceMessage message{nodes_.count(), {}, peer_claims_};
    for (const bool pending : {true, false}) {
        for (const auto& [id, evidence] : book_.all()) {
            if (!book_.is_open(evidence) || (evidence.status == Evidence::Status::kPending) != pending) continue;
            if (message.claims.size() < kClaimsPerMessage) message.claims.push_back(evidence.claim);
        }
    }
    // A node that has sent us the event denies nothing, although its state has no slashing yet.
    for (auto& [claim, reports] : message.reports) {
        const Evidence* ours = book_.find(claim);
        if (ours == nullptr) continue;
        for (const auto& [node, report] : ours->own) {
            if (report != NodeReport::kDenies) reports.insert_or_assign(node, report);
        }
    }
    return message;
}

void EvidenceWatch::on_peer(const EvidenceMessage& message) {
    peer_nodes_ = message.nodes;
    peer_heard_ = clock_.steady();
    std::map<Claim, NodeReports> before = std::exchange(peer_claims_, {});
    const std::size_t known = before.size();
    for (const Claim& claim : message.claims) peer_claims_.emplace(claim, before[claim]);
    if (before.size() > known) ask_again_now();
    for (const auto& [claim, reports] : message.reports) book_.on_peer(claim, reports);
    settle();
}

// Each node has its own task, so that one that hangs delays no denial.
Task<void> EvidenceWatch::run(TaskGroup& requests) {
    const Duration step = slot() / 12;
    for (;;) {
        while (book_.all().empty() && peer_claims_.empty()) co_await changed_.wait();
        const SteadyTime begun = clock_.steady();
        if (begun > peer_heard_ + 2 * slot()) peer_claims_.clear();
        for (std::size_t node = 0; node < nodes_.size(); ++node) {
            NodeSchedule& schedule = schedules_[node];
            if (schedule.busy || begun < schedule.due || !nodes_.fit(node)) continue;
            schedule = {true, begun + (has_claims() || !peer_claims_.empty() ? 3 * step : slot())};
            requests.spawn("check of evidence", ask(node));
        }
        co_await changed_.wait_until(clock_, begun + step);
        // No node could deny anything while this process was frozen.
        settle(std::min(clock_.steady() - begun, 2 * step));
    }
}

// A state may gain or lose a slashing, so those are checked for as long as they are kept. A block does not change.
std::vector<Claim> EvidenceWatch::claims_for(std::size_t node, bool slashings) {
    const std::string id = node_id(node);
    std::vector<Claim> claims;
    for (const auto& [key, evidence] : book_.all()) {
        if (evidence.claim.is_slashing() != slashings || evidence.status == Evidence::Status::kProven) continue;
        if (slashings || (book_.is_open(evidence) && !evidence.own.contains(id))) claims.push_back(evidence.claim);
    }
    for (const auto& [claim, reports] : peer_claims_) {
        if (claim.is_slashing() == slashings && !reports.contains(id)) claims.push_back(claim);
    }
    return claims;
}

void EvidenceWatch::record(const Claim& claim, std::size_t node, bool shows) {
    const auto of_peer = peer_claims_.find(claim);
    if (of_peer != peer_claims_.end()) of_peer->second.emplace(node_id(node), shows ? NodeReport::kShows : NodeReport::kDenies);
    if (!shows) {
        book_.deny(claim, node_id(node));
    } else if (book_.find(claim) != nullptr) {
        report(claim.is_slashing() ? Claim{Claim::Kind::kSlashedState, claim.key, claim.validator} : claim, node);
    }
}

Task<void> EvidenceWatch::ask(std::size_t node) {
    std::vector<Claim> slashings = claims_for(node, true);
    while (!slashings.empty()) {
        const auto first = slashings.end() - static_cast<std::ptrdiff_t>(std::min(slashings.size(), kClaimsPerRequest));
        std::vector<Claim> part{first, slashings.end()};
        slashings.erase(first, slashings.end());
        co_await check_slashings(node, std::move(part));
    }
    co_await name_head(node);
    co_await check_messages(node);
    schedules_[node].busy = false;
    settle();
}

// Whether the node's chain contains the accusing node's head. Unknown counts as no, so that the node denies nothing.
Task<bool> EvidenceWatch::has_head(std::size_t node, Claim claim) {
    if (!in_force(SafetyRule::kDenialNeedsRecentState)) co_return true;
    const Slot head = nodes_.states()[node].head_slot;
    if (claim.block.is_zero()) co_return head >= claim.slot;
    const beacon::ChainQuery query{claim.slot, claim.block, head, slot() / 2};
    const Result<bool> found = co_await nodes_.node(node).is_on_chain(query, clock_.steady() + slot() / 2);
    co_return found.has_value() && found.value();
}

// The heads are compared first, so that the state is at least as recent.
Task<void> EvidenceWatch::check_slashings(std::size_t node, std::vector<Claim> claims) {
    std::map<std::pair<Slot, Root>, bool> recent;
    std::set<PublicKey> accused;
    for (const Claim& claim : claims) {
        accused.insert(claim.key);
        const std::pair head{claim.slot, claim.block};
        if (recent.contains(head)) continue;
        const bool has = co_await has_head(node, claim);
        recent.emplace(head, has);
    }
    std::vector<PublicKey> keys{accused.begin(), accused.end()};
    const auto state = co_await nodes_.node(node).validators(std::move(keys), clock_.steady() + slot());
    if (!state) co_return;
    std::map<PublicKey, bool> slashed;
    for (const beacon::Validator& validator : state.value()) slashed.emplace(validator.key, is_slashed(validator));
    const std::string id = node_id(node);
    for (const Claim& claim : claims) {
        const auto found = slashed.find(claim.key);
        if (found == slashed.end()) continue;
        const Evidence* ours = book_.find(claim);
        // An accusing node withdraws its report on any branch.
        if (!found->second && ours != nullptr && ours->own.contains(id)) book_.deny(claim, id);
        if (found->second || recent.at({claim.slot, claim.block})) record(claim, node, found->second);
    }
    settle();
}

// Reads the head of an accusing node after its state, so that the head's chain contains a real slashing.
Task<void> EvidenceWatch::name_head(std::size_t node) {
    std::vector<Claim> claims;
    for (const auto& [id, evidence] : book_.all()) {
        const auto own = evidence.own.find(node_id(node));
        if (evidence.checkable || own == evidence.own.end()) continue;
        if (own->second == NodeReport::kShows || evidence.claim.kind == Claim::Kind::kSlashingEvent)
            claims.push_back(evidence.claim);
    }
    if (claims.empty()) co_return;
    const SteadyTime deadline = clock_.steady() + slot() / 2;
    const Result<beacon::SyncStatus> status = co_await nodes_.node(node).syncing(deadline);
    if (!status) co_return;
    const Slot head = std::max(status.value().head_slot, nodes_.states()[node].head_slot);
    const Result<Root> root = co_await nodes_.node(node).block_root(to_string(head), deadline);
    for (const Claim& claim : claims) book_.set_head(claim, head, root ? root.value() : Root{});
}

Task<void> EvidenceWatch::check_messages(std::size_t node) {
    const std::vector<Claim> claims = claims_for(node, false);
    if (claims.empty()) co_return;
    const ethereum::ChainSpec spec = nodes_.spec();
    ScanRequest request;
    request.only_node = node;
    request.blocks_from = spec.first_slot(spec.epoch_of(std::ranges::min(claims, {}, &Claim::slot).slot));
    for (const Claim& claim : claims) request.from.emplace(claim.validator, *request.blocks_from);
    const std::vector<NodeSightings> scans = co_await scanner_.scan(std::move(request), 1, clock_.steady() + slot());
    if (scans.empty()) co_return;
    const NodeSightings& scan = scans.front();
    std::set<std::pair<ValidatorIndex, Root>> shown;
    for (const Sighting& one : scan.found) shown.emplace(one.validator, claim_of({}, one).message);
    for (const Claim& claim : claims) {
        const bool shows = shown.contains({claim.validator, claim.message});
        const bool would_show = scan.blocks.contains(claim.block) && !scan.unsure.contains(claim.validator) &&
                                scan.searched.contains({claim.validator, spec.epoch_of(claim.slot)});
        if (shows || would_show) record(claim, node, shows);
    }
}

}  // namespace holdfast::validator
