// holdfast status
#include <unistd.h>

#include <filesystem>
#include <list>

#include "cli/layout.hpp"
#include "cli/pair/instance_client.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/pair/status_text.hpp"
#include "cli/protection/signing_instances.hpp"
#include "cli/protection/witness_status.hpp"
#include "shared/base/json_tree.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kProgram = "holdfast status";
constexpr Duration kLimit = std::chrono::seconds{5};
constexpr Duration kWatchLimit = std::chrono::milliseconds{900};
constexpr Duration kWatchInterval = std::chrono::seconds{1};

// Null while the instance is starting, or if its version does not report this.
Json::Value fetch_not_signing(InstanceClient& client, Duration limit) {
    const auto body = client.get("/validators?form=json&per_page=1&queues=skip", limit);
    if (!body) return {};
    const Result<Json::Value> list = parse_object(body.value());
    if (!list) return {};
    return part(list.value(), "not_signing");
}

void look(InstanceClient& client, SeenInstance& seen, Duration limit) {
    const SteadyTime asked = client.clock().steady();
    const auto body = client.get("/status", limit);
    auto status = body ? parse_status(body.value()) : Result<InstanceStatus>{body.error()};
    seen.latency = client.clock().steady() - asked;
    if (status) {
        // Off duty, an instance's knowledge of halts may be outdated.
        Json::Value not_signing;
        if (status.value().health.on_duty) {
            not_signing = fetch_not_signing(client, limit);
            // With many validators the list can take longer than a refresh of --watch.
            if (not_signing.isNull() && seen.status) not_signing = seen.status->not_signing;
        }
        seen.status = std::move(status.value());
        seen.status->not_signing = std::move(not_signing);
        seen.problem.clear();
        seen.last_answer = client.clock().now();
        return;
    }
    if (seen.problem.empty()) seen.silent_since = seen.status ? seen.last_answer : client.clock().now();
    seen.problem = status.error().message;
}

class Watch {
public:
    Watch(const std::vector<InstanceAddress>& addresses, bool verbose) : verbose_{verbose} {
        for (const InstanceAddress& address : addresses) {
            clients_.emplace_back(address);
            seen_.emplace_back().address = address.name;
        }
    }

    void look_all(Duration limit) {
        std::size_t at = 0;
        for (InstanceClient& client : clients_) look(client, seen_[at++], limit);
    }
    [[nodiscard]] bool any() const {
        for (const SeenInstance& seen : seen_) {
            if (seen.problem.empty()) return true;
        }
        return false;
    }
    void print(bool redraw) {
        const Terminal terminal = find_terminal();
        const Screen screen = show(seen_, clock().now(), verbose_);
        const std::string text = redraw && terminal.is_one ? screen.frame(terminal.colours, terminal.columns, terminal.rows)
                                                           : screen.text(terminal.colours);
        print_styled(text);
    }
    [[nodiscard]] const std::vector<SeenInstance>& seen() const { return seen_; }
    // Until whoever looks has enough.
    int for_ever() {
        if (find_terminal().is_one) print_styled("\x1b[2J");
        SteadyTime due = clock().steady();
        while (!output_failed()) {
            look_all(kWatchLimit);
            print(true);
            const SteadyTime now = clock().steady();
            due = std::max(due + kWatchInterval, now);
            clients_.front().sleep(due - now);
        }
        return kExitDone;
    }

private:
    bool verbose_;
    std::list<InstanceClient> clients_;
    std::vector<SeenInstance> seen_;

    Clock& clock() { return clients_.front().clock(); }
};

int print_status_json(const std::vector<InstanceAddress>& addresses) {
    InstanceClient client{addresses.front()};
    const auto body = client.get("/status", kLimit);
    if (!body) return fail(kProgram, body.error().message);
    print_json(body.value() + "\n");
    return kExitDone;
}

// The cluster file of the installation that the options select. Empty if there is none, or if that is not known.
std::string cluster_file_of(const InstanceOptions& options) {
    if (!options.cluster_file.empty() || !options.urls.empty()) return options.cluster_file;
    const Result<std::string> standard = standard_cluster(options.run_data_dir);
    std::filesystem::path file = standard ? standard.value() : "";
    if (!options.socket.empty())
        file = Layout{std::filesystem::path{options.socket}.parent_path().parent_path().parent_path()}.cluster_file();
    // The error already asks for sudo.
    if (file == Layout{}.cluster_file() && ::geteuid() != 0) return {};
    std::error_code error;
    return std::filesystem::exists(file, error) ? file.string() : "";
}

// For exit code 1: the other instance may have taken over.
int report_other_instances(const InstanceOptions& options) {
    const std::string cluster_file = cluster_file_of(options);
    if (!cluster_file.empty()) print_error_text(describe(find_signing_instances(cluster_file, options.person)));
    return kExitFailed;
}

}  // namespace

int run_status(const Words& words) {
    if (const auto code = run_witness_status(words)) return *code;
    InstanceOptions options;
    bool watch = false;
    bool json = false;
    bool verbose = false;
    OptionSet set{kProgram, "show whether duties are done and failover is ready, and what to do",
                  "Examples:\n  sudo holdfast status --watch\n"
                  "  holdfast status --url https://10.0.1.1:7772,https://10.0.1.2:7772 --cluster cluster.toml --operator anna\n"
                  "\nExit codes: 0 at least one instance responded, 1 none responded, 2 usage error.\n"};
    options.declare(set, true);
    set.toggle({.name = "watch", .help = "refresh every second", .in_file = false}, watch);
    set.toggle({.name = "verbose",
                .help = "also show consequences, the protectors, the beacon nodes and the latest duties",
                .in_file = false},
               verbose);
    set.toggle({.name = "json", .help = "print the instance's status as JSON", .in_file = false}, json);
    set.check_with([&](Problems& problems) {
        if (json && watch) problems.emplace_back("json: give --json or --watch, not both");
        if (json && options.urls.size() > 1) problems.emplace_back("json: works with only one instance; give one URL");
    });
    std::vector<InstanceAddress> addresses;
    if (const auto code = read_instance_words(set, kProgram, words, options, addresses))
        return *code == kExitFailed ? report_other_instances(options) : *code;
    if (json) return print_status_json(addresses) == kExitDone ? kExitDone : report_other_instances(options);
    Watch view{addresses, verbose};
    if (watch) return view.for_ever();
    view.look_all(kLimit);
    if (!view.any() && addresses.size() == 1) {
        fail(kProgram, view.seen().front().problem);
    } else {
        view.print(false);
    }
    return view.any() ? kExitDone : report_other_instances(options);
}

}  // namespace holdfast::cli
