// The engine's options, from an instance's settings.
#pragma once

#include "healthcheck/sight.hpp"
#include "instance/config/settings.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/validator/engine.hpp"

namespace holdfast::instance {

// `workers` and `files` must outlive the engine.
[[nodiscard]] inline validator::EngineOptions engine_options(const Settings& settings,
                                                             const duties::ValidatorRegistry& registry, WorkerPool& workers,
                                                             StateFiles& files) {
    validator::EngineOptions options;
    options.proposal.nodes = settings.proposal_node_indices();
    options.proposal.cutoff = settings.block_cutoff;
    options.proposers = registry.proposers();
    // A secondary clears this once it has polled the primary. A primary never learns the secondary's fee recipients.
    options.proposers.prepare_on_duty_only = true;
    options.proposal.workers = &workers;
    options.data_dir = {&files, settings.data_dir};
    options.fee_recipients_dir = {&files, settings.data_dir.empty() ? settings.cluster_node : settings.data_dir};
    options.safety.doppelganger.enabled = settings.watches_for_doppelgangers();
    options.safety.doppelganger.check_gaps = settings.doppelganger_checks_gaps;
    options.safety.slashing.on_slashing = settings.on_slashing;
    options.safety.has_peer = !settings.primary_url.empty() || !settings.control_listen.empty();
    if (settings.watches_for_splits()) {
        options.split = {settings.chain_split_hold && settings.instance != healthcheck::kTemporaryStandby,
                         healthcheck::kTemporaryStandby};
    }
    return options;
}

}  // namespace holdfast::instance
