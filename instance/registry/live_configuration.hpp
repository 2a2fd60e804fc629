// Passes each change of keys or settings on to the engine, and to the configuration that the two instances compare.
#pragma once

#include <functional>
#include <set>

#include "instance/registry/peer_exclusions.hpp"
#include "instance/registry/proposer_facts.hpp"
#include "instance/registry/registry_comparison.hpp"
#include "instance/registry/stored_overrides.hpp"
#include "instance/signing/signer_stack.hpp"
#include "shared/ethereum/unsafe_address.hpp"

namespace holdfast::instance {

// Returns whether it changed.
bool update_last_fork(healthcheck::Configuration& configuration, const ethereum::ChainSpec& spec);

class LiveConfiguration {
public:
    // The references must outlive the object. `on_change`: current() has changed.
    LiveConfiguration(const Settings& settings, const duties::ValidatorRegistry& registry, PeerExclusions& exclusions,
                      const SignerStack& signer, const Connections& connections, std::function<void()> on_change);

    [[nodiscard]] const healthcheck::Configuration& current() const { return configuration_; }
    // See HealthDocument::keys_removed.
    [[nodiscard]] bool keys_removed() const;
    [[nodiscard]] const healthcheck::ProposerFacts& proposer_facts() const { return proposer_facts_; }
    // Describes a loaded key's fee recipient that loses money; empty if there is none, or if the operator has insisted.
    [[nodiscard]] std::string unsafe_fee_recipient() const { return unsafe_.loses_money ? unsafe_.reason : ""; }
    // Whether any loaded key has this fee recipient.
    [[nodiscard]] bool pays(const Address& address) const;

    // With many keys, current() and the facts follow a moment later, from run(). The engine gets new settings at once.
    void on_keys();
    void on_settings();
    // The stored settings of some keys have changed. With many keys, run() passes on a series of such changes at once.
    void on_key_settings();
    // Ends by cancellation.
    Task<void> run(Clock& clock);
    // Keys may also have been enabled or disabled.
    void on_sources_changed();
    // Until the changes that wait at the protectors are merged, a standby announces no fee recipient.
    void on_pending_changes_read();
    void on_primary(const healthcheck::PolledAnswer& answer);
    void on_spec(const ethereum::ChainSpec& spec);
    // Cheap unless the schedule has changed.
    void on_gloas(const std::optional<GloasSchedule>& gloas);
    void set_examples(DifferenceExamples examples);

private:
    // Digests, as in healthcheck::Configuration.
    struct RegisteredValues {
        std::string fee_recipients;
        std::string gas_limit;
    };

    // What is collected key by key.
    struct Summary {
        std::vector<PublicKey> keys;  // sorted
        SettingDigests digests{};
        StoredOverrides overrides{};
        std::set<Address> fee_recipients{};
    };

    const Settings& settings_;
    const duties::ValidatorRegistry& registry_;
    healthcheck::Configuration configuration_;
    PeerExclusions& exclusions_;
    const SignerStack& signer_;
    const Connections& connections_;
    std::function<void()> on_change_;
    std::optional<GloasSchedule> gloas_;
    healthcheck::ProposerFacts proposer_facts_;
    ethereum::UnsafeAddress unsafe_;
    std::vector<PublicKey> last_keys_;                   // as of when there last were any
    std::optional<std::string> primary_fee_recipients_;  // its digest; none before the first poll, empty if unknown
    RegisteredValues polled_;                            // the primary's, at the latest poll; empty if that has failed
    std::size_t deferred_changes_{0};
    bool needs_summary_{false};
    bool is_outdated_{false};  // configuration_ lacks a change
    bool pending_changes_read_{false};
    bool runs_{false};
    Notifier deferred_;

    void update_summary();
    [[nodiscard]] Summary begin_summary() const;
    void add_to_summary(Summary& summary, const PublicKey& key) const;
    void use_summary(const Summary& summary);
    Task<void> summarize_in_slices(Clock& clock);
    void check_fee_recipients(const std::set<Address>& addresses);
    void update_proposer_facts();
    void update_proposers();
    [[nodiscard]] bool registrations_agree() const;
};

}  // namespace holdfast::instance
