#include "cli/exits/exit_output.hpp"

#include <algorithm>
#include <filesystem>

#include "cli/exits/exit_publishing.hpp"
#include "cli/prompter.hpp"
#include "cli/text_table.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

std::string withdrawal_text(const beacon::Validator& validator) {
    if (const auto address = validator.withdrawal_address()) return to_hex(*address);
    return validator.pays_out ? "unknown" : "not set";
}

bool is_folder_name(const std::string& path) {
    std::error_code error;
    return path.ends_with('/') || std::filesystem::is_directory(path, error);
}

// Writes one exit per file, the layout that Lido's validator ejector reads.
int store_in_folder(const ExitOutput& output, const std::vector<ethereum::SignedVoluntaryExit>& exits) {
    namespace fs = std::filesystem;
    const auto file_of = [&output](const ethereum::SignedVoluntaryExit& exit) {
        return (fs::path{output.path} / ("exit-" + to_string(exit.message.validator_index) + ".json")).string();
    };
    std::error_code error;
    const auto existing = std::ranges::find_if(exits, [&](const auto& exit) { return fs::exists(file_of(exit), error); });
    if (existing != exits.end()) return fail(output.program, file_of(*existing) + " already exists; nothing was written");
    if (fs::create_directories(output.path, error)) fs::permissions(output.path, fs::perms::owner_all, error);
    for (const ethereum::SignedVoluntaryExit& exit : exits) {
        const Result<void> written = write_private_file(file_of(exit), render_exits({exit}));
        if (!written) return fail(output.program, written.error().message);
    }
    output.inform("Signed but not published: " + output.path + " has a file for each of " + validator_count(exits.size()) +
                  ". Anyone with a file can exit its validator with holdfast exit --publish FILE.\n");
    return kExitDone;
}

}  // namespace

NamedValidators read_validator_names(const Words& words, Problems& problems) {
    NamedValidators named;
    for (const std::string& word : words) {
        if (const auto index = parse_decimal(word)) {
            named.indices.insert(ValidatorIndex{index.value()});
        } else if (const auto key = parse_hex<PublicKey>(word)) {
            named.keys.insert(key.value());
        } else {
            problems.push_back("'" + word.substr(0, 2 + 2 * PublicKey::kSize) +
                               "' is not a validator: expected an index or a public key (0x and 96 hexadecimal digits)");
        }
    }
    return named;
}

void ExitOutput::declare(OptionSet& set) {
    set.text({.name = "output",
              .value = "FILE",
              .help = "write the signed exit to this file instead of publishing it; a folder (DIR/) gets one file per exit",
              .in_file = false},
             path);
    set.toggle({.name = "print", .help = "print the signed exit instead of publishing it", .in_file = false}, print);
    set.toggle({.name = "yes", .help = "do not ask for confirmation", .in_file = false}, yes);
    set.duration({.name = "timeout", .help = "timeout for each request to a beacon node"}, timeout,
                 std::chrono::milliseconds{100}, std::chrono::minutes{10});
}

void ExitOutput::check(Problems& problems) const {
    for (const std::string& url : beacon_nodes) {
        const Result<void> good = net::check_url(url);
        if (!good) problems.push_back("beacon-nodes: " + good.error().message);
    }
    std::error_code error;
    if (!path.empty() && !is_folder_name(path) && std::filesystem::exists(path, error)) {
        problems.push_back("output: " + path + " already exists; name a new file");
    }
}

void ExitOutput::inform(const std::string& text) const { (print ? print_error_text : print_text)(text); }

Result<void> ExitOutput::confirm(std::size_t validators, const std::string& action) const {
    return confirm_by_typing("exit", yes, action + " of " + validator_count(validators));
}

int ExitOutput::store(const std::vector<ethereum::SignedVoluntaryExit>& exits) const {
    const std::string text = render_exits(exits);
    if (print) print_text(text);
    if (path.empty()) return kExitDone;
    if (is_folder_name(path)) return store_in_folder(*this, exits);
    if (const auto written = write_private_file(path, text); !written) return fail(program, written.error().message);
    inform("Signed but not published: " + path + " contains the exit of " + validator_count(exits.size()) +
           ". Anyone with this file can exit them:\n  holdfast exit --publish " + path + " --beacon-nodes URL\n");
    return kExitDone;
}

int ExitOutput::publish(const std::vector<ethereum::SignedVoluntaryExit>& exits) const {
    const ExitDelivery delivery = publish_exits(beacon_nodes, exits, timeout);
    for (const std::string& refusal : delivery.refusals) print_error_format("%s\n", refusal.c_str());
    const auto accepted = static_cast<std::size_t>(std::ranges::count(delivery.accepted, true));
    if (accepted == 0) return fail(program, "no beacon node accepted an exit");
    inform("The exits of " + std::to_string(accepted) + " of " + validator_count(exits.size()) +
           " were accepted by a beacon node, and will be included in one of the next blocks.\n");
    return accepted == exits.size() ? kExitDone : kExitPartly;
}

std::string validator_count(std::size_t count) { return std::to_string(count) + (count == 1 ? " validator" : " validators"); }

std::string exit_table(const std::vector<beacon::Validator>& validators, const ExitFacts& facts) {
    TextTable table{{"VALIDATOR", "KEY", "BALANCE", "STATUS", "WITHDRAWAL ADDRESS", "MAY EXIT FROM"}};
    std::string progress;
    for (const beacon::Validator& validator : validators) {
        const ExitVerdict verdict = check_exit_eligibility(validator, facts);
        if (verdict.eligibility == ExitEligibility::kAlreadyExiting) progress += verdict.explanation + "\n";
        table.add({to_string(validator.index), to_hex(validator.key),
                   facts.currency.text(static_cast<std::int64_t>(validator.balance.value)), validator.status,
                   withdrawal_text(validator), verdict.earliest ? "epoch " + to_string(*verdict.earliest) : "-"});
    }
    return table.text() + "\nThe current epoch is " + to_string(facts.now) + ".\n" + progress;
}

std::string exit_consequences(const std::vector<beacon::Validator>& validators, const ExitFacts& facts) {
    std::string text =
        "\nAn exit cannot be undone, and these keys can never become validators again.\n"
        "Duties continue until the exit epoch: at least 5 epochs, and much longer if the exit queue is long.\n"
        "A sync committee can continue after that. Keep the validators running until `holdfast validators` shows them as "
        "done.\n"
        "The balance then goes to the withdrawal address.\n";
    for (const beacon::Validator& validator : validators) text += exit_warnings(validator, facts);
    return text;
}

std::string presigned_exit_notice(const std::vector<beacon::Validator>& validators, const ExitFacts& facts) {
    std::string text =
        "\nNothing is published now, and the validators keep running. Keep the signed exit safe: it does not expire,\n"
        "and anyone who has it can publish it.\n";
    for (const beacon::Validator& validator : validators) text += exit_warnings(validator, facts);
    return text;
}

}  // namespace holdfast::cli
