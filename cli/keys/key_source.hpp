// Reads and checks what `holdfast keys add` and `keys import` take in: another tool's key folder, and its slashing-protection
// data.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/connection.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/protection/history.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::cli {

struct KeySource {
    Connection connection;
    KeyChoice from;
    std::string history;  // a file, "none", or empty if it was not given
    bool new_validators{false};
    bool allow_future{false};
    bool allow_unsafe_address{false};
};
// `options` must outlive set.parse().
void declare_key_source(OptionSet& set, KeySource& options, Identity::Need need);

// Asks for the slashing-protection file, with the export command of the folder's client.
[[nodiscard]] std::string missing_history_message(const signing::KeyFolder& folder);

struct CheckedHistory {
    History history;
    std::vector<PublicKey> uncovered;  // keys without an entry in it
};
// Reads the slashing-protection file, if any, and checks the import. Returns the problems that forbid it.
[[nodiscard]] Problems check_history(const KeySource& options, const std::vector<PublicKey>& keys, CheckedHistory& checked);

// "3 keys from Lighthouse", and the folder's warnings, each on a line.
[[nodiscard]] std::string describe_found(const signing::KeyFolder& folder, const signing::KeystoreLoad& load);
// "Fee recipient of 3 keys: 0x.. (key_folder)", one line for each address and origin.
[[nodiscard]] std::string describe_recipients(const std::vector<duties::RegistryEntry>& entries);
// A copy of Rocket Pool's address would override the file that the instance follows, so it is dropped. Returns a line that
// reports how many keys this affects.
[[nodiscard]] std::string drop_followed_addresses(const duties::ValidatorRegistry& target, signing::KeystoreLoad& load);
[[nodiscard]] std::set<Address> fee_recipients_of(const signing::KeystoreLoad& load);
// Applies check_new_addresses() to the keys' fee recipients and to the withdrawal addresses of their deposit data. Without a
// protector cluster, the chain is unknown and nothing is refused.
[[nodiscard]] Result<void> check_addresses(const KeySource& options, const signing::KeyFolder& folder,
                                           const signing::KeystoreLoad& load);
// Warns if the keys' deposit data is for another network than the protector cluster's, if there is a cluster.
void warn_of_foreign_deposits(const KeySource& options, const signing::KeyFolder& folder, const signing::KeystoreLoad& load);
// Warns if the keys' own fee recipients keep them from following a fee recipient file.
void warn_of_fee_recipient_files(const duties::ValidatorRegistry& target, const signing::KeystoreLoad& load);

}  // namespace holdfast::cli
