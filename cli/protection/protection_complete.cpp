#include "cli/protection/protection_complete.hpp"

#include <string>
#include <vector>

#include "cli/connection.hpp"
#include "cli/keys.hpp"
#include "cli/outcome.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kCompleteProgram = "holdfast protection complete";
constexpr const char* kCompleteStatement =
    "the protectors have the latest attestation and block that any client has signed with these keys";
constexpr const char* kCompleteRisk = "After an old export, a restored backup or lost data, this can get validators slashed";

MemberOutcome complete_outcome(const protection::Reply<std::uint64_t>& reply) {
    if (reply.ok) return {reply.member, true, "bounds ended: " + std::to_string(reply.value)};
    return {reply.member, false, reply.problem};
}

}  // namespace

int run_protection_complete(const Words& words) {
    Connection connection;
    std::string file;
    bool all = false;
    bool confirmed = false;
    OptionSet set{kCompleteProgram,
                  "state that no record is missing, so that validators sign before justification resumes. Use it only if they "
                  "are locked out after an import, a lift or a protector's start, and you are certain",
                  "Example:\n  holdfast protection complete 0x8f.. --nothing-missing\n"
                  "  holdfast protection complete --all --nothing-missing\n"
                  "\nExit codes: 0 all protectors accepted it, 3 only a quorum did, 1 no quorum, 2 usage error.\n"};
    connection.declare(set);
    set.text({.name = "keys", .value = "FILE", .help = "file with one public key per line", .in_file = false}, file);
    set.toggle({.name = "all",
                .help = "all validators; required to end the bound of a new database or an unconfirmed start",
                .in_file = false},
               all);
    set.toggle(
        {.name = "nothing-missing", .help = std::string{"required: confirms that "} + kCompleteStatement, .in_file = false},
        confirmed);
    Words operands;
    const Form form{.program = kCompleteProgram, .operands = "KEY...", .operands_max = protection::kRequestKeysMax};
    if (const auto usage = read_words(set, form, words, operands)) return *usage;

    protection::KeysRequest request{connection.head(), {}};
    Problems problems;
    for (const std::string& text : operands) add_key(text, request.keys, problems);
    if (!file.empty()) add_keys_of(file, request.keys, problems);
    if (problems.empty() && request.keys.empty() && !all) {
        problems.emplace_back("give at least one public key, a file of keys with --keys, or --all");
    }
    if (request.keys.size() > protection::kRequestKeysMax) problems.emplace_back("more than 100000 keys; give fewer at a time");
    if (!confirmed)
        problems.push_back(std::string{"confirm with --nothing-missing that "} + kCompleteStatement + ". " + kCompleteRisk);
    if (!problems.empty()) return complain(kCompleteProgram, problems);

    print_error_format("warning: you have stated that %s. %s.\n", kCompleteStatement, kCompleteRisk);
    std::vector<MemberOutcome> outcomes;
    for (const auto& reply :
         ask_all(connection.cluster, connection.tls, protection::complete_call(request, all), {.retry_for = connection.wait})) {
        outcomes.push_back(complete_outcome(reply));
    }
    return tell(outcomes, connection.cluster.quorum, connection.json, "A quorum has accepted the statement.");
}

}  // namespace holdfast::cli
