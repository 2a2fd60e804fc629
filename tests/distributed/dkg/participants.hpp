// DKG participants for tests, with all their secrets in one process.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "distributed/dkg/ceremony.hpp"
#include "distributed/lock/dealer.hpp"

namespace holdfast::distributed {

[[nodiscard]] ethereum::SecretKey copy_of_key(const ethereum::SecretKey& key);

// The nodes use plain HTTP on loopback.
struct Participants {
    CeremonyPlan plan;
    std::vector<ethereum::SecretKey> enr_keys;
    std::vector<ethereum::SecretKey> ceremony_keys;

    Participants(std::size_t nodes, std::size_t threshold, std::size_t validators, std::uint16_t first_port = 3610);
    // Replaces the node's ENR key and signs its identity again.
    void set_enr_key(std::size_t node, const ethereum::SecretKey& key);
    [[nodiscard]] CeremonySecrets secrets_of(std::size_t node) const;

private:
    void sign(std::size_t node);
};

// A node whose messages persist across restarts.
class TestNode {
public:
    TestNode(const Participants& all, std::size_t me, const ClusterLock* old = nullptr, const DealtCluster* dealt = nullptr,
             std::size_t old_node = 0);
    // Simulates a crash and a restart.
    void restart();
    void take(const std::string& message);
    // Creates all of the node's pending messages.
    void write();
    [[nodiscard]] Ceremony& ceremony() { return *ceremony_; }
    [[nodiscard]] const std::vector<std::string>& messages() const { return stored_messages_; }

private:
    const Participants& all_;
    std::size_t me_;
    const ClusterLock* old_;
    const DealtCluster* dealt_;
    std::size_t old_node_;
    SystemRandom random_;
    std::vector<std::string> stored_messages_;
    bool stored_{false};
    std::unique_ptr<Ceremony> ceremony_;
};

// Delivers the messages of `from` that `to` lacks.
void deliver_all(TestNode& from, TestNode& to);

}  // namespace holdfast::distributed
