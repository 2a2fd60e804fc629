// Applies the sources that the other instance of a pair follows, for the options that this instance lacks. I/O thread only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "instance/registry/settings_follower.hpp"
#include "shared/base/notifier.hpp"

namespace holdfast::instance {

class ReceivedSettings {
public:
    // The references must outlive the object. `on_change`: the registry has other settings.
    ReceivedSettings(Clock& clock, const Settings& settings, duties::ValidatorRegistry& registry, SettingsFollower& follower,
                     std::function<void()> on_change);

    // After SettingsFollower::load(): applies the stored versions, without calling `on_change`. `manager` may be null.
    Task<void> load(keymanager::Manager* manager);
    // Applies what has changed since the last call.
    Task<void> update();
    // Calls update() after each wake(). Ends by cancellation.
    Task<void> run();
    void wake() { outdated_.raise(); }

private:
    struct Source : SourceState {
        std::optional<keymanager::Stamp> stamp{};  // of the version that was last applied or rejected
    };

    Clock& clock_;
    const Settings& settings_;
    duties::ValidatorRegistry& registry_;
    SettingsFollower& follower_;
    std::function<void()> on_change_;
    keymanager::Manager* manager_{nullptr};
    std::map<std::string, Source> sources_;  // by option
    WorkSignal outdated_;

    // Both return whether the registry has changed.
    Task<bool> update_all();
    Task<bool> update_source(std::string option);
};

}  // namespace holdfast::instance
