#include "cli/setup/growth/member_change.hpp"

#include "cli/ask.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/interrupts.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/protector_cluster_view.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kChangeLimit = std::chrono::seconds{30};
constexpr Duration kChangePollInterval = std::chrono::milliseconds{100};

bool wait_until_joined(const ProtectorClusterView& view) {
    const WallTime give_up = wall_now() + kChangeLimit;
    while (!view.own_status()) {
        if (wall_now() >= give_up) return false;
        pause_for(kChangePollInterval);
    }
    return true;
}

}  // namespace

Result<void> change_protector_cluster(const Layout& layout, Services& services, const std::string& member,
                                      const fs::path& cluster_file) {
    const fs::path file = layout.file_of("protector");
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, cluster_file, member));
    // Until the change is done or undone, the protector would not survive a reboot.
    const DeferredInterrupt deferred;
    const std::string before = value_in(file, "cluster");
    HOLDFAST_TRY(set_value_in(file, "cluster", toml_text(cluster_file.string())));
    const Result<void> restarted = services.restart("protector", "--change-cluster");
    if (restarted && wait_until_joined(view)) return success();
    const std::string reason = restarted ? services.describe_exit("protector") : restarted.error().message;
    HOLDFAST_TRY(set_value_in(file, "cluster", toml_text(before)));
    HOLDFAST_TRY(services.restart("protector"));
    return failure(ErrorCode::kRefused, member + " could not change to the cluster in " + cluster_file.string() +
                                            ", and stays in the previous cluster; " + reason);
}

}  // namespace holdfast::cli
