#include "cli/setup/check/findings.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/screen.hpp"
#include "healthcheck/page/wording.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kGradeWidth = 7;

}  // namespace

std::size_t Findings::failure_count() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(all_, [](const Finding& finding) { return std::string_view{finding.grade} == "WRONG"; }));
}

std::string Findings::text() const {
    Screen screen;
    for (const std::string_view grade : std::array<std::string_view, 4>{"ok", "note", "WRONG", "effect"}) {
        for (const Finding& finding : all_) {
            if (finding.grade != grade) continue;
            screen.line(std::string{grade} + std::string(kGradeWidth - grade.size(), ' ') +
                        healthcheck::plain_text(finding.what));
            if (!finding.remedy.empty()) screen.line(std::string(kGradeWidth, ' ') + "-> " + finding.remedy);
        }
    }
    const std::string text = screen.text(false);
    const std::size_t failures = failure_count();
    if (failures == 0) return text + "\n" + summary_ + "\n";
    return text + "\n" + std::to_string(failures) + (failures == 1 ? " problem found.\n" : " problems found.\n");
}

}  // namespace holdfast::cli
