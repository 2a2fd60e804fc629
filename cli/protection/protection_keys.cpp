// `holdfast protection enrol`, `halt` and `lift`.
#include <algorithm>
#include <iterator>
#include <optional>
#include <set>
#include <utility>

#include "cli/keys.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/outcome.hpp"
#include "cli/protection/halts.hpp"
#include "cli/protection/history.hpp"
#include "cli/protection/protection_commands.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

// The options of a command that changes the state of validators, selected by public key.
struct KeysOptions {
    Connection connection;
    std::vector<PublicKey> keys;
    bool all{false};  // only `lift` has this option
};

// The `keys` that no protector has seen before. Without this check, halting a mistyped key would look like success.
std::vector<PublicKey> never_seen(const Connection& connection, const std::vector<PublicKey>& keys) {
    const Halts halts = query_halts(connection, {.quorum_suffices = true});
    std::vector<PublicKey> unseen;
    for (const PublicKey& key : keys) {
        const auto found = halts.validators.find(key);
        if (found != halts.validators.end() && !found->second.known) unseen.push_back(key);
    }
    return unseen;
}

// The protectors cannot tell a key share from a validator key. Only keys in this machine's key folder are known not to be
// shares of a DV node, which keeps them in its own folder.
bool may_include_shares(const Connection& connection, const std::vector<PublicKey>& keys) {
    const std::vector<PublicKey> found = keystore_keys_of(connection.cluster_file, connection.run_data_dir);
    const std::set<PublicKey> installed{found.begin(), found.end()};
    return !std::ranges::all_of(keys, [&installed](const PublicKey& key) { return installed.contains(key); });
}

void write_never_seen(JsonWriter& json, const std::vector<PublicKey>& keys) {
    json.list("never_seen", keys, [&](const PublicKey& key) { json.value(key); });
}

// Returns an exit code if the command must not run.
std::optional<int> read_keys_options(const char* program, OptionSet& set, const Words& words, KeysOptions& options) {
    std::string file;
    Words operands;
    options.connection.declare(set);
    set.text({.name = "keys", .value = "FILE", .help = "file with one public key per line"}, file);
    const Form form{.program = program, .operands = "KEY...", .operands_max = protection::kRequestKeysMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    for (const std::string& text : operands) add_key(text, options.keys, problems);
    if (!file.empty()) add_keys_of(file, options.keys, problems);
    if (options.all && (!operands.empty() || !file.empty()))
        problems.emplace_back("give either --all or public keys, not both");
    if (problems.empty() && options.keys.empty() && !options.all)
        problems.emplace_back("give at least one public key, or a file of keys with --keys");
    if (options.keys.size() > protection::kRequestKeysMax) problems.emplace_back("more than 100000 keys; give fewer at a time");
    if (!problems.empty()) return complain(program, problems);
    return std::nullopt;
}

// A lift names the halts that the operator is shown, so it ends none that is raised meanwhile.
struct LiftPlan {
    protection::Lift lift;
    std::vector<protection::HaltRecord> ending;
    std::vector<protection::HaltRecord> kept;
};

LiftPlan plan_lift_of_keys(const Halts& halts, const std::vector<PublicKey>& keys) {
    LiftPlan plan{{keys, std::set<protection::HaltId>{}, false}, halts_of(halts, keys), {}};
    for (const protection::HaltRecord& halt : plan.ending) plan.lift.ids.value().insert(halt.id);
    return plan;
}

// Leaves out every key that must not resume unless the operator names it.
LiftPlan plan_lift_of_all(const Halts& halts) {
    LiftPlan plan{{{}, std::set<protection::HaltId>{}, true}, {}, {}};
    std::vector<PublicKey> keys;
    keys.reserve(halts.validators.size());
    for (const auto& [key, at] : halts.validators) keys.push_back(key);
    std::set<PublicKey> staying;
    for (protection::HaltRecord& halt : halts_of(halts, keys)) {
        if (protection::is_incident(halt.reason)) continue;
        staying.insert(halt.keys.begin(), halt.keys.end());
        plan.kept.push_back(std::move(halt));
    }
    for (const protection::HaltRecord* halt : halts.records.active()) {
        if (!protection::is_incident(halt->reason)) continue;
        plan.lift.ids.value().insert(halt->id);
        plan.ending.push_back(*halt);
    }
    std::ranges::copy_if(keys, std::back_inserter(plan.lift.keys),
                         [&](const PublicKey& key) { return !staying.contains(key); });
    return plan;
}

void print_lift_plan(const LiftPlan& plan) {
    if (!plan.ending.empty()) print_line("Lifting:");
    for (const protection::HaltRecord& halt : plan.ending) {
        print_format("  %s: %s\n", count_text(halt.keys.size(), "key").c_str(), describe(halt).c_str());
        if (protection::is_permanent(halt.reason))
            print_line("  ! If another client still signs for such a validator, it will be slashed.");
    }
    if (!plan.kept.empty()) print_format("Not lifted by --all:\n%s", explain_halts(plan.kept).c_str());
    if (!plan.ending.empty() || !plan.kept.empty()) print_line("");
}

bool may_lift_shares(const KeysOptions& options, const Halts& halts, const LiftPlan& plan) {
    const auto has = [&plan](protection::HaltReason reason) {
        return std::ranges::count(plan.ending, reason, &protection::HaltRecord::reason) > 0;
    };
    // `holdfast keys delete` has taken these out of the key folder.
    const auto was_only_moved = [&halts](const PublicKey& key) {
        const std::vector<const protection::HaltRecord*> records = halts.records.covering(key);
        return !records.empty() && std::ranges::all_of(records, [](const protection::HaltRecord* record) {
            return record->reason == protection::HaltReason::kMoved;
        });
    };
    std::vector<PublicKey> keys = options.keys;
    std::erase_if(keys, was_only_moved);
    return has(protection::HaltReason::kReplaced) || (!options.all && may_include_shares(options.connection, keys));
}

}  // namespace

int run_protection_enrol(const Words& words) {
    constexpr const char* kEnrolProgram = "holdfast protection enrol";
    KeysOptions options;
    OptionSet set{
        kEnrolProgram, "enrol validators in a cluster that refuses unknown ones",
        "Example:\n  holdfast protection enrol 0x8f.. 0x91.. --cluster /etc/holdfast/cluster.toml --operator admin\n"};
    if (const auto code = read_keys_options(kEnrolProgram, set, words, options)) return *code;
    const Connection& connection = options.connection;
    warn_of_lockout(connection);
    const protection::KeysRequest request{connection.head(), options.keys};
    const auto replies =
        ask_all(connection.cluster, connection.tls, protection::enrol_call(request), {.retry_for = connection.wait});
    return tell(keys_outcomes(replies, "newly enrolled"), connection.cluster.quorum, connection.json,
                "A quorum has enrolled these validators, so they can sign.");
}

int run_protection_halt(const Words& words) {
    constexpr const char* kHaltProgram = "holdfast protection halt";
    KeysOptions options;
    OptionSet set{kHaltProgram, "stop all approvals for the given validators, for every instance, until the halt is lifted",
                  "Example:\n  holdfast protection halt 0x8f.. --cluster /etc/holdfast/cluster.toml --operator admin\n"
                  "  holdfast protection halt --keys leaving.txt --cluster /etc/holdfast/cluster.toml --operator admin\n"};
    if (const auto code = read_keys_options(kHaltProgram, set, words, options)) return *code;
    const Connection& connection = options.connection;
    const auto outcomes = send_halt(connection, protection::HaltReason::kManual, options.keys, "newly halted");
    const std::vector<PublicKey> unseen = never_seen(connection, options.keys);
    const int code = tell(outcomes, connection.cluster.quorum, connection.json,
                          "A quorum has halted these validators, so they cannot get an approval.",
                          [&unseen](JsonWriter& json) { write_never_seen(json, unseen); });
    if (connection.json) return code;
    for (const PublicKey& key : unseen) print_format("! no protector has ever seen %s: check the key\n", to_hex(key).c_str());
    return code;
}

int run_protection_lift(const Words& words) {
    constexpr const char* kLiftProgram = "holdfast protection lift";
    KeysOptions options;
    OptionSet set{kLiftProgram,
                  "lift the halt of the given validators; never use it on key shares stopped by `holdfast distributed stop`",
                  "Examples:\n  holdfast protection lift 0x8f.. --cluster /etc/holdfast/cluster.toml --operator admin\n"
                  "  holdfast protection lift --all\n"};
    set.toggle({.name = "all",
                .help = "lift the halts after a second signer or a slashing; moved, replaced, slashed and manually halted keys "
                        "stay halted",
                .in_file = false},
               options.all);
    if (const auto code = read_keys_options(kLiftProgram, set, words, options)) return *code;
    const Connection& connection = options.connection;
    const Halts halts = query_halts(connection, {.retry_for = connection.wait, .quorum_suffices = true});
    const char* const meaning = "A quorum approves these validators' messages again.";
    const auto lift_nothing = [&](const std::string& why) {
        std::vector<MemberOutcome> outcomes = halts.outcomes;
        for (MemberOutcome& outcome : outcomes) {
            if (std::exchange(outcome.done, false)) outcome.sentence = "nothing lifted: " + why;
        }
        return tell(outcomes, connection.cluster.quorum, connection.json, meaning);
    };
    // Fewer protectors may not know every reason.
    if (exit_code(halts.outcomes, connection.cluster.quorum) == kExitFailed)
        return lift_nothing("too few protectors listed their halts");
    const LiftPlan plan = options.all ? plan_lift_of_all(halts) : plan_lift_of_keys(halts, options.keys);
    if (!connection.json) print_lift_plan(plan);
    if (!plan.ending.empty()) warn_of_lockout(connection);
    auto call = protection::lift_call(connection.head(), plan.lift,
                                      connection.cluster.tls() ? std::optional{connection.tls} : std::nullopt);
    if (!call) return lift_nothing(call.error().message);
    const auto replies = ask_all(connection.cluster, connection.tls, std::move(call).value(), {.retry_for = connection.wait});
    const MoreJson more = [&plan](JsonWriter& json) {
        write_reasons(json, "lifted", plan.ending);
        write_reasons(json, "kept", plan.kept);
    };
    const int code =
        tell(keys_outcomes(replies, "no longer halted"), connection.cluster.quorum, connection.json, meaning, more);
    if (code == kExitDone && !connection.json)
        print_line("A lifted key counts as imported: it resumes after two epochs without activity. No restart is needed.");
    if (may_lift_shares(options, halts, plan)) {
        print_error_text(
            "If one of these keys is a share stopped by `holdfast distributed stop`, halt it again immediately: new shares "
            "have replaced it, and signing with both gets the validator slashed.\n");
    }
    return code;
}

}  // namespace holdfast::cli
