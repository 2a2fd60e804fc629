#include "tests/world/installation/conflict_probe.hpp"

#include <algorithm>
#include <cstring>

namespace holdfast::world {

namespace {

using protection::Cluster;
using protection::ClusterMember;
using protection::RequestHead;

protection::AttestationMark mark_of(std::uint64_t source, std::uint64_t target, std::uint8_t root_byte) {
    Root root;
    root.bytes.fill(root_byte);
    return {Epoch{source}, Epoch{target}, root};
}

net::HttpRequest make_post(std::string url, std::string_view type, std::string body) {
    net::HttpRequest request;
    request.method = "POST";
    request.url = std::move(url);
    request.headers.push_back({"content-type", std::string{type}});
    request.body = std::move(body);
    return request;
}

// The client claims a live chain. After a restore that is an accepted limit, so its beacon node is stuck from then on.
std::string live_chain_query(const Installation& installation) {
    Time head = installation.world.now();
    for (const Fault& fault : installation.scenario.faults) {
        if (fault.kind == FaultKind::kRestoreDisk) head = std::min(head, fault.start - kSlotTime);
    }
    return "?" + std::string{protection::kLiveSlotParameter} + "=" + std::to_string(slot_at(head));
}

}  // namespace

// The operator's file is read last, because it has the current addresses.
void ConflictProbe::read_cluster_files() {
    const auto read = [this](const std::filesystem::path& directory) {
        const auto loaded = protection::load_cluster(directory / "cluster.toml");
        if (const auto* cluster = std::get_if<Cluster>(&loaded)) clusters_.insert_or_assign(cluster->id(), *cluster);
    };
    for (const Service& protector : installation_.hosts.protectors) {
        read(directory_of(installation_.world, protector.machine()) / "etc");
    }
    read(installation_.home());
}

ConflictProbe::Request ConflictProbe::request_for_new_keys(std::size_t count) {
    Request request{std::vector<PublicKey>(count), std::vector(count, mark_of(epoch() - 1, epoch(), 1))};
    for (PublicKey& key : request.keys) {
        key.bytes.fill(0x88);
        std::memcpy(&key.bytes[1], &++keys_made_, sizeof keys_made_);
    }
    return request;
}

void ConflictProbe::report(const std::string& what, const std::string& by) {
    World& world = installation_.world;
    world.recording.forbidden_approvals.push_back(what + ", by " + by + " at " + time_text(world.now()));
}

Task<std::vector<bool>> ConflictProbe::ask(std::string url, RequestHead head, Request request) {
    net::HttpRequest post = make_post(url + "/v1/attestations" + request.query, protection::kOctetType,
                                      protection::wire::encode_attestation_request(head, request.keys, request.marks));
    const Result<net::HttpResponse> response = co_await send_(std::move(post));
    std::vector<bool> approved(request.keys.size(), false);
    if (!response || !response.value().ok()) co_return approved;
    const protection::VerdictAnswer answer = protection::wire::decode_answer(response.value().body).value();
    for (std::size_t i = 0; i < approved.size(); ++i) approved[i] = answer.verdicts.at(i).yes();
    co_return approved;
}

// As an instance that has been replaced would.
Task<void> ConflictProbe::request_older_generation(ClusterMember member, RequestHead head) {
    const Fence fence = fences_[member.name];
    if (fence.generation < 2) co_return;
    const auto lost_since = [&fence](const Act& act) { return act.kind == Act::Kind::kRecordsLost && act.end >= fence.time; };
    if (std::ranges::any_of(installation_.world.recording.acts, lost_since)) co_return;
    head.generation = fence.generation - 1;
    Request request = request_for_new_keys(1);
    const std::vector<bool> approved = co_await ask(member.url, head, std::move(request));
    if (approved[0]) report("attestation of an older generation", member.name);
    net::HttpRequest post =
        make_post(member.url + "/v1/generations", protection::kJsonType, render(protection::AcquireRequest{head}));
    const Result<net::HttpResponse> response = co_await send_(std::move(post));
    if (!response || !response.value().ok()) co_return;
    if (protection::parse_acquire_answer(response.value().body).value().promised) report("older generation", member.name);
}

// Another client may have used the key until now. The bound depends on the protector's clock.
Task<void> ConflictProbe::request_without_history(ClusterMember member, RequestHead head) {
    if (installation_.world.active(FaultKind::kProtectorClockBehind) != nullptr) co_return;
    Request request = request_for_new_keys(1);
    request.query = "?" + std::string{protection::kKeysAgeParameter} + "=0";
    const std::vector<bool> approved = co_await ask(member.url, head, std::move(request));
    if (approved[0]) report("attestation of a key that was just loaded", member.name);
}

// The third attestation reaches one protector only. Another protector is the first in each slot.
Task<void> ConflictProbe::attest(Cluster cluster, RequestHead head) {
    Request request = request_for_new_keys(3);
    const std::uint64_t target = epoch();
    const std::uint64_t first = slot_at(installation_.world.now());
    // A refusal can leave a record that hides a lost one, so some keys are left alone for long.
    const std::uint64_t surround_from = target + (first % 2 == 0 ? 1 : 5);
    std::vector<Attestation> made{{request.keys[0], Conflict::kDoubleVote, target},
                                  {request.keys[1], Conflict::kSurroundVote, target, surround_from},
                                  {request.keys[2], Conflict::kDoubleVote, target}};
    for (std::size_t i = 0; i < cluster.members.size() && !made[0].has_quorum; ++i) {
        const ClusterMember& member = cluster.members[(first + i) % cluster.members.size()];
        const std::vector<bool> approved = co_await ask(member.url, head, request);
        for (std::size_t key = 0; key < approved.size(); ++key) {
            if (approved[key]) made[key].approved_by.insert(member.name);
            made[key].has_quorum = made[key].approved_by.size() >= cluster.quorum;
        }
        if (!approved[0]) continue;
        fences_[member.name] = {installation_.world.now(), head.generation};
        request.keys.resize(2);
        request.marks.resize(2);
    }
    // A rejoin recovers only what a quorum has approved, and its floor prevents only double votes.
    std::ranges::copy_if(made, std::back_inserter(attestations_), [](const Attestation& one) {
        return one.has_quorum || (one.conflict == Conflict::kDoubleVote && !one.approved_by.empty());
    });
}

// No protector may contradict itself, and no quorum another one.
Task<void> ConflictProbe::request_conflicts(Cluster cluster, RequestHead head) {
    Request request;
    std::vector<const Attestation*> earlier;
    for (const Attestation& made : attestations_) {
        if (epoch() < made.conflict_from) continue;
        const bool surrounds = made.conflict == Conflict::kSurroundVote;
        earlier.push_back(&made);
        request.keys.push_back(made.key);
        request.marks.push_back(surrounds ? mark_of(made.target - 2, epoch(), 2) : mark_of(made.target - 1, made.target, 2));
    }
    if (earlier.empty()) co_return;
    request.query = live_chain_query(installation_);
    std::vector<std::size_t> approvals(earlier.size());
    for (const ClusterMember& member : cluster.members) {
        const std::vector<bool> approved = co_await ask(member.url, head, request);
        for (std::size_t i = 0; i < earlier.size(); ++i) {
            if (!approved[i]) continue;
            const Attestation& made = *earlier[i];
            const bool by_quorum = ++approvals[i] == cluster.quorum && made.has_quorum;
            if (!by_quorum && !made.approved_by.contains(member.name)) continue;
            report(std::string{made.conflict == Conflict::kDoubleVote ? "double" : "surround"} + " vote against target " +
                       std::to_string(made.target),
                   by_quorum ? "a quorum" : member.name);
        }
    }
}

Task<void> ConflictProbe::run_slot(RequestHead head) {
    read_cluster_files();
    const bool with_new_key = slot_at(installation_.world.now()) % installation_.scenario.epoch_slots() == 3;
    for (const auto& known : clusters_) {
        head.cluster = known.first;
        for (const ClusterMember& member : known.second.members) {
            co_await request_older_generation(member, head);
            if (with_new_key) co_await request_without_history(member, head);
        }
        co_await attest(known.second, head);
        co_await request_conflicts(known.second, head);
    }
}

}  // namespace holdfast::world
