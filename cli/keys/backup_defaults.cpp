#include "cli/keys/backup_defaults.hpp"

#include <spdlog/fmt/fmt.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "cli/command.hpp"
#include "cli/keys/installed_keys.hpp"
#include "shared/base/output.hpp"
#include "shared/base/text.hpp"
#include "shared/duties/registry/registry_json.hpp"
#include "shared/net/url.hpp"

namespace holdfast::cli {

namespace {

constexpr std::array<std::string_view, 7> kDefaultOptions{
    "fee-recipient", "gas-limit", "gas-limit-source", "graffiti", "builder", "builder-boost-factor", "builder-urls"};

OptionValue number_option(std::uint64_t value) { return {OptionValue::Form::kBare, {std::to_string(value)}}; }

std::optional<std::vector<signing::ExternalBuilder>> default_builders(const duties::ProposerSettings& proposers) {
    const std::optional<signing::BuilderSettings>& config = proposers.otherwise.builder_config;
    if (config && config->builders) return config->builders;
    return proposers.builders_chosen ? std::optional{proposers.builders} : std::nullopt;
}

std::string shown_default(const std::string& name, const OptionValue& value) {
    std::string text;
    for (const std::string& item : value.items)
        text +=
            (text.empty() ? "" : ",") + (name == "builder-urls" && item != "none" ? net::redact(item) : without_controls(item));
    return text;
}

}  // namespace

OptionValues default_options_of(const duties::ValidatorRegistry& registry) {
    const signing::KeySettings settings = registry.find_unnamed({}).settings;
    OptionValues options;
    if (settings.fee_recipient) options["fee-recipient"] = OptionValue::text(to_hex(*settings.fee_recipient));
    if (settings.gas_limit) options["gas-limit"] = number_option(*settings.gas_limit);
    if (settings.gas_limit_source)
        options["gas-limit-source"] = OptionValue::text(std::string{to_string(*settings.gas_limit_source)});
    if (const std::string text = duties::graffiti_text(settings); !text.empty()) options["graffiti"] = OptionValue::text(text);
    if (settings.builder.value_or(false)) options["builder"] = OptionValue::enabled();
    if (settings.builder_boost_factor) options["builder-boost-factor"] = number_option(*settings.builder_boost_factor);
    if (const auto builders = default_builders(registry.proposers())) {
        OptionValue urls{OptionValue::Form::kList, {}};
        for (const signing::ExternalBuilder& builder : *builders) urls.items.push_back(builder.url);
        if (urls.items.empty()) urls.items.emplace_back("none");
        options["builder-urls"] = std::move(urls);
    }
    return options;
}

Result<OptionValues> read_backup_defaults(const std::filesystem::path& folder) {
    const std::string file = (folder / kBackupDefaultsFile).string();
    if (std::error_code error; !std::filesystem::exists(file, error)) return OptionValues{};
    HOLDFAST_TRY(OptionValues options, read_options_file(file));
    for (const auto& [name, value] : options) {
        if (std::ranges::contains(kDefaultOptions, name)) continue;
        return failure(ErrorCode::kInvalidArgument,
                       fmt::format("{}: `{}` is not a default proposer setting; remove it", file, name));
    }
    if (const auto parsed = proposer_options_in(options); !parsed) return with_context(file, parsed.error());
    return options;
}

Result<void> apply_backup_defaults(const std::filesystem::path& folder, const duties::ValidatorRegistry& target,
                                   signing::KeystoreLoad& load) {
    HOLDFAST_TRY(OptionValues backed_up, read_backup_defaults(folder));
    HOLDFAST_TRY(const duties::ProposerOptions parsed, proposer_options_in(backed_up));
    const OptionValues installed = default_options_of(target);
    if (parsed.defaults.fee_recipient && !installed.contains("fee-recipient")) {
        backed_up.erase("fee-recipient");
        for (const PublicKey& key : load.loaded.keys) {
            if (!target.find(key).settings.fee_recipient) load.settings[key].fill_up({parsed.defaults.fee_recipient});
        }
    }
    for (const auto& [name, value] : backed_up) {
        const auto here = installed.find(name);
        if (here != installed.end() && here->second.items == value.items) continue;
        print_warning(
            fmt::format("the backup's default {0} is {1}, but this installation's {2}; change it with `holdfast set --{0}`",
                        name, shown_default(name, value),
                        here == installed.end() ? "is not set" : shown_default(name, here->second) + " applies"));
    }
    return success();
}

}  // namespace holdfast::cli
