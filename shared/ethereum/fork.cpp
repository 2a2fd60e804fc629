#include "shared/ethereum/fork.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "shared/base/text.hpp"
#include "shared/ethereum/spec_values.hpp"

namespace holdfast::ethereum {
namespace {

struct NamedFork {
    ForkName name;
    const char* upper;
};
constexpr std::array<NamedFork, 8> kForks{{{ForkName::kPhase0, "GENESIS"},
                                           {ForkName::kAltair, "ALTAIR"},
                                           {ForkName::kBellatrix, "BELLATRIX"},
                                           {ForkName::kCapella, "CAPELLA"},
                                           {ForkName::kDeneb, "DENEB"},
                                           {ForkName::kElectra, "ELECTRA"},
                                           {ForkName::kFulu, "FULU"},
                                           {ForkName::kGloas, "GLOAS"}}};
static_assert(kForks.size() == static_cast<std::size_t>(ForkName::kUnknown), "Add the new fork to kForks.");
constexpr std::string_view kEpochSuffix = "_FORK_EPOCH";

Result<ForkVersion> read_version(const SpecValues& values, const std::string& name) {
    const auto found = values.find(name);
    if (found == values.end()) return wrong_value(name, "is missing");
    auto version = parse_hex<ForkVersion>(found->second);
    if (!version) return wrong_value(name, "is not four bytes in hexadecimal: '" + found->second + "'");
    return version.value();
}

// Returns nullopt if the fork is not scheduled.
Result<std::optional<Fork>> read_fork(const SpecValues& values, ForkName name, const std::string& upper) {
    HOLDFAST_TRY(const auto epoch, optional_number(values, upper + std::string{kEpochSuffix}));
    if (!epoch || Epoch{*epoch} == kFarFutureEpoch) return std::optional<Fork>{};
    HOLDFAST_TRY(const auto version, read_version(values, upper + "_FORK_VERSION"));
    return std::optional{Fork{name, version, Epoch{*epoch}, lower(upper)}};
}

bool is_known(const std::string& upper) {
    return std::ranges::any_of(kForks, [&upper](const NamedFork& fork) { return fork.upper == upper; });
}

// An epoch without a version enables a client-specific feature and affects no signature. An entry with the version of a known
// fork is that fork under its development name.
Result<void> add_unknown_forks(const SpecValues& values, std::vector<Fork>& forks) {
    const std::vector<Fork> known = forks;
    for (const auto& [name, value] : values) {
        if (!name.ends_with(kEpochSuffix)) continue;
        const std::string upper = name.substr(0, name.size() - kEpochSuffix.size());
        if (is_known(upper) || !values.contains(upper + "_FORK_VERSION")) continue;
        HOLDFAST_TRY(const std::optional<Fork> fork, read_fork(values, ForkName::kUnknown, upper));
        if (!fork || std::ranges::find(known, fork->version, &Fork::version) != known.end()) continue;
        const auto after = std::ranges::upper_bound(forks, fork->epoch, {}, &Fork::epoch);
        forks.insert(after, *fork);
    }
    return success();
}

std::vector<Fork>::const_iterator find_same(const std::vector<Fork>& forks, const Fork& which) {
    return std::ranges::find_if(forks, [&which](const Fork& fork) { return same_fork(fork, which); });
}

}  // namespace

std::string_view to_string(ForkName fork) {
    switch (fork) {
        case ForkName::kPhase0: return "phase0";
        case ForkName::kAltair: return "altair";
        case ForkName::kBellatrix: return "bellatrix";
        case ForkName::kCapella: return "capella";
        case ForkName::kDeneb: return "deneb";
        case ForkName::kElectra: return "electra";
        case ForkName::kFulu: return "fulu";
        case ForkName::kGloas: return "gloas";
        case ForkName::kUnknown: return "unknown";
    }
    return "unknown";
}

const Fork& last_in_force(const std::vector<Fork>& forks, Epoch epoch) {
    const auto after = std::ranges::find_if(forks, [epoch](const Fork& fork) { return fork.epoch > epoch; });
    return *std::prev(after);
}

std::string describe(const Fork& fork) {
    return "fork " + fork.called + " " + to_hex(fork.version) + " at epoch " + to_string(fork.epoch);
}

std::string why_unknown(const Fork& fork) {
    return "the chain has been on fork " + fork.called + " since epoch " + to_string(fork.epoch) +
           ", which this version of Holdfast does not support; upgrade Holdfast";
}

Result<std::vector<Fork>> read_forks(const SpecValues& values) {
    std::vector<Fork> forks;
    for (const NamedFork& fork : kForks) {
        const std::string upper = fork.upper;
        if (fork.name == ForkName::kPhase0) {
            HOLDFAST_TRY(const auto version, read_version(values, "GENESIS_FORK_VERSION"));
            forks.push_back({fork.name, version, Epoch{0}, std::string{to_string(fork.name)}});
            continue;
        }
        HOLDFAST_TRY(std::optional<Fork> scheduled, read_fork(values, fork.name, upper));
        if (!scheduled) continue;
        if (scheduled->epoch < forks.back().epoch) {
            return wrong_value(upper + std::string{kEpochSuffix}, "is before the fork that precedes it");
        }
        forks.push_back(std::move(*scheduled));
    }
    HOLDFAST_TRY(add_unknown_forks(values, forks));
    return forks;
}

bool same_fork(const Fork& a, const Fork& b) { return a.version == b.version || a.called == b.called; }

std::string difference(const std::vector<Fork>& theirs, const std::vector<Fork>& ours, Epoch now) {
    for (const Fork& fork : theirs) {
        const auto our = find_same(ours, fork);
        if (our == ours.end() || *our == fork) continue;
        if (std::min(our->epoch, fork.epoch) <= now) return "it has " + describe(fork) + " instead of " + describe(*our);
    }
    const Fork& their_last = last_in_force(theirs, now);
    const Fork& our_last = last_in_force(ours, now);
    if (find_same(ours, their_last) == ours.end()) {
        return "it has " + describe(their_last) + ", which too few other nodes report";
    }
    if (find_same(theirs, our_last) == theirs.end()) return "it does not know about " + describe(our_last) + "; upgrade it";
    return {};
}

}  // namespace holdfast::ethereum
