// What an instance shows its operator about duties, in one form for all surfaces. The readers fill it, and the judge reads it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace holdfast::world {

enum class Surface : std::uint8_t {
    kStatusJson,
    kStatusText,
    kHeadline,
    kGrid,
    kMissedTable,
    kMetrics,
    kValidatorPage,
    kValidatorJson,
    kEarnings,
};
inline constexpr std::array<std::string_view, 9> kSurfaceNames{
    "status JSON", "status text", "headline", "grid", "table", "metrics", "validator page", "validator JSON", "earnings"};

// A payload is due only if its block is on the chain. A proposal is done only if both are.
enum class Counted : std::uint8_t { kAttestations, kBlocks, kPayloads, kProposals };
inline constexpr std::array<std::string_view, 4> kCountedNames{"attestations", "blocks", "payloads", "proposals"};

// Numbers about the duties of one kind in an inclusive range of slots. "Unknown" is no figure.
struct Figure {
    Surface surface{};
    Counted duty{};
    std::uint64_t first_slot{0};
    std::uint64_t last_slot{0};
    std::optional<std::uint64_t> due{};
    std::optional<std::uint64_t> done{};
    std::optional<std::uint64_t> missed{};
    std::optional<std::uint64_t> key{};       // empty: all keys
    bool is_part{false};                      // it is said to cover only some of these duties, such as those with one reason
    std::set<std::uint64_t> unknown_slots{};  // that it is said not to cover
    std::string text{};                       // as shown
};

// A counter of /metrics, summed over its other labels.
struct DutyCounter {
    // Some cover only what this instance has published.
    enum class Kind : std::uint8_t { kAllMissed, kSomeMissed, kSomeDone };

    std::string name;
    Counted duty{};
    Kind kind{};
    std::uint64_t value{0};
};

// A sentence or colour that says whether the validators are working.
struct Summary {
    Surface surface{};
    std::string text;  // in the words of a notification
};

// All that one instance showed in one slot.
struct Reading {
    std::uint64_t slot{0};
    std::size_t instance{0};
    std::vector<Figure> figures{};
    std::vector<DutyCounter> counters{};
    std::vector<Summary> summaries{};
};

}  // namespace holdfast::world
