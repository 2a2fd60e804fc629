holdfast_module(distributed_duties
    SOURCES attestation_agreement.cpp block_agreement.cpp cluster_agreement.cpp shared_block.cpp shared_choice.cpp
    LINKS distributed duties protection beacon ethereum base)
