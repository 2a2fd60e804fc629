# A mock Web3Signer, for tests.
holdfast_module(mock_signer SOURCES signer.cpp LINKS beacon net ethereum base PkgConfig::JSONCPP)
holdfast_program(holdfast-mock-signer SOURCES main.cpp LINKS mock_signer signing CLI11::CLI11)
