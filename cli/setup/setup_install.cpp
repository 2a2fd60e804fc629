// `holdfast setup install`: installs a setup bundle on this machine.
#include <algorithm>
#include <set>
#include <variant>

#include "cli/certificates.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/pair/instance_client.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/check/check_deployment.hpp"
#include "cli/setup/check/other_clients.hpp"
#include "cli/setup/earlier_installation.hpp"
#include "cli/setup/first_duty.hpp"
#include "cli/setup/growth/growth.hpp"
#include "cli/setup/growth/member_change.hpp"
#include "cli/setup/growth/new_protector.hpp"
#include "cli/setup/inputs/node_search.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/inputs/rocket_pool.hpp"
#include "cli/setup/inputs/setup_differences.hpp"
#include "cli/setup/installed_archive.hpp"
#include "cli/setup/key_transfer.hpp"
#include "cli/setup/links/control_port_listener.hpp"
#include "cli/setup/links/link_reports.hpp"
#include "cli/setup/links/mapped_address.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/first_sources.hpp"
#include "cli/setup/machine/local_address.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "cli/setup/machine/machine_plan.hpp"
#include "cli/setup/maintenance/replacement_state.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/protector_cluster_view.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/shell_word.hpp"
#include "cli/unfinished_setup.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/duties/registry/settings_source.hpp"
#include "shared/net/peer_certificates.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/signing/keymanager/key_files.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr const char* kUnpackedFolder = ".unpacked";
constexpr const char* kInstallProgram = "holdfast setup install";
constexpr std::size_t kFirstBytesMax = 1U << 20U;
constexpr Duration kLocalNodesLimit = std::chrono::seconds{5};

struct InstallOptions {
    SetupTarget target;
    std::string archive;
    std::vector<std::string> beacon_nodes;
    std::uint64_t threshold{0};
    std::uint64_t status_port{0};
    Duration wait{std::chrono::hours{1}};
    bool rejoin{false};

    // For a command that resumes this one. A URL that may hold a secret becomes a placeholder.
    [[nodiscard]] std::string shown() const {
        std::string words = rejoin ? " --rejoin" : "";
        for (const std::string& url : beacon_nodes)
            words.append(" --beacon-nodes ").append(net::redact(url) == url ? shell_word(url) : "URL");
        if (threshold > 0) words += " --attestation-threshold " + std::to_string(threshold);
        if (status_port > 0) words += " --status-port " + std::to_string(status_port);
        return words;
    }

    void declare(OptionSet& set) {
        target.declare(set);
        set.list({.name = "beacon-nodes",
                  .value = "URL,URL",
                  .help = "beacon nodes of this machine's instance",
                  .standard = "those in the archive, otherwise those found on this machine"},
                 beacon_nodes);
        declare_threshold(set, threshold);
        set.number({.name = "status-port",
                    .value = "PORT",
                    .help = "loopback port of the status page, health and metrics",
                    .standard = "7770, or 7771 for a secondary"},
                   status_port, {1, 65'535});
        set.toggle(
            {.name = "rejoin",
             .help = "after a lost disk: restore slashing protection from the other protectors instead of starting empty",
             .in_file = false},
            rejoin);
        set.duration({.name = "wait", .help = "how long to wait for the other machines, and for the first attestation"}, wait,
                     Duration{}, std::chrono::hours{24});
    }
};

class Installer {
public:
    Installer(const InstallOptions& options, fs::path bundle, MachinePlan plan)
        : options_{options},
          layout_{options.target.layout()},
          bundle_{std::move(bundle)},
          plan_{std::move(plan)},
          services_{layout_, options.target.how()} {}

    // The options that differ from what is installed here.
    [[nodiscard]] Problems differences() const {
        const bool gives_options = !options_.beacon_nodes.empty() || options_.threshold > 0 || options_.status_port != 0;
        if (plan_.instance.empty() && gives_options) {
            print_text(
                "This machine has no instance, so --beacon-nodes, --attestation-threshold and --status-port have no effect\n");
        }
        const Result<OptionValues> installed = read_instance_options(layout_.file_of(plan_.instance));
        if (plan_.instance.empty() || !installed) return {};
        Problems problems = find_node_differences(options_.beacon_nodes, options_.threshold, installed.value());
        std::string listen = option_text(installed.value(), "listen");
        if (listen.empty()) listen = plan_.instance == kFirstInstance ? ":7770" : ":7771";
        if (options_.status_port != 0 && !listen.ends_with(":" + std::to_string(options_.status_port))) {
            problems.push_back("status-port: not applied; set `listen` in " + layout_.file_of(plan_.instance).string() +
                               " and restart the " + plan_.instance);
        }
        return problems;
    }

    Result<void> run() {
        unchanged_ = is_complete();
        HOLDFAST_TRY(check_machine());
        HOLDFAST_TRY(check_not_cancelled(layout_, bundle_, plan_, services_));
        HOLDFAST_TRY(check_keys_not_replaced());
        if (!plan_.instance.empty() && !unchanged_) warn_of_silent_nodes();
        std::error_code error;
        was_installed_ = fs::exists(started_mark(), error) ||
                         (!plan_.instance.empty() && fs::exists(layout_.file_of(plan_.instance), error));
        HOLDFAST_TRY(take_corrected_keys());
        if (plan_.rejoin && !unchanged_ && (!was_installed_ || fs::exists(installation_marker(layout_), error))) {
            HOLDFAST_TRY(write_installation_marker(layout_, options_.archive, options_.shown()));
        }
        HOLDFAST_TRY(install_files());
        HOLDFAST_TRY(take_corrected_addresses());
        HOLDFAST_TRY(write_protector_file(layout_, {plan_.protector}));
        HOLDFAST_TRY(listen_for_mapped_address());
        HOLDFAST_TRY(begin_protector());
        print_format("Protector %s: %s\n", plan_.protector.c_str(), started("protector").c_str());
        if (plan_.instance.empty()) {
            // Without the marker, nobody repeats an interrupted command, so nothing may be left to clean up.
            fs::remove_all(layout_.settings() / kUnpackedFolder, error);
            fs::remove(installation_marker(layout_), error);
            return conclude();
        }
        report_links();
        const bool is_configured = fs::exists(layout_.file_of(plan_.instance), error);
        // The instance is configured last, so that it gets the keys and options of the latest archive.
        if (is_for_growth() && !unchanged_ && !has_instance_data()) {
            if (!is_configured) {
                HOLDFAST_TRY(beacon_nodes());
            }
            HOLDFAST_TRY(wait_for_primary());
        }
        if (!is_configured) {
            HOLDFAST_TRY(prepare_instance());
        }
        HOLDFAST_TRY(start_instance());
        return conclude();
    }

    // Repeats an installation that has deleted its archive: starts what does not run.
    Result<void> run_without_archive() {
        unchanged_ = is_complete();
        was_installed_ = true;
        HOLDFAST_TRY(begin_protector());
        print_format("Protector %s: %s\n", plan_.protector.c_str(), started("protector").c_str());
        if (!plan_.instance.empty()) {
            report_links();
            HOLDFAST_TRY(start_instance());
        }
        return conclude();
    }

private:
    const InstallOptions& options_;
    Layout layout_;
    fs::path bundle_;
    MachinePlan plan_;
    Services services_;
    bool was_installed_{false};  // if so, a missing database means data loss
    bool unchanged_{false};
    bool rejoined_{false};  // the cluster has been in use, so another instance may be on duty
    std::set<std::string> reported_links_;

    // Whether everything is installed and running already.
    [[nodiscard]] bool is_complete() const {
        std::error_code error;
        const auto is_there = [&](const std::string& part) {
            return part.empty() || (fs::exists(layout_.file_of(part), error) &&
                                    (services_.starting() == StartMethod::kPrint || services_.runs(part)));
        };
        return fs::exists(layout_.database(), error) && !fs::exists(layout_.settings() / kFirstClusterFile, error) &&
               is_there("protector") && is_there(plan_.instance);
    }
    // Whether the archive is that of a growth's secondary.
    [[nodiscard]] bool is_for_growth() const {
        std::error_code error;
        return fs::exists(bundle_ / "first.toml", error);
    }
    [[nodiscard]] bool has_instance_data() const {
        std::error_code error;
        const fs::path data = layout_.data_of(plan_.instance);
        return fs::exists(data, error) && !fs::is_empty(data, error);
    }
    // Before the first start, the data directory has at most what this command writes there.
    [[nodiscard]] bool has_instance_run() const {
        std::error_code error;
        return std::ranges::any_of(fs::directory_iterator{layout_.data_of(plan_.instance), error}, [](const fs::path& entry) {
            const std::string name = entry.filename().string();
            return name != keymanager::kStoreFolder && !name.starts_with("last-good-");
        });
    }
    [[nodiscard]] fs::path started_mark() const { return layout_.settings() / kInitializedFile; }
    std::string started(const std::string& part) const {
        return services_.starting() == StartMethod::kPrint
                   ? "start it, now and at each boot, with " + services_.start_instruction(part)
                   : "started";
    }
    void report_links() {
        const auto view = ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector);
        if (view && services_.runs("protector")) static_cast<void>(view.value().wait_for_own_response(kLocalNodesLimit));
        warn_of_links(layout_, plan_.protector, reported_links_);
    }
    // An instance can be ready while the cluster has no protector to spare yet.
    Result<void> conclude() {
        report_links();
        HOLDFAST_TRY(const ProtectorClusterView view,
                     ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector));
        const std::vector<ProtectorProbe> members = view.query();
        if (!plan_.instance.empty() && !std::ranges::all_of(members, &ProtectorProbe::available)) {
            print_format("Keep all machines running until every protector is available. Not yet available: %s\n",
                         view.describe_unavailable(members).c_str());
        }
        // The primary is installed first, when the secondary's beacon nodes are not known yet.
        if (plan_.instance == kSecondInstance) print_text(describe_deployment(layout_, plan_.instance));
        delete_installed_archive(options_.archive);
        print_format("\n%s", next_steps(layout_, plan_.instance).c_str());
        print_result(!unchanged_);
        return success();
    }
    // An instance connects to its own machine's protector, so its mapped address must work from here too. A private address
    // that does not is most likely another machine's.
    [[nodiscard]] bool accepts_address(const std::string& url) const {
        if (may_be_local(url) || (plan_.instance.empty() && is_public_address(net::host_of(url)))) return true;
        const Result<protection::Cluster> installed = read_cluster_file(layout_.cluster_file());
        const protection::ClusterMember* own = installed ? installed.value().member(plan_.protector) : nullptr;
        const bool was_mapped = own != nullptr && own->url == url && !value_in(layout_.file_of("protector"), "listen").empty();
        return was_mapped || is_mapped_here(url);
    }
    Result<void> listen_for_mapped_address() const {
        HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(layout_.cluster_file()));
        const protection::ClusterMember* own = cluster.member(plan_.protector);
        const fs::path file = layout_.file_of("protector");
        if (own == nullptr || was_installed_ || may_be_local(own->url)) return success();
        const std::string listen = usable_listen_address(listen_text(net::host_of(own->url), net::port_of(own->url)));
        print_line(net::host_of(own->url) + " is on no interface here, so the protector listens on " + listen +
                   ". If that address is not mapped to this machine, the archive is for another one");
        return set_value_in(file, "listen", toml_text(listen));
    }
    // Whether this machine waits to join for the first time, so that a corrected archive may replace its certificates.
    [[nodiscard]] bool has_never_joined() const {
        std::error_code error;
        return plan_.rejoin && !fs::exists(layout_.database(), error) && !fs::exists(started_mark(), error) &&
               !fs::exists(layout_.file_of(plan_.instance), error);
    }
    // Whether the archive is for a machine that replaces the one installed here.
    [[nodiscard]] bool replaces_this_machine() const {
        const auto record_in = [this](const fs::path& folder) -> Result<net::CertificateRecord> {
            HOLDFAST_TRY(const std::string text, read_file((folder / (plan_.protector + ".pem")).string(), kFirstBytesMax));
            return net::CertificateRecord::parse(text);
        };
        const auto installed = record_in(layout_.settings());
        const auto packed = record_in(bundle_ / "cluster" / plan_.protector);
        return installed && packed && packed.value().replaced_keys.contains(installed.value().key);
    }
    Result<void> take_corrected_keys() const {
        if (has_never_joined()) {
            for (const std::string& name : {plan_.protector, plan_.instance}) {
                if (name.empty()) continue;
                for (const char* extension : {".key", ".pem"}) fs::remove(layout_.settings() / (name + extension));
            }
        } else if (replaces_this_machine()) {
            // After a rollback of the growth, the database must go too.
            if (!is_for_growth()) {
                HOLDFAST_TRY(check_same_address());
            }
            return failure(ErrorCode::kRefused, options_.archive +
                                                    " replaces the installation on this machine. Stop the services, move " +
                                                    layout_.settings().string() + " and " + layout_.data_of("").string() +
                                                    " away, and install it again");
        }
        return success();
    }
    // Existing files are never overwritten, so another machine's bundle would mix with them, or block the right one later.
    Result<void> check_machine() const {
        const fs::path ours = bundle_ / "cluster" / plan_.protector;
        const auto refuse = [](std::string why) {
            return failure(ErrorCode::kRefused, std::move(why) + "; nothing was changed");
        };
        const fs::path file = layout_.file_of("protector");
        const std::string here = value_in(file, "node-id");
        if (!here.empty() && here != plan_.protector) {
            return refuse("this machine already has the protector " + here + " (" + file.string() + "), and " +
                          options_.archive + " is for the machine of " + plan_.protector);
        }
        const auto authority = read_file((layout_.settings() / "ca.pem").string(), kFirstBytesMax);
        const auto wanted = read_file((ours / "ca.pem").string(), kFirstBytesMax);
        // A renewed CA has the same key.
        const Result<bool> same_key =
            authority && wanted ? is_signed_by(wanted.value(), authority.value()) : Result<bool>{true};
        if (!same_key || !same_key.value()) {
            return refuse("this machine already belongs to another cluster: the CA in " + layout_.settings().string() +
                          " differs from the CA in " + options_.archive + ". To start over, stop the services, and move " +
                          layout_.settings().string() + " and " + layout_.data_of("").string() + " away");
        }
        auto loaded = protection::load_cluster((ours / "cluster.toml").string());
        const auto* cluster = std::get_if<protection::Cluster>(&loaded);
        const auto* member = cluster == nullptr ? nullptr : cluster->member(plan_.protector);
        if (member != nullptr && !accepts_address(member->url)) {
            return refuse(options_.archive + " is for the machine of " + member->url +
                          ", which is not an address of this machine, and a connection to it does not arrive here");
        }
        return success();
    }
    // Only keys that will be installed are tried: a replacement takes effect as soon as a protector sees its certificate.
    Result<void> check_keys_not_replaced() const {
        const fs::path ours = bundle_ / "cluster" / plan_.protector;
        const Result<protection::Cluster> cluster = read_cluster_file(ours / "cluster.toml");
        std::error_code error;
        const bool keeps_keys = !has_never_joined() && fs::exists(layout_.settings() / (plan_.protector + ".pem"), error);
        if (!cluster || keeps_keys) return success();
        const net::TlsFiles files = protection::own_files((ours / "cluster.toml").string(), plan_.protector, {});
        for (const ProtectorProbe& probe : probe_protectors(cluster.value(), files)) {
            if (!probe.problem.contains(net::kReplacedMachine)) continue;
            return failure(ErrorCode::kRefused,
                           probe.member + " refuses the keys in " + options_.archive +
                               ", because their machine was replaced. Install the latest archive, or create one with `holdfast "
                               "setup replace`; nothing was changed");
        }
        return success();
    }
    Result<void> install_files() {
        const fs::path cluster = bundle_ / "cluster";
        HOLDFAST_TRY(install_cluster_files(layout_, cluster / plan_.protector, kProtectorUser));
        if (!plan_.instance.empty()) {
            HOLDFAST_TRY(install_cluster_files(layout_, cluster / plan_.instance, kInstanceUser));
        }
        if (!plan_.operator_name.empty()) {
            HOLDFAST_TRY(install_cluster_files(layout_, cluster / plan_.operator_name, "root"));
        }
        return success();
    }
    Result<void> check_same_address() const {
        const auto address_in = [this](const fs::path& file) {
            const auto view = ProtectorClusterView::open(layout_, file, plan_.protector);
            const protection::ClusterMember* own = view ? view.value().cluster().member(plan_.protector) : nullptr;
            return own == nullptr ? std::string{} : own->url;
        };
        const std::string installed = address_in(layout_.cluster_file());
        const std::string wanted = address_in(bundle_ / "cluster" / plan_.protector / "cluster.toml");
        if (installed == wanted) return success();
        return failure(ErrorCode::kRefused, "this machine is installed as " + installed + ", but the archive is for " + wanted +
                                                ". To change the address, stop the services, move " +
                                                layout_.settings().string() + " aside, and install the archive again");
    }
    // Until this machine is installed completely, a corrected `setup grow` or `setup replace` may bring other addresses. Later,
    // an old archive must not undo a change.
    Result<void> take_corrected_addresses() {
        std::error_code error;
        const fs::path first = layout_.settings() / kFirstClusterFile;
        // During a growth, the secondary's data directory stays empty until the primary uses the final cluster.
        const bool waits = is_for_growth() && fs::exists(layout_.database(), error) && !has_instance_data();
        if (!plan_.rejoin) return success();
        if (was_installed_ && !waits && !fs::exists(first, error)) return check_same_address();
        bool changed = false;
        for (const auto& [from, to] :
             {std::pair{bundle_ / "cluster" / plan_.protector / "cluster.toml", layout_.cluster_file()},
              std::pair{bundle_ / "first.toml", first}}) {
            const Result<std::string> wanted = read_file(from.string(), kFirstBytesMax);
            const Result<std::string> installed = read_file(to.string(), kFirstBytesMax);
            if (!wanted || !installed || wanted.value() == installed.value()) continue;
            HOLDFAST_TRY(rewrite_file(to.string(), wanted.value()));
            changed = true;
        }
        return changed && services_.runs("protector") ? services_.restart("protector") : success();
    }
    // Meanwhile, a growth's secondary serves the link test of `setup grow`, and any other machine reports failing links.
    Result<bool> create_database() {
        constexpr Duration kReportInterval = std::chrono::seconds{15};
        HOLDFAST_TRY(const protection::Cluster cluster, read_cluster_file(layout_.cluster_file()));
        EventLoop loop;
        std::optional<ControlPortListener> listener;
        if (std::error_code error; fs::exists(layout_.settings() / kFirstClusterFile, error) && has_never_joined()) {
            HOLDFAST_TRY(
                listener.emplace(loop, layout_, plan_.instance, cluster).listen(usable_listen_address(plan_.control_listen)));
        }
        WallTime next_report = wall_now() + kReportInterval;
        const auto pause = [&](Duration duration) {
            run_task(loop, sleep_for(loop.clock(), duration));
            if (listener || wall_now() < next_report) return;
            warn_of_links(layout_, plan_.protector, reported_links_);
            next_report = wall_now() + kReportInterval;
        };
        return make_database(layout_, plan_.protector, plan_.rejoin || options_.rejoin || was_installed_, pause);
    }
    Result<void> begin_protector() {
        std::error_code error;
        if (options_.rejoin && fs::exists(layout_.database(), error)) {
            print_text("Keeping the existing database. To replace a stale one, run `holdfast setup rejoin`\n");
        }
        const fs::path first = layout_.settings() / kFirstClusterFile;
        if (is_for_growth() && !fs::exists(layout_.database(), error)) {
            // After the growth, the intermediate cluster no longer exists: a protector that lost its disk joins the final one.
            HOLDFAST_TRY(const ProtectorClusterView view,
                         ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector));
            // The first protector's response counts more than another's, whose database may be from an abandoned growth.
            const bool grown = options_.rejoin || (view.is_in_use() && !view.query().front().elsewhere);
            if (!grown) {
                HOLDFAST_TRY(const std::string text, read_file((bundle_ / "first.toml").string(), kFirstBytesMax));
                HOLDFAST_TRY(write_new_file(first, text, Access::kPublic));
            }
            const fs::path cluster = grown ? layout_.cluster_file() : first;
            HOLDFAST_TRY(set_value_in(layout_.file_of("protector"), "cluster", toml_text(cluster.string())));
        }
        HOLDFAST_TRY(rejoined_, create_database());
        HOLDFAST_TRY(write_new_file(started_mark(), "The protector of this machine has been initialized.\n", Access::kPublic));
        const bool is_there = value_in(layout_.file_of("protector"), "cluster") != first.string();
        if (is_there && fs::exists(first, error) && services_.starting() != StartMethod::kPrint) {
            HOLDFAST_TRY(complete_cluster_change(first));
        }
        HOLDFAST_TRY(services_.start("protector"));
        return is_there ? Result<void>{success()} : follow_others(first);
    }
    // After an interruption in follow_others(), the protector's file may name a cluster that its database has not taken.
    Result<void> complete_cluster_change(const fs::path& first) {
        HOLDFAST_TRY(const ProtectorClusterView view,
                     ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector));
        if (!view.own_status()) {
            HOLDFAST_TRY(change_protector_cluster(layout_, services_, plan_.protector, layout_.cluster_file()));
        }
        std::error_code ignored;
        fs::remove(first, ignored);
        return success();
    }
    // The first machine's protector changes to the final cluster first.
    Result<void> follow_others(const fs::path& first) {
        if (services_.starting() == StartMethod::kPrint) {
            return failure(ErrorCode::kRefused,
                           "joining the cluster restarts this protector, which needs systemd or --start background");
        }
        print_format("Protector %s has joined; waiting for `holdfast setup grow` to reach step 2\n", plan_.protector.c_str());
        HOLDFAST_TRY(const ProtectorClusterView view,
                     ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector));
        HOLDFAST_TRY(view.wait_for_other_protector(options_.wait));
        HOLDFAST_TRY(change_protector_cluster(layout_, services_, plan_.protector, layout_.cluster_file()));
        std::error_code error;
        fs::remove(first, error);
        return success();
    }
    Result<std::vector<std::string>> beacon_nodes() const {
        if (!options_.beacon_nodes.empty()) return options_.beacon_nodes;
        if (!plan_.beacon_nodes.empty()) return plan_.beacon_nodes;
        std::vector<std::string> urls;
        for (const ProbedNode& node : find_local_nodes(default_node_ports(), kLocalNodesLimit)) urls.push_back(node.url);
        if (!urls.empty()) return urls;
        return failure(
            ErrorCode::kNotFound,
            "no beacon node responds on this machine; start one and run this again, or give its URL with --beacon-nodes");
    }
    void warn_of_silent_nodes() const {
        for (const ProbedNode& node :
             probe_nodes(options_.beacon_nodes.empty() ? plan_.beacon_nodes : options_.beacon_nodes, kLocalNodesLimit)) {
            if (node.responds()) continue;
            print_warning("the beacon node " + net::redact(node.url) + " does not respond (" + node.problem +
                          "). If its address is wrong, interrupt this command and repeat it with --beacon-nodes; once the "
                          "instance is configured, use `holdfast set --beacon-nodes`");
        }
    }
    Result<OptionValues> install_options() const {
        std::error_code error;
        if (!fs::exists(bundle_ / "instance.toml", error)) return OptionValues{};
        HOLDFAST_TRY(OptionValues packed, read_options_file((bundle_ / "instance.toml").string()));
        return install_option_files(layout_, std::move(packed), bundle_);
    }
    // Returns whether this machine has the file that `setup pair` found beside the keys.
    Result<bool> follow_fee_recipient_file(OptionValues& options) const {
        const std::string& file = plan_.fee_recipient_file;
        if (file.empty()) return false;
        if (std::error_code error; !fs::exists(file, error)) {
            print_warning(file + " is not on this machine, so the " + plan_.instance +
                          " gets its changes from the other instance. If that machine lacks the file too, the address never "
                          "changes: set `fee-recipient-file` to the file's path or URL at one instance, and restart it");
            return false;
        }
        HOLDFAST_TRY(prepare_to_follow(layout_, plan_.instance, file));
        options.insert_or_assign(keymanager::kFeeRecipientSource, OptionValue::text(file));
        print_line("The fee recipient follows " + file);
        return true;
    }
    // With the archive's pairing key and first sources, if it has any.
    Result<void> create_key_store(bool with_sources) const {
        const fs::path packed = bundle_ / kPackedFirstSources;
        std::error_code error;
        const bool has_sources = with_sources && fs::exists(packed, error);
        const Result<keymanager::PairingKey> key = keymanager::PairingKey::load(bundle_);
        if (!key && !has_sources) return success();
        const fs::path store = layout_.data_of(plan_.instance) / keymanager::kStoreFolder;
        HOLDFAST_TRY(make_folder_at(store.parent_path(), Access::kPrivate));
        HOLDFAST_TRY(make_folder_at(store, Access::kPrivate));
        // A store without a registry counts as damaged.
        keymanager::KeyRegistry registry{plan_.instance};
        if (has_sources) {
            HOLDFAST_TRY(const std::string sources, read_file(packed.string(), SIZE_MAX));
            HOLDFAST_TRY(registry, keymanager::KeyRegistry::parse(sources, plan_.instance));
        }
        HOLDFAST_TRY(keymanager::KeyFiles{store}.save_registry(registry));
        return key ? key.value().save(store) : success();
    }
    // The instance is configured only after a quorum has the slashing-protection data.
    Result<void> prepare_instance() {
        InstancePlan instance{plan_.instance};
        HOLDFAST_TRY(instance.beacon_nodes, beacon_nodes());
        std::error_code error;
        HOLDFAST_TRY(instance.more, install_options());
        const std::uint64_t packed = instance.beacon_nodes.size() > 1 ? threshold_in(instance.more) : 0;
        HOLDFAST_TRY(const std::uint64_t threshold,
                     choose_threshold(instance.beacon_nodes.size(), options_.threshold > 0 ? options_.threshold : packed,
                                      Prompter{!options_.target.yes}));
        instance.more.erase(kThresholdOption);
        if (threshold > 0) instance.more.emplace(kThresholdOption, threshold_value(threshold));
        HOLDFAST_TRY(signing::KeyFolder found, signing::read_key_folder({bundle_ / "keystores", {}, {}, {}, true}));
        HOLDFAST_TRY(const signing::KeystoreLoad keys, open_with_disabled(std::move(found)));
        HOLDFAST_TRY(install_keys(layout_, keys));
        for (const std::string& origin : read_key_origins(bundle_)) {
            HOLDFAST_TRY(record_key_origin(layout_.settings(), origin));
        }
        HOLDFAST_TRY(const bool follows_file, follow_fee_recipient_file(instance.more));
        HOLDFAST_TRY(create_key_store(!follows_file));
        warn_of_stored_changes(layout_, plan_.instance);
        if (fs::exists(bundle_ / "history.json", error)) {
            HOLDFAST_TRY(const ProtectorClusterView view,
                         ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.operator_name));
            HOLDFAST_TRY(view.wait_until_available(view.cluster().quorum, options_.wait));
            HOLDFAST_TRY(import_history(layout_, plan_.operator_name, (bundle_ / "history.json").string()));
        }
        for (const char* option : {"proposer-settings", "fee-recipient-file"}) {
            const std::string file = option_text(instance.more, option);
            if (file.empty() || duties::is_url(file)) continue;
            print_format(
                "`%s` on this machine refers to the copy %s. It applies until the other instance follows a later version\n",
                option, file.c_str());
        }
        HOLDFAST_TRY(install_replacement_state(layout_, bundle_, plan_.instance, instance.more));
        if (const Result<std::string> key = read_file((bundle_ / kPackedPartnerKey).string(), kFirstBytesMax)) {
            HOLDFAST_TRY(
                keymanager::approve_pairing_key(layout_.data_of(plan_.instance) / keymanager::kStoreFolder, key.value()));
        }
        instance.fee_recipient = plan_.fee_recipient;
        instance.control_listen = usable_listen_address(plan_.control_listen);
        instance.primary = plan_.primary;
        if (instance.part == "primary") instance.more.insert_or_assign("expect-secondary", OptionValue::text("yes"));
        if (options_.status_port != 0) instance.listen = "127.0.0.1:" + std::to_string(options_.status_port);
        return write_instance_file(layout_, instance);
    }
    // Waits until the primary uses the final cluster. Before that, the protectors cannot tell its attestations from a
    // doppelganger's. It also waits for the temporary standby's handover, which could otherwise end at this instance.
    Result<void> wait_for_primary() {
        HOLDFAST_TRY(const ProtectorClusterView view,
                     ProtectorClusterView::open(layout_, layout_.cluster_file(), plan_.protector));
        const auto names_standby = [](const ProtectorProbe& probe) {
            return probe.answer && probe.answer->tenure.holder == kStandbyInstance;
        };
        const auto file = [this](const std::string& name) { return (layout_.settings() / name).string(); };
        InstanceClient primary{
            {plan_.primary, plan_.primary, {}, {file("ca.pem"), file(plan_.instance + ".pem"), file(plan_.instance + ".key")}}};
        print_text("Waiting for the primary to switch to the final cluster\n");
        const SteadyTime give_up = primary.clock().steady() + options_.wait;
        while (primary.clock().steady() < give_up) {
            const auto health = primary.health(std::chrono::seconds{2});
            const bool has_switched = health && health.value().configuration.cluster == to_hex(view.cluster().id());
            if (has_switched && (health.value().on_duty || std::ranges::none_of(view.query(), names_standby))) return success();
            primary.sleep(std::chrono::seconds{1});
        }
        return failure(ErrorCode::kTimeout,
                       "the primary at " + plan_.primary +
                           " has not switched yet; resume `holdfast setup grow` there, and run this again");
    }
    Result<void> start_instance() {
        const std::vector<OtherClient> others = find_other_clients(layout_, plan_.instance);
        if (has_instance_run()) {
            warn_of(others);
        } else {
            HOLDFAST_TRY(refuse_beside(others));
        }
        HOLDFAST_TRY(wait_for_survivor(layout_, bundle_, plan_, services_, options_.wait));
        // The other instance may not have responded the first time.
        HOLDFAST_TRY(check_not_cancelled(layout_, bundle_, plan_, services_));
        HOLDFAST_TRY(services_.start(plan_.instance));
        std::error_code ignored;
        fs::remove(installation_marker(layout_), ignored);
        print_format("The %s: %s\n", plan_.instance.c_str(), started(plan_.instance).c_str());
        if (services_.starting() == StartMethod::kPrint) return success();
        HOLDFAST_TRY(wait_for_instance());
        return wait_for_first_sync(layout_, bundle_, plan_, options_.wait);
    }
    Result<void> wait_for_instance() {
        const std::string socket = layout_.socket_of(plan_.instance).string();
        const DutyWait wait{socket, options_.wait, [this] { return services_.runs(plan_.instance); },
                            [this] { return services_.describe_exit(plan_.instance); }};
        return plan_.instance == kFirstInstance && !rejoined_ ? wait_for_first_duty(wait) : wait_until_ready(wait);
    }
};

// `installed`: the plan of this machine, if the archive is gone.
int install(const InstallOptions& options, const std::optional<MachinePlan>& installed) {
    const Layout layout = options.target.layout();
    if (const auto made = make_folder_at(layout.settings(), Access::kPublic); !made) {
        return fail(kInstallProgram, made.error().message);
    }
    const auto lock = MachineLock::take(layout);
    if (!lock) return fail(kInstallProgram, lock.error().message);
    const fs::path unpacked = layout.settings() / kUnpackedFolder;
    std::error_code ignored;
    fs::remove_all(unpacked, ignored);
    Problems differences;
    const auto run = [&]() -> Result<void> {
        if (installed) {
            print_line(options.archive + " does not exist, because an installed archive is deleted; checking the installation");
            Installer installer{options, unpacked, *installed};
            differences = installer.differences();
            return differences.empty() ? installer.run_without_archive() : Result<void>{success()};
        }
        HOLDFAST_TRY(const fs::path bundle, unpack_machine(options.archive, unpacked));
        HOLDFAST_TRY(MachinePlan plan, MachinePlan::read(bundle / "machine.toml"));
        Installer installer{options, bundle, std::move(plan)};
        differences = installer.differences();
        return differences.empty() ? installer.run() : Result<void>{success()};
    };
    const Result<void> done = run();
    fs::remove_all(unpacked, ignored);
    if (!differences.empty()) return complain(kInstallProgram, differences);
    return done ? kExitDone : fail(kInstallProgram, done.error().message);
}

}  // namespace

int run_setup_install(const Words& words) {
    InstallOptions options;
    OptionSet set{kInstallProgram, "install an archive created by `holdfast setup pair`, `grow` or `replace` on this machine",
                  "Example:\n  sudo holdfast setup install primary.tar.gz\n"
                  "\nAfter an interruption, run it again to resume. It overwrites nothing: options that differ from an "
                  "existing\ninstallation are an error. It deletes the archive when the installation has succeeded.\n"};
    options.declare(set);
    Words operands;
    const Form form{.program = kInstallProgram,
                    .repeatable = {"beacon-nodes"},
                    .operands = "one FILE",
                    .operands_min = 1,
                    .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    options.archive = operands.front();
    std::error_code error;
    if (fs::exists(options.archive, error)) return install(options, std::nullopt);
    const std::optional<MachinePlan> installed = find_installed_plan(options.target.layout(), options.archive);
    if (installed) return install(options, installed);
    return complain(kInstallProgram, {options.archive + " does not exist. The `holdfast setup` command that created it can "
                                                        "write it again"});
}

}  // namespace holdfast::cli
