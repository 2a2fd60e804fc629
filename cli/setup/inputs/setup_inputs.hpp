// Collects the inputs of a setup from flags, or else from terminal prompts. Writes no files.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/keys/key_choice.hpp"
#include "cli/layout.hpp"
#include "cli/prompter.hpp"
#include "cli/setup/alarms/alarm_flags.hpp"
#include "cli/setup/inputs/builder_choice.hpp"
#include "cli/setup/inputs/node_search.hpp"
#include "cli/setup/inputs/signer_choice.hpp"
#include "shared/base/config.hpp"
#include "shared/base/options_file.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::cli {

inline constexpr const char* kNoneValue = "none";

struct SetupFlags {
    std::vector<std::string> beacon_nodes;
    std::uint64_t threshold{0};           // 0: not given
    std::vector<std::string> node_ports;  // local ports to probe; empty: the default client ports
    KeyChoice keys;
    std::string fee_recipient;  // or "none"
    std::string history;        // EIP-3076 file, or "none"
    std::string chain;          // chain name; if set, no beacon node is queried
    bool new_validators{false};
    bool allow_unsafe_address{false};
    BuilderChoice builders;
    SignerChoice signers;
    AlarmFlags alarm_urls;
    bool external_monitoring{false};

    void declare(OptionSet& set);
    [[nodiscard]] keymanager::AlarmValues alarms() const;
    // For setting up other machines, whose beacon nodes may be unreachable from here.
    void declare_chain(OptionSet& set);
};

struct SetupInputs {
    std::vector<std::string> beacon_nodes;
    std::uint64_t threshold{0};  // 0: the default
    protection::ChainIdentity chain;
    signing::KeystoreLoad keys;
    std::string key_origin;     // the folder of `keys`; empty: none
    std::string fee_recipient;  // empty: none
    std::string history;        // empty: none
    bool allow_unsafe_address{false};
    BuilderChoice builders;
    SignerChoice signers;
    std::vector<PublicKey> remote_keys;  // at the signers, and neither in `keys` nor disabled
    std::string fee_recipient_file;      // Rocket Pool's, to be followed; empty: none
    Address file_address;                // the file's current address
    std::string proposer_config;         // found next to the keys; empty: none
    keymanager::AlarmValues alarms;
    OptionValues backup_defaults;  // if the keys come from a backup

    [[nodiscard]] std::vector<PublicKey> all_keys() const;
    // The registry that the new instance will have.
    [[nodiscard]] Result<duties::ValidatorRegistry> registry() const;
    // The options of a new instance, besides its beacon nodes and fee recipient.
    [[nodiscard]] OptionValues instance_options() const;
};

// Prints its findings as it goes. Without a terminal, it reports all missing or invalid inputs at once.
class InputCollector {
public:
    InputCollector(const SetupFlags& flags, const Layout& layout, Prompter& prompter);

    [[nodiscard]] Result<SetupInputs> collect();
    // After gather() fails: the inputs that the user must fix; empty if the failure had another cause.
    [[nodiscard]] const Problems& problems() const { return problems_; }

private:
    const SetupFlags& flags_;
    const Layout& layout_;
    Prompter& prompter_;
    SetupInputs inputs_;
    std::string queried_node_;                         // a beacon node that responds
    std::size_t active_{0};                            // active validators, according to that node
    std::optional<ForkVersion> genesis_fork_version_;  // likewise
    std::optional<Epoch> gloas_epoch_;                 // likewise
    std::vector<std::string> synced_nodes_;
    std::string foreign_deposits_;            // a warning about the key folder's deposit data
    std::set<Address> withdrawal_addresses_;  // of that data
    Problems problems_;

    // Passes `given` to `accept_input`, or prompts until `accept_input` succeeds. Missing or invalid flags are added to
    // problems().
    Result<void> resolve_input(const char* option, const std::string& given, const std::string& question,
                               const std::string& default_value, const std::string& missing,
                               const std::function<Result<void>(const std::string&)>& accept_input);
    Result<void> collect_nodes();
    Result<void> accept_nodes(const std::vector<ProbedNode>& nodes);
    Result<void> collect_keys();
    Result<void> accept_keys(const std::string& folder);
    Result<void> confirm_network();
    void collect_signers();
    Result<void> collect_fee_recipient();
    Result<void> check_fee_recipients(const std::string& what, const std::set<Address>& addresses);
    void check_folder_addresses();
    Result<void> collect_history();
    Result<void> accept_history(const std::string& file);
    void print_validators();
    void print_builder(const duties::ValidatorRegistry& registry) const;
    void print_fee_recipients(const duties::ValidatorRegistry& registry) const;
};

}  // namespace holdfast::cli
