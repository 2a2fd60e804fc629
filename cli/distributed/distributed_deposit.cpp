// `holdfast distributed deposit sign` and `combine`.
#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/exits/exit_output.hpp"
#include "cli/exits/exit_signing.hpp"
#include "cli/new_address.hpp"
#include "cli/prompter.hpp"
#include "cli/text_table.hpp"
#include "distributed/lock/deposit_file.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/duties/proposal/signed_ahead.hpp"
#include "shared/ethereum/address.hpp"

namespace holdfast::cli {

namespace {

using ethereum::DepositMessage;

constexpr const char* kDepositSignProgram = "holdfast distributed deposit sign";
constexpr const char* kDepositCombineProgram = "holdfast distributed deposit combine";

struct DepositSignOptions {
    KeyChoice keys;
    std::uint64_t ether{0};
    bool compounding{false};
    std::string output;
    bool all{false};
    bool yes{false};
    bool allow_unsafe_address{false};
};

void print_deposits(const std::vector<DepositMessage>& messages) {
    TextTable table{{"VALIDATOR", "AMOUNT", "CREDENTIALS", "WITHDRAWAL ADDRESS"}};
    for (const DepositMessage& message : messages) {
        const auto& credentials = message.withdrawal_credentials.bytes;
        Address address;
        std::copy(credentials.end() - Address::kSize, credentials.end(), address.bytes.begin());
        table.add({to_short_hex(message.pubkey), std::to_string(message.amount.value / distributed::kGweiPerEther) + " ETH",
                   to_hex(credentials.data(), 1), ethereum::checksummed(address)});
    }
    print_format("%s\n", table.text().c_str());
}

// The withdrawal address is always the lock's: the first deposit decides who owns the stake.
Result<std::vector<DepositMessage>> new_deposits(const DepositSignOptions& options, const distributed::NodeFolder& folder,
                                                 const std::vector<PublicKey>& validators) {
    const bool compounding = options.compounding || folder.lock.definition.compounding;
    if (options.ether > distributed::kActivationEther && !compounding)
        return failure(ErrorCode::kInvalidArgument,
                       "amount: more than 32 ETH need --compounding, which only a first deposit can set");
    const distributed::ShareKeys keys{folder.lock, folder.node};
    std::vector<DepositMessage> messages;
    std::set<Address> addresses;
    for (const PublicKey& key : validators) {
        const Address& address = folder.lock.definition.validators[*keys.index_of(key)].withdrawal;
        if (address.is_zero()) return failure(ErrorCode::kRefused, to_hex(key) + ": " + distributed::kZeroWithdrawal);
        addresses.insert(address);
        messages.push_back(
            {key, distributed::withdrawal_credentials(address, compounding), Gwei{options.ether * distributed::kGweiPerEther}});
    }
    HOLDFAST_TRY(check_new_addresses("the lock's withdrawal address", addresses,
                                     ethereum::find_public_network(folder.lock.definition.fork_version),
                                     options.allow_unsafe_address));
    return messages;
}

Result<void> sign_deposit_file(const DepositSignOptions& options, const std::string& path, const std::set<PublicKey>& named) {
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    HOLDFAST_TRY(const std::string file, new_partial_path(options.output, "deposit", folder.node));
    HOLDFAST_TRY(const std::vector<PublicKey> validators, select_validators(folder, named));
    HOLDFAST_TRY(const std::vector<DepositMessage> messages, new_deposits(options, folder, validators));
    print_deposits(messages);
    if (options.compounding && !folder.lock.definition.compounding) {
        report_lines("warning", {"a validator that was deposited with 0x01 credentials keeps them. Its balance above 32 ETH "
                                 "then earns nothing, and is paid out to the withdrawal address"});
    }
    HOLDFAST_TRY(confirm_by_typing("sign", options.yes, "sign a deposit for " + validator_count(validators.size())));

    const distributed::ShareKeys keys{folder.lock, folder.node};
    const Domain domain = distributed::deposit_domain(folder.lock);
    std::vector<MessageToSign> requests;
    requests.reserve(messages.size());
    for (const DepositMessage& message : messages)
        requests.push_back(
            {keys.share_of(message.pubkey), duties::message_of(signing::MessageKind::kDeposit, message, domain)});
    HOLDFAST_TRY(signing::LoadedKeys shares, open_shares(folder, options.keys, validators));
    HOLDFAST_TRY(const std::vector<Signature> signatures, sign_messages(std::move(shares), requests));
    distributed::PartialDeposits partial{folder.lock.lock_hash, folder.node, {}};
    for (std::size_t i = 0; i < messages.size(); ++i) partial.parts.push_back({messages[i], signatures[i]});
    HOLDFAST_TRY(write_private_file(file, distributed::render_partial_deposits(partial)));
    print_format("Wrote %s. Collect the files of %s nodes with the same values, and run `%s`.\n", file.c_str(),
                 std::to_string(folder.lock.definition.threshold).c_str(), kDepositCombineProgram);
    return success();
}

int run_deposit_sign(const Words& words) {
    DepositSignOptions options;
    OptionSet set{kDepositSignProgram,
                  "sign a further deposit for the lock's withdrawal addresses with one node's shares, and write it to a file. "
                  "The node need not be running",
                  "Example:\n  holdfast distributed deposit sign node0 --all --amount 31\n"};
    set.toggle({.name = "all", .help = "sign for all validators of the cluster", .in_file = false}, options.all);
    set.number({.name = "amount",
                .value = "ETH",
                .help = "whole ETH for each validator: up to 32, or 2048 with compounding credentials",
                .required = true,
                .in_file = false},
               options.ether, {1, distributed::kCompoundingEtherMax});
    set.toggle({.name = "compounding", .help = "use 0x02 credentials although the lock has 0x01", .in_file = false},
               options.compounding);
    set.text({.name = "output",
              .value = "FILE",
              .help = "file to create for the partial deposits",
              .standard = "partial-deposit-nodeN.json",
              .in_file = false},
             options.output);
    declare_share_options(set, options.keys);
    declare_allow_unsafe_address(set, options.allow_unsafe_address);
    set.toggle({.name = "yes", .help = "do not ask for confirmation", .in_file = false}, options.yes);
    Words operands;
    const Form form{kDepositSignProgram, {}, "FOLDER [KEY...]", 1, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    const std::set<PublicKey> named = read_named_keys({operands.begin() + 1, operands.end()}, options.all, problems);
    if (!problems.empty()) return complain(kDepositSignProgram, problems);
    const Result<void> done = sign_deposit_file(options, operands.front(), named);
    return done ? kExitDone : fail(kDepositSignProgram, done.error().message);
}

Result<int> combine_deposit_files(const Words& operands, const std::string& output) {
    HOLDFAST_TRY(const distributed::ClusterLock lock, read_verified_lock(operands.front()));
    std::vector<std::string> unreadable;
    const auto files =
        read_partial_files({operands.begin() + 1, operands.end()}, distributed::parse_partial_deposits, unreadable);
    const auto combination = distributed::combine_deposits(lock, files);
    report_lines("ignored", unreadable);
    report_lines("ignored", combination.ignored);
    report_lines("incomplete", combination.incomplete);
    if (combination.complete.empty())
        return failure(ErrorCode::kRefused, "no deposit has enough valid partial signatures; nothing was written");
    std::vector<distributed::SignedDeposit> deposits;
    std::vector<DepositMessage> messages;
    for (const auto& [message, signature] : combination.complete) {
        // The launchpad would send both.
        if (!messages.empty() && messages.back().pubkey == message.pubkey) {
            return failure(ErrorCode::kRefused, "the files have several deposits for validator " +
                                                    to_short_hex(message.pubkey) + ": combine those of one deposit at a time");
        }
        deposits.push_back({message, signature});
        messages.push_back(message);
    }
    const std::string json = distributed::render_deposits(deposits, lock.definition.fork_version).json;
    HOLDFAST_TRY(distributed::check_deposits(lock, json));
    HOLDFAST_TRY(write_private_file(output, json));
    print_deposits(messages);
    print_format("Wrote the deposit data of %s to %s.\n", validator_count(deposits.size()).c_str(), output.c_str());
    return combination.incomplete.empty() ? kExitDone : kExitPartly;
}

int run_deposit_combine(const Words& words) {
    std::string output;
    OptionSet set{
        kDepositCombineProgram,
        "verify and combine the partial deposits of a threshold of nodes into deposit data for the launchpad. LOCK is a "
        "node's folder or its cluster-lock.json; no key is needed",
        "Example:\n  holdfast distributed deposit combine node0 partial-deposit-node*.json --output top-up.json\n"
        "\nExit codes: 0 done, 3 done for some validators, 1 for none, 2 usage error.\n"};
    set.text({.name = "output", .value = "FILE", .help = "the deposit data file to create", .required = true, .in_file = false},
             output);
    set.check_with([&output](Problems& problems) {
        if (std::error_code error; std::filesystem::exists(output, error))
            problems.push_back("output: " + output + " already exists; name a new file");
    });
    Words operands;
    const Form form{kDepositCombineProgram, {}, "LOCK FILE...", 2, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const Result<int> code = combine_deposit_files(operands, output);
    return code ? code.value() : fail(kDepositCombineProgram, code.error().message);
}

}  // namespace

int run_distributed_deposit(const Words& words) {
    return dispatch({"holdfast distributed deposit",
                     "sign further deposits for distributed validators, with a threshold of operators",
                     {{"sign", "sign a deposit with one node's shares", run_deposit_sign},
                      {"combine", "combine a threshold of partial deposits into deposit data", run_deposit_combine}},
                     "Examples:\n"
                     "  holdfast distributed deposit sign node0 --all --amount 31\n"
                     "  holdfast distributed deposit combine node0 partial-deposit-node*.json --output top-up.json\n"},
                    words);
}

}  // namespace holdfast::cli
