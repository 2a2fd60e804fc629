# A program that links holdfast_insecure_blst directly gets this mock, and the linker takes nothing from the blst archive.
# If the program calls a function that the mock lacks, the linker loads the archive and fails with duplicate symbols.
add_library(holdfast_insecure_blst OBJECT insecure_blst.cpp)
holdfast_setup(holdfast_insecure_blst)
target_compile_options(holdfast_insecure_blst PRIVATE -O2)
target_link_libraries(holdfast_insecure_blst PUBLIC blst OpenSSL::Crypto)

holdfast_test(insecure_blst_test SOURCES insecure_blst_test.cpp LINKS insecure_blst distributed_cryptography LABELS unit world)
