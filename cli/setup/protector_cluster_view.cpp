#include "cli/setup/protector_cluster_view.hpp"

#include <algorithm>
#include <utility>

#include "cli/ask.hpp"
#include "cli/outcome.hpp"
#include "cli/setup/links/mapped_address.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "healthcheck/page/machines.hpp"
#include "shared/base/output.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

Result<ProtectorClusterView> ProtectorClusterView::open(const Layout& layout, const std::filesystem::path& cluster_file,
                                                        const std::string& who) {
    ProtectorClusterView view;
    HOLDFAST_TRY(view.cluster_, read_cluster_file(cluster_file));
    view.who_ = who;
    const auto file = [&](const std::string& name) { return (layout.settings() / name).string(); };
    if (view.cluster_.tls()) view.tls_ = {file("ca.pem"), file(who + ".pem"), file(who + ".key")};
    return view;
}

std::vector<ProtectorProbe> ProtectorClusterView::query() const {
    std::vector<ProtectorProbe> members = probe_protectors(cluster_, tls_);
    // A machine may be unable to reach its own mapped address. That is a fault only for the first two, which have instances.
    for (std::size_t i = 2; i < members.size(); ++i) {
        if (members[i].member != who_ || members[i].responds() || !cluster_.tls()) continue;
        protection::Cluster local = cluster_;
        local.members[i].url = https_url(kLoopbackAddress, net::port_of(local.members[i].url));
        ProtectorProbe own = probe_protectors(local, tls_)[i];
        if (own.answer || own.waits_to_rejoin) members[i] = std::move(own);
    }
    return members;
}

bool ProtectorClusterView::wait_for_own_response(Duration limit) const {
    const auto is_own = [this](const ProtectorProbe& probe) { return probe.member == who_ && probe.responds(); };
    for (const WallTime give_up = wall_now() + limit; std::ranges::none_of(query(), is_own);
         pause_for(std::chrono::milliseconds{100})) {
        if (wall_now() >= give_up) return false;
    }
    return true;
}

bool ProtectorClusterView::is_in_use() const {
    const std::vector<ProtectorProbe> members = query();
    return std::ranges::any_of(members, [](const ProtectorProbe& probe) {
        return probe.answer && (probe.answer->tenure.generation > 0 || probe.answer->approved > 0);
    });
}

std::string ProtectorClusterView::describe_unavailable(const std::vector<ProtectorProbe>& members) const {
    std::string text;
    for (const ProtectorProbe& probe : members) {
        if (probe.available()) continue;
        std::string state = probe.elsewhere ? "changing cluster" : "not running yet, or unreachable";
        if (probe.waits_to_rejoin) state = "running, waiting for the others";
        if (probe.answer) state = probe.answer->state;
        if (state == "voting") state = "running, but not available yet";
        if (state == "rejoining") state = "syncing slashing protection, for up to two epochs";
        text += (text.empty() ? "" : ", ") + probe.member + " at " + cluster_.member(probe.member)->url + " (" + state + ")";
        const std::string machine = healthcheck::MachineNames{cluster_}.machine_of(probe.member);
        if (!cluster_.member(probe.member)->url.contains(machine)) text += " on " + machine;
    }
    return text;
}

Result<void> ProtectorClusterView::wait_until_available(std::size_t needed, Duration limit,
                                                        const std::string& including) const {
    const WallTime give_up = wall_now() + limit;
    for (std::string last_message; true; pause_for(std::chrono::seconds{1})) {
        const std::vector<ProtectorProbe> members = query();
        const auto voting = static_cast<std::size_t>(std::ranges::count_if(members, &ProtectorProbe::available));
        const auto is_missed = [&including](const ProtectorProbe& probe) {
            return probe.member == including && !probe.available();
        };
        if (voting >= needed && std::ranges::none_of(members, is_missed)) return success();
        std::string missing = describe_unavailable(members);
        if (missing != last_message) {
            print_format("Waiting for %s%s\n",
                         needed == members.size() || voting >= needed ? "" : "a quorum; not yet available: ", missing.c_str());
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
    const auto is_there = [this](const ProtectorProbe& probe) { return probe.answer && probe.member != who_; };
    while (wall_now() < give_up) {
        const std::vector<ProtectorProbe> members = query();
        if (std::ranges::any_of(members, is_there)) return success();
        pause_for(std::chrono::seconds{1});
    }
    return failure(ErrorCode::kTimeout,
                   "no other protector belongs to the new cluster yet; resume `holdfast setup grow` on the first machine, and "
                   "run this again");
}

Result<protection::StatusAnswer> ProtectorClusterView::own_status() const {
    for (ProtectorProbe& probe : query()) {
        if (probe.member != who_) continue;
        if (probe.answer) return std::move(*probe.answer);
        return failure(ErrorCode::kUnavailable, probe.problem);
    }
    return failure(ErrorCode::kNotFound, "'" + who_ + "' is not a protector of this cluster");
}

}  // namespace holdfast::cli
