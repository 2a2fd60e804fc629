# A mock of Charon's validator API, for tests.
holdfast_module(mock_middleware SOURCES middleware.cpp shares.cpp LINKS distributed net ethereum base PkgConfig::JSONCPP)
holdfast_program(holdfast-mock-middleware SOURCES main.cpp LINKS mock_middleware CLI11::CLI11)
