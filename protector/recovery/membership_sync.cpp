#include "protector/recovery/membership_sync.hpp"

#include <algorithm>
#include <utility>

#include "protector/member_call.hpp"
#include "shared/base/log.hpp"
#include "shared/base/tick.hpp"
#include "shared/protection/messages.hpp"
#include "shared/protection/peer_copy.hpp"
#include "shared/protection/release_check.hpp"
#include "shared/protection/rules.hpp"
#include "shared/protection/wire.hpp"

namespace holdfast::protector {

using protection::MemberRecords;
using protection::MembershipChange;

namespace {

constexpr Duration kFollowPause = std::chrono::milliseconds{500};

// Whether a loss bound refuses the highest source that any key has signed. A record without a signing root may be a watermark.
bool refuses_latest_source(const MemberRecords& records) {
    Epoch source;
    protection::Bound highest = records.bound;
    for (const MemberRecords::Entry& entry : records.entries) {
        const auto& last = entry.record.attestation;
        if (last && !last->signing_root.is_zero()) source = std::max(source, last->source);
        highest = std::max(highest, entry.record.bound);
    }
    return highest.refuses_source(source);
}

}  // namespace

Task<void> MembershipSync::run() {
    for (;;) {
        // Nothing may be written until this protector is available (access.hpp).
        if (dependencies_.membership.votes()) {
            co_await dependencies_.membership.leave_before(true);
            const auto executor = co_await boost::asio::this_coro::executor;
            TaskGroup group{executor};
            for (const std::string& name : dependencies_.membership.succession().pending_members()) {
                group.spawn("records of " + name, fetch_records(*dependencies_.membership.member(name)));
            }
            co_await group.join();
        }
        const Duration pause = dependencies_.membership.succession().memory().before ? kFollowPause : 2 * kFollowPause;
        co_await sleep_until(dependencies_.clock, next_aligned_tick(dependencies_.clock.steady(), pause));
    }
}

Task<void> MembershipSync::confirm_late() {
    for (;;) {
        std::vector<std::string> peers = dependencies_.membership.late_confirmers();
        if (peers.empty()) {
            co_await sleep_until(dependencies_.clock, next_aligned_tick(dependencies_.clock.steady(), 2 * kFollowPause));
            continue;
        }
        co_await replace_restart_bound(std::move(peers));
        co_await sleep_for(dependencies_.clock, dependencies_.membership.cluster().chain.slot_duration);
    }
}

// Positions prove nothing by now, because a restored database's own writes may have passed what its peers saw. So this copies
// their records, as a rejoin does. The floor of the restart stays.
Task<void> MembershipSync::replace_restart_bound(std::vector<std::string> peers) {
    Membership& membership = dependencies_.membership;
    const protection::Bound replaced = dependencies_.store.facts().restart_bound;
    const protection::Cluster cluster = membership.cluster();
    std::vector<MemberRecords> responses;
    for (const std::string& name : peers) {
        Result<MemberRecords> records = co_await fetch_records_in(*cluster.member(name), membership.cluster_id());
        if (records && !records.value().rejoining) responses.push_back(std::move(records).value());
    }
    std::vector<const MemberRecords*> sources;
    sources.reserve(responses.size());
    for (const MemberRecords& response : responses) sources.push_back(&response);
    std::erase_if(sources, [&, all = sources](const MemberRecords* one) {
        return !protection::check_peer_copy(*one, all, membership.now(), cluster.chain.slots_per_epoch);
    });
    if (sources.size() < protection::rejoin_answers_needed(cluster.members.size(), cluster.quorum)) co_return;
    MemberRecords merged = protection::merge_members(sources);
    if (merged.restart_bound >= replaced || membership.late_confirmers().empty()) co_return;
    // A peer may have missed `holdfast protection complete`. Its bounds would lock keys out, and the restart bound does not.
    if (refuses_latest_source(merged)) co_return;
    // Halts have their own exchange, which knows of lifts.
    for (MemberRecords::Entry& entry : merged.entries) entry.record.halted = false;
    Command loss = FloorCommand{{}, false, merged.bound};
    co_await dependencies_.store.apply(std::move(loss));
    Command merge = ImportCommand{std::move(merged.entries), false};
    co_await dependencies_.store.apply(std::move(merge));
    Command confirm = ConfirmCommand{replaced, merged.restart_bound};
    co_await dependencies_.store.apply(std::move(confirm));
    log_info("The records of {} other protectors have replaced the restart bound of epoch {}", sources.size(),
             replaced.target.value);
}

Task<void> MembershipSync::fetch_records(protection::ClusterMember member) {
    const MembershipChange& succession = dependencies_.membership.succession();
    const MembershipChange::Stage stage = succession.memory().stage;
    const protection::ClusterId newest = succession.id();
    Result<MemberRecords> records = failure(ErrorCode::kUnavailable, "");
    if (stage == MembershipChange::Stage::kAgreeing)
        records = co_await fetch_records_in(member, succession.memory().before->id());
    // That protector may already have left the previous cluster.
    if (!records && succession.memory().cluster.member(member.name) != nullptr) {
        const Result<MemberRecords> first = std::move(records);
        records = co_await fetch_records_in(member, newest);
        if (!records && !first.error().message.empty()) records = first.error();
    }
    Result<void> merged = success();
    if (records) {
        if (!in_force(protection::Rule::kChangeTakesRecords)) records.value().entries.clear();
        merged = co_await dependencies_.membership.merge_records(std::move(records).value());
    } else {
        merged = records.error();
    }
    if (!merged) {
        std::string& last_error = last_errors_[member.name];
        if (last_error != merged.error().message)
            log_info("Membership change is waiting for {}: {}", member.name, merged.error().message);
        last_error = merged.error().message;
        co_return;
    }
    co_await dependencies_.membership.on_told(member.name, stage);
}

Task<Result<MemberRecords>> MembershipSync::fetch_records_in(const protection::ClusterMember& member,
                                                             protection::ClusterId cluster) {
    const MembershipChange& succession = dependencies_.membership.succession();
    const MembershipChange::Memory& memory = succession.memory();
    net::HttpRequest request = records_request(member, cluster, dependencies_.membership.member());
    const bool agreeing = memory.stage == MembershipChange::Stage::kAgreeing;
    if (agreeing) {
        request.headers.push_back({std::string{kNextHeader}, to_hex(succession.id())});
    } else if (memory.before) {
        request.headers.push_back({std::string{kLeftHeader}, to_hex(memory.before->id())});
    }
    const SteadyTime deadline = dependencies_.clock.steady() + kRecordsTime;
    const Result<bool> supported = co_await protection::confirm_release(dependencies_.http, member, deadline);
    if (!supported) co_return supported.error();
    const auto sent = co_await dependencies_.http.send(std::move(request), deadline);
    if (!sent) co_return sent.error();
    if (!sent.value().ok()) co_return not_ok(sent.value());
    HOLDFAST_CO_TRY(auto records, protection::wire::decode_all_records(sent.value().body));
    HOLDFAST_CO_TRY(check_node(member, records.node));
    co_return records;
}

}  // namespace holdfast::protector
