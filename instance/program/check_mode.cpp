#include "instance/program/check_mode.hpp"

#include <algorithm>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include "instance/monitoring/check.hpp"

namespace holdfast::instance {

Task<Result<void>> check_instance(Context& context, KeyRuntime& keys, DutyRuntime& duties, Extension& extension) {
    const Settings& settings = context.settings;
    beacon::BeaconNodes& nodes = *context.connections.nodes;
    LiveConfiguration& live = keys.configuration();
    CheckReport out{std::cout, settings.json};
    QuorumMaker maker = [&duties] { return duties.create_quorum(); };
    CheckLimits limits;
    limits.connect = std::min(limits.connect, context.start_limit());
    if (!settings.primary_url.empty()) {
        Result<DifferenceExamples> examples = co_await keys.comparison().find_examples();
        if (examples) live.set_examples(std::move(examples).value());
    }
    const CheckPeer peer{settings.primary_url, *context.cluster_http, live.current(), settings.accept_drift};
    const CheckWishes wishes{settings.threshold(), settings.watches_for_doppelgangers(), settings.builder};
    const std::vector<PublicKey> validators = keys.signer().validator_keys();
    const bool ok =
        co_await run_check(context.executor, context.clock, nodes, std::move(maker), validators, wishes, limits, peer, out);
    if (ok) live.on_gloas(find_gloas(nodes.genesis(), nodes.spec(), context.clock.now()));
    if (const std::string unpaid = describe_missing_fee_recipients(live.proposer_facts()); !unpaid.empty()) out.warn(unpaid);
    if (const std::string risk = find_split_risk(settings); !risk.empty()) out.warn(risk);
    const RemoteSigners signers = keys.signer().remote_signers();
    const bool signers_ok = co_await print_signers(signers, out);
    Result<void> services = success();
    if (ok) services = co_await extension.check_services(out);
    if (settings.test_notifications) co_await context.notifications.send_tests(out);
    if (!ok || !signers_ok)
        co_return failure(ErrorCode::kUnavailable, "the check failed: this instance cannot perform duties now");
    HOLDFAST_CO_TRY(services);
    Result<void> remembered = co_await extension.check_history(validators, context.clock.steady() + limits.connect);
    if (!remembered) out.fail("slashing protection: " + remembered.error().message);
    co_return remembered;
}

}  // namespace holdfast::instance
