holdfast_module(secondary SOURCES role.cpp LINKS instance healthcheck base)
holdfast_program(holdfast-secondary SOURCES main.cpp LINKS secondary)
