// `holdfast cluster create`.
#include <algorithm>
#include <set>

#include "cli/chains.hpp"
#include "cli/cluster/cluster_commands.hpp"
#include "cli/cluster/new_cluster.hpp"
#include "cli/node_chain.hpp"
#include "cli/shell_word.hpp"
#include "cli/text_table.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/quorum_tally.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Cluster;
using protection::ClusterMember;
using protection::Role;

namespace {

constexpr const char* kProgram = "holdfast cluster create";

constexpr const char* kExamples =
    "Examples:\n"
    "  Four protectors, of which three must approve (tolerates the failure of one, even with data loss):\n"
    "    holdfast cluster create --dir home --name home --chain mainnet --quorum 3 \\\n"
    "      --member p1=https://10.0.0.1:7701 --member p2=https://10.0.0.2:7701 \\\n"
    "      --member p3=https://10.0.0.3:7701 --member p4=https://10.0.0.4:7701 \\\n"
    "      --instance primary=10.0.1.1 --instance secondary=10.0.1.2 --operator admin\n"
    "  Everything on one laptop, without certificates:\n"
    "    holdfast cluster create --dir laptop --name laptop --chain hoodi --quorum 1 --member p1=http://127.0.0.1:7701\n";

struct Wish {
    std::string folder;
    std::string name;
    std::string chain;
    std::uint64_t quorum{0};
    std::uint64_t genesis_time{0};
    std::string genesis_validators_root;
    std::uint64_t slot_duration_ms{12'000};
    std::uint64_t slots_per_epoch{32};
    std::vector<std::string> members;
    std::vector<std::string> instances;
    std::vector<std::string> operators;
    protection::Mode mode{protection::Mode::kFenced};
    bool refuse_unknown{false};
    bool archive{false};
    std::uint64_t days{kCertificateDays};

    Cluster cluster;
    std::vector<Machine> machines;
};

void declare_chain(OptionSet& set, Wish& wish) {
    set.text({.name = "chain",
              .value = "NAME",
              .help = chain_names() +
                      "; or the URL of a beacon node on that chain; omit it to define a custom chain with --genesis-time"},
             wish.chain);
    set.number({.name = "genesis-time",
                .value = "SECONDS",
                .help = "genesis time of a custom chain, as Unix time",
                .standard = "none"},
               wish.genesis_time, {1, 9'000'000'000});
    set.text({.name = "genesis-validators-root", .value = "0x..", .help = "genesis validators root of a custom chain"},
             wish.genesis_validators_root);
    set.number({.name = "slot-duration-ms", .help = "slot duration of a custom chain, in milliseconds"}, wish.slot_duration_ms,
               {1, 3'600'000});
    set.number({.name = "slots-per-epoch", .help = "slots per epoch of a custom chain"}, wish.slots_per_epoch, {1, 65'536});
}

void declare(OptionSet& set, Wish& wish) {
    set.text({.name = "dir", .value = "DIR", .help = "output directory; must be new or empty", .required = true}, wish.folder);
    set.text({.name = "name", .help = "display name of the cluster", .required = true}, wish.name);
    set.number(
        {.name = "quorum", .value = "Q", .help = "number of protectors that must approve each signature", .required = true},
        wish.quorum, {1, 100});
    set.list({.name = "member", .value = "NAME=URL", .help = "name and URL of a protector; repeatable", .required = true},
             wish.members);
    set.list({.name = "instance",
              .value = "NAME[=HOST]",
              .help = "name of a validator client instance, and the host of its --control-listen address; repeatable"},
             wish.instances);
    set.list({.name = "operator", .value = "NAME", .help = "name of an operator who may run `holdfast protection`; repeatable"},
             wish.operators);
    declare_chain(set, wish);
    set.choice({.name = "mode", .help = "fenced: one instance is on duty; shared: several instances sign at once"}, wish.mode,
               {{"fenced", protection::Mode::kFenced}, {"shared", protection::Mode::kShared}});
    set.choice(
        {.name = "unknown-validators", .help = "accept unknown validators, or refuse them until they are imported or enrolled"},
        wish.refuse_unknown, {{"accept", false}, {"refuse", true}});
    set.number({.name = "days", .help = "validity of the certificates, in days"}, wish.days, {1, kCertificateDaysMax});
    set.toggle({.name = "archive", .help = "write one .tar.gz per machine instead of a directory"}, wish.archive);
}

protection::ChainIdentity understand_chain(const Wish& wish, Problems& problems) {
    if (!wish.chain.empty() && (wish.genesis_time != 0 || !wish.genesis_validators_root.empty()))
        problems.emplace_back("chain: give either a chain name or the genesis options, not both");
    if (is_node_url(wish.chain)) {
        const auto chain = fetch_node_chain(wish.chain);
        if (!chain) problems.push_back("chain: " + chain.error().message);
        return chain ? chain.value().identity : protection::ChainIdentity{};
    }
    if (!wish.chain.empty()) {
        const auto chain = find_chain(wish.chain);
        if (!chain) problems.push_back("chain: '" + wish.chain + "' is not one of " + chain_names());
        return chain.value_or(protection::ChainIdentity{});
    }
    const auto root = parse_hex<Root>(wish.genesis_validators_root);
    if (wish.genesis_time == 0 || !root) {
        problems.emplace_back("chain: give one of " + chain_names() +
                              ", or give --genesis-time and --genesis-validators-root (0x and 64 hexadecimal digits)");
    }
    return {WallTime{std::chrono::seconds{wish.genesis_time}}, root ? root.value() : Root{},
            std::chrono::milliseconds{wish.slot_duration_ms}, wish.slots_per_epoch};
}

void understand(Wish& wish, Problems& problems) {
    wish.cluster = {wish.name, static_cast<std::size_t>(wish.quorum), wish.mode, wish.refuse_unknown, {}, {}};
    Problems mine;
    wish.cluster.chain = understand_chain(wish, mine);
    wish.cluster.members = parse_members(wish.members, mine);
    for (const ClusterMember& member : wish.cluster.members) wish.machines.push_back({member.name, Role::kMember});
    std::ranges::move(parse_instances(wish.instances, mine), std::back_inserter(wish.machines));
    for (const std::string& name : wish.operators) wish.machines.push_back({name, Role::kOperator});
    check_names(wish.machines, mine);
    std::error_code error;
    if (!wish.folder.empty() && fs::exists(wish.folder, error) && !fs::is_empty(wish.folder, error)) {
        mine.push_back("dir: " + wish.folder + " already exists and is not empty; choose another directory");
    }
    // The file's own check would only say the same again in other words.
    if (mine.empty() && wish.quorum > 0 && !wish.cluster.members.empty()) mine = problems_of(wish.cluster);
    std::ranges::move(mine, std::back_inserter(problems));
}

std::string next_steps(const Wish& wish) {
    const std::string file = wish.cluster.tls() ? "/etc/holdfast/cluster.toml" : shell_word(wish.folder + "/cluster.toml");
    // On loopback without certificates nobody has to say who he is.
    const std::string person =
        wish.cluster.tls() ? " --operator " + (wish.operators.empty() ? "NAME" : wish.operators.front()) : "";
    const auto first = std::ranges::find(wish.machines, Role::kInstance, &Machine::role);
    const std::string instance = first == wish.machines.end() ? "primary" : first->name;
    std::string text = "Then initialize each protector (use --init only for its first start):\n";
    for (const ClusterMember& member : wish.cluster.members) {
        text += "  holdfast-protector --cluster " + file + " --node-id " + member.name + " --data-dir /var/lib/holdfast/" +
                member.name + " --init\n";
    }
    return text +
           "Before any instance starts, import the slashing-protection data of your previous client:\n"
           "  holdfast protection import FILE --cluster " +
           file + person + "\nCheck that all protectors are available:\n  holdfast protection status --cluster " + file +
           person + "\nStart the validator client:\n  holdfast-primary --cluster " + file + " --instance " + instance +
           " --beacon-nodes URL,URL --keystores DIR\n";
}

void tell(const Wish& wish) {
    const std::string warning = protection::quorum_warning(wish.cluster.quorum, wish.cluster.members.size());
    std::string text = "Cluster " + wish.name + ", quorum " + std::to_string(wish.quorum) + " of " +
                       std::to_string(wish.cluster.members.size()) + ", id " + to_hex(wish.cluster.id()) + "\n";
    if (!warning.empty()) text += "Risk: " + warning + "\n";
    if (wish.cluster.tls()) {
        text += "\n" + copy_table(ClusterFolder{wish.folder}, wish.cluster, wish.machines) + "\nKeep " + wish.folder +
                "/ca in a safe place, off these machines: its key can issue certificates for this cluster.\n";
        if (wish.operators.empty() || wish.instances.empty()) {
            text += std::string{"The cluster has no "} + (wish.operators.empty() ? "operator" : "instance") +
                    " yet; add one with `holdfast cluster add-client`.\n";
        }
    } else {
        text += "Plain HTTP on loopback: no certificates are needed.\n";
    }
    print_text(text + "\n" + next_steps(wish));
}

}  // namespace

int run_cluster_create(const Words& words) {
    Wish wish;
    OptionSet set{kProgram, "create the files for every machine of a new protector cluster", kExamples};
    declare(set, wish);
    set.check_with([&wish](Problems& problems) { understand(wish, problems); });
    Words none;
    const Form form{.program = kProgram, .repeatable = {"member", "instance", "operator"}};
    if (const auto code = read_words(set, form, words, none)) return *code;
    const NewCluster wanted{wish.cluster, wish.machines, static_cast<int>(wish.days), wish.archive};
    if (const auto made = make_cluster_folder(wish.folder, wanted); !made) return fail(kProgram, made.error().message);
    tell(wish);
    return kExitDone;
}

}  // namespace holdfast::cli
