#include "instance/failover/machine_identity.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>

#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/log.hpp"
#include "shared/ethereum/hash.hpp"
#include "shared/net/browser_guard.hpp"
#include "shared/net/url.hpp"
#include "shared/validator/doppelganger.hpp"

namespace holdfast::instance {

namespace {

constexpr std::size_t kIdentityBytesMax = 1U << 16U;

// Files in sysfs report a size that they do not have.
std::string first_word_of(const std::filesystem::path& file) {
    std::ifstream stream{file};
    std::string word;
    stream >> word;
    return word;
}

}  // namespace

std::set<std::string> hardware_identity(const std::filesystem::path& sys_class_net) {
    std::set<std::string> identity;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{sys_class_net, error}) {
        const bool permanent = first_word_of(entry.path() / "addr_assign_type") == "0";
        const std::string address = first_word_of(entry.path() / "address");
        if (!permanent || address.empty() || !std::filesystem::exists(entry.path() / "device", error)) continue;
        identity.insert(to_hex(ethereum::sha256(std::vector<std::uint8_t>{address.begin(), address.end()})));
    }
    return identity;
}

// File format: the Unix time of the last change (0: none), then one digest per line.
bool note_identity(const std::filesystem::path& file, const std::set<std::string>& identity, WallTime now,
                   Duration suspicion_period) {
    if (identity.empty()) return false;
    const Result<std::string> text = read_text_file(file.string(), kIdentityBytesMax);
    std::istringstream words{text ? text.value() : std::string{}};
    std::int64_t changed = 0;
    words >> changed;
    std::set<std::string> before;
    for (std::string digest; words >> digest;) before.insert(digest);

    const auto seconds = [](auto duration) { return std::chrono::duration_cast<std::chrono::seconds>(duration).count(); };
    const bool same = std::ranges::any_of(identity, [&before](const std::string& one) { return before.contains(one); });
    if (!before.empty() && !same) changed = seconds(now.time_since_epoch());
    if (before != identity) {
        std::string content = std::to_string(changed) + "\n";
        for (const std::string& digest : identity) content += digest + "\n";
        const Result<void> written = write_private_file(file.string(), content);
        if (!written)
            log_warn("Cannot save the machine identity, so a clone of this machine would not be detected: {}",
                     written.error().message);
    }
    const std::int64_t time = seconds(now.time_since_epoch());
    return changed > 0 && changed <= time && time - changed < seconds(suspicion_period);
}

bool may_be_clone(const Settings& settings, WallTime now) {
    if (settings.data_dir.empty() || !settings.cluster || !settings.watches_for_doppelgangers()) return false;
    const protection::Cluster& cluster = *settings.cluster;
    const auto here = std::ranges::count_if(cluster.members, [](const protection::ClusterMember& member) {
        const std::string host = net::host_of(member.url);
        return host == "::1" || net::is_loopback_host(host);
    });
    if (static_cast<std::size_t>(here) < cluster.quorum) return false;
    const auto slots = static_cast<std::int64_t>(validator::Doppelganger::kSilentEpochs * cluster.chain.slots_per_epoch);
    return note_identity(std::filesystem::path{settings.data_dir} / "machine-identity",
                         hardware_identity(current_environment().network_devices()), now, slots * cluster.chain.slot_duration);
}

}  // namespace holdfast::instance
