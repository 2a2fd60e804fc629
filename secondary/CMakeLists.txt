holdfast_module(secondary SOURCES outcome_rules.cpp role.cpp rules.cpp LINKS instance healthcheck base)
holdfast_program(holdfast-secondary SOURCES main.cpp LINKS secondary)
