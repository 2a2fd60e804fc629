holdfast_test(signing_remote_test
    SOURCES combined_signer_test.cpp listed_keys_test.cpp request_limiter_test.cpp remote_signer_pool_test.cpp remote_signer_test.cpp signer_responses_test.cpp
            signer_requests_test.cpp ../../net/net_fixture.cpp
    LINKS signing_remote mock_signer beacon_testing
    LABELS unit signing)
