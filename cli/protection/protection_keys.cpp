// `holdfast protection enrol`, `halt` and `lift`.
#include <algorithm>
#include <cstdio>
#include <set>

#include "cli/keys.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/outcome.hpp"
#include "cli/protection/halts.hpp"
#include "cli/protection/protection_commands.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

// A command that changes the state of validators, selected by public key.
struct KeysCommand {
    const char* program{nullptr};
    const char* summary{nullptr};
    const char* examples{nullptr};
    protection::AdminCall<std::uint64_t> (*call)(const protection::KeysRequest&){nullptr};
    const char* done{nullptr};     // follows the count in each protector's row
    const char* meaning{nullptr};  // printed if only a quorum succeeded
    bool halts{false};
    const char* caution{nullptr};  // printed to standard error afterwards, if may_include_shares()
    const char* note{nullptr};     // printed after a success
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

int run_keys(const KeysCommand& command, const Words& words) {
    Connection connection;
    std::string file;
    Words operands;
    OptionSet set{command.program, command.summary, command.examples};
    connection.declare(set);
    set.text({.name = "keys", .value = "FILE", .help = "file with one public key per line"}, file);
    const Form form{.program = command.program, .operands = "KEY...", .operands_max = protection::kRequestKeysMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    protection::KeysRequest request{connection.head(), {}};
    Problems problems;
    for (const std::string& text : operands) add_key(text, request.keys, problems);
    if (!file.empty()) add_keys_of(file, request.keys, problems);
    if (problems.empty() && request.keys.empty())
        problems.emplace_back("give at least one public key, or a file of keys with --keys");
    if (request.keys.size() > protection::kRequestKeysMax) problems.emplace_back("more than 100000 keys; give fewer at a time");
    if (!problems.empty()) return complain(command.program, problems);
    const auto replies = ask_all(connection.cluster, connection.tls, command.call(request), {.retry_for = connection.wait});
    const std::vector<PublicKey> unseen = command.halts ? never_seen(connection, request.keys) : std::vector<PublicKey>{};
    const MoreJson more = [&](JsonWriter& json) {
        if (command.halts) write_never_seen(json, unseen);
    };
    const int code =
        tell(keys_outcomes(replies, command.done), connection.cluster.quorum, connection.json, command.meaning, more);
    for (const PublicKey& key : unseen) {
        if (connection.json) break;
        std::printf("! no protector has ever seen %s: check the key\n", to_hex(key).c_str());
    }
    if (command.note != nullptr && code == kExitDone && !connection.json) std::printf("%s\n", command.note);
    if (command.caution != nullptr && may_include_shares(connection, request.keys))
        std::fprintf(stderr, "%s\n", command.caution);
    return code;
}

}  // namespace

int run_protection_enrol(const Words& words) {
    return run_keys(
        {"holdfast protection enrol", "enrol validators in a cluster that refuses unknown ones",
         "Example:\n  holdfast protection enrol 0x8f.. 0x91.. --cluster /etc/holdfast/cluster.toml --operator admin\n",
         protection::enrol_call, "newly enrolled", "A quorum has enrolled these validators, so they can sign."},
        words);
}

int run_protection_halt(const Words& words) {
    return run_keys(
        {"holdfast protection halt",
         "stop all approvals for the given validators, for every instance, until the halt is lifted",
         "Example:\n  holdfast protection halt 0x8f.. --cluster /etc/holdfast/cluster.toml --operator admin\n"
         "  holdfast protection halt --keys leaving.txt --cluster /etc/holdfast/cluster.toml --operator admin\n",
         protection::halt_call, "newly halted", "A quorum has halted these validators, so they cannot get an approval.", true},
        words);
}

int run_protection_lift(const Words& words) {
    return run_keys({"holdfast protection lift",
                     "lift the halt of the given validators; never use it on key shares stopped by `holdfast distributed stop`",
                     "Example:\n  holdfast protection lift 0x8f.. --cluster /etc/holdfast/cluster.toml --operator admin\n",
                     protection::lift_call, "no longer halted", "A quorum approves these validators' messages again.", false,
                     "If one of these keys is a share stopped by `holdfast distributed stop`, halt it again immediately: new "
                     "shares have replaced it, and signing with both gets the validator slashed.",
                     "A key that was halted because another client used it resumes after two epochs without activity. Until "
                     "then, `holdfast status` may still report it as halted."},
                    words);
}

}  // namespace holdfast::cli
