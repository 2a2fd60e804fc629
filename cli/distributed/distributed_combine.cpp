// `holdfast distributed combine`.
#include <algorithm>
#include <filesystem>
#include <map>

#include "cli/ask.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/keys/key_choice.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/registration_store.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/ethereum/bls.hpp"
#include "shared/ethereum/gas_limit.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::ClusterLock;

constexpr const char* kCombineProgram = "holdfast distributed combine";

struct CombineOptions {
    std::string to;
    bool yes{false};
};

// Key shares by the validator's position in the lock.
using Shares = std::map<std::size_t, std::vector<ethereum::KeyShare>>;

// Shares are identified through the lock, not by file name. open_keys() refuses the folder of a running node.
Result<void> add_shares(const ClusterLock& lock, const fs::path& folder, Shares& shares) {
    std::error_code error;
    const fs::path inside = folder / distributed::kKeystoreFolder;
    const KeyChoice choice{.keystores = (fs::exists(inside, error) ? inside : folder).string()};
    HOLDFAST_TRY(signing::KeyFolder found, choice.look());
    Prompter prompter{true};
    HOLDFAST_TRY(const signing::KeystoreLoad load, open_keys(found, prompter));
    const auto owners = distributed::share_owners(lock);
    for (std::size_t i = 0; i < load.loaded.keys.size(); ++i) {
        const auto owner = owners.find(load.loaded.keys[i]);
        if (owner == owners.end())
            return failure(ErrorCode::kInvalidArgument,
                           choice.keystores + ": " + to_hex(load.loaded.keys[i]) + " is not a share of this cluster");
        auto& mine = shares[owner->second.validator];
        const std::uint64_t index = owner->second.node + 1;
        if (std::ranges::find(mine, index, &ethereum::KeyShare::index) != mine.end()) continue;
        ethereum::KeyShare share{index, {}};
        std::ranges::copy(load.loaded.vault.at(i), share.key.writable().begin());
        mine.push_back(std::move(share));
    }
    return success();
}

Result<ClusterLock> common_lock(const Words& folders) {
    std::vector<ClusterLock> locks;
    for (const std::string& folder : folders) {
        const std::string file = (fs::path{folder} / distributed::kLockFile).string();
        HOLDFAST_TRY(ClusterLock lock, distributed::read_lock(file));
        HOLDFAST_TRY(distributed::check_not_superseded(folder));
        if (!locks.empty() && lock != locks.front())
            return failure(ErrorCode::kInvalidArgument, file + " belongs to a different cluster than " + folders.front());
        locks.push_back(std::move(lock));
    }
    if (const auto verified = distributed::verify_lock(locks.front()); !verified)
        return with_context(folders.front() + "/" + distributed::kLockFile, verified.error());
    return std::move(locks.front());
}

Result<signing::KeystoreLoad> combine(const ClusterLock& lock, const Shares& shares) {
    signing::KeystoreLoad combined;
    for (std::size_t i = 0; i < lock.validators.size(); ++i) {
        const PublicKey& key = lock.validators[i].key;
        const auto mine = shares.find(i);
        const std::size_t count = mine == shares.end() ? 0 : mine->second.size();
        if (count < lock.definition.threshold) {
            return failure(ErrorCode::kInvalidArgument, "found the shares of " + std::to_string(count) + " nodes for " +
                                                            to_hex(key) + ", but the threshold is " +
                                                            std::to_string(lock.definition.threshold) +
                                                            ": give the folders of more nodes");
        }
        HOLDFAST_TRY(const ethereum::SecretKey secret, ethereum::combine_keys(mine->second));
        if (ethereum::derive_public_key(secret.view()) != key)
            return failure(ErrorCode::kRefused, "the shares do not combine to the key of " + to_hex(key));
        combined.loaded.vault.add(secret.view());
        combined.loaded.keys.push_back(key);
    }
    return combined;
}

// Gives each key the values of its newest registration in any folder. The default gas limit stays a default.
Result<void> add_cluster_settings(const ClusterLock& lock, const Words& folders, signing::KeystoreLoad& combined) {
    distributed::Registrations newest{lock};
    for (const std::string& folder : folders) {
        HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(lock, folder));
        if (!store.problem().empty()) print_warning(store.problem());
        HOLDFAST_TRY(newest.merge(store.registrations().overrides()));
    }
    for (const PublicKey& key : combined.loaded.keys) {
        const ethereum::ValidatorRegistration& message = newest.find(key)->message;
        if (message.fee_recipient != Address{}) combined.settings[key].fee_recipient = message.fee_recipient;
        if (message.gas_limit != ethereum::default_gas_limit(lock.definition.fork_version))
            combined.settings[key].gas_limit = message.gas_limit;
    }
    return success();
}

Result<void> agree(const CombineOptions& options) {
    print_error_text(
        "This puts the validator keys on this machine. Signing with them while the cluster runs gets the validators slashed.\n"
        "Stop all of its nodes permanently first.\n");
    return confirm_by_typing("combine", options.yes);
}

Result<std::size_t> combine_folders(const CombineOptions& options, const Words& folders) {
    HOLDFAST_TRY(const ClusterLock lock, common_lock(folders));
    Shares shares;
    for (const std::string& folder : folders) {
        HOLDFAST_TRY(add_shares(lock, folder, shares));
    }
    HOLDFAST_TRY(signing::KeystoreLoad combined, combine(lock, shares));
    HOLDFAST_TRY(add_cluster_settings(lock, folders, combined));
    HOLDFAST_TRY(agree(options));
    HOLDFAST_TRY(const signing::StoredKeys stored, write_keys(combined, options.to));
    return stored.added + stored.known;
}

}  // namespace

int run_distributed_combine(const Words& words) {
    CombineOptions options;
    OptionSet set{kCombineProgram, "reconstruct the validator keys from a threshold of node folders",
                  "Examples:\n"
                  "  holdfast distributed combine node0 node1 node3 --out keys\n"};
    set.text({.name = "out", .value = "DIR", .help = "new folder for the keystores and their passwords", .required = true},
             options.to);
    set.toggle({.name = "yes", .help = "skip the confirmation", .in_file = false}, options.yes);
    set.check_with([&options](Problems& problems) {
        std::error_code error;
        if (!options.to.empty() && fs::exists(options.to, error) && !fs::is_empty(options.to, error))
            problems.push_back("out: " + options.to + " already exists; give a new folder");
    });
    Words folders;
    const Form form{
        .program = kCombineProgram, .operands = "FOLDER...", .operands_min = 1, .operands_max = distributed::kOperatorsMax};
    if (const auto code = read_words(set, form, words, folders)) return *code;
    const auto count = combine_folders(options, folders);
    if (!count) return fail(kCombineProgram, count.error().message);
    print_format(
        "Wrote %zu validator keys to %s. Their fee recipients are in its settings.toml, which only Holdfast reads.\nBefore "
        "signing with them, import the nodes' slashing-protection data (holdfast "
        "distributed history --whole), or wait two epochs after their last attestation.\n",
        count.value(), options.to.c_str());
    return kExitDone;
}

}  // namespace holdfast::cli
