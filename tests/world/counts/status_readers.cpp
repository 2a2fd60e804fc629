// The status as JSON and as text, and the metrics.
#include <algorithm>

#include "shared/base/json_tree.hpp"
#include "tests/world/counts/markup.hpp"
#include "tests/world/counts/readers.hpp"

namespace holdfast::world {

namespace {

std::uint64_t count_missed_in(const Json::Value& slot, Counted duty) {
    std::uint64_t count = 0;
    for (const Json::Value& missed : items(part(slot, "missed"))) {
        if (counted_by_code(text_in(missed, "duty")) == duty) count += number_in(missed, "count");
    }
    return count;
}

void read_slot_object(const Json::Value& json, Reading& reading) {
    const std::uint64_t slot = number_in(json, "slot");
    const bool is_open = number_in(json, "pending") + number_in(json, "unknown") > 0 || !bool_in(json, "duties_known");
    const auto add = [&](Counted duty) -> Figure& {
        return reading.figures.emplace_back(Figure{.surface = Surface::kStatusJson,
                                                   .duty = duty,
                                                   .first_slot = slot,
                                                   .last_slot = slot,
                                                   .missed = count_missed_in(json, duty),
                                                   .is_part = is_open,
                                                   .text = "slots"});
    };
    Figure& attestations = add(Counted::kAttestations);
    attestations.due = number_in(json, "due");
    attestations.done = number_in(json, "included");
    add(Counted::kBlocks).due = bool_in(json, "block_due") ? 1 : 0;
    add(Counted::kPayloads);
}

// Of the series with this name and label. The values are whole numbers.
std::uint64_t sum_of_series(const std::vector<std::string_view>& lines, std::string_view name, std::string_view label) {
    std::uint64_t sum = 0;
    for (const std::string_view line : lines) {
        if (line.starts_with(name) && line.substr(name.size()).starts_with('{') && mentions(line, label))
            sum += std::stoull(std::string{line.substr(line.rfind(' '))});
    }
    return sum;
}

}  // namespace

void read_outcome_sentence(std::string_view text, Surface surface, Reading& reading) {
    const std::vector<std::uint64_t> numbers = numbers_in(text, "# of # attestations of slots # to #");
    if (numbers.empty()) return;
    reading.figures.push_back({.surface = surface,
                               .duty = Counted::kAttestations,
                               .first_slot = numbers[2],
                               .last_slot = numbers[3],
                               .due = numbers[1],
                               .done = numbers[0],
                               .is_part = mentions(text, "; unknown for "),
                               .text = std::string{text}});
}

void read_status_json(std::string_view body, std::uint64_t epoch_slots, Reading& reading) {
    const Result<Json::Value> parsed = parse_object(body);
    if (!parsed) return;
    const Json::Value& status = parsed.value();
    if (const Json::Value& outcome = part(status, "outcome"); outcome.isObject()) {
        std::uint64_t missed = 0;
        for (const Json::Value& count : part(outcome, "missed")) missed += count.asUInt64();
        reading.figures.push_back({.surface = Surface::kStatusJson,
                                   .duty = Counted::kAttestations,
                                   .first_slot = number_in(outcome, "first_slot"),
                                   .last_slot = number_in(outcome, "last_slot"),
                                   .due = number_in(outcome, "due"),
                                   .done = number_in(outcome, "included"),
                                   .missed = missed,
                                   .is_part = number_in(outcome, "unknown_slots") > 0,
                                   .text = "outcome"});
    }
    if (const Json::Value& epoch = part(status, "last_epoch"); epoch.isObject()) {
        const std::uint64_t first = number_in(epoch, "epoch") * epoch_slots;
        reading.figures.push_back({.surface = Surface::kStatusJson,
                                   .duty = Counted::kAttestations,
                                   .first_slot = first,
                                   .last_slot = first + epoch_slots - 1,
                                   .due = number_in(epoch, "due"),
                                   .missed = number_in(epoch, "missed"),
                                   .is_part = true,
                                   .text = "last_epoch"});
    }
    for (const Json::Value& slot : items(part(status, "slots"))) read_slot_object(slot, reading);
}

void read_status_text(std::string_view text, Reading& reading) {
    for (const std::string_view line : pieces_of(text, '\n')) {
        if (line.starts_with("On chain:")) read_outcome_sentence(line, Surface::kStatusText, reading);
    }
}

void read_metrics(std::string_view body, Reading& reading) {
    const std::vector<std::string_view> lines = pieces_of(body, '\n');
    const auto outcome = std::ranges::find(reading.figures, "outcome", &Figure::text);
    const std::uint64_t due = sum_of_series(lines, "holdfast_outcome_due", "\"own\"");
    if (outcome != reading.figures.end() && due > 0) {
        reading.figures.push_back({.surface = Surface::kMetrics,
                                   .duty = Counted::kAttestations,
                                   .first_slot = outcome->first_slot,
                                   .last_slot = outcome->last_slot,
                                   .due = due,
                                   .done = sum_of_series(lines, "holdfast_outcome_included", "\"own\""),
                                   .is_part = outcome->is_part,
                                   .text = "holdfast_outcome_due and holdfast_outcome_included"});
    }
    using enum DutyCounter::Kind;
    const auto add = [&](const std::string& name, const std::string& label, Counted duty, DutyCounter::Kind kind) {
        reading.counters.push_back({name + "{" + label + "}", duty, kind, sum_of_series(lines, name, label)});
    };
    add("duty_missed_total", R"(duty="attestation")", Counted::kAttestations, kAllMissed);
    add("duty_missed_total", R"(duty="block-proposal")", Counted::kBlocks, kAllMissed);
    add("duty_missed_total", R"(duty="execution-payload-envelope")", Counted::kPayloads, kAllMissed);
    add("vc_not_included_attestations_total", R"(result="missed")", Counted::kAttestations, kSomeMissed);
    add("vc_included_blocks_total", R"(result="orphaned")", Counted::kBlocks, kSomeMissed);
    add("vc_included_attestations_total", "", Counted::kAttestations, kSomeDone);
    add("vc_included_blocks_total", R"(result="in_chain")", Counted::kBlocks, kSomeDone);
}

}  // namespace holdfast::world
