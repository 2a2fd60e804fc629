// Exports slashing-protection data from the protectors.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::cli {

// Merges records into one entry per validator, keeping the highest values.
class RecordUnion {
public:
    using Entry = protection::MemberRecords::Entry;

    void add(std::vector<Entry> entries);
    // Drops all other validators. Returns those of `keys` that have no entry.
    std::vector<PublicKey> keep(const std::vector<PublicKey>& keys);
    [[nodiscard]] const std::vector<Entry>& all() const { return all_; }

private:
    std::vector<Entry> all_;
    std::unordered_map<PublicKey, std::size_t> indices_;
};

struct RecordedHistory {
    RecordUnion records;
    std::vector<MemberOutcome> outcomes;
    protection::Bound bound;  // the highest of the protectors' own

    // Keeps exactly these keys. Those that no protector knows get `bound` as their record.
    void select(const std::vector<PublicKey>& keys);
};
// Fetches the records of all validators from all protectors. Blocks, with a progress bar on the terminal.
[[nodiscard]] RecordedHistory read_recorded_history(const Connection& connection);
// The number of protectors that intersects every quorum, so that their merged records contain every approval.
[[nodiscard]] std::size_t enough_for_history(const protection::Cluster& cluster);

}  // namespace holdfast::cli
