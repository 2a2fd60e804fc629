// `holdfast distributed take`.

#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/handover.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/prompter.hpp"
#include "cli/shell_word.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kTakeProgram = "holdfast distributed take";

// The stored old lock keeps the node from starting until the slashing-protection data is imported.
Result<void> take_old_lock(const distributed::NodeFolder& folder, const std::string& file) {
    if (file.empty()) return success();
    HOLDFAST_TRY(const distributed::ClusterLock old, distributed::read_lock(file));
    if (const auto verified = distributed::verify_lock(old); !verified) return with_context(file, verified.error());
    return distributed::keep_old_lock(folder, old);
}

// After a resharing by another tool, nothing else may have copied the overrides file.
Result<void> take_overrides_beside(const distributed::NodeFolder& folder, const std::string& old_lock) {
    if (old_lock.empty()) return success();
    HOLDFAST_TRY(const distributed::ClusterLock old, read_verified_lock(old_lock));
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(old, folder_of_lock(old_lock)));
    return take_registrations(folder, store.registrations().overrides());
}

Result<std::vector<ReceiptFile>> read_receipts(const Words& files) {
    std::vector<ReceiptFile> receipts;
    for (const std::string& file : files) {
        HOLDFAST_TRY(std::string text, read_text_file(file, protection::kInterchangeBytesMax));
        receipts.push_back({file, std::move(text)});
    }
    return receipts;
}

struct TakeArguments {
    Connection connection;
    TakeOptions options;
    DroppedValidators dropped;
    std::string old_lock;
    bool no_receipts{false};
    bool yes{false};
};

void declare(OptionSet& set, TakeArguments& arguments) {
    arguments.connection.declare(set);
    arguments.dropped.declare(set);
    set.text({.name = "old-lock",
              .value = "FILE",
              .help = "the lock of the old shares",
              .standard = std::string{"the folder's "} + distributed::kOldLockFile,
              .in_file = false},
             arguments.old_lock);
    set.toggle({.name = "assume-honest",
                .help = "accept the receipts of n - t + 1 old nodes instead of t; safe only if none of them is malicious",
                .in_file = false},
               arguments.options.assume_honest);
    set.toggle({.name = "allow-future",
                .help = "accept attestations and blocks in the future; their validators cannot sign until then",
                .in_file = false},
               arguments.options.allow_future);
    set.toggle({.name = "no-receipts",
                .help = "start without slashing-protection data; signing is blocked for two epochs",
                .in_file = false},
               arguments.no_receipts);
    set.toggle({.name = "yes", .help = "with --no-receipts: skip the confirmation", .in_file = false}, arguments.yes);
    set.former_name("nobody-lies", "assume-honest");
    set.former_name("no-letters", "no-receipts");
}

Result<HistoryImport> take(const TakeArguments& arguments, const std::string& path, const Words& files) {
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    if (arguments.no_receipts) {
        print_error_text(
            "Any other cluster or client that can sign for these validators must have stopped permanently. Otherwise they will "
            "be slashed.\n");
        HOLDFAST_TRY(confirm_by_typing("take", arguments.yes));
        HOLDFAST_TRY(take_overrides_beside(folder, arguments.old_lock));
        return import_safe_floor(arguments.connection, folder);
    }
    HOLDFAST_TRY(take_old_lock(folder, arguments.old_lock));
    if (const auto old = distributed::read_lock((folder.path / distributed::kOldLockFile).string())) {
        HOLDFAST_TRY(arguments.dropped.check_successor(old.value(), folder.lock));
    }
    HOLDFAST_TRY(const std::vector<ReceiptFile> receipts, read_receipts(files));
    HOLDFAST_TRY(take_overrides_beside(folder, arguments.old_lock));
    return take_history(arguments.connection, folder, receipts, arguments.options);
}

}  // namespace

int run_distributed_take(const Words& words) {
    TakeArguments arguments;
    OptionSet set{
        kTakeProgram,
        "import the old nodes' stop receipts into a new node's protectors; its instance does not start without them. If the "
        "receipts are more than two epochs old, signing is blocked for two epochs",
        "Example:\n  holdfast distributed take new/node0 stopped-node0.json stopped-node1.json stopped-node3.json\n"
        "\nExit codes: 0 all protectors have the data, 3 a quorum has it, 1 fewer have it or too few nodes have stopped, "
        "2 usage error.\n"};
    declare(set, arguments);
    Words operands;
    const Form form{.program = kTakeProgram,
                    .operands = "FOLDER FILE...",
                    .operands_min = 1,
                    .operands_max = distributed::kOperatorsMax + 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const std::string folder = operands.front();
    operands.erase(operands.begin());
    if (operands.empty() != arguments.no_receipts)
        return complain(kTakeProgram, {"give either the stop receipts or --no-receipts"});
    const auto taken = take(arguments, folder, operands);
    if (!taken) return fail(kTakeProgram, taken.error().message);
    const Connection& connection = arguments.connection;
    const int code = tell(taken.value().outcomes, connection.cluster.quorum, connection.json,
                          "A quorum has the data, so nothing that conflicts with it can be signed.",
                          [&taken](JsonWriter& json) { json.member("said", taken.value().summary); });
    if (connection.json || code == kExitFailed) return code;
    print_format("\n%s\nYou can now start this node's instance: --dv-node-dir %s\n", taken.value().summary.c_str(),
                 shell_word(folder).c_str());
    if (!arguments.dropped.keys.empty()) {
        print_text("Keep the old shares until the dropped validators have exited, or their keys are safe elsewhere.\n");
    } else if (!operands.empty()) {
        print_format(
            "Once the new cluster attests, every old operator must destroy the old shares: %s in the old folder, and its "
            "backups.\nA threshold of old shares still reveals the validator keys.\n",
            distributed::kKeystoreFolder);
    }
    return code;
}

}  // namespace holdfast::cli
