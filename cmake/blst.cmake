# blst, the C library for BLS12-381, is compiled from source: either the copy in HOLDFAST_BLST_DIR, or the pinned release that
# scripts/fetch-blst downloads once into the user's cache and verifies by hash.
if(NOT HOLDFAST_BLST_DIR)
    execute_process(COMMAND ${CMAKE_SOURCE_DIR}/scripts/fetch-blst RESULT_VARIABLE result
                    OUTPUT_VARIABLE HOLDFAST_BLST_FOUND OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_VARIABLE why ERROR_STRIP_TRAILING_WHITESPACE)
    if(NOT result EQUAL 0)
        message(FATAL_ERROR "${why}")
    endif()
else()
    set(HOLDFAST_BLST_FOUND ${HOLDFAST_BLST_DIR})
endif()
foreach(file src/server.c build/assembly.S bindings/blst.h)
    if(NOT EXISTS ${HOLDFAST_BLST_FOUND}/${file})
        message(FATAL_ERROR "no ${file} in ${HOLDFAST_BLST_FOUND}: HOLDFAST_BLST_DIR must name a copy of blst's source tree")
    endif()
endforeach()

add_library(blst STATIC ${HOLDFAST_BLST_FOUND}/src/server.c ${HOLDFAST_BLST_FOUND}/build/assembly.S)
# A portable build detects ADX support at run time instead of at compile time.
target_compile_definitions(blst PRIVATE __BLST_PORTABLE__)
target_compile_options(blst PRIVATE $<$<COMPILE_LANGUAGE:C>:-O2 -fno-builtin -w>)
if(HOLDFAST_SANITIZE MATCHES undefined)
    # blst defines its functions with other type names than its header declares, so UBSan would reject calls through pointers.
    target_compile_options(blst PRIVATE $<$<COMPILE_LANG_AND_ID:C,Clang>:-fno-sanitize=function>)
endif()
set_target_properties(blst PROPERTIES POSITION_INDEPENDENT_CODE ON C_CLANG_TIDY "")
target_include_directories(blst SYSTEM INTERFACE ${HOLDFAST_BLST_FOUND}/bindings)
