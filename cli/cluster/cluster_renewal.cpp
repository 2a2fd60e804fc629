// `holdfast cluster renew` and `new-ca`.
#include <algorithm>

#include "cli/ask.hpp"
#include "cli/cluster/cluster_changes.hpp"
#include "cli/shell_word.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

using protection::Cluster;

namespace {

constexpr std::size_t kPemBytesMax = 1U << 20U;

// Those that are renewed; an instance with the host that was given for it.
Result<std::vector<Machine>> chosen(const std::vector<Machine>& machines, const std::vector<Machine>& wanted) {
    if (wanted.empty()) return machines;
    std::vector<Machine> all;
    for (const Machine& each : wanted) {
        const auto found = std::ranges::find(machines, each.name, &Machine::name);
        if (found == machines.end())
            return failure(ErrorCode::kNotFound,
                           "the cluster has no protector, instance or operator named '" + each.name + "'");
        all.push_back(*found);
        if (each.host.empty()) continue;
        if (found->role != protection::Role::kInstance) {
            return failure(ErrorCode::kInvalidArgument,
                           each.name + " is not an instance; a protector's address is set in the cluster file");
        }
        all.back().host = each.host;
    }
    return all;
}

Result<std::string> renew(const ChangeOptions& options, const std::vector<Machine>& wanted) {
    const ClusterFolder folder{options.folder};
    HOLDFAST_TRY(const Cluster cluster, folder.cluster());
    HOLDFAST_TRY(need_certificates(cluster));
    HOLDFAST_TRY(const std::vector<Machine> machines, folder.machines());
    HOLDFAST_TRY(const std::vector<Machine> renewed, chosen(machines, wanted));
    for (const Machine& machine : renewed) {
        HOLDFAST_TRY(options.equip(machine));
    }
    return copy_table(folder, cluster, renewed) +
           "\nCopy these over the old files. Each key must remain owned by its service user (holdfast-protector or holdfast).\n"
           "The programs load them within a minute, or immediately on SIGHUP. No restart is needed.\n";
}

Result<std::string> begin_new_ca(const ClusterFolder& folder, const Cluster& cluster) {
    HOLDFAST_TRY(const std::string before, folder.authority_certificates());
    HOLDFAST_TRY(const auto facts, read_certificates(before));
    if (facts.size() > 1) {
        return failure(ErrorCode::kInvalidArgument, "a CA replacement is already in progress; complete it with --finish");
    }
    HOLDFAST_TRY(const Credential authority, new_authority(cluster.name, wall_now()));
    HOLDFAST_TRY(refresh_all(folder.with_authority_certificates(authority.certificate + before)));
    HOLDFAST_TRY(folder.write_authority(authority.certificate + before, authority.key));
    const std::string dir = shell_word(folder.path().string());
    return "ca.pem now contains the new CA and the old one. Finish each step on all machines before the next:\n"
           "  1. Copy " +
           dir +
           "/ca/ca.pem over ca.pem on every machine. Wait a minute, or send SIGHUP to the programs there.\n"
           "  2. Run holdfast cluster renew --dir " +
           dir + ", and copy the new certificates and keys.\n  3. Run holdfast cluster new-ca --dir " + dir +
           " --finish, and copy ca.pem again. The old CA is then no longer trusted.\n"
           "If the old CA's key was stolen, do all three steps at once and accept a brief downtime.\n";
}

// The members, and the instances and operators whose certificates lie in the folder.
Result<std::vector<Machine>> surviving_machines(const ClusterFolder& folder, const Cluster& cluster) {
    std::vector<Machine> machines;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder.path(), error}) {
        if (entry.path().extension() != ".pem") continue;
        HOLDFAST_TRY(const std::string pem, read_file(entry.path().string(), kPemBytesMax));
        const auto facts = read_certificates(pem);
        if (!facts) continue;
        const protection::Caller caller = protection::parse_common_name(facts.value().front().common_name);
        const bool instance = caller.role == protection::Role::kInstance;
        if (caller.name != entry.path().stem() || (!instance && caller.role != protection::Role::kOperator)) continue;
        machines.push_back({caller.name, caller.role, instance ? facts.value().front().host : ""});
    }
    if (error) return failure(ErrorCode::kIo, "cannot read " + folder.path().string() + ": " + error.message());
    for (const protection::ClusterMember& member : cluster.members)
        machines.push_back({member.name, protection::Role::kMember});
    std::ranges::sort(machines, {}, &Machine::name);
    Problems problems;
    check_names(machines, problems);
    if (!problems.empty()) return failure(ErrorCode::kInvalidArgument, problems.front());
    return machines;
}

// The CA's folder is lost, and this one holds the files of a surviving machine. The list of issued certificates is lost too, so
// it is rebuilt by issuing new ones at once.
Result<std::string> recover_ca(const ClusterFolder& folder, const Cluster& cluster, const std::string& old_file) {
    HOLDFAST_TRY(const std::string before, read_file(old_file, kPemBytesMax));
    if (const auto facts = read_certificates(before); !facts) return with_context(old_file, facts.error());
    HOLDFAST_TRY(const std::vector<Machine> machines, surviving_machines(folder, cluster));
    HOLDFAST_TRY(const Credential authority, new_authority(cluster.name, wall_now()));
    HOLDFAST_TRY(folder.write_authority(authority.certificate + before, authority.key));
    const ChangeOptions options{.folder = folder.path().string()};
    for (const Machine& machine : machines) {
        HOLDFAST_TRY(options.equip(machine));
    }
    const std::string dir = shell_word(folder.path().string());
    std::string text =
        "Created a new CA in " + dir + "/ca, and new certificates for:\n\n" + copy_table(folder, cluster, machines);
    text += "\nFinish each step on all machines before the next:\n";
    text += "  1. For each instance and operator that is missing above, under its old name:\n";
    text += "     holdfast cluster add-client --dir " + dir + " --instance NAME=HOST --operator NAME\n";
    text += "  2. Copy " + dir + "/ca/ca.pem, which holds the new CA and the old one, over ca.pem on every machine.\n";
    text += "     Wait a minute, or send SIGHUP to the programs there. `holdfast cluster replace-member` works from then on.\n";
    text += "  3. Copy each machine's new certificate and key.\n";
    text += "  4. Run holdfast cluster new-ca --dir " + dir + " --finish, and copy ca.pem again.\n";
    return text + "     From then on, a machine without a new certificate is rejected.\n";
}

Result<std::string> finish_new_ca(const ClusterFolder& folder) {
    HOLDFAST_TRY(const std::string before, folder.authority_certificates());
    HOLDFAST_TRY(const auto facts, read_certificates(before));
    if (facts.size() < 2)
        return failure(ErrorCode::kInvalidArgument, "there is no old CA to remove: ca.pem contains only one CA");
    HOLDFAST_TRY(const std::string newest, first_certificate(before));
    HOLDFAST_TRY(const std::vector<Machine> machines, folder.machines());
    for (const Machine& machine : machines) {
        HOLDFAST_TRY(const std::string pem, folder.issued(machine.name));
        HOLDFAST_TRY(const bool renewed, is_signed_by(pem, newest));
        if (!renewed) {
            return failure(ErrorCode::kRefused,
                           "the certificate of " + machine.name +
                               " is still signed by the old CA; first run `holdfast cluster renew` and copy the new files");
        }
    }
    HOLDFAST_TRY(refresh_all(folder.with_authority_certificates(newest)));
    HOLDFAST_TRY(folder.write_authority(newest, ""));
    std::string names;
    for (const Machine& machine : machines) names += (names.empty() ? "" : ", ") + machine.name;
    return "ca.pem now contains only the new CA. Copy " + folder.path().string() +
           "/ca/ca.pem over ca.pem on every machine.\n" + "Only these have a certificate from the new CA: " + names +
           ".\n"
           "If an instance or operator is missing, first issue its certificate with `holdfast cluster add-client`.\n";
}

Result<std::string> new_ca(const ClusterFolder& folder, bool finish) {
    HOLDFAST_TRY(const Cluster cluster, folder.cluster());
    HOLDFAST_TRY(need_certificates(cluster));
    std::error_code error;
    if (!finish && !std::filesystem::exists(folder.path() / "ca" / "issued", error) && !error) {
        for (const auto& file : {folder.path() / "ca" / "ca.pem", folder.path() / "ca.pem"}) {
            if (std::filesystem::exists(file, error)) return recover_ca(folder, cluster, file.string());
        }
    }
    return finish ? finish_new_ca(folder) : begin_new_ca(folder, cluster);
}

}  // namespace

int run_cluster_renew(const Words& words) {
    constexpr const char* kProgram = "holdfast cluster renew";
    ChangeOptions options;
    std::vector<std::string> names;
    OptionSet set{
        kProgram, "issue new certificates and keys from the same CA",
        "Examples:\n  holdfast cluster renew --dir home\n  holdfast cluster renew --dir home --name p1 --name primary\n"};
    options.declare(set, true);
    set.list({.name = "name",
              .value = "NAME[=HOST]",
              .help = "protector, instance or operator to renew; HOST sets the new control address of an instance; repeatable",
              .standard = "all"},
             names);
    std::vector<Machine> wanted;
    set.check_with([&](Problems& problems) { wanted = parse_instances(names, problems); });
    Words none;
    if (const auto code = read_words(set, {.program = kProgram, .repeatable = {"name"}}, words, none)) return *code;
    return finish(kProgram, renew(options, wanted));
}

int run_cluster_new_ca(const Words& words) {
    constexpr const char* kProgram = "holdfast cluster new-ca";
    ChangeOptions options;
    bool finishing = false;
    OptionSet set{
        kProgram, "replace the CA without downtime: add a new CA, then remove the old one with --finish",
        "Example:\n  holdfast cluster new-ca --dir home            (then copy ca.pem everywhere)\n"
        "  holdfast cluster renew --dir home             (then copy the certificates)\n"
        "  holdfast cluster new-ca --dir home --finish   (then copy ca.pem again)\n"
        "\nIf the directory is lost, --dir may name a new one with cluster.toml and the .pem files of a surviving machine.\n"};
    options.declare(set, false);
    set.toggle({.name = "finish", .help = "remove the old CA, once all certificates are signed by the new one"}, finishing);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    return finish(kProgram, new_ca(ClusterFolder{options.folder}, finishing));
}

}  // namespace holdfast::cli
