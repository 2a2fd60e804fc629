// holdfast-sidecar's configuration: flags override a TOML file. All errors are reported together.
#pragma once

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

namespace holdfast::sidecar {

struct Options {
    const stakewise::Network* network{nullptr};
    std::vector<std::string> relayers;
    stakewise::ClusterFiles files;
    std::vector<stakewise::KnownValidator> validators;
    // Exactly one of these three provides this node's shares.
    std::string keystores;
    std::string ssv_operator_key;
    std::vector<std::string> remote_signers;
    std::uint64_t ssv_operator_id{0};
    net::TlsFiles signer_tls;
    std::string passwords;
    std::string password_file;
    std::vector<std::string> beacon_nodes;
    net::TlsFiles relayer_tls;
    bool exits_only{false};  // for first-generation relayers
    Duration pause{std::chrono::seconds{1}};
    std::optional<net::Endpoint> metrics_listen;
    bool check{false};
    LogLevel log_level{LogLevel::kInfo};
};

// `arguments` excludes the program name. An Answer is the output of --help or --version.
[[nodiscard]] std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments);

}  // namespace holdfast::sidecar
