// `holdfast distributed create`.
#include <algorithm>
#include <filesystem>
#include <set>

#include "cli/ask.hpp"
#include "cli/distributed/cluster_terms.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/handover.hpp"
#include "cli/distributed/node_link.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/shell_word.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/operations/registration_store.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using ethereum::SecretKey;

constexpr const char* kCreateProgram = "holdfast distributed create";
constexpr std::uint64_t kNodesMin = 3;
constexpr std::uint64_t kValidatorsMax = 10'000;

struct CreateOptions {
    std::string folder;
    std::uint64_t nodes{4};
    std::uint64_t validators{0};
    KeyChoice split;
    ClusterTerms terms;
    std::vector<std::string> urls;
    std::string fault_model;
    std::string old_lock;
    DroppedValidators dropped;

    distributed::ClusterPlan plan;
    [[nodiscard]] bool splits() const { return !split.keystores.empty(); }
};

void declare(OptionSet& set, CreateOptions& options) {
    set.text({.name = "dir", .value = "DIR", .help = "new folder for the node folders", .required = true}, options.folder);
    set.number({.name = "nodes", .value = "N", .help = "number of nodes"}, options.nodes,
               {kNodesMin, distributed::kOperatorsMax});
    declare_threshold(set, options.terms);
    set.number({.name = "validators", .value = "V", .help = "number of new validator keys", .standard = "none"},
               options.validators, {0, kValidatorsMax});
    set.text({.name = "split", .value = "DIR", .help = "split the keystores in this folder instead of creating keys"},
             options.split.keystores);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "with --split: folder of the keystores' passwords",
              .standard = "the client's usual location"},
             options.split.passwords);
    set.text({.name = "password-file",
              .value = "FILE",
              .help = "with --split: file with one password for all keystores",
              .standard = "prompt"},
             options.split.password_file);
    declare_terms(set, options.terms);
    set.list({.name = "urls",
              .value = "URL,URL",
              .help = "peer URL of each node: https://10.0.0.1:3610,https://10.0.0.2:3610,..",
              .standard = "none: for Charon, or set later with `identity`"},
             options.urls);
    set.text({.name = "fault-model",
              .value = "crash",
              .help = "assume that nodes can fail but are never malicious; a majority is then enough",
              .standard = "fewer than a third may be malicious"},
             options.fault_model);
    set.text({.name = "old-lock",
              .value = "FILE",
              .help = "with --split: lock of the DV cluster that the new one replaces, whose addresses are the default"},
             options.old_lock);
    options.dropped.declare(set);
}

void validate_create_options(CreateOptions& options, Problems& problems) {
    if (const auto good = check_fault_model(options.fault_model); !good) problems.push_back(good.error().message);
    const std::size_t listed = std::max(options.terms.fee_recipient.size(), options.terms.withdrawal.size());
    auto addresses = parse_validator_addresses(
        options.terms, std::max<std::size_t>(1, options.splits() ? listed : options.validators), problems);
    options.plan = parse_cluster_terms(options.terms, !options.splits(), wall_now(), problems);
    options.plan.addresses = std::move(addresses);
    if (const auto checked = check_plan_addresses(options.plan, options.terms.allow_unsafe_address);
        !checked && problems.empty())
        problems.push_back(checked.error().message);
    options.plan.nodes = options.nodes;
    options.plan.threshold = resolve_threshold(options.terms, options.nodes, !options.fault_model.empty(), problems);
    if ((options.validators == 0) != options.splits())
        problems.emplace_back("validators: give either --validators for new keys or --split for existing ones");
    options.split.check(problems);
    if (options.old_lock.empty() && options.terms.fee_recipient.empty()) problems.emplace_back("fee-recipient: is required");
    if (options.old_lock.empty() && options.terms.withdrawal.empty()) problems.emplace_back("withdrawal: is required");
    if (!options.old_lock.empty() && !options.splits())
        problems.emplace_back("old-lock: requires --split, because new keys have no old shares");
    if (!options.terms.deposit_amounts.empty() && options.splits())
        problems.emplace_back("deposit-amounts: not allowed with --split, which writes no deposit data");
    if (!options.urls.empty() && options.urls.size() != options.nodes)
        problems.push_back("urls: expected one URL for each of the " + std::to_string(options.nodes) + " nodes, got " +
                           std::to_string(options.urls.size()));
    for (std::string& url : options.urls) {
        if (const auto good = check_link_url(url); !good) problems.push_back("urls: " + good.error().message);
    }
    std::error_code error;
    if (!options.folder.empty() && fs::exists(options.folder, error) && !fs::is_empty(options.folder, error))
        problems.push_back("dir: " + options.folder + " already exists and is not empty");
}

// A new lock has one gas limit for all validators.
void keep_gas_limit(CreateOptions& options, const std::set<std::uint64_t>& in_use) {
    if (options.terms.gas_limit != 0) return;
    if (in_use.size() == 1) options.plan.gas_limit = *in_use.begin();
    if (in_use.size() > 1) {
        print_warning("the keys have different gas limits, and all get " + std::to_string(options.plan.gas_limit) +
                      "; change single ones with `holdfast distributed fee-recipient sign`");
    }
}

// One --fee-recipient is the default, as for an instance. A list has an address for each key, in the order of `keys list`.
Result<void> choose_split_addresses(CreateOptions& options, const signing::KeystoreLoad& load) {
    const std::vector<PublicKey>& keys = load.loaded.keys;
    auto& addresses = options.plan.addresses;
    if (addresses.size() == 1) addresses = std::vector(keys.size(), addresses.front());
    if (addresses.size() != keys.size()) {
        return failure(ErrorCode::kInvalidArgument, "fee-recipient, withdrawal: got " + std::to_string(addresses.size()) +
                                                        " addresses for " + count_text(keys.size(), "key") +
                                                        "; give one, or one for each key");
    }
    if (!options.old_lock.empty()) return success();
    const bool is_default = options.terms.fee_recipient.size() == 1;
    std::size_t with_own_address = 0;
    std::size_t with_others = 0;
    std::set<std::uint64_t> gas_limits;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        signing::KeySettings own = load.settings.contains(keys[i]) ? load.settings.at(keys[i]) : signing::KeySettings{};
        const Address address = std::exchange(own.fee_recipient, std::nullopt).value_or(addresses[i].fee_recipient);
        if (is_default && std::exchange(addresses[i].fee_recipient, address) != address) ++with_own_address;
        gas_limits.insert(std::exchange(own.gas_limit, std::nullopt).value_or(options.plan.gas_limit));
        if (!own.empty()) ++with_others;
    }
    keep_gas_limit(options, gas_limits);
    if (with_own_address > 0) {
        print_warning("--fee-recipient does not apply to " + count_text(with_own_address, "key") +
                      " for which the settings in " + options.split.keystores + " name another address");
    }
    if (with_others > 0) print_warning("not included: the graffiti and builder settings of " + count_text(with_others, "key"));
    if (is_default && !load.fee_recipient_files.empty())
        print_warning(load.fee_recipient_files.begin()->second + " is NOT followed: the lock gets its current address");
    return success();
}

Result<std::vector<SecretKey>> find_keys(CreateOptions& options, Random& random) {
    std::vector<SecretKey> keys;
    if (!options.splits()) {
        for (std::uint64_t i = 0; i < options.validators; ++i) keys.push_back(ethereum::make_key(random));
        return keys;
    }
    HOLDFAST_TRY(Installation installation, find_installed_keys(options.split, ""));
    Prompter prompter{true};
    HOLDFAST_TRY(installation.identify({}, prompter));
    warn_not_included(installation);
    if (installation.folder.keys.empty()) return failure(ErrorCode::kNotFound, "there is no keystore of an enabled key");
    for (signing::FoundKey& key : installation.folder.keys) installation.prepare_copy(key, true);
    HOLDFAST_TRY(const signing::KeystoreLoad load, open_keys(installation.folder, prompter, KeyUse::kBesideOthers));
    for (const std::string& note : installation.folder.notes) print_text(note + "\n");
    HOLDFAST_TRY(choose_split_addresses(options, load));
    for (std::size_t i = 0; i < load.loaded.keys.size(); ++i)
        std::ranges::copy(load.loaded.vault.at(i), keys.emplace_back().writable().begin());
    if (keys.size() > kValidatorsMax)
        return failure(ErrorCode::kInvalidArgument, "a cluster can hold at most " + std::to_string(kValidatorsMax) + " keys");
    return keys;
}

// Gives each split key the addresses and gas limit that it has in the old cluster, unless an option names one.
Result<void> keep_old_addresses(CreateOptions& options, const std::vector<SecretKey>& keys) {
    HOLDFAST_TRY(const distributed::ClusterLock old, read_verified_lock(options.old_lock));
    const fs::path folder = folder_of_lock(options.old_lock);
    HOLDFAST_TRY(distributed::check_not_superseded(folder));
    std::vector<PublicKey> kept;
    kept.reserve(keys.size());
    for (const SecretKey& key : keys) kept.push_back(ethereum::derive_public_key(key.view()));
    HOLDFAST_TRY(distributed::check_keeps_validators(old, kept, options.dropped.keys));
    HOLDFAST_TRY(const auto addresses, read_addresses(old, folder));
    const ClusterTerms& terms = options.terms;
    const auto differs = [&addresses](const auto& one) { return one.withdrawal != addresses.front().withdrawal; };
    if (!terms.withdrawal.empty() && std::ranges::any_of(addresses, differs))
        return failure(ErrorCode::kRefused, "withdrawal: the old lock has several addresses; omit this option to keep them");
    options.plan.compounding = options.plan.compounding || old.definition.compounding;
    HOLDFAST_TRY(const auto store, distributed::RegistrationStore::open(old, folder));
    std::set<std::uint64_t> gas_limits;
    for (const PublicKey& key : kept) {
        if (const auto* current = store.registrations().find(key)) gas_limits.insert(current->message.gas_limit);
    }
    keep_gas_limit(options, gas_limits);
    const distributed::ShareKeys old_keys{old, 0};
    for (std::size_t i = 0; i < keys.size() && (terms.withdrawal.empty() || terms.fee_recipient.empty()); ++i) {
        const PublicKey& key = kept[i];
        const std::optional<std::size_t> position = old_keys.index_of(key);
        if (!position)
            return failure(ErrorCode::kNotFound,
                           to_hex(key) + " is not in the old lock: give --fee-recipient and --withdrawal");
        if (terms.withdrawal.empty()) options.plan.addresses[i].withdrawal = addresses[*position].withdrawal;
        if (terms.fee_recipient.empty()) options.plan.addresses[i].fee_recipient = addresses[*position].fee_recipient;
    }
    return success();
}

// The old lock keeps each node from starting until it has imported the old shares' slashing-protection data.
Result<void> store_old_locks(const distributed::DealtCluster& cluster, const CreateOptions& options) {
    if (options.old_lock.empty()) return success();
    HOLDFAST_TRY(const distributed::ClusterLock old, read_verified_lock(options.old_lock));
    for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
        const distributed::NodeFolder folder{fs::path{options.folder} / ("node" + std::to_string(i)), cluster.lock, i};
        HOLDFAST_TRY(distributed::keep_old_lock(folder, old));
    }
    return success();
}

// Writes nodes.toml and each node's certificate.
Result<void> link_nodes(const distributed::DealtCluster& cluster, const CreateOptions& options) {
    std::vector<distributed::ClusterNode> nodes;
    const auto folder_of = [&options](std::size_t node) { return fs::path{options.folder} / ("node" + std::to_string(node)); };
    for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
        const NodeLinkOptions link{.node = i, .urls = {options.urls[i]}, .fault_model = options.fault_model};
        HOLDFAST_TRY(nodes.emplace_back(),
                     make_link(link, cluster.lock, cluster.nodes[i].enr_key, options.plan.now, folder_of(i)));
    }
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        HOLDFAST_TRY(write_private_file((folder_of(i) / distributed::kNodesFile).string(), distributed::render_nodes(nodes)));
    }
    return success();
}

void print_next_steps(const CreateOptions& options, const distributed::ClusterLock& lock) {
    const std::string folder = shell_word(options.folder);
    const std::size_t keys = lock.validators.size();
    const std::size_t threshold = options.plan.threshold;
    std::string text = "Wrote the shares of " + std::to_string(keys) + (keys == 1 ? " key to " : " keys to ") + options.folder +
                       "/node0 to node" + std::to_string(options.nodes - 1) + ". Any " + std::to_string(threshold) + " of " +
                       std::to_string(options.nodes) + " nodes can sign.\n" + threshold_warning(threshold, options.nodes);
    if (threshold < distributed::safe_threshold(options.nodes) && options.fault_model.empty()) {
        text += "Consensus still needs " + std::to_string(distributed::safe_threshold(options.nodes)) +
                " nodes online. With --fault-model crash, which assumes that no node is malicious, a majority is enough.\n";
    }
    for (std::size_t i = 0; options.splits() && i < keys; ++i)
        text += "  " + to_short_hex(lock.validators[i].key) + " pays " + to_hex(options.plan.addresses[i].fee_recipient) + "\n";
    text += "\nVerify the cluster:\n  holdfast distributed check " + folder +
            "\nThen move each node folder to its own machine and delete " + options.folder + " here: any " +
            std::to_string(threshold) + " folders together reveal the keys.\n";
    if (!options.old_lock.empty()) {
        text +=
            "\nBefore any new node signs, stop the old nodes and import their slashing-protection data on each new one:\n"
            "  holdfast distributed stop OLDFOLDER --new NEWFOLDER\n  holdfast distributed take NEWFOLDER stopped-node*.json\n"
            "Once the new cluster attests, destroy the old shares, the combined keys and all their backups.\n";
    } else if (options.splits()) {
        text +=
            "\nBefore any node signs, permanently stop the client that has the validator keys, and export its "
            "slashing-protection data (EIP-3076).\nConvert the file for each node, and import it there:\n"
            "  holdfast distributed history FILE --node " +
            folder + "/node0 --out node0.json\n";
    } else {
        text += "\nDeposit data for the launchpad, in each folder: " + describe_deposits(lock.validators.front()) + ".\n";
    }
    print_text(text);
}

}  // namespace

int run_distributed_create(const Words& words) {
    CreateOptions options;
    OptionSet set{
        kCreateProgram,
        "create a DV cluster on one machine, for a single operator. Independent operators use `holdfast distributed plan` and "
        "`generate` instead, so that no machine ever holds a validator key",
        "Examples:\n"
        "  holdfast distributed create --dir cluster --nodes 4 --validators 2 --chain hoodi \\\n"
        "    --fee-recipient 0x.. --withdrawal 0x..\n"
        "  holdfast distributed create --dir cluster --split /var/lib/lighthouse/validators --chain mainnet \\\n"
        "    --fee-recipient 0x.. --withdrawal 0x..\n"};
    declare(set, options);
    set.check_with([&options](Problems& problems) { validate_create_options(options, problems); });
    Words none;
    if (const auto code = read_words(set, {.program = kCreateProgram}, words, none)) return *code;
    SystemRandom random;
    const auto keys = find_keys(options, random);
    if (!keys) return fail(kCreateProgram, keys.error().message);
    distributed::ClusterPlan& plan = options.plan;
    if (const auto kept = options.old_lock.empty() ? success() : keep_old_addresses(options, keys.value()); !kept)
        return fail(kCreateProgram, kept.error().message);
    const distributed::DealtCluster cluster =
        distributed::deal_cluster(plan, keys.value(), random, make_progress_bar("splitting the keys"));
    const auto written =
        distributed::write_cluster(cluster, options.folder, !options.splits(), make_progress_bar("writing the shares"));
    const auto named = written ? store_old_locks(cluster, options) : written;
    const auto linked = named && !options.urls.empty() ? link_nodes(cluster, options) : named;
    if (!linked)
        return fail(kCreateProgram, linked.error().message + "\nthe cluster is not complete: delete " + options.folder);
    print_next_steps(options, cluster.lock);
    return kExitDone;
}

}  // namespace holdfast::cli
