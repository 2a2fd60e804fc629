// Reads what the protectors have recorded, to tell this installation's signatures from those of another signer.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/protection/adoption.hpp"

namespace holdfast::protection {

struct RecordQuery {
    // Keys whose latest attestation has one of these targets.
    Epoch first;
    Epoch last;
    // Protectors may leave out attestations of earlier slots, and imported records.
    std::optional<Slot> from_slot{};
    bool with_status{false};
    // Also those before `first`.
    bool with_earlier{false};
};

// One protector's response.
struct RecordedAttestations {
    std::vector<RecordGroup> groups{};
    // With RecordQuery::with_status:
    Floor floor{};  // at or below it, the protector may have lost records
    Epoch highest_target{};
    std::string protector{};
};

// Each call returns the responses of at least a quorum, or kUnavailable.
class RecordSource {
public:
    RecordSource() = default;
    RecordSource(const RecordSource&) = delete;
    RecordSource& operator=(const RecordSource&) = delete;
    virtual ~RecordSource() = default;

    virtual Task<Result<std::vector<RecordedAttestations>>> recorded_attestations(RecordQuery query, SteadyTime deadline) = 0;
    // How many protectors may lack a message that was signed.
    [[nodiscard]] virtual std::size_t spare_protectors() const = 0;
    // The key's latest block at each protector; empty where it has none.
    virtual Task<Result<std::vector<std::optional<BlockMark>>>> recorded_blocks(PublicKey key, SteadyTime deadline) = 0;
};

}  // namespace holdfast::protection
