#include "distributed/lock/node_folder.hpp"

#include <openssl/crypto.h>

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "distributed/lock/deposit_file.hpp"
#include "distributed/lock/enr.hpp"
#include "shared/base/file.hpp"
#include "shared/base/new_files.hpp"
#include "shared/base/resource_limits.hpp"
#include "shared/signing/keystore.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::distributed {
namespace {

namespace fs = std::filesystem;
using ethereum::SecretKey;

constexpr std::size_t kKeyFileBytesMax = 1024;

// Checks that the folder has exactly the shares that the lock assigns to this node.
void check_keystores(const ClusterLock& lock, std::size_t node, const fs::path& folder, const Report& report) {
    signing::KeystoreSource source;
    source.keystores = folder;
    source.threads = usable_cpus();
    source.beside_others = true;
    const auto load = signing::load_keystores(source, {});
    if (!load) {
        report({folder.string(), load.error().message});
        return;
    }
    std::unordered_set<PublicKey> found{load.value().loaded.keys.begin(), load.value().loaded.keys.end()};
    for (const DistributedValidator& validator : lock.validators) {
        const PublicKey& share = validator.public_shares[node];
        const bool is_present = found.erase(share) > 0;
        const std::string missing = "no keystore has the share " + to_hex(share);
        if (!report({folder.string() + ": the share of " + to_short_hex(validator.key), is_present ? "" : missing})) return;
    }
    for (const PublicKey& other : found) {
        if (!report({folder.string(), to_hex(other) + " is not a share of this node"})) return;
    }
}

Result<void> make_folder(const fs::path& path) {
    std::error_code error;
    fs::create_directories(path, error);
    for (const fs::path& made : {path, path.parent_path()}) {
        if (!error) fs::permissions(made, fs::perms::owner_all, error);
    }
    if (!error) return success();
    return failure(ErrorCode::kIo, "cannot create the folder " + path.string() + ": " + error.message());
}

// The password is long and random, so a cheap key derivation is enough.
Result<void> write_keystore(const SecretKey& share, const fs::path& stem) {
    SystemRandom random;
    SecretKey bytes = ethereum::make_key(random);
    std::string password = to_hex(bytes.view().data(), SecretKey::kSize).substr(2);
    Result<void> done = write_new_file(stem.string() + ".txt", password);
    if (done) {
        const auto derivation = signing::KeyDerivation::kPbkdf2;
        done = write_new_file(stem.string() + ".json", signing::encrypt_keystore(share.view(), password, derivation, true));
    }
    OPENSSL_cleanse(password.data(), password.size());
    return done;
}

// One file per amount, as the launchpad expects.
Result<void> write_deposits(const ClusterLock& lock, const fs::path& folder) {
    for (std::size_t i = 0; i < lock.validators.front().deposits.size(); ++i) {
        const DepositFile file = render_deposits(lock, i);
        HOLDFAST_TRY(write_new_file((folder / file.name).string(), file.json));
    }
    return success();
}

}  // namespace

Result<SecretKey> read_enr_key(const fs::path& folder) {
    const fs::path file = folder / kEnrKeyFile;
    HOLDFAST_TRY(std::string text, read_text_file(file.string(), kKeyFileBytesMax));
    std::string_view digits = text;
    while (digits.ends_with('\n') || digits.ends_with('\r') || digits.ends_with(' ')) digits.remove_suffix(1);
    SecretKey key;
    const Result<void> parsed = from_hex(digits, key.writable().data(), SecretKey::kSize);
    OPENSSL_cleanse(text.data(), text.size());
    if (!parsed || !ethereum::check_secp256k1_secret(key.view()))
        return failure(ErrorCode::kMalformed, file.string() + " does not contain an ENR private key (64 hexadecimal digits)");
    return key;
}

Result<std::size_t> find_node(const ClusterLock& lock, const fs::path& folder) {
    const fs::path file = folder / kEnrKeyFile;
    HOLDFAST_TRY(const SecretKey key, read_enr_key(folder));
    const auto public_key = ethereum::secp256k1_public_key(key.view());
    for (std::size_t i = 0; i < lock.definition.operators.size(); ++i) {
        const auto named = key_of_record(lock.definition.operators[i].enr);
        if (named && named.value() == public_key) return i;
    }
    return failure(ErrorCode::kRefused, file.string() + " matches no node in " + (folder / kLockFile).string());
}

Result<NodeFolder> open_node_folder(const fs::path& path) {
    const std::string file = (path / kLockFile).string();
    std::error_code error;
    if (!fs::exists(file, error) && fs::exists(path / "node0" / kLockFile, error)) {
        return failure(ErrorCode::kNotFound,
                       path.string() + " contains several nodes: name one of them, such as " + (path / "node0").string());
    }
    HOLDFAST_TRY(ClusterLock lock, read_lock(file));
    if (const auto verified = verify_lock(lock); !verified) return with_context(file, verified.error());
    HOLDFAST_TRY(const std::size_t node, find_node(lock, path));
    return NodeFolder{path, std::move(lock), node};
}

void check_node_files(const ClusterLock& lock, std::size_t node, const fs::path& folder, const Report& report) {
    bool wanted = true;
    const Report passed_on = [&](const Finding& finding) { return wanted = wanted && report(finding); };
    std::error_code error;
    if (fs::exists(folder / kKeystoreFolder, error)) check_keystores(lock, node, folder / kKeystoreFolder, passed_on);
    std::vector<fs::path> deposits;
    for (const auto& entry : fs::directory_iterator{folder, error}) {
        if (entry.path().filename().string().starts_with(kDepositFileHead)) deposits.push_back(entry.path());
    }
    std::ranges::sort(deposits);
    for (const fs::path& file : deposits) {
        const auto text = read_text_file(file.string(), kLockBytesMax);
        const auto checked = text ? check_deposits(lock, text.value()) : Result<void>{text.error()};
        if (!passed_on({file.string(), checked ? "" : checked.error().message})) return;
    }
}

Result<void> write_enr_key(const SecretKey& secret, const fs::path& folder) {
    std::string key = to_hex(secret.view().data(), SecretKey::kSize).substr(2);
    Result<void> written = write_new_file((folder / kEnrKeyFile).string(), key);
    OPENSSL_cleanse(key.data(), key.size());
    return written;
}

Result<void> write_shares(std::span<const SecretKey> shares, const fs::path& folder, const Progress& progress) {
    HOLDFAST_TRY(make_folder(folder));
    for (std::size_t i = 0; i < shares.size(); ++i) {
        HOLDFAST_TRY(write_keystore(shares[i], folder / ("keystore-" + std::to_string(i))));
        if (progress) progress(i + 1, shares.size());
    }
    return success();
}

Result<void> write_cluster(const DealtCluster& cluster, const fs::path& folder, bool deposits, const Progress& progress) {
    const std::string lock = render_lock(cluster.lock);
    const std::size_t validators = cluster.lock.validators.size();
    for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
        const fs::path node = folder / ("node" + std::to_string(i));
        const Progress of_node = [&](std::size_t done, std::size_t /*of*/) {
            if (progress) progress(i * validators + done, cluster.nodes.size() * validators);
        };
        HOLDFAST_TRY(write_shares(cluster.nodes[i].shares, node / kKeystoreFolder, of_node));
        HOLDFAST_TRY(write_enr_key(cluster.nodes[i].enr_key, node));
        HOLDFAST_TRY(write_new_file((node / kLockFile).string(), lock));
        if (!deposits) continue;
        HOLDFAST_TRY(write_deposits(cluster.lock, node));
    }
    return sync_files_in(folder.string());
}

}  // namespace holdfast::distributed
