# A Byzantine DV peer, for scenario tests.
holdfast_program(holdfast-byzantine-node SOURCES main.cpp LINKS distributed_p2p distributed net base CLI11::CLI11)
