// `holdfast distributed identity`.
#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/ask.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/node_link.hpp"
#include "cli/distributed/participant.hpp"
#include "cli/shell_word.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/listen_file.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::ClusterNode;

constexpr const char* kIdentityProgram = "holdfast distributed identity";

struct IdentityOptions {
    std::vector<std::string> urls;
    std::string fault_model;
    std::string listen;
    std::string old;  // folder of a node whose ENR key this one keeps
    bool replace{false};
};

Result<std::vector<ClusterNode>> read_node_entries(const std::string& file, const distributed::ClusterLock& lock) {
    auto loaded = distributed::load_nodes(file);
    if (const auto* wrong = std::get_if<Problems>(&loaded)) return failure(ErrorCode::kMalformed, wrong->front());
    for (const ClusterNode& node : std::get<0>(loaded)) {
        if (const auto good = distributed::check_node(node, lock); !good) return with_context(file, good.error());
    }
    return std::get<0>(std::move(loaded));
}

// Refuses to overwrite an identity without --new.
Result<void> check_no_identity(const IdentityOptions& options, const std::string& file, const char* then) {
    std::error_code error;
    if (!fs::exists(file, error) || options.replace) return success();
    return failure(ErrorCode::kInvalidArgument,
                   file + " already exists: --new replaces it and its certificate, and then " + then);
}

// For a node that has no key shares yet.
Result<void> create_dkg_identity(const IdentityOptions& options, const Words& files, const fs::path& folder) {
    const std::string file = (folder / distributed::kIdentityFile).string();
    if (!files.empty())
        return failure(ErrorCode::kInvalidArgument,
                       "found no " + std::string{distributed::kLockFile} + " in " + folder.string() +
                           ": before a DKG, pass the identity files to `holdfast distributed plan` instead");
    HOLDFAST_TRY(check_no_identity(options, file, "a new plan is needed"));
    const NodeLinkOptions link{.urls = options.urls, .fault_model = options.fault_model};
    HOLDFAST_TRY(make_participant(link, options.old, wall_now(), folder));
    print_format(
        "Send %s to the operator who runs `holdfast distributed plan`; it contains no secrets.\n"
        "Keep the folder on this machine: the node's key shares will be written to it.\n",
        file.c_str());
    return success();
}

Result<void> create_own_identity(const IdentityOptions& options, const distributed::NodeFolder& folder) {
    const std::string file = (folder.path / distributed::kIdentityFile).string();
    HOLDFAST_TRY(check_no_identity(options, file, "all nodes need the new one"));
    HOLDFAST_TRY(const auto key, distributed::read_enr_key(folder.path));
    const NodeLinkOptions link{.node = folder.node, .urls = options.urls, .fault_model = options.fault_model};
    HOLDFAST_TRY(make_link(link, folder.lock, key, wall_now(), folder.path));
    print_format("Send %s to the operators of all other nodes; it contains no secrets.\n", file.c_str());
    return success();
}

// Merges the folder's nodes.toml, its own identity and the given files into nodes.toml.
Result<std::string> join(const distributed::NodeFolder& folder, const Words& files) {
    std::map<std::size_t, ClusterNode> nodes;
    const std::string all = (folder.path / distributed::kNodesFile).string();
    std::vector<std::string> sources;
    for (const std::string& own : {all, (folder.path / distributed::kIdentityFile).string()}) {
        std::error_code error;
        if (fs::exists(own, error)) sources.push_back(own);
    }
    sources.insert(sources.end(), files.begin(), files.end());
    for (const std::string& file : sources) {
        HOLDFAST_TRY(const std::vector<ClusterNode> parts, read_node_entries(file, folder.lock));
        for (const ClusterNode& node : parts) nodes.insert_or_assign(node.index, node);
    }
    std::vector<ClusterNode> known;
    known.reserve(nodes.size());
    for (const auto& [index, node] : nodes) known.push_back(node);
    HOLDFAST_TRY(write_private_file(all, distributed::render_nodes(known)));
    const Problems problems = distributed::check_nodes(known, folder.lock);
    if (problems.empty()) return "All nodes are in " + all + ".\n";
    std::string report = std::to_string(known.size()) + " of " + std::to_string(folder.lock.definition.operators.size()) +
                         " nodes are in " + all + ". Remaining problems:\n";
    for (const std::string& problem : problems) report += "  " + problem + "\n";
    return report;
}

Result<void> set_listen_address(const std::string& address, const distributed::NodeFolder& folder) {
    HOLDFAST_TRY(const std::vector<ClusterNode> nodes,
                 read_node_entries((folder.path / distributed::kNodesFile).string(), folder.lock));
    const auto own = std::ranges::find(nodes, folder.node, &ClusterNode::index);
    if (own == nodes.end()) return failure(ErrorCode::kInvalidArgument, "listen: this node has no URL yet: give --url too");
    HOLDFAST_TRY(const net::Endpoint endpoint, distributed::parse_listen_address(address, own->tls()));
    HOLDFAST_TRY(distributed::write_listen_file(folder.path, endpoint));
    print_format("From its next start this node listens on %s. Its peers still connect to %s.\n", endpoint.text().c_str(),
                 own->urls.front().c_str());
    return success();
}

}  // namespace

int run_distributed_identity(const Words& words) {
    IdentityOptions options;
    OptionSet set{
        kIdentityProgram,
        "create a node's identity (URL and TLS certificate), and import those of the other nodes. In a folder without a "
        "cluster it prepares a node for a DKG (`plan`, `generate`). `create` does all this if one operator runs all nodes",
        "Examples:\n"
        "  holdfast distributed identity mine --url https://10.0.0.1:3610     # new node: writes mine/identity.toml\n"
        "  holdfast distributed identity node0 --url https://10.0.0.1:3610    # writes node0/identity.toml\n"
        "  holdfast distributed identity node0 anna.toml ben.toml carl.toml   # merges them into node0/nodes.toml\n"};
    set.list({.name = "url",
              .value = "URL",
              .help = "URL at which peers reach this node; for a pair, two URLs separated by a comma",
              .in_file = false},
             options.urls);
    set.text({.name = "listen",
              .value = "ADDRESS:PORT",
              .help = "local address to listen on, if it differs from the URL's, for example behind a port mapping",
              .standard = "the URL's port on all addresses",
              .in_file = false},
             options.listen);
    set.text({.name = "fault-model",
              .value = "crash",
              .help = "with --url: assume that nodes may crash but are never Byzantine; must be the same on all nodes",
              .standard = "fewer than a third may be Byzantine",
              .in_file = false},
             options.fault_model);
    set.text({.name = "old",
              .value = "FOLDER",
              .help = "to reshare or add validators: this operator's old node, whose ENR key is kept; without --url, also its "
                      "URL and certificate",
              .in_file = false},
             options.old);
    set.toggle({.name = "new", .help = "replace the existing identity", .in_file = false}, options.replace);
    set.check_with([&options](Problems& problems) {
        if (const auto good = check_fault_model(options.fault_model); !good) problems.push_back(good.error().message);
        if (!options.listen.empty()) {
            const bool tls = options.urls.empty() || net::Url{options.urls.front()}.is_https();
            const auto good = distributed::parse_listen_address(options.listen, tls);
            if (!good) problems.push_back(good.error().message);
        }
        if (options.urls.empty() && !options.fault_model.empty()) problems.emplace_back("fault-model: requires --url");
        if (options.urls.size() > 2) problems.emplace_back("url: expected one URL, or two for a pair");
        for (std::string& url : options.urls) {
            const auto good = check_link_url(url);
            if (!good) return problems.push_back("url: " + good.error().message);
        }
        const bool alike = options.urls.size() < 2 || (net::port_of(options.urls[0]) == net::port_of(options.urls[1]) &&
                                                       options.urls[0].substr(0, 5) == options.urls[1].substr(0, 5));
        if (!alike) problems.emplace_back("url: both machines of a pair must use the same port and the same scheme");
    });
    Words operands;
    const Form form{.program = kIdentityProgram,
                    .operands = "FOLDER FILE...",
                    .operands_min = 1,
                    .operands_max = distributed::kOperatorsMax + 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    std::error_code error;
    const bool has_keys = fs::exists(fs::path{operands.front()} / distributed::kLockFile, error);
    if (!has_keys && !options.listen.empty())
        return fail(kIdentityProgram, "listen: " + operands.front() + " has no key shares yet: set it after `generate`");
    if (options.urls.empty() && options.listen.empty() && options.old.empty() && operands.size() == 1) {
        return fail(kIdentityProgram, std::string{"give this node's URL, for example --url https://10.0.0.1:3610"} +
                                          (has_keys ? ", or the identity files of the other nodes" : ""));
    }
    if (!has_keys) {
        const auto created = create_dkg_identity(options, {operands.begin() + 1, operands.end()}, operands.front());
        return created ? kExitDone : fail(kIdentityProgram, created.error().message);
    }
    if (!options.old.empty()) return fail(kIdentityProgram, operands.front() + " already has key shares: use a new folder");
    const auto folder = distributed::open_node_folder(operands.front());
    if (!folder) return fail(kIdentityProgram, folder.error().message);
    if (!options.urls.empty()) {
        if (const auto created = create_own_identity(options, folder.value()); !created)
            return fail(kIdentityProgram, created.error().message);
    }
    operands.erase(operands.begin());
    if (!options.urls.empty() || !operands.empty()) {
        const auto report = join(folder.value(), operands);
        if (!report) return fail(kIdentityProgram, report.error().message);
        print_text(report.value());
    }
    if (options.listen.empty()) return kExitDone;
    const auto written = set_listen_address(options.listen, folder.value());
    return written ? kExitDone : fail(kIdentityProgram, written.error().message);
}

}  // namespace holdfast::cli
