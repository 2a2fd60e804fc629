// The chain and the beacon nodes of a scenario: holdfast-sim, served on the simulated network. It applies the faults of nodes
// and of the chain, and records what validators publish. Key i is the interop key of validator i.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "shared/base/time.hpp"
#include "shared/ethereum/attestation.hpp"
#include "tests/world/os/machine.hpp"
#include "tests/world/recording.hpp"

namespace holdfast::sim {
class Simulation;
}

namespace holdfast::world {

class Process;
class World;

inline constexpr WallTime kGenesis{std::chrono::seconds{1'800'000'000}};
inline constexpr std::string_view kKeystorePassword = "simulated password";

// How the recording names a block or checkpoint root.
[[nodiscard]] inline std::uint64_t id_of(const Root& root) {
    std::uint64_t id = 0;
    std::memcpy(&id, root.data(), sizeof id);
    return id;
}

// The address for a value of Scenario::fee_recipient().
[[nodiscard]] inline Address address_of(std::uint64_t fee_recipient) {
    Address address;
    address.bytes.fill(static_cast<std::uint8_t>(fee_recipient));
    return address;
}

class BeaconChain {
public:
    explicit BeaconChain(World& world);
    BeaconChain(const BeaconChain&) = delete;
    BeaconChain& operator=(const BeaconChain&) = delete;
    ~BeaconChain();

    [[nodiscard]] Root genesis_validators_root() const;
    [[nodiscard]] ForkVersion genesis_fork_version() const;

    // All nodes are on one machine.
    [[nodiscard]] Machine& node_machine(std::size_t node) const;
    [[nodiscard]] std::string node_url(std::size_t node) const;
    // One more node than the scenario has, for foreign signers. It imports each block after attestations are due, so theirs
    // differ from the installation's.
    [[nodiscard]] std::size_t foreign_node() const;

    [[nodiscard]] const PublicKey& public_key(std::uint64_t key) const;
    [[nodiscard]] std::optional<std::uint64_t> key_of(const PublicKey& public_key) const;
    // Whether one of our keys attests in this slot, which must have begun.
    [[nodiscard]] bool has_attester(std::uint64_t slot) const;
    // Big-endian.
    [[nodiscard]] static std::array<std::uint8_t, 32> secret_key(std::uint64_t key);
    // An EIP-2335 keystore with kKeystorePassword and one round of PBKDF2.
    [[nodiscard]] std::string keystore(std::uint64_t key) const;
    [[nodiscard]] static Signature sign(std::uint64_t key, const Root& signing_root);
    [[nodiscard]] Root signing_root(const ethereum::AttestationData& data) const;

    // Another validator client starts or stops attesting and proposing with the key, through foreign_node(). It never conflicts
    // with itself. Its messages are recorded as those of kForeignSigner.
    void set_other_client(std::uint64_t key, bool running);
    // The chain slashes the validator now, and Act::kSlashed is recorded.
    void slash(std::uint64_t key);

    // The recording's form of an attestation at this instant. `abandoned` and `invalid_checkpoint` are left to place().
    [[nodiscard]] Recording::Attestation describe(const ethereum::AttestationData& data, std::size_t instance,
                                                  std::uint64_t key);
    // The same for a block in the simulation's ProposalBook.
    [[nodiscard]] Recording::Block describe_block(const Root& root, std::size_t instance) const;
    // After the run, for attestations that another part has recorded.
    void place(Recording::Attestation& attestation) const;

    // For parts that need more. Whatever changes it must run in process().
    [[nodiscard]] sim::Simulation& simulation() const;
    [[nodiscard]] Process& process() const;

    struct Impl;

private:
    std::unique_ptr<Impl> impl_;
};

}  // namespace holdfast::world
