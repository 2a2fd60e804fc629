// holdfast: the operator's command.
#include <algorithm>
#include <iterator>

#include "cli/cluster/cluster_commands.hpp"
#include "cli/distributed/distributed_commands.hpp"
#include "cli/exits/exit_command.hpp"
#include "cli/keys/keys_commands.hpp"
#include "cli/pair/instance_commands.hpp"
#include "cli/protection/protection_commands.hpp"
#include "cli/run/run_command.hpp"
#include "cli/setup/setup_commands.hpp"
#include "cli/stakewise/stakewise_commands.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {
namespace {

CommandGroup all_commands() {
    CommandGroup all{"holdfast", "set up and operate Holdfast validator clients", instance_commands(),
                     "Examples:\n"
                     "  sudo holdfast setup\n"
                     "  sudo holdfast status --watch\n"
                     "  sudo holdfast failover\n"
                     "  sudo holdfast keys add --from validator_keys --new-validators\n"};
    all.common = {"setup", "check", "set", "status", "validators", "failover", "failback", "protection", "keys", "exit"};
    std::vector<Command> groups{{"cluster", "create and change the files and certificates of a protector cluster",
                                 [](const Words& words) { return dispatch(cluster_group(), words); }},
                                {"protection", "operate the running protectors: status, import, export, halts",
                                 [](const Words& words) { return dispatch(protection_group(), words); }}};
    groups.push_back({"keys", "list, add, back up and delete validator keys",
                      [](const Words& words) { return dispatch(keys_group(), words); }});
    const std::vector<Command> first{{"setup", "install a validator client on one machine, or a pair with failover", run_setup},
                                     {"run", "run a single-machine installation in the foreground", run_single_service},
                                     {"check", "find problems on this machine and suggest fixes", run_check},
                                     {"set", "change fee recipient, builder, graffiti, alarms or beacon nodes", run_set}};
    all.commands.insert(all.commands.begin(), first.begin(), first.end());
    groups.push_back({"exit", "sign and publish voluntary exits", run_exit});
    groups.push_back({"distributed", "create and operate distributed validator (DV) clusters",
                      [](const Words& words) { return dispatch(distributed_group(), words); }});
    groups.push_back({"stakewise", "inspect the relayer and sidecars of a StakeWise vault",
                      [](const Words& words) { return dispatch(stakewise_group(), words); }});
    std::ranges::move(groups, std::back_inserter(all.commands));
    return all;
}

}  // namespace
}  // namespace holdfast::cli

int main(int argc, char** argv) {
    holdfast::prepare_process();
    return holdfast::cli::dispatch(holdfast::cli::all_commands(), {argv + 1, argv + argc});
}
