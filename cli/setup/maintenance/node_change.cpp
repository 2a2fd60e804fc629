#include "cli/setup/maintenance/node_change.hpp"

#include <algorithm>
#include <variant>

#include "cli/chains.hpp"
#include "cli/pair/instance_client.hpp"
#include "cli/setup/inputs/node_search.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "instance/config/options.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/output.hpp"
#include "shared/base/release.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

Result<void> check_same_chain(const LocalInstance& local, const std::vector<ProbedNode>& nodes) {
    const Result<protection::Cluster> cluster = read_cluster_file(option_text(local.options, "cluster"));
    if (!cluster) return success();
    const Root& installed = cluster.value().chain.genesis_validators_root;
    for (const ProbedNode& node : nodes) {
        if (!node.chain || node.chain->genesis_validators_root == installed) continue;
        return failure(ErrorCode::kRefused,
                       describe_other_chain(net::redact(node.url), node.chain->genesis_validators_root, installed));
    }
    return success();
}

// Checks the new configuration as the instance will read it, and then the nodes themselves.
Result<void> check_new_nodes(const std::filesystem::path& file, const LocalInstance& local, const instance::NodeList& wanted,
                             bool force) {
    std::string list;
    for (const std::string& url : wanted.urls) list += (list.empty() ? "" : ",") + url;
    instance::Settings settings{local.part == "primary" ? instance::Part::kPrimary : instance::Part::kSecondary};
    const OptionSet::Outcome outcome = instance::make_options(settings).parse(
        {"--config", file.string(), "--beacon-nodes", list, "--attestation-threshold", std::to_string(wanted.needed())});
    if (const auto* problems = std::get_if<Problems>(&outcome)) return failure(ErrorCode::kRefused, problems->front());
    const std::vector<std::string> before = option_list(local.options, "beacon-nodes");
    const std::vector<ProbedNode> nodes = probe_nodes(wanted.urls, std::chrono::seconds{5});
    HOLDFAST_TRY(check_same_chain(local, nodes));
    for (const ProbedNode& node : nodes) {
        const std::string name = net::redact(node.url);
        if (!force && !node.responds() && std::ranges::find(before, node.url) == before.end())
            return failure(ErrorCode::kRefused, name + " does not respond (" + node.problem + "); --force adds it anyway");
    }
    return success();
}

Result<void> write_nodes(const Layout& layout, const LocalInstance& local, const instance::NodeList& wanted) {
    const std::filesystem::path file = layout.file_of(local.part);
    std::error_code error;
    // URLs may hold API keys, and releases up to 0.3.0 wrote this file with mode 0644.
    if (layout.is_system()) {
        HOLDFAST_TRY(change_owner(file, kInstanceUser));
    }
    std::filesystem::permissions(file, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write, error);
    if (error) return failure(ErrorCode::kIo, "cannot make " + file.string() + " private: " + error.message());
    const std::string threshold = wanted.threshold > 0 ? std::to_string(wanted.threshold) : "";
    HOLDFAST_TRY(edit_options_file(file.string(), {{"beacon-nodes", toml_list(wanted.urls)}, {kThresholdOption, threshold}}));
    const std::string data_dir = option_text(local.options, "data-dir");
    if (!data_dir.empty()) std::filesystem::remove(instance::stored_nodes_file(data_dir), error);
    if (error)
        return failure(ErrorCode::kIo, "cannot remove " + instance::stored_nodes_file(data_dir) + ": " + error.message());
    return success();
}

}  // namespace

Result<bool> change_nodes_at(const InstanceAddress& address, const std::string& part, const instance::NodeChange& change) {
    InstanceClient client{address};
    const Result<std::string> body = client.call("POST", "/v1/beacon-nodes", render(change), std::chrono::minutes{2});
    if (!body && body.error().code == ErrorCode::kNotFound)
        return failure(ErrorCode::kRefused, describe_unsupported_release("it"));
    if (!body) return body.error();
    HOLDFAST_TRY(const Json::Value response, parse_object(body.value()));
    print_format("Beacon nodes of the %s: %s\n", part.c_str(), text_in(response, "message").c_str());
    return bool_in(response, "changed");
}

Result<bool> change_local_nodes(const Layout& layout, Services& services, const LocalInstance& local,
                                const instance::NodeChange& change) {
    const Result<InstanceStatus> status = fetch_status(local.address);
    if (!status && status.error().code != ErrorCode::kNobodyThere) {
        return failure(status.error().code, "cannot get the status of the " + local.part + ", so nothing was changed: " +
                                                status.error().message + ". If it is stuck, stop it and repeat this command");
    }
    const bool running = status && (status.value().health.on_duty || status.value().health.performance);
    if (running) {
        Result<bool> changed = change_nodes_at(local.address, local.part, change);
        if (changed || changed.error().code != ErrorCode::kRefused) return changed;
        // The instance may recommend --force, which does not help with a node on another chain.
        std::vector<std::string> urls = change.nodes;
        urls.insert(urls.end(), change.add.begin(), change.add.end());
        HOLDFAST_TRY(check_same_chain(local, probe_nodes(urls, std::chrono::seconds{5})));
        return changed;
    }
    const instance::NodeList before{option_list(local.options, "beacon-nodes"), threshold_in(local.options)};
    HOLDFAST_TRY(const instance::NodeList wanted, changed_list(before, change));
    if (wanted == before) return false;
    HOLDFAST_TRY(check_new_nodes(layout.file_of(local.part), local, wanted, change.force));
    HOLDFAST_TRY(write_nodes(layout, local, wanted));
    if (status && services.starting() != StartMethod::kPrint) {
        print_format("The %s has not finished starting; restarting it with these beacon nodes\n", local.part.c_str());
        HOLDFAST_TRY(services.restart(local.part));
        return true;
    }
    print_format("The %s is not performing duties; it uses these beacon nodes from its next start\n", local.part.c_str());
    return true;
}

}  // namespace holdfast::cli
