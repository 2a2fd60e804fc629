// Components shared by the pages of all programs. They are styled in page.css.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/page/html.hpp"

namespace holdfast::page {

struct Problem {
    bool urgent{false};       // duties are being missed, or will be after one more failure
    std::string what;         // a short title
    std::string detail;       // one sentence; may be empty
    std::string advice;       // what to do; may be empty
    std::string since;        // may be empty
    std::string id{};         // for programs: the name of a health check, or a word such as "protector"
    bool failing{false};      // that health check fails
    bool planned{false};      // the operator has announced it, or it ends by itself: no action is needed
    std::string machine{};    // where it is, such as "the witness"; empty if it concerns the whole installation
    bool consequence{false};  // another problem in the list explains it
    bool advisory{false};     // a warning about the setup, rather than a fault
    std::string code{};
    std::string subject{};
};

// Adds a problem if the certificate named `what` has expired or expires within 30 days.
void add_expiry_problem(std::vector<Problem>& problems, std::string_view what, std::optional<WallTime> ends, WallTime now,
                        std::string_view advice);

// The page header: the name of the service and the time of the data.
void write_top(Html& html, std::string_view name, std::string_view program, std::string_view when);
// The links between an instance's pages.
enum class Section : std::uint8_t { kStatus, kValidators, kEarnings };
// `root`: the relative path from this page to the status page's directory, "" or "../".
void write_navigation(Html& html, Section current, bool has_earnings, std::string_view root = "");
// Writes nothing if `problems` is empty. Consequences are collapsed. `id` must be unique on the page.
void write_problems(Html& html, const std::vector<Problem>& problems, std::string_view heading = "Problems",
                    std::string_view id = "wrong");
// Shows the parts of `text` between backticks as code.
void write_with_code(Html& html, std::string_view text);
// A list item with a label, a prominent number and a short caption.
void write_tile(Html& html, std::string_view name, std::string_view number, std::string_view below, bool good = true);
// A good or bad status, shown as an icon and a word so that it does not depend on colour.
void write_mark(Html& html, bool good, std::string_view word);
// The header row of a table.
void write_head(Html& html, std::initializer_list<std::string_view> names);

}  // namespace holdfast::page
