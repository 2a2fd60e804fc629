// This instance's copy of the halts (shared/protection/stops/halt_records.hpp). It obeys them, stores them in the data
// directory, and exchanges them with the protectors once a slot, which also tells it those of the other instance. I/O thread
// only.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "shared/base/notifier.hpp"
#include "shared/base/state_files.hpp"
#include "shared/ethereum/chain_spec.hpp"
#include "shared/protection/quorum_client.hpp"
#include "shared/protection/stops/halt_records.hpp"
#include "shared/validator/health.hpp"

namespace holdfast::validator {

struct HaltOptions {
    StateDirectory data_dir{};  // empty: only the protectors store the halts
    Duration call_timeout{std::chrono::seconds{5}};
};

class HaltWatch {
public:
    using Reason = protection::HaltReason;
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;
    static constexpr const char* kFileName = "instance-halts.json";

    // Of loaded keys.
    struct Change {
        std::vector<PublicKey> halted{};
        std::vector<PublicKey> lifted{};  // they count as imported now
    };

    // `keys` returns the loaded keys. The references must outlive the object.
    HaltWatch(Clock& clock, protection::QuorumClient& quorum, ethereum::ChainSpec spec, const ethereum::SlotClock& slots,
              std::function<const std::vector<PublicKey>&()> keys, std::function<void(const Change&)> on_change,
              const HaltOptions& options);

    // Reads the file and asks the protectors once. Returns by `deadline`.
    Task<void> begin(SteadyTime deadline);
    Task<void> exchange(SteadyTime deadline);
    // Runs until cancelled.
    Task<void> run();

    // These take effect at once. Repeating an id has no effect, even after a lift.
    void halt_keys(protection::HaltId id, Reason reason, const std::vector<PublicKey>& keys, std::string evidence);
    void halt_installation(protection::HaltId id, Reason reason, std::string evidence);
    // The loaded keys have changed. Removed keys count as imported if they return, also at the other instance.
    void on_keys(const std::vector<PublicKey>& removed);
    // Stores that all keys got the full wait in this epoch, so that a restart does not end it.
    void set_doubt(Epoch epoch);
    // Stores the doppelganger clearances that no record proves, so that a restart does not repeat their wait.
    void set_cleared(std::map<PublicKey, Epoch> cleared);

    // Whether a quorum of protectors has reported its halts since startup.
    [[nodiscard]] bool known() const { return known_; }
    // Whether this halt of the keys has been recorded, even if it was lifted.
    [[nodiscard]] bool is_recorded(protection::HaltId id, Reason reason, const std::vector<PublicKey>& keys) const;
    [[nodiscard]] const protection::HaltRecords& records() const { return *records_; }
    [[nodiscard]] std::optional<Epoch> doubt() const { return doubt_; }
    [[nodiscard]] const std::map<PublicKey, Epoch>& cleared() const { return cleared_; }
    // Of a loaded key.
    [[nodiscard]] bool halted(const PublicKey& key) const { return halted_.contains(key); }
    [[nodiscard]] std::optional<Reason> reason(const PublicKey& key) const;
    // Whether a halt that still holds stopped the key before that slot began. `permanently`: and that halt is permanent.
    [[nodiscard]] bool halted_before(const PublicKey& key, Slot slot, bool permanently = false) const;
    [[nodiscard]] bool halted_for(const PublicKey& key, Reason reason) const;
    // `signed_in`, unless the key was lifted or removed in that epoch or later: it may have been used elsewhere since.
    [[nodiscard]] std::optional<Epoch> unless_imported_since(const PublicKey& key, std::optional<Epoch> signed_in) const;
    // A halt of a loaded key with that reason, and how to end it. Empty if there is none.
    [[nodiscard]] std::string explain(Reason reason) const;
    [[nodiscard]] bool halts_installation() const { return records_->halts_installation(); }
    [[nodiscard]] bool all_halted(const Validators& active) const;
    // The active validators that are halted because they were slashed, or 0 if no other one is left. They need no attention.
    [[nodiscard]] std::size_t count_slashed(const Validators& active) const;
    // The health check `halts` fails while the installation or an active validator is halted. Slashed validators count only if
    // no other one is left.
    [[nodiscard]] HealthCheck check(const Validators& active) const;

private:
    Clock& clock_;
    protection::QuorumClient& quorum_;
    ethereum::ChainSpec spec_;
    const ethereum::SlotClock& slots_;
    std::function<const std::vector<PublicKey>&()> keys_;
    std::function<void(const Change&)> on_change_;
    Duration call_timeout_;
    StateFile file_;
    // Both name keys as the protectors do: a DV node halts its shares.
    std::shared_ptr<const protection::HaltRecords> records_{std::make_shared<const protection::HaltRecords>()};
    std::map<PublicKey, WallTime> flagged_;  // halted at the protectors without a record, and since when
    std::optional<Epoch> doubt_;
    std::map<PublicKey, Epoch> cleared_;
    // Derived, for the loaded keys:
    std::unordered_map<PublicKey, Reason> halted_;
    std::map<Reason, std::string> explanations_;
    bool loaded_{false};  // until then, a write would replace what the file has
    bool known_{false};
    bool unsent_{false};
    Notifier changed_;

    Task<void> load();
    void store() const;
    void apply(const std::vector<protection::HaltRecord>& changes);
    void add(const std::vector<protection::HaltRecord>& changes);
    bool merge(const std::vector<protection::HaltRecord>& changes);
    [[nodiscard]] std::vector<protection::HaltRecord> follow_flags(const protection::HaltExchange& exchange);
    void update_loaded_keys(const protection::HaltRecords& before);
    void import_now(const std::vector<PublicKey>& resumed);
};

}  // namespace holdfast::validator
