# cmake -D OUT=file.cpp -D SOURCES=a_test.cpp|b_test.cpp [-D LAST=helpers.cpp] -D ROOT=dir -P unite_tests.cmake
# Concatenates tests into one source, which compiles in a third of the time. Each test file gets its own nested namespace, so
# that equal names do not clash. There, `testing` may refer to a module's test helpers, so GoogleTest's names are imported into
# that namespace.
string(REPLACE "|" ";" SOURCES "${SOURCES}")
file(WRITE ${OUT}.new "namespace testing {}\n")
foreach(source ${SOURCES})
    cmake_path(GET source STEM name)
    file(READ ${ROOT}/${source} text)
    if(text MATCHES "\nnamespace (holdfast::[a-z_:]*) {\n")
        file(APPEND ${OUT}.new "namespace ${CMAKE_MATCH_1}::testing {\nusing namespace ::testing;\n}\n")
    endif()
    string(REGEX REPLACE "\nnamespace (holdfast[a-z_:]*) {\n" "\nnamespace \\1::of_${name} {\n" text "${text}")
    file(APPEND ${OUT}.new "#line 1 \"${source}\"\n${text}\n")
endforeach()
if(LAST)
    file(APPEND ${OUT}.new "#include \"${LAST}\"\n")
endif()
file(RENAME ${OUT}.new ${OUT})
