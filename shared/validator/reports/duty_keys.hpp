// Which loaded keys have duties: those of active validators and of sync committee members. No I/O.
#pragma once

#include <map>
#include <vector>

#include "shared/duties/sync_committee/sync_members.hpp"
#include "shared/validator/doppelganger.hpp"
#include "shared/validator/reports/progress.hpp"
#include "shared/validator/validator_set.hpp"

namespace holdfast::validator {

class DutyKeys {
public:
    // `validators` must outlive the object.
    explicit DutyKeys(const ValidatorSet& validators) : validators_{validators} {}

    // Takes the committee of `epoch`. SyncMembers drops a suspended key, but here its seat counts until the period ends.
    void update_seats(const duties::SyncMembers& members, Epoch epoch);

    [[nodiscard]] bool contains(const PublicKey& key) const;
    // `without_signer` lists each key once.
    [[nodiscard]] KeyCounts count(const Doppelganger& waits, const std::vector<PublicKey>& without_signer, bool on_duty) const;

private:
    const ValidatorSet& validators_;
    std::map<PublicKey, Epoch> seats_;  // with the first epoch of the period
};

}  // namespace holdfast::validator
