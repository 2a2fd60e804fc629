# holdfast_precompile(TARGET libraries|cli|tests|simulations): TARGET uses a shared precompiled header of third-party libraries.
# Only unity builds do. The other presets compile each source alone, and so find missing includes.
set(precompiled_libraries <algorithm> <array> <chrono> <deque> <filesystem> <fstream> <functional> <map> <memory> <optional> <set>
    <span> <sstream> <string> <unordered_map> <unordered_set> <variant> <vector>
    <boost/asio/any_io_executor.hpp> <boost/asio/awaitable.hpp> <boost/asio/io_context.hpp> <boost/asio/steady_timer.hpp>
    <boost/asio/use_awaitable.hpp> <boost/outcome/basic_result.hpp> <spdlog/fmt/fmt.h>)
set(precompiled_tests ${precompiled_libraries} <gtest/gtest.h> <gmock/gmock.h>)
# The same headers again, because the optimisation level must match too.
set(precompiled_cli ${precompiled_libraries})
set(precompiled_simulations ${precompiled_tests})

function(holdfast_precompile target kind)
    if(NOT HOLDFAST_UNITY)
        return()
    endif()
    # A precompiled header is valid only under the macro definitions that it was compiled with.
    set(links holdfast_boost spdlog::spdlog)
    if(kind MATCHES "^(tests|simulations)$")
        list(APPEND links GTest::gtest GTest::gmock)
    endif()
    set(owner holdfast_precompiled_${kind})
    if(NOT TARGET ${owner})
        file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/precompiled.cpp CONTENT "")
        add_library(${owner} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/precompiled.cpp)
        holdfast_setup(${owner})
        if(kind MATCHES "^(cli|tests)$")
            target_compile_options(${owner} PRIVATE ${HOLDFAST_COLD_FLAGS})
        endif()
        target_link_libraries(${owner} PRIVATE ${links})
        target_precompile_headers(${owner} PRIVATE ${precompiled_${kind}})
    endif()
    target_link_libraries(${target} PRIVATE ${links})
    target_precompile_headers(${target} REUSE_FROM ${owner})
endfunction()
