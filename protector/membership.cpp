#include "protector/membership.hpp"

#include <algorithm>
#include <utility>

#include "protector/recovery/stored_clusters.hpp"
#include "shared/base/log.hpp"
#include "shared/base/systemd.hpp"
#include "shared/protection/peer_copy.hpp"
#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protector {

using protection::Bound;
using protection::Floor;
using protection::Standing;

Membership::Membership(Identity identity, Store& store, const Clock& clock)
    : identity_{std::move(identity)},
      store_{store},
      clock_{clock},
      chain_{identity_.cluster.chain},
      succession_{identity_.node_id, store.clusters()},
      standing_{succession_.known_in().members.size(), succession_.known_in().quorum},
      continuity_{succession_.known_in(), store_.alive(), clock_.steady()},
      started_{clock.steady()} {
    look();
}

void Membership::look() { continuity_.update(clock_.now(), clock_.steady()); }

const protection::ClusterMember* Membership::member(std::string_view name) const {
    const protection::ClusterMember* found = cluster().member(name);
    const auto& before = succession_.memory().before;
    const bool in_before = before && succession_.find(before->id()) != nullptr;
    return found == nullptr && in_before ? before->member(name) : found;
}

protection::RequestHead Membership::head(const protection::ClusterId& cluster) const {
    protection::RequestHead head;
    head.cluster = cluster;
    head.instance = identity_.node_id;
    head.genesis_validators_root = identity_.cluster.chain.genesis_validators_root;
    return head;
}

void Membership::on_seen(const std::string& who, bool is_peer, protection::Position seen_of_us) {
    const Standing::State before = standing_.state();
    // One that has joined since has seen nothing of what this one may have forgotten.
    const bool counts = is_peer && succession_.known_in().member(who) != nullptr;
    standing_.on_seen(who, counts, seen_of_us, store_.position());
    if (standing_.state() == before) return;
    if (stale()) {
        log_error("This protector has stopped approving: {}", standing_.explain());
    } else {
        log_info("voting: {} other protectors have confirmed that this database is up to date", standing_.peers_heard());
    }
    announce();
}

void Membership::on_twin(const std::string& place) {
    if (place.empty()) return;
    if (twin().empty()) {
        log_error("Another machine, {}, also runs as protector {}: permanently stop the one that was replaced", place, node());
    }
    twin_ = place;
    twin_heard_ = clock_.steady();
}

std::string Membership::twin() const {
    constexpr Duration kLately = std::chrono::seconds{10};
    return twin_.empty() || clock_.steady() - twin_heard_ > kLately ? std::string{} : twin_;
}

// A commit raises our own position, which the others note in turn: so idle protectors write every second, for ever. None of it
// can wait for the next decision. A position doesn't say whether its commit was one, and a note that is not on the disk yet may
// be the one by which an old copy of that member would have been found out.
Task<void> Membership::note_peer(std::string node, protection::Position position) {
    const protection::Position known = store_.facts().seen.of(node);
    if (position <= known || protection::incarnation_leaps(known.incarnation, position.incarnation)) co_return;
    Command command = SeenCommand{std::move(node), position};
    co_await store_.apply(std::move(command));
}

void Membership::on_relayed(const protection::Positions& positions) {
    const protection::SeenPositions stored = store_.facts().seen;
    for (const auto& [name, position] : positions) {
        // An instance must not be able to use up the incarnations, which would prevent a rejoin.
        const bool plausible = position.incarnation <= stored.of(name).incarnation + 1;
        if (plausible && name != node() && member(name) != nullptr) relayed_.note(name, position);
    }
}

protection::Position Membership::seen_of(const std::string& node) const {
    return std::max(store_.facts().seen.of(node), relayed_.of(node));
}

// After its epoch the bound is stored, and only late_confirmers() replace it.
bool Membership::can_be_confirmed_by(const std::string& name) const {
    const bool late = pending_bound().is_set() && pending_bound().target < now().epoch;
    return interrupted() && !late && succession_.known_in().member(name) != nullptr;
}

// Positions prove no complete records: a restored database may have lost a write that no peer saw. During a membership change,
// peers serve their records only for that change.
bool Membership::needs_records_of(const std::string& name) const {
    return can_be_confirmed_by(name) && !continuity_.is_vouched_by(name) && succession_.explain().empty();
}

Task<Result<void>> Membership::merge_records(protection::MemberRecords records) {
    protection::MemberRecords own;
    own.entries = co_await store_.all_records();
    own.bound = loss_bound();
    own.restart_bound = restart_bound();
    const Result<void> plausible = protection::check_peer_copy(records, {&own}, now(), chain_.slots_per_epoch());
    HOLDFAST_CO_TRY(plausible);
    // A halt or a key's bound may end before the merge is applied.
    for (protection::MemberRecords::Entry& entry : own.entries) {
        entry.record.halted = false;
        entry.record.bound = {};
    }
    Command bounds = FloorCommand{{}, false, records.bound, records.restart_bound};
    if (in_force(protection::Rule::kPeerBoundInherited)) co_await store_.apply(std::move(bounds));
    protection::MemberRecords merged = protection::merge_members({&own, &records});
    Command merge = ImportCommand{std::move(merged.entries), false, records.tenure};
    co_await store_.apply(std::move(merge));
    co_return success();
}

void Membership::vouched_by(const std::string& name, const Bound& loss, const Bound& restart) {
    const protection::MemberRecords own{.bound = loss_bound(), .restart_bound = restart_bound()};
    const protection::MemberRecords claimed{.node = name, .bound = loss, .restart_bound = restart};
    if (!protection::check_peer_copy(claimed, {&own}, now(), chain_.slots_per_epoch())) return;
    if (can_be_confirmed_by(name)) continuity_.vouched_by(name, loss, restart);
    peer_bounds_[name] = {std::max(loss, restart), clock_.steady()};
    look();
}

std::vector<std::string> Membership::late_confirmers() const {
    constexpr Duration kRecently = std::chrono::seconds{3};
    if (!votes() || interrupted() || !succession_.explain().empty()) return {};
    const Bound stored = store_.facts().restart_bound;
    std::vector<std::string> names;
    for (const auto& [name, peer] : peer_bounds_) {
        if (cluster().member(name) != nullptr && peer.highest < stored && clock_.steady() - peer.heard <= kRecently)
            names.push_back(name);
    }
    if (names.size() < protection::blocking_set_size(cluster().members.size(), cluster().quorum)) names.clear();
    return names;
}

// An instance and its beacon node may share this machine's wrong clock. Other proposers' blocks and justification cannot.
void Membership::on_chain_head(Slot head, bool own) {
    continuity_.on_chain_head(head, clock_.now(), clock_.steady());
    heads_reported_ = true;
    const Epoch epoch{head.value / chain_.slots_per_epoch()};
    if (!own && epoch == now().epoch) confirmed_epoch_ = epoch;
}

// Signers report no heads, so their targets are all the evidence there is.
void Membership::on_attestation(const protection::AttestationMark& mark) {
    if (mark.target == now().epoch && (!heads_reported_ || mark.source + 1 == mark.target)) confirmed_epoch_ = mark.target;
}

void Membership::on_verdicts(const ethereum::AttestationData& data, const Bound& lockout) {
    if (data.target.epoch >= now().epoch && data.target.epoch <= latest().epoch)
        last_request_ = {data.source.epoch, data.target.epoch, lockout};
}

std::optional<Epoch> Membership::lagging_source() const {
    const bool recent = last_request_.target + 1 >= now().epoch && last_request_.target <= latest().epoch;
    // No chain justifies an epoch before its epoch 3 begins.
    if (!recent || last_request_.target < Epoch{3} || last_request_.source + 1 >= last_request_.target) return std::nullopt;
    return last_request_.source;
}

bool Membership::locked_out() const {
    const Bound& lockout = last_request_.lockout;
    return lockout.is_set() && lagging_source() &&
           (lockout.target == loss_bound().target || lockout.target == restart_bound().target);
}

std::string Membership::explain_lockout() const {
    const bool lost = loss_bound().refuses_source(last_request_.source);
    return std::string{lost ? "a database was new" : "too few protectors confirmed a start"} + " in epoch " +
           to_string(last_request_.lockout.target) + ", so it refuses attestations with the current source epoch " +
           to_string(last_request_.source) + " until the chain justifies again" +
           (lost ? " (a bound from an earlier release counts as a new database)"
                 : " or an instance follows a live chain: check the beacon nodes") +
           "; if you are certain that no record is missing, holdfast protection complete --all ends this";
}

Task<void> Membership::store_inherited() {
    const Bound loss = continuity_.inherited();
    const Bound restart = continuity_.inherited_restart();
    if (!loss.is_set() && !restart.is_set()) co_return;
    const Ledger::Facts stored = store_.facts();
    if (loss > stored.bound || restart > stored.restart_bound) {
        Command command = FloorCommand{{}, false, loss, restart};
        co_await store_.apply(std::move(command));
    }
    if (loss == continuity_.inherited() && restart == continuity_.inherited_restart()) continuity_.forget_inherited();
}

Task<void> Membership::maintain() {
    look();
    // A floor from a clock that is ahead would stop all signing once the clock is corrected.
    if (votes() && interrupted() && !is_ahead(floor()) && confirmed_epoch_ == now().epoch) {
        Command command = FloorCommand{floor(), false, loss_bound(), restart_bound()};
        co_await store_.apply(std::move(command));
        continuity_.settle();
        look();
    }
    if (votes()) co_await store_inherited();
    const SteadyTime steady = clock_.steady();
    const bool overdue = !maintained_ || steady - *maintained_ >= 2 * chain_.slot_duration();
    if (!overdue && !chain_.quiet(clock_.now())) co_return;
    maintained_ = steady;
    note_alive();
}

std::optional<Floor> Membership::corrected_floor() const {
    const Floor highest = protection::floor_above(now().slot, chain_.slots_per_epoch());
    // A rejoin may add an epoch.
    if (store_.facts().floor.target <= highest.target + 1) return std::nullopt;
    return highest;
}

Task<bool> Membership::resume() {
    look();
    const bool waited = waits_after_gap();
    if (interrupted()) continuity_.settle();
    look();
    const std::optional<Floor> lower = corrected_floor();
    // No correct clock has set a bound beyond the present one.
    const bool lowers_own = bound() > bound_now();
    Command command = FloorCommand{lower.value_or(store_.facts().floor), true, std::min(loss_bound(), bound_now()),
                                   std::min(restart_bound(), bound_now())};
    continuity_.forget_inherited();
    co_await store_.apply(std::move(command));
    Command limit = CompleteCommand{{}, true, bound_now()};
    const Applied limited = co_await store_.apply(std::move(limit));
    note_alive();
    co_return waited || lower.has_value() || lowers_own || limited.changed > 0;
}

Task<std::uint64_t> Membership::declare_complete() {
    look();
    const bool had_own = bound().is_set();
    if (interrupted()) continuity_.settle();
    continuity_.forget_inherited();
    look();
    // The floor of a rejoin covers requests that were in flight, which no operator can know of.
    Command own = FloorCommand{position().incarnation > 1 ? store_.facts().floor : Floor{}, true, {}};
    co_await store_.apply(std::move(own));
    Command keys = CompleteCommand{{}, true, {}};
    const Applied applied = co_await store_.apply(std::move(keys));
    note_alive();
    co_return applied.changed + (had_own ? 1U : 0U);
}

Floor Membership::floor() const {
    const Bound shown = std::max(pending_bound(), future_bound());
    return higher(store_.facts().floor, {shown.target, shown.slot});
}

Bound Membership::future_bound() const {
    const Bound highest = std::max(bound(), store_.counts().highest_bound);
    return highest.slot > latest().slot + protection::kMarginSlots ? highest : Bound{};
}

Bound Membership::bound() const { return std::max(loss_bound(), restart_bound()); }

Bound Membership::loss_bound() const { return std::max(store_.facts().bound, continuity_.inherited()); }

Bound Membership::restart_bound() const {
    return std::max({store_.facts().restart_bound, continuity_.inherited_restart(), pending_bound()});
}

bool Membership::is_ahead(const Floor& floor) const {
    const protection::ChainTime at = now();
    return floor != Floor{} && (floor.target >= at.epoch || floor.slot >= at.slot);
}

bool Membership::stalled() const {
    // On a test chain with very short slots, an ordinary flush of a busy disk can outlast one.
    constexpr Duration kStallMin = std::chrono::seconds{3};
    return store_.busy_for() > std::max(chain_.slot_duration(), kStallMin);
}

bool Membership::rejoining() const { return position().incarnation > 1 && is_ahead(store_.facts().floor); }

bool Membership::waits_as_new() const {
    return position().incarnation == 1 && is_ahead(store_.facts().floor) && !corrected_floor() && !interrupted();
}

std::string Membership::state(const protection::ClusterId& cluster) const {
    if (has_lost_file()) return "stalled";
    switch (standing_.state()) {
        case Standing::State::kStarting: return std::string{protection::kStateStarting};
        case Standing::State::kStale: return std::string{protection::kStateStale};
        case Standing::State::kVoting: break;
    }
    if (!succession_.votes_in(cluster)) return std::string{protection::kStateStarting};
    if (stalled()) return "stalled";
    return std::string{is_ahead(floor()) || locked_out() ? "rejoining" : protection::kStateVoting};
}

std::string Membership::detail(const protection::ClusterId& cluster) const {
    if (has_lost_file()) {
        return lost_file_ +
               " was deleted or replaced, so nothing is approved. The records are lost when this protector stops: "
               "run holdfast protection export --while-signing first";
    }
    if (const std::string other = twin(); stale() && !other.empty()) {
        return "another machine, " + other + ", also runs as protector " + node() +
               " and has newer records: if this one was replaced, stop it permanently; do not rejoin it";
    }
    if (!votes()) return standing_.explain();
    if (!succession_.votes_in(cluster)) return succession_.explain();
    if (stalled()) {
        return "a database write has been pending for " + std::to_string(store_.busy_for() / std::chrono::seconds{1}) +
               " s, and nothing is approved until it completes: check the disk";
    }
    const Floor floor = this->floor();
    if (!is_ahead(floor)) return locked_out() ? explain_lockout() : "";
    const std::string above =
        "it approves only above target epoch " + to_string(floor.target) + " and block slot " + to_string(floor.slot);
    if (corrected_floor() || future_bound().is_set()) {
        return "its clock is behind, or was ahead earlier: " + above +
               "; if the clock is now correct, run holdfast protection resume --not-restored";
    }
    if (waits_as_new()) return "its database is new: " + above;
    if (rejoining()) return "it has rejoined: " + above;
    return "too few other protectors kept running to confirm its database after a start or an outage, so they may have been "
           "rolled back to one snapshot; " +
           above + "; if they were not, holdfast protection resume --not-restored ends the wait";
}

void Membership::announce() const {
    const std::string why = detail();
    notify_status(why.empty() ? state() : protection::state_message(state(), why));
}

// Persists each step of a membership change (protection/membership_change.hpp) before any other protector relies on it.

using protection::MembershipChange;

namespace {

// Instances send a heartbeat twice a second.
constexpr Duration kUnusedAfter = std::chrono::seconds{5};
constexpr Duration kUnusedForLong = std::chrono::minutes{1};

}  // namespace

void Membership::on_used(const protection::ClusterId& cluster) {
    if (cluster == succession_.id()) {
        cluster_used_ = true;
    } else {
        before_used_ = clock_.steady();
    }
}

Task<void> Membership::keep(const char* what) {
    const MembershipChange::Memory& memory = succession_.memory();
    log_info("{} {}", what, describe(memory.cluster));
    co_await store_.keep(memory);
    announce();
}

Task<void> Membership::on_heard(std::string name) {
    if (succession_.on_heard(name)) co_await keep("A quorum has responded, so the new cluster is in force:");
}

Task<void> Membership::on_told(std::string name, MembershipChange::Stage stage) {
    if (!succession_.on_told(name, stage)) co_return;
    co_await keep(stage == MembershipChange::Stage::kAgreeing
                      ? "A quorum of the previous cluster has agreed; now also serving"
                      : "The membership change is complete; this protector belongs only to");
}

Task<MembershipChange::Agreement> Membership::agree(protection::ClusterId of, protection::ClusterId next) {
    const bool in_use = before_used_ && clock_.steady() - *before_used_ < kUnusedAfter;
    if (in_use && succession_.memory().stage == MembershipChange::Stage::kBoth && of == succession_.id() && next != of) {
        co_return MembershipChange::Agreement::kNotYet;
    }
    const protection::ClusterId agreed_before = succession_.memory().next;
    const MembershipChange::Agreement agreement = succession_.agree(of, next);
    if (succession_.memory().next != agreed_before) {
        log_info("A membership change has begun; the next cluster is {}", to_hex(next));
        co_await keep("Until it is restarted with the new cluster file, this protector serves");
    }
    co_return agreement;
}

Task<void> Membership::leave_before(bool patient) {
    if (succession_.memory().stage != MembershipChange::Stage::kBoth) co_return;
    const SteadyTime now = clock_.steady();
    if (before_used_ && now - *before_used_ < kUnusedAfter) co_return;
    const SteadyTime unused_since = std::max(started_, before_used_.value_or(started_));
    if (patient && (!cluster_used_ || now - unused_since < kUnusedForLong)) co_return;
    succession_.leave_before();
    if (succession_.memory().stage == MembershipChange::Stage::kBoth) co_return;
    co_await keep("No validator client uses the previous cluster any more; now serving only");
}

}  // namespace holdfast::protector
