// Parses Keymanager API request bodies, as specified and as tools send them. Pure; parse large bodies on a worker thread.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "instance/keymanager/manager.hpp"
#include "shared/base/result.hpp"

namespace holdfast::keymanager {

// Per request. Some tools send all their keys at once.
inline constexpr std::size_t kKeysMax = 10'000;

struct KeystoresRequest {
    std::vector<EncryptedKey> keys{};
    std::string history{};                                 // empty: none
    std::map<PublicKey, signing::KeySettings> settings{};  // only from `holdfast keys add`
};
// {"keystores": [...], "passwords": [...], "slashing_protection": ...}. The keystores and the slashing-protection data
// may be strings that contain JSON, or objects. Fails with kMalformed.
[[nodiscard]] Result<KeystoresRequest> parse_keystores(std::string_view body);

// The same, with "settings": {PUBKEY: {...}} in the form of write_settings().
[[nodiscard]] Result<KeystoresRequest> parse_keystores_with_settings(std::string_view body);

// {"remote_keys": [{"pubkey": ..., "url": ...}]}
[[nodiscard]] Result<std::vector<RemoteKey>> parse_remote_keys(std::string_view body);

// {"pubkeys": [...]}. The keys are returned unparsed.
[[nodiscard]] Result<std::vector<std::string>> parse_pubkeys(std::string_view body);

}  // namespace holdfast::keymanager
