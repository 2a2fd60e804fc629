#include "tests/world/scenario.hpp"

#include <algorithm>
#include <cmath>
#include <iomanip>
#include <numeric>
#include <sstream>

namespace holdfast::world {

namespace {

constexpr std::array<std::string_view, kFaultKinds> kFaultNames{"kill",
                                                                "kill-at-approval",
                                                                "power-off",
                                                                "freeze",
                                                                "stop",
                                                                "isolate",
                                                                "cut-pair",
                                                                "cut-nodes",
                                                                "cut-protectors",
                                                                "lose-responses",
                                                                "lossy",
                                                                "delayed",
                                                                "duplicated",
                                                                "clock-ahead",
                                                                "clock-behind",
                                                                "lose-data",
                                                                "restore-data",
                                                                "empty-file",
                                                                "missing-file",
                                                                "clone",
                                                                "signer-down",
                                                                "signer-unhealthy",
                                                                "node-down",
                                                                "stuck",
                                                                "syncing",
                                                                "optimistic",
                                                                "slow",
                                                                "slow-data",
                                                                "stall",
                                                                "no-events",
                                                                "no-gossip",
                                                                "partial-gossip",
                                                                "lag",
                                                                "node-errors",
                                                                "false-liveness",
                                                                "false-slashing",
                                                                "false-attestations",
                                                                "wrong-checkpoints",
                                                                "lost-sync",
                                                                "orphan",
                                                                "disconnected",
                                                                "rejects-valid",
                                                                "accepts-invalid",
                                                                "other-branch",
                                                                "branch-stake",
                                                                "checkpoint-sync",
                                                                "slow-headers",
                                                                "slow-blocks",
                                                                "el-offline",
                                                                "el-syncing",
                                                                "refuses-blocks",
                                                                "slow-payloads",
                                                                "refuses-payloads",
                                                                "split",
                                                                "protector-down",
                                                                "disk-hang",
                                                                "cut-members",
                                                                "protector-clock-ahead",
                                                                "protector-clock-behind",
                                                                "false-lifts",
                                                                "future-records",
                                                                "false-reports",
                                                                "lose-disk",
                                                                "restore-disk",
                                                                "empty-slots",
                                                                "sparse",
                                                                "late-blocks",
                                                                "no-finality",
                                                                "reorg",
                                                                "halt",
                                                                "second-signer",
                                                                "second-installation",
                                                                "conflicts",
                                                                "power-cut",
                                                                "suspend",
                                                                "late-address",
                                                                "boot-ahead",
                                                                "boot-behind",
                                                                "disk-full",
                                                                "disk-lost",
                                                                "cut-links",
                                                                "internet-outage",
                                                                "wrong-recipient",
                                                                "no-publish",
                                                                "cut-peers",
                                                                "padding",
                                                                "equivocation",
                                                                "far-rounds",
                                                                "bad-partials",
                                                                "foreign-values",
                                                                "garbage",
                                                                "replays",
                                                                "silence"};
static_assert(kFaultNames.back() == "silence");

constexpr std::array<std::string_view, kActionKinds> kActionNames{"failover",
                                                                  "failback",
                                                                  "pause",
                                                                  "resume",
                                                                  "maintain",
                                                                  "dismiss",
                                                                  "accept-branch",
                                                                  "backup-restore",
                                                                  "import",
                                                                  "api-import",
                                                                  "delete",
                                                                  "disable",
                                                                  "enable",
                                                                  "set-fee",
                                                                  "api-set-fee",
                                                                  "api-settings",
                                                                  "set-default-fee",
                                                                  "halt",
                                                                  "lift",
                                                                  "lift-all",
                                                                  "complete",
                                                                  "end-wait",
                                                                  "import-export",
                                                                  "restart-protectors",
                                                                  "add-protector",
                                                                  "set-quorum",
                                                                  "edit-cluster",
                                                                  "renew-certificates",
                                                                  "restart-all",
                                                                  "start-spare",
                                                                  "stop-spare",
                                                                  "import-spare",
                                                                  "remove-protector",
                                                                  "replace-protector"};
static_assert(kActionNames.back() == "replace-protector");
constexpr std::string_view kActionPrefix = "do-";

constexpr double kSlotsMax = 1e5;

struct Setting {
    std::string_view name;
    std::uint64_t* value;
    std::uint64_t min;
    std::uint64_t max;
};

std::vector<Setting> settings_of(Scenario& scenario) {
    return {{"seed", &scenario.seed, 0, ~std::uint64_t{0}},
            {"epochs", &scenario.epochs, 1, 10000},
            {"slots", &scenario.slots, 1, 10000},
            {"installed", &scenario.installed, 0, 1},
            {"host-names", &scenario.host_names, 0, 1},
            {"finality", &scenario.finality, 0, 1},
            {"mainnet", &scenario.mainnet, 0, 1},
            {"participation", &scenario.participation, 70, 100},
            {"irregular", &scenario.irregular, 0, 1},
            {"jitter", &scenario.jitter, 0, 1},
            {"rejection", &scenario.rejection, 0, 2},
            {"invalid-payload", &scenario.invalid_payload, 0, 1},
            {"on-duty", &scenario.on_duty, 0, 1},
            {"early-proposals", &scenario.early_proposals, 0, 1},
            {"peers", &scenario.peers, kPeersMin, kPeersMax},
            {"peer-ms", &scenario.peer_ms, 1, 1000},
            {"keys", &scenario.keys, 1, 1000},
            {"inactive-keys", &scenario.inactive_keys, 0, 1},
            {"primary-nodes", scenario.nodes.data(), 1, 5},
            {"secondary-nodes", &scenario.nodes[1], 0, 5},
            {"shared-nodes", &scenario.shared_nodes, 0, 1},
            {"protectors", &scenario.protectors, 1, 5},
            {"primary-ms", scenario.protector_ms.data(), 1, 1000},
            {"secondary-ms", &scenario.protector_ms[1], 1, 1000},
            {"builder", &scenario.builder, 0, 1},
            {"remote-signer", &scenario.remote_signer, 0, 1},
            {"sync-committee", &scenario.sync_committee, 0, 1},
            {"own-seats", &scenario.own_seats, 0, 50},
            {"slasher", &scenario.slasher, 0, 100},
            {"clients", &scenario.clients, 0, 1},
            {"gloas", &scenario.gloas, 0, 10000},
            {"extra-quorum", &scenario.extra_quorum, 0, 1},
            {"shared", &scenario.shared, 0, 1},
            {"bootstrap", &scenario.bootstrap, 0, 1},
            {"enrolment", &scenario.enrolment, 0, 1},
            {"tls", &scenario.tls, 0, 1},
            {"halt-all", &scenario.halt_all, 0, 1},
            {"strict", &scenario.strict, 0, 1},
            {"earnings", &scenario.earnings, 0, 1},
            {"fee-source", &scenario.fee_source, 0, 2},
            {"api-keys", &scenario.api_keys, 0, 64},
            {"spare-keys", &scenario.spare_keys, 0, 64},
            {"commands", &scenario.commands, 0, 1}};
}

double in_slots(Time time) { return static_cast<double>(time.count()) / static_cast<double>(kSlotTime.count()); }
Time from_slots(double slots) { return kSlotTime / 1000 * std::llround(slots * 1000); }

bool parse_setting(const std::string& word, Scenario& scenario) {
    const std::size_t equals = word.find('=');
    for (const Setting& setting : settings_of(scenario)) {
        if (setting.name != word.substr(0, equals)) continue;
        std::istringstream in{word.substr(equals + 1)};
        return in >> *setting.value && in.eof() && *setting.value >= setting.min && *setting.value <= setting.max;
    }
    return false;
}

bool parse_fault(const std::string& word, Scenario& scenario) {
    const std::size_t colon = word.find(':');
    const auto* const name = std::ranges::find(kFaultNames, word.substr(0, colon));
    if (colon == std::string::npos || name == kFaultNames.end()) return false;
    Fault fault{static_cast<FaultKind>(name - kFaultNames.begin())};
    std::string numbers = word.substr(colon + 1);
    std::ranges::replace_if(
        numbers, [](char c) { return c == '@' || c == '+' || c == 'x'; }, ' ');
    std::istringstream in{numbers};
    double start = 0;
    double length = 0;
    if (!(in >> fault.targets >> start >> length)) return false;
    if (!in.eof() && !(in >> fault.amount)) return false;
    if (!in.eof() || start < kFirstSlot || start > kSlotsMax || length <= 0 || length > kSlotsMax) return false;
    fault.start = from_slots(start);
    fault.length = from_slots(length);
    scenario.faults.push_back(fault);
    return true;
}

// `word` is without kActionPrefix.
bool parse_action(const std::string& word, Scenario& scenario) {
    const std::size_t colon = word.find(':');
    const auto* const name = std::ranges::find(kActionNames, word.substr(0, colon));
    if (colon == std::string::npos || name == kActionNames.end()) return false;
    Action action{static_cast<ActionKind>(name - kActionNames.begin())};
    std::istringstream in{word.substr(colon + 1)};
    char mark = 0;
    double start = 0;
    if (!(in >> action.target >> mark >> start) || mark != '@' || start < kFirstSlot || start > kSlotsMax) return false;
    while (in >> mark) {
        if ((mark != 'x' && mark != 'k') || !(in >> (mark == 'x' ? action.amount : action.keys))) return false;
    }
    action.start = from_slots(start);
    scenario.actions.push_back(action);
    return true;
}

bool parse_word(const std::string& word, Scenario& scenario) {
    if (word.contains('=')) return parse_setting(word, scenario);
    return word.starts_with(kActionPrefix) ? parse_action(word.substr(kActionPrefix.size()), scenario)
                                           : parse_fault(word, scenario);
}

std::string why_invalid_chain(const Scenario& scenario) {
    if (scenario.is_cluster() && scenario.mainnet + scenario.inactive_keys != 0)
        return "mainnet and inactive-keys are not supported in clusters";
    if (scenario.keys <= 2 * scenario.inactive_keys) return "inactive-keys needs at least three keys";
    if (scenario.on_duty != 0 && (scenario.instances() != kInstances || scenario.shared != 0)) return "on-duty needs a pair";
    const auto early = [&](const auto& event) { return event.start < start_of(scenario.first_slot()); };
    if (std::ranges::any_of(scenario.faults, early) || std::ranges::any_of(scenario.actions, early))
        return "no fault or action may begin before slot " + std::to_string(scenario.first_slot());
    for (const Fault& fault : scenario.faults) {
        const auto overlaps = [&](const Fault& other) {
            return &other != &fault && other.splits_chain() && other.start <= fault.end() && fault.start <= other.end();
        };
        if ((fault.divides_stake() || fault.kind == FaultKind::kBranchStake) && fault.amount > 100)
            return to_text(fault) + " has more than 100 percent of the stake";
        if (fault.divides_stake() && std::ranges::any_of(scenario.faults, overlaps))
            return to_text(fault) + " overlaps another split";
    }
    return {};
}

std::string why_invalid_installation(const Scenario& scenario) {
    if (scenario.quorum() > scenario.protectors) return "extra-quorum needs at least three protectors";
    if (scenario.api_keys + scenario.spare_keys > scenario.keys || scenario.spare_keys == scenario.keys)
        return "api-keys and spare-keys exceed the keys";
    for (const Action& action : scenario.actions) {
        std::size_t targets = action.kind >= ActionKind::kRemoveProtector ? kProtectorsMax : scenario.instances();
        if (action.kind == ActionKind::kImportSpare) {
            constexpr auto kOneProtector = static_cast<std::uint64_t>(SpareImportMethod::kOneProtector);
            if (action.amount > kOneProtector) return to_text(action) + " needs an amount from 0 to 2";
            if (action.amount == kOneProtector) targets = scenario.protectors;
        }
        if (action.target >= targets) return to_text(action) + " has no such target";
    }
    return {};
}

}  // namespace

std::string time_text(Time time) {
    std::ostringstream out;
    out << slot_at(time) << '+' << std::fixed << std::setprecision(3) << std::setw(6) << std::setfill('0')
        << std::chrono::duration<double>(time % kSlotTime).count();
    return out.str();
}

std::string instance_name(std::size_t instance) { return instance == 0 ? "primary" : "secondary"; }

std::string_view name_of(FaultKind kind) { return kFaultNames.at(static_cast<std::size_t>(kind)); }

std::string_view name_of(ActionKind kind) { return kActionNames.at(static_cast<std::size_t>(kind)); }

bool Scenario::byzantine(std::size_t peer, Time from, Time to) const {
    return std::ranges::any_of(
        faults, [&](const Fault& fault) { return is_byzantine(fault.kind) && fault.hits(peer) && fault.overlaps(from, to); });
}

std::size_t Scenario::instances() const {
    if (is_cluster()) return peers;
    return nodes[1] == 0 ? 1 : kInstances;
}

std::string Scenario::name(std::size_t instance) const {
    return is_cluster() ? "peer" + std::to_string(instance) : instance_name(instance);
}

std::size_t Scenario::node_count() const {
    if (is_cluster()) return peers * nodes[0];
    return shared_nodes != 0 ? nodes[0] : nodes[0] + nodes[1];
}

std::vector<std::size_t> Scenario::nodes_of(std::size_t instance) const {
    const bool own = !is_cluster() && instance == 1 && shared_nodes == 0;
    const std::size_t first = is_cluster() ? instance * nodes[0] : 0;
    std::vector<std::size_t> all(own ? nodes[1] : nodes[0]);
    std::iota(all.begin(), all.end(), own ? nodes[0] : first);
    return all;
}

const Fault* Scenario::find(FaultKind kind, Time from, Time to) const {
    const auto found =
        std::ranges::find_if(faults, [&](const Fault& one) { return one.kind == kind && one.overlaps(from, to); });
    return found == faults.end() ? nullptr : &*found;
}

const Fault* Scenario::find(FaultKind kind, std::size_t target, Time from, Time to) const {
    const auto found = std::ranges::find_if(
        faults, [&](const Fault& one) { return one.kind == kind && one.hits(target) && one.overlaps(from, to); });
    return found == faults.end() ? nullptr : &*found;
}

const Fault* Scenario::find_split(Time from, Time to) const {
    const auto found =
        std::ranges::find_if(faults, [&](const Fault& one) { return one.splits_chain() && one.overlaps(from, to); });
    return found == faults.end() ? nullptr : &*found;
}

std::string to_text(const Fault& fault) {
    std::ostringstream out;
    out << std::setprecision(9) << name_of(fault.kind) << ':' << fault.targets << '@' << in_slots(fault.start) << '+'
        << in_slots(fault.length);
    if (fault.amount != 0) out << 'x' << fault.amount;
    return out.str();
}

std::string to_text(const Action& action) {
    std::ostringstream out;
    out << std::setprecision(9) << kActionPrefix << name_of(action.kind) << ':' << action.target << '@'
        << in_slots(action.start);
    if (action.amount != 0) out << 'x' << action.amount;
    if (action.keys != 0) out << 'k' << action.keys;
    return out.str();
}

std::string to_text(const Scenario& scenario) {
    Scenario given = scenario;
    Scenario defaults;
    const std::vector<Setting> values = settings_of(given);
    const std::vector<Setting> default_values = settings_of(defaults);
    std::string text = "seed=" + std::to_string(scenario.seed);
    for (std::size_t i = 1; i < values.size(); ++i) {
        if (*values[i].value == *default_values[i].value) continue;
        text += " " + std::string{values[i].name} + "=" + std::to_string(*values[i].value);
    }
    for (const Fault& fault : scenario.faults) text += " " + to_text(fault);
    for (const Action& action : scenario.actions) text += " " + to_text(action);
    return text;
}

std::optional<Scenario> parse_scenario(const std::string& text) {
    Scenario scenario;
    std::istringstream words{text};
    for (std::string word; words >> word;) {
        if (!parse_word(word, scenario)) return std::nullopt;
    }
    return scenario;
}

std::string why_invalid(const Scenario& scenario) {
    using enum FaultKind;
    constexpr std::array kNotInClusters{
        kCutPair,        kSignerDown,   kSignerUnhealthy, kHalt,           kSecondSigner,  kSecondInstallation,
        kClone,          kConflicts,    kLoseData,        kRestoreData,    kEmptyFile,     kMissingFile,
        kLoseDisk,       kRestoreDisk,  kLostSync,        kOrphan,         kDisconnected,  kRejectsValid,
        kAcceptsInvalid, kOtherBranch,  kBranchStake,     kCheckpointSync, kElOffline,     kElSyncing,
        kRefusesBlocks,  kSlowPayloads, kRefusesPayloads, kFalseLifts,     kFutureRecords, kFalseReports};
    if (std::string problem = why_invalid_chain(scenario); !problem.empty()) return problem;
    for (const Fault& fault : scenario.faults) {
        const std::string name{name_of(fault.kind)};
        if (!scenario.is_cluster() && fault.kind >= kWrongRecipient)
            return name + " needs a cluster: add peers=N or --clusters";
        if (is_machine_fault(fault.kind) && scenario.installed == 0) return name + " needs installed=1";
        if (scenario.is_cluster() && std::ranges::count(kNotInClusters, fault.kind) != 0)
            return name + " is not supported in clusters";
    }
    if (scenario.installed != 0 &&
        (scenario.is_cluster() || scenario.shared_nodes != 0 || scenario.protectors < scenario.instances()))
        return "installed=1 needs a pair or a single instance, each with a protector and beacon nodes of its own";
    if (scenario.host_names != 0 && (scenario.installed == 0 || scenario.tls == 0))
        return "host-names needs installed=1 and tls=1";
    if (!scenario.is_cluster()) return why_invalid_installation(scenario);
    if (!scenario.actions.empty()) return "actions are not supported in clusters";
    if (scenario.remote_signer != 0 || scenario.shared_nodes != 0)
        return "remote-signer and shared-nodes are not supported in clusters";
    std::size_t byzantine = 0;
    for (std::size_t peer = 0; peer < scenario.peers; ++peer) byzantine += scenario.byzantine(peer) ? 1U : 0U;
    if (byzantine <= scenario.byzantine_max()) return {};
    return "a cluster of " + std::to_string(scenario.peers) + " tolerates " + std::to_string(scenario.byzantine_max()) +
           " Byzantine peers, not " + std::to_string(byzantine);
}

}  // namespace holdfast::world
