// The handover after a resharing, for `stop` and `take`: the old nodes stop permanently and write stop receipts, which the new
// nodes import before they sign.
#pragma once

#include <string>
#include <vector>

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "distributed/lock/node_folder.hpp"

namespace holdfast::cli {

struct StopOptions {
    bool never_signed{false};                                      // accept that the protectors have no record of these shares
    std::vector<distributed::SignedRegistration> registrations{};  // the node's overrides, for the receipt
};
struct Stop {
    std::vector<MemberOutcome> outcomes;  // done: halted the shares, then reported their records
    std::string file;                     // the receipt; empty without a quorum, in which case the node has not stopped
};
// Halts the node's shares at its protectors, even while its instance runs, and writes the stop receipt into its folder.
// Idempotent. Blocks.
[[nodiscard]] Result<Stop> stop_node(const Connection& connection, const distributed::NodeFolder& old,
                                     const StopOptions& options);

struct ReceiptFile {
    std::string name;
    std::string text;
};
struct TakeOptions {
    bool assume_honest{false};  // see history_transfer.hpp
    bool allow_future{false};   // accept watermarks in the future
};
struct HistoryImport {
    std::vector<MemberOutcome> outcomes;  // the new shares may sign once a quorum has the data
    std::string summary;                  // which nodes stopped, and when signing starts
};
// Imports the receipts into a new node's protectors, under its shares. Adds the floor of import_safe_floor() where the receipts
// may be outdated. The folder must contain distributed::kOldLockFile. Adds the receipts' registrations to the folder. Safe to
// repeat. Blocks.
[[nodiscard]] Result<HistoryImport> take_history(const Connection& connection, const distributed::NodeFolder& fresh,
                                                 const std::vector<ReceiptFile>& receipts, const TakeOptions& options);
// For a node without slashing-protection data: imports a floor above everything that can have been signed so far. Any other
// signer of these validators must have stopped. Blocks.
[[nodiscard]] Result<HistoryImport> import_safe_floor(const Connection& connection, const distributed::NodeFolder& fresh);

// Adds the old cluster's overrides to a new node's folder, and warns of those that its own registrations replace. Blocks.
[[nodiscard]] Result<void> take_registrations(const distributed::NodeFolder& fresh,
                                              const std::vector<distributed::SignedRegistration>& old);

// The validators that the operator leaves out of a new cluster on purpose.
struct DroppedValidators {
    std::vector<std::string> texts;
    std::vector<PublicKey> keys;

    // Declares --drop. The object must outlive set.parse().
    void declare(OptionSet& set);
    // Fails unless `fresh` has new shares of all other validators of `old`.
    [[nodiscard]] Result<void> check_successor(const distributed::ClusterLock& old,
                                               const distributed::ClusterLock& fresh) const;
};

}  // namespace holdfast::cli
