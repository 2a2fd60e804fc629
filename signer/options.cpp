#include "signer/options.hpp"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "shared/base/resource_limits.hpp"
#include "shared/net/common_options.hpp"
#include "shared/net/listener_options.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/signing/arithmetic.hpp"
#include "signer/access.hpp"

namespace holdfast::signer {
namespace {

constexpr const char* kSummary = "serve the Web3Signer API, with slashing protection by a quorum of protectors";

constexpr const char* kExamples =
    "Examples:\n"
    "  For a validator client on the same machine (it connects to http://127.0.0.1:9000):\n"
    "    holdfast-signer --cluster /etc/holdfast/cluster.toml --keystores /etc/holdfast/keystores\n"
    "  For validator clients on other machines, authenticated by client certificates:\n"
    "    holdfast-signer --cluster /etc/holdfast/cluster.toml --keystores /etc/holdfast/keystores --listen 10.0.0.5:9000 \\\n"
    "      --server-certificate server.pem --server-key server.key --client-ca clients.pem\n"
    "\n"
    "Exit codes: 0 stopped on request, 1 startup or --check failed, 2 usage error.\n";

constexpr std::uint64_t kThreadsMax = 1000;

// Option values before validation.
struct RawOptions {
    std::string cluster;
    std::vector<std::string> fork_versions;
    std::string ca;
    std::string certificate;
    std::string key;
    net::ListenerOptions listeners{.listen = "127.0.0.1:9000", .metrics_listen = "127.0.0.1:9001"};
};

void declare_sources(OptionSet& set, Options& options, RawOptions& raw) {
    set.text({.name = "cluster",
              .value = "FILE",
              .help = "cluster file that defines the protectors, the quorum and the chain; must be in shared mode",
              .required = true},
             raw.cluster);
    set.text({.name = "keystores",
              .value = "DIR",
              .help = "key directory, in the layout of any validator client or deposit tool",
              .required = true},
             options.keystores);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "password directory, with NAME.txt for each NAME.json or files named after public keys",
              .standard = "the location that the key directory's client uses"},
             options.passwords);
    set.text({.name = "password-file", .value = "FILE", .help = "file with one password for all keystores"},
             options.password_file);
    set.text({.name = "key-cache",
              .value = "FILE",
              .help = "encrypted key cache that speeds up later starts; created automatically, as secure as the keystores",
              .standard = "none"},
             options.key_cache);
    set.list({.name = "fork-versions",
              .value = "NAME=0x..,..",
              .help = "genesis, capella and gloas fork versions of a custom network",
              .standard = "built in for public networks"},
             raw.fork_versions);
}

void declare_protectors(OptionSet& set, Options& options, RawOptions& raw) {
    set.text({.name = "instance",
              .value = "NAME",
              .help = "name of this signer in the protector cluster; must match its certificate"},
             options.instance);
    set.text({.name = "ca",
              .value = "FILE",
              .help = "CA certificate that verifies the protectors",
              .standard = "ca.pem next to the cluster file"},
             raw.ca);
    set.text({.name = "certificate",
              .value = "FILE",
              .help = "client certificate presented to the protectors",
              .standard = "INSTANCE.pem next to the cluster file"},
             raw.certificate);
    set.text({.name = "key",
              .value = "FILE",
              .help = "private key of the client certificate",
              .standard = "INSTANCE.key next to the cluster file"},
             raw.key);
}

void declare_listeners(OptionSet& set, Options& options, RawOptions& raw) {
    raw.listeners.declare(
        set, {.listen = "address on which to serve signing requests from validator clients",
              .without_certificate = "none: plain HTTP, on loopback only",
              .metrics_listen = "plain-HTTP address for the status page, /healthcheck and /metrics; `none` disables it"});
    set.text({.name = "users",
              .value = "FILE",
              .help = "require basic authentication against this file, which has one NAME:PASSWORD line per client",
              .standard = "none"},
             options.users_file);
    set.list({.name = "allowed-hosts",
              .value = "NAME,..",
              .help = "host names besides localhost that clients may use over plain HTTP",
              .standard = "none"},
             options.allowed_hosts);
}

void declare(OptionSet& set, Options& options, RawOptions& raw) {
    declare_sources(set, options, raw);
    declare_protectors(set, options, raw);
    declare_listeners(set, options, raw);
    set.toggle({.name = "refuse-exits",
                .help = "refuse to sign voluntary exits; otherwise any authorized client can exit a validator"},
               options.refuse_exits);
    set.number({.name = "worker-threads",
                .value = "N",
                .help = "number of signing and decryption threads",
                .standard = "one per core"},
               options.worker_threads, {1, kThreadsMax});
    set.toggle({.name = signing::kUnauditedArithmeticOption, .help = signing::kUnauditedArithmeticHelp},
               options.unaudited_arithmetic);
    net::add_log_level(set, options.log_level);
    set.toggle({.name = "check", .help = "load the keys, query the protectors, print the results and exit", .in_file = false},
               options.check);
}

void resolve_cluster(const RawOptions& raw, Options& options, Problems& problems) {
    if (raw.cluster.empty()) return;
    auto loaded = protection::load_cluster(raw.cluster);
    if (auto* wrong = std::get_if<Problems>(&loaded)) {
        for (std::string& problem : *wrong) problems.push_back("cluster: " + std::move(problem));
        return;
    }
    options.cluster = std::get<protection::Cluster>(std::move(loaded));
    if (options.cluster.mode != protection::Mode::kShared) {
        problems.push_back("cluster: " + raw.cluster +
                           " is in fenced mode, where only one instance is on duty at a time; a signer needs its own protector "
                           "cluster: `holdfast cluster create --mode shared`");
    }
    options.chain.genesis_validators_root = options.cluster.chain.genesis_validators_root;
    options.chain.slots_per_epoch = options.cluster.chain.slots_per_epoch;
    const auto known = find_fork_versions(options.chain.genesis_validators_root);
    if (!raw.fork_versions.empty()) {
        const Result<ForkVersions> given = parse_fork_versions(raw.fork_versions);
        if (given) options.chain.forks = given.value();
        if (!given) problems.push_back("fork-versions: " + given.error().message);
    } else if (known) {
        options.chain.forks = *known;
    } else {
        problems.emplace_back(
            "fork-versions: the cluster file names an unknown network; specify genesis=0x..,capella=0x..,gloas=0x.. "
            "from the network's configuration (GENESIS_FORK_VERSION and so on)");
    }
}

void resolve_protectors(const RawOptions& raw, Options& options, Problems& problems) {
    if (!protection::good_name(options.instance)) {
        problems.push_back("instance: '" + options.instance +
                           "' is not a valid name: use 1 to 48 letters, digits, '-', '_' or '.'");
    }
    if (!options.cluster.tls()) return;
    options.cluster_tls = protection::own_files(raw.cluster, options.instance, {raw.ca, raw.certificate, raw.key});
    protection::check_own_files(options.cluster_tls, problems);
}

void validate_keys(const Options& options, Problems& problems) {
    std::error_code error;
    if (!options.keystores.empty() && !std::filesystem::is_directory(options.keystores, error)) {
        problems.push_back("keystores: '" + options.keystores + "' is not a readable directory");
    }
    if (!options.passwords.empty() && !options.password_file.empty()) {
        problems.emplace_back("passwords: cannot be combined with password-file; specify only one of them");
    }
    if (!options.passwords.empty()) net::check_readable("passwords", options.passwords, problems);
    if (!options.password_file.empty()) net::check_readable("password-file", options.password_file, problems);
    if (options.key_cache.empty()) return;
    const std::filesystem::path folder = std::filesystem::absolute(options.key_cache).parent_path();
    if (::access(folder.c_str(), W_OK) != 0) {
        problems.push_back("key-cache: cannot write to the directory '" + folder.string() + "'");
    }
}

void resolve_clients(const RawOptions& raw, Options& options, Problems& problems) {
    options.server_tls = raw.listeners.read_tls(problems);
    const bool tls = options.server_tls.has_value();
    if (!options.users_file.empty()) {
        if (const auto read = Access{options.users_file, tls, {}}.read_users(); !read) {
            problems.push_back("users: " + read.error().message);
        }
    }
    const std::optional<net::Endpoint> listen = raw.listeners.read_listen(problems);
    if (!listen) return;
    options.listen = *listen;
    if (options.listen.is_loopback()) return;
    if (!options.server_tls) {
        problems.push_back("listen: " + raw.listeners.listen +
                           " is not a loopback address, so plain HTTP is not allowed: specify --server-certificate");
    } else if (options.server_tls->ca_file.empty() && options.users_file.empty()) {
        problems.push_back("listen: " + raw.listeners.listen +
                           " is not a loopback address, so anyone who reaches it could request signatures: specify --client-ca "
                           "or --users");
    }
}

}  // namespace

std::size_t Options::threads() const { return worker_threads > 0 ? worker_threads : usable_cpus(); }

std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments) {
    Options options;
    RawOptions raw;
    OptionSet set{"holdfast-signer", kSummary, kExamples};
    declare(set, options, raw);
    set.check_with([&raw, &options](Problems& problems) {
        resolve_cluster(raw, options, problems);
        resolve_protectors(raw, options, problems);
        validate_keys(options, problems);
        resolve_clients(raw, options, problems);
        options.metrics_listen = raw.listeners.read_metrics_listen(problems);
    });
    auto outcome = set.parse(arguments);
    if (auto* answer = std::get_if<OptionSet::Answer>(&outcome)) return std::move(*answer);
    if (auto* problems = std::get_if<Problems>(&outcome)) return std::move(*problems);
    return options;
}

}  // namespace holdfast::signer
