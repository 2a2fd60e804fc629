holdfast_test(primary_rules_test
    SOURCES rules_test.cpp
    LINKS primary
    LABELS unit primary)
holdfast_test(primary_process_test
    SOURCES process_test.cpp
    LINKS signing ethereum base
    LABELS process primary)
add_dependencies(primary_process_test holdfast-primary)
