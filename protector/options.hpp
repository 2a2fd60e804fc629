// holdfast-protector's configuration: flags over a TOML file, and the cluster file that they name; everything that is wrong in
// either is said at once.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "protector/store.hpp"
#include "shared/base/config.hpp"
#include "shared/base/log.hpp"
#include "shared/net/endpoint.hpp"
#include "shared/net/http.hpp"
#include "shared/protection/cluster.hpp"

namespace holdfast::protector {

struct Options {
    protection::Cluster cluster;
    std::string node_id;
    std::string data_directory;
    StoreOptions::Start start{StoreOptions::Start::kExisting};
    bool bootstrap{false};  // with kExisting: without a database, bootstrap_rules.hpp decides
    bool change_cluster{false};
    bool replace_without_majority{false};
    net::Endpoint listen;
    std::optional<net::Endpoint> metrics_listen;
    std::optional<net::TlsFiles> tls;  // nothing: this member's URL is plain HTTP on loopback
    LogLevel log_level{LogLevel::kInfo};
};

// `arguments` without the program's name. An Answer is --help, --version or --check.
[[nodiscard]] std::variant<Options, OptionSet::Answer, Problems> parse_options(const std::vector<std::string>& arguments);

// Where a member with this URL listens if it isn't told: at the URL's host and port, or at all addresses where the host is a
// name.
[[nodiscard]] net::Endpoint endpoint_of(std::string_view url);

}  // namespace holdfast::protector
