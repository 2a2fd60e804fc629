holdfast_test(primary_rules_test
    SOURCES rules_test.cpp
    LINKS primary
    LABELS unit primary)
