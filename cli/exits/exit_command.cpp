#include "cli/exits/exit_command.hpp"

#include <algorithm>
#include <optional>
#include <ranges>
#include <set>
#include <utility>
#include <variant>

#include "cli/exits/exit_chain.hpp"
#include "cli/exits/exit_output.hpp"
#include "cli/exits/exit_publishing.hpp"
#include "cli/exits/exit_signing.hpp"
#include "cli/exits/instance_exits.hpp"
#include "cli/keys/installed_keys.hpp"
#include "cli/keys/removed_keys.hpp"
#include "cli/shell_word.hpp"
#include "cli/text_table.hpp"
#include "distributed/operations/lock_lookup.hpp"
#include "shared/base/program.hpp"
#include "shared/ethereum/voluntary_exit.hpp"

namespace holdfast::cli {

namespace {

constexpr const char* kExitProgram = "holdfast exit";
constexpr std::uint64_t kNoEpoch = ~std::uint64_t{0};

struct ExitOptions {
    KeyChoice keys{};
    std::string data_dir;
    ExitOutput output{kExitProgram};
    std::uint64_t epoch{kNoEpoch};
    std::string publish;
    bool all{false};
};

std::string distributed_exit_advice(const std::string& folder) {
    return "a threshold of operators runs\n  holdfast distributed exit sign " + folder +
           " INDEX --beacon-nodes URL\nand one of them passes the files to\n  holdfast distributed exit combine " + folder +
           " FILE... --publish --beacon-nodes URL";
}

struct ExitKeys {
    signing::KeyFolder folder{};
    InstanceKeys running{};
    std::optional<signing::KeystoreLoad> opened{};  // `folder`, if it had to be decrypted to name its keys
    bool is_incomplete{false};                      // a keystore is missing or damaged, and no instance has its key
};

Result<ExitKeys> keys_to_exit(const ExitOptions& options) {
    ExitKeys keys{.running = options.keys.instance ? find_instance_keys(*options.keys.instance) : InstanceKeys{}};
    // The files add the keystores that the instance loads at its next start.
    Result<Installation> installation = find_installed_keys(options.keys, options.data_dir);
    if (!installation && keys.running.local.empty() && (options.all || keys.running.remote.empty()))
        return installation.error();
    if (installation) {
        keys.folder = installation.value().folder;
        std::erase_if(installation.value().expected_keystores,
                      [&keys](const PublicKey& key) { return keys.running.local.contains(key); });
        keys.is_incomplete = !installation.value().missing_keys().empty();
    }
    // Beside keystores, --all has never included remote keys, and an exit cannot be undone.
    if (options.all && !(keys.folder.keys.empty() && keys.running.local.empty())) keys.running.remote.clear();
    if (installation) {
        warn_not_included(installation.value(), !keys.running.remote.empty());
    } else {
        print_warning("using only the running instance's keys: " + installation.error().message);
    }
    if (keys.folder.keys.empty() && keys.running.empty())
        return failure(ErrorCode::kNotFound, "there is no keystore, and no running instance with keys");
    return keys;
}

// An exit cannot be slashed, so a running client keeps using these keys, as it must until the exit epoch.
Result<signing::KeystoreLoad> open_for_exit(signing::KeyFolder& folder) {
    Prompter prompter{true};
    return open_keys(folder, prompter, KeyUse::kBesideOthers);
}

// Keystores that do not name their public key must be decrypted first.
Result<std::vector<PublicKey>> keys_of(signing::KeyFolder& folder, std::optional<signing::KeystoreLoad>& opened) {
    const bool all_named = std::ranges::all_of(folder.keys, [](const signing::FoundKey& key) { return key.named.has_value(); });
    std::vector<PublicKey> keys;
    if (all_named) {
        for (const signing::FoundKey& key : folder.keys) keys.push_back(*key.named);
        return keys;
    }
    HOLDFAST_TRY(opened, open_for_exit(folder));
    return opened->loaded.keys;
}

int publish_file(const ExitOptions& options) {
    const auto exits = read_exits(options.publish);
    if (!exits) return complain(kExitProgram, {exits.error().message});
    TextTable table{{"VALIDATOR", "VALID FROM"}};
    for (const ethereum::SignedVoluntaryExit& exit : exits.value()) {
        table.add({to_string(exit.message.validator_index), "epoch " + to_string(exit.message.epoch)});
    }
    options.output.inform(table.text() + exit_consequences({}, {}) + "\n");
    const Result<void> agreed = options.output.confirm(exits.value().size(), "publish the exit");
    if (!agreed) return fail(kExitProgram, agreed.error().message);
    return options.output.publish(exits.value());
}

// The validators to exit, and why others are left out.
struct ExitSelection {
    std::vector<beacon::Validator> leaving;
    Problems refused;
    std::vector<std::string> already_exiting;
};

ExitSelection choose(const ExitOptions& options, const NamedValidators& named, const std::vector<PublicKey>& keys,
                     const ExitChain& chain) {
    ExitSelection selection;
    std::set<PublicKey> known;
    std::set<ValidatorIndex> found;
    for (const beacon::Validator& validator : chain.validators) {
        known.insert(validator.key);
        found.insert(validator.index);
        if (!options.all && !named.has(validator.key, validator.index)) continue;
        const ExitVerdict verdict = check_exit_eligibility(validator, chain.facts);
        if (verdict.eligibility == ExitEligibility::kAlreadyExiting) {
            selection.already_exiting.push_back(verdict.explanation);
        } else if (verdict.eligibility == ExitEligibility::kEligible ||
                   (verdict.eligibility == ExitEligibility::kNotYet && options.output.for_later())) {
            selection.leaving.push_back(validator);
        } else {
            const bool later = verdict.eligibility == ExitEligibility::kNotYet;
            selection.refused.push_back(verdict.explanation +
                                        (later ? "; use --output FILE to sign its exit now and publish it later" : ""));
        }
    }
    const std::string place = options.keys.instance ? "this installation" : options.keys.keystores;
    const std::set<PublicKey> ours{keys.begin(), keys.end()};
    for (const PublicKey& key : named.keys) {
        if (!ours.contains(key)) {
            selection.refused.push_back("key " + to_hex(key) + " is not in " + place + ", or is disabled there");
        } else if (!known.contains(key)) {
            selection.refused.push_back("key " + to_hex(key) +
                                        " is not a validator: it has no deposit, or its deposit is still pending");
        }
    }
    for (const ValidatorIndex index : named.indices) {
        if (!found.contains(index)) {
            selection.refused.push_back("no key in " + place + " belongs to validator " + to_string(index) +
                                        "; for a key at a remote signer, run this beside the running instance");
        }
    }
    return selection;
}

// The first epoch in which the exit is valid.
Epoch epoch_of(const ExitOptions& options, const beacon::Validator& validator, const ExitFacts& facts) {
    if (options.epoch != kNoEpoch) return Epoch{options.epoch};
    return std::max(facts.now, check_exit_eligibility(validator, facts).earliest.value_or(facts.now));
}

Result<std::vector<ExitToSign>> plan(const ExitOptions& options, const std::vector<beacon::Validator>& leaving,
                                     const ExitChain& chain) {
    std::vector<ExitToSign> exits;
    for (const beacon::Validator& validator : leaving) {
        const Epoch epoch = epoch_of(options, validator, chain.facts);
        HOLDFAST_TRY(const Domain domain,
                     ethereum::exit_domain(chain.spec, chain.genesis.validators_root, epoch, chain.facts.now));
        exits.push_back({validator.key, {epoch, validator.index}, domain});
    }
    return exits;
}

bool has_keystore(const ExitKeys& keys, const PublicKey& key) {
    if (keys.opened) return std::ranges::contains(keys.opened->loaded.keys, key);
    return std::ranges::contains(keys.folder.keys, std::optional{key}, &signing::FoundKey::named);
}

// Keystores are decrypted only for what the instance does not sign, as while it has no beacon node.
Result<std::vector<ethereum::SignedVoluntaryExit>> sign(const ExitOptions& options, ExitKeys& keys,
                                                        const std::vector<ExitToSign>& planned) {
    std::vector<ethereum::SignedVoluntaryExit> all;
    std::vector<ExitToSign> exits;
    bool instance_has_failed = false;
    for (const ExitToSign& exit : planned) {
        const bool is_running = keys.running.local.contains(exit.key) || keys.running.remote.contains(exit.key);
        if (is_running && !(instance_has_failed && has_keystore(keys, exit.key))) {
            const Result<ethereum::SignedVoluntaryExit> signed_exit = sign_exit_at(*options.keys.instance, exit);
            if (signed_exit) {
                all.push_back(signed_exit.value());
                continue;
            }
            if (!has_keystore(keys, exit.key)) return signed_exit.error();
            instance_has_failed = true;
        }
        exits.push_back(exit);
    }
    if (exits.empty()) return all;
    if (!keys.opened) {
        std::set<PublicKey> wanted;
        for (const ExitToSign& exit : exits) wanted.insert(exit.key);
        std::erase_if(keys.folder.keys, [&wanted](const signing::FoundKey& key) { return !wanted.contains(*key.named); });
        HOLDFAST_TRY(keys.opened, open_for_exit(keys.folder));
    }
    HOLDFAST_TRY(const auto local, sign_exits(std::move(keys.opened->loaded), exits));
    all.insert(all.end(), local.begin(), local.end());
    return all;
}

int exit_selected(const ExitOptions& options, const NamedValidators& named, ExitKeys& sources,
                  const std::vector<PublicKey>& keys, const ExitChain& chain) {
    const ExitFacts& facts = chain.facts;
    if (chain.validators.empty()) {
        options.output.inform("None of these keys is a validator. If they are shares of distributed validators, " +
                              distributed_exit_advice("FOLDER") + "\n");
        if (named.empty()) return kExitDone;
    }
    if (named.empty() && !options.all) {
        options.output.inform(exit_table(chain.validators, facts) +
                              "\nName the validators to exit by key or index, or give --all.\n");
        return kExitDone;
    }
    if (options.epoch != kNoEpoch && options.epoch > facts.now.value && !options.output.for_later()) {
        return complain(kExitProgram,
                        {"epoch: the current epoch is " + to_string(facts.now) +
                         ", and beacon nodes reject exits for a future epoch; use --output FILE to sign it for later"});
    }
    const ExitSelection selection = choose(options, named, keys, chain);
    for (const std::string& explanation : selection.already_exiting) options.output.inform(explanation + "\n");
    if (!selection.refused.empty()) {
        complain(kExitProgram, selection.refused);
        return fail(kExitProgram, "nothing was signed");
    }
    if (selection.leaving.empty()) {
        options.output.inform("There is nothing to do.\n");
        return kExitDone;
    }
    if (options.all) {
        const auto leaving = std::ranges::to<std::vector>(selection.leaving | std::views::transform(&beacon::Validator::key));
        if (const Result<void> ours = check_none_removed(options.keys, leaving); !ours)
            return fail(kExitProgram, ours.error().message + "\nnothing was signed");
    }
    const auto exits = plan(options, selection.leaving, chain);
    if (!exits) return fail(kExitProgram, exits.error().message);
    options.output.inform(exit_table(selection.leaving, facts));
    const auto counts = std::ranges::minmax(exits.value(), {}, [](const ExitToSign& exit) { return exit.exit.epoch; });
    options.output.inform("The exit is valid from epoch " + to_string(counts.min.exit.epoch) +
                          (counts.min.exit.epoch == counts.max.exit.epoch ? "" : " to " + to_string(counts.max.exit.epoch)) +
                          " on.\n" +
                          (options.output.for_later() ? presigned_exit_notice(selection.leaving, facts)
                                                      : exit_consequences(selection.leaving, facts)) +
                          "\n");
    const Result<void> agreed = options.output.confirm(
        selection.leaving.size(), options.output.for_later() ? "sign the exit" : "sign and publish the exit");
    if (!agreed) return fail(kExitProgram, agreed.error().message);
    const auto signed_exits = sign(options, sources, exits.value());
    if (!signed_exits) return fail(kExitProgram, signed_exits.error().message);
    return options.output.for_later() ? options.output.store(signed_exits.value())
                                      : options.output.publish(signed_exits.value());
}

int exit_validators(const ExitOptions& options, const NamedValidators& named) {
    Result<ExitKeys> sources = keys_to_exit(options);
    if (!sources) return fail(kExitProgram, sources.error().message);
    Result<std::vector<PublicKey>> keys = keys_of(sources.value().folder, sources.value().opened);
    if (!keys && !sources.value().running.local.empty()) {
        print_warning("using only the running instance's keys: " + keys.error().message);
        sources.value().folder.keys.clear();
        sources.value().is_incomplete = true;
        keys = std::vector<PublicKey>{};
    }
    if (!keys) return fail(kExitProgram, keys.error().message);
    std::set<PublicKey> without_file = sources.value().running.local;
    without_file.insert_range(sources.value().running.remote);
    for (const PublicKey& key : keys.value()) without_file.erase(key);
    keys.value().append_range(without_file);
    if (const auto cluster = distributed::find_lock_of_shares(options.keys.keystores, keys.value())) {
        return fail(kExitProgram, options.keys.keystores +
                                      " holds shares of distributed validators, which one node cannot exit. Instead, " +
                                      distributed_exit_advice(shell_word(cluster->folder.string())));
    }
    const ExitOutput& output = options.output;
    const Result<ExitChain> chain = read_exit_chain(output.beacon_nodes, keys.value(), output.timeout);
    if (!chain) return fail(kExitProgram, chain.error().message);
    OmittedKeys omitted;
    if (named.empty()) omitted = find_omitted_keys(output.beacon_nodes, keys.value(), chain.value(), output.timeout);
    output.inform(omitted.notice);
    const int code = exit_selected(options, named, sources.value(), keys.value(), chain.value());
    const bool omits_keys = omitted.may_activate || sources.value().is_incomplete;
    return code == kExitDone && options.all && omits_keys ? kExitPartly : code;
}

// Falls back to the beacon nodes of the installed instance.
void use_installed_nodes(ExitOptions& options, Problems& problems) {
    if (!options.output.beacon_nodes.empty()) return;
    const Result<OptionValues> installed = find_instance_options(options.keys);
    if (!installed) return problems.push_back("beacon-nodes: is required, because " + installed.error().message);
    const auto found = installed.value().find("beacon-nodes");
    if (found == installed.value().end()) {
        return problems.push_back("beacon-nodes: is required: no primary.toml or secondary.toml beside " +
                                  options.keys.keystores + " sets it");
    }
    if (found->second.form == OptionValue::Form::kList) {
        options.output.beacon_nodes = found->second.items;
        return;
    }
    // The value is a comma-separated string, which the instance splits like the flag.
    OptionSet list{kExitProgram, ""};
    list.list({.name = "beacon-nodes"}, options.output.beacon_nodes);
    const OptionSet::Outcome outcome = list.parse({"--beacon-nodes=" + option_text(installed.value(), "beacon-nodes")});
    if (const auto* invalid = std::get_if<Problems>(&outcome)) problems.push_back(invalid->front());
}

void check(ExitOptions& options, Problems& problems) {
    use_installed_nodes(options, problems);
    options.output.check(problems);
    if (!options.publish.empty() && options.output.for_later()) {
        problems.emplace_back("publish: cannot be used with --output or --print, which sign an exit without publishing it");
    }
    options.keys.check(problems);
}

void declare(OptionSet& set, ExitOptions& options) {
    set.list({.name = "beacon-nodes",
              .value = "URL,URL",
              .help = "beacon nodes used to query the validators' status and to publish the exits",
              .standard = "those of the instance"},
             options.output.beacon_nodes);
    declare_keystores(set, options.keys);
    set.text({.name = "passwords",
              .value = "DIR",
              .help = "folder of the keystores' passwords",
              .standard = "the client's usual location"},
             options.keys.passwords);
    set.text(
        {.name = "password-file", .value = "FILE", .help = "file with one password for all keystores", .standard = "prompt"},
        options.keys.password_file);
    declare_data_dir(set, options.keys, options.data_dir);
    set.toggle(
        {.name = "all", .help = "exit all validators that have a keystore; if none has, all remote ones", .in_file = false},
        options.all);
    set.number({.name = "epoch",
                .value = "N",
                .help = "the first epoch in which the exit is valid",
                .standard = "the current epoch, or the earliest possible one",
                .in_file = false},
               options.epoch, {0, 1'000'000'000'000});
    set.text({.name = "publish",
              .value = "PATH",
              .help = "publish the signed exits in this file, or in a folder's .json files",
              .in_file = false},
             options.publish);
    options.output.declare(set);
    set.check_with([&options](Problems& problems) { check(options, problems); });
}

}  // namespace

int run_exit(const Words& words) {
    ExitOptions options;
    OptionSet set{
        kExitProgram, "sign and publish voluntary exits; without a KEY or INDEX, show which validators may exit, and when",
        "Examples:\n"
        "  sudo holdfast exit\n"
        "  sudo holdfast exit 123456\n"
        "  sudo holdfast exit 123456 --output exit.json\n"
        "  holdfast exit --publish exit.json --beacon-nodes http://127.0.0.1:5052\n"
        "\nExit codes: 0 done or already exiting, 3 only some exits were accepted or --all omitted a key that is missing\n"
        "or may still activate, 1 none, 2 usage error.\n"};
    declare(set, options);
    Words operands;
    const Form form{.program = kExitProgram,
                    .repeatable = {"beacon-nodes"},
                    .operands = "KEY or INDEX...",
                    .operands_max = kValidatorNamesMax};
    if (const auto code = read_words(set, form, words, operands)) return *code;
    Problems problems;
    const NamedValidators named = read_validator_names(operands, problems);
    if (options.all && !named.empty()) problems.emplace_back("all: cannot be used together with a KEY or INDEX");
    if (!options.publish.empty() && (options.all || !named.empty())) {
        problems.emplace_back("publish: cannot be used with --all, a KEY or an INDEX; the file determines the validators");
    }
    if (!problems.empty()) return complain(kExitProgram, problems);
    return options.publish.empty() ? exit_validators(options, named) : publish_file(options);
}

}  // namespace holdfast::cli
