#include "shared/validator/safety/foreign_signers.hpp"

#include <algorithm>
#include <iterator>

#include "shared/ethereum/signing_root.hpp"

namespace holdfast::validator {

namespace {

template <class Predicate>
void drop_sightings(std::vector<NodeSightings>& by_node, Predicate drop) {
    for (NodeSightings& of_node : by_node) std::erase_if(of_node.found, drop);
}

// The first and the last slot of the sightings that match.
template <class Predicate>
std::optional<std::pair<Slot, Slot>> slot_range(const std::vector<NodeSightings>& by_node, Predicate matches) {
    std::optional<std::pair<Slot, Slot>> range;
    for (const NodeSightings& of_node : by_node) {
        for (const Sighting& one : of_node.found) {
            if (!matches(one)) continue;
            range = range ? std::pair{std::min(range->first, one.slot), std::max(range->second, one.slot)}
                          : std::pair{one.slot, one.slot};
        }
    }
    return range;
}

// A protector that has responded to only one of the two reads may seem to lack any record, so it counts as incomplete.
void add_later_records(std::vector<protection::RecordedAttestations>& responses,
                       const std::vector<protection::RecordedAttestations>& later, Epoch last) {
    using protection::RecordedAttestations;
    for (RecordedAttestations& one : responses) {
        if (one.highest_target > last && !std::ranges::contains(later, one.protector, &RecordedAttestations::protector))
            one.floor.target = kFarFutureEpoch;
    }
    for (const RecordedAttestations& one : later) {
        auto first = std::ranges::find(responses, one.protector, &RecordedAttestations::protector);
        if (first == responses.end())
            first = responses.insert(first, {.floor = {kFarFutureEpoch, {}}, .protector = one.protector});
        std::ranges::copy_if(one.groups, std::back_inserter(first->groups),
                             [last](const protection::RecordGroup& group) { return group.mark.target > last; });
    }
}

bool is_attestation(const Sighting& sighting) { return !sighting.is_block(); }

}  // namespace

Task<Result<SignatureRecords>> read_signature_records(protection::RecordSource& source, protection::RecordQuery query,
                                                      SteadyTime deadline) {
    auto responses = co_await source.recorded_attestations(query, deadline);
    if (!responses) co_return responses.error();
    Epoch highest;
    for (const protection::RecordedAttestations& one : responses.value()) highest = std::max(highest, one.highest_target);
    if (query.with_status && highest > query.last) {
        // Each epoch is one request. The next one may begin during the read.
        constexpr std::uint64_t kLaterEpochsMax = 4;
        const bool distant = highest > query.last + kLaterEpochsMax;
        const protection::RecordQuery rest{
            .first = distant ? highest - kLaterEpochsMax : query.last + 1, .last = highest + 1, .with_earlier = distant};
        const auto later = co_await source.recorded_attestations(rest, deadline);
        if (!later) co_return later.error();
        add_later_records(responses.value(), later.value(), query.last);
    }
    co_return SignatureRecords{responses.value(), source.spare_protectors(), query.last + 1};
}

Task<Result<SignatureRecords>> ForeignSigners::read(protection::RecordQuery query) {
    return read_signature_records(records_, query, clock_.steady() + timeout_);
}

Task<Result<void>> ForeignSigners::drop_recorded_blocks(std::vector<NodeSightings>& by_node, const Keys& keys) {
    std::map<Root, Sighting> blocks;
    for (const NodeSightings& of_node : by_node) {
        for (const Sighting& one : of_node.found) {
            if (one.is_block()) blocks.emplace(one.block, one);
        }
    }
    for (const auto& entry : blocks) {
        const Sighting& block = entry.second;
        const auto latest = co_await records_.recorded_blocks(keys.at(block.validator), clock_.steady() + timeout_);
        if (!latest) co_return latest.error();
        const Domain domain = ethereum::domain_at(nodes_.spec(), nodes_.genesis().validators_root,
                                                  ethereum::kDomainBeaconProposer, nodes_.spec().epoch_of(block.slot));
        const protection::BlockMark mark{block.slot, ethereum::compute_signing_root(block.block, domain)};
        if (signer_of_block(latest.value(), mark, records_.spare_protectors()) == Signer::kOther) continue;
        drop_sightings(by_node, [&block](const Sighting& one) { return one.is_block() && one.block == block.block; });
    }
    co_return success();
}

// The usual case, in which a standby reads one slot's records instead of a whole epoch's.
Task<Result<void>> ForeignSigners::drop_recorded_attestations(std::vector<NodeSightings>& by_node, const Keys& keys) {
    const auto range = slot_range(by_node, is_attestation);
    if (!range) co_return success();
    const ethereum::ChainSpec spec = nodes_.spec();
    const protection::RecordQuery query{spec.epoch_of(range->first), spec.epoch_of(range->second), range->first};
    const Result<SignatureRecords> records = co_await read(query);
    if (!records) co_return records.error();
    drop_sightings(by_node, [&](const Sighting& one) {
        return is_attestation(one) &&
               records.value().signer_of(keys.at(one.validator), spec.epoch_of(one.slot), one.data) == Signer::kUs;
    });
    co_return success();
}

Task<Result<ForeignMessages>> ForeignSigners::judge(std::vector<NodeSightings> by_node, Keys keys) {
    ForeignMessages result;
    result.nodes = by_node.size();
    for (const NodeSightings& of_node : by_node) result.unsure.insert(of_node.unsure.begin(), of_node.unsure.end());
    const ethereum::ChainSpec spec = nodes_.spec();
    const Epoch now = current_epoch();
    drop_sightings(by_node, [&](const Sighting& one) {
        const Epoch epoch = spec.epoch_of(one.slot);
        return epoch + 2 < now || epoch > now + 1;
    });

    const Result<void> blocks = co_await drop_recorded_blocks(by_node, keys);
    if (!blocks) co_return blocks.error();
    const Result<void> attestations = co_await drop_recorded_attestations(by_node, keys);
    if (!attestations) co_return attestations.error();
    const auto range = slot_range(by_node, [](const Sighting&) { return true; });
    if (!range) co_return result;

    // Include the previous epoch, to see whether the key was in use here, and the next, which may begin during the read.
    const Epoch first = spec.epoch_of(range->first);
    const protection::RecordQuery query{first - std::min<std::uint64_t>(first.value, 1), current_epoch() + 1, std::nullopt,
                                        true};
    const Result<SignatureRecords> records = co_await read(query);
    if (!records) co_return records.error();
    for (const NodeSightings& of_node : by_node) {
        for (const Sighting& one : of_node.found) {
            const PublicKey& key = keys.at(one.validator);
            const Epoch epoch = spec.epoch_of(one.slot);
            const Signer signer = is_attestation(one) ? records.value().signer_of(key, epoch, one.data) : Signer::kOther;
            const std::optional<Epoch> imported = records.value().raised_by_import(key);
            if (signer == Signer::kUnknown && imported) result.imported.emplace(key, *imported);
            if (signer != Signer::kOther) continue;
            ForeignMessage& message = result.by_key.try_emplace(key, ForeignMessage{one.slot, one.slot}).first->second;
            message.first = std::min(message.first, one.slot);
            message.last = std::max(message.last, one.slot);
            message.own = records.value().latest_own(key);
            if (records.value().complete(epoch, quorum_.quorum())) message.evidence.emplace_back(of_node.node, one);
        }
    }
    co_return result;
}

Task<Result<ForeignMessages>> ForeignSigners::search(ScanRequest request, Keys keys, std::size_t enough, SteadyTime deadline) {
    std::vector<NodeSightings> by_node = co_await scanner_.scan(std::move(request), enough, deadline);
    Result<ForeignMessages> result = co_await judge(std::move(by_node), std::move(keys));
    co_return result;
}

}  // namespace holdfast::validator
