#include "tests/world/os/system.hpp"

#include <unistd.h>

#include <cstdlib>
#include <utility>
#include <vector>

#include "shared/base/assert.hpp"
#include "shared/base/program.hpp"
#include "tests/world/os/databases.hpp"

namespace holdfast::world {

System& System::create(WallTime origin, Time start, std::uint64_t seed) {
    // Keeps them reachable for LeakSanitizer.
    static auto* const kAll = new std::vector<System*>;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables)
    // A killed process keeps its descriptors.
    prepare_process();
    track_databases();
    return *kAll->emplace_back(new System{origin, start, seed});
}

System::System(WallTime origin, Time start, std::uint64_t seed) : origin_{origin}, seed_{seed}, scheduler_{start, seed} {}

Machine& System::add_machine(std::string name) {
    const std::size_t index = machines_.size();
    HOLDFAST_ASSERT(index < 256);
    return machines_.emplace_back(Machine{index, std::move(name), "127.1." + std::to_string(index) + ".1"});
}

Process& System::start(Machine& machine, ProcessOptions options, MainFunction main_function) {
    const std::uint64_t seed = seed_ * 1'000'003 + processes_.size();
    return processes_.emplace_back(*this, machine, std::move(options), main_function, seed);
}

std::filesystem::path make_temporary_directory() {
    const std::filesystem::path parent = ::access("/dev/shm", W_OK) == 0 ? "/dev/shm" : std::filesystem::temp_directory_path();
    std::string path = parent / "holdfast-world-XXXXXX";
    HOLDFAST_ASSERT(::mkdtemp(path.data()) != nullptr);
    return path;
}

}  // namespace holdfast::world
