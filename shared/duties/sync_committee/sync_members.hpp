// Which of ours sit in which sync committee: this period's and the next one's. Pure. A slot's messages are signed by the
// committee of the epoch of the next slot, because the next block carries them.
// Specification: consensus-specs, altair/validator.md, "Sync Committee".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/beacon/messages/committees_types.hpp"

namespace holdfast::duties {

// altair/validator.md: SYNC_COMMITTEE_SUBNET_COUNT
inline constexpr std::uint64_t kSyncSubcommittees = 4;

class SyncMembers {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;

    // `period_epochs`: 0 if the chain has no sync committees; then nothing is ever due.
    SyncMembers(std::uint64_t period_epochs, std::uint64_t committee_size)
        : period_epochs_{period_epochs}, committee_size_{committee_size} {}

    [[nodiscard]] bool exist() const { return period_epochs_ > 0; }
    [[nodiscard]] Epoch first_of_period(Epoch epoch) const { return Epoch{epoch.value - epoch.value % period_epochs_}; }
    [[nodiscard]] Epoch next_period(Epoch epoch) const { return first_of_period(epoch) + period_epochs_; }

    // A node's answer for `asked`, each validator once with all its positions. kMalformed if a key isn't ours, has another
    // index, or a position is impossible.
    [[nodiscard]] Result<std::vector<beacon::SyncDuty>> check(std::vector<beacon::SyncDuty> duties,
                                                              const Validators& asked) const;
    // Takes the members of the period that begins at `first`, asked for in epoch `when` for `asked`; each once. Nobody leaves a
    // committee that has been drawn, so whoever is known already and is not named now stays a member. Only what was known from
    // the epoch of the draw, when the committee could still be another branch's, is replaced. True if others are members than
    // before.
    bool put(Epoch first, Epoch when, const Validators& asked, std::vector<beacon::SyncDuty> duties);
    // These are ours from now on: forgets all others.
    void keep_only(const Validators& validators);
    // All of ours have been asked for in the period of `epoch`.
    [[nodiscard]] bool complete(Epoch epoch) const;
    [[nodiscard]] bool known(Epoch epoch) const { return !exist() || periods_.contains(first_of_period(epoch)); }
    // Of the committee that serves in `epoch`; empty if there are none or they are not known.
    [[nodiscard]] const std::vector<beacon::SyncDuty>& at(Epoch epoch) const;
    // Nothing if none of ours sits in the committee of `now`. Else the last epoch of its period; of the next one, too, if one
    // of ours sits there.
    [[nodiscard]] std::optional<Epoch> until(Epoch now) const;
    void forget_before(Epoch epoch);

    // In which subcommittees these positions lie, each once.
    [[nodiscard]] std::vector<std::uint64_t> subcommittees(const beacon::SyncDuty& duty) const;
    [[nodiscard]] std::uint64_t subcommittee_size() const { return committee_size_ / kSyncSubcommittees; }
    [[nodiscard]] std::uint64_t committee_size() const { return committee_size_; }

private:
    // Whether another branch could still have another committee in this period, at `when`: in the first epoch of the one
    // before.
    [[nodiscard]] bool may_change(Epoch first, Epoch when) const {
        return first.value >= period_epochs_ && when <= first - period_epochs_;
    }

    struct Period {
        Epoch when;
        std::vector<PublicKey> asked;
        std::vector<beacon::SyncDuty> duties;
    };
    std::uint64_t period_epochs_;
    std::uint64_t committee_size_;
    std::map<Epoch, Period> periods_;  // by first epoch
    std::size_t ours_{0};              // as keep_only() was told
};

// What several nodes say of one committee, each answer as SyncMembers::check() gives it. A node may leave members out, but
// can't make up any: whoever is named is one, with the positions that most of those name who name it.
[[nodiscard]] std::vector<beacon::SyncDuty> members_of_all(const std::vector<std::vector<beacon::SyncDuty>>& answers);

}  // namespace holdfast::duties
