#include "shared/protection/stops/halt_records.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <tuple>
#include <utility>

#include "shared/base/time_text.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/protection/stops/halt_messages.hpp"

namespace holdfast::protection {

namespace {

struct HaltReasonRow {
    HaltReason reason;
    std::string_view name;
    std::string_view meaning;
    std::string_view remedy;
    bool permanent;
};

constexpr std::array kHaltReasons{
    HaltReasonRow{HaltReason::kSlashed, "slashed", "the validator was slashed", "find the cause, and remove the key", true},
    HaltReasonRow{HaltReason::kSecondSigner, "second_signer", "another client signs with these keys",
                  "stop the other client permanently, then run holdfast protection lift --all", false},
    HaltReasonRow{HaltReason::kSlashing, "slashing", "a validator was slashed, and on-slashing is halt-all",
                  "find and remove the cause, then run holdfast protection lift --all", false},
    HaltReasonRow{HaltReason::kReplaced, "replaced", "the key shares were replaced by a resharing",
                  "only the old shares are halted: use the new ones, and never lift this halt", true},
    HaltReasonRow{HaltReason::kMoved, "moved", "the keys were deleted here for use in another client",
                  "remove them from every instance; to bring one back, stop the other client, import its slashing-protection "
                  "data and run holdfast protection lift KEY",
                  true},
    HaltReasonRow{HaltReason::kManual, "manual", "halted by an operator", "run holdfast protection lift KEY to resume", false},
    HaltReasonRow{HaltReason::kUnspecified, "unspecified", "halted without a recorded reason",
                  "make sure that no other client has the key, then run holdfast protection lift KEY", true},
    HaltReasonRow{HaltReason::kRemoved, "removed", "removed from an instance", "", false},
};

const HaltReasonRow& row_of(HaltReason reason) { return *std::ranges::find(kHaltReasons, reason, &HaltReasonRow::reason); }

Root hash_text(std::string_view text) {
    return ethereum::sha256({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

WallTime whole_milliseconds(WallTime time) { return std::chrono::floor<std::chrono::milliseconds>(time); }

void note_lift(HaltRecord& halt, const PublicKey& key, WallTime time) {
    WallTime& earliest = halt.lifted.try_emplace(key, time).first->second;
    earliest = whole_milliseconds(std::min(earliest, time));
}

// Each protector stamps an operator's command itself. The earliest stamp wins, so that all copies become equal.
void merge_halt(HaltRecord& into, const HaltRecord& from) {
    const WallTime time = whole_milliseconds(from.time);
    // Only a wrong copy has another kind under the same id. The stricter kind wins, whichever came first.
    if (from.reason == HaltReason::kRemoved && into.reason != from.reason) return;
    if (into.reason == HaltReason::kRemoved && into.reason != from.reason) into = {from.id, from.reason, time, from.evidence};
    into.installation = into.installation || from.installation;
    if (std::tie(time, from.evidence) < std::tie(into.time, into.evidence)) {
        into.time = time;
        into.evidence = from.evidence;
    }
    into.keys.insert(from.keys.begin(), from.keys.end());
    for (const auto& [key, when] : from.lifted) note_lift(into, key, when);
    if (into.installation && from.ended)
        into.ended = whole_milliseconds(std::min(into.ended.value_or(*from.ended), *from.ended));
    if (into.ended) {
        for (const PublicKey& key : into.keys) into.lifted.try_emplace(key, *into.ended);
    }
    std::erase_if(into.keys, [&into](const PublicKey& key) { return into.lifted.contains(key); });
}

Root digest_of_records(const std::map<HaltId, HaltRecord>& records) {
    JsonWriter json;
    json.array([&] {
        for (const auto& [id, halt] : records) write_halt_record(json, halt);
    });
    return hash_text(json.take());
}

void add_latest_times(std::unordered_map<PublicKey, WallTime>& times, const HaltRecord& halt) {
    for (const auto& [key, time] : halt.lifted) {
        WallTime& latest = times[key];
        latest = std::max(latest, time);
    }
}

}  // namespace

std::string_view halt_reason_name(HaltReason reason) { return row_of(reason).name; }

HaltReason parse_halt_reason(std::string_view name) {
    const auto* row = std::ranges::find(kHaltReasons, name, &HaltReasonRow::name);
    return row == kHaltReasons.end() ? HaltReason::kUnspecified : row->reason;
}

std::string_view halt_remedy(HaltReason reason) { return row_of(reason).remedy; }

bool is_permanent(HaltReason reason) { return row_of(reason).permanent; }

HaltId make_halt_id(HaltReason reason, std::string_view seed) {
    const Root hash = hash_text(std::string{halt_reason_name(reason)}.append(" ").append(seed));
    HaltId id = 0;
    for (std::size_t i = 0; i < sizeof id; ++i) id = (id << 8U) | hash.bytes.at(i);
    return id;
}

std::string describe(const HaltRecord& halt) {
    std::string text{row_of(halt.reason).meaning};
    if (halt.time != WallTime{}) text += ", since " + time_text(halt.time);
    return halt.evidence.empty() ? text : text + ": " + halt.evidence;
}

std::vector<HaltId> HaltRecords::merge(const std::vector<HaltRecord>& others) {
    std::vector<HaltId> changed;
    bool only_new_removals = true;
    for (const HaltRecord& other : others) {
        const HaltRecord empty{other.id, other.reason, whole_milliseconds(other.time), other.evidence, {}, other.installation};
        const auto [entry, is_new] = records_.try_emplace(other.id, empty);
        const HaltRecord before = entry->second;
        merge_halt(entry->second, other);
        if (!is_new && entry->second == before) continue;
        changed.push_back(other.id);
        const bool is_removal = other.reason == HaltReason::kRemoved && other.keys.empty() && !other.installation;
        only_new_removals = only_new_removals && is_new && is_removal;
    }
    if (changed.empty()) return changed;
    digest_ = digest_of_records(records_);
    if (only_new_removals) {
        for (const HaltId id : changed) add_latest_times(removed_, records_.at(id));
    } else {
        rebuild_index();
    }
    return changed;
}

void HaltRecords::rebuild_index() {
    active_.clear();
    of_installation_.clear();
    listed_.clear();
    listed_in_.clear();
    lifted_.clear();
    removed_.clear();
    for (const auto& [id, halt] : records_) {
        if (halt.active()) active_.push_back(id);
        if (halt.installation) of_installation_.push_back(id);
        listed_.insert(halt.keys.begin(), halt.keys.end());
        for (const PublicKey& key : halt.keys) listed_in_.emplace(key, id);
        add_latest_times(halt.reason == HaltReason::kRemoved ? removed_ : lifted_, halt);
    }
}

std::vector<HaltRecord> HaltRecords::lift(const Lift& lift, WallTime now) const {
    std::vector<HaltRecord> changes;
    for (const HaltRecord* halt : active()) {
        if (lift.ids && !lift.ids->contains(halt->id)) continue;
        HaltRecord change = *halt;
        for (const PublicKey& key : lift.keys) {
            if (halt->covers(key)) change.lifted.emplace(key, now);
        }
        const bool whole = lift.whole && lift.ids;
        if (!whole && change.lifted.size() == halt->lifted.size()) continue;
        for (const PublicKey& key : halt->keys) {
            if (whole) change.lifted.emplace(key, now);
            if (change.lifted.contains(key)) change.keys.erase(key);
        }
        if (change.installation && change.keys.empty()) change.ended = now;
        changes.push_back(std::move(change));
    }
    return changes;
}

std::vector<HaltRecord> HaltRecords::list_covered(const std::vector<PublicKey>& keys) const {
    std::vector<HaltRecord> changes;
    for (const HaltId id : of_installation_) {
        const HaltRecord& halt = records_.at(id);
        if (!halt.covers_unlisted()) continue;
        HaltRecord change{id, halt.reason, halt.time, halt.evidence, {}, true};
        for (const PublicKey& key : keys) {
            if (!listed_.contains(key) && halt.covers(key)) change.keys.insert(key);
        }
        if (!change.keys.empty()) changes.push_back(std::move(change));
    }
    return changes;
}

std::vector<HaltRecord> HaltRecords::differing_from(const std::vector<HaltRecord>& other) const {
    std::set<HaltId> same;
    for (const HaltRecord& halt : other) {
        const HaltRecord* own = find(halt.id);
        if (own != nullptr && *own == halt) same.insert(halt.id);
    }
    std::vector<HaltRecord> differing;
    for (const auto& [id, halt] : records_) {
        if (!same.contains(id)) differing.push_back(halt);
    }
    return differing;
}

std::vector<HaltRecord> HaltRecords::all() const { return differing_from({}); }

const HaltRecord* HaltRecords::find(HaltId id) const {
    const auto found = records_.find(id);
    return found == records_.end() ? nullptr : &found->second;
}

std::vector<const HaltRecord*> HaltRecords::active() const {
    std::vector<const HaltRecord*> halts;
    halts.reserve(active_.size());
    for (const HaltId id : active_) halts.push_back(&records_.at(id));
    return halts;
}

std::vector<const HaltRecord*> HaltRecords::covering(const PublicKey& key) const {
    std::vector<const HaltRecord*> found;
    const auto [first, last] = listed_in_.equal_range(key);
    for (auto entry = first; entry != last; ++entry) found.push_back(&records_.at(entry->second));
    for (const HaltId id : of_installation_) {
        const HaltRecord& halt = records_.at(id);
        if (halt.covers(key) && !halt.keys.contains(key)) found.push_back(&halt);
    }
    std::ranges::sort(found, {}, [](const HaltRecord* halt) { return std::pair{halt->reason, halt->id}; });
    return found;
}

bool HaltRecords::halts(const PublicKey& key) const {
    return listed_.contains(key) ||
           std::ranges::any_of(of_installation_, [&](HaltId id) { return records_.at(id).covers(key); });
}

bool HaltRecords::halts_installation() const {
    return std::ranges::any_of(of_installation_, [this](HaltId id) { return records_.at(id).covers_unlisted(); });
}

std::optional<WallTime> HaltRecords::lifted_at(const PublicKey& key) const {
    std::optional<WallTime> latest;
    if (const auto found = lifted_.find(key); found != lifted_.end()) latest = found->second;
    for (const HaltId id : of_installation_) {
        const HaltRecord& halt = records_.at(id);
        if (!halt.lifted.contains(key)) latest = std::max(latest, halt.ended);
    }
    return latest;
}

std::optional<WallTime> HaltRecords::lifted_or_removed_at(const PublicKey& key) const {
    const auto removed = removed_.find(key);
    return removed == removed_.end() ? lifted_at(key) : std::max(lifted_at(key), std::optional{removed->second});
}

}  // namespace holdfast::protection
