#include "cli/setup/links/link_reports.hpp"

#include <algorithm>
#include <utility>

#include "cli/command.hpp"
#include "cli/outcome.hpp"
#include "cli/pair/local_instance.hpp"
#include "cli/setup/links/control_port_listener.hpp"
#include "cli/setup/links/link_survey.hpp"
#include "cli/setup/machine/config_files.hpp"
#include "cli/setup/one_machine.hpp"

namespace holdfast::cli {

namespace {

using FaultKind = LinkFault::Kind;

constexpr Duration kFailingLinkLimit = std::chrono::minutes{1};
constexpr const char* kNewArchiveAdvice =
    "on the machine with the old address, interrupt `holdfast setup install` and install its new archive";

std::vector<LinkFault> survey_for_growth(const Layout& layout, const ProtectorClusterView& view, bool before_growth) {
    EventLoop loop;
    if (!before_growth) {
        std::vector<LinkFault> faults = survey_links(loop, layout, view, {});
        // A machine that does not report its links is no reason to stop a growth that has begun.
        std::erase_if(faults, [](const LinkFault& fault) { return fault.kind == FaultKind::kUntested; });
        return faults;
    }
    ControlPortListener listener{loop, layout, kFirstInstance, view.cluster()};
    // A primary that has restarted serves the port itself. Any other program there fails the test.
    static_cast<void>(listener.listen(value_in(layout.file_of(kFirstInstance), "control-listen")));
    return survey_links(loop, layout, view, {control_port_of(layout), true});
}

// A program that restarts during a survey looks like a blocked link once.
std::vector<LinkFault> confirmed_faults(const Layout& layout, const ProtectorClusterView& view, const SurveyOptions& options) {
    EventLoop loop;
    std::vector<LinkFault> faults = survey_links(loop, layout, view, options);
    if (std::ranges::count(faults, FaultKind::kBlocked, &LinkFault::kind) == 0) return faults;
    pause_for(std::chrono::seconds{1});
    return survey_links(loop, layout, view, options);
}

// Before step 1, no new protector can have copied the records.
Result<void> check_no_earlier_database(const ProtectorClusterView& view) {
    for (const ProtectorProbe& probe : view.query()) {
        if (probe.member == kFirstMember || !(probe.answer || probe.elsewhere)) continue;
        return failure(ErrorCode::kRefused,
                       probe.member + " at " + view.cluster().member(probe.member)->url +
                           " has a database from an abandoned growth, and could be part of a second quorum. On that machine, " +
                           kEraseMachineAdvice + ". Then start `holdfast setup install` again on all new machines");
    }
    return success();
}

struct GrowthObstacles {
    std::string absent;   // "p2 at URL, p3 at URL"
    std::string failing;  // a line for each link
    std::string other;    // the same for absent machines and old addresses
};

GrowthObstacles sort_faults(const protection::Cluster& cluster, const std::vector<LinkFault>& faults) {
    GrowthObstacles found;
    for (const LinkFault& fault : faults) {
        if (fault.kind == FaultKind::kAbsent && fault.member != kFirstMember) {
            found.absent += (found.absent.empty() ? "" : ", ") + fault.member + " at " + cluster.member(fault.member)->url;
            found.other += "\n  So far, " + fault.text;
        } else if (fault.kind == FaultKind::kOtherAddress) {
            found.other += "\n  " + fault.text + "; " + kNewArchiveAdvice;
        } else {
            found.failing += "\n  " + fault.text;
        }
    }
    return found;
}

}  // namespace

Result<void> wait_for_links(const Layout& layout, const ProtectorClusterView& view, bool before_growth, Duration limit) {
    const WallTime give_up = wall_now() + limit;
    WallTime failing_since = wall_now();
    std::string previous;
    for (std::string shown;; pause_for(std::chrono::seconds{1})) {
        const std::vector<LinkFault> faults = survey_for_growth(layout, view, before_growth);
        if (before_growth) {
            HOLDFAST_TRY(check_no_earlier_database(view));
        }
        if (faults.empty()) return success();
        const GrowthObstacles found = sort_faults(view.cluster(), faults);
        const std::string subject = found.absent.empty() ? "these links:" : "`holdfast setup install` of " + found.absent;
        const std::string text = "Waiting for " + subject + found.other + found.failing;
        // A program that starts during a survey looks like a failing link once.
        const bool is_confirmed = std::exchange(previous, found.failing) == found.failing;
        if (is_confirmed && std::exchange(shown, text) != text) print_line(text);
        if (found.failing.empty()) {
            failing_since = wall_now();
        } else if (wall_now() >= std::min(give_up, failing_since + kFailingLinkLimit)) {
            return failure(ErrorCode::kUnavailable,
                           "the machines cannot all reach each other:" + found.failing + "\nFor each link, " + kLinkAdvice);
        }
        if (wall_now() >= give_up)
            return failure(ErrorCode::kTimeout,
                           "timed out waiting for " + (found.absent.empty() ? subject + found.other : found.absent));
    }
}

void warn_of_links(const Layout& layout, const std::string& member, std::set<std::string>& shown) {
    const auto view = ProtectorClusterView::open(layout, layout.cluster_file(), member);
    if (!view) return;
    for (const LinkFault& fault : confirmed_faults(layout, view.value(), {control_port_of(layout)})) {
        const bool may_come_later = fault.kind == FaultKind::kAbsent || fault.kind == FaultKind::kNoInstance;
        const bool is_reported = fault.kind == FaultKind::kBlocked || (may_come_later && fault.member != member);
        if (!is_reported || !shown.insert(fault.text).second) continue;
        if (may_come_later) {
            print_line("So far, " + fault.text + ". That is expected until that machine is set up; otherwise " + kLinkAdvice);
        } else {
            print_warning(fault.text + "; " + kLinkAdvice);
        }
    }
}

void check_links(const Layout& layout, const std::string& member, GrowthStage stage, Findings& findings) {
    const bool grows = stage != GrowthStage::kNone;
    const auto view =
        ProtectorClusterView::open(layout, grows ? layout.settings() / kLastClusterFile : layout.cluster_file(), member);
    if (!view || !view.value().cluster().tls() || view.value().cluster().members.size() == 1) return;
    const std::vector<LinkFault> faults =
        confirmed_faults(layout, view.value(), {control_port_of(layout), stage == GrowthStage::kBeforeChange});
    if (faults.empty()) findings.pass("the machines reach each other in both directions");
    for (const LinkFault& fault : faults) {
        switch (fault.kind) {
            case FaultKind::kBlocked: findings.fail(fault.text, kLinkAdvice); break;
            case FaultKind::kOtherAddress:
                findings.fail(fault.text, grows ? kNewArchiveAdvice
                                                : "run `sudo holdfast setup address` on the machine with the old address");
                break;
            case FaultKind::kUntested: findings.note(fault.text); break;
            case FaultKind::kNoInstance:
                if (!grows) findings.note(fault.text, std::string{"if that instance is running, "} + kLinkAdvice);
                break;
            case FaultKind::kAbsent:
                // Outside a growth, check_members() counts the missing protector as a failure.
                if (fault.member == member) break;
                if (stage == GrowthStage::kAfterChange) {
                    findings.fail(fault.text,
                                  "the growth needs that machine: repair it, or see `holdfast setup replace --help`");
                } else {
                    findings.note(fault.text, std::string{"if its protector is running, "} + kLinkAdvice);
                }
                break;
        }
    }
}

}  // namespace holdfast::cli
