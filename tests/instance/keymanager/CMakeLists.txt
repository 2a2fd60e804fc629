holdfast_test(keymanager_kill_test
    SOURCES killed_process_test.cpp
    LINKS keymanager
    LABELS process instance)
