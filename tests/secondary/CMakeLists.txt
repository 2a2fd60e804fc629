holdfast_test(secondary_rules_test
    SOURCES rules_test.cpp
    LINKS secondary
    LABELS unit secondary)
