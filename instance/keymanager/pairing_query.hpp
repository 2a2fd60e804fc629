// GET /v1/keymanager/pairing, with which `holdfast setup install` learns whether a replacement was cancelled.
#pragma once

#include <string>

#include "shared/base/file_thread.hpp"
#include "shared/net/http_server.hpp"

namespace holdfast::keymanager {

// Whether the public pairing key is approved, or is the partner's. It reads the store, so it also works during startup.
[[nodiscard]] Task<net::Reply> report_pairing(FileThread& reader, std::string data_dir, std::string key);

}  // namespace holdfast::keymanager
