#include "cli/setup/one_machine.hpp"

#include <unistd.h>

#include <array>

#include "cli/chains.hpp"
#include "cli/cluster/new_cluster.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/setup/earlier_installation.hpp"
#include "cli/setup/growth/new_protector.hpp"
#include "cli/setup/inputs/rocket_pool.hpp"
#include "cli/setup/key_transfer.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/derived_options.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/key_states.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Role;

namespace {

constexpr std::size_t kInstalledBytesMax = 1U << 20U;

std::string machine_name() {
    std::array<char, 65> name{};
    const bool known = ::gethostname(name.data(), name.size() - 1) == 0 && name[0] != '\0';
    return known ? name.data() : "home";
}

}  // namespace

Result<void> install_cluster_files(const Layout& layout, const fs::path& folder, const char* user) {
    HOLDFAST_TRY(make_folder_at(layout.settings(), Access::kPublic));
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{folder, error}) {
        const fs::path target = layout.settings() / entry.path().filename();
        const bool secret = entry.path().extension() == ".key";
        HOLDFAST_TRY(const std::string content, read_file(entry.path().string(), kInstalledBytesMax));
        HOLDFAST_TRY(write_new_file(target, content, secret ? Access::kPrivate : Access::kPublic));
        if (secret && layout.is_system()) {
            HOLDFAST_TRY(change_owner(target, user));
        }
    }
    if (error) return failure(ErrorCode::kIo, "cannot read " + folder.string() + ": " + error.message());
    return success();
}

Result<void> install_keys(const Layout& layout, const signing::KeystoreLoad& keys) {
    HOLDFAST_TRY(const signing::StoredKeys stored, write_keys(keys, layout.keystores()));
    if (stored.added > 0)
        print_format("Copied %s to %s\n", count_text(stored.added, "key").c_str(), layout.keystores().c_str());
    return layout.is_system() ? change_owner(layout.keystores(), kInstanceUser) : success();
}

Result<OptionValues> install_option_files(const Layout& layout, OptionValues options, const fs::path& base) {
    const fs::path files = layout.settings() / "files";
    HOLDFAST_TRY(OptionValues installed, copy_option_files(std::move(options), base, files, files));
    std::error_code error;
    if (layout.is_system() && fs::exists(files, error)) {
        HOLDFAST_TRY(change_owner(files, kInstanceUser));
    }
    return installed;
}

bool OneMachine::is_configured() const {
    std::error_code error;
    return fs::exists(layout_.file_of("primary"), error);
}

Result<void> OneMachine::check_database_exists() const {
    std::error_code error;
    if (fs::exists(layout_.database(), error)) return success();
    const std::string missing = layout_.database().string() + " is missing, so there is no record of what was signed here. ";
    if (has_other_protectors()) return failure(ErrorCode::kRefused, missing + "Run `sudo holdfast setup rejoin`");
    return failure(
        ErrorCode::kRefused,
        missing + "Check that its disk is mounted. If it is lost, move " + layout_.file_of("primary").string() + " and " +
            layout_.data_of("protector").string() +
            " away and run this again with a recent --slashing-protection-file, at least two epochs after the last signature");
}

Result<void> OneMachine::check_may_configure() const {
    std::error_code error;
    if (!fs::exists(layout_.cluster_file(), error)) return refuse_stored_changes(layout_, kFirstInstance);
    const std::string advice = "; `sudo holdfast check` examines this machine";
    if (!fs::exists(layout_.cluster_folder(), error)) {
        return failure(ErrorCode::kRefused,
                       layout_.cluster_file().string() + " exists, and was not created by this command" + advice);
    }
    if (has_other_protectors()) {
        return failure(ErrorCode::kRefused, "this machine belongs to a cluster of several protectors" + advice +
                                                ". If its configuration is lost, replace it: see docs/operate/recovery.md");
    }
    return success();
}

bool OneMachine::has_other_protectors() const {
    const Result<protection::Cluster> cluster = read_cluster_file(layout_.cluster_file());
    return cluster && cluster.value().members.size() > 1;
}

Result<void> OneMachine::configure(const SetupInputs& inputs) {
    HOLDFAST_TRY(make_cluster(inputs));
    HOLDFAST_TRY(write_protector_file(layout_, {kFirstMember}));
    HOLDFAST_TRY(fill_protector(inputs.history));
    HOLDFAST_TRY(install_keys(layout_, inputs.keys));
    HOLDFAST_TRY(record_key_origin(layout_.settings(), inputs.key_origin));
    // The operator has just chosen the keys, so those of an earlier installation are not missing.
    std::error_code error;
    fs::remove(layout_.data_of(kFirstInstance) / duties::kExpectedKeysFile, error);
    InstancePlan plan{kFirstInstance, inputs.beacon_nodes, inputs.fee_recipient};
    plan.more = inputs.instance_options();
    HOLDFAST_TRY(const OptionValues signers, install_option_files(layout_, inputs.signers.options(), {}));
    for (const auto& [name, value] : signers) plan.more.insert_or_assign(name, value);
    if (!inputs.fee_recipient_file.empty()) {
        HOLDFAST_TRY(prepare_to_follow(layout_, "primary", inputs.fee_recipient_file));
    }
    if (ports_.status != Ports{}.status) plan.listen = "127.0.0.1:" + std::to_string(ports_.status);
    return write_instance_file(layout_, plan);
}

Result<void> make_first_cluster(const Layout& layout, const protection::ChainIdentity& chain, std::uint64_t port) {
    std::error_code error;
    const ClusterFolder folder{layout.cluster_folder()};
    if (!fs::exists(folder.path() / "cluster.toml", error)) {
        NewCluster wanted;
        wanted.cluster = {machine_name(), 1, protection::Mode::kFenced, false, chain, {}};
        wanted.cluster.members = {{kFirstMember, "https://127.0.0.1:" + std::to_string(port)}};
        wanted.machines = {{kFirstMember, Role::kMember}, {kFirstInstance, Role::kInstance}, {kFirstOperator, Role::kOperator}};
        wanted.days = kSetupDays;
        HOLDFAST_TRY(make_folder_at(layout.settings(), Access::kPublic));
        HOLDFAST_TRY(make_cluster_folder(folder.path(), wanted));
        fs::permissions(folder.path(), fs::perms::owner_all, error);
    }
    HOLDFAST_TRY(install_cluster_files(layout, folder.machine_path(kFirstMember), kProtectorUser));
    HOLDFAST_TRY(install_cluster_files(layout, folder.machine_path(kFirstInstance), kInstanceUser));
    HOLDFAST_TRY(install_cluster_files(layout, folder.machine_path(kFirstOperator), "root"));
    return success();
}

Result<void> OneMachine::make_cluster(const SetupInputs& inputs) const {
    HOLDFAST_TRY(make_first_cluster(layout_, inputs.chain, ports_.protector));
    print_format("Created a cluster of one protector: %s\n", layout_.cluster_file().c_str());
    return success();
}

Result<void> OneMachine::fill_protector(const std::string& history) const {
    std::error_code error;
    const bool existed = fs::exists(layout_.database(), error);
    HOLDFAST_TRY(fill_first_protector(layout_, kFirstMember, kFirstOperator, history));
    print_format("%s the slashing-protection database%s\n", existed ? "Kept" : "Created",
                 history.empty() ? "" : ", and imported the slashing-protection file");
    return success();
}

}  // namespace holdfast::cli
