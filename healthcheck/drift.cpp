#include "healthcheck/drift.hpp"

#include <algorithm>
#include <utility>

#include "shared/base/release.hpp"
#include "shared/ethereum/hash.hpp"

namespace holdfast::healthcheck {

namespace {

// A digest as people compare it: its beginning.
std::string brief(const std::string& digest) {
    constexpr std::size_t kShown = 10;
    if (digest.empty()) return "none";
    return digest.size() <= kShown ? digest : digest.substr(0, kShown) + "..";
}

std::string sentence(const char* what, const std::string& here, const std::string& primary) {
    return std::string{what} + ": " + here + " at the secondary, " + primary + " at the primary";
}

// "0.1.0" of "0.1.0+46d078f".
std::string release_of(const std::string& version) { return version.substr(0, version.find('+')); }

std::string keys_sentence(const Configuration& here, const Configuration& primary) {
    if (here.key_count != primary.key_count) {
        return sentence("validator keys", std::to_string(here.key_count), std::to_string(primary.key_count));
    }
    return "validator keys: " + std::to_string(here.key_count) + " on both instances, but the keys differ";
}

}  // namespace

std::string digest_of_keys(std::vector<PublicKey> keys) {
    std::ranges::sort(keys);
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
    std::vector<std::uint8_t> all;
    all.reserve(keys.size() * PublicKey::kSize);
    for (const PublicKey& key : keys) all.insert(all.end(), key.bytes.begin(), key.bytes.end());
    return to_hex(ethereum::sha256(all));
}

std::string digest_of_fee_recipients(const std::map<PublicKey, std::optional<Address>>& recipients) {
    std::vector<std::uint8_t> all;
    for (const auto& [key, recipient] : recipients) {
        const Address paid = recipient.value_or(Address{});
        all.insert(all.end(), key.bytes.begin(), key.bytes.end());
        all.insert(all.end(), paid.bytes.begin(), paid.bytes.end());
    }
    return to_hex(ethereum::sha256(all));
}

std::vector<Difference> differences(const Configuration& here, const Configuration& primary,
                                    const std::vector<std::string>& accepted) {
    // No option accepts this difference, and nothing else can be compared with such a release.
    if (is_unsupported_release(primary.version))
        return {{describe_unsupported_release("the primary", primary.version), false, true}};
    std::vector<Difference> found;
    const auto is_accepted = [&](const char* name) {
        return std::ranges::any_of(accepted, [&](const std::string& said) { return is_drift(name, said); });
    };
    const auto add = [&](const char* name, bool same, bool grave, std::string text) {
        if (!same) found.push_back({std::move(text), is_accepted(name), grave});
    };
    const auto setting_sentence = [&](const char* name, const char* what, std::string Configuration::*digest) {
        const auto example = here.examples.find(name);
        if (example != here.examples.end()) return std::string{what} + ": " + example->second;
        return sentence(what, "digest " + brief(here.*digest), "digest " + brief(primary.*digest));
    };
    const bool same_keys = here.keys == primary.keys && here.key_count == primary.key_count;
    const auto add_setting = [&](const char* name, const char* what, std::string Configuration::*digest, bool warning) {
        // With other keys the digests always differ, so only an example shows a difference.
        const bool comparable = same_keys || here.examples.contains(name);
        if (!comparable || (here.*digest).empty() || (primary.*digest).empty() || here.*digest == primary.*digest) return;
        found.push_back({setting_sentence(name, what, digest), is_accepted(name), false, warning});
    };
    add("cluster", here.cluster == primary.cluster, true, sentence("cluster id", brief(here.cluster), brief(primary.cluster)));
    add("chain", here.chain == primary.chain, true,
        sentence("chain (genesis validators root)", brief(here.chain), brief(primary.chain)));
    add("keys", same_keys, false, keys_sentence(here, primary));
    add_setting("fee_recipients", "fee recipients", &Configuration::fee_recipients, false);
    add_setting("builder", "builder settings", &Configuration::builder, true);
    add_setting("gas_limit", "gas limits", &Configuration::gas_limit, true);
    add_setting("graffiti", "graffiti", &Configuration::graffiti, true);
    add("threshold", here.threshold == primary.threshold || !here.threshold_explicit || !primary.threshold_explicit, false,
        sentence("beacon node threshold", std::to_string(here.threshold), std::to_string(primary.threshold)));
    const bool same_release = release_of(here.version) == release_of(primary.version);
    // Only a warning: a package upgrade changes one machine at a time, and needs a ready secondary to restart the primary.
    if (!same_release)
        found.push_back({sentence("version", here.version, primary.version), is_accepted("version"), false, true});
    // Builds of one release can pair, so the difference is shown and always accepted.
    if (same_release && here.version != primary.version) {
        found.push_back({sentence("build", here.version, primary.version), true, false});
    }
    return found;
}

std::string obstacle(const std::vector<Difference>& differences) {
    std::string all;
    for (const Difference& difference : differences) {
        if (difference.blocks()) all += (all.empty() ? "configuration differs from the primary: " : "; ") + difference.sentence;
    }
    return all;
}

std::size_t keys_missing_here(const Configuration& here, const Configuration& primary,
                              const std::vector<std::string>& accepted) {
    if (std::ranges::any_of(accepted, [](const std::string& said) { return is_drift("keys", said); })) return 0;
    // A primary that knows of our disabled and deleted keys has stopped counting them.
    const std::size_t ours = here.key_count + (primary.peer_excluded == here.excluded ? 0 : here.excluded_count);
    return primary.key_count - std::min(primary.key_count, ours);
}

const std::vector<std::string>& drift_names() {
    static const std::vector<std::string> kNames{"cluster",   "chain",    "keys",      "fee_recipients", "builder",
                                                 "gas_limit", "graffiti", "threshold", "version"};
    return kNames;
}

bool is_drift(std::string_view name, std::string said) {
    std::ranges::replace(said, '-', '_');
    return said == name;
}

}  // namespace holdfast::healthcheck
