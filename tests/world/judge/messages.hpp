// The parts of the property `told` that hold in every scenario: a notification's stated effect agrees with the chain, and no
// advice contradicts the runbook for chain splits.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tests/world/judge/facts.hpp"

namespace holdfast::world {

// Whether `later` is the all-clear of `warning`, or a summary that lists its code. It may come from either instance.
[[nodiscard]] bool clears(const Recording::Notification& later, const Recording::Notification& warning);
// The warnings that no all-clear has followed yet. Reports of single events, such as a missed block, need none.
[[nodiscard]] std::vector<Recording::Notification> open_warnings(const Recording& recording);

// "[CODE, MACHINE, SUBJECT]"
[[nodiscard]] std::string describe(const Recording::Problem& problem);
// Its time, fields and text.
[[nodiscard]] std::string describe(const Recording::Notification& notification);

// What the first sentence of a notification says about the validators.
enum class StatedEffect : std::uint8_t { kNone, kWorking, kNotWorking, kUncertain, kMissingDuties, kSomeNotWorking, kInactive };
[[nodiscard]] StatedEffect stated_effect(std::string_view body);
// Whether the text tells the operator to start, restart or resync a beacon node or one of its clients.
[[nodiscard]] bool advises_node_start(std::string_view text);

// With one cause, no other fault can have hidden the truth or delayed the message, so less evidence refutes it.
enum class Causes : std::uint8_t { kAny, kOne };
[[nodiscard]] std::string judge_messages(const Facts& facts, Causes causes = Causes::kAny);

}  // namespace holdfast::world
