holdfast_module(sidecar SOURCES keys.cpp options.cpp program.cpp status.cpp LINKS base net page ethereum beacon signing signing_remote stakewise)

holdfast_program(holdfast-sidecar SOURCES main.cpp LINKS sidecar)
