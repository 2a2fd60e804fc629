# Read by CTest before it runs tests, which inherit its environment. See tests/README.md.
if(NOT DEFINED ENV{HOLDFAST_SHARED})
    set(ENV{HOLDFAST_SHARED} "${CMAKE_CURRENT_LIST_DIR}/../../shared")
endif()
