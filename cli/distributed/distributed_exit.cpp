// `holdfast distributed exit sign` and `combine`.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cli/distributed/distributed_commands.hpp"
#include "cli/distributed/partial_signing.hpp"
#include "cli/exits/exit_chain.hpp"
#include "cli/exits/exit_output.hpp"
#include "cli/exits/exit_signing.hpp"
#include "cli/text_table.hpp"
#include "distributed/dkg/added_validators.hpp"
#include "distributed/partial_signatures/share_keys.hpp"
#include "shared/base/program.hpp"
#include "shared/ethereum/voluntary_exit.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kExitSignProgram = "holdfast distributed exit sign";
constexpr const char* kExitCombineProgram = "holdfast distributed exit combine";

using CombinedExit = distributed::SignedMessage<distributed::ExitMessage>;

struct ExitSignOptions {
    ExitOutput output{kExitSignProgram};
    KeyChoice keys;
    // Not the current epoch: operators who sign on different days must sign the same message.
    std::uint64_t epoch{0};
    bool all{false};
};

struct ExitCombineOptions {
    ExitOutput output{kExitCombineProgram};
    Words validators;
    bool publish{false};
};

std::vector<PublicKey> validator_keys_in(const distributed::ClusterLock& lock) {
    std::vector<PublicKey> keys;
    keys.reserve(lock.validators.size());
    for (const distributed::DistributedValidator& validator : lock.validators) keys.push_back(validator.key);
    return keys;
}

Result<ExitChain> read_cluster_chain(const distributed::ClusterLock& lock, const ExitOutput& output) {
    HOLDFAST_TRY(ExitChain chain, read_exit_chain(output.beacon_nodes, validator_keys_in(lock), output.timeout));
    if (chain.genesis.fork_version == lock.definition.fork_version) return chain;
    return failure(ErrorCode::kRefused, "the beacon node is on another network: its genesis fork version is " +
                                            to_hex(chain.genesis.fork_version) + ", and the lock's is " +
                                            to_hex(lock.definition.fork_version));
}

Result<Domain> domain_of_exit(const ExitChain& chain, Epoch epoch) {
    return ethereum::exit_domain(chain.spec, chain.genesis.validators_root, epoch, chain.facts.now);
}

// Selects the validators that can exit now or later. One that cannot is an error if it was named; --all skips it.
std::vector<beacon::Validator> select_for_exit(const ExitSignOptions& options, const NamedValidators& named,
                                               const distributed::ShareKeys& keys, const ExitChain& chain, Problems& problems) {
    NamedValidators unknown = named;
    std::vector<beacon::Validator> selected;
    for (const beacon::Validator& validator : chain.validators) {
        const std::size_t mentions = unknown.keys.erase(validator.key) + unknown.keys.erase(keys.share_of(validator.key)) +
                                     unknown.indices.erase(validator.index);
        if (mentions == 0 && !options.all) continue;
        const ExitVerdict verdict = check_exit_eligibility(validator, chain.facts);
        if (verdict.eligibility == ExitEligibility::kEligible || verdict.eligibility == ExitEligibility::kNotYet) {
            selected.push_back(validator);
        } else if (verdict.eligibility == ExitEligibility::kAlreadyExiting || options.all) {
            options.output.inform("Skipped: " + verdict.explanation + "\n");
        } else {
            problems.push_back(verdict.explanation);
        }
    }
    for (const PublicKey& key : unknown.keys) {
        const bool in_cluster = keys.index_of(keys.validator_key_of(key)).has_value();
        problems.push_back(to_hex(key) + (in_cluster ? " has no validator index yet: its deposit has not been processed"
                                                     : " is not a validator of this cluster"));
    }
    for (const ValidatorIndex index : unknown.indices) {
        problems.push_back("validator " + to_string(index) + " is not a validator of this cluster");
    }
    return selected;
}

Result<distributed::PartialExits> sign_partial_exits(const ExitSignOptions& options, const distributed::NodeFolder& folder,
                                                     const std::vector<beacon::Validator>& validators, const ExitChain& chain) {
    const distributed::ShareKeys keys{folder.lock, folder.node};
    const Epoch epoch{options.epoch};
    HOLDFAST_TRY(const Domain domain, domain_of_exit(chain, epoch));
    std::vector<PublicKey> validator_keys;
    std::vector<ExitToSign> exits;
    for (const beacon::Validator& validator : validators) {
        validator_keys.push_back(validator.key);
        exits.push_back({keys.share_of(validator.key), {epoch, validator.index}, domain});
    }
    HOLDFAST_TRY(signing::LoadedKeys shares, open_shares(folder, options.keys, validator_keys));
    HOLDFAST_TRY(const auto signed_exits, sign_exits(std::move(shares), exits));
    distributed::PartialExits file{folder.lock.lock_hash, folder.node, {}};
    for (std::size_t i = 0; i < exits.size(); ++i) {
        file.parts.push_back({{validator_keys[i], exits[i].exit, domain}, signed_exits[i].signature});
    }
    return file;
}

Result<int> sign_exit_file(const ExitSignOptions& options, const std::string& path, const NamedValidators& named) {
    const ExitOutput& output = options.output;
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(path));
    if (named.empty()) {
        HOLDFAST_TRY(distributed::check_not_superseded(path));
    }
    HOLDFAST_TRY(const ExitChain chain, read_cluster_chain(folder.lock, output));
    OmittedKeys omitted;
    if (named.empty()) omitted = find_omitted_keys(output.beacon_nodes, validator_keys_in(folder.lock), chain, output.timeout);
    output.inform(omitted.notice);
    if (named.empty() && !options.all) {
        output.inform(exit_table(chain.validators, chain.facts) +
                      "\nNothing was signed. Name validators by key or index, or give --all.\n");
        return kExitDone;
    }
    HOLDFAST_TRY(const std::string file, new_partial_path(output.path, "exit", folder.node));
    Problems problems;
    const auto selected = select_for_exit(options, named, {folder.lock, folder.node}, chain, problems);
    if (!problems.empty()) complain(kExitSignProgram, problems);
    if (!problems.empty() || selected.empty()) return failure(ErrorCode::kRefused, "nothing was signed");
    const std::string threshold = std::to_string(folder.lock.definition.threshold);
    output.inform(exit_table(selected, chain.facts) + "The exit is valid from epoch " + std::to_string(options.epoch) +
                  " on, and never expires. Anyone with the files of " + threshold + " nodes can publish it.\n" +
                  exit_consequences(selected, chain.facts) + "\n");
    HOLDFAST_TRY(output.confirm(selected.size(), "sign this node's partial exit"));
    HOLDFAST_TRY(const distributed::PartialExits partial, sign_partial_exits(options, folder, selected, chain));
    HOLDFAST_TRY(write_private_file(file, distributed::render_partial_exits(partial)));
    output.inform("Wrote node " + std::to_string(folder.node) + "'s partial exit of " + validator_count(selected.size()) +
                  " to " + file + ". Collect the files of " + threshold +
                  " nodes, and run `holdfast distributed exit combine`.\n");
    return omitted.may_activate ? kExitPartly : kExitDone;
}

int run_exit_sign(const Words& words) {
    ExitSignOptions options;
    OptionSet set{kExitSignProgram,
                  "sign voluntary exits with one node's shares and write them to a file; without a KEY or INDEX, list the "
                  "cluster's validators. The node need not be running",
                  "Examples:\n"
                  "  holdfast distributed exit sign node0 123456 --beacon-nodes http://127.0.0.1:5052\n"
                  "  holdfast distributed exit sign node0 --all --beacon-nodes http://127.0.0.1:5052 --output mine.json\n"
                  "\nExit codes: 0 done, 3 done but --all omitted a key that may still activate, 1 failed, 2 usage error.\n"};
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes to query for the validators' indices and status",
              .required = true},
             options.output.beacon_nodes);
    set.toggle({.name = "all", .help = "sign for all validators of the cluster", .in_file = false}, options.all);
    set.number({.name = "epoch",
                .value = "N",
                .help = "the first epoch in which the exit is valid; all operators must use the same value",
                .in_file = false},
               options.epoch, {0, 1'000'000'000'000});
    set.text({.name = "output",
              .value = "FILE",
              .help = "file to create for the partial exits",
              .standard = "partial-exit-nodeN.json",
              .in_file = false},
             options.output.path);
    declare_share_options(set, options.keys);
    set.toggle({.name = "yes", .help = "do not ask for confirmation", .in_file = false}, options.output.yes);
    set.duration({.name = "timeout", .help = "timeout for each request to a beacon node"}, options.output.timeout,
                 std::chrono::milliseconds{100}, std::chrono::minutes{10});
    set.check_with([&options](Problems& problems) { options.output.check(problems); });
    Words operands;
    const Form form{kExitSignProgram, {"beacon-nodes"}, "FOLDER [KEY or INDEX...]", 1, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    const NamedValidators named = read_validator_names({operands.begin() + 1, operands.end()}, problems);
    if (options.all && !named.empty()) problems.emplace_back("all: cannot be used together with a KEY or INDEX");
    if (!problems.empty()) return complain(kExitSignProgram, problems);
    const Result<int> code = sign_exit_file(options, operands.front(), named);
    return code ? code.value() : fail(kExitSignProgram, code.error().message);
}

// Removes the partial exits of validators that were not named. Returns a line for each name that matches none.
std::vector<std::string> keep_named_parts(const NamedValidators& named,
                                          std::vector<distributed::NamedPartialFile<distributed::ExitMessage>>& files) {
    if (named.empty()) return {};
    NamedValidators absent = named;
    for (auto& file : files) {
        std::erase_if(file.content.parts, [&](const CombinedExit& one) {
            return !named.has(one.message.pubkey, one.message.exit.validator_index);
        });
        for (const CombinedExit& one : file.content.parts) {
            absent.keys.erase(one.message.pubkey);
            absent.indices.erase(one.message.exit.validator_index);
        }
    }
    std::vector<std::string> lines;
    lines.reserve(absent.keys.size());
    for (const PublicKey& key : absent.keys) lines.push_back("validator " + to_hex(key) + ": not found in any file");
    for (const ValidatorIndex index : absent.indices)
        lines.push_back("validator " + to_string(index) + ": not found in any file");
    return lines;
}

// Keeps the exit with the earliest epoch for each validator.
std::vector<CombinedExit> earliest_exits(std::vector<CombinedExit> exits) {
    std::ranges::sort(exits, {}, [](const CombinedExit& one) {
        return std::pair{one.message.exit.validator_index, one.message.exit.epoch};
    });
    std::set<PublicKey> seen;
    std::vector<CombinedExit> earliest;
    for (const CombinedExit& one : exits) {
        if (seen.insert(one.message.pubkey).second) earliest.push_back(one);
    }
    return earliest;
}

// Checks index and domain against the chain. Before publishing, also removes the exits of validators that are exiting already.
// Returns the validators of the exits that remain.
Result<std::vector<beacon::Validator>> check_against_chain(const ExitCombineOptions& options, const ExitChain& chain,
                                                           std::vector<CombinedExit>& exits) {
    std::map<PublicKey, const beacon::Validator*> by_key;
    for (const beacon::Validator& validator : chain.validators) by_key.emplace(validator.key, &validator);
    std::vector<beacon::Validator> validators;
    std::vector<CombinedExit> remaining;
    for (const CombinedExit& one : exits) {
        const auto found = by_key.find(one.message.pubkey);
        HOLDFAST_TRY(const Domain domain, domain_of_exit(chain, one.message.exit.epoch));
        if (found == by_key.end() || found->second->index != one.message.exit.validator_index || domain != one.message.domain) {
            return failure(ErrorCode::kRefused,
                           "the exit of " + to_hex(one.message.pubkey) +
                               " was signed for a different chain than the beacon node's: its index or domain differs");
        }
        const ExitVerdict verdict = check_exit_eligibility(*found->second, chain.facts);
        if (options.publish && verdict.eligibility == ExitEligibility::kAlreadyExiting) {
            options.output.inform("Skipped: " + verdict.explanation + "\n");
            continue;
        }
        if (verdict.eligibility != ExitEligibility::kEligible) options.output.inform("Warning: " + verdict.explanation + "\n");
        validators.push_back(*found->second);
        remaining.push_back(one);
    }
    exits = std::move(remaining);
    return validators;
}

Result<int> deliver_exits(const ExitCombineOptions& options, const distributed::ClusterLock& lock,
                          std::vector<CombinedExit> exits) {
    const ExitOutput& output = options.output;
    std::string consequences;
    if (!output.beacon_nodes.empty()) {
        HOLDFAST_TRY(const ExitChain chain, read_cluster_chain(lock, output));
        HOLDFAST_TRY(const std::vector<beacon::Validator> validators, check_against_chain(options, chain, exits));
        consequences = exit_consequences(validators, chain.facts);
    }
    if (exits.empty()) {
        output.inform("There is nothing to do.\n");
        return kExitDone;
    }
    TextTable table{{"VALIDATOR", "KEY", "VALID FROM"}};
    std::vector<ethereum::SignedVoluntaryExit> signed_exits;
    for (const CombinedExit& one : exits) {
        const ethereum::VoluntaryExit& exit = one.message.exit;
        table.add({to_string(exit.validator_index), to_hex(one.message.pubkey), "epoch " + to_string(exit.epoch)});
        signed_exits.push_back({exit, one.signature});
    }
    output.inform(table.text() + "\nCombined and verified the exit of " + validator_count(exits.size()) + ".\n");
    if (output.for_later()) return output.store(signed_exits);
    if (!options.publish) {
        output.inform("Nothing was stored or published: give --output FILE, or --publish with --beacon-nodes.\n");
        return kExitDone;
    }
    output.inform(consequences + "\n");
    HOLDFAST_TRY(output.confirm(exits.size(), "publish the exit"));
    return output.publish(signed_exits);
}

Result<int> combine_exit_files(const ExitCombineOptions& options, const Words& operands, const NamedValidators& named) {
    HOLDFAST_TRY(const distributed::ClusterLock lock, read_verified_lock(operands.front()));
    std::vector<std::string> unreadable;
    auto files = read_partial_files({operands.begin() + 1, operands.end()}, distributed::parse_partial_exits, unreadable);
    const std::vector<std::string> absent = keep_named_parts(named, files);
    const auto combination = distributed::combine_exits(lock, files);
    report_lines("ignored", unreadable);
    report_lines("ignored", combination.ignored);
    report_lines("incomplete", absent);
    report_lines("incomplete", combination.incomplete);
    if (combination.complete.empty()) return failure(ErrorCode::kRefused, "no exit has enough valid partial signatures");
    HOLDFAST_TRY(const int code, deliver_exits(options, lock, earliest_exits(combination.complete)));
    const bool all_complete = absent.empty() && combination.incomplete.empty();
    return code == kExitDone && !all_complete ? kExitPartly : code;
}

int run_exit_combine(const Words& words) {
    ExitCombineOptions options;
    OptionSet set{
        kExitCombineProgram,
        "verify and combine the partial exits of a threshold of nodes, and store or publish the result. LOCK is "
        "a node's folder or its cluster-lock.json; no key is needed",
        "Examples:\n"
        "  holdfast distributed exit combine node0 partial-exit-node*.json --output exit.json\n"
        "  holdfast distributed exit combine node0 partial-exit-node*.json --publish --beacon-nodes http://127.0.0.1:5052\n"
        "\nExit codes: 0 done, 3 done for some validators, 1 for none, 2 usage error.\n"};
    set.list({.name = "validators",
              .value = "KEY,INDEX",
              .help = "combine the exits of these validators only",
              .standard = "all in the files",
              .in_file = false},
             options.validators);
    set.toggle({.name = "publish", .help = "send the exits to the beacon nodes", .in_file = false}, options.publish);
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes used to check the exits against the chain and, with --publish, to publish them"},
             options.output.beacon_nodes);
    options.output.declare(set);
    set.check_with([&options](Problems& problems) {
        options.output.check(problems);
        if (options.publish && options.output.for_later())
            problems.emplace_back("publish: cannot be used with --output or --print");
        if (options.publish && options.output.beacon_nodes.empty()) problems.emplace_back("publish: needs --beacon-nodes");
    });
    Words operands;
    const Form form{kExitCombineProgram, {"beacon-nodes", "validators"}, "LOCK FILE...", 2, kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    const NamedValidators named = read_validator_names(options.validators, problems);
    // An empty shell variable must not select every validator.
    const bool selects = std::ranges::any_of(words, [](const std::string& word) { return word.starts_with("--validators"); });
    if (selects && options.validators.empty()) problems.emplace_back("validators: the list is empty");
    if (!problems.empty()) return complain(kExitCombineProgram, problems);
    const Result<int> code = combine_exit_files(options, operands, named);
    return code ? code.value() : fail(kExitCombineProgram, code.error().message);
}

}  // namespace

int run_distributed_exit(const Words& words) {
    return dispatch({"holdfast distributed exit",
                     "exit distributed validators with partial signatures that the operators exchange as files",
                     {{"sign", "sign exits with one node's shares", run_exit_sign},
                      {"combine", "combine a threshold of partial exits, and store or publish the result", run_exit_combine}},
                     "Examples:\n"
                     "  holdfast distributed exit sign node0 123456 --beacon-nodes http://127.0.0.1:5052\n"
                     "  holdfast distributed exit combine node0 partial-exit-node*.json --output exit.json\n"},
                    words);
}

}  // namespace holdfast::cli
