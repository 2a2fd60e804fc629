#include "cli/setup/check/findings.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/screen.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

constexpr std::size_t kGradeWidth = 7;
constexpr std::size_t kWarningShownMax = 80;

// A long warning without its detail, which is printed above.
std::string summary_of(const std::string& warning) {
    if (warning.size() <= kWarningShownMax) return warning;
    // A colon after the first word ends a label, such as "primary:".
    const std::size_t after_label = warning.find(' ');
    return warning.substr(0, std::min(warning.find(": ", after_label), warning.find("; ")));
}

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
            screen.line(std::string{grade} + std::string(kGradeWidth - grade.size(), ' ') + finding.what);
            if (!finding.remedy.empty()) screen.line(std::string(kGradeWidth, ' ') + "-> " + finding.remedy);
        }
    }
    screen.gap();
    screen.line(last_line());
    return screen.text(false);
}

std::string Findings::last_line() const {
    std::size_t count = 0;
    std::string warnings;
    for (const Finding& finding : all_) {
        if (finding.is_warning) warnings += (count++ == 0 ? "" : "; ") + summary_of(finding.what);
    }
    const std::size_t failures = failure_count();
    std::string result = failures == 0 ? summary_ : count_text(failures, "problem") + " found.";
    if (count == 0 && result.empty()) return has_listed_problems_ ? "Nothing has failed." : "No problems found.";
    if (count == 0) return result;
    return (result.empty() ? "Nothing has failed, but note " : result + " Also note ") + count_text(count, "warning") + ": " +
           warnings + ".";
}

}  // namespace holdfast::cli
