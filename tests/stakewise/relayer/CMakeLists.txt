holdfast_test(relayer_test
    SOURCES registry_test.cpp claims_test.cpp manager_test.cpp node_names_test.cpp oracle_shares_test.cpp untrusted_input_test.cpp recorded_test.cpp status_test.cpp store_test.cpp
        chain_test.cpp operator_access_test.cpp
    LINKS relayer
    LABELS unit stakewise)
