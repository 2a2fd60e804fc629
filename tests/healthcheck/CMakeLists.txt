holdfast_test(healthcheck_test
    SOURCES check_logger_test.cpp check_test.cpp coordinator_test.cpp document_test.cpp drain_test.cpp drift_test.cpp
        endpoint_test.cpp failover_docs_test.cpp poller_test.cpp restart_advice_test.cpp sight_test.cpp
        status_test.cpp times_test.cpp pair_outcome_test.cpp pair/either_role_test.cpp pair/poll_exchange_test.cpp
        problems/problem_list_test.cpp page/verdict_test.cpp page/status_page_test.cpp
    LINKS healthcheck primary secondary
    LABELS unit healthcheck)
target_compile_definitions(healthcheck_test PRIVATE HOLDFAST_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
holdfast_test(outcome_window_test
    SOURCES outcome_window_test.cpp outcome_day_test.cpp
    LINKS healthcheck secondary validator
    LABELS unit healthcheck simulation)
