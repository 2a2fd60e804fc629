// One reader for each surface. Each adds what it recognizes to the reading, and decides nothing. The judge notices a reader
// that recognizes nothing any more.
#pragma once

#include <string_view>

#include "tests/world/counts/reading.hpp"

namespace holdfast::world {

// By the name that JSON and the metrics have for a duty; empty for those that are not judged.
[[nodiscard]] inline std::optional<Counted> counted_by_code(std::string_view duty) {
    if (duty == "attestation") return Counted::kAttestations;
    if (duty == "block-proposal") return Counted::kBlocks;
    return duty == "execution-payload-envelope" ? std::optional{Counted::kPayloads} : std::nullopt;
}

// GET /status
void read_status_json(std::string_view body, std::uint64_t epoch_slots, Reading& reading);
// `holdfast status`
void read_status_text(std::string_view text, Reading& reading);
// The sentence of the outcome figure, wherever `text` has it.
void read_outcome_sentence(std::string_view text, Surface surface, Reading& reading);
// GET /metrics, after read_status_json(), because only the status has the slots of the outcome window.
void read_metrics(std::string_view body, Reading& reading);

// GET /
void read_status_page(std::string_view html, std::uint64_t epoch_slots, Reading& reading);

// GET /validators/KEY, in its two forms
void read_validator_page(std::string_view html, std::uint64_t key, std::uint64_t epoch_slots, Reading& reading);
void read_validator_json(std::string_view body, std::uint64_t key, std::uint64_t epoch_slots, Reading& reading);
// GET /earnings?form=csv, by epoch or by validator
void read_earnings_csv(std::string_view csv, std::uint64_t epoch_slots, Reading& reading);
// GET /earnings?form=json
void read_earnings_json(std::string_view body, std::uint64_t epoch_slots, Reading& reading);

}  // namespace holdfast::world
