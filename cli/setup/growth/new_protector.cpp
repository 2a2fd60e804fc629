#include "cli/setup/growth/new_protector.hpp"

#include <algorithm>
#include <cstdio>
#include <fstream>
#include <functional>
#include <utility>
#include <variant>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/outcome.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/programs.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/quorum_overlap.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kResponseTimeout = std::chrono::seconds{60};
constexpr Duration kRejoinLimit = std::chrono::hours{24};  // the others may be installed tomorrow
constexpr Duration kEndLimit = std::chrono::seconds{30};
constexpr Duration kPollIntervalMin = std::chrono::milliseconds{100};
constexpr Duration kPollIntervalMax = std::chrono::seconds{2};

// A protector process that is stopped when this object is destroyed.
class TemporaryProtector {
public:
    static Result<TemporaryProtector> begin(const Layout& layout, const std::string& how) {
        HOLDFAST_TRY(make_folder_at(layout.data_of("protector"), Access::kPrivate));
        if (layout.is_system()) {
            HOLDFAST_TRY(change_owner(layout.data_of("protector"), kProtectorUser));
        }
        const std::string settings = layout.file_of("protector").string();
        Argv argv{program_beside("holdfast-protector"), "--config", settings};
        if (!how.empty()) argv.push_back(how);
        if (layout.is_system()) argv = as_user(kProtectorUser, argv);
        // It must not outlive a setup that is interrupted: it would keep the port of the real protector.
        if (argv.front() != "setpriv") argv.insert(argv.begin(), "setpriv");
        argv.insert(argv.begin() + 1, "--pdeathsig=TERM");
        HOLDFAST_TRY(const pid_t process, start_program(argv, layout.logs() / "protector.log"));
        return TemporaryProtector{process, settings};
    }
    TemporaryProtector(TemporaryProtector&& other) noexcept
        : process_{std::exchange(other.process_, 0)}, word_{std::move(other.word_)} {}
    TemporaryProtector(const TemporaryProtector&) = delete;
    TemporaryProtector& operator=(const TemporaryProtector&) = delete;
    TemporaryProtector& operator=(TemporaryProtector&&) = delete;
    ~TemporaryProtector() { static_cast<void>(end()); }

    [[nodiscard]] bool is_alive() const { return is_running(process_, word_); }
    Result<void> end() {
        const pid_t process = std::exchange(process_, 0);
        return process == 0 ? Result<void>{success()} : end_program(process, word_, kEndLimit);
    }

private:
    pid_t process_;
    std::string word_;
    TemporaryProtector(pid_t process, std::string word) : process_{process}, word_{std::move(word)} {}
};

std::string last_line_of(const fs::path& log) {
    std::ifstream file{log};
    std::string last;
    for (std::string line; std::getline(file, line);) {
        if (!line.empty()) last = std::move(line);
    }
    return last;
}

using StatusPredicate = std::function<bool(const protection::StatusAnswer&)>;

Result<void> wait_for_status(const Layout& layout, const ProtectorClusterView& view, const TemporaryProtector& temporary,
                             Duration limit, const StatusPredicate& wanted) {
    const WallTime give_up = wall_now() + limit;
    for (Duration pause = kPollIntervalMin; true; pause = std::min(2 * pause, kPollIntervalMax)) {
        const auto status = view.own_status();
        if (status && wanted(status.value())) return success();
        const bool is_alive = temporary.is_alive();
        if (!is_alive || wall_now() >= give_up) {
            const std::string last_message = last_line_of(layout.logs() / "protector.log");
            return failure(ErrorCode::kUnavailable, std::string{"the protector "} +
                                                        (is_alive ? "does not respond" : "has exited") +
                                                        (last_message.empty() ? "" : "; its last log line: " + last_message));
        }
        pause_for(pause);
    }
}

bool has_database(const Layout& layout) {
    std::error_code ignored;
    return fs::exists(layout.database(), ignored);
}

}  // namespace

Result<bool> make_database(const Layout& layout, const std::string& member, bool joins,
                           const std::function<void(Duration)>& pause) {
    if (has_database(layout)) return joins;
    HOLDFAST_TRY(const ProtectorClusterView view,
                 ProtectorClusterView::open(layout, value_in(layout.file_of("protector"), "cluster"), member));
    joins = joins || view.is_in_use();
    const protection::Cluster& cluster = view.cluster();
    if (joins) {
        const std::size_t others = cluster.members.size() - 1;
        const std::size_t needed = protection::blocking_set_size(cluster.members.size(), cluster.quorum);
        const std::string sources = others == 1 ? "the other protector, and waits for it"
                                                : std::to_string(needed) + " of the " + std::to_string(others) +
                                                      " other protectors, and waits for them";
        print_line("Syncing slashing protection to " + member + ": it needs " + sources + "; see " +
                   (layout.logs() / "protector.log").string());
    } else {
        print_line("No reachable protector has approved anything yet: creating an empty database for " + member);
    }
    HOLDFAST_TRY(TemporaryProtector temporary, TemporaryProtector::begin(layout, joins ? "--rejoin" : "--init"));
    const WallTime give_up = wall_now() + kRejoinLimit;
    while (joins && !has_database(layout) && temporary.is_alive() && wall_now() < give_up) pause(std::chrono::seconds{1});
    // A rejoining protector responds before it has a database.
    const StatusPredicate made = [&](const protection::StatusAnswer&) { return has_database(layout); };
    HOLDFAST_TRY(wait_for_status(layout, view, temporary, kResponseTimeout, made));
    HOLDFAST_TRY(temporary.end());
    return joins;
}

Result<void> import_history(const Layout& layout, const std::string& operator_name, const std::string& history) {
    if (history.empty()) return success();
    const int code = run_protection_import({history, "--cluster", layout.cluster_file().string(), "--operator", operator_name});
    if (code == kExitDone || code == kExitPartly) return success();
    return failure(ErrorCode::kRefused,
                   "the slashing-protection data did not reach a quorum of the protectors, so nothing was started");
}

Result<void> fill_first_protector(const Layout& layout, const std::string& member, const std::string& operator_name,
                                  const std::string& history) {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), member));
    if (view.own_status()) return import_history(layout, operator_name, history);
    const bool existed = has_database(layout);
    HOLDFAST_TRY(TemporaryProtector temporary, TemporaryProtector::begin(layout, existed ? "" : "--init"));
    // After a long stop, it approves nothing until the next epoch, but takes imports.
    const StatusPredicate available = [&](const protection::StatusAnswer& status) {
        return status.state == "voting" || (existed && status.state == "rejoining");
    };
    HOLDFAST_TRY(wait_for_status(layout, view, temporary, kResponseTimeout, available));
    HOLDFAST_TRY(import_history(layout, operator_name, history));
    return temporary.end();
}

}  // namespace holdfast::cli
