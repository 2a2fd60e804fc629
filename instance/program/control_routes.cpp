#include "instance/program/control_routes.hpp"

#include <utility>

#include "healthcheck/other_instance.hpp"
#include "instance/config/options_document.hpp"
#include "instance/failover/drill.hpp"
#include "instance/keymanager/pairing_query.hpp"
#include "instance/program/failover_runtime.hpp"
#include "shared/base/text.hpp"
#include "shared/validator/split/split_watch.hpp"

namespace holdfast::instance {

void ControlRoutes::add_to(healthcheck::Router& router) {
    if (context_.settings.part == Part::kPrimary) {
        serve_excluded_keys(
            router, [this] { return keys_.exclusions().own(); },
            [this](std::string json) { return keys_.exclusions().take(std::move(json)); });
        serve_evidence(router, [this](std::string_view body) { return evidence_.respond(body); });
    }
    serve_commands(router, [this](healthcheck::CommandRequest request) { return command(std::move(request)); });
    const auto accept = [this](std::string caller, std::string head) {
        return accept_branch(std::move(caller), std::move(head));
    };
    serve_accept_branch(router, healthcheck::BranchCommands{[this] { return offer_branch(); }, accept});
    serve_beacon_nodes(
        router, [this](std::string body, std::string caller) { return change_nodes(std::move(body), std::move(caller)); });
    add_drill(router);
    add_key_management(router);
}

void ControlRoutes::add_drill(healthcheck::Router& router) {
    if (context_.settings.part == Part::kPrimary) {
        router.add(healthcheck::route::kDrill, [this](const healthcheck::RoutedRequest& request) {
            return preview_for_drill(request.parameter("preview"));
        });
        return;
    }
    serve_drill(
        router, [this] { return refuse_drill(); },
        [this](std::uint64_t slots, net::StreamWriter& writer) {
            return context_.failover->drill(
                slots, [this] { return monitoring_.health(); }, keys_.signer().remote_signers(), writer);
        });
}

void ControlRoutes::add_key_management(healthcheck::Router& router) {
    namespace route = healthcheck::route;
    for (const healthcheck::Route& one : {route::kKeys, route::kSettings, route::kExits}) {
        router.add(one, [this](net::ServerRequest& request) { return manage_keys(std::move(request), true); });
    }
    router.add(route::kOptions, [this](const healthcheck::RoutedRequest&) -> net::Reply {
        return net::make_response(200, "application/json", render_options_document(context_.settings));
    });
    if (context_.settings.data_dir.empty()) return;
    router.add(route::kKeySync, [this](net::ServerRequest& request) { return sync_keys(std::move(request)); });
    router.add(route::kPairing, [this](const healthcheck::RoutedRequest& request) {
        return keymanager::report_pairing(context_.files.reader(), context_.settings.data_dir,
                                          request.parameter("key").value_or(""));
    });
}

Task<Result<std::string>> ControlRoutes::command(healthcheck::CommandRequest request) {
    if (context_.failover == nullptr) co_return failure(ErrorCode::kUnavailable, starting());
    co_return co_await context_.failover->command(std::move(request));
}

Task<Result<std::string>> ControlRoutes::change_nodes(std::string body, std::string caller) {
    if (context_.stopping) co_return failure(ErrorCode::kUnavailable, "stopping");
    if (context_.failover == nullptr) co_return failure(ErrorCode::kUnavailable, starting());
    const bool in_split = healthcheck::has_hold(make_situation(monitoring_.parts()));
    co_return co_await duties_.configured_nodes().change(std::move(body), std::move(caller), in_split);
}

Result<validator::SplitWatch*> ControlRoutes::split_watch() const {
    if (context_.failover == nullptr) return failure(ErrorCode::kUnavailable, starting());
    validator::SplitWatch* split = context_.connections.engine->split();
    if (split == nullptr)
        return failure(ErrorCode::kRefused, "there are no holds in shared mode or for distributed validators");
    return split;
}

Result<healthcheck::BranchOffer> ControlRoutes::offer_branch() {
    HOLDFAST_TRY(validator::SplitWatch* const split, split_watch());
    HOLDFAST_TRY(const validator::SplitWatch::Offer offer, split->offer_branch());
    return healthcheck::BranchOffer{offer.message, offer.head};
}

Task<Result<std::string>> ControlRoutes::accept_branch(std::string caller, std::string head) {
    HOLDFAST_CO_TRY(validator::SplitWatch* const split, split_watch());
    const Result<std::string> done = co_await split->accept_branch(caller, std::move(head));
    if (done) {
        context_.notifications.announce({"branch_accepted", Severity::kInfo,
                                         "A branch of a chain split was accepted by " + caller + ": " + done.value() + "."});
    }
    co_return done;
}

std::string ControlRoutes::refuse_drill() const {
    if (context_.settings.part == Part::kPrimary) return "this is the primary; run the drill on the secondary";
    if (context_.failover == nullptr) return starting();
    return context_.role->on_duty() ? "the secondary is on duty; a drill needs it to be on standby" : "";
}

Task<net::Reply> ControlRoutes::preview_for_drill(std::optional<std::string> slot_text) {
    if (!slot_text) co_return net::make_error(409, refuse_drill());
    const Result<std::uint64_t> number = parse_decimal(*slot_text);
    if (!number) co_return net::make_error(400, "preview: expected the number of the current slot");
    if (context_.failover == nullptr) co_return net::make_error(503, starting());
    const Slot slot{number.value()};
    const Result<ethereum::AttestationData> data = co_await context_.failover->preview(slot);
    co_return preview_response(data);
}

Task<net::Reply> ControlRoutes::manage_keys(net::ServerRequest request, bool local) {
    if (context_.settings.data_dir.empty())
        co_return net::make_error(409, "the instance needs the option data-dir to store changes");
    ManagedKeys* managed = keys_.signer().managed();
    if (managed == nullptr) co_return net::make_error(503, starting());
    Task<net::Reply> reply = local ? managed->answer_locally(std::move(request)) : managed->answer(std::move(request));
    co_return co_await std::move(reply);
}

Task<net::Reply> ControlRoutes::sync_keys(net::ServerRequest request) {
    ManagedKeys* managed = keys_.signer().managed();
    if (managed == nullptr) co_return net::make_error(503, starting());
    net::Reply reply = co_await managed->handle_key_sync(std::move(request), context_.settings.cluster->tls());
    co_return reply;
}

}  // namespace holdfast::instance
