#include "simulator/digest.hpp"

#include <blst.h>

#include <vector>

namespace holdfast::sim {

Root digest(std::string_view label, std::initializer_list<std::uint64_t> numbers, const Root& root) {
    std::vector<std::uint8_t> input;
    input.reserve(label.size() + 8 * numbers.size() + Root::kSize);
    input.assign(label.begin(), label.end());
    for (const std::uint64_t number : numbers) {
        for (unsigned shift = 0; shift < 64; shift += 8) input.push_back(static_cast<std::uint8_t>(number >> shift));
    }
    input.insert(input.end(), root.bytes.begin(), root.bytes.end());
    Root result;
    blst_sha256(result.data(), input.data(), input.size());
    return result;
}

std::uint64_t draw(std::string_view label, std::initializer_list<std::uint64_t> numbers, const Root& root) {
    const Root hash = digest(label, numbers, root);
    std::uint64_t result = 0;
    for (std::size_t i = 0; i < 8; ++i) result = (result << 8U) | hash.bytes[i];
    return result;
}

}  // namespace holdfast::sim
