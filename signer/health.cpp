#include "signer/health.hpp"

#include <json/value.h>

#include <algorithm>

#include "shared/base/json_tree.hpp"

namespace holdfast::signer {

namespace {

const char* word(bool healthy) { return healthy ? "UP" : "DOWN"; }

Json::Value check(const char* id, bool healthy) {
    Json::Value value;
    value["id"] = id;
    value["status"] = word(healthy);
    return value;
}

}  // namespace

std::size_t HealthFacts::voting() const {
    // During a lockout, a load balancer must keep sending requests: blocks are still approved.
    const auto counts = [](const protection::MemberStatus& member) { return member.attests() && !member.proposes_from; };
    return static_cast<std::size_t>(std::ranges::count_if(members, counts));
}

const char* HealthFacts::state() const {
    if (stopping) return "stopping";
    if (!serving) return "loading";
    return has_quorum() ? "ready" : "no quorum";
}

std::string render(const HealthFacts& facts) {
    Json::Value process = check("default-check", facts.serving && !facts.stopping);
    process["data"]["state"] = facts.state();
    Json::Value quorum = check("quorum", facts.has_quorum());
    quorum["data"]["voting"] = Json::UInt64{facts.voting()};
    quorum["data"]["needed"] = Json::UInt64{facts.quorum};
    const std::string silent = protection::unavailable_names(facts.members);
    if (!silent.empty()) quorum["data"]["without-vote"] = silent;
    Json::Value keys = check("keys", facts.keys > 0);
    keys["data"]["keys-loaded"] = Json::UInt64{facts.keys};
    if (!facts.loading.empty()) keys["data"]["loading"] = facts.loading;
    if (!facts.key_error.empty()) keys["data"]["last-reload"] = facts.key_error;
    Json::Value all;
    all["status"] = word(facts.healthy());
    all["outcome"] = word(facts.healthy());
    all["checks"].append(std::move(process));
    all["checks"].append(std::move(quorum));
    all["checks"].append(std::move(keys));
    return json_line(all);
}

}  // namespace holdfast::signer
