# Scenario definitions and property checks. This module contains no product code.
holdfast_module(scenario_judge SOURCES capability.cpp child_process.cpp generator.cpp judge.cpp scenario.cpp
    cluster_capability.cpp cluster_judge.cpp)

set(world_sources chain.cpp environment.cpp network.cpp node.cpp node_api.cpp scheduler.cpp ssz_objects.cpp world.cpp
    instance_host.cpp operator_host.cpp protector_host.cpp signer_host.cpp substitute_disk.cpp substitutes.cpp
    substitute_cluster.cpp peer_traffic.cpp byzantine.cpp)
if(HOLDFAST_UNITY)
    holdfast_unite(scenario_world world_sources)
endif()
holdfast_program(holdfast-scenarios
    SOURCES main.cpp takeovers.cpp ${world_sources}
    LINKS scenario_judge primary secondary protector cli)
target_compile_options(holdfast-scenarios PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>")
# The program's own objects come first, so the substitutes win over the libraries' definitions.
target_link_options(holdfast-scenarios PRIVATE LINKER:--allow-multiple-definition)

holdfast_test(scenario_judge_test SOURCES judge_test.cpp cluster_judge_test.cpp LINKS scenario_judge LABELS unit simulation)
holdfast_label_needs("unit;simulation" holdfast-scenarios)

function(scenario_test name)
    add_test(NAME ${name}_test COMMAND holdfast-scenarios ${ARGN})
    set_tests_properties(${name}_test PROPERTIES LABELS "unit;simulation" TIMEOUT 600)
    # The substitutes are second definitions on purpose.
    set_tests_properties(${name}_test PROPERTIES ENVIRONMENT_MODIFICATION "ASAN_OPTIONS=string_append::detect_odr_violation=0")
    holdfast_cost(${name}_test)
endfunction()
# Sanitizers make each run ten to twenty times slower, so they get a fifth of the seeds.
function(sampled_scenario_test name option seeds)
    if(HOLDFAST_SANITIZE)
        math(EXPR seeds "(${seeds} + 4) / 5")
    endif()
    scenario_test(${name} ${option} ${seeds} ${ARGN})
endfunction()

sampled_scenario_test(scenarios --count 100)
sampled_scenario_test(cluster_scenarios --count 8 --clusters)
sampled_scenario_test(takeover_times --takeovers 20)
sampled_scenario_test(second_signer --count 20 --faults "second-signer:0@36+16x3")
sampled_scenario_test(power_cut --count 20 --faults "power-off:3@42+32 protector-down:31@42+32")
# Rare combinations that the first seeds lack: a conflict that ends while the primary has no nodes, a start without nodes, a
# takeover that does not help, a stuck primary behind a cut link, one on a sparse chain, a doppelganger wait, and orphaned
# blocks after a split, and a builder registration after a doppelganger check.
foreach(seed 3362 1915 3660 3718 4932 5805 6375 2964)
    scenario_test(scenario_${seed} --first ${seed} --count 1)
endforeach()
# Few cluster seeds have a proposal or an empty slot whose first leaders are the faulty peers.
scenario_test(cluster_forked_leader --shrink "epochs=2 keys=8 seed=5 peers=3 split:2@33+14x100")
scenario_test(cluster_leaders_without_block --shrink "epochs=2 keys=8 peers=4 wrong-recipient:7@33+14")
# A reorg to a head two epochs back, before a proposal.
scenario_test(cluster_old_head --clusters --first 754 --count 1)
# Stuck beacon nodes of other peers make the cluster attest to a wrong target, which health must show.
scenario_test(cluster_wrong_target --clusters --first 1258 --count 1)
# After a reorg, the duties are requested from a node that has not imported the new head yet.
scenario_test(cluster_late_import --clusters --first 1557 --count 1)
# Beacon nodes return shortly before a duty, while the request for duties is backing off.
scenario_test(cluster_returning_nodes --clusters --first 1704 --count 1)
