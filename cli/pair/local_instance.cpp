#include "cli/pair/local_instance.hpp"

#include "cli/pair/instance_client.hpp"

namespace holdfast::cli {

InstanceAddress socket_address(const std::string& path) { return {path, "http://localhost", path, {}}; }

Result<InstanceStatus> local_status(const Layout& layout, const std::string& part) {
    return fetch_status(socket_address(layout.socket_of(part).string()));
}

Result<InstanceStatus> fetch_status(const InstanceAddress& address) {
    InstanceClient client{address};
    HOLDFAST_TRY(const std::string body, client.get("/status", std::chrono::seconds{5}));
    return parse_status(body);
}

}  // namespace holdfast::cli
