// `holdfast distributed generate`.
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>

#include "cli/ask.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/generation.hpp"
#include "cli/prompter.hpp"
#include "cli/screen.hpp"
#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/distributed/dkg/node_files.hpp"
#include "shared/distributed/lock/enr.hpp"
#include "shared/distributed/lock/lock_check.hpp"
#include "shared/distributed/lock/node_folder.hpp"
#include "shared/distributed/operations/registration_store.hpp"
#include "shared/distributed/reshare/past_shares.hpp"
#include "shared/ethereum/address.hpp"
#include "shared/net/certificates.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::CeremonyPlan;
using distributed::ClusterLock;

constexpr const char* kGenerateProgram = "holdfast distributed generate";

struct GenerateOptions {
    std::string plan;
    std::string old;
    bool yes{false};
};

// Prevents a second `generate` in the same folder. On a file system without locks the folder is used unlocked.
class CeremonyFolderLock {
public:
    explicit CeremonyFolderLock(const fs::path& folder)
        : descriptor_{::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)},
          busy_{descriptor_ >= 0 && current_environment().lock_file(descriptor_, LOCK_EX | LOCK_NB) != 0 &&
                errno == EWOULDBLOCK} {}
    CeremonyFolderLock(const CeremonyFolderLock&) = delete;
    CeremonyFolderLock& operator=(const CeremonyFolderLock&) = delete;
    ~CeremonyFolderLock() {
        if (descriptor_ >= 0) ::close(descriptor_);
    }
    [[nodiscard]] bool busy() const { return busy_; }

private:
    int descriptor_;
    bool busy_;
};

Result<CeremonyPlan> read_plan(const std::string& file) {
    HOLDFAST_TRY(const std::string text, read_text_file(file, distributed::kPlanBytesMax));
    auto parsed = distributed::parse_plan(text, file);
    if (const auto* problems = std::get_if<Problems>(&parsed)) {
        std::string all;
        for (const std::string& problem : *problems) all.append(all.empty() ? "" : "\n").append(problem);
        return failure(ErrorCode::kInvalidArgument, all);
    }
    return std::get<CeremonyPlan>(std::move(parsed));
}

// The index in the plan of the node that owns this folder.
Result<std::size_t> find_own_index(const CeremonyPlan& plan, const fs::path& folder,
                                   const distributed::CeremonySecrets& secrets) {
    const auto key = ethereum::secp256k1_public_key(secrets.enr_key.view());
    const auto mine = std::ranges::find_if(plan.nodes, [&key](const distributed::Participant& node) {
        return distributed::key_of_record(node.record).value() == key;
    });
    if (mine == plan.nodes.end())
        return failure(ErrorCode::kInvalidArgument, "the plan does not include the node in " + folder.string() + ": send its " +
                                                        distributed::kIdentityFile + " to the operator who writes the plan");
    const std::string older = "the plan has an older identity of this node: write a new plan with the current " +
                              std::string{distributed::kIdentityFile} + " in " + folder.string();
    if (secrets.ceremony_key) {
        const auto exchange = distributed::exchange_secret(*secrets.ceremony_key);
        if (ethereum::secp256k1_public_key(exchange.view()) != mine->exchange)
            return failure(ErrorCode::kInvalidArgument, older);
    }
    if (mine->link.tls()) {
        const std::string file = (folder / distributed::kLinkFile).string();
        HOLDFAST_TRY(const std::string pem, read_file(file, 64U << 10U));
        const auto own = net::look_at_certificate(pem);
        if (!own) return with_context(file, own.error());
        const auto named = net::look_at_certificate(mine->link.certificate);
        if (own.value().fingerprint != named.value().fingerprint) return failure(ErrorCode::kInvalidArgument, older);
    }
    return mine->link.index;
}

// The shares of an old node, in the order of the lock's validators.
Result<std::vector<ethereum::SecretKey>> read_old_shares(const distributed::NodeFolder& node) {
    signing::KeystoreSource source;
    source.keystores = node.path / distributed::kKeystoreFolder;
    source.threads = usable_cpus();
    source.beside_others = true;  // the shares sign no duties here
    HOLDFAST_TRY(const signing::KeystoreLoad load, signing::load_keystores(source, {}));
    std::vector<ethereum::SecretKey> shares;
    for (const auto& validator : node.lock.validators) {
        const PublicKey& share = validator.public_shares[node.node];
        const auto found = std::ranges::find(load.loaded.keys, share);
        if (found == load.loaded.keys.end())
            return failure(ErrorCode::kNotFound, source.keystores.string() + ": no keystore has the share " + to_hex(share));
        const auto position = static_cast<std::size_t>(found - load.loaded.keys.begin());
        std::ranges::copy(load.loaded.vault.at(position), shares.emplace_back().writable().begin());
    }
    return shares;
}

struct OldCluster {
    std::optional<ClusterLock> lock;
    std::vector<ethereum::SecretKey> shares;
};

// For a resharing: the old lock, and this node's old shares if it has any.
Result<OldCluster> read_old_cluster(const CeremonyPlan& plan, std::size_t me, const std::string& path) {
    OldCluster old;
    if (!plan.old_lock) {
        if (path.empty()) return old;
        return failure(ErrorCode::kInvalidArgument, "old: not allowed, because this plan creates new keys");
    }
    if (path.empty())
        return failure(ErrorCode::kInvalidArgument,
                       "old: this plan is a resharing: give this node's old folder or, for a new operator, the old cluster's " +
                           std::string{distributed::kLockFile});
    std::error_code error;
    const bool is_folder = fs::is_directory(path, error);
    HOLDFAST_TRY(old.lock, distributed::read_lock(is_folder ? (fs::path{path} / distributed::kLockFile).string() : path));
    if (const auto verified = distributed::verify_lock(*old.lock); !verified) return with_context(path, verified.error());
    HOLDFAST_TRY(const auto dealers, distributed::find_dealers(plan, &*old.lock));
    if (std::ranges::find(dealers, me, &distributed::Dealer::node) == dealers.end()) return old;
    if (!is_folder)
        return failure(ErrorCode::kInvalidArgument, "old: this node has old shares: give its old folder instead of the lock");
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    HOLDFAST_TRY(old.shares, read_old_shares(folder));
    return old;
}

// A node that has finished only relays messages, and its old shares may have been destroyed.
Result<OldCluster> read_stored_old_lock(const CeremonyPlan& plan, const fs::path& folder) {
    OldCluster old;
    if (!plan.old_lock) return old;
    const std::string file = (folder / distributed::kOldLockFile).string();
    HOLDFAST_TRY(old.lock, distributed::read_lock(file));
    if (const auto verified = distributed::verify_lock(*old.lock); !verified) return with_context(file, verified.error());
    HOLDFAST_TRY(distributed::find_dealers(plan, &*old.lock));
    return old;
}

void show_terms(const CeremonyPlan& plan, const std::optional<ClusterLock>& old, Screen& screen) {
    const distributed::ClusterPlan& cluster = plan.cluster;
    const std::string nodes =
        std::to_string(plan.nodes.size()) + " nodes, of which any " + std::to_string(cluster.threshold) + " will sign";
    if (old) {
        screen.line(
            cluster.name + ": new shares of " + std::to_string(old->validators.size()) + " validators' keys, for " + nodes,
            Tone::kHead);
        return;
    }
    const distributed::ValidatorAddresses& addresses = cluster.addresses.front();
    const std::size_t count = cluster.addresses.size();
    screen.line(cluster.name + ": keys for " + std::to_string(count) + (count == 1 ? " new validator" : " new validators") +
                    ", generated by " + nodes,
                Tone::kHead);
    screen.line("  network             " + describe_network(cluster.fork_version));
    screen.line("  withdrawal address  " + ethereum::checksummed(addresses.withdrawal));
    screen.line(std::string{"  credentials         "} + (cluster.compounding ? "0x02 (compounding)" : "0x01"));
    screen.line("  fee recipient       " + ethereum::checksummed(addresses.fee_recipient));
    screen.line("  gas limit           " + std::to_string(cluster.gas_limit));
    screen.line("  deposits            " + describe_deposits(distributed::make_validator(cluster, {}, addresses)));
}

Result<void> agree(const CeremonyPlan& plan, const std::optional<ClusterLock>& old, std::size_t me, bool yes) {
    Screen screen;
    show_terms(plan, old, screen);
    const auto dealers = distributed::find_dealers(plan, old ? &*old : nullptr).value();
    for (const distributed::Participant& node : plan.nodes) {
        const auto dealer = std::ranges::find(dealers, node.link.index, &distributed::Dealer::node);
        std::string of_old = old && dealer != dealers.end() ? ", old node " + std::to_string(dealer->index - 1) : "";
        if (old && dealer == dealers.end()) of_old = ", new";
        screen.line("  node " + std::to_string(node.link.index) + "  " + node.link.urls.front() + of_old +
                    (node.link.index == me ? " (this one)" : ""));
    }
    screen.line("Plan fingerprint (compare it with the other operators over a separate channel, such as a call):");
    screen.line("  " + distributed::fingerprint(distributed::plan_hash(plan)));
    std::fputs(screen.text(find_terminal().colours).c_str(), stdout);
    std::fputs(threshold_warning(plan.cluster.threshold, plan.nodes.size()).c_str(), stdout);
    std::fflush(stdout);
    if (yes) return success();
    const Prompter prompter{true};
    if (!prompter.possible())
        return failure(ErrorCode::kCancelled, "no terminal to confirm the plan: use --yes; nothing was done");
    HOLDFAST_TRY(const bool agreed, prompter.agree("Accept this plan?"));
    if (agreed) return success();
    return failure(ErrorCode::kCancelled, "nothing was done");
}

// Whether the folder already holds this plan's lock.
Result<bool> has_cluster_lock(const CeremonyPlan& plan, const fs::path& folder) {
    std::error_code error;
    const fs::path file = folder / distributed::kLockFile;
    if (!fs::exists(file, error)) return false;
    HOLDFAST_TRY(const ClusterLock lock, distributed::read_lock(file.string()));
    if (lock.definition.uuid == plan.uuid) return true;
    return failure(ErrorCode::kInvalidArgument,
                   folder.string() + " already holds the shares of another cluster: use a new folder and identity");
}

Result<int> generate(const GenerateOptions& options, const fs::path& folder) {
    HOLDFAST_TRY(const CeremonyPlan plan, read_plan(options.plan));
    distributed::CeremonySecrets secrets;
    if (std::error_code error; !fs::exists(folder / distributed::kEnrKeyFile, error)) {
        return failure(ErrorCode::kNotFound,
                       folder.string() +
                           " has no identity: name the folder that `holdfast distributed identity` created "
                           "for this plan, on this machine");
    }
    const CeremonyFolderLock in_use{folder};
    if (in_use.busy()) return failure(ErrorCode::kRefused, "another `generate` is already running in " + folder.string());
    HOLDFAST_TRY(secrets.enr_key, distributed::read_enr_key(folder));
    HOLDFAST_TRY(secrets.ceremony_key, distributed::read_ceremony_key(folder));
    HOLDFAST_TRY(const std::size_t me, find_own_index(plan, folder, secrets));
    HOLDFAST_TRY(const bool has_lock, has_cluster_lock(plan, folder));
    const std::string name = "ceremony-" + to_hex(distributed::plan_hash(plan)).substr(2, 8);
    const distributed::DkgMessageFolder messages{folder / name};
    if (has_lock && !secrets.ceremony_key && !messages.exists()) {
        std::printf("%s already has its shares, and all other nodes have theirs.\n", folder.c_str());
        return kExitDone;
    }
    if (!has_lock && !secrets.ceremony_key)
        return failure(ErrorCode::kNotFound, folder.string() + " has no " + distributed::kCeremonyKeyFile +
                                                 ": create a new identity (identity --new) and a new plan");
    const bool finished = has_lock && !secrets.ceremony_key;
    HOLDFAST_TRY(OldCluster old, finished ? read_stored_old_lock(plan, folder) : read_old_cluster(plan, me, options.old));
    HOLDFAST_TRY(agree(plan, old.lock, me, options.yes || messages.exists()));
    if (std::error_code error; old.lock && !finished) {
        const fs::path given{options.old};
        const fs::path old_folder = fs::is_directory(given, error) ? given : given.parent_path();
        HOLDFAST_TRY(distributed::carry_over_registrations(*old.lock, old_folder, folder));
        if (fs::exists(folder / distributed::kOverridesFile, error)) {
            std::printf("%s has changed fee recipients: operators who join need this file in their folder too.\n",
                        (folder / distributed::kOverridesFile).c_str());
        }
    }
    secrets.old_shares = std::move(old.shares);
    return run_generation({plan, old.lock ? &*old.lock : nullptr, me, folder, messages}, std::move(secrets));
}

}  // namespace

int run_distributed_generate(const Words& words) {
    GenerateOptions options;
    OptionSet set{kGenerateProgram,
                  "run a distributed key generation (DKG) or a resharing with the other operators; no machine ever holds a "
                  "validator key. It can be interrupted and restarted at any time, and ends when all nodes have their shares",
                  "Examples:\n"
                  "  holdfast distributed identity mine --url https://10.0.0.1:3610    # identity.toml, for the plan\n"
                  "  holdfast distributed generate mine --plan plan.toml\n"
                  "  Resharing, while the old node keeps running:\n"
                  "    holdfast distributed generate new --plan plan.toml --old node2\n"};
    set.text({.name = "plan",
              .value = "FILE",
              .help = "the plan file written by `holdfast distributed plan`",
              .required = true,
              .in_file = false},
             options.plan);
    set.text({.name = "old",
              .value = "FOLDER",
              .help = "for a resharing: this node's old folder, or the old lock file for a new operator",
              .in_file = false},
             options.old);
    set.toggle({.name = "yes", .help = "accept the plan without a prompt", .in_file = false}, options.yes);
    Words operands;
    const Form form{.program = kGenerateProgram, .operands = "FOLDER", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const auto code = generate(options, operands.front());
    return code ? code.value() : fail(kGenerateProgram, code.error().message);
}

}  // namespace holdfast::cli
