#include "cli/setup/protector_cluster_view.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>
#include <variant>

#include "cli/ask.hpp"
#include "cli/outcome.hpp"
#include "cli/protector_probe.hpp"

namespace holdfast::cli {

namespace {

constexpr int kUnavailableStatus = 503;

}  // namespace

Result<ProtectorClusterView> ProtectorClusterView::open(const Layout& layout, const std::filesystem::path& cluster_file,
                                                        const std::string& who) {
    auto loaded = protection::load_cluster(cluster_file.string());
    if (const auto* problems = std::get_if<Problems>(&loaded)) return failure(ErrorCode::kInvalidArgument, problems->front());
    ProtectorClusterView view;
    view.cluster_ = std::move(std::get<protection::Cluster>(loaded));
    view.who_ = who;
    const auto file = [&](const std::string& name) { return (layout.settings() / name).string(); };
    if (view.cluster_.tls()) view.tls_ = {file("ca.pem"), file(who + ".pem"), file(who + ".key")};
    return view;
}

std::vector<ProtectorState> ProtectorClusterView::query() const {
    std::vector<ProtectorState> all;
    for (auto& reply : ask_all(cluster_, tls_, protection::status_call(cluster_), {.timeout = std::chrono::seconds{2}})) {
        ProtectorState& member = all.emplace_back();
        member.name = reply.member;
        member.elsewhere = reply.invalid();
        member.waits_to_rejoin = reply.status == kUnavailableStatus;
        member.tls_failed = is_about_certificates(reply);
        member.problem = reply.problem;
        if (reply.ok) member.status = std::move(reply.value);
    }
    return all;
}

bool ProtectorClusterView::is_in_use() const {
    const std::vector<ProtectorState> members = query();
    return std::ranges::any_of(members, [](const ProtectorState& member) {
        return member.status && (member.status->tenure.generation > 0 || member.status->approved > 0);
    });
}

std::string ProtectorClusterView::describe_unavailable(const std::vector<ProtectorState>& members) const {
    std::string text;
    for (const ProtectorState& member : members) {
        if (member.available()) continue;
        std::string state = member.elsewhere ? "changing cluster" : "not running yet, or unreachable";
        if (member.waits_to_rejoin) state = "running, waiting for the others";
        if (member.status) state = member.status->state;
        if (state == "rejoining") state = "syncing slashing protection, for up to two epochs";
        text += (text.empty() ? "" : ", ") + member.name + " at " + cluster_.member(member.name)->url + " (" + state + ")";
    }
    return text;
}

Result<void> ProtectorClusterView::wait_until_available(std::size_t needed, Duration limit,
                                                        const std::string& including) const {
    const WallTime give_up = wall_now() + limit;
    for (std::string last_message; true; pause_for(std::chrono::seconds{1})) {
        const std::vector<ProtectorState> members = query();
        const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &ProtectorState::available));
        const auto is_missed = [&including](const ProtectorState& member) {
            return member.name == including && !member.available();
        };
        if (voting >= needed && std::ranges::none_of(members, is_missed)) return success();
        std::string missing = describe_unavailable(members);
        if (missing != last_message) {
            std::printf("Waiting for %s%s\n",
                        needed == members.size() || voting >= needed ? "" : "a quorum; not yet available: ", missing.c_str());
            std::fflush(stdout);
        }
        last_message = std::move(missing);
        if (wall_now() >= give_up) {
            return failure(ErrorCode::kTimeout,
                           "timed out waiting for " + last_message + "; install those, and run this again");
        }
    }
}

Result<void> ProtectorClusterView::wait_for_other_protector(Duration limit) const {
    const WallTime give_up = wall_now() + limit;
    const auto is_there = [this](const ProtectorState& member) { return member.status && member.name != who_; };
    while (wall_now() < give_up) {
        const std::vector<ProtectorState> members = query();
        if (std::ranges::any_of(members, is_there)) return success();
        pause_for(std::chrono::seconds{1});
    }
    return failure(ErrorCode::kTimeout, "no other protector belongs to the new cluster yet; run this again");
}

Result<protection::StatusAnswer> ProtectorClusterView::own_status() const {
    for (ProtectorState& member : query()) {
        if (member.name != who_) continue;
        if (member.status) return std::move(*member.status);
        return failure(ErrorCode::kUnavailable, member.problem);
    }
    return failure(ErrorCode::kNotFound, "'" + who_ + "' is not a protector of this cluster");
}

}  // namespace holdfast::cli
