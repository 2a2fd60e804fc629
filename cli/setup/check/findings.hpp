// The results of a check, with suggested fixes, as a human-readable list.
#pragma once

#include <string>
#include <vector>

namespace holdfast::cli {

class Findings {
public:
    void pass(std::string what) { all_.push_back({"ok", std::move(what), {}}); }
    // Deserves attention, but does not stop duties. One with a remedy is a warning.
    void note(std::string what, std::string remedy = {}) {
        const bool is_warning = !remedy.empty();
        all_.push_back({"note", std::move(what), std::move(remedy), is_warning});
    }
    // The last line names each warning.
    void warn(std::string what) { all_.push_back({"note", std::move(what), {}, true}); }
    void fail(std::string what, std::string remedy) { all_.push_back({"WRONG", std::move(what), std::move(remedy)}); }

    // Follows from another finding, and is not counted.
    void effect(std::string what) { all_.push_back({"effect", std::move(what), {}}); }

    // Records that a listed failure explains why too few protectors are available.
    void explain_missing_quorum() { quorum_explained_ = true; }
    // A failure that follows from having too few protectors. If that is explained, it is listed but not counted again.
    void fail_without_quorum(std::string what, std::string remedy) {
        if (!quorum_explained_) return fail(std::move(what), std::move(remedy));
        effect(std::move(what));
    }

    // The installation's list is not empty, so the last line must not deny that there are problems.
    void mention_listed_problems() { has_listed_problems_ = true; }

    // Begins the last line if nothing fails.
    void set_summary(std::string summary) { summary_ = std::move(summary); }

    [[nodiscard]] std::size_t failure_count() const;
    // Failures come last, where they are most visible in a terminal.
    // Control characters are replaced: the findings quote what servers have sent.
    [[nodiscard]] std::string text() const;

private:
    struct Finding {
        const char* grade;
        std::string what;
        std::string remedy;
        bool is_warning{false};
    };
    std::vector<Finding> all_;
    std::string summary_;
    bool quorum_explained_{false};
    bool has_listed_problems_{false};

    [[nodiscard]] std::string last_line() const;
};

}  // namespace holdfast::cli
