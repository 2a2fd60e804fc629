#include "tests/world/claims/reader.hpp"

#include <bit>

#include "tests/world/installation/hosts.hpp"
#include "tests/world/installation/layout.hpp"

namespace holdfast::world {

namespace {

std::vector<Statement> possible_statements(const Scenario& scenario) {
    using enum Claim;
    std::vector<Statement> all;
    const auto add = [&all](Claim claim, std::size_t targets) {
        for (std::size_t target = 0; target < targets; ++target) all.push_back({claim, target});
    };
    if (scenario.is_cluster()) {
        add(kPeersCanSign, scenario.peers);
        all.push_back({kClusterTest, mix(scenario.seed, 2) % scenario.peers});
        return all;
    }
    add(kNoAction, scenario.instances());
    add(kAdvice, scenario.instances());
    if (scenario.shared != 0) return all;
    add(kRestart, scenario.instances());
    const bool spare = scenario.protectors > scenario.quorum();
    if (spare) add(kProtectionWait, scenario.protectors);
    if (scenario.instances() == 1) return all;
    add(kFailover, kInstances);
    if (spare && scenario.installed != 0) add(kSingleFailure, kInstances);
    all.push_back({kDrill, 1});
    return all;
}

}  // namespace

std::uint64_t spare_peers(const Scenario& scenario) {
    std::uint64_t peers = 0;
    for (std::uint64_t i = 4; std::cmp_less(std::popcount(peers), scenario.peers - scenario.peer_threshold()); ++i)
        peers |= bit_of(mix(scenario.seed, i) % scenario.peers);
    return peers;
}

Task<Shell::Output> ClaimReader::run_at(std::size_t instance, const std::string& command) {
    Machine& machine = world_.instance_machine(instance);
    return shell_.run(machine, command + " --socket " + (directory_of(world_, machine) / "control.sock").string());
}

Task<Shell::Output> ClaimReader::run_protection(const std::string& command) {
    Machine& machine = operator_machine(world_);
    return shell_.run(machine, command + " --cluster " + (directory_of(world_, machine) / "etc/cluster.toml").string());
}

Task<void> ClaimReader::read_status(std::size_t instance) {
    using enum FaultKind;
    statuses_.at(instance) = Json::Value{};
    // The request would time out, and the other instance's status would be old by then.
    for (const FaultKind kind : {kPowerOff, kIsolate, kFreeze}) {
        if (world_.active(kind, instance) != nullptr) co_return;
    }
    const std::string url = instance_url(world_, instance) + "/status";
    const net::HttpResponse response = co_await shell_.request("GET", url);
    const Result<Json::Value> parsed = parse_object(response.body);
    if (parsed && response.ok()) statuses_.at(instance) = parsed.value();
    world_.trace("CLAIM", world_.scenario.name(instance) + ": " + json_line(verdict(instance)) +
                              json_line(part(status(instance), "restart")));
}

Task<void> ClaimReader::read(ClaimRecord& record, std::optional<Claim> only) {
    record.possible = possible_statements(world_.scenario);
    std::erase_if(record.possible, [only](const Statement& statement) { return only && statement.claim != *only; });
    passed_.clear();
    const Time begun = world_.now();
    for (const Claim claim : {Claim::kDrill, Claim::kClusterTest}) {
        const auto statement = std::ranges::find(record.possible, claim, &Statement::claim);
        if (statement == record.possible.end()) continue;
        co_await read_status(statement->target);
        if (!status(statement->target).isObject()) continue;
        Machine& machine = world_.instance_machine(statement->target);
        const std::string node = directory_of(world_, machine) / "etc/node";
        Task<Shell::Output> command =
            claim == Claim::kDrill ? run_at(1, "drill --slots 1") : shell_.run(machine, "distributed test " + node);
        const Shell::Output output = co_await std::move(command);
        if (output.ok()) passed_.insert(claim);
        // A drill ends with a slot, but the operator acts at any point of one.
        if (world_.now() - begun > kSlotTime / 2) co_await shell_.wait(kSlotTime - (world_.now() - begun) % kSlotTime);
    }
    if (std::ranges::count(record.possible, Claim::kProtectionWait, &Statement::claim) != 0) {
        const Shell::Output output = co_await run_protection("protection wait --wait 0s");
        if (output.ok()) passed_.insert(Claim::kProtectionWait);
    }
    for (std::size_t instance = 0; instance < world_.scenario.instances(); ++instance) co_await read_status(instance);
    record.time = world_.now();
    record.made = record.possible;
    std::erase_if(record.made, [this](const Statement& statement) { return !is_made(statement); });
}

std::string ClaimReader::advised_command(std::size_t instance) const {
    const std::string action = text_in(verdict(instance), "action");
    const auto names = [&action](const std::string& command) { return action.contains("holdfast " + command); };
    if (names("resume")) return "resume";
    // The other advice says to remove the cause first.
    if (std::ranges::any_of(world_.scenario.faults, [this](const Fault& fault) { return fault.end() > world_.now(); }))
        return {};
    if (names("protection lift")) return "protection lift";
    // That advice is for missing records. After a split, real ones lock the keys out.
    const bool split = world_.scenario.find_split(Time{}, world_.now()) != nullptr;
    return names("protection complete") && !split ? "protection complete" : "";
}

bool ClaimReader::counts_remaining_peers(std::size_t asked) const {
    for (const Json::Value& check : items(part(status(asked), "checks"))) {
        if (text_in(check, "name") != "cluster_nodes") continue;
        for (std::size_t peer = 0; peer < world_.scenario.peers; ++peer) {
            const bool unable = text_in(check, "detail").contains("node " + std::to_string(peer) + ":");
            if (unable && (spare_peers(world_.scenario) & bit_of(peer)) == 0) return false;
        }
        return bool_in(check, "ok");
    }
    return false;
}

bool ClaimReader::is_made(const Statement& statement) const {
    const auto [claim, target] = statement;
    // The operator may have chosen such a quorum during the scenario.
    const bool needs_every_protector = std::ranges::any_of(statuses_, [](const Json::Value& one) {
        const Json::Value& all = part(one, "protectors");
        return number_in(all, "quorum") != 0 && part(all, "members").size() <= number_in(all, "quorum");
    });
    switch (claim) {
        case Claim::kNoAction: return verdict(target).isObject() && text_in(verdict(target), "action").empty();
        case Claim::kAdvice: return !advised_command(target).empty();
        // `holdfast check` needs the files of `holdfast setup`, which the world lacks. It makes this claim at most when the
        // status makes the next.
        case Claim::kSingleFailure: return !needs_every_protector && bool_in(verdict(target), "failover_ready");
        case Claim::kFailover: return bool_in(verdict(target), "failover_ready");
        case Claim::kRestart: return bool_in(part(status(target), "restart"), "safe_now");
        case Claim::kPeersCanSign: return counts_remaining_peers(target);
        case Claim::kProtectionWait: return !needs_every_protector && passed_.contains(claim);
        default: return passed_.contains(claim);
    }
}

}  // namespace holdfast::world
