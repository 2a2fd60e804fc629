#include "cli/distributed/generation.hpp"

#include <cstdio>
#include <optional>
#include <set>
#include <vector>

#include "cli/command.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/shell_word.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/dkg/dkg_transport.hpp"
#include "distributed/dkg/node_files.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/event_loop.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/base/task_group.hpp"

namespace holdfast::cli {

namespace {

using distributed::Ceremony;
using distributed::CeremonyKind;
using distributed::ClusterLock;

constexpr Duration kPollInterval = std::chrono::milliseconds{500};
// How long a finished node waits for peers that it cannot reach, and for peers that are known to lack a message.
constexpr Duration kLinger = std::chrono::seconds{5};
constexpr Duration kLingerForLagging = std::chrono::minutes{10};
// How long a node stays after a failure, so that its peers learn the cause.
constexpr Duration kFailureLinger = std::chrono::seconds{30};
constexpr const char* kPlanCopy = "plan.toml";
constexpr std::size_t kReasonsMax = 10;  // printed per peer and phase

const char* describe_stage(std::optional<CeremonyKind> stage) {
    if (!stage) return "is connected";
    switch (*stage) {
        case CeremonyKind::kDeal: return "has dealt its shares";
        case CeremonyKind::kCheck: return "has verified its shares";
        case CeremonyKind::kLock: return "has signed the lock";
        case CeremonyKind::kStored: return "has stored its shares";
        case CeremonyKind::kComplaint: break;
    }
    return "has sent a complaint";
}

class Generation {
public:
    Generation(const GenerationSettings& settings, distributed::CeremonySecrets secrets)
        : settings_{settings},
          has_key_{secrets.ceremony_key.has_value()},
          ceremony_{settings.plan, settings.old, settings.me, std::move(secrets), random_},
          transport_{loop_.executor(),
                     clock_,
                     settings.plan,
                     settings.me,
                     ceremony_,
                     tls(),
                     [this](const std::string& message) {
                         return distributed::store_dkg_message(ceremony_, message, settings_.messages, settings_.folder);
                     }},
          reported_(settings.plan.nodes.size()),
          tasks_{loop_.executor()} {}

    Result<int> run() {
        HOLDFAST_TRY(const std::vector<std::string> messages, settings_.messages.read());
        for (const std::string& message : messages) {
            const auto taken = ceremony_.take(message);
            if (!taken)
                print_line("Ignored a DKG message in " + settings_.messages.path().string() + ": " + taken.error().message);
        }
        HOLDFAST_TRY(const distributed::DkgTransport::Listening listening, transport_.start());
        report_listening(listening);
        StopSignal stop{loop_.executor()};
        tasks_.spawn("keys", drive());
        tasks_.spawn("signal", wait_for(stop));
        loop_.run_until([this] { return code_.has_value(); });
        TaskGroup last{loop_.executor()};
        last.spawn("end", end());
        loop_.finish(last);
        // Otherwise the messages are kept, so that another run can pass them on.
        if (is_confirmed_) settings_.messages.remove();
        return *code_;
    }

private:
    const GenerationSettings& settings_;
    bool has_key_;
    EventLoop loop_;
    Clock& clock_{loop_.clock()};
    SystemRandom random_;
    Ceremony ceremony_;
    distributed::DkgTransport transport_;
    struct Reported {
        std::string line;
        std::set<std::string> reasons;  // reasons for waiting; each is printed once
    };
    std::vector<Reported> reported_;  // by node
    std::string doubt_;
    std::optional<SteadyTime> stored_;    // this node's shares are on disk
    std::optional<SteadyTime> finished_;  // all nodes have reported their shares as stored
    bool is_confirmed_{false};            // every peer is known to have all messages
    bool has_advised_{false};
    std::set<std::size_t> reported_lagging_;
    std::optional<SteadyTime> failed_;
    std::optional<int> code_;
    TaskGroup tasks_;

    // TLS reads the trusted certificates from the plan.
    [[nodiscard]] net::TlsFiles tls() const {
        if (!settings_.plan.nodes[settings_.me].link.tls()) return {};
        const std::string own = (settings_.folder / distributed::kLinkFile).string();
        return {(settings_.messages.path() / kPlanCopy).string(), own, own};
    }

    Task<void> end() {
        tasks_.cancel();
        co_await tasks_.join();
        co_await transport_.stop();
    }

    Task<void> wait_for(StopSignal& stop) {
        co_await stop.wait();
        if (!finished_) print_line("Stopped. Run the same command to resume.");
        code_ = finished_ ? kExitDone : kExitFailed;
    }

    Task<void> drive() {
        while (!code_) {
            const Result<void> done = step();
            if (!done) {
                print_line("Stopped: " + done.error().message + ". Run the same command to resume.");
                code_ = kExitFailed;
                break;
            }
            co_await transport_.changed().wait_until(clock_, clock_.steady() + kPollInterval);
        }
    }

    Result<void> step() {
        if (transport_.storage_error()) return *transport_.storage_error();
        if (ceremony_.lock() != nullptr && has_key_ && !stored_) {
            const ClusterLock* reshared = settings_.plan.reshares() ? settings_.old : nullptr;
            HOLDFAST_TRY(distributed::store_node(ceremony_, settings_.me, reshared, settings_.folder, {}));
            stored_ = clock_.steady();
            ceremony_.set_stored();
            transport_.advance();
        }
        print_progress();
        if (ceremony_.failed()) {
            report_failure();
            return success();
        }
        if (ceremony_.is_done() && !finished_) {
            HOLDFAST_TRY(finish());
        }
        advise_when_left_behind();
        if (finished_) leave_when_possible();
        return success();
    }

    void print_progress() {
        for (const distributed::Participant& node : settings_.plan.nodes) {
            const std::size_t index = node.link.index;
            const auto stage = ceremony_.stage_of(index);
            const std::string name = "node " + std::to_string(index) + " (" + node.link.urls.front() + ")";
            std::string now = name + " " + describe_stage(stage);
            std::string why;
            if (index != settings_.me && stage != CeremonyKind::kStored) {
                const std::optional<std::string> silence = transport_.unreachable_reason(index);
                if (!silence && !stage) continue;
                why = silence.value_or("");
            }
            if (!why.empty()) now = "waiting for " + name + (stage ? std::string{", which "} + describe_stage(stage) : "");
            if (index == settings_.me && !stage) continue;
            Reported& reported = reported_[index];
            if (reported.line != now) {
                reported = {now, {}};
            } else if (why.empty() || reported.reasons.size() >= kReasonsMax || reported.reasons.contains(why)) {
                continue;
            }
            if (!why.empty()) now.append(": ").append(why);
            reported.reasons.insert(std::move(why));
            print_line(now);
        }
        if (doubt_ != ceremony_.stall_reason() && !ceremony_.stall_reason().empty()) print_line(ceremony_.stall_reason());
        doubt_ = ceremony_.stall_reason();
    }

    void report_failure() {
        const auto& failure = *ceremony_.failed();
        if (!failed_) {
            const std::string who = failure.culprit ? "node " + std::to_string(*failure.culprit) + ": " : "";
            print_line("\nThe ceremony failed: " + who + failure.why + ".\nA new plan is needed" +
                       (failure.culprit ? ", without that node if it is malicious." : ".") +
                       (ceremony_.has_complained() ? " This node also needs a new identity: run `identity --new`." : ""));
            failed_ = clock_.steady();
        }
        if (transport_.peers_in_sync() || clock_.steady() - *failed_ >= kFailureLinger) code_ = kExitFailed;
    }

    Result<void> finish() {
        const ClusterLock& lock = *ceremony_.lock();
        const bool adds = settings_.plan.adds_validators();
        const std::size_t first = adds ? settings_.old->validators.size() : 0;
        if (!settings_.plan.reshares()) {
            HOLDFAST_TRY(distributed::store_deposits(lock, settings_.folder, first));
        }
        // Another ceremony may have used the old folder meanwhile.
        if (std::error_code error; std::filesystem::is_directory(settings_.old_folder, error)) {
            HOLDFAST_TRY(adds ? distributed::check_not_reshared(settings_.old_folder)
                              : distributed::check_not_superseded(settings_.old_folder));
        }
        HOLDFAST_TRY(distributed::delete_ceremony_key(settings_.folder));
        // A new operator has only the old lock file.
        if (std::error_code error; std::filesystem::is_directory(settings_.old_folder, error)) {
            const Result<void> marked = adds ? distributed::mark_superseded(settings_.old_folder, lock, first)
                                             : distributed::mark_reshared(settings_.old_folder);
            if (!marked) print_line("Warning: cannot mark the old folder as outdated: " + marked.error().message);
        }
        finished_ = clock_.steady();
        const std::string folder = shell_word(settings_.folder.string());
        std::string text = "\nAll nodes have their shares. Any " + std::to_string(lock.definition.threshold) + " of " +
                           std::to_string(lock.definition.operators.size()) + " sign for:\n";
        for (std::size_t i = first; i < lock.validators.size(); ++i) text += "  " + to_hex(lock.validators[i].key) + "\n";
        text += "Verify the result:\n  holdfast distributed check " + folder + "\n";
        if (!settings_.plan.reshares()) {
            text += adds ? "The old shares are unchanged: do not run `stop`. Restart one node at a time from its new folder"
                         : "Start the node";
            text += " (--dv-node-dir " + folder + "). When `holdfast distributed test " + folder +
                    "` passes, deposit through the launchpad: " + describe_deposits(lock.validators.back()) + ".\n";
        } else {
            text +=
                "The new shares cannot sign until the old ones have stopped. On each old node, then on each new one:\n"
                "  holdfast distributed stop OLDFOLDER --new " +
                folder + "\n  holdfast distributed take " + folder + " stopped-node*.json\n";
        }
        print_line(text + "Waiting for the other nodes to receive the last messages.");
        return success();
    }

    // This node's files are complete. It stays only to pass on the last messages.
    void leave_when_possible() {
        if (transport_.peers_in_sync()) {
            is_confirmed_ = true;
            code_ = kExitDone;
            return;
        }
        const Duration waited = clock_.steady() - *finished_;
        if (waited < kLinger) return;
        const std::vector<std::size_t> lagging = transport_.lagging_peers();
        if (lagging.empty() || waited >= kLingerForLagging) {
            print_line(
                "Done: this node's files are complete. Not every node confirmed that directly; if another operator's "
                "`generate` is still waiting, run this command again.");
            code_ = kExitDone;
            return;
        }
        for (const std::size_t node : lagging) {
            if (!reported_lagging_.insert(node).second) continue;
            print_line(
                "Node " + std::to_string(node) +
                " lacks the last messages: its operator should run `generate` again. Waiting up to 10 minutes; it is safe to "
                "interrupt this.");
        }
    }

    // The others may have finished and left while this node was down.
    void advise_when_left_behind() {
        if (!stored_ || finished_ || has_advised_ || clock_.steady() - *stored_ < kFailureLinger) return;
        has_advised_ = true;
        print_line(
            "This node's shares are stored, but not every node has reported the same. If another operator's `generate` has "
            "already ended, ask them to run it again.");
    }

    void report_listening(const distributed::DkgTransport::Listening& listening) const {
        if (settings_.old == nullptr || ceremony_.is_done()) return;
        if (!listening.problem.empty())
            print_line("This node's port is not available, as expected while its old node runs: " + listening.problem + ".");
        const std::string port = "port " + std::to_string(listening.port);
        const bool listens = listening.port != 0;
        print_line(
            (listens ? "Listening on " + port + " for this ceremony." : "Continuing with outbound connections only.") +
            " At least one participant, such as a new operator, must be reachable by all others. If none is, " +
            (listens ? "open " + port + " in this machine's firewall" : "free the fallback port and restart `generate`") +
            ", or shut down one old node, if the cluster can spare it, and restart `generate` on its machine.");
    }
};

}  // namespace

Result<int> run_generation(const GenerationSettings& settings, distributed::CeremonySecrets secrets) {
    HOLDFAST_TRY(settings.messages.make());
    const std::string copy = (settings.messages.path() / kPlanCopy).string();
    HOLDFAST_TRY(write_private_file(copy, distributed::render_plan(settings.plan)));
    if (settings.plan.adds_validators()) {
        const std::string old_lock = (settings.messages.path() / distributed::kOldLockFile).string();
        HOLDFAST_TRY(write_private_file(old_lock, distributed::render_lock(*settings.old)));
    }
    Generation generation{settings, std::move(secrets)};
    return generation.run();
}

}  // namespace holdfast::cli
