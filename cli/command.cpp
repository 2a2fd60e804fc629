#include "cli/command.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/typed_path.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

bool asks_for_all(const Words& words) { return std::ranges::find(words, "--all") != words.end(); }

std::string names_of(const CommandGroup& group) {
    std::string all;
    for (const Command& command : group.commands) all += (all.empty() ? "" : ", ") + command.name;
    return all;
}

// The words with a flag, each with its value; lists that come again are joined; the other words go to `operands`.
class Sorter {
public:
    Sorter(const OptionSet& options, const Form& form) : infos_{options.options()}, form_{form} {}

    void sort(const Words& words) {
        for (std::size_t i = 0; i < words.size(); ++i) {
            const std::string& word = words[i];
            if (!word.starts_with("--")) {
                (form_.operands_max > 0 ? operands : flags).push_back(word);
                continue;
            }
            const std::size_t equals = word.find('=');
            const std::string name = word.substr(2, equals == std::string::npos ? equals : equals - 2);
            const bool takes_next =
                equals == std::string::npos && takes_value(name) && i + 1 < words.size() && (!words[i + 1].starts_with("--"));
            if (std::ranges::find(form_.repeatable, name) != form_.repeatable.end() &&
                (takes_next || equals != std::string::npos)) {
                std::string& all = lists_[name];
                all += (all.empty() ? "" : ",") + (takes_next ? words[++i] : word.substr(equals + 1));
                continue;
            }
            // A shell does not expand the tilde in --name=~/path.
            const bool has_path = equals != std::string::npos && takes_path(name);
            flags.push_back(has_path ? word.substr(0, equals + 1) + expand_home(word.substr(equals + 1)) : word);
            if (takes_next) flags.push_back(takes_path(name) ? expand_home(words[++i]) : words[++i]);
        }
        for (const auto& [name, value] : lists_) flags.insert(flags.end(), {"--" + name, value});
    }

    Words flags;
    Words operands;

private:
    std::vector<OptionInfo> infos_;
    const Form& form_;
    std::map<std::string, std::string> lists_;

    [[nodiscard]] bool takes_value(const std::string& name) const {
        const auto found = std::ranges::find(infos_, name, &OptionInfo::name);
        return found != infos_.end() && !found->value.empty();
    }
    [[nodiscard]] bool takes_path(const std::string& name) const {
        const auto found = std::ranges::find(infos_, name, &OptionInfo::name);
        return found != infos_.end() && (found->value == "DIR" || found->value == "FILE" || found->value == "PATH");
    }
};

// Form::operands in the notation of a usage line: "one FILE" is FILE, and optional ones are in brackets.
std::string usage_of_operands(const Form& form) {
    std::string text = form.operands.starts_with("one ") ? form.operands.substr(4) : form.operands;
    if (const std::size_t at = text.find(" or "); at != std::string::npos) text.replace(at, 4, "|");
    return text.empty() || form.operands_min > 0 || text.starts_with('[') ? text : "[" + text + "]";
}

}  // namespace

std::string help(const CommandGroup& group, bool everything) {
    std::size_t width = 0;
    for (const Command& command : group.commands) width = std::max(width, command.name.size());
    std::string text = group.program + " " + std::string{version()} + ": " + group.summary + "\n\nUsage: " + group.program +
                       " COMMAND [OPTIONS]\n\nCommands:\n";
    std::string more;
    for (const Command& command : group.commands) {
        if (everything || group.common.empty() || std::ranges::find(group.common, command.name) != group.common.end()) {
            text += "  " + command.name + std::string(width + 2 - command.name.size(), ' ') + command.summary + "\n";
        } else {
            more += (more.empty() ? "" : ", ") + command.name;
        }
    }
    if (!more.empty()) text += "\n" + group.program + " --help --all also shows: " + more + ".";
    return text + "\n" + group.program + " COMMAND --help shows the options of a command.\n\n" + group.examples;
}

int dispatch(const CommandGroup& group, const Words& words) {
    if (words.empty())
        return complain(group.program, {"missing command; expected one of: " + names_of(group) + "; see --help"});
    const std::string& first = words.front();
    if (first == "--help" || first == "-h" || first == "help") {
        print_text(help(group, asks_for_all(words)));
        return kExitDone;
    }
    if (first == "--version") {
        print_text("holdfast " + std::string{version()} + "\n");
        return kExitDone;
    }
    const auto found = std::ranges::find(group.commands, first, &Command::name);
    try {
        if (found != group.commands.end()) return found->run({words.begin() + 1, words.end()});
    } catch (const std::filesystem::filesystem_error& error) {
        return fail(group.program + " " + first, error.path1().string() + ": " + error.code().message());
    }
    return complain(group.program, {"unknown command '" + first + "'; expected one of: " + names_of(group) + "; see --help"});
}

int complain(const std::string& program, const Problems& problems) {
    report_errors(program, problems);
    return kExitUsage;
}

int fail(const std::string& program, const std::string& sentence) {
    complain(program, {sentence});
    return kExitFailed;
}

void print_result(bool changed) { print_text(changed ? "Result: changed\n" : "Result: unchanged\n"); }

std::optional<int> read_words(const OptionSet& options, const Form& form, const Words& words, Words& operands) {
    Sorter sorter{options, form};
    sorter.sort(words);
    const OptionSet::Outcome outcome = options.parse(sorter.flags);
    if (const auto* answer = std::get_if<OptionSet::Answer>(&outcome)) {
        const bool everything = asks_for_all(words);
        print_text(answer->text == options.help({}, everything) ? options.help(usage_of_operands(form), everything)
                                                                : answer->text);
        return kExitDone;
    }
    Problems problems;
    if (const auto* found = std::get_if<Problems>(&outcome)) problems = *found;
    operands = std::move(sorter.operands);
    if (operands.size() < form.operands_min) problems.push_back("missing argument: expected " + form.operands + "; see --help");
    if (operands.size() > form.operands_max) {
        problems.push_back("unexpected argument '" + operands[form.operands_max] + "': expected " + form.operands);
    }
    if (problems.empty()) return std::nullopt;
    return complain(form.program, problems);
}

}  // namespace holdfast::cli
