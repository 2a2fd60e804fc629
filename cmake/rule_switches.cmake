# Mutation tests switch single rules off (shared/base/rule_switch.hpp). Only a Dev build with tests can; HOLDFAST_RULE_SWITCHES says so.
# holdfast_rule_switches(TARGET...): these targets call in_force() or set its filter.
if(BUILD_TESTING AND CMAKE_BUILD_TYPE STREQUAL Dev)
    set(HOLDFAST_RULE_SWITCHES ON)
else()
    set(HOLDFAST_RULE_SWITCHES OFF)
endif()

function(holdfast_rule_switches)
    if(HOLDFAST_RULE_SWITCHES)
        foreach(target ${ARGN})
            target_compile_definitions(${target} PRIVATE HOLDFAST_RULE_SWITCHES)
        endforeach()
    endif()
endfunction()

holdfast_rule_switches(holdfast_signing holdfast_protection holdfast_distributed holdfast_duties holdfast_validator
    holdfast_healthcheck holdfast_instance holdfast_protector)
