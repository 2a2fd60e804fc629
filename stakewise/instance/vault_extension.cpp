#include "stakewise/instance/vault_extension.hpp"

namespace holdfast::stakewise {

VaultExtension::VaultExtension(instance::Context& context, instance::KeyRuntime& keys)
    : NodeExtension{context, keys},
      instance_{context},
      signer_{keys.signer()},
      vault_{context.executor, context.clock, context.workers, context.node_clients, context.settings} {}

Task<Result<void>> VaultExtension::start_services() {
    const Result<void> started = co_await NodeExtension::start_services();
    HOLDFAST_CO_TRY(started);
    co_await vault_.begin(signer_.guarded(), *instance_.connections.nodes, instance_.background);
    co_return success();
}

Task<Result<void>> VaultExtension::check_services(instance::CheckReport& out) {
    const bool ok = co_await vault_.check(signer_.guarded(), *instance_.connections.nodes, out);
    if (!ok) co_return failure(ErrorCode::kUnavailable, "the check failed: this instance cannot sign for the vault now");
    co_return success();
}

}  // namespace holdfast::stakewise
