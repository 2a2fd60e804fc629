// The shared main() of the services: parses options, sets up logging and returns the exit code.
#pragma once

#include <cstdio>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/log.hpp"
#include "shared/base/log_format.hpp"
#include "shared/base/program.hpp"
#include "shared/base/service_process.hpp"

namespace holdfast {

// `parse` takes the arguments without the program's name. `run` takes the parsed options and returns the exit code.
template <class Options>
int program_main(const char* name, int argc, char** argv,
                 std::variant<Options, OptionSet::Answer, Problems> (*parse)(const std::vector<std::string>&),
                 int (*run)(Options)) {
    prepare_process();
    auto parsed = parse({argv + 1, argv + argc});
    if (const auto* answer = std::get_if<OptionSet::Answer>(&parsed)) {
        return std::fputs(answer->text.c_str(), stdout) < 0 ? kExitFailed : kExitDone;
    }
    if (const auto* problems = std::get_if<Problems>(&parsed)) {
        report_errors(name, *problems);
        return kExitUsage;
    }
    auto& options = std::get<Options>(parsed);
    init_logging(options.log_level);
    begin_service();
    return run(std::move(options));
}

}  // namespace holdfast
