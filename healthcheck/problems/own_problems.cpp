#include "healthcheck/problems/own_problems.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "healthcheck/other_instance.hpp"
#include "healthcheck/problems/deadline.hpp"
#include "healthcheck/problems/disk_problems.hpp"
#include "healthcheck/problems/missed_problems.hpp"
#include "shared/base/text.hpp"
#include "shared/base/time_text.hpp"
#include "shared/health/problems.hpp"
#include "shared/net/url.hpp"
#include "shared/page/number_text.hpp"

namespace holdfast::healthcheck {

namespace {

using Code = health::ProblemCode;

constexpr Duration kFirstSamplesWait = std::chrono::seconds{10};
// A conflicting record is refused up to the next epoch, and the check remembers a refusal for one more.
constexpr int kRefusalEpochs = 3;
// A protector waits for less after a rejoin.
constexpr std::uint64_t kUsualWaitEpochs = 3;
constexpr std::uint64_t kUsualWaitSlots = 64;
// During a start: the time for the first responses, and for a step that shows no progress.
constexpr Duration kFirstResponses = std::chrono::seconds{3};
constexpr Duration kStepTime = std::chrono::seconds{30};
// A beacon node that has returned sends its first head event within this time and two slots.
constexpr Duration kEventStreamReturns = std::chrono::seconds{10};

// Nothing while the node is healthy, or has not been judged. A fault that it reports itself explains the others.
std::optional<Code> fault_of(const beacon::NodeState& node) {
    using enum beacon::Fitness;
    if (node.removed) return std::nullopt;
    if (node.execution == beacon::ExecutionFault::kConfirmed) return Code::kExecutionOffline;
    switch (node.fitness) {
        case kOptimistic: return Code::kExecutionOffline;
        case kUnreachable: return Code::kNodeDown;
        case kBehind: return Code::kNodeSyncing;
        case kForeign: return Code::kNodeOnOtherNetwork;
        case kFailing:
            if (node.no_peers) return Code::kNodeWithoutPeers;
            return node.refuses_duties ? Code::kNodeSyncing : Code::kNodeErrors;
        default: return std::nullopt;
    }
}

// The fault of too few usable nodes: the one that all faulty nodes have, if they are all faulty.
Code common_fault(std::span<const beacon::NodeState> nodes) {
    std::optional<Code> common;
    for (const beacon::NodeState& node : nodes) {
        if (node.removed) continue;
        const std::optional<Code> fault = fault_of(node);
        if (!fault || (common && common != fault)) return Code::kTooFewNodes;
        common = fault;
    }
    return common.value_or(Code::kTooFewNodes);
}

void append_sentence(std::string& text, const std::string& more) { text += (text.empty() ? "" : "; ") + more; }

// The error of a request already has the URL.
std::string describe_node(const beacon::NodeState& node) {
    const std::string url = net::redact(node.url);
    return !node.detail.contains(url) ? url + ": " + node.detail : node.detail;
}

std::string describe_node_faults(std::span<const beacon::NodeState> nodes) {
    std::string text;
    for (const beacon::NodeState& node : nodes) {
        if (fault_of(node)) append_sentence(text, describe_node(node));
    }
    return text;
}

bool moved_between_branches(const HealthDocument& health, WallTime first_sample, WallTime after) {
    const auto was_split = [&](const CheckState& check) {
        return check.is(Check::kPairChain) && (!check.ok || check.since > std::max(first_sample, after));
    };
    return health.on_duty && health.since > after && std::ranges::any_of(health.checks, was_split) &&
           find_failing(health.checks, Check::kHalts) == nullptr;
}

// More than an epoch ahead of most others, it approves nothing.
bool has_fast_clock(const protection::MemberStatus& member, std::span<const protection::MemberStatus> all,
                    std::uint64_t slots_per_epoch) {
    const auto is_behind = [&](const protection::MemberStatus& other) {
        return other.decides() && other.slot != Slot{} && other.slot + slots_per_epoch < member.slot;
    };
    return slots_per_epoch > 0 && member.decides() && std::cmp_greater(2 * std::ranges::count_if(all, is_behind), all.size());
}

class OwnProblemFinder {
public:
    explicit OwnProblemFinder(const StatusDocument& status) : status_{status}, facts_{status.facts} {}

    std::vector<Problem> find() {
        if (status_.health.keys_removed) return {Problem{Code::kKeysRemoved}};
        problems_ = find_check_problems(status_.health.checks, status_.health.on_duty, status_.now);
        for (Problem& problem : problems_) add_to_check(problem);
        add_start();
        add_spares();
        add_fees();
        add_mev_boost();
        add_gas_limits();
        add_certificates();
        add_setup();
        add_alarms();
        add_record_findings(status_.findings, problems_);
        const std::string machine = own_machine_of(status_);
        for (Problem& problem : problems_) {
            if (!row_of(problem.code).shared) problem.machine = machine;
            problem.rebooting = is_rebooting(facts_.shutdowns.own, status_.now);
            // No check runs yet that could fail.
            problem.failing = problem.failing ||
                              (facts_.start && !problem.planned && row_of(problem.code).effect == health::Effect::kStopped);
            problem.lasted = facts_.start && !problem.planned && !is_advisory(problem) &&
                             facts_.start->earlier_attempts >= row_of(problem.code).delay;
        }
        if (has_waited()) add_protectors();
        return std::move(problems_);
    }

private:
    const StatusDocument& status_;
    const MachineFacts& facts_;
    std::vector<Problem> problems_;

    Problem& add(Code code, std::string detail = {}, std::string subject = {}) {
        return problems_.emplace_back(Problem{code, std::move(detail), std::move(subject)});
    }
    [[nodiscard]] bool has_waited() const {
        return !facts_.start || facts_.start->without_progress >= kFirstResponses || !facts_.start->error.empty();
    }

    [[nodiscard]] std::string list_unavailable_protectors() const {
        std::string names;
        for (const protection::MemberStatus& member : status_.protectors) {
            if (!member.votes()) names += (names.empty() ? "" : " and ") + status_.machines.label(member.name);
        }
        return names.empty() ? "" : " (without " + names + ")";
    }

    [[nodiscard]] bool have_nodes_just_returned() const {
        return std::ranges::any_of(status_.health.checks, [this](const CheckState& check) {
            return check.ok && check.is(Check::kBeaconNodes) &&
                   status_.now - check.since < kEventStreamReturns + 2 * status_.slot_duration;
        });
    }

    void add_to_check(Problem& problem) const {
        const std::optional<Check> check = row_of(problem.code).check;
        if (check == Check::kProtectors) problem.value = list_unavailable_protectors();
        if (check == Check::kBeaconNodes || check == Check::kExecutionClients)
            append_sentence(problem.detail, describe_node_faults(status_.beacon_nodes));
        if (problem.code == Code::kUpgradeDue && facts_.upgrade_deadline)
            set_deadline(problem, "", *facts_.upgrade_deadline, status_.now);
        if (problem.code == Code::kNoHeadEvents && have_nodes_just_returned()) {
            problem.planned = true;
            problem.detail = "the beacon nodes have only just become usable";
            problem.action = row_of(Code::kPlannedWait).action;
        }
        // Each halt needs a decision of its own.
        if (check == Check::kHalts) problem.revision = std::to_string(std::hash<std::string>{}(problem.detail));
        if (check == Check::kLockedOut) problem.expected = facts_.restart_bound_applies;
    }

    void add_start() {
        if (!facts_.start) return;
        const StartFacts& start = *facts_.start;
        if (start.stored_hold) add(Code::kChainSplit, "this instance was holding when it last ran");
        if (!start.error_kind.empty()) {
            add(Code::kStartFailed, start.error).revision = start.error_kind;
            return;
        }
        const std::size_t before = problems_.size();
        if (has_waited()) add_wait(start);
        add(Code::kStarting, start.error.empty() ? status_.health.reason : start.error).planned =
            problems_.size() == before && start.error.empty() && start.without_progress < kStepTime;
    }

    // No health check runs yet.
    void add_wait(const StartFacts& start) {
        if (start.wait == StartFacts::Wait::kSigners) add(Code::kSignerDown, "none has listed its keys since the start");
        if (!status_.health.checks.empty()) return;
        const auto usable = std::ranges::count(status_.beacon_nodes, beacon::Fitness::kFit, &beacon::NodeState::fitness);
        const std::string faults = describe_node_faults(status_.beacon_nodes);
        if (!faults.empty() && std::cmp_less(usable, status_.threshold)) {
            add(common_fault(status_.beacon_nodes), faults);
        } else if (start.wait == StartFacts::Wait::kNodes) {
            add(status_.beacon_nodes.size() == 1 ? Code::kNodeDown : Code::kTooFewNodes,
                "too few have responded since the start; the log has each node's error");
        }
        const auto deciding = std::ranges::count_if(status_.protectors, &protection::MemberStatus::decides);
        if (!status_.protectors.empty() && std::cmp_less(deciding, status_.quorum))
            add(Code::kNoQuorum).value = list_unavailable_protectors();
    }

    void add_spares() {
        for (const beacon::NodeState& node : status_.beacon_nodes) {
            const std::optional<Code> fault = fault_of(node);
            if (!fault || status_.beacon_nodes.size() == 1) continue;
            Problem& problem = add(Code::kSpareNodeDown, describe_node(node), net::redact(node.url));
            problem.value = row_of(*fault).sentence;
            problem.action = row_of(*fault).action;
        }
        for (const signing::RemoteSignerState& signer : status_.remote_signers) {
            if (!signer.well && has_waited() && status_.remote_signers.size() > 1)
                add(Code::kSpareSignerDown, signer.name + ": " + signer.detail, signer.name);
        }
        for (const Failure& peer : facts_.absent_dv_peers) add(Code::kDvPeerDown, peer.detail, peer.subject);
        // A node beyond the threshold publishes the attestations too.
        const auto refuses = [this](const beacon::NodeState& node) {
            return std::ranges::count(facts_.refusing_nodes, net::redact(node.url), &Failure::subject) > 0;
        };
        const bool one_publishes = std::ranges::any_of(status_.beacon_nodes, [&](const beacon::NodeState& node) {
            return node.fitness == beacon::Fitness::kFit && !refuses(node);
        });
        for (const Failure& node : facts_.refusing_nodes) {
            Problem& problem = add(one_publishes ? Code::kSpareNodeDown : Code::kNodeRefusesMessages,
                                   node.subject + ": " + node.detail, one_publishes ? node.subject : "");
            if (one_publishes) problem.value = "it refuses to publish attestations";
        }
    }

    void add_fees() {
        if (!facts_.unloaded_edit.empty()) add(Code::kEditNotLoaded, facts_.unloaded_edit);
        if (facts_.proposers.keys_without_fee_recipient > 0) {
            Problem& problem = add(Code::kNoFeeRecipient);
            problem.value = count_text(facts_.proposers.keys_without_fee_recipient, "key has", "keys have");
            if (facts_.proposers.behind_middleware) {
                problem.action =
                    "From the Gloas fork on, every node must sign the DV cluster's address. Set `proposer-settings` to "
                    "Charon's "
                    "vc-config/proposer-config.json, and restart the instance.";
            }
        }
        if (!facts_.unsafe_fee_recipient.empty()) add(Code::kUnsafeFeeRecipient, facts_.unsafe_fee_recipient);
        if (facts_.recurring_losses && status_.health.performance && status_.health.performance->progress.outcome)
            add(Code::kRecurringLosses, status_.health.performance->progress.outcome->text());
    }

    void add_mev_boost() {
        const ProposerFacts& proposers = facts_.proposers;
        if (proposers.keys_on_mev_boost == 0 || !proposers.gloas_begins) return;
        Problem& problem = add(Code::kMevBoostEnds, "from the Gloas fork on, " +
                                                        count_text(proposers.keys_on_mev_boost, "key gets", "keys get") +
                                                        " only the bids of the p2p network");
        // After the fork there is no deadline left to meet, and no duty is lost.
        problem.value = "has ended with the Gloas fork";
        if (status_.now < *proposers.gloas_begins)
            set_deadline(problem, "ends with the Gloas fork", *proposers.gloas_begins, status_.now);
    }

    Problem& add_gas_limit(Code code, const GasLimitDifference& difference) {
        Problem& problem = add(
            code, "this is the gas limit of " + count_text(difference.keys, "key") + "; `holdfast keys list` shows its origin");
        problem.value = std::to_string(difference.lowest) +
                        (difference.highest == difference.lowest ? "" : " to " + std::to_string(difference.highest)) +
                        ", which differs from the chain's " + std::to_string(facts_.proposers.chain_gas_limit);
        return problem;
    }

    void add_gas_limits() {
        const ProposerFacts& proposers = facts_.proposers;
        if (proposers.ignored_gas_limits.keys > 0) add_gas_limit(Code::kGasLimitIgnored, proposers.ignored_gas_limits);
        if (proposers.applied_gas_limits.keys == 0) return;
        Problem& problem = add_gas_limit(Code::kGasLimitDiffers, proposers.applied_gas_limits);
        if (!proposers.has_cluster_lock && !proposers.behind_middleware) return;
        problem.action =
            "All nodes of the DV cluster must use the same value. To keep it, run `sudo holdfast set --gas-limit-source "
            "configured`. ";
        problem.action +=
            proposers.behind_middleware
                ? "Otherwise, change it together with the other operators."
                : "Otherwise, change it with the other operators, using `holdfast distributed fee-recipient sign --gas-limit " +
                      std::to_string(proposers.chain_gas_limit) + "`.";
    }

    void add_expiry(Code code, const std::optional<WallTime>& expires) {
        if (!expires || *expires - status_.now > kDeadlineNotice) return;
        const auto days = std::chrono::duration_cast<std::chrono::days>(*expires - status_.now).count();
        std::string lead = "has expired";
        if (*expires > status_.now)
            lead = "expires in " + (days == 0 ? "less than a day" : count_text(static_cast<std::size_t>(days), "day")) + ",";
        set_deadline(add(code), lead, *expires, status_.now);
    }

    void add_certificates() {
        if (!status_.certificate.problem.empty()) add(Code::kCertificateUnusable, status_.certificate.problem);
        add_expiry(Code::kCertificateExpires, status_.certificate.expires);
        add_expiry(Code::kCaExpires, status_.certificate.ca_expires);
    }

    void add_setup() {
        // No check runs during the start.
        if (facts_.disk.fault != DiskFault::kNone && find_failing(status_.health.checks, Check::kDataDir) == nullptr)
            add(disk_problem_code(facts_.disk.fault), facts_.disk.detail);
        if (!facts_.log_error.empty()) add(Code::kLogBlocked, facts_.log_error);
        if (facts_.growth != MachineFacts::Growth::kNone) {
            Problem& growth = add(Code::kGrowthUnfinished);
            growth.planned = facts_.growth == MachineFacts::Growth::kRunning;
            if (growth.planned) growth.action = "Leave `holdfast setup grow` running.";
            if (facts_.growth == MachineFacts::Growth::kInterruptedOverSsh)
                growth.action = "Resume it with `sudo holdfast setup grow --ssh` on the first machine.";
            if (facts_.growth == MachineFacts::Growth::kLacksSecondary) {
                growth.action =
                    "Finish `holdfast setup install` on the secondary's machine; `sudo holdfast setup grow` on the first "
                    "machine "
                    "writes its archive again.";
            }
        }
        if (facts_.awaits_replacement) add(Code::kReplacementUnfinished);
        std::string files;
        for (const std::string& file : facts_.readable_secrets) append_sentence(files, file);
        if (!files.empty()) add(Code::kSecretReadable, std::move(files));
        if (!status_.peer) return;
        for (const Difference& difference : status_.peer->differences) {
            if (difference.warning && !difference.accepted) add(Code::kSettingsDiffer, difference.sentence).planned = true;
        }
    }

    void add_alarms() {
        if (facts_.lacks_notifications) add(Code::kNoNotifications);
        if (facts_.lacks_ping) add(Code::kNoPing);
        if (!facts_.notification_error.empty()) add(Code::kNotificationsFail, facts_.notification_error);
        if (!facts_.ping_error.empty()) add(Code::kPingsFail, facts_.ping_error);
    }

    // A protector that starts with a fast clock waits for that time, also after the clock is corrected.
    void judge_wait(Problem& wait, const protection::MemberStatus& member) const {
        if (has_fast_clock(member, status_.protectors, status_.slots_per_epoch)) wait.code = Code::kProtectorClockWrong;
        const Duration usual =
            static_cast<std::int64_t>(kUsualWaitEpochs * status_.slots_per_epoch + kUsualWaitSlots) * status_.slot_duration;
        const bool is_long = status_.slots_per_epoch > 0 && find_failing(status_.health.checks, Check::kClock) == nullptr &&
                             std::max(member.attests_from, member.proposes_from) > status_.now + usual;
        wait.planned = wait.code == Code::kProtectorWaits && !is_long;
    }

    // The check `protectors` passes while they respond to heartbeats, however late they approve. Only requests on duty show
    // that.
    [[nodiscard]] bool approvals_are_late() const {
        const auto in_time = [](const protection::MemberStatus& member) { return member.decides() && !member.unresponsive; };
        return status_.health.on_duty && std::ranges::any_of(status_.protectors, &protection::MemberStatus::unresponsive) &&
               std::cmp_less(std::ranges::count_if(status_.protectors, in_time), status_.quorum);
    }

    void add_protector_disks() {
        const bool is_late = approvals_are_late();
        if (is_late && std::ranges::count(problems_, Code::kNoQuorum, &Problem::code) == 0) {
            Problem& problem = add(Code::kNoQuorum, "requests for approval time out");
            problem.machine = own_machine_of(status_);
            problem.failing = true;
        }
        for (const protection::MemberStatus& member : status_.protectors) {
            // A disk can be too slow for a duty, and still fast enough for the protector's own test.
            const bool is_too_slow = is_late && member.unresponsive && member.disk == DiskFault::kNone;
            const DiskFault fault = is_too_slow ? DiskFault::kSlow : member.disk;
            if (fault == DiskFault::kNone) continue;
            problems_.push_back(protector_disk_problem(member.name, fault, status_.machines.machine_of(member.name),
                                                       status_.protectors.size() == 1));
        }
    }

    void add_protectors() {
        for (Problem& problem : find_protector_problems(status_.protectors, status_.quorum, status_.now, status_.machines)) {
            const auto& member = *std::ranges::find(status_.protectors, problem.subject, &protection::MemberStatus::name);
            if (problem.planned) judge_wait(problem, member);
            // An instance may not notice that its machine's clock is wrong, and finds only that blocks are missing.
            if (problem.code == Code::kProtectorClockWrong && has_instance(problem.machine))
                problems_.push_back({.code = Code::kClockWrong,
                                     .detail = "protector " + member.name + " has another time than the others",
                                     .machine = problem.machine});
            const auto shutdown = facts_.shutdowns.protectors.find(problem.subject);
            problem.rebooting = shutdown != facts_.shutdowns.protectors.end() && is_rebooting(shutdown->second, status_.now);
            problems_.push_back(std::move(problem));
        }
        add_protector_disks();
    }
};

std::optional<Code> fault_of(const protection::MemberStatus& member, bool others_have_spare) {
    if (member.unsupported_release) return Code::kUnsupportedRelease;
    if (member.votes() && member.slow_clock) return Code::kProtectorClockWrong;
    // A request that times out at its disk leaves it unreachable until the next heartbeat.
    if (member.disk != DiskFault::kNone && (member.unresponsive || !member.decides()))
        return others_have_spare ? Code::kExtraProtectorDown : Code::kProtectorUnavailable;
    if (member.votes()) return member.dissents ? std::optional{Code::kProtectorWouldRefuse} : std::nullopt;
    if (member.decides() && (member.attests_from || member.proposes_from)) return Code::kProtectorWaits;
    if (others_have_spare) return Code::kExtraProtectorDown;
    return member.reachable ? Code::kProtectorUnavailable : Code::kProtectorDown;
}

}  // namespace

void classify_checks(HealthDocument& health, std::span<const beacon::NodeState> nodes, WallTime now, Duration epoch) {
    if (health.checks.empty()) return;
    const WallTime first_sample = std::ranges::min_element(health.checks, {}, &CheckState::since)->since;
    for (CheckState& check : health.checks) {
        if (check.ok) continue;
        const bool is_new = check.since == first_sample && now >= first_sample && now < first_sample + kFirstSamplesWait;
        if (is_new && (check.is(Check::kDutyLoop) || check.is(Check::kDuties) || check.is(Check::kAllDuties))) {
            check.summary = "the instance has just started";
            check.planned_until = first_sample + kFirstSamplesWait;
            check.remedy.clear();
            continue;
        }
        if (check.is(Check::kBeaconNodes)) check.problem = common_fault(nodes);
        if (check.is(Check::kRefusals) && moved_between_branches(health, first_sample, now - kRefusalEpochs * epoch))
            check.problem = Code::kRefusedAfterMove;
        if (!check.problem) continue;
        check.summary = sentence_of(Problem{*check.problem});
        if (!check.remedy.empty()) check.remedy = action_of(Problem{*check.problem});
    }
}

bool repeats_cause(const CheckState& check, std::span<const CheckState> checks) {
    const auto is_failing = [checks](Check id) {
        const CheckState* cause = find_failing(checks, id);
        return cause != nullptr && !cause->planned_until;
    };
    const health::CheckRow* row = health::find_row(check.name);
    if (row != nullptr && row->needs_beacon_nodes) return is_failing(Check::kBeaconNodes);
    const health::CheckRow* cause = health::find_row(check.cause);
    if (cause == nullptr) return false;
    return find_failing(checks, cause->id) != nullptr || (cause->needs_beacon_nodes && is_failing(Check::kBeaconNodes));
}

std::vector<Problem> find_check_problems(std::span<const CheckState> checks, bool on_duty, WallTime now) {
    std::vector<Problem> problems;
    for (const CheckState& check : checks) {
        // A standby has no duties for the protectors to delay.
        const bool waits = check.planned_until && (on_duty || !check.ok || check.is(Check::kDoppelganger));
        if ((check.ok && !waits) || check.is(Check::kStandby)) continue;
        Problem& problem = problems.emplace_back(Problem{check.code(), check.detail});
        problem.id = check.name;
        problem.failing = !check.ok;
        problem.consequence = !check.ok && repeats_cause(check, checks);
        problem.stops_all_keys = !check.ok && !check.partial && check.is(Check::kHalts);
        // It would repeat that of its cause.
        if (problem.consequence) problem.detail.clear();
        if (!check.ok) problem.since = check.since;
        // A check keeps failing until several consecutive samples have passed.
        if (!check.ok && !problem.consequence && check.last_sample_good && !check.is(Check::kHalts))
            problem.detail += ": recovered, awaiting confirmation";
        if (!waits) continue;
        // The detail of this passing check is about past refusals.
        if (check.ok && check.is(Check::kRefusals))
            problem.detail = "the protectors wait with keys that are new or were imported";
        problem.code = Code::kPlannedWait;
        problem.subject = check.name;
        problem.value = clock_text(*check.planned_until, now);
        problem.planned = true;
        // Several checks report the same wait.
        const auto first = std::ranges::find(problems, problem.value, &Problem::value);
        if (&*first == &problem) continue;
        first->failing = first->failing || problem.failing;
        problems.pop_back();
    }
    return problems;
}

std::vector<Problem> find_protector_problems(std::span<const protection::MemberStatus> protectors, std::size_t quorum,
                                             WallTime now, const MachineNames& machines) {
    const bool has_spare = std::cmp_greater(std::ranges::count_if(protectors, &protection::MemberStatus::votes), quorum);
    std::vector<Problem> problems;
    for (const protection::MemberStatus& member : protectors) {
        const std::string machine = machines.machine_of(member.name);
        if (!member.twin.empty())
            problems.push_back({Code::kDuplicateProtector, "the other one is " + member.twin, member.name, {}, {}});
        const std::optional<Code> fault = fault_of(member, has_spare);
        if (!fault) continue;
        Problem& problem =
            problems.emplace_back(Problem{*fault, member.votes() ? "" : member.detail, member.name, {}, machine});
        problem.planned = *fault == Code::kProtectorWaits;
        if (problem.planned) problem.value = clock_text(member.attests_from.value_or(member.proposes_from.value_or(now)), now);
    }
    return problems;
}

std::vector<Problem> find_own_problems(const StatusDocument& status) { return OwnProblemFinder{status}.find(); }

}  // namespace holdfast::healthcheck
