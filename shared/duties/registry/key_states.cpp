#include "shared/duties/registry/key_states.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "shared/base/file.hpp"

namespace holdfast::duties {

namespace {

constexpr int kEpochsUntilKeyHasLeft = 2;
constexpr std::size_t kExpectedKeysBytesMax = 256U << 20U;

}  // namespace

std::string render_expected_keys(const std::vector<ExpectedKey>& keys) {
    std::string text;
    for (const ExpectedKey& one : keys) text.append(to_hex(one.key)).append(one.remote ? " remote\n" : " local\n");
    return text;
}

Result<std::vector<ExpectedKey>> parse_expected_keys(std::string_view text) {
    std::vector<ExpectedKey> keys;
    std::istringstream words{std::string{text}};
    for (std::string hex, source; words >> hex;) {
        const Result<PublicKey> key = parse_hex<PublicKey>(hex);
        if (!key || !(words >> source) || (source != "local" && source != "remote")) {
            return failure(ErrorCode::kMalformed,
                           "entry " + std::to_string(keys.size() + 1) + ": expected a public key, and local or remote");
        }
        keys.push_back({key.value(), source == "remote"});
    }
    std::ranges::sort(keys, {}, &ExpectedKey::key);
    keys.erase(std::ranges::unique(keys, {}, &ExpectedKey::key).begin(), keys.end());
    return keys;
}

Result<std::vector<ExpectedKey>> read_expected_keys(const std::string& data_dir) {
    const std::string file = data_dir + "/" + kExpectedKeysFile;
    const Result<std::string> text = read_file(file, kExpectedKeysBytesMax);
    if (!text && text.error().code == ErrorCode::kNotFound) return std::vector<ExpectedKey>{};
    if (!text) return text.error();
    Result<std::vector<ExpectedKey>> keys = parse_expected_keys(text.value());
    if (!keys) return with_context(file, keys.error());
    return keys;
}

const ExpectedKey* KeyStates::find(const PublicKey& key) const {
    const auto found = std::ranges::lower_bound(expected_, key, {}, &ExpectedKey::key);
    return found == expected_.end() || found->key != key ? nullptr : &*found;
}

bool KeyStates::on_loaded(const std::vector<PublicKey>& loaded, const Sources& sources, WallTime now) {
    std::vector<ExpectedKey> expected;
    expected.reserve(std::max(loaded.size(), expected_.size()));
    std::map<PublicKey, Missing> missing;
    const auto keep_unloaded = [&](const ExpectedKey& one) {
        const KeyInstruction instruction = sources.instruction(one);
        if (instruction == KeyInstruction::kRemove) return;
        expected.push_back(one);
        if (instruction == KeyInstruction::kDisable) return;
        const auto before = missing_.find(one.key);
        Missing state = before != missing_.end() ? before->second : Missing{.remote = one.remote, .since = now};
        state.loaded = false;
        // Only a start reads the keystores, so nothing can bring this one back.
        state.left = state.left || !one.remote;
        missing.emplace(one.key, state);
    };
    auto old = expected_.begin();
    for (const PublicKey& key : loaded) {
        for (; old != expected_.end() && old->key < key; ++old) keep_unloaded(*old);
        const bool known = old != expected_.end() && old->key == key;
        const auto before = missing_.find(key);
        const bool same_source = known && has_loaded_ && before == missing_.end();
        expected.push_back({key, same_source ? old->remote : sources.is_remote(key)});
        if (known) ++old;
        if (before != missing_.end()) missing.emplace(*before).first->second.loaded = true;
    }
    for (; old != expected_.end(); ++old) keep_unloaded(*old);
    has_loaded_ = true;
    missing_ = std::move(missing);
    std::erase_if(without_history_, [&loaded](const PublicKey& key) { return !std::ranges::binary_search(loaded, key); });
    return std::exchange(expected_, std::move(expected)) != expected_;
}

void KeyStates::on_signers(const std::set<PublicKey>& unlisted, bool all_respond, Duration epoch, SteadyTime now,
                           WallTime date) {
    std::erase_if(missing_, [&unlisted](const auto& entry) { return entry.second.loaded && !unlisted.contains(entry.first); });
    for (const PublicKey& key : unlisted) {
        if (find(key) != nullptr) missing_.try_emplace(key, Missing{.remote = true, .loaded = true, .since = date});
    }
    for (auto& [key, state] : missing_) {
        if (!all_respond) {
            state.denied_since.reset();
            continue;
        }
        if (!state.denied_since) state.denied_since = now;
        state.left = state.left || now - *state.denied_since >= kEpochsUntilKeyHasLeft * epoch;
    }
}

void KeyStates::forget(const std::set<PublicKey>& keys) {
    std::erase_if(expected_, [&keys](const ExpectedKey& one) { return keys.contains(one.key); });
    for (const PublicKey& key : keys) missing_.erase(key);
}

AbsentKeys KeyStates::absent() const {
    AbsentKeys keys;
    for (const auto& [key, state] : missing_) {
        if (state.left || !state.loaded) keys.emplace(key, state.left ? Absence::kLeft : Absence::kMissing);
    }
    for (const PublicKey& key : without_history_) keys.insert_or_assign(key, Absence::kNoHistory);
    return keys;
}

}  // namespace holdfast::duties
