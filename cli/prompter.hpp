// Interactive prompts on the terminal.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"

namespace holdfast::cli {

class Prompter {
public:
    // Every prompt fails if `allowed` is false (--yes) or standard input is not a terminal.
    explicit Prompter(bool allowed);

    [[nodiscard]] bool possible() const { return possible_; }
    // Repeats the prompt until `accept_input` succeeds, printing its errors. Empty input selects `default_value`.
    Result<std::string> ask(const std::string& question, const std::string& default_value,
                            const std::function<Result<void>(const std::string&)>& accept_input) const;
    // The input is not echoed.
    Result<std::string> ask_secret(const std::string& question) const;
    // A yes/no prompt. Empty input selects `by_default`.
    Result<bool> agree(const std::string& question, bool by_default = true) const;
    // A yes/no prompt that need not be answered. Empty input means yes; no answer within `limit`, in real time, means no.
    [[nodiscard]] bool offer(const std::string& question, Duration limit) const;

private:
    bool possible_;
    static std::optional<std::string> read_line();
};

// Confirms an irreversible action: the user must type `word` to do `what`, unless `yes` is set. Fails with kCancelled
// otherwise.
[[nodiscard]] Result<void> confirm_by_typing(const std::string& word, bool yes, const std::string& what = "continue");

}  // namespace holdfast::cli
