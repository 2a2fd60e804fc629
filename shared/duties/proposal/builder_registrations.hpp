// Registers validators with builders through the beacon nodes, before Gloas. All validators are registered at startup, after a
// failover and when validators are added; after that each is registered once per epoch, in a slot given by its index. A
// registration is signed once and resent unchanged until its settings change, this instance goes on duty or the clock is set.
//
// The standby registers too, because Prysm and Teku query builders only for validators registered through the same node.
// It signs with the genesis time, the earliest that relays accept, but some relays take a changed fee recipient or gas limit
// whatever its timestamp. So it sends nothing while ProposerSettings::prepare_on_duty_only or register_on_duty_only is set.
// Nimbus and Grandine forward only the last registration that they received, so the standby leaves them out.
//
// Specification: Beacon API registerValidator; builder-specs, bellatrix/validator.md, "Validator registration".
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shared/duties/duty_parts.hpp"
#include "shared/duties/proposal/preparation_sender.hpp"
#include "shared/duties/registry/proposer_settings.hpp"

namespace holdfast::duties {

class BuilderRegistrations {
public:
    using Validators = std::unordered_map<PublicKey, ValidatorIndex>;
    using Proposals = std::unordered_map<ValidatorIndex, Slot>;  // the next one of each upcoming proposer

    // All arguments must outlive the object, and `sender` must be stopped first. `version` changes whenever the result of
    // `validators` does; if it is empty, the validators are compared in every slot.
    BuilderRegistrations(const DutyParts& parts, PreparationSender& sender, const ProposerSettings& settings,
                         std::function<const Validators&()> validators, std::function<std::uint64_t()> version,
                         std::size_t per_request);

    // Sends the registrations due in `slot`, upcoming proposers first. Does nothing without builders or from Gloas on.
    Task<void> send_due(Slot slot, Proposals proposals);
    // Whether this instance is a standby that must not register.
    [[nodiscard]] bool is_withheld(Slot slot) const;
    // The number of registrations that a beacon node has accepted.
    [[nodiscard]] std::uint64_t accepted() const { return accepted_; }

private:
    DutyParts parts_;
    PreparationSender& sender_;
    const ProposerSettings& settings_;
    using Turn = std::pair<ValidatorIndex, PublicKey>;
    // The inputs whose change can make a registration due before its regular slot.
    struct Inputs {
        std::uint64_t validators{0};
        std::uint64_t settings{0};
        std::optional<std::uint64_t> gas_limit{};
        friend bool operator==(const Inputs&, const Inputs&) = default;
    };

    std::function<const Validators&()> validators_;
    std::function<std::uint64_t()> version_;
    std::size_t per_request_;
    bool on_duty_{false};      // at the last send_due()
    Duration clock_offset_{};  // wall time minus steady time, likewise
    std::optional<Slot> sent_at_;
    Inputs sent_for_;
    std::vector<std::vector<Turn>> turns_;  // all validators, by slot within the epoch
    std::unordered_map<PublicKey, beacon::SignedRegistration> signed_;
    std::uint64_t accepted_{0};

    void start_over();
    [[nodiscard]] std::vector<PublicKey> due(Slot slot, const Proposals& proposals);
    // Examines every validator and rebuilds turns_.
    [[nodiscard]] std::vector<Turn> due_of_all(const std::function<bool(ValidatorIndex)>& has_turn, const Inputs& now);
    void post(const std::vector<beacon::SignedRegistration>& registrations);
    Task<Result<void>> send(beacon::BeaconNode& node, std::vector<beacon::SignedRegistration> registrations,
                            SteadyTime deadline) const;
    Task<std::optional<beacon::SignedRegistration>> registration(PublicKey key, Address fee_recipient);
};

}  // namespace holdfast::duties
