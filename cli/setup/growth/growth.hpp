// Grows one machine into a pair. Any two quorums of consecutive clusters must share a protector (Q + Q' > N), which rules out a
// direct step from 1 of 1, so the growth passes through 2 of 2:
//
//   p1 (1 of 1) -> p1, p2 (2 of 2) -> p1, p2, p3 (2 of 3)  or  p1, p2, p3, p4 (3 of 4)
//
// The primary switches to each cluster once all its protectors are available. Every step is derived from the state of the
// running programs, so an interrupted growth resumes.
#pragma once

#include <cstdint>
#include <string>

#include "cli/cluster/cluster_folder.hpp"
#include "cli/layout.hpp"
#include "cli/setup/growth/standby_restart.hpp"
#include "cli/setup/machine/services.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

// On the secondary's machine, next to cluster.toml: the intermediate cluster, until its protector has left it.
inline constexpr const char* kFirstClusterFile = "cluster-first.toml";

struct GrowthPlan {
    PairHosts hosts;  // `primary`: this machine, as the others reach it
    std::uint64_t protector_port{7701};
    std::uint64_t control_port{7772};
    std::string replaced{};  // a protector whose machine is new, even if its address is not
};

struct GrowthClusters {
    protection::Cluster middle;
    protection::Cluster last;
};
// Fails unless `first` is a cluster that `holdfast setup` creates, both steps are safe, and no new protector on a loopback
// address needs the port of the first.
[[nodiscard]] Result<GrowthClusters> plan_growth(const protection::Cluster& first, const GrowthPlan& plan);

// The machines of a cluster of three or four protectors.
[[nodiscard]] PairHosts pair_hosts_of(const protection::Cluster& cluster);

// Fails if a secondary that inherits the failover times of `primary_file` would refuse to start.
[[nodiscard]] Result<void> check_secondary_times(const std::filesystem::path& primary_file, Duration slot_duration);

// The keys of an instance's folder, for the other instance of its pair. That gets the keys and settings of the Keymanager store
// from the instance itself.
[[nodiscard]] Result<signing::KeystoreLoad> open_folder_keys(const OptionValues& primary);

class Growth {
public:
    Growth(Layout layout, Services& services);

    // Whether begin() has written its files.
    [[nodiscard]] bool has_begun() const;
    // Whether this machine's cluster has several protectors, and no growth is in progress.
    [[nodiscard]] bool is_complete() const;
    // Whether this machine's part is complete, and the growth's secondary has never connected to the primary.
    [[nodiscard]] bool lacks_secondary() const;
    // Whether there is a growth to cancel, which includes an interrupted begin().
    [[nodiscard]] bool has_left_files() const;
    // Writes both cluster files, this machine's new certificates, and the other machines' archives. Returns the instructions.
    // A later call corrects the addresses of machines that have not joined or have failed.
    [[nodiscard]] Result<std::string> begin(const GrowthPlan& plan);
    // Like begin(), for a new machine in place of `name`; an empty `address` is the old one. If the growth can only end without
    // that machine, this finishes it instead, and an ordinary replacement must follow.
    [[nodiscard]] Result<std::string> replace(const std::string& name, const std::string& address);
    // Completes an interrupted rollback, or starts the protector that it had stopped.
    [[nodiscard]] Result<void> recover() const;
    // Whether replace() would finish the growth.
    [[nodiscard]] bool must_finish_first(const ProtectorClusterView& last) const;
    // The plan of the growth that is in progress or complete.
    [[nodiscard]] Result<GrowthPlan> stored_plan() const;
    // Writes its archives again, with the same certificates, and the present keys and options. Returns the instructions.
    [[nodiscard]] Result<std::string> restore_archives() const;
    [[nodiscard]] std::filesystem::path bundles_folder() const { return layout_.cluster_folder() / "archives"; }
    [[nodiscard]] Result<void> delete_archives() const;
    // After begin(): fails if `plan` names machines other than those of the growth, in progress or complete.
    [[nodiscard]] Result<void> check_same_machines(const GrowthPlan& plan) const;
    // Whether this machine's protector has left the cluster of one.
    [[nodiscard]] bool has_changed_cluster() const;
    // Returns to one machine, unless a second quorum could exist, and undoes begin(). After an interruption, call it again.
    [[nodiscard]] Result<void> cancel();
    // What an unfinished growth means for duties, and how to go on or back.
    [[nodiscard]] std::string describe_unfinished() const;
    // Runs until the primary is on duty in the last cluster. Waits for the other machines.
    Result<void> run(Duration limit);

private:
    Layout layout_;
    Services& services_;
    ClusterFolder folder_;
    StandbyRestart restart_;
    std::string left_out_;  // the machine without which the primary has switched to the last cluster

    // The files of the two clusters, next to cluster.toml.
    [[nodiscard]] std::filesystem::path middle_file() const { return layout_.settings() / "cluster-middle.toml"; }
    [[nodiscard]] std::filesystem::path last_file() const { return layout_.settings() / kLastClusterFile; }

    [[nodiscard]] Result<void> check_own_address(const GrowthPlan& plan) const;
    // Whether the primary or the temporary standby is configured with the last cluster.
    [[nodiscard]] bool uses_last_cluster() const;
    // Whether this machine's protector has restarted at 2 of 2, and the second one, which must confirm it, does not respond.
    [[nodiscard]] bool waits_for_second_protector() const;
    [[nodiscard]] Result<void> return_to_one_machine();
    [[nodiscard]] Result<void> prepare_correction(const GrowthPlan& plan);
    [[nodiscard]] Result<void> issue_certificates(const GrowthPlan& plan, const protection::Cluster& last) const;
    [[nodiscard]] Result<void> wait_for_last_cluster(const ProtectorClusterView& view, Duration limit);
    [[nodiscard]] Result<void> switch_without_standby();
    [[nodiscard]] Result<void> wait_for_machines(Duration limit) const;
    [[nodiscard]] Result<void> restart_protector(const std::string& once = {}) const;
    Result<void> renew_own(const GrowthPlan& plan) const;
    Result<std::vector<SetupBundle>> pack(const GrowthPlan& plan, const std::string& middle) const;
    // Performs the next step. Returns true if none is left.
    Result<bool> step(Duration limit);
    Result<void> follow(const std::filesystem::path& cluster_file, Duration limit);
    Result<void> finish() const;
    Result<void> remove_own_files() const;
};

}  // namespace holdfast::cli
