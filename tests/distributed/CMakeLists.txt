# Also used by the tests of other modules.
holdfast_module(distributed_testing SOURCES dealt.cpp test_transport.cpp LINKS distributed)
holdfast_test(distributed_test
    SOURCES peer_messages_test.cpp samples.cpp test_transport_test.cpp lock/enr_test.cpp lock/lock_check_test.cpp
        lock/lock_test.cpp lock/node_folder_test.cpp lock/older_locks_test.cpp lock/operator_signatures_test.cpp partial_signatures/aggregator_test.cpp
        partial_signatures/charon_signer_test.cpp partial_signatures/exchange_test.cpp partial_signatures/store_test.cpp
        qbft/consensus_test.cpp qbft/qbft_instance_test.cpp p2p/inbox_test.cpp p2p/frame_test.cpp p2p/violations_test.cpp
        p2p/nodes_file_test.cpp p2p/nodes_view_test.cpp p2p/http_transport_test.cpp p2p/frame_filter_test.cpp
        p2p/routes_test.cpp ../shared/net/net_fixture.cpp p2p/participation_log_test.cpp dkg/dkg_message_test.cpp
        dkg/ceremony_test.cpp dkg/node_files_test.cpp dkg/dkg_transport_test.cpp dkg/participants.cpp dkg/plan_test.cpp
        dkg/released_formats_test.cpp reshare/history_transfer_test.cpp reshare/past_shares_test.cpp
        reshare/stop_receipt_test.cpp operations/combination_test.cpp operations/operation_files_test.cpp
        operations/registration_store_test.cpp operations/test_signatures_test.cpp duties/shared_block_test.cpp
        partial_signatures/known_records_test.cpp p2p/registration_exchange_test.cpp
        validator_api/client_api_test.cpp validator_api/delegating_signer_test.cpp validator_api/returned_block_test.cpp
    LINKS distributed_testing distributed_duties beacon_testing PkgConfig::JSONCPP distributed net
        distributed_operations distributed_instance
    LABELS unit distributed
    TIMEOUT 480)
find_package(ZLIB REQUIRED)
holdfast_test(distributed_cryptography_test
    SOURCES cryptography/threshold_test.cpp cryptography/verifiable_sharing_test.cpp ../shared/ethereum/vectors.cpp
    LINKS distributed_cryptography ZLIB::ZLIB PkgConfig::JSONCPP
    LABELS unit distributed)
holdfast_python_test(distributed_program MODULE program_test LABELS process distributed)
