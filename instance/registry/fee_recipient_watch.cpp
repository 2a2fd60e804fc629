#include "instance/registry/fee_recipient_watch.hpp"

#include <utility>

#include "instance/registry/key_slices.hpp"
#include "shared/base/file.hpp"
#include "shared/base/tick.hpp"

namespace holdfast::instance {

namespace {

constexpr Duration kFeeWatchInterval = std::chrono::seconds{1};
constexpr std::size_t kAnnouncedFeesBytesMax = 256U << 20U;

}  // namespace

// A change that comes in between sets outdated_ again.
Task<void> FeeRecipientWatch::observe(FeeRecipientChanges& changes, bool at_start) {
    const duties::ValidatorRegistry& registry = deps_.registry;
    std::vector<KeyFeeRecipient> all;
    const std::vector<PublicKey> keys = registry.keys();
    const bool has_many = keys.size() > kKeysPerSlice;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (has_many && i % kKeysPerSlice == 0) co_await sleep_for(deps_.clock, kSlicePause);
        const PublicKey& key = keys[i];
        const duties::RegistryEntry entry = registry.find(key);
        if (entry.status != duties::KeyStatus::kEnabled) continue;
        KeyFeeRecipient one{key, entry.settings.fee_recipient, entry.origins.fee_recipient};
        // An edited option takes the place of the default from `holdfast set`.
        if (at_start && one.origin == duties::SettingOrigin::kCommand &&
            one.address == registry.options().defaults.fee_recipient)
            one.origin = duties::SettingOrigin::kOptions;
        all.push_back(one);
    }
    if (has_many) co_await sleep_for(deps_.clock, kSlicePause);
    changes.observe(all, registry.excluded_keys(), deps_.clock.steady());
    if (has_many) co_await sleep_for(deps_.clock, kSlicePause);
}

Task<void> FeeRecipientWatch::run(ManagedKeys* managed) {
    const StateFile file{deps_.files, state_file(deps_.settings, ".announced-fees")};
    auto read = [path = file.path()] { return read_file(path, kAnnouncedFeesBytesMax); };
    const Result<std::string> stored = co_await deps_.files.reader().run(std::move(read));
    FeeRecipientChanges changes{deps_.settings.part == Part::kPrimary, stored ? stored.value() : std::string{}};
    for (bool at_start = true;; at_start = false) {
        if (std::exchange(outdated_, false) || at_start) co_await observe(changes, at_start);
        const SteadyTime now = deps_.clock.steady();
        const std::optional<AnnouncedFees> other = managed != nullptr ? managed->fees_of_partner() : std::nullopt;
        if (other) changes.on_other_instance(*other, now);
        const bool can_notify = !deps_.alarms.targets().receivers.empty();
        if (std::optional<std::string> text = changes.take_due(now, can_notify))
            deps_.notifications.announce({"fee_recipient", Severity::kInfo, std::move(*text)});
        if (managed != nullptr) managed->share_fees(changes.announced());
        if (changes.take_unsaved() && file.enabled()) file.store(changes.render());
        co_await sleep_until(deps_.clock, next_aligned_tick(deps_.clock.steady(), kFeeWatchInterval));
    }
}

}  // namespace holdfast::instance
