#include "protector/recovery/stored_clusters.hpp"

#include <sstream>
#include <utility>

#include "protector/schema.hpp"

namespace holdfast::protector {

using protection::Cluster;
using protection::ClusterId;
using Memory = protection::MembershipChange::Memory;
using Stage = protection::MembershipChange::Stage;

namespace {

constexpr const char* kSuccession = "succession";  // "STAGE IN_FORCE NEXT OF": two numbers and two cluster ids

Result<Cluster> read_cluster_row(sqlite3* database, std::string_view name) {
    HOLDFAST_TRY(const std::string text, get_meta(database, name));
    auto parsed = protection::parse_cluster(text, "the stored " + std::string{name});
    if (const auto* problems = std::get_if<Problems>(&parsed)) return failure(ErrorCode::kMalformed, problems->front());
    return std::move(std::get<Cluster>(parsed));
}

}  // namespace

Result<void> write_clusters(sqlite3* database, const Memory& memory) {
    const std::string id = to_hex(memory.cluster.id());
    HOLDFAST_TRY(set_meta(database, "cluster_id", id));
    HOLDFAST_TRY(set_meta(database, "cluster", render_cluster(memory.cluster)));
    HOLDFAST_TRY(set_meta(database, "cluster_before", memory.before ? render_cluster(*memory.before) : ""));
    return set_meta(
        database, kSuccession,
        std::to_string(static_cast<int>(memory.stage)) + (memory.in_force ? " 1 " : " 0 ") + to_hex(memory.next) + " " + id);
}

Result<Memory> read_clusters(sqlite3* database, const Cluster& ours) {
    HOLDFAST_TRY(const std::string cluster_id, get_meta(database, "cluster_id"));
    Memory memory{ours};
    if (cluster_id != to_hex(ours.id())) {
        HOLDFAST_TRY(memory.cluster, read_cluster_row(database, "cluster"));
    }
    const auto text = get_meta(database, kSuccession);
    if (!text && text.error().code == ErrorCode::kNotFound) return memory;
    HOLDFAST_TRY(text);
    int stage = -1;
    std::string next;
    std::string of;
    std::istringstream words{text.value()};
    words >> stage >> memory.in_force >> next >> of;
    const auto id = parse_hex<ClusterId>(next);
    if (!words || !id || stage < 0 || stage > static_cast<int>(Stage::kLeaving)) {
        return failure(ErrorCode::kMalformed, "the stored membership state cannot be parsed");
    }
    // An older version has changed the cluster since.
    if (of != cluster_id) return Memory{std::move(memory.cluster)};
    memory.next = id.value();
    memory.stage = static_cast<Stage>(stage);
    if (memory.stage == Stage::kAlone) return memory;
    HOLDFAST_TRY(memory.before, read_cluster_row(database, "cluster_before"));
    return memory;
}

std::string describe(const Cluster& cluster) {
    std::string names;
    for (const protection::ClusterMember& member : cluster.members) names += (names.empty() ? "" : ", ") + member.name;
    return "'" + cluster.name + "' (" + std::to_string(cluster.quorum) + " of " + names +
           (cluster.mode == protection::Mode::kShared ? ", shared)" : ")");
}

}  // namespace holdfast::protector
