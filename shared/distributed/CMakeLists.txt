holdfast_cold(lock/dealer.cpp lock/deposit_file.cpp lock/enr.cpp lock/lock.cpp lock/lock_check.cpp lock/lock_hash.cpp
    lock/lock_read.cpp lock/networks.cpp lock/new_lock.cpp lock/node_folder.cpp lock/operator_signatures.cpp)
holdfast_module(distributed
    SOURCES
        node.cpp peer_messages.cpp
        lock/dealer.cpp lock/deposit_file.cpp lock/enr.cpp lock/lock.cpp lock/lock_check.cpp lock/lock_hash.cpp lock/lock_read.cpp lock/networks.cpp lock/new_lock.cpp lock/node_folder.cpp lock/operator_signatures.cpp
        partial_signatures/aggregator.cpp partial_signatures/charon_signer.cpp partial_signatures/exchange.cpp partial_signatures/share_quorum.cpp partial_signatures/store.cpp partial_signatures/threshold_signer.cpp
        qbft/consensus.cpp qbft/leaders.cpp qbft/qbft_instance.cpp
        partial_signatures/participation_tracker.cpp
    LINKS protection signing beacon ethereum base OpenSSL::Crypto)
add_subdirectory(p2p)
add_subdirectory(duties)
# Key generation, resharing and the other operations on a cluster.
holdfast_module(distributed_operations
    SOURCES reshare/history_transfer.cpp reshare/past_shares.cpp reshare/stop_receipt.cpp dkg/added_validators.cpp
        dkg/ceremony.cpp dkg/dkg_message.cpp dkg/derived_random.cpp dkg/message_store.cpp dkg/message_folder.cpp
        dkg/node_files.cpp dkg/dkg_transport.cpp dkg/own_messages.cpp dkg/plan.cpp dkg/encrypted_shares.cpp
        operations/combination.cpp operations/lock_lookup.cpp operations/operation_files.cpp operations/registrations.cpp
        operations/registration_store.cpp operations/test_signatures.cpp
    LINKS distributed_p2p distributed protection net ethereum base OpenSSL::Crypto PkgConfig::JSONCPP)
target_link_libraries(holdfast_distributed_operations PRIVATE PkgConfig::TOMLPLUSPLUS)
