holdfast_module(health SOURCES checks.cpp problem_text.cpp problems.cpp LINKS base)
