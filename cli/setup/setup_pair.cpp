// `holdfast setup pair`: creates an archive for each machine of a new pair.
#include <unistd.h>

#include <cstdio>

#include "cli/cluster/new_cluster.hpp"
#include "cli/setup/advice.hpp"
#include "cli/setup/one_machine.hpp"
#include "cli/setup/setup_bundle.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/setup/setup_inputs.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Role;

namespace {

constexpr const char* kPairProgram = "holdfast setup pair";
constexpr const char* kPairExamples =
    "Example:\n"
    "  holdfast setup pair --dir pair --primary 10.0.1.1 --secondary 10.0.1.2 --witness 10.0.1.3 \\\n"
    "    --chain hoodi --keystores validator_keys --password-file password.txt --slashing-protection-file export.json \\\n"
    "    --fee-recipient 0x8943545177806ed17b9f23f0a21ee5948ecaa776\n"
    "\n"
    "Run it on any machine, then run the printed command on each machine of the pair. The archives hold secrets.\n";

struct SetupPairOptions {
    std::string folder{"holdfast-pair"};
    PairHosts hosts;
    std::uint64_t protector_port{7701};
    std::uint64_t control_port{7772};
    bool yes{false};
    SetupFlags flags;

    void declare(OptionSet& set) {
        set.text({.name = "dir", .value = "DIR", .help = "new folder for the archives"}, folder);
        set.text({.name = "primary", .value = "HOST", .help = "address or name of the primary's machine", .required = true},
                 hosts.primary);
        set.text({.name = "secondary", .value = "HOST", .help = "address or name of the secondary's machine", .required = true},
                 hosts.secondary);
        hosts.declare_protectors(set);
        flags.declare(set);
        flags.declare_chain(set);
        set.number({.name = "protector-port", .value = "PORT", .help = "port of the protectors"}, protector_port, {1, 65'535});
        set.number({.name = "control-port", .value = "PORT", .help = "control port of the instances"}, control_port,
                   {1, 65'535});
        set.toggle({.name = "yes", .help = "do not ask questions; report all missing options at once", .in_file = false}, yes);
        set.set_common({"dir", "witness", "chain", "primary-beacon-nodes", "secondary-beacon-nodes", "attestation-threshold",
                        "keystores", "password-file", "slashing-protection-file", "fee-recipient", "builder", "yes"});
        set.check_with([this](Problems& problems) {
            hosts.check(problems);
            std::error_code error;
            if (fs::exists(folder, error) && !fs::is_empty(folder, error)) {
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
        wanted.machines.push_back({member_name(i), Role::kMember});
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
            bundle.plan.beacon_nodes = options.flags.beacon_nodes;
            bundle.plan.fee_recipient = inputs.fee_recipient;
            bundle.options = inputs.instance_options();
            bundle.keys = &inputs.keys;
            bundle.history = inputs.history;
        }
        all.push_back(std::move(bundle));
    }
    return all;
}

Result<std::string> make_pair_archives(const SetupPairOptions& options, const SetupInputs& inputs) {
    const fs::path folder{options.folder};
    const ClusterFolder cluster{folder / "cluster"};
    HOLDFAST_TRY(make_cluster_folder(cluster.path(), cluster_of(options, inputs)));
    std::error_code ignored;
    fs::permissions(folder, fs::perms::owner_all, ignored);
    const std::vector<SetupBundle> bundles = bundles_of(options, inputs);
    for (const SetupBundle& bundle : bundles) {
        HOLDFAST_TRY(pack_bundle(cluster, folder, bundle));
    }
    return "\n" + describe_fault_tolerance(bundles.size()) + "\n" + bundle_table(folder, bundles) + "\n" +
           copy_commands(folder, bundles, ::geteuid() == 0) +
           "\nIn this order, on machines that have the package holdfast; holdfast-protector is enough where only a\n"
           "protector runs. The primary's command ends with its first attestation, the secondary's when it is ready.\n"
           "Then delete the archives. Keep " +
           cluster.path().string() + " in a safe place off these machines: it has the certificate authority.\n";
}

}  // namespace

int run_setup_pair(const Words& words) {
    SetupPairOptions options;
    OptionSet set{kPairProgram, "create installation archives for a new pair on three or four machines", kPairExamples};
    options.declare(set);
    Words none;
    const Form form{.program = kPairProgram,
                    .repeatable = {"protector", "beacon-nodes", "remote-signer", "remote-signer-keys"}};
    if (const auto code = read_words(set, form, words, none)) return *code;
    Prompter prompter{!options.yes};
    // An installation on this machine is not part of the pair, so use an empty layout.
    const Layout empty_layout{fs::path{options.folder} / "nowhere"};
    InputCollector collector{options.flags, empty_layout, prompter};
    const Result<SetupInputs> inputs = collector.collect();
    if (!collector.problems().empty()) return complain(kPairProgram, collector.problems());
    if (!inputs) return fail(kPairProgram, inputs.error().message);
    if (!inputs.value().fee_recipient_file.empty()) {
        std::printf(
            "Warning: each instance follows its own copy of %s in /etc/holdfast/files. Update both after each change, or "
            "set `fee-recipient-file` to one URL\n",
            inputs.value().fee_recipient_file.c_str());
    }
    const auto made = make_pair_archives(options, inputs.value());
    if (!made) return fail(kPairProgram, made.error().message);
    std::fputs(made.value().c_str(), stdout);
    return kExitDone;
}

}  // namespace holdfast::cli
