// Sets halts, and queries which validators are halted at which protectors and why.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "shared/protection/stops/halt_records.hpp"

namespace holdfast::cli {

struct HaltedAt {
    std::set<std::string> members;
    bool known{false};  // at least one protector has imported, enrolled or approved for it
};

struct Halts {
    std::map<PublicKey, HaltedAt> validators;
    protection::HaltRecords records;  // of all protectors; a key is halted if it is at any
    std::vector<MemberOutcome> outcomes;
};

[[nodiscard]] Halts query_halts(const Connection& connection, const protection::CallOptions& options);

[[nodiscard]] protection::HaltId new_halt_id(protection::HaltReason reason);
// Sends a new halt to all protectors. `done` follows the count in each outcome.
[[nodiscard]] std::vector<MemberOutcome> send_halt(const Connection& connection, protection::HaltReason reason,
                                                   std::vector<PublicKey> keys, const std::string& done,
                                                   std::optional<protection::HaltId> id = {});

// The halts of those `keys` that are halted, by reason. Flags that earlier releases stored become one halt without a reason.
[[nodiscard]] std::vector<protection::HaltRecord> halts_of(const Halts& halts, const std::vector<PublicKey>& keys);
// Two lines for each halt: its size, reason and evidence, and what to do.
[[nodiscard]] std::string explain_halts(const std::vector<protection::HaltRecord>& halts);
// The field `name`: id, reason, time, evidence, scope, keys and remedy of each halt.
void write_reasons(JsonWriter& json, std::string_view name, const std::vector<protection::HaltRecord>& halts);

}  // namespace holdfast::cli
