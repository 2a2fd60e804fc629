// EIP-2335 keystores, version 4: scrypt or PBKDF2-HMAC-SHA256, SHA-256 checksum, AES-128-CTR. Blocking and
// slow by design: on a worker thread. Thread-safe. What a hostile file could make large (memory, rounds) is bounded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/signing/key_vault.hpp"

namespace holdfast::signing {

// The secret of the keystore in `json`. kRefused: wrong password. kMalformed: not such a keystore, with what is wrong. The
// secret is checked against the file's public key where it names one.
[[nodiscard]] Result<Secret> decrypt_keystore(std::string_view json, std::string_view password);

struct UnverifiedSecret {
    Secret secret;
    bool ordinary{false};  // see JsonFacts
};
// The same without the comparison with the public key, which is faster for many keys at once.
[[nodiscard]] Result<UnverifiedSecret> decrypt_unverified(std::string_view json, std::string_view password);

// The keys of a wallet as Prysm keeps it: EIP-2335's encryption over a list of them. Failures as above.
[[nodiscard]] Result<std::vector<Secret>> decrypt_wallet(std::string_view json, std::string_view password);

// The text of a file that has the same encryption on its top level, as SSV's operators keep their keys. Failures as above.
[[nodiscard]] Result<std::vector<std::uint8_t>> decrypt_text_file(std::string_view json, std::string_view password);

// What tools and people keep in files of JSON among their keys.
enum class JsonKind : std::uint8_t {
    kKeystore,       // also one that is broken: what is wrong with it is said when it is opened
    kWallet,         // Prysm's
    kShare,          // of a key that several signers have together
    kRemoteKey,      // a public key, and where its signer is
    kSomethingElse,  // deposits, signed exits, settings, ...
};
struct JsonFacts {
    JsonKind kind{JsonKind::kKeystore};
    std::optional<PublicKey> named;  // the public key that the file names
    bool ordinary{false};  // a keystore whose derivation is slow, but costs no more than that of the deposit tools' keystores
};
[[nodiscard]] JsonFacts look_at_json(std::string_view json);

enum class KeyDerivation { kScrypt, kPbkdf2 };
// `light`: few rounds, for passwords that nobody can guess (random ones), and for test chains.
[[nodiscard]] std::string encrypt_keystore(SecretView secret, std::string_view password, KeyDerivation derivation, bool light);
// One keystore per key, with the deposit tools' scrypt parameters. They share a salt, so that the slow derivation runs once;
// with one password, separate salts would not slow a guess down. Each has its own IV.
[[nodiscard]] std::vector<std::string> encrypt_keystores(const KeyVault& vault, std::string_view password);

// The password as EIP-2335 wants it: NFKD, control codes taken out. Plain ASCII stays as it is; text whose NFKD form we can't
// make is kInvalidArgument.
[[nodiscard]] Result<std::string> normalise_password(std::string_view password);

}  // namespace holdfast::signing
