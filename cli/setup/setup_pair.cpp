// `holdfast setup pair`: creates an archive for each machine of a new pair.
#include <openssl/rand.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "cli/cluster/new_cluster.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/alarms/alarm_dialog.hpp"
#include "cli/setup/check/fault_tolerance.hpp"
#include "cli/setup/inputs/node_threshold.hpp"
#include "cli/setup/inputs/setup_inputs.hpp"
#include "cli/setup/links/mapped_address.hpp"
#include "cli/setup/machine/first_sources.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/setup/setup_commands.hpp"
#include "shared/base/assert.hpp"
#include "shared/base/file.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/url.hpp"
#include "shared/protection/interchange.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Role;

namespace {

constexpr const char* kPairProgram = "holdfast setup pair";
constexpr const char* kPairExamples =
    "Example:\n"
    "  holdfast setup pair --dir pair --primary 10.0.1.1 --secondary 10.0.1.2 --witness 10.0.1.3 \\\n"
    "    --chain hoodi --keystores validator_keys --password-file password.txt --slashing-protection-file export.json \\\n"
    "    --fee-recipient ADDRESS\n"
    "\n"
    "Run it on any machine, then run the printed command on each machine of the pair. The archives hold secrets.\n";

struct SetupPairOptions {
    std::string folder{"holdfast-pair"};
    PairHosts hosts;
    std::uint64_t protector_port{7701};
    std::uint64_t control_port{7772};
    bool yes{false};
    SetupFlags flags;
    std::array<std::vector<std::string>, 2> own_nodes;  // of the primary and the secondary

    // Empty: those found on that machine.
    [[nodiscard]] const std::vector<std::string>& nodes_of(std::size_t instance) const {
        return own_nodes.at(instance).empty() ? flags.beacon_nodes : own_nodes.at(instance);
    }
    [[nodiscard]] fs::path record() const { return fs::path{folder} / "inputs.toml"; }
    // Outside the cluster folder, so that the certificates and their backups are not enough to pair.
    [[nodiscard]] fs::path pairing_secret() const { return fs::path{folder} / "first-pairing-secret"; }

    void declare(OptionSet& set) {
        set.text({.name = "dir", .value = "DIR", .help = "folder for the archives"}, folder);
        set.text({.name = "primary", .value = "HOST", .help = "address or name of the primary's machine", .required = true},
                 hosts.primary);
        set.text({.name = "secondary", .value = "HOST", .help = "address or name of the secondary's machine", .required = true},
                 hosts.secondary);
        hosts.declare_protectors(set);
        flags.declare(set);
        flags.declare_chain(set);
        for (std::size_t i = 0; i < own_nodes.size(); ++i) {
            const std::string instance = i == 0 ? kFirstInstance : kSecondInstance;
            set.list({.name = instance + "-beacon-nodes",
                      .value = "URL,URL",
                      .help = "beacon nodes of the " + instance + ", as its machine reaches them",
                      .standard = "--beacon-nodes, otherwise those found on its machine"},
                     own_nodes.at(i));
        }
        set.number({.name = "protector-port", .value = "PORT", .help = "port of the protectors"}, protector_port, {1, 65'535});
        set.number({.name = "control-port", .value = "PORT", .help = "control port of the instances"}, control_port,
                   {1, 65'535});
        set.toggle({.name = "yes", .help = "do not ask questions; report all missing options at once", .in_file = false}, yes);
        set.set_common({"dir", "witness", "chain", "primary-beacon-nodes", "secondary-beacon-nodes", "attestation-threshold",
                        "keystores", "password-file", "slashing-protection-file", "fee-recipient", "builder", "builder-urls",
                        "notify-file", "ping-url-file", "yes"});
        set.check_with([this](Problems& problems) {
            hosts.check(problems);
            std::error_code error;
            for (std::size_t i = 0; i < own_nodes.size(); ++i) {
                for (const std::string& url : nodes_of(i)) {
                    if (const auto valid = net::check_url(url); !valid)
                        problems.push_back("beacon-nodes: " + valid.error().message);
                }
            }
            if (fs::exists(folder, error) && !fs::is_empty(folder, error) && !fs::exists(record(), error)) {
                problems.push_back("dir: " + folder + " already exists and is not empty; choose another directory");
            }
        });
    }
};

NewCluster cluster_of(const SetupPairOptions& options, const SetupInputs& inputs) {
    NewCluster wanted;
    wanted.cluster = {"pair", options.hosts.quorum(), protection::Mode::kFenced, false, inputs.chain, {}};
    const std::vector<std::string> hosts = options.hosts.all();
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        wanted.cluster.members.push_back({member_name(i), https_url(hosts[i], options.protector_port)});
        wanted.machines.push_back({member_name(i), Role::kMember, {}, i < 2 ? "" : kLoopbackAddress});
    }
    wanted.machines.push_back({kFirstInstance, Role::kInstance, options.hosts.primary});
    wanted.machines.push_back({kSecondInstance, Role::kInstance, options.hosts.secondary});
    wanted.machines.push_back({kFirstOperator, Role::kOperator});
    wanted.days = kSetupDays;
    return wanted;
}

// Machines with only a protector come first, so that the primary finds a quorum.
std::vector<SetupBundle> bundles_of(const SetupPairOptions& options, const SetupInputs& inputs) {
    std::vector<SetupBundle> all;
    const std::vector<std::string> hosts = options.hosts.all();
    for (std::size_t position = 0; position < hosts.size(); ++position) {
        const std::size_t i = (position + 2) % hosts.size();
        SetupBundle bundle{hosts[i], {.protector = member_name(i)}};
        bundle.is_witness = hosts[i] == options.hosts.witness;
        if (i < 2) {
            bundle.plan.instance = i == 0 ? kFirstInstance : kSecondInstance;
            bundle.plan.operator_name = kFirstOperator;
            bundle.plan.control_listen = listen_text(hosts[i], options.control_port);
            if (i == 1) bundle.plan.primary = https_url(options.hosts.primary, options.control_port);
            bundle.plan.beacon_nodes = options.nodes_of(i);
            bundle.plan.fee_recipient = inputs.fee_recipient;
            bundle.options = inputs.instance_options();
            bundle.options.emplace("first-pairing-secret-file", OptionValue::text(options.pairing_secret().string()));
            if (bundle.options.erase(keymanager::kFeeRecipientSource) > 0) {
                bundle.plan.fee_recipient_file = inputs.fee_recipient_file;
                bundle.more_files.emplace(kPackedFirstSources,
                                          render_first_address(i == 0 ? kSecondInstance : kFirstInstance, inputs.file_address));
            }
            bundle.keys = &inputs.keys;
            bundle.key_origin = inputs.key_origin;
            bundle.history = inputs.history;
        }
        all.push_back(std::move(bundle));
    }
    return all;
}

// The threshold applies to each instance that has several beacon nodes.
Result<std::uint64_t> threshold_of(const SetupPairOptions& options, const Prompter& prompter) {
    std::size_t fewest = 0;
    for (std::size_t i = 0; i < options.own_nodes.size(); ++i) {
        const std::size_t count = options.nodes_of(i).size();
        if (count > 1 && (fewest == 0 || count < fewest)) fewest = count;
    }
    if (fewest == 0) return options.flags.threshold;
    return choose_threshold(fewest, options.flags.threshold, prompter);
}

std::string describe_pair(const SetupPairOptions& options, const SetupInputs& inputs) {
    Deployment deployment{options.hosts.all(), options.hosts.quorum()};
    for (std::size_t i = 0; i < options.own_nodes.size(); ++i) {
        const std::vector<std::string>& nodes = options.nodes_of(i);
        if (nodes.empty())
            return "Fault tolerance: depends on the beacon nodes found on each machine; `holdfast check` shows it.\n";
        deployment.instances.push_back(
            {deployment.protector_hosts[i], nodes, nodes.size() > 1 ? inputs.threshold : 0, inputs.signers.urls});
    }
    return "Fault tolerance: " + describe_single_failures(deployment) + ".\nClient bugs: " + describe_client_bugs(deployment) +
           ".\n";
}

// A digest of each input, by the name of its option. Some of the inputs are secret.
Result<OptionValues> digests_of(const SetupPairOptions& options, const SetupInputs& inputs) {
    OptionValues digests;
    const auto add = [&digests](const char* name, const std::string& text) {
        const std::span bytes{reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
        digests.emplace(name, OptionValue::text(to_hex(ethereum::sha256(bytes))));
    };
    add("primary", options.hosts.primary);
    add("secondary", options.hosts.secondary);
    add("witness", options.hosts.witness);
    add("protector", toml_list(options.hosts.protectors));
    add("protector-port", std::to_string(options.protector_port));
    add("control-port", std::to_string(options.control_port));
    add("primary-beacon-nodes", toml_list(options.nodes_of(0)));
    add("secondary-beacon-nodes", toml_list(options.nodes_of(1)));
    add(kThresholdOption, std::to_string(inputs.threshold));
    add("chain", to_hex(inputs.chain.genesis_validators_root));
    add("fee-recipient", inputs.fee_recipient);
    add("builder",
        (inputs.builders.enabled ? "on" : "off") + (inputs.builders.urls.empty() ? "" : toml_list(inputs.builders.urls)));
    add("remote-signer", render_options(inputs.signers.options()));
    for (const char* name : keymanager::kAlarmOptions) {
        const auto given = inputs.alarms.find(name);
        if (given != inputs.alarms.end() && !given->second.empty()) add(name, toml_list(given->second));
        // The records of versions without these inputs compare as empty.
        digests.try_emplace(name, OptionValue::text(""));
    }
    std::set<std::string> keys;
    for (const PublicKey& key : inputs.keys.loaded.keys) keys.insert(to_hex(key));
    for (const auto& [key, settings] : inputs.keys.settings) keys.insert(signing::render_key_settings(key, settings));
    add("keystores", toml_list({keys.begin(), keys.end()}));
    std::string history;
    if (!inputs.history.empty()) {
        HOLDFAST_TRY(history, read_file(inputs.history, protection::kInterchangeBytesMax));
    }
    add("slashing-protection-file", history);
    return digests;
}

// A repeated command needs the same alarms as the first one, so it asks only if that had any.
keymanager::AlarmValues collect_pair_alarms(const SetupPairOptions& options, const Prompter& prompter) {
    const Result<OptionValues> recorded = read_options_file(options.record().string());
    if (!recorded) test_given_alarms(options.flags.alarms());
    const bool ask = !recorded || !option_text(recorded.value(), keymanager::kNotifyOption).empty() ||
                     !option_text(recorded.value(), keymanager::kPingUrlOption).empty();
    return ask ? offer_alarms(options.flags.alarms(), prompter) : options.flags.alarms();
}

// Records the inputs of a new folder. For an existing one, returns those that differ.
Result<Problems> compare_inputs(const SetupPairOptions& options, const SetupInputs& inputs) {
    HOLDFAST_TRY(const OptionValues digests, digests_of(options, inputs));
    HOLDFAST_TRY(make_folder_at(options.folder, Access::kPrivate));
    HOLDFAST_TRY(write_new_file(
        options.record(), "# Digests of the inputs of `holdfast setup pair`.\n" + render_options(digests), Access::kPrivate));
    HOLDFAST_TRY(const OptionValues recorded, read_options_file(options.record().string()));
    Problems problems;
    for (const auto& [name, digest] : digests) {
        if (option_text(recorded, name) == digest.items.front()) continue;
        problems.push_back(name + ": not applied; " + options.folder +
                           " was created with another value. Change an installed pair with `holdfast set` and `holdfast keys`; "
                           "if nothing is installed yet, remove that folder");
    }
    return problems;
}

std::string new_pairing_secret() {
    std::array<std::uint8_t, 32> bytes{};
    HOLDFAST_ASSERT(RAND_bytes(bytes.data(), static_cast<int>(bytes.size())) == 1);
    return to_hex(bytes.data(), bytes.size()) + '\n';
}

// Existing archives are kept, and `changed` says whether any was missing.
Result<std::string> make_pair_archives(const SetupPairOptions& options, const SetupInputs& inputs, bool& changed) {
    const fs::path folder{options.folder};
    const ClusterFolder cluster{folder / "cluster"};
    const std::vector<SetupBundle> bundles = bundles_of(options, inputs);
    std::error_code ignored;
    const auto is_packed = [&](const SetupBundle& bundle) { return fs::exists(folder / (bundle.name() + ".tar.gz"), ignored); };
    if (!fs::exists(cluster.path(), ignored)) {
        if (std::ranges::any_of(bundles, is_packed)) {
            return failure(ErrorCode::kRefused,
                           cluster.path().string() + " is missing; restore it, because the archives belong to it");
        }
        HOLDFAST_TRY(make_cluster_folder(cluster.path(), cluster_of(options, inputs)));
    }
    fs::permissions(folder, fs::perms::owner_all, ignored);
    // It is kept, so that an archive that is written again still pairs with the other one.
    HOLDFAST_TRY(write_new_file(options.pairing_secret(), new_pairing_secret(), Access::kPrivate));
    changed = !std::ranges::all_of(bundles, is_packed);
    for (const SetupBundle& bundle : bundles) {
        HOLDFAST_TRY(pack_bundle(cluster, folder, bundle));
    }
    return "\n" + describe_fault_tolerance(bundles.size()) + describe_pair(options, inputs) + "\n" +
           bundle_table(folder, bundles) + "\n" + copy_commands(folder, bundles, ::geteuid() == 0) +
           "\nIn this order, on machines that have the package holdfast; holdfast-protector is enough where only a\n"
           "protector runs. The primary's command ends with its first attestation, the secondary's when it is ready.\n"
           "Keep " +
           cluster.path().string() + " in a safe place off these machines: it has the certificate authority.\n";
}

}  // namespace

int run_setup_pair(const Words& words) {
    SetupPairOptions options;
    OptionSet set{kPairProgram, "create installation archives for a new pair on three or four machines", kPairExamples};
    options.declare(set);
    Words none;
    const Form form{.program = kPairProgram,
                    .repeatable = {"protector", "beacon-nodes", "primary-beacon-nodes", "secondary-beacon-nodes",
                                   "remote-signer", "remote-signer-keys", "notify"}};
    if (const auto code = read_words(set, form, words, none)) return *code;
    Prompter prompter{!options.yes};
    // An installation on this machine is not part of the pair, so use an empty layout.
    const Layout empty_layout{fs::path{options.folder} / "nowhere"};
    SetupFlags flags = options.flags;
    flags.beacon_nodes = options.nodes_of(0);
    InputCollector collector{flags, empty_layout, prompter};
    Result<SetupInputs> inputs = collector.collect();
    if (!collector.problems().empty()) return complain(kPairProgram, collector.problems());
    if (!inputs) return fail(kPairProgram, inputs.error().message);
    const Result<std::uint64_t> threshold = threshold_of(options, prompter);
    if (!threshold) return complain(kPairProgram, {threshold.error().message});
    inputs.value().threshold = threshold.value();
    inputs.value().alarms = collect_pair_alarms(options, prompter);
    const Result<Problems> differences = compare_inputs(options, inputs.value());
    if (!differences) return fail(kPairProgram, differences.error().message);
    if (!differences.value().empty()) return complain(kPairProgram, differences.value());
    if (!inputs.value().fee_recipient_file.empty()) {
        print_line("The instance whose machine has " + inputs.value().fee_recipient_file +
                   " follows that file, and passes each change on to the other one");
    }
    bool changed = true;
    const auto made = make_pair_archives(options, inputs.value(), changed);
    if (!made) return fail(kPairProgram, made.error().message);
    print_text(made.value());
    print_result(changed);
    return kExitDone;
}

}  // namespace holdfast::cli
