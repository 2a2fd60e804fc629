// A fork that the nodes learn of while the engine runs applies to everything signed. An unsupported fork stops all duties, with
// that reason.
#include <gmock/gmock.h>

#include <algorithm>

#include "shared/ethereum/signing_root.hpp"
#include "tests/shared/validator/engine_fixture.hpp"

namespace holdfast::validator {
namespace {

using ::testing::HasSubstr;

constexpr std::uint64_t kForkEpoch = 5;
constexpr std::uint64_t kForkSlot = kForkEpoch * FakeChain::kSlotsPerEpoch;

class EngineForksTest : public EngineFixture {
protected:
    // Makes the nodes report this fork at kForkEpoch.
    void schedule(const std::string& name, const std::string& version) {
        ethereum::SpecValues values = FakeChain::spec_values();
        values[name + "_FORK_EPOCH"] = std::to_string(kForkEpoch);
        values[name + "_FORK_VERSION"] = version;
        chain.spec = ethereum::ChainSpec::parse(values).value();
    }
    HealthCheck check_of_forks() const {
        const std::vector<HealthCheck> checks = engine->checks();
        const auto found = std::ranges::find(checks, Check::kForks, &HealthCheck::id);
        return found == checks.end() ? HealthCheck{} : *found;
    }
    // The domain of the selection proofs for `slot`.
    std::optional<Domain> domain_at(std::uint64_t slot) const {
        std::optional<Domain> domain;
        for (const signing::Message& message : door->signed_messages) {
            if (message.kind == signing::MessageKind::kSelectionProof && message.slot == Slot{slot}) domain = message.domain;
        }
        return domain;
    }
    Domain domain_of(const ForkVersion& version) const {
        return ethereum::compute_domain(ethereum::kDomainSelectionProof, version, chain.genesis.validators_root);
    }
};

TEST_F(EngineForksTest, AForkScheduledMeanwhile_IsInWhatIsSigned) {
    begin();
    go_to(20, 0s);
    schedule("FULU", "0x70000042");
    go_to(kForkSlot + 3, 0s);
    EXPECT_EQ(domain_at(kForkSlot - 1), domain_of(ForkVersion{{0x60, 0, 0, 0x42}}));
    EXPECT_EQ(domain_at(kForkSlot), domain_of(ForkVersion{{0x70, 0, 0, 0x42}}));
    EXPECT_TRUE(check_of_forks().ok) << check_of_forks().detail;
    expect_all_attested(2, 3, controls[0]);
}

TEST_F(EngineForksTest, AForkThatCameBeforeTheNodesKnewIt_ChangesWhatWasSignedAhead) {
    begin();
    go_to(kForkSlot, 1s);
    schedule("FULU", "0x70000042");
    go_to(kForkSlot + 13, 0s);
    EXPECT_EQ(domain_at(kForkSlot + 12), domain_of(ForkVersion{{0x70, 0, 0, 0x42}}));
}

}  // namespace
}  // namespace holdfast::validator
