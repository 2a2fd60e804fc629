# The supported distributions have an older C++ runtime than the compiler, so the programs carry theirs in ../lib/holdfast.
# It is not linked statically, because Debian's C++ libraries must use the same copy.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} -print-file-name=libstdc++.so.6 OUTPUT_VARIABLE runtime OUTPUT_STRIP_TRAILING_WHITESPACE
                COMMAND_ERROR_IS_FATAL ANY)
configure_file(${runtime} ${CMAKE_BINARY_DIR}/lib/holdfast/libstdc++.so.6 COPYONLY NO_SOURCE_PERMISSIONS)
# For the tests. holdfast_program() uses a relative path.
set(CMAKE_BUILD_RPATH ${CMAKE_BINARY_DIR}/lib/holdfast)
# The system provides libgcc_s, and it lacks newer arithmetic functions, such as those that std::format uses. The compiler's static
# libgcc has them and no unwinder, so it is searched first.
string(APPEND CMAKE_CXX_STANDARD_LIBRARIES " -lgcc")
