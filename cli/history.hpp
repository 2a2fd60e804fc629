// The history of slashing protection on its way from an EIP-3076 file into a cluster.
#pragma once

#include <string>
#include <vector>

#include "cli/ask.hpp"
#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "shared/base/config.hpp"
#include "shared/protection/rejoin.hpp"

namespace holdfast::cli {

struct History {
    std::vector<protection::MemberRecords::Entry> entries;
    std::string text;  // reduced to the latest records, as it goes to the members
};

// Reads the whole file, with a progress bar. The failure names the file.
[[nodiscard]] Result<History> read_history(const std::string& file, const protection::ChainIdentity& chain);

// Marks never go down again: a validator whose file has a vote or a block ahead of `now` is silent until then.
struct FutureMarks {
    Problems sentences;    // one for each such validator (of many: the first), and one on the clock; empty if there is none
    bool for_long{false};  // one of them would be silent for more than a day: that needs a person's word
};
[[nodiscard]] FutureMarks find_future(const History& history, const protection::ChainIdentity& chain, WallTime now);

// What to say, after them, to somebody who didn't allow it.
inline constexpr const char* kFutureAdvice =
    "nothing was changed, for it could not be taken back; --allow-future imports it all the same";

// Those of `keys` of which the history has no entry.
[[nodiscard]] std::vector<PublicKey> without_history(const std::vector<PublicKey>& keys, const History& history);
// The usual cause of such keys is an export from the wrong data directory, so they need --new-validators.
[[nodiscard]] Result<void> check_covers(const History& history, const std::string& file, const std::vector<PublicKey>& keys);

// Hands it to every member; what each said.
[[nodiscard]] std::vector<MemberOutcome> send_history(const Connection& connection, const History& history);

}  // namespace holdfast::cli
