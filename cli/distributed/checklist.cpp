#include "cli/distributed/checklist.hpp"

#include <algorithm>
#include <string>

#include "shared/base/output.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

bool Checklist::add(const distributed::Finding& finding) {
    std::string text = "ok     " + finding.what;
    if (!finding.passed()) {
        text = "WRONG  " + finding.what + ": " + finding.problem;
        ++failed_;
    } else if (!finding.unverified.empty()) {
        text = "NOT VERIFIED  " + finding.what + ": " + finding.unverified;
        ++unverified_;
    }
    ++total_;
    std::ranges::replace(text, '\n', ';');
    Screen screen;
    screen.line(text, text.starts_with("ok") ? Tone::kPlain : Tone::kBad);
    print_styled(screen.text(terminal_.colours));
    return true;
}

void Checklist::print_unverified() const {
    if (unverified_ == 0) return;
    print_format(
        "%s could not be verified offline; see the lines with NOT VERIFIED. Before a deposit, confirm the addresses with "
        "each operator.\n",
        count_text(unverified_, "signature").c_str());
}

}  // namespace holdfast::cli
