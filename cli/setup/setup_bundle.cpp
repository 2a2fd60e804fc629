#include "cli/setup/setup_bundle.hpp"

#include <algorithm>
#include <set>
#include <system_error>

#include "cli/cluster/cluster_commands.hpp"
#include "cli/keys/key_origins.hpp"
#include "cli/setup/key_transfer.hpp"
#include "cli/setup/machine/derived_options.hpp"
#include "cli/setup/machine/machine_files.hpp"
#include "cli/shell_word.hpp"
#include "cli/text_table.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kBundledHistoryBytesMax = std::size_t{1} << 30U;

// Copies recursively, preserving permissions.
Result<void> copy_identity(const fs::path& from, const fs::path& to) {
    std::error_code error;
    fs::create_directories(to.parent_path(), error);
    if (!error) fs::copy(from, to, fs::copy_options::recursive, error);
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot copy " + from.string() + ": " + error.message());
}

Result<void> fill_bundle(const ClusterFolder& cluster, const fs::path& folder, const SetupBundle& bundle) {
    for (const std::string& who : {bundle.plan.protector, bundle.plan.instance, bundle.plan.operator_name}) {
        if (who.empty()) continue;
        HOLDFAST_TRY(copy_identity(cluster.machine_path(who), folder / "cluster" / who));
    }
    if (bundle.keys != nullptr) {
        HOLDFAST_TRY(write_keys(*bundle.keys, folder / "keystores"));
    }
    if (bundle.pairing_key != nullptr) {
        HOLDFAST_TRY(bundle.pairing_key->save(folder));
    }
    if (!bundle.history.empty()) {
        HOLDFAST_TRY(const std::string history, read_file(bundle.history, kBundledHistoryBytesMax));
        HOLDFAST_TRY(write_private_file((folder / "history.json").string(), history));
    }
    if (!bundle.options.empty()) {
        HOLDFAST_TRY(const OptionValues options, copy_option_files(bundle.options, {}, folder / "files", "files"));
        HOLDFAST_TRY(write_private_file((folder / "instance.toml").string(), render_options(options)));
    }
    for (const auto& [name, content] : bundle.more_files) {
        HOLDFAST_TRY(write_private_file((folder / name).string(), content));
    }
    if (!bundle.first_cluster.empty()) {
        HOLDFAST_TRY(write_private_file((folder / "first.toml").string(), bundle.first_cluster));
    }
    return write_private_file((folder / "machine.toml").string(), bundle.plan.render());
}

bool is_v6(const std::string& host) { return host.contains(':'); }

std::string with_port(const std::string& host, std::uint64_t port) {
    return (is_v6(host) ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

}  // namespace

std::string member_name(std::size_t index) { return "p" + std::to_string(index + 1); }

std::string https_url(const std::string& host, std::uint64_t port) { return "https://" + with_port(host, port); }

std::string listen_text(const std::string& host, std::uint64_t port) {
    const bool is_address = is_v6(host) || host.find_first_not_of("0123456789.") == std::string::npos;
    return with_port(is_address ? host : "0.0.0.0", port);
}

void PairHosts::declare_protectors(OptionSet& set) {
    set.text({.name = "witness", .value = "HOST", .help = "third machine, which runs only a protector: 2 of 3 must approve"},
             witness);
    set.list({.name = "protector",
              .value = "HOST",
              .help = "instead of --witness, given twice: two machines that run only a protector; 3 of 4 must approve"},
             protectors);
}

std::vector<std::string> PairHosts::all() const {
    std::vector<std::string> hosts{primary, secondary};
    if (!witness.empty()) hosts.push_back(witness);
    hosts.insert(hosts.end(), protectors.begin(), protectors.end());
    return hosts;
}

void PairHosts::check(Problems& problems) const {
    if (!witness.empty() && !protectors.empty()) {
        problems.emplace_back("witness: give one --witness (three machines) or two --protector (four machines), not both");
    } else if (witness.empty() && protectors.empty()) {
        problems.emplace_back(
            "witness: give --witness, or --protector twice. Two machines alone cannot fail over safely, because neither can "
            "tell "
            "a failed peer from a broken link. A witness is a small third machine without keys or a beacon node");
    } else if (witness.empty() && protectors.size() != 2) {
        problems.emplace_back(
            "protector: give two machines besides those of the primary and the secondary (3 of 4), or one with --witness (2 of "
            "3)");
    }
    std::set<std::string> seen;
    const auto check_one = [&](const std::string& option, const std::string& host) {
        if (host.empty()) return;
        Problems invalid;
        check_host(host, invalid);
        if (!invalid.empty() || host.starts_with('-') || std::ranges::count(host, ':') == 1) {
            problems.push_back(option + "'" + host + "' is not an IP address or a host name; give it without a port");
        }
        if (!seen.insert(host).second) problems.push_back(option + host + " is used twice; each role needs its own machine");
    };
    check_one("", primary);  // its option is --primary or --address
    check_one("secondary: ", secondary);
    check_one("witness: ", witness);
    for (const std::string& host : protectors) check_one("protector: ", host);
}

Result<fs::path> pack_bundle(const ClusterFolder& cluster, const fs::path& into, const SetupBundle& bundle) {
    const fs::path folder = into / bundle.name();
    const fs::path archive = into / (bundle.name() + ".tar.gz");
    std::error_code error;
    if (!bundle.overwrites && fs::exists(archive, error)) return archive;
    fs::remove_all(folder, error);  // left by an interrupted run
    HOLDFAST_TRY(make_folder_at(folder, Access::kPrivate));
    HOLDFAST_TRY(fill_bundle(cluster, folder, bundle));
    HOLDFAST_TRY(record_key_origin(folder, bundle.key_origin));
    HOLDFAST_TRY(pack_machine(folder, archive));
    return archive;
}

std::string bundle_table(const fs::path& folder, const std::vector<SetupBundle>& bundles) {
    TextTable table{{"COPY", "TO", "AND RUN THERE"}};
    for (const SetupBundle& bundle : bundles) {
        const std::string file = bundle.name() + ".tar.gz";
        table.add({(folder / file).string(), bundle.host, "sudo holdfast setup install " + file});
    }
    return table.text();
}

std::string copy_commands(const fs::path& folder, const std::vector<SetupBundle>& bundles, bool owned_by_root) {
    std::string text = "The archives hold secrets. To move them, run on this machine:\n";
    // So that sudo and ssh do not ask for their passwords at the same time.
    if (owned_by_root) text += "  sudo -v\n";
    for (const SetupBundle& bundle : bundles) {
        const std::string file = bundle.name() + ".tar.gz";
        const std::string path = shell_word((folder / file).string());
        if (owned_by_root) {
            text.append("  sudo cat ").append(path).append(" | ssh ").append(bundle.host);
            text.append(" 'umask 077 && cat > ").append(file).append("' && sudo rm ").append(path).append("\n");
        } else {
            text.append("  scp -p ").append(path).append(" ");
            text.append(is_v6(bundle.host) ? "'[" + bundle.host + "]:'" : bundle.host + ":");
            text.append(" && rm ").append(path).append("\n");
        }
    }
    return text;
}

}  // namespace holdfast::cli
