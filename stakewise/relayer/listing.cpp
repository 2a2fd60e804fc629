#include "stakewise/relayer/listing.hpp"

#include <algorithm>
#include <array>
#include <ctime>

namespace holdfast::relayer {

namespace {

void put_time(Json::Value& entry, WallTime time) {
    const std::time_t seconds = std::chrono::duration_cast<std::chrono::seconds>(time.time_since_epoch()).count();
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    std::array<char, 40> text{};
    std::strftime(text.data(), text.size(), "%Y-%m-%d %H:%M:%S+0000", &parts);
    entry["created_at_timestamp"] = Json::Int64{seconds};
    entry["created_at_string"] = text.data();
}

Json::Value share_indexes(const Validator& validator) {
    Json::Value indexes{Json::arrayValue};
    const PartialSignatureSet* exit = validator.exit();
    if (exit == nullptr) return indexes;
    for (const auto& share : exit->shares) {
        if (validator.has_share(share.first)) indexes.append(Json::UInt64{share.first});
    }
    return indexes;
}

// The next validator indexes, with the shares whose exits were received. Sidecars that do not sign ahead ignore this.
Json::Value next_exits(const Validator& validator) {
    Json::Value all{Json::arrayValue};
    if (validator.known.shares.empty() || !validator.is_signed()) return all;  // the current index has priority
    for (std::uint64_t i = 1; i <= kExitsAhead; ++i) {
        const ValidatorIndex index = validator.requested->index + i;
        Json::Value one;
        one["validator_index"] = Json::UInt64{index.value};
        one["share_indexes_ready"] = Json::Value{Json::arrayValue};
        const auto collected = validator.exits.find(index);
        if (collected != validator.exits.end()) {
            for (const auto& share : collected->second.shares) one["share_indexes_ready"].append(Json::UInt64{share.first});
        }
        all.append(std::move(one));
    }
    return all;
}

constexpr Json::ArrayIndex kNodesMax = 64;

// Errors are recorded in `body`.
std::vector<ethereum::PublicKeyShare> read_claim(Body& body, const Json::Value& list, const Body::Location& location) {
    std::vector<ethereum::PublicKeyShare> claim;
    if (!list.isArray() || list.size() > kNodesMax) {
        body.add_error(location, "expected a list of at most " + std::to_string(kNodesMax) + " public key shares");
        return claim;
    }
    for (Json::ArrayIndex i = 0; i < list.size(); ++i) {
        Body::Location here = location;
        here.emplace_back(i);
        if (!list[i].isObject()) {
            body.add_error(here, "expected an object");
            continue;
        }
        const std::uint64_t index = body.number(list[i], "share_index", here);
        claim.push_back({index, body.bytes<PublicKey>(list[i], "public_key_share", here)});
    }
    std::ranges::sort(claim, {}, &ethereum::PublicKeyShare::index);
    return claim;
}

bool is_listed(const Validator& validator, bool exits_only) {
    return validator.requested && validator.requested->deposit.has_value() != exits_only;
}

}  // namespace

Json::Value validators_value(const Registry& registry) {
    Json::Value value;
    value["validators"] = Json::Value{Json::arrayValue};
    for (const Validator& one : registry.validators()) {
        if (!is_listed(one, false)) continue;
        Json::Value entry;
        entry["vault"] = to_hex(one.known.vault);
        entry["public_key"] = to_hex(one.known.key);
        entry["amount"] = Json::UInt64{one.requested->deposit->amount.value};
        entry["validator_index"] = Json::UInt64{one.requested->index.value};
        entry["validator_type"] = std::string{stakewise::to_string(one.requested->deposit->type)};
        entry["is_signatures_ready"] = one.is_signed();
        entry["share_indexes_ready"] = share_indexes(one);
        entry["exit_indexes"] = next_exits(one);
        put_time(entry, one.requested->first);
        value["validators"].append(std::move(entry));
    }
    return value;
}

Json::Value exits_value(const Registry& registry) {
    Json::Value value;
    value["exits"] = Json::Value{Json::arrayValue};
    for (const Validator& one : registry.validators()) {
        if (!is_listed(one, true)) continue;
        Json::Value entry;
        entry["public_key"] = to_hex(one.known.key);
        entry["validator_index"] = Json::UInt64{one.requested->index.value};
        entry["is_exit_signature_ready"] = one.is_signed();
        entry["share_indexes_ready"] = share_indexes(one);
        put_time(entry, one.requested->first);
        value["exits"].append(std::move(entry));
    }
    return value;
}

bool has_something_to_sign(const Registry& registry, bool exits_only) {
    return std::ranges::any_of(registry.validators(),
                               [exits_only](const Validator& one) { return is_listed(one, exits_only) && !one.is_signed(); });
}

Json::Value oracle_shares_value(const OracleShares& shares) {
    Json::Value value;
    for (const PublicKey& key : shares.public_keys) value["public_keys"].append(to_hex(key));
    for (const auto& one : shares.encrypted) value["encrypted_exit_signatures"].append(to_hex(one.data(), one.size()));
    return value;
}

std::string missing_text(const Validator& validator, bool has_oracles, const NodeNames& names) {
    const std::string name = "validator " + to_short_hex(validator.known.key);
    if (!validator.problem.empty()) return validator.problem;
    const std::size_t received = share_indexes(validator).size();
    std::string missing;
    for (const ethereum::PublicKeyShare& share : validator.known.shares) {
        if (!validator.has_share(share.index)) {
            missing += (missing.empty() ? "" : ", ") + names.short_text({validator.known.cluster, share.index});
        }
    }
    if (received >= validator.known.threshold) {
        return name + (has_oracles ? " is being aggregated" : " is signed, but the oracle configuration is missing");
    }
    return name + " has " + std::to_string(received) + " of " + std::to_string(validator.known.threshold) +
           " partial signatures; " +
           (missing.empty() ? "its nodes are not known yet" : "missing from " + validator.known.cluster + ": node " + missing);
}

std::vector<SubmittedShare> read_shares(Body& body, bool exits_only) {
    std::vector<SubmittedShare> shares;
    (void)body.number(body.root(), "share_index");
    const Json::Value& all = body.list(body.root(), "shares");
    for (Json::ArrayIndex i = 0; i < all.size(); ++i) {
        if (!all[i].isObject()) {
            body.add_error({"shares", i}, "expected an object");
            continue;
        }
        SubmittedShare& share = shares.emplace_back();
        share.key = body.bytes<PublicKey>(all[i], "public_key", {"shares", i});
        share.exit = body.bytes<Signature>(all[i], "exit_signature", {"shares", i});
        if (!exits_only) share.deposit = body.bytes<Signature>(all[i], "deposit_signature", {"shares", i});
        const Json::Value& claim = all[i]["public_key_shares"];
        if (!claim.isNull()) share.claimed = read_claim(body, claim, {"shares", i, "public_key_shares"});
    }
    return shares;
}

std::vector<AheadExit> read_ahead(Body& body) {
    std::vector<AheadExit> exits;
    if (!body.root().isMember("exits")) return exits;
    const Json::Value& all = body.list(body.root(), "exits");
    for (Json::ArrayIndex i = 0; i < all.size(); ++i) {
        if (!all[i].isObject()) {
            body.add_error({"exits", i}, "expected an object");
            continue;
        }
        const auto key = body.bytes<PublicKey>(all[i], "public_key", {"exits", i});
        const ValidatorIndex index{body.number(all[i], "validator_index", {"exits", i})};
        exits.push_back({key, index, body.bytes<Signature>(all[i], "exit_signature", {"exits", i})});
    }
    return exits;
}

}  // namespace holdfast::relayer
