#include "shared/validator/split/other_instance.hpp"

#include <algorithm>
#include <utility>

#include "shared/signing/safety_rule.hpp"

namespace holdfast::validator {

namespace {

// Several heartbeats, and far less than the two blocks that a hold needs.
constexpr Duration kCurrentHeartbeatAge = std::chrono::seconds{3};

bool tell_the_same(const protection::Heartbeat& one, const protection::Heartbeat& other) {
    return one.instance == other.instance && one.head == other.head && one.split.hold == other.split.hold;
}

}  // namespace

void OtherInstance::update(const protection::HeartbeatChannel::Lists& lists, SteadyTime now, Slot slot, bool was_met) {
    if (now > expires_) beat_.reset();
    // Without a quorum, the other instance only seems silent.
    if (lists.empty()) return;
    if (!quorum_heard_at_ || now - *quorum_heard_at_ > kCurrentHeartbeatAge) quorum_heard_since_ = now;
    quorum_heard_at_ = now;
    choose(current_beats(lists), now);
    silence_is_known_ = !beat_ && (silence_is_known_ || !was_met || now - quorum_heard_since_ >= kReturnTime);
    if (!beat_) return;
    if (beat_->instance != side_.instance || !beat_->split.nodes.empty()) side_ = {beat_->instance, beat_->split.nodes};
    if (const HoldState current = state(); current.hold && current.hold->is_critical(slot)) {
        if (relay_ == Relay::kConfirmed) last_hold_ = current;
    } else if (beat_->head && beat_->split.hold != kUnknownHoldNote && relay_ == Relay::kConfirmed) {
        // An instance without a head may not have loaded its hold yet.
        last_hold_ = {};
    }
}

// One for each protector that has any, youngest first.
std::vector<protection::Heard> OtherInstance::current_beats(const protection::HeartbeatChannel::Lists& lists) const {
    std::vector<protection::Heard> beats;
    for (const std::vector<protection::Heard>& at_protector : lists) {
        const auto found = std::ranges::find_if(at_protector, [this](const protection::Heard& heard) {
            return !std::ranges::contains(ignored_, heard.beat.instance) && heard.age <= kCurrentHeartbeatAge;
        });
        if (found == at_protector.end()) continue;
        std::optional<protection::ChainHead>& head = beats.emplace_back(*found).beat.head;
        if (head) head->own = false;
    }
    std::ranges::stable_sort(beats, {}, &protection::Heard::age);
    return beats;
}

void OtherInstance::choose(const std::vector<protection::Heard>& beats, SteadyTime now) {
    const std::size_t needed = in_force(SafetyRule::kHeadNeedsSecondProtector) ? needed_ : 1;
    for (auto heard = beats.begin(); heard != beats.end(); ++heard) {
        const auto agrees = [&heard](const protection::Heard& other) { return tell_the_same(other.beat, heard->beat); };
        if (std::cmp_greater_equal(std::count_if(beats.begin(), heard + 1, agrees), needed))
            return take(*heard, Relay::kConfirmed, now);
    }
    // A new heartbeat reaches the protectors at different times.
    if (beats.empty() || (beat_ && relay_ == Relay::kConfirmed)) return;
    const auto head_slot = [](const protection::Heard& heard) {
        return heard.beat.head ? heard.beat.head->slot.value : ~std::uint64_t{0};
    };
    const auto heads = std::ranges::count_if(beats, [](const protection::Heard& heard) { return heard.beat.head.has_value(); });
    take(*std::ranges::min_element(beats, {}, head_slot), heads > 1 ? Relay::kContradicted : Relay::kSole, now);
}

void OtherInstance::take(const protection::Heard& heard, Relay relay, SteadyTime now) {
    beat_ = heard.beat;
    relay_ = relay;
    expires_ = now + kCurrentHeartbeatAge - heard.age;
}

}  // namespace holdfast::validator
