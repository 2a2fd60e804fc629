#include "cli/setup/growth/growth.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <system_error>
#include <variant>

#include "cli/ask.hpp"
#include "cli/cluster/cluster_commands.hpp"
#include "cli/command.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/alarms/alarm_options.hpp"
#include "cli/setup/growth/growth_rollback.hpp"
#include "cli/setup/growth/member_change.hpp"
#include "cli/setup/growth/secondary_pairing.hpp"
#include "cli/setup/key_transfer.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/links/link_survey.hpp"
#include "cli/setup/links/mapped_address.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/derived_options.hpp"
#include "cli/setup/machine/first_sources.hpp"
#include "cli/setup/machine/interrupts.hpp"
#include "cli/setup/machine/local_address.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/maintenance/machine_address.hpp"
#include "cli/setup/maintenance/replacement_keys.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/unfinished_setup.hpp"
#include "healthcheck/times.hpp"
#include "instance/config/options.hpp"
#include "shared/base/file.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/protection/reports/error_message.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Cluster;
using protection::Role;

namespace {

constexpr Duration kProtectorStartLimit = std::chrono::seconds{30};
// Longer than the restart of a protector.
constexpr Duration kMachineLostAfter = std::chrono::seconds{30};

std::string quorum_text(const Cluster& cluster) {
    return std::to_string(cluster.quorum) + " of " + std::to_string(cluster.members.size());
}

// Replaces the installed certificate and key, which keep their owners. Both are written before either is renamed, because a
// mixed pair would stop the next start.
Result<void> replace_credential(const Layout& layout, const fs::path& folder, const std::string& name) {
    constexpr std::size_t kCredentialBytesMax = 1U << 20U;
    const std::string stem = (layout.settings() / name).string();
    for (const auto& [extension, mode] : {std::pair{".pem", 0644U}, std::pair{".key", 0600U}}) {
        HOLDFAST_TRY(const std::string text, read_file((folder / (name + extension)).string(), kCredentialBytesMax));
        HOLDFAST_TRY(write_file(stem + extension + ".new", text, {mode, stem + extension}));
    }
    for (const char* extension : {".pem", ".key"}) fs::rename(stem + extension + ".new", stem + extension);
    return success();
}

Cluster middle_cluster_of(Cluster last) {
    last.members.resize(2);
    last.quorum = 2;
    return last;
}

Result<void> write_cluster_file(const fs::path& file, const Cluster& cluster) {
    return write_file(file.string(), protection::render_cluster(cluster), {0644});
}

// Takes effect at the protector's next start, so that the old machine is refused even before the new one connects.
Result<void> announce_replacements(const Layout& layout, const ClusterFolder& folder, const Cluster& last) {
    const fs::path data = layout.data_of("protector");
    const std::string file = (data / protection::kPeerCertificatesFile).string();
    const Result<std::string> known = read_file(file, protection::kPeerCertificatesBytesMax);
    std::string text = known ? known.value() : "";
    for (const protection::ClusterMember& member : last.members) {
        HOLDFAST_TRY(const std::string certificate, folder.issued(member.name));
        text += certificate;
    }
    return write_file(file, text, {.owner_of = data.string()});
}

}  // namespace

Result<signing::KeystoreLoad> open_folder_keys(const OptionValues& primary) {
    const KeyChoice choice = key_choice_of(primary);
    HOLDFAST_TRY(Installation installation, read_installation(choice, primary, {}, true));
    Prompter no_prompts{false};
    HOLDFAST_TRY(installation.identify({}, no_prompts));
    signing::KeyFolder& found = installation.folder;
    for (auto* files : {&found.keys, &found.disabled_files}) {
        std::erase_if(*files, [&installation](const signing::FoundKey& key) {
            return key.origin == keymanager::kStoreOrigin || installation.entry_of(key).status == duties::KeyStatus::kDeleted;
        });
    }
    // The other instance gets proposer-settings through key sync.
    found.disabled.erase(found.disabled.begin(),
                         found.disabled.begin() + static_cast<std::ptrdiff_t>(installation.disabled_by_proposer_settings));
    HOLDFAST_TRY(signing::KeystoreLoad keys, open_with_disabled(found));
    if (!keys.fee_recipient_files.empty()) {
        print_line("Warning: the secondary gets the current address from " + keys.fee_recipient_files.begin()->second +
                   " in its settings.toml, and does not follow that file; see \"Rocket Pool\" in docs/operate/keys.md");
    }
    if (!keys.defaults.empty()) {
        std::vector<PublicKey> elsewhere = installation.registry.keys();
        std::erase_if(elsewhere, [&installation](const PublicKey& key) {
            return installation.registry.location(key) == duties::KeyLocation::kFolder;
        });
        apply_folder_defaults(keys, elsewhere);
        print_line("Warning: the secondary gets the default_config of " + found.proposer_config +
                   " only for the keys that the primary's files currently list; for other keys, set `proposer-settings` on "
                   "both instances");
    }
    return keys;
}

Result<GrowthClusters> plan_growth(const Cluster& first, const GrowthPlan& plan) {
    if (first.members.size() != 1 || !first.tls()) {
        return failure(ErrorCode::kInvalidArgument,
                       "only a cluster of one protector, as `holdfast setup` creates it, can grow; this one is " +
                           quorum_text(first) + ". Add protectors to it with `holdfast cluster add-member`");
    }
    GrowthClusters made{first, first};
    const std::vector<std::string> hosts = plan.hosts.all();
    made.last.members.clear();
    made.last.quorum = plan.hosts.quorum();
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        const std::uint64_t port = i == 0 ? net::port_of(first.members.front().url) : plan.protector_port;
        const bool on_this_host = net::is_loopback_host(hosts[i]) || hosts[i] == "::1";
        if (i > 0 && on_this_host && port == net::port_of(first.members.front().url)) {
            return failure(ErrorCode::kInvalidArgument,
                           "protector-port: " + hosts[i] + " is on this host, where the first protector will listen on port " +
                               std::to_string(port) + " of all addresses; choose another port with --protector-port");
        }
        made.last.members.push_back({member_name(i), https_url(hosts[i], port)});
    }
    made.middle = middle_cluster_of(made.last);
    HOLDFAST_TRY(protection::check_cluster_change(first, made.middle));
    HOLDFAST_TRY(protection::check_cluster_change(made.middle, made.last));
    return made;
}

Result<void> check_secondary_times(const fs::path& primary_file, Duration slot_duration) {
    instance::Settings settings{instance::Part::kPrimary};
    // Only the times matter here, and they are read even if other options have problems.
    static_cast<void>(instance::make_options(settings).parse({"--config", primary_file.string()}));
    const Problems problems = healthcheck::find_problems(settings.failover_times(), slot_duration);
    if (problems.empty()) return success();
    return failure(ErrorCode::kInvalidArgument, "the secondary would not start: " + problems.front() +
                                                    ". It inherits these options from " + primary_file.string() +
                                                    ": set them there (or as options of `holdfast run`), and run this again; " +
                                                    "see \"Short slots\" in docs/start/setup.md. Nothing was changed");
}

Growth::Growth(Layout layout, Services& services)
    : layout_{std::move(layout)},
      services_{services},
      folder_{layout_.cluster_folder()},
      restart_{layout_, services, folder_} {}

bool Growth::has_begun() const {
    std::error_code error;
    return fs::exists(last_file(), error);
}

bool Growth::is_complete() const {
    const Result<Cluster> cluster = read_cluster_file(layout_.cluster_file());
    return !has_begun() && cluster && cluster.value().members.size() > 1;
}

bool Growth::lacks_secondary() const {
    return is_complete() && value_in(layout_.file_of("primary"), "expect-secondary") == "yes" && invited_secondary_key(layout_);
}

bool Growth::has_left_files() const { return has_begun() || (!is_complete() && invited_secondary_key(layout_)); }

Result<void> Growth::renew_own(const GrowthPlan& plan) const {
    const WallTime now = wall_now();
    // Until the primary has switched clusters, it reaches its protector through the loopback address.
    HOLDFAST_TRY(folder_.equip({kFirstMember, Role::kMember, {}, kLoopbackAddress}, now, kSetupDays, false));
    HOLDFAST_TRY(folder_.equip({kFirstInstance, Role::kInstance, plan.hosts.primary}, now, kSetupDays, false));
    HOLDFAST_TRY(replace_credential(layout_, folder_.machine_path(kFirstMember), kFirstMember));
    return replace_credential(layout_, folder_.machine_path(kFirstInstance), kFirstInstance);
}

Result<std::vector<SetupBundle>> Growth::pack(const GrowthPlan& plan, const std::string& middle) const {
    const std::vector<std::string> hosts = plan.hosts.all();
    HOLDFAST_TRY(const OptionValues primary, read_instance_options(layout_.file_of("primary")));
    HOLDFAST_TRY(const signing::KeystoreLoad keys, open_folder_keys(primary));
    const Result<keymanager::PairingKey> pairing_key = invited_secondary_key(layout_);
    std::vector<SetupBundle> bundles;
    for (std::size_t i = 1; i < hosts.size(); ++i) {
        SetupBundle bundle{hosts[i], {.protector = member_name(i), .rejoin = true}};
        bundle.is_witness = hosts[i] == plan.hosts.witness;
        bundle.overwrites = true;
        if (i == 1) {
            bundle.plan.instance = kSecondInstance;
            bundle.plan.operator_name = kFirstOperator;
            bundle.plan.control_listen = listen_text(hosts[i], plan.control_port);
            bundle.plan.primary = https_url(plan.hosts.primary, plan.control_port);
            bundle.plan.fee_recipient = option_text(primary, "fee-recipient");
            bundle.options = options_for_secondary(with_stored_alarms(primary));
            bundle.options.erase("fee-recipient");
            keymanager::KeyRegistry sources{kSecondInstance};
            for (const char* option : keymanager::kSharedOptions) {
                if (add_first_source(primary, "primary", option, sources)) bundle.options.erase(option);
            }
            if (sources.changes() > 0) bundle.more_files.emplace(kPackedFirstSources, sources.render());
            bundle.keys = &keys;
            if (pairing_key) bundle.pairing_key = &pairing_key.value();
            HOLDFAST_TRY(bundle.more_files[kPackedPartnerKey], pairing_key_of_primary(layout_));
            bundle.first_cluster = middle;
        }
        HOLDFAST_TRY(pack_bundle(folder_, bundles_folder(), bundle));
        bundle.keys = nullptr;
        bundle.pairing_key = nullptr;
        bundles.push_back(std::move(bundle));
    }
    return bundles;
}

// A machine that stays keeps its keys, which it may have installed.
Result<void> Growth::issue_certificates(const GrowthPlan& plan, const Cluster& last) const {
    const net::PeerCertificates known = certificates_in_use(layout_, first_cluster_of(last), kFirstInstance);
    for (std::size_t i = 1; i < last.members.size(); ++i) {
        const std::string& name = last.members[i].name;
        HOLDFAST_TRY(const SetupBundle machine, find_machine(last, name));
        const Result<Cluster> before = read_cluster_file(folder_.machine_path(name) / "cluster.toml");
        const protection::ClusterMember* old = has_begun() && before ? before.value().member(name) : nullptr;
        if (old != nullptr && net::host_of(old->url) == machine.host && name != plan.replaced) {
            HOLDFAST_TRY(folder_.refresh(name));
            continue;
        }
        if (i == 1) {
            HOLDFAST_TRY(invite_secondary(layout_));
        }
        HOLDFAST_TRY(issue_replacements(folder_, known, machine));
    }
    return folder_.refresh(kSecondInstance);
}

Result<void> Growth::check_own_address(const GrowthPlan& plan) const {
    const std::string url = https_url(plan.hosts.primary, plan.control_port);
    const Result<Cluster> last = read_cluster_file(last_file());
    const bool is_known = last && net::host_of(last.value().members.front().url) == plan.hosts.primary;
    if (is_known || may_be_local(url) || is_mapped_here(url)) return success();
    return failure(ErrorCode::kInvalidArgument,
                   "address: " + plan.hosts.primary + " is not an address of this machine, and a connection to its port " +
                       std::to_string(plan.control_port) + " does not arrive here; nothing was changed");
}

Result<std::string> Growth::begin(const GrowthPlan& plan) {
    const bool is_correction = has_begun();
    HOLDFAST_TRY(check_own_address(plan));
    HOLDFAST_TRY(recover());
    HOLDFAST_TRY(Cluster first, read_cluster_file(layout_.cluster_file()));
    if (has_changed_cluster()) first = first_cluster_of(first);
    HOLDFAST_TRY(const GrowthClusters clusters, plan_growth(first, plan));
    HOLDFAST_TRY(const OptionValues primary, read_instance_options(layout_.file_of("primary")));
    HOLDFAST_TRY(check_option_files(options_for_secondary(primary)));
    HOLDFAST_TRY(restart_.check_no_doppelganger());
    HOLDFAST_TRY(check_secondary_times(layout_.file_of("primary"), first.chain.slot_duration));
    const auto is_doppelganger_wait = [](const healthcheck::CheckState& check) {
        return check.is(health::Check::kDoppelganger) && check.planned_until.has_value();
    };
    if (const auto primary_health = restart_.health_of("primary");
        primary_health && std::ranges::any_of(primary_health.value().checks, is_doppelganger_wait)) {
        print_warning(
            "keys are still in their doppelganger check, and can miss their first attestations during the growth. To avoid "
            "that, interrupt this command before step 1, and repeat it once they attest");
    }
    for (const std::string& name : options_to_review(primary)) {
        print_line("The secondary does not inherit `" + name + "`: set it in its secondary.toml if you need it there");
    }
    for (const std::string& note : notes_on_followed(primary)) print_line(note);
    if (has_changed_cluster()) {
        HOLDFAST_TRY(prepare_correction(plan));
    }
    if (!invited_secondary_key(layout_)) {
        HOLDFAST_TRY(invite_secondary(layout_));
    }
    std::error_code ignored;
    fs::remove_all(bundles_folder(), ignored);
    HOLDFAST_TRY(folder_.write_cluster(clusters.last));
    HOLDFAST_TRY(issue_certificates(plan, clusters.last));
    HOLDFAST_TRY(renew_own(plan));
    HOLDFAST_TRY(const std::vector<SetupBundle> bundles, pack(plan, protection::render_cluster(clusters.middle)));
    const std::uint64_t port = net::port_of(first.members.front().url);
    const bool v6 = plan.hosts.primary.contains(':');
    HOLDFAST_TRY(
        set_value_in(layout_.file_of("protector"), "listen", toml_text((v6 ? "[::]:" : "0.0.0.0:") + std::to_string(port))));
    // Takes effect at the primary's next start.
    HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "control-listen",
                              toml_text(usable_listen_address(listen_text(plan.hosts.primary, plan.control_port)))));
    HOLDFAST_TRY(write_cluster_file(middle_file(), clusters.middle));
    HOLDFAST_TRY(write_cluster_file(last_file(), clusters.last));
    const DeferredInterrupt deferred;
    if (has_changed_cluster()) {
        // In a cluster of several, it writes its list of certificates itself.
        HOLDFAST_TRY(services_.stop("protector"));
    }
    const Result<void> announced = announce_replacements(layout_, folder_, clusters.last);
    if (is_correction) {
        HOLDFAST_TRY(restart_protector());
    }
    HOLDFAST_TRY(announced);
    return describe_fault_tolerance(clusters.last.members.size()) + "\n" + bundle_table(bundles_folder(), bundles) + "\n" +
           copy_commands(bundles_folder(), bundles, ::geteuid() == 0);
}

Result<void> Growth::restart_protector(const std::string& once) const {
    HOLDFAST_TRY(ProtectorClusterView view, ProtectorClusterView::open(layout_, layout_.cluster_file(), kFirstMember));
    view.use_addresses_of(first_cluster_of(view.cluster()));
    HOLDFAST_TRY(services_.restart("protector", once));
    if (view.wait_for_own_response(kProtectorStartLimit)) return success();
    return failure(ErrorCode::kUnavailable, "the protector does not respond; " + services_.describe_exit("protector"));
}

bool Growth::has_changed_cluster() const {
    const std::string file = value_in(layout_.file_of("protector"), "cluster");
    const Result<Cluster> cluster = read_cluster_file(file);
    return has_begun() && (!cluster || cluster.value().members.size() > 1);
}

bool Growth::uses_last_cluster() const {
    const auto uses_it = [this](const char* part) {
        const Result<Cluster> cluster = read_cluster_file(value_in(layout_.file_of(part), "cluster"));
        return cluster && cluster.value().members.size() > 2;
    };
    return uses_it("primary") || uses_it("secondary");
}

Result<void> Growth::recover() const {
    // The end of a growth removes it first.
    if (std::error_code error; has_begun() && !fs::exists(middle_file(), error)) {
        HOLDFAST_TRY(const Cluster last, read_cluster_file(last_file()));
        HOLDFAST_TRY(write_cluster_file(middle_file(), middle_cluster_of(last)));
    }
    HOLDFAST_TRY(resume_rollback(layout_, services_));
    if (!has_changed_cluster() || services_.runs("protector")) return success();
    // The interrupted command may also have been changing its cluster.
    return restart_protector("--change-cluster");
}

bool Growth::waits_for_second_protector() const {
    const auto middle = ProtectorClusterView::open(layout_, middle_file(), kFirstMember);
    if (!middle) return false;
    const std::vector<ProtectorProbe> members = middle.value().query();
    return members[0].answer && members[0].answer->state == protection::kStateStarting && !members[1].responds();
}

// Once a third protector has a database, the last cluster replaces the second one. False does not mean that none has one:
// roll_back_growth() checks that.
bool Growth::must_finish_first(const ProtectorClusterView& last) const {
    if (!has_changed_cluster() || waits_for_second_protector()) return false;
    const std::vector<ProtectorProbe> members = last.query();
    const auto has_joined = [](const ProtectorProbe& probe) { return probe.answer.has_value(); };
    return uses_last_cluster() || (!members[1].answer && std::any_of(members.begin() + 2, members.end(), has_joined));
}

Result<std::string> Growth::replace(const std::string& name, const std::string& address) {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
    HOLDFAST_TRY(const SetupBundle machine, find_machine(view.cluster(), name));
    if (machine.plan.protector == kFirstMember) return failure(ErrorCode::kRefused, "this machine is the primary");
    HOLDFAST_TRY(const Cluster cluster, with_address(view.cluster(), machine, address.empty() ? machine.host : address));
    if (must_finish_first(view)) {
        const Result<void> done = run(std::chrono::hours{1});
        if (!done && has_begun()) return done.error();
        return std::string{};
    }
    return begin(
        {pair_hosts_of(cluster), net::port_of(cluster.members[1].url), control_port_of(layout_), machine.plan.protector});
}

PairHosts pair_hosts_of(const Cluster& cluster) {
    const auto host = [&cluster](std::size_t index) { return net::host_of(cluster.members.at(index).url); };
    if (cluster.members.size() == 3) return {host(0), host(1), {}, host(2)};
    return {host(0), host(1), {host(2), host(3)}};
}

Result<GrowthPlan> Growth::stored_plan() const {
    HOLDFAST_TRY(const Cluster last, read_cluster_file(has_begun() ? last_file() : layout_.cluster_file()));
    if (last.members.size() < 3) return failure(ErrorCode::kRefused, "a cluster of " + quorum_text(last) + " is not a pair");
    return GrowthPlan{pair_hosts_of(last), net::port_of(last.members[1].url), control_port_of(layout_)};
}

Result<std::string> Growth::restore_archives() const {
    HOLDFAST_TRY(const GrowthPlan plan, stored_plan());
    std::string middle;
    if (has_begun()) {
        // An earlier release may have begun the growth.
        if (!uses_last_cluster() && !invited_secondary_key(layout_)) {
            HOLDFAST_TRY(invite_secondary(layout_));
        }
        HOLDFAST_TRY(const Cluster last, read_cluster_file(last_file()));
        middle = protection::render_cluster(middle_cluster_of(last));
    }
    HOLDFAST_TRY(const std::vector<SetupBundle> bundles, pack(plan, middle));
    return bundle_table(bundles_folder(), bundles) + "\n" + copy_commands(bundles_folder(), bundles, ::geteuid() == 0);
}

// A protector that may have approved something keeps its address for as long as it runs.
Result<void> Growth::prepare_correction(const GrowthPlan& plan) {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
    const std::vector<ProtectorProbe> members = view.query();
    const std::vector<std::string> hosts = plan.hosts.all();
    if (hosts.size() != members.size())
        return failure(ErrorCode::kRefused,
                       "the growth to " + quorum_text(view.cluster()) + " has begun, so the number of machines cannot change");
    if (must_finish_first(view)) {
        return failure(ErrorCode::kRefused, "the last step has begun: use " +
                                                setup_command(layout_, "replace MACHINE --address HOST") +
                                                ", which also finishes the growth");
    }
    if (plan.control_port != control_port_of(layout_))
        return failure(ErrorCode::kRefused, "control-port: this growth uses " + std::to_string(control_port_of(layout_)));
    const auto changes = [&](std::size_t i) {
        const std::string& url = view.cluster().members[i].url;
        return url != https_url(hosts[i], i == 0 ? net::port_of(url) : plan.protector_port) ||
               members[i].member == plan.replaced;
    };
    const Cluster first = first_cluster_of(view.cluster());
    HOLDFAST_TRY(const Cluster followed, read_cluster_file(value_in(layout_.file_of("primary"), "cluster")));
    const net::TlsFiles tls = protection::own_files(layout_.cluster_file().string(), kFirstMember, {});
    const bool signs_alone = followed.members.size() == 1 && probe_protectors(first, tls).front().answer;
    if (changes(0) && !changes(1) && !signs_alone)
        return failure(ErrorCode::kRefused,
                       "the primary's address is in use, and can change only together with the secondary's");
    for (std::size_t i = 1; i < hosts.size(); ++i) {
        if (!changes(i) || !(members[i].answer || members[i].elsewhere)) continue;
        return failure(ErrorCode::kRefused,
                       members[i].member + " at " + view.cluster().members[i].url +
                           " has already joined, and still responds. To replace it, stop it for good first");
    }
    if (changes(0) || changes(1))
        return signs_alone ? restart_.end_standby() : roll_back_growth(layout_, services_, view, restart_);
    for (std::size_t i = 2; i < hosts.size(); ++i) {
        if (changes(i)) return note_replaced_protector(layout_);
    }
    return success();
}

// The conditions are those for replacing the secondary.
Result<void> Growth::return_to_one_machine() {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
    if (must_finish_first(view)) {
        return failure(ErrorCode::kRefused, "a third protector has joined, so the growth can no longer be cancelled. " +
                                                setup_command(layout_, "grow") + " finishes it, also without a lost secondary");
    }
    const std::vector<ProtectorProbe> members = view.query();
    std::string joined;
    for (std::size_t i = 1; i < members.size(); ++i) {
        if (members[i].answer || members[i].elsewhere)
            joined += (joined.empty() ? "" : " and ") + net::host_of(view.cluster().members[i].url);
    }
    if (!members[1].answer && !members[1].elsewhere) return roll_back_growth(layout_, services_, view, restart_);
    return failure(ErrorCode::kRefused,
                   "the secondary's protector has joined, and still responds. To cancel anyway:\n  1. On " + joined + ", " +
                       kEraseMachineAdvice +
                       ".\n  2. Repeat this command in a terminal.\nDuties then stop, until a doppelganger check of two to "
                       "three epochs has passed");
}

Result<void> Growth::cancel() {
    HOLDFAST_TRY(recover());
    if (has_changed_cluster()) {
        HOLDFAST_TRY(return_to_one_machine());
    }
    HOLDFAST_TRY(const Cluster first, read_cluster_file(layout_.cluster_file()));
    HOLDFAST_TRY(folder_.write_cluster(first));
    HOLDFAST_TRY(const std::vector<Machine> machines, folder_.machines());
    for (const Machine& machine : machines) {
        const bool is_new = machine.name == kSecondInstance || machine.name == kStandbyInstance ||
                            (machine.role == Role::kMember && machine.name != kFirstMember);
        HOLDFAST_TRY(is_new ? folder_.forget(machine.name) : folder_.refresh(machine.name));
    }
    HOLDFAST_TRY(set_value_in(layout_.file_of("protector"), "listen", ""));
    HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "control-listen", ""));
    // The link test has made it listen on all addresses.
    HOLDFAST_TRY(restart_protector());
    for (const fs::path& path : {bundles_folder(), ssh_growth_marker(layout_)}) fs::remove_all(path);
    HOLDFAST_TRY(remove_own_files());
    withdraw_invitation(layout_);
    return success();
}

std::string Growth::describe_unfinished() const {
    const std::string resume = resume_growth_command(layout_);
    const std::string cancel = setup_command(layout_, "grow --cancel");
    if (is_complete()) {
        std::error_code error;
        return "The secondary has never run, so there is no failover. " +
               (fs::exists(ssh_growth_marker(layout_), error)
                    ? "Resume with " + resume
                    : "Repeat `holdfast setup install` on its machine; " + resume + " writes its archive again");
    }
    if (!has_changed_cluster()) {
        return "This machine still signs alone. Resume with " + resume + ", adding all addresses if one was wrong, or end " +
               "the growth with " + cancel;
    }
    return "Until the growth is finished, duties may need both of the first two machines. Resume with " + resume + ". " +
           (uses_last_cluster() ? "If a machine is lost, " + setup_command(layout_, "grow") + " finishes without it"
                                : "If a machine is lost, give it another address, replace it with " +
                                      setup_command(layout_, "replace MACHINE") + ", or return to one machine with " + cancel) +
           ". " + leaving_during_growth(layout_.settings());
}

// 2 of 2 is less available than one machine, so the growth enters it only when it can also leave it.
Result<void> Growth::wait_for_machines(Duration limit) const {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
    // An interrupted step 1 has passed the test.
    if (has_changed_cluster()) return success();
    // So far it listens only on the loopback address, and has no certificate for the other.
    if (!view.query().front().responds()) {
        HOLDFAST_TRY(restart_protector());
    }
    HOLDFAST_TRY(wait_for_links(layout_, view, true, limit));
    print_line("All machines reach each other in both directions");
    return success();
}

Result<void> Growth::check_same_machines(const GrowthPlan& plan) const {
    HOLDFAST_TRY(const Cluster last, read_cluster_file(has_begun() ? last_file() : layout_.cluster_file()));
    const std::vector<std::string> hosts = plan.hosts.all();
    const bool names_protectors = hosts.size() > 2;
    bool same = !names_protectors || hosts.size() == last.members.size();
    std::string begun;
    for (std::size_t i = 0; i < last.members.size(); ++i) {
        const std::string& url = last.members[i].url;
        const bool names_port = i > 0 && plan.protector_port != GrowthPlan{}.protector_port;
        const std::uint64_t port = names_port ? plan.protector_port : net::port_of(url);
        if (i < hosts.size() && !hosts[i].empty() && https_url(hosts[i], port) != url) same = false;
        begun += (i == 0 ? "" : ", ") + url;
    }
    const bool names_control_port = has_begun() && plan.control_port != GrowthPlan{}.control_port;
    if (same && (!names_control_port || plan.control_port == control_port_of(layout_))) return success();
    if (!has_begun()) {
        return failure(ErrorCode::kInvalidArgument,
                       "the addresses were not applied: this is already a pair on other machines (" + begun +
                           "); see `holdfast setup replace --help` for changing them");
    }
    return failure(ErrorCode::kInvalidArgument,
                   "a growth to " + quorum_text(last) + " with other machines is in progress (" + begun +
                       "); run this without addresses to finish it, or with all addresses to correct them");
}

Result<void> Growth::run(Duration limit) {
    HOLDFAST_TRY(recover());
    for (bool over = false; !over;) {
        HOLDFAST_TRY(over, step(limit));
    }
    HOLDFAST_TRY(finish());
    if (left_out_.empty()) return success();
    return failure(ErrorCode::kUnavailable, "the growth has finished without the machine `" + left_out_ +
                                                "`, which does not respond. Another failure stops all duties. Repeat `holdfast "
                                                "setup install` there, or run " +
                                                setup_command(layout_, "replace " + left_out_) + " here");
}

Result<bool> Growth::step(Duration limit) {
    HOLDFAST_TRY(const Cluster middle, read_cluster_file(middle_file()));
    HOLDFAST_TRY(const Cluster last, read_cluster_file(last_file()));
    HOLDFAST_TRY(const ProtectorClusterView in_middle, ProtectorClusterView::open(layout_, middle_file(), kFirstMember));
    HOLDFAST_TRY(const ProtectorClusterView in_last, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
    const auto health = restart_.health_of("primary");
    const std::string follows = health ? health.value().configuration.cluster : std::string{};
    const bool standby_running = services_.runs("secondary");
    if (follows == to_hex(last.id()) && !standby_running) {
        HOLDFAST_TRY(restart_.end_standby());
        return true;
    }
    if (in_last.own_status()) {
        HOLDFAST_TRY(follow(last_file(), limit));
        return true;
    }
    if (follows == to_hex(middle.id()) && !standby_running) {
        print_line("Step 2 of 2: changing the protector cluster to " + quorum_text(last));
        // The one-protector cluster no longer approves anything, so commands on this machine must use the intermediate one.
        HOLDFAST_TRY(write_cluster_file(layout_.cluster_file(), middle));
        HOLDFAST_TRY(change_protector_cluster(layout_, services_, kFirstMember, last_file()));
    } else if (in_middle.own_status()) {
        HOLDFAST_TRY(follow(middle_file(), limit));
    } else {
        HOLDFAST_TRY(wait_for_machines(limit));
        print_line("Step 1 of 2: changing the protector cluster to 2 of 2. Keep both machines running until step 2 is done");
        HOLDFAST_TRY(change_protector_cluster(layout_, services_, kFirstMember, middle_file()));
    }
    return false;
}

// Without the second protector, 2 of 2 signs nothing, so a quorum of the last cluster is enough.
Result<void> Growth::wait_for_last_cluster(const ProtectorClusterView& view, Duration limit) {
    const WallTime give_up = wall_now() + limit;
    WallTime last_seen = wall_now();
    for (std::string shown;; pause_for(std::chrono::seconds{1})) {
        const std::vector<ProtectorProbe> members = view.query();
        const auto available = static_cast<std::size_t>(std::ranges::count_if(members, &ProtectorProbe::available));
        if (available == members.size()) return success();
        const auto lost = std::ranges::find_if_not(members, &ProtectorProbe::responds);
        if (lost == members.end() || (lost->member != member_name(1) && !uses_last_cluster())) {
            last_seen = wall_now();
        } else if (available >= view.cluster().quorum && wall_now() - last_seen >= kMachineLostAfter) {
            left_out_ = find_machine(view.cluster(), lost->member).value().name();
            return success();
        }
        std::string missing = view.describe_unavailable(members);
        if (wall_now() - last_seen >= kMachineLostAfter && waits_for_second_protector()) {
            missing +=
                ". No duties are performed until the secondary's protector runs. If that machine is lost, interrupt this "
                "command and run " +
                setup_command(layout_, "replace secondary") + ", or " + setup_command(layout_, "grow --cancel");
        } else if (lost != members.end() && lost->member == member_name(1) && wall_now() - last_seen >= kMachineLostAfter) {
            missing += ". Do not restart this machine's protector meanwhile: it would wait for the secondary's";
        }
        if (std::exchange(shown, missing) != missing) print_line("Waiting for " + missing);
        if (wall_now() >= give_up) return failure(ErrorCode::kTimeout, "timed out waiting for " + missing);
    }
}

// A handover needs a quorum of the primary's present cluster.
Result<void> Growth::switch_without_standby() {
    print_line("The machine `" + left_out_ + "` does not respond; restarting the primary with the other protectors");
    HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "expect-secondary", toml_text("yes")));
    HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "cluster", toml_text(last_file().string())));
    HOLDFAST_TRY(restart_.end_standby());
    HOLDFAST_TRY(services_.restart("primary"));
    return restart_.wait_for("primary");
}

Result<void> Growth::follow(const fs::path& cluster_file, Duration limit) {
    HOLDFAST_TRY(const ProtectorClusterView view, ProtectorClusterView::open(layout_, cluster_file, kFirstMember));
    HOLDFAST_TRY(cluster_file == last_file() ? wait_for_last_cluster(view, limit)
                                             : view.wait_until_available(view.cluster().members.size(), limit));
    if (!left_out_.empty()) return switch_without_standby();
    // A machine may have failed, or got another address, since the first test.
    if (!services_.runs("secondary")) {
        HOLDFAST_TRY(const ProtectorClusterView last, ProtectorClusterView::open(layout_, last_file(), kFirstMember));
        HOLDFAST_TRY(wait_for_links(layout_, last, false, limit));
    }
    print_line("All protectors are available; switching the primary to " + quorum_text(view.cluster()));
    // The secondary starts only after the last switch.
    if (cluster_file == last_file()) {
        HOLDFAST_TRY(set_value_in(layout_.file_of("primary"), "expect-secondary", toml_text("yes")));
    }
    return restart_.run(cluster_file);
}

Result<void> Growth::finish() const {
    HOLDFAST_TRY(const Cluster last, read_cluster_file(last_file()));
    HOLDFAST_TRY(write_cluster_file(layout_.cluster_file(), last));
    for (const char* part : {"protector", "primary"}) {
        HOLDFAST_TRY(set_value_in(layout_.file_of(part), "cluster", toml_text(layout_.cluster_file().string())));
    }
    // Each machine has its own copy by now.
    HOLDFAST_TRY(delete_archives());
    return remove_own_files();
}

Result<void> Growth::delete_archives() const {
    std::error_code error;
    fs::remove_all(bundles_folder(), error);
    if (error) return failure(ErrorCode::kIo, "cannot remove " + bundles_folder().string() + ": " + error.message());
    return success();
}

Result<void> Growth::remove_own_files() const {
    forget_replaced_protectors(layout_);
    const std::string standby = (layout_.settings() / kStandbyInstance).string();
    // The final cluster's file marks the growth as unfinished, so it goes last.
    for (const fs::path& file : {fs::path{standby + ".pem"}, fs::path{standby + ".key"}, middle_file(), last_file()}) {
        std::error_code error;
        fs::remove(file, error);
        if (error) return failure(ErrorCode::kIo, "cannot remove " + file.string() + ": " + error.message());
    }
    return success();
}

}  // namespace holdfast::cli
