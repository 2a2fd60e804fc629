#include "simulator/fork_view.hpp"

#include <algorithm>
#include <string>

namespace holdfast::sim {
namespace {

struct FutureFork {
    const char* name;
    Epoch ChainConfig::*epoch;
};
constexpr FutureFork kFutureForks[] = {
    {"FULU", &ChainConfig::fulu_epoch}, {"GLOAS", &ChainConfig::gloas_epoch}, {"HEZE", &ChainConfig::heze_epoch}};

}  // namespace

Result<void> ForkView::learn(const Json::Value& forks) {
    if (!forks.isObject()) return failure(ErrorCode::kInvalidArgument, "forks must be an object");
    for (const std::string& name : forks.getMemberNames()) {
        const auto* const fork = std::ranges::find_if(
            kFutureForks, [&name](const FutureFork& known) { return name == std::string{known.name} + "_FORK_EPOCH"; });
        if (fork == std::end(kFutureForks)) return failure(ErrorCode::kInvalidArgument, "unknown fork epoch " + name);
        const Json::Value& epoch = forks[name];
        if (!epoch.isNull() && !epoch.isUInt64())
            return failure(ErrorCode::kInvalidArgument, name + " must be a number of at least 0, or null");
        const std::string version = std::string{fork->name} + "_FORK_VERSION";
        if (epoch.isNull()) {
            seen_.untold.insert({name, version});
        } else {
            seen_.untold.erase(name);
            seen_.untold.erase(version);
        }
        seen_.*fork->epoch = epoch.isNull() ? kFarFutureEpoch : Epoch{epoch.asUInt64()};
    }
    if (seen_.gloas_epoch < seen_.fulu_epoch)
        return failure(ErrorCode::kInvalidArgument, "GLOAS_FORK_EPOCH must not be before FULU_FORK_EPOCH");
    return success();
}

void ForkView::forget_last() {
    if (seen_.gloas_epoch != kFarFutureEpoch) {
        seen_.gloas_epoch = kFarFutureEpoch;
    } else if (seen_.fulu_epoch.value > 0) {
        seen_.fulu_epoch = kFarFutureEpoch;
    }
}

bool ForkView::follows(Epoch epoch) const {
    const auto same = [epoch](Epoch expected, Epoch real) { return expected == real || std::min(expected, real) > epoch; };
    return same(seen_.fulu_epoch, chain_.fulu_epoch) && same(seen_.gloas_epoch, chain_.gloas_epoch);
}

}  // namespace holdfast::sim
