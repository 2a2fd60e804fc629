// holdfast stakewise status
#include <algorithm>
#include <list>
#include <utility>

#include "cli/pair/instance_client.hpp"
#include "cli/stakewise/stakewise_commands.hpp"
#include "cli/stakewise/vault_text.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/beacon/json_decode.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kVaultProgram = "holdfast stakewise status";
constexpr Duration kLimit = std::chrono::seconds{5};
constexpr Duration kWatchLimit = std::chrono::milliseconds{900};
constexpr Duration kWatchInterval = std::chrono::seconds{1};

class View {
public:
    // `named`: the user gave the URLs. Otherwise programs that have never responded are hidden.
    View(const std::vector<std::string>& urls, bool named) : named_{named} {
        for (std::string url : urls) {
            url = net::without_trailing_slashes(url);
            clients_.emplace_back(InstanceAddress{net::redact(url), url, {}, {}});
            seen_.push_back({net::redact(url), {}, {}});
        }
    }

    // Returns whether any program responded.
    bool refresh(Duration limit) {
        bool any = false;
        std::size_t position = 0;
        for (InstanceClient& client : clients_) {
            VaultProgramStatus& seen = seen_[position++];
            const auto body = client.get("/status", limit);
            Result<Json::Value> status = body ? beacon::parse_json_object(body.value()) : Result<Json::Value>{body.error()};
            seen.problem = status ? "" : status.error().message;
            if (status) seen.status = std::move(status).value();
            any = any || seen.problem.empty();
        }
        return any;
    }

    void print(bool redraw) const {
        Screen all;
        for (const VaultProgramStatus& seen : seen_) {
            if (!named_ && !seen.problem.empty() && seen.status.isNull()) continue;
            all.append(show_vault_program(seen));
            all.gap();
        }
        if (!named_ && std::ranges::all_of(seen_, [](const auto& one) { return one.status.isNull(); }))
            all.line("no relayer or sidecar responds on this machine; give their addresses with --url");
        const Terminal terminal = find_terminal();
        const std::string text = redraw && terminal.is_one ? all.frame(terminal.colours, terminal.columns, terminal.rows)
                                                           : all.text(terminal.colours);
        print_styled(text);
    }

    // Refreshes until interrupted or until standard output is closed.
    int watch_forever() {
        if (find_terminal().is_one) print_styled("\x1b[2J");
        while (!output_failed()) {
            refresh(kWatchLimit);
            print(true);
            clients_.front().sleep(kWatchInterval);
        }
        return kExitDone;
    }

private:
    std::list<InstanceClient> clients_;
    std::vector<VaultProgramStatus> seen_;
    bool named_;
};

}  // namespace

int run_stakewise_status(const Words& words) {
    std::vector<std::string> urls;
    bool watch = false;
    OptionSet set{kVaultProgram,
                  "show the health of a StakeWise relayer and its sidecars, and which nodes a registration is waiting for",
                  "Examples:\n  holdfast stakewise status --watch\n"
                  "  holdfast stakewise status --url http://10.0.0.5:8001,http://10.0.0.6:8002\n"
                  "\nExit codes: 0 at least one responded, 1 none did, 2 usage error.\n"};
    set.list({.name = "url",
              .value = "URL,URL",
              .help = "the --metrics-listen addresses of the relayer and sidecars",
              .standard = "http://127.0.0.1:8001,http://127.0.0.1:8002"},
             urls);
    set.toggle({.name = "watch", .help = "refresh every second", .in_file = false}, watch);
    set.check_with([&urls](Problems& problems) {
        for (const std::string& url : urls) {
            const Result<void> good = net::check_url(url);
            if (!good) problems.push_back("url: " + good.error().message);
        }
    });
    Words none;
    if (const auto code = read_words(set, {.program = kVaultProgram, .repeatable = {"url"}}, words, none)) return *code;
    const bool named = !urls.empty();
    if (!named) urls = {"http://127.0.0.1:8001", "http://127.0.0.1:8002"};
    View view{urls, named};
    if (watch) return view.watch_forever();
    const bool any = view.refresh(kLimit);
    view.print(false);
    return any ? kExitDone : kExitFailed;
}

}  // namespace holdfast::cli
