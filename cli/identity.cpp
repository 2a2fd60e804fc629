#include "cli/identity.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <utility>
#include <vector>

#include "cli/certificates.hpp"
#include "cli/run_directory.hpp"
#include "shared/base/file.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/admin/own_files.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;

constexpr const char* kStandardCluster = "/etc/holdfast/cluster.toml";
constexpr std::size_t kCertificateBytesMax = 1U << 20U;

// Those whose certificates and keys are in the folder.
std::vector<std::string> identities_in(const fs::path& folder, protection::Role role) {
    std::vector<std::string> names;
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator{folder.empty() ? fs::path{"."} : folder, error}) {
        fs::path key = entry.path();
        if (key.extension() != ".pem" || !fs::exists(key.replace_extension(".key"), error)) continue;
        const auto text = read_file(entry.path().string(), kCertificateBytesMax);
        const auto facts = text ? read_certificates(text.value()) : text.error();
        if (!facts) continue;
        const std::string name = entry.path().stem().string();
        const protection::Caller caller = protection::parse_common_name(facts.value().front().common_name);
        if (caller.role == role && caller.name == name) names.push_back(name);
    }
    std::ranges::sort(names);
    return names;
}

// The only one there is.
void find_person(Identity& identity, const fs::path& folder, bool take_it, Problems& problems) {
    std::vector<std::string> names = identities_in(folder, protection::Role::kOperator);
    if (names.size() != 1 && identity.reads_only_status) {
        std::vector<std::string> members = identities_in(folder, protection::Role::kMember);
        if (names.empty() || members.size() == 1) names = std::move(members);
    }
    if (names.size() == 1 && take_it) {
        identity.person = names.front();
        return;
    }
    if (names.empty()) {
        problems.push_back(
            "operator: no operator certificate and key found next to " + identity.cluster_file +
            "; run this on a machine that has them, such as the primary's or the secondary's, or give another --cluster");
        return;
    }
    std::string sentence = "operator: choose the operator certificate to use (NAME.pem next to the cluster file)";
    for (const std::string& name : names) sentence += (&name == &names.front() ? "; found: " : ", ") + name;
    problems.push_back(std::move(sentence));
}

void understand_tls(Identity& identity, bool find_operator, Problems& problems) {
    const fs::path folder = fs::path{identity.cluster_file}.parent_path();
    if (identity.without_operator && identity.person.empty() && identity.certificate.empty() &&
        identities_in(folder, protection::Role::kOperator).empty()) {
        identity.without_operator(identity, folder);
    }
    if (identity.person.empty()) find_person(identity, folder, find_operator, problems);
    if (identity.person.empty()) return;
    identity.tls =
        protection::own_files(identity.cluster_file, identity.person, {identity.ca, identity.certificate, identity.key});
    protection::check_own_files(identity.tls, problems);
}

void understand(Identity& identity, Identity::Need need, Problems& problems) {
    const bool cluster_required = need != Identity::Need::kNone;
    if (!identity.person.empty() && !protection::good_name(identity.person)) {
        problems.emplace_back("operator: expected 1 to 48 letters, digits, '-', '_' or '.'");
        return;
    }
    if (identity.cluster_file.empty() && cluster_required) {
        const Result<std::string> standard = standard_cluster(identity.run_data_dir);
        if (!standard) {
            if (need != Identity::Need::kIfThere) problems.push_back(standard.error().message);
            return;
        }
        identity.cluster_file = standard.value();
        if (!fs::exists(identity.cluster_file)) {
            if (need == Identity::Need::kIfThere) return identity.cluster_file.clear();
            problems.push_back("cluster: is required, because " + identity.cluster_file + " does not exist");
            return;
        }
    }
    if (identity.cluster_file.empty()) return;
    auto loaded = protection::load_cluster(identity.cluster_file);
    if (auto* wrong = std::get_if<Problems>(&loaded)) {
        std::ranges::move(*wrong, std::back_inserter(problems));
        return;
    }
    identity.cluster = std::move(std::get<protection::Cluster>(loaded));
    if (identity.cluster.tls()) understand_tls(identity, cluster_required, problems);
}

}  // namespace

Result<std::string> standard_cluster(const std::string& run_data_dir) {
    HOLDFAST_TRY(const std::optional<Layout> run, find_run_installation(run_data_dir, kClusterVariable));
    if (run) return run->cluster_file().string();
    const std::string named = path_variable(kClusterVariable);
    return named.empty() ? std::string{kStandardCluster} : named;
}

void Identity::declare_identity(OptionSet& set, Need need) {
    const bool cluster_required = need != Need::kNone;
    set.text({.name = "cluster",
              .value = "FILE",
              .help = "protector cluster file",
              .standard = cluster_required ? kStandardCluster : ""},
             cluster_file);
    set.text({.name = "operator",
              .value = "NAME",
              .help = "operator name to authenticate as; not needed on loopback without TLS",
              .standard = cluster_required ? "the only operator next to the cluster file" : ""},
             person);
    set.text(
        {.name = "ca", .value = "FILE", .help = "CA certificate of the cluster", .standard = "ca.pem next to the cluster file"},
        ca);
    set.text({.name = "certificate",
              .value = "FILE",
              .help = "the operator's certificate",
              .standard = "NAME.pem next to the cluster file"},
             certificate);
    set.text({.name = "key",
              .value = "FILE",
              .help = "private key of the operator's certificate",
              .standard = "NAME.key next to the cluster file"},
             key);
    // Commands on key folders have a --data-dir of their own.
    if (need != Need::kIfThere) {
        set.text({.name = "data-dir",
                  .value = "DIR",
                  .help = "data directory of `holdfast run`, if it is not detected automatically"},
                 run_data_dir);
    }
    set.check_with([this, need](Problems& problems) { understand(*this, need, problems); });
}

}  // namespace holdfast::cli
