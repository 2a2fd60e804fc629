holdfast_module(validator_api SOURCES block_calls.cpp client_api.cpp client_calls.cpp delegating_signer.cpp returned_block.cpp
    LINKS distributed_duties duties distributed signing beacon net ethereum base PkgConfig::JSONCPP)
