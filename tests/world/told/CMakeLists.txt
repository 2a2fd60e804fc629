# The scenarios and their judge contain no product code.
holdfast_module(world_told_judge SOURCES expectation.cpp told_judge.cpp told_scenarios.cpp LINKS world_judge)
holdfast_module(world_told SOURCES runner.cpp LINKS world_told_judge world_run)
