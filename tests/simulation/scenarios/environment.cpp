#include "tests/simulation/scenarios/environment.hpp"

#include <cstring>
#include <iomanip>
#include <iostream>
#include <utility>

#include "shared/base/assert.hpp"

namespace holdfast::scenarios {

namespace {

Environment*& only_environment() {
    static Environment* only = nullptr;  // NOLINT: the substitutes have no other way to it
    return only;
}

}  // namespace

Environment::Environment(Scenario to_run, bool with_trace) : scenario{std::move(to_run)}, tracing{with_trace} {
    HOLDFAST_ASSERT(only_environment() == nullptr);
    only_environment() = this;
    for (std::size_t instance = 0; instance < kInstances; ++instance) network.add_host(instance_name(instance));
    for (std::size_t instance = 0; instance < kInstances; ++instance) {
        signer_hosts.push_back(network.add_host("signer" + std::to_string(instance + 1)));
    }
    operator_host = network.add_host("operator");
    for (std::size_t i = 0; i < scenario.node_count(); ++i) {
        nodes.emplace_back(node_context, i, network.add_host("node" + std::to_string(i + 1)));
    }
    for (std::size_t i = 0; i < scenario.protectors; ++i) {
        protector_hosts.push_back(network.add_host("p" + std::to_string(i + 1)));
        for (std::size_t instance = 0; instance < kInstances; ++instance) {
            // They are not all equally far away.
            const Duration farthest = std::chrono::milliseconds{scenario.protector_ms.at(instance)};
            network.set_round_trip(instance, protector_hosts.back(), farthest - farthest * static_cast<int>(i) / 20);
        }
    }
    // The protectors are at the site of the instance that is nearer to them.
    const auto [near, far] = std::minmax(scenario.protector_ms[0], scenario.protector_ms[1]);
    network.set_round_trip(0, 1, std::chrono::milliseconds{far});
    for (const std::size_t a : protector_hosts) {
        for (const std::size_t b : protector_hosts) network.set_round_trip(a, b, std::chrono::milliseconds{near});
    }
}

void Environment::trace(std::string_view who, std::string_view text) const {
    if (!tracing) return;
    std::cout << time_text(scheduler.now()) << ' ' << std::left << std::setw(10) << who << text << std::endl;
}

Environment& environment() { return *only_environment(); }

Signature fake_signature(std::uint64_t key, const Root& signing_root) {
    Signature signature;
    std::memcpy(signature.data(), signing_root.data(), Root::kSize);
    std::memcpy(signature.data() + Root::kSize, &key, sizeof key);
    return signature;
}

}  // namespace holdfast::scenarios
