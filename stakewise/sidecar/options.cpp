#include "stakewise/sidecar/options.hpp"

#include <filesystem>
#include <utility>

#include "shared/net/common_options.hpp"

namespace holdfast::sidecar {
namespace {

constexpr const char* kSummary = "sign deposits and exits for a StakeWise vault's relayers with one node's key shares";

constexpr const char* kExamples =
    "Example, beside a node of an Obol cluster:\n"
    "  holdfast-sidecar --chain hoodi --relayers https://relayer.example.org --cluster-lock .charon/cluster-lock.json \\\n"
    "      --keystores .charon/validator_keys --beacon-nodes http://127.0.0.1:5052\n"
    "\n"
    "Exit codes: 0 stopped on request, 1 could not start or --check failed, 2 usage error.\n";

// Option values before validation.
struct RawOptions {
    std::string chain;
    std::string metrics_listen{"127.0.0.1:8002"};
    std::uint64_t generation{2};
};

void declare_keys(OptionSet& set, Options& options) {
    set.text({.name = "keystores", .value = "DIR", .help = "folder with the keystores of this node's key shares"},
             options.keystores);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "folder with a password file NAME.txt for each keystore NAME.json",
              .standard = "beside the keystores"},
             options.passwords);
    set.text({.name = "password-file",
              .value = "FILE",
              .help = "file with one password for all keystores, or with the password of --ssv-operator-key"},
             options.password_file);
    set.list({.name = "remote-signer",
              .value = "URL,URL",
              .help = "Web3Signer-compatible signers that hold this node's key shares, instead of --keystores"},
             options.remote_signers);
    set.text({.name = "remote-signer-ca",
              .value = "FILE",
              .help = "CA certificate that verifies the remote signers, PEM",
              .standard = "the system's CAs"},
             options.signer_tls.ca_file);
    set.text({.name = "remote-signer-certificate",
              .value = "FILE",
              .help = "client certificate for the remote signers, PEM",
              .standard = "none"},
             options.signer_tls.certificate_file);
    set.text({.name = "remote-signer-key", .value = "FILE", .help = "private key of --remote-signer-certificate, PEM"},
             options.signer_tls.key_file);
    set.text({.name = "ssv-operator-key",
              .value = "FILE",
              .help = "the SSV operator's encrypted_private_key.json, instead of --keystores"},
             options.ssv_operator_key);
    set.number({.name = "ssv-operator-id", .value = "N", .help = "the SSV operator's ID", .standard = "none"},
               options.ssv_operator_id, {1, ~std::uint64_t{0}});
}

void declare(OptionSet& set, Options& options, RawOptions& raw) {
    set.text({.name = "chain", .value = "NAME", .help = "the network: mainnet, hoodi or gnosis", .required = true}, raw.chain);
    set.list({.name = "relayers",
              .value = "URL,URL",
              .help = "Holdfast or StakeWise relayers to sign for; https://NAME:PASSWORD@HOST sends a password",
              .required = true},
             options.relayers);
    set.list({.name = "cluster-lock", .value = "FILE,FILE", .help = "the cluster's cluster-lock.json"}, options.files.locks);
    set.list({.name = "ssv-keyshares", .value = "FILE,FILE", .help = "SSV keyshares files, instead of --cluster-lock"},
             options.files.ssv_keyshares);
    set.text(
        {.name = "vault", .value = "ADDRESS", .help = "with --ssv-keyshares: the only vault for which deposits are signed"},
        options.files.vault);
    declare_keys(set, options);
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes used to refuse keys that already have a deposit; only synced nodes are used",
              .required = true},
             options.beacon_nodes);
    set.text({.name = "relayer-ca",
              .value = "FILE",
              .help = "CA certificate that verifies the relayers, PEM",
              .standard = "the system's CAs"},
             options.relayer_tls.ca_file);
    set.text({.name = "relayer-certificate",
              .value = "FILE",
              .help = "client certificate for the relayers, PEM",
              .standard = "none"},
             options.relayer_tls.certificate_file);
    set.text({.name = "relayer-key", .value = "FILE", .help = "private key of --relayer-certificate, PEM"},
             options.relayer_tls.key_file);
    set.number({.name = "relayer-api",
                .value = "N",
                .help = "relayer API generation; 1 is for relayers up to 0.3.1, which request only exits"},
               raw.generation, {1, 2});
    set.duration({.name = "pause", .help = "pause between two polls of a relayer"}, options.pause,
                 std::chrono::milliseconds{100}, std::chrono::minutes{1});
    set.text({.name = "metrics-listen",
              .value = "ADDRESS:PORT",
              .help = "address for the status page, /healthz, /status and /metrics, in plain HTTP; `none` disables it"},
             raw.metrics_listen);
    net::add_log_level(set, options.log_level);
    set.toggle(
        {.name = "check", .help = "check keys, relayers and beacon nodes, print the results, and exit", .in_file = false},
        options.check);
}

void validate_keys(Options& options, Problems& problems) {
    const int sources = (options.keystores.empty() ? 0 : 1) + (options.remote_signers.empty() ? 0 : 1) +
                        (options.ssv_operator_key.empty() ? 0 : 1);
    if (sources != 1)
        problems.emplace_back(
            "keystores: give exactly one of keystores, remote-signer and ssv-operator-key for this node's shares");
    std::error_code error;
    if (!options.keystores.empty() && !std::filesystem::is_directory(options.keystores, error))
        problems.push_back("keystores: '" + options.keystores + "' is not a readable folder");
    if (!options.passwords.empty() && !options.password_file.empty())
        problems.emplace_back("passwords: cannot be used with password-file");
    if (options.passwords.empty() && options.password_file.empty()) options.passwords = options.keystores;
    if (!options.ssv_operator_key.empty()) {
        if (options.ssv_operator_id == 0) problems.emplace_back("ssv-operator-id: is required with ssv-operator-key");
        if (options.password_file.empty()) problems.emplace_back("password-file: is required with ssv-operator-key");
    }
    net::check_urls("remote-signer", options.remote_signers, problems);
    net::check_readable("ssv-operator-key", options.ssv_operator_key, problems);
    net::check_readable("passwords", options.passwords, problems);
    net::check_readable("password-file", options.password_file, problems);
    net::check_readable("remote-signer-ca", options.signer_tls.ca_file, problems);
    net::check_readable("remote-signer-certificate", options.signer_tls.certificate_file, problems);
    net::check_readable("remote-signer-key", options.signer_tls.key_file, problems);
    if (options.signer_tls.certificate_file.empty() != options.signer_tls.key_file.empty())
        problems.emplace_back("remote-signer-key: give both remote-signer-certificate and remote-signer-key, or neither");
}

void validate(const RawOptions& raw, Options& options, Problems& problems) {
    const auto network = stakewise::find_network(raw.chain);
    if (!network && !raw.chain.empty()) problems.push_back("chain: " + network.error().message);
    if (network) {
        options.network = network.value();
        options.validators = stakewise::read_validators(options.files, *options.network, problems);
        if (options.files.locks.empty() && options.files.ssv_keyshares.empty())
            problems.emplace_back("cluster-lock: missing; give cluster-lock or ssv-keyshares");
    }
    validate_keys(options, problems);
    options.exits_only = raw.generation == 1;
    net::check_urls("relayers", options.relayers, problems);
    net::check_urls("beacon-nodes", options.beacon_nodes, problems);
    net::check_readable("relayer-ca", options.relayer_tls.ca_file, problems);
    net::check_readable("relayer-certificate", options.relayer_tls.certificate_file, problems);
    net::check_readable("relayer-key", options.relayer_tls.key_file, problems);
    if (options.relayer_tls.certificate_file.empty() != options.relayer_tls.key_file.empty())
        problems.emplace_back("relayer-key: give both relayer-certificate and relayer-key, or neither");
    if (raw.metrics_listen == "none") return;
    const Result<net::Endpoint> metrics = net::parse_endpoint(raw.metrics_listen);
    if (metrics) options.metrics_listen = metrics.value();
    if (!metrics) problems.push_back("metrics-listen: " + metrics.error().message);
}

}  // namespace

std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments) {
    Options options;
    RawOptions raw;
    OptionSet set{"holdfast-sidecar", kSummary, kExamples};
    declare(set, options, raw);
    set.check_with([&raw, &options](Problems& problems) { validate(raw, options, problems); });
    auto outcome = set.parse(arguments);
    if (auto* answer = std::get_if<OptionSet::Answer>(&outcome)) return std::move(*answer);
    if (auto* problems = std::get_if<Problems>(&outcome)) return std::move(*problems);
    return options;
}

}  // namespace holdfast::sidecar
