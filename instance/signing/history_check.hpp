// --require-history: the startup check that keeps a lost or outdated slashing-protection database from being taken for a
// complete one. history_rules.hpp decides; this asks the protectors and the chain.
//
// A key is checked once, and then listed in DATA-DIR/history-checked. Keys of the Keymanager API bring their own data. Neither
// exemption holds while no instance has used the protectors' databases.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "instance/config/settings.hpp"
#include "shared/base/result.hpp"
#include "shared/base/state_files.hpp"
#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/beacon/beacon_nodes.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

struct HistoryCheckInput {
    const Settings& settings;
    const duties::ValidatorRegistry& registry;
    Clock& clock;
    net::HttpClient& http;  // holds the instance's certificate
    beacon::BeaconNodes& nodes;
    StateFiles& files;
    // The latest epoch in which any check saw each key sign without a record. It outlasts the beacon nodes' old states.
    std::map<PublicKey, Epoch>& seen_signing;
    std::vector<PublicKey> keys;
    bool all_keys_known{true};  // false: a remote signer has not listed its keys
    bool repeated{false};       // an earlier check has stopped these keys, and the others sign
};

// With the evidence against each.
using KeysWithoutHistory = std::map<PublicKey, std::string>;

// Returns the keys that must not sign. kRefused if the whole database is in doubt, or no key is left: the operator must act.
// Any other failure may be temporary.
[[nodiscard]] Task<Result<KeysWithoutHistory>> require_history(HistoryCheckInput input, SteadyTime deadline);

// Whether a protector's JSON record of one key has attestation data. Only its own approvals do; imports have none.
[[nodiscard]] bool has_attestation_data(std::string_view record);

}  // namespace holdfast::instance
