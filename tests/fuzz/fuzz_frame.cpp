// DV peer transport messages: whatever parses re-encodes to the same bytes.
#include <string>

#include "distributed/p2p/frame.hpp"
#include "tests/fuzz/fuzz.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace holdfast::distributed;
    const holdfast::fuzz::Input input{data, size};
    std::string again;
    if (input.choice % 3 == 0) {
        const auto frame = read_frame(input.rest);
        if (!frame) return 0;
        again = write_frame(frame.value());
    } else if (input.choice % 3 == 1) {
        const auto packets = read_packets(input.rest);
        if (!packets) return 0;
        for (const Packet& packet : packets.value()) append_packet(again, packet.pass_on, packet.frame);
    } else if (const auto status = read_node_status(input.rest)) {
        // Extensions may have trailing bytes, so only their values are compared.
        holdfast::fuzz::require(read_node_status(write_node_status(status.value())).value() == status.value(),
                                "the status changes in a round trip");
        return 0;
    } else if (const auto page = read_registrations_page(input.rest)) {
        holdfast::fuzz::require(input.rest.starts_with(write_registrations_page(page.value())),
                                "the page changes in a round trip");
        return 0;
    } else if (const auto poll = read_poll_request(input.rest)) {
        holdfast::fuzz::require(input.rest.starts_with(write_poll_request(poll.value())),
                                "the poll request changes in a round trip");
        return 0;
    } else {
        const auto heartbeat = read_heartbeat(input.rest);
        if (!heartbeat) return 0;
        again = write_heartbeat(heartbeat.value());
    }
    holdfast::fuzz::require(again == input.rest, "the re-encoded bytes differ");
    return 0;
}
