// What the protectors relay of the other instance. One of them may be wrong, so a heartbeat is confirmed only if two agree.
// Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "shared/protection/heartbeats/heartbeat_channel.hpp"
#include "shared/validator/split/hold_messages.hpp"

namespace holdfast::validator {

enum class Relay : std::uint8_t {
    kConfirmed,
    kSole,          // one protector has a head. It could as well have withheld it, so it may permit what silence would
    kContradicted,  // several have different heads. This is the oldest, and it only causes a test
};

class OtherInstance {
public:
    // After the protectors have returned, the other instance's next heartbeat may first have to open a connection.
    static constexpr Duration kReturnTime = std::chrono::seconds{2};

    // `ignored`: the names that are not the other instance's. `needed`: how many protectors confirm a heartbeat.
    OtherInstance(std::vector<std::string> ignored, std::size_t needed) : ignored_{std::move(ignored)}, needed_{needed} {}

    // `lists` is empty without a quorum. `was_met`: there is a common slot, so silence takes a moment to be known.
    void update(const protection::HeartbeatChannel::Lists& lists, SteadyTime now, Slot slot, bool was_met);
    void set_side(SplitSide side) { side_ = std::move(side); }
    void forget_hold() { last_hold_ = {}; }

    // While it is current.
    [[nodiscard]] const std::optional<protection::Heartbeat>& beat() const { return beat_; }
    [[nodiscard]] std::optional<protection::ChainHead> head() const { return beat_ ? beat_->head : std::nullopt; }
    [[nodiscard]] Relay relay() const { return relay_; }
    [[nodiscard]] bool on_duty() const { return beat_ && beat_->on_duty; }
    [[nodiscard]] HoldState state() const { return beat_ ? parse_hold_note(beat_->split.hold) : HoldState{}; }
    // It is current, or a quorum of protectors shows that it is silent.
    [[nodiscard]] bool is_known() const { return beat_ || silence_is_known_; }
    // The last that is known.
    [[nodiscard]] const SplitSide& side() const { return side_; }
    // Its last critical hold, unless that is known to have ended.
    [[nodiscard]] const HoldState& last_hold() const { return last_hold_; }

private:
    std::vector<std::string> ignored_;
    std::size_t needed_;
    std::optional<SteadyTime> quorum_heard_at_;
    SteadyTime quorum_heard_since_{};
    bool silence_is_known_{false};
    std::optional<protection::Heartbeat> beat_;
    Relay relay_{Relay::kConfirmed};
    SteadyTime expires_{};
    SplitSide side_;
    HoldState last_hold_;

    [[nodiscard]] std::vector<protection::Heard> current_beats(const protection::HeartbeatChannel::Lists& lists) const;
    void choose(const std::vector<protection::Heard>& beats, SteadyTime now);
    void take(const protection::Heard& heard, Relay relay, SteadyTime now);
};

}  // namespace holdfast::validator
