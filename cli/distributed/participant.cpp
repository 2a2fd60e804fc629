#include "cli/distributed/participant.hpp"

#include <openssl/crypto.h>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/dkg/node_files.hpp"
#include "distributed/lock/enr.hpp"
#include "distributed/lock/node_folder.hpp"
#include "distributed/p2p/http_transport.hpp"
#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;
using ethereum::SecretKey;

// Returns the folder's existing key, otherwise the old node's, otherwise a new one.
Result<SecretKey> find_or_create_enr_key(const std::string& old, const fs::path& folder) {
    std::error_code error;
    if (fs::exists(folder / distributed::kEnrKeyFile, error)) {
        HOLDFAST_TRY(SecretKey existing, distributed::read_enr_key(folder));
        if (old.empty()) return existing;
        HOLDFAST_TRY(const SecretKey wanted, distributed::read_enr_key(old));
        if (std::ranges::equal(existing.view(), wanted.view())) return existing;
        return failure(ErrorCode::kInvalidArgument,
                       folder.string() + " has a different ENR private key than " + old + ": use a new folder");
    }
    SystemRandom random;
    SecretKey key = distributed::make_enr_key(random);
    if (!old.empty()) {
        HOLDFAST_TRY(key, distributed::read_enr_key(old));
    }
    HOLDFAST_TRY(distributed::write_enr_key(key, folder));
    return key;
}

// The old node's entry of nodes.toml.
Result<distributed::ClusterNode> read_old_link(const std::string& old) {
    HOLDFAST_TRY(const distributed::NodeFolder folder, distributed::open_node_folder(old));
    if (std::error_code error; !fs::exists(folder.path / distributed::kNodesFile, error))
        return failure(ErrorCode::kNotFound, old + " has no " + distributed::kNodesFile + ": give this node's --url");
    HOLDFAST_TRY(const distributed::TransportSettings settings, distributed::read_transport_settings(folder));
    return settings.nodes[folder.node];
}

Result<void> copy_certificate(const fs::path& from, const fs::path& to) {
    HOLDFAST_TRY(std::string pem, read_file((from / distributed::kLinkFile).string(), 64U << 10U));
    Result<void> written = write_private_file((to / distributed::kLinkFile).string(), pem);
    OPENSSL_cleanse(pem.data(), pem.size());
    return written;
}

}  // namespace

Result<void> make_participant(const NodeLinkOptions& link_options, const std::string& old, WallTime now,
                              const fs::path& folder) {
    distributed::Participant participant;
    distributed::ClusterNode& link = participant.link;
    const bool keeps_link = link_options.urls.empty();
    if (keeps_link) {
        HOLDFAST_TRY(link, read_old_link(old));
    } else {
        link.urls = link_options.urls;
        link.crashes_only = !link_options.fault_model.empty();
    }
    std::error_code error;
    fs::create_directories(folder, error);
    if (!error) fs::permissions(folder, fs::perms::owner_all, error);
    if (error) return failure(ErrorCode::kIo, "cannot create the folder " + folder.string() + ": " + error.message());
    HOLDFAST_TRY(const SecretKey enr_key, find_or_create_enr_key(old, folder));
    SystemRandom random;
    const SecretKey ceremony_key = ethereum::make_key(random);
    HOLDFAST_TRY(distributed::write_ceremony_key(ceremony_key, folder));
    participant.record = distributed::make_record(enr_key.view());
    participant.exchange = ethereum::secp256k1_public_key(distributed::exchange_secret(ceremony_key).view());
    if (link.tls() && keeps_link) {
        HOLDFAST_TRY(copy_certificate(old, folder));
    } else if (link.tls()) {
        const std::string name = distributed::link_name(ethereum::secp256k1_public_key(enr_key.view()));
        HOLDFAST_TRY(link.certificate, make_link_certificate(name, link.urls, now, folder));
    }
    link.signature = distributed::sign_identity(participant, enr_key.view());
    return write_private_file((folder / distributed::kIdentityFile).string(), distributed::render_identity(participant));
}

}  // namespace holdfast::cli
