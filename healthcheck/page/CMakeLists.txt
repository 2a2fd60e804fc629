# An instance's diagnosis, and the content of its status page. Other programs also use its section on protectors.
holdfast_module(status_page
    SOURCES advice.cpp duties_section.cpp missed.cpp nodes_section.cpp problems.cpp protectors_section.cpp status_page.cpp stake_section.cpp verdict.cpp
    LINKS page healthcheck)
