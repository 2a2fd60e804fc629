# A mock of Charon's validator API, for tests.
holdfast_program(holdfast-mock-middleware SOURCES main.cpp middleware.cpp shares.cpp
    LINKS distributed net ethereum base PkgConfig::JSONCPP CLI11::CLI11)
