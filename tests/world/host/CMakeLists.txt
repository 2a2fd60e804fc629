holdfast_module(world_mocks SOURCES mocks.cpp LINKS mock_signer mock_middleware signing stakewise distributed CLI11::CLI11)
holdfast_module(world_host SOURCES host.cpp http_bridge.cpp LINKS world_programs world_mocks PkgConfig::JSONCPP)
holdfast_program(holdfast-host SOURCES main.cpp LINKS world_host insecure_blst)
holdfast_label_needs("process;end_to_end" holdfast-host)
