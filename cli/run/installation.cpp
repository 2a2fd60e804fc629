#include "cli/run/installation.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <system_error>
#include <utility>
#include <variant>

#include "cli/ask.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/protection/admin/import_check.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

bool is_present(const fs::path& path) {
    std::error_code error;
    return fs::exists(path, error) || error;
}

bool has_entries(const fs::path& folder) {
    std::error_code error;
    return !fs::is_empty(folder, error) && !error;
}

// A volume may be accessible to other users, and Kubernetes grants the pod's group access to all its files at each start.
Result<void> make_private_folders(const Layout& layout) {
    for (const fs::path& folder :
         {layout.root, layout.settings(), layout.keystores(), layout.run(), layout.data_of(kFirstInstance)}) {
        if (const auto made = make_folder_at(folder, Access::kPrivate); !made) {
            return failure(ErrorCode::kInvalidArgument,
                           "data-dir: " + made.error().message + "; give a directory or volume that this user can write to");
        }
        std::error_code ignored;
        if (folder != layout.root) fs::permissions(folder, fs::perms::owner_all, ignored);
    }
    return success();
}

}  // namespace

RunInstallation::RunInstallation(const RunOptions& options, MachineLock lock, OptionValues state)
    : options_{&options}, lock_{std::move(lock)}, state_{std::move(state)} {}

Result<RunInstallation> RunInstallation::open(const RunOptions& options) {
    const Layout& layout = options.layout;
    for (const char* sign : {"protection.sqlite", "protector/protection.sqlite", "keymanager", "primary/keymanager"}) {
        std::error_code ignored;
        if (!fs::exists(layout.root / sign, ignored)) continue;
        return failure(ErrorCode::kRefused,
                       "data-dir: " + layout.root.string() + " contains " + sign +
                           " from an installation that `holdfast run` did not create; give another directory");
    }
    HOLDFAST_TRY(make_private_folders(layout));
    HOLDFAST_TRY(MachineLock lock, MachineLock::take_for_run(layout));
    OptionValues state;
    if (is_present(layout.file_of("run"))) {
        HOLDFAST_TRY(state, read_options_file(layout.file_of("run").string()));
        for (const auto& [name, value] : state) {
            if (name == "imported-history" || name == "last-signed-epoch") continue;
            report_error(
                kRunProgram,
                "warning: `" + name + "` in " + layout.file_of("run").string() +
                    " has no effect, because that file holds only state; give it as a flag, a variable or in --config");
        }
    } else if (is_present(layout.file_of("primary"))) {
        return failure(
            ErrorCode::kRefused,
            "data-dir: " + layout.root.string() +
                " was created by `holdfast setup`, and its primary.toml would be overwritten; give another directory");
    }
    return RunInstallation{options, std::move(lock), std::move(state)};
}

Problems RunInstallation::check_options(instance::Settings& settings) const {
    const fs::path draft = layout().run() / "options.toml";
    if (const auto written = write_private_file(draft.string(), render_options(options_->primary)); !written) {
        return {"data-dir: " + written.error().message};
    }
    Problems problems = check_primary_file(draft.string(), settings);
    std::error_code ignored;
    fs::remove(draft, ignored);
    return problems;
}

// While the installation grows, the protector is ahead of cluster.toml.
Result<std::optional<protection::Cluster>> RunInstallation::cluster() const {
    fs::path file = layout().cluster_folder() / "cluster.toml";
    if (is_present(layout().file_of("protector"))) {
        HOLDFAST_TRY(const OptionValues protector, read_options_file(layout().file_of("protector").string()));
        file = option_text(protector, "cluster");
    } else if (!is_present(file)) {
        return std::optional<protection::Cluster>{};
    }
    HOLDFAST_TRY(protection::Cluster found, read_cluster_file(file));
    return std::optional{std::move(found)};
}

// `holdfast setup grow` first writes its final cluster into the cluster folder.
bool RunInstallation::has_grown() const {
    const auto planned = read_cluster_file(layout().cluster_folder() / "cluster.toml");
    const auto current = read_cluster_file(layout().cluster_file());
    return (planned && planned.value().members.size() > 1) || (current && current.value().members.size() > 1);
}

bool RunInstallation::has_database() const { return is_present(layout().database()); }

Result<void> RunInstallation::check_database() {
    if (has_database()) return success();
    const fs::path folder = layout().data_of("protector");
    const bool was_used = is_present(layout().file_of("primary")) || has_entries(layout().data_of(kFirstInstance));
    if (was_used) {
        HOLDFAST_TRY(const std::optional<protection::Cluster> current, cluster());
        // The protector will rejoin from the others.
        if (current && current->members.size() > 1) return success();
        const std::string& stated = options_->last_signed_epoch;
        if (stated.empty() || stated == option_text(state_, "last-signed-epoch")) {
            const std::string epoch =
                current ? to_string(protection::chain_time_at(current->chain, wall_now()).epoch) : "CURRENT-EPOCH";
            return failure(ErrorCode::kRefused, "refusing to sign: the slashing-protection database " +
                                                    layout().database().string() +
                                                    " is missing. Restore it. If there is no copy, confirm that no client is "
                                                    "still signing with --last-signed-epoch " +
                                                    epoch);
        }
        log_warn("The slashing-protection database is missing; starting with an empty one, as --last-signed-epoch allows");
    }
    if (state_.erase("imported-history") > 0) {
        HOLDFAST_TRY(write_state());
    }
    if (!is_present(folder)) return success();
    // Leftovers of the old database would prevent the protector from creating a new one.
    std::error_code error;
    if (was_used) {
        fs::rename(folder, folder.string() + ".lost-" + std::to_string(wall_now().time_since_epoch().count()), error);
    } else {
        fs::remove_all(folder, error);
    }
    if (error) return failure(ErrorCode::kIo, "cannot move " + folder.string() + " away: " + error.message());
    return success();
}

Result<protection::Cluster> RunInstallation::prepare_protector(const protection::ChainIdentity& chain) const {
    if (!is_present(layout().file_of("protector"))) {
        HOLDFAST_TRY(make_first_cluster(layout(), chain, options_->protector_port));
        HOLDFAST_TRY(
            write_new_file(layout().file_of("protector"), render_protector(layout(), {kFirstMember}), Access::kPublic));
    }
    HOLDFAST_TRY(std::optional<protection::Cluster> current, cluster());
    if (!current) return failure(ErrorCode::kIo, layout().file_of("protector").string() + " has disappeared");
    const std::string url = "https://127.0.0.1:" + std::to_string(options_->protector_port);
    if (!has_grown() && current->members.front().url != url) {
        current->members.front().url = url;
        HOLDFAST_TRY(write_private_file(layout().cluster_file().string(), protection::render_cluster(*current)));
    }
    return std::move(*current);
}

Result<void> RunInstallation::write_state() const {
    return write_private_file(layout().file_of("run").string(),
                              "# State that `holdfast run` keeps between starts.\n" + render_options(state_));
}

Result<void> RunInstallation::note_imported(const std::string& digest) {
    state_.insert_or_assign("imported-history", OptionValue::text(digest));
    return write_state();
}

Result<void> RunInstallation::prepare_primary() {
    state_.insert_or_assign("last-signed-epoch", OptionValue::text(options_->last_signed_epoch));
    HOLDFAST_TRY(write_state());
    OptionValues primary = options_->primary;
    const std::string file = layout().file_of("primary").string();
    if (has_grown() && is_present(file)) {
        HOLDFAST_TRY(const OptionValues before, read_options_file(file));
        for (const char* of_growth : {"cluster", "control-listen", "expect-secondary"}) {
            if (const auto found = before.find(of_growth); found != before.end()) primary.insert(*found);
        }
    }
    primary.emplace("cluster", OptionValue::text(layout().cluster_file().string()));
    return write_private_file(
        file, "# Written at each start of `holdfast run`: change its options instead.\n" + render_options(primary));
}

std::string ownership_advice(const Layout& layout) {
    std::error_code error;
    fs::recursive_directory_iterator entry{layout.root, fs::directory_options::skip_permission_denied, error};
    for (; !error && entry != fs::recursive_directory_iterator{}; entry.increment(error)) {
        const fs::path& path = entry->path();
        const fs::path name = path.filename();
        if (entry.depth() == 0 && name != "etc" && name != "var" && name != "run" && name != "keymanager-token") {
            entry.disable_recursion_pending();
            continue;
        }
        struct stat status {};
        if (::stat(path.c_str(), &status) != 0 || status.st_uid == ::geteuid() || ::access(path.c_str(), R_OK) == 0) continue;
        return path.string() + " belongs to user " + std::to_string(status.st_uid) +
               ", and this user cannot read it; as root, run: chown -R " + std::to_string(::geteuid()) + " " +
               shell_word(layout.root.string());
    }
    return {};
}

}  // namespace holdfast::cli
