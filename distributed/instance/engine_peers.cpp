#include "distributed/instance/engine_peers.hpp"

#include <string>
#include <utility>
#include <vector>

#include "distributed/duties/cluster_agreement.hpp"
#include "shared/ethereum/signing_root.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::distributed {

namespace {

// A joining node announces this early that it can lead, so that its peers know before the next slot. Longer than a turn.
constexpr Duration kJoinNotice = std::chrono::milliseconds{700};
// One slot with a conflict may be due to an epoch's late first block.
constexpr std::size_t kConflictingSlotsMin = 2;

std::optional<Obstacle> obstacle_of(health::Check check) {
    switch (check) {
        case health::Check::kBeaconNodes: return Obstacle::kBeaconNodes;
        case health::Check::kProtectors: return Obstacle::kProtectors;
        case health::Check::kSigner:
        case health::Check::kRemoteSigners: return Obstacle::kSigner;
        case health::Check::kDuties: return Obstacle::kDuties;
        case health::Check::kForks: return Obstacle::kFork;
        case health::Check::kChainHead:
        case health::Check::kCheckpoints: return Obstacle::kChain;
        default: return std::nullopt;
    }
}

Readiness readiness_of(const std::vector<validator::HealthCheck>& checks) {
    Readiness readiness;
    for (const validator::HealthCheck& check : checks) {
        if (check.ok || check.extent == validator::Extent::kPartial) continue;
        if (const auto obstacle = obstacle_of(check.id)) readiness.add(*obstacle);
        if (check.impact() == health::Impact::kLosesDuties || check.id == health::Check::kProposals)
            readiness.duties_failing = true;
    }
    return readiness;
}

}  // namespace

std::unique_ptr<duties::Agreement> EnginePeers::make_agreement(validator::EngineDuties& duties, const duties::DutyParts& parts,
                                                               const duties::ProposalOptions& options) {
    ClusterAgreement::Hooks hooks;
    hooks.attestation.known_blocks = [&duties, &nodes = parts.nodes](const ethereum::AttestationData& data) {
        return KnownBlocks{duties.heads().slot(data.beacon_block_root, nodes.fit_count(), nodes.threshold()).has_value(),
                           duties.heads().nodes_with(data.target.root) >= nodes.threshold()};
    };
    hooks.attestation.on_confirmed = [&duties](const ethereum::Checkpoint& target) { duties.disputes().on_agreement(target); };
    hooks.attestation.attest_late = [&duties](const ethereum::AttestationData& data) {
        return duties.attestation().catch_up().attest_late(data);
    };
    const KnownRecords& known = node_.known_records();
    hooks.attestation.is_slashable = [&duties, &known, parts](const ethereum::AttestationData& data) {
        const Root root =
            ethereum::attestation_signing_root(data, parts.domain_at(ethereum::kDomainBeaconAttester, data.target.epoch));
        return known.is_slashable_for_all(duties.attestation().due_keys(data.slot),
                                          {data.source.epoch, data.target.epoch, root});
    };
    hooks.is_slashable_block = [&known, parts](const PublicKey& key, const ethereum::BeaconBlockHeader& header) {
        const Domain domain = parts.domain_at(ethereum::kDomainBeaconProposer, parts.epoch_of(header.slot));
        return known.is_slashable(key,
                                  {header.slot, ethereum::compute_signing_root(ethereum::ssz::hash_tree_root(header), domain)});
    };
    hooks.attestation.on_conflict = [this](bool conflict) { conflicting_slots_ = conflict ? conflicting_slots_ + 1 : 0; };
    hooks.attestation_data = [&duties](Slot slot) { return duties.attestation().vote_of(slot); };
    return std::make_unique<ClusterAgreement>(parts, node_.consensus(), options, std::move(hooks));
}

void EnginePeers::on_turn(const validator::Engine& engine) {
    const validator::EngineReports& reports = engine.reports();
    Readiness readiness = readiness_of(reports.checks());
    const validator::ExpectedRefusals expected = reports.expected_refusals();
    if (expected.lasting() || expected.wait_until) readiness.add(Obstacle::kRecords);
    if (conflicting_slots_ >= kConflictingSlotsMin || reports.heads().lags()) readiness.add(Obstacle::kChain);
    if (!engine.gate_open()) readiness.add(Obstacle::kOffDuty);
    if (reports.lacks_signers() && !readiness.has(Obstacle::kSigner)) readiness.add(Obstacle::kMissingShares);
    const WallTime now = clock_.now();
    readiness.joining = engine.gate_open() && !node_.participates() &&
                        engine.slots()->slot_at(now + kJoinNotice) == engine.slots()->slot_at(now);
    node_.set_readiness(readiness);
}

void EnginePeers::on_stop() {
    Readiness leaving;
    leaving.add(Obstacle::kOffDuty);
    node_.set_readiness(leaving);
}

// The other instance of this node would see the same nodes.
validator::HealthCheck EnginePeers::check(std::optional<WallTime> own_wait) const {
    const DistributedNode::Availability now = node_.availability();
    if (now.stopped) {
        return {health::Check::kClusterNodes, false,
                "this node's key shares are permanently stopped or all halted; start it with the directory of the new"
                " DV cluster"};
    }
    std::string text = std::to_string(now.signers()) + " of " + std::to_string(now.nodes) + " nodes can sign, " +
                       std::to_string(now.needed) + " are needed";
    for (const auto* nodes : {&now.unavailable, &now.dependent}) {
        for (const auto& [node, why] : *nodes) text.append("; node ").append(std::to_string(node)).append(": ").append(why);
    }
    validator::HealthCheck result{health::Check::kClusterNodes, now.signers() >= now.needed, text};
    // Nodes that start together wait together.
    if (!result.ok && now.signers() + now.waiting >= now.needed) result.planned_until = own_wait;
    return result;
}

}  // namespace holdfast::distributed
