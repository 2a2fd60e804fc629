// The log lines for one change of keys or settings: who made it, for which keys, and the old and new value. Keys with the same
// old and new value share a line. No line contains a secret.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::keymanager {

class ChangeLog {
public:
    // A key's stored settings, and those that apply to it.
    struct Settings {
        signing::KeySettings stored{};
        signing::KeySettings effective{};
    };

    // `caller` follows "Changed by".
    explicit ChangeLog(std::string caller) : caller_{std::move(caller)} {}

    // All of these ignore what has not changed. `key` may be kDefaultsKey.
    void add(const PublicKey& key, std::string_view name, std::string_view before, std::string_view after);
    void add(const PublicKey& key, const signing::KeySettings& before, const signing::KeySettings& after);
    // For a change of the stored settings. Where none is stored, the value that applies instead is shown.
    void add_stored(const PublicKey& key, const Settings& before, const Settings& after);
    // `before` may be null.
    void add_state(const PublicKey& key, const KeyRow* before, KeyState after);
    void add_alarms(const AlarmValues& before, const AlarmValues& after);

    [[nodiscard]] std::vector<std::string> lines() const;
    void write() const;

private:
    std::string caller_;
    std::map<std::string, std::vector<PublicKey>> keys_;  // by the description of their change
};

}  // namespace holdfast::keymanager
