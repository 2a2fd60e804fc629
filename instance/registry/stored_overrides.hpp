// Finds the stored values that override a file or an option, for `holdfast status`. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "instance/config/settings.hpp"
#include "shared/duties/registry/validator_registry.hpp"

namespace holdfast::instance {

class StoredOverrides {
public:
    // Call it once for each validator's key.
    void add(const duties::ValidatorRegistry& registry, const PublicKey& key);
    // One sentence for each setting and overridden source. Built-in defaults do not count.
    [[nodiscard]] std::vector<std::string> describe(const Settings& settings) const;

private:
    struct Overridden {
        PublicKey first;
        std::size_t count{0};
    };
    std::map<std::pair<keymanager::Setting, duties::SettingOrigin>, Overridden> found_;
};

}  // namespace holdfast::instance
