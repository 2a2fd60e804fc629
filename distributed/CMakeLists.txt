holdfast_cold(lock/dealer.cpp lock/deposit_file.cpp lock/enr.cpp lock/lock.cpp lock/lock_check.cpp lock/lock_hash.cpp
    lock/lock_read.cpp lock/networks.cpp lock/new_lock.cpp lock/node_folder.cpp lock/operator_signatures.cpp
    p2p/http_transport_status.cpp p2p/listen_file.cpp p2p/nodes_file.cpp p2p/nodes_view_json.cpp p2p/participation_log.cpp
    p2p/registration_exchange.cpp p2p/transport_metrics.cpp p2p/transport_settings.cpp p2p/violations.cpp dkg/added_validators.cpp
    reshare/history_transfer.cpp reshare/past_shares.cpp reshare/stop_receipt.cpp operations/operation_files.cpp
    operations/registrations.cpp operations/registration_store.cpp operations/test_signatures.cpp)
holdfast_module(distributed_cryptography SOURCES cryptography/threshold.cpp cryptography/verifiable_sharing.cpp LINKS ethereum)
holdfast_module(distributed
    SOURCES node.cpp peer_messages.cpp lock/dealer.cpp lock/deposit_file.cpp lock/enr.cpp lock/lock.cpp lock/lock_check.cpp
        lock/lock_hash.cpp lock/lock_read.cpp lock/networks.cpp lock/new_lock.cpp lock/node_folder.cpp
        lock/operator_signatures.cpp partial_signatures/aggregator.cpp partial_signatures/charon_signer.cpp
        partial_signatures/exchange.cpp partial_signatures/share_quorum.cpp partial_signatures/store.cpp
        partial_signatures/threshold_signer.cpp qbft/consensus.cpp qbft/leaders.cpp qbft/qbft_instance.cpp
        partial_signatures/participation_tracker.cpp p2p/inbox.cpp p2p/frame.cpp p2p/violations.cpp p2p/nodes_file.cpp
        p2p/nodes_view.cpp p2p/outbox.cpp p2p/transport_metrics.cpp p2p/http_transport.cpp
        p2p/transport_settings.cpp p2p/frame_filter.cpp p2p/routes.cpp p2p/registration_exchange.cpp
        p2p/http_transport_status.cpp p2p/listen_file.cpp p2p/nodes_view_json.cpp p2p/participation_log.cpp
        dkg/added_validators.cpp reshare/history_transfer.cpp reshare/past_shares.cpp reshare/stop_receipt.cpp
        operations/operation_files.cpp operations/registrations.cpp operations/registration_store.cpp
        operations/test_signatures.cpp
    LINKS distributed_cryptography protection signing beacon ethereum net base OpenSSL::Crypto PkgConfig::JSONCPP)
target_link_libraries(holdfast_distributed PRIVATE PkgConfig::TOMLPLUSPLUS)
add_subdirectory(duties)
# Key generation and the other operations that only the command-line tool performs.
holdfast_module(distributed_operations
    SOURCES dkg/ceremony.cpp dkg/dkg_message.cpp dkg/derived_random.cpp dkg/message_store.cpp dkg/message_folder.cpp
        dkg/node_files.cpp dkg/dkg_transport.cpp dkg/own_messages.cpp dkg/plan.cpp dkg/encrypted_shares.cpp
        operations/combination.cpp operations/lock_lookup.cpp
    LINKS distributed protection net ethereum base OpenSSL::Crypto PkgConfig::JSONCPP)
target_link_libraries(holdfast_distributed_operations PRIVATE PkgConfig::TOMLPLUSPLUS)

# What makes an instance a node, and the validator API for third-party clients.
holdfast_module(distributed_instance
    SOURCES instance/distributed_runtime.cpp instance/engine_peers.cpp instance/node_extension.cpp instance/node_options.cpp
        instance/registration_follower.cpp instance/share_history.cpp instance/share_watch.cpp instance/signature_tester.cpp
        validator_api/block_calls.cpp validator_api/client_api.cpp validator_api/client_calls.cpp
        validator_api/delegating_signer.cpp validator_api/returned_block.cpp
    LINKS distributed_duties distributed instance)
# StakeWise comes later in the build, because it uses this folder.
holdfast_program(holdfast-dv-node SOURCES main.cpp LINKS holdfast_stakewise_instance primary secondary)
