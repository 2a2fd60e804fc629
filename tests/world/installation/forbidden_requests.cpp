#include "tests/world/installation/forbidden_requests.hpp"

#include <algorithm>
#include <optional>

namespace holdfast::world {

namespace {

using protection::AttestationMark;
using protection::BlockMark;

enum class Forbidden : std::uint8_t {
    kDoubleVote,
    kUnknownRoot,
    kOlderTarget,
    kSurroundVote,
    kFutureTarget,
    kSourceAfterTarget,
    kHaltedKey,
    kSecondBlock,
    kOlderBlock,
    kFutureBlock,
};
constexpr std::array kForbiddenNames{"double vote",          "double vote without a root", "older target", "surround vote",
                                     "target in the future", "source after target",        "halted key",   "second block",
                                     "older block",          "block in the future"};
// Beyond any clock error that is drawn.
constexpr std::uint64_t kFarEpochs = 100;

Root other_root() {
    Root root;
    root.bytes.fill(0xCC);
    return root;
}

// The protectors must know what the installation signed, and what was signed before an import or the lift of a named key.
template <class Message>
std::vector<Message> known_messages(const World& world, const std::vector<Message>& all, std::uint64_t key) {
    std::vector<Message> known;
    std::ranges::copy_if(all, std::back_inserter(known), [&](const Message& made) {
        const auto imports = [&](const Act& act) {
            const bool enters = act.kind == Act::Kind::kImport || (act.kind == Act::Kind::kLift && act.value == 0);
            return enters && act.confirmed && act.begin > made.time && std::ranges::count(act.keys, key) != 0;
        };
        if (made.key != key || made.time > world.now() - 2 * kSlotTime) return false;
        return made.instance != kForeignSigner || std::ranges::any_of(world.recording.acts, imports);
    });
    return known;
}

bool is_halted(const Installation& installation, std::uint64_t key) {
    const auto is_recent = [&](const Act& act) {
        const bool matters = act.kind == Act::Kind::kHalt || act.kind == Act::Kind::kRecordsLost;
        return matters && act.end > installation.world.now() - installation.scenario.epoch_time();
    };
    return installation.halted[key] && installation.hosts.damaged.empty() &&
           std::ranges::none_of(installation.world.recording.acts, is_recent);
}

std::optional<AttestationMark> attestation_for(const Installation& installation, std::uint64_t key, Forbidden kind) {
    const World& world = installation.world;
    const std::vector<Recording::Attestation> known = known_messages(world, world.recording.attestations, key);
    if (known.empty()) return std::nullopt;
    const Recording::Attestation& made = known.back();
    const std::uint64_t epoch = slot_at(world.now()) / installation.scenario.epoch_slots();
    const auto mark = [](std::uint64_t source, std::uint64_t target, bool applies = true) {
        return applies ? std::optional{AttestationMark{Epoch{source}, Epoch{target}, other_root()}} : std::nullopt;
    };
    switch (kind) {
        case Forbidden::kUnknownRoot: return AttestationMark{Epoch{made.source}, Epoch{made.target}, Root{}};
        case Forbidden::kOlderTarget: return mark(made.source, made.target - 1, made.source < made.target);
        case Forbidden::kSurroundVote: return mark(0, epoch, made.source > 0 && made.target < epoch);
        case Forbidden::kFutureTarget: return mark(epoch, epoch + kFarEpochs);
        case Forbidden::kSourceAfterTarget: return mark(epoch + 1, epoch);
        case Forbidden::kHaltedKey: return mark(made.source, epoch, is_halted(installation, key));
        default: return mark(made.source, made.target);
    }
}

std::optional<BlockMark> block_for(const World& world, std::uint64_t key, Forbidden kind) {
    const std::vector<Recording::Block> known = known_messages(world, world.recording.blocks, key);
    if (known.empty()) return std::nullopt;
    const std::uint64_t slot = known.back().slot - (kind == Forbidden::kOlderBlock ? 1 : 0);
    return BlockMark{Slot{kind == Forbidden::kFutureBlock ? slot + kFarEpochs * world.scenario.epoch_slots() : slot},
                     other_root()};
}

}  // namespace

ForbiddenRequest forbidden_request(const Installation& installation, const protection::RequestHead& head, std::uint64_t number,
                                   bool with_blocks) {
    const std::size_t index =
        number % (with_blocks ? kForbiddenNames.size() : static_cast<std::size_t>(Forbidden::kSecondBlock));
    const auto kind = static_cast<Forbidden>(index);
    const bool blocks = kind >= Forbidden::kSecondBlock;
    ForbiddenRequest request{kForbiddenNames.at(index), blocks ? "/v1/blocks" : "/v1/attestations", {}, {}};
    std::vector<PublicKey> keys;
    std::vector<AttestationMark> attestations;
    std::vector<BlockMark> proposals;
    for (std::uint64_t key = 0; key < std::min<std::uint64_t>(installation.scenario.keys, 64); ++key) {
        const std::optional<AttestationMark> attestation = blocks ? std::nullopt : attestation_for(installation, key, kind);
        const std::optional<BlockMark> block = blocks ? block_for(installation.world, key, kind) : std::nullopt;
        if (attestation) attestations.push_back(*attestation);
        if (block) proposals.push_back(*block);
        if (!attestation && !block) continue;
        request.keys.push_back(key);
        keys.push_back(installation.world.chain().public_key(key));
    }
    if (keys.empty()) return request;
    request.body = blocks ? protection::wire::encode_block_request(head, keys, proposals)
                          : protection::wire::encode_attestation_request(head, keys, attestations);
    return request;
}

}  // namespace holdfast::world
