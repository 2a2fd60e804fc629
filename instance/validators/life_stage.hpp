// Where a key stands between its deposit and its last duty. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "instance/validators/validator_text.hpp"

namespace holdfast::instance {

// In the order of a validator's life.
enum class Stage : std::uint8_t {
    kUnknown,  // the deposit queue is needed, and has not been read
    kDisabled,
    kNoDeposit,
    kIncompleteDeposit,
    kQueued,
    kActive,
    kConsolidating,
    kExiting,  // until the last duty has certainly ended
    kDone,
};
// As in JSON: "no_deposit".
[[nodiscard]] std::string_view to_string(Stage stage);

struct LifeStage {
    Stage stage{Stage::kUnknown};
    std::string text{};                      // sentences: what it means for the staker, and what to do
    std::string note{};                      // a few words for the list; may be empty
    std::optional<Epoch> activation{};       // scheduled or estimated, while it is queued
    std::optional<ValidatorIndex> target{};  // of its pending consolidation
    std::string queue_problem{};             // why a queue that concerns this key is unknown
};
[[nodiscard]] LifeStage life_stage_of(const ValidatorRow& row, const ViewContext& context);

// For badges and headings: "Queued", "Consolidating", "Slashed".
[[nodiscard]] std::string stage_label(const ValidatorRow& row, Stage stage);

// Whether the row's stage depends on that queue.
[[nodiscard]] bool needs_deposit_queue(const ValidatorRow& row, const ViewContext& context);
[[nodiscard]] bool needs_consolidation_queue(const ValidatorRow& row, const ViewContext& context);

}  // namespace holdfast::instance
