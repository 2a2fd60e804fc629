// `holdfast distributed history`.
#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>

#include "cli/ask.hpp"
#include "cli/chains.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/protection/recorded_history.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/reshare/history_transfer.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_reader.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/base/text.hpp"
#include "shared/protection/admin/import_check.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using distributed::ClusterLock;

constexpr const char* kHistoryProgram = "holdfast distributed history";

struct HistoryOptions {
    std::string node;      // convert to this node's shares
    std::string whole;     // convert to the validator keys of this node's lock
    std::string old_lock;  // the lock of the shares in the input files
    std::string to;
};

// The validator that a validator key or a public share stands for.
struct KeyOwner {
    PublicKey validator;
    std::optional<std::size_t> node;  // the share's node
    bool old{false};                  // from the old lock
};

class KeyOwners {
public:
    void add(const ClusterLock& lock, bool old) {
        for (const auto& validator : lock.validators) owners_.insert({validator.key, {validator.key, {}, old}});
        for (const auto& [share, owner] : distributed::share_owners(lock))
            owners_.insert({share, {lock.validators[owner.validator].key, owner.node, old}});
    }
    [[nodiscard]] const KeyOwner* find(const PublicKey& key) const {
        const auto found = owners_.find(key);
        return found == owners_.end() ? nullptr : &found->second;
    }

private:
    std::unordered_map<PublicKey, KeyOwner> owners_;
};

// The genesis validators root in an EIP-3076 file.
Result<Root> chain_root_of(const std::string& json) {
    JsonReader reader{json, JsonReader::Form::kLenient};
    std::optional<Root> root;
    reader.object([&](std::string_view name) {
        if (name != "metadata") return reader.skip();
        reader.object([&](std::string_view inner) {
            if (inner != "genesis_validators_root") return reader.skip();
            root = reader.bytes<Root>();
        });
    });
    HOLDFAST_TRY(reader.result());
    if (root) return *root;
    return failure(ErrorCode::kMalformed, "not an EIP-3076 file: it has no genesis_validators_root");
}

struct Recorded {
    RecordUnion records;
    std::optional<Root> chain;
};

Result<void> add_file(const std::string& file, Recorded& recorded) {
    HOLDFAST_TRY(const std::string json, read_text_file(file, protection::kInterchangeBytesMax));
    auto chain = chain_root_of(json);
    if (!chain) return with_context(file, chain.error());
    if (recorded.chain.value_or(chain.value()) != chain.value())
        return failure(ErrorCode::kInvalidArgument, file + " belongs to a different chain than the previous files");
    recorded.chain = chain.value();
    auto entries = protection::parse_interchange(json, chain.value());
    if (!entries) return with_context(file, entries.error());
    recorded.records.add(std::move(entries.value()));
    return success();
}

// Every signature involved `threshold` nodes, so any n - threshold + 1 nodes include one of its signers.
std::size_t histories_needed(const ClusterLock& lock) {
    return lock.definition.operators.size() - lock.definition.threshold + 1;
}

std::string too_few_histories(const ClusterLock& lock, std::size_t nodes) {
    return "the files contain the data of " + count_text(nodes, "node") + ", but only that of " +
           std::to_string(histories_needed(lock)) + " is certain to include every signature";
}

// A file does not record when it was exported, so the operator must judge its age.
std::string describe_age(const std::vector<RecordUnion::Entry>& entries, const Root& chain_root) {
    protection::ValidatorRecord newest;
    for (const RecordUnion::Entry& entry : entries) protection::merge_upwards(newest, entry.record);
    std::string text = newest.attestation ? "The last attestation is for epoch " + to_string(newest.attestation->target)
                                          : "The data contains no attestation";
    if (const auto chain = find_chain(chain_name_of(chain_root))) {
        const Epoch now = protection::chain_time_at(*chain, wall_now()).epoch;
        if (!distributed::is_outdated(newest, now)) return text + ".\n";
        text = "Warning: the data may be outdated. " + text + ", and the current epoch is " + to_string(now);
    }
    return text +
           ". If anything was signed after the export, export again, or block signing for two epochs (on a node: `holdfast "
           "distributed take FOLDER --no-receipts`).\n";
}

Result<std::string> convert_history(const HistoryOptions& options, const Words& files) {
    const fs::path folder = options.node.empty() ? options.whole : options.node;
    HOLDFAST_TRY(const distributed::NodeFolder target, distributed::open_node_folder(folder));
    const ClusterLock& lock = target.lock;
    KeyOwners owners;
    owners.add(lock, false);
    std::optional<ClusterLock> old;
    if (!options.old_lock.empty()) {
        HOLDFAST_TRY(old, distributed::read_lock(options.old_lock));
        if (const auto verified = distributed::verify_lock(*old); !verified)
            return with_context(options.old_lock, verified.error());
        owners.add(*old, true);
    }
    Recorded recorded;
    for (const std::string& file : files) {
        HOLDFAST_TRY(add_file(file, recorded));
    }
    std::unordered_map<PublicKey, PublicKey> names;  // by validator key
    for (const auto& validator : lock.validators)
        names.insert({validator.key, options.node.empty() ? validator.key : validator.public_shares[target.node]});
    RecordUnion renamed;
    std::set<std::size_t> nodes;
    std::set<std::size_t> old_nodes;
    std::size_t skipped = 0;
    for (RecordUnion::Entry entry : recorded.records.all()) {
        const KeyOwner* owner = owners.find(entry.key);
        const auto name = owner == nullptr ? names.end() : names.find(owner->validator);
        if (name == names.end()) {
            ++skipped;
            continue;
        }
        if (owner->node) (owner->old ? old_nodes : nodes).insert(*owner->node);
        entry.key = name->second;
        renamed.add({std::move(entry)});
    }
    if (renamed.all().empty())
        return failure(ErrorCode::kInvalidArgument, "none of these validators belongs to the cluster; nothing was written");
    if (options.node.empty() && nodes.size() < histories_needed(lock))
        return failure(ErrorCode::kInvalidArgument, too_few_histories(lock, nodes.size()) + "; nothing was written");
    HOLDFAST_TRY(write_private_file(options.to, protection::render_interchange(renamed.all(), *recorded.chain) + "\n"));
    std::string report = "Wrote " + std::to_string(renamed.all().size()) + " of " + std::to_string(lock.validators.size()) +
                         " validators to " + options.to + ", under " +
                         (options.node.empty() ? "their validator keys" : "the shares of node " + std::to_string(target.node));
    if (skipped > 0) report += "; skipped " + count_text(skipped, "other validator");
    report += ".\n" + describe_age(renamed.all(), *recorded.chain);
    if (old && !old_nodes.empty() && old_nodes.size() < histories_needed(*old))
        report += "Warning: " + too_few_histories(*old, old_nodes.size()) + ". Add the files of more old nodes.\n";
    return report;
}

}  // namespace

int run_distributed_history(const Words& words) {
    HistoryOptions options;
    OptionSet set{
        kHistoryProgram,
        "convert slashing-protection data (EIP-3076) between validator keys and a node's shares, because slashing protection "
        "tracks each share under its own public key",
        "Examples:\n"
        "  From one machine to a cluster, for each node:\n"
        "    holdfast distributed history slashing_protection.json --node cluster/node0 --out node0.json\n"
        "  New shares after an operator was replaced:\n"
        "    holdfast distributed history a.json b.json --old-lock old/cluster-lock.json --node new/node0 --out node0.json\n"
        "  Back to validator keys, from the nodes' exports:\n"
        "    holdfast distributed history a.json b.json --whole cluster/node0 --out whole.json\n"};
    set.text({.name = "node", .value = "FOLDER", .help = "convert to the shares of this node"}, options.node);
    set.text({.name = "whole",
              .value = "FOLDER",
              .help = "convert to the validator keys of the cluster that this node folder belongs to"},
             options.whole);
    set.text({.name = "old-lock", .value = "FILE", .help = "lock of the replaced shares that the files refer to"},
             options.old_lock);
    set.text({.name = "out", .value = "FILE", .help = "the file to create", .required = true}, options.to);
    set.check_with([&options](Problems& problems) {
        std::error_code error;
        if (options.node.empty() == options.whole.empty()) problems.emplace_back("node: give either --node or --whole");
        if (!options.to.empty() && fs::exists(options.to, error)) problems.push_back("out: " + options.to + " already exists");
    });
    Words files;
    const Form form{
        .program = kHistoryProgram, .operands = "FILE...", .operands_min = 1, .operands_max = distributed::kOperatorsMax};
    if (const auto code = read_words(set, form, words, files)) return *code;
    const auto summary = convert_history(options, files);
    if (!summary) return fail(kHistoryProgram, summary.error().message);
    print_text(summary.value());
    return kExitDone;
}

}  // namespace holdfast::cli
