#include "shared/validator/split/hold_messages.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>

#include "shared/base/json_fields.hpp"
#include "shared/beacon/clients/consensus_clients.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/witness.hpp"

namespace holdfast::validator {

namespace {

constexpr std::string_view kAcceptedNote = "accepted";

void hold_fields(json::Fields& fields, Hold& hold) {
    fields.required("since_slot", hold.since);
    fields.required("lost_percent", hold.lost_percent);
}
constexpr json::Object kHoldJson{hold_fields, {"a hold", json::Strictness::kClosed}};

constexpr std::uint64_t kHoldFileVersion = 2;

void accepted_block_fields(json::Fields& fields, protection::ChainHead& block) {
    fields.required("slot", block.slot);
    fields.required("root", block.root);
}
constexpr json::Object kAcceptedBlockJson{accepted_block_fields, {"a block", json::Strictness::kClosed}};

struct HoldFileContent : StoredHold {
    std::uint64_t version{kHoldFileVersion};
    bool is_accepted{false};
    Acceptance acceptance{};
};

void stored_hold_fields(json::Fields& fields, HoldFileContent& stored) {
    fields.required("version", stored.version, json::kCount);
    fields.omit_empty("revision", stored.revision);
    fields.required("genesis_validators_root", stored.genesis_validators_root);
    fields.omit_empty("common_slot", stored.state.common_slot);
    fields.omit_empty("common_root", stored.state.common_root);
    fields.omit_empty("common_missing", stored.state.common_missing);
    fields.omit_empty("hold", stored.state.hold, kHoldJson);
    fields.required("suspended", stored.is_accepted);
    fields.written_if(stored.is_accepted, "suspended_slot", stored.acceptance.at);
    fields.omit_empty("accepted_head", stored.acceptance.head, kAcceptedBlockJson);
    fields.omit_empty("rejected_blocks", stored.acceptance.rejected, json::List{kAcceptedBlockJson, 2, "too many blocks"});
    fields.omit_empty("other_instance", stored.other.instance);
    fields.omit_empty("other_nodes", stored.other.nodes);
}
// Closed, because a damaged field name must not drop the hold.
constexpr json::Object kStoredHoldJson{stored_hold_fields, {"the chain split state", json::Strictness::kClosed}};

std::string name_side(const SplitSide& side) {
    return fmt::format("{} ({})", side.instance.empty() ? "the other instance" : side.instance,
                       side.nodes.empty() ? "its status lists its beacon nodes" : side.nodes);
}

}  // namespace

std::string render_stored_hold(const StoredHold& stored) {
    const std::optional<Acceptance>& acceptance = stored.state.acceptance;
    return kStoredHoldJson.render({stored, kHoldFileVersion, acceptance.has_value(), acceptance.value_or(Acceptance{})}) + "\n";
}

Result<StoredHold> parse_stored_hold(std::string_view json) {
    HOLDFAST_TRY(const HoldFileContent content, kStoredHoldJson.parse(json));
    if (content.version == 0 || content.version > kHoldFileVersion)
        return failure(ErrorCode::kMalformed, fmt::format("version {} is not supported", content.version));
    StoredHold stored{content.genesis_validators_root, content.state, content.other, content.revision};
    if (content.is_accepted) stored.state.acceptance = content.acceptance;
    if (content.version == 1) {
        const Slot newest = std::max(
            {stored.state.common_slot.value_or(Slot{}), stored.state.hold.value_or(Hold{}).since, content.acceptance.at});
        stored.revision = newest.value * StoredHold::kRevisionsPerSlot;
    }
    return stored;
}

std::string render_hold_note(const HoldState& state) {
    const std::optional<Slot> shared = state.shared_slot();
    const std::string common = shared ? "-" + to_string(*shared) : "";
    if (!state.hold) return state.acceptance ? fmt::format("{}-{}{}", kAcceptedNote, state.acceptance->at.value, common) : "";
    const std::string accepted = shared && state.acceptance ? "-" + to_string(state.acceptance->at) : "";
    return fmt::format("{}-{}{}{}", state.hold->since.value, state.hold->lost_percent, common, accepted);
}

HoldState parse_hold_note(std::string_view text) {
    const bool accepted = text.substr(0, text.find('-')) == kAcceptedNote;
    if (accepted) text.remove_prefix(std::min(text.size(), kAcceptedNote.size() + 1));
    std::vector<std::uint64_t> numbers;
    while (!text.empty()) {
        const std::string_view word = text.substr(0, text.find('-'));
        const Result<std::uint64_t> number = parse_decimal(word);
        if (!number) return {};
        numbers.push_back(number.value());
        text.remove_prefix(std::min(text.size(), word.size() + 1));
    }
    if (accepted && !numbers.empty())
        return {numbers.size() > 1 ? std::optional{Slot{numbers[1]}} : std::nullopt, std::nullopt,
                Acceptance{Slot{numbers[0]}}};
    if (numbers.size() < 2 || numbers[1] > 100) return {};
    return {numbers.size() > 2 ? std::optional{Slot{numbers[2]}} : std::nullopt, Hold{Slot{numbers[0]}, numbers[1]},
            numbers.size() > 3 ? std::optional{Acceptance{Slot{numbers[3]}}} : std::nullopt};
}

std::string describe_split_nodes(const std::vector<beacon::NodeState>& nodes) {
    std::string text;
    for (const beacon::NodeState& node : nodes) {
        if (node.removed) continue;
        const beacon::ConsensusClient client = beacon::identify_client(node.version);
        text += fmt::format("{}{} at {}", text.empty() ? "" : ", ",
                            client == beacon::ConsensusClient::kUnknown ? "an unknown client" : beacon::to_string(client),
                            net::origin(node.url));
    }
    return protection::SplitNote::clean(text);
}

std::string describe_hold(const HoldState& state, const SplitSide& held, const SplitSide& other,
                          std::uint64_t slots_per_epoch) {
    if (!state.hold) return {};
    if (state.acceptance) {
        return fmt::format(
            "{} is not known to follow the branch that the operator accepted in slot {}. Since slot {}, {} signs no "
            "attestation with a new source",
            name_side(held), state.acceptance->at.value, state.hold->since.value, held.instance);
    }
    const std::optional<Slot> shared = state.shared_slot();
    if (!shared) {
        return fmt::format(
            "{} signs no attestation: neither {} nor nine tenths of the stake are known to follow its chain. That chain lacks "
            "the last block that both followed, after a reorg or a resync, or the file chain-split.json was unreadable",
            name_side(held), name_side(other));
    }
    const std::uint64_t percent = state.hold->lost_percent;
    const std::string lost = percent == 0 ? "may have lost part" : fmt::format("lost {} %", percent);
    return fmt::format(
        "the chain of {} {} of its stake after slot {}, where {} stopped following it. "
        "Since slot {}, {} signs no attestation with source epoch {} or later",
        name_side(held), lost, shared->value, name_side(other), state.hold->since.value, held.instance,
        state.first_new_source(slots_per_epoch).value);
}

}  // namespace holdfast::validator
