# The simulated operating system, and the blst mock.
add_subdirectory(os)
add_subdirectory(bls)

# Scenario definitions. This module contains no product code.
holdfast_module(world_scenario SOURCES combinations.cpp enumeration.cpp generator.cpp machine_faults.cpp operations.cpp scenario.cpp shrink.cpp
    spare_study.cpp split_studies.cpp studies.cpp witness_study.cpp)

# The chain, and what all parts of a run share.
holdfast_module(world_core
    SOURCES beacon_chain.cpp chain_faults.cpp chain_recorder.cpp other_client.cpp world.cpp
    LINKS world_os world_scenario sim)

add_subdirectory(installation)
add_subdirectory(judge)
add_subdirectory(cluster)

# The backend of the Python tests that run in virtual time.
add_subdirectory(host)

holdfast_module(world_run SOURCES campaign.cpp child_process.cpp endurance.cpp fault_costs.cpp mutations.cpp run.cpp
    study_runner.cpp takeovers.cpp
    LINKS world_cluster world_cluster_judge world_installation world_observers)
holdfast_rule_switches(holdfast_world_run)
add_subdirectory(claims)
add_subdirectory(told)
add_subdirectory(counts)
holdfast_program(holdfast-scenarios SOURCES main.cpp LINKS world_claims world_counts world_told insecure_blst insecure_ecdsa)
if(NOT HOLDFAST_SANITIZE)
    add_library(world_heap OBJECT heap.cpp)
    holdfast_setup(world_heap)
    target_compile_options(world_heap PRIVATE -O2)
    target_link_libraries(world_heap PRIVATE holdfast_world_os)
    foreach(program holdfast-scenarios holdfast-host holdfast-host-real-ecdsa)
        target_link_libraries(${program} PRIVATE world_heap)
    endforeach()
endif()

holdfast_test(scenario_judge_test
    SOURCES scenario_test.cpp judge/judge_test.cpp judge/losses_test.cpp cluster/cluster_judge_test.cpp claims/claim_judge_test.cpp
            told/told_judge_test.cpp counts/counts_judge_test.cpp counts/markup_test.cpp
    LINKS world_claim_judge world_cluster_judge world_counts_judge world_told_judge
    LABELS unit simulation)
holdfast_python_test(world_coverage MODULE coverage_test LABELS tidy)
holdfast_label_needs("unit;simulation" holdfast-scenarios)

function(scenario_test name)
    add_test(NAME ${name}_test COMMAND holdfast-scenarios ${ARGN})
    set_tests_properties(${name}_test PROPERTIES LABELS "unit;simulation" TIMEOUT 900)
    holdfast_cost(${name}_test)
endfunction()

# The lists of mutations have many more drawn scenarios.
scenario_test(scenarios --count 2)
scenario_test(enumerated_scenarios --enumerate --count 15 --keep-going)
# The node on duty is stuck, in both roles.
scenario_test(fault_cost_by_role --costs --first 34 --count 1)
scenario_test(late_node_study --study late-node --count 1)
scenario_test(wrong_witness_study --study wrong-witness --count 7)
scenario_test(spare_client_study --study spare-client --count 6)
scenario_test(spare_block_imported_at_one_protector --study spare-client --first 108 --count 1)
scenario_test(spare_import_of_an_approved_target --study spare-client --first 200 --count 1)
scenario_test(spare_import_in_short_outage --study spare-client --first 327 --count 1)
scenario_test(cluster_scenarios --count 4 --clusters)
scenario_test(scripted_claims --claims --list ${CMAKE_CURRENT_SOURCE_DIR}/scripted/claims.txt)
# The scenarios that the enumeration lacks, and a power cut at each machine.
scenario_test(told_scenarios --told --count 8 --keep-going)
scenario_test(told_nearly_empty_branch --told --first 53 --count 1)
scenario_test(told_hold_without_loss --told --first 172 --count 1)
scenario_test(told_corrected_clock --told --first 203 --count 1)
# An outage, lost payloads, a faulty DV peer, and signers that hang.
scenario_test(counts_scenarios --counts --count 5 --keep-going)
scenario_test(counts_slow_clock_at_boot --counts --first 170 --count 1)
scenario_test(counts_misses_beyond_the_table --counts --first 185 --count 1)
scenario_test(takeover_times --takeovers 2)
foreach(list pairs branches clusters)
    scenario_test(scripted_${list} --list ${CMAKE_CURRENT_SOURCE_DIR}/scripted/${list}.txt)
endforeach()
# `scripts/prove all` runs the failover list. Sanitizers would make these take too long.
if(HOLDFAST_RULE_SWITCHES AND NOT HOLDFAST_SANITIZE)
    scenario_test(safety_mutations --list ${CMAKE_CURRENT_SOURCE_DIR}/mutations/safety.txt)
    scenario_test(quorum_mutations --list ${CMAKE_CURRENT_SOURCE_DIR}/mutations/quorum.txt)
endif()
