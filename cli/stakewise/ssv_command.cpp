// holdfast stakewise ssv-keyshares
#include <filesystem>
#include <utility>

#include "cli/request_loop.hpp"
#include "cli/stakewise/stakewise_commands.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/progress.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/net/url.hpp"
#include "stakewise/common/ssv_events.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kSsvName = "holdfast stakewise ssv-keyshares";
constexpr std::size_t kProgressBytesMax = 256U << 20U;

struct SsvOptions {
    std::string chain;
    std::string owner;
    std::vector<std::string> nodes;
    std::uint64_t from{0};
    std::uint64_t nonce{0};
    std::string out;
    const stakewise::Network* network{nullptr};
    Address account;
};

std::string progress_path(const SsvOptions& options) { return options.out + ".progress"; }

void resume_scan(stakewise::SsvScan& scan, const std::string& path) {
    const Result<std::string> state = read_file(path, kProgressBytesMax);
    if (!state && state.error().code == ErrorCode::kNotFound) return;
    const Result<void> resumed = state ? scan.resume(state.value()) : Result<void>{state.error()};
    if (resumed) {
        print_format("Continuing at block %s\n", std::to_string(scan.next_block()).c_str());
    } else {
        log_warn("Ignoring {}: {}", path, resumed.error().message);
    }
}

Result<std::string> scan_chain(const SsvOptions& options) {
    RequestLoop loop;
    stakewise::ExecutionNodes nodes{*loop.http, loop.clock(), *options.network, options.nodes};
    const Progress bar = make_progress_bar("blocks scanned");
    stakewise::SsvScan::Dependencies deps{*options.network, options.account, options.from};
    deps.on_progress = [&bar](std::uint64_t block, std::uint64_t head) {
        if (bar) bar(block, head);
    };
    deps.first_nonce = options.nonce;
    bool warned = false;
    deps.save = [&options, &warned](const std::string& state) {
        const Result<void> written = write_private_file(progress_path(options), state);
        if (!written && !std::exchange(warned, true)) log_warn("Cannot save the scan progress: {}", written.error().message);
    };
    stakewise::SsvScan scan{std::move(deps)};
    resume_scan(scan, progress_path(options));
    Result<std::string> found = run_task(loop, scan.run(nodes, loop.clock()));
    const std::vector<std::string> rejected = scan.rejected();
    for (const std::string& line : rejected) log_warn("Left out a validator that SSV's nodes reject: {}", line);
    if (!rejected.empty() && options.from > 0)
        log_warn("If the owner registered validators before block {}, give their number with --from-nonce", options.from);
    return found;
}

void validate(SsvOptions& options, Problems& problems) {
    const auto network = stakewise::find_network(options.chain);
    if (network) options.network = network.value();
    if (!network && !options.chain.empty()) problems.push_back("chain: " + network.error().message);
    const Result<Address> account = ethereum::parse_address(options.owner);
    if (account) options.account = account.value();
    if (!account && !options.owner.empty()) problems.push_back("owner: " + account.error().message);
    for (const std::string& url : options.nodes) {
        const Result<void> good = net::check_url(url);
        if (!good) problems.push_back("execution-nodes: " + good.error().message);
    }
}

}  // namespace

int run_ssv_keyshares(const Words& words) {
    SsvOptions options;
    OptionSet set{
        kSsvName, "read an account's SSV validators from the chain and write a keyshares file for --ssv-keyshares",
        "Example:\n  holdfast stakewise ssv-keyshares --chain hoodi --owner 0x… --execution-nodes http://127.0.0.1:8545 "
        "--out keyshares.json\n"
        "\nExit codes: 0 written, 1 failed, 2 usage error.\n"};
    set.text({.name = "chain", .value = "NAME", .help = "the network: mainnet or hoodi", .required = true}, options.chain);
    set.text(
        {.name = "owner", .value = "ADDRESS", .help = "the account that registered the validators with SSV", .required = true},
        options.owner);
    set.list({.name = "execution-nodes",
              .value = "URL,URL",
              .help = "synced execution nodes with the logs of all scanned blocks; the next one is used when one fails",
              .required = true},
             options.nodes);
    set.number({.name = "from-block",
                .value = "N",
                .help = "the first block to scan",
                .standard = "the block in which the SSV contract was deployed"},
               options.from, {0, ~std::uint64_t{0}});
    set.number({.name = "from-nonce", .value = "N", .help = "the number of the owner's registrations before --from-block"},
               options.nonce, {0, ~std::uint64_t{0}});
    set.text({.name = "out",
              .value = "FILE",
              .help = "the keyshares file to write; an unfinished scan is kept in FILE.progress",
              .required = true},
             options.out);
    set.check_with([&options](Problems& problems) { validate(options, problems); });
    Words none;
    if (const auto code = read_words(set, {.program = kSsvName, .repeatable = {"execution-nodes"}}, words, none)) return *code;
    const Result<std::string> found = scan_chain(options);
    std::error_code ignored;
    if (!found && found.error().code == ErrorCode::kUnavailable) {
        return fail(kSsvName, found.error().message +
                                  "; run the command again to continue, or use --from-block if the node has pruned old logs");
    }
    if (!found) {
        // An empty result may come from pruned logs, so another node must scan everything again.
        std::filesystem::remove(progress_path(options), ignored);
        return fail(kSsvName, found.error().message);
    }
    const Result<void> written = write_private_file(options.out, found.value());
    if (!written) return fail(kSsvName, written.error().message);
    std::filesystem::remove(progress_path(options), ignored);
    print_format("Wrote %s\n", options.out.c_str());
    return kExitDone;
}

}  // namespace holdfast::cli
