# Scenario definitions. This module contains no product code.
holdfast_module(world_scenario SOURCES generator.cpp operations.cpp scenario.cpp shrink.cpp)

# The chain, and what all parts of a run share.

# The installation and its operator.

# The judges and the reference client.

# The blst mock.
add_subdirectory(bls)

# Distributed validator clusters.

# The programs.
