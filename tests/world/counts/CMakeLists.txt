# The scenarios and their judge contain no product code, and the readers only its JSON parser.
holdfast_module(world_counts_judge SOURCES chain_counts.cpp counts_judge.cpp counts_scenarios.cpp hung_signer.cpp markup.cpp
    LINKS world_told_judge)
holdfast_module(world_counts_readers SOURCES history_readers.cpp status_page_reader.cpp status_readers.cpp
    LINKS json_tree world_counts_judge)
holdfast_module(world_counts SOURCES runner.cpp surface_poller.cpp LINKS world_counts_readers world_run)
