#include "simulator/branch_admin.hpp"

#include <algorithm>
#include <string>

#include "simulator/proposers.hpp"

namespace holdfast::sim {
namespace {

Result<std::uint64_t> whole_number(const Json::Value& value, const std::string& name) {
    if (!value.isUInt64()) return failure(ErrorCode::kInvalidArgument, name + " must be a number of at least 0");
    return value.asUInt64();
}

Result<void> read_field(BranchOrder& order, const std::string& name, const Json::Value& value) {
    if (name == "nodes") {
        if (!value.isArray()) return failure(ErrorCode::kInvalidArgument, "nodes must be a list");
        for (const Json::Value& item : value) {
            HOLDFAST_TRY(const std::uint64_t node, whole_number(item, "each node"));
            order.nodes.push_back(node);
        }
        return success();
    }
    if (name == "invalid_payload") {
        if (!value.isBool()) return failure(ErrorCode::kInvalidArgument, "invalid_payload must be true or false");
        order.invalid_payload = value.asBool();
        return success();
    }
    HOLDFAST_TRY(const std::uint64_t amount, whole_number(value, name));
    if (name == "branch") {
        order.branch = amount;
    } else if (name == "depth") {
        order.depth = amount;
    } else if (name == "participation") {
        order.participation = amount;
    } else if (name == "block_percent") {
        order.block_percent = amount;
    } else {
        return failure(ErrorCode::kInvalidArgument, "unknown field " + name);
    }
    return success();
}

// Checkpoints from before the oldest block are common to all branches, like that block.
Json::Value branch_of(const Chain& chain, const Root& root, Epoch epoch) {
    if (const Block* const block = chain.find(root)) return Json::UInt64{block->branch};
    return epoch < chain.genesis().state.epoch || root.is_zero() ? Json::Value{0U} : Json::Value{};
}

// How many blocks of the valid chain, up to the attestation's slot, are later than its head.
std::uint64_t head_lag(const Chain& chain, const ethereum::AttestationData& data) {
    const Block* const voted = chain.find(data.beacon_block_root);
    std::uint64_t blocks = 0;
    const Block* block = &chain.ancestor(*chain.branches().front().head, data.slot);
    for (; voted != nullptr && block->slot > voted->slot; block = block->parent) ++blocks;
    return blocks;
}

Json::Value signed_json(const Chain& chain, const DataVotes& group) {
    const ethereum::AttestationData& data = group.data;
    Json::Value result;
    result["data"] = to_json(data);
    result["head_branch"] = branch_of(chain, data.beacon_block_root, data.target.epoch);
    result["head_lag"] = Json::UInt64{head_lag(chain, data)};
    result["source_branch"] = branch_of(chain, data.source.root, data.source.epoch);
    result["target_branch"] = branch_of(chain, data.target.root, data.target.epoch);
    for (const std::uint32_t validator : group.validators) result["validators"].append(validator);
    return result;
}

// Null once the head's state no longer covers the slot's epoch.
Json::Value included_on(Chain& chain, const Ledger& ledger, const Block& head, Slot slot) {
    const Epoch epoch = chain.config().epoch_of(slot);
    if (epoch > head.state.epoch) return 0U;
    if (epoch + 1 < head.state.epoch || !head.state.current) return {};
    const Votes& votes = epoch == head.state.epoch ? *head.state.current : *head.state.previous;
    return Json::Int64{std::ranges::count_if(chain.committees(head, epoch).attesters(slot), [&](std::uint32_t validator) {
        return ledger.counts(validator) && votes[validator - chain.config().first_index].distance > 0;
    })};
}

// The blocks that validators with keys have proposed on a branch since it forked off.
std::uint64_t own_blocks(const Chain& chain, const Block& head) {
    const ChainConfig& config = chain.config();
    std::uint64_t count = 0;
    for (const Block* block = &head; block->branch != 0; block = block->parent) {
        const Root dependent = chain.dependent_root(*block, config.epoch_of(block->slot));
        if (!is_stranger(config, proposer_of(config, block->slot, dependent, *block->state.exits))) ++count;
    }
    return count;
}

}  // namespace

Result<BranchOrder> parse_branch_order(const Json::Value& command) {
    BranchOrder order;
    for (const std::string& name : command.getMemberNames()) {
        HOLDFAST_TRY(read_field(order, name, command[name]));
    }
    return order;
}

Json::Value branches_json(const Chain& chain) {
    Json::Value result = Json::arrayValue;
    for (const Branch& branch : chain.branches()) {
        const BranchState& state = branch.head->state;
        Json::Value& item = result.append(Json::objectValue);
        item["head_slot"] = Json::UInt64{branch.head->slot.value};
        item["head"] = to_hex(branch.head->root);
        item["justified_epoch"] = Json::UInt64{state.finality.current_justified.epoch.value};
        item["finalised_epoch"] = Json::UInt64{state.finality.finalized.epoch.value};
        item["leaking"] = state.leaking();
        item["participation"] = Json::UInt64{branch.participation};
        item["block_percent"] = Json::UInt64{branch.block_percent};
        if (result.size() > 1) item["own_blocks"] = Json::UInt64{own_blocks(chain, *branch.head)};
    }
    return result;
}

Json::Value attestations_json(Chain& chain, const Ledger& ledger, Slot slot) {
    Json::Value result;
    result["slot"] = Json::UInt64{slot.value};
    result["due"] = result["signed"] = Json::arrayValue;
    for (const std::uint32_t validator : chain.committees(ledger.head(), chain.config().epoch_of(slot)).attesters(slot)) {
        if (ledger.counts(validator)) result["due"].append(validator);
    }
    const auto& by_slot = ledger.all_signed().by_slot();
    if (const auto groups = by_slot.find(slot); groups != by_slot.end()) {
        for (const DataVotes& group : groups->second) result["signed"].append(signed_json(chain, group));
    }
    for (const Branch& branch : chain.branches()) result["included"].append(included_on(chain, ledger, *branch.head, slot));
    return result;
}

}  // namespace holdfast::sim
