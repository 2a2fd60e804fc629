# Uses the production QBFT code.
holdfast_test(qbft_test
    SOURCES qbft_test.cpp byzantine_peer.cpp world.cpp
    LINKS distributed
    LABELS unit simulation distributed)

if(HOLDFAST_RULE_SWITCHES)
    holdfast_test(qbft_mutation_test
        SOURCES mutation_test.cpp byzantine_peer.cpp world.cpp
        LINKS distributed
        LABELS unit simulation distributed)
    holdfast_rule_switches(qbft_mutation_test)
endif()
