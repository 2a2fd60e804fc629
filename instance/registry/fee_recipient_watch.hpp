// Sends the notification "fee_recipient", as FeeRecipientChanges decides. I/O thread only.
#pragma once

#include <vector>

#include "instance/alarms/alarm_settings.hpp"
#include "instance/alarms/fee_recipient_changes.hpp"
#include "instance/signing/managed_keys.hpp"
#include "shared/base/state_files.hpp"

namespace holdfast::instance {

class FeeRecipientWatch {
public:
    // The references must outlive run().
    struct Dependencies {
        Clock& clock;
        StateFiles& files;
        const Settings& settings;
        const duties::ValidatorRegistry& registry;
        const AlarmSettings& alarms;
        Notifications& notifications;
    };
    explicit FeeRecipientWatch(const Dependencies& deps) : deps_{deps} {}

    // Keys or their settings may have changed.
    void on_change() { outdated_ = true; }
    // After the keys are loaded. `managed` is null without a data directory. Ends by cancellation.
    Task<void> run(ManagedKeys* managed);

private:
    Dependencies deps_;
    bool outdated_{false};

    Task<void> observe(FeeRecipientChanges& changes, bool at_start);
};

}  // namespace holdfast::instance
