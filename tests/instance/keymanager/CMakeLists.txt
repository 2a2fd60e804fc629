holdfast_test(keymanager_kill_test
    SOURCES killed_process_test.cpp
    LINKS instance_services
    LABELS process instance)
holdfast_test(keymanager_store_test
    SOURCES key_store_test.cpp key_sync_test.cpp
    LINKS instance_services
    LABELS unit instance)
