// GET /v1/keymanager/pairing, with which `holdfast setup install` learns whether a replacement was cancelled.
#pragma once

#include <string>

#include "shared/base/worker_pool.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::keymanager {

// Whether the public pairing key is approved, or is the partner's. It reads the store, so it also works during startup.
[[nodiscard]] Task<net::Reply> report_pairing(WorkerPool& workers, std::string data_dir, std::string key);

}  // namespace holdfast::keymanager
