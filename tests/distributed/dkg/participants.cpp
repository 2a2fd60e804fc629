#include "tests/distributed/dkg/participants.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "distributed/cryptography/threshold.hpp"
#include "distributed/lock/enr.hpp"

namespace holdfast::distributed {

using ethereum::SecretKey;

SecretKey copy_of_key(const SecretKey& key) {
    SecretKey copy;
    std::ranges::copy(key.view(), copy.writable().begin());
    return copy;
}

Participants::Participants(std::size_t nodes, std::size_t threshold, std::size_t validators, std::uint16_t first_port) {
    SeededRandom random{nodes * 100 + threshold};
    plan.uuid = "A";
    plan.cluster.name = "test";
    plan.cluster.nodes = nodes;
    plan.cluster.threshold = threshold;
    plan.cluster.fork_version = ForkVersion{{0x10, 0x00, 0x09, 0x10}};
    plan.cluster.addresses.assign(validators, {Address{{0xaa, 1}}, Address{{0xbb, 2}}});
    plan.cluster.registration_time = 1'742'213'400;
    plan.cluster.now = WallTime{std::chrono::seconds{1'800'000'000}};
    plan.nodes.resize(nodes);
    for (std::size_t i = 0; i < nodes; ++i) {
        enr_keys.push_back(make_enr_key(random));
        ceremony_keys.push_back(ethereum::make_key(random));
        plan.nodes[i].link.index = i;
        plan.nodes[i].link.urls = {"http://127.0.0.1:" + std::to_string(first_port + i)};
        sign(i);
    }
}

void Participants::set_enr_key(std::size_t node, const SecretKey& key) {
    enr_keys[node] = copy_of_key(key);
    sign(node);
}

void Participants::sign(std::size_t node) {
    Participant& each = plan.nodes[node];
    each.record = make_record(enr_keys[node].view());
    each.exchange = ethereum::secp256k1_public_key(exchange_secret(ceremony_keys[node]).view());
    each.link.signature = sign_identity(each, enr_keys[node].view());
}

CeremonySecrets Participants::secrets_of(std::size_t node) const {
    return {copy_of_key(enr_keys[node]), copy_of_key(ceremony_keys[node]), {}};
}

TestNode::TestNode(const Participants& all, std::size_t me, const ClusterLock* old, const DealtCluster* dealt,
                   std::size_t old_node)
    : all_{all}, me_{me}, old_{old}, dealt_{dealt}, old_node_{old_node} {
    restart();
}

void TestNode::restart() {
    CeremonySecrets secrets = all_.secrets_of(me_);
    if (dealt_ != nullptr) {
        for (const SecretKey& share : dealt_->nodes[old_node_].shares) secrets.old_shares.push_back(copy_of_key(share));
    }
    ceremony_ = std::make_unique<Ceremony>(all_.plan, old_, me_, std::move(secrets), random_);
    for (const std::string& message : stored_messages_) EXPECT_TRUE(ceremony_->take(message));
    if (stored_) ceremony_->set_stored();
}

void TestNode::take(const std::string& message) {
    const auto is_new = ceremony_->take(message);
    if (is_new && is_new.value()) stored_messages_.push_back(message);
}

void TestNode::write() {
    if (ceremony_->lock() != nullptr) stored_ = true;
    if (stored_) ceremony_->set_stored();
    while (const auto message = ceremony_->next()) take(*message);
}

void deliver_all(TestNode& from, TestNode& to) {
    const std::vector<DkgMessageId> ids = to.ceremony().store().ids();
    for (const std::string& message : from.ceremony().store().missing_in(ids)) to.take(message);
}

}  // namespace holdfast::distributed
