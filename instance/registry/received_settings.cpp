#include "instance/registry/received_settings.hpp"

#include <utility>

#include "instance/registry/entry_changes.hpp"
#include "shared/base/log.hpp"
#include "shared/duties/registry/received_source.hpp"

namespace holdfast::instance {

ReceivedSettings::ReceivedSettings(Clock& clock, const Settings& settings, duties::ValidatorRegistry& registry,
                                   SettingsFollower& follower, std::function<void()> on_change)
    : clock_{clock}, settings_{settings}, registry_{registry}, follower_{follower}, on_change_{std::move(on_change)} {
    for (const char* option : keymanager::kSharedOptions) follower_.report_on(sources_[option]);
}

Task<void> ReceivedSettings::load(keymanager::Manager* manager) {
    manager_ = manager;
    co_await update_all();
}

Task<void> ReceivedSettings::update() {
    const bool changed = co_await update_all();
    if (changed) on_change_();
}

Task<void> ReceivedSettings::run() {
    for (;;) {
        co_await update();
        co_await outdated_.wait_until(clock_, clock_.steady() + std::chrono::hours{1});
    }
}

Task<bool> ReceivedSettings::update_all() {
    if (manager_ == nullptr) co_return false;
    follower_.share_sources();
    bool changed = false;
    for (const char* option : keymanager::kSharedOptions) {
        std::string name = option;
        const bool updated = co_await update_source(std::move(name));
        changed = changed || updated;
    }
    co_return changed;
}

Task<bool> ReceivedSettings::update_source(std::string option) {
    Source& source = sources_.at(option);
    const keymanager::SourceRow* latest = manager_->key_registry().received_source(option);
    if (latest == nullptr) {
        if (!source.stamp) co_return false;
        const std::vector<duties::RegistryEntry> before = entries_of(registry_);
        duties::apply_received(option, std::nullopt, registry_);
        log_changed_entries("the removal of " + source.location, before, registry_);
        source = {};
        co_return true;
    }
    if (source.stamp == latest->stamp) co_return false;
    const keymanager::SourceRow row = *latest;
    auto parse = [row] { return std::optional{duties::parse_received(row)}; };
    std::optional<Result<duties::ProposerFile>> parsed = co_await manager_->dependencies().workers.run(std::move(parse));
    // A later version has woken run() meanwhile.
    latest = manager_->key_registry().received_source(option);
    if (!parsed || latest == nullptr || latest->stamp != row.stamp || source.stamp == row.stamp) co_return false;
    if (!source.stamp) log_info("Following {}", duties::name_of_received(row));
    source.stamp = row.stamp;
    source.location = duties::name_of_received(row);
    Result<void> outcome = *parsed ? Result<void>{success()} : parsed->error();
    if (row.state == keymanager::SourceRow::State::kTooLarge) {
        outcome = failure(ErrorCode::kInvalidArgument,
                          source.location + " is too large to reach this instance; set that option at both instances");
    }
    if (settings_.expect_secondary == healthcheck::ExpectSecondary::kNo) {
        outcome = failure(ErrorCode::kUnavailable, "expect-secondary is \"no\", so nothing updates " + source.location +
                                                       " any more; set the option " + option + " at this instance");
    }
    source.report(outcome, clock_.steady());
    if (!*parsed) co_return false;
    const std::vector<duties::RegistryEntry> before = entries_of(registry_);
    duties::apply_received(option, std::move(*parsed).value(), registry_);
    log_changed_entries("an edit of " + source.location, before, registry_);
    co_return true;
}

}  // namespace holdfast::instance
