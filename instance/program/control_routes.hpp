// The routes that change something: the operator's commands, key management, and what the two instances send each other.
#pragma once

#include <optional>
#include <string>

#include "healthcheck/endpoint.hpp"
#include "instance/failover/peer_evidence.hpp"
#include "instance/program/monitoring_runtime.hpp"

namespace holdfast::instance {

class ControlRoutes {
public:
    // All must outlive the object.
    ControlRoutes(Context& context, KeyRuntime& keys, DutyRuntime& duties, MonitoringRuntime& monitoring,
                  PeerEvidence& evidence)
        : context_{context}, keys_{keys}, duties_{duties}, monitoring_{monitoring}, evidence_{evidence} {}

    // The object must outlive the router's requests.
    void add_to(healthcheck::Router& router);
    // A request of the Keymanager API.
    Task<net::Reply> serve_keymanager(net::ServerRequest request) { return manage_keys(std::move(request), false); }

private:
    Context& context_;
    KeyRuntime& keys_;
    DutyRuntime& duties_;
    MonitoringRuntime& monitoring_;
    PeerEvidence& evidence_;

    [[nodiscard]] std::string starting() const { return "starting: " + context_.step; }
    void add_drill(healthcheck::Router& router);
    void add_key_management(healthcheck::Router& router);
    Task<Result<std::string>> command(healthcheck::CommandRequest request);
    Task<Result<std::string>> change_nodes(std::string body, std::string caller);
    [[nodiscard]] Result<validator::SplitWatch*> split_watch() const;
    [[nodiscard]] Result<healthcheck::BranchOffer> offer_branch();
    Task<Result<std::string>> accept_branch(std::string caller, std::string head);
    [[nodiscard]] std::string refuse_drill() const;
    Task<net::Reply> preview_for_drill(std::optional<std::string> slot_text);
    Task<net::Reply> manage_keys(net::ServerRequest request, bool local);
    Task<net::Reply> sync_keys(net::ServerRequest request);
};

}  // namespace holdfast::instance
