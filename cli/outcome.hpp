// Who did what it was asked, for people and for programs, and the exit code that follows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/ask.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/protection/messages.hpp"

namespace holdfast::cli {

struct MemberOutcome {
    std::string member;
    bool done{false};
    std::string sentence;  // what it did, or why it didn't
};

// Writes members of a JSON object that has been begun.
using MoreJson = std::function<void(JsonWriter& json)>;

// 0: all did it. kExitPartly: at least `enough` did. kExitFailed otherwise.
[[nodiscard]] int exit_code(const std::vector<MemberOutcome>& outcomes, std::size_t enough);
// A line a member.
[[nodiscard]] std::string render_table(const std::vector<MemberOutcome>& outcomes);
// {"complete":..., "members":[{"member", "done", "detail"}]}, and behind them what `more` writes.
[[nodiscard]] std::string render_json(const std::vector<MemberOutcome>& outcomes, const MoreJson& more = {});

// For calls that yield a number of changed validators. `words` follow the number ("halted").
[[nodiscard]] std::vector<MemberOutcome> keys_outcomes(const protection::Replies<std::uint64_t>& replies,
                                                       const std::string& words, const std::string& singular = {});
// kExit... and what is to be done, printed: for changes that must reach every member.
[[nodiscard]] int tell(const std::vector<MemberOutcome>& outcomes, std::size_t quorum, bool json, const std::string& meaning,
                       const MoreJson& more = {});

}  // namespace holdfast::cli
