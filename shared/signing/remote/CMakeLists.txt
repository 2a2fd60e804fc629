# A client for the Web3Signer API.
holdfast_module(signing_remote
    SOURCES added_signers.cpp combined_signer.cpp listed_keys.cpp request_limiter.cpp remote_signer_pool.cpp remote_signer.cpp signer_responses.cpp
            signer_requests.cpp signer_monitoring.cpp key_list.cpp
    LINKS signing beacon ethereum net base PkgConfig::JSONCPP)
