#include "cli/protection/protection_commands.hpp"

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "cli/protection/protection_complete.hpp"
#include "cli/protection/protection_disputes.hpp"
#include "cli/protection/protection_resume.hpp"

namespace holdfast::cli {

CommandGroup protection_group() {
    return {"holdfast protection",
            "operate the running protectors of a cluster",
            {{"status", "show the state of each protector, and any problems", run_protection_status},
             {"instances", "show which instances can still sign", run_protection_instances},
             {"wait", "wait until all protectors, or the named ones, are available", run_protection_wait},
             {"resume", "end the waiting period after a power cut or a wrong clock", run_protection_resume},
             {"complete", "state that no record is missing, to end a lockout during non-finality", run_protection_complete},
             {"import", "import an EIP-3076 file into all protectors", run_protection_import},
             {"export", "export the protectors' records as an EIP-3076 file", run_protection_export},
             {"enrol", "enrol validators in a cluster that refuses unknown ones", run_protection_enrol},
             {"halt", "stop all approvals for the given validators", run_protection_halt},
             {"lift", "lift the halt of the given validators", run_protection_lift},
             {"halts", "list the halted validators", run_protection_halts},
             {"disputes", "list checkpoint disputes, which stop all attestations", run_protection_disputes},
             {"dismiss", "override a checkpoint dispute", run_protection_dismiss},
             {"check", "check the integrity of every protector's database", run_protection_check}},
            "Examples:\n"
            "  holdfast protection status\n"
            "  holdfast protection import slashing_protection.json --cluster /etc/holdfast/cluster.toml --operator admin\n"
            "\nExit codes: 0 all protectors succeeded, 3 only a quorum did, 1 no quorum, 2 usage error.\n"};
}

int run_protection_check(const Words& words) {
    constexpr const char* kProgram = "holdfast protection check";
    Connection connection;
    OptionSet set{kProgram, "check the integrity of every protector's database",
                  "Example:\n  holdfast protection check --cluster /etc/holdfast/cluster.toml --operator admin\n"};
    connection.declare(set);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    // A check of many validators holds up that member's votes for a second or more.
    const protection::CallOptions options{
        .timeout = std::chrono::minutes{10}, .retry_for = connection.wait, .sequential = true};
    std::vector<MemberOutcome> outcomes;
    for (const auto& reply : ask_all(connection.cluster, connection.tls, protection::integrity_call(), options)) {
        outcomes.push_back({reply.member, reply.ok && reply.value.intact, reply.ok ? reply.value.detail : reply.problem});
    }
    return tell(outcomes, connection.cluster.quorum, connection.json, "A quorum of the databases is intact.");
}

}  // namespace holdfast::cli
