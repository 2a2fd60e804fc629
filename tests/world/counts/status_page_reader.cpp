// The status page: its headline, its grid and its table of missed duties.
#include <algorithm>

#include "tests/world/counts/markup.hpp"
#include "tests/world/counts/readers.hpp"

namespace holdfast::world {

namespace {

// The page's words for the first three values of Counted.
constexpr std::array<std::string_view, 3> kDutyWords{"attestation", "block proposal", "execution payload envelope"};
using MissCounts = std::array<std::uint64_t, kDutyWords.size()>;

// Adds a phrase such as "2 attestations". Other duties are ignored.
void add_misses(std::string_view phrase, MissCounts& counts) {
    if (phrase.ends_with('s')) phrase.remove_suffix(1);
    for (std::size_t duty = 0; duty < counts.size(); ++duty) {
        if (phrase.substr(phrase.find(' ') + 1) == kDutyWords.at(duty)) counts.at(duty) += numbers_in(phrase, "#").at(0);
    }
}

// Returns whether the cell has the result of every duty.
bool read_cell(const Element& cell, std::uint64_t slot, Reading& reading) {
    const std::string_view style = pieces_of(cell.attribute("class"), ' ').front();
    if (style == "gone" || style == "waiting" || style == "ahead") return false;
    const std::string_view title = cell.attribute("title");
    MissCounts missed{};
    bool is_open = false;
    for (std::string_view clause : pieces_of(title.substr(title.find(':') + 1), ';')) {
        constexpr std::string_view kMissed = " missed ";
        clause = clause.substr(0, clause.find(':'));
        if (clause.starts_with(kMissed)) add_misses(clause.substr(kMissed.size()), missed);
        is_open = is_open || mentions(clause, " not yet ") || mentions(clause, " unknown");
    }
    const auto add = [&](Counted duty, std::optional<std::uint64_t> due, std::optional<std::uint64_t> done) {
        reading.figures.push_back({.surface = Surface::kGrid,
                                   .duty = duty,
                                   .first_slot = slot,
                                   .last_slot = slot,
                                   .due = due,
                                   .done = is_open ? std::nullopt : done,
                                   .missed = missed.at(static_cast<std::size_t>(duty)),
                                   .is_part = is_open,
                                   .text = std::string{title}});
    };
    std::vector<std::uint64_t> attested = numbers_in(title, "# of # attested");
    attested.resize(2);
    add(Counted::kAttestations, attested[1], attested[0]);
    add(Counted::kBlocks, std::nullopt, mentions(title, "block proposed") ? 1U : 0U);
    add(Counted::kPayloads, std::nullopt, std::nullopt);
    return !is_open;
}

void read_epoch_tile(const std::string& text, std::uint64_t epoch_slots, Reading& reading) {
    const std::vector<std::uint64_t> numbers = numbers_in(text, "Last epoch # of # attestations of epoch #");
    if (numbers.empty()) return;
    reading.figures.push_back({.surface = Surface::kHeadline,
                               .duty = Counted::kAttestations,
                               .first_slot = numbers[2] * epoch_slots,
                               .last_slot = (numbers[2] + 1) * epoch_slots - 1,
                               .due = numbers[1],
                               .done = mentions(text, "pending") ? std::nullopt : std::optional{numbers[0]},
                               .text = text});
}

// `total` has the grid's range, and its slots without a result.
void read_missed_table(std::string_view section, Figure total, Reading& reading) {
    MissCounts sums{};
    const std::vector<Element> bodies = elements_in(section, "tbody");
    const std::vector<Element> rows = elements_in(bodies.empty() ? "" : bodies.front().content, "tr");
    for (const Element& row : rows) {
        const std::string slots = elements_in(row.content, "th").at(0).text();
        std::vector<std::uint64_t> range = numbers_in(slots, "# to #");
        if (range.empty()) range = numbers_in(slots, "#");
        for (; total.first_slot > range.at(0); --total.first_slot) total.unknown_slots.insert(total.first_slot - 1);
        MissCounts counts{};
        add_misses(elements_in(row.content, "td").at(0).text(), counts);
        for (std::size_t duty = 0; duty < counts.size(); ++duty) {
            sums.at(duty) += counts.at(duty);
            reading.figures.push_back({.surface = Surface::kMissedTable,
                                       .duty = static_cast<Counted>(duty),
                                       .first_slot = range.front(),
                                       .last_slot = range.back(),
                                       .missed = counts.at(duty),
                                       .is_part = true,
                                       .text = row.text()});
        }
    }
    if (const std::vector<std::uint64_t> since = numbers_in(section, "Nothing was missed since slot #"); !since.empty()) {
        total = {.surface = Surface::kMissedTable,
                 .first_slot = since.front(),
                 .last_slot = total.last_slot,
                 .text = "Nothing was missed"};
    } else if (rows.empty() && !mentions(section, " are unknown.")) {
        return;
    }
    for (std::size_t duty = 0; duty < sums.size(); ++duty) {
        total.duty = static_cast<Counted>(duty);
        total.missed = sums.at(duty);
        reading.figures.push_back(total);
    }
}

}  // namespace

void read_status_page(std::string_view html, std::uint64_t epoch_slots, Reading& reading) {
    const std::string_view headline = content_of(html, "section", "class", "headline");
    for (const Element& heading : elements_in(headline, "h1"))
        reading.summaries.push_back({Surface::kHeadline, heading.text()});
    for (const Element& line : elements_in(headline, "dd")) read_outcome_sentence(line.text(), Surface::kHeadline, reading);
    for (const Element& tile : elements_in(html, "li")) read_epoch_tile(tile.text(), epoch_slots, reading);

    const std::string_view section = content_of(html, "section", "aria-labelledby", "slots");
    const std::vector<Element> cells = elements_in(content_of(section, "table", "role", "grid"), "td");
    if (cells.empty()) return;
    Figure total{.surface = Surface::kMissedTable, .text = "the sum of its rows"};
    for (const Element& cell : cells) {
        const std::uint64_t slot = numbers_in(cell.attribute("title"), "slot #").at(0);
        if (&cell == &cells.front()) total.first_slot = slot;
        total.last_slot = slot;
        if (!read_cell(cell, slot, reading)) total.unknown_slots.insert(slot);
    }
    read_missed_table(section, std::move(total), reading);
}

}  // namespace holdfast::world
