holdfast_module(distributed_dkg
    SOURCES added_validators.cpp ceremony.cpp dkg_message.cpp derived_random.cpp message_store.cpp message_folder.cpp node_files.cpp dkg_transport.cpp own_messages.cpp plan.cpp encrypted_shares.cpp
    LINKS distributed_reshare distributed_p2p distributed protection net ethereum base OpenSSL::Crypto)
target_link_libraries(holdfast_distributed_dkg PRIVATE PkgConfig::TOMLPLUSPLUS)
