holdfast_module(primary SOURCES role.cpp LINKS instance healthcheck base)
holdfast_program(holdfast-primary SOURCES main.cpp LINKS primary)
