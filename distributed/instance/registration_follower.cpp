#include "distributed/instance/registration_follower.hpp"

#include <utility>

#include "distributed/duties/cluster_validators.hpp"
#include "instance/registry/settings_follower.hpp"
#include "shared/base/log.hpp"

namespace holdfast::distributed {

namespace {

// A change of fee recipients normally reaches all peers sooner.
constexpr std::size_t kDifferingSlotsMax = 5;

const char* source_name(duties::SettingOrigin origin) {
    switch (origin) {
        case duties::SettingOrigin::kKeymanager: return "the Keymanager API";
        case duties::SettingOrigin::kProposerSettings: return "--proposer-settings";
        case duties::SettingOrigin::kKeyFolder: return "the key folder";
        case duties::SettingOrigin::kFeeRecipientFile: return "--fee-recipient-file";
        case duties::SettingOrigin::kProposerDefaults: return "default_config in --proposer-settings";
        default: return "--fee-recipient or --gas-limit";
    }
}

}  // namespace

RegistrationFollower::RegistrationFollower(Dependencies deps)
    : deps_{std::move(deps)}, state_{(deps_.folder.path / kOverridesFile).string()} {}

Task<Result<void>> RegistrationFollower::load() {
    auto work = [&folder = deps_.folder, data_dir = deps_.settings.data_dir] {
        return RegistrationStore::open(folder.lock, folder.path, data_dir);
    };
    Result<RegistrationStore> store = co_await disk_.run(std::move(work));
    if (!store) co_return store.error();
    store_.emplace(std::move(store).value());
    apply();
    const std::size_t count = store_->registrations().overrides().size();
    if (count > 0) log_info("{} overrides the lock's fee recipient and gas limit for {} validators", state_.location, count);
    co_await save_and_report();
    co_return success();
}

Task<void> RegistrationFollower::run() {
    for (;;) {
        co_await instance::wait_for_next_period(deps_.clock, deps_.settings.cluster->chain.slot_duration);
        std::vector<std::string> received = deps_.peers.take_registrations();
        co_await update(std::move(received));
        co_await exchange();
    }
}

void RegistrationFollower::apply() {
    deps_.peers.set_registrations(store_->registrations().overrides());
    deps_.registry.set_cluster(cluster_validators(deps_.folder.lock, deps_.folder.node, store_->registrations()));
}

Task<void> RegistrationFollower::save_and_report() {
    Result<void> outcome = success();
    if (!deps_.settings.check) {
        auto work = [store = &*store_] { return store->save_applied(); };
        outcome = co_await disk_.run(std::move(work));
    }
    // A node's folder may be read-only on purpose.
    if (!outcome && deps_.settings.data_dir.empty()) {
        if (save_problem_.on_failure("not saved", deps_.clock.steady())) {
            log_warn(
                "Cannot save the applied builder registrations: {}. Set --data-dir, so that a restart without {} does not "
                "revert them",
                outcome.error().message, kOverridesFile);
        }
        outcome = success();
    }
    if (!store_->problem().empty()) outcome = failure(ErrorCode::kInvalidArgument, store_->problem());
    state_.report(outcome, deps_.clock.steady());
}

Task<void> RegistrationFollower::update(std::vector<std::string> of_peers) {
    state_.busy_since = deps_.clock.steady();
    auto work = [store = &*store_, of_peers = std::move(of_peers)] {
        bool received = false;
        for (const std::string& overrides : of_peers) {
            const Result<bool> adopted = store->adopt(overrides);
            if (!adopted) log_warn("Rejected the builder registrations of a peer: {}", adopted.error().message);
            received = received || (adopted && adopted.value());
        }
        if (received) log_info("Received newer builder registrations from a peer");
        return store->reload() || received;
    };
    const bool changed = co_await disk_.run(std::move(work));
    if (changed) {
        std::vector<PublicKey> keys;
        keys.reserve(deps_.folder.lock.validators.size());
        for (const DistributedValidator& validator : deps_.folder.lock.validators) keys.push_back(validator.key);
        const duties::FeeRecipients before = instance::fee_recipients_of(deps_.registry, keys);
        apply();
        log_info("Applied the builder registrations from {}; {}", state_.location,
                 duties::describe_fee_recipient_changes(before, instance::fee_recipients_of(deps_.registry, keys)));
        deps_.on_change();
    }
    co_await save_and_report();
    state_.busy_since.reset();
}

// All nodes send at the same time, so a short wait lets them apply a change within the same slot.
Task<void> RegistrationFollower::exchange() {
    deps_.peers.send_registrations();
    co_await sleep_for(deps_.clock, deps_.settings.cluster->chain.slot_duration / 24);
    std::vector<std::string> received = deps_.peers.take_registrations();
    if (!received.empty()) co_await update(std::move(received));
    compare_settings();
}

void RegistrationFollower::compare_settings() {
    const NodesView view = deps_.peers.view();
    const auto nodes_with = [&view](bool NodeView::*difference) {
        std::string nodes;
        for (std::size_t node = 0; node < view.nodes.size(); ++node) {
            if (view.nodes[node].heard && view.nodes[node].*difference)
                nodes.append(nodes.empty() ? "" : ", ").append(name_of_node(node));
        }
        return nodes;
    };
    const std::string by_fee_recipients = nodes_with(&NodeView::other_fee_recipients);
    const std::string by_builders = nodes_with(&NodeView::other_builders);
    differing_slots_ = by_fee_recipients.empty() && by_builders.empty() ? 0 : differing_slots_ + 1;
    if (differing_slots_ < kDifferingSlotsMax) {
        state_.conflict.clear();
    } else if (by_fee_recipients.empty()) {
        state_.conflict = "this node has other builder settings than " + by_builders +
                          ": turn builders on for the same validators on all nodes";
    } else {
        state_.conflict = "this node has other fee recipients than " + by_fee_recipients + ": copy the newest " +
                          kOverridesFile + " to all nodes, or sign a newer change if two have the same timestamp";
    }
}

std::string ineffective_settings_warning(const duties::ValidatorRegistry& registry) {
    std::string sources;
    for (const duties::SettingOrigin origin : registry.ineffective_sources()) {
        sources.append(sources.empty() ? "" : ", ").append(source_name(origin));
    }
    if (sources.empty()) return {};
    return "The fee recipient or gas limit from " + sources +
           " has no effect on a DV node, which uses the cluster's; a threshold of operators changes them with "
           "`holdfast distributed fee-recipient sign` and `combine`";
}

}  // namespace holdfast::distributed
