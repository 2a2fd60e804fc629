// Imports slashing-protection data from an EIP-3076 file into the protectors.
#pragma once

#include <string>
#include <vector>

#include "cli/ask.hpp"
#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "shared/base/config.hpp"
#include "shared/protection/admin/import_check.hpp"

namespace holdfast::cli {

struct History {
    std::vector<protection::MemberRecords::Entry> entries;
    std::string text;  // reduced to the latest records, as sent to the protectors
};

// Reads the whole file, with a progress bar. Errors name the file.
[[nodiscard]] Result<History> read_history(const std::string& file, const protection::ChainIdentity& chain);

// Also asks the protectors which keys are halted, if there is a cluster. Unreachable ones are not waited for.
// Calls warn_of_lockout().
[[nodiscard]] protection::ImportFindings check_import(const Connection& connection, const std::vector<PublicKey>& keys,
                                                      const History& history);
// Prints warnings about future records and halted keys. Returns the problems that forbid the import: records far in the future,
// unless they are allowed.
[[nodiscard]] Problems report_findings(const protection::ImportFindings& findings, bool allow_future);

// One message per validator with a future record (up to a limit), then one about the clock. Empty if there are no such records.
[[nodiscard]] Problems describe_future(const protection::ImportFindings& findings);

// Follows those messages if the user did not give --allow-future.
inline constexpr const char* kFutureAdvice =
    "nothing was changed, because an import cannot be undone; use --allow-future to import it anyway";

// Fails if the history in `file` lacks keys. The usual cause is an export from the wrong data directory, so such keys need
// --new-validators.
[[nodiscard]] Result<void> check_covers(const protection::ImportFindings& findings, const std::string& file);

// Warns if the protectors' clients show that the chain does not justify, so that a new bound would lock keys out.
void warn_of_lockout(const Connection& connection);

// Sends it to every protector, and returns their outcomes.
[[nodiscard]] std::vector<MemberOutcome> send_history(const Connection& connection, const History& history);
// The same for records that come from no file. `complete` as for import_call().
[[nodiscard]] std::vector<MemberOutcome> send_records(const Connection& connection, const protection::RecordList& records,
                                                      bool complete = false);

}  // namespace holdfast::cli
