// The data directory of `holdfast run`. It has the layout of `holdfast setup --root`, so that setup's commands work on it.
//
// A first start writes, in this order: the cluster, protector.toml, the database, primary.toml. An interrupted one resumes, and
// nothing can have been signed unless the last exists.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/run/run_options.hpp"
#include "cli/setup/machine/machine_lock.hpp"
#include "shared/base/result.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::cli {

// kRefused and kInvalidArgument errors need the operator's attention; kIo may be transient.
class RunInstallation {
public:
    // Creates the directories, and locks them for the object's lifetime. `options` must outlive it.
    static Result<RunInstallation> open(const RunOptions& options);

    // Parses the options into `settings` as the primary will, and returns the problems that it would report.
    [[nodiscard]] Problems check_options(instance::Settings& settings) const;
    // Empty until the first start has created the cluster.
    [[nodiscard]] Result<std::optional<protection::Cluster>> cluster() const;
    // Refuses a cluster of one that has lost its database, unless a new --last-signed-epoch accepts that.
    [[nodiscard]] Result<void> check_database();
    // Creates the cluster files and protector.toml if they are missing, and returns the protector's cluster.
    [[nodiscard]] Result<protection::Cluster> prepare_protector(const protection::ChainIdentity& chain) const;
    [[nodiscard]] bool has_database() const;

    // The digest of the most recently imported slashing-protection data; empty: none.
    [[nodiscard]] std::string imported_history() const { return option_text(state_, "imported-history"); }
    [[nodiscard]] Result<void> note_imported(const std::string& digest);
    // Call after the database exists and the slashing-protection data is imported.
    [[nodiscard]] Result<void> prepare_primary();

private:
    const RunOptions* options_;
    MachineLock lock_;
    OptionValues state_;  // run.toml

    RunInstallation(const RunOptions& options, MachineLock lock, OptionValues state);
    [[nodiscard]] const Layout& layout() const { return options_->layout; }
    [[nodiscard]] bool has_grown() const;
    [[nodiscard]] Result<void> write_state() const;
};

// After a failure: names a file of the installation that belongs to another user and cannot be read, and the fix. Empty if
// there is none.
[[nodiscard]] std::string ownership_advice(const Layout& layout);

}  // namespace holdfast::cli
