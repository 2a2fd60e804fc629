// Stores the clusters that a database belongs to, in the table `meta`. A database from a version without staged membership
// changes has only the newest cluster, and is read as Stage::kAlone.
#pragma once

#include "protector/sqlite.hpp"
#include "shared/protection/membership_change.hpp"

namespace holdfast::protector {

// Runs in the caller's transaction.
[[nodiscard]] Result<void> write_clusters(sqlite3* database, const protection::MembershipChange::Memory& memory);
// `ours` is the configured cluster; its addresses apply if the ids match. kMalformed or kNotFound means a damaged database.
[[nodiscard]] Result<protection::MembershipChange::Memory> read_clusters(sqlite3* database, const protection::Cluster& ours);

// "'home' (2 of p1, p2, p3)"
[[nodiscard]] std::string describe(const protection::Cluster& cluster);

}  // namespace holdfast::protector
