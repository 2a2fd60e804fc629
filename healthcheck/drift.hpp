// Do both instances do the same? What must be equal is told as digests in the health document, and compared by the secondary.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shared/base/types.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::healthcheck {

struct Configuration {
    std::string cluster;  // the cluster's id
    std::string chain;    // genesis validators root
    std::string keys;     // digest of the sorted public keys
    std::size_t key_count{0};
    std::string fee_recipients;  // digest of what each key pays to
    std::size_t threshold{0};    // of beacon nodes
    std::string version;
    // Digests of the other block settings. Empty ones are not compared.
    std::string builder{};
    std::string gas_limit{};
    std::string graffiti{};
    // By drift name: a validator whose setting differs from the primary's, with both values. Not in the health document.
    std::map<std::string, std::string> examples{};
    bool threshold_explicit{false};  // set by the operator, not derived from the number of beacon nodes
    // Digests of the keys that are disabled or deleted at this instance, and of what it knows of the other instance's. Empty
    // until the keys are loaded.
    std::string excluded{};
    std::string peer_excluded{};
    std::size_t excluded_count{0};  // not in the health document
    std::string last_fork{};        // for fork_gap.hpp. Empty until it is known.
    friend bool operator==(const Configuration&, const Configuration&) = default;
};

// SHA-256 of the sorted keys, in hex. Independent of their order in the files, and of keys that are there twice.
[[nodiscard]] std::string digest_of_keys(std::vector<PublicKey> keys);

// SHA-256 over the sorted keys, each with what it pays to, in hex. `recipients` has all keys; nothing: nobody is paid.
[[nodiscard]] std::string digest_of_fee_recipients(const std::map<PublicKey, std::optional<Address>>& recipients);

struct Difference {
    std::string sentence;  // "validator keys: 100 at the secondary, 101 at the primary"
    bool accepted{false};  // the operator wants it so
    bool grave{false};     // another protector cluster or chain, or an unsupported release: only these block a takeover
    bool warning{false};   // it is shown, and fails no check

    [[nodiscard]] bool is_tolerated() const { return accepted || warning; }
    [[nodiscard]] bool blocks() const { return grave && !accepted; }
    friend bool operator==(const Difference&, const Difference&) = default;
};

// Empty: the same. `accepted`: of drift_names().
[[nodiscard]] std::vector<Difference> differences(const Configuration& here, const Configuration& primary,
                                                  const std::vector<std::string>& accepted);
// Why a secondary that differs so is not ready: a sentence, or empty.
[[nodiscard]] std::string obstacle(const std::vector<Difference>& differences);
// How many more keys the primary has, apart from those that the operator has removed here on purpose.
[[nodiscard]] std::size_t keys_missing_here(const Configuration& here, const Configuration& primary,
                                            const std::vector<std::string>& accepted);

// What a difference may be accepted of (--accept-drift): the fields above; "keys" covers their count.
[[nodiscard]] const std::vector<std::string>& drift_names();
// Does `said` mean `name`, one of these? Also with '-' for '_', as all other options are written.
[[nodiscard]] bool is_drift(std::string_view name, std::string said);

}  // namespace holdfast::healthcheck
