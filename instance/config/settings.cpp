#include "instance/config/settings.hpp"

#include <unistd.h>
#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <string_view>
#include <system_error>

#include "healthcheck/drift.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/base/types.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/admin/own_files.hpp"
#include "shared/protection/quorum_tally.hpp"

namespace holdfast::instance {

namespace {

using Problems = std::vector<std::string>;

constexpr std::size_t kSocketPathMax = 107;  // sockaddr_un

void check_keys(const Settings& settings, Problems& problems) {
    if (!settings.keystores.empty()) check_path("keystores", settings.keystores, true, problems);
    if (!settings.passwords.empty() && !settings.password_file.empty()) {
        problems.emplace_back("passwords: conflicts with password-file; set only one of them");
    }
    if (!settings.passwords.empty()) check_path("passwords", settings.passwords, true, problems);
    if (!settings.password_file.empty()) check_path("password-file", settings.password_file, false, problems);
}

void check_cluster(const Settings& settings, Problems& problems) {
    if (!settings.instance.empty() && !protection::good_name(settings.instance)) {
        problems.push_back("instance: '" + settings.instance +
                           "' is not a valid name; use 1 to 48 letters, digits, '-', '_' or '.'");
    }
    if (!settings.cluster || !settings.cluster->tls()) return;
    const net::TlsFiles files = settings.tls_files();
    check_path("ca", files.ca_file, false, problems);
    check_path("certificate", files.certificate_file, false, problems);
    check_path("key", files.key_file, false, problems);
}

void check_proposal_nodes(const Settings& settings, Problems& problems) {
    std::set<std::string> known;
    for (const std::string& url : settings.beacon_nodes) known.insert(net::without_trailing_slashes(url));
    for (const std::string& url : settings.proposal_nodes) {
        if (known.contains(net::without_trailing_slashes(url))) continue;
        problems.push_back("proposal-nodes: " + net::redact(url) + " is not listed in beacon-nodes");
    }
}

void check_history_options(const Settings& settings, Problems& problems) {
    if (!settings.require_history) {
        if (settings.new_validators) problems.emplace_back("new-validators: needs require-history");
        if (settings.last_signed_epoch != Settings::kNoEpoch) problems.emplace_back("last-signed-epoch: needs require-history");
    } else if (settings.data_dir.empty()) {
        problems.emplace_back("require-history: needs data-dir, where the checked keys are listed");
    } else if (settings.in_shares()) {
        problems.emplace_back(
            "require-history: does not apply to distributed validators, whose slashing-protection data is always checked");
    }
}

void check_data_dir(const Settings& settings, Problems& problems) {
    if (settings.history > 0 && settings.data_dir.empty()) {
        problems.emplace_back("earnings-days: needs data-dir, where the earnings are stored");
    }
    if (!settings.data_dir.empty()) check_path("data-dir", settings.data_dir, true, problems);
}

void check_listeners(const Settings& settings, Problems& problems) {
    const Result<net::Endpoint> listen = net::parse_endpoint(settings.listen);
    if (!listen) problems.push_back("listen: " + listen.error().message);
    if (settings.control_listen.empty()) return;
    const Result<net::Endpoint> control = net::parse_endpoint(settings.control_listen);
    if (!control) {
        problems.push_back("control-listen: " + control.error().message);
    } else if (settings.cluster && !settings.cluster->tls() && !control.value().is_loopback()) {
        problems.push_back("control-listen: " + settings.control_listen +
                           " is not a loopback address; operators cannot be authenticated there unless the protector cluster "
                           "uses https");
    } else if (settings.control_listen == settings.listen && control.value().port != 0) {
        problems.push_back("control-listen: " + settings.listen + " is already used by listen; choose another port");
    }
}

void check_keymanager(const Settings& settings, Problems& problems) {
    if (settings.keymanager_no_token && !settings.keymanager_token_file.empty()) {
        problems.emplace_back("keymanager-no-token: conflicts with keymanager-token-file; set only one of them");
    }
    if (std::ranges::find(settings.keymanager_retired, settings.instance) != settings.keymanager_retired.end()) {
        problems.push_back("keymanager-retired: " + settings.instance + " is this instance itself");
    }
    if (settings.keymanager_listen.empty()) return;
    const Result<net::Endpoint> address = net::parse_endpoint(settings.keymanager_listen);
    if (!address) {
        problems.push_back("keymanager-listen: " + address.error().message);
    } else if (settings.keymanager_no_token && !address.value().is_loopback()) {
        problems.push_back("keymanager-no-token: " + settings.keymanager_listen +
                           " is not a loopback address, so anyone who can reach it could delete keys; use a token");
    } else if (address.value().port != 0 &&
               (settings.keymanager_listen == settings.listen || settings.keymanager_listen == settings.control_listen)) {
        problems.push_back("keymanager-listen: " + settings.keymanager_listen +
                           " is already used by another listener; choose another port");
    }
    if (settings.data_dir.empty()) {
        problems.emplace_back("keymanager-listen: needs data-dir, where imported keys and settings are stored");
    }
}

void check_socket(const Settings& settings, Problems& problems) {
    if (settings.control_socket.empty() || settings.control_socket == "none") return;
    const std::filesystem::path folder = std::filesystem::path{settings.control_socket}.parent_path();
    if (settings.control_socket.size() > kSocketPathMax) {
        problems.push_back("control-socket: " + settings.control_socket + " is longer than " + std::to_string(kSocketPathMax) +
                           " characters, the limit for a socket path");
    } else if (::access(folder.empty() ? "." : folder.c_str(), W_OK | X_OK) != 0) {
        problems.push_back("control-socket: this user cannot create a socket in " + folder.string());
    }
}

void check_primary_url(const Settings& settings, Problems& problems) {
    if (settings.primary_url.empty()) return;
    const Result<void> valid = net::check_url(settings.primary_url);
    if (!valid) {
        problems.push_back("primary: " + valid.error().message);
    } else if (settings.primary_url.starts_with("https:") && settings.cluster && !settings.cluster->tls()) {
        problems.emplace_back("primary: https needs certificates, but the protector cluster uses plain http and has none");
    }
}

void check_secondary(const Settings& settings, Problems& problems) {
    check_primary_url(settings, problems);
    if (settings.cluster && settings.cluster->mode == protection::Mode::kShared) {
        problems.emplace_back(
            "cluster: in shared mode all instances are on duty at once, so a secondary has nothing to take over; run "
            "holdfast-primary instead");
    }
    const std::vector<std::string>& names = healthcheck::drift_names();
    for (const std::string& name : settings.accept_drift) {
        if (std::ranges::any_of(names, [&](const std::string& one) { return healthcheck::is_drift(one, name); })) continue;
        std::string known;
        for (const std::string& one : names) known += (known.empty() ? "" : ", ") + one;
        problems.push_back("accept-drift: '" + name + "' is not one of " + known);
    }
}

void check_times(const Settings& settings, Problems& problems) {
    if (!settings.cluster) return;
    const bool secondary = settings.part == Part::kSecondary;
    std::ranges::move(healthcheck::find_problems(settings.failover_times(), settings.cluster->chain.slot_duration, secondary),
                      std::back_inserter(problems));
}

// Whether what is read there passes a network that anybody may write to.
bool plain_over_network(const std::string& url) {
    return net::Url{url}.scheme() == "http" && !net::check_server_url(net::origin(url));
}

}  // namespace

std::string_view to_string(Part part) { return part == Part::kPrimary ? "primary" : "secondary"; }

Settings::Settings(Part which) : part{which}, instance{to_string(which)} {
    listen = which == Part::kPrimary ? "127.0.0.1:7770" : "127.0.0.1:7771";
}

std::size_t Settings::threshold() const { return node_list().needed(); }

std::size_t Settings::threads() const {
    if (worker_threads > 0) return worker_threads;
    return usable_cpus();
}

net::TlsFiles Settings::tls_files() const {
    if (!cluster || !cluster->tls()) return {};
    return protection::own_files(cluster_file, instance, {ca, certificate, key});
}

healthcheck::FailoverTimes Settings::failover_times() const {
    healthcheck::FailoverTimes all = times;
    all.fall = static_cast<std::uint32_t>(fall);
    all.rise = static_cast<std::uint32_t>(rise);
    all.polls_to_suspect = static_cast<std::uint32_t>(polls_to_suspect);
    if (option_sources.contains("failback-after-max"))
        all.failback_after_try = std::min(all.failback_after_try, all.failback_after_max);
    return all;
}

std::string Settings::control_socket_path() const {
    if (control_socket == "none") return {};
    if (!control_socket.empty()) return control_socket;
    const std::string folder = run_folder();
    if (::access(folder.c_str(), W_OK | X_OK) != 0) return {};
    return folder + "/" + instance + ".sock";
}

std::vector<std::string> read_cluster(Settings& settings) {
    if (settings.cluster_file.empty()) return {};
    auto read = protection::load_cluster(settings.cluster_file);
    if (auto* cluster = std::get_if<protection::Cluster>(&read)) {
        settings.cluster = std::move(*cluster);
        return {};
    }
    Problems problems = std::get<Problems>(std::move(read));
    for (std::string& problem : problems) problem = "cluster: " + problem;
    return problems;
}

std::vector<std::string> read_receivers(Settings& settings) {
    Problems problems;
    if (const Result<void> valid = net::check_url(settings.ping_url); !valid && !settings.ping_url.empty())
        problems.push_back("ping-url: " + valid.error().message);
    for (const std::string& text : settings.notify) {
        Result<Receiver> receiver = parse_receiver(text);
        if (receiver) {
            settings.receivers.push_back(std::move(receiver).value());
        } else {
            problems.push_back("notify: " + receiver.error().message);
        }
    }
    return problems;
}

void check_urls(const std::string& name, const std::vector<std::string>& urls, Problems& problems) {
    std::set<std::string> seen;
    for (const std::string& url : urls) {
        const Result<void> valid = net::check_url(url);
        if (!valid) problems.push_back(name + ": " + valid.error().message);
        if (!seen.insert(net::without_trailing_slashes(url)).second)
            problems.push_back(name + ": " + net::redact(url) + " is listed twice");
    }
}

void check_path(const std::string& name, const std::string& path, bool directory, Problems& problems) {
    std::error_code error;
    const auto status = std::filesystem::status(path, error);
    if (!std::filesystem::exists(status)) {
        problems.push_back(name + ": " + path + " does not exist");
    } else if (std::filesystem::is_directory(status) != directory) {
        problems.push_back(name + ": " + path + (directory ? " is not a directory" : " is a directory, not a file"));
    } else if (::access(path.c_str(), directory ? R_OK | X_OK : R_OK) != 0) {
        problems.push_back(name + ": " + path + " can't be read by this user; change its owner with chown -R");
    }
}

std::vector<std::string> find_node_problems(const Settings& settings) {
    Problems problems;
    check_urls("beacon-nodes", settings.beacon_nodes, problems);
    if (!settings.beacon_nodes.empty() && settings.attestation_threshold > settings.beacon_nodes.size()) {
        problems.push_back("attestation-threshold: " + std::to_string(settings.attestation_threshold) +
                           " exceeds the number of beacon nodes, which is " + std::to_string(settings.beacon_nodes.size()));
    }
    check_proposal_nodes(settings, problems);
    return problems;
}

std::vector<std::string> find_problems(const Settings& settings) {
    Problems problems = find_node_problems(settings);
    check_urls("remote-signer", settings.remote_signers, problems);
    check_keys(settings, problems);
    check_cluster(settings, problems);
    check_data_dir(settings, problems);
    if (settings.test_notifications && !settings.check) problems.emplace_back("test-notifications: needs --check");
    if (settings.json && !settings.check) problems.emplace_back("json: needs --check");
    check_history_options(settings, problems);
    check_listeners(settings, problems);
    check_keymanager(settings, problems);
    check_socket(settings, problems);
    if (settings.part == Part::kSecondary) check_secondary(settings, problems);
    check_times(settings, problems);
    return problems;
}

std::vector<std::string> find_risks(const Settings& settings) {
    std::vector<std::string> risks;
    if (settings.cluster) {
        const protection::Cluster& cluster = *settings.cluster;
        const std::string quorum = protection::quorum_warning(cluster.quorum, cluster.members.size());
        if (cluster.quorum == cluster.members.size()) risks.push_back(quorum);
    }
    if (settings.beacon_nodes.size() == 2 && settings.attestation_threshold == 0) {
        risks.emplace_back(
            "Both beacon nodes are required, so the failure of either stops this instance. Add a third node, or set "
            "--attestation-threshold: 1 makes either node enough, and 2 confirms that both must agree");
    }
    if (settings.threshold() * 2 <= settings.beacon_nodes.size()) {
        risks.push_back("The attestation threshold " + std::to_string(settings.threshold()) + " is not more than half of the " +
                        std::to_string(settings.beacon_nodes.size()) + " beacon nodes: a minority can decide an attestation");
    }
    for (std::size_t i = 0; i < settings.node_access.size(); ++i) {
        const std::string& url = settings.beacon_nodes[i];
        const bool secret = !settings.node_access[i].headers.empty() || net::redact_query(url) != url;
        if (!secret || !plain_over_network(net::origin(url))) continue;
        risks.push_back("Beacon node " + settings.node_access[i].shown +
                        " uses plain http, so anyone on that network can read the headers, passwords and API keys sent to it; "
                        "use https");
    }
    for (std::size_t i = 0; i < settings.signer_access.size(); ++i) {
        if (!plain_over_network(net::origin(settings.remote_signers[i]))) continue;
        risks.push_back("Remote signer " + settings.signer_access[i].shown +
                        " uses plain http, so anyone on that network can request signatures from it; use https");
    }
    for (const std::string& url : settings.stakewise_relayers) {
        if (!plain_over_network(net::origin(url))) continue;
        risks.push_back("The relayer " + net::redact(url) +
                        " uses plain http, so anyone who intercepts enough partial signatures of an exit can exit that "
                        "validator; use https");
    }
    for (const std::string& url : {settings.proposer_settings, settings.fee_recipient_file}) {
        if (!plain_over_network(url)) continue;
        risks.push_back("Fee recipients are fetched over plain http from " + net::redact(url) +
                        ", so anyone on that network can change them; use https");
    }
    if (plain_over_network(settings.primary_url)) {
        risks.push_back("The primary is polled over plain http at " + net::redact(settings.primary_url) +
                        ", so anyone on that network can impersonate it; use its --control-listen and https");
    }
    const Result<net::Endpoint> keymanager = net::parse_endpoint(settings.keymanager_listen);
    if (keymanager && !keymanager.value().is_loopback()) {
        risks.push_back("The Keymanager API is served over plain http at " + settings.keymanager_listen +
                        ", so anyone on that network can read its token and keystore passwords; put it behind an https "
                        "proxy, or keep it on loopback");
    }
    if (!settings.data_dir.empty() && ::access(settings.data_dir.c_str(), W_OK) != 0) {
        risks.push_back("cannot write to the data-dir " + settings.data_dir +
                        ": duties continue, but Keymanager API changes fail and a restart forgets a pause; check its owner and "
                        "its mount");
    }
    // --check opens none.
    if (!settings.check && settings.control_socket_path().empty() && settings.control_socket.empty()) {
        risks.push_back(run_folder() +
                        " is not writable, so there is no control socket; set --control-socket or --control-listen to use "
                        "commands such as `holdfast failover`");
    }
    return risks;
}

std::string find_split_risk(const Settings& settings) {
    using healthcheck::ExpectSecondary;
    const bool in_pair = settings.part == Part::kSecondary || settings.expect_secondary == ExpectSecondary::kYes ||
                         (settings.expect_secondary == ExpectSecondary::kAuto && !settings.control_listen.empty());
    if (!in_pair || !settings.watches_for_splits() || settings.chain_split_hold) return {};
    return "chain-split-hold is off, so this instance attests on a branch that the other one's beacon nodes reject";
}

std::optional<ethereum::UnsafeAddress> Settings::find_unsafe_address(const Address& address) const {
    if (allow_unsafe_address || !cluster) return std::nullopt;
    return ethereum::find_unsafe_address(address, ethereum::find_public_network(cluster->chain.genesis_validators_root));
}

std::string state_file(const Settings& settings, std::string_view suffix) {
    const std::string name = settings.instance + std::string{suffix};
    if (!settings.data_dir.empty()) return settings.data_dir + "/" + name;
    const std::string socket = settings.control_socket_path();
    return socket.empty() ? socket : socket.substr(0, socket.rfind('/') + 1) + name;
}

std::vector<std::string> read_pairing_secret(Settings& settings) {
    // Whoever sees a proof can try guesses offline.
    constexpr std::size_t kPairingSecretBytesMin = 32;
    constexpr std::size_t kPairingSecretBytesMax = 4096;
    const bool is_first = settings.pairing_secret_file.empty();
    const std::string& file = is_first ? settings.first_pairing_secret_file : settings.pairing_secret_file;
    const std::string option = is_first ? "first-pairing-secret-file: " : "pairing-secret-file: ";
    if (file.empty()) return {};
    if (settings.data_dir.empty()) return {option + "needs data-dir, where the pairing is stored"};
    Result<std::string> text = read_text_file(file, kPairingSecretBytesMax);
    if (!text) return {option + text.error().message};
    settings.pairing_secret = std::move(text).value();
    std::erase_if(settings.pairing_secret, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    if (settings.pairing_secret.size() >= kPairingSecretBytesMin) return {};
    return {option + file + " must hold at least 32 random characters; create them with `openssl rand -hex 32`"};
}

void choose_token_file(Settings& settings) {
    const bool wanted = !settings.keymanager_listen.empty() && !settings.keymanager_no_token;
    if (!wanted || !settings.keymanager_token_file.empty() || settings.data_dir.empty()) return;
    settings.keymanager_token_file = settings.data_dir + "/keymanager-token";
}

}  // namespace holdfast::instance
