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

if(HOLDFAST_RULE_SWITCHES)
    holdfast_test(pair_mutation_test SOURCES mutation_test.cpp LINKS pair_simulation LABELS unit simulation)
    holdfast_rule_switches(pair_mutation_test)
endif()
