#include "shared/validator/safety/evidence.hpp"

#include <algorithm>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

constexpr int kSlotsToDeny = 2;
// After a denial, a slower node may still show the evidence.
constexpr int kSlotsOpen = 4;
constexpr int kEpochsStopped = 2;
// The search for a second signer reads no older blocks.
constexpr int kEpochsOfMessages = 3;

std::vector<std::string> showing_nodes(const NodeReports& reports) {
    std::vector<std::string> nodes;
    for (const auto& [node, report] : reports) {
        if (report != NodeReport::kDenies) nodes.push_back(node);
    }
    return nodes;
}

// The instances may share a node, which one of them may reach on loopback.
bool are_two_nodes(const std::vector<std::string>& own, const std::vector<std::string>& peer) {
    if (own.size() > 1 || peer.size() > 1) return true;
    if (own.empty() || peer.empty()) return false;
    return own[0] != peer[0] && own[0].starts_with(kLoopbackNode) == peer[0].starts_with(kLoopbackNode);
}

}  // namespace

void EvidenceBook::show(const Claim& claim, const std::string& node, bool against_all, SteadyTime now) {
    using enum Claim::Kind;
    const auto [entry, is_new] = all_.try_emplace({claim.key, claim.message});
    Evidence& evidence = entry->second;
    const bool reached_state = evidence.claim.kind == kSlashingEvent && claim.kind == kSlashedState;
    if (is_new || (reached_state && evidence.status != Evidence::Status::kProven)) {
        const auto denies = [](const auto& report) { return report.second == NodeReport::kDenies; };
        if (std::erase_if(evidence.own, denies) + std::erase_if(evidence.peer, denies) > 0) evidence.age = {};
        evidence.claim = claim;
        evidence.against_all = against_all;
        evidence.checkable = !claim.is_slashing();
        evidence.stop_until = now + kEpochsStopped * epoch_;
        changed_ = true;
    }
    evidence.shown_at = now;
    if (!node.empty()) note(evidence.own, node, claim.kind == kSlashingEvent ? NodeReport::kShowed : NodeReport::kShows);
}

void EvidenceBook::note(NodeReports& reports, const std::string& node, NodeReport report) {
    const auto [known, is_new] = reports.try_emplace(node, report);
    if (report == NodeReport::kDenies && known->second != NodeReport::kDenies) report = NodeReport::kShowed;
    changed_ = changed_ || is_new || known->second != report;
    known->second = report;
}

const Evidence* EvidenceBook::find(const Claim& claim) const {
    const auto found = all_.find({claim.key, claim.message});
    return found == all_.end() ? nullptr : &found->second;
}

Evidence* EvidenceBook::find_exact(const Claim& claim) {
    const auto found = all_.find({claim.key, claim.message});
    return found == all_.end() || found->second.claim != claim ? nullptr : &found->second;
}

void EvidenceBook::set_head(const Claim& claim, Slot slot, const Root& block) {
    Evidence* evidence = find_exact(claim);
    if (evidence == nullptr || evidence->checkable) return;
    evidence->claim.slot = slot;
    evidence->claim.block = block;
    evidence->checkable = changed_ = true;
}

void EvidenceBook::deny(const Claim& claim, const std::string& node) {
    Evidence* evidence = find_exact(claim);
    if (evidence != nullptr && evidence->checkable) note(evidence->own, node, NodeReport::kDenies);
}

void EvidenceBook::on_peer(const Claim& claim, const NodeReports& reports) {
    Evidence* evidence = find_exact(claim);
    if (evidence == nullptr) return;
    for (const auto& [node, report] : reports) note(evidence->peer, node, report);
}

void EvidenceBook::restore(Evidence evidence, SteadyTime now) {
    evidence.checkable = evidence.restored = changed_ = true;
    evidence.shown_at = now;
    evidence.stop_until = std::min(evidence.stop_until, now + kEpochsStopped * epoch_);
    const Id id{evidence.claim.key, evidence.claim.message};
    all_.emplace(id, std::move(evidence));
}

void EvidenceBook::forget_slashing(const PublicKey& key) { changed_ = all_.erase({key, Root{}}) > 0 || changed_; }

bool EvidenceBook::is_open(const Evidence& evidence) const {
    return evidence.checkable && evidence.status != Evidence::Status::kProven && evidence.age < kSlotsOpen * slot_;
}

Evidence::Status EvidenceBook::status_of(const Evidence& evidence, const Nodes& nodes, SteadyTime now) const {
    using enum Evidence::Status;
    const std::vector<std::string> own = showing_nodes(evidence.own);
    const std::vector<std::string> peer = showing_nodes(evidence.peer);
    if (evidence.status == kProven || are_two_nodes(own, peer)) return kProven;
    const bool denied = own.size() < evidence.own.size() || peer.size() < evidence.peer.size();
    if (denied && in_force(SafetyRule::kDenialPreventsProof)) return now < evidence.stop_until ? kDenied : kDismissed;
    if (own.size() >= nodes.own.size() && (!nodes.has_peer || (nodes.peer > 0 && peer.size() >= nodes.peer))) return kProven;
    if (evidence.age < kSlotsToDeny * slot_) return kPending;
    return in_force(SafetyRule::kUndeniedEvidenceIsProof) ? kProven : kDenied;
}

// A denial is kept while the accusing node is down, because it may return with the same state.
bool EvidenceBook::has_expired(const Evidence& evidence, SteadyTime now) const {
    if (evidence.status == Evidence::Status::kPending) return false;
    if (!evidence.claim.is_slashing()) return now >= evidence.shown_at + kEpochsOfMessages * epoch_;
    const bool shown =
        std::ranges::any_of(evidence.own, [](const auto& report) { return report.second == NodeReport::kShows; });
    return now >= evidence.shown_at + kEpochsStopped * epoch_ && (!shown || evidence.status == Evidence::Status::kProven);
}

EvidenceBook::Change EvidenceBook::settle(const Nodes& nodes, Duration elapsed, SteadyTime now) {
    Change change{std::exchange(changed_, false)};
    for (auto& entry : all_) {
        Evidence& evidence = entry.second;
        // A removed node may be back under another URL, and must not confirm itself.
        std::erase_if(evidence.own, [&nodes](const auto& report) {
            return report.second != NodeReport::kDenies && !nodes.own.contains(report.first);
        });
        evidence.age += elapsed;
        // The accusing node has not named its head.
        if (!evidence.checkable && evidence.age >= slot_ / 2) evidence.checkable = change.any = true;
        const Evidence::Status status = status_of(evidence, nodes, now);
        if (std::exchange(evidence.status, status) == status) continue;
        change.any = true;
        if (status == Evidence::Status::kProven) change.proven.push_back(evidence);
    }
    if (std::erase_if(all_, [&](const auto& entry) { return has_expired(entry.second, now); }) > 0) change.any = true;
    return change;
}

}  // namespace holdfast::validator
