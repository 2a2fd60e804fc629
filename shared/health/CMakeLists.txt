holdfast_module(health SOURCES checks.cpp LINKS base)
