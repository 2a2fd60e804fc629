#include "distributed/p2p/listen_file.hpp"

#include <string>
#include <system_error>

#include "shared/base/file.hpp"
#include "shared/base/toml_error.hpp"
#include "shared/base/toml_table.hpp"

namespace holdfast::distributed {
namespace {

constexpr std::size_t kListenFileBytesMax = 64U << 10U;

Result<net::Endpoint> parse_listen_file(std::string_view text, bool tls) {
    toml::table root;
    try {
        root = parse_toml(text);
    } catch (const toml::parse_error& error) {
        return failure(ErrorCode::kMalformed, describe_toml_error(error.source().begin.line, error.description()));
    }
    const auto address = root["listen"].value_exact<std::string>();
    if (!address || root.size() != 1)
        return failure(ErrorCode::kMalformed, "expected exactly one setting, such as listen = \"0.0.0.0:3610\"");
    return parse_listen_address(*address, tls);
}

}  // namespace

Result<net::Endpoint> parse_listen_address(std::string_view text, bool tls) {
    const auto endpoint = net::parse_endpoint(text);
    if (!endpoint) return with_context("listen", endpoint.error());
    if (endpoint.value().port == 0) return failure(ErrorCode::kInvalidArgument, "listen: expected a port from 1 to 65535");
    if (tls || endpoint.value().is_loopback()) return endpoint.value();
    return failure(ErrorCode::kInvalidArgument, "listen: a node with an http URL listens on loopback only: use an https URL");
}

Result<void> write_listen_file(const std::filesystem::path& folder, const net::Endpoint& endpoint) {
    return write_private_file((folder / kListenFile).string(), "listen = \"" + endpoint.text() + "\"\n");
}

Result<std::vector<net::Endpoint>> listen_addresses(const std::filesystem::path& folder, const ClusterNode& own) {
    const std::string file = (folder / kListenFile).string();
    if (std::error_code error; !std::filesystem::exists(file, error)) return where_to_listen(own);
    HOLDFAST_TRY(const std::string text, read_text_file(file, kListenFileBytesMax));
    const auto endpoint = parse_listen_file(text, own.tls());
    if (!endpoint) return with_context(file, endpoint.error());
    return std::vector<net::Endpoint>{endpoint.value()};
}

}  // namespace holdfast::distributed
