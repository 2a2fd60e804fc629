holdfast_module(health SOURCES checks.cpp problems.cpp LINKS base)
