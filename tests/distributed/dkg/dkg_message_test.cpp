// Goal: DKG messages and packets survive a round trip, and modified or truncated ones are rejected.
#include "distributed/dkg/dkg_message.hpp"

#include <gtest/gtest.h>

#include "distributed/lock/dealer.hpp"
#include "shared/base/random.hpp"

namespace holdfast::distributed {
namespace {

TEST(DkgMessage, WrittenAndRead) {
    SeededRandom random{1};
    const auto secret = make_enr_key(random);
    const auto author = ethereum::secp256k1_public_key(secret.view());
    const std::string bytes = write_dkg_message({Root{{5}}, 3, CeremonyKind::kCheck, "what it says", {}}, secret.view());
    const auto message = read_dkg_message(bytes);
    ASSERT_TRUE(message);
    EXPECT_EQ(message.value().plan, Root{{5}});
    EXPECT_EQ(message.value().author, 3);
    EXPECT_EQ(message.value().kind, CeremonyKind::kCheck);
    EXPECT_EQ(message.value().body, "what it says");
    EXPECT_TRUE(is_dkg_message_of(author, bytes, message.value()));
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        std::string changed = bytes;
        changed[i] = static_cast<char>(changed[i] ^ 1);
        const auto read = read_dkg_message(changed);
        EXPECT_FALSE(read && is_dkg_message_of(author, changed, read.value())) << i;
    }
    // The id of a message does not depend on its signature.
    std::string signed_otherwise = bytes;
    signed_otherwise.back() = static_cast<char>(signed_otherwise.back() ^ 1);
    const auto read = read_dkg_message(signed_otherwise);
    EXPECT_EQ(id_of(signed_otherwise, read.value()), id_of(bytes, message.value()));
}

TEST(DkgMessage, TruncatedPackets_AreRejected) {
    const CeremonyPacket packet{Root{{1}}, 2, {{3, CeremonyKind::kLock, Root{{4}}}}, {"one", "", "three"}};
    const std::string bytes = write_ceremony_packet(packet);
    EXPECT_EQ(read_ceremony_packet(bytes).value(), packet);
    for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(read_ceremony_packet(bytes.substr(0, size))) << size;
    EXPECT_FALSE(read_ceremony_packet(bytes + "x"));
}

}  // namespace
}  // namespace holdfast::distributed
