#include "stakewise/relayer/options.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/file.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/net/common_options.hpp"
#include "shared/net/listener_options.hpp"
#include "stakewise/relayer/ipfs.hpp"
#include "stakewise/relayer/token.hpp"

namespace holdfast::relayer {
namespace {

constexpr const char* kSummary =
    "aggregate a cluster's partial signatures for StakeWise's operator, and sign as the vault's validators manager";

constexpr const char* kExamples =
    "Example:\n"
    "  holdfast-relayer --chain hoodi --cluster-lock cluster-lock.json --manager-key manager.json \\\n"
    "      --manager-password-file manager.txt --execution-nodes http://127.0.0.1:8545 \\\n"
    "      --beacon-nodes http://127.0.0.1:5052 \\\n"
    "      --ipfs-gateways https://ipfs.io --listen 10.0.0.5:8000 --operator-token jwt.hex\n"
    "  Then point the operator (RELAYER_ENDPOINT) and each node's sidecar to http://10.0.0.5:8000.\n"
    "\n"
    "Exit codes: 0 stopped on request, 1 could not start or --check failed, 2 usage error.\n";

constexpr const char* kDefaultOperatorListen = "127.0.0.1:8003";
constexpr std::uint64_t kThreadsMax = 1000;
constexpr std::uint64_t kThresholdMax = 64;
constexpr std::size_t kSecretFileMax = 10'000;
constexpr std::size_t kNodeFileMax = 1'000'000;

// Option values before validation.
struct RawOptions {
    std::string chain;
    stakewise::ClusterFiles files;
    std::string nodes;
    std::string oracles_checkpoint;
    std::string operator_token;
    std::string operator_listen;
    net::ListenerOptions listeners{.listen = "127.0.0.1:8000", .metrics_listen = "127.0.0.1:8001"};
};

void declare_sources(OptionSet& set, Options& options, RawOptions& raw) {
    set.text({.name = "chain", .value = "NAME", .help = "the network: mainnet, hoodi or gnosis", .required = true}, raw.chain);
    set.list({.name = "execution-nodes",
              .value = "URL,URL",
              .help = "execution nodes; only synced ones of this chain are used",
              .required = true},
             options.execution_nodes);
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes, to check keys for deposits; only synced ones of this chain are used",
              .required = true},
             options.beacon_nodes);
    set.list({.name = "ipfs-gateways",
              .value = "URL,URL",
              .help = "IPFS gateways that serve the oracle configuration; their responses are verified",
              .required = true},
             options.gateways);
    set.text({.name = "oracles-checkpoint",
              .value = "BLOCK:CID",
              .help = "the oracle configuration in force at a recent block; no older logs are read, so pruned nodes work",
              .standard = "built in"},
             raw.oracles_checkpoint);
    set.list({.name = "cluster-lock",
              .value = "FILE,FILE",
              .help = "cluster-lock.json of each cluster: its keys are registered in this order, for the vault that is their "
                      "withdrawal address"},
             raw.files.locks);
    set.list(
        {.name = "ssv-keyshares", .value = "FILE,FILE", .help = "SSV keyshares files, as an alternative to --cluster-lock"},
        raw.files.ssv_keyshares);
    set.list({.name = "public-keys",
              .value = "FILE,FILE",
              .help = "files of validator keys, one per line, for a cluster without a lock; the nodes report their shares"},
             raw.files.public_keys);
    set.text({.name = "vault", .value = "ADDRESS", .help = "the validators' vault; not needed with a cluster lock"},
             raw.files.vault);
    set.number({.name = "threshold",
                .value = "N",
                .help = "number of nodes needed to sign for a key in --public-keys",
                .standard = "none"},
               raw.files.threshold, {1, kThresholdMax});
    set.text({.name = "nodes",
              .value = "FILE",
              .help = "names and passwords of the clusters' nodes, one per line: share index, name, password or -, cluster"},
             raw.nodes);
    set.text({.name = "manager-key",
              .value = "FILE",
              .help = "keystore (version 3) of the account that is the vault's validators manager",
              .required = true},
             options.manager_key);
    set.text(
        {.name = "manager-password-file", .value = "FILE", .help = "file with the password of --manager-key", .required = true},
        options.manager_password_file);
    set.text({.name = "data-dir", .value = "DIR", .help = "folder for partial signatures and scan progress"}, options.data_dir);
}

void declare_listeners(OptionSet& set, Options& options, RawOptions& raw) {
    raw.listeners.declare(
        set,
        {.listen = "address for the nodes' sidecars, and for an operator with a token",
         .without_certificate = "none: plain HTTP",
         .metrics_listen = "address for the status page, /healthz, /status and /metrics, in plain HTTP; `none` disables it"});
    set.text({.name = "operator-token",
              .value = "FILE",
              .help = "file with the operator's RELAYER_JWT_SECRET (operator 5.1 or newer): 32 bytes in hexadecimal",
              .standard = "none: operator calls are served only at operator-listen"},
             raw.operator_token);
    set.text({.name = "operator-listen",
              .value = "ADDRESS:PORT",
              .help = "address for the operator only; without a token it must be on the loopback and not behind a proxy",
              .standard = "127.0.0.1:8003 without operator-token, otherwise none"},
             raw.operator_listen);
    set.toggle(
        {.name = "no-operator-token",
         .help = "allow any --operator-listen address without a token; anyone who reaches it can move the vault's stake"},
        options.operator_access.remote);
    set.toggle({.name = "reveal-exit-signatures",
                .help = "return full exit signatures, for operators 4.0.0 to 4.1.7; anyone who has one can exit the validator"},
               options.reveal_exits);
}

void declare(OptionSet& set, Options& options, RawOptions& raw) {
    declare_sources(set, options, raw);
    declare_listeners(set, options, raw);
    set.number({.name = "worker-threads",
                .value = "N",
                .help = "number of threads that verify and combine signatures",
                .standard = "one for each core"},
               options.worker_threads, {1, kThreadsMax});
    net::add_log_level(set, options.log_level);
    set.toggle({.name = "check", .help = "check all files and nodes, print the results, and exit", .in_file = false},
               options.check);
}

void validate_vaults(const RawOptions& raw, Options& options, Problems& problems) {
    const auto network = stakewise::find_network(raw.chain);
    if (!network) {
        if (!raw.chain.empty()) problems.push_back("chain: " + network.error().message);
        return;
    }
    options.network = network.value();
    if (raw.files.locks.empty() && raw.files.ssv_keyshares.empty() && raw.files.public_keys.empty()) {
        problems.emplace_back("cluster-lock: missing; give one of cluster-lock, ssv-keyshares and public-keys");
        return;
    }
    options.validators = stakewise::read_validators(raw.files, *options.network, problems);
}

void validate_nodes(const RawOptions& raw, Options& options, Problems& problems) {
    if (raw.nodes.empty()) return;
    const Result<std::string> text = read_text_file(raw.nodes, kNodeFileMax);
    Result<NodeNames> names = text ? NodeNames::parse(text.value()) : Result<NodeNames>{text.error()};
    if (!names) {
        problems.push_back("nodes: " + (text ? raw.nodes + ": " : "") + names.error().message);
        return;
    }
    options.names = std::move(names).value();
}

void validate_operator(const RawOptions& raw, Options& options, Problems& problems) {
    if (!raw.operator_token.empty()) {
        const Result<std::string> text = read_text_file(raw.operator_token, kSecretFileMax);
        const Result<std::vector<std::uint8_t>> secret =
            text ? parse_token_secret(text.value()) : Result<std::vector<std::uint8_t>>{text.error()};
        if (secret) options.operator_access.secret = secret.value();
        if (!secret) problems.push_back("operator-token: " + raw.operator_token + ": " + secret.error().message);
        if (options.operator_access.remote) problems.emplace_back("no-operator-token: cannot be used with operator-token");
    }
}

void validate_reveal(const Options& options, Problems& problems) {
    if (options.reveal_exits && options.operator_access.remote)
        problems.emplace_back(
            "reveal-exit-signatures: cannot be used with no-operator-token: anyone who reaches the port could exit "
            "every validator");
}

void validate_listeners(const RawOptions& raw, Options& options, Problems& problems) {
    options.server_tls = raw.listeners.read_tls(problems);
    options.listen = raw.listeners.read_listen(problems).value_or(net::Endpoint{});
    options.metrics_listen = raw.listeners.read_metrics_listen(problems);
}

void validate_operator_listener(const RawOptions& raw, Options& options, Problems& problems) {
    const bool has_token = !raw.operator_token.empty();
    if (has_token && raw.operator_listen.empty()) return;
    const std::string text = raw.operator_listen.empty() ? kDefaultOperatorListen : raw.operator_listen;
    const Result<net::Endpoint> parsed = net::parse_endpoint(text);
    if (!parsed) {
        problems.push_back("operator-listen: " + parsed.error().message);
        return;
    }
    const net::Endpoint& endpoint = parsed.value();
    options.operator_listen = endpoint;
    if (!has_token && !options.operator_access.remote && !endpoint.is_loopback()) {
        problems.push_back("operator-listen: " + text +
                           " is not on the loopback; give operator-token, or no-operator-token and a firewall");
    }
    const bool accepted =
        endpoint.port == options.listen.port || (options.metrics_listen && endpoint.port == options.metrics_listen->port);
    if (accepted && endpoint.port != 0)
        problems.push_back("operator-listen: " + text + " uses the same port as listen or metrics-listen; choose another port");
}

void validate_checkpoint(const RawOptions& raw, Options& options, Problems& problems) {
    const std::string& text = raw.oracles_checkpoint;
    if (text.empty()) return;
    const std::size_t colon = text.find(':');
    const Result<std::uint64_t> block = parse_decimal(text.substr(0, colon));
    if (colon == std::string::npos || !block || block.value() == 0) {
        problems.push_back("oracles-checkpoint: '" + text + "' is not a block number, a colon and a CID");
        return;
    }
    const std::string cid = text.substr(colon + 1);
    const Result<std::string> opened = open_ipfs_block(cid, "");
    if (!opened && opened.error().code == ErrorCode::kInvalidArgument)
        problems.push_back("oracles-checkpoint: " + opened.error().message);
    options.oracles_checkpoint = stakewise::OraclesCheckpoint{block.value(), cid};
}

}  // namespace

std::size_t Options::threads() const { return worker_threads > 0 ? worker_threads : usable_cpus(); }

std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments) {
    Options options;
    RawOptions raw;
    OptionSet set{"holdfast-relayer", kSummary, kExamples};
    declare(set, options, raw);
    set.check_with([&raw, &options](Problems& problems) {
        validate_vaults(raw, options, problems);
        validate_nodes(raw, options, problems);
        validate_operator(raw, options, problems);
        validate_reveal(options, problems);
        validate_listeners(raw, options, problems);
        validate_operator_listener(raw, options, problems);
        validate_checkpoint(raw, options, problems);
        net::check_urls("execution-nodes", options.execution_nodes, problems);
        net::check_urls("beacon-nodes", options.beacon_nodes, problems);
        net::check_urls("ipfs-gateways", options.gateways, problems);
        net::check_readable("manager-key", options.manager_key, problems);
        net::check_readable("manager-password-file", options.manager_password_file, problems);
    });
    auto outcome = set.parse(arguments);
    if (auto* answer = std::get_if<OptionSet::Answer>(&outcome)) return std::move(*answer);
    if (auto* problems = std::get_if<Problems>(&outcome)) return std::move(*problems);
    return options;
}

}  // namespace holdfast::relayer
