// Finds edited settings that have no effect, because another source outranks their file. A value is accepted once it has
// applied, so a later command that overrides it is not reported. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "shared/duties/registry/validator_registry.hpp"
#include "shared/signing/keymanager/key_registry.hpp"

namespace holdfast::instance {

class OverriddenEdits {
public:
    // In the data directory. It holds the result of render().
    static constexpr const char* kFileName = "accepted-settings";

    // Without a valid `stored` text, the first scan() accepts every value.
    explicit OverriddenEdits(std::string_view stored = {});

    // Call it at startup, and after a file has changed. Of the options, only those in `given` count.
    void scan(const duties::ValidatorRegistry& registry, const keymanager::OptionDates& given);
    // Accepts the edits that apply by now. Returns whether there were any.
    bool review(const duties::ValidatorRegistry& registry);

    // Empty if every edit applies.
    [[nodiscard]] const std::string& problem() const { return problem_; }
    // A digest of each accepted value, one per line.
    [[nodiscard]] std::string render() const;

private:
    struct Edit {
        duties::ConfiguredValues source;
        keymanager::Setting setting{};
        std::uint64_t digest{0};
    };

    bool has_baseline_{false};
    std::set<std::uint64_t> accepted_;
    std::set<std::uint64_t> current_;
    std::vector<Edit> edits_;
    std::string problem_;
};

}  // namespace holdfast::instance
