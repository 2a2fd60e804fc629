#include "tests/distributed/samples.hpp"

#include <json/reader.h>

#include <cstdlib>
#include <fstream>
#include <iterator>
#include <sstream>

namespace holdfast::distributed {

Json::Value read_json(const std::filesystem::path& file) {
    std::ifstream stream{file};
    Json::Value value;
    stream >> value;
    return value;
}

Json::Value parse_json(const std::string& text) {
    std::istringstream stream{text};
    Json::Value value;
    stream >> value;
    return value;
}

std::string Sample::read(const std::string& file) const {
    std::ifstream stream{folder / file};
    return {std::istreambuf_iterator<char>{stream}, {}};
}

Json::Value Sample::expected() const { return read_json(folder / "expected.json"); }

std::vector<Sample> samples() {
    const char* shared = std::getenv("HOLDFAST_SHARED");  // NOLINT(concurrency-mt-unsafe)
    std::vector<Sample> found;
    if (shared == nullptr) return found;
    for (const char* name : {"written", "charon-new", "charon-split"}) {
        const std::filesystem::path folder = std::filesystem::path{shared} / "dv-samples" / name;
        if (std::filesystem::exists(folder)) found.push_back({folder});
    }
    return found;
}

}  // namespace holdfast::distributed
