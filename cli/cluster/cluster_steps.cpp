// `holdfast cluster steps`: the progress of a membership change, and the next step.
#include <algorithm>
#include <cstdio>

#include "cli/cluster/cluster_changes.hpp"
#include "cli/outcome.hpp"
#include "cli/protector_probe.hpp"
#include "cli/shell_word.hpp"
#include "cli/text_table.hpp"
#include "shared/base/program.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Cluster;
using protection::Role;

namespace {

bool has_joined(const ProtectorProbe& probe) { return probe.answer && probe.answer->state != "starting"; }

// The TLS files of an operator whose key is still in the folder.
Result<net::TlsFiles> find_certificate(const ClusterFolder& folder) {
    HOLDFAST_TRY(const std::vector<Machine> machines, folder.machines());
    for (const Machine& machine : machines) {
        const fs::path files = folder.machine_path(machine.name);
        const fs::path key = files / (machine.name + ".key");
        if (machine.role != Role::kOperator || !fs::exists(key)) continue;
        return net::TlsFiles{.ca_file = (files / "ca.pem").string(),
                             .certificate_file = (files / (machine.name + ".pem")).string(),
                             .key_file = key.string()};
    }
    return failure(ErrorCode::kNotFound, "no operator certificate and key found in " + folder.path().string() +
                                             "; run `holdfast protection status` on a machine that has them");
}

Result<std::vector<ProtectorProbe>> query_protectors(const ClusterFolder& folder, const Cluster& cluster) {
    net::TlsFiles tls;
    if (cluster.tls()) {
        HOLDFAST_TRY(tls, find_certificate(folder));
    }
    return probe_protectors(cluster, tls);
}

std::string names_matching(const std::vector<ProtectorProbe>& members, bool (*wanted)(const ProtectorProbe&)) {
    std::string names;
    for (const ProtectorProbe& probe : members) {
        if (wanted(probe)) names += (names.empty() ? "" : ", ") + probe.member;
    }
    return names;
}

std::string next_step(const std::vector<ProtectorProbe>& members) {
    const std::string old = names_matching(members, [](const ProtectorProbe& probe) { return probe.elsewhere; });
    if (!old.empty()) {
        return "Next: copy the new cluster.toml to " + old +
               " and restart them with --change-cluster, each after the previous one is available again. No duties are "
               "missed.\n";
    }
    const std::string unresponsive = names_matching(members, [](const ProtectorProbe& probe) { return !probe.answer; });
    if (!unresponsive.empty()) {
        return "Next: start " + unresponsive +
               ". Use --change-cluster for a protector of the previous cluster,\n"
               "and --rejoin with an empty data directory for one that is new or has lost its disk.\n";
    }
    const std::string waiting = names_matching(members, [](const ProtectorProbe& probe) { return !probe.available(); });
    if (!waiting.empty()) return "Next: wait until " + waiting + " is available. Restart nothing until then.\n";
    const std::string both = names_matching(members, [](const ProtectorProbe& probe) { return !probe.answer->change.empty(); });
    if (!both.empty()) {
        return "Next: restart the instances with the new cluster.toml, one at a time. The protectors detect this\n"
               "within about a minute. Then stop any protectors that were removed.\n";
    }
    return "All protectors have completed the change. Nothing is left to do, unless an address has changed:\n"
           "in that case copy cluster.toml to all machines, and restart the protectors and instances one at a time.\n";
}

Result<std::string> render_steps(const std::string& path) {
    const ClusterFolder folder{path};
    HOLDFAST_TRY(const Cluster cluster, folder.cluster());
    HOLDFAST_TRY(const std::vector<ProtectorProbe> members, query_protectors(folder, cluster));
    TextTable table{{"PROTECTOR", "STATE", ""}};
    for (const ProtectorProbe& probe : members) {
        const bool responds = probe.answer.has_value();
        const std::string state = probe.elsewhere ? "in the previous cluster" : responds ? probe.answer->state : "no response";
        table.add({probe.member, state, responds ? probe.answer->change : probe.elsewhere ? "" : probe.problem});
    }
    return table.text() + "\n" + next_step(members);
}

}  // namespace

Result<void> check_last_change(const ClusterFolder& folder) {
    HOLDFAST_TRY(const Cluster cluster, folder.cluster());
    if (!fs::exists(folder.step_file(cluster))) return success();
    const auto members = query_protectors(folder, cluster);
    // If this machine cannot query the protectors, they still refuse a premature change themselves.
    if (!members) return success();
    const auto joined = static_cast<std::size_t>(std::ranges::count_if(members.value(), has_joined));
    const bool responded =
        std::ranges::any_of(members.value(), [](const ProtectorProbe& probe) { return probe.answer || probe.elsewhere; });
    if (!responded || joined >= cluster.quorum) return success();
    return failure(ErrorCode::kRefused, "the previous change is not complete: " + std::to_string(joined) +
                                            " protectors are available in the cluster of " + folder.path().string() +
                                            "/cluster.toml, and " + std::to_string(cluster.quorum) +
                                            " are needed before the next change; `holdfast cluster steps --dir " +
                                            shell_word(folder.path().string()) + "` shows the next step");
}

int run_cluster_steps(const Words& words) {
    constexpr const char* kProgram = "holdfast cluster steps";
    ChangeOptions options;
    OptionSet set{kProgram, "show the progress of a membership change, and the next step",
                  "Example:\n  holdfast cluster steps --dir home\n"};
    options.declare(set, false);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    return finish(kProgram, render_steps(options.folder));
}

}  // namespace holdfast::cli
