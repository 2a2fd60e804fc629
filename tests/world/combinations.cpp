#include "tests/world/combinations.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

#include "tests/world/draws.hpp"

namespace holdfast::world {

namespace {

// In the text form of a scenario. {A,B,C} is one of these words, and {A..B} a number of slots in that range.
constexpr std::array kCombinations{
    // Generations and the quorum.
    "epochs=2 protectors={3,4} conflicts:0@33+16 protector-down:{1,2,4}@34+{4..6} kill:1@{35..37}+{1..8}",
    "epochs=2 conflicts:0@33+16 kill:1@{33..34}+1 cut-protectors:3@{38..39}+6x31 protector-down:1@{39..41}+{0.1..1}",
    "epochs=1 protectors={3,4} protector-down:{3,5,6}@{33..35}+{2..4}",
    "epochs=1 keys=24 secondary-nodes=0 primary-ms=300 late-blocks:0@33+6x7000 freeze:1@{34,35,36}.345+{1.05..1.5}",
    "epochs=1 keys=24 lag:2@33+7x6000 kill-at-approval:1@{34..37}+4",
    "epochs=1 primary-ms=2 secondary-ms=2 protector-down:1@{33..36}+0.02",
    // Lost and restored disks.
    "epochs=4 protectors={3,4} conflicts:0@33+32 lose-disk:1@{38..39}+{0.1..1} cut-members:2@38+{1..8}",
    "epochs=5 protectors={3,4} conflicts:0@33+40 lose-disk:1@34+{0.1..1} lose-disk:2@{41..43}+{0.1..1}",
    "epochs=4 protectors=3 lose-disk:1@34+{0.1..1} protector-clock-behind:1@34+{8..10}x30000",
    "epochs=7 protectors=3 conflicts:0@33+56 lose-disk:7@37+0.5 lose-disk:1@{54..56}+0.5",
    "epochs=2 protectors=3 conflicts:0@33+16 restore-disk:{1,7}@40+{0.1..1}x{2,4} kill:3@40+{0.1..1}",
    "epochs=3 protectors=3 conflicts:0@33+24 restore-disk:7@{44..45}+0.1x{2,4} kill:3@44+14 protector-down:4@44+{6..10}",
    "epochs=2 protectors={3,5} conflicts:0@33+16 cut-members:1@34+7 restore-disk:1@40+1x{2,4} kill:3@40+{1..2}",
    // Cluster files that are edited by hand. The last three split the cluster, shrink it twice, and skip a step.
    "epochs=2 protectors=4 conflicts:0@33+16 do-edit-cluster:0@{34..36}x{2,4}k3855",
    "epochs=2 protectors=3 conflicts:0@33+16 do-edit-cluster:0@{34..36}x1k{257,259}",
    "epochs=5 protectors=3 conflicts:0@33+40 do-edit-cluster:0@34x3k1799 lose-disk:1@{42..43}+{0.1..1} "
    "cut-members:2@42+{8..10}",
    "epochs=2 protectors=4 conflicts:0@33+16 do-edit-cluster:0@34x2k775 do-edit-cluster:0@{35..38}x2k3086",
    "epochs=3 protectors=3 conflicts:0@33+24 kill:3@{35..36}+20 do-edit-cluster:0@37x2k771 do-edit-cluster:0@{40..42}x1k257",
    "epochs=2 protectors=3 extra-quorum=1 conflicts:0@33+16 cut-members:7@34+14 do-edit-cluster:0@35x1k257 "
    "do-edit-cluster:0@{36..37}x2k259 do-edit-cluster:0@38x1k514 do-edit-cluster:0@{39..40}x2k515",
    // Imports, halts and second signers.
    "epochs=3 keys=8 spare-keys=4 conflicts:0@33+24 do-{import,api-import}:0@{34..36}k240 do-complete:0@{37..39}",
    "epochs=5 keys=8 secondary-nodes=0 spare-keys=4 do-import:0@{33..38}k240 false-liveness:1@34+40",
    "epochs=5 keys=8 spare-keys=4 do-import:0@{33..38}k240 empty-slots:0@{46..50}+20",
    "epochs=5 slasher=0 conflicts:0@33+40 do-halt:0@33k15 second-signer:0@{41..42}+{6..8}x4 do-lift:0@{51..53}k15",
    "epochs=2 keys=24 protectors=3 protector-down:7@{33..34}+{2..3} second-signer:0@34+{2..4}x12",
    "epochs=5 keys=24 secondary-nodes=0 {cut-protectors,freeze}:1@33+{26..30}x31 second-signer:0@{48..50}+8x12",
    "epochs=2 halt-all=1 false-slashing:1@{34..36}+{4..8}x{1,2}",
    // Files that are damaged when both instances restart.
    "epochs=3 fee-source=0 {empty,missing}-file:3@33+20 kill:3@{34..36}+1",
    "epochs=5 keys=24 missing-file:{1,2}@33+40x6 kill:3@{34..36}+1",
    // Beacon nodes: an impaired instance, and branches that last, end or stall.
    "epochs=3 no-events:1@33+{4..24}",
    "epochs=3 split:2@33+{18..22}x{12,50}",
    "epochs=5 primary-nodes=2 split:1@33+{10..12}x100",
    "epochs=6 split:1@33+48x100 stuck:1@{37..38}+42",
    "epochs=6 primary-nodes=3 split:1@33+48x100 stuck:1@{37..38}+42 node-down:2@{57..58}+22",
};

std::string draw_value(Draws& draws, std::string choices) {
    if (const std::size_t dots = choices.find(".."); dots != std::string::npos) {
        const double low = std::stod(choices.substr(0, dots));
        const double high = std::stod(choices.substr(dots + 2));
        return std::to_string(low + (high - low) * static_cast<double>(draws.between(0, 1000)) / 1000);
    }
    for (auto skip = draws.between(0, static_cast<std::uint64_t>(std::ranges::count(choices, ','))); skip > 0; --skip) {
        choices.erase(0, choices.find(',') + 1);
    }
    return choices.substr(0, choices.find(','));
}

}  // namespace

Scenario with_combination(const Scenario& topology) {
    Draws draws{mix(topology.seed, 3)};
    std::string text = kCombinations.at(draws.between(0, kCombinations.size() - 1));
    for (std::size_t open = text.find('{'); open != std::string::npos; open = text.find('{')) {
        const std::size_t length = text.find('}') - open;
        text.replace(open, length + 1, draw_value(draws, text.substr(open + 1, length - 1)));
    }
    // The faults name particular machines and keys.
    const std::string layout =
        " keys=16 primary-nodes=1 secondary-nodes=1 shared-nodes=0 protectors=1 extra-quorum=0 shared=0 "
        "remote-signer=0 enrolment=0 ";
    const std::optional<Scenario> parsed = parse_scenario(to_text(topology) + layout + text);
    if (!parsed) throw std::logic_error{"malformed combination: " + text};
    Scenario scenario = *parsed;
    // Any place in the epoch.
    const std::uint64_t shift = draws.chance(50) ? 0 : draws.between(1, kSlotsPerEpoch - 1);
    if (shift != 0) ++scenario.epochs;
    for (Fault& fault : scenario.faults) fault.start += start_of(shift);
    for (Action& action : scenario.actions) action.start += start_of(shift);
    std::ranges::stable_sort(scenario.faults, {}, &Fault::start);
    return scenario;
}

}  // namespace holdfast::world
