#include "cli/setup/growth/growth_rollback.hpp"

#include <algorithm>

#include "cli/ask.hpp"
#include "cli/command.hpp"
#include "cli/outcome.hpp"
#include "cli/prompter.hpp"
#include "cli/setup/growth/new_protector.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/links/mapped_address.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/interrupts.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/file.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/protection/interchange.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

// A rejoining protector keeps one peer's records for up to a minute while it waits for the other's.
constexpr Duration kRejoinInFlightLimit = std::chrono::seconds{90};
constexpr const char* kRollbackLockoutWarning =
    "returning to one machine counts as an import. If the chain is not finalizing, all keys are locked out of attesting until "
    "it justifies again. `holdfast protection complete` can end that earlier, but not after a power cut; first read "
    "\"Returning to one machine\" in docs/reference/setup.md";

fs::path replaced_protector_marker(const Layout& layout) { return layout.settings() / "growth-replaced-protector"; }

// The files of halts, disputes and replaced certificates stay.
Result<void> move_grown_database(const Layout& layout) {
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(wall_now().time_since_epoch()).count();
    const fs::path aside = layout.data_of("protector") / ("before-rollback-" + std::to_string(seconds));
    HOLDFAST_TRY(make_folder_at(aside, Access::kPrivate));
    for (const char* suffix : {"", "-wal", "-shm"}) {
        const fs::path file = layout.database().string() + suffix;
        std::error_code error;
        if (fs::exists(file, error)) fs::rename(file, aside / file.filename(), error);
        if (error) return failure(ErrorCode::kIo, "cannot move " + file.string() + ": " + error.message());
    }
    return success();
}

// Step 2 first writes the intermediate cluster to cluster.toml, which also records an attempt that failed.
bool has_begun_step_two(const Layout& layout) {
    const Result<protection::Cluster> shared = read_cluster_file(layout.cluster_file());
    const Result<protection::Cluster> own = read_cluster_file(value_in(layout.file_of("protector"), "cluster"));
    return !shared || !own || shared.value().members.size() > 1 || own.value().members.size() > 2;
}

// Names the protectors after the second that do not show that they have no database. Fails if one shows that it has one.
Result<std::string> find_unknown_protectors(const Layout& layout, const ProtectorClusterView& last) {
    std::error_code error;
    std::string unknown = fs::exists(replaced_protector_marker(layout), error) ? "a protector that was replaced in step 2" : "";
    const std::vector<ProtectorProbe> members = last.query();
    for (std::size_t i = 1; i < members.size(); ++i) {
        const ProtectorProbe& probe = members[i];
        const std::string name = probe.member + " at " + last.cluster().members[i].url;
        if (probe.answer || probe.elsewhere) {
            if (i == 1) return failure(ErrorCode::kRefused, name + " responds again; run " + resume_growth_command(layout));
            return failure(ErrorCode::kRefused,
                           "this machine's protector needs the secondary's after a restart, and cannot sign alone while " +
                               name + " has a database. If you can, start the secondary again and run " +
                               resume_growth_command(layout) + ". If it is lost for good:\n  1. On the machine of " +
                               probe.member + ", " + kEraseMachineAdvice +
                               ".\n  2. Repeat this command in a terminal, and confirm that the databases are erased");
        }
        // An overloaded server responds with the same status code.
        const bool has_none = probe.waits_to_rejoin && probe.problem.contains(protection::kStateStarting);
        if (i > 1 && !has_none) unknown += (unknown.empty() ? "" : " and ") + name;
    }
    return unknown;
}

Result<void> confirm_databases_erased(const std::string& unknown) {
    const std::string risk =
        "there is no response from " + unknown +
        ", which may have joined. With the old secondary, that would be a second "
        "quorum, and signing alone here could get the validators SLASHED.\nIf you can, start those machines, repeat `holdfast "
        "setup install` there, and repeat this command. Otherwise, on each of them and on the old secondary, " +
        kEraseMachineAdvice + ". A destroyed disk counts as erased; a machine that is off or unreachable does not";
    if (!Prompter{true}.possible())
        return failure(ErrorCode::kRefused, risk + ".\nThen repeat this command in a terminal; --yes does not confirm this");
    print_warning(risk);
    return confirm_by_typing("erased", false, "state that the databases of all those machines are erased");
}

// With the first protector stopped, only a rejoin that already has its records can still finish.
Result<void> rule_out_late_join(const Layout& layout, const Services& services, const ProtectorClusterView& last) {
    print_line("Checking for " + std::to_string(kRejoinInFlightLimit / std::chrono::seconds{1}) +
               " s that no other protector is joining");
    bool has_run = false;
    for (Duration waited{}; waited < kRejoinInFlightLimit; waited += std::chrono::seconds{1}) {
        pause_for(std::chrono::seconds{1});
        HOLDFAST_TRY(DeferredInterrupt::check());
        has_run = has_run || services.runs("protector");
    }
    if (has_run)
        return failure(ErrorCode::kRefused,
                       "this machine's protector was started during the check; repeat this command. If `holdfast run` restarts "
                       "it, erase the other machines first, and confirm that in a terminal");
    HOLDFAST_TRY(const std::string unknown, find_unknown_protectors(layout, last));
    if (unknown.empty()) return success();
    return failure(ErrorCode::kRefused, unknown + " no longer responds, and may have joined; repeat this command");
}

// A protector applies halts.json before its first approval, also to a new database. Older halts are only in the database.
Result<void> check_halts_carry_over(const Layout& layout, std::uint64_t halted) {
    if (halted == 0) return success();
    const std::string file = (layout.data_of("protector") / "halts.json").string();
    protection::HaltRecords records;
    if (const Result<std::string> text = read_file(file, protection::kHaltsFileBytesMax)) {
        HOLDFAST_TRY(const protection::HaltsFile stored, protection::parse_halts_file(text.value()));
        records.merge(stored.records);
    }
    if (records.listed().size() >= halted) return success();
    return failure(ErrorCode::kRefused, "some halted keys are missing from " + file +
                                            ", so a new database would let them sign. "
                                            "Restore that file, or start the secondary again and run " +
                                            resume_growth_command(layout));
}

Result<std::string> export_own_records(const Layout& layout) {
    HOLDFAST_TRY(protection::Cluster cluster, read_cluster_file(value_in(layout.file_of("protector"), "cluster")));
    cluster.members.front() = first_cluster_of(cluster).members.front();
    const net::TlsFiles tls = protection::own_files(layout.cluster_file().string(), kFirstOperator, {});
    const ProtectorProbe own = probe_protectors(cluster, tls).front();
    if (!own.answer) return failure(ErrorCode::kUnavailable, "start this machine's protector first: " + own.problem);
    if (own.answer->state == protection::kStateStale) {
        return failure(ErrorCode::kRefused,
                       "this machine's protector is stale, so it cannot return to signing alone; see "
                       "`holdfast protection status` and docs/operate/recovery.md");
    }
    HOLDFAST_TRY(check_halts_carry_over(layout, own.answer->halted));
    const auto call = protection::export_call(cluster);
    const auto replies = ask_all(cluster, tls, call, {.timeout = std::chrono::minutes{1}, .members = {kFirstMember}});
    HOLDFAST_TRY(protection::require_ok(replies, 1, "exported their records"));
    return protection::render_interchange(replies.front().value, cluster.chain.genesis_validators_root);
}

Result<void> complete_rollback(const Layout& layout, Services& services) {
    const DeferredInterrupt deferred;
    std::error_code error;
    print_line(
        "Returning to one machine. If the chain is finalizing, duties resume after a doppelganger check of two to three "
        "epochs");
    const std::string cluster_file = toml_text(layout.cluster_file().string());
    HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(value_in(layout.file_of("protector"), "cluster")));
    // It remembers the position of the old database, and would report the new one as stale.
    HOLDFAST_TRY(services.stop("primary"));
    if (cluster.members.size() > 1) {
        HOLDFAST_TRY(services.stop("protector"));
        HOLDFAST_TRY(move_grown_database(layout));
        HOLDFAST_TRY(rewrite_file(layout.cluster_file().string(), protection::render_cluster(first_cluster_of(cluster))));
        HOLDFAST_TRY(set_value_in(layout.file_of("protector"), "cluster", cluster_file));
    }
    HOLDFAST_TRY(services.restart("protector", fs::exists(layout.database(), error) ? "" : "--init"));
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout, layout.cluster_file(), kFirstMember));
    if (!view.wait_for_own_response(std::chrono::seconds{30}))
        return failure(ErrorCode::kUnavailable, "the protector does not respond; " + services.describe_exit("protector"));
    HOLDFAST_TRY(import_history(layout, kFirstOperator, rollback_export(layout).string()));
    HOLDFAST_TRY(set_value_in(layout.file_of("primary"), "cluster", cluster_file));
    HOLDFAST_TRY(set_value_in(layout.file_of("primary"), "expect-secondary", ""));
    HOLDFAST_TRY(services.restart("primary"));
    forget_replaced_protectors(layout);
    fs::remove(rollback_export(layout), error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot remove " + rollback_export(layout).string() + ": " + error.message());
}

}  // namespace

protection::Cluster first_cluster_of(protection::Cluster grown) {
    grown.members.resize(1);
    grown.members.front().url = https_url(kLoopbackAddress, net::port_of(grown.members.front().url));
    grown.quorum = 1;
    return grown;
}

Result<void> note_replaced_protector(const Layout& layout) {
    if (!has_begun_step_two(layout)) return success();
    return write_private_file(replaced_protector_marker(layout).string(), "A replaced protector may have a database.\n");
}

void forget_replaced_protectors(const Layout& layout) {
    std::error_code ignored;
    fs::remove(replaced_protector_marker(layout), ignored);
}

Result<void> roll_back_growth(const Layout& layout, Services& services, const ProtectorClusterView& last,
                              StandbyRestart& standby) {
    print_warning(kRollbackLockoutWarning);
    // Its refusals come before the user is told to erase anything.
    HOLDFAST_TRY(export_own_records(layout));
    const bool may_have_joined = has_begun_step_two(layout);
    std::string unknown;
    if (may_have_joined) {
        HOLDFAST_TRY(unknown, find_unknown_protectors(layout, last));
    }
    if (!unknown.empty()) {
        HOLDFAST_TRY(confirm_databases_erased(unknown));
        // A machine may have returned while the prompt was open.
        HOLDFAST_TRY(find_unknown_protectors(layout, last));
    }
    const DeferredInterrupt deferred;
    HOLDFAST_TRY(DeferredInterrupt::check());
    HOLDFAST_TRY(const std::string records, export_own_records(layout));
    HOLDFAST_TRY(services.stop("protector"));
    if (may_have_joined && unknown.empty()) {
        if (const Result<void> alone = rule_out_late_join(layout, services, last); !alone) {
            HOLDFAST_TRY(services.start("protector"));
            static_cast<void>(last.wait_for_own_response(std::chrono::seconds{30}));
            return alone.error();
        }
    }
    HOLDFAST_TRY(standby.end_standby());
    HOLDFAST_TRY(write_private_file(rollback_export(layout).string(), records));
    return complete_rollback(layout, services);
}

Result<void> resume_rollback(const Layout& layout, Services& services) {
    std::error_code error;
    if (!fs::exists(rollback_export(layout), error)) return success();
    HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(value_in(layout.file_of("protector"), "cluster")));
    if (cluster.members.size() == 1 || !fs::exists(layout.database(), error)) return complete_rollback(layout, services);
    // The old database may have been in use since the interruption, so neither the export nor the checks still hold.
    fs::remove(rollback_export(layout));
    return services.start("primary");
}

}  // namespace holdfast::cli
