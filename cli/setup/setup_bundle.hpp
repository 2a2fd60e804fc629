// Builds the setup bundles of a pair, one archive per machine, on the machine that has the cluster folder.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "cli/cluster/cluster_folder.hpp"
#include "cli/keys/key_choice.hpp"
#include "cli/setup/machine/machine_plan.hpp"
#include "shared/base/config.hpp"
#include "shared/base/options_file.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::cli {

// The machines of a pair. Each has a protector; two also have an instance.
struct PairHosts {
    std::string primary;
    std::string secondary;
    std::vector<std::string> protectors;  // two, for 3 of 4; or none, and a witness
    std::string witness{};                // the third machine of 2 of 3

    // Declares --witness and --protector.
    void declare_protectors(OptionSet& set);
    // The hosts of p1, p2 and so on.
    [[nodiscard]] std::vector<std::string> all() const;
    // The smallest majority.
    [[nodiscard]] std::size_t quorum() const { return all().size() / 2 + 1; }
    void check(Problems& problems) const;
};
inline constexpr const char* kWitnessArchive = "witness";
inline constexpr const char* kSecondInstance = "secondary";
[[nodiscard]] std::string member_name(std::size_t index);  // 0: "p1"
// "https://10.0.0.1:7701"; an IPv6 address in brackets.
[[nodiscard]] std::string https_url(const std::string& host, std::uint64_t port);
// The listen address for that host: the host itself, or all interfaces if it is a name.
[[nodiscard]] std::string listen_text(const std::string& host, std::uint64_t port);

// In the archive of a growth or a replacement: the other instance's public pairing key, which the new instance approves.
inline constexpr const char* kPackedPartnerKey = "survivor.txt";

struct SetupBundle {
    std::string host;
    MachinePlan plan{};
    const signing::KeystoreLoad* keys{nullptr};  // only for a machine with an instance
    std::string history{};                       // EIP-3076 file; empty: none
    std::string first_cluster{};  // content of the cluster file that its protector starts with; empty: the final one
    OptionValues options{};       // of the instance, beyond the plan's
    bool is_witness{false};
    const keymanager::PairingKey* pairing_key{nullptr};  // which the other instance has approved
    std::string key_origin{};                            // the folder that `keys` came from; empty: unknown
    bool overwrites{false};                              // otherwise an existing archive is kept
    std::map<std::string, std::string> more_files{};     // their content, by name

    [[nodiscard]] std::string name() const {
        if (is_witness) return kWitnessArchive;
        return plan.instance.empty() ? plan.protector : plan.instance;
    }
};
// Writes `into`/NAME.tar.gz.
[[nodiscard]] Result<std::filesystem::path> pack_bundle(const ClusterFolder& cluster, const std::filesystem::path& into,
                                                        const SetupBundle& bundle);
// A table of the archives, their hosts and the commands to run there, in the given order.
[[nodiscard]] std::string bundle_table(const std::filesystem::path& folder, const std::vector<SetupBundle>& bundles);
// Commands that move each archive to its machine and keep it private there. `owned_by_root`: they read it with sudo.
[[nodiscard]] std::string copy_commands(const std::filesystem::path& folder, const std::vector<SetupBundle>& bundles,
                                        bool owned_by_root);

}  // namespace holdfast::cli
