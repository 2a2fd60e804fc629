// What the operator wants in blocks, by validator.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/result.hpp"
#include "shared/base/types.hpp"
#include "shared/beacon/messages/proposers.hpp"
#include "shared/signing/key_settings.hpp"

namespace holdfast::duties {

inline constexpr std::uint64_t kGasLimitIfNotTold = 60'000'000;

using ProposerChoice = signing::KeySettings;
using signing::builder_at;
using signing::ExternalBuilder;
using signing::GasLimitSource;
using signing::parse_fee_recipient;
using signing::parse_graffiti;

// Ordered, because a file may hold keys that differ in a few digits only, and those collide in a hash table.
using SettingsByKey = std::map<PublicKey, ProposerChoice>;

// A key's effective settings from Gloas on. With builders disabled, the factor is 0 and the list is empty.
struct BidTerms {
    bool enabled{false};
    std::uint64_t min_bid{0};  // this and the factor: for bids from the p2p network
    std::uint64_t boost_factor{0};
    std::vector<ExternalBuilder> builders{};  // with all terms set
};

class ProposerSettings {
public:
    ProposerChoice otherwise;  // for keys that are not named below
    SettingsByKey by_key{};    // wins, field by field
    std::uint64_t version{0};  // another number after each change
    bool use_builder{false};   // register, and take builders' blocks
    // The beacon nodes are a middleware that sets a block's RANDAO reveal and builder, and before Gloas its fee recipient.
    // These are not checked.
    bool behind_middleware{false};
    // What the nodes of a cluster with shares of the keys have agreed on, signed by the whole keys. Goes before all else: a
    // block that pays whom one operator likes the others don't sign.
    std::unordered_map<PublicKey, beacon::SignedRegistration> agreed{};
    // Percent by which a builder's bid counts; 0 when builders are not used.
    std::uint64_t builder_boost_factor{90};
    // From Gloas on.
    std::vector<ExternalBuilder> builders{};  // asked for bids, beside those that nodes hear of in the network
    std::uint64_t builder_min_bid{0};         // Gwei
    bool builders_chosen{false};              // `builders` is the operator's choice, even if it is empty
    // The gas limits in `by_key` and `otherwise` that come from a settings file or a key folder.
    std::set<PublicKey> gas_limits_from_files{};
    bool default_gas_limit_from_file{false};
    // Fee recipients and registrations are sent only while on duty: the instance on duty may share the beacon nodes, and have
    // other addresses.
    bool prepare_on_duty_only{false};
    // The same for registrations alone, which reach relays that both instances share.
    bool register_on_duty_only{false};

    // None: the key has no duty to propose that could pay anybody; its proposals are still made, a warning says so at start.
    [[nodiscard]] std::optional<Address> fee_recipient(const PublicKey& key) const;
    // The operator's; else the chain's (ethereum::default_gas_limit()); kGasLimitIfNotTold while the chain is unknown.
    [[nodiscard]] std::uint64_t gas_limit(const PublicKey& key, std::optional<std::uint64_t> of_chain) const;
    // For proposer preferences. Before Gloas, a gas limit reaches only builders, and other clients write one into their files
    // even with builders off. Such a value does not take effect until the operator confirms it.
    [[nodiscard]] std::uint64_t target_gas_limit(const PublicKey& key, std::uint64_t of_chain) const;
    [[nodiscard]] std::optional<Root> graffiti(const PublicKey& key) const;  // nothing: the node's own
    [[nodiscard]] bool is_strict_about_fee_recipient(const PublicKey& key) const;
    [[nodiscard]] bool uses_builder(const PublicKey& key) const;
    // It uses MEV-Boost, and the operator has not chosen its builders from Gloas on. An empty list is a choice too.
    [[nodiscard]] bool relies_on_mev_boost(const PublicKey& key) const;
    [[nodiscard]] bool anybody_uses_builders() const;
    [[nodiscard]] std::uint64_t boost_factor(const PublicKey& key) const;
    [[nodiscard]] BidTerms bid_terms(const PublicKey& key) const;
    // A sentence that names the keys of by_key that are not loaded; empty if all are.
    [[nodiscard]] std::string unknown_keys(const std::vector<PublicKey>& loaded) const;
};

struct ProposerFile {
    SettingsByKey by_key{};
    std::vector<PublicKey> disabled{};  // nothing is to be signed for these
    std::vector<ExternalBuilder> builders{};
    ProposerChoice defaults{};            // only a proposer configuration has any
    std::vector<std::string> warnings{};  // settings in it that are ignored
    bool has_values{false};               // see signing::KeyTables
};
// What a TOML file says of single keys, and of builders; `where` names it in sentences. All that is wrong is added to
// `problems`.
//
//   [keys."0x93247f2209abcacf57b75a51dafae777f9dd38bc7053d1af526f220a7489a6d3a2753e5f3e8b1cfe39b56f43611df74a"]
//   fee_recipient = "0x8943545177806ed17b9f23f0a21ee5948ecaa776"
//   gas_limit = 45000000
//   graffiti = "hello"
//   builder = true
//   builder_boost_factor = 100
//   enabled = false                           # nothing is signed for this key
//
//   [[builders]]                              # amounts in Gwei; all but the URL is optional
//   url = "https://builder.example.com"
//   auth_data = "0x1234"
//   builder_pubkeys = ["0x93247f2209abcacf57b75a51dafae777f9dd38bc7053d1af526f220a7489a6d3a2753e5f3e8b1cfe39b56f43611df74a"]
//   max_execution_payment = 0
//   min_bid = 10000000
//   boost_factor = 100
[[nodiscard]] ProposerFile parse_proposer_file(std::string_view text, const std::string& where, Problems& problems);
// The same of the file at `path`, for --proposer-settings; it may also be a proposer configuration
// (signing/proposer_config.hpp). Blocks on the disk.
[[nodiscard]] ProposerFile read_proposer_file(const std::string& path, Problems& problems);

}  // namespace holdfast::duties
