holdfast_test(sim_test
    SOURCES api_test.cpp builder_test.cpp committee_duties_test.cpp exits_test.cpp fork_view_test.cpp client_duties_test.cpp
        life_cycle_test.cpp
        consensus_client_test.cpp payload_test.cpp proposal_test.cpp simulation_test.cpp branches_test.cpp mainnet_test.cpp
        rewards_test.cpp chain_test.cpp ledger_test.cpp signature_check_test.cpp
    LINKS sim
    LABELS unit beacon_chain)
holdfast_python_test(sim_program MODULE program_test LABELS process beacon_chain PROGRAMS holdfast-sim holdfast-host)
