#include "cli/run_directory.hpp"

#include <cstdlib>
#include <filesystem>

#include "shared/base/options_file.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

Result<void> check_path_variable(const char* name, const std::string& value) {
    const std::string problem = shell_syntax_problem(value, true);
    if (problem.empty()) return success();
    return failure(ErrorCode::kInvalidArgument, std::string{name} + ": " + problem);
}

Result<std::string> variable_text(const char* name) {
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): never modified
    std::string text = value == nullptr ? "" : value;
    if (text.ends_with('\r')) text.pop_back();  // as `holdfast run` does
    HOLDFAST_TRY(check_path_variable(name, text));
    return text;
}

}  // namespace

std::string shell_syntax_problem(const std::string& value, bool is_path) {
    const bool opens_quote = value.starts_with('"') || value.starts_with('\'');
    if (opens_quote && (is_path || (value.size() > 1 && value.back() == value.front()))) {
        return "the quotes are part of the value, because no shell has removed them; write it without quotes";
    }
    if (is_path && value.starts_with('~')) return "only a shell expands ~; write the full path";
    return {};
}

Result<std::optional<Layout>> find_run_installation(const std::string& data_dir, const char* used_variable) {
    using Found = std::optional<Layout>;
    if (!data_dir.empty()) return Found{Layout{data_dir}};
    std::error_code error;
    // These two variables select another installation, and take precedence. An existing path is valid whatever its name.
    if (const std::string path = path_variable(used_variable); !std::filesystem::exists(path, error)) {
        HOLDFAST_TRY(check_path_variable(used_variable, path));
    }
    if (!path_variable(kRunVariable).empty() || !path_variable(kClusterVariable).empty()) return Found{};
    HOLDFAST_TRY(std::string named, variable_text("HOLDFAST_DATA_DIR"));
    if (named.empty()) {
        HOLDFAST_TRY(const std::string file, variable_text("HOLDFAST_CONFIG"));
        const Result<OptionValues> options = file.empty() ? Result<OptionValues>{OptionValues{}} : read_options_file(file);
        if (options) named = option_text(options.value(), "data-dir");
    }
    if (!named.empty()) return Found{Layout{named}};
    const Layout usual{kRunDataDirectory};
    if (std::filesystem::exists(usual.settings(), error) && !std::filesystem::exists(Layout{}.cluster_file(), error))
        return Found{usual};
    return Found{};
}

}  // namespace holdfast::cli
