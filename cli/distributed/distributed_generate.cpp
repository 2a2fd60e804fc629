// `holdfast distributed generate`.
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "cli/ask.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/generation.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/new_address.hpp"
#include "cli/prompter.hpp"
#include "cli/screen.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/dkg/node_files.hpp"
#include "distributed/lock/enr.hpp"
#include "distributed/lock/lock_check.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/net/certificates.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::CeremonyPlan;
using distributed::ClusterLock;

constexpr const char* kGenerateProgram = "holdfast distributed generate";

struct GenerateOptions {
    std::string plan;
    std::string old;
    KeyChoice keys;
    bool yes{false};
    bool allow_unsafe_address{false};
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
Result<std::vector<ethereum::SecretKey>> read_old_shares(const distributed::NodeFolder& node, const KeyChoice& choice) {
    std::vector<PublicKey> validators;
    validators.reserve(node.lock.validators.size());
    for (const auto& validator : node.lock.validators) validators.push_back(validator.key);
    HOLDFAST_TRY(const signing::LoadedKeys loaded, open_shares(node, choice, validators));
    std::vector<ethereum::SecretKey> shares;
    for (const auto& validator : node.lock.validators) {
        const auto position = std::ranges::find(loaded.keys, validator.public_shares[node.node]) - loaded.keys.begin();
        std::ranges::copy(loaded.vault.at(static_cast<std::size_t>(position)), shares.emplace_back().writable().begin());
    }
    return shares;
}

struct OldCluster {
    std::optional<ClusterLock> lock;
    std::vector<ethereum::SecretKey> shares;
};

// The old lock, and this node's old shares if it has any.
Result<OldCluster> read_old_cluster(const CeremonyPlan& plan, std::size_t me, const GenerateOptions& options) {
    const std::string& path = options.old;
    OldCluster old;
    if (!plan.old_lock) {
        if (path.empty()) return old;
        return failure(ErrorCode::kInvalidArgument, "old: not allowed, because this plan creates new keys");
    }
    if (path.empty() && plan.adds_validators())
        return failure(ErrorCode::kInvalidArgument, "old: this plan adds validators: give this node's current folder");
    if (path.empty())
        return failure(ErrorCode::kInvalidArgument,
                       "old: this plan is a resharing: give this node's old folder or, for a new operator, the old cluster's " +
                           std::string{distributed::kLockFile});
    HOLDFAST_TRY(old.lock, read_verified_lock(path));
    HOLDFAST_TRY(const auto dealers, distributed::find_dealers(plan, &*old.lock));
    HOLDFAST_TRY(distributed::check_not_superseded(folder_of_lock(path)));
    const auto dealer = std::ranges::find(dealers, me, &distributed::Dealer::node);
    if (dealer == dealers.end()) return old;
    if (std::error_code error; !fs::is_directory(path, error))
        return failure(ErrorCode::kInvalidArgument, "old: this node has old shares: give its old folder instead of the lock");
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    if (folder.node + 1 != dealer->index) {
        return failure(ErrorCode::kInvalidArgument, "old: " + path + " belongs to node " + std::to_string(folder.node) +
                                                        ", but this identity is that of node " +
                                                        std::to_string(dealer->index - 1));
    }
    HOLDFAST_TRY(const bool stopped, distributed::has_stopped(folder));
    if (stopped) {
        return failure(ErrorCode::kRefused,
                       "old: the shares in " + path +
                           " have stopped permanently, and those that replaced them may be signing: give the current folder. "
                           "To repeat a resharing whose new shares all operators have deleted, move " +
                           distributed::receipt_file(folder.node) + " out of this folder");
    }
    if (plan.adds_validators()) {
        HOLDFAST_TRY(distributed::check_not_reshared(path));
        HOLDFAST_TRY(distributed::check_links_unchanged(plan, path));
    }
    HOLDFAST_TRY(old.shares, read_old_shares(folder, options.keys));
    return old;
}

// A node that has finished only relays messages, and its old shares may have been destroyed. `folder` has a copy of the old
// lock.
Result<OldCluster> read_stored_old_lock(const CeremonyPlan& plan, const fs::path& folder) {
    OldCluster old;
    if (!plan.old_lock) return old;
    HOLDFAST_TRY(old.lock, read_verified_lock((folder / distributed::kOldLockFile).string()));
    HOLDFAST_TRY(distributed::find_dealers(plan, &*old.lock));
    return old;
}

void show_terms(const CeremonyPlan& plan, const std::optional<ClusterLock>& old, Screen& screen) {
    const distributed::ClusterPlan& cluster = plan.cluster;
    const std::string nodes =
        std::to_string(plan.nodes.size()) + " nodes, of which any " + std::to_string(cluster.threshold) + " will sign";
    const std::size_t existing = old ? old->validators.size() : 0;
    if (plan.reshares()) {
        screen.line(cluster.name + ": new shares of " + std::to_string(existing) + " validators' keys, for " + nodes,
                    Tone::kHead);
        return;
    }
    const std::string beside = old ? " in addition to the existing " + std::to_string(existing) : "";
    screen.line(cluster.name + ": keys for " + count_text(cluster.addresses.size(), "new validator") + beside +
                    ", generated by " + nodes,
                Tone::kHead);
    screen.line("  network             " + describe_network(cluster.fork_version));
    show_addresses(cluster.addresses, existing, cluster.compounding, screen);
    screen.line("  gas limit           " + std::to_string(cluster.gas_limit));
    screen.line("  deposits            " + describe_deposits(distributed::make_validator(cluster, {}, {})));
}

Result<void> agree(const CeremonyPlan& plan, const std::optional<ClusterLock>& old, std::size_t me, bool yes) {
    Screen screen;
    show_terms(plan, old, screen);
    const auto dealers = distributed::find_dealers(plan, old ? &*old : nullptr).value();
    for (const distributed::Participant& node : plan.nodes) {
        const auto dealer = std::ranges::find(dealers, node.link.index, &distributed::Dealer::node);
        std::string of_old =
            plan.reshares() && dealer != dealers.end() ? ", old node " + std::to_string(dealer->index - 1) : "";
        if (old && dealer == dealers.end()) of_old = ", new";
        screen.line("  node " + std::to_string(node.link.index) + "  " + node.link.urls.front() + of_old +
                    (node.link.index == me ? " (this one)" : ""));
    }
    screen.line("Plan fingerprint (compare it with the other operators over a separate channel, such as a call):");
    screen.line("  " + distributed::fingerprint(distributed::plan_hash(plan)));
    print_styled(screen.text(find_terminal().colours));
    print_text(threshold_warning(plan.cluster.threshold, plan.nodes.size()));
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
    // A lock with added validators has the cluster's id instead of the plan's UUID.
    const bool same_time = lock.definition.timestamp == distributed::make_definition(plan.cluster, {}, {}).timestamp;
    if (plan.adds_validators() ? same_time && lock.lock_hash != plan.old_lock : lock.definition.uuid == plan.uuid) return true;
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
        print_format("%s already has its shares, and all other nodes have theirs.\n", folder.c_str());
        return kExitDone;
    }
    if (!has_lock && !secrets.ceremony_key)
        return failure(ErrorCode::kNotFound, folder.string() + " has no " + distributed::kCeremonyKeyFile +
                                                 ": create a new identity (identity --new) and a new plan");
    const bool finished = has_lock && !secrets.ceremony_key;
    const fs::path old_lock_copy = plan.adds_validators() ? messages.path() : folder;
    HOLDFAST_TRY(OldCluster old, finished ? read_stored_old_lock(plan, old_lock_copy) : read_old_cluster(plan, me, options));
    HOLDFAST_TRY(check_plan_addresses(plan.cluster, options.allow_unsafe_address || messages.exists()));
    HOLDFAST_TRY(agree(plan, old.lock, me, options.yes || messages.exists()));
    if (std::error_code error; old.lock && !finished) {
        HOLDFAST_TRY(distributed::carry_over_registrations(*old.lock, folder_of_lock(options.old), folder));
        if (plan.adds_validators()) {
            HOLDFAST_TRY(distributed::carry_over_node_files(options.old, folder));
        } else if (fs::exists(folder / distributed::kOverridesFile, error)) {
            print_format("%s has changed fee recipients: operators who join receive them with the stop receipts.\n",
                         (folder / distributed::kOverridesFile).c_str());
        }
    }
    // Validators that are added while this resharing waits would be missing from its result. A failure is reported at the end.
    if (std::error_code error; plan.reshares() && !finished && fs::is_directory(options.old, error))
        static_cast<void>(distributed::mark_reshared(options.old));
    secrets.old_shares = std::move(old.shares);
    return run_generation({plan, old.lock ? &*old.lock : nullptr, me, folder, finished ? "" : options.old, messages},
                          std::move(secrets));
}

}  // namespace

int run_distributed_generate(const Words& words) {
    GenerateOptions options;
    OptionSet set{kGenerateProgram,
                  "generate keys (DKG), add validators or reshare, with the other operators; no machine ever holds a "
                  "validator key. It can be interrupted and restarted at any time, and ends when all nodes have their shares",
                  "Examples:\n"
                  "  holdfast distributed identity mine --url https://10.0.0.1:3610    # identity.toml, for the plan\n"
                  "  holdfast distributed generate mine --plan plan.toml\n"
                  "  Resharing or adding validators, while the old node keeps running:\n"
                  "    holdfast distributed generate new --plan plan.toml --old node2\n"};
    set.text({.name = "plan",
              .value = "FILE",
              .help = "the plan file written by `holdfast distributed plan`",
              .required = true,
              .in_file = false},
             options.plan);
    set.text({.name = "old",
              .value = "FOLDER",
              .help = "for a resharing or added validators: this node's old folder, or the old lock file for a new operator",
              .in_file = false},
             options.old);
    declare_share_options(set, options.keys, "validator_keys in --old");
    declare_allow_unsafe_address(set, options.allow_unsafe_address);
    set.toggle({.name = "yes", .help = "accept the plan without a prompt", .in_file = false}, options.yes);
    Words operands;
    const Form form{.program = kGenerateProgram, .operands = "FOLDER", .operands_min = 1, .operands_max = 1};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    const auto code = generate(options, operands.front());
    return code ? code.value() : fail(kGenerateProgram, code.error().message);
}

}  // namespace holdfast::cli
