// A validator's page and JSON, and the earnings report.
#include <cmath>
#include <map>

#include "shared/base/json_tree.hpp"
#include "tests/world/counts/markup.hpp"
#include "tests/world/counts/readers.hpp"

namespace holdfast::world {

namespace {

// One duty of one validator, which was due in one of these slots.
Figure single_duty(Surface surface, Counted duty, std::uint64_t first_slot, std::uint64_t slots, std::uint64_t key, bool done) {
    return {.surface = surface,
            .duty = duty,
            .first_slot = first_slot,
            .last_slot = first_slot + slots - 1,
            .due = 1,
            .done = done ? 1 : 0,
            .key = key,
            .text = done ? "done" : "missed"};
}

bool is_result(std::string_view word) { return word != "pending" && word != "unknown"; }

// The result in each row of a table of the history that has one, by epoch or slot.
std::map<std::uint64_t, std::string> history_rows(std::string_view html, std::string_view title) {
    std::map<std::uint64_t, std::string> results;
    for (const Element& body : elements_in(content_of(html, "section", "aria-labelledby", title), "tbody")) {
        for (const Element& row : elements_in(body.content, "tr"))
            results[numbers_in(row.text(), "#").at(0)] = elements_in(row.content, "td").at(1).text();
    }
    std::erase_if(results, [](const auto& row) { return !is_result(row.second); });
    return results;
}

void read_earnings_row(std::map<std::string_view, std::string> cells, std::string_view line, std::uint64_t epoch_slots,
                       Reading& reading) {
    const auto number = [&cells](std::string_view name) -> std::optional<std::uint64_t> {
        if (cells[name].empty()) return std::nullopt;
        return std::stoull(cells[name]);
    };
    const std::uint64_t epoch = number("epoch").value_or(0);
    Figure figure{.surface = Surface::kEarnings,
                  .duty = Counted::kAttestations,
                  .first_slot = number("first_epoch").value_or(epoch) * epoch_slots,
                  .last_slot = (number("last_epoch").value_or(epoch) + 1) * epoch_slots - 1,
                  .due = number("attestations"),
                  .done = number("attestations_included"),
                  .key = number("validator"),
                  .is_part = number("gap_epochs").value_or(0) > 0,
                  .text = std::string{line}};
    if (!cells["included"].empty()) figure.done = std::llround(std::stod(cells["included"]) * std::stod(cells["attestations"]));
    reading.figures.push_back(figure);
    figure.duty = Counted::kProposals;
    figure.due = number("proposals");
    figure.done = number("proposed");
    if (figure.done) *figure.done -= number("payloads_missed").value_or(0);
    reading.figures.push_back(figure);
}

void read_proposal(Surface surface, const Json::Value& json, std::uint64_t key, Reading& reading) {
    const std::uint64_t slot = number_in(json, "slot");
    const bool has_block = bool_in(json, "proposed");
    const bool done = has_block && !bool_in(json, "payload_missed");
    reading.figures.push_back(single_duty(surface, Counted::kProposals, slot, 1, key, done));
    reading.figures.push_back(single_duty(surface, Counted::kBlocks, slot, 1, key, has_block));
}

// A miss that only the rewards show has no slot.
void read_miss(Surface surface, const Json::Value& json, std::uint64_t key, std::uint64_t epoch_slots, Reading& reading) {
    const std::optional<Counted> duty = counted_by_code(text_in(json, "duty"));
    if (!duty) return;
    const bool has_slot = !part(json, "slot").isNull();
    const std::uint64_t first = has_slot ? number_in(json, "slot") : number_in(json, "epoch") * epoch_slots;
    reading.figures.push_back(single_duty(surface, *duty, first, has_slot ? 1 : epoch_slots, key, false));
}

// `figure` says whose totals they are.
void read_totals(const Json::Value& json, Figure figure, Reading& reading) {
    figure.duty = Counted::kAttestations;
    figure.due = number_in(json, "attestations");
    figure.done = number_in(json, "attestations_included");
    reading.figures.push_back(figure);
    figure.duty = Counted::kProposals;
    figure.due = number_in(json, "proposals");
    figure.done = number_in(json, "proposed") - number_in(json, "payloads_missed");
    reading.figures.push_back(figure);
}

}  // namespace

void read_validator_page(std::string_view html, std::uint64_t key, std::uint64_t epoch_slots, Reading& reading) {
    constexpr Surface kPage = Surface::kValidatorPage;
    if (mentions(html, R"(<div id="live" data-mood="good")"))
        reading.summaries.push_back({kPage, "The validators are working"});
    for (const auto& [epoch, result] : history_rows(html, "Attestations")) {
        reading.figures.push_back(
            single_duty(kPage, Counted::kAttestations, epoch * epoch_slots, epoch_slots, key, result != "missed"));
    }
    for (const auto& [slot, result] : history_rows(html, "Proposals")) {
        reading.figures.push_back(single_duty(kPage, Counted::kProposals, slot, 1, key, result == "proposed"));
        reading.figures.push_back(single_duty(kPage, Counted::kBlocks, slot, 1, key, result != "missed"));
    }
}

void read_validator_json(std::string_view body, std::uint64_t key, std::uint64_t epoch_slots, Reading& reading) {
    constexpr Surface kJson = Surface::kValidatorJson;
    const Result<Json::Value> parsed = parse_object(body);
    if (!parsed) return;
    const Json::Value& history = part(parsed.value(), "history");
    for (const Json::Value& one : items(part(history, "attestations"))) {
        reading.figures.push_back(single_duty(kJson, Counted::kAttestations, number_in(one, "epoch") * epoch_slots, epoch_slots,
                                              key, bool_in(one, "included")));
    }
    for (const Json::Value& one : items(part(history, "proposals"))) read_proposal(kJson, one, key, reading);
    for (const Json::Value& one : items(part(parsed.value(), "missed_duties")))
        read_miss(kJson, one, key, epoch_slots, reading);
    for (const Json::Value& one : items(part(parsed.value(), "recent_duties"))) {
        const std::optional<Counted> duty = counted_by_code(text_in(one, "duty"));
        const std::string result = text_in(one, "result");
        if (duty && is_result(result))
            reading.figures.push_back(single_duty(kJson, *duty, number_in(one, "slot"), 1, key, result != "missed"));
    }
}

void read_earnings_json(std::string_view body, std::uint64_t epoch_slots, Reading& reading) {
    const Result<Json::Value> parsed = parse_object(body);
    if (!parsed || !part(parsed.value(), "period").isObject()) return;
    const Json::Value& report = parsed.value();
    const Json::Value& period = part(report, "period");
    Figure figure{.surface = Surface::kEarnings,
                  .first_slot = number_in(period, "first_epoch") * epoch_slots,
                  .last_slot = (number_in(period, "last_epoch") + 1) * epoch_slots - 1,
                  .is_part = !bool_in(report, "exact"),
                  .text = "the totals of the JSON report"};
    read_totals(part(report, "totals"), figure, reading);
    for (const Json::Value& one : items(part(report, "validators"))) {
        figure.key = number_in(one, "index");
        read_totals(one, figure, reading);
    }
    for (const Json::Value& one : items(part(report, "blocks")))
        read_proposal(Surface::kEarnings, one, number_in(one, "validator"), reading);
    for (const Json::Value& one : items(part(report, "misses"))) {
        for (const Json::Value& key : items(part(one, "validators")))
            read_miss(Surface::kEarnings, one, std::stoull(text_of(key)), epoch_slots, reading);
    }
}

void read_earnings_csv(std::string_view csv, std::uint64_t epoch_slots, Reading& reading) {
    const std::vector<std::string_view> lines = pieces_of(csv, '\n');
    const std::vector<std::string_view> columns = pieces_of(lines.front(), ',');
    for (std::size_t row = 1; row < lines.size(); ++row) {
        const std::vector<std::string_view> values = pieces_of(lines[row], ',');
        if (values.size() != columns.size() || lines[row].empty()) continue;
        std::map<std::string_view, std::string> cells;
        for (std::size_t column = 0; column < columns.size(); ++column) cells[columns[column]] = values[column];
        read_earnings_row(std::move(cells), lines[row], epoch_slots, reading);
    }
}

}  // namespace holdfast::world
