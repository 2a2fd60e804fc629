// What an instance, primary or secondary, is told: by flags, by a file, or by default. docs/reference/configuration.md lists it
// all.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "healthcheck/operator_overrides.hpp"
#include "healthcheck/times.hpp"
#include "instance/config/node_access.hpp"
#include "instance/config/node_list.hpp"
#include "instance/notify/receiver.hpp"
#include "shared/base/config.hpp"
#include "shared/base/log.hpp"
#include "shared/base/result.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/ethereum/unsafe_address.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"
#include "shared/signing/keymanager/key_registry.hpp"
#include "shared/validator/slashing_detection.hpp"

namespace holdfast::instance {

enum class Part : std::uint8_t { kPrimary, kSecondary };
[[nodiscard]] std::string_view to_string(Part part);  // "primary", "secondary"

// The only settings that change after the start: see ConfiguredNodes.
struct BeaconNodeSettings {
    std::vector<std::string> beacon_nodes;
    // Each "WHAT" for all of them, or "URL WHAT" for one.
    std::vector<std::string> beacon_node_headers;
    std::vector<std::string> beacon_node_ca;
    std::vector<std::string> beacon_node_certificate;
    std::vector<std::string> beacon_node_key;
    std::uint64_t attestation_threshold{0};  // 0: more than half of the beacon nodes
    // beacon_nodes and attestation_threshold as configured, before a list from `holdfast set` replaced them.
    NodeList configured_nodes;
    // Of each of beacon_nodes; by read_node_access().
    std::vector<NodeAccess> node_access;
};

struct KeySourceSettings {
    std::string keystores;
    std::string passwords;      // directory; empty: beside the keystores
    std::string password_file;  // one password for all
    std::vector<std::string> remote_signers;
    // As those of the beacon nodes.
    std::vector<std::string> remote_signer_headers;
    std::vector<std::string> remote_signer_ca;
    std::vector<std::string> remote_signer_certificate;
    std::vector<std::string> remote_signer_key;
    std::vector<std::string> remote_signer_login;  // files with NAME:PASSWORD, likewise
    std::vector<std::string> remote_signer_keys;   // 0x..., or files
    bool unaudited_arithmetic{false};
    // Of each of remote_signers; by read_signer_access().
    std::vector<NodeAccess> signer_access;
    // Of remote_signer_keys, by read_signer_keys(); empty: all that the signers list.
    std::set<PublicKey> signer_keys;
};

struct ListenerSettings {
    std::string listen;                 // plain, without commands
    std::string control_listen;         // with commands; empty: none
    std::string control_socket;         // with commands; empty: the standard one where it can be, "none": none
    std::string keymanager_listen;      // the Keymanager API; empty: none
    std::string keymanager_token_file;  // empty: by choose_token_file()
    bool keymanager_no_token{false};
    std::vector<std::string> keymanager_retired;  // names of instances that never come back
    std::string pairing_secret_file;
    std::string first_pairing_secret_file;  // ignored if there is a pairing_secret_file
    std::string pairing_secret;             // by read_pairing_secret(); empty: none
};

// What blocks are to be like, and who is asked for them.
struct BlockSettings {
    std::string fee_recipient;       // empty: none
    std::string fee_recipient_file;  // or URL; empty: none
    bool strict_fee_recipient{false};
    bool allow_unsafe_address{false};
    std::string graffiti;
    std::uint64_t gas_limit{0};  // 0: the chain's, else kGasLimitIfNotTold
    std::optional<duties::GasLimitSource> gas_limit_source;
    bool builder{false};
    std::uint64_t builder_boost_factor{duties::ProposerSettings{}.builder_boost_factor};
    std::vector<std::string> builder_urls;
    std::uint64_t builder_min_bid{0};         // Gwei
    std::string proposer_settings;            // file or URL; empty: none
    std::vector<std::string> proposal_nodes;  // of beacon_nodes; empty: all
    Duration block_cutoff{};                  // zero: the default of duties::ProposalOptions
};

struct FailoverSettings {
    healthcheck::FailoverTimes times;
    // Of the times, as options take them.
    std::uint64_t fall{times.fall};
    std::uint64_t rise{times.rise};
    std::uint64_t polls_to_suspect{times.polls_to_suspect};

    // Of a primary.
    healthcheck::ExpectSecondary expect_secondary{healthcheck::ExpectSecondary::kAuto};

    // Of a secondary.
    std::string primary_url;
    bool automatic_failback{true};
    std::vector<std::string> accept_drift;
};

struct Settings : BeaconNodeSettings, KeySourceSettings, ListenerSettings, BlockSettings, FailoverSettings {
    explicit Settings(Part which);

    Part part;
    std::string cluster_file;
    std::string instance;  // its name
    std::string ca;        // the three files of TLS; empty: beside the cluster file
    std::string certificate;
    std::string key;
    std::uint64_t worker_threads{0};   // 0: one for each core
    std::uint64_t start_timeout{300};  // seconds
    LogLevel log_level{LogLevel::kInfo};
    std::vector<std::string> notify;  // who is told what an operator should know, as parse_receiver() takes them
    std::string ping_url;
    bool external_monitoring{false};  // `holdfast set` overrides these three: see AlarmSettings
    bool check{false};
    bool test_notifications{false};  // with `check`
    bool json{false};                // likewise
    bool validator_metrics{false};

    // The startup check of history_check.hpp, and what the operator states for it.
    static constexpr std::uint64_t kEpochMax = 1ULL << 40U;
    static constexpr std::uint64_t kNoEpoch = ~std::uint64_t{0};
    bool require_history{false};
    bool new_validators{false};
    std::uint64_t last_signed_epoch{kNoEpoch};
    bool ready_without_keys{false};

    bool doppelganger_detection{true};
    bool doppelganger_checks_gaps{true};
    bool chain_split_hold{true};
    bool distributed{false};   // behind a middleware of distributed validators, with shares of keys
    std::string cluster_node;  // folder of the node that this is, in a cluster with shares of keys; empty: keys are whole
    std::string
        clients_listen{};  // where other validator clients get what they sign with its shares; empty: our own door signs
    std::vector<std::string> stakewise_relayers;  // who gets what a vault registers this cluster's validators with; none
    std::string stakewise_relayer_ca;             // who signs their certificates; empty: whom the system trusts
    std::string stakewise_lock;                   // of the cluster; empty: beside the keys
    validator::OnSlashing on_slashing{validator::OnSlashing::kHaltAll};
    std::string data_dir;      // for what a restart needs at once; empty: nothing is kept
    std::uint64_t history{0};  // days for which it is kept what the validators earned; 0: it isn't recorded

    OptionSet::Sources option_sources;
    OptionValues given_options;  // from all sources
    // Of notify; by read_receivers().
    std::vector<Receiver> receivers;
    // Of cluster_file; by read_cluster().
    std::optional<protection::Cluster> cluster;
    // By read_proposers(). The program takes it over, and keeps its own up to date.
    duties::ValidatorRegistry initial_registry;

    [[nodiscard]] NodeList node_list() const { return {beacon_nodes, attestation_threshold}; }
    [[nodiscard]] std::size_t threshold() const;
    // A distributed validator is alive on the chain while we sign nothing: the other nodes of its cluster see to that.
    // Nothing if the operator has insisted.
    [[nodiscard]] std::optional<ethereum::UnsafeAddress> find_unsafe_address(const Address& address) const;
    [[nodiscard]] bool watches_for_doppelgangers() const { return doppelganger_detection && !in_shares(); }
    [[nodiscard]] bool in_shares() const { return distributed || !cluster_node.empty(); }
    // Whether any option is given that only holdfast-dv-node implements.
    [[nodiscard]] bool has_dv_options() const {
        return in_shares() || !stakewise_relayers.empty() || !(clients_listen + stakewise_relayer_ca + stakewise_lock).empty();
    }
    // Whether invariant S6 concerns this kind of instance.
    [[nodiscard]] bool watches_for_splits() const {
        return !in_shares() && cluster && cluster->mode != protection::Mode::kShared;
    }
    // proposal_nodes by their place among the beacon nodes.
    [[nodiscard]] std::vector<std::size_t> proposal_node_indices() const;
    [[nodiscard]] std::size_t threads() const;
    [[nodiscard]] healthcheck::FailoverTimes failover_times() const;
    // What to show to protectors and the other instance; all empty where the cluster uses plain HTTP.
    [[nodiscard]] net::TlsFiles tls_files() const;
    // Where the control socket is to be; empty: nowhere.
    [[nodiscard]] std::string control_socket_path() const;
};

// Reads the cluster file, if one is named; what is wrong with it, one sentence each.
[[nodiscard]] std::vector<std::string> read_cluster(Settings& settings);
// Returns the problems of pairing_secret_file, or else of first_pairing_secret_file.
[[nodiscard]] std::vector<std::string> read_pairing_secret(Settings& settings);
// Reads who is to be notified; what is wrong, one sentence each.
[[nodiscard]] std::vector<std::string> read_receivers(Settings& settings);
// Puts together what blocks are to be like, and reads the files with what single keys want; what is wrong, one sentence each.
[[nodiscard]] std::vector<std::string> read_proposers(Settings& settings);

// When an option was last changed, at the latest: its file's modification time, or else `now`. Nothing if it is not given.
[[nodiscard]] std::optional<WallTime> date_option(const Settings& settings, const std::string& name, WallTime now);
// The same for each proposer option that is given.
[[nodiscard]] keymanager::OptionDates date_options(const Settings& settings, WallTime now);
// Why the options do not allow so many builders in --proposer-settings; empty if they do.
[[nodiscard]] std::string builders_problem(const Settings& settings, std::size_t builders_in_file);

// The instance's name and `suffix`, in the data directory or else next to the control socket. Empty without either.
[[nodiscard]] std::string state_file(const Settings& settings, std::string_view suffix);
// Whether the data directory has a valid copy of a followed file. An invalid file then fails a check, and not the start.
[[nodiscard]] bool can_use_copy(const Settings& settings, const std::string& source);
// Where nothing is said of the Keymanager API's token it is in the data directory.
void choose_token_file(Settings& settings);

// These two add what is wrong with the value of the option `name`.
void check_urls(const std::string& name, const std::vector<std::string>& urls, Problems& problems);
void check_path(const std::string& name, const std::string& path, bool directory, Problems& problems);
// What is wrong with settings whose values are in range, one clear sentence each. Looks at files, not at the network. Empty
// lists and names are not spoken of: that they are required is said elsewhere.
[[nodiscard]] std::vector<std::string> find_problems(const Settings& settings);
// The part of those that concerns the list of beacon nodes.
[[nodiscard]] std::vector<std::string> find_node_problems(const Settings& settings);
// What the settings risk, though they can be used.
[[nodiscard]] std::vector<std::string> find_risks(const Settings& settings);
// What weakens a pair's protection in a chain split; empty if nothing does.
[[nodiscard]] std::string find_split_risk(const Settings& settings);

}  // namespace holdfast::instance
