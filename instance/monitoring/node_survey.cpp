#include "instance/monitoring/node_survey.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "shared/beacon/clients/unsupported_route.hpp"
#include "shared/beacon/liveness_epoch.hpp"

namespace holdfast::instance {

namespace {

using beacon::Ability;

// A node that rejects the event stream does so immediately.
constexpr Duration kEventsRejectionWait = std::chrono::seconds{1};
constexpr Duration kEventsPollInterval = std::chrono::milliseconds{50};

struct ProbePlan {
    SurveyOptions options;
    Slot slot;
    Epoch epoch;
    ethereum::ForkName fork{};
    bool gloas{false};  // now or in the next epoch
    Duration timeout{};
    Epoch liveness_epoch{};
};

struct EventProbe {
    bool received{false};
    std::optional<Result<void>> ended{};
};

Task<void> follow(beacon::BeaconNode& node, std::shared_ptr<EventProbe> probe) {
    std::function<void(beacon::NodeEvent)> on_event = [probe](const beacon::NodeEvent&) { probe->received = true; };
    Result<void> ended = co_await node.follow_events(std::move(on_event));
    probe->ended = std::move(ended);
}

Task<Result<void>> try_events(Executor executor, Clock& clock, beacon::BeaconNode& node) {
    const auto probe = std::make_shared<EventProbe>();
    TaskGroup group{std::move(executor)};
    group.spawn("event stream probe", follow(node, probe));
    const SteadyTime until = clock.steady() + kEventsRejectionWait;
    while (!probe->received && !probe->ended && clock.steady() < until) co_await sleep_for(clock, kEventsPollInterval);
    group.cancel();
    co_await group.join();
    const bool refused = !probe->received && probe->ended && !*probe->ended;
    if (refused && probe->ended->error().code != ErrorCode::kCancelled) co_return probe->ended->error();
    co_return success();
}

class Surveyor {
public:
    Surveyor(Executor executor, Clock& clock, beacon::BeaconNode& node, ProbePlan plan, NodeReport report)
        : executor_{std::move(executor)}, clock_{clock}, node_{node}, plan_{std::move(plan)}, report_{std::move(report)} {}

    Task<void> run() {
        co_await probe_duties();
        co_await probe_data();
        co_await probe_headers();
        co_await probe_extras();
        if (plan_.gloas) co_await probe_gloas();
        const Result<void> events = co_await try_events(executor_, clock_, node_);
        note(Ability::kEvents, events);
    }
    [[nodiscard]] const NodeReport& report() const { return report_; }

private:
    Executor executor_;
    Clock& clock_;
    beacon::BeaconNode& node_;
    ProbePlan plan_;
    NodeReport report_;

    Task<void> probe_duties() {
        std::vector<ValidatorIndex> ours = plan_.options.validators;
        const auto attesters = co_await node_.attester_duties(plan_.epoch, std::move(ours), until());
        note(Ability::kAttesterDuties, attesters);
        const auto proposers = co_await node_.proposer_duties(plan_.epoch, until());
        note(Ability::kProposerDuties, proposers);
        ours = plan_.options.validators;
        const auto members = co_await node_.sync_duties(plan_.epoch, std::move(ours), until());
        note(Ability::kSyncDuties, members);
    }
    Task<void> probe_data() {
        const auto data = co_await node_.attestation_data(plan_.slot, until());
        note(Ability::kAttestationData, data);
        // Has no RANDAO reveal, so no node starts to build. Prysm would delete the current slot's attestations from its pool.
        beacon::BlockRequest request;
        request.slot = Slot{plan_.slot.value - std::min<std::uint64_t>(plan_.slot.value, 1)};
        request.fork = plan_.fork;
        const auto block = co_await node_.produce_block(request, until());
        note_call(Ability::kBlocks, block);
    }
    // A missing route looks like an empty slot, so the probe names a slot that has a block.
    Task<void> probe_headers() {
        const Result<beacon::SyncStatus> status = co_await node_.syncing(until());
        if (!status) co_return;
        std::string slot = to_string(status.value().head_slot);
        const Result<Root> root = co_await node_.block_root(std::move(slot), until());
        note(Ability::kBlockHeaders, root);
    }
    Task<void> probe_extras() {
        if (plan_.options.liveness) {
            std::vector<ValidatorIndex> ours = plan_.options.validators;
            const auto live = co_await node_.liveness(plan_.liveness_epoch, std::move(ours), until());
            note(Ability::kLiveness, live);
        }
        if (plan_.options.builders) {
            const Result<void> registered = co_await node_.register_validators(none_, until());
            // Prysm checks first that it has a builder.
            if (!registered && registered.error().message.contains("registration request is empty")) co_return;
            note(Ability::kBuilders, registered);
        }
    }
    Task<void> probe_gloas() {
        std::vector<ValidatorIndex> ours = plan_.options.validators;
        const auto duties = co_await node_.ptc_duties(plan_.epoch, std::move(ours), until());
        // Before the fork there are no such duties, so only the route is checked.
        if (plan_.fork >= ethereum::ForkName::kGloas) {
            note(Ability::kPayloadDuties, duties);
        } else {
            note_call(Ability::kPayloadDuties, duties);
        }
        const Result<void> published = co_await node_.publish_preferences(none_, ethereum::ForkName::kGloas, until());
        note_call(Ability::kPreferences, published);
    }

    const std::shared_ptr<const std::string> none_{std::make_shared<const std::string>("[]")};

    [[nodiscard]] SteadyTime until() const { return clock_.steady() + plan_.timeout; }
    template <class T>
    void note(Ability ability, const Result<T>& response) {
        if (!response) report_.lacks.push_back({ability, response.error()});
    }
    template <class T>
    void note_call(Ability ability, const Result<T>& response) {
        if (!response && beacon::is_unsupported_route(response.error())) report_.lacks.push_back({ability, response.error()});
    }
};

// The coroutine keeps the surveyor alive while it runs.
Task<void> survey(std::shared_ptr<Surveyor> surveyor) { co_await surveyor->run(); }

bool ends_duty(Ability ability) {
    switch (ability) {
        case Ability::kAttesterDuties:
        case Ability::kProposerDuties:
        case Ability::kSyncDuties:
        case Ability::kAttestationData:
        case Ability::kBlocks:
        case Ability::kPayloadDuties: return true;
        case Ability::kEvents:
        case Ability::kBlockHeaders:
        case Ability::kLiveness:
        case Ability::kBuilders:
        case Ability::kPreferences: return false;
    }
    return true;
}

}  // namespace

Task<std::vector<NodeReport>> survey_nodes(Executor executor, Clock& clock, beacon::BeaconNodes& nodes, SurveyOptions options,
                                           Duration call_timeout) {
    const ethereum::ChainSpec& spec = nodes.spec();
    const ethereum::SlotClock slots{spec, nodes.genesis().time};
    // Prysm gives attestation data for the current slot only, so one that is about to end is skipped.
    const Slot slot = slots.slot_at(clock.now() + spec.slot_duration() / 4);
    co_await sleep_until(clock, slots.start_of(slot) + spec.attestation_due(slot));
    if (options.validators.empty()) options.validators.push_back(ValidatorIndex{0});
    ProbePlan plan{std::move(options), slot, spec.epoch_of(slot), {}, false, call_timeout};
    plan.liveness_epoch = beacon::newest_liveness_epoch(nodes, plan.epoch);
    plan.fork = spec.fork_at(plan.epoch).name;
    plan.gloas = spec.fork_at(plan.epoch + 1).name >= ethereum::ForkName::kGloas;
    std::vector<std::shared_ptr<Surveyor>> surveyors;
    TaskGroup probes{executor};
    for (const beacon::NodeState& state : nodes.states()) {
        if (state.fitness != beacon::Fitness::kFit) continue;
        const NodeReport empty{state.index, state.version, {}};
        surveyors.push_back(std::make_shared<Surveyor>(executor, clock, nodes.node(state.index), plan, empty));
        probes.spawn("beacon node survey", survey(surveyors.back()));
    }
    co_await probes.join();
    std::vector<NodeReport> reports;
    reports.reserve(surveyors.size());
    for (const auto& surveyor : surveyors) reports.push_back(surveyor->report());
    co_return reports;
}

std::vector<Shortage> find_shortages(const std::vector<NodeReport>& reports, std::size_t threshold) {
    std::map<Ability, std::size_t> lacking;
    for (const NodeReport& report : reports) {
        for (const MissingAbility& lack : report.lacks) ++lacking[lack.ability];
    }
    std::vector<Shortage> shortages;
    for (const auto& [ability, count] : lacking) {
        const bool agree = ability == Ability::kAttestationData || ability == Ability::kLiveness;
        Shortage shortage{ability, reports.size() - count, agree ? threshold : 1, ends_duty(ability)};
        if (ability == Ability::kBlockHeaders) shortage.need = reports.size();
        if (shortage.have < shortage.need) shortages.push_back(shortage);
    }
    return shortages;
}

}  // namespace holdfast::instance
