# cmake -D OUT=version.cpp -D ROOT=dir -D VERSION=0.1.0 -P write_version.cmake: writes the definition of holdfast::version().
# The file is rewritten only when its text changes, so a new commit recompiles nothing else.
cmake_minimum_required(VERSION 4.4)

set(commit "")
set(suffix "")
# Not a repository further up: a source archive may be unpacked inside another checkout.
if(EXISTS ${ROOT}/.git)
    execute_process(COMMAND git -C ${ROOT} rev-parse --verify --quiet HEAD OUTPUT_VARIABLE commit ERROR_QUIET)
    execute_process(COMMAND git -C ${ROOT} --no-optional-locks status --porcelain --untracked-files=no
                    OUTPUT_VARIABLE changes ERROR_QUIET)
    if(changes)
        set(suffix ".dirty")
    endif()
endif()
if(NOT commit)
    # `git archive` fills it in: see .gitattributes.
    file(READ ${ROOT}/cmake/archive_commit.txt commit)
endif()
if(commit MATCHES "^[0-9a-f]+\n?$")
    string(SUBSTRING "${commit}" 0 7 build)
else()
    set(build unknown)
endif()

file(CONFIGURE OUTPUT ${OUT} @ONLY CONTENT [[
#include <string_view>

namespace holdfast {
std::string_view version();
std::string_view version() { return "@VERSION@+@build@@suffix@"; }
}  // namespace holdfast
]])
