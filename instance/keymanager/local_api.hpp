// The routes behind `holdfast keys add`, `keys delete` and `set`. They are served only on the control socket, whose file
// permissions replace a token. Each change is stored by the Manager, and the response says whether the other instance has it.
#pragma once

#include <string>
#include <vector>

#include "instance/keymanager/manager.hpp"
#include "instance/keymanager/pending_changes.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::keymanager {

class LocalApi {
public:
    // All references must outlive the object. `is_dv_node`: a cluster lock sets the fee recipients and gas limits.
    LocalApi(Manager& manager, PendingChanges& pending, const duties::ValidatorRegistry& registry, bool is_dv_node)
        : manager_{manager}, pending_{pending}, registry_{registry}, is_dv_node_{is_dv_node} {}

    Task<net::Reply> answer(net::ServerRequest request);

private:
    struct Report;
    struct SettingsChange;

    Manager& manager_;
    PendingChanges& pending_;
    const duties::ValidatorRegistry& registry_;
    bool is_dv_node_;
    std::string caller_{"a command at the control socket"};

    Task<Result<Report>> add_keys(std::string body);
    Task<Result<Report>> delete_keys(std::string body);
    [[nodiscard]] Result<SettingsChange> parse_change(const Json::Value& object) const;
    Task<Result<Report>> change_settings(std::string body);
    Task<Result<Report>> change_alarms(AlarmChange change);
    [[nodiscard]] bool overrides_builder(const PublicKey& key, const SettingsChange& change) const;
    [[nodiscard]] std::vector<PublicKey> keys_with_other_builders(const SettingsChange& change) const;
    Task<Result<bool>> change_builder_configs(SettingsChange change);
    void check_builders(const SettingsChange& change, Report& report) const;
    void check_effect(const SettingsChange& change, Report& report) const;
};

}  // namespace holdfast::keymanager
