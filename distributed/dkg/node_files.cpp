#include "distributed/dkg/node_files.hpp"

#include <openssl/crypto.h>

#include <string>
#include <system_error>

#include "distributed/lock/deposit_file.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/reshare/past_shares.hpp"
#include "shared/base/file.hpp"
#include "shared/base/new_files.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
using ethereum::SecretKey;

// Whether an earlier attempt has already written the correct keystores.
Result<bool> has_shares(const ClusterLock& lock, std::size_t me, const fs::path& folder) {
    std::error_code error;
    if (!fs::exists(folder / kKeystoreFolder, error)) return false;
    std::string problem;
    check_node_files(lock, me, folder, [&problem](const Finding& finding) {
        problem = finding.problem;
        return problem.empty();
    });
    if (problem.empty()) return true;
    return failure(ErrorCode::kRefused,
                   (folder / kKeystoreFolder).string() + " contains other keys: move it away (" + problem + ")");
}

Result<void> store_shares(const Ceremony& ceremony, const fs::path& folder, const Progress& progress) {
    const fs::path draft = folder / (std::string{kKeystoreFolder} + ".new");
    std::error_code error;
    fs::remove_all(draft, error);
    HOLDFAST_TRY(write_shares(ceremony.shares(), draft, progress));
    HOLDFAST_TRY(sync_files_in(folder.string()));
    fs::rename(draft, folder / kKeystoreFolder, error);
    if (error) return failure(ErrorCode::kIo, "cannot rename " + draft.string() + ": " + error.message());
    return sync_files_in(folder.string());
}

}  // namespace

Result<void> write_ceremony_key(const SecretKey& key, const fs::path& folder) {
    std::string digits = to_hex(key.view().data(), SecretKey::kSize) + "\n";
    auto written = write_private_file((folder / kCeremonyKeyFile).string(), digits);
    OPENSSL_cleanse(digits.data(), digits.size());
    return written;
}

Result<std::optional<SecretKey>> read_ceremony_key(const fs::path& folder) {
    const std::string file = (folder / kCeremonyKeyFile).string();
    auto digits = read_file(file, 1024);
    if (!digits && digits.error().code == ErrorCode::kNotFound) return std::optional<SecretKey>{};
    if (!digits) return digits.error();
    std::string& text = digits.value();
    SecretKey key;
    const auto parsed = from_hex(std::string_view{text}.substr(0, text.find('\n')), key.writable().data(), SecretKey::kSize);
    OPENSSL_cleanse(text.data(), text.size());
    if (!parsed) return failure(ErrorCode::kMalformed, file + " is damaged: create a new identity and a new plan");
    return std::optional<SecretKey>{std::move(key)};
}

Result<void> delete_ceremony_key(const fs::path& folder) {
    const std::string file = (folder / kCeremonyKeyFile).string();
    std::error_code error;
    fs::remove(file, error);
    if (error) return failure(ErrorCode::kIo, "cannot delete " + file + ": " + error.message() + "; delete it manually");
    return success();
}

Result<void> store_dkg_message(const Ceremony& ceremony, std::string_view message, const DkgMessageFolder& messages,
                               const fs::path& folder) {
    if (ceremony.has_complained()) {
        HOLDFAST_TRY(delete_ceremony_key(folder));
    }
    return messages.keep(message);
}

Result<void> store_node(const Ceremony& ceremony, std::size_t me, const ClusterLock* old, const fs::path& folder,
                        const Progress& progress) {
    const ClusterLock& lock = *ceremony.lock();
    const std::string lock_file = (folder / kLockFile).string();
    const std::string lock_text = render_lock(lock);
    if (const auto existing = read_file(lock_file, kLockBytesMax)) {
        if (existing.value() == lock_text) return success();
        return failure(ErrorCode::kRefused, lock_file + " belongs to another cluster");
    }
    // This file keeps the node from starting until its protectors have the old shares' slashing-protection data.
    if (old != nullptr) {
        HOLDFAST_TRY(write_private_file((folder / kOldLockFile).string(), render_lock(*old)));
    }
    HOLDFAST_TRY(const bool is_present, has_shares(lock, me, folder));
    if (!is_present) {
        HOLDFAST_TRY(store_shares(ceremony, folder, progress));
    }
    const std::vector<ClusterNode> nodes = ceremony.nodes();
    HOLDFAST_TRY(write_private_file((folder / kIdentityFile).string(), render_nodes({&nodes[me], 1})));
    HOLDFAST_TRY(write_private_file((folder / kNodesFile).string(), render_nodes(nodes)));
    return write_private_file(lock_file, lock_text);
}

Result<void> store_deposits(const ClusterLock& lock, const fs::path& folder, std::size_t first) {
    for (std::size_t i = 0; i < lock.validators.back().deposits.size(); ++i) {
        const DepositFile file = render_deposits(lock, i, first);
        HOLDFAST_TRY(write_private_file((folder / file.name).string(), file.json));
    }
    return success();
}

}  // namespace holdfast::distributed
