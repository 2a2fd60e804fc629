// `holdfast cluster show`.
#include <algorithm>
#include <cstdio>

#include "cli/ask.hpp"
#include "cli/cluster/cluster_commands.hpp"
#include "cli/text_table.hpp"
#include "shared/base/file.hpp"
#include "shared/base/json_writer.hpp"
#include "shared/base/output.hpp"
#include "shared/base/program.hpp"
#include "shared/protection/quorum_tally.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;
using protection::Cluster;
using protection::ClusterMember;

namespace {

constexpr std::size_t kFileBytesMax = 1U << 20U;

std::string date_of(WallTime time) {
    const auto day = std::chrono::floor<std::chrono::days>(time);
    const std::chrono::year_month_day date{day};
    char text[32];
    std::snprintf(text, sizeof text, "%04d-%02u-%02u", int{date.year()}, unsigned{date.month()}, unsigned{date.day()});
    return text;
}

std::string ends_text(WallTime ends, WallTime now) {
    const auto days = std::chrono::floor<std::chrono::days>(ends - now).count();
    return date_of(ends) + (days < 0 ? " (expired)" : " (in " + std::to_string(days) + " days)");
}

// One certificate of a file beside a cluster file.
struct Beside {
    std::string file;
    std::string common_name{};
    WallTime ends{};
    std::string problem{};  // why it can't be read
};

void read_into(std::vector<Beside>& all, const fs::path& file) {
    const std::string name = file.filename().string();
    const auto pem = read_file(file.string(), kFileBytesMax);
    const auto facts = pem ? read_certificates(pem.value()) : Result<std::vector<CertificateFacts>>{pem.error()};
    if (!facts) {
        all.push_back({.file = name, .problem = facts.error().message});
        return;
    }
    for (const CertificateFacts& each : facts.value()) all.push_back({name, each.common_name, each.ends});
}

// ca.pem and every NAME.pem.
std::vector<Beside> certificates_beside(const fs::path& folder) {
    std::vector<fs::path> files;
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{folder, error}) {
        if (entry.path().extension() == ".pem") files.push_back(entry.path());
    }
    std::ranges::sort(files);
    std::vector<Beside> all;
    for (const fs::path& file : files) read_into(all, file);
    return all;
}

std::string describe(const std::vector<Beside>& certificates) {
    if (certificates.empty()) return "No certificates found next to the cluster file.\n";
    TextTable table{{"CERTIFICATE", "SUBJECT", "EXPIRES"}};
    for (const Beside& each : certificates) {
        if (each.problem.empty()) table.add({each.file, each.common_name, ends_text(each.ends, wall_now())});
        if (!each.problem.empty()) table.add({each.file, "-", each.problem});
    }
    return table.text();
}

const char* mode_word(const Cluster& cluster) { return cluster.mode == protection::Mode::kFenced ? "fenced" : "shared"; }

std::string describe(const Cluster& cluster) {
    TextTable table{{"PROTECTOR", "URL"}};
    for (const ClusterMember& member : cluster.members) table.add({member.name, member.url});
    const std::string warning = protection::quorum_warning(cluster.quorum, cluster.members.size());
    return "name      " + cluster.name + "\nid        " + to_hex(cluster.id()) + "\nquorum    " +
           std::to_string(cluster.quorum) + " of " + std::to_string(cluster.members.size()) + "\nrisk      " +
           (warning.empty() ? "tolerates one protector that is down, and one that has lost its data" : warning) +
           "\nmode      " + mode_word(cluster) +
           (cluster.mode == protection::Mode::kFenced ? ": one instance on duty" : ": several instances at once") +
           "\nunknown   " + (cluster.refuse_unknown_validators ? "refused until imported or enrolled" : "accepted") +
           "\nchain     " + to_hex(cluster.chain.genesis_validators_root) + "\n\n" + table.text();
}

// `ends` in Unix seconds, null where the file can't be read.
void write_certificate(JsonWriter& json, const Beside& each) {
    json.object([&] {
        json.member("file", each.file);
        json.member("common_name", each.common_name);
        const auto ends = std::chrono::floor<std::chrono::seconds>(each.ends).time_since_epoch().count();
        if (each.problem.empty()) {
            json.count("ends", static_cast<std::uint64_t>(ends));
        } else {
            json.null("ends");
        }
        json.member("problem", each.problem);
    });
}

std::string render_json(const Cluster& cluster, const std::vector<Beside>& certificates) {
    JsonWriter json;
    json.object([&] {
        json.member("name", cluster.name);
        json.member("id", cluster.id());
        json.count("quorum", cluster.quorum);
        json.member("risk", protection::quorum_warning(cluster.quorum, cluster.members.size()));
        json.member("mode", mode_word(cluster));
        json.member("unknown_validators", cluster.refuse_unknown_validators ? "refuse" : "accept");
        json.member("genesis_validators_root", cluster.chain.genesis_validators_root);
        json.list("members", cluster.members, [&](const ClusterMember& member) {
            json.object([&] {
                json.member("name", member.name);
                json.member("url", member.url);
            });
        });
        json.list("certificates", certificates, [&](const Beside& each) { write_certificate(json, each); });
    });
    return json.take_line();
}

}  // namespace

int run_cluster_show(const Words& words) {
    constexpr const char* kProgram = "holdfast cluster show";
    std::string file;
    bool json = false;
    OptionSet set{kProgram, "show a cluster file and the expiry dates of the certificates next to it",
                  "Example:\n  holdfast cluster show --cluster /etc/holdfast/cluster.toml\n"};
    set.text({.name = "cluster", .value = "FILE", .help = "protector cluster file", .required = true}, file);
    set.toggle({.name = "json", .help = "print JSON", .in_file = false}, json);
    Words none;
    if (const auto code = read_words(set, {.program = kProgram}, words, none)) return *code;
    const auto loaded = protection::load_cluster(file);
    if (const auto* problems = std::get_if<Problems>(&loaded)) return complain(kProgram, *problems);
    const auto& cluster = std::get<Cluster>(loaded);
    std::vector<Beside> certificates;
    if (cluster.tls()) certificates = certificates_beside(fs::absolute(file).parent_path());
    const std::string text = describe(cluster) + (cluster.tls() ? "\n" + describe(certificates) : "");
    json ? print_json(render_json(cluster, certificates)) : print_text(text);
    return kExitDone;
}

}  // namespace holdfast::cli
