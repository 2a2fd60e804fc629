// Whose data a SQLite file is, and in which form: the table `meta`, the schema and its migrations
// (protector/README.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protector/sqlite.hpp"
#include "shared/protection/membership_change.hpp"

namespace holdfast::protector {

inline constexpr std::int64_t kSchemaVersion = 4;

struct Identity {
    std::string node_id;
    protection::Cluster cluster;  // of its file; written down at --init, --rejoin and --change-cluster
    // With --rejoin: the one before, if a change of members was not over yet (protection/membership_change.hpp).
    std::optional<protection::Cluster> before{};
};

// The tables of a new database, and whose it is. In a transaction of the caller.
[[nodiscard]] Result<void> make_schema(sqlite3* database, const Identity& identity);

// kRefused: newer than this program, or another node's, chain's or cluster's; kMalformed: damaged. An older schema is brought
// up to date. With `change_cluster` the data may be of a cluster that this one may follow (protection/membership_change.hpp).
[[nodiscard]] Result<protection::MembershipChange::Memory> claim_database(sqlite3* database, const std::string& file,
                                                                          const Identity& identity, bool change_cluster);

// One row of `meta`. get: kNotFound if there is none.
[[nodiscard]] Result<void> set_meta(sqlite3* database, std::string_view name, std::string_view value);
[[nodiscard]] Result<std::string> get_meta(sqlite3* database, std::string_view name);

// kMalformed: what a person should know of a damaged file.
[[nodiscard]] Error corrupt(const std::string& file, const std::string& why);
// The same, if `why` is about what the file says or does not say; a disk that does not read stays kIo.
[[nodiscard]] Error unusable(const std::string& file, const Error& why);

}  // namespace holdfast::protector
