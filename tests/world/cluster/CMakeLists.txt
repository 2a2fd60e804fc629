holdfast_module(world_cluster
    SOURCES byzantine.cpp cluster.cpp node_folders.cpp peer_traffic.cpp signing_recorder.cpp
    LINKS world_hosts)

holdfast_module(world_cluster_judge SOURCES cluster_capability.cpp cluster_judge.cpp peer_capability.cpp LINKS world_judge)

# A program that links it directly uses its functions instead of those in the shared libsecp256k1.
add_library(holdfast_insecure_ecdsa OBJECT insecure_ecdsa.cpp)
holdfast_setup(holdfast_insecure_ecdsa)
target_link_libraries(holdfast_insecure_ecdsa PUBLIC holdfast_ethereum PkgConfig::SECP256K1)
