// Decrypting keystores is slow. Meanwhile the process stays responsive, reports its progress and extends the service manager's
// startup timeout.
#pragma once

#include <functional>
#include <string>

#include "shared/base/task.hpp"
#include "shared/base/time.hpp"
#include "shared/base/worker_pool.hpp"
#include "shared/signing/keystore_directory.hpp"

namespace holdfast::signing {

// Extends the startup timeout, at most once a second.
[[nodiscard]] Progress startup_progress();

// Runs load_keystores() on a worker thread. `report` receives `what` and the progress whenever that changes. Pass an empty
// `report` outside startup: the timeout is then not extended and no progress bar is shown. All references must outlive the
// task. Use `source.stop` to end the work; cancellation cannot.
Task<Result<KeystoreLoad>> load_with_progress(Clock& clock, WorkerPool& workers, KeystoreSource source, std::string what,
                                              std::function<void(std::string)> report);

}  // namespace holdfast::signing
