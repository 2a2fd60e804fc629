// Goal: a beacon node's chain specification yields the same exits and deposits as StakeWise's constants.
#include "stakewise/common/network.hpp"

#include <gtest/gtest.h>

#include "stakewise/common/signing.hpp"

namespace holdfast::stakewise {
namespace {

ethereum::ChainSpec spec_of(const Network& network, const char* name) {
    ethereum::SpecValues values;
    values["CONFIG_NAME"] = name;
    values["SLOT_DURATION_MS"] = "12000";
    values["SLOTS_PER_EPOCH"] = "32";
    values["GENESIS_FORK_VERSION"] = to_hex(network.genesis_fork_version);
    values["CAPELLA_FORK_VERSION"] = to_hex(network.exit_fork_version);
    values["CAPELLA_FORK_EPOCH"] = std::to_string(network.exit_epoch.value);
    return ethereum::ChainSpec::parse(std::move(values)).value();
}

TEST(VaultNetwork, FromBeaconNodes) {
    for (const char* name : {"mainnet", "hoodi", "gnosis"}) {
        const Network& known = *find_network(name).value();
        const ethereum::ChainSpec spec = spec_of(known, "whatever a node calls it");
        const auto derived = network_of(spec, {{}, known.genesis_validators_root, known.genesis_fork_version});
        ASSERT_TRUE(derived) << derived.error().message;
        EXPECT_EQ(derived.value().name, name);
        EXPECT_EQ(derived.value().keeper, known.keeper);
    }
}

TEST(VaultNetwork, CheckpointsArePinned) {
    const auto checkpoint_of = [](const char* name) {
        const OraclesCheckpoint& checkpoint = find_network(name).value()->checkpoint;
        return std::to_string(checkpoint.block) + ":" + checkpoint.cid;
    };
    EXPECT_EQ(checkpoint_of("mainnet"), "25934000:QmeCywDfupWC7jz5EDHsU5yEb2unAhn8iSGWBUEdrMjdMc");
    EXPECT_EQ(checkpoint_of("hoodi"), "3584000:QmVqQyJ1TckGVshvYP7iMXhG46w5i2JyciwDqPkEnXijDH");
    EXPECT_EQ(checkpoint_of("gnosis"), "48148000:QmWCdkpTifsge6t2NTwyb89PCXDXFNkfee9T5ZctEfrDDw");
}

// The network must be derived from the specification alone.
TEST(VaultNetwork, ChainWithoutVaults) {
    const Network& known = *find_network("gnosis").value();
    const ethereum::ChainSpec spec = spec_of(known, "devnet");
    const Root other{{7}};
    const auto derived = network_of(spec, {{}, other, known.genesis_fork_version});
    ASSERT_TRUE(derived) << derived.error().message;
    EXPECT_EQ(derived.value().name, "devnet");
    Network same = derived.value();
    same.genesis_validators_root = known.genesis_validators_root;
    EXPECT_EQ(exit_signing_root(same, ValidatorIndex{9}), exit_signing_root(known, ValidatorIndex{9}));
    const Deposit deposit{Address{{1}}, ValidatorType::kOrdinary, Gwei{32'000'000'000}};
    EXPECT_EQ(deposit_signing_root(same, PublicKey{{2}}, deposit), deposit_signing_root(known, PublicKey{{2}}, deposit));
    EXPECT_NE(exit_signing_root(derived.value(), ValidatorIndex{9}), exit_signing_root(known, ValidatorIndex{9}));
}

TEST(VaultNetwork, RejectsAMissingValue) {
    ethereum::SpecValues values{
        {"SLOT_DURATION_MS", "12000"}, {"SLOTS_PER_EPOCH", "32"}, {"GENESIS_FORK_VERSION", "0x01020304"}};
    const auto spec = ethereum::ChainSpec::parse(std::move(values));
    ASSERT_TRUE(spec);
    EXPECT_FALSE(network_of(spec.value(), {}));
}

}  // namespace
}  // namespace holdfast::stakewise
