# Each defines its own approval issuer.
holdfast_alone(guarded_signer_test.cpp local_door_test.cpp)
holdfast_test(signing_test
    SOURCES builder_settings_test.cpp guarded_signer_test.cpp client_settings_test.cpp key_folder_test.cpp settings_files_test.cpp key_storage_test.cpp keystore_test.cpp keystore_directory_test.cpp
        local_door_test.cpp keystore_cache_test.cpp memory_budget_test.cpp remote/combined_signer_test.cpp
        remote/listed_keys_test.cpp remote/request_limiter_test.cpp remote/remote_signer_pool_test.cpp
        remote/remote_signer_test.cpp remote/signer_responses_test.cpp remote/signer_requests_test.cpp ../net/net_fixture.cpp
    LINKS signing signing_remote mock_signer beacon_testing
    LABELS unit threads signing)
