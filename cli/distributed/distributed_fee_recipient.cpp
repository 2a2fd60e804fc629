// `holdfast distributed fee-recipient sign`, `combine` and `show`.
#include <chrono>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include "cli/ask.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/exits/exit_output.hpp"
#include "cli/exits/exit_signing.hpp"
#include "cli/new_address.hpp"
#include "cli/text_table.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kFeeSignProgram = "holdfast distributed fee-recipient sign";
constexpr const char* kFeeCombineProgram = "holdfast distributed fee-recipient combine";
constexpr const char* kFeeShowProgram = "holdfast distributed fee-recipient show";
// Relays reject registrations that are further in the future.
constexpr std::uint64_t kFutureSecondsMax = 10;

struct FeeSignOptions {
    KeyChoice keys;
    std::string fee_recipient;
    std::uint64_t gas_limit{0};  // 0: unchanged
    std::uint64_t timestamp{0};
    std::string output;
    bool all{false};
    bool yes{false};
    bool allow_unsafe_address{false};
};

void print_now(const std::string& text) { print_text(text); }

std::string change_text(const std::string& before, const std::string& after) {
    return before == after ? after : before + " -> " + after;
}

std::string change_table(const distributed::Registrations& before, const std::vector<ethereum::ValidatorRegistration>& after) {
    TextTable table{{"VALIDATOR", "FEE RECIPIENT", "GAS LIMIT", "TIMESTAMP"}};
    for (const ethereum::ValidatorRegistration& message : after) {
        const ethereum::ValidatorRegistration& old = before.find(message.pubkey)->message;
        table.add({to_short_hex(message.pubkey),
                   change_text(ethereum::checksummed(old.fee_recipient), ethereum::checksummed(message.fee_recipient)),
                   change_text(std::to_string(old.gas_limit), std::to_string(message.gas_limit)),
                   std::to_string(message.timestamp)});
    }
    return table.text() + "\n";
}

Result<std::vector<ethereum::ValidatorRegistration>> new_registrations(const FeeSignOptions& options,
                                                                       const distributed::Registrations& current,
                                                                       const std::vector<PublicKey>& validators) {
    HOLDFAST_TRY(const Address fee_recipient, signing::parse_fee_recipient(options.fee_recipient));
    std::vector<ethereum::ValidatorRegistration> messages;
    for (const PublicKey& key : validators) {
        const ethereum::ValidatorRegistration& old = current.find(key)->message;
        if (options.timestamp <= old.timestamp) {
            return failure(ErrorCode::kInvalidArgument, "timestamp: must be later than that of validator " + to_short_hex(key) +
                                                            "'s current registration (" +
                                                            distributed::describe_registration(old) + ")");
        }
        messages.push_back({fee_recipient, options.gas_limit > 0 ? options.gas_limit : old.gas_limit, options.timestamp, key});
    }
    return messages;
}

Result<void> sign_registration_file(const FeeSignOptions& options, const std::string& path, const std::set<PublicKey>& named) {
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    HOLDFAST_TRY(const std::string file, new_partial_path(options.output, "registration", folder.node));
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(folder.lock, folder.path));
    if (!store.problem().empty()) report_lines("warning", {store.problem()});
    HOLDFAST_TRY(const std::vector<PublicKey> validators, select_validators(folder, named));
    HOLDFAST_TRY(const auto messages, new_registrations(options, store.registrations(), validators));
    HOLDFAST_TRY(const Address fee_recipient, signing::parse_fee_recipient(options.fee_recipient));
    HOLDFAST_TRY(check_new_addresses("fee-recipient", {fee_recipient},
                                     ethereum::find_public_network(folder.lock.definition.fork_version),
                                     options.allow_unsafe_address));
    print_now(change_table(store.registrations(), messages));
    HOLDFAST_TRY(confirm_by_typing("sign", options.yes, "sign this change for " + validator_count(validators.size())));

    const distributed::ShareKeys keys{folder.lock, folder.node};
    const Domain domain = distributed::registration_domain(folder.lock);
    std::vector<MessageToSign> requests;
    requests.reserve(messages.size());
    for (const ethereum::ValidatorRegistration& message : messages) {
        requests.push_back(
            {keys.share_of(message.pubkey), duties::message_of(signing::MessageKind::kValidatorRegistration, message, domain)});
    }
    HOLDFAST_TRY(signing::LoadedKeys shares, open_shares(folder, options.keys, validators));
    HOLDFAST_TRY(const std::vector<Signature> signatures, sign_messages(std::move(shares), requests));
    distributed::PartialRegistrations partial{folder.lock.lock_hash, folder.node, {}};
    for (std::size_t i = 0; i < messages.size(); ++i) partial.parts.push_back({messages[i], signatures[i]});
    HOLDFAST_TRY(write_private_file(file, distributed::render_partial_registrations(partial)));
    print_now(
        "Wrote node " + std::to_string(folder.node) + "'s partial registration of " + validator_count(messages.size()) +
        " to " + file + ". Nothing has changed yet.\nCollect the files of " + std::to_string(folder.lock.definition.threshold) +
        " nodes with the same values and timestamp, and run `holdfast distributed fee-recipient combine` on every node.\n");
    return success();
}

// The timestamp has no default. The current time would differ between operators, and one derived from the lock could be older
// than a registration that relays have from the validator's previous client, so that they would ignore the change.
void check_fee_sign_options(const FeeSignOptions& options, Problems& problems) {
    const auto now =
        static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::seconds>(wall_now().time_since_epoch()).count());
    if (options.timestamp == 0) {
        problems.push_back(
            "timestamp: is missing. All operators must use the same value; if you sign first, give --timestamp " +
            std::to_string(now) + " (now) and tell the others");
    } else if (options.timestamp > now + kFutureSecondsMax) {
        problems.push_back("timestamp: is in the future, so relays would reject it; the current Unix time in seconds is " +
                           std::to_string(now));
    }
    if (options.fee_recipient.empty()) {
        // The folder's address may be outdated, and signing it again would send the fees back there.
        problems.emplace_back(
            "fee-recipient: is missing. It is required even if only the gas limit changes, because both are signed");
    } else if (const Result<Address> address = signing::parse_fee_recipient(options.fee_recipient); !address) {
        problems.push_back("fee-recipient: " + address.error().message);
    }
}

int run_fee_sign(const Words& words) {
    FeeSignOptions options;
    OptionSet set{kFeeSignProgram,
                  "sign builder registrations for a new fee recipient or gas limit with one node's shares, and write them to "
                  "a file. The node need not be running",
                  "Example:\n"
                  "  holdfast distributed fee-recipient sign node0 --all --fee-recipient 0x.. --timestamp 1767225600\n"};
    set.toggle({.name = "all", .help = "sign for all validators of the cluster", .in_file = false}, options.all);
    set.text({.name = "fee-recipient",
              .value = "ADDRESS",
              .help = "required: the new fee recipient address",
              .standard = "none",
              .in_file = false},
             options.fee_recipient);
    declare_allow_unsafe_address(set, options.allow_unsafe_address);
    set.number({.name = "gas-limit", .value = "N", .help = "the new gas limit", .standard = "unchanged", .in_file = false},
               options.gas_limit, {1, 1'000'000'000});
    set.number({.name = "timestamp",
                .value = "SECONDS",
                .help = "required: the Unix time at which the first operator signs; all operators must use the same value",
                .standard = "none",
                .in_file = false},
               options.timestamp, {});
    set.text({.name = "output",
              .value = "FILE",
              .help = "file to create for the partial registrations",
              .standard = "partial-registration-nodeN.json",
              .in_file = false},
             options.output);
    declare_share_options(set, options.keys);
    set.toggle({.name = "yes", .help = "do not ask for confirmation", .in_file = false}, options.yes);
    set.check_with([&options](Problems& problems) { check_fee_sign_options(options, problems); });
    Words operands;
    const Form form{kFeeSignProgram, {}, "FOLDER [KEY...]", 1, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    const std::set<PublicKey> named = read_named_keys({operands.begin() + 1, operands.end()}, options.all, problems);
    if (!problems.empty()) return complain(kFeeSignProgram, problems);
    const Result<void> done = sign_registration_file(options, operands.front(), named);
    return done ? kExitDone : fail(kFeeSignProgram, done.error().message);
}

// Adds the complete registrations to those in force in `folder`. `superseded` gets those that are not the newest.
Result<void> install_registrations(const distributed::ClusterLock& lock, const std::filesystem::path& folder,
                                   const std::string& output, const std::vector<distributed::SignedRegistration>& complete,
                                   std::vector<std::string>& superseded) {
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(lock, folder));
    if (!store.problem().empty()) report_lines("warning", {store.problem()});
    distributed::Registrations merged = store.registrations();
    HOLDFAST_TRY(merged.merge(complete));
    std::vector<ethereum::ValidatorRegistration> applied;
    for (const distributed::SignedRegistration& one : complete) {
        const distributed::SignedRegistration& used = *merged.find(one.message.pubkey);
        if (used == one) {
            applied.push_back(one.message);
            continue;
        }
        superseded.push_back("validator " + to_short_hex(one.message.pubkey) + ": " +
                             distributed::describe_registration(one.message) + " is not newer than " +
                             distributed::describe_registration(used.message));
    }
    report_lines("not applied", superseded);
    if (applied.empty()) return failure(ErrorCode::kRefused, "nothing was changed; sign again with a later --timestamp");
    const std::filesystem::path file = output.empty() ? folder / distributed::kOverridesFile : std::filesystem::path{output};
    HOLDFAST_TRY(distributed::write_overrides(merged, file));
    print_now(change_table(store.registrations(), applied) + "Wrote " + file.string() + ", with overrides for " +
              validator_count(merged.overrides().size()) + ".\nA running node applies " + distributed::kOverridesFile +
              " in its folder within a slot, and passes it on to its peers.\nCopy it to the nodes that `holdfast distributed "
              "status` still names after a minute, and to all Charon nodes.\n");
    return success();
}

Result<int> combine_registration_files(const Words& operands, const std::string& output) {
    HOLDFAST_TRY(const distributed::ClusterLock lock, read_verified_lock(operands.front()));
    const std::filesystem::path folder = folder_of_lock(operands.front());
    HOLDFAST_TRY(distributed::check_not_superseded(folder));
    std::vector<std::string> unreadable;
    const auto files =
        read_partial_files({operands.begin() + 1, operands.end()}, distributed::parse_partial_registrations, unreadable);
    const auto combination = distributed::combine_registrations(lock, files);
    report_lines("ignored", unreadable);
    report_lines("ignored", combination.ignored);
    report_lines("incomplete", combination.incomplete);
    if (combination.complete.empty()) {
        return failure(ErrorCode::kRefused, "no registration has enough valid partial signatures; nothing was changed");
    }
    std::vector<distributed::SignedRegistration> complete;
    complete.reserve(combination.complete.size());
    for (const auto& one : combination.complete) complete.push_back({one.message, one.signature});
    std::vector<std::string> superseded;
    HOLDFAST_TRY(install_registrations(lock, folder, output, complete, superseded));
    return combination.incomplete.empty() && superseded.empty() ? kExitDone : kExitPartly;
}

int run_fee_combine(const Words& words) {
    std::string output;
    OptionSet set{
        kFeeCombineProgram,
        "verify and combine the partial registrations of a threshold of nodes, and add them to the "
        "builder_registrations_overrides.json beside the lock. LOCK is a node's folder or its cluster-lock.json; no key "
        "is needed",
        "Example:\n"
        "  holdfast distributed fee-recipient combine node0 partial-registration-node*.json\n"
        "\nExit codes: 0 done, 3 done for some validators, 1 for none, 2 usage error.\n"};
    set.text({.name = "output",
              .value = "FILE",
              .help = "write the result to this new file, and leave the node's folder unchanged",
              .in_file = false},
             output);
    set.check_with([&output](Problems& problems) {
        std::error_code error;
        if (!output.empty() && std::filesystem::exists(output, error)) {
            problems.push_back("output: " + output + " already exists; name a new file");
        }
    });
    Words operands;
    const Form form{kFeeCombineProgram, {}, "LOCK FILE...", 2, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Result<int> code = combine_registration_files(operands, output);
    return code ? code.value() : fail(kFeeCombineProgram, code.error().message);
}

Result<int> show_registrations(const std::string& folder, const std::string& data_dir) {
    if (std::error_code error; !std::filesystem::is_directory(folder, error)) {
        return failure(ErrorCode::kNotFound, folder + " is not a node's folder");
    }
    HOLDFAST_TRY(const distributed::ClusterLock lock, read_verified_lock(folder));
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(lock, folder, data_dir));
    TextTable table{{"VALIDATOR", "FEE RECIPIENT", "GAS LIMIT", "TIMESTAMP", "ORIGIN"}};
    for (const distributed::DistributedValidator& validator : lock.validators) {
        const ethereum::ValidatorRegistration& message = store.registrations().find(validator.key)->message;
        table.add({to_hex(validator.key), ethereum::checksummed(message.fee_recipient), std::to_string(message.gas_limit),
                   std::to_string(message.timestamp),
                   store.registrations().is_overridden(validator.key) ? "cluster_overrides" : "cluster_lock"});
    }
    print_now(table.text());
    if (store.problem().empty()) return kExitDone;
    report_lines("warning", {store.problem()});
    return kExitPartly;
}

int run_fee_show(const Words& words) {
    std::string data_dir;
    OptionSet set{kFeeShowProgram, "list the fee recipient and gas limit of each validator, from a node's files",
                  "Example:\n  holdfast distributed fee-recipient show node0\n"
                  "\nExit codes: 0 done, 3 the overrides file is invalid or outdated, 1 failed, 2 usage error.\n"};
    set.text(
        {.name = "data-dir", .value = "DIR", .help = "the instance's data directory, for the overrides that it has applied"},
        data_dir);
    Words operands;
    if (const auto code = read_words(set, {kFeeShowProgram, {}, "FOLDER", 1, 1}, words, operands)) return *code;
    const Result<int> code = show_registrations(operands.front(), data_dir);
    return code ? code.value() : fail(kFeeShowProgram, code.error().message);
}

}  // namespace

int run_distributed_fee_recipient(const Words& words) {
    return dispatch({"holdfast distributed fee-recipient",
                     "change the fee recipient and gas limit of distributed validators, with a threshold of operators",
                     {{"show", "list the current fee recipients and gas limits", run_fee_show},
                      {"sign", "sign new values with one node's shares", run_fee_sign},
                      {"combine", "combine a threshold of partial registrations, and install the result", run_fee_combine}},
                     "Examples:\n"
                     "  holdfast distributed fee-recipient show node0\n"
                     "  holdfast distributed fee-recipient combine node0 partial-registration-node*.json\n"},
                    words);
}

}  // namespace holdfast::cli
