add_subdirectory(os)

# Scenario definitions. This module contains no product code.
holdfast_module(world_scenario SOURCES generator.cpp operations.cpp scenario.cpp shrink.cpp)

# The chain, and what all parts of a run share.
if(TARGET holdfast_world_os)
    holdfast_module(world_core
        SOURCES beacon_chain.cpp chain_faults.cpp chain_recorder.cpp other_client.cpp world.cpp
        LINKS world_os world_scenario sim_serving)
endif()

# The installation and its operator.

# The judges and the reference client.

# The blst mock.
add_subdirectory(bls)

# The backend of the Python tests that run in virtual time.
add_subdirectory(host)

# Distributed validator clusters.

# The programs.
if(TARGET holdfast_world_os AND TARGET holdfast_world_installation AND TARGET holdfast_world_judge)
    holdfast_module(world_run SOURCES child_process.cpp run.cpp
        LINKS world_installation world_judge world_core world_programs)
    holdfast_program(holdfast-world SOURCES main.cpp takeovers.cpp LINKS world_run insecure_blst)
endif()
