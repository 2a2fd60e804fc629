// Keeps the common slot, the hold and the acceptance in the data directory and at each protector. Storing never waits. Not
// thread-safe.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task_group.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/validator/split/hold_recovery.hpp"

namespace holdfast::validator {

class HoldStore {
public:
    static constexpr const char* kFileName = "chain-split.json";
    // `is_late`: a quorum had responded before, and a further protector has changed the result.
    using OnRecovered = std::function<void(const RecoveredHold& recovered, bool is_late)>;

    // The references must outlive the object. There is no file without a `data_dir`.
    HoldStore(Clock& clock, const ethereum::SlotClock& slots, protection::QuorumClient& quorum, const StateDirectory& data_dir,
              const Root& genesis_validators_root);

    // A file that cannot be read counts as a hold without a common slot, unless the protectors have a copy.
    Task<void> load();
    // After load(). Reads each protector's copy, and from then on keeps it up to date.
    void follow(TaskGroup& background, OnRecovered on_recovered);
    // Whether a quorum of protectors has been read, and if they disagree, all have been tried. Until then, nothing may be
    // saved.
    [[nodiscard]] bool is_recovered() const { return recovered_.has_value(); }

    void save(const HoldState& state, const SplitSide& other, Slot now);
    // As last loaded, recovered or saved.
    [[nodiscard]] const StoredHold& content() const { return content_; }
    // Waits until the file and a quorum of protectors have the content. Returns why neither has it; otherwise it is empty.
    Task<std::string> flush(SteadyTime deadline);

private:
    Clock& clock_;
    const ethereum::SlotClock& slots_;
    protection::QuorumClient& quorum_;
    StateFile file_;
    StoredHold loaded_;
    StoredHold content_;
    OnRecovered on_recovered_;
    std::size_t protectors_read_{0};
    std::set<std::size_t> tried_;  // the protectors whose first request has ended
    std::vector<StoredHold> copies_;
    std::optional<RecoveredHold> recovered_;
    std::map<std::size_t, std::uint64_t> copied_revisions_;  // by protector
    Notifier changed_;

    [[nodiscard]] Slot now() const { return slots_.slot_at(clock_.now()); }
    [[nodiscard]] Duration slot_duration() const { return slots_.start_of(Slot{1}) - slots_.start_of(Slot{0}); }
    [[nodiscard]] bool is_at_quorum() const;
    Task<void> follow_protector(std::size_t protector);
    void on_copy(const std::string& text);
    void recover();
};

}  // namespace holdfast::validator
