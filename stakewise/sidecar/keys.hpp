// Loads this node's key shares from keystores, an SSV operator key, or a remote signer.
#pragma once

#include <memory>
#include <stop_token>
#include <vector>

#include "shared/base/task_group.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/signing/door.hpp"
#include "stakewise/sidecar/options.hpp"

namespace holdfast::sidecar {

// Opens the signer for the configured keys, and logs any warnings. kCancelled if `stop` was requested; other errors name the
// file or remote signer. All arguments must outlive the signer.
Task<Result<std::unique_ptr<signing::SigningDoor>>> open_signer(const Options& options, Clock& clock, WorkerPool& workers,
                                                                std::stop_token stop, TaskGroup& background);

}  // namespace holdfast::sidecar
