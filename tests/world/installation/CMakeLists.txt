# Machines, services and their faults, for pairs and clusters alike.
holdfast_module(world_hosts SOURCES hosts.cpp network_faults.cpp service.cpp shell.cpp unit.cpp LINKS world_core world_programs)
set(cases "")
foreach(program holdfast-primary holdfast-secondary holdfast-protector)
    set(unit ${CMAKE_SOURCE_DIR}/packaging/systemd/${program}.service)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${unit})
    file(READ ${unit} text)
    string(APPEND cases "    if (program == \"${program}\") return R\"unit(${text})unit\";\n")
endforeach()
file(CONFIGURE OUTPUT packaged_units.cpp @ONLY CONTENT [[
#include "tests/world/installation/unit.hpp"
std::string_view holdfast::world::packaged_unit_text(std::string_view program) {
@cases@    return {};
}
]])
target_sources(holdfast_world_hosts PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/packaged_units.cpp)

holdfast_module(world_installation
    SOURCES actions.cpp approval_faults.cpp configuration.cpp conflict_probe.cpp copies.cpp data_faults.cpp
            false_reports.cpp false_responses.cpp forbidden_requests.cpp installation.cpp key_plan.cpp key_procedures.cpp pair_procedures.cpp
            protector_procedures.cpp remote_signers.cpp restart_check.cpp spare_client.cpp
    LINKS world_hosts)
