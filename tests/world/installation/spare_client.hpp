// The operator runs the installation's keys in another validator client during an outage, without telling Holdfast.
#pragma once

#include <optional>

#include "tests/world/installation/installation.hpp"

namespace holdfast::world {

// Records `spare_imports` and `node_heads`. Add it before any protector starts.
class SpareClient {
public:
    SpareClient(World& world, Installation& installation);

    // kStartSpare, kStopSpare or kImportSpare.
    Task<void> perform(const Action& action);

private:
    struct Import {
        Time exported{};
        std::optional<std::size_t> only_protector;
    };

    World& world_;
    Installation& installation_;
    KeySet keys_;
    std::optional<Import> import_;  // in progress

    Task<void> import_data(SpareImportMethod method, std::size_t target);
    Task<net::Reply> receive_import(std::size_t protector, Import import, net::ServerRequest request,
                                    const net::HttpHandler& handler);
};

}  // namespace holdfast::world
