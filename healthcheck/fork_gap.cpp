#include "healthcheck/fork_gap.hpp"

#include <algorithm>
#include <sstream>

#include "healthcheck/other_instance.hpp"

namespace holdfast::healthcheck {

namespace {

// A later fork counts as not scheduled. That also keeps its time within range.
constexpr Duration kForkHorizon = std::chrono::years{10};

struct LastFork {
    std::string name;
    std::string version;
    std::uint64_t epoch{0};
};

// Configuration::last_fork, such as "fork gloas 0x07000000 at epoch 50".
std::optional<LastFork> parse_last_fork(const std::string& text) {
    std::istringstream words{text};
    LastFork fork;
    std::string skipped;
    if (!(words >> skipped >> fork.name >> fork.version >> skipped >> skipped >> fork.epoch)) return std::nullopt;
    return fork;
}

std::optional<WallTime> start_of_epoch(std::uint64_t epoch, const StatusDocument& status) {
    const Duration length = static_cast<std::int64_t>(status.slots_per_epoch) * status.slot_duration;
    if (!status.slot || length <= Duration{}) return std::nullopt;
    const std::uint64_t slot = status.slot->value;
    if (epoch > slot / status.slots_per_epoch + static_cast<std::uint64_t>(kForkHorizon / length)) return std::nullopt;
    const std::int64_t slots = static_cast<std::int64_t>(epoch * status.slots_per_epoch) - static_cast<std::int64_t>(slot);
    return std::chrono::round<std::chrono::seconds>(status.now - status.into_slot + slots * status.slot_duration);
}

}  // namespace

std::optional<ForkGap> find_fork_gap(const StatusDocument& status) {
    const std::string& our_text = status.health.configuration.last_fork;
    if (!status.other || our_text == status.other_last_fork) return std::nullopt;
    const std::string their_text = status.other_last_fork;
    const std::optional<LastFork> ours = parse_last_fork(our_text);
    const std::optional<LastFork> theirs = parse_last_fork(their_text);
    if (!ours || !theirs || (ours->version == theirs->version && ours->epoch == theirs->epoch)) return std::nullopt;

    // A fork may have been postponed or brought forward, so its epochs do not tell which schedule is outdated.
    const bool rescheduled = ours->name == theirs->name || ours->version == theirs->version;
    const auto [earlier, later] =
        std::minmax(*ours, *theirs, [](const LastFork& one, const LastFork& other) { return one.epoch < other.epoch; });
    const LastFork& fork = rescheduled ? earlier : later;
    const std::optional<WallTime> begins = start_of_epoch(fork.epoch, status);
    if (!begins) return std::nullopt;

    ForkGap gap{{}, fork.name, *begins, *begins <= status.now, {}};
    if (!rescheduled && ours->epoch != theirs->epoch)
        gap.machine = ours->epoch < theirs->epoch ? own_machine_of(status) : other_machine_of(status);
    const bool is_secondary = status.health.role == "secondary";
    gap.detail = "the primary's nodes know up to " + (is_secondary ? their_text : our_text) + ", and the secondary's up to " +
                 (is_secondary ? our_text : their_text);
    return gap;
}

}  // namespace holdfast::healthcheck
