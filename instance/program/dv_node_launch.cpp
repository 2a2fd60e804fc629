#include "instance/program/dv_node_launch.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "shared/base/environment.hpp"

namespace holdfast::instance {

namespace {

constexpr const char* kDvNodeProgram = "holdfast-dv-node";

// Empty without --config.
std::string config_file_of(const Settings& settings) {
    const auto found = settings.option_sources.find("config");
    return found == settings.option_sources.end() ? std::string{} : found->second;
}

// Returns the path of a file in memory, which outlasts the exec.
Result<std::string> write_memory_file(const std::string& text) {
    const int file = ::memfd_create("config", 0);
    if (file < 0 || std::cmp_not_equal(::write(file, text.data(), text.size()), text.size()))
        return failure(ErrorCode::kIo, "config: cannot keep a configuration from a pipe in memory; use a regular file");
    return "/proc/self/fd/" + std::to_string(file);
}

}  // namespace

bool has_config_pipe(const Settings& settings) {
    const std::string file = config_file_of(settings);
    std::error_code error;
    return !file.empty() && !std::filesystem::is_regular_file(file, error);
}

Result<int> become_dv_node(const Settings& settings, std::vector<std::string> arguments, const OptionValues& given) {
    if (has_config_pipe(settings)) {
        HOLDFAST_TRY(const std::string copy, write_memory_file(render_options(given)));
        const std::string pipe = config_file_of(settings);
        std::ranges::replace(arguments, pipe, copy);
        std::ranges::replace(arguments, "--config=" + pipe, "--config=" + copy);
    }
    arguments.insert(arguments.begin(), "holdfast-" + std::string{to_string(settings.part)});
    Result<int> code = current_environment().exec(kDvNodeProgram, std::move(arguments));
    if (code) return code;
    return failure(ErrorCode::kIo, code.error().message +
                                       ". The options of distributed validators need this program; install it from the same "
                                       "release, and add it to ExecPaths= in a systemd unit of your own");
}

}  // namespace holdfast::instance
