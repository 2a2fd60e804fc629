# The DV peer transport as a process, for tests.
holdfast_program(holdfast-transport-node SOURCES main.cpp LINKS distributed net base CLI11::CLI11)
