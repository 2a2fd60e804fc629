// `holdfast distributed test`.
#include <algorithm>
#include <cmath>
#include <utility>

#include "cli/ask.hpp"
#include "cli/distributed/checklist.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/node_requests.hpp"
#include "cli/request_loop.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/task_group.hpp"
#include "shared/base/text.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

using distributed::Finding;
using distributed::NodesView;

constexpr const char* kTestProgram = "holdfast distributed test";
constexpr Duration kSettleTime = std::chrono::seconds{2};
constexpr int kPreviewPolls = 20;  // one per kSettleTime: over three slots on mainnet
constexpr Duration kRelayTimeout = std::chrono::seconds{3};

// The lock has been verified, so only its remarks and the problems of the other files are printed.
void test_files(const distributed::NodeFolder& folder, Checklist& list) {
    const distributed::Report report = [&list](const Finding& finding) {
        return (finding.passed() && finding.unverified.empty()) || list.add(finding);
    };
    distributed::check_lock(folder.lock, report);
    distributed::check_addresses(folder.lock, report);
    distributed::check_node_files(folder.lock, folder.node, folder.path, report);
    if (const auto newest = distributed::check_not_superseded(folder.path); !newest) list.add({"lock", newest.error().message});
    if (list.failed() == 0) list.add({"lock, addresses, key shares and deposit data in " + folder.path.string(), ""});
}

// It reports no obstacle, but cannot know that yet.
bool is_unconfirmed(const NodeResponse& response) {
    if (!response.view || !response.view->awaits_preview) return false;
    const std::optional<distributed::Readiness>& readiness = response.view->nodes[response.view->me].readiness;
    return readiness && readiness->can_sign();
}

// What the nodes know of each other travels in heartbeats, so it is incomplete just after a node has started.
NodeResponses request_settled_views(const distributed::TransportSettings& settings) {
    NodeResponses all = request_views(settings);
    for (int poll = 0; poll < kPreviewPolls && std::ranges::any_of(all, is_unconfirmed); ++poll) {
        pause_for(kSettleTime);
        all = request_views(settings);
    }
    const auto is_fine = [](const NodeResponse& response) {
        return !response.view || distributed::node_problems(*response.view).empty();
    };
    if (std::ranges::all_of(all, is_fine)) return all;
    pause_for(kSettleTime);
    return request_views(settings);
}

// The first problem that a responding node has with this one.
template <class Find>
std::string first_problem(const NodeResponses& all, Find find) {
    for (const NodeResponse& response : all) {
        const std::string problem = response.view ? find(*response.view) : "";
        if (!problem.empty()) return "seen from " + distributed::name_of_node(response.view->me) + ": " + problem;
    }
    return "";
}

std::string clock_problem(const NodeResponses& all, std::size_t node) {
    bool measured = false;
    std::string problem = first_problem(all, [&](const NodesView& view) -> std::string {
        for (std::size_t other = 0; other < view.nodes.size(); ++other)
            measured = measured || ((view.me == node || other == node) && view.nodes[other].clock_ahead);
        if (!view.nodes[node].clock_is_off()) return "";
        return "it differs by " + std::to_string(std::llround(to_ms(std::chrono::abs(*view.nodes[node].clock_ahead)))) +
               " ms; check time synchronization on both machines";
    });
    return measured ? problem : "no node that responded has measured it";
}

// Compares the newest epoch that two nodes both know. A node fails unless most of them have its checkpoints.
std::string checkpoint_problem(const NodeResponses& all, const NodesView& view) {
    std::size_t same = 0;
    std::size_t different = 0;
    for (const NodeResponse& other : all) {
        std::optional<bool> equal;
        for (const auto& [epoch, hash] : view.checkpoints) {
            if (other.view && other.view->checkpoints.contains(epoch)) equal = other.view->checkpoints.at(epoch) == hash;
        }
        if (equal) ++(*equal ? same : different);
    }
    if (different == 0 || same > different) return "";
    return "they differ from those of " + count_text(different, "other node") +
           "; compare its beacon nodes with a block explorer";
}

void test_node(const NodeResponses& all, std::size_t node, Checklist& list) {
    const std::string name = distributed::name_of_node(node);
    const distributed::NodeView* reported = report_of(all, node);
    if (reported == nullptr) {
        list.add({name, "it does not respond: " + all[node].error});
        return;
    }
    std::string obstacles = "its release does not report them";
    if (reported->readiness) obstacles = reported->readiness->describe();
    if (is_unconfirmed(all[node])) obstacles = "it does not know yet whether its protectors would approve; repeat the test";
    list.add({name + ": beacon nodes, protectors and signer", obstacles});
    list.add({name + ": links to its peers", first_problem(all, [node](const NodesView& view) -> std::string {
                  const distributed::NodeView& seen = view.nodes[node];
                  if (std::string mismatch = distributed::mismatch_of(view, node); !mismatch.empty()) return mismatch;
                  return seen.doubled || !seen.heard || !view.receives(node) ? view.obstacle(node)
                                                                             : view.relay_dependency(node);
              })});
    // The test signature needs no beacon node, so it does not show that a node performs its duties.
    const std::string idle =
        first_problem(all, [node](const NodesView& view) { return view.nodes[node].idle ? view.obstacle(node) : ""; });
    if (!idle.empty()) list.add({name + ": recent attestations", idle});
    const std::string difference = first_problem(all, [node](const NodesView& view) { return view.difference(node); });
    list.add({name + ": lock, fee recipients and builders",
              all[node].locks_differ ? "the two machines of its pair have different locks" : difference});
    if (const auto& view = all[node].view; view && !view->checkpoints.empty())
        list.add({name + ": checkpoints", checkpoint_problem(all, *view)});
    list.add({name + ": clock", clock_problem(all, node)});
}

// builder-specs: GET /eth/v1/builder/status. MEV-Boost responds with 200 if one of its relays does.
Task<void> request_relay_status(net::HttpClient& http, Clock& clock, std::string url, Finding& finding) {
    net::HttpRequest request;
    request.url = net::join_url(url, "/eth/v1/builder/status");
    const SteadyTime began = clock.steady();
    const Result<net::HttpResponse> response = co_await http.send(std::move(request), began + kRelayTimeout);
    finding.what = "relay " + net::redact(url);
    if (!response) {
        finding.problem = response.error().message;
    } else if (response.value().status != 200) {
        finding.problem = "it responded with status " + std::to_string(response.value().status);
    } else {
        finding.what += ", " + std::to_string(std::llround(to_ms(clock.steady() - began))) + " ms from this machine";
    }
}

void test_relays(const std::vector<std::string>& urls, Checklist& list) {
    RequestLoop loop;
    std::vector<Finding> findings(urls.size());
    TaskGroup tasks{loop.executor()};
    for (std::size_t i = 0; i < urls.size(); ++i)
        tasks.spawn("relay status", request_relay_status(*loop.http, loop.clock(), urls[i], findings[i]));
    loop.finish(tasks);
    for (const Finding& finding : findings) list.add(finding);
}

Result<void> test_cluster(const std::string& path, const std::vector<std::string>& relays) {
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    HOLDFAST_TRY(const distributed::TransportSettings settings, distributed::read_transport_settings(folder));
    Checklist list;
    test_files(folder, list);
    const NodeResponses all = request_settled_views(settings);
    for (std::size_t node = 0; node < all.size(); ++node) test_node(all, node, list);
    test_relays(relays, list);
    if (const auto signatures = request_test_signatures(settings)) {
        SystemRandom random;
        distributed::check_test_signatures(folder.lock, signatures.value(), random,
                                           [&list](const Finding& finding) { return list.add(finding); });
    } else {
        list.add({"threshold signature", signatures.error().message});
    }
    if (list.failed() > 0) {
        return failure(ErrorCode::kRefused, std::to_string(list.failed()) + " of " + std::to_string(list.total()) +
                                                " tests failed: do not deposit yet");
    }
    print_cluster_summary(folder.lock, folder.path);
    list.print_unverified();
    if (relays.empty()) print_line("No relays were tested. If the nodes use MEV-Boost, give --relays.");
    return success();
}

}  // namespace

int run_distributed_test(const Words& words) {
    std::vector<std::string> relays;
    OptionSet set{
        kTestProgram,
        "test a running DV cluster before the deposit: files, peers, clocks, beacon nodes, protectors and relays. All "
        "nodes then sign a message that cannot be slashed with all their shares",
        "Examples:\n  holdfast distributed test /etc/holdfast/node --relays http://127.0.0.1:18550\n"
        "\nExit codes: 0 all nodes passed, 1 a test failed, 2 usage error.\n"};
    set.list({.name = "relays",
              .value = "URL,URL",
              .help = "relays or MEV-Boost, to be reached from this machine",
              .standard = "none",
              .in_file = false},
             relays);
    set.check_with([&relays](Problems& problems) {
        for (const std::string& url : relays) {
            if (const auto valid = net::check_url(url); !valid) problems.push_back("relays: " + valid.error().message);
        }
    });
    Words operands;
    if (const auto code = read_words(set, {kTestProgram, {}, "FOLDER", 1, 1}, words, operands)) return *code;
    const Result<void> passed = test_cluster(operands.front(), relays);
    return passed ? kExitDone : fail(kTestProgram, passed.error().message);
}

}  // namespace holdfast::cli
