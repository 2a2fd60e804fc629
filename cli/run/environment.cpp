#include "cli/run/environment.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "cli/run_directory.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr std::string_view kVariablePrefix = "HOLDFAST_";
// HOLDFAST_* variables that are not options.
constexpr std::array<std::string_view, 5> kOtherVariables{"run", "cluster", "core-dumps", "version", "image"};

std::string option_of_variable(std::string_view variable) {
    std::string name{variable.substr(kVariablePrefix.size())};
    for (char& c : name) {
        if (c == '_') c = '-';
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return name;
}

// A Service named holdfast-protector sets HOLDFAST_PROTECTOR_PORT=tcp://10.0.0.11:7701.
bool is_service_address(std::string_view value) {
    const std::string_view scheme = net::Url{value}.scheme();
    return scheme == "tcp" || scheme == "udp" || scheme == "sctp";
}

bool is_service_variable(std::string_view variable) {
    return variable.contains("_SERVICE_") || variable.contains("_PORT_") || variable == "HOLDFAST_PORT";
}

bool is_path_option(const OptionInfo& option) {
    return option.value == "DIR" || option.value == "PATH" || option.value == "SOURCE" || option.value.starts_with("FILE");
}

}  // namespace

OptionVariables find_option_variables(const std::vector<std::string>& environment, const std::vector<OptionInfo>& options) {
    OptionVariables found;
    for (const std::string& entry : environment) {
        const std::size_t equals = entry.find('=');
        if (!entry.starts_with(kVariablePrefix) || equals == std::string::npos) continue;
        const std::string variable = entry.substr(0, equals);
        std::string value = entry.substr(equals + 1);
        if (value.ends_with('\r')) value.pop_back();
        if (value.empty() || is_service_address(value)) continue;
        const std::string name = option_of_variable(variable);
        const auto option = std::ranges::find(options, name, &OptionInfo::name);
        if (name == "config" || (option != options.end() && option->in_file)) {
            const std::string problem = shell_syntax_problem(value, name == "config" || is_path_option(*option));
            if (problem.empty()) {
                found.variables[name] = {variable, value};
            } else {
                found.problems.emplace_back(variable).append(": ").append(problem);
            }
        } else if (!is_service_variable(variable) && std::ranges::find(kOtherVariables, name) == kOtherVariables.end()) {
            found.unknown.push_back(variable);
        }
    }
    return found;
}

std::vector<std::string> process_environment() {
    std::vector<std::string> entries;
    for (char** entry = environ; *entry != nullptr; ++entry) entries.emplace_back(*entry);
    return entries;
}

}  // namespace holdfast::cli
