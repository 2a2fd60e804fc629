#include "healthcheck/sight.hpp"

#include <algorithm>
#include <map>

#include "shared/base/time.hpp"

namespace holdfast::healthcheck {

using protection::Heard;

namespace {

using Answers = std::vector<std::vector<Heard>>;

// Protectors remember every instance that ever spoke. Who has been silent for longer is told of only if nobody else was heard.
constexpr Duration kToldOfFor = std::chrono::minutes{1};

// What was last heard of each other instance, by whoever heard it last.
std::map<std::string, Heard, std::less<>> youngest(const Answers& answers, std::string_view self) {
    std::map<std::string, Heard, std::less<>> last;
    for (const auto& answer : answers) {
        for (const Heard& heard : answer) {
            if (heard.beat.instance == self) continue;
            const auto found = last.try_emplace(heard.beat.instance, heard).first;
            if (heard.age < found->second.age) found->second = heard;
        }
    }
    return last;
}

bool is_connected(const Answers& answers, std::string_view instance, Duration age_max) {
    const auto open = [&](const Heard& heard) {
        return heard.beat.instance == instance && !heard.closed && heard.age <= age_max;
    };
    return std::ranges::any_of(answers, [&](const auto& answer) { return std::ranges::any_of(answer, open); });
}

std::optional<protection::ChainHead> newest_head(const Answers& answers, std::string_view instance, Duration age_max) {
    std::optional<protection::ChainHead> head;
    for (const auto& answer : answers) {
        for (const Heard& heard : answer) {
            if (heard.beat.instance != instance || !heard.beat.head || heard.age > age_max) continue;
            head = heard.beat.head;
            age_max = heard.age;
        }
    }
    return head;
}

std::string describe(const Heard& heard) {
    const char* what = heard.beat.on_duty ? (heard.beat.well ? "on duty and healthy" : "on duty but unhealthy")
                                          : (heard.beat.well ? "off duty and ready" : "off duty, not ready");
    std::string seconds = std::to_string(to_ms(heard.age) / 1000);
    seconds.resize(seconds.find('.') + 2);
    return heard.beat.instance + " was last seen " + seconds + " s ago, " + what +
           (heard.closed ? ", and has since disconnected" : "");
}

// The holder says itself, in the generation in force, that it is off duty.
bool given_up(const std::map<std::string, Heard, std::less<>>& last, const protection::Tenure& highest, Duration age_max) {
    const auto holder = last.find(highest.holder);
    if (holder == last.end()) return false;
    const Heard& heard = holder->second;
    return !heard.beat.on_duty && heard.beat.generation >= highest.generation && heard.age <= age_max;
}

}  // namespace

Sight look(const Answers& answers, const protection::Tenure& highest, std::string_view self, std::size_t quorum,
           const FailoverTimes& times) {
    Sight sight;
    const std::string count = std::to_string(answers.size());
    if (answers.size() < quorum) {
        sight.sentence = "only " + count + (answers.size() == 1 ? " protector reports" : " protectors report") +
                         " heartbeats, " + std::to_string(quorum) + " needed";
        return sight;
    }
    sight.enough = true;
    auto last = youngest(answers, self);
    std::erase_if(last, [&](const auto& entry) {
        const Heard& heard = entry.second;
        const bool ended = !heard.beat.on_duty && (heard.closed || heard.age > times.vacancy);
        return entry.first == kTemporaryStandby && entry.first != highest.holder && ended;
    });
    bool connected = false;
    Duration newest = Duration::max();
    for (const auto& [name, heard] : last) newest = std::min(newest, heard.age);
    const bool one_lives = std::ranges::any_of(
        last, [&times](const auto& entry) { return !entry.second.closed && entry.second.age <= times.witness_age; });
    for (const auto& [name, heard] : last) {
        const bool on_duty = heard.beat.on_duty && heard.age <= times.vacancy;
        sight.other_on_duty = sight.other_on_duty || on_duty;
        // A healthy instance reaches a quorum, which may share only one protector with ours.
        const bool healthy = heard.beat.well && heard.age <= times.witness_age;
        if (healthy && heard.beat.on_duty) {
            sight.other_performs = true;
            sight.performs_for = std::max(times.witness_age - heard.age, sight.performs_for.value_or(Duration{}));
            connected = connected || is_connected(answers, name, times.witness_age);
        }
        sight.other_ready = sight.other_ready || (healthy && !heard.beat.on_duty);
        if (sight.other.empty() || on_duty) sight.other = name;
        if (heard.age > std::max(kToldOfFor, newest)) continue;
        // Omit an instance that stopped off duty while another runs.
        if (one_lives && heard.closed && !heard.beat.on_duty) continue;
        sight.sentence += (sight.sentence.empty() ? "" : "; ") + describe(heard);
    }
    const auto other = last.find(sight.other);
    sight.other_lives = other != last.end() && !other->second.closed && other->second.age <= times.witness_age;
    if (sight.other_lives) sight.other_head = newest_head(answers, sight.other, times.witness_age);
    sight.under_our_name = highest.generation > 0 && highest.holder == self;
    sight.other_hung_up = sight.other_performs && !connected;
    // The highest generation may be ours by the promise of a few: then whoever is on duty goes on in the one before.
    const bool ours = highest.holder == self && !sight.other_on_duty;
    sight.vacant = highest.generation == 0 || ours || given_up(last, highest, times.vacancy);
    if (last.empty()) sight.sentence = self == "primary" ? "no secondary is running" : "no other instance is running";
    return sight;
}

}  // namespace holdfast::healthcheck
