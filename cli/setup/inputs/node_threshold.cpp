#include "cli/setup/inputs/node_threshold.hpp"

#include "shared/base/output.hpp"
#include "shared/base/types.hpp"

namespace holdfast::cli {

void declare_threshold(OptionSet& set, std::uint64_t& threshold) {
    set.number({.name = kThresholdOption,
                .value = "N",
                .help = "number of beacon nodes that must agree; with two nodes, 1 is fallback and 2 is agreement",
                .standard = "more than half"},
               threshold, {1, 1000});
}

Result<std::uint64_t> choose_threshold(std::size_t nodes, std::uint64_t given, const Prompter& prompter) {
    if (given > nodes) {
        return failure(ErrorCode::kInvalidArgument, std::string{kThresholdOption} + ": " + std::to_string(given) +
                                                        " exceeds the number of beacon nodes, which is " +
                                                        std::to_string(nodes));
    }
    if (given > 0 || nodes != 2) return given;
    if (!prompter.possible()) {
        print_format("Warning: %s. `holdfast check` fails until you choose: %s\n", kTwoNodesProblem, kTwoNodesChoice);
        return given;
    }
    const auto accept = [](const std::string& word) -> Result<void> {
        if (word == "fallback" || word == "agreement") return success();
        return failure(ErrorCode::kInvalidArgument, "enter fallback or agreement");
    };
    HOLDFAST_TRY(const std::string word,
                 prompter.ask("Two beacon nodes can be used in two ways:\n"
                              "  fallback   either one is enough; a bug in one of them can decide an attestation\n"
                              "  agreement  both must agree; the failure of either stops this instance\n"
                              "Fallback or agreement",
                              "", accept));
    return std::uint64_t{word == "fallback" ? 1U : 2U};
}

std::uint64_t threshold_in(const OptionValues& options) {
    const Result<std::uint64_t> threshold = parse_decimal(option_text(options, kThresholdOption));
    return threshold ? threshold.value() : 0;
}

OptionValue threshold_value(std::uint64_t threshold) { return {OptionValue::Form::kBare, {std::to_string(threshold)}}; }

}  // namespace holdfast::cli
