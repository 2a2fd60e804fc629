// `holdfast distributed stop`.
#include <filesystem>

#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/handover.hpp"
#include "cli/distributed/node_check.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/prompter.hpp"
#include "cli/shell_word.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kStopProgram = "holdfast distributed stop";

Result<void> agree_to_stop(const std::string& folder, bool yes) {
    print_error_format(
        "This stops the shares in %s permanently. First make sure that the new shares are complete on all machines.\n",
        folder.c_str());
    return confirm_by_typing("stop", yes);
}

// The receipts are for the lock that the successor was made from.
Result<void> verify_successor(const distributed::NodeFolder& old, const std::string& path, const DroppedValidators& dropped) {
    if (path.empty()) {
        print_warning("without --new, nothing verifies that the new cluster has all validators");
        return success();
    }
    HOLDFAST_TRY(const distributed::ClusterLock fresh, read_verified_lock(path));
    HOLDFAST_TRY(dropped.check_successor(old.lock, fresh));
    const auto origin = distributed::read_lock((folder_of_lock(path) / distributed::kOldLockFile).string());
    if (!origin || origin.value().lock_hash == old.lock.lock_hash) return success();
    return failure(ErrorCode::kRefused, path + " was made from another lock than that of " + old.path.string());
}

// Fails unless the new node's folder passes `check`, and gives it the overrides.
Result<void> prepare_successor(const std::string& path, const std::vector<distributed::SignedRegistration>& overrides) {
    if (std::error_code error; !std::filesystem::is_directory(path, error)) {
        if (!path.empty()) print_warning("--new names only a lock, so nothing verifies that the new key shares exist");
        return success();
    }
    const auto fresh = distributed::open_node_folder(path);
    std::string problem = fresh ? "" : fresh.error().message;
    if (fresh) {
        check_node_contents(fresh.value().lock, fresh.value().node, path, "the key shares are missing",
                            [&problem](const distributed::Finding& finding) {
                                if (problem.empty() && !finding.passed()) problem = finding.what + ": " + finding.problem;
                                return problem.empty();
                            });
    }
    if (problem.empty()) return take_registrations(fresh.value(), overrides);
    return failure(ErrorCode::kRefused,
                   problem + ". If you leave the cluster, or another program holds the new shares, give the new " +
                       distributed::kLockFile + " as --new");
}

// Everything that precedes the halt. Returns the overrides for the receipt.
Result<std::vector<distributed::SignedRegistration>> prepare_stop(const distributed::NodeFolder& old,
                                                                  const std::string& successor,
                                                                  const DroppedValidators& dropped) {
    HOLDFAST_TRY(verify_successor(old, successor, dropped));
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(old.lock, old.path));
    HOLDFAST_TRY(prepare_successor(successor, store.registrations().overrides()));
    return store.registrations().overrides();
}

int report_stop(const Stop& stop, const distributed::NodeFolder& folder, const Connection& connection) {
    const int code =
        tell(stop.outcomes, connection.cluster.quorum, connection.json, "A quorum refuses these shares, so they cannot sign.",
             [&stop](JsonWriter& json) { json.member("letter", stop.file); });
    if (connection.json || stop.file.empty()) return code;
    const auto threshold = static_cast<unsigned long long>(folder.lock.definition.threshold);
    print_format(
        "\nNode %zu has stopped permanently. Send its stop receipt, %s, to all operators; it contains no secrets.\n"
        "Each new node needs the receipts of %llu of the %zu old nodes:\n  holdfast distributed take NEWFOLDER %s ...\n"
        "\nOnce the new cluster attests, and not before, destroy the old shares: delete %s and every backup of it.\n"
        "Any %llu old shares still reveal the validator keys. Keep the receipt.\n",
        folder.node, stop.file.c_str(), threshold, folder.lock.definition.operators.size(), shell_word(stop.file).c_str(),
        (folder.path / distributed::kKeystoreFolder).c_str(), threshold);
    return code;
}

}  // namespace

int run_distributed_stop(const Words& words) {
    Connection connection;
    StopOptions options;
    bool yes = false;
    OptionSet set{
        kStopProgram,
        "permanently stop a node's shares after a resharing, and write a stop receipt for the new nodes. A running instance "
        "signs nothing afterwards",
        "Example:\n  holdfast distributed stop /etc/holdfast/node0 --new new/node0\n"
        "\nExit codes: 0 all protectors halted the shares, 3 a quorum did, 1 fewer did and the node has not stopped, 2 usage "
        "error.\n"};
    connection.declare(set);
    std::string successor;
    set.text({.name = "new",
              .value = "PATH",
              .help = "a node folder or the lock of the new cluster, to verify before anything stops",
              .in_file = false},
             successor);
    DroppedValidators dropped;
    dropped.declare(set);
    set.toggle({.name = "never-signed",
                .help = "confirm that the shares never signed, if the protectors have no record of them",
                .in_file = false},
               options.never_signed);
    set.toggle({.name = "yes", .help = "skip the confirmation", .in_file = false}, yes);
    Words operands;
    const Form form{.program = kStopProgram, .operands = "FOLDER", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const auto folder = distributed::open_node_folder(operands.front());
    if (!folder) return fail(kStopProgram, folder.error().message);
    if (const auto newest = distributed::check_not_superseded(operands.front()); !newest)
        return fail(kStopProgram, newest.error().message);
    const auto overrides = prepare_stop(folder.value(), successor, dropped);
    if (!overrides) return fail(kStopProgram, overrides.error().message + ". Nothing was stopped");
    options.registrations = overrides.value();
    if (const auto agreed = agree_to_stop(operands.front(), yes); !agreed) return fail(kStopProgram, agreed.error().message);
    const auto stop = stop_node(connection, folder.value(), options);
    if (!stop) return fail(kStopProgram, stop.error().message);
    return report_stop(stop.value(), folder.value(), connection);
}

}  // namespace holdfast::cli
