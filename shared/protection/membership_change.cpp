#include "shared/protection/membership_change.hpp"

#include <utility>

#include "shared/protection/quorum_overlap.hpp"
#include "shared/protection/rejoin.hpp"
#include "shared/protection/rules.hpp"

namespace holdfast::protection {

namespace {

using Stage = MembershipChange::Stage;

std::string names_of(const Cluster& cluster) {
    std::string all;
    for (const ClusterMember& member : cluster.members) all += (all.empty() ? "" : ", ") + member.name;
    return all;
}

Error not_in_force(const Cluster& cluster) {
    return failure(ErrorCode::kRefused, "the last membership change is not in force: a quorum (" +
                                            std::to_string(cluster.quorum) + ") of " + names_of(cluster) +
                                            " has not responded yet, and each step needs its own quorum; start this protector "
                                            "and the others with the cluster file that it last used");
}

}  // namespace

MembershipChange::MembershipChange(std::string self, Memory memory)
    : self_{std::move(self)}, memory_{std::move(memory)}, id_{memory_.cluster.id()} {
    if (memory_.before) before_id_ = memory_.before->id();
    advance();
}

Result<MembershipChange::Memory> MembershipChange::follow(const Memory& memory, const Cluster& file) {
    const ClusterId wanted = file.id();
    if (wanted == memory.cluster.id()) {
        Memory same = memory;
        same.cluster = file;
        same.next = {};
        return same;
    }
    if (!memory.in_force && memory.before && wanted == memory.before->id()) {
        return Memory{file, std::nullopt, Stage::kAlone, true, memory.cluster.id()};
    }
    if (!memory.in_force && in_force(Rule::kChangeWaitsForQuorum)) return not_in_force(memory.cluster);
    HOLDFAST_TRY(check_cluster_change(memory.cluster, file));
    return Memory{file, memory.cluster, Stage::kAgreeing, false, {}};
}

const Cluster* MembershipChange::find(const ClusterId& id) const {
    if (id == id_) return &memory_.cluster;
    const bool in_before = memory_.stage == Stage::kAgreeing || memory_.stage == Stage::kBoth;
    return in_before && id == before_id_ ? &*memory_.before : nullptr;
}

bool MembershipChange::votes_in(const ClusterId& id) const {
    if (id == id_ && memory_.stage != Stage::kAgreeing) return true;
    return id != id_ && find(id) != nullptr;
}

const Cluster& MembershipChange::known_in() const {
    return memory_.stage == Stage::kAgreeing || memory_.stage == Stage::kBoth ? *memory_.before : memory_.cluster;
}

MembershipChange::Agreement MembershipChange::agree(const ClusterId& of, const ClusterId& next) {
    if (next == id_) {
        const bool with_us = memory_.stage != Stage::kAgreeing || of == before_id_;
        return with_us ? Agreement::kAgreed : Agreement::kNotYet;
    }
    if (of != id_) return in_force(Rule::kOneSuccessor) ? Agreement::kOther : Agreement::kAgreed;
    if (!memory_.in_force && in_force(Rule::kChangeWaitsForQuorum)) return Agreement::kNotYet;
    memory_.next = next;
    if (in_force(Rule::kAgreeingLeavesBefore)) leave_before();
    return Agreement::kAgreed;
}

bool MembershipChange::has_left(const ClusterId& left) const { return find(left) == nullptr; }

bool MembershipChange::may_serve_rejoin(const ClusterId& id, const std::string& asker) const {
    if (!in_force(Rule::kRejoinAfterChange)) return votes_in(id);
    if (id != id_ || !votes_in(id) || !memory_.next.is_zero()) return false;
    return memory_.stage == Stage::kAlone || memory_.before->member(asker) == nullptr;
}

bool MembershipChange::on_heard(const std::string& member) {
    if (memory_.in_force || memory_.stage == Stage::kAgreeing || memory_.cluster.member(member) == nullptr) return false;
    if (member != self_) heard_.insert(member);
    memory_.in_force = heard_.size() + 1 >= memory_.cluster.quorum;
    return memory_.in_force;
}

void MembershipChange::leave_before() {
    if (memory_.stage != Stage::kBoth || (!memory_.in_force && in_force(Rule::kChangeWaitsForQuorum))) return;
    memory_.stage = Stage::kLeaving;
    received_.clear();
    advance();
}

std::vector<std::string> MembershipChange::pending_members() const {
    std::vector<std::string> names;
    if (memory_.stage != Stage::kAgreeing && memory_.stage != Stage::kLeaving) return names;
    for (const ClusterMember& member : memory_.before->members) {
        // A protector that is not in the new cluster never leaves the old one on its own.
        const bool can = memory_.stage == Stage::kAgreeing || memory_.cluster.member(member.name) != nullptr;
        if (can && member.name != self_ && !received_.contains(member.name)) names.push_back(member.name);
    }
    return names;
}

bool MembershipChange::on_told(const std::string& member, Stage stage) {
    if (stage != memory_.stage || !memory_.before || memory_.before->member(member) == nullptr) return false;
    received_.insert(member);
    return advance();
}

std::size_t MembershipChange::needed() const {
    if (!memory_.before) return 0;
    const Cluster& before = *memory_.before;
    if (memory_.stage == Stage::kLeaving) return blocking_set_size(before.members.size(), before.quorum);
    return in_force(Rule::kQuorumAgrees) ? before.quorum : blocking_set_size(before.members.size(), before.quorum);
}

std::size_t MembershipChange::received_count() const {
    const bool counts_itself = memory_.before && memory_.before->member(self_) != nullptr;
    return received_.size() + (counts_itself ? 1 : 0);
}

// Moves to the next stage if enough records have arrived.
bool MembershipChange::advance() {
    if ((memory_.stage != Stage::kAgreeing && memory_.stage != Stage::kLeaving) || received_count() < needed()) return false;
    if (memory_.stage == Stage::kAgreeing) {
        memory_.stage = Stage::kBoth;
        memory_.in_force = memory_.cluster.quorum == 1;
    } else {
        memory_.stage = Stage::kAlone;
        memory_.before.reset();
        before_id_ = {};
    }
    received_.clear();
    return true;
}

std::string MembershipChange::explain() const {
    std::string missing;
    for (const std::string& name : pending_members()) missing += (missing.empty() ? "" : ", ") + name;
    switch (memory_.stage) {
        case Stage::kAlone:
            if (memory_.next.is_zero()) return {};
            return "another protector has moved to the cluster " + to_hex(memory_.next) +
                   ": start this one with that cluster's file and --change-cluster, or stop it if it is not listed there";
        case Stage::kAgreeing:
            return "it joins the new cluster when a quorum of the previous one, " + std::to_string(needed()) + " of " +
                   std::to_string(memory_.before->members.size()) +
                   " protectors, has sent its records: " + std::to_string(received_count()) + " so far, missing: " + missing +
                   " (they may run with the old file or the new one). Until then it serves the previous cluster";
        case Stage::kBoth:
            if (memory_.in_force) {
                return "it also serves the previous cluster, until no validator client has used that for a minute; "
                       "no action is needed unless one still runs with the old file";
            }
            return "a quorum of the new cluster has not responded yet, so it also serves the previous one: start the other "
                   "protectors with the new file and --change-cluster, new ones with --rejoin";
        case Stage::kLeaving: break;
    }
    return "it finishes the membership change automatically once these protectors have left the previous cluster: " + missing;
}

}  // namespace holdfast::protection
