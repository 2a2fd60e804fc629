holdfast_test(reshare_test
    SOURCES reshare_test.cpp
    LINKS distributed_operations
    LABELS unit simulation distributed)
