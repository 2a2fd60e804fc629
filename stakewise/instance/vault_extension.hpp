// A DV node that also signs deposits and exits for a StakeWise vault, if --stakewise-relayer is given.
#pragma once

#include "distributed/instance/node_extension.hpp"
#include "stakewise/instance/vault_signing.hpp"

namespace holdfast::stakewise {

class VaultExtension final : public distributed::NodeExtension {
public:
    // Both must outlive the object.
    VaultExtension(instance::Context& context, instance::KeyRuntime& keys);

    Task<Result<void>> start_services() override;
    Task<Result<void>> check_services(instance::CheckReport& out) override;
    void update_metrics() override { vault_.write_metrics(instance_.metrics); }

private:
    instance::Context& instance_;
    instance::SignerStack& signer_;
    VaultSigning vault_;
};

}  // namespace holdfast::stakewise
