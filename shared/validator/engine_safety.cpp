#include "shared/validator/engine_safety.hpp"

#include <utility>

namespace holdfast::validator {

EngineSafety::EngineSafety(const duties::DutyParts& parts, protection::QuorumClient& quorum, const ValidatorSet& validators,
                           std::function<void()> on_change, const EngineSafetyOptions& options, InclusionHooks inclusion)
    : nodes_{parts.nodes},
      validators_{validators},
      on_change_{std::move(on_change)},
      inclusion_{parts.clock, parts.nodes, parts.slots, std::move(inclusion)},
      halts_{parts.clock,
             quorum,
             parts.nodes.spec(),
             parts.slots,
             [&validators]() -> const std::vector<PublicKey>& { return validators.keys(); },
             [this](const HaltWatch::Change& change) { on_halts(change); },
             options.halts},
      evidence_{parts.clock, parts.nodes, {options.halts.data_dir, options.has_peer}},
      doppelganger_{parts.clock, parts.nodes,
                    quorum,      parts.slots,
                    inclusion_,  halts_,
                    evidence_,   [&validators]() -> const ValidatorSet::Indices& { return validators.active_on_chain(); },
                    on_change_,  options.doppelganger},
      slashing_{parts.clock,
                parts.nodes,
                quorum,
                parts.slots,
                halts_,
                evidence_,
                [this](const PublicKey& key) { return doppelganger_.established(key); },
                on_change_,
                options.slashing},
      baselines_{parts, options.halts.data_dir},
      looks_back_{options.doppelganger.enabled} {
    doppelganger_.add(validators.keys());
    doppelganger_.on_left(keys_that_left());
}

std::vector<PublicKey> EngineSafety::keys_that_left() const {
    std::vector<PublicKey> keys;
    for (const auto& [key, absence] : validators_.absent()) {
        if (validators_.has_left(key)) keys.push_back(key);
    }
    return keys;
}

Task<void> EngineSafety::begin(SteadyTime deadline) {
    co_await halts_.begin(deadline);
    if (const std::vector<PublicKey> left = keys_that_left(); !left.empty()) halts_.on_keys(left);
    evidence_.settle();
    co_await doppelganger_.begin(deadline);
}

void EngineSafety::on_keys(const ValidatorSet::KeyChange& change) {
    doppelganger_.forget(change.removed);
    slashing_.forget(change.removed);
    if (!change.added.empty()) doppelganger_.add(change.added);
    doppelganger_.on_left(change.left);
    doppelganger_.forget(change.returned);
    if (!change.returned.empty()) doppelganger_.add(change.returned);
    std::vector<PublicKey> gone = change.removed;
    gone.insert(gone.end(), change.left.begin(), change.left.end());
    halts_.on_keys(gone);
}

void EngineSafety::on_halts(const HaltWatch::Change& change) {
    doppelganger_.on_halts(change);
    slashing_.on_halts(change);
    if (on_change_) on_change_();
}

void EngineSafety::follow(TaskGroup& background, const duties::DutyBook& duties, const duties::DutyOutlook& proposers,
                          const duties::SyncMembers& sync_members) {
    background.spawn("halts", halts_.run());
    background.spawn("evidence", evidence_.run(background));
    background.spawn("doppelganger detection", doppelganger_.run());
    background.spawn("doppelgangers in new blocks", doppelganger_.monitor(duties));
    background.spawn("slashing detection", slashing_.run());
    background.spawn("inclusion check", inclusion_.run());
    if (!looks_back_) return;
    BaselineStore::Sources sources{validators_, proposers, sync_members,
                                   [this](const PublicKey& key) { return doppelganger_.is_ours_alone(key); }};
    background.spawn("balance baselines", baselines_.run(std::move(sources)));
    background.spawn("look-back", doppelganger_.look_back(baselines_));
}

void EngineSafety::on_event(const beacon::NodeEventAt& at) {
    if (const auto* slashing = std::get_if<beacon::SlashingEvent>(&at.event)) slashing_.on_event(at.node, *slashing);
    const auto* head = std::get_if<beacon::HeadEvent>(&at.event);
    if (head != nullptr && nodes_.fit(at.node)) inclusion_.on_head(at.node, *head);
}

}  // namespace holdfast::validator
