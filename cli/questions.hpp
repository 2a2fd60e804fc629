// Asks whoever sits at the terminal.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "shared/base/result.hpp"

namespace holdfast::cli {

class Questions {
public:
    // False: nobody is there, or nothing is to be asked (--yes). Then every question is a failure.
    explicit Questions(bool allowed);

    [[nodiscard]] bool possible() const { return possible_; }
    // Until `take` has nothing against the answer; its failure is shown. An empty answer is `standard`.
    Result<std::string> ask(const std::string& question, const std::string& standard,
                            const std::function<Result<void>(const std::string&)>& take) const;
    // Not shown while it is typed.
    Result<std::string> ask_secret(const std::string& question) const;
    // Enter is `by_default`.
    Result<bool> agree(const std::string& question, bool by_default = true) const;

private:
    bool possible_;
    static std::optional<std::string> read_line();
};

// For what can't be taken back: whoever sits there must type `word` to do `what`; with `yes` nobody is asked. kCancelled
// otherwise.
[[nodiscard]] Result<void> agree_by_word(const std::string& word, bool yes, const std::string& what = "go on");

}  // namespace holdfast::cli
