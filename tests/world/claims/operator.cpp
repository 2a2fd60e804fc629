#include "tests/world/claims/operator.hpp"

#include <sstream>

#include "shared/base/assert.hpp"
#include "shared/base/time_text.hpp"
#include "tests/world/claims/notices.hpp"
#include "tests/world/claims/reader.hpp"
#include "tests/world/installation/hosts.hpp"
#include "tests/world/installation/layout.hpp"
#include "tests/world/machine_faults.hpp"

namespace holdfast::world {

namespace {

constexpr std::uint16_t kPingPort = 8082;
constexpr std::uint64_t kObservedSlots = 10;
// From the start of a reboot, which stops the beacon node first.
constexpr Time kProgramsStopAfter = std::chrono::seconds{2};
constexpr Time kMachineBackAfter = std::chrono::seconds{72};
constexpr Time kNodeBackAfter = std::chrono::minutes{3};

class ClaimOperator {
public:
    ClaimOperator(World& world, const ClaimTrial& trial, bool acts, ClaimRecord& record)
        : world_{world}, trial_{trial}, acts_{acts}, record_{record} {
        world.ping_url = url_of(operator_machine(world), kPingPort) + "/ping";
        Process& process = shell_.process();
        process.call([&] {
            pings_.emplace(process.executor(), process.clock(), net::HttpServerOptions{},
                           [this](const net::ServerRequest&) { return receive_ping(); });
            const bool listens = pings_->listen("0.0.0.0", kPingPort).has_value();
            HOLDFAST_ASSERT(listens);
        });
        shell_.spawn(run());
    }

private:
    World& world_;
    const ClaimTrial& trial_;
    bool acts_;
    ClaimRecord& record_;
    const Scenario& scenario_{world_.scenario};
    Shell& shell_{world_.add<Shell>()};
    ClaimReader reader_{shell_};
    std::optional<net::HttpServer> pings_;

    Task<net::Reply> receive_ping() {
        world_.trace("monitor", "ping");
        record_.pings.push_back(world_.now());
        co_return net::make_response(200, "text/plain", "");
    }

    Task<void> wait_until(Time time) { return shell_.wait(time - world_.now()); }
    [[nodiscard]] std::size_t draw(std::uint64_t which, std::size_t count) const { return mix(scenario_.seed, which) % count; }

    Task<void> run() {
        const LastingConditions conditions = lasting_conditions(trial_);
        co_await wait_until(conditions.noticed);
        co_await reader_.read(record_, trial_.claim);
        if (conditions.scenario.faults.empty() && conditions.scenario.actions.empty()) co_await await_positive_claims();
        record_.drawn = draw_statement();
        if (record_.drawn) co_await test(*record_.drawn);
        if (!scenario_.is_cluster() && (!trial_.claim || trial_.claim >= Claim::kPing)) co_await repair();
        co_await wait_until(start_of(slot_at(world_.now() + kSlotTime / 2)) + kSlotTime / 2);
        record_.end = world_.now();
        world_.finish();
    }

    [[nodiscard]] bool is_expected_when_healthy(Claim claim) const {
        if (claim == Claim::kDrill) return scenario_.on_duty == 0;
        if (claim != Claim::kRestart) return claim != Claim::kAdvice;
        const bool has_gaps = scenario_.mainnet != 0 && scenario_.active_keys() == 1 && scenario_.sync_committee == 0;
        return scenario_.instances() == 1 ? has_gaps : scenario_.protectors > scenario_.quorum();
    }

    // A proposal or a late block may withdraw a claim for a moment, so the operator asks again.
    Task<void> await_positive_claims() {
        record_.withheld = record_.possible;
        for (const Time end = world_.now() + 3 * scenario_.epoch_time();;) {
            std::erase_if(record_.withheld, [this](const Statement& statement) {
                return !is_expected_when_healthy(statement.claim) || std::ranges::count(record_.made, statement) != 0;
            });
            if (record_.withheld.empty() || world_.now() > end) co_return;
            co_await shell_.wait(kSlotTime);
            co_await reader_.read(record_, trial_.claim);
        }
    }

    // A standby cannot know whether its messages would be published, nor a protector what becomes of its responses.
    [[nodiscard]] bool can_be_known(Claim claim) const {
        using enum FaultKind;
        if (claim == Claim::kProtectionWait) return world_.active(kLoseResponses) == nullptr;
        return claim == Claim::kNoAction || claim == Claim::kAdvice || world_.active(kNoGossip) == nullptr;
    }

    // Each claim is equally likely, however many instances make it. Advice is rare, so it is always followed.
    [[nodiscard]] std::optional<Statement> draw_statement() const {
        std::map<Claim, std::vector<std::size_t>> targets;
        for (const auto& [claim, target] : record_.made) {
            if (can_be_known(claim) && trial_.target.value_or(target) == target) targets[claim].push_back(target);
        }
        if (targets.empty()) return std::nullopt;
        auto drawn = targets.find(Claim::kAdvice);
        if (drawn == targets.end()) drawn = std::next(targets.begin(), static_cast<std::ptrdiff_t>(draw(13, targets.size())));
        return Statement{drawn->first, drawn->second.at(draw(14, drawn->second.size()))};
    }

    // By the heartbeats that the protectors received.
    [[nodiscard]] std::size_t instance_on_duty() const {
        std::size_t instance = 0;
        for (const Recording::DutyChange& change : world_.recording.duty_changes) {
            if (change.on_duty) instance = change.instance;
        }
        return instance;
    }

    [[nodiscard]] std::uint64_t own_nodes(std::size_t machine) const {
        std::uint64_t nodes = 0;
        if (scenario_.installed == 0 || machine >= scenario_.instances()) return nodes;
        for (const std::size_t node : scenario_.nodes_of(machine)) nodes |= bit_of(node);
        return nodes;
    }

    // Without an end, the fault lasts until the repair.
    void cause(FaultKind kind, std::uint64_t targets, std::optional<Time> end = std::nullopt) {
        const Time length = end.value_or(start_of(scenario_.end_slot())) - world_.now();
        if (acts_ && targets != 0 && length > Time{}) world_.add_fault({kind, targets, world_.now(), length});
    }

    void cause_single_failure() {
        using enum FaultKind;
        const std::size_t machine = draw(15, scenario_.protectors);
        const std::size_t next = (machine + 1) % scenario_.protectors;
        const std::array<std::pair<FaultKind, std::uint64_t>, 5> failures{
            {{kPowerCut, bit_of(machine)},
             {kProtectorDown, bit_of(machine)},
             {kKill, bit_of(draw(15, kInstances))},
             {kNodeDown, bit_of(draw(15, scenario_.node_count()))},
             {kCutLinks, link_bit(machine, next) | link_bit(next, machine)}}};
        const auto [kind, targets] = failures.at(draw(16, failures.size()));
        cause(kind, targets);
    }

    Task<void> reboot(std::size_t machine, Time downtime) {
        const Time back = world_.now() + std::min(downtime, kMachineBackAfter);
        // The return of duty is observed too.
        record_.end_slot = std::max(record_.end_slot, slot_at(world_.now() + downtime) + 2 * kSlotsPerFault);
        cause(FaultKind::kNodeDown, own_nodes(machine), world_.now() + downtime);
        co_await shell_.wait(kProgramsStopAfter);
        if (machine < scenario_.instances()) cause(FaultKind::kStop, bit_of(machine), back);
        const auto is_stopping = [machine](const Act& act) {
            return act.kind == Act::Kind::kShutdown && act.hits(machine) && !act.confirmed;
        };
        for (bool stopping = true; stopping && world_.now() < back;) {
            co_await shell_.wait(kSlotTime / 24);
            stopping = std::ranges::any_of(world_.recording.acts, is_stopping);
        }
        if (scenario_.installed != 0) cause(FaultKind::kPowerCut, bit_of(machine), back);
    }

    // A single machine is safe for a stated time. It is back a slot before that ends.
    [[nodiscard]] Time safe_downtime() const {
        const Json::Value& stated = part(part(reader_.status(0), "restart"), "idle_ms");
        if (scenario_.instances() > 1 || !stated.isNumeric()) return kNodeBackAfter;
        const std::chrono::milliseconds idle{static_cast<std::int64_t>(stated.asDouble())};
        return std::max<Time>(idle - kSlotTime, 2 * kProgramsStopAfter);
    }

    // `protection wait` says nothing of a failover, so on the machine on duty only the protector stops.
    Task<void> stop_protector(std::size_t protector) {
        if (scenario_.installed != 0 && protector != instance_on_duty()) {
            co_await reboot(protector, kMachineBackAfter);
        } else {
            cause(FaultKind::kProtectorDown, bit_of(protector));
        }
    }

    // The drill says nothing of a spare protector, or of a pause.
    Task<void> replace_primary() {
        cause(FaultKind::kKill, bit_of(0));
        cause(FaultKind::kNodeDown, own_nodes(0));
        if (std::ranges::count(world_.recording.acts, Act::Kind::kPause, &Act::kind) != 0)
            co_await reader_.run_at(1, "failover --force");
    }

    Task<void> lift_halts() {
        constexpr std::size_t kKeyLength = 98;
        co_await reader_.run_protection("protection lift --all");
        const Shell::Output halts = co_await reader_.run_protection("protection halts");
        std::string command = "protection lift";
        std::istringstream words{halts.text};
        for (std::string word; words >> word;) command += word.size() == kKeyLength && word.starts_with("0x") ? " " + word : "";
        co_await reader_.run_protection(command);
    }

    Task<void> follow_advice(std::size_t instance) {
        const std::string command = reader_.advised_command(instance);
        if (command == "resume") co_await reader_.run_at(instance, command);
        if (command == "protection lift") co_await lift_halts();
        if (command == "protection complete") co_await reader_.run_protection("protection complete --all --nothing-missing");
        co_await shell_.wait(start_of(kSlotsPerFault));
        co_await reader_.read_status(instance);
        if (reader_.advised_command(instance) == command)
            record_.remaining_advice = text_in(reader_.verdict(instance), "action");
    }

    Task<void> test(Statement statement) {
        using enum Claim;
        const auto [claim, target] = statement;
        world_.trace("CLAIM", "the operator acts on " + name_of(claim) + ", target " + std::to_string(target));
        if (claim == kAdvice) co_return co_await follow_advice(target);
        const Json::Value& verdict = reader_.verdict(claim == kProtectionWait ? instance_on_duty() : target);
        const Result<WallTime> stated = parse_time(text_in(verdict, "signing_from"));
        record_.all_keys_work = bool_in(verdict, "signing") && text_in(verdict, "action").empty();
        record_.first_slot = std::max(slot_at(world_.now()), stated ? slot_at(stated.value() - kGenesis) : 0);
        record_.end_slot = record_.first_slot + kObservedSlots;
        const FaultKind power = scenario_.installed != 0 ? FaultKind::kPowerCut : FaultKind::kPowerOff;
        if (claim == kFailover) cause(power, bit_of(instance_on_duty()));
        if (claim == kRestart) co_await reboot(target, safe_downtime());
        if (claim == kProtectionWait) co_await stop_protector(target);
        if (claim == kSingleFailure) cause_single_failure();
        if (claim == kDrill) co_await replace_primary();
        if (scenario_.is_cluster()) cause(power, spare_peers(scenario_));
        co_await observe();
    }

    // With few validators, the observation continues until an attestation was due that the action's own cost cannot excuse.
    Task<void> observe() {
        std::uint64_t slot = record_.first_slot + kSlotsPerFault + 1;
        for (const std::uint64_t last = slot + 2 * scenario_.epoch_slots(); slot < last; ++slot) {
            co_await wait_until(start_of(slot));
            if (world_.chain().has_attester(slot)) break;
        }
        record_.end_slot = std::max(record_.end_slot, slot + 1);
        co_await wait_until(start_of(record_.end_slot) + kSlotTime / 3);
    }

    Task<void> repair() {
        if (needs_command(scenario_, world_.recording)) co_return;
        world_.end_lasting_faults();
        Time repaired = world_.now();
        for (const Fault& fault : scenario_.faults) repaired = std::max(repaired, fault.end());
        record_.repaired = repaired;
        const auto is_settled = [this] {
            return open_warnings(world_.recording).empty() && has_recent_ping(scenario_, record_.pings, world_.now());
        };
        const Time end = repaired + recovery_time(scenario_);
        while (!is_settled() && !needs_command(scenario_, world_.recording) && world_.now() < end)
            co_await shell_.wait(kSlotTime);
    }
};

}  // namespace

void add_claim_operator(World& world, const ClaimTrial& trial, bool acts, ClaimRecord& record) {
    world.add<ClaimOperator>(trial, acts, record);
}

}  // namespace holdfast::world
