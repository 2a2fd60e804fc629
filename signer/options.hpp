// The configuration of holdfast-signer: flags override a TOML file, and either names the cluster file. All problems are
// reported together.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "shared/base/config.hpp"
#include "shared/base/log.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"
#include "signer/chain.hpp"

namespace holdfast::signer {

struct Options {
    protection::Cluster cluster;
    Chain chain;
    std::string instance{"signer"};  // the name in its certificate
    net::TlsFiles cluster_tls;       // client credentials for the protectors; empty: plain HTTP
    std::string keystores;
    std::string passwords;
    std::string password_file;
    std::string key_cache;  // see signing/keystore_cache.hpp; may be empty
    net::Endpoint listen;
    std::optional<net::TlsFiles> server_tls;  // nullopt: plain HTTP, loopback only
    std::string users_file;
    std::vector<std::string> allowed_hosts;
    std::optional<net::Endpoint> metrics_listen;
    std::uint64_t worker_threads{0};  // 0: one per core
    bool unaudited_arithmetic{false};
    bool refuse_exits{false};
    bool check{false};
    LogLevel log_level{LogLevel::kInfo};

    [[nodiscard]] std::size_t threads() const;
};

// `arguments` excludes the program name. An Answer is the output of --help or --version.
[[nodiscard]] std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments);

}  // namespace holdfast::signer
