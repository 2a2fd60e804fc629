# These tests get the label `slow`, and .ci/run leaves them out to keep its time limit. Each takes from half a minute to five minutes of
# processor time.
set(HOLDFAST_SLOW_TESTS
    # Checks of the judges and of a model.
    quorum_model_test quorum_mutations_test safety_mutations_test
    # Scenarios in the simulated world.
    counts_misses_beyond_the_table_test counts_scenarios_test counts_slow_clock_at_boot_test enumerated_scenarios_test
    scripted_claims_test scripted_clusters_test scripted_pairs_test takeover_times_test told_scenarios_test wrong_witness_study_test
    # Scripted tests that repeat a procedure for many faults, or simulate many hours.
    end_to_end_client_mix end_to_end_distributed_life end_to_end_distributed_problems end_to_end_distributed_readiness
    end_to_end_failing_node end_to_end_hanging_signer end_to_end_hold_detection end_to_end_hold_reports end_to_end_idle_pair
    end_to_end_incidents end_to_end_key_life_at_primary end_to_end_key_life_at_secondary packaging_fault_alerts setup_absence
    setup_corrections setup_diagnosis setup_fee_notifications setup_grown_split setup_hidden_faults setup_interrupted_growth
    setup_interrupted_replacement setup_interruption setup_lasting_faults setup_leaving setup_links setup_notified setup_problems
    setup_reports setup_routine setup_ssh setup_stages setup_takeover_settings setup_unsafe_address)

# Durations in seconds. CTest starts the longest tests first, even on a machine without timing data.
set(HOLDFAST_TEST_DURATIONS
    setup_interrupted_replacement=600 safety_mutations_test=540 setup_interrupted_growth=460 quorum_mutations_test=410 setup_ssh=380
    scripted_pairs_test=370 setup_replaced=220 setup_lasting_faults=210 setup_interruption=210 end_to_end_idle_pair=200
    enumerated_scenarios_test=170 setup_pair=140 scripted_claims_test=140 end_to_end_key_life_at_primary=120
    end_to_end_key_life_at_secondary=120 setup_stages=110 setup_reports=110 end_to_end_real_processes=110 end_to_end_hold=100
    end_to_end_incidents=100 setup_links=90 quorum_model_test=90 counts_scenarios_test=90 takeover_times_test=90
    wrong_witness_study_test=70 told_scenarios_test=60 counts_misses_beyond_the_table_test=60 scripted_branches_test=60
    scripted_clusters_test=60 counts_slow_clock_at_boot_test=50)

# Applies the lists above to a test. Sanitizers and coverage counters slow every test down, so they triple its time limit.
function(holdfast_cost name)
    if(HOLDFAST_SANITIZE OR CMAKE_CXX_FLAGS MATCHES "-fcoverage-mapping")
        get_test_property(${name} TIMEOUT limit)
        math(EXPR limit "3 * ${limit}")
        set_tests_properties(${name} PROPERTIES TIMEOUT ${limit})
    endif()
    if(";${HOLDFAST_TEST_DURATIONS};" MATCHES ";${name}=([0-9]+);")
        set_tests_properties(${name} PROPERTIES COST ${CMAKE_MATCH_1})
    endif()
    if(name IN_LIST HOLDFAST_SLOW_TESTS)
        set_property(TEST ${name} APPEND PROPERTY LABELS slow)
        holdfast_label_needs(slow holdfast-scenarios ${HOLDFAST_PROGRAMS} ${HOLDFAST_MOCKS})
    endif()
endfunction()
