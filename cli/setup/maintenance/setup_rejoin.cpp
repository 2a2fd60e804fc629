// `holdfast setup rejoin`: rebuilds this machine's protector from the records of the others.
#include <algorithm>

#include "cli/ask.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/interrupts.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/protection/quorum_overlap.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kRejoinProgram = "holdfast setup rejoin";

// The data directory may be a mount point, so its files move into a folder inside it.
Result<void> set_database_aside(const fs::path& data) {
    constexpr std::string_view kPrefix = "before-rejoin-";
    std::error_code error;
    std::vector<fs::path> files;
    for (const fs::directory_entry& entry : fs::directory_iterator{data, error}) {
        const std::string name = entry.path().filename().string();
        if (!name.starts_with(kPrefix) && name != "lost+found" && name != protection::kPeerCertificatesFile)
            files.push_back(entry.path());
    }
    if (files.empty()) return success();
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(wall_now().time_since_epoch()).count();
    const fs::path aside = data / (std::string{kPrefix} + std::to_string(seconds));
    fs::create_directory(aside, error);
    for (const fs::path& file : files) {
        if (!error) fs::rename(file, aside / file.filename(), error);
    }
    if (error) return failure(ErrorCode::kIo, "cannot move the old database to " + aside.string() + ": " + error.message());
    print_format("Moved the previous files to %s; delete it when the rejoin is done\n", aside.c_str());
    return success();
}

Result<void> wait_until_rejoined(const ProtectorClusterView& view, const Services& services, Duration limit) {
    print_text("Keep the other protectors running. This one becomes available in one to two epochs\n");
    for (const WallTime give_up = wall_now() + limit; wall_now() < give_up;) {
        pause_for(std::chrono::seconds{1});
        const auto status = view.own_status();
        if (status && status.value().state == "voting") return success();
        if (!status && !services.runs("protector")) {
            return failure(ErrorCode::kUnavailable, "the protector has exited; " + services.describe_exit("protector"));
        }
    }
    return failure(ErrorCode::kTimeout,
                   "the protector is not available yet, and keeps trying; see " + services.log_location("protector"));
}

// Returns whether anything was done.
Result<bool> rejoin(const Layout& layout, Services& services, bool force, Duration limit) {
    HOLDFAST_TRY(const OptionValues options, read_options_file(layout.file_of("protector").string()));
    const std::string name = option_text(options, "node-id");
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, option_text(options, "cluster"), name));
    std::vector<ProtectorProbe> others = view.query();
    const auto found = std::ranges::find(others, name, &ProtectorProbe::member);
    if (found == others.end()) return failure(ErrorCode::kRefused, name + " is not in the cluster file");
    const ProtectorProbe own = std::move(*found);
    others.erase(found);
    if (own.available() && !force) {
        print_format("%s is available. If it was restored from a backup or snapshot, run this with --force\n", name.c_str());
        return false;
    }
    if (force || !(own.waits_to_rejoin || (own.answer && own.answer->state == "rejoining"))) {
        const std::size_t needed = protection::blocking_set_size(view.cluster().members.size(), view.cluster().quorum);
        const auto available = static_cast<std::size_t>(std::ranges::count_if(others, &ProtectorProbe::available));
        if (available < needed) {
            return failure(ErrorCode::kRefused,
                           "nothing was changed: a rejoin needs " + count_text(needed, "other protector") + ", and " +
                               (others.empty() ? "this cluster has none"
                                               : "these are not available: " + view.describe_unavailable(others)) +
                               ". See docs/operate/recovery.md");
        }
        const DeferredInterrupt deferred;
        HOLDFAST_TRY(services.stop("protector"));
        HOLDFAST_TRY(set_database_aside(option_text(options, "data-dir")));
        HOLDFAST_TRY(services.restart("protector", "--rejoin"));
    }
    HOLDFAST_TRY(wait_until_rejoined(view, services, limit));
    print_format("%s is available again\n", name.c_str());
    return true;
}

}  // namespace

int run_setup_rejoin(const Words& words) {
    SetupTarget target;
    bool force = false;
    Duration wait = std::chrono::hours{1};
    OptionSet set{kRejoinProgram, "rebuild this machine's protector from the others, after its database was lost or restored",
                  "Example:\n  sudo holdfast setup rejoin\n"
                  "\nRun it on the protector's machine. It changes nothing unless enough other protectors are available.\n"
                  "\nExit codes: 0 the protector is available, 1 failed, 2 usage error.\n"};
    set.toggle(
        {.name = "force", .help = "rejoin even if the protector seems to work, as after a restored snapshot", .in_file = false},
        force);
    set.duration({.name = "wait", .help = "how long to wait until the protector is available"}, wait, Duration{},
                 std::chrono::hours{24});
    target.declare_for_change(set);
    Words none;
    if (const auto code = read_words(set, {.program = kRejoinProgram}, words, none)) return *code;
    const Layout layout = target.layout();
    std::error_code error;
    if (fs::exists(layout.file_of("run"), error)) {
        return complain(kRejoinProgram, {"`holdfast run` rejoins by itself: stop it, move " +
                                         layout.data_of("protector").string() + " away, and start it again"});
    }
    Services services{layout, target.how()};
    if (services.starting() == StartMethod::kPrint) {
        return complain(kRejoinProgram, {"start: this restarts the protector, which needs systemd or --start background"});
    }
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kRejoinProgram, lock.error().message);
    const Result<bool> changed = rejoin(layout, services, force, wait);
    if (!changed) return fail(kRejoinProgram, changed.error().message);
    print_result(changed.value());
    return kExitDone;
}

}  // namespace holdfast::cli
