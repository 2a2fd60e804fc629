#include "instance/config/options.hpp"

#include <algorithm>
#include <iterator>
#include <string>

#include "healthcheck/drift.hpp"
#include "instance/config/node_access.hpp"
#include "shared/net/common_options.hpp"
#include "shared/net/url.hpp"
#include "shared/signing/arithmetic.hpp"

namespace holdfast::instance {

namespace {

constexpr const char* kPrimarySummary =
    "perform validator duties through several beacon nodes, signing nothing slashable without a quorum of protectors";

constexpr const char* kSecondarySummary =
    "stand by with the same keys and take over when the primary fails, signing nothing slashable without a quorum of "
    "protectors";

constexpr const char* kExitCodes = "\nExit codes: 0 stopped on request, 1 startup or --check failed, 2 usage error.\n";

constexpr const char* kPrimaryExample =
    "Example:\n"
    "  holdfast-primary --beacon-nodes http://127.0.0.1:5052,http://127.0.0.1:3500 --keystores /etc/holdfast/keystores \\\n"
    "    --cluster /etc/holdfast/cluster.toml\n";

constexpr const char* kSecondaryExample =
    "Example:\n"
    "  holdfast-secondary --beacon-nodes http://127.0.0.1:5052,http://127.0.0.1:3500 --keystores /etc/holdfast/keystores \\\n"
    "    --cluster /etc/holdfast/cluster.toml --primary https://10.0.0.5:7772\n";

constexpr std::uint64_t kMany = 1000;
constexpr std::uint64_t kDay = 86'400;

std::string joined(const std::vector<std::string>& words) {
    std::string all;
    for (const std::string& word : words) all += (all.empty() ? "" : ", ") + word;
    return all;
}

void add_node_access(OptionSet& options, Settings& settings) {
    options.list(
        {.name = "beacon-node-headers",
         .value = "NAME=VALUE,..",
         .help = "HTTP headers for all beacon nodes, or `URL NAME=VALUE` for one node; a value of `@FILE` is read from "
                 "that file",
         .standard = "none"},
        settings.beacon_node_headers);
    options.list({.name = "beacon-node-ca",
                  .value = "FILE,..",
                  .help = "CA certificate to trust for all beacon nodes, or `URL FILE` for one node",
                  .standard = "the system's trust store"},
                 settings.beacon_node_ca);
    options.list({.name = "beacon-node-certificate",
                  .value = "FILE,..",
                  .help = "TLS client certificate for all beacon nodes, or `URL FILE` for one node",
                  .standard = "none"},
                 settings.beacon_node_certificate);
    options.list({.name = "beacon-node-key",
                  .value = "FILE,..",
                  .help = "private key of --beacon-node-certificate, or `URL FILE` for one node",
                  .standard = "none"},
                 settings.beacon_node_key);
}

void add_remote_signers(OptionSet& options, Settings& settings) {
    options.list({.name = "remote-signer",
                  .value = "URL,URL",
                  .help = "remote signers that serve the Web3Signer API; several signers may hold the same key",
                  .standard = "none"},
                 settings.remote_signers);
    options.list(
        {.name = "remote-signer-keys",
         .value = "KEY,FILE,..",
         .help = "public keys to use at the remote signers: 0x and 96 hexadecimal digits, or a file with one key per line",
         .standard = "all keys that the signers list"},
        settings.remote_signer_keys);
    options.list({.name = "remote-signer-login",
                  .value = "FILE,..",
                  .help = "file with NAME:PASSWORD for all remote signers, or `URL FILE` for one signer",
                  .standard = "the credentials in the URL"},
                 settings.remote_signer_login);
    options.list({.name = "remote-signer-headers",
                  .value = "NAME=VALUE,..",
                  .help = "HTTP headers for all remote signers, or `URL NAME=VALUE` for one signer; a value of `@FILE` is read "
                          "from that file",
                  .standard = "none"},
                 settings.remote_signer_headers);
    options.list({.name = "remote-signer-ca",
                  .value = "FILE,..",
                  .help = "CA certificate to trust for all remote signers, or `URL FILE` for one signer",
                  .standard = "the system's trust store"},
                 settings.remote_signer_ca);
    options.list({.name = "remote-signer-certificate",
                  .value = "FILE,..",
                  .help = "TLS client certificate for all remote signers, or `URL FILE` for one signer",
                  .standard = "none"},
                 settings.remote_signer_certificate);
    options.list({.name = "remote-signer-key",
                  .value = "FILE,..",
                  .help = "private key of --remote-signer-certificate, or `URL FILE` for one signer",
                  .standard = "none"},
                 settings.remote_signer_key);
}

void add_sources(OptionSet& options, Settings& settings) {
    options.list(
        {.name = "beacon-nodes", .value = "URL,URL", .help = "beacon nodes to use, of any consensus client", .required = true},
        settings.beacon_nodes);
    add_node_access(options, settings);
    options.text({.name = "keystores",
                  .value = "DIR",
                  .help = "keystore directory, in the layout of any validator client or deposit tool",
                  .standard = "(required without remote signers)"},
                 settings.keystores);
    options.text({.name = "passwords",
                  .value = "DIR",
                  .help = "directory of keystore passwords: NAME.txt for NAME.json, or files named by public key",
                  .standard = "the usual location for the keystore layout"},
                 settings.passwords);
    options.text({.name = "password-file", .value = "FILE", .help = "file with one password for all keystores"},
                 settings.password_file);
    add_remote_signers(options, settings);
    options.text({.name = "cluster",
                  .value = "FILE",
                  .help = "cluster file that defines the protectors, their quorum and the chain",
                  .required = true},
                 settings.cluster_file);
    options.text({.name = "instance", .value = "NAME", .help = "name of this instance, as in its certificate"},
                 settings.instance);
}

void add_certificates(OptionSet& options, Settings& settings) {
    options.text({.name = "ca",
                  .value = "FILE",
                  .help = "CA certificate of the protector cluster",
                  .standard = "ca.pem next to the cluster file"},
                 settings.ca);
    options.text({.name = "certificate",
                  .value = "FILE",
                  .help = "TLS certificate that this instance presents to the protectors and the other instance",
                  .standard = "INSTANCE.pem next to the cluster file"},
                 settings.certificate);
    options.text({.name = "key",
                  .value = "FILE",
                  .help = "private key of --certificate",
                  .standard = "INSTANCE.key next to the cluster file"},
                 settings.key);
}

void add_listeners(OptionSet& options, Settings& settings) {
    options.text({.name = "listen",
                  .value = "ADDRESS:PORT",
                  .help = "plain HTTP address for the status page, /healthz, /livez, /readyz, /activez, /status and /metrics"},
                 settings.listen);
    options.text({.name = "control-listen",
                  .value = "ADDRESS:PORT",
                  .help = "address for operator commands and the endpoints of --listen; uses mutual TLS unless the protector "
                          "cluster is on loopback",
                  .standard = "none"},
                 settings.control_listen);
    options.text({.name = "control-socket",
                  .value = "PATH",
                  .help = "Unix socket for operator commands and the endpoints of --listen, accessible to this user only; "
                          "`none` disables it",
                  .standard = "/run/holdfast/INSTANCE.sock"},
                 settings.control_socket);
    options.text(
        {.name = "keymanager-listen",
         .value = "ADDRESS:PORT",
         .help = "plain HTTP address for the Keymanager API, which imports, deletes and configures keys without a restart",
         .standard = "none"},
        settings.keymanager_listen);
    options.text({.name = "keymanager-token-file",
                  .value = "FILE",
                  .help = "file with the bearer token for the Keymanager API; created if missing",
                  .standard = "keymanager-token in --data-dir"},
                 settings.keymanager_token_file);
    options.toggle(
        {.name = "keymanager-no-token", .help = "serve the Keymanager API without a token; allowed only on loopback"},
        settings.keymanager_no_token);
    options.toggle(
        {.name = "ready-without-keys",
         .help = "allow an empty keystore directory, and return 200 on /readyz while the Keymanager API has no keys"},
        settings.ready_without_keys);
    options.list(
        {.name = "keymanager-retired",
         .value = "NAME,..",
         .help = "permanently retired instances, whose confirmation is not awaited when the Keymanager API deletes a key",
         .standard = "none"},
        settings.keymanager_retired);
    options.text(
        {.name = "pairing-secret-file",
         .value = "FILE",
         .help = "file with a secret that both instances share, so that they pair without an approval, also after a rebuild",
         .standard = "none"},
        settings.pairing_secret_file);
    options.text({.name = "first-pairing-secret-file",
                  .value = "FILE",
                  .help = "like --pairing-secret-file, but only until this instance has paired; `holdfast setup pair` sets it",
                  .standard = "none"},
                 settings.first_pairing_secret_file);
}

void add_primary(OptionSet& options, Settings& settings) {
    using healthcheck::ExpectSecondary;
    options.choice({.name = "expect-secondary",
                    .help = "auto, yes or no: whether the check `standby` fails without a secondary; auto does so once a "
                            "secondary has run, and no forgets that"},
                   settings.expect_secondary,
                   {{"auto", ExpectSecondary::kAuto}, {"yes", ExpectSecondary::kYes}, {"no", ExpectSecondary::kNo}});
}

void add_secondary(OptionSet& options, Settings& settings) {
    options.text({.name = "primary",
                  .value = "URL",
                  .help = "the primary's --control-listen address, or its --listen address if no commands need to be forwarded",
                  .required = true},
                 settings.primary_url);
    options.choice(
        {.name = "failback", .help = "auto or manual: whether to hand duty back automatically once the primary is ready again"},
        settings.automatic_failback, {{"auto", true}, {"manual", false}});
    options.list({.name = "accept-drift",
                  .value = "NAME,NAME",
                  .help = "settings that may differ from the primary's: " + joined(healthcheck::drift_names()),
                  .standard = "none"},
                 settings.accept_drift);
}

void add_process(OptionSet& options, Settings& settings) {
    options.number({.name = "attestation-threshold",
                    .value = "N",
                    .help = "number of beacon nodes that must agree on the attestation data",
                    .standard = "more than half"},
                   settings.attestation_threshold, {1, kMany});
    options.number({.name = "worker-threads",
                    .value = "N",
                    .help = "number of threads for signing and keystore decryption",
                    .standard = "one per core"},
                   settings.worker_threads, {1, kMany});
    options.toggle({.name = signing::kUnauditedArithmeticOption, .help = signing::kUnauditedArithmeticHelp},
                   settings.unaudited_arithmetic);
    options.number({.name = "start-timeout", .value = "SECONDS", .help = "time to wait at startup for enough beacon nodes"},
                   settings.start_timeout, {1, kDay});
    net::add_log_level(options, settings.log_level);
    options.list(
        {.name = "notify",
         .value = "URL,URL",
         .help = "webhooks to notify of takeovers, missed blocks, quorum loss and similar events; if the host does not "
                 "identify the service, put ntfy, telegram, discord or slack before the URL, as in `ntfy URL`",
         .standard = "none"},
        settings.notify);
    options.text({.name = "ping-url",
                  .value = "URL",
                  .help = "requested once an epoch while duties are being done, for Healthchecks or Uptime Kuma",
                  .standard = "none"},
                 settings.ping_url);
    options.toggle({.name = "external-monitoring",
                    .help = "other monitoring alerts you, so do not warn that notify or ping-url is missing"},
                   settings.external_monitoring);
    options.toggle({.name = "validator-metrics", .help = "add each validator's balance to /metrics; two series per validator"},
                   settings.validator_metrics);
    options.toggle({.name = "check",
                    .help = "validate the configuration, test all connections, print the results and exit",
                    .in_file = false},
                   settings.check);
    options.toggle({.name = "test-notifications",
                    .help = "with --check, send a test notification to each notification target",
                    .in_file = false},
                   settings.test_notifications);
    options.toggle({.name = "json", .help = "with --check, print each result as a line of JSON", .in_file = false},
                   settings.json);
}

}  // namespace

OptionSet declare_options(Settings& settings) {
    const bool primary = settings.part == Part::kPrimary;
    OptionSet options{"holdfast-" + std::string{to_string(settings.part)}, primary ? kPrimarySummary : kSecondarySummary,
                      std::string{primary ? kPrimaryExample : kSecondaryExample} + kExitCodes};
    add_sources(options, settings);
    add_certificates(options, settings);
    add_listeners(options, settings);
    if (primary) add_primary(options, settings);
    if (!primary) add_secondary(options, settings);
    add_duties(options, settings);
    add_process(options, settings);
    add_times(options, settings);
    options.set_common({"config", "keystores", "password-file", "remote-signer", "data-dir", "fee-recipient", "graffiti",
                        "builder", "attestation-threshold", "listen", "control-listen", "keymanager-listen", "notify",
                        "log-level", "check"});
    options.record_sources_in(settings.option_sources);
    options.record_in(settings.given_options);
    return options;
}

void complete_settings(Settings& settings, Problems& problems) {
    settings.primary_url = net::without_trailing_slashes(settings.primary_url);
    std::ranges::move(read_cluster(settings), std::back_inserter(problems));
    settings.configured_nodes = settings.node_list();
    if (const Result<NodeList> nodes = read_stored_nodes(settings.data_dir, settings.configured_nodes); nodes) {
        settings.beacon_nodes = nodes.value().urls;
        settings.attestation_threshold = nodes.value().threshold;
    } else {
        problems.push_back("beacon-nodes: " + nodes.error().message);
    }
    std::ranges::move(read_node_access(settings), std::back_inserter(problems));
    std::ranges::move(read_signer_access(settings), std::back_inserter(problems));
    std::ranges::move(read_signer_keys(settings), std::back_inserter(problems));
    const bool elsewhere = !settings.keymanager_listen.empty() || !settings.clients_listen.empty();
    if (settings.keystores.empty() && settings.remote_signers.empty() && !elsewhere) {
        problems.emplace_back("keystores: is required unless remote-signer is set");
    }
    std::ranges::move(read_pairing_secret(settings), std::back_inserter(problems));
    std::ranges::move(read_receivers(settings), std::back_inserter(problems));
    std::ranges::move(read_proposers(settings), std::back_inserter(problems));
    std::ranges::move(find_problems(settings), std::back_inserter(problems));
    choose_token_file(settings);
}

OptionSet make_options(Settings& settings) {
    OptionSet options = declare_options(settings);
    options.check_with([&settings](Problems& problems) { complete_settings(settings, problems); });
    return options;
}

}  // namespace holdfast::instance
