#include "simulator/builder_bids.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "shared/base/text.hpp"
#include "shared/net/url.hpp"
#include "simulator/attestation_json.hpp"
#include "simulator/merkle.hpp"

namespace holdfast::sim {
namespace {

using ethereum::schema::TypePtr;
using ethereum::schema::uint_of;

constexpr std::uint64_t kEntriesMax = 64;      // MAX_BUILDER_ENTRIES
constexpr std::uint64_t kPubkeysMax = 64;      // MAX_BUILDER_PUBKEYS
constexpr std::uint64_t kUrlBytesMax = 2048;   // MAX_BUILDER_URL_SIZE
constexpr std::uint64_t kAuthDataMax = 4096;   // MAX_BUILDER_AUTH_DATA_SIZE
constexpr std::uint64_t kMoreThanP2p = 1'000;  // Gwei
constexpr std::uint64_t kOwnBoost = 100;       // percent
constexpr std::uint64_t kLookaheadEpochs = 2;  // MIN_SEED_LOOKAHEAD + 1

TypePtr auth_type() {
    const TypePtr message =
        ethereum::schema::container({{"data", ethereum::schema::byte_list(kAuthDataMax)}, {"slot", uint_of(8)}});
    return ethereum::schema::container({{"message", message}, {"signature", ethereum::schema::bytes_of(96)}});
}

TypePtr config_type() {
    const TypePtr key = ethereum::schema::bytes_of(48);
    const TypePtr entry = ethereum::schema::container({{"url", ethereum::schema::byte_list(kUrlBytesMax)},
                                                       {"auth", auth_type()},
                                                       {"builder_pubkeys", ethereum::schema::list_of(key, kPubkeysMax)},
                                                       {"max_execution_payment", uint_of(8)},
                                                       {"min_bid", uint_of(8)},
                                                       {"builder_boost_factor", uint_of(8)}});
    return ethereum::schema::container({{"min_bid", uint_of(8)},
                                        {"builder_boost_factor", uint_of(8)},
                                        {"builders", ethereum::schema::list_of(entry, kEntriesMax)}});
}

TypePtr preferences_type() {
    return ethereum::schema::container({{"proposer_pubkey", ethereum::schema::bytes_of(48)},
                                        {"url", ethereum::schema::byte_list(kUrlBytesMax)},
                                        {"auth", auth_type()},
                                        {"max_execution_payment", uint_of(8)}});
}

// In JSON a URL is text, not hexadecimal.
void hex_encode_url(Json::Value& entry) {
    if (!entry.isObject() || !entry["url"].isString()) return;
    const std::string url = entry["url"].asString();
    const Bytes bytes(url.begin(), url.end());
    entry["url"] = to_hex(bytes.data(), bytes.size());
}

BuilderAddress address_of(const Part& entry) {
    const auto part = [&entry](std::initializer_list<std::string_view> path) { return find(*entry.type, entry.bytes, path); };
    const View url = part({"url"}).bytes;
    return {std::string(url.begin(), url.end()),
            {copy(part({"auth", "message", "data"})), Slot{part({"auth", "message", "slot"}).as_uint()}},
            part({"auth", "signature"}).as_bytes<Signature>()};
}

BuilderPreferencesEntry preferences_of(const Part& entry) {
    return {find(*entry.type, entry.bytes, {"proposer_pubkey"}).as_bytes<PublicKey>(), address_of(entry),
            find(*entry.type, entry.bytes, {"max_execution_payment"}).as_uint()};
}

// The bracketed RFC 5952 form, such as [::1]; empty if `text` is not an IPv6 address.
std::string compressed_ipv6(const std::string& text) {
    std::array<std::uint8_t, 16> address{};
    std::array<char, INET6_ADDRSTRLEN> compressed{};
    if (inet_pton(AF_INET6, text.c_str(), address.data()) != 1) return {};
    return std::string{"["} + inet_ntop(AF_INET6, address.data(), compressed.data(), compressed.size()) + "]";
}

double weighted(std::uint64_t gwei, std::uint64_t boost) { return static_cast<double>(gwei) * static_cast<double>(boost); }

}  // namespace

// The root of the byte list is that of a tree of 128 leaves, mixed with the length.
Root root_of(const BuilderRequestAuth& auth) {
    std::vector<Leaf> level(kAuthDataMax / sizeof(Leaf));
    for (std::size_t i = 0; i < auth.data.size(); ++i) level[i / sizeof(Leaf)][i % sizeof(Leaf)] = auth.data[i];
    for (; level.size() > 1; level.resize(level.size() / 2)) {
        for (std::size_t i = 0; i < level.size() / 2; ++i) level[i] = hash_pair(level[2 * i], level[2 * i + 1]);
    }
    return Root{hash_pair(hash_pair(level[0], leaf_of(auth.data.size())), leaf_of(auth.slot.value))};
}

Result<BuilderConfig> read_builder_config(const std::string& body, bool ssz) {
    static const TypePtr kType = config_type();
    Result<Object> object = failure(ErrorCode::kMalformed, "No data submitted");
    if (ssz) {
        object = Object::make(kType, Bytes(body.begin(), body.end()));
    } else if (!body.empty()) {
        HOLDFAST_TRY(Json::Value json, parse_object(body));
        if (json["builders"].isArray()) {
            for (Json::Value& entry : json["builders"]) hex_encode_url(entry);
        }
        object = from_json(kType, json);
    }
    if (!object) return object.error();
    BuilderConfig config{
        object.value().find({"min_bid"}).as_uint(), object.value().find({"builder_boost_factor"}).as_uint(), {}};
    for (const Part& entry : elements(object.value().find({"builders"}))) {
        config.builders.push_back({address_of(entry), find(*entry.type, entry.bytes, {"min_bid"}).as_uint(),
                                   find(*entry.type, entry.bytes, {"builder_boost_factor"}).as_uint()});
    }
    return config;
}

Result<std::vector<Result<BuilderPreferencesEntry>>> read_builder_preferences(const std::string& body, bool ssz,
                                                                              const ChainConfig& config) {
    static const TypePtr kType = preferences_type();
    const std::uint64_t entries_max = kEntriesMax * kLookaheadEpochs * config.slots_per_epoch;
    std::vector<Result<BuilderPreferencesEntry>> entries;
    if (ssz) {
        HOLDFAST_TRY(const Object list,
                     Object::make(ethereum::schema::list_of(kType, entries_max), Bytes(body.begin(), body.end())));
        for (const Part& entry : elements(Part{list.type.get(), list.bytes})) entries.emplace_back(preferences_of(entry));
    } else if (!body.empty()) {
        HOLDFAST_TRY(Json::Value list, parse_array(body));
        for (Json::Value& item : list) {
            hex_encode_url(item);
            const Result<Object> object = from_json(kType, item);
            if (!object) {
                entries.emplace_back(object.error());
            } else {
                entries.emplace_back(preferences_of(Part{kType.get(), object.value().bytes}));
            }
        }
    }
    if (entries.empty()) return failure(ErrorCode::kMalformed, "No data submitted");
    if (entries.size() > entries_max) return failure(ErrorCode::kMalformed, "Too many entries");
    return entries;
}

std::string default_auth_data(const std::string& url) {
    const net::Url parts{url};
    if (!parts.has_scheme()) return {};
    return parts.host_and_port().starts_with('[') ? compressed_ipv6(std::string{parts.host()}) : lower(parts.host());
}

std::optional<std::string> fault_of(const BuilderAddress& address, Slot slot) {
    const std::string expected = default_auth_data(address.url);
    if (expected.empty()) return "builder without a URL";
    if (address.auth.data != Bytes(expected.begin(), expected.end())) return "builder request with other data than agreed";
    if (address.auth.slot != slot) return "builder request for another slot";
    return std::nullopt;
}

std::optional<Bid> best_bid(const BuilderConfig& config, std::uint64_t own_gwei, std::uint64_t offered) {
    std::optional<Bid> best;
    double best_weight = weighted(own_gwei, kOwnBoost);
    const auto consider = [&](std::uint64_t gwei, std::uint64_t min_bid, std::uint64_t boost, const std::string& url) {
        if (gwei < min_bid || weighted(gwei, boost) <= best_weight) return;
        best = Bid{gwei, url};
        best_weight = weighted(gwei, boost);
    };
    consider(offered, config.min_bid, config.boost, "");
    for (const BuilderEntry& entry : config.builders) {
        consider(offered + kMoreThanP2p, entry.min_bid, entry.boost, entry.address.url);
    }
    return best;
}

}  // namespace holdfast::sim
