holdfast_module(secondary_rules SOURCES rules.cpp outcome_rules.cpp LINKS healthcheck base)
holdfast_module(secondary
    SOURCES role.cpp
    LINKS secondary_rules instance healthcheck base)
holdfast_program(holdfast-secondary SOURCES main.cpp LINKS secondary)
