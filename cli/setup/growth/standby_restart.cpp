#include "cli/setup/growth/standby_restart.hpp"

#include <algorithm>
#include <variant>

#include "cli/ask.hpp"
#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/setup/first_duty.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/derived_options.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr Duration kReadyLimit = std::chrono::minutes{30};
constexpr const char* kDefaultStatusAddress = "127.0.0.1:7770";

// Below the directory that the secondary's unit may write to.
fs::path standby_data(const Layout& layout) { return layout.data_of("secondary") / kStandbyInstance; }

std::string cluster_id_in(const fs::path& file) {
    auto loaded = protection::load_cluster(file.string());
    const auto* cluster = std::get_if<protection::Cluster>(&loaded);
    return cluster == nullptr ? std::string{} : to_hex(cluster->id());
}

// A protector leaves the previous cluster once nothing has used that for a minute, as while the primary is down.
bool has_protector_left_primary(const Layout& layout) {
    const auto view = ProtectorClusterView::open(layout, value_in(layout.file_of("primary"), "cluster"), kFirstMember);
    return view && view.value().query().front().elsewhere;
}

Result<void> hand_over(int (*command)(const Words&), const std::string& socket, const char* what) {
    if (command({"--socket", socket, "--wait", "120s"}) == kExitDone) return success();
    return failure(ErrorCode::kRefused, std::string{what} + " failed; run this again");
}

}  // namespace

Result<healthcheck::HealthDocument> StandbyRestart::health_of(const std::string& part) const {
    const std::string socket = layout_.socket_of(part).string();
    InstanceClient client{{socket, "http://localhost", socket, {}}};
    return client.health(std::chrono::seconds{5});
}

Result<void> StandbyRestart::check_no_doppelganger() const {
    const auto health = health_of("primary");
    if (!health) return success();
    for (const healthcheck::CheckState& check : health.value().checks) {
        if (!check.is(health::Check::kDoppelganger) || check.ok) continue;
        return failure(ErrorCode::kRefused, "the primary's doppelganger check fails: " + check.detail +
                                                ". Resolve that, and run this again once the primary attests with all keys");
    }
    return success();
}

// Without it the standby would lack the keys that were imported through the API, and sign with those that were deleted.
Result<void> StandbyRestart::copy_keymanager_store(const std::string& primary_data_dir) const {
    const fs::path from = fs::path{primary_data_dir} / keymanager::kStoreFolder;
    const fs::path data = standby_data(layout_);
    std::error_code error;
    fs::remove_all(data, error);
    HOLDFAST_TRY(make_folder_at(data, Access::kPrivate));
    if (!primary_data_dir.empty() && fs::exists(from, error)) {
        fs::copy(from, data / keymanager::kStoreFolder, fs::copy_options::recursive, error);
    }
    if (error) return failure(ErrorCode::kIo, "cannot copy " + from.string() + " for the standby: " + error.message());
    return layout_.is_system() ? change_owner(layout_.data_of("secondary"), kInstanceUser) : Result<void>{success()};
}

Result<void> StandbyRestart::prepare_standby(const fs::path& cluster_file) {
    std::error_code error;
    // An interrupted run may have installed only one of them.
    for (const char* extension : {".pem", ".key"}) {
        const fs::path file = layout_.settings() / (std::string{kStandbyInstance} + extension);
        fs::remove(file, error);
        if (error) return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
    }
    HOLDFAST_TRY(folder_.equip({kStandbyInstance, protection::Role::kInstance}, wall_now(), kSetupDays, false));
    HOLDFAST_TRY(install_cluster_files(layout_, folder_.machine_path(kStandbyInstance), kInstanceUser));
    HOLDFAST_TRY(const OptionValues primary, read_instance_options(layout_.file_of("primary")));
    HOLDFAST_TRY(copy_keymanager_store(option_text(primary, "data-dir")));
    const std::string status = option_text(primary, "listen");
    OptionValues options = options_for_standby(primary);
    const auto set = [&options](const char* name, std::string value) { options[name] = OptionValue::text(std::move(value)); };
    set("instance", kStandbyInstance);
    set("listen", "127.0.0.1:0");
    set("control-socket", layout_.socket_of("secondary").string());
    set("data-dir", standby_data(layout_).string());
    set("primary", "http://" + (status.empty() ? kDefaultStatusAddress : status));
    set("cluster", cluster_file.string());
    set("accept-drift", "cluster");
    set("failback", "manual");
    const std::string text =
        "# Temporary standby for a restart of this machine's primary. Removed afterwards.\n" + render_options(options);
    HOLDFAST_TRY(write_private_file(layout_.file_of("secondary").string(), text));
    return layout_.is_system() ? change_owner(layout_.file_of("secondary"), kInstanceUser) : Result<void>{success()};
}

Result<void> StandbyRestart::wait_for(const std::string& part) const {
    return wait_until_ready({layout_.socket_of(part).string(), kReadyLimit, [this, part] { return services_.runs(part); },
                             [this, part] { return services_.describe_exit(part); }});
}

Result<void> StandbyRestart::restart_primary(const fs::path& cluster_file) {
    const auto health = health_of("primary");
    if (health && health.value().configuration.cluster == cluster_id_in(cluster_file)) return success();
    if (health && health.value().on_duty && !has_protector_left_primary(layout_)) {
        HOLDFAST_TRY(hand_over(run_failover, layout_.socket_of("primary").string(), "the handover to the standby"));
    }
    HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "cluster", toml_text(cluster_file.string())));
    HOLDFAST_TRY(services_.restart("primary"));
    return wait_for("primary");
}

Result<void> StandbyRestart::end_standby() {
    HOLDFAST_TRY(services_.stop("secondary"));
    std::error_code error;
    fs::remove_all(standby_data(layout_), error);
    fs::remove(layout_.file_of("secondary"), error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot remove " + layout_.file_of("secondary").string() + ": " + error.message());
}

Result<void> StandbyRestart::run(const fs::path& cluster_file) {
    if (!services_.runs("secondary")) {
        // It then performs no duties, and would never be ready.
        if (has_protector_left_primary(layout_)) {
            HOLDFAST_TRY(restart_primary(cluster_file));
            return end_standby();
        }
        HOLDFAST_TRY(check_no_doppelganger());
        // Wait until no key is suspended.
        HOLDFAST_TRY(wait_for("primary"));
        print_text("A second instance on this machine takes over while the primary restarts\n");
        HOLDFAST_TRY(prepare_standby(cluster_file));
        HOLDFAST_TRY(services_.restart("secondary"));
    }
    HOLDFAST_TRY(wait_for("secondary"));
    HOLDFAST_TRY(restart_primary(cluster_file));
    const auto health = health_of("primary");
    if (!health || !health.value().on_duty) {
        HOLDFAST_TRY(hand_over(run_failback, layout_.socket_of("primary").string(), "the handover back to the primary"));
    }
    return end_standby();
}

}  // namespace holdfast::cli
