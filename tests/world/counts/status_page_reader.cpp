// The status page: its headline, its grid and its table of missed duties.
#include <algorithm>

#include "tests/world/counts/markup.hpp"
#include "tests/world/counts/readers.hpp"

namespace holdfast::world {

namespace {

using MissCounts = std::array<std::uint64_t, kCountedNames.size()>;  // by Counted

// The page's words, by Counted.
constexpr std::array<std::string_view, kCountedNames.size()> kDutyWords{"attestation", "block proposal",
                                                                        "execution payload envelope"};

// Adds a phrase such as "2 attestations". Other duties are ignored.
void add_misses(std::string_view phrase, MissCounts& counts) {
    if (phrase.ends_with('s')) phrase.remove_suffix(1);
    for (std::size_t duty = 0; duty < counts.size(); ++duty) {
        if (phrase.substr(phrase.find(' ') + 1) == kDutyWords.at(duty)) counts.at(duty) += numbers_in(phrase, "#").at(0);
    }
}

// Returns whether the cell states a result.
bool read_cell(const Element& cell, std::uint64_t slot, Reading& reading) {
    const std::string_view style = pieces_of(cell.attribute("class"), ' ').front();
    if (style == "off" || style == "gone" || style == "waiting" || style == "ahead") return false;
    const std::string_view title = cell.attribute("title");
    MissCounts missed{};
    for (const std::string_view clause : pieces_of(title, ';')) {
        constexpr std::string_view kMissed = " missed ";
        if (clause.starts_with(kMissed)) add_misses(clause.substr(0, clause.find(':')).substr(kMissed.size()), missed);
    }
    const auto add = [&](Counted duty) -> Figure& {
        return reading.figures.emplace_back(Figure{.surface = Surface::kGrid,
                                                   .duty = duty,
                                                   .first_slot = slot,
                                                   .last_slot = slot,
                                                   .missed = missed.at(static_cast<std::size_t>(duty)),
                                                   .text = std::string{title}});
    };
    const std::vector<std::uint64_t> attested = numbers_in(title, "# of # attested");
    Figure& attestations = add(Counted::kAttestations);
    attestations.due = attested.empty() ? 0 : attested[1];
    attestations.done = attested.empty() ? 0 : attested[0];
    add(Counted::kBlocks).done = mentions(title, "block proposed") ? 1 : 0;
    add(Counted::kPayloads);
    return true;
}

// `total` has the grid's range, and its slots without a result.
void read_missed_table(std::string_view section, Figure total, Reading& reading) {
    MissCounts sums{};
    const std::vector<Element> rows =
        elements_in(content_of(content_of(section, "table", "class", "rows"), "tbody", "", ""), "tr");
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
    if (rows.empty()) {
        total.text = "Nothing was missed in these slots";
        if (!mentions(section, total.text)) return;
        total.unknown_slots.clear();
    }
    for (std::size_t duty = 0; duty < sums.size(); ++duty) {
        total.duty = static_cast<Counted>(duty);
        total.missed = sums.at(duty);
        reading.figures.push_back(total);
    }
}

}  // namespace

void read_status_page(std::string_view html, Reading& reading) {
    const std::string_view headline = content_of(html, "section", "class", "headline");
    for (const Element& heading : elements_in(headline, "h1"))
        reading.summaries.push_back({Surface::kHeadline, heading.text()});
    for (const Element& line : elements_in(headline, "dd")) read_outcome_sentence(line.text(), Surface::kHeadline, reading);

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
