#include "shared/beacon/http_node.hpp"
#include "shared/beacon/proposers_decode.hpp"
#include "shared/beacon/proposers_encode.hpp"
#include "shared/beacon/unsupported_route.hpp"

namespace holdfast::beacon {

// Version 1 is tried after any error response to version 2: a rejection that is not recognised must not cost every proposal.
// Only a recognised one is remembered, for the two epochs that are requested at a time.
Task<Result<ProposerDuties>> HttpBeaconNode::proposer_duties(Epoch epoch, SteadyTime deadline) {
    const std::string route = "/validator/duties/proposer/" + to_string(epoch);
    const bool old = old_proposers_in_ && (epoch == *old_proposers_in_ || epoch + 1 == *old_proposers_in_);
    std::optional<Error> v2_error;
    if (!old) {
        old_proposers_in_.reset();
        const std::string v2_path = "/eth/v2" + route;
        net::HttpRequest v2_request = get_request(v2_path);
        const Result<net::HttpResponse> v2 = co_await link_.send(std::move(v2_request), deadline);
        if (!v2) co_return v2.error();
        if (v2.value().ok()) co_return link_.decoded(v2_path, decode_proposer_duties(v2.value().body, epoch, 2));
        if (is_unsupported_route(v2.value().status, v2.value().body)) {
            old_proposers_in_ = epoch;
        } else {
            v2_error = link_.status_error(v2_path, v2.value());
        }
    }
    const std::string path = "/eth/v1" + route;
    net::HttpRequest request = get_request(path);
    const Result<net::HttpResponse> v1 = co_await link_.send_ok(std::move(request), deadline);
    if (!v1) co_return v2_error.value_or(v1.error());
    co_return link_.decoded(path, decode_proposer_duties(v1.value().body, epoch, 1));
}

Task<Result<void>> HttpBeaconNode::prepare_proposers(std::vector<ProposerPreparation> preparations, SteadyTime deadline) {
    if (preparations.empty()) co_return success();
    net::HttpRequest request = post_request("/eth/v1/validator/prepare_beacon_proposer", encode_preparations(preparations));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::register_validators(std::shared_ptr<const std::string> body, SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/register_validator", std::move(body));
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::publish_builder_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                               SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/builder_preferences", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell(std::move(request), deadline);
}

Task<Result<void>> HttpBeaconNode::publish_preferences(std::shared_ptr<const std::string> body, ethereum::ForkName fork,
                                                       SteadyTime deadline) {
    net::HttpRequest request = post_request("/eth/v1/validator/proposer_preferences", std::move(body));
    add_fork(request, fork);
    co_return co_await link_.tell(std::move(request), deadline);
}

}  // namespace holdfast::beacon
