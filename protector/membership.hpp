// This protector as a member of its cluster, and of the one before while a change of members goes on: who it is, where the
// chain is by its clock, where it may vote, and what it has seen of the other members. I/O thread only.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protector/chain_clock.hpp"
#include "protector/recovery/continuity.hpp"
#include "protector/store.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/protection/membership_change.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/position.hpp"

namespace holdfast::protector {

class Membership {
public:
    // `store` and `clock` must outlive it.
    Membership(Identity identity, Store& store, const Clock& clock);

    [[nodiscard]] const std::string& node() const { return identity_.node_id; }
    [[nodiscard]] const protection::ClusterMember& member() const { return *identity_.cluster.member(identity_.node_id); }
    // The newest; there may be the one before, too.
    [[nodiscard]] const protection::Cluster& cluster() const { return succession_.memory().cluster; }
    [[nodiscard]] const protection::ClusterId& cluster_id() const { return succession_.id(); }
    [[nodiscard]] const protection::MembershipChange& succession() const { return succession_; }
    // Null: in none of the clusters that it has not left.
    [[nodiscard]] const protection::ClusterMember* member(std::string_view name) const;
    [[nodiscard]] protection::ChainTime now() const { return chain_.at(clock_.now()); }
    [[nodiscard]] WallTime wall() const { return clock_.now(); }

    [[nodiscard]] protection::Position position() const { return store_.position(); }

    // Of what it asks other members.
    [[nodiscard]] protection::RequestHead head() const { return head(cluster_id()); }
    [[nodiscard]] protection::RequestHead head(const protection::ClusterId& cluster) const;

    // `who` says how far it has seen this protector. A change of what follows from that is logged, and told to systemd.
    void on_seen(const std::string& who, bool is_peer, protection::Position seen_of_us);
    // Another member hears one more machine under this protector's name, there; or, if `place` is empty, it doesn't.
    void on_twin(const std::string& place);
    // Where it is; empty if nobody has named one lately.
    [[nodiscard]] std::string twin() const;
    // Another member says where it is.
    Task<void> note_peer(std::string node, protection::Position position);
    // An instance has seen the other protectors there. Kept in memory until note_peer() stores it.
    void on_relayed(const protection::Positions& positions);
    [[nodiscard]] protection::Position seen_of(const std::string& node) const;

    // Changes of members. What they change is on disk when they return.
    // A validator client has asked in that cluster.
    void on_used(const protection::ClusterId& cluster);
    // Another member votes in the newest cluster.
    Task<void> on_heard(std::string name);
    // Another one has said what it knows (membership_change.hpp).
    Task<void> on_told(std::string name, protection::MembershipChange::Stage stage);
    Task<protection::MembershipChange::Agreement> agree(protection::ClusterId of, protection::ClusterId next);
    // Unless validator clients use it: lately, or with `patient` in the last minute.
    Task<void> leave_before(bool patient);

    // In one cluster at least.
    [[nodiscard]] bool votes() const { return !has_lost_file() && standing_.state() == protection::Standing::State::kVoting; }
    [[nodiscard]] bool votes_in(const protection::ClusterId& cluster) const { return votes() && succession_.votes_in(cluster); }
    [[nodiscard]] bool stale() const { return standing_.state() == protection::Standing::State::kStale; }
    // It has lost its memory, and its floor is still ahead of its clock: what it has seen of others doesn't count yet.
    [[nodiscard]] bool rejoining() const;
    // It belongs to a new cluster, and the floor that --bootstrap has set is still ahead of its clock.
    [[nodiscard]] bool waits_as_new() const;
    // It may have been rolled back, together with too many others (continuity.hpp).
    [[nodiscard]] bool interrupted() const { return continuity_.interrupted(); }
    // Another member, without such a doubt of its own, has answered.
    void vouched_by(const std::string& name, const protection::Bound& loss, const protection::Bound& restart);
    // Whether that member can confirm this protector only after merge_records().
    [[nodiscard]] bool needs_records_of(const std::string& name) const;
    // Stores another member's records, bounds and generation, unless they fail check_peer_copy().
    Task<Result<void>> merge_records(protection::MemberRecords records);
    // The peers whose records can replace the stored restart bound, because their own bounds are lower. Empty if they are too
    // few.
    [[nodiscard]] std::vector<std::string> late_confirmers() const;
    // As interrupted(), until the epoch in which that was noticed is over.
    [[nodiscard]] bool waits_after_gap() const { return interrupted() && is_ahead(floor()); }
    void on_chain_head(Slot head, bool own = false);
    [[nodiscard]] protection::ChainTime latest() const { return continuity_.latest(clock_.now(), clock_.steady()); }
    // A client asks for this attestation, which may confirm the clock.
    void on_attestation(const protection::AttestationMark& mark);
    // The client on duty has asked for attestations with this data; `lockout` as in Applied.
    void on_verdicts(const ethereum::AttestationData& data, const protection::Bound& lockout);
    // The source of the last such request, if it is recent and shows that the chain does not justify.
    [[nodiscard]] std::optional<Epoch> lagging_source() const;
    // A bound of this protector refuses that source.
    [[nodiscard]] bool locked_out() const;
    // The operator says that this memory was not restored and that the clock is right. True if that shortens a wait.
    Task<bool> resume();
    // The operator states that all records are complete. Returns the number of bounds that end, with the protector's own.
    Task<std::uint64_t> declare_complete();
    // `path`: a file of the database that was deleted or replaced; empty: none. Nothing is approved while there is one.
    void set_lost_file(const std::string& path) { lost_file_ = path; }
    [[nodiscard]] bool has_lost_file() const { return !lost_file_.empty(); }
    // Looks at the clocks. Before each verdict.
    void look();
    // From the start on, once a second: the same, and what follows from it is written down. The store does what can wait when
    // the slot is quiet, or when it could not for two slots.
    Task<void> maintain();
    // Before the store stops: until now this memory was the latest.
    void note_alive() { store_.maintain(continuity_.alive(clock_.now())); }
    // Nothing at or below is voted, for either reason.
    [[nodiscard]] protection::Floor floor() const;
    // Up to where the records of all keys may be incomplete (protection/bound.hpp): the higher of the next two.
    [[nodiscard]] protection::Bound bound() const;
    [[nodiscard]] protection::Bound loss_bound() const;
    [[nodiscard]] protection::Bound restart_bound() const;
    // A bound, of its own or of any key, that only a clock far ahead of the present one can have set. Otherwise none.
    [[nodiscard]] protection::Bound future_bound() const;
    // The bound for a key that enters the installation now, or did `age` ago.
    [[nodiscard]] protection::Bound bound_now(Duration age = {}) const {
        return continuity_.bound_at(clock_.now(), clock_.steady(), age);
    }
    // "starting", "voting", "rejoining", "stale" or "stalled"; in the newest cluster, unless told.
    [[nodiscard]] std::string state() const { return state(cluster_id()); }
    [[nodiscard]] std::string state(const protection::ClusterId& cluster) const;
    // Why it is not "voting", or that a change of members is not over, as a sentence; else empty.
    [[nodiscard]] std::string detail() const { return detail(cluster_id()); }
    [[nodiscard]] std::string detail(const protection::ClusterId& cluster) const;
    // Tells systemd the state.
    void announce() const;

private:
    struct PeerBound {
        protection::Bound highest;
        SteadyTime heard;
    };
    struct LastRequest {
        Epoch source;
        Epoch target;
        protection::Bound lockout;
    };

    Identity identity_;
    Store& store_;
    const Clock& clock_;
    ChainClock chain_;
    protection::MembershipChange succession_;
    protection::Standing standing_;
    Continuity continuity_;
    std::string lost_file_;
    std::string twin_;
    SteadyTime twin_heard_;
    SteadyTime started_;
    protection::SeenPositions relayed_;
    std::optional<SteadyTime> before_used_;  // by a validator client
    bool cluster_used_{false};
    std::optional<Epoch> confirmed_epoch_;
    bool heads_reported_{false};
    std::map<std::string, PeerBound> peer_bounds_;
    LastRequest last_request_;
    std::optional<SteadyTime> maintained_;  // the store

    [[nodiscard]] protection::Bound pending_bound() const { return continuity_.pending(clock_.now(), clock_.steady()); }
    [[nodiscard]] bool can_be_confirmed_by(const std::string& name) const;
    // A write has been pending for longer than a slot.
    [[nodiscard]] bool stalled() const;
    [[nodiscard]] bool is_ahead(const protection::Floor& floor) const;
    // If the stored floor is further ahead than a right clock can have set it: the highest that one can.
    [[nodiscard]] std::optional<protection::Floor> corrected_floor() const;
    [[nodiscard]] std::string explain_lockout() const;
    Task<void> store_inherited();
    Task<void> keep(const char* what);
};

}  // namespace holdfast::protector
