#include "cli/keys/key_source.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

#include "cli/chains.hpp"
#include "cli/keys/deposit_data.hpp"
#include "cli/keys/key_copies.hpp"
#include "cli/new_address.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kNoHistory = "none";

// The command with which each client exports its slashing-protection data.
std::string export_command(const std::string& client) {
    if (client == "Lighthouse") return "lighthouse account validator slashing-protection export FILE";
    if (client == "Lodestar") return "lodestar validator slashing-protection export --network NETWORK --file FILE";
    if (client == "Nimbus") return "nimbus_beacon_node slashingdb export FILE";
    if (client == "Teku") return "teku slashing-protection export --data-path=DIR --to=FILE";
    if (client == "Prysm") {
        return "validator slashing-protection-history export --datadir=DIR --slashing-protection-export-dir=FOLDER";
    }
    if (client == "Web3Signer") return "web3signer eth2 --slashing-protection-db-url=URL export --to=FILE";
    return {};
}

}  // namespace

void declare_key_source(OptionSet& set, KeySource& options, Identity::Need need) {
    set.text(
        {.name = "from", .value = "DIR", .help = "key folder of the previous client or of the deposit tool", .required = true},
        options.from.keystores);
    set.text(
        {.name = "passwords", .value = "DIR", .help = "folder of password files", .standard = "the client's usual location"},
        options.from.passwords);
    set.text({.name = "password-file", .value = "FILE", .help = "one password for all keystores", .standard = "prompt"},
             options.from.password_file);
    set.text({.name = "slashing-protection-file",
              .value = "FILE",
              .help = "slashing-protection file (EIP-3076) of the previous client; `none` if the keys have never signed",
              .standard = "slashing_protection.json in the --from folder, if present"},
             options.history);
    set.former_name("history", "slashing-protection-file");
    set.toggle({.name = "new-validators",
                .help = "confirm that keys missing from the slashing-protection file have never signed",
                .in_file = false},
               options.new_validators);
    declare_allow_unsafe_address(set, options.allow_unsafe_address);
    options.connection.declare(set, need);
    set.check_with([&options](Problems& problems) {
        // `holdfast keys backup` and `delete` write the file next to the keys.
        std::error_code error;
        const std::filesystem::path beside = std::filesystem::path{options.from.keystores} / kCopiedHistoryFile;
        if (options.history.empty() && std::filesystem::exists(beside, error)) options.history = beside.string();
        if (std::filesystem::exists(beside.parent_path() / kIncompleteFile, error))
            print_warning(options.from.keystores + " is an interrupted backup, and may lack keys");
        const bool file = !options.history.empty() && options.history != kNoHistory;
        if (file && options.connection.cluster.members.empty() && options.connection.cluster_file.empty()) {
            problems.emplace_back("cluster: is required to send the slashing-protection data to the protectors");
        }
        options.from.check(problems);
    });
}

std::string missing_history_message(const signing::KeyFolder& folder) {
    std::string message =
        "slashing-protection-file: give the EIP-3076 file exported by the previous client, or `none` if these keys have never "
        "signed; without it they could be slashed";
    std::set<std::string> clients;
    for (const signing::FoundKey& key : folder.keys) {
        clients.insert(key.origin);
        for (const signing::FoundKey::Copy& copy : key.copies) clients.insert(copy.origin);
    }
    for (const std::string& client : clients) {
        const std::string command = export_command(client);
        if (!command.empty()) message.append(". Stop ").append(client).append(", then export with: ").append(command);
    }
    return message;
}

Problems check_history(const KeySource& options, const std::vector<PublicKey>& keys, CheckedHistory& checked) {
    const bool has_file = !options.history.empty() && options.history != kNoHistory;
    if (has_file) {
        Result<History> read = read_history(options.history, options.connection.cluster.chain);
        if (!read) {
            const bool is_foreign = read.error().cause == ErrorCause::kOtherChain;
            return {"slashing-protection-file: " + read.error().message + (is_foreign ? ". " : "") +
                    (is_foreign ? kNetworkChangeAdvice : "")};
        }
        checked.history = std::move(read).value();
    }
    const protection::ImportFindings findings = check_import(options.connection, keys, checked.history);
    checked.uncovered = findings.uncovered;
    Problems problems = report_findings(findings, options.allow_future);
    if (!problems.empty() || !has_file || options.new_validators) return problems;
    const Result<void> covered = check_covers(findings, options.history);
    return covered ? Problems{} : Problems{"slashing-protection-file: " + covered.error().message};
}

std::string describe_found(const signing::KeyFolder& folder, const signing::KeystoreLoad& load) {
    std::set<std::string> clients;
    for (const signing::FoundKey& key : folder.keys) {
        if (!key.origin.empty()) clients.insert(key.origin);
    }
    std::string text = count_text(load.loaded.keys.size(), "key");
    for (const std::string& client : clients) text += (client == *clients.begin() ? " from " : ", ") + client;
    if (!load.settings.empty()) text += ", " + count_text(load.settings.size(), "with its", "with their") + " own settings";
    if (!folder.disabled.empty())
        text += "; " + count_text(folder.disabled.size(), "more is", "more are") + " disabled and skipped";
    text += "\n";
    for (const std::string& warning : load.warnings) text += warning + "\n";
    return text;
}

std::string describe_recipients(const std::vector<duties::RegistryEntry>& entries) {
    std::map<std::string, std::size_t> counts;
    for (const duties::RegistryEntry& entry : entries) {
        const auto& address = entry.settings.fee_recipient;
        ++counts[address ? to_hex(*address) + " (" + std::string{to_string(entry.origins.fee_recipient)} + ")" : "NONE"];
    }
    std::string text;
    for (const auto& [address, count] : counts)
        text.append("Fee recipient of ").append(count_text(count, "key")).append(": ").append(address).append("\n");
    return text;
}

std::string drop_followed_addresses(const duties::ValidatorRegistry& target, signing::KeystoreLoad& load) {
    const std::size_t count = std::erase_if(load.fee_recipient_files, [&](const auto& entry) {
        signing::KeySettings& settings = load.settings.at(entry.first);
        const duties::RegistryEntry there = target.find(entry.first);
        if (there.origins.fee_recipient != duties::SettingOrigin::kFeeRecipientFile ||
            there.settings.fee_recipient != settings.fee_recipient) {
            return false;
        }
        settings.fee_recipient.reset();
        if (settings.empty()) load.settings.erase(entry.first);
        return true;
    });
    return count == 0 ? "" : count_text(count, "key follows", "keys follow") + " the instance's fee-recipient-file\n";
}

std::set<Address> fee_recipients_of(const signing::KeystoreLoad& load) {
    std::set<Address> addresses;
    for (const auto& [key, settings] : load.settings) {
        if (settings.fee_recipient) addresses.insert(*settings.fee_recipient);
    }
    return addresses;
}

Result<void> check_addresses(const KeySource& options, const signing::KeyFolder& folder, const signing::KeystoreLoad& load) {
    const auto* network = ethereum::find_public_network(options.connection.cluster.chain.genesis_validators_root);
    HOLDFAST_TRY(check_new_addresses("withdrawal address in the deposit data",
                                     withdrawal_addresses_of(options.from.keystores, folder, load.loaded.keys), network,
                                     options.allow_unsafe_address));
    return check_new_addresses("fee recipient", fee_recipients_of(load), network, options.allow_unsafe_address);
}

void warn_of_foreign_deposits(const KeySource& options, const signing::KeyFolder& folder, const signing::KeystoreLoad& load) {
    if (options.connection.cluster.members.empty()) return;
    const std::string warning = foreign_deposit_warning(options.from.keystores, folder, load.loaded.keys,
                                                        {options.connection.cluster.chain.genesis_validators_root});
    if (!warning.empty()) print_warning(warning + ". " + kNetworkChangeAdvice);
}

void warn_of_fee_recipient_files(const duties::ValidatorRegistry& target, const signing::KeystoreLoad& load) {
    const auto own = static_cast<std::size_t>(
        std::ranges::count_if(load.settings, [](const auto& entry) { return entry.second.fee_recipient.has_value(); }));
    if (!load.fee_recipient_files.empty()) {
        print_error_format(
            "warning: %s is NOT followed: its address is copied once; see \"Rocket Pool\" in "
            "docs/operate/keys.md\n",
            load.fee_recipient_files.begin()->second.c_str());
    } else if (own > 0 && !target.fee_recipient_files().empty()) {
        print_error_format(
            "warning: %zu keys have their own fee recipient, which overrides the instance's fee-recipient-file\n", own);
    }
}

}  // namespace holdfast::cli
