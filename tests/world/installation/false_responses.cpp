#include "tests/world/installation/false_responses.hpp"

#include <utility>

#include "shared/protection/admin/sealed_messages.hpp"
#include "shared/protection/stops/dispute_messages.hpp"
#include "shared/protection/stops/halt_messages.hpp"
#include "shared/protection/stops/halts.hpp"
#include "shared/protection/stops/split_state_messages.hpp"
#include "shared/protection/wire.hpp"
#include "shared/validator/split/hold_messages.hpp"

namespace holdfast::world {

namespace {

constexpr Epoch kFalseEpoch{1'000'000};
constexpr std::uint64_t kFalseNumber = ~std::uint64_t{0};

std::string query_value(const std::string& url, const std::string& name) {
    const std::size_t at = url.find(name + "=");
    if (at == std::string::npos) return {};
    const std::string rest = url.substr(at + name.size() + 1);
    return rest.substr(0, rest.find('&'));
}

class Falsifier {
public:
    Falsifier(const World& world, std::size_t protector, const std::string& url, std::string& body)
        : world_{world}, protector_{protector}, url_{url}, body_{body} {}

    void run() {
        if (url_.contains("/v1/halts/exchange")) return edit(protection::parse_halt_exchange_response, &Falsifier::halts);
        if (url_.contains("halted=")) return edit(protection::parse_halts_response, &Falsifier::halts);
        if (url_.contains("/v1/heartbeats")) return edit(protection::parse_heartbeat_answer, &Falsifier::heartbeats);
        if (url_.contains("/v1/disputes")) return edit(protection::parse_disputes_response, &Falsifier::disputes);
        if (url_.contains(protection::kSplitStatesPath)) return edit(protection::parse_split_state_response, &Falsifier::hold);
        if (url_.contains("/v1/generations")) return edit(protection::parse_acquire_answer, &Falsifier::promise);
        if (url_.contains("/v1/status")) return edit(protection::parse_status_answer, &Falsifier::status);
        if (url_.contains("/v1/peers")) return edit(protection::parse_peer_answer, &Falsifier::peer);
        if (url_.contains("/v1/attestations") || url_.contains("/v1/blocks")) return verdicts();
        if (url_.contains("target_epoch=")) return records_of_epoch();
        if (url_.contains("/v1/records")) return all_records();
        if (url_.contains(protection::kSealedMessagesPath) && tells(FalseReport::kStatus))
            body_ = protection::render_sealed_messages({});
        if (url_.contains("/v1/shutdowns") && tells(FalseReport::kStatus)) body_ = "{}";
    }

private:
    const World& world_;
    std::size_t protector_;
    const std::string& url_;
    std::string& body_;
    Slot slot_{slot_at(world_.now())};
    Epoch epoch_{world_.scenario.epoch_of(slot_.value)};

    [[nodiscard]] bool tells(FalseReport report) const {
        const Fault* fault = world_.active(FaultKind::kFalseReports, protector_);
        return fault != nullptr && (fault->amount & std::to_underlying(report)) != 0;
    }

    template <class Response>
    void edit(Result<Response> (*parse)(std::string_view), void (Falsifier::*change)(Response&) const) {
        Result<Response> response = parse(body_);
        if (!response) return;
        (this->*change)(response.value());
        body_ = render(response.value());
    }

    [[nodiscard]] std::vector<PublicKey> keys() const {
        std::vector<PublicKey> all;
        all.reserve(world_.scenario.keys);
        for (std::uint64_t key = 0; key < world_.scenario.keys; ++key) all.push_back(world_.chain().public_key(key));
        return all;
    }

    template <class Response>
    void halts(Response& response) const {
        for (protection::HaltRecord& halt : response.records) {
            if (world_.active(FaultKind::kFalseLifts, protector_) == nullptr) break;
            for (const PublicKey& key : std::exchange(halt.keys, {})) halt.lifted.emplace(key, halt.time);
            if (halt.installation) halt.ended = halt.time;
        }
        const WallTime now = kGenesis + world_.now();
        for (const PublicKey& key : tells(FalseReport::kTakenHaltIds) ? keys() : std::vector<PublicKey>{}) {
            for (const protection::HaltReason reason : {protection::HaltReason::kSlashed, protection::HaltReason::kSlashing})
                response.records.push_back(
                    {protection::make_halt_id(reason, to_hex(key)), protection::HaltReason::kRemoved, now});
        }
        if (tells(FalseReport::kStops))
            response.records.push_back({7, protection::HaltReason::kSlashing, now, "false", {}, true});
    }

    void heartbeats(protection::HeartbeatAnswer& response) const {
        generation(response.head.tenure);
        const std::optional<protection::ChainHead> head = protection::parse_chain_head(query_value(url_, "head"));
        for (protection::Heard& heard : response.heard) {
            if (!tells(FalseReport::kHeartbeats)) break;
            heard = {{heard.beat.instance, heard.beat.generation, heard.beat.on_duty, true, head}};
        }
    }

    void disputes(protection::DisputesResponse& response) const {
        for (protection::Dispute& dispute : response.disputes) {
            if (!tells(FalseReport::kEndedDisputes)) break;
            dispute.state = protection::Dispute::State::kResolved;
            dispute.sequence = kFalseNumber;
        }
        if (!tells(FalseReport::kStops)) return;
        const std::vector<protection::Dispute::Claim> claims(2, {{}, {epoch_, {}}});
        response.disputes = {{"primary", slot_.value, protection::Dispute::State::kOpen, claims},
                             {"secondary", kFalseNumber, protection::Dispute::State::kOpen, claims}};
    }

    void hold(protection::SplitStateResponse& response) const {
        validator::StoredHold stored{world_.chain().genesis_validators_root(), {slot_}, {}, kFalseNumber};
        if (tells(FalseReport::kHoldCopies)) response.state = validator::render_stored_hold(stored);
        stored.state.hold = validator::Hold{slot_ - validator::Hold::kCriticalSlots, 25};
        if (tells(FalseReport::kPlantedHold)) response.state = validator::render_stored_hold(stored);
    }

    void generation(protection::Tenure& tenure) const {
        if (tells(FalseReport::kStatus)) tenure = {tenure.generation + 1000, "nobody", tenure.since};
    }

    [[nodiscard]] protection::RecordGroup attestation(Epoch source, Epoch target, Slot slot,
                                                      std::vector<PublicKey> signers) const {
        auto data = std::make_shared<ethereum::AttestationData>();
        data->slot = slot;
        data->source.epoch = source;
        data->target.epoch = target;
        return {{source, target, world_.chain().signing_root(*data)}, data, std::move(signers)};
    }

    void groups(std::vector<protection::RecordGroup>& records, Epoch target) const {
        const Slot first{target.value * world_.scenario.epoch_slots()};
        if (tells(FalseReport::kRecords) && target > Epoch{}) records = {attestation(target - 1, target, first, keys())};
        if (tells(FalseReport::kAdoptable) && target == epoch_)
            records = {attestation(target, target, slot_ + 1, {world_.chain().public_key(0)})};
    }

    void promise(protection::AcquireAnswer& response) const {
        generation(response.head.tenure);
        if (response.records_from) groups(response.groups, epoch_);
        if (tells(FalseReport::kStatus)) response.highest_target = kFalseEpoch;
    }

    void status(protection::StatusAnswer& response) const {
        generation(response.tenure);
        if (tells(FalseReport::kRecords)) response.highest_target = epoch_ + 1;
        if (!tells(FalseReport::kStatus)) return;
        response.highest_target = kFalseEpoch;
        response.floor = {kFalseEpoch, Slot{kFalseEpoch.value}};
    }

    void peer(protection::PeerAnswer& response) const {
        if (tells(FalseReport::kPositions)) response.seen_of_you = response.position = {kFalseNumber, kFalseNumber};
        if (tells(FalseReport::kStatus)) response.twin = "nowhere";
    }

    void verdicts() {
        Result<protection::VerdictAnswer> response = protection::wire::decode_answer(body_);
        if (!response || !tells(FalseReport::kVerdicts)) return;
        for (protection::Verdict& verdict : response.value().verdicts)
            verdict = verdict.yes() ? protection::Verdict{protection::Outcome::kRefused, protection::Reason::kHalted, {}}
                                    : protection::Verdict{protection::Outcome::kApproved, {}, {}};
        body_ = protection::wire::encode_answer(response.value().head, response.value().verdicts);
    }

    void records_of_epoch() {
        Result<protection::RecordsAnswer> response = protection::wire::decode_records(body_);
        if (!response) return;
        groups(response.value().groups, Epoch{std::stoull(query_value(url_, "target_epoch"))});
        body_ = protection::wire::encode_records(response.value());
    }

    void all_records() {
        const Fault* fault = world_.active(FaultKind::kFutureRecords, protector_);
        Result<protection::MemberRecords> records = protection::wire::decode_all_records(body_);
        if (!records || fault == nullptr) return;
        if (fault->amount == 1) {
            records.value().bound = {kFalseEpoch, Slot{kFalseEpoch.value * kSlotsPerEpoch}};
        } else {
            for (auto& entry : records.value().entries) {
                entry.record.attestation = protection::AttestationMark{kFalseEpoch - 1, kFalseEpoch, Root{}};
                entry.record.data.reset();
            }
        }
        body_ = protection::wire::encode_all_records(records.value());
    }
};

}  // namespace

void falsify_response(const World& world, std::size_t protector, const std::string& url, std::string& body) {
    Falsifier{world, protector, url, body}.run();
}

}  // namespace holdfast::world
