#include "cli/protection_commands.hpp"

#include "cli/connection.hpp"
#include "cli/outcome.hpp"
#include "cli/protection_disputes.hpp"
#include "shared/base/json_reader.hpp"

namespace holdfast::cli {

namespace {

MemberOutcome check_outcome(const MemberAnswer& answer) {
    if (!answer.body) return {answer.member.name, false, answer.problem};
    bool whole = false;
    std::string node;
    std::string detail;
    JsonReader json{*answer.body};
    json.object([&](std::string_view name) {
        if (name == "whole") {
            whole = json.boolean();
        } else if (name == "detail") {
            detail = json.string();
        } else if (name == "node") {
            node = json.string();
        } else {
            json.skip();
        }
    });
    json.end();
    if (json.failed()) return {answer.member.name, false, "its answer can't be read: " + json.result().error().message};
    if (node != answer.member.name) return {answer.member.name, false, wrong_node(node)};
    return {answer.member.name, whole, detail};
}

}  // namespace

CommandGroup protection_group() {
    return {"holdfast protection",
            "works with the running protectors of a cluster",
            {{"status", "how each member is, and what is wrong", run_protection_status},
             {"wait", "returns when all members vote, or those that are named", run_protection_wait},
             {"import", "an EIP-3076 file into all members", run_protection_import},
             {"export", "what the members have recorded, as an EIP-3076 file", run_protection_export},
             {"enrol", "makes validators known where unknown ones are refused", run_protection_enrol},
             {"halt", "nothing of these validators is approved any more, for anybody", run_protection_halt},
             {"lift", "ends a halt", run_protection_lift},
             {"halts", "which validators are halted", run_protection_halts},
             {"disputes", "lists checkpoint disputes, which stop all attestations", run_protection_disputes},
             {"dismiss", "overrides a checkpoint dispute", run_protection_dismiss},
             {"check", "is every member's database whole?", run_protection_check}},
            "Examples:\n"
            "  holdfast protection status\n"
            "  holdfast protection import slashing_protection.json --cluster /etc/holdfast/cluster.toml --operator admin\n"
            "\nExit codes: 0 all members did it, 3 not all but a quorum, 1 fewer, 2 wrong words.\n"};
}

int run_protection_check(const Words& words) {
    constexpr const char* kProgram = "holdfast protection check";
    Connection connection;
    OptionSet set{kProgram, "is every member's database whole?",
                  "Example:\n  holdfast protection check --cluster /etc/holdfast/cluster.toml --operator admin\n"};
    connection.declare(set);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    // A check of many validators holds up that member's votes for a second or more.
    const Question question{.method = "POST",
                            .path = "/v1/check",
                            .limit = std::chrono::minutes{10},
                            .patience = connection.wait,
                            .one_by_one = true};
    std::vector<MemberOutcome> outcomes;
    for (const MemberAnswer& answer : ask_all(connection.cluster, connection.tls, question)) {
        outcomes.push_back(check_outcome(answer));
    }
    return tell(outcomes, connection.cluster.quorum, connection.json, "A quorum of the databases is whole.");
}

}  // namespace holdfast::cli
