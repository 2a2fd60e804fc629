# The trials and their judges contain no product code.
holdfast_module(world_claim_judge SOURCES claim_judge.cpp notices.cpp shapes.cpp trial.cpp LINKS world_judge)
holdfast_module(world_claims SOURCES operator.cpp reader.cpp runner.cpp LINKS world_claim_judge world_run)
