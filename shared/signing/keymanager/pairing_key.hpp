// An instance's pairing key, with which the two instances of a pair encrypt and authenticate key sync. The secret stays in the
// Keymanager store. Messages use static ECDH on secp256k1, HMAC-SHA256 to derive a key per message, and AES-256-GCM.
// Thread-safe; the functions that take a folder block on the disk.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::keymanager {

inline constexpr const char* kPairingKeyFile = "pairing-key";
// The secret of the approved key, while a growth's secondary has not paired. It is removed with the approval.
inline constexpr const char* kInvitedKeyFile = "invited-pairing-key";

// A message for one purpose does not open for another.
enum class SealPurpose : std::uint8_t { kKeySync, kPendingChanges };

class PairingKey {
public:
    [[nodiscard]] static PairingKey generate();
    // kNotFound if the store has none, kMalformed if it is damaged.
    [[nodiscard]] static Result<PairingKey> load(const std::filesystem::path& store, const char* name = kPairingKeyFile);
    [[nodiscard]] Result<void> save(const std::filesystem::path& store, const char* name = kPairingKeyFile) const;

    // 0x and the compressed point in hexadecimal.
    [[nodiscard]] const std::string& public_key() const { return public_key_; }

    // Returns base64url. kMalformed if `to` is not a public pairing key.
    [[nodiscard]] Result<std::string> encrypt(const std::string& to, std::string_view message,
                                              SealPurpose purpose = SealPurpose::kKeySync) const;
    // kMalformed unless the owner of `from` has encrypted the message for this key.
    [[nodiscard]] Result<std::string> decrypt(const std::string& from, std::string_view encrypted,
                                              SealPurpose purpose = SealPurpose::kKeySync) const;

private:
    ethereum::SecretKey secret_;
    std::string public_key_;

    explicit PairingKey(ethereum::SecretKey secret);
};

// Returns the form of PairingKey::public_key(), or kMalformed.
[[nodiscard]] Result<std::string> parse_pairing_key(std::string_view text);

// The public key that the operator has approved as the next partner's. The instance removes the approval when it has paired.
[[nodiscard]] Result<void> approve_pairing_key(const std::filesystem::path& store, const std::string& key);
// Several keys, the newest first: any archive of a repeated `holdfast setup replace` may be the one that is installed. Earlier
// versions read only the first.
[[nodiscard]] Result<void> write_pairing_approvals(const std::filesystem::path& store, std::vector<std::string> keys);
[[nodiscard]] std::vector<std::string> approved_pairing_keys(const std::filesystem::path& store);
// After a pairing with `key`, only the keys that were approved after it stay approved.
void end_pairing_approval(const std::filesystem::path& store, const std::string& key);

}  // namespace holdfast::keymanager
