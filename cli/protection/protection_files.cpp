// `holdfast protection import` and `export`.
#include <filesystem>

#include "cli/connection.hpp"
#include "cli/keys.hpp"
#include "cli/outcome.hpp"
#include "cli/protection/history.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/protection/recorded_history.hpp"
#include "cli/protection/signing_instances.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace {

MoreJson count_of_validators(std::size_t count) {
    return [count](JsonWriter& json) { json.count("validators", count); };
}

int import_file(const Connection& connection, const std::string& file, bool allow_future) {
    constexpr const char* kProgram = "holdfast protection import";
    const protection::ChainIdentity& chain = connection.cluster.chain;
    const Result<History> history = read_history(file, chain);
    if (!history) return complain(kProgram, {history.error().message + "; nothing was changed"});
    std::vector<PublicKey> keys;
    for (const auto& entry : history.value().entries) keys.push_back(entry.key);
    const Problems problems = report_findings(check_import(connection, keys, history.value()), allow_future);
    if (!problems.empty()) return complain(kProgram, problems);
    const std::vector<MemberOutcome> outcomes = send_history(connection, history.value());
    const std::size_t count = history.value().entries.size();
    if (!connection.json) print_format("%s in %s\n\n", count_text(count, "validator").c_str(), file.c_str());
    return tell(outcomes, connection.cluster.quorum, connection.json,
                "A quorum has imported the file, so nothing that conflicts with it can be signed.", count_of_validators(count));
}

struct ExportWish {
    Connection connection;
    std::string keys_file;
    bool allow_partial{false};
    bool overwrite{false};
    bool while_signing{false};
};

// For a single protector whose configuration is on this machine; else empty.
std::string stopped_protector_advice(const Connection& connection) {
    const std::filesystem::path config = std::filesystem::path{connection.cluster_file}.parent_path() / "protector.toml";
    std::error_code ignored;
    if (connection.cluster.members.size() != 1 || !std::filesystem::exists(config, ignored)) return {};
    return ". If the service is stopped, start only its protector, which signs nothing, and export again: "
           "holdfast-protector --config " +
           shell_word(config.string());
}

int export_to(const ExportWish& wish, const std::string& file) {
    constexpr const char* kProgram = "holdfast protection export";
    const protection::Cluster& cluster = wish.connection.cluster;
    std::vector<PublicKey> keys;
    Problems problems;
    if (!wish.keys_file.empty()) add_keys_of(wish.keys_file, keys, problems);
    if (!wish.keys_file.empty() && keys.empty() && problems.empty())
        problems.push_back("keys: " + wish.keys_file + " lists no key");
    if (!problems.empty()) return complain(kProgram, problems);
    auto [merged, outcomes, bound] = read_recorded_history(wish.connection);
    if (!wish.keys_file.empty()) {
        const auto missing = merged.keep(keys);
        if (!missing.empty()) {
            return fail(kProgram, "there are no records for " + std::to_string(missing.size()) +
                                      " of these validators, including " + to_hex(missing.front()) + "; nothing was written");
        }
    }
    const std::size_t enough = enough_for_history(cluster);
    const int code = exit_code(outcomes, enough);
    const std::string table = render_table(outcomes);
    if (code == kExitFailed && !wish.allow_partial) {
        if (wish.connection.json) (file == "-" ? print_error_json : print_json)(render_json(outcomes));
        if (!wish.connection.json) (file == "-" ? print_error_text : print_text)(table);
        return fail(kProgram, "at least " + std::to_string(enough) + " of " + std::to_string(cluster.members.size()) +
                                  " protectors must respond; otherwise approved messages could be missing. Nothing was written "
                                  "(--allow-partial writes the file anyway)" +
                                  stopped_protector_advice(wish.connection));
    }
    const std::string text = protection::render_interchange(merged.all(), cluster.chain.genesis_validators_root) + "\n";
    std::vector<PublicKey> exported;
    for (const RecordUnion::Entry& entry : merged.all()) exported.push_back(entry.key);
    const SigningInstances instances = find_signing_instances(wish.connection, exported);
    if (!instances.halted && !exported.empty() && !wish.while_signing) {
        print_error_text(describe(instances));
        return fail(kProgram,
                    "the keys are not halted, so the file would not cover what they sign later. Nothing was written. For a "
                    "backup or a rescue, add --while-signing");
    }
    if (file == "-") {
        warn_unless_halted(instances);
        if (code != kExitDone) print_error_text(table);
        print_json(text);
        if (output_failed()) return fail(kProgram, "cannot write to standard output");
        return code;
    }
    if (const auto written = write_private_file(file, text); !written) return fail(kProgram, written.error().message);
    if (wish.connection.json) {
        const MoreJson more = [&](JsonWriter& json) {
            json.count("validators", exported.size());
            write_signing(json, instances);
        };
        print_json(render_json(outcomes, more));
        warn_unless_halted(instances);
        return code;
    }
    print_line(table + "\nExported " + count_text(exported.size(), "validator") + " to " + file +
               ". The file does not cover anything signed from now on.");
    if (code == kExitFailed) print_line("The file may lack the latest approvals: too few protectors responded.");
    print_text(describe(instances));
    return code;
}

}  // namespace

int run_protection_import(const Words& words) {
    constexpr const char* kProgram = "holdfast protection import";
    Connection connection;
    OptionSet set{
        kProgram, "validate an EIP-3076 file and import it into all protectors; existing records are never lowered",
        "Example:\n  holdfast protection import slashing_protection.json --cluster /etc/holdfast/cluster.toml "
        "--operator admin\n"
        "\nExit codes: 0 all protectors imported it, 3 only a quorum did, 1 no quorum, 2 usage error or invalid file.\n"};
    connection.declare(set);
    bool allow_future = false;
    set.toggle({.name = "allow-future",
                .help = "also import records more than a day ahead; their validators cannot sign until then",
                .in_file = false},
               allow_future);
    Words operands;
    const Form form{.program = kProgram, .operands = "one FILE", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    return import_file(connection, operands.front(), allow_future);
}

int run_protection_export(const Words& words) {
    constexpr const char* kProgram = "holdfast protection export";
    ExportWish wish;
    OptionSet set{
        kProgram, "export the protectors' records as an EIP-3076 file (- for standard output)",
        "Example:\n  holdfast protection export mine.json --cluster /etc/holdfast/cluster.toml --operator admin\n"
        "\nExit codes: 0 all protectors responded, 3 enough for a complete file did, 1 too few, or the keys are not halted,\n"
        "2 usage error.\n"};
    wish.connection.declare(set);
    set.text({.name = "keys",
              .value = "FILE",
              .help = "export only the validators in this file, which has one public key per line",
              .standard = "all",
              .in_file = false},
             wish.keys_file);
    set.toggle({.name = "allow-partial", .help = "write the file even if too few protectors respond", .in_file = false},
               wish.allow_partial);
    set.toggle(
        {.name = "while-signing",
         .help = "also export keys that are not halted, as for a backup or a rescue; the file must not be used to move them",
         .in_file = false},
        wish.while_signing);
    set.toggle({.name = "overwrite", .help = "replace FILE if it exists", .in_file = false}, wish.overwrite);
    Words operands;
    const Form form{.program = kProgram, .operands = "one FILE", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const std::string& file = operands.front();
    if (file != "-" && !wish.overwrite && std::filesystem::exists(file)) {
        return complain(kProgram, {file + " already exists; use --overwrite to replace it"});
    }
    return export_to(wish, file);
}

}  // namespace holdfast::cli
