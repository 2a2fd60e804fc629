#include "simulator/life_admin.hpp"

#include <string>

namespace holdfast::sim {
namespace {

Result<void> apply_step(LifeCycle& life, const Json::Value& command, Slot now) {
    for (const std::string& name : command.getMemberNames()) {
        if (!command[name].isUInt64()) return failure(ErrorCode::kInvalidArgument, name + " must be a number of at least 0");
    }
    const auto field = [&command](const char* name) { return command[name].asUInt64(); };
    std::optional<Epoch> epoch;
    if (command.isMember("epoch")) epoch = Epoch{field("epoch")};
    const unsigned fields = command.size() - (epoch ? 1U : 0U);
    if (fields == 1 && command.isMember("deposit") && !epoch) return life.deposit(field("deposit"), now);
    if (fields == 1 && command.isMember("activate")) return life.activate(field("activate"), now, epoch);
    if (fields == 1 && command.isMember("exit")) return life.exit(field("exit"), now, epoch);
    if (fields == 2 && command.isMember("consolidate") && command.isMember("target"))
        return life.consolidate(field("consolidate"), field("target"), now, epoch);
    if (fields == 2 && command.isMember("top_up") && command.isMember("gwei"))
        return life.top_up(field("top_up"), field("gwei"), now, epoch);
    if (fields == 1 && command.isMember("sweep")) return life.sweep(field("sweep"), now, epoch);
    return failure(ErrorCode::kInvalidArgument,
                   "give one of deposit, activate, exit, sweep, top_up with gwei, or consolidate with target; "
                   "all but deposit take an epoch");
}

}  // namespace

Result<Json::Value> post_life_cycle(LifeCycle& life, const Json::Value& command, Slot now) {
    HOLDFAST_TRY(apply_step(life, command, now));
    Json::Value result;
    result["ok"] = true;
    return result;
}

}  // namespace holdfast::sim
