#include "instance/registry/live_configuration.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "instance/registry/key_slices.hpp"
#include "shared/base/log.hpp"
#include "shared/base/program.hpp"

namespace holdfast::instance {

namespace {

// What must be the same at both instances, apart from the keys.
healthcheck::Configuration make_configuration(const Settings& settings) {
    healthcheck::Configuration configuration;
    if (settings.cluster) {
        configuration.cluster = to_hex(settings.cluster->id());
        configuration.chain = to_hex(settings.cluster->chain.genesis_validators_root);
    }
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
      configuration_{make_configuration(settings)},
      exclusions_{exclusions},
      signer_{signer},
      connections_{connections},
      on_change_{std::move(on_change)} {}

void LiveConfiguration::on_keys() {
    // A new key must not propose before the engine has its settings.
    if (deferred_changes_ > 0) return on_settings();
    update_summary();
}

void LiveConfiguration::update_summary() {
    signer_.update_registry();
    const std::size_t known =
        configuration_.key_count + configuration_.excluded_count + registry_.peer_exclusions().deleted.size();
    if (runs_ && (is_outdated_ || known > kKeysPerSlice || signer_.guarded().key_count() > kKeysPerSlice)) {
        needs_summary_ = is_outdated_ = true;
        deferred_.notify_all();
        return;
    }
    exclusions_.update(configuration_);
    Summary summary = begin_summary();
    for (const PublicKey& key : summary.keys) add_to_summary(summary, key);
    use_summary(summary);
    update_proposer_facts();
}

// A change that comes in between causes another run.
Task<void> LiveConfiguration::summarize_in_slices(Clock& clock) {
    co_await sleep_for(clock, kSlicePause);
    needs_summary_ = false;
    exclusions_.update(configuration_);
    co_await sleep_for(clock, kSlicePause);
    Summary summary = begin_summary();
    for (std::size_t i = 0; i < summary.keys.size(); ++i) {
        if (i % kKeysPerSlice == 0) co_await sleep_for(clock, kSlicePause);
        add_to_summary(summary, summary.keys[i]);
    }
    co_await sleep_for(clock, kSlicePause);
    use_summary(summary);
    co_await sleep_for(clock, kSlicePause);
    update_proposer_facts();
}

LiveConfiguration::Summary LiveConfiguration::begin_summary() const {
    std::vector<PublicKey> keys = signer_.guarded().keys();
    std::ranges::sort(keys);
    keys.erase(std::ranges::unique(keys).begin(), keys.end());
    return {std::move(keys)};
}

void LiveConfiguration::add_to_summary(Summary& summary, const PublicKey& key) const {
    const PublicKey validator = registry_.validator_key(key);
    summary.digests.add(registry_, key);
    summary.overrides.add(registry_, validator);
    if (const auto address = registry_.proposers().fee_recipient(validator)) summary.fee_recipients.insert(*address);
}

void LiveConfiguration::use_summary(const Summary& summary) {
    healthcheck::Configuration before = std::exchange(configuration_, make_configuration(settings_));
    configuration_.examples = std::move(before.examples);
    configuration_.excluded = std::move(before.excluded);
    configuration_.excluded_count = before.excluded_count;
    configuration_.peer_excluded = std::move(before.peer_excluded);
    configuration_.key_count = summary.keys.size();
    if (!summary.keys.empty()) {
        last_keys_ = summary.keys;
        configuration_.keys = healthcheck::digest_of_keys(summary.keys);
        summary.digests.write_to(registry_, configuration_);
    }
    const bool was_outdated = std::exchange(is_outdated_, needs_summary_);
    if (settings_.part == Part::kSecondary && (was_outdated || before.fee_recipients != configuration_.fee_recipients))
        update_proposers();
    if (connections_.engine != nullptr) connections_.engine->set_register_on_duty_only(!registrations_agree());
    proposer_facts_.stored_overrides = summary.overrides.describe(settings_);
    on_change_();
    check_fee_recipients(summary.fee_recipients);
}

void LiveConfiguration::update_proposer_facts() {
    std::vector<PublicKey> keys = configuration_.key_count > 0 ? last_keys_ : std::vector<PublicKey>{};
    for (PublicKey& key : keys) key = registry_.validator_key(key);
    const std::size_t before = proposer_facts_.keys_without_fee_recipient;
    std::vector<std::string> overrides = std::move(proposer_facts_.stored_overrides);
    proposer_facts_ = find_proposer_facts(registry_.proposers(), keys, gloas_, !settings_.cluster_node.empty());
    proposer_facts_.stored_overrides = std::move(overrides);
    const std::size_t missing = proposer_facts_.keys_without_fee_recipient;
    if (missing > 0 && missing != before) log_warn("{}", describe_missing_fee_recipients(proposer_facts_));
}

void LiveConfiguration::on_gloas(const std::optional<GloasSchedule>& gloas) {
    if (std::exchange(gloas_, gloas) != gloas) update_proposer_facts();
}

void LiveConfiguration::check_fee_recipients(const std::set<Address>& addresses) {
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
        while (deferred_changes_ == 0 && !needs_summary_) co_await deferred_.wait();
        if (needs_summary_) {
            co_await summarize_in_slices(clock);
            continue;
        }
        const SteadyTime latest = clock.steady() + kDelayMax;
        for (std::size_t seen = 0; seen != deferred_changes_ && !needs_summary_ && clock.steady() < latest;) {
            seen = deferred_changes_;
            co_await sleep_for(clock, kQuietTime);
        }
        if (deferred_changes_ > 0) on_settings();
    }
}

void LiveConfiguration::on_settings() {
    deferred_changes_ = 0;
    update_summary();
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
    const bool agrees = !is_outdated_ && primary_fee_recipients_ &&
                        (primary_fee_recipients_->empty() || primary_fee_recipients_ == configuration_.fee_recipients);
    proposers.prepare_on_duty_only = !agrees || !pending_changes_read_;
    proposers.register_on_duty_only = !registrations_agree();
    connections_.engine->use_proposers(std::move(proposers));
}

bool LiveConfiguration::registrations_agree() const {
    return !is_outdated_ && !polled_.fee_recipients.empty() && polled_.fee_recipients == configuration_.fee_recipients &&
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
