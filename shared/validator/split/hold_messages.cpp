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

void stored_hold_fields(json::Fields& fields, StoredHold& stored) {
    fields.required("version", stored.version, json::kCount);
    fields.required("genesis_validators_root", stored.genesis_validators_root);
    fields.omit_empty("common_slot", stored.state.common_slot);
    fields.omit_empty("common_root", stored.state.common_root);
    fields.omit_empty("common_missing", stored.state.common_missing);
    fields.omit_empty("hold", stored.state.hold, kHoldJson);
    fields.required("suspended", stored.state.suspended);
    fields.written_if(stored.state.suspended, "suspended_slot", stored.state.suspended_at);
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

std::string render_stored_hold(const StoredHold& stored) { return kStoredHoldJson.render(stored) + "\n"; }

Result<StoredHold> parse_stored_hold(std::string_view json) {
    HOLDFAST_TRY(StoredHold stored, kStoredHoldJson.parse(json));
    if (stored.version != StoredHold::kVersion)
        return failure(ErrorCode::kMalformed, fmt::format("version {} is not supported", stored.version));
    return stored;
}

std::string render_hold_note(const HoldState& state) {
    const std::optional<Slot> shared = state.shared_slot();
    const std::string common = shared ? "-" + to_string(*shared) : "";
    if (state.hold) return fmt::format("{}-{}{}", state.hold->since.value, state.hold->lost_percent, common);
    return state.suspended ? fmt::format("{}-{}{}", kAcceptedNote, state.suspended_at.value, common) : "";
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
        return {numbers.size() > 1 ? std::optional{Slot{numbers[1]}} : std::nullopt, std::nullopt, true, Slot{numbers[0]}};
    if (numbers.size() < 2 || numbers[1] > 100) return {};
    return {numbers.size() > 2 ? std::optional{Slot{numbers[2]}} : std::nullopt, Hold{Slot{numbers[0]}, numbers[1]}};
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
