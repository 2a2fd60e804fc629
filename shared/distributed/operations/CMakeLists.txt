holdfast_module(distributed_operations
    SOURCES combination.cpp lock_lookup.cpp operation_files.cpp registrations.cpp registration_store.cpp test_signatures.cpp
    LINKS distributed ethereum base PkgConfig::JSONCPP)
