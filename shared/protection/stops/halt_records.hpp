// Halts: which keys must not sign until an operator lifts them, and why (docs/concepts/slashing-protection.md). Protectors and
// instances each keep a copy and merge them. A record only grows and a lifted one is kept, so the order of merges does not
// matter, and an old copy neither drops a halt nor revives a lifted one (tests/simulation/model/halts.pml). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::protection {

// If a key has several halts, the first reason in this order is reported.
enum class HaltReason : std::uint8_t {
    kSlashed,       // this validator was slashed
    kSecondSigner,  // another client signs with these keys
    kSlashing,      // another validator was slashed, and on-slashing is halt-all
    kReplaced,      // key shares that a resharing has replaced
    kMoved,         // deleted here, for use in another client
    kManual,
    kUnspecified,  // set by a program that gives no reasons
    // No halt: the keys left an instance. The record is lifted from the start, so they count as imported if they return.
    kRemoved,
};

// "second_signer": the name in requests, responses and files.
[[nodiscard]] std::string_view halt_reason_name(HaltReason reason);
// kUnspecified for a name that this version does not know.
[[nodiscard]] HaltReason parse_halt_reason(std::string_view name);
// What the operator should do.
[[nodiscard]] std::string_view halt_remedy(HaltReason reason);
// True if the key is not expected to sign here again.
[[nodiscard]] bool is_permanent(HaltReason reason);
// True for the halts that `lift --all` ends. Any other may be that of a key that has moved, so the operator must name the key.
[[nodiscard]] inline bool is_incident(HaltReason reason) {
    return reason == HaltReason::kSecondSigner || reason == HaltReason::kSlashing;
}

using HaltId = std::uint64_t;
// The record that takes over the per-key flags of releases without halt records.
inline constexpr HaltId kOlderHaltsId = 1;
// Equal seeds give equal ids, so that two instances with the same evidence raise the same halt.
[[nodiscard]] HaltId make_halt_id(HaltReason reason, std::string_view seed);

struct HaltRecord {
    HaltId id{0};
    HaltReason reason{HaltReason::kUnspecified};
    WallTime time{};  // zero: unknown
    std::string evidence{};
    std::set<PublicKey> keys{};              // still halted
    bool installation{false};                // also halts every key that is in neither list, until it has ended
    std::map<PublicKey, WallTime> lifted{};  // none of `keys`
    std::optional<WallTime> ended{};         // only with `installation`

    [[nodiscard]] bool covers_unlisted() const { return installation && !ended; }
    [[nodiscard]] bool active() const { return !keys.empty() || covers_unlisted(); }
    [[nodiscard]] bool covers(const PublicKey& key) const {
        return keys.contains(key) || (covers_unlisted() && !lifted.contains(key));
    }
    friend bool operator==(const HaltRecord&, const HaltRecord&) = default;
};

// "another client signs with these keys, since 2026-11-21T10:30:00.125Z: EVIDENCE"
[[nodiscard]] std::string describe(const HaltRecord& halt);

// What an operator lifts.
struct Lift {
    std::vector<PublicKey> keys{};
    std::optional<std::set<HaltId>> ids{};  // only these halts; nullopt: all halts of the keys
    bool whole{false};                      // the halts in `ids` end for all their keys
};

class HaltRecords {
public:
    // Returns the ids of the records that were new or changed. Times are truncated to milliseconds.
    std::vector<HaltId> merge(const std::vector<HaltRecord>& others);

    // The records to merge for this lift. A halt of the installation ends with the last key that it lists.
    [[nodiscard]] std::vector<HaltRecord> lift(const Lift& lift, WallTime now) const;
    // The records to merge so that those of `keys` that only a halt of the installation covers are listed in it.
    [[nodiscard]] std::vector<HaltRecord> list_covered(const std::vector<PublicKey>& keys) const;
    // The records that `other` lacks, or has in another state.
    [[nodiscard]] std::vector<HaltRecord> differing_from(const std::vector<HaltRecord>& other) const;

    [[nodiscard]] std::vector<HaltRecord> all() const;
    // Null if there is none. This and the next two results are valid until the next merge.
    [[nodiscard]] const HaltRecord* find(HaltId id) const;
    [[nodiscard]] std::vector<const HaltRecord*> active() const;
    [[nodiscard]] std::vector<const HaltRecord*> covering(const PublicKey& key) const;
    [[nodiscard]] bool halts(const PublicKey& key) const;
    [[nodiscard]] bool halts_installation() const;
    // The keys that an active halt lists.
    [[nodiscard]] const std::unordered_set<PublicKey>& listed() const { return listed_; }
    // When a halt of the key was last lifted.
    [[nodiscard]] std::optional<WallTime> lifted_at(const PublicKey& key) const;
    // The same, or when it was last removed from an instance.
    [[nodiscard]] std::optional<WallTime> lifted_or_removed_at(const PublicKey& key) const;
    // Equal for equal contents; zero without records.
    [[nodiscard]] const Root& digest() const { return digest_; }

private:
    std::map<HaltId, HaltRecord> records_;
    // Derived from records_:
    std::vector<HaltId> active_;
    std::vector<HaltId> of_installation_;
    std::unordered_set<PublicKey> listed_;
    std::unordered_multimap<PublicKey, HaltId> listed_in_;
    std::unordered_map<PublicKey, WallTime> lifted_;
    std::unordered_map<PublicKey, WallTime> removed_;
    Root digest_;

    void rebuild_index();
};

// The result of sending one's records to all protectors.
struct HaltExchange {
    std::vector<HaltRecord> records{};  // of the protectors whose records differ from those sent
    bool quorum{false};                 // a quorum responded; only then are the other fields meaningful
    // Keys that protectors refuse without a record, at so many that:
    std::set<PublicKey> blocked{};  // no quorum can approve them
    std::set<PublicKey> flagged{};  // no quorum of those that responded can
};

}  // namespace holdfast::protection
