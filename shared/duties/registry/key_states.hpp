// The life cycle of an instance's keys (invariants S2 and S4). It is the same for every source, which only says how to sign.
//
//   available -> missing   its source lacks it
//   missing   -> left      a keystore at once; a remote key once all signers have responded without it for two epochs
//   both      -> available its source has it again; after it had left, it counts as imported
//   any       -> forgotten the operator has deleted it, or removed it from the list of remote keys
//
// A key is expected from its first load until it is forgotten, also across restarts. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/result.hpp"
#include "shared/base/time.hpp"
#include "shared/base/types.hpp"

namespace holdfast::duties {

// Why an expected key that is enabled must not be asked to sign.
enum class Absence : std::uint8_t {
    kMissing,    // it still counts as permitted to sign here, so proof of a second signer halts all keys
    kLeft,       // such proof halts only this key
    kNoHistory,  // its slashing-protection data is incomplete; it is treated as a key that has left
};
using AbsentKeys = std::map<PublicKey, Absence>;

struct ExpectedKey {
    PublicKey key;
    bool remote{false};
    friend bool operator==(const ExpectedKey&, const ExpectedKey&) = default;
};

// In the data directory. Each line has a public key, a space, and "local" or "remote".
inline constexpr const char* kExpectedKeysFile = "expected-keys.list";
[[nodiscard]] std::string render_expected_keys(const std::vector<ExpectedKey>& keys);
// The result is sorted.
[[nodiscard]] Result<std::vector<ExpectedKey>> parse_expected_keys(std::string_view text);
// Blocks on the disk. A missing file has no keys.
[[nodiscard]] Result<std::vector<ExpectedKey>> read_expected_keys(const std::string& data_dir);

// What the operator has said about a key.
enum class KeyInstruction : std::uint8_t { kUse, kDisable, kRemove };

class KeyStates {
public:
    struct Sources {
        std::function<bool(const PublicKey&)> is_remote;                // of a loaded key
        std::function<KeyInstruction(const ExpectedKey&)> instruction;  // of any other
    };
    struct Missing {
        bool remote{false};
        bool loaded{false};  // it is still among the signer's keys, but the latest lists lack it
        bool left{false};
        WallTime since{};
        std::optional<SteadyTime> denied_since{};  // by every signer
    };

    // `stored` is sorted.
    explicit KeyStates(std::vector<ExpectedKey> stored = {}) : expected_{std::move(stored)} {}

    // `loaded`: the enabled keys of all sources, sorted. Returns whether expected() has changed.
    bool on_loaded(const std::vector<PublicKey>& loaded, const Sources& sources, WallTime now);
    // Call after on_loaded(), and once a slot. `unlisted`: the loaded keys that no signer's latest list has. `all_respond`: no
    // signer is silent, or has only an empty list.
    void on_signers(const std::set<PublicKey>& unlisted, bool all_respond, Duration epoch, SteadyTime now, WallTime date);
    // For keys that are not loaded, and will have no duties here again.
    void forget(const std::set<PublicKey>& keys);
    void set_without_history(std::set<PublicKey> keys) { without_history_ = std::move(keys); }

    [[nodiscard]] const std::vector<ExpectedKey>& expected() const { return expected_; }
    // Null for a key that is not expected.
    [[nodiscard]] const ExpectedKey* find(const PublicKey& key) const;
    // Of the enabled keys.
    [[nodiscard]] const std::map<PublicKey, Missing>& missing() const { return missing_; }
    [[nodiscard]] const std::set<PublicKey>& without_history() const { return without_history_; }
    // A key that is still loaded is tried until it has left, because a signer's list may be wrong.
    [[nodiscard]] AbsentKeys absent() const;

private:
    std::vector<ExpectedKey> expected_;  // sorted
    std::map<PublicKey, Missing> missing_;
    std::set<PublicKey> without_history_;
    bool has_loaded_{false};  // until then, a key may have another source than the stored one
};

}  // namespace holdfast::duties
