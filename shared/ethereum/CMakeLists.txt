holdfast_local_names(block_types.cpp kSyncSubnets kValidatorsPerCommitteeMax)
holdfast_module(ethereum
    SOURCES address.cpp block_types.cpp bls.cpp chain_spec.cpp fork.cpp hash.cpp interop_keys.cpp keccak.cpp message_table.cpp
        schema.cpp secp256k1.cpp secret_key.cpp signed_digits.cpp signing_root.cpp ssz.cpp type_table.cpp voluntary_exit.cpp
        networks.cpp pair_hasher.cpp unsafe_address.cpp
    LINKS base blst OpenSSL::Crypto)
target_link_libraries(holdfast_ethereum PRIVATE PkgConfig::SECP256K1)
