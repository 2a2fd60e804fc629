#include "cli/setup/node_change.hpp"

#include <algorithm>
#include <cstdio>
#include <variant>

#include "cli/ask.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/setup/config_files.hpp"
#include "cli/setup/first_duty.hpp"
#include "cli/setup/machine_files.hpp"
#include "cli/setup/node_search.hpp"
#include "cli/setup/node_threshold.hpp"
#include "instance/config/options.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

class NodeChanger {
public:
    NodeChanger(const Layout& layout, Services& services, const LocalInstance& instance, const NodeChange& change)
        : file_{layout.file_of(instance.part)}, layout_{layout}, services_{services}, instance_{instance}, change_{change} {}

    Result<bool> run() {
        const Result<InstanceStatus> status = fetch_status(instance_.address);
        const bool same_file = change_.nodes == before_.nodes && change_.threshold == before_.threshold;
        if (same_file && (!status || uses_new_nodes(status.value()))) return false;
        HOLDFAST_TRY(check_new_nodes());
        if (!status) {
            HOLDFAST_TRY(write(change_));
            std::printf("The %s is not running; it uses the new beacon nodes from its next start\n", instance_.part.c_str());
            return true;
        }
        if (services_.starting() == StartMethod::kPrint) {
            return failure(ErrorCode::kRefused, "this restarts the instance, which needs systemd or --start background");
        }
        HOLDFAST_TRY(const bool handed_over, leave_duty(status.value()));
        Result<void> done = restart_with(change_);
        if (!done) {
            const Result<void> restored = restart_with(before_);
            done = failure(done.error().code,
                           done.error().message + "\n" +
                               (restored ? "The previous beacon nodes are in use again"
                                         : "The previous beacon nodes did not work either: " + restored.error().message));
        }
        const bool back = !handed_over || move_duty(instance_.part == "primary" ? run_failback : run_failover);
        HOLDFAST_TRY(done);
        if (!back) return failure(ErrorCode::kRefused, "the beacon nodes are changed, but duty is still at the other instance");
        return true;
    }

private:
    std::filesystem::path file_;
    const Layout& layout_;
    Services& services_;
    const LocalInstance& instance_;
    const NodeChange& change_;
    NodeChange before_{option_list(instance_.options, "beacon-nodes"), threshold_in(instance_.options)};

    [[nodiscard]] std::uint64_t needed() const {
        return change_.threshold > 0 ? change_.threshold : change_.nodes.size() / 2 + 1;
    }

    // An interrupted run may have changed only the file.
    [[nodiscard]] bool uses_new_nodes(const InstanceStatus& status) const {
        const auto origin = [](const Json::Value& node) { return net::origin(text_in(node, "url")); };
        std::vector<std::string> used;
        for (const Json::Value& node : items(part(part(status.all, "beacon_nodes"), "nodes"))) used.push_back(origin(node));
        return status.health.configuration.threshold == needed() &&
               std::ranges::equal(used, change_.nodes, {}, {}, [](const std::string& url) { return net::origin(url); });
    }

    // Checks the new configuration as the instance will read it, and then the nodes themselves.
    [[nodiscard]] Result<void> check_new_nodes() const {
        std::string list;
        for (const std::string& url : change_.nodes) list += (list.empty() ? "" : ",") + url;
        instance::Settings settings{instance_.part == "primary" ? instance::Part::kPrimary : instance::Part::kSecondary};
        const OptionSet::Outcome outcome = instance::make_options(settings).parse(
            {"--config", file_.string(), "--beacon-nodes", list, "--attestation-threshold", std::to_string(needed())});
        const auto refuse = [](const std::string& why) { return failure(ErrorCode::kRefused, why + "; nothing was changed"); };
        if (const auto* problems = std::get_if<Problems>(&outcome)) return refuse(problems->front());
        std::uint64_t synced = 0;
        for (const ProbedNode& node : probe_nodes(change_.nodes, std::chrono::seconds{5})) {
            const std::string name = net::redact(node.url);
            if (node.chain && settings.cluster &&
                node.chain->genesis_validators_root != settings.cluster->chain.genesis_validators_root) {
                return refuse(name + " is on another chain");
            }
            const bool is_new = std::ranges::find(before_.nodes, node.url) == before_.nodes.end();
            if (is_new && !node.responds() && !change_.force)
                return refuse(name + " does not respond (" + node.problem + "); --force adds it anyway");
            if (node.responds() && !node.sync.is_syncing && !node.sync.is_optimistic) ++synced;
        }
        if (synced >= needed() || change_.force) return success();
        return refuse("only " + std::to_string(synced) + " of these beacon nodes are synced, and " + std::to_string(needed()) +
                      " are needed; --force uses them anyway");
    }

    [[nodiscard]] bool move_duty(int (*command)(const Words&)) const {
        return command({"--socket", instance_.address.socket, "--wait", "120s"}) == kExitDone;
    }

    // Returns whether duty was handed over. Without a standby, waits for a gap between duties.
    [[nodiscard]] Result<bool> leave_duty(InstanceStatus status) const {
        if (!status.health.on_duty) return false;
        if (bool_in(part(status.all, "other"), "ready")) {
            if (move_duty(instance_.part == "primary" ? run_failover : run_failback)) return true;
            return failure(ErrorCode::kRefused, "the other instance did not take over; nothing was changed");
        }
        const WallTime give_up = wall_now() + change_.wait;
        const auto can_sign = [&status] { return status.health.performance && status.health.performance->able; };
        for (bool said = false; !change_.force && can_sign() && !bool_in(part(status.all, "restart"), "safe_now");
             said = true) {
            const std::string why = text_in(part(status.all, "restart"), "sentence");
            if (wall_now() >= give_up) {
                return failure(ErrorCode::kTimeout, "nothing was changed, because a restart could cost a duty (" + why +
                                                        "); --force restarts anyway");
            }
            if (!said) std::printf("No other instance is ready; waiting for a gap between duties (%s)\n", why.c_str());
            std::fflush(stdout);
            pause_for(std::chrono::milliseconds{500});
            HOLDFAST_TRY(status, fetch_status(instance_.address));
        }
        return false;
    }

    [[nodiscard]] Result<void> write(const NodeChange& wanted) const {
        // Node providers put API keys in their URLs.
        if (std::ranges::any_of(wanted.nodes, [](const std::string& url) { return !net::secrets_of(url).empty(); })) {
            if (layout_.is_system()) {
                HOLDFAST_TRY(change_owner(file_, kInstanceUser));
            }
            std::error_code error;
            std::filesystem::permissions(file_, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write,
                                         error);
            if (error) return failure(ErrorCode::kIo, "cannot make " + file_.string() + " private: " + error.message());
        }
        // The file is valid after each step.
        HOLDFAST_TRY(set_value_in(file_, kThresholdOption, ""));
        HOLDFAST_TRY(set_value_in(file_, "beacon-nodes", toml_list(wanted.nodes)));
        return set_value_in(file_, kThresholdOption, wanted.threshold > 0 ? std::to_string(wanted.threshold) : "");
    }

    Result<void> restart_with(const NodeChange& wanted) {
        HOLDFAST_TRY(write(wanted));
        std::printf("Restarting the %s\n", instance_.part.c_str());
        std::fflush(stdout);
        HOLDFAST_TRY(services_.restart(instance_.part));
        return wait_until_ready({instance_.address.socket, std::chrono::minutes{30},
                                 [this] { return services_.runs(instance_.part); },
                                 [this] { return services_.describe_exit(instance_.part); }});
    }
};

}  // namespace

Result<bool> change_beacon_nodes(const Layout& layout, Services& services, const LocalInstance& instance,
                                 const NodeChange& change) {
    return NodeChanger{layout, services, instance, change}.run();
}

}  // namespace holdfast::cli
