#include "instance/monitoring/file_watch.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "shared/base/environment.hpp"
#include "shared/base/file.hpp"
#include "shared/base/options_file.hpp"
#include "shared/base/secret_files.hpp"
#include "shared/base/tick.hpp"
#include "shared/net/peer_certificates.hpp"
#include "shared/protection/admin/certificate_sync.hpp"
#include "shared/protection/growth_file.hpp"
#include "shared/protection/replacement_file.hpp"
#include "shared/signing/keymanager/key_files.hpp"
#include "shared/signing/keymanager/pairing_key.hpp"

namespace holdfast::instance {

namespace {

using Growth = healthcheck::MachineFacts::Growth;

constexpr Duration kFileWatchInterval = std::chrono::seconds{10};

// `holdfast setup grow` keeps the file beside the cluster file until it has finished, and locks that folder while it runs.
// `store` is the Keymanager store of a primary that expects a secondary; otherwise it is empty.
Growth find_growth(const std::filesystem::path& folder, const std::filesystem::path& store) {
    std::error_code error;
    const bool changes_cluster = std::filesystem::exists(folder / protection::kLastClusterFile, error);
    if (!changes_cluster && (store.empty() || !std::filesystem::exists(store / keymanager::kInvitedKeyFile, error)))
        return Growth::kNone;
    const int descriptor = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (descriptor < 0) return Growth::kInterrupted;
    const bool is_free = current_environment().lock_file(descriptor, LOCK_SH | LOCK_NB) == 0;
    ::close(descriptor);
    if (!is_free) return Growth::kRunning;
    if (std::filesystem::exists(folder / protection::kSshGrowthFile, error)) return Growth::kInterruptedOverSsh;
    return changes_cluster ? Growth::kInterrupted : Growth::kLacksSecondary;
}

struct ReplacementFiles {
    std::string authority;
    std::string known;                  // the certificates that this instance knows to be in use
    std::vector<std::string> issued{};  // one for each protector
};

ReplacementFiles replacement_files(const Settings& settings) {
    ReplacementFiles files{settings.tls_files().ca_file, settings.data_dir + "/" + protection::kPeerCertificatesFile};
    if (!settings.cluster) return files;
    const std::filesystem::path folder = std::filesystem::path{settings.cluster_file}.parent_path();
    for (const protection::ClusterMember& member : settings.cluster->members)
        files.issued.push_back((folder / protection::replacement_certificates_file(member.name)).string());
    return files;
}

// Whether this instance knows one of a replacement's certificates to be in use, or their CA has been replaced since.
bool has_connected(const std::string& certificates, const ReplacementFiles& files) {
    if (certificates.empty()) return false;
    net::PeerCertificates issued{{files.authority, {}, {}}};
    issued.merge(certificates);
    net::PeerCertificates known{{files.authority, {}, {}}};
    const auto stored = read_file(files.known, protection::kPeerCertificatesBytesMax);
    if (stored) known.merge(stored.value());
    const auto is_known = [&known](const auto& one) { return known.replacements().contains(one.first); };
    return issued.replacements().empty() || std::ranges::any_of(issued.replacements(), is_known);
}

// `finished` collects the replacements that need not be examined again.
bool awaits_replacement(const ReplacementFiles& files, std::set<std::string>& finished) {
    for (const std::string& file : files.issued) {
        const Result<std::string> certificates = read_file(file, protection::kPeerCertificatesBytesMax);
        if (!certificates || finished.contains(certificates.value())) continue;
        if (!has_connected(certificates.value(), files)) return true;
        finished.insert(certificates.value());
    }
    return false;
}

}  // namespace

// Empty if the fee recipient does not come from a file, because a flag overrides it.
std::string FileWatch::configuration_file() const {
    for (const char* option : {"fee-recipient", "cluster"}) {
        if (const auto source = settings_.option_sources.find(option); source != settings_.option_sources.end())
            return source->second;
    }
    return {};
}

Task<void> FileWatch::run(std::function<bool(const Address&)> is_paid, std::function<std::string()> fee_recipients) {
    for (std::string in_use;;) {
        const bool expects_secondary = settings_.expect_secondary == healthcheck::ExpectSecondary::kYes;
        auto look = [store = expects_secondary ? std::filesystem::path{settings_.data_dir} / keymanager::kStoreFolder : "",
                     folder = std::filesystem::path{settings_.cluster_file}.parent_path(), file = configuration_file(),
                     secrets = std::vector{settings_.tls_files().key_file, settings_.password_file},
                     replacements = replacement_files(settings_), finished = seen_.finished_replacements] {
            Seen seen{.growth = find_growth(folder, store), .finished_replacements = finished};
            seen.awaits_replacement = awaits_replacement(replacements, seen.finished_replacements);
            for (const std::string& secret : secrets) {
                if (!secret.empty() && open_to_other_users(secret)) seen.readable_secrets.push_back(secret);
            }
            if (file.empty()) return seen;
            if (const Result<OptionValues> options = read_options_file(file))
                seen.fee_recipient = option_text(options.value(), "fee-recipient");
            return seen;
        };
        seen_ = co_await reader_.run(std::move(look));
        unloaded_edit_.clear();
        // A later change of the fee recipients outranks the edit, also after a restart.
        const std::string before = std::exchange(in_use, fee_recipients());
        if (!before.empty() && before != in_use) accepted_fee_recipient_ = seen_.fee_recipient;
        const Result<Address> edited = duties::parse_fee_recipient(seen_.fee_recipient);
        if (edited && seen_.fee_recipient != accepted_fee_recipient_ && !in_use.empty() && !is_paid(edited.value()))
            unloaded_edit_ = configuration_file() + " names " + to_hex(edited.value());
        co_await sleep_until(clock_, next_aligned_tick(clock_.steady(), kFileWatchInterval));
    }
}

void FileWatch::describe(healthcheck::MachineFacts& facts) const {
    facts.growth = seen_.growth;
    facts.awaits_replacement = seen_.awaits_replacement;
    facts.readable_secrets = seen_.readable_secrets;
    facts.unloaded_edit = unloaded_edit_;
}

}  // namespace holdfast::instance
