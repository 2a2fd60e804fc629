// The files of a DKG participant. Its folder starts with an ENR private key, a certificate and the ceremony key, and ends
// as an ordinary node folder (node_folder.hpp). Blocks on the disk.
#pragma once

#include <filesystem>
#include <optional>
#include <string_view>

#include "distributed/dkg/ceremony.hpp"
#include "distributed/dkg/message_folder.hpp"
#include "shared/base/progress.hpp"
#include "shared/base/result.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

// The seed of all of a node's DKG secrets. It is deleted at the end, so that recorded messages cannot be decrypted with files
// stolen later.
inline constexpr const char* kCeremonyKeyFile = "ceremony-key";

[[nodiscard]] Result<void> write_ceremony_key(const ethereum::SecretKey& key, const std::filesystem::path& folder);
// Returns nullopt if the file does not exist.
[[nodiscard]] Result<std::optional<ethereum::SecretKey>> read_ceremony_key(const std::filesystem::path& folder);
[[nodiscard]] Result<void> delete_ceremony_key(const std::filesystem::path& folder);

// Stores a message that `ceremony` has accepted; call it before sending the message. If this node has complained, deletes the
// ceremony key first: see Ceremony::has_complained().
[[nodiscard]] Result<void> store_dkg_message(const Ceremony& ceremony, std::string_view message,
                                             const DkgMessageFolder& messages, const std::filesystem::path& folder);

// Writes the shares, nodes.toml, a resharing's old lock, and last the lock, whose presence means that all files are durable.
// Safe to repeat. kRefused: the folder holds other keys.
[[nodiscard]] Result<void> store_node(const Ceremony& ceremony, std::size_t me, const ClusterLock* old,
                                      const std::filesystem::path& folder, const Progress& progress);
// Writes the deposit data files of the validators from position `first` on. Call it only after all nodes have stored their
// shares.
[[nodiscard]] Result<void> store_deposits(const ClusterLock& lock, const std::filesystem::path& folder, std::size_t first = 0);

}  // namespace holdfast::distributed
