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
add_subdirectory(reshare)
add_subdirectory(dkg)
add_subdirectory(operations)
add_subdirectory(duties)
