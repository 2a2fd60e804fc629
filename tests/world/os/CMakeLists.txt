holdfast_module(world_os
    SOURCES client.cpp databases.cpp globals.cpp loop.cpp network.cpp process.cpp scheduler.cpp server.cpp system.cpp
    LINKS base net SQLite3::SQLite3)
set(remove_symbol _ZNSt10filesystem6removeERKNS_7__cxx114pathERSt10error_code)
target_compile_definitions(holdfast_world_os PRIVATE HOLDFAST_REMOVE_SYMBOL="${remove_symbol}")
target_link_options(holdfast_world_os INTERFACE LINKER:--wrap=${remove_symbol} LINKER:--wrap=mkostemp LINKER:--wrap=open
    LINKER:--wrap=_Exit)
holdfast_module(world_programs
    SOURCES programs.cpp
    LINKS world_os cli_commands cli primary secondary stakewise_instance protector signer relayer sidecar
          sim)
holdfast_test(world_os_test SOURCES os_test.cpp LINKS world_os LABELS unit simulation)
