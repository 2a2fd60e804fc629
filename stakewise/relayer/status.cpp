#include "stakewise/relayer/status.hpp"

#include <array>
#include <map>

#include "shared/base/program.hpp"
#include "stakewise/relayer/listing.hpp"

namespace holdfast::relayer {

namespace {

Json::Int64 seconds(Duration duration) { return std::chrono::duration_cast<std::chrono::seconds>(duration).count(); }

Json::Value nodes_value(const Reports& reports, WallTime now) {
    Json::Value nodes{Json::arrayValue};
    for (const auto& [node, report] : reports.nodes()) {
        Json::Value one;
        one["cluster"] = node.first;
        one["node"] = Json::UInt64{node.second};
        const std::string name = reports.names().of(node);
        if (!name.empty()) one["name"] = name;
        one["seen_seconds_ago"] = report.seen == WallTime{} ? Json::Value{} : Json::Value{seconds(now - report.seen)};
        one["shares"] = Json::UInt64{report.accepted};
        one["wrong_shares"] = Json::UInt64{report.wrong};
        if (!report.why.empty()) one["problem"] = report.why;
        nodes.append(std::move(one));
    }
    return nodes;
}

}  // namespace

std::vector<std::string> problems_of(const StatusSnapshot& snapshot) {
    std::vector<std::string> problems;
    if (snapshot.stopping) problems.emplace_back("the relayer is stopping");
    if (!snapshot.chain_problem.empty()) problems.push_back(snapshot.chain_problem);
    if (snapshot.block == 0 && snapshot.chain_problem.empty())
        problems.emplace_back("the execution chain has not been read yet");
    if (!snapshot.beacon_problem.empty()) problems.push_back(snapshot.beacon_problem);
    if (!snapshot.oracles_problem.empty()) problems.push_back(snapshot.oracles_problem);
    if (snapshot.oracles == nullptr && snapshot.oracles_problem.empty())
        problems.emplace_back("the oracle configuration is not loaded yet");
    problems.insert(problems.end(), snapshot.vault_problems.begin(), snapshot.vault_problems.end());
    problems.insert(problems.end(), snapshot.overdue_registrations.begin(), snapshot.overdue_registrations.end());
    return problems;
}

const char* state_of(const Validator& validator, const Registry& registry, const Oracles* oracles) {
    if (validator.deposited) return "deposited";
    if (!validator.requested) return "free";
    return registry.is_ready(validator, oracles) ? "ready" : "collecting";
}

Json::Value health_value(const StatusSnapshot& snapshot) {
    Json::Value value;
    value["problems"] = Json::Value{Json::arrayValue};
    for (const std::string& problem : problems_of(snapshot)) value["problems"].append(problem);
    value["status"] = value["problems"].empty() ? "ready" : "not ready";
    return value;
}

Json::Value status_value(const StatusSnapshot& snapshot, const Registry& registry, const Reports& reports, WallTime now) {
    Json::Value value = health_value(snapshot);
    value["version"] = std::string{version()};
    value["network"] = snapshot.network;
    value["validators_manager_address"] = to_hex(snapshot.manager);
    value["block"] = Json::UInt64{snapshot.block};
    if (snapshot.oracles != nullptr) {
        value["oracles"]["configuration"] = snapshot.oracles->cid;
        value["oracles"]["block"] = Json::UInt64{snapshot.oracles->block};
        value["oracles"]["count"] = Json::UInt64{snapshot.oracles->keys.size()};
        value["oracles"]["threshold"] = Json::UInt64{snapshot.oracles->threshold};
    }
    std::map<Address, std::map<std::string, std::uint64_t>> vaults;
    value["validators"] = Json::Value{Json::arrayValue};
    for (const Validator& one : registry.validators()) {
        const char* state = state_of(one, registry, snapshot.oracles);
        ++vaults[one.known.vault][state];
        if (!one.requested) continue;
        Json::Value entry;
        entry["public_key"] = to_hex(one.known.key);
        entry["vault"] = to_hex(one.known.vault);
        entry["cluster"] = one.known.cluster;
        entry["validator_index"] = Json::UInt64{one.requested->index.value};
        entry["state"] = state;
        entry["asked_seconds_ago"] = seconds(now - one.requested->first);
        if (!registry.is_ready(one, snapshot.oracles))
            entry["waits"] = missing_text(one, snapshot.oracles != nullptr, reports.names());
        value["validators"].append(std::move(entry));
    }
    value["vaults"] = Json::Value{Json::arrayValue};
    for (const auto& [vault, states] : vaults) {
        Json::Value entry;
        entry["vault"] = to_hex(vault);
        for (const char* state : std::array{"free", "collecting", "ready", "deposited"}) {
            const auto count = states.find(state);
            entry[state] = Json::UInt64{count == states.end() ? 0 : count->second};
        }
        value["vaults"].append(std::move(entry));
    }
    value["nodes"] = nodes_value(reports, now);
    return value;
}

}  // namespace holdfast::relayer
