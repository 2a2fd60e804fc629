holdfast_test(secondary_rules_test
    SOURCES rules_test.cpp
    LINKS secondary
    LABELS unit secondary)
holdfast_test(secondary_process_test
    SOURCES process_test.cpp
    LINKS signing ethereum base
    LABELS process secondary)
add_dependencies(secondary_process_test holdfast-secondary)
