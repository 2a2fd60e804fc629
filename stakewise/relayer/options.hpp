// holdfast-relayer's configuration: flags override a TOML file. All errors are reported together.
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
#include "stakewise/common/cluster.hpp"
#include "stakewise/common/network.hpp"
#include "stakewise/relayer/node_names.hpp"
#include "stakewise/relayer/operator_access.hpp"

namespace holdfast::relayer {

struct Options {
    const stakewise::Network* network{nullptr};
    std::vector<std::string> execution_nodes;
    std::vector<std::string> beacon_nodes;
    std::vector<std::string> gateways;
    std::vector<stakewise::KnownValidator> validators;
    std::string manager_key;
    std::string manager_password_file;
    std::optional<stakewise::OraclesCheckpoint> oracles_checkpoint;
    OperatorAccess operator_access;
    std::optional<net::Endpoint> operator_listen;  // always set without a token
    bool reveal_exits{false};
    NodeNames names;
    std::string data_dir{"/var/lib/holdfast/relayer"};
    net::Endpoint listen;
    std::optional<net::TlsFiles> server_tls;  // unset: plain HTTP
    std::optional<net::Endpoint> metrics_listen;
    std::uint64_t worker_threads{0};  // 0: one for each core
    bool check{false};
    LogLevel log_level{LogLevel::kInfo};

    [[nodiscard]] std::size_t threads() const;
};

// `arguments` excludes the program name. An Answer is the output of --help or --version.
[[nodiscard]] std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments);

}  // namespace holdfast::relayer
