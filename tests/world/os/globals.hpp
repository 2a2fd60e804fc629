// What the C and C++ libraries keep once per process: the standard streams, the variables and the working directory.
#pragma once

#include <array>
#include <cstdio>
#include <memory>
#include <streambuf>
#include <string>
#include <vector>

#include "tests/world/os/process.hpp"

namespace holdfast::world {

class ProcessGlobals {
public:
    // `options` must outlive the object.
    explicit ProcessGlobals(ProcessOptions& options);
    ProcessGlobals(const ProcessGlobals&) = delete;
    ProcessGlobals& operator=(const ProcessGlobals&) = delete;
    // Flushes the streams.
    ~ProcessGlobals();

    // Null: those of the real process.
    static void install(const ProcessGlobals* globals);

private:
    ProcessGlobals();

    std::array<std::FILE*, 3> files_{};
    std::array<std::streambuf*, 3> buffers_{};
    std::vector<std::unique_ptr<std::streambuf>> own_buffers_;
    std::vector<char*> own_variables_;
    char** variables_{nullptr};
    char* name_{nullptr};
    std::string directory_;
};

// Makes a process the running one for its own lifetime; null for the world.
class Activation {
public:
    explicit Activation(Process* process);
    Activation(const Activation&) = delete;
    Activation& operator=(const Activation&) = delete;
    ~Activation();

private:
    Process* previous_;
};

}  // namespace holdfast::world
