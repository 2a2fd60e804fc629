// The registry as the other instance sees it: digests in the health document, and the pages of GET /v1/validators, in which a
// secondary looks for a validator whose settings differ.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "healthcheck/drift.hpp"
#include "instance/failover/peer.hpp"
#include "shared/duties/registry/validator_registry.hpp"
#include "shared/net/http_client.hpp"

namespace holdfast::instance {

inline constexpr std::size_t kValidatorsPerPage = 100;

// As healthcheck::Configuration::examples.
using DifferenceExamples = std::map<std::string, std::string>;

// Computes the digests of the keys' block settings.
class SettingDigests {
public:
    // Call it once for each key, in ascending order.
    void add(const duties::ValidatorRegistry& registry, const PublicKey& key);
    void write_to(const duties::ValidatorRegistry& registry, healthcheck::Configuration& configuration) const;

private:
    std::map<PublicKey, std::optional<Address>> recipients_;
    std::string builders_;
    std::string gas_limits_;
    std::string graffiti_;
};

// The entries that follow `after`, in the order of their keys.
[[nodiscard]] std::string render_validators(const duties::ValidatorRegistry& registry, const std::optional<PublicKey>& after);

// Adds the first difference of each kind in one of the primary's pages. Returns its last key if more pages follow.
[[nodiscard]] Result<std::optional<PublicKey>> compare_page(const duties::ValidatorRegistry& registry, const std::string& page,
                                                            DifferenceExamples& examples);

// All references must outlive the tasks.
struct RegistryComparison {
    Clock& clock;
    net::HttpClient& http;
    const std::string& primary_url;
    const duties::ValidatorRegistry& registry;

    // Reads the primary's pages. kNotFound if its version has none.
    [[nodiscard]] Task<Result<DifferenceExamples>> find_examples() const;
    // Calls `on_examples` whenever the digests of `ours` or the primary have changed. Ends by cancellation.
    [[nodiscard]] Task<void> run(const healthcheck::Configuration& ours, const Peer& peer,
                                 std::function<void(DifferenceExamples)> on_examples) const;
};

}  // namespace holdfast::instance
