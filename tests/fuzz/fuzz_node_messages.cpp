// DV peer messages: whatever decodes re-encodes to the same bytes, so each message has exactly one encoding.
#include <algorithm>
#include <span>

#include "distributed/peer_messages.hpp"
#include "tests/fuzz/fuzz.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace holdfast::distributed;
    const std::span<const std::uint8_t> bytes{data, size};
    const auto message = decode(bytes);
    if (!message) return 0;
    const Octets again = encode(message.value());
    holdfast::fuzz::require(std::ranges::equal(again, bytes), "the re-encoded bytes differ");
    return 0;
}
