set(pair_sources campaign.cpp engine.cpp ground.cpp own_clock.cpp party.cpp party_asked.cpp performing.cpp process.cpp quorum.cpp quorum_takeover.cpp
                 scenes.cpp setup.cpp stories.cpp trace.cpp troubles.cpp watch.cpp world.cpp)

# Uses the production failover code.
holdfast_local_names(quorum_takeover.cpp kGrace)
holdfast_local_names(stories.cpp kWarmUp)
holdfast_module(pair_simulation SOURCES ${pair_sources} LINKS simulation primary_rules secondary_rules healthcheck validator)
holdfast_test(pair_test
    SOURCES pair_test.cpp
    LINKS pair_simulation
    LABELS unit simulation)
holdfast_program(holdfast-simulate-pair SOURCES main.cpp LINKS pair_simulation)

# Recompiles the same sources so that one rule at a time can be disabled.
set(failover_sources check check_impact check_logger comparison coordinator document drain drift failover sight operator_overrides stops times)
list(TRANSFORM failover_sources PREPEND ${CMAKE_SOURCE_DIR}/healthcheck/)
list(APPEND failover_sources ${CMAKE_SOURCE_DIR}/primary/rules ${CMAKE_SOURCE_DIR}/secondary/rules
     ${CMAKE_SOURCE_DIR}/secondary/outcome_rules)
list(TRANSFORM failover_sources APPEND .cpp)
holdfast_test(pair_mutation_test
    SOURCES mutation_test.cpp ${pair_sources} ${failover_sources}
    LINKS simulation validator
    LABELS unit simulation)
target_compile_definitions(pair_mutation_test PRIVATE HOLDFAST_MUTATION_TEST)
