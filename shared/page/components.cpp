#include "shared/page/components.hpp"

#include <algorithm>

#include "shared/page/number_text.hpp"

namespace holdfast::page {

void add_expiry_problem(std::vector<Problem>& problems, std::string_view what, std::optional<WallTime> ends, WallTime now,
                        std::string_view advice) {
    constexpr Duration kSoon = std::chrono::days{30};
    if (!ends || *ends - now > kSoon) return;
    const bool over = *ends <= now;
    problems.push_back({over,
                        std::string{what} + (over ? " has expired" : " expires in " + age_text(*ends - now)),
                        "Peers reject an expired certificate.",
                        std::string{advice},
                        {}});
}

void write_top(Html& html, std::string_view name, std::string_view program, std::string_view when) {
    html.element("header", {{"class", "top"}}, [&] {
        html.element("p", {}, [&] {
            html.element("b", {}, name);
            html.text(" (");
            html.text(program);
            html.text(")");
        });
        html.element("p", {{"class", "faint"}}, when);
    });
}

void write_navigation(Html& html, Section current, bool has_earnings, std::string_view root) {
    const auto link = [&](Section section, std::string_view path, std::string_view name) {
        const std::string href = root.empty() && path.empty() ? "./" : std::string{root}.append(path);
        html.element("a", {{"href", href}, {section == current ? "aria-current" : "", "true"}}, name);
    };
    html.element("nav", {{"class", "sections"}, {"aria-label", "Sections"}}, [&] {
        link(Section::kStatus, "", "Status");
        link(Section::kValidators, "validators", "Validators");
        if (has_earnings) link(Section::kEarnings, "earnings?form=page", "Earnings");
    });
}

void write_with_code(Html& html, std::string_view text) {
    for (bool is_code = false; !text.empty(); is_code = !is_code) {
        const std::string_view part = text.substr(0, text.find('`'));
        if (is_code) {
            html.element("code", {}, part);
        } else {
            html.text(part);
        }
        text.remove_prefix(std::min(text.size(), part.size() + 1));
    }
}

namespace {

void write_problem(Html& html, const Problem& problem) {
    html.element("li", {{"class", problem.urgent ? "bad" : "notice"}}, [&] {
        html.element("h3", {}, [&] {
            html.text(problem.what);
            if (!problem.since.empty()) html.element("span", {{"class", "faint"}}, " since " + problem.since);
        });
        if (!problem.detail.empty()) html.element("p", {}, problem.detail);
        if (problem.advice.empty() || problem.consequence) return;
        html.element("p", {{"class", "advice"}}, [&] { write_with_code(html, problem.advice); });
    });
}

void write_problem_list(Html& html, const std::vector<Problem>& problems, bool consequences) {
    html.element("ul", {}, [&] {
        for (const Problem& problem : problems) {
            if (problem.consequence == consequences) write_problem(html, problem);
        }
    });
}

}  // namespace

void write_problems(Html& html, const std::vector<Problem>& problems, std::string_view heading, std::string_view id) {
    const auto consequences = static_cast<std::size_t>(std::ranges::count(problems, true, &Problem::consequence));
    if (consequences < problems.size()) {
        html.element("section", {{"class", "problems"}, {"aria-labelledby", id}}, [&] {
            html.element("h2", {{"id", id}}, heading);
            write_problem_list(html, problems, false);
        });
    }
    if (consequences == 0) return;
    html.element("details", {{"class", "problems"}}, [&] {
        html.element("summary", {}, "Consequences (" + std::to_string(consequences) + ")");
        write_problem_list(html, problems, true);
    });
}

void write_tile(Html& html, std::string_view name, std::string_view number, std::string_view below, bool good) {
    constexpr std::size_t kLong = 80;
    const std::string look = std::string{"tile"} + (good ? "" : " notice") + (below.size() > kLong ? " long" : "");
    html.element("li", {{"class", look}}, [&] {
        html.element("span", {{"class", "name"}}, name);
        html.element("strong", {}, number);
        html.element("span", {{"class", "faint"}}, below);
    });
}

void write_mark(Html& html, bool good, std::string_view word) {
    html.element("span", {{"class", good ? "mark good" : "mark bad"}}, word);
}

void write_head(Html& html, std::initializer_list<std::string_view> names) {
    html.element("thead", {}, [&] {
        html.element("tr", {}, [&] {
            for (const std::string_view name : names) html.element("th", {{"scope", "col"}}, name);
        });
    });
}

}  // namespace holdfast::page
