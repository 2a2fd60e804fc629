// Heartbeats at a protector. Pure; nothing of it is on disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::protection {

// The head block of an instance's beacon nodes. As text: "SLOT-0xROOT", with "-own" appended if the instance proposed it.
struct ChainHead {
    Slot slot;
    Root root;
    bool own{false};
    friend bool operator==(const ChainHead&, const ChainHead&) = default;
};
[[nodiscard]] std::string to_string(const ChainHead& head);
[[nodiscard]] std::optional<ChainHead> parse_chain_head(std::string_view text);

// What an instance tells the other one while either holds in a chain split. Protectors relay it without interpreting it.
struct SplitNote {
    static constexpr std::size_t kBytesMax = 400;  // of each text

    std::string hold{};   // empty without a hold
    std::string nodes{};  // its beacon nodes, for people

    // Cuts the text to the limit, and replaces all but printable ASCII.
    [[nodiscard]] static std::string clean(std::string_view text);
};

struct Heartbeat {
    std::string instance;
    std::uint64_t generation{0};
    bool on_duty{false};
    bool well{false};
    std::optional<ChainHead> head{};  // none until a beacon node has reported one
    SplitNote split{};
};

// One instance as a protector last heard it.
struct Heard {
    Heartbeat beat;
    Duration age{};
    // The connection over which it came is closed: the process has ended, unless it speaks again over another one.
    bool closed{false};
    // Two processes beat under this name: a copied machine, say.
    bool twins{false};
};

// Of one protector. Remembers the last beat of at most kInstancesMax instances (the oldest goes).
class Heartbeats {
public:
    static constexpr std::size_t kInstancesMax = 64;
    // `connection`: over which it came; `request`: its number, of which each process counts its own from a random one on.
    void on_beat(Heartbeat beat, SteadyTime now, std::string connection = {}, std::uint64_t request = 0);
    void on_closed(std::string_view connection);
    // Youngest first.
    [[nodiscard]] std::vector<Heard> heard(SteadyTime now) const;

private:
    struct Last {
        Heartbeat beat;
        SteadyTime when;
        std::string connection;
        std::uint64_t request{0};
        std::uint64_t request_before{0};       // of another process, which had the name before
        std::optional<SteadyTime> twins_at{};  // when one spoke again that had been followed by another
        bool closed{false};
    };
    std::map<std::string, Last, std::less<>> last_;
};

}  // namespace holdfast::protection
