// Goal: what the fuzzer has found worth keeping is still digested. Method: every file of one target's corpus through the
// target.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <vector>

#include "tests/fuzz/fuzz.hpp"

namespace holdfast::fuzz {
namespace {

using Target = int(const std::uint8_t*, std::size_t);

std::vector<std::filesystem::path> corpus(const char* directory) {
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator{directory}) files.push_back(entry.path());
    std::sort(files.begin(), files.end());
    return files;
}

void replay(const char* directory, Target* target) {
    const auto files = corpus(directory);
    EXPECT_FALSE(files.empty());
    for (const std::filesystem::path& file : files) {
        std::ifstream stream{file, std::ios::binary};
        const std::vector<char> bytes{std::istreambuf_iterator<char>{stream}, {}};
        // Before it, so that a crash can be told from its name.
        std::printf("%s\n", file.filename().c_str());
        std::fflush(stdout);
        last_input_accepted() = false;
        target(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
        if (file.filename().string().starts_with("valid-")) {
            EXPECT_TRUE(holdfast::fuzz::last_input_accepted()) << file.filename();
        }
    }
}

}  // namespace
}  // namespace holdfast::fuzz
