// The plan of a DKG ceremony: its participants and the validators' settings. One operator assembles it from all identities.
//
//   [plan]
//   name = "north"
//   uuid = "0F4A…"
//   time = 1766580000                  # creation time; with uuid it makes each plan unique
//   threshold = 3
//   validators = 2
//   fork-version = "0x10000910"        # genesis fork version
//   fee-recipient = "0x…"              # both addresses: or a list with one for each validator
//   withdrawal = "0x…"
//   gas-limit = 60000000
//   compounding = false
//   deposit-amounts = [32, 256]        # in ETH; omitted for the default amounts
//   registration-time = 1742213400
//   old-lock = "0x…"                   # adds the validators to this lock; without `validators` and the keys after it, reshares
//   it
//
//   [[node]]                           # an operator's identity.toml, verbatim; node 0 is the first
//   url = "https://10.0.0.1:3610"      # fault-model, certificate: as in nodes.toml
//   signature = "0x…"                  # by the node's ENR private key, over this table
//   record = "enr:…"
//   exchange = "0x…"                   # shares are encrypted to this key, which the node deletes at the end
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "distributed/lock/lock.hpp"
#include "distributed/lock/new_lock.hpp"
#include "distributed/p2p/nodes_file.hpp"
#include "shared/base/config.hpp"
#include "shared/base/result.hpp"
#include "shared/ethereum/secp256k1.hpp"
#include "shared/ethereum/secret_key.hpp"

namespace holdfast::distributed {

inline constexpr std::size_t kPlanBytesMax = 4U << 20U;
// Each validator blocks the nodes for a few milliseconds.
inline constexpr std::uint64_t kPlannedValidatorsMax = 1000;

// A node's identity before the lock exists.
struct Participant {
    ClusterNode link;    // link.index is its position in the plan
    std::string record;  // enr.hpp
    ethereum::Secp256k1PublicKey exchange;
    friend bool operator==(const Participant&, const Participant&) = default;
};

// Signs the identity. `secret`: the ENR private key.
[[nodiscard]] NodeSignature sign_identity(const Participant& participant, std::span<const std::uint8_t, 32> secret);
// Returns the ENR public key, or kMalformed or kRefused with the problem.
[[nodiscard]] Result<ethereum::Secp256k1PublicKey> check_identity(const Participant& participant);
// The text in identity.toml and in the plan.
[[nodiscard]] std::string render_identity(const Participant& participant);
// Also verifies every identity. kMalformed with the first problem.
[[nodiscard]] Result<std::vector<Participant>> parse_identities(std::string_view text, const std::string& file_name);

struct CeremonyPlan {
    ClusterPlan cluster;  // in a resharing, only name, nodes, threshold and now are used
    std::string uuid;
    std::optional<Root> old_lock;  // its lock_hash
    std::vector<Participant> nodes;
    friend bool operator==(const CeremonyPlan&, const CeremonyPlan&) = default;

    [[nodiscard]] bool reshares() const { return old_lock && cluster.addresses.empty(); }
    [[nodiscard]] bool adds_validators() const { return old_lock && !reshares(); }
};

[[nodiscard]] std::string render_plan(const CeremonyPlan& plan);
// Returns every problem of syntax or content.
[[nodiscard]] std::variant<CeremonyPlan, Problems> parse_plan(std::string_view text, const std::string& file_name);
[[nodiscard]] Problems check_plan(const CeremonyPlan& plan);

// Covers the whole plan, independent of the file's layout.
[[nodiscard]] Root plan_hash(const CeremonyPlan& plan);
// Half of the hash, grouped for reading aloud.
[[nodiscard]] std::string fingerprint(const Root& plan_hash);

}  // namespace holdfast::distributed
