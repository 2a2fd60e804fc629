// `holdfast distributed check`.
#include <algorithm>
#include <filesystem>
#include <optional>

#include "cli/distributed/checklist.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/node_check.hpp"
#include "cli/new_address.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/dkg/node_files.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::ClusterLock;
using distributed::Finding;

constexpr const char* kProgram = "holdfast distributed check";

// Returns `given` if it is a node folder, otherwise the node folders inside it.
std::vector<fs::path> node_folders(const fs::path& given) {
    std::error_code error;
    if (fs::exists(given / distributed::kLockFile, error)) return {given};
    std::vector<fs::path> nodes;
    for (const auto& entry : fs::directory_iterator{given, error}) {
        if (fs::exists(entry.path() / distributed::kLockFile, error)) nodes.push_back(entry.path());
    }
    std::ranges::sort(nodes);
    return nodes;
}

void check_folder(const fs::path& folder, const ClusterLock& lock, bool shares_elsewhere, Checklist& list) {
    const std::string file = (folder / distributed::kLockFile).string();
    const auto own = distributed::read_lock(file);
    const std::string unlike = own ? "differs from the lock of the other nodes" : "";
    list.add({file, !own ? own.error().message : own.value() == lock ? "" : unlike});
    const auto node = distributed::find_node(lock, folder);
    const std::string of = node ? " belongs to node " + std::to_string(node.value()) : "";
    list.add({(folder / distributed::kEnrKeyFile).string() + of, node ? "" : node.error().message});
    if (!node) return;
    const char* missing = "the key shares are missing; if a remote signer holds them, give --shares-elsewhere";
    check_node_contents(lock, node.value(), folder, shares_elsewhere ? "" : missing,
                        [&list](const Finding& finding) { return list.add(finding); });
}

// The lock may come from another tool, and its deposits are already signed. A fee recipient can still be changed.
Result<void> check_lock_addresses(const ClusterLock& lock, bool allow_unsafe) {
    std::set<Address> withdrawals;
    std::set<Address> fee_recipients;
    for (const distributed::ValidatorAddresses& addresses : lock.definition.validators) {
        withdrawals.insert(addresses.withdrawal);
        fee_recipients.insert(addresses.fee_recipient);
    }
    const ethereum::PublicNetwork* network = ethereum::find_public_network(lock.definition.fork_version);
    HOLDFAST_TRY(check_new_addresses("the lock's fee recipient", fee_recipients, network, true));
    return check_new_addresses("the lock's withdrawal address", withdrawals, network, allow_unsafe);
}

int check_all(const std::string& given, bool shares_elsewhere, bool allow_unsafe) {
    std::error_code error;
    const bool is_file = fs::is_regular_file(given, error);
    const std::vector<fs::path> folders = is_file ? std::vector<fs::path>{} : node_folders(given);
    if (!is_file && folders.empty())
        return fail(kProgram, "found no " + std::string{distributed::kLockFile} + " in " + given + " or its subfolders");
    const auto lock = distributed::read_lock(is_file ? given : (folders.front() / distributed::kLockFile).string());
    if (!lock) return fail(kProgram, lock.error().message);
    Checklist list;
    const distributed::Report report = [&list](const Finding& finding) { return list.add(finding); };
    distributed::check_lock(lock.value(), report);
    distributed::check_addresses(lock.value(), report);
    for (const fs::path& folder : folders) check_folder(folder, lock.value(), shares_elsewhere, list);
    if (list.failed() > 0)
        return fail(kProgram, std::to_string(list.failed()) + " of " + std::to_string(list.total()) +
                                  " checks failed: do not deposit or use this cluster");
    if (const auto checked = check_lock_addresses(lock.value(), allow_unsafe); !checked)
        return fail(kProgram, "do not deposit: " + checked.error().message);
    print_cluster_summary(lock.value(), is_file ? fs::path{given}.parent_path() : folders.front());
    list.print_unverified();
    if (lock.value().definition.version < distributed::kVersionWithRegistrations)
        print_line(
            "This lock has no builder registrations. To use builders, sign them with `holdfast distributed fee-recipient`.");
    if (is_file) print_line("Only the lock was checked, and no key shares.");
    if (shares_elsewhere) print_line("Key shares outside the node folders were not checked.");
    return kExitDone;
}

}  // namespace

void check_node_contents(const ClusterLock& lock, std::size_t node, const fs::path& folder, const std::string& without_shares,
                         const distributed::Report& report) {
    if (const auto newest = distributed::check_not_superseded(folder); !newest)
        report({(folder / distributed::kLockFile).string(), newest.error().message});
    std::error_code error;
    if (fs::exists(folder / distributed::kCeremonyKeyFile, error))
        report({folder.string(), "`generate` has not finished, so other nodes may lack their shares: run it again"});
    if (const fs::path shares = folder / distributed::kKeystoreFolder; !without_shares.empty() && !fs::exists(shares, error))
        report({shares.string(), without_shares});
    distributed::check_node_files(lock, node, folder, report);
    distributed::check_transport_files(lock, node, folder, report);
}

int run_distributed_check(const Words& words) {
    OptionSet set{kProgram, "verify every hash, signature, share and file of a DV cluster, and print its network and addresses",
                  "Examples:\n"
                  "  holdfast distributed check cluster          # all node folders in it\n"
                  "  holdfast distributed check .charon          # one node\n"
                  "  holdfast distributed check cluster-lock.json\n"};
    bool shares_elsewhere = false;
    set.toggle({.name = "shares-elsewhere",
                .help = "accept node folders without key shares, because a remote signer or another client holds them",
                .in_file = false},
               shares_elsewhere);
    bool allow_unsafe = false;
    declare_allow_unsafe_address(set, allow_unsafe);
    Words operands;
    const Form form{.program = kProgram, .operands = "FOLDER", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    return check_all(operands.front(), shares_elsewhere, allow_unsafe);
}

}  // namespace holdfast::cli
