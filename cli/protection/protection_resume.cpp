#include "cli/protection/protection_resume.hpp"

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kResumeProgram = "holdfast protection resume";
constexpr const char* kResumeStatement =
    "these protectors were not restored from a snapshot or backup, and their clocks are right";
constexpr const char* kResumeRisk = "A false statement can get validators slashed";

MemberOutcome resume_outcome(const protection::Reply<std::uint64_t>& reply) {
    if (reply.ok) return {reply.member, true, reply.value > 0 ? "waiting period shortened or ended" : "nothing to shorten"};
    return {reply.member, false, reply.problem};
}

}  // namespace

int run_protection_resume(const Words& words) {
    Connection connection;
    bool not_restored = false;
    OptionSet set{kResumeProgram,
                  "end the waiting period of all protectors, or of those named, after a long power cut or a wrong clock. "
                  "Never use it on a protector that was restored from a snapshot or backup: validators can get slashed",
                  "Example:\n  holdfast protection resume --not-restored\n  holdfast protection resume p1 p2 --not-restored\n"
                  "\nExit codes: 0 all protectors accepted it, 3 only a quorum did, 1 no quorum, 2 usage error.\n"};
    connection.declare(set);
    set.toggle({.name = "not-restored", .help = std::string{"required: confirms that "} + kResumeStatement, .in_file = false},
               not_restored);
    Words names;
    const Form form{.program = kResumeProgram, .operands = "MEMBER...", .operands_max = 1000};
    if (const auto usage = read_words(set, form, words, names)) return *usage;
    Problems problems;
    for (const std::string& name : names) {
        if (connection.cluster.member(name) == nullptr) problems.push_back("'" + name + "' is not a protector of this cluster");
    }
    if (!not_restored) {
        problems.push_back(std::string{"confirm with --not-restored that "} + kResumeStatement + ". " + kResumeRisk);
    }
    if (!problems.empty()) return complain(kResumeProgram, problems);

    print_error_format("warning: you have stated that %s. %s.\n", kResumeStatement, kResumeRisk);
    std::vector<MemberOutcome> outcomes;
    for (const auto& reply : ask_all(connection.cluster, connection.tls, protection::resume_call(connection.head()),
                                     {.retry_for = connection.wait, .members = names})) {
        outcomes.push_back(resume_outcome(reply));
    }
    const std::string text =
        connection.json ? render_json(outcomes)
                        : render_table(outcomes) + "\n`holdfast protection status` shows which protectors are available.\n";
    print_text(text);
    return exit_code(outcomes, connection.cluster.quorum);
}

}  // namespace holdfast::cli
