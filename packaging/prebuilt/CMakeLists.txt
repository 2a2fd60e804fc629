# Installs programs that are already built, with the same files as the main project. scripts/release uses it.
#   cmake -S packaging/prebuilt -B DIR -D PROGRAMS=DIR -D VERSION=0.1.0 [-D CMAKE_CROSSCOMPILING_EMULATOR=...]
cmake_minimum_required(VERSION 4.4)
project(holdfast VERSION ${VERSION} LANGUAGES NONE)
find_package(Python3 3.14 REQUIRED COMPONENTS Interpreter)
set(HOLDFAST_PREBUILT ${PROGRAMS})
include(../../cmake/install.cmake)
