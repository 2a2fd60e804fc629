// Which state an instance starts with, given its file and the protectors' copies. A file may be lost or restored, and one
// protector may be wrong: its word keeps a hold, but ends none. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "shared/validator/split/hold_messages.hpp"

namespace holdfast::validator {

struct RecoveredHold {
    StoredHold stored{};
    bool is_lone_copy{false};  // only one protector has the hold
    bool is_settled{true};     // false: a newer copy is unconfirmed, so a further response may change the result
    friend bool operator==(const RecoveredHold&, const RecoveredHold&) = default;
};

// `file` is empty if there is none, and a hold without a revision if it is damaged. Each of `copies` is from another protector.
// `needed` equal copies count like a file.
[[nodiscard]] RecoveredHold recover_hold(const StoredHold& file, const std::vector<StoredHold>& copies, std::size_t needed,
                                         Slot now);

}  // namespace holdfast::validator
