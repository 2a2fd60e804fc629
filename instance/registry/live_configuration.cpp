#include "instance/registry/live_configuration.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "instance/registry/stored_overrides.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"

namespace holdfast::instance {

namespace {

// What must be the same at both instances. The keys are included once there are any.
healthcheck::Configuration make_configuration(const Settings& settings, const duties::ValidatorRegistry& registry,
                                              const std::vector<PublicKey>& keys) {
    healthcheck::Configuration configuration;
    if (settings.cluster) {
        configuration.cluster = to_hex(settings.cluster->id());
        configuration.chain = to_hex(settings.cluster->chain.genesis_validators_root);
    }
    if (!keys.empty()) {
        configuration.keys = healthcheck::digest_of_keys(keys);
        set_setting_digests(registry, keys, configuration);
    }
    configuration.key_count = keys.size();
    configuration.threshold = settings.threshold();
    configuration.threshold_explicit = settings.attestation_threshold > 0;
    configuration.version = version();
    return configuration;
}

}  // namespace

bool update_last_fork(healthcheck::Configuration& configuration, const ethereum::ChainSpec& spec) {
    const std::string fork = ethereum::describe(spec.forks().back());
    return std::exchange(configuration.last_fork, fork) != fork;
}

LiveConfiguration::LiveConfiguration(const Settings& settings, const duties::ValidatorRegistry& registry,
                                     PeerExclusions& exclusions, const SignerStack& signer, const Connections& connections,
                                     std::function<void()> on_change)
    : settings_{settings},
      registry_{registry},
      configuration_{make_configuration(settings, registry, {})},
      exclusions_{exclusions},
      signer_{signer},
      connections_{connections},
      on_change_{std::move(on_change)} {}

void LiveConfiguration::on_keys() {
    signer_.update_registry();
    const std::vector<PublicKey> keys = signer_.guarded().keys();
    if (!keys.empty()) last_keys_ = keys;
    healthcheck::Configuration before = std::exchange(configuration_, make_configuration(settings_, registry_, keys));
    configuration_.examples = std::move(before.examples);
    exclusions_.update(configuration_);
    if (settings_.part == Part::kSecondary && before.fee_recipients != configuration_.fee_recipients) update_proposers();
    if (connections_.engine != nullptr) connections_.engine->set_register_on_duty_only(!registrations_agree());
    on_change_();
    update_proposer_facts();
    check_fee_recipients(keys);
}

void LiveConfiguration::update_proposer_facts() {
    std::vector<PublicKey> keys = configuration_.key_count > 0 ? last_keys_ : std::vector<PublicKey>{};
    for (PublicKey& key : keys) key = registry_.validator_key(key);
    const std::size_t before = proposer_facts_.keys_without_fee_recipient;
    proposer_facts_ = find_proposer_facts(registry_.proposers(), keys, gloas_, !settings_.cluster_node.empty());
    proposer_facts_.stored_overrides = find_stored_overrides(registry_, settings_, keys);
    const std::size_t missing = proposer_facts_.keys_without_fee_recipient;
    if (missing > 0 && missing != before) log_warn("{}", describe_missing_fee_recipients(proposer_facts_));
}

void LiveConfiguration::on_gloas(const std::optional<GloasSchedule>& gloas) {
    if (std::exchange(gloas_, gloas) != gloas) update_proposer_facts();
}

void LiveConfiguration::check_fee_recipients(const std::vector<PublicKey>& keys) {
    std::set<Address> addresses;
    for (const PublicKey& key : keys) {
        if (const auto address = registry_.proposers().fee_recipient(registry_.validator_key(key))) addresses.insert(*address);
    }
    const std::string before = std::exchange(unsafe_, {}).reason;
    for (const Address& address : addresses) unsafe_ = settings_.find_unsafe_address(address).value_or(unsafe_);
    if (!unsafe_.reason.empty() && unsafe_.reason != before) log_warn("The fee recipient {}", unsafe_.reason);
}

void LiveConfiguration::on_key_settings() {
    // on_settings() visits every key, which takes a few milliseconds for this many.
    constexpr std::size_t kImmediateKeysMax = 64;
    if (!runs_ || configuration_.key_count <= kImmediateKeysMax) return on_settings();
    ++deferred_changes_;
    deferred_.notify_all();
}

Task<void> LiveConfiguration::run(Clock& clock) {
    constexpr Duration kQuietTime = std::chrono::milliseconds{250};
    constexpr Duration kDelayMax = std::chrono::seconds{4};
    runs_ = true;
    for (;;) {
        while (deferred_changes_ == 0) co_await deferred_.wait();
        const SteadyTime latest = clock.steady() + kDelayMax;
        for (std::size_t seen = 0; seen != deferred_changes_ && clock.steady() < latest;) {
            seen = deferred_changes_;
            co_await sleep_for(clock, kQuietTime);
        }
        if (deferred_changes_ > 0) on_settings();
    }
}

void LiveConfiguration::on_settings() {
    deferred_changes_ = 0;
    on_keys();
    update_proposers();
}

void LiveConfiguration::on_sources_changed() {
    on_settings();
    if (connections_.engine != nullptr) connections_.engine->look_at_keys();
}

void LiveConfiguration::on_pending_changes_read() {
    pending_changes_read_ = true;
    update_proposers();
}

void LiveConfiguration::update_proposers() {
    if (connections_.engine == nullptr) return;
    duties::ProposerSettings proposers = registry_.proposers();
    const bool agrees = primary_fee_recipients_ &&
                        (primary_fee_recipients_->empty() || primary_fee_recipients_ == configuration_.fee_recipients);
    proposers.prepare_on_duty_only = !agrees || !pending_changes_read_;
    proposers.register_on_duty_only = !registrations_agree();
    connections_.engine->use_proposers(std::move(proposers));
}

bool LiveConfiguration::registrations_agree() const {
    return !polled_.fee_recipients.empty() && polled_.fee_recipients == configuration_.fee_recipients &&
           polled_.gas_limit == configuration_.gas_limit;
}

void LiveConfiguration::on_primary(const healthcheck::PolledAnswer& answer) {
    polled_ = answer.health
                  ? RegisteredValues{answer.health->configuration.fee_recipients, answer.health->configuration.gas_limit}
                  : RegisteredValues{};
    if (connections_.engine != nullptr) connections_.engine->set_register_on_duty_only(!registrations_agree());
    // For this instance's beacon nodes, what a primary said last still holds while it is silent or starting.
    const std::string said = answer.health ? answer.health->configuration.fee_recipients : std::string{};
    if (!primary_fee_recipients_ || (!said.empty() && said != *primary_fee_recipients_)) {
        primary_fee_recipients_ = said;
        update_proposers();
    }
    if (answer.health) exclusions_.on_primary(configuration_, answer.health->configuration);
}

void LiveConfiguration::on_spec(const ethereum::ChainSpec& spec) {
    if (update_last_fork(configuration_, spec)) on_change_();
}

void LiveConfiguration::set_examples(DifferenceExamples examples) {
    configuration_.examples = std::move(examples);
    on_change_();
}

bool LiveConfiguration::pays(const Address& address) const {
    return std::ranges::any_of(last_keys_,
                               [&](const PublicKey& key) { return registry_.proposers().fee_recipient(key) == address; });
}

bool LiveConfiguration::keys_removed() const {
    return configuration_.key_count == 0 && !last_keys_.empty() &&
           std::ranges::none_of(last_keys_, [this](const PublicKey& key) { return registry_.may_sign(key); });
}

}  // namespace holdfast::instance
