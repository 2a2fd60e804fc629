// Duties over a restart: what is known of this and the next epoch's, kept in one file, so that a restart performs them at once
// however slow the nodes are with them. To be confirmed by the nodes all the same.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/state_files.hpp"
#include "shared/beacon/messages/attesting_types.hpp"
#include "shared/beacon/messages/chain_types.hpp"
#include "shared/beacon/messages/proposers.hpp"

namespace holdfast::validator {

struct KeptDuties {
    Root chain;                                 // genesis validators root
    std::vector<beacon::Validator> validators;  // ours that the chain knows
    std::vector<beacon::AttesterDuties> attesters;
    std::vector<beacon::ProposerDuties> proposers;  // ours

    [[nodiscard]] bool has(Epoch epoch) const;
};

// As the file has it: JSON, duties as rows of numbers.
[[nodiscard]] std::string encode(const KeptDuties& duties, const std::vector<PublicKey>& keys);
// kMalformed with a sentence; kInvalidArgument if it is of another chain, or has none of these keys.
[[nodiscard]] Result<KeptDuties> decode_duties(std::string_view text, const Root& chain, const std::vector<PublicKey>& keys);

class DutyCache {
public:
    static constexpr const char* kFileName = "duties.json";

    // In that directory; empty: nothing is kept.
    explicit DutyCache(const StateDirectory& directory) : file_{directory.file(kFileName)} {}

    [[nodiscard]] bool on() const { return file_.enabled(); }
    // Nothing if there is none. A file that can't be used is left aside with a warning.
    Task<std::optional<KeptDuties>> load(Root chain, std::vector<PublicKey> keys);
    // Replaces the file.
    void store(KeptDuties duties, std::vector<PublicKey> keys) const;

private:
    StateFile file_;
};

}  // namespace holdfast::validator
