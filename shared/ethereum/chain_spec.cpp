#include "shared/ethereum/chain_spec.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <sstream>
#include <utility>

#include "shared/ethereum/spec_values.hpp"

namespace holdfast::ethereum {
namespace {

constexpr const char* kAggregators = "TARGET_AGGREGATORS_PER_COMMITTEE";
constexpr std::array kDeadlines{"ATTESTATION_DUE_BPS",        "ATTESTATION_DUE_BPS_GLOAS",  "AGGREGATE_DUE_BPS",
                                "AGGREGATE_DUE_BPS_GLOAS",    "SYNC_MESSAGE_DUE_BPS",       "SYNC_MESSAGE_DUE_BPS_GLOAS",
                                "CONTRIBUTION_DUE_BPS",       "CONTRIBUTION_DUE_BPS_GLOAS", "PAYLOAD_DUE_BPS",
                                "PAYLOAD_ATTESTATION_DUE_BPS"};

// Longer than any chain's: an hour. It keeps slot arithmetic far from the end of 64 bits.
constexpr std::uint64_t kSlotMillisecondsMax = 3'600'000;
constexpr std::uint64_t kSlotsPerEpochMax = 1'000'000;
constexpr std::uint64_t kBasisPoints = 10'000;
constexpr WallTime kLastStart{std::chrono::sys_days{std::chrono::year{2200} / 1 / 1}};

Result<Duration> read_slot_duration(const SpecValues& values) {
    HOLDFAST_TRY(const auto in_ms, optional_number(values, "SLOT_DURATION_MS"));
    std::uint64_t milliseconds = in_ms.value_or(0);
    if (!in_ms) {
        HOLDFAST_TRY(const auto seconds, require_number(values, "SECONDS_PER_SLOT"));
        if (seconds > kSlotMillisecondsMax) return wrong_value("SECONDS_PER_SLOT", "is too large");
        milliseconds = seconds * 1000;
    }
    if (milliseconds == 0 || milliseconds > kSlotMillisecondsMax)
        return wrong_value("the slot duration", "is not between 1 ms and an hour");
    return Duration{std::chrono::milliseconds{milliseconds}};
}

Duration share_of(Duration slot, std::uint64_t basis_points) {
    return Duration{slot.count() * static_cast<std::int64_t>(basis_points) / static_cast<std::int64_t>(kBasisPoints)};
}

}  // namespace

Error wrong_value(const std::string& name, const std::string& why) {
    return failure(ErrorCode::kMalformed, "chain specification: " + name + " " + why);
}

Result<std::uint64_t> require_number(const SpecValues& values, const std::string& name) {
    const auto found = values.find(name);
    if (found == values.end()) return wrong_value(name, "is missing");
    const auto number = parse_decimal(found->second);
    if (!number) return wrong_value(name, "is not a number: '" + found->second + "'");
    return number.value();
}

Result<std::optional<std::uint64_t>> optional_number(const SpecValues& values, const std::string& name) {
    if (!values.contains(name)) return std::optional<std::uint64_t>{};
    HOLDFAST_TRY(const auto number, require_number(values, name));
    return std::optional<std::uint64_t>{number};
}

Result<ChainSpec> ChainSpec::parse(SpecValues values) {
    Known known;
    HOLDFAST_TRY(known.slot_duration, read_slot_duration(values));
    HOLDFAST_TRY(known.slots_per_epoch, require_number(values, "SLOTS_PER_EPOCH"));
    if (known.slots_per_epoch == 0 || known.slots_per_epoch > kSlotsPerEpochMax)
        return wrong_value("SLOTS_PER_EPOCH", "is out of range");
    HOLDFAST_TRY(const auto aggregators, optional_number(values, kAggregators));
    static_cast<void>(aggregators);
    HOLDFAST_TRY(known.forks, read_forks(values));
    for (const char* name : kDeadlines) {
        HOLDFAST_TRY(const auto share, optional_number(values, name));
        if (share && *share > kBasisPoints) return wrong_value(name, "is more than 10000 basis points");
    }
    known.values = std::move(values);
    return ChainSpec{std::move(known)};
}

ChainSpec ChainSpec::with(std::vector<Fork> forks, SpecValues values) const {
    return ChainSpec{Known{known_->slot_duration, known_->slots_per_epoch, std::move(forks), std::move(values)}};
}

Slot ChainSpec::first_slot(Epoch epoch) const {
    constexpr auto kMax = std::numeric_limits<std::uint64_t>::max();
    return Slot{epoch.value > kMax / slots_per_epoch() ? kMax : epoch.value * slots_per_epoch()};
}

Fork ChainSpec::fork_at(Epoch epoch) const { return last_in_force(known_->forks, epoch); }

// Where no node names a share, the specification's.
Duration ChainSpec::due(Slot slot, std::string_view name, std::uint64_t standard, std::uint64_t gloas_standard) const {
    const bool gloas = fork_at(epoch_of(slot)).name >= ForkName::kGloas;
    const auto share = number(std::string{name} + (gloas ? "_GLOAS" : ""));
    return share_of(slot_duration(), share ? share.value() : gloas ? gloas_standard : standard);
}

Duration ChainSpec::attestation_due(Slot slot) const { return due(slot, "ATTESTATION_DUE_BPS", 3333, 2500); }
Duration ChainSpec::aggregate_due(Slot slot) const { return due(slot, "AGGREGATE_DUE_BPS", 6667, 5000); }
Duration ChainSpec::sync_message_due(Slot slot) const { return due(slot, "SYNC_MESSAGE_DUE_BPS", 3333, 2500); }
Duration ChainSpec::contribution_due(Slot slot) const { return due(slot, "CONTRIBUTION_DUE_BPS", 6667, 5000); }

Duration ChainSpec::payload_due(Slot /*slot*/) const {
    const Result<std::uint64_t> share = number("PAYLOAD_DUE_BPS");
    return share_of(slot_duration(), share ? share.value() : 5000);
}
Duration ChainSpec::payload_attestation_due(Slot /*slot*/) const {
    const Result<std::uint64_t> share = number("PAYLOAD_ATTESTATION_DUE_BPS");
    return share_of(slot_duration(), share ? share.value() : 7500);
}

std::uint64_t ChainSpec::target_aggregators_per_committee() const {
    const Result<std::uint64_t> target = number(kAggregators);
    return target ? std::max<std::uint64_t>(1, target.value()) : 16;
}

std::optional<std::uint64_t> ChainSpec::gas_limit_at(Epoch epoch) const { return scheduled("GAS_LIMIT_SCHEDULE", epoch); }

std::uint64_t ChainSpec::blobs_max_at(Epoch epoch) const {
    constexpr std::uint64_t kElectraBlobs = 9;
    return scheduled("BLOB_SCHEDULE", epoch).value_or(kElectraBlobs);
}

std::optional<std::uint64_t> ChainSpec::scheduled(const std::string& name, Epoch epoch) const {
    const auto schedule = known_->values.find(name);
    if (schedule == known_->values.end()) return std::nullopt;
    std::optional<std::pair<std::uint64_t, std::uint64_t>> last;
    std::istringstream entries{schedule->second};
    for (std::string entry; entries >> entry;) {
        const std::size_t colon = entry.find(':');
        const auto from = parse_decimal(entry.substr(0, colon));
        const auto limit = parse_decimal(entry.substr(colon + 1));
        if (!from || !limit || limit.value() == 0 || from.value() > epoch.value) continue;
        if (!last || last->first <= from.value()) last = {from.value(), limit.value()};
    }
    if (!last) return std::nullopt;
    return last->second;
}

Result<std::uint64_t> ChainSpec::number(std::string_view name) const {
    const auto found = known_->values.find(std::string{name});
    if (found == known_->values.end())
        return failure(ErrorCode::kNotFound, "the chain specification has no " + std::string{name});
    return parse_decimal(found->second);
}

std::string ChainSpec::difference(const ChainSpec& other, Epoch now) const {
    const auto differ = [](const std::string& what, const std::string& a, const std::string& b) {
        return what + " is " + a + " instead of " + b;
    };
    const auto ms = [](Duration duration) { return std::to_string(duration / std::chrono::milliseconds{1}) + " ms"; };
    if (slot_duration() != other.slot_duration()) {
        return differ("the slot duration", ms(slot_duration()), ms(other.slot_duration()));
    }
    if (slots_per_epoch() != other.slots_per_epoch()) {
        return differ("SLOTS_PER_EPOCH", std::to_string(slots_per_epoch()), std::to_string(other.slots_per_epoch()));
    }
    return ethereum::difference(known_->forks, other.known_->forks, now);
}

WallTime SlotClock::start_of(Slot slot) const {
    if (genesis_ >= kLastStart) return kLastStart;
    // A genesis before 1970 would make the difference too large for 64 bits.
    const auto slots_left = (kLastStart - std::max(genesis_, WallTime{})) / slot_duration_;
    if (slot.value > static_cast<std::uint64_t>(slots_left)) return kLastStart;
    return genesis_ + slot_duration_ * static_cast<std::int64_t>(slot.value);
}

Slot SlotClock::slot_at(WallTime when) const {
    if (when <= genesis_) return Slot{0};
    return Slot{static_cast<std::uint64_t>((when - genesis_) / slot_duration_)};
}

}  // namespace holdfast::ethereum
